### The API client and its contexts.

error-prefix = error
paths-no-home = cannot find the home directory: HOME is not set
paths-no-home-remedy = Set HOME or { $variable } to an absolute path.
context-key-form = { $got } does not name a key. Write file:/absolute/path or a pkcs11: URI
context-key-relative = { $got } is a relative path, but a context is used from any directory. Write the absolute path
context-key-pkcs11 = invalid reference to a key in a token: { $reason }
context-file = cannot read or write the contexts in { $path }: { $reason }
context-form = cannot parse the contexts in { $path }: { $reason }. Correct the file, or move it away and add the contexts again
context-unknown = there is no context { $name } (known contexts: { $known })
context-none = no context is selected. "verbund found" and "verbund join" add one. For a federation that exists already: verbund context add. To choose among yours: verbund context use, or --context
context-exists = the context { $name } already exists. Choose another name, or replace it with --replace
context-name = { $name } is not a valid name for a context. Use up to 63 letters, digits, - _ .
client-no-key = this command needs a key, but the context { $context } has none
client-no-key-remedy = Add a key: verbund context add { $context } --replace --key file:/path …
client-key-at = the key { $path }
client-large-answer = the answer is longer than this version of verbund accepts
client-odd-answer = cannot parse the answer: { $reason }
client-odd-remedy = Run "verbund --version" here and on the daemon's machine, and compare the versions.
client-unreachable-remedy = Check the addresses with "verbund context show", and that a daemon runs there. If the site is lost, ask another one: verbund context add NAME --replace --other SITE=HOST:PORT
client-no-quorum = the majority of the voters cannot be reached
client-no-quorum-remedy = "verbund status" shows which nodes are missing. With --consistency stale, commands that only read show the state that this site has, and its age. Changes and fresh reads need the majority.
client-role-remedy = "verbund get organisations" shows the organisation's own roles, which decide what it can give. A coordinator adds a role to it: verbund update org NAME --add-role ROLE
client-clocks-remedy = Run "date" on this machine and at the site to see which clock is wrong. Have a time service (NTP) set that clock. Commands work again a few seconds later.
client-clock-remedy = Have a time service (NTP) set this machine's clock. Then run the command again.
client-deadline = no answer within { $seconds } s
client-interrupted = interrupted
client-login = cannot get a user certificate
client-no-chain = the site sent an empty certificate chain. Check the log of its daemon
client-reading = cannot read { $what }
client-reading-status = cannot read the status
unread = This output is incomplete: { $reason }
client-stale = Stale: this is the state that the site had { $age } ago, at index { $index }.
client-stale-unknown = Stale: this is the state of the site at index { $index }. Its age is unknown.
client-session = cannot open a session for signed changes
client-session-remedy = Set XDG_STATE_HOME to a directory that you can write to. Every change stores its session there.
client-session-contended = cannot open a session: other machines with the same key were faster five times. Try again
client-unknown = { $about }: the outcome is unknown ({ $reason })
client-unknown-remedy = Find out the outcome, and complete the change: verbund retry { $path }
client-watching = cannot watch for changes
client-watch-again = The connection broke ({ $reason }). Watching continues at the same point.
client-stream-ended = the server closed the stream
hint-site = { $count ->
    [0] { $name } is a site, and has no cluster yet.
    [one] { $name } is a site; its cluster is { $clusters }.
   *[other] { $name } is a site; its clusters are { $clusters }.
}
hint-cluster = { $name } is a cluster of the site { $site }.
hint-contexts = { $count ->
    [one] Perhaps the key of your context { $first } may do it: --context { $first }
   *[other] Perhaps the key of one of your other contexts may do it: { $contexts } (--context NAME)
}
client-exporting = cannot export the audit log
context-added = The context { $name } was added.
context-replaced = The context { $name } was replaced.
context-removed = The context { $name } was removed.
context-used = The current context is now { $name }.
context-certificate = The certificate and its key are in { $path }, valid until { $until }.
context-incomplete = a context needs at least one --address, and either --data-dir or both --federation and --pin
context-incomplete-remedy = On a node's machine, name the node's directory with --data-dir. It contains the federation and the pin.
keys-word-sealing = a sealing key
keys-word-signing = a signing key
resource-none-remedy = List the existing ones: verbund get { $kind }
client-elsewhere = The context's own site cannot answer this. The site { $site } answers instead.
client-patience = No result yet ({ $reason }). Retrying for up to { $seconds } s (--deadline). Ctrl-C stops.
client-no-leader-remedy = Run the command again in a few seconds: the voters may be electing a leader. "verbund status" shows which nodes are missing. Nothing was changed.
client-unknown-key-remedy = Ask an administrator of your organisation to register the key with "verbund create user" or "verbund create key". If that is done, this site may not have received it yet: verbund status
client-key-revoked-remedy = Use another registered key: verbund context add NAME --replace --key file:PATH
client-not-authorised-person = Use the context of a person who may do this (--context). This right belongs to a person's key; no role gives it.
client-key-exists-remedy = Create another key with "verbund keys new". A key belongs to one person, and this one is already registered. To see its owner: verbund get keys
client-not-authorised-remedy = Use the context of a person who may do this (--context), or ask an administrator for the role (verbund create role). To see the roles of your key: verbund get role-bindings
client-not-administrator = Only administrators of { $organisation } can do this. If all of them have lost their keys, the coordinators appoint a new one together: verbund create administrator { $organisation } --user NAME --key FILE.pub
client-excluded-remedy = To return, a member needs an invitation with a new name, and new keys. A coordinator runs "verbund invite NEW-NAME --org ORGANISATION".
client-suspended-remedy = Ask a coordinator to end the suspension: verbund resume org ORG
client-not-found-remedy = To list what exists: verbund get KIND
client-exists-remedy = Choose another name, or change the existing one. To see it: verbund get KIND NAME
client-invitation-remedy = Ask a coordinator for a new invitation: verbund invite
client-federation-remedy = Check the context with "verbund context show". It belongs to another federation, or the federation has been founded again from a survivor.
client-expired-remedy = Have a time service (NTP) set this machine's clock. Then run the command again.
client-stopped-remedy = "verbund status" shows what happened and what to do.
client-range-remedy = Choose a range within it, or ask another site with --context.
client-ca-remedy = Use the context of another site until this site's daemon can use the key of its issuing CA.
context-other-unknown = the trust anchor of { $site } is unknown, so this site is not asked yet. The next read at the context's own site learns it. To name it now (verbund describe site { $site } shows the pin): verbund context add { $name } --replace --other-pin { $site }=PIN
context-other-not-asked = { $site }: not asked yet, because its trust anchor is unknown (add --other-pin, or read once at the context's own site)
context-other-form = { $got } does not name a site. Write SITE=HOST:PORT
context-learned = { $time }, at index { $index }
asking-no-key = cannot sign the request: the new user certificate expires within a minute. Have a time service (NTP) set this machine's clock
client-full-disk-remedy = "verbund status" shows where to free some space. If the disk is completely full, --consistency stale shows what this site has.
client-no-site-remedy = List the sites: verbund get sites
client-not-now-remedy = Wait for a maintenance window, or make it an emergency change with --emergency --reason TEXT. An emergency change must be reviewed afterwards.
client-planning = planning the workload { $workload }
client-stranger-remedy = Compare the pin with what "verbund describe site SITE" shows in a context that works, or with the output of "verbund found" or "verbund keys init". Either the pin or the address is wrong, so waiting does not help. To correct the pin: verbund context add NAME --replace --pin PIN
    If the site's trust anchor has expired, a coordinator first runs: verbund federation replace-root FILE
client-site-exists-remedy = If the site has only lost its node, add a new node without an invitation: verbund node add. If the site's keys are lost, too, it needs a new name.
client-no-organisation-remedy = List the organisations: verbund get organisations
