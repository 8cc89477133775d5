# Files and Secrets that follow a workload to its standby.

kind-stored-data = Stored data
kind-data-copies = Copies of files and Secrets
column-source = Source
column-volumes = Volumes
workload-volumes = Volumes
workload-copied-secrets = Secrets
workload-copied-value = { $names } (copied to the standby)
network-files = copy of the volume { $claim } of { $workload }, between clusters
waiting-files = waits for the standby to report the age of its files

did-relocate-kept = moved { $workload } to { $to }, and had the kept files there put back
did-choose-standby = made { $cluster } the standby of { $workload }
did-discard-kept = discarded the kept files of { $workload } on { $cluster }
did-discard-copy = discarded the copy of the files of { $workload } on { $cluster }
did-discard-files = discarded all files of { $workload } on { $cluster }
did-delete-data = ordered the deletion of the data of { $workload } on { $cluster }
did-delete-objects = ordered the deletion of { $objects } of { $workload } on { $cluster }
did-cut-off = reported that the standby of { $workload } on { $cluster } stopped copying at { $time }
did-files-reachable = reported the address { $address } for the volume { $claim } of { $workload } on { $cluster }
did-report-stored = reported the stored data of { $workload } on { $cluster }
did-report-stored-none = reported that { $workload } has no data left on { $cluster }
did-report-retained = reported that claims of { $workload } on { $cluster } are deleted, but that the storage still has these volumes: { $volumes }
did-files-measured = reported the state of the files of { $workload } on { $cluster }
did-snapshots-offered = reported that the snapshots of { $workload } on { $cluster } work again
did-snapshots-rejected = reported that a snapshot of { $workload } on { $cluster } has failed its check
did-snapshots-failed = reported that { $cluster } could not take a snapshot of { $workload }
did-files-stopped = reported that { $workload } on { $cluster } has stopped writing files for a planned move
did-copy-secret = sealed the Secret { $secret } of { $workload } on { $cluster } for the standby
did-drop-secret = reported that the Secret { $secret } of { $workload } on { $cluster } is too large to be copied

help-describe-files = Show how old the standby's copy of a workload's files is, and list the kept files
help-describe-files_name = Name of the workload.
help-describe-files_cluster = Show only this cluster (default: all).
help-move_kept-files = List the files that the target has kept since a failover, and put them back before the workload starts there.
help-delete-data_kept-files = Delete the files that only this cluster has since a failover.

claim-refused = spec.{ $field }: cannot copy the claim { $claim }: { $cause }
claim-refused-on = spec.{ $field }: cannot copy the claim { $claim } on { $cluster }: { $cause }
claim-none = the manifests have no claims. Add a PersistentVolumeClaim, turn persistence on in the chart's values, or remove the name from the list
claim-missing = the manifests have no such claim. They have: { $known }
claim-block = a block volume has no files. Use volumeMode: Filesystem
claim-one-pod = a second pod must read it, which ReadWriteOncePod forbids. Use ReadWriteOnce
claim-one-copy = both copies need the claim. Remove its annotation verbund.de/role
claim-unused = no pod template in the manifests uses it, so the owner of its files is unknown. Mount it, or remove it from the list
claim-at-standby = { $object } would use it at the standby while files arrive. Remove the annotation verbund.de/role from that object
claim-no-user = { $workload }: the pod that uses the claim { $claim } does not set runAsUser. Set it, or annotate the claim or its StatefulSet with verbund.de/files-user: "UID:GID" ("0" if some files belong to root). Without a user, the files are copied only on OpenShift.
claim-database = { $workload }: the claim { $claim } seems to hold a running database. Its copy can be damaged, because files are copied at different moments. List it in data.snapshots instead, or use data.postgres. If it holds no database, annotate the claim or its StatefulSet with verbund.de/data: files.
claim-unlisted = { $workload }: the claim { $claim } leaves { $field }, so its files are no longer copied. Both clusters keep what they have. After a move or a failover, the workload finds old files or none.
listed-secret-declared = spec.data.secrets: the workload contains the Secret { $secret }, so it reaches the standby anyway. List only Secrets that a program creates or fills in the cluster
listed-secret-unknown = { $workload }: no manifest names the Secret { $secret } of data.secrets. Check its spelling: there is no automatic failover until a Secret of this name exists.
unlisted-password = { $workload }: the standby's database gets a password of its own. If the application writes the password into a file, add { $secret } to data.secrets.
listed-secret-reserved = spec.data: the name { $secret } is reserved for the key that protects files between sites. Give your Secret another name

class-ingress = { $cluster } lacks the ingress class { $name } (it has: { $found }). Leave the class to each cluster's default, or give each cluster its own Ingress with verbund.de/clusters
class-storage = { $cluster } lacks the storage class { $name } (it has: { $found }). Leave the class to each cluster's default, or demand it in requirements.storageClasses
class-no-ingress = an Ingress needs the default ingress class, but { $cluster } has no ingress class. Ask its Plattformbetreiber for one
class-no-storage = a volume needs the default storage class, but { $cluster } has no storage class. Ask its Plattformbetreiber for one

standby-subject-files = files
standby-subject-secret = Secrets
standby-subject-class = classes
standby-files-age = complete as of { $ago } ago (rpo { $rpo } s)
standby-files-current = complete, except for at most the last { $rpo } s (rpo)
standby-files-copying = { $state } (rpo { $rpo } s). Until the standby has caught up, a failover is not automatic
standby-files-trouble = { $state } (rpo { $rpo } s): { $cause }. { $remedy }
standby-files-nowhere = the files are not copied, because the workload has no standby or has not run yet
standby-secrets-arrived = sealed for the standby's site: { $secrets }
standby-secret-missing = { $secret } has not arrived, so a person must decide about a failover. Check that it exists on { $source }, that it has at most 120 KiB, and that all secrets of the workload together fit into 1 MiB
standby-secret-not-sealed = { $secret } is not sealed for the standby's site yet, so a person must decide about a failover. Check that the agent of { $source } runs

files-current = within rpo
files-behind = complete only until { $time }
files-incomplete = no complete copy yet
files-source = source of the copy
files-not-copied = not copied, because it is not the standby
files-no-status = the copying pod has not reported yet
files-no-answer = { $cluster } has not answered: { $reason }
files-none-listed = { $workload } copies no files. To have them copied to its standby, list their claims in data.volumes, or those of a database in data.snapshots.
files-none-here = No copy of the files of { $workload } is known there. To see where it runs: verbund describe workload { $workload }
files-other-volume = the standby's volume has files that are not from the active volume, so it stays unchanged
files-older-source = the active volume lacks changes that the standby has, as after a restore, so the standby stays unchanged
files-full = the standby's volume is full
files-unreadable = a file or folder of the active volume cannot be read
files-unreachable = the standby cannot reach the active cluster
files-not-running = the copying pod does not run
files-failed = the last pass has failed
files-slow = the passes take too long
files-decide = To continue with the standby's files, run "{ $failover }". To give them up, run "{ $delete }"
files-full-remedy = Request more storage in the claim, or delete files
files-unreadable-remedy = Make it readable for the application's user, or let root copy: annotate the claim with verbund.de/files-user: "0". "{ $command }" names it
files-unreachable-remedy = Check the firewall between the clusters, and that each Service whose name ends with "-files" has an address. "{ $command }" has the details
files-not-running-remedy = To see why, run "{ $command }"
files-failed-remedy = "{ $command }" has the details
files-slow-remedy = Raise rpo to more than three passes, or move files to S3. "{ $command }" shows how long a pass takes

column-claim = Claim
column-files = Files
column-pass = Pass
column-in-use = In use
column-kept-since = Kept since
column-kept = Kept
column-fate = On the way back
column-bytes = Bytes
column-kept-in = Kept in
column-path = Path
fate-returns = returns
fate-replaces = replaces a file
fate-stays = stays kept
kept-heading = Kept files in the claim { $claim } on { $cluster } ({ $shown } of { $count }):
kept-stay = { $cluster } has kept { $count ->
    [one] 1 file
    *[other] { $count } files
    } since a failover. This move does not put kept files back; "verbund move" with --kept-files does.
kept-return = { $cluster } puts its kept files back before the workload starts. Return: { $returns }. Replace a file, which is then kept: { $replaces }. Stay kept: { $stays }. Changes until the workload stops can keep more files from returning.
kept-none-at-target = The target has no kept files to put back.
kept-unknown = cannot list the kept files on { $cluster }, so nothing was moved: { $reason }
kept-unknown-remedy = Try again in a moment. You need the right to read the workload's logs.

status-late = { $workload }: { $files }
status-late-with-rows = { $workload } has every row. { $files }
late-between = Files written from { $since } to { $until } may be missing.
late-before = Any file written before { $until } may be missing.
late-earlier = Files from before an earlier failover may be missing.
late-away = Only { $cluster } has them. Until they are back, do not let the application clean up or rescan files.
late-comparing = { $cluster } is back, and is looking for them.
late-uncompared = { $cluster } may have them, but is not the standby. Run: { $command }
late-kept = { $cluster } has kept { $count ->
    [one] 1 file
    *[other] { $count } files
    } that { $source } lacks. To put them back once the standby is ready, run: { $command }
late-beside = { $cluster } has { $count ->
    [one] 1 kept file
    *[other] { $count } kept files
    } that the application does not use. List them with "{ $list }", save what you need, then run: { $delete }
late-lost = The files that only { $cluster } had are lost, because it is excluded or removed. To end this warning, run: { $delete }

files-loss-last = { $cluster } may lack the files of the last { $seconds } s.
files-loss-since = { $cluster } may lack the files written since { $since }.
files-loss-any = { $cluster } has no complete copy of the files, so any file may be missing.
files-loss-stay = The old cluster keeps those files, and a move back can return them.
failover-secrets = These Secrets or ConfigMaps have not reached { $cluster }: { $secrets }. The workload may not start there, or get new values.
failover-files = after a failover to { $cluster }, files or Secrets may be missing, and you have not accepted that
failover-files-remedy = Wait until the lost site returns, or accept the loss with --accept data-loss.
move-last-files = After the old copy has stopped, the standby copies the last files. If that takes longer than { $seconds } s, the move ends, and the workload starts again where it was.
move-ended = the move has ended, because the target could not take over; { $outcome }
move-ended-files = the move has ended, because the standby did not get the last files in time or could not take over; { $outcome }
move-ended-back = { $workload } is active on { $cluster } again
move-ended-down = { $workload } is down until it may start on { $cluster } again. If that cluster is cordoned, run: verbund cluster uncordon { $cluster }
move-ended-down-remedy = To see why it cannot start there, run: verbund why { $workload }
move-ended-remedy = To see what the standby lacks, run: { $command }

about-choose-standby = making { $cluster } the standby of the workload { $workload }
confirm-prepare = Make { $target } the standby, and move { $workload } there as soon as it has the data? It is unavailable during that move.
prepare-steps = { $target } does not have the current data of { $workload }. It first becomes the standby and copies the data. Then the workload can move.
prepare-unprotected = The standby on { $standby } is given up, so nothing protects { $workload } until the copy is complete.
prepare-still-unprotected = Nothing protects { $workload } until the copy is complete.
prepare-begun = Started: { $about }. After Ctrl-C the copy continues, but the workload does not move. { $later }
prepare-later = To move it once "verbund describe standby" shows no missing data, run: { $command }
prepare-waits = The standby { $cluster } still lacks: { $lacks }
prepare-rows = rows
prepare-files = files
prepare-secrets = the Secrets { $secrets }
prepare-stuck = { $cluster } cannot get the data, so the workload has not moved: { $cause }
prepare-replaced = it is no longer the standby

about-discard = discarding files of the workload { $workload } on { $cluster }
confirm-clear-files = Give up these files on { $cluster }?
clear-stopping = { $workload } has a copy on { $cluster } that has not reported its stop, so nothing was deleted
clear-stopping-remedy = Wait until the cluster reports the stop. If the cluster is gone for good, run "{ $command }", and remove the cluster or exclude its site.
clear-has-files = { $cluster } may have files of { $workload } that no other cluster has, so nothing was deleted
clear-has-files-remedy = To delete them too, add --kept-files. To get them back, run: { $command }
clear-not-compared = { $cluster } has not yet found out which files only it has, so nothing was deleted
clear-not-compared-remedy = Wait until its copy is complete. To see that, run: { $command }
clear-standby-files = This permanently deletes the files at the standby { $cluster }, which cannot follow the active volumes. It may have files that they lack.
clear-late-files = This gives up the files that only { $cluster } has, because they were written shortly before a failover.
clear-kept-files = This permanently gives up { $count ->
    [one] 1 kept file
    *[other] { $count } kept files
    } on { $cluster }. No other cluster has them.
clear-no-kept-files = { $workload } has no kept files on { $cluster }.
clear-done-kept-files = The kept files of { $workload } on { $cluster } are deleted.
clear-done-files = The files of { $workload } on { $cluster } are given up. The standby copies the active volumes again.
clear-done-forgotten = The federation no longer expects files of { $workload } on { $cluster }.

secret-copies = A secret named copy-of-NAME is the Secret NAME from data.secrets, which the active cluster's agent has sealed for the standby; copy-of-configmap-NAME is from data.configMaps. Change it in the cluster. copy-of-verbund-files is the key that protects files between the sites.
secret-rotate-copy = { $workload }: replace the Secret { $secret } in the active cluster. If cert-manager or CloudNativePG has issued it, deleting it with kubectl is enough. The agent then seals the new values. The application may fail until it has them: first check whether it keeps the old ones in a file, and restart its pods afterwards. Then confirm the new values with "verbund secret confirm-replaced { $copy } --workload { $workload }".
secret-rotate-key = { $workload }: the agent replaces the key for files by itself, as soon as the workload runs without the excluded member.

page-files-of = Files of { $workload }
page-kept-files = Kept files
page-move-with-kept = Preview the move to { $cluster } that puts them back
page-return-kept = Preview the move with the kept files
page-leave-kept = Preview the move without the kept files
page-choose-standby = Make { $cluster } the standby
page-accept-unprotected = Accept that nothing protects the workload until the copy is complete.
page-accept-files = Accept that files or Secrets may be missing on { $cluster }.
