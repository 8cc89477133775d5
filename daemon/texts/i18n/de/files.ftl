# Files and Secrets that follow a workload to its standby.

kind-stored-data = Datenbestände
kind-data-copies = Kopien von Dateien und Secrets
column-source = Quelle
column-volumes = Volumes
workload-volumes = Volumes
workload-copied-secrets = Secrets
workload-copied-value = { $names } (mit Kopie beim Standby)
network-files = Kopie des Volumes { $claim } von { $workload }, zwischen Clustern
waiting-files = wartet, bis der Standby das Alter seiner Dateien meldet

did-relocate-kept = hat { $workload } auf { $to } verlegt und die dort aufbewahrten Dateien zurücklegen lassen
did-choose-standby = hat { $cluster } zum Standby von { $workload } gemacht
did-discard-kept = hat die aufbewahrten Dateien von { $workload } auf { $cluster } verworfen
did-discard-copy = hat die Kopie der Dateien von { $workload } auf { $cluster } verworfen
did-discard-files = hat alle Dateien von { $workload } auf { $cluster } verworfen
did-delete-data = hat das Löschen der Daten von { $workload } auf { $cluster } beauftragt
did-delete-objects = hat das Löschen von { $objects } von { $workload } auf { $cluster } beauftragt
did-cut-off = hat gemeldet, dass der Standby von { $workload } auf { $cluster } seit { $time } nichts mehr kopiert
did-files-reachable = hat die Adresse { $address } für das Volume { $claim } von { $workload } auf { $cluster } gemeldet
did-report-stored = hat den Datenbestand von { $workload } auf { $cluster } gemeldet
did-report-stored-none = hat gemeldet, dass { $workload } auf { $cluster } keine Daten mehr hat
did-report-retained = hat gemeldet, dass Claims von { $workload } auf { $cluster } gelöscht sind, der Speicher aber diese Volumes noch hat: { $volumes }
did-files-measured = hat den Zustand der Dateien von { $workload } auf { $cluster } gemeldet
did-snapshots-offered = hat gemeldet, dass die Snapshots von { $workload } auf { $cluster } wieder gelingen
did-snapshots-rejected = hat gemeldet, dass ein Snapshot von { $workload } auf { $cluster } seine Prüfung nicht bestanden hat
did-snapshots-failed = hat gemeldet, dass { $cluster } keinen Snapshot von { $workload } erstellen konnte
did-files-stopped = hat gemeldet, dass { $workload } auf { $cluster } für einen geplanten Umzug keine Dateien mehr schreibt
did-copy-secret = hat das Secret { $secret } von { $workload } auf { $cluster } für den Standby versiegelt
did-drop-secret = hat gemeldet, dass das Secret { $secret } von { $workload } auf { $cluster } zu groß zum Kopieren ist

help-describe-files = Zeigen, wie alt die Kopie der Dateien eines Fachverfahrens beim Standby ist, und die aufbewahrten Dateien auflisten
help-describe-files_name = Name des Fachverfahrens.
help-describe-files_cluster = Nur diesen Cluster zeigen (Vorgabe: alle).
help-move_kept-files = Die Dateien auflisten, die das Ziel seit einem Failover aufbewahrt, und sie zurücklegen, bevor das Fachverfahren dort startet.
help-delete-data_kept-files = Die Dateien löschen, die seit einem Failover nur dieser Cluster hat.

claim-refused = spec.{ $field }: Der Claim { $claim } lässt sich nicht kopieren: { $cause }
claim-refused-on = spec.{ $field }: Der Claim { $claim } lässt sich auf { $cluster } nicht kopieren: { $cause }
claim-none = Die Manifeste haben keine Claims. Einen PersistentVolumeClaim ergänzen, die Persistenz in den Werten des Charts einschalten oder den Namen aus der Liste nehmen
claim-missing = Die Manifeste haben keinen solchen Claim. Sie haben: { $known }
claim-block = Ein Block-Volume hat keine Dateien. volumeMode: Filesystem verwenden
claim-one-pod = Ein zweiter Pod muss ihn lesen, was ReadWriteOncePod verbietet. ReadWriteOnce verwenden
claim-one-copy = Beide Kopien brauchen den Claim. Seine Annotation verbund.de/role entfernen
claim-unused = Keine Pod-Vorlage in den Manifesten verwendet ihn, darum ist der Eigentümer seiner Dateien unbekannt. Ihn einhängen oder aus der Liste nehmen
claim-at-standby = { $object } würde ihn am Standby verwenden, während Dateien ankommen. Die Annotation verbund.de/role dieses Objekts entfernen
claim-no-user = { $workload }: Der Pod, der den Claim { $claim } verwendet, setzt runAsUser nicht. Den Wert setzen oder dem Claim oder seinem StatefulSet die Annotation verbund.de/files-user: "UID:GID" geben ("0", wenn manche Dateien root gehören). Ohne Benutzer werden die Dateien nur auf OpenShift kopiert.
claim-database = { $workload }: Der Claim { $claim } scheint eine laufende Datenbank zu enthalten. Ihre Kopie kann beschädigt sein, weil Dateien zu verschiedenen Zeitpunkten kopiert werden. Ihn stattdessen in data.snapshots nennen oder data.postgres verwenden. Enthält er keine Datenbank, dem Claim oder seinem StatefulSet die Annotation verbund.de/data: files geben.
claim-unlisted = { $workload }: Der Claim { $claim } entfällt in { $field }, darum werden seine Dateien nicht mehr kopiert. Beide Cluster behalten, was sie haben. Nach einem Umzug oder Failover findet das Fachverfahren alte Dateien oder keine.
listed-secret-declared = spec.data.secrets: Das Fachverfahren bringt das Secret { $secret } selbst mit, darum erreicht es den Standby ohnehin. Nur Secrets nennen, die ein Programm im Cluster anlegt oder füllt
listed-secret-unknown = { $workload }: Kein Manifest nennt das Secret { $secret } aus data.secrets. Die Schreibweise prüfen: Solange es kein Secret dieses Namens gibt, erfolgt kein automatischer Failover.
unlisted-password = { $workload }: Die Datenbank des Standbys erhält ein eigenes Passwort. Schreibt die Anwendung das Passwort in eine Datei, { $secret } in data.secrets ergänzen.
listed-secret-reserved = spec.data: Der Name { $secret } ist für den Schlüssel reserviert, der Dateien zwischen Standorten schützt. Dem Secret einen anderen Namen geben

class-ingress = auf { $cluster } fehlt die Ingress-Klasse „{ $name }“ (vorhanden: { $found }). Keine Klasse angeben, damit die Standardklasse des Clusters gilt, oder jedem Cluster mit verbund.de/clusters einen eigenen Ingress geben
class-storage = auf { $cluster } fehlt die Speicherklasse „{ $name }“ (vorhanden: { $found }). Keine Klasse angeben, damit die Standardklasse des Clusters gilt, oder sie in requirements.storageClasses verlangen
class-no-ingress = ein Ingress braucht die vorgegebene Ingress-Klasse, aber { $cluster } hat keine Ingress-Klasse. Den Plattformbetreiber um eine bitten
class-no-storage = ein Volume braucht die vorgegebene Speicherklasse, aber { $cluster } hat keine Speicherklasse. Den Plattformbetreiber um eine bitten

standby-subject-files = Dateien
standby-subject-secret = Secrets
standby-subject-class = Klassen
standby-files-age = vollständig, Stand vor { $ago } (rpo { $rpo } s)
standby-files-current = vollständig bis auf höchstens die letzten { $rpo } s (rpo)
standby-files-copying = { $state } (rpo { $rpo } s). Bis der Standby aufgeholt hat, erfolgt kein automatischer Failover
standby-files-trouble = { $state } (rpo { $rpo } s): { $cause }. { $remedy }
standby-files-nowhere = die Dateien werden nicht kopiert, weil das Fachverfahren keinen Standby hat oder noch nicht lief
standby-secrets-arrived = für den Standort des Standbys versiegelt: { $secrets }
standby-secret-missing = { $secret } ist nicht angekommen, darum muss ein Mensch über einen Failover entscheiden. Prüfen, ob es das Objekt auf { $source } gibt, ob es höchstens 120 KiB hat und ob alle Geheimnisse des Fachverfahrens zusammen in 1 MiB passen
standby-secret-not-sealed = { $secret } ist noch nicht für den Standort des Standbys versiegelt, darum muss ein Mensch über einen Failover entscheiden. Prüfen, ob der Agent von { $source } läuft

files-current = innerhalb der rpo
files-behind = nur bis { $time } vollständig
files-incomplete = noch keine vollständige Kopie
files-source = Quelle der Kopie
files-not-copied = wird nicht kopiert, weil der Cluster nicht der Standby ist
files-no-status = der kopierende Pod hat noch nichts gemeldet
files-no-answer = { $cluster } hat nicht geantwortet: { $reason }
files-none-listed = { $workload } kopiert keine Dateien. Sollen sie zum Standby kopiert werden, ihre Claims in data.volumes nennen, die einer Datenbank in data.snapshots.
files-none-here = Dort ist keine Kopie der Dateien von { $workload } bekannt. Wo es läuft, zeigt: verbund describe workload { $workload }
files-other-volume = das Volume des Standbys hat Dateien, die nicht vom aktiven Volume stammen, darum bleibt es unverändert
files-older-source = dem aktiven Volume fehlen Änderungen, die der Standby hat, wie nach einer Wiederherstellung, darum bleibt der Standby unverändert
files-full = das Volume des Standbys ist voll
files-unreadable = eine Datei oder ein Ordner des aktiven Volumes lässt sich nicht lesen
files-unreachable = der Standby erreicht den aktiven Cluster nicht
files-not-running = der kopierende Pod läuft nicht
files-failed = der letzte Durchlauf ist fehlgeschlagen
files-slow = die Durchläufe dauern zu lange
files-decide = Mit den Dateien des Standbys weiterarbeiten: „{ $failover }“. Sie aufgeben: „{ $delete }“
files-full-remedy = Im Claim mehr Speicher anfordern oder Dateien löschen
files-unreadable-remedy = Sie für den Benutzer der Anwendung lesbar machen, oder root kopieren lassen: dem Claim die Annotation verbund.de/files-user: "0" geben. Den Namen zeigt „{ $command }“
files-unreachable-remedy = Die Firewall zwischen den Clustern prüfen, und ob jeder Service, dessen Name auf „-files“ endet, eine Adresse hat. Einzelheiten zeigt „{ $command }“
files-not-running-remedy = Den Grund zeigt „{ $command }“
files-failed-remedy = Einzelheiten zeigt „{ $command }“
files-slow-remedy = rpo auf mehr als drei Durchläufe erhöhen oder Dateien nach S3 verlegen. Die Dauer eines Durchlaufs zeigt „{ $command }“

column-claim = Claim
column-files = Dateien
column-pass = Durchlauf
column-in-use = In Gebrauch
column-kept-since = Aufbewahrt seit
column-kept = Aufbewahrt
column-fate = Beim Rückweg
column-bytes = Bytes
column-kept-in = Aufbewahrt in
column-path = Pfad
fate-returns = kehrt zurück
fate-replaces = ersetzt eine Datei
fate-stays = bleibt aufbewahrt
kept-heading = Aufbewahrte Dateien im Claim { $claim } auf { $cluster } ({ $shown } von { $count }):
kept-stay = { $cluster } bewahrt seit einem Failover { $count ->
    [one] 1 Datei
    *[other] { $count } Dateien
    } auf. Dieser Umzug legt aufbewahrte Dateien nicht zurück; das tut „verbund move“ mit --kept-files.
kept-return = { $cluster } legt seine aufbewahrten Dateien zurück, bevor das Fachverfahren startet. Kehren zurück: { $returns }. Ersetzen eine Datei, die dann aufbewahrt wird: { $replaces }. Bleiben aufbewahrt: { $stays }. Durch Änderungen bis zum Stopp können weitere Dateien aufbewahrt bleiben.
kept-none-at-target = Das Ziel hat keine aufbewahrten Dateien, die es zurücklegen könnte.
kept-unknown = die aufbewahrten Dateien auf { $cluster } lassen sich nicht auflisten, darum wurde nichts verlegt: { $reason }
kept-unknown-remedy = Versuchen Sie es gleich noch einmal. Sie brauchen das Recht, die Logs des Fachverfahrens zu lesen.

status-late = { $workload }: { $files }
status-late-with-rows = In der Datenbank von { $workload } fehlt nichts. { $files }
late-between = Dateien, die von { $since } bis { $until } geschrieben wurden, können fehlen.
late-before = Jede Datei, die vor { $until } geschrieben wurde, kann fehlen.
late-earlier = Dateien aus der Zeit vor einem früheren Failover können fehlen.
late-away = Sie liegen auf { $cluster }. Bis sie zurück sind, darf die Anwendung ihre Dateien weder aufräumen noch neu einlesen.
late-comparing = { $cluster } ist zurück und sucht sie.
late-uncompared = { $cluster } hat sie vielleicht, ist aber nicht der Standby. Ausführen: { $command }
late-kept = { $cluster } hat { $count ->
    [one] 1 Datei aufbewahrt, die { $source } fehlt
    *[other] { $count } Dateien aufbewahrt, die { $source } fehlen
    }. Zum Zurücklegen ausführen, sobald der Standby bereit ist: { $command }
late-beside = { $cluster } hat { $count ->
    [one] 1 aufbewahrte Datei
    *[other] { $count } aufbewahrte Dateien
    }, die die Anwendung nicht verwendet. Mit „{ $list }“ auflisten, das Nötige sichern, dann ausführen: { $delete }
late-lost = Die Dateien, die nur { $cluster } hatte, sind verloren, weil der Cluster ausgeschlossen oder entfernt ist. Diese Warnung beendet: { $delete }

files-loss-last = Auf { $cluster } können die Dateien der letzten { $seconds } s fehlen.
files-loss-since = Auf { $cluster } können die Dateien fehlen, die seit { $since } geschrieben wurden.
files-loss-any = { $cluster } hat keine vollständige Kopie der Dateien, darum kann jede Datei fehlen.
files-loss-stay = Der alte Cluster bewahrt diese Dateien auf, und ein Umzug zurück kann sie zurückbringen.
failover-secrets = Diese Secrets oder ConfigMaps haben { $cluster } nicht erreicht: { $secrets }. Das Fachverfahren startet dort vielleicht nicht oder erhält neue Werte.
failover-files = nach einem Failover nach { $cluster } können Dateien oder Secrets fehlen, und Sie haben dem nicht zugestimmt
failover-files-remedy = Warten Sie, bis der ausgefallene Standort zurück ist, oder nehmen Sie den Verlust mit --accept data-loss hin.
move-last-files = Nach dem Stopp der alten Kopie holt der Standby die letzten Dateien. Dauert das länger als { $seconds } s, endet der Umzug, und das Fachverfahren startet wieder am alten Ort.
move-ended = der Umzug ist beendet, weil das Ziel nicht übernehmen konnte; { $outcome }
move-ended-files = der Umzug ist beendet, weil der Standby die letzten Dateien nicht rechtzeitig erhielt oder nicht übernehmen konnte; { $outcome }
move-ended-back = { $workload } ist wieder auf { $cluster } aktiv
move-ended-down = { $workload } steht still, bis es wieder auf { $cluster } starten darf. Ist der Cluster gesperrt, hilft: verbund cluster uncordon { $cluster }
move-ended-down-remedy = Warum es dort nicht starten kann, zeigt: verbund why { $workload }
move-ended-remedy = Was dem Standby fehlt, zeigt: { $command }

about-choose-standby = { $cluster } zum Standby des Fachverfahrens { $workload } machen
confirm-prepare = { $target } zum Standby machen und { $workload } dorthin verlegen, sobald die Daten dort sind? Während dieses Umzugs ist es nicht erreichbar.
prepare-steps = { $target } hat die aktuellen Daten von { $workload } nicht. Der Cluster wird zuerst Standby und kopiert die Daten. Danach kann das Fachverfahren umziehen.
prepare-unprotected = Der Standby auf { $standby } wird aufgegeben, darum schützt nichts { $workload }, bis die Kopie vollständig ist.
prepare-still-unprotected = Nichts schützt { $workload }, bis die Kopie vollständig ist.
prepare-begun = Gestartet: { $about }. Nach Strg-C läuft die Kopie weiter, aber das Fachverfahren zieht nicht um. { $later }
prepare-later = Sobald „verbund describe standby“ keine fehlenden Daten mehr zeigt, verlegt es dieser Befehl: { $command }
prepare-waits = Dem Standby { $cluster } fehlt noch: { $lacks }
prepare-rows = Zeilen
prepare-files = Dateien
prepare-secrets = die Secrets { $secrets }
prepare-stuck = { $cluster } kann die Daten nicht erhalten, darum ist das Fachverfahren nicht umgezogen: { $cause }
prepare-replaced = der Cluster ist nicht mehr der Standby

about-discard = Dateien des Fachverfahrens { $workload } auf { $cluster } verwerfen
confirm-clear-files = Diese Dateien auf { $cluster } aufgeben?
clear-stopping = { $workload } hat auf { $cluster } eine Kopie, die ihren Stopp nicht gemeldet hat, darum wurde nichts gelöscht
clear-stopping-remedy = Warten Sie, bis der Cluster den Stopp meldet. Ist er endgültig verloren, führen Sie „{ $command }“ aus, und entfernen Sie den Cluster oder schließen Sie seinen Standort aus.
clear-has-files = { $cluster } hat vielleicht Dateien von { $workload }, die kein anderer Cluster hat, darum wurde nichts gelöscht
clear-has-files-remedy = Um auch sie zu löschen, ergänzen Sie --kept-files. Zurück bringt sie: { $command }
clear-not-compared = { $cluster } hat noch nicht ermittelt, welche Dateien nur dort liegen, darum wurde nichts gelöscht
clear-not-compared-remedy = Warten Sie, bis die Kopie dort vollständig ist. Das zeigt: { $command }
clear-standby-files = Das löscht die Dateien am Standby { $cluster } endgültig, die den aktiven Volumes nicht folgen können. Darunter können Dateien sein, die diesen fehlen.
clear-late-files = Das gibt die Dateien auf, die nur { $cluster } hat, weil sie kurz vor einem Failover geschrieben wurden.
clear-kept-files = Das gibt { $count ->
    [one] 1 aufbewahrte Datei
    *[other] { $count } aufbewahrte Dateien
    } auf { $cluster } endgültig auf. Kein anderer Cluster hat sie.
clear-no-kept-files = { $workload } hat auf { $cluster } keine aufbewahrten Dateien.
clear-done-kept-files = Die aufbewahrten Dateien von { $workload } auf { $cluster } sind gelöscht.
clear-done-files = Die Dateien von { $workload } auf { $cluster } sind aufgegeben. Der Standby kopiert die aktiven Volumes neu.
clear-done-forgotten = Der Verbund erwartet auf { $cluster } keine Dateien von { $workload } mehr.

secret-copies = Ein Geheimnis namens copy-of-NAME ist das Secret NAME aus data.secrets, das der Agent des aktiven Clusters für den Standby versiegelt hat; copy-of-configmap-NAME stammt aus data.configMaps. Ändern Sie es im Cluster. copy-of-verbund-files ist der Schlüssel, der Dateien zwischen den Standorten schützt.
secret-rotate-copy = { $workload }: Ersetzen Sie das Secret { $secret } im aktiven Cluster. Hat cert-manager oder CloudNativePG es ausgestellt, genügt es, es mit kubectl zu löschen. Der Agent versiegelt dann die neuen Werte. Die Anwendung kann ausfallen, bis sie diese hat: Prüfen Sie vorher, ob sie die alten in einer Datei hält, und starten Sie danach ihre Pods neu. Bestätigen Sie dann die neuen Werte mit „verbund secret confirm-replaced { $copy } --workload { $workload }“.
secret-rotate-key = { $workload }: Den Schlüssel für Dateien ersetzt der Agent selbst, sobald das Fachverfahren ohne das ausgeschlossene Mitglied läuft.

page-files-of = Dateien von { $workload }
page-kept-files = Aufbewahrte Dateien
page-move-with-kept = Vorschau des Umzugs nach { $cluster }, der sie zurücklegt
page-return-kept = Vorschau des Umzugs mit den aufbewahrten Dateien
page-leave-kept = Vorschau des Umzugs ohne die aufbewahrten Dateien
page-choose-standby = { $cluster } zum Standby machen
page-accept-unprotected = Hinnehmen, dass nichts das Fachverfahren schützt, bis die Kopie vollständig ist.
page-accept-files = Hinnehmen, dass auf { $cluster } Dateien oder Secrets fehlen können.
