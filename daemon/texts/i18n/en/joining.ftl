### Founding a federation, inviting and joining.

about-approve-site = approving the site { $site }
about-refuse-site = rejecting the site { $site }
about-invite = inviting the site { $site }
about-revoke-invitation = revoking the invitation { $id }
approve-none = no request of the site { $site } waits for approval
approve-none-remedy = "verbund get admissions" shows all requests. A site sends its request with "verbund join".
approve-refused = the coordinator with the key { $key } rejected this request permanently: { $reason }
approve-refused-remedy = Invite the site again: verbund invite { $site } --org ORGANISATION
found-exists = { $directory } already belongs to the site { $site } of the federation { $federation }
found-exists-remedy = Start its daemon with "verbund serve", or choose another directory with --data-dir.
join-exists-remedy = Add --config NEW/verbund.yaml: another site needs its own configuration and directory, and both are created there. Or move the old ones away first.
found-other-site = the directory has the keys of { $found }, not of { $wanted }. Choose another directory
found-missing = missing: { $missing }
found-missing-remedy = Add them as options, or in the file for -f. The site and the address can also come from the daemon's configuration (--config).
found-threshold = { $m } of { $n } coordinators is not a valid majority, or a key is listed twice
found-threshold-remedy = More than half of the coordinators must agree. A good choice is 3 of 5 from two organisations.
found-done = The federation { $name } is founded, with the site { $site }. { $m } of { $n } coordinators must agree to changes. Its permanent id:
found-next-serve =
    Next:
      1. Start the daemon:
    { "       " }{ $command }
found-next-added =
    { "  " }2. Check that it works:
    { "       " }verbund --context { $name } status
    { "  " }3. Invite another site. Its operator runs "verbund join" there, which creates a key and shows the file to send to you:
    { "       " }verbund --context { $name } invite SITE --org ORGANISATION --administrator-key FILE.pub
found-next-add =
    { "  " }2. Add a context with your key ("verbund found --key" does this for you):
    { "       " }verbund context add { $site } --data-dir { $directory } --address { $api } --key file:KEYFILE
    { "       " }verbund --context { $site } status
found-next-others =
    { "  " }Everybody else who has a key of this federation runs this on their own machine:
    { "       " }verbund context add NAME --federation { $federation } --pin { $pin } --address { $api } --key file:KEYFILE
found-key-unknown = the key { $key } of --key belongs neither to a coordinator nor to the administrator, so the federation would not accept it
found-key-unknown-remedy = Name the file of one of those keys, or leave out --key. Nothing was created.
first-context-exists-remedy = Choose another name with --context NAME, or remove the old context. Nothing was created. To remove it: verbund context remove { $name }
first-context-no-api = cannot add a context for --key: the address of the daemon's HTTP API is unknown
first-context-no-api-remedy = Name the daemon's configuration with --config FILE (it contains listen.admin), or add --address api=HOST:PORT. Nothing was created.
init-site = The keys of { $domain }:
init-pin = Pin of the trust anchor: { $pin }
init-nothing = Everything exists already. Nothing was changed.
init-made = created
init-present = already there
init-away = kept elsewhere
init-awaited = waiting for the authority's PKI
init-next = Next, join with the invitation that a coordinator sends you: { $command }
init-request = The certificate request is in { $path }. Have your PKI sign it as a CA with path length 0. Then run: verbund keys init … --ca-certificate FILE
init-accepted = The certificate was accepted. Pin of the trust anchor: { $pin }
invite-no-contact = no node of the site { $site } accepts connections
invite-no-contact-remedy = Use the context of a site that accepts connections, or name addresses of this site with --contact.
invite-secret = Keep this invitation secret: until { $expires }, anybody who has it can ask once to join as { $site }. Send it over a channel that you trust.
join-argument = other users of this machine can see the invitation in the process list. Use a file or - instead
join-contact = The contact has the right pin and belongs to the federation { $federation }.
join-requested =
    The request has arrived. Read these digits out to the coordinators by telephone. They type them at "verbund approve site":

    { "    " }{ $code }

    Scripts approve the request by its hash (--hash HASH --yes):
    { "  " }{ $hash }
join-waiting = Waiting for approvals: { $have } of { $need }. Ctrl-C stops waiting; the request stays.
join-approvals = Approvals: { $have } of { $need }.
join-detached = stopped waiting; the request stays
join-detached-remedy = Run the same command again to continue waiting.
join-done = The site { $site } is admitted as node { $node }.
join-next-serve =
    Next:
      1. Start the daemon:
    { "       " }{ $command }
join-next-added =
    { "  " }2. Check that it works. The context { $name } was added for your key:
    { "       " }verbund --context { $name } status
join-next-add =
    { "  " }2. Add a context with your key ("verbund join --key" does this for you):
    { "       " }verbund context add { $site } --data-dir { $directory } --address { $api } --key file:KEYFILE
    { "       " }verbund --context { $site } status
words-no-enrolment = { $dir } contains no node. If it should, name the right directory, or check that its disk is mounted. A new site runs "verbund found", or "verbund join" with an invitation
words-enrolled = { $dir } already belongs to the federation { $federation } as node { $node }. Use another directory
keys-of-site = the keys of { $site }
invite-unknown = The invitation is in { $path }. It becomes valid once "verbund retry" reports success.
join-no-keys = { $directory } contains no keys of a site. Nothing was sent, and the invitation is still valid
join-no-keys-remedy = Name the right directory with --data-dir. For a new site, leave out --data-dir and VERBUND_DATA_DIR, so that join creates the keys, or create them first: { $command }
join-other-keys-remedy = Name the directory with the keys of the invited site (--data-dir). If the invitation misspells the site, ask for a new one: verbund invite { $site } --org { $organisation }. Nothing was sent.
join-expired = the invitation for { $site } expired at { $end }. Ask a coordinator for a new one (verbund invite)
join-secret = cannot use the invitation's one-time key ({ $reason }). Check that the invitation was copied completely
join-unreachable = cannot use the contact that the invitation names: { $reason }. Nothing was sent
join-other-federation = the contact belongs to the federation { $found }, but the invitation is for { $wanted }. Nothing was sent. Ask a coordinator for a new invitation
join-exchange = cannot use the contact's answer ({ $what }: { $reason }). Run the same command again
join-keys = cannot use the site's keys: { $reason }
join-other-genesis = the contact sent the founding document of the federation { $found }, but the invitation is for { $wanted }. Ask a coordinator
join-not-yet = the request { $hash } was not approved in time. To continue waiting, run the same command again
join-too-many = too many attempts from this address. Try again in { $seconds } s
join-malformed = the contact could not read the message ({ $reason }). Compare the versions of both programs
join-challenge = the site could not prove that it has its sealing key (challenge { $reason }). Run the same command again
join-refused = the federation rejected the request: { $reason }
join-not-found = no request for admission has this hash
join-turned-down = a coordinator (key { $key }) rejected the request permanently: { $reason }. The site can ask again with the same keys and a new invitation (verbund invite)
join-unavailable = the federation cannot accept the request at the moment ({ $reason }). Run the same command again later
words-enrolment-waits = { $dir } contains a request for admission that waits for approval. Run the same "verbund join …" again to fetch the answer
join-invited-other = the invitation is for { $invited }, but your configuration says { $configured }
join-invited-other-remedy = Nothing was sent. Ask for a new invitation: verbund invite { $configured } --org { $organisation }
join-other-pki-url = the site's keys exist already, so its certificates do not contain { $url }. To set that address, repeat "verbund keys init" with --pki-url
join-other-keys = the invitation is for { $wanted }, but the directory contains the keys of { $found }
join-stays = the request was already sent with { $sent }, not with { $wanted }. After the admission, you can change the Land and the addresses (verbund update site, verbund update node). Or have the request rejected (verbund reject site { $site } --reason TEXT), and ask again with a new invitation.
join-used-remedy = If that request was sent from here, run "verbund join" with the same data directory as then. If not, somebody else has used the invitation. Have the request rejected (verbund reject site), and ask for a new invitation.
first-context-exists = the context { $name } already exists
new-site-config = Configuration: { $path }
new-site-passphrase = Passphrase of the site's keys: { $path }. Keep a copy elsewhere. Without the passphrase, the keys are lost.
new-site-source = Source of the passphrase for the site's keys (passphraseSource): { $source }. The daemon reads it at each start.
new-site-comment = All settings and where they come from: verbund node config --config FILE
new-site-unwritable-remedy = Choose another place with --config FILE; all other files are created beside it. Only root can write to /etc/verbund.
new-site-port = the ports after { $port } are needed, too. Choose a lower port
founder-keys = your own keys ({ $paths })
found-context-coordinator = Your key as a coordinator: { $key }, context { $name }
found-context-administrator = Your key as the administrator of { $organisation }: { $key }, context { $name }
found-alone =
    a single key decides about admissions and exclusions. If it is stolen, the thief controls the federation. If it is lost, the federation can no longer decide anything.
    { "  " }Ask others to create a key (verbund keys new --kind coordinator --out NAME.key) and to send you NAME.key.pub. Then run, here for two of three:
    { "  " }verbund --context { $context } coordinator set --threshold 2 --coordinator { $key } --coordinator NAME.key.pub --coordinator NAME.key.pub
invite-exists = { $path } already exists, and invitations are never overwritten
invite-next =
    Next, the operator of { $site } runs "verbund join" there with the invitation, pasted or as a file. It shows sixteen digits. Have them read out to you by telephone, and type them here:
    { "  " }verbund approve site { $site }
approve-code-person = The digits are correct. They confirm the site's keys and the key of { $user }.
approve-code-site = The digits are correct. They confirm the site's keys, but no person's key, because "verbund join" was run without --key.
approve-code-differs = the digits do not belong to this request; nothing was approved
approve-code-differs-remedy = Have the digits read out once more. If they still differ, somebody may be intercepting the connection. In that case reject the request (verbund reject site), and compare the fingerprint of the key with which { $organisation } was created ("verbund get keys" here, "verbund keys show" there).
join-code-form = { $got } is not the { $digits } digits that "verbund join" shows
join-code-memory = cannot calculate the digits for the telephone, probably because of too little free memory (64 MiB are needed): { $reason }
join-made-keys = Keys of the site: { $directory }
join-own-key = Your public key is in { $path }. Send this file to the coordinator who invites the site (verbund invite --administrator-key).
join-ask = Paste the invitation, or type the name of its file:
join-ask-later = If you do not have the invitation yet, run this command later with the invitation's file: { $command }
next-administrator =
    { "  " }Give { $organisation } a second administrator, in case your key is lost. That person creates a key (verbund keys new --out NAME.key) and sends you NAME.key.pub. Then run:
    { "       " }verbund --context { $context } create user --org { $organisation } --key NAME.key.pub
    { "       " }verbund --context { $context } create role ID administrator --org { $organisation }
join-not-waited = To fetch the answer later, run the same command again.

page-admission = Admission of { $site }
page-admitted = { $site } is admitted.
page-refused = { $site } was rejected: { $reason }
page-who = Request to join
page-refuse = Reject
page-refuse-hint = The site sees this reason.
page-invited-by = Invited by
page-agreed = Approved by
page-call = Call the site's operator at a number that you did not get from them. Have them read out the sixteen digits that "verbund join" shows there.
page-read-out = Digits that the operator reads out
page-read-out-hint = Sixteen digits, with or without spaces.
page-show-keys = Show fingerprints
page-agreed-already = You have approved this. It now waits for others
