### What a failover would lack.

help-describe-standby = Show what a failover of a workload would lack. Exit code 4: a gap that costs time; 3: a failover would lose data.
help-describe-standby_name = Name of the workload.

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
standby-data-behind = { $state }. { $rows } Until that changes, a failover is not automatic
standby-data-asynchronous = asynchronous (rpo: { $rpo }); { $lag }. A failover may lose the last rows, so a person decides
standby-data-within-rpo = asynchronous; { $lag }. It fails over by itself if that loses the rows of at most { $rpo } s
standby-data-skips = a setting lets commits return before the standby has them, so a failover can lose rows. Check fsync, and find the synchronous_commit of roles and databases with \drds in psql
standby-data-suspect = it comes from the site { $site }, which is excluded or suspended. The copy may be forged or incomplete, and lacks later writes; "verbund status" says until when it followed
standby-data-kept = the old database on { $cluster } is kept and receives no rows. Save what you need from it, then run: { $command }
standby-data-moving = { $cluster } waits for the last rows of a planned move. If the old site is lost, give them up with: { $command }
standby-volumes-none = the manifests have no volumes whose content must follow
standby-volumes-database = a running database seems to use { $claims }, so its copy may be damaged. List its claim in data.snapshots instead
standby-volumes-stay = the content of { $objects } stays behind. List claims with files in data.volumes, and those of a database in data.snapshots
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
standby-tls-expiring = { $secret } expires soon, at { $end }. Replace it
standby-tls-expired = { $secret } expired at { $end }. Replace it
standby-tls-sealed = { $secret } is sealed for the standby's site; its end cannot be read here
standby-tls-not-sealed = { $secret } is not sealed for the standby's site. Seal it with "verbund secret reseal"
standby-tls-unusable = { $secret } has no certificate under the key tls.crt. Add one
standby-tls-issued-early = cert-manager issues { $secret } at the standby; the certificate itself is not checked
standby-tls-issued-late = cert-manager issues { $secret } only after the failover. List it in data.secrets, so that the standby gets a copy
standby-tls-hidden = { $secret } may be among the sealed manifests, which cannot be read here
standby-tls-missing = an Ingress names { $secret }, but the workload does not bring it. Add it to the manifests, or to "secrets" with "verbund secret set". If a program creates it, list it in data.secrets

standby-names-none = the workload has no "names", so Verbund does not switch DNS
standby-name-ready = { $host } would lead to { $addresses }; TTL { $ttl } s
standby-name-no-zone = { $host } is not in a zone. A coordinator must apply one
standby-name-not-listed = { $host } is not answered, because the zone { $zone } does not list { $organisation }. A coordinator must add it
standby-name-no-address = { $host } would lead nowhere, because { $cluster } has no address in the network { $network }. Its Plattformbetreiber sets one with "verbund update cluster { $cluster } --address { $network }=IP"

standby-dns-answered = { $host } is answered by { $servers }; TTL { $ttl } s
standby-dns-not-asked = this page does not ask the name servers. Run: { $command }
standby-dns-nothing-active = { $host }: the name servers were not asked, because no active copy has an address in the zone's network
standby-dns-unreachable = { $host }: no name server answers this machine: { $servers }. They are down, or this machine cannot reach them over UDP
standby-dns-unresolved = { $host }: this machine cannot resolve the name server { $server }
standby-dns-no-route = { $host }: this machine has no route to { $server }
standby-dns-special-address = { $host }: { $server } was not asked, because a name server cannot have that address. A coordinator must correct the zone
standby-dns-silent = { $host }: { $server } does not answer. Check that it runs, and that its port is open for UDP and TCP
standby-dns-code = { $host }: { $server } answers { $code }
standby-dns-not-authoritative = { $host }: the answer of { $server } is not authoritative. It does not have the zone, or a resolver intercepts the query
standby-dns-no-address = { $host }: { $server } answers without an address instead of { $expected }
standby-dns-other = { $host }: { $server } answers { $got } instead of { $expected }
standby-dns-unwritten = { $host }: { $server } has the right address, but no site has written it, so it would not follow a failover
standby-dns-long-ttl = { $host }: { $server } answers with a TTL of { $ttl } s instead of { $wanted } s
standby-dns-check-key = { $problem }. Check that a site has the zone's key in names.keyFiles, and run "verbund status" there

standby-drill-activated = began { $ago } ago ({ $time }); { $cluster } became active after { $after }. Its report has the time until that copy was ready
standby-drill = began { $ago } ago ({ $time }); its report has the result
standby-drill-none = none among its recent changes. Run: { $command }

status-standby = Standby of { $workload } ({ $subject }): { $gap }

page-standby = Readiness for a failover
page-standby-note = note
page-standby-unchecked = not checked
page-standby-unknown = unknown
page-standby-gap = costs time
page-standby-loss = loses data
shortage-cpu = Not enough CPU. Free cores: { $free }; needed: { $needed }.
shortage-memory = Not enough memory: { $free } GiB free, { $needed } GiB needed.
shortage-storage = Not enough storage: { $free } GiB free, { $needed } GiB needed.
standby-outgrown = The standby of { $workload } on { $cluster } could not take over. { $reasons }
events-expected = Expected: a standby starts no pods before a failover.
