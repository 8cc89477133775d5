### Volumes bleiben, wo sie sind, wenn ein Fachverfahren umzieht.

confirm-start-empty = { $workload } dort ohne den Inhalt seiner Volumes starten?
volumes-ask = { $workload } verwendet Volumes ({ $objects }), deren Inhalt nicht an andere Standorte kopiert wird. Darum gilt „failover: ask“ statt „automatic“: Ein Mensch entscheidet. Sollen die Dateien kopiert werden, ihre Claims in data.volumes nennen. Darf das Fachverfahren leer starten oder kopiert es seine Daten selbst, dem Objekt die Annotation verbund.de/data: disposable oder verbund.de/data: replicated geben.
volumes-automatic = Eine ältere Version hat es mit „failover: automatic“ gespeichert, darum würde es von selbst umziehen und leer starten. Neu anwenden: Dann wird zuerst ein Mensch gefragt.
volumes-content-stays = Der Inhalt von { $objects } bleibt auf { $clusters }. Er wird nicht an andere Standorte kopiert.
volumes-empty = Auf { $cluster } starten die Volumes leer.
volumes-left = Auf { $cluster } hat eine frühere Kopie vor { $ago } Volumes hinterlassen ({ $claims }). Das Fachverfahren macht mit deren Inhalt weiter.
volumes-left-once = Auf { $cluster } hat eine frühere Kopie Volumes hinterlassen ({ $claims }). Das Fachverfahren macht mit deren Inhalt weiter.
volumes-unknown = Es lässt sich nicht prüfen, welche Volumes auf { $cluster } sind ({ $reason }). Das Fachverfahren startet dort womöglich leer.
volumes-drill-failback = Jetzt zurückverlegen? Was inzwischen geschrieben wurde, bleibt auf dem Standby.
volumes-more = { $objects } und { $count } weitere
volumes-new-place = dem neuen Cluster
volumes-not-agreed = { $workload } würde ohne den Inhalt seiner Volumes ({ $objects }) starten, und Sie haben dem nicht zugestimmt
volumes-not-agreed-remedy = Mit { $flags } zustimmen. Oder dem Objekt die Annotation verbund.de/data geben: disposable (seine Daten dürfen verloren gehen) oder replicated (das Fachverfahren kopiert sie selbst).
volumes-sealed = Ob die versiegelten Manifeste { $secrets } Volumes verwenden, lässt sich hier nicht prüfen. Wenn ja, bleibt auch deren Inhalt, wo er ist.
volumes-sealed-automatic = { $workload } zieht von selbst um. Ob seine versiegelten Manifeste { $secrets } Volumes verwenden, lässt sich hier nicht prüfen. Wenn ja, „failover: ask“ setzen, denn der Inhalt von Volumes bleibt, wo er ist.
volumes-start-empty = Auf { $clusters } starten die Volumes leer oder mit dem, was eine frühere Kopie dort hinterlassen hat.
volumes-stay = { $workload } verwendet Volumes ({ $objects }). Deren Inhalt wird nicht an andere Standorte kopiert.
volumes-status-ask = { $workloads }: Der Inhalt von Volumes wird nicht an andere Standorte kopiert, darum startet jeden Umzug ein Mensch (verbund why FACHVERFAHREN).
volumes-status-automatic = { $workloads }: Der Inhalt von Volumes wird nicht an andere Standorte kopiert, aber Umzüge würden automatisch starten, mit leeren Volumes. Die Fachverfahren neu anwenden: Dann wird zuerst ein Mensch gefragt.

clear-begun = Die Daten, die { $workload } auf { $cluster } hinterlassen hat, werden gelöscht. Ob sie weg sind, zeigt: { $command }
clear-done = { $workload } hat auf { $cluster } keine Daten mehr.
clear-left = Seine letzte Kopie dort wurde vor { $ago } gestoppt.
clear-loses = Endgültig gelöscht wird, was { $workload } auf { $cluster } hinterlassen hat, mit seinem Namespace und dem Inhalt seiner Volumes:
clear-nothing = { $workload } hat auf { $cluster } keine Daten.
clear-unknown = es lässt sich nicht prüfen, welche Daten auf { $cluster } sind, darum wurde nichts gelöscht: { $reason }
clear-wanted = { $workload } hat eine Kopie auf { $cluster } ({ $role }); löschen lassen sich nur die Daten einer Kopie, die umgezogen ist, oder die eines Standbys, der nicht folgen kann. Aufbewahrte Dateien löscht --kept-files
column-class = Klasse
column-data = Kann Daten enthalten
# Mit SS, wie die Befehlszeile es immer schrieb; nur sie zeigt es.
column-size = Größe
confirm-clear = All das von { $cluster } löschen? Nur eine Sicherung kann die Daten von { $workload } dort wiederherstellen.
data-clear-with = Was eine Kopie hinterlassen hat, löscht: { $command }
data-left = umgezogen
data-left-ago = umgezogen vor { $ago }
data-namespace-only = nur der geschlossene Namespace
data-older-daemon = der Daemon dieses Standorts ist zu alt, um das zu beantworten. Ihn aktualisieren
data-removing = wird gelöscht
data-silent = Ob auf { $clusters } Daten sind, lässt sich gerade nicht prüfen.
data-unknown = Es lässt sich nicht prüfen, auf welchen Clustern Daten sind: { $reason }

help-delete-data_name = Name des Fachverfahrens.
help-delete-data_cluster = Name des Clusters.
