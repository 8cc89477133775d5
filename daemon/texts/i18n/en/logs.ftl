### Logs and events of workloads.

asking-tried = cannot ask the clusters about the workload { $workload }
asking-failed = { $cluster } ({ $site }): { $detail }
asking-nowhere = the workload { $workload } has no copy at present. "verbund why { $workload }" shows the reason
logs-none = No log lines were found. "verbund get pods { $workload }" lists the pods. A deleted pod has no log; --follow waits for new lines.
events-none = The clusters have no events.

page-output = Logs
page-output-of = { $workload }: logs and events
page-events = Events
page-no-output = There are no log lines yet.
page-not-everybody = Some copies did not answer
page-follow = Follow
page-follow-stop = Stop following
