### What a failover would lack.

help-workload-standby = Show what a failover of a workload would lack. Exit code 4: a gap that costs time; 3: a failover would lose data.
help-workload-standby_name = Name of the workload.

standby-headline = { $runs } Standby: { $standby }, { $verdict }.
standby-headline-none = none
standby-active = { $workload } is active on { $clusters } (epoch { $epoch }).
standby-not-active = { $workload } is not active anywhere.
standby-verdict-ready = ready
standby-verdict-unchecked = no gap found in what Verbund can check
standby-verdict-unknown = some checks got no answer
standby-verdict-gap = a failover would take longer
standby-verdict-loss = a failover would lose data

standby-subject-standby = place
standby-subject-data = data
standby-subject-copy = images, secrets
standby-subject-manifests = manifests
standby-subject-certificate = certificate
standby-subject-name = name
standby-subject-drill = last drill

standby-unknown = unknown: { $reason }
standby-fits = { $cluster } meets every rule
standby-unfit = the workload could not start on { $cluster } now: { $reasons }
standby-silent = { $cluster } does not answer: { $why }
standby-missing = no cluster fits as its standby. To see why, run: verbund why { $workload }
standby-not-wanted = no standby is demanded, so no place is reserved or prepared. Add "standby" to its document
standby-parallel = no standby is demanded; { $count } copies are active

standby-data-not-begun = the replication has not begun, because the database has not accepted writes yet
standby-data-nowhere = the database is not replicated, because there is no standby
standby-data-behind = { $state }. { $rows } A person must decide about a failover
standby-data-asynchronous = asynchronous (rpo: { $rpo }); the lag is not measured. A failover may lose the last rows, so a person decides
standby-data-kept = the old database on { $cluster } is kept and receives no rows. Save what you need from it, then run: { $command }
standby-data-moving = { $cluster } waits for the last rows of a planned move. If the old site is lost, give them up with: { $command }
standby-volumes-none = no volumes whose content must follow
standby-volumes-stay = the content of { $objects } stays behind
standby-volumes-own = the workload replicates { $objects } itself; Verbund cannot check that
standby-volumes-sealed = the sealed manifests { $secrets } cannot be checked for volumes

standby-copy-ready = the agent has applied the standby's objects and secrets, and reports no missing image
standby-copy-pending = the agent has not reported yet
standby-copy-silent = the agent does not answer
standby-copy-waits = the standby waits: { $reason }
standby-copy-failed = the standby has failed: { $reason }

standby-manifests-accepted = objects that the API server accepts: { $count } of { $all }
standby-manifests-refused = the API server would reject { $object }: { $reason }
standby-manifests-untried = { $object } cannot be tried: { $reason }
standby-manifests-not-asked = this page does not ask the API server. Run: { $command }

standby-tls-valid = { $secret } is valid until { $end }
standby-tls-expired = { $secret } expired at { $end }. Replace it
standby-tls-sealed = { $secret } is sealed for the standby's site; its end cannot be read here
standby-tls-not-sealed = { $secret } is not sealed for the standby's site. Seal it with "verbund secret reseal"
standby-tls-unusable = { $secret } has no certificate under the key tls.crt. Add one
standby-tls-issued-early = cert-manager issues { $secret } at the standby; the certificate itself is not checked
standby-tls-issued-late = cert-manager issues { $secret } only after the failover. Add a Certificate with the annotation verbund.de/role: both
standby-tls-hidden = { $secret } may be among the sealed manifests, which cannot be read here
standby-tls-missing = an Ingress names { $secret }, but the workload does not bring it. Add it to the manifests, or to "secrets" with "verbund secret set"

standby-names-none = the workload has no "names", so Verbund does not switch DNS
standby-name-ready = { $host } would lead to { $addresses }; TTL { $ttl } s
standby-name-no-zone = { $host } is not in a zone. A coordinator must apply one
standby-name-not-listed = { $host } is not answered, because the zone { $zone } does not list { $organisation }. A coordinator must add it
standby-name-no-address = { $host } would lead nowhere, because { $cluster } has no address in the network { $network }. Its Plattformbetreiber sets one with "verbund update cluster { $cluster } --address { $network }=IP"

standby-drill = began { $ago } ago ({ $time }); its report has the result
standby-drill-none = none among its recent changes. Run: { $command }

status-standby = Standby of { $workload } ({ $subject }): { $gap }
status-standby-more = Further standbys with a gap: { $count }. To check one, run: verbund describe standby WORKLOAD

page-standby = Readiness for a failover
page-standby-note = note
page-standby-unchecked = not checked
page-standby-unknown = unknown
page-standby-gap = costs time
page-standby-loss = loses data
