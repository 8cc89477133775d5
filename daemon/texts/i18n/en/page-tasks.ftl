# The frame, the overview and the tasks on the page of `verbund ui`.
page-waiting-me = Waits for you
page-menu = Menu
page-search-all = Search everything
page-administration = Administration
page-area = Area
page-about-people = Who may do what: people, their roles and keys
page-about-proofs = Certificates of sites and clusters, and exceptions from rules
page-about-coordinators = Their names and keys, and new log formats
page-about-exclusion = Exclude a compromised member, and see earlier exclusions
page-about-record = Who did what, and why
page-about-resources = Every resource as a document
page-time = { $year }-{ $month }-{ $day } { $time }
page-time-today = { $time }
page-session-ended = This session has ended, so the page is out of date. Run "verbund ui" again, and open the new address.
page-no-contact-next = The page keeps trying every site that it knows.
page-partly-unknown = A part of the federation does not answer
page-done = Done: { $about }
page-started = Started: { $about }
page-done-waits = Recorded: { $about }. It has { $have } of { $need } approvals.
page-done-partly = Changes that succeeded: { $done } of { $all }. Reload the page to see the others.
page-runs-without-reserve = Everything runs, but not every site may fail.
page-sites-needed = Workloads would stop for lack of room if one of these sites were lost: { $sites }
page-own-workloads = Your workloads
page-own-clusters = Your clusters
page-activity = Latest changes
page-cause-site = site { $site } was lost, so its copies were placed again
page-cause-cluster = no contact with the cluster { $cluster }, so its copies were placed again
page-health-down = down
page-health-unknown = unknown
page-health-waits = waiting
page-health-no-standby = without a ready standby
page-any = all
page-order = Order
page-worst-first = problems first
page-by-name = by name
page-capacity = Capacity
page-memory = Memory
page-storage = Storage
page-cores = { $count } cores
page-used = { $what }: { $percent } % in use
page-free = Free: { $free } of { $whole }. Verbund: { $own }. Others: { $others }.
page-never-measured = The agent has not measured this cluster yet.
page-approved = Approved for
page-protection-need = protection need { $need }
page-technical = Technical details
page-site-clusters-down = { $count ->
    [one] answers, but a cluster is not ready
   *[other] answers, but { $count } clusters are not ready
}
page-site-maintenance = { $count ->
    [one] a cluster is in maintenance
   *[other] { $count } clusters are in maintenance
}
page-maintenance-began = { $count ->
    [one] { $clusters } is in maintenance.
   *[other] { $clusters } are in maintenance.
}
page-maintenance-ended = The maintenance of { $clusters } has ended.
page-only-operator = Only a Plattformbetreiber of { $site } can start or end maintenance.
page-only-owner = Only a Softwarebetreiber of { $organisation } can move or change this workload.
page-drain = Drain for maintenance
page-drain-title = Drain { $cluster }
page-drain-sum = Copies that move: { $moving }. Of these, with an interruption: { $stops }. Copies that stay: { $staying }.
page-drain-moving = Copies that move
page-drain-staying = Copies that stay
page-drain-volumes = Volumes do not move
page-drain-start-empty = Move these workloads, too, and start them with empty volumes. Otherwise they stay.
page-drain-emergency-hint = With a reason, workloads also move outside their maintenance windows. Somebody reviews that afterwards.
page-drain-runs = Copies of { $cluster } are being moved. Keep "verbund ui" running until that ends.
page-drain-progress = Moved: { $done } of { $all }
page-drain-stop = Start no further moves
page-drained = The drain of { $cluster } is complete.
page-drain-left = { $count ->
    [one] One copy did not move.
   *[other] { $count } copies did not move.
}
page-bring-back = Move your workloads that ran here back.
page-now = Now
page-afterwards = Afterwards
page-no-copy = no copy
page-failback-to = Move back to { $cluster }
page-drill-is-real = A drill really moves the running workload, and its users may notice that.
page-accept-no-standby = Accept that the workload has no standby afterwards.
page-delete-workload = Delete the workload
page-delete-workload-means = Stop { $workload } everywhere, and delete it with its secrets. This cannot be undone.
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
page-rejected = rejected
page-rejected-by = rejected by { $who }: { $reason }
page-exceptions-rejected = { $count ->
    [one] An exception was rejected
   *[other] { $count } exceptions were rejected
}
page-reject-exception-hint = The person who asked sees this reason.
page-exception-end = End
page-impact-stopping = { $count ->
    [one] One workload would stand still or lack a copy.
   *[other] { $count } workloads would stand still or lack a copy.
}
page-impact-stop = Workloads that wait or find no place: { $count }
page-impact-move = Workloads that move: { $count }
page-impact-standby = Workloads that lose only their standby: { $count }
page-impact-orphaned = Workloads that lose their owner: { $count }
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
page-needs-softwarebetreiber = You need the role Softwarebetreiber to create a workload. Your organisation's administrator can give it to you.
page-new-text = Next you see where the workload would run, and its document. You can change anything there, such as the stage (production) or the kind of data (internal).
page-have-document = I already have a document for Verbund
page-new-questions = Manifests and six questions
page-manifests = Kubernetes manifests
page-manifests-hint = YAML or JSON, such as a Deployment and a Service. Set secrets afterwards on the workload's page.
page-manifests-file = File with the manifests, instead
page-manifests-missing = Enter at least one Kubernetes manifest, or choose a file.
page-workload-name-hint = Lower-case letters, digits and hyphens. It is also the name of the namespace.
page-workload-exists = The workload { $workload } already exists. Choose another name, or edit it on its page.
page-workload-networks = Networks from which users must reach it
page-if-site-fails = If its site fails
page-standby-exclusive = A person switches to a standby; it never runs twice
page-standby-parallel = A standby starts by itself; it may run twice for a while
page-standby-none = A person decides; no standby is reserved
page-size = Size
page-size-value = { $cores ->
    [one] 1 core, { $memory } GiB memory, { $storage } GiB storage, { $pods } pods
   *[other] { $cores } cores, { $memory } GiB memory, { $storage } GiB storage, { $pods } pods
}
page-follow = Follow
page-follow-stop = Stop following
page-about-apply = Create or change any resource with a document
page-timeline = Last move
page-since-beginning = Since the beginning
page-step-lost = The other sites found { $site } lost
page-step-lease = The permission of { $cluster } to run exclusive workloads ended
page-step-stop = The copy on { $cluster } was told to stop
page-step-active = The copy on { $cluster } was told to start
page-step-ready = The copy on { $cluster } was ready
page-move-took = From the first step to the last: { $time }.
page-ready-at-the-latest = The new copy was ready by { $at }. The page measures the exact time only while "verbund ui" runs.
page-move-under-way = The new copy is not ready yet.
page-have-chart = I have a Helm chart
page-have-manifests = I have Kubernetes manifests
page-chart = Packed chart (.tgz, from "helm package" or "helm pull")
page-chart-other = Another packed chart, instead of the one that you uploaded
page-chart-missing = Choose the file of a packed chart.
page-chart-values = Values
page-chart-values-hint = YAML, as in values.yaml. Leave it empty for the chart's defaults. Secrets that the chart creates are sealed.
page-chart-values-form = The values must be one YAML document with names and values, such as "replicas: 2".
directive-next-withdraw = To withdraw your signature: { $command }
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
page-impact-confirm = { $count ->
    [one] One of them starts again only after a coordinator has confirmed that its old copy has stopped.
   *[other] { $count } of them start again only after a coordinator has confirmed that their old copies have stopped.
}
page-review-due = Review this emergency change
page-step-returned = { $site } was back
about-reject-exception = rejecting the exception { $name }
