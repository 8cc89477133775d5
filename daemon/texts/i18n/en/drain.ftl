### Emptying a cluster before maintenance, and bringing back what ran there.

about-drain-copy = move the copy of { $workload }
about-drain-sites = let { $workload } use the same sites as before
column-course = What happens
confirm-bring-back = Move these workloads back to { $cluster }?
confirm-drain = Cordon { $cluster } and move these copies?
confirm-drain-volumes = Move these, too, and start them without the content of their volumes: { $workloads }? If not, they stay.
drain-back-all = Or move all of them back with: { $command }
drain-back-one = Move { $workload } back with: { $command }
drain-back-title = These workloads ran on { $cluster } before they were moved:
drain-back-done = { $count ->
    [one] One workload is back on { $cluster }.
   *[other] { $count } workloads are back on { $cluster }.
}
drain-back-left = { $count ->
    [one] One workload did not move back to { $cluster }:
   *[other] { $count } workloads did not move back to { $cluster }:
}
drain-came-back = it has a copy there again
drain-done = { $cluster } is cordoned and empty.
drain-empty = No copies are on { $cluster }.
drain-foreign = only { $organisation } can move it
drain-interrupted = the command was interrupted
drain-keeps-serving = keeps serving
drain-left = { $count ->
    [one] { $cluster } is cordoned. One copy has not moved:
   *[other] { $cluster } is cordoned. { $count } copies have not moved:
}
drain-no-place = no other cluster fits
drain-no-standby-place = no cluster at another site fits as its standby
drain-remedy-again = Try again with: { $again }
drain-remedy-foreign = Ask an operator of { $organisation } to run: { $again }
drain-remedy-no-place = See every reason with: { $why }. Once a cluster fits, run: { $again }
drain-remedy-not-now = Run this again then: { $again }. If it cannot wait, add --emergency --reason TEXT; somebody reviews that change afterwards.
drain-remedy-volumes = To start it without that content, run: { $command }
drain-reserved = nothing runs there; the reserved place moves
drain-silent = { $cluster }: { $why }. An exclusive workload starts elsewhere only after its copy there is confirmed as stopped (verbund cluster confirm-stopped).
drain-stops-first = stops, then starts there
drain-title = Copies on { $cluster }:
drain-under-way = is already being moved
drain-volumes = its volumes would start empty ({ $objects }), and nobody has agreed to that

help-cluster-drain = Cordon a cluster of your site and move its workloads and standbys to other clusters.
help-cluster-drain_name = Name of the cluster.
help-cluster-drain_dry-run = Only show where each copy would go, and which would stay.
help-cluster-drain_emergency = Do not wait for maintenance windows: moves become emergency changes, which somebody reviews afterwards.
help-cluster-drain_reason = Why it cannot wait.
help-cluster-uncordon_bring-back = Also move back the workloads that ran there before they were moved.
help-cluster-uncordon_emergency = Do not wait for maintenance windows: moves become emergency changes, which somebody reviews afterwards.
help-cluster-uncordon_reason = Why it cannot wait.

page-maintenance-text = During maintenance, this cluster gets no new workloads. Those that run there continue, unless you drain it.
page-maintenance-is-on = This cluster is in maintenance and gets no new workloads. Those that run there continue.
page-only-operator = Only a Plattformbetreiber of { $site } can start or end maintenance.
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
