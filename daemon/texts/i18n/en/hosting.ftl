# A site's decision about whose workloads it runs.

kind-hostings = Hosting
column-hosted = Hosts
column-stopped-workloads = Stopped workloads
did-apply-hosting = set the hosting of the site { $site }: hosts { $organisations }; stopped { $stopped }
hosting-stops = { $workload } stops on { $cluster } now. It gets no other copy until a place fits, or its owner decides.
hosting-stops-and-moves = { $workload } stops on { $cluster } now, and is planned on { $to }.
hosting-moves = { $workload } moves from { $cluster } to { $to } in its next maintenance window.
hosting-stays = { $workload } stays on { $cluster }, because no other place fits, or only its owner may move it. To end it, add it to "stop".
hosting-standby-moves = The standby of { $workload } moves from { $cluster } to { $to } now. It must copy any data again.
hosting-standby-ends = { $workload } loses its standby on { $cluster } now, and gets no other.
hosting-starts = { $workload } starts on { $cluster }.
hosting-gets-standby = { $workload } gets a standby on { $cluster }.
hosting-exceeded = The workloads of the entry { $organisation } already reserve more than its amounts at { $site }. They stay, but cannot grow, and no others are placed.
hosting-data-stays = All data stays at { $site }. The owners get an incident.
hosting-nothing-leaves = No workload stops at { $site }, or has to leave it.
confirm-hosting = Apply the hosting of { $site }?
