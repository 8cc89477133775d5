### Sites and their nodes: how they return, leave and are replaced.

confirm-remove-node = Remove node { $node } permanently? It can never return under this id.
confirm-replace-voter = Remove node { $node } permanently, so that another node votes in its place?
about-update-site = changing the site { $site }
about-add-node = adding a node to the site { $site }
about-update-node = changing the node { $node }
about-remove-node = removing the node { $node }
about-replace-voter = replacing the node { $node }
approve-blind = --yes without --code or --hash would approve any request
approve-blind-remedy = Add --code with the digits that the site's operator reads out to you, or --hash.
refuse-question = Reject the request of the site { $site }? This is final.
refuse-next = "verbund join" shows the rejection at the site. To let it ask again: verbund invite { $site } --org { $organisation }
approve-several = several requests of the site { $site } wait for approval
approve-several-remedy =
    Choose one with --hash:
    { "  " }{ $requests }
approve-short = a fingerprint needs at least { $least } digits
approve-mismatch = no key of the request has the fingerprint { $fingerprint }
approve-mismatch-remedy = Do not approve. Ask the site's operator by telephone what the command showed there.
approve-no-address = none (accepts no connections)
approve-hash =
    Hash of the request: { $hash }
    By telephone, compare all of these values with those that the site's operator sees.
approve-question = Admit the site { $site }?
fingerprint-anchor = trust anchor (pin)
fingerprint-issuing = issuing CA
fingerprint-node = node key
fingerprint-sealing = sealing key
node-other-federation = { $path } belongs to another federation than the context. Choose the right context with --context
node-other-keys = { $path } already exists with other content. Choose an empty directory
node-next = Next, write "dataDir: { $directory }" into the daemon's configuration and start the daemon: verbund serve --config { $file }
node-next-file = FILE
status-leaving = the site { $site } is leaving the federation; its workloads move away
status-suspended = the site { $site } is suspended. For the reason and the end: verbund get suspensions
status-silent = node { $node } of { $site } does not answer (last seen { $since } ago). It catches up by itself when it runs again. If it is lost permanently: verbund node replace { $node }
status-silent-away = node { $node } of { $site } does not answer (last seen { $since } ago). It catches up by itself when it runs again
status-lost = the site { $site } is lost (since { $since }). Start its daemon, or restore its power and network
status-returning-in = the site { $site } answers again. It has been lost since { $since }, and counts as returned in about { $seconds } s
status-returning = the site { $site } answers again. It has been lost since { $since }, and counts as returned once its heartbeats have arrived without a gap for long enough (verbund describe timings). Repeated losses lengthen that time
status-not-started = node { $node } of { $site } was admitted, but has not run yet. Start it on its machine: verbund serve
status-unheard = node { $node } of { $site } has not answered since the start of the node that reports this. If it is stopped, start it on its machine (verbund serve). If it is lost permanently: verbund node replace { $node }
status-unheard-away = node { $node } of { $site } has not answered since the start of the node that reports this. If it is stopped, start it on its machine (verbund serve)
site-waiting = Waiting for admission:
site-waiting-next = "verbund describe site SITE" shows the fingerprints of a request. "verbund approve site SITE" approves it.
site-not-yet = The site { $site } is not a member yet. It waits for admission:
approvals-value = { $have } of { $need }
status-no-node = the site { $site } has no node. Add a new one on its machine: verbund node add { $site } --data-dir NEW-DIR --ca-dir KEYS-COPY --config FILE. If the site does not return, or has returned under another name: verbund exclude site { $site } --reason TEXT
about-hand-over = handing { $workload } over to { $organisation }
node-origin-lacks = { $directory } does not contain what an earlier node of the site leaves behind: { $missing }
node-origin-remedy = Name the old data directory with --ca-dir, or a directory with a backup of its keys/. If the keys are lost, the site joins under a new name with a new invitation (verbund invite NEW-NAME --org ORGANISATION), and the old site leaves (verbund leave site { $site }).
node-directory-taken = { $directory } already belongs to a node
node-directory-taken-remedy = Choose a new directory with --data-dir. The old one is not changed.
node-passphrase = wrong passphrase for { $path }, a key of the site
node-passphrase-remedy = Name the site's configuration with --config FILE: its passphraseSource applies to the site's keys. Here, --passphrase-source applies to your own key only.
node-root-stays = Keep { $path }. It is the only copy of the site's root. Without it, the site cannot get another issuing CA.
node-without-address = Node { $node } has no address and accepts no connections from other nodes. If that is not intended, set its addresses: verbund update node { $node } --address HOST:PORT --address api=HOST:PORT
node-heard = site { $site }, last seen: { $heard }
node-heard-ago = { $age } ago
node-answers = node { $node } of the site { $site } is not lost (last seen: { $heard })
node-answers-remedy = To remove it anyway, add --accept running-node. It can never return under this id.
node-silent-briefly = node { $node } of the site { $site } stopped answering only a moment ago (last seen: { $heard })
node-silent-briefly-remedy = Run the same command again in { $seconds } s, unless the node has returned by then.
confirm-replace-voter-of = Remove node { $node } of the site { $site } (last seen: { $heard }) permanently, so that another node votes in its place?
column-node-key = Node key
site-admitted-next = Next, its operator starts the daemon with the command that "verbund join" shows there. "verbund status" shows when { $site } takes part.
status-starting-in = the site { $site } was just started for the first time. It takes part fully in about { $seconds } s
status-starting = the site { $site } was just started for the first time. It takes part fully once its heartbeats have arrived without a gap for long enough (verbund describe timings)
status-silent-clock = node { $node } of { $site } does not answer, because its clock differs from that of the node that reports this. The warning clocks-differ shows what to do
status-silent-ca = node { $node } of { $site } does not answer, because a CA of { $site } has expired. The warning site-ca-ended shows what to do
leave-site = the site { $site }
leave-org = the organisation { $organisation }
about-leave = { $who } leaving the federation
leave-what = { $who } leaves the federation permanently. Sites: { $sites }. To return, it needs an invitation, another name and new keys.
leave-moves = First, these workloads move away from there: { $workloads }. Volumes that Verbund does not copy stay behind.
leave-offerings = These catalogue entries are removed: { $offerings }.
leave-workloads = the organisation still runs workloads in the federation: { $workloads }
leave-workloads-remedy = Delete them first (verbund delete workload NAME), or have another organisation apply them.
leave-question = Let { $who } leave the federation?
leave-waits-copies = Waiting for these workloads to move: { $workloads }. If one of them finds no other cluster, "verbund why NAME" shows the reason.
leave-hidden-copies = This key does not see the workloads of other organisations, so it cannot wait for them. If the last step is refused, repeat the command later, or take the role auditor first.
leave-waits-votes = Waiting until other nodes vote instead of { $nodes }.
leave-later = No new workloads come there, and the remaining ones continue to move away. To continue: { $command }
leave-exported = { $file } contains what the federation had stored about it ({ $count } resources). To export the signed audit log: verbund audit export
leave-next = Its keys are no longer valid. Stop its daemons, and destroy the keys once no audit record needs them any more. The owners of secrets that its sites could open must rotate them (verbund get secrets --to-rotate).
leave-silent = The last step was sent, but the federation has not answered since. Most likely this site has already left. To check, run "{ $command }" at another site.
approve-ask = Type the sixteen digits that the operator of { $site } reads out to you by telephone:
approve-ask-remedy = Add the digits with --code "1234 5678 9012 3456".

page-sites = Sites
page-where = Sites
page-site = Site { $site }
page-site-answers = answers
page-site-silent = a node does not answer
page-site-lost = lost since { $since }
page-site-no-node = no node
page-site-not-started = never started
page-site-says = Problems that the site reports
page-site-says-nothing = This page has no status from the site itself. It shows what other sites know about it.
page-clock = Clock
page-clock-good = matches this machine
page-nodes = Nodes
page-exclude-this = Exclude this site
page-findings = Findings
page-site-former = This site is no longer a member ({ $standing }). This page shows the last known state
page-says-itself = Reported by { $site } itself, { $age } ago.
page-ago = { $age } ago
page-lines = Connections to other nodes
page-no-lines = There are no other nodes.
page-delay = Delay
page-no-findings = There are no findings about this site.
page-windows = Maintenance windows
page-site-clusters-down = { $count ->
    [one] answers, but a cluster is not ready
   *[other] answers, but { $count } clusters are not ready
}
page-site-maintenance = { $count ->
    [one] a cluster is in maintenance
   *[other] { $count } clusters are in maintenance
}
page-hand-over = Hand-over
page-hand-over-count = { $count ->
    [one] One workload goes to { $organisation }.
   *[other] { $count } workloads go to { $organisation }.
}
page-orphans-title = Workloads without an owner
page-orphans = Workloads of former members: { $count }. Nobody can change or move them. Already proposed for a hand-over: { $proposed }.
page-new-owner = New owner
page-hand-over-means = The new owner then runs these workloads, and decides which programs get their data and secrets.
page-propose-hand-over = Propose the hand-over
page-hand-over-proposed = Hand-overs proposed: { $count }. Enough coordinators, and a Softwarebetreiber of { $organisation }, must approve them under "To do".
page-hand-over-approved = { $count ->
    [one] You have approved one hand-over.
   *[other] You have approved { $count } hand-overs.
}
