### The status of the federation, and what waits for a person.

role-leader = leader
role-follower = voter
role-candidate = candidate
role-learner = learner
role-joining = joining
role-halted = halted
status-good = Everything is all right.
status-warnings = The federation works, but needs attention:
status-bad = Something is wrong:
status-words = { $text } (since { $since })
status-own-key-lost = your key as a coordinator was reported lost. If you still have it, prove that: verbund coordinator prove
status-notice = { $name }: { $text } (since { $since })
status-no-quorum = no majority: { $reachable } of the voters reachable, { $needed } needed. Nothing can be changed, and reads need --consistency stale, until enough nodes answer and have free disk space
status-no-leader = no leader, although enough voters are reachable. An election takes seconds. If this lasts, run "verbund check network" at every site, and check the clocks
status-no-spare = if one more of the { $voters } voters is lost, changes stop
status-halted = the node that reports this has halted. An alarm or the daemon's log shows why
status-disk = changes are refused because the disk is nearly full ({ $free } free). Free some space
status-certificate = the node's TLS certificate expires at { $end }, and was not renewed. The daemon's log shows why; usually the CA's key is not available (token, PIN or passphrase)
status-clock = this machine's clock and the node's clock differ by { $difference }. Have a time service (NTP) set the wrong one
status-never = never
status-here = answers
status-nobody = nobody
status-federation = Federation
status-quorum = Quorum
status-quorum-lost = { $reachable } of { $voters } voters reachable, { $needed } needed
status-quorum-value = { $reachable } of { $voters } voters reachable, { $spare } may be lost
status-leader = Leader
status-leader-value = node { $node }, term { $term }
status-applied = State
status-applied-value = index { $index }, known as the newest { $age } ago
status-applied-unknown = index { $index }; whether that is the newest is not known
status-checkpoint = Checkpoint
status-tls = Certificate until
status-disk-free = Disk free
status-version = Version
status-source = As seen by node { $node } of { $site } at { $time }.
status-waiting = Waiting for coordinators:
status-admission = Admission
status-admission-value = { $site } ({ $organisation }); { $have } of { $need } approvals
status-admissions-more = { $count } more: verbund get sites
status-removed = the node that reports this was removed permanently. Stop it. If the site { $site } is still a member, it returns with a new node (verbund node add). If it was excluded, it needs an invitation and new keys
status-empty = the node that reports this has no state yet, and waits for the leader to connect. If that lasts, run "verbund check network" at both sites, and check that the node has an address: verbund get nodes
status-no-writes = nothing can be changed: { $reachable } of the voters are reachable and have free disk space, { $needed } are needed. Free some space, or start the missing nodes. Reads still work
status-placing-nowhere = { $workload }: not running; { $waiting }
status-placing-waits = { $workload }: { $waiting }
status-unwelcome = { $workload }: { $reason } (verbund why { $workload })
status-placing-awaits = { $workload }: { $reason } ({ $name }). { $decision }
status-placing-unreviewed = { $count ->
    [one] one emergency change must still be reviewed: verbund close change { $name } --review TEXT
   *[other] { $count } emergency changes must still be reviewed, first: verbund close change { $name } --review TEXT
}
status-evidence-expired = the evidence { $name } of { $subject } expired on { $until }. Workloads that need it move away, and no new ones come. Register new evidence with "verbund apply"
status-evidence-ending = the evidence { $name } of { $subject } expires on { $until }. Register new evidence before that with "verbund apply"
status-placing-orphaned = the organisation that owns these workloads is no longer a member: { $workloads }. Nobody can change or move them. Coordinators can hand them over to another organisation (verbund update workload NAME --org ORGANISATION). A single coordinator can delete them, which stops them (verbund delete workload NAME)
status-placing-unheard = cluster { $cluster }: its agent has not reported yet. Start it, or check its log
status-placing-silent = cluster { $cluster }: { $why }. Check the agent. Exclusive workloads on the cluster stop by themselves when its lease ends
status-placing-unknown = { $cluster }: { $why }. { $count ->
    [one] One workload runs only there. Its state is unknown. Check the site and the agent
   *[other] { $count } workloads run only there. Their state is unknown. Check the site and the agent
}
status-placing-impaired = cluster { $cluster }: { $reason }
status-placing-unreviewed-others = { $count ->
    [one] the emergency change { $name } must still be reviewed by the organisation that runs the workload
   *[other] { $count } emergency changes must still be reviewed by the organisations that run the workloads, first { $name }
}
status-placing-fence = { $workload }: not running; { $waiting }. The site is excluded, so its receipts no longer count. If you are certain that the copy has stopped there, run: { $command }
status-placing-partly = { $count ->
    [one] { $workload }: one copy runs; no cluster fits for another one (verbund why { $workload })
   *[other] { $workload }: { $count } copies run; no cluster fits for another one (verbund why { $workload })
}
status-unread = this status is incomplete: { $reason }
status-placing-lost = { $workload }: not running; { $waiting }. The site is lost, so it cannot confirm that. If its Plattformbetreiber is certain that the copy has stopped there, run: { $command }
status-several-down = { $count } workloads are down for the same reason ({ $workloads }). The first: { $first }
status-several = { $count } workloads need attention for the same reason ({ $workloads }). The first: { $first }
status-site-down = { $count ->
    [one] One workload is down because { $site } is lost (since { $since }).
   *[other] { $count } workloads are down because { $site } is lost (since { $since }).
}
status-site-no-room = { $count ->
    [one] No cluster has room for { $workload }. Bring the site back, or make room (verbund why { $workload })
   *[other] No cluster has room for { $count } of them. Bring the site back, or make room (verbund why { $workload })
}
status-site-next = Bring the site back, or start a failover (verbund failover { $workload })
status-unreviewed-verdict = { $count } emergency changes must still be reviewed, first: verbund close change --verdict { $verdict } --review TEXT
status-unreviewed-plain = { $count ->
    [one] One emergency change must still be reviewed
   *[other] { $count } emergency changes must still be reviewed
}
status-proposal = Proposal
status-proposal-value = { $what }; { $have } of { $need } approvals, waiting for one of the coordinators { $missing }
status-proposal-yours = { $what }; { $have } of { $need } approvals, waits for you
status-proposal-taker = { $what }; { $have } of { $need } approvals, the organisation { $organisation } must approve, too
status-proposals-more = { $count } more: verbund get proposals
status-exception = Exception
status-exception-value = { $rule } for { $workload }; { $have } of 2 approvals
status-exceptions-more = { $count } more: verbund get exceptions
status-exclusion-waits = an exclusion waits for your signature: { $what }
status-signature-value = { $what }; { $have } of { $need } signatures, waiting for one of the coordinators { $missing }
status-signature-yours = { $what }; { $have } of { $need } signatures, waits for you

page-then = Result
page-whom = Affected workloads
page-waiting = To do
page-nothing-waits = Nothing waits for you.
page-losses = If a site is lost
page-loss-fine = all workloads continue
page-loss-standby = { $count ->
    [one] all workloads keep running; one then has no standby
   *[other] all workloads keep running; { $count } then have no standby
}
page-loss-stops = { $count ->
    [one] one workload stops, because no other cluster fits
   *[other] { $count } workloads stop, because no other cluster fits
}
page-ending = Expires within 60 days
page-ends-evidence = Evidence for { $subject }
page-ends-exception = Exception for { $workload }
page-ends-anchor = Trust anchor of the site
page-ends-coordinator = Key that was not used for a long time
page-coordinator = Coordinator { $number }
page-loss-writes = { $active ->
    [0] no changes are possible until the site is back
   *[other] its workloads stop, and no changes are possible until the site is back
}
page-waiting-me = Waits for you
page-runs-without-reserve = Everything runs, but not every site may fail.
page-sites-needed = Workloads would stop for lack of room if one of these sites were lost: { $sites }
page-own-workloads = Your workloads
page-own-clusters = Your clusters
page-activity = Latest changes
page-health-down = down
page-health-unknown = unknown
page-health-waits = waiting
page-health-no-standby = without a ready standby
page-reviews = Reviews
page-reviews-count = { $count ->
    [one] One emergency change: { $cause }
   *[other] { $count } emergency changes: { $cause }
}
page-close-changes = { $count ->
    [one] Close the change
   *[other] Close all { $count } changes
}
page-changes-closed = { $count ->
    [one] The change is closed.
   *[other] { $count } changes are closed.
}
page-coordinator-confirms = { $site } is excluded, so its agent's word no longer counts. A coordinator must confirm that the copy on { $cluster } has stopped.
page-operator-confirms = The agent of { $cluster } reports that when it is connected. If it stays away, a Plattformbetreiber of { $site } can confirm it.
page-need-decision = Decide a failover
page-need-decision-text = { $count ->
    [one] One workload waits for its owner's decision
   *[other] { $count } workloads wait for their owners' decision
}
page-need-confirmation = Confirm a stop
page-need-confirmation-text = { $count ->
    [one] One workload is down until somebody confirms that its copy on { $cluster } has stopped
   *[other] { $count } workloads are down until somebody confirms that their copies on { $cluster } have stopped
}
page-need-move = Move for maintenance
page-need-move-text = { $count ->
    [one] One of your workloads runs on { $cluster }, which is in maintenance
   *[other] { $count } of your workloads run on { $cluster }, which is in maintenance
}
page-loss-waits = { $count ->
    [one] one workload is down until a person decides or confirms its failover
   *[other] { $count } workloads are down until a person decides or confirms their failover
}
page-exclusion-waits-for-you = An exclusion waits for your signature
page-exclusion-waits = An exclusion waits for signatures
page-waiting-others = Waits for others
