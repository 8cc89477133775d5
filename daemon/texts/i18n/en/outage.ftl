# Reports on outages and drills.

kind-outages = Outages
outage-title = Outage { $number } of { $workload }
outage-title-drill = Drill { $number } of { $workload }
outage-subtitle = Softwarebetreiber: { $organisation }
outage-file = outage-{ $workload }-{ $number }
outage-none = No outage of { $workload } is recorded.
outage-none-here = No outage is recorded.
outage-number = { $got } is not the number of an outage. Leave it out for the newest one.
outage-unknown = { $workload } has no recorded outage { $number }.
outage-unknown-remedy = "{ $command }" lists the recent ones. With --export FILE, it finds all in an export of the audit log.
outage-format = Outages are recorded from log format { $needed } on. This federation uses format { $format }.
outage-format-remedy = Once all sites are updated, the coordinators switch it on with: verbund federation upgrade
outage-others = Other outages:
outage-others-how = To see one of them, name its number: { $command }
outage-last = Last outage
outage-last-line = Last outage: { $summary }
outage-report-line = Report: { $command }
outage-of-change = Outage
outage-open-report = Open the report
outage-in-short = { $cause }. Duration: { $length }.
outage-in-short-rto = { $cause }. Duration: { $length }. RTO { $rto }.
outage-is-over = over
outage-is-not-over = not over
outage-beyond-rto = { $workload } has had no ready copy since { $since }, which is longer than its RTO of { $rto }. Report: { $command }
outage-checking = Each step names the entry of the audit log that proves it. With an export, anybody can verify the log offline, and create this report again:
outage-starts = { $told }; told to start: { $workloads }
outage-starts-one = { $workload } on { $cluster }
outage-starts-more = { $count } more
outage-drill-passed = The drill has passed.

## Facts

outage-cause = Cause
outage-began = Began
outage-ended = Ended
outage-duration = Duration
outage-way = Moved
outage-decided = Decided by
outage-change = Change
outage-rows = Database
outage-files = Files
outage-volumes = Volumes
outage-after = After
outage-entry = Entry
outage-or-earlier = { $time } or earlier
outage-or-longer = { $time } or longer
outage-lasts = { $time } so far
outage-goal-unknown = not known (goal: { $seconds } s)
outage-no-data = Verbund copies no data of this workload
outage-missing-nothing = nothing is missing
outage-missing-since = writes since { $since } may be missing: those of the last { $shortest } to { $longest }
outage-missing-seconds = the writes of the last few seconds may be missing
outage-missing-unknown = it is not known how much is missing
outage-missing-suspect = not known: the data comes from an excluded site, so any of it may be changed or missing
outage-volumes-left = Verbund does not copy them; they stayed on { $cluster }
outage-decided-automatically = the federation, automatically, as the workload's document allows
outage-decided-coordinators = the coordinators, with the exclusion

## Causes

outage-cause-site = the site { $site } was lost
outage-cause-excluded = the site { $site } was excluded
outage-cause-lease-ended = the voters received no renewals of the lease of { $cluster }
outage-cause-no-lease = { $cluster } did not reach a majority of the voters, and stopped the copy
outage-cause-rollout = the copy on { $cluster } did not become ready after a new version or secret
outage-cause-not-ready = the copy on { $cluster } was no longer ready
outage-cause-drill = a drill
outage-cause-move = a move that the owner ordered
outage-cause-rules = { $cluster } no longer met the workload's requirements

## Steps

outage-step-latest = The outage had begun by now
outage-step-last-contact = Last contact with { $site }
outage-step-last-renewal = Last renewal of the lease of { $cluster }
outage-step-began-to-stop = The copy on { $cluster } began to stop, because its lease was not renewed
outage-step-lost = The other sites found { $site } lost
outage-step-returned = { $site } was back
outage-step-excluded = The exclusion of { $site } was recorded
outage-step-lease = The voters ended the lease of { $cluster }
outage-step-no-lease = The agent of { $cluster } reported that it had had no lease since { $since }
outage-step-not-ready = The copy on { $cluster } was not ready: { $reason }
outage-step-waits = State: { $waits }
outage-step-failover = { $person } ordered the failover
outage-step-move = { $person } ordered a move
outage-step-drill = { $person } started the drill
outage-step-stop = The copy on { $cluster } was told to stop
outage-step-stopped = The agent of { $cluster } confirmed the stop
outage-step-confirmed = { $person } confirmed that the copy on { $cluster } had stopped
outage-step-start = The copy on { $cluster } was told to start
outage-step-ready = The copy on { $cluster } was ready
outage-omitted = { $count ->
    [one] One step is
   *[other] { $count } steps are
} left out; the audit log has all

## What the federation cannot know

outage-doubts = What this report cannot know
outage-doubt-begin = No node or agent saw the beginning, for example because it had just started. The outage may have begun earlier.
outage-doubt-answered = The log does not show whether users still reached { $cluster }. If they did, its copy answered for some time, and the outage was shorter.
outage-doubt-no-verdict = The agent reported the beginning by its own clock. The voters did not end its lease: they had no quorum, the site had announced an absence, or the interruption was brief.
outage-doubt-stop = The outage counts from the order to stop. The old copy may have answered a little longer.
outage-doubt-pods = A copy is not ready as soon as one of its parts fails. Other pods may have answered.
outage-doubt-return = The outage counts until the voters found that the site had returned. The copy may have answered earlier, or all the time.
outage-doubt-deleted = The outage counts until the workload was deleted. No copy had been reported as ready again.
outage-doubt-path = The outage counts until the agent reported a copy as ready. DNS caches, load balancers and ingress can delay the first answer to a user.
