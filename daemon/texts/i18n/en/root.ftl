### Another root in the place of the current one.

help-keys-rotate-root = Replace the root of your site while everything keeps running: prepare, have the coordinators approve, renew the CA ("keys rotate ca"), drop. Until drop, withdraw cancels it.
help-keys-rotate-root_step = Step: status (show the roots), prepare (create the new root where the current one is, also offline), drop (remove the old root permanently), withdraw (remove the new root permanently).
help-keys-rotate-root_out = File for the coordinators; it must not exist.
help-keys-rotate-root_valid = How long the new root is valid, such as 1825d; at most six years.
help-keys-rotate-root_custody = Create the new key in this token: pkcs11:token=…?module-path=… (default: where the current key is).
help-federation-replace-root_file = File from the site, which "verbund keys rotate root" or "verbund keys rotate ca" wrote. Several, if their trust anchors have expired.
help-federation-replace-root_fingerprint = Fingerprint of the new trust anchor, as the site reads it out by telephone; at least the first 16 digits. One for each file.
root-present = valid
root-next = new
root-leaving = being replaced
root-awaited = Some nodes do not trust the new anchor yet: { $nodes }. Until they do, no certificate can be issued below it. Lost sites do not count. If another node is lost, remove it with "verbund delete node".
root-none = no root is being replaced
root-none-remedy = Run "verbund keys rotate root status" to see the roots. If an authority's PKI issued the CA, that CA is the trust anchor: use "verbund keys rotate ca".
root-prepared = Send { $path } to the coordinators. One of them runs: verbund federation replace-root { $path }
    Site: { $site }
    Fingerprint (pin) of the new trust anchor. Read it out to them by telephone:
    { $pin }
root-dropped = The old root is no longer trusted anywhere. Delete its key if it still exists. Where the new key is kept, it is now called root.key (and root-new.pem is now root.pem).
    Contexts learn the new root with their next call, agents with their next certificate (after 18 hours at most). Open invitations stay valid: { $invitations }. If the old key was stolen, revoke them and create new ones.
root-withdrawn = The new root is removed permanently. Delete its key if it still exists.
confirm-drop-root = Remove the root with the pin { $pin } permanently? This cannot be undone.
confirm-withdraw-root = Remove the new root permanently?
about-replace-root = replacing the trust anchor of { $site }
action-replace-root = gives { $site } a new trust anchor, which replaces the current one, with the pin { $pin }
replace-root-shown = { $site } requests a new trust anchor. The current one:
    { $present }
    The new one. Compare it with the fingerprint that the site reads out by telephone:
    { $next }
replace-root-form = { $path } is not a site's request for a new trust anchor: { $reason }
replace-root-blind = --yes needs the fingerprint that you compared
replace-root-blind-remedy = Ask the site for the fingerprint by telephone, and add it with --fingerprint.
confirm-replace-root = Propose this trust anchor for { $site }?
context-follows = { $site } has a new trust anchor. The context { $context } now uses its pin: { $pin }.
