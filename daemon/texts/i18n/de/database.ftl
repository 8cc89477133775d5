### Datenbanken und DNS-Namen, die einem Fachverfahren folgen.

kind-replications = Replikation von Datenbanken
kind-database-checks = Prüfungen von Datenbanken
kind-zones = DNS-Zonen
kind-cluster-addresses = Adressen der Cluster
column-primary = Primary
column-lag = Rückstand
column-zone-network = Netz
column-name-servers = Nameserver
column-updates = Updates an
workload-database = Datenbank
workload-database-value = { $name } (PostgreSQL, zum Standby repliziert)
workload-names = DNS-Namen
words-host = { $got } ist kein DNS-Name wie fach.example. Erlaubt sind a-z, 0-9, '-' und Punkte zwischen den Teilen, ohne Punkt am Ende
waiting-return = wartet bis { $until } auf die Rückkehr der ausgefallenen Kopie (data.wait)

replica-detached = empfängt keine Zeilen
replica-streaming = empfängt Zeilen asynchron
replica-joining = synchron, holt noch auf
lag-small = der Standby hält Schritt
lag-since = der Standby liegt { $age } zurück: Ihm können die Zeilen seit { $since } fehlen
lag-unknown = der Standby hält nicht Schritt; seit wann, ist nicht bekannt
lag-unmeasured = die Agenten haben den Rückstand nicht gemessen
replica-current = synchron, hat jede bestätigte Zeile

database-no-operator = { $workload } braucht den Operator CloudNativePG ab 1.28, der auf { $clusters } fehlt. Der Plattformbetreiber dort muss ihn installieren.
database-no-image = { $workload }: Sein Cluster hat weder imageName noch imageCatalogRef, daher wählt der Operator jedes Standorts eine Version von PostgreSQL. Verschiedene Versionen können nicht replizieren.
database-storage = { $workload }: Seine Datenbank belegt an jedem Standort { $claimed } MiB, aber amounts.storage ist { $stated } MiB. Den Wert erhöhen; sonst passen die Volumes womöglich nicht.
database-sets-commits = { $workload }: Das SQL in bootstrap nennt synchronous_commit. Mit „off“ oder „local“ verliert ein Failover bestätigte Zeilen, auch mit rpo: 0.
database-no-schedule = { $workload }: Seine Datenbank hat ein Archiv, aber kein ScheduledBackup. Eines ergänzen; sonst lässt sich aus dem Archiv des Standbys nichts wiederherstellen.
database-ca-sealed = { $workload }: Die CA seiner Datenbank ist als Geheimnis { $secret } für { $sites } versiegelt.
database-ca-sites = { $workload }: Die CA seiner Datenbank lässt sich nur bei { $sites } öffnen. Um sie für einen weiteren Standort zu versiegeln, dort ausführen: verbund secret reseal { $secret } --workload { $workload } --data-dir VERZEICHNIS --to STANDORT
database-ca-keys = das Geheimnis { $secret } ist die CA der Datenbank und braucht die Schlüssel ca.crt und ca.key, hat aber { $keys }
database-ca-keys-remedy = Beide Schlüssel mit „verbund secret set“ setzen. Oder das Geheimnis löschen, dann legt apply eine CA an: verbund delete secret { $secret }
database-ca-unusable = das Secret { $secret } ist die CA der Datenbank, aber sein Schlüssel { $key } fehlt oder ist kein PEM-Block „{ $label }“
database-ca-unusable-remedy = CloudNativePG braucht einen EC-Schlüssel im Format SEC1; „openssl ec -in ca.key“ wandelt ihn um. Oder das Secret aus den Manifesten entfernen, dann legt apply eine CA an.
database-ca-other-key = das Secret { $secret } ist die CA der Datenbank, aber ca.key gehört nicht zu ca.crt
database-ca-other-key-remedy = Den Schlüssel verwenden, mit dem das Zertifikat erstellt wurde. „openssl ec -pubout -in ca.key“ und „openssl x509 -pubkey -noout -in ca.crt“ müssen dasselbe ausgeben.

did-apply-zone = hat die DNS-Zone { $name } für { $organisations } festgelegt
did-apply-addresses = hat die Adressen von { $cluster } auf { $addresses } gesetzt
did-database-serving = hat gemeldet, dass die Datenbank von { $workload } auf { $cluster } Schreibzugriffe annimmt
did-database-reachable = hat die Adresse { $address } für die Datenbank von { $workload } auf { $cluster } gemeldet
did-database-standby = hat den Zustand der Standby-Datenbank von { $workload } gemeldet: { $state }
did-database-lag = meldete den Rückstand der Datenbank von { $workload } auf { $cluster }
did-database-stuck = meldete, dass die Datenbank von { $workload } auf { $cluster } nicht aufholen kann
did-database-compared = verglich die Datenbank von { $workload } auf { $cluster } mit der ihres Standbys
did-database-upgrading = trennte den Standby von { $workload } für eine neue Hauptversion von PostgreSQL
did-database-settings = meldete, ob alle Commits von { $workload } auf den Standby warten
did-database-demoted = hat gemeldet, dass die Datenbank von { $workload } auf { $cluster } für einen geplanten Umzug gestoppt ist
did-database-closed = hat die Datenbank von { $workload } auf { $cluster } für andere Standorte geschlossen
did-database-opened = hat gemeldet, dass die Datenbank von { $workload } auf { $cluster } für andere Standorte offen ist
did-database-discarded = hat die Datenbank von { $workload } auf { $cluster } verworfen, um sie neu zu kopieren

rows-all = Die Datenbank auf { $cluster } hat jede bestätigte Zeile.
rows-last = Der Datenbank auf { $cluster } können die letzten Zeilen fehlen.
rows-since = Der Datenbank auf { $cluster } können alle Zeilen fehlen, die seit { $since } geschrieben wurden.
rows-none = Auf { $cluster } liegt keine brauchbare Kopie der Datenbank.
failover-rows = bei einem Failover nach { $cluster } können bestätigte Zeilen verloren gehen, und Sie haben dem nicht zugestimmt
failover-rows-remedy = Warten, bis der ausgefallene Standort zurück ist, oder den Verlust mit --accept data-loss hinnehmen. Die alte Datenbank bleibt dann erhalten, bis Sie sie löschen.
incident-awaits-rows = Ihre Entscheidung ist nötig. Warten Sie, bis die Kopie zurück ist, oder geben Sie die fehlenden Daten mit „{ $command }“ auf.
page-accept-rows = Den Verlust der Zeilen hinnehmen, die der Datenbank auf { $cluster } fehlen. Die alte Datenbank bleibt erhalten, bis Sie sie löschen.
clear-kept = Diese Datenbank blieb bei einem Failover erhalten, weil sie bestätigte Zeilen enthalten kann, die der aktiven Datenbank fehlen.
clear-done-standby = Die Datenbank von { $workload } auf { $cluster } ist aufgegeben. Der Standby kopiert die aktive Datenbank neu.
network-database = Replikation der Datenbank von { $workload }, zwischen Clustern

about-cluster-addresses = Adressen des Clusters { $cluster } setzen
words-network-address = { $got } hat nicht die Form NETZ=IP wie internet=192.0.2.1. Die Netze sind { $all }
help-update-cluster = Die Adressen setzen, zu denen die DNS-Namen der Fachverfahren auf einem Cluster führen
help-update-cluster_name = Name des Clusters.
help-update-cluster_address = IP-Adresse seines Ingress in einem Netz; mehrfach möglich. Ersetzt alle seine Adressen.
clear-standby = Das löscht die Datenbank von { $workload } an seinem Standby { $cluster } endgültig, wenn sie der aktiven nicht folgen kann.
network-names = DNS-Namen der Fachverfahren
network-names-from = DNS-Resolver
network-updates = Updates der DNS-Zone { $zone }
