### Databases and DNS names that follow a workload.

kind-replications = Replication of databases
kind-database-checks = Checks of databases
kind-zones = DNS zones
kind-cluster-addresses = Addresses of clusters
column-primary = Primary
column-lag = Lag
column-zone-network = Network
column-name-servers = Name servers
column-updates = Updates to
workload-database = Database
workload-database-value = { $name } (PostgreSQL, replicated to the standby)
workload-names = DNS names
words-host = { $got } is not a DNS name such as fach.example. Use a-z, 0-9, '-' and dots between the labels, without a final dot
waiting-return = waits until { $until } for the lost copy to return (data.wait)

replica-detached = does not receive rows
replica-streaming = receives rows asynchronously
replica-joining = synchronous, still catching up
lag-small = the standby keeps up
lag-since = the standby is { $age } behind: it may lack the rows written since { $since }
lag-unknown = the standby does not keep up, and it is not known since when
lag-unmeasured = the agents have not measured the lag
replica-current = synchronous, has every acknowledged row

database-no-operator = { $workload } needs the CloudNativePG operator, 1.28 or newer, which is missing on { $clusters }. Ask the Plattformbetreiber there to install it.
database-no-image = { $workload }: its Cluster has no imageName or imageCatalogRef, so each site's operator chooses a version of PostgreSQL. Different versions cannot replicate.
database-storage = { $workload }: its database claims { $claimed } MiB at each site, but amounts.storage is { $stated } MiB. Raise it; otherwise the volumes may not fit.
database-sets-commits = { $workload }: the SQL in bootstrap mentions synchronous_commit. With "off" or "local", a failover loses acknowledged rows, also with rpo: 0.
database-no-schedule = { $workload }: its database has an archive, but no ScheduledBackup. Add one; otherwise nothing can be restored from the standby's archive.
database-ca-sealed = { $workload }: the CA of its database is sealed as the secret { $secret } for { $sites }.
database-ca-sites = { $workload }: only { $sites } can open the CA of its database. To seal it for another site, run this at one of them: verbund secret reseal { $secret } --workload { $workload } --data-dir DIR --to SITE
database-ca-keys = the secret { $secret } must be the CA of the database, with the keys ca.crt and ca.key, but it has { $keys }
database-ca-keys-remedy = Set both keys with "verbund secret set". Or delete the secret, and apply creates a CA: verbund delete secret { $secret }
database-ca-unusable = the Secret { $secret } is the CA of the database, but its key { $key } is missing or is not a PEM block "{ $label }"
database-ca-unusable-remedy = CloudNativePG needs an EC key in SEC1 form; "openssl ec -in ca.key" converts one. Or remove the Secret from the manifests, and apply creates a CA.
database-ca-other-key = the Secret { $secret } is the CA of the database, but ca.key does not belong to ca.crt
database-ca-other-key-remedy = Use the key with which the certificate was created. "openssl ec -pubout -in ca.key" and "openssl x509 -pubkey -noout -in ca.crt" must print the same.

did-apply-zone = set the DNS zone { $name } for { $organisations }
did-apply-addresses = set the addresses of { $cluster } to { $addresses }
did-database-serving = reported that the database of { $workload } on { $cluster } accepts writes
did-database-reachable = reported the address { $address } for the database of { $workload } on { $cluster }
did-database-standby = reported the state of the standby database of { $workload }: { $state }
did-database-lag = reported the lag of the database of { $workload } on { $cluster }
did-database-stuck = reported that the database of { $workload } on { $cluster } cannot catch up
did-database-compared = compared the database of { $workload } on { $cluster } with that of its standby
did-database-upgrading = detached the standby of { $workload } for a major upgrade of PostgreSQL
did-database-settings = reported whether all commits of { $workload } wait for the standby
did-database-demoted = reported that the database of { $workload } on { $cluster } has stopped for a planned move
did-database-closed = closed the database of { $workload } on { $cluster } to other sites
did-database-opened = reported that the database of { $workload } on { $cluster } is open to other sites
did-database-discarded = discarded the database of { $workload } on { $cluster }, to copy it again

rows-all = The database on { $cluster } has every acknowledged row.
rows-last = The database on { $cluster } may lack the last rows.
rows-since = The database on { $cluster } may lack all rows written since { $since }.
rows-none = { $cluster } has no usable copy of the database.
failover-rows = a failover to { $cluster } may lose acknowledged rows, and you have not accepted that
failover-rows-remedy = Wait until the lost site returns, or accept the loss with --accept data-loss. The old database is then kept until you delete it.
incident-awaits-rows = Your decision is needed. Wait until the copy returns, or give up the missing data with "{ $command }".
page-accept-rows = Accept the loss of the rows that the database on { $cluster } lacks. The old database is kept until you delete it.
clear-kept = This database was kept at a failover, because it may contain acknowledged rows that the active database lacks.
clear-done-standby = The database of { $workload } on { $cluster } is given up. The standby copies the active database again.
network-database = replication of the database of { $workload }, between clusters

about-cluster-addresses = set the addresses of the cluster { $cluster }
words-network-address = { $got } is not NETWORK=IP, such as internet=192.0.2.1. The networks are { $all }
help-update-cluster = Set the addresses to which the DNS names of workloads on a cluster lead
help-update-cluster_name = Name of the cluster.
help-update-cluster_address = IP address of its ingress in a network; can be repeated. Replaces all its addresses.
clear-standby = This permanently deletes the database of { $workload } at its standby { $cluster }, if it cannot follow the active one.
network-names = DNS names of workloads
network-names-from = DNS resolvers
network-updates = updates of the DNS zone { $zone }
