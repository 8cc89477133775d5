### A site's certificates: what was issued, what is revoked.

help-keys-issued = Show the valid certificates that the CA of your site has issued, and which of them are revoked
help-keys-revoke = Revoke certificates of your site. The running node signs and publishes a new revocation list within seconds.
help-keys-revoke_serials = Serial numbers in hexadecimal digits, with or without colons, as openssl shows them.
help-keys-revoke_key = Revoke all certificates of this key instead, including read certificates of a registered key. The first digits of the key's id are enough.
help-keys-revoke_reason = Reason as in RFC 5280: unspecified, key-compromise, affiliation-changed, superseded, cessation-of-operation or privilege-withdrawn.
help-found_pki-url = Address where everybody can reach the site's revocation lists and CA certificates (listen.pki), such as http://pki.site.example:7104. Every certificate issued from now on contains it.
help-keys-init_pki-url = Address where everybody can reach the site's revocation lists and CA certificates (listen.pki), such as http://pki.site.example:7104. Every certificate issued from now on contains it.
keys-column-serial = Serial number
keys-column-state = State
keys-column-until = Valid until
keys-issued-none = There are no valid certificates.
keys-revoked = revoked
keys-valid = valid
keys-revoke-done = Certificates revoked: { $new }. Already revoked before: { $unchanged }.
keys-revoke-next = The running node signs and publishes the new revocation list. If the node is stopped, it does so when it starts.
keys-revoke-agent = This disconnects the agent of { $clusters }. It then gets a new certificate for its registered key by itself. To lock it out, register another key for the cluster.
keys-revoke-no-key = there is no valid certificate for the key { $key }
keys-revoke-serial = "{ $serial }" is not a serial number: write pairs of hexadecimal digits
keys-revoke-unknown = this site has not issued a valid certificate with the serial number { $serial }
keys-revoke-remedy = Run "verbund keys issued" to list the certificates. Only the site that issued a certificate can revoke it.
confirm-revoke = { $count ->
    [one] Revoke this certificate permanently: { $names }?
   *[other] Revoke these { $count } certificates permanently: { $names }?
}

### Rotation: new certificates, and another issuing CA in the place of the current one.

help-keys-rotate = Renew certificates and keys of your site while everything keeps running
help-keys-rotate-node = Give the running node a new certificate now. Connections stay open.
help-keys-rotate-ca = Replace the issuing CA of your site: prepare, activate, taint, revoke. Until revoke, "activate --key" goes back to the previous CA.
help-keys-rotate-ca_step = Step: status (show the CAs), renew (the root signs another certificate for the same CA; works without the federation), prepare (announce a new CA), activate (the new CA issues certificates), taint (replace the previous CA's certificates), revoke (remove the previous CA permanently), withdraw (cancel an announced CA).
help-keys-rotate-ca_key = Id of the CA, if there are several; the first digits are enough. With activate it can also be the previous CA, to go back to it.
help-keys-rotate-ca_request = File for the certificate request, if the root is elsewhere.
help-keys-rotate-ca_certificate = Certificate (PEM, DER or .p7b) that the root or the authority's PKI issued for the request.
help-keys-rotate-ca_custody = Create the new key in this token: pkcs11:token=…?module-path=… (default: where the other keys are).
help-keys-sign-ca = Sign the certificate of an issuing CA. Run this where the root is. Only the key is taken from the request.
help-keys-sign-ca_request = File with the certificate request (PEM).
help-keys-sign-ca_out = File for the certificate.
help-keys-sign-ca_valid = How long the certificate is valid, such as 365d; at most five years.
keys-column-here = Key
keys-column-valid = Valid certificates
keys-here = here
keys-elsewhere = not here
keys-ca-issuing = issuing
keys-ca-prepared = announced
keys-ca-previous = previous
keys-ca-tainted = being replaced
keys-ca-unannounced = not announced yet
about-rotate-ca = replacing the issuing CA of { $site }
keys-rotate-node-done = The node has a new certificate.
keys-rotate-node-waits = No running node has picked up the request. The next node that starts here gets a new certificate.
keys-rotate-no-site = the federation has no site { $site }. To list the sites, run: verbund get sites
keys-rotate-no-ca = { $key } does not identify exactly one CA of the site
keys-rotate-none = the site has no CA for this step
keys-rotate-several = this step fits several CAs: name one with --key
keys-rotate-remedy = To see the CAs, run: verbund keys rotate ca status
keys-rotate-request = The root is not here. The certificate request for the CA { $key } is in { $path }.
    Run this where the root is: verbund keys sign-ca { $path } --out ca-new.pem --data-dir …
    Then run this here: verbund keys rotate ca prepare --certificate ca-new.pem
keys-rotate-prepared = The CA { $key } is announced. Next step: verbund keys rotate ca activate. To cancel, use withdraw instead.
keys-rotate-activated = The running node uses the new CA and gets a certificate from it within seconds. Next step: taint. To go back to the previous CA, use "activate --key" instead.
keys-rotate-tainted = The certificates of the previous CA expire or are renewed. "verbund keys rotate ca status" shows how many are still valid. Next step: revoke. To go back to the previous CA, use "activate --key" instead.
keys-rotate-revoked = The certificates of this CA are no longer valid anywhere. If its key is in a token, delete it there.
keys-rotate-withdrawn = This CA will never issue certificates. If its key is in a token, delete it there.
keys-signed-ca = The certificate of the CA { $key } is in { $path }. Compare the CA's id with that of the request.
confirm-withdraw-ca = Cancel the announced CA { $key } permanently?
confirm-revoke-ca = Remove the CA { $key } permanently? { $count ->
    [0] No certificate that it issued here is still valid.
    [one] One certificate that it issued here is still valid, and then no longer is.
   *[other] { $count } certificates that it issued here are still valid, and then no longer are.
}

### Ceremonies before witnesses.

help-keys-ceremony_kind = Kind of ceremony: root (create a root that is kept offline), ca (have it sign a new issuing CA) or next-root (replace the root).
help-keys-ceremony_site = Name of the site.
help-keys-ceremony_federation = Name of the federation.
help-keys-ceremony_pki-url = Address of the revocation lists and CA certificates, as for "verbund keys init".
help-keys-ceremony_witness = Name of a witness; can be repeated (default: two empty lines).
help-keys-ceremony_out = File to write; it must not exist (default: standard output).
ceremony-written = The script and the minutes are in { $path }.
ceremony-witness = Witness
help-keys-rotate-sealing = Replace the sealing key of your site, and seal its secrets for the new one. The old key still opens what was sealed for it, until you run this with --forget.
help-keys-rotate-sealing_forget = Delete the old sealing keys. Refused while anything is still sealed for them.
help-keys-rotate-sealing_custody = Create the new key in this token: pkcs11:token=…?module-path=… (default: where the other keys are).
confirm-rotate-sealing = Create a new sealing key for the site { $site }? From then on, secrets are sealed for the new key.
confirm-forget-sealing = Delete the old sealing keys of the site { $site }? What was sealed only for them can then never be opened again.
about-rotate-sealing = replacing the sealing key of the site { $site }
keys-sealing-needed = the old sealing key is still needed for these secrets: { $secrets }; and for these findings: { $findings }
keys-sealing-needed-remedy = First have the owners seal their secrets again (verbund secret reseal). If an owner allows it, you can do it here (--data-dir). The sites that the findings are about delete them, and report those again that are not fixed.
keys-sealing-hidden = this key does not see the secrets of other organisations, which may need the old sealing key
keys-sealing-forgotten = Old sealing keys deleted here: { $count }.
keys-sealing-in-token = These keys are still in a token. Delete them there: { $keys }
keys-sealing-done = Nothing is sealed for the old key any more. To delete it, run: verbund keys rotate sealing --forget
keys-sealing-old = These secrets are still sealed for the old key: { $secrets }. They can be opened here, but new workloads that need them cannot start here. Have their owners seal them again with "verbund secret reseal".
keys-sealing-from-here = If the owners allow it, you can seal these here:
keys-sealing-findings = These findings are still sealed for the old key: { $findings }. They can be opened here. Before you delete the old key, the sites that they are about must delete them, and report those again that are not fixed.
keys-renew-done = The CA has its new certificate. Waiting for a running node to renew its own.
keys-renew-request = The root is not here. The certificate request for the CA { $key } is in { $path }. Run this where the root is: verbund keys sign-ca REQUEST --out FILE. Then run this here: verbund keys rotate ca renew --certificate FILE
keys-renew-anchor = the CA of this site is its trust anchor, so it cannot be renewed: the federation trusts the current certificate until that expires
keys-renew-anchor-remedy = Replace the CA with a new one: verbund keys rotate ca prepare
    If the CA is already new, but the federation still knows only the expired one, name the new certificate: verbund keys rotate ca renew --certificate FILE
keys-next-coordinator = Send the public key to the person who founds the federation (verbund found --coordinator), or to a coordinator (verbund coordinator replace, verbund coordinator set).
keys-next-user = Send the public key to the person who registers it. For a new site, that is a coordinator (verbund invite --administrator-key). For an existing organisation, that is its administrator (verbund create user --key).

keys-exists = { $path } already exists, and keys are never overwritten
keys-exists-remedy = Choose another name.
keys-made = The private key is in { $path }, encrypted with the passphrase. The public key, which anybody may see, is also in { $public }:
keys-made-in-token = The private key is in { $uri } and cannot leave the token. To use it in a context, add --key with this URI. The public key, which anybody may see:
keys-fingerprint = The key's fingerprint, to compare by telephone with the person who registers the key: { $fingerprint }
keys-column-custody = Custody
keys-column-object = Name
keys-column-protection = Protection
keys-sealed = sealed file
keys-protected = cannot be read
keys-unprotected = CAN BE READ, do not use
keys-token-empty = The token { $token } has no private keys.
keys-probe-there = there
keys-agent-in-file = The key of an agent is kept in a directory: verbund keys new --kind agent --out DIR
