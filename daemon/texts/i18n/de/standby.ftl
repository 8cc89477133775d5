### Was einem Failover fehlen würde.

help-workload-standby = Zeigen, was einem Failover eines Fachverfahrens fehlen würde. Exit-Code 4: eine Lücke, die Zeit kostet; 3: ein Failover würde Daten verlieren.
help-workload-standby_name = Name des Fachverfahrens.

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
standby-not-wanted = kein Standby ist verlangt, darum ist kein Platz reserviert oder vorbereitet. „standby“ im Dokument ergänzen
standby-parallel = kein Standby ist verlangt; { $count } Kopien sind aktiv

standby-data-not-begun = die Replikation hat nicht begonnen, weil die Datenbank noch keine Schreibzugriffe angenommen hat
standby-data-nowhere = die Datenbank wird nicht repliziert, weil es keinen Standby gibt
standby-data-behind = { $state }. { $rows } Über einen Failover muss ein Mensch entscheiden
standby-data-asynchronous = asynchron (rpo: { $rpo }); der Rückstand wird nicht gemessen. Ein Failover kann die letzten Zeilen verlieren, darum entscheidet ein Mensch
standby-data-kept = die alte Datenbank auf { $cluster } bleibt erhalten und empfängt keine Zeilen. Sichern, was daraus gebraucht wird, dann: { $command }
standby-data-moving = { $cluster } wartet auf die letzten Zeilen eines geplanten Umzugs. Ist der alte Standort ausgefallen, gibt sie auf: { $command }
standby-volumes-none = keine Volumes, deren Inhalt folgen muss
standby-volumes-stay = der Inhalt von { $objects } bleibt zurück
standby-volumes-own = das Fachverfahren repliziert { $objects } selbst; Verbund kann das nicht prüfen
standby-volumes-sealed = die versiegelten Manifeste { $secrets } lassen sich nicht auf Volumes prüfen

standby-copy-ready = der Agent hat Objekte und Geheimnisse des Standbys angewendet und meldet kein fehlendes Image
standby-copy-pending = der Agent hat noch nichts gemeldet
standby-copy-silent = der Agent antwortet nicht
standby-copy-waits = der Standby wartet: { $reason }
standby-copy-failed = der Standby ist fehlgeschlagen: { $reason }

standby-manifests-accepted = Objekte, die der API-Server annimmt: { $count } von { $all }
standby-manifests-refused = der API-Server würde { $object } ablehnen: { $reason }
standby-manifests-untried = { $object } lässt sich nicht ausprobieren: { $reason }
standby-manifests-not-asked = diese Seite fragt den API-Server nicht. Das tut: { $command }

standby-tls-valid = { $secret } gilt bis { $end }
standby-tls-expired = { $secret } ist seit { $end } abgelaufen. Ersetzen
standby-tls-sealed = { $secret } ist für den Standort des Standbys versiegelt; sein Ende lässt sich hier nicht lesen
standby-tls-not-sealed = { $secret } ist nicht für den Standort des Standbys versiegelt. Mit „verbund secret reseal“ versiegeln
standby-tls-unusable = { $secret } hat kein Zertifikat unter dem Schlüssel tls.crt. Eines ergänzen
standby-tls-issued-early = cert-manager stellt { $secret } am Standby aus; das Zertifikat selbst wird nicht geprüft
standby-tls-issued-late = cert-manager stellt { $secret } erst nach dem Failover aus. Ein Certificate mit der Annotation verbund.de/role: both ergänzen
standby-tls-hidden = { $secret } kann in den versiegelten Manifesten stehen, die sich hier nicht lesen lassen
standby-tls-missing = ein Ingress nennt { $secret }, aber das Fachverfahren bringt es nicht mit. In die Manifeste aufnehmen, oder mit „verbund secret set“ in „secrets“

standby-names-none = das Fachverfahren hat keine „names“, darum schaltet Verbund kein DNS um
standby-name-ready = { $host } würde zu { $addresses } führen; TTL { $ttl } s
standby-name-no-zone = { $host } liegt in keiner Zone. Ein Koordinator muss eine anlegen
standby-name-not-listed = { $host } wird nicht beantwortet, weil die Zone { $zone } die Organisation { $organisation } nicht nennt. Ein Koordinator muss sie ergänzen
standby-name-no-address = { $host } würde ins Leere führen, weil { $cluster } keine Adresse im Netz { $network } hat. Sein Plattformbetreiber setzt eine mit „verbund update cluster { $cluster } --address { $network }=IP“

standby-drill = begann vor { $ago } ({ $time }); das Ergebnis steht in ihrem Bericht
standby-drill-none = keine unter seinen letzten Changes. Eine startet: { $command }

status-standby = Standby von { $workload } ({ $subject }): { $gap }
status-standby-more = Weitere Standbys mit einer Lücke: { $count }. Einen prüft: verbund describe standby FACHVERFAHREN

page-standby = Bereitschaft für einen Failover
page-standby-note = Hinweis
page-standby-unchecked = nicht geprüft
page-standby-unknown = unbekannt
page-standby-gap = kostet Zeit
page-standby-loss = verliert Daten
