### Profiles of timings, and announced absences of nodes.

words-timings-profile = "{ $got }" is not a profile. Choose one of: { $all }
timings-profile = profile
timings-own = none (custom values)
timings-lease-shorter = The lease becomes shorter. A workload with the fence level guard stops if its stopBudget no longer fits into the lease. Check these budgets first.
timings-lease-ends-first = The lease ends before a silent site counts as lost. So exclusive workloads stop during interruptions that move no other workload. To avoid that, raise --lease.
help-found_timings = Profile of timings: standard (a pause of 6 s moves nothing), or quick (a site is lost after 2 s) (default: standard).
help-federation-set-timings_profile = Use the durations of a profile: standard or quick. Other options override them.
upgrade-format-7 = Operators can announce that a node is away for up to 30 minutes. Statements list time that was not measured. DNS zones can have ACME aliases, and keys with "_" in their name. The timings stay as they are.

kind-absences = Absences of nodes
help-node-away = Announce that a node of your site is away, so that a reboot moves nothing
help-node-away_node = Id of the node, such as 0.3.
help-node-away_for = How long the node is away at most, such as 20m. The limit is 30m.
help-node-away_dry-run = Only show what would stop. Does not check your role, or how long the site was away before.
help-node-back = End the absence of a node. If the node is still down, its workloads fail over
help-node-back_node = Id of the node, such as 0.3.
about-node-away = announcing that node { $node } is away until { $until }
about-node-back = ending the absence of node { $node }
confirm-node-away = Announce the absence of node { $node }?
did-node-away = announced that node { $node } is away until { $until }
did-node-back = ended the absence of node { $node }
away-heading = While node { $node } of { $site } is away, for { $time } at most:
away-site = The API and the name server of { $site } do not answer. The site does not count as lost, and nothing fails over.
away-exclusive = These exclusive workloads stop when their lease ends, and start again when the node is back: { $workloads }. To avoid that, move them first ("verbund move"), or add a second node ("verbund node add").
away-parallel = These parallel workloads keep running: { $workloads }.
away-late = If the node is not back in time, { $site } counts as lost, and its workloads fail over.
away-stand-ins = Other nodes serve { $site }: { $nodes }. Workloads keep running if their agents know the address of one of them. The API and the name server of this node do not answer.
away-unprotected = { $site } will count as lost, and its workloads will fail over, because these nodes do not answer either: { $nodes }. Start them, remove them, or announce their absence, too.
away-spare =
    { $spare ->
        [0] No other voter may be lost meanwhile.
        [one] One more voter may be lost.
       *[other] { $spare } more voters may be lost.
    }
away-no-quorum = The federation will lose its quorum: nothing can then be changed or fail over, and the exclusive workloads of all sites stop.
away-long = a node can be away for { $most } at most
away-long-remedy = For longer work, move the workloads first: verbund cluster drain CLUSTER
away-unknown = the federation has no active node { $node }
away-unknown-remedy = List the nodes: verbund get nodes
away-none = Node { $node } is not away.
notice-node-away = The operator of { $site } announced that this node is away until { $until } at the latest.
status-node-away = node { $node } of { $site } does not answer, as announced. If it will not return, end its absence: verbund node back { $node }
refusal-of-absences = the absence of node { $name }
refusal-away-while-lost = site { $site } is lost already. You can announce an absence when it has returned
refusal-away-too-long = the absence must end by { $latest }, because site { $site } may be away for 30 minutes in a row at most
refusal-away-too-soon = site { $site } was away a moment ago. You can announce its next absence from { $next } on
refusal-away-ends-quorum = without node { $node }, too few voters are left for a quorum. Wait until the others are back, or add --accept quorum-loss

about-timings = proposing new timings
confirm-timings = Propose these timings?
timings-before = longest earlier lease
timings-drift = no lease is possible if clocks drift by { $drift } millionths. Choose a smaller --drift
timings-drift-row = drift of each clock
timings-drift-value = { $drift } millionths
timings-lease = lease
timings-liar = tolerates one lying voter
timings-long = the duration is too long; the limit is 49 days
timings-margin = a margin of { $margin } ms is too small for a lease of { $lease } ms and a drift of { $drift } millionths; it must be at least { $least } ms: --margin { $least }ms
timings-margin-row = margin
timings-margin-value = { $margin } ms (at least { $least } ms)
timings-restart = time allowed for a restart
timings-returned = returned after
timings-sum = After a loss, exclusive workloads start elsewhere within lease + margin + 2 s = { $lease } + { $margin } + 2 = { $sum } s.
timings-unreachable = unreachable after
