# Berichte über Ausfälle und Übungen.

kind-outages = Ausfälle
outage-title = Ausfall { $number } von { $workload }
outage-title-drill = Übung { $number } von { $workload }
outage-subtitle = Softwarebetreiber: { $organisation }
outage-file = Ausfall-{ $workload }-{ $number }
outage-none = Für { $workload } ist kein Ausfall verzeichnet.
outage-none-here = Es ist kein Ausfall verzeichnet.
outage-number = { $got } ist keine Nummer eines Ausfalls. Ohne Nummer erscheint der neueste.
outage-unknown = Für { $workload } ist kein Ausfall { $number } verzeichnet.
outage-unknown-remedy = „{ $command }“ nennt die letzten. Mit --export DATEI findet der Befehl alle in einem Export des Prüfprotokolls.
outage-format = Ausfälle werden ab dem Log-Format { $needed } verzeichnet. Dieser Verbund verwendet das Format { $format }.
outage-format-remedy = Sobald alle Standorte aktualisiert sind, schalten die Koordinatoren es ein mit: verbund federation upgrade
outage-others = Weitere Ausfälle:
outage-others-how = Den Bericht dazu zeigt die Nummer: { $command }
outage-last = Letzter Ausfall
outage-last-line = Letzter Ausfall: { $summary }
outage-report-line = Bericht: { $command }
outage-of-change = Ausfall
outage-open-report = Bericht öffnen
outage-in-short = { $cause }. Dauer: { $length }.
outage-in-short-rto = { $cause }. Dauer: { $length }. RTO { $rto }.
outage-is-over = beendet
outage-is-not-over = dauert an
outage-beyond-rto = { $workload } hat seit { $since } keine bereite Kopie, also länger als die RTO von { $rto }. Bericht: { $command }
outage-checking = Jeder Schritt nennt den Eintrag des Prüfprotokolls, der ihn belegt. Mit einem Export lässt sich das Log ohne Netz prüfen und dieser Bericht neu erzeugen:
outage-starts = { $told }; zum Starten aufgefordert: { $workloads }
outage-starts-one = { $workload } auf { $cluster }
outage-starts-more = { $count } weitere
outage-drill-passed = Die Übung ist bestanden.

## Angaben

outage-cause = Ursache
outage-began = Beginn
outage-ended = Ende
outage-duration = Dauer
outage-way = Umzug
outage-decided = Entschieden von
outage-change = Change
outage-rows = Datenbank
outage-files = Dateien
outage-volumes = Volumes
outage-after = Nach
outage-entry = Eintrag
outage-or-earlier = { $time } oder früher
outage-or-longer = { $time } oder länger
outage-lasts = bisher { $time }
outage-goal-unknown = nicht bekannt (Ziel: { $seconds } s)
outage-no-data = Verbund kopiert keine Daten dieses Fachverfahrens
outage-missing-nothing = es fehlt nichts
outage-missing-since = was seit { $since } geschrieben wurde, kann fehlen: die letzten { $shortest } bis { $longest }
outage-missing-seconds = was in den letzten Sekunden geschrieben wurde, kann fehlen
outage-missing-unknown = wie viel fehlt, ist nicht bekannt
outage-missing-suspect = unbekannt: Die Daten stammen von einem ausgeschlossenen Standort, alles kann also verändert sein oder fehlen
outage-volumes-left = Verbund kopiert sie nicht; sie sind auf { $cluster } geblieben
outage-decided-automatically = dem Verbund, automatisch, wie es das Dokument des Fachverfahrens erlaubt
outage-decided-coordinators = den Koordinatoren, mit dem Ausschluss

## Ursachen

outage-cause-site = der Standort { $site } ist ausgefallen
outage-cause-excluded = der Standort { $site } wurde ausgeschlossen
outage-cause-lease-ended = die stimmberechtigten Knoten erhielten keine Verlängerung der Lease von { $cluster }
outage-cause-no-lease = { $cluster } erreichte keine Mehrheit der stimmberechtigten Knoten und stoppte die Kopie
outage-cause-rollout = die Kopie auf { $cluster } wurde nach einer neuen Version oder einem neuen Geheimnis nicht bereit
outage-cause-not-ready = die Kopie auf { $cluster } war nicht mehr bereit
outage-cause-drill = eine Übung
outage-cause-move = ein Umzug, den der Softwarebetreiber angeordnet hat
outage-cause-rules = { $cluster } erfüllte die Anforderungen des Fachverfahrens nicht mehr

## Schritte

outage-step-latest = Spätestens jetzt hatte der Ausfall begonnen
outage-step-last-contact = Letzter Kontakt mit { $site }
outage-step-last-renewal = Letzte Verlängerung der Lease von { $cluster }
outage-step-began-to-stop = Die Kopie auf { $cluster } begann zu stoppen, weil ihre Lease nicht verlängert wurde
outage-step-lost = Die anderen Standorte haben den Ausfall von { $site } festgestellt
outage-step-returned = { $site } war zurück
outage-step-excluded = Der Ausschluss von { $site } wurde verzeichnet
outage-step-lease = Die stimmberechtigten Knoten haben die Lease von { $cluster } beendet
outage-step-no-lease = Der Agent von { $cluster } hat gemeldet, dass er seit { $since } keine Lease hatte
outage-step-not-ready = Die Kopie auf { $cluster } war nicht bereit: { $reason }
outage-step-waits = Zustand: { $waits }
outage-step-failover = { $person } hat den Failover angeordnet
outage-step-move = { $person } hat einen Umzug angeordnet
outage-step-drill = { $person } hat die Übung gestartet
outage-step-stop = Die Kopie auf { $cluster } wurde zum Stoppen aufgefordert
outage-step-stopped = Der Agent von { $cluster } hat den Stopp bestätigt
outage-step-confirmed = { $person } hat bestätigt, dass die Kopie auf { $cluster } gestoppt ist
outage-step-start = Die Kopie auf { $cluster } wurde zum Starten aufgefordert
outage-step-ready = Die Kopie auf { $cluster } war bereit
outage-omitted = { $count ->
    [one] Ein Schritt ist
   *[other] { $count } Schritte sind
} ausgelassen; das Prüfprotokoll enthält alle

## Was der Verbund nicht wissen kann

outage-doubts = Was dieser Bericht nicht wissen kann
outage-doubt-begin = Kein Knoten und kein Agent hat den Beginn gesehen, etwa weil er gerade erst gestartet war. Der Ausfall kann früher begonnen haben.
outage-doubt-answered = Das Log zeigt nicht, ob Nutzer { $cluster } noch erreicht haben. Wenn ja, hat die Kopie dort noch eine Zeit lang geantwortet, und der Ausfall war kürzer.
outage-doubt-no-verdict = Den Beginn hat der Agent nach seiner eigenen Uhr gemeldet. Die stimmberechtigten Knoten haben seine Lease nicht beendet: Sie hatten kein Quorum, der Standort hatte eine Abwesenheit angekündigt, oder die Unterbrechung war kurz.
outage-doubt-stop = Der Ausfall zählt ab der Aufforderung zum Stoppen. Die alte Kopie kann etwas länger geantwortet haben.
outage-doubt-pods = Eine Kopie ist nicht bereit, sobald einer ihrer Teile ausfällt. Andere Pods können geantwortet haben.
outage-doubt-return = Der Ausfall zählt, bis die Rückkehr des Standorts festgestellt war. Die Kopie kann schon früher oder die ganze Zeit geantwortet haben.
outage-doubt-deleted = Der Ausfall zählt bis zum Löschen des Fachverfahrens. Bis dahin wurde keine Kopie wieder als bereit gemeldet.
outage-doubt-path = Der Ausfall zählt, bis der Agent eine Kopie als bereit gemeldet hat. DNS-Caches, Lastverteiler und Ingress können die erste Antwort an Nutzer verzögern.
