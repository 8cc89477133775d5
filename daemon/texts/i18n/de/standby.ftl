### Was einem Failover fehlen würde.

help-describe-standby = Zeigen, was einem Failover eines Fachverfahrens fehlen würde. Exit-Code 4: eine Lücke, die Zeit kostet; 3: ein Failover würde Daten verlieren.
help-describe-standby_name = Name des Fachverfahrens.

standby-headline = { $runs } Standby: { $standby }, { $verdict }.
standby-headline-none = keiner
standby-active = { $workload } ist auf { $clusters } aktiv (Epoche { $epoch }).
standby-not-active = { $workload } ist nirgends aktiv.
standby-verdict-ready = bereit
standby-verdict-unchecked = keine Lücke in dem, was Verbund prüfen kann
standby-verdict-unknown = einige Prüfungen blieben ohne Antwort
standby-verdict-gap = ein Failover würde länger dauern
standby-verdict-loss = ein Failover würde Daten verlieren

standby-subject-standby = Platz
standby-subject-data = Daten
standby-subject-copy = Images, Geheimnisse
standby-subject-manifests = Manifeste
standby-subject-certificate = Zertifikat
standby-subject-name = Name
standby-subject-drill = letzte Übung

standby-unknown = unbekannt: { $reason }
standby-fits = { $cluster } erfüllt jede Regel
standby-unfit = das Fachverfahren könnte jetzt nicht auf { $cluster } starten: { $reasons }
standby-silent = { $cluster } antwortet nicht: { $why }
standby-missing = kein Cluster passt als Standby. Den Grund zeigt: verbund why { $workload }
standby-not-wanted = das Fachverfahren verlangt keinen Standby, darum ist kein Platz reserviert oder vorbereitet. „standby“ im Dokument ergänzen
standby-parallel = das Fachverfahren verlangt keinen Standby; { $count } Kopien sind aktiv

standby-data-not-begun = die Replikation hat nicht begonnen, weil die Datenbank noch keine Schreibzugriffe angenommen hat
standby-data-nowhere = die Datenbank wird nicht repliziert, weil es keinen Standby gibt
standby-data-behind = { $state }. { $rows } Bis sich das ändert, erfolgt kein automatischer Failover
standby-data-asynchronous = asynchron (rpo: { $rpo }); { $lag }. Ein Failover kann die letzten Zeilen verlieren, darum entscheidet ein Mensch
standby-data-within-rpo = asynchron; { $lag }. Der Failover geschieht von selbst, wenn er die Zeilen von höchstens { $rpo } s verliert
standby-data-skips = eine Einstellung bestätigt Commits, bevor der Standby sie hat; ein Failover kann darum Zeilen verlieren. Prüfen Sie fsync, und suchen Sie synchronous_commit von Rollen und Datenbanken mit \drds in psql
standby-data-suspect = sie stammen vom Standort { $site }, der ausgeschlossen oder ausgesetzt ist. Die Kopie kann gefälscht oder unvollständig sein, und spätere Änderungen fehlen ihr; „verbund status“ sagt, bis wann sie gefolgt ist
standby-data-kept = die alte Datenbank auf { $cluster } bleibt erhalten und empfängt keine Zeilen. Benötigte Daten daraus sichern, dann ausführen: { $command }
standby-data-moving = { $cluster } wartet auf die letzten Zeilen eines geplanten Umzugs. Falls der alte Standort ausgefallen ist, auf diese Zeilen verzichten mit: { $command }
standby-volumes-none = die Manifeste haben keine Volumes, deren Inhalt folgen muss
standby-volumes-database = eine laufende Datenbank scheint { $claims } zu verwenden, darum kann ihre Kopie beschädigt sein. Ihren Claim stattdessen in data.snapshots nennen
standby-volumes-stay = der Inhalt von { $objects } bleibt zurück. Claims mit Dateien in data.volumes nennen, die einer Datenbank in data.snapshots
standby-volumes-own = das Fachverfahren repliziert { $objects } selbst; Verbund kann das nicht prüfen
standby-volumes-sealed = die versiegelten Manifeste { $secrets } lassen sich nicht auf Volumes prüfen

standby-copy-ready = der Agent hat Objekte und Geheimnisse des Standbys angewendet und meldet kein fehlendes Image
standby-copy-pending = der Agent hat noch nichts gemeldet
standby-copy-silent = der Agent antwortet nicht
standby-copy-waits = der Standby wartet: { $reason }
standby-copy-failed = der Standby meldet einen Fehler: { $reason }

standby-manifests-accepted = Objekte, die der API-Server annimmt: { $count } von { $all }
standby-manifests-refused = der API-Server würde { $object } ablehnen: { $reason }
standby-manifests-untried = { $object } lässt sich im Probelauf nicht prüfen: { $reason }
standby-manifests-not-asked = diese Seite fragt den API-Server nicht. Zum Prüfen: { $command }

standby-tls-valid = { $secret } gilt bis { $end }
standby-tls-expiring = { $secret } gilt nur noch bis { $end }. Das Zertifikat ersetzen
standby-tls-expired = { $secret } ist seit { $end } abgelaufen. Das Zertifikat ersetzen
standby-tls-sealed = { $secret } ist für den Standort des Standbys versiegelt; das Ablaufdatum lässt sich hier nicht lesen
standby-tls-not-sealed = { $secret } ist nicht für den Standort des Standbys versiegelt. Mit „verbund secret reseal“ versiegeln
standby-tls-unusable = { $secret } hat kein Zertifikat unter dem Schlüssel tls.crt. Das Zertifikat ergänzen
standby-tls-issued-early = cert-manager stellt { $secret } am Standby aus; das Zertifikat selbst wird nicht geprüft
standby-tls-issued-late = cert-manager stellt { $secret } erst nach dem Failover aus. Das Secret in data.secrets nennen, damit der Standby eine Kopie erhält
standby-tls-hidden = { $secret } steht vielleicht in den versiegelten Manifesten, die sich hier nicht lesen lassen
standby-tls-missing = ein Ingress nennt { $secret }, aber das Fachverfahren bringt es nicht mit. Das Secret in die Manifeste aufnehmen, oder mit „verbund secret set“ anlegen und unter „secrets“ nennen. Legt ein Programm es an, in data.secrets nennen

standby-names-none = das Fachverfahren hat keine „names“, darum schaltet Verbund kein DNS um
standby-name-ready = { $host } würde zu { $addresses } führen; TTL { $ttl } s
standby-name-no-zone = { $host } liegt in keiner Zone. Ein Koordinator muss eine anlegen
standby-name-not-listed = { $host } wird nicht beantwortet, weil die Zone { $zone } die Organisation { $organisation } nicht nennt. Ein Koordinator muss die Organisation ergänzen
standby-name-no-address = { $host } würde ins Leere führen, weil { $cluster } keine Adresse im Netz { $network } hat. Der Plattformbetreiber des Clusters setzt eine mit „verbund update cluster { $cluster } --address { $network }=IP“

standby-dns-answered = { $host } wird von { $servers } beantwortet; TTL { $ttl } s
standby-dns-not-asked = diese Seite fragt die Nameserver nicht. Zum Prüfen: { $command }
standby-dns-nothing-active = { $host }: Die Nameserver wurden nicht gefragt, weil keine aktive Kopie eine Adresse im Netz der Zone hat
standby-dns-unreachable = { $host }: Kein Nameserver antwortet dieser Maschine: { $servers }. Sie sind ausgefallen oder von hier über UDP nicht erreichbar
standby-dns-unresolved = { $host }: Diese Maschine kann den Nameserver { $server } nicht auflösen
standby-dns-no-route = { $host }: Diese Maschine hat keine Route zu { $server }
standby-dns-special-address = { $host }: { $server } wurde nicht gefragt, weil ein Nameserver diese Adresse nicht haben kann. Ein Koordinator muss die Zone korrigieren
standby-dns-silent = { $host }: { $server } antwortet nicht. Prüfen, ob der Server läuft und ob sein Port für UDP und TCP offen ist
standby-dns-code = { $host }: { $server } antwortet mit { $code }
standby-dns-not-authoritative = { $host }: Die Antwort von { $server } ist nicht autoritativ. Der Server hat die Zone nicht, oder ein Resolver fängt die Anfrage ab
standby-dns-no-address = { $host }: { $server } antwortet ohne Adresse statt mit { $expected }
standby-dns-other = { $host }: { $server } antwortet mit { $got } statt mit { $expected }
standby-dns-unwritten = { $host }: { $server } hat die richtige Adresse, aber kein Standort hat sie eingetragen. Sie würde einem Failover darum nicht folgen
standby-dns-long-ttl = { $host }: { $server } antwortet mit einer TTL von { $ttl } s statt { $wanted } s
standby-dns-check-key = { $problem }. Prüfen, ob ein Standort den Schlüssel der Zone in names.keyFiles hat, und dort „verbund status“ ausführen

standby-drill-activated = begann vor { $ago } ({ $time }); { $cluster } wurde nach { $after } aktiv. Wann diese Kopie bereit war, steht im Bericht der Übung
standby-drill = begann vor { $ago } ({ $time }); das Ergebnis steht in ihrem Bericht
standby-drill-none = keine unter den letzten Changes des Fachverfahrens. Zum Üben: { $command }

status-standby = Standby von { $workload } ({ $subject }): { $gap }

page-standby = Bereitschaft für einen Failover
page-standby-note = Hinweis
page-standby-unchecked = nicht geprüft
page-standby-unknown = unbekannt
page-standby-gap = kostet Zeit
page-standby-loss = verliert Daten
shortage-cpu = Zu wenig CPU. Freie Kerne: { $free }; nötig: { $needed }.
shortage-memory = Zu wenig Arbeitsspeicher: { $free } GiB frei, { $needed } GiB nötig.
shortage-storage = Zu wenig Speicherplatz: { $free } GiB frei, { $needed } GiB nötig.
standby-outgrown = Der Standby von { $workload } auf { $cluster } könnte nicht übernehmen. { $reasons }
events-expected = Erwartet: Ein Standby startet vor einem Failover keine Pods.
