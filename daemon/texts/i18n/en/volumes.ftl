### Volumes stay where they are when a workload moves.

confirm-start-empty = Start { $workload } there without the content of its volumes?
volumes-ask = { $workload } uses volumes ({ $objects }) whose content is not copied to other sites. So "failover: ask" applies instead of "automatic": a person decides. To have the files copied, list their claims in data.volumes. If the workload may start empty, or copies its data itself, annotate the object with verbund.de/data: disposable, or verbund.de/data: replicated.
volumes-automatic = An older release stored it with "failover: automatic", so it would move by itself and start empty. Apply it again: then a person is asked first.
volumes-content-stays = The content of { $objects } stays on { $clusters }. It is not copied to other sites.
volumes-empty = On { $cluster } the volumes start empty.
volumes-left = On { $cluster }, an earlier copy left volumes { $ago } ago ({ $claims }). The workload continues with their content.
volumes-left-once = On { $cluster }, an earlier copy left volumes ({ $claims }). The workload continues with their content.
volumes-unknown = Cannot check which volumes are on { $cluster } ({ $reason }). The workload may start empty there.
volumes-drill-failback = Move it back now? What was written in the meantime stays on the standby.
volumes-more = { $objects } and { $count } more
volumes-new-place = the new cluster
volumes-not-agreed = { $workload } would start without the content of its volumes ({ $objects }), and you have not accepted that
volumes-not-agreed-remedy = Accept it with { $flags }. Or annotate the object with verbund.de/data: disposable (its data may be lost) or replicated (the workload copies it itself).
volumes-sealed = The sealed manifests { $secrets } cannot be checked for volumes here. If they use volumes, the content of those stays where it is, too.
volumes-sealed-automatic = { $workload } moves by itself. Its sealed manifests { $secrets } cannot be checked for volumes here. If they use volumes, set "failover: ask", because the content of volumes stays where it is.
volumes-start-empty = On { $clusters } the volumes start empty, or with what an earlier copy left there.
volumes-stay = { $workload } uses volumes ({ $objects }). Their content is not copied to other sites.
volumes-status-ask = { $workloads }: the content of volumes is not copied to other sites, so moves start only when a person starts them (verbund why WORKLOAD).
volumes-status-automatic = { $workloads }: the content of volumes is not copied to other sites, but moves would start automatically, with empty volumes. Apply the workloads again: then a person is asked first.

clear-begun = The data that { $workload } left on { $cluster } is being deleted. To see whether it is gone, run: { $command }
clear-done = { $workload } has no data left on { $cluster }.
clear-left = Its last copy there stopped { $ago } ago.
clear-loses = This permanently deletes what { $workload } left on { $cluster }: its namespace and the content of its volumes:
clear-nothing = { $workload } has no data on { $cluster }.
clear-unknown = cannot check which data is on { $cluster }, so nothing was deleted: { $reason }
clear-wanted = { $workload } has a copy on { $cluster } ({ $role }); only the data of a copy that has moved away, or of a standby that cannot follow, can be deleted. Kept files are deleted with --kept-files
column-class = Class
column-data = May hold data
column-size = Size
confirm-clear = Delete all of this from { $cluster }? Only a backup can restore the data of { $workload } there.
data-clear-with = To delete what a copy left behind, run: { $command }
data-left = moved away
data-left-ago = moved away { $ago } ago
data-namespace-only = only its closed namespace
data-older-daemon = this site's daemon is too old to answer this. Update it
data-removing = being deleted
data-silent = Cannot check whether there is data on { $clusters }.
data-unknown = Cannot check which clusters hold data: { $reason }

help-delete-data_name = Name of the workload.
help-delete-data_cluster = Name of the cluster.
