# Die Regeln des Verbunds für Cluster und Standorte.

help-check_cluster = Die Ergebnisse der Regeln des Verbunds für diesen Cluster zeigen.
help-check_site = Die Ergebnisse der Regeln des Verbunds für diesen Standort zeigen.
help-check_now = Neu messen, etwa nach einer Reparatur (nur Plattformbetreiber).
help-check_file = Die Regeln in dieser Datei ausprobieren und nichts speichern (nur Plattformbetreiber).
help-check_date = Den letzten gespeicherten Bericht bis zu diesem Tag oder Zeitpunkt zeigen, etwa 2027-03-01.
help-check_report = Den ganzen Bericht als html, json oder oscal ausgeben.
help-create-exception_cluster = Cluster, für den die Ausnahme gilt.
help-create-exception_site = Standort, für den die Ausnahme gilt, mit allen seinen Clustern.

config-field-rules-valid-seconds = Gültigkeit des Nachweises, den eine Messung gegen die Regeln ergibt, 10 bis 604800. In dieser Zeit wird er 7-mal erneuert und 168-mal gemessen (Vorgabe: 604800).
config-field-images-keys = Dateien mit den öffentlichen Schlüsseln (PEM), deren Signaturen von Images dieser Standort vertraut (Vorgabe: keine).
config-field-images-scanner = Trivy oder Grype mit seinen Argumenten, als Liste. Das Programm erhält das Image als letztes Argument und muss JSON ausgeben (Vorgabe: keines, sodass kein Image geprüft wird).
config-image-key = { $path } ist nicht lesbar oder enthält nicht genau einen öffentlichen Schlüssel
config-image-key-remedy = Eine Datei angeben, die mit „-----BEGIN PUBLIC KEY-----“ beginnt, etwa cosign.pub.

notice-rules-broken = { $name }: { $count ->
    [one] 1 verbindliche Regel ist
   *[other] { $count } verbindliche Regeln sind
} nicht eingehalten, daher wird der Nachweis nicht erneuert. Siehe: { $command }
notice-rules-blocked = Die Regeln der Richtlinie { $policy } sind nicht verwendbar, daher wird kein Nachweis erneuert. Siehe: { $command }
notice-rules-not-recorded = Dieser Knoten kann den Bericht über { $name } nicht speichern oder den Nachweis nicht schreiben: { $reason }. Datenträger und Quorum prüfen.
did-report-vulnerability = hat eine neue kritische Schwachstelle von { $workload } auf { $cluster } gemeldet
did-report-rules-broken = hat gemeldet, dass { $workload } auf { $cluster } eine verbindliche Regel nicht einhält
did-report-rules-kept = hat gemeldet, dass { $workload } auf { $cluster } die verbindlichen Regeln wieder einhält

rules-fault-id = 1 bis { $most } der Zeichen a-z, 0-9 und „-“ verwenden, am Anfang einen Buchstaben
rules-fault-twice = eine andere Regel hat die Kennung { $id }; Kennungen müssen im Verbund eindeutig sein
rules-fault-length = 1 bis { $most } Zeichen verwenden
rules-fault-count = höchstens { $most } sind erlaubt
rules-fault-size = alle Regeln zusammen dürfen höchstens { $most } KiB haben
rules-fault-kind = diese Regel kann „{ $kind }“ nicht lesen. Eine Art wie v1/Pod oder apps/v1/Deployment angeben; Secrets und ConfigMaps werden nie gelesen
rules-fault-empty = eine Regel braucht einen Ausdruck oder „document: true“
rules-fault-syntax = kein gültiges CEL bei Zeichen { $at }: { $reason }
rules-fault-unknown = „{ $name }“ ist keine Funktion oder Variable von Regeln. Die Variablen sind object, containers, cluster und related; das Handbuch nennt die Funktionen
rules-fault-depth = der Ausdruck ist zu tief verschachtelt; die Regel aufteilen
rules-fault-unknown-kind = Kubernetes hat keine Art { $kind }; „kubectl api-resources“ nennt API-Versionen und Arten
rules-fault-similar-kind = Kubernetes hat keine Art { $kind }; meinten Sie { $similar }?
rules-fault-not-related = die Regel liest related.{ $kind }; diese Art unter „with“ ergänzen
rules-fault-pattern = das Muster „{ $pattern }“ ist ungültig oder zu groß. Muster sind RE2, das weder Lookaround noch Rückverweise kennt. Statt einer großen Zahl von Wiederholungen + und size() verwenden
rules-fault-quantity = „{ $text }“ ist keine Menge wie 500m oder 1Gi
rules-fault-compared-as-text = „{ $text }“ wird als Text verglichen, 64Mi wäre also mehr als 1Gi. Stattdessen quantity(…).compareTo(quantity('{ $text }')) mit 0 vergleichen
rules-others-remedy = „verbund get policies -o yaml“ zeigt die geltenden Regeln. Um eine Richtlinie zu ersetzen, ihren Namen verwenden.
rules-one-set = { $path } muss genau eine Richtlinie mit Regeln enthalten, hat aber { $count }
rules-without-trial = Warnung: Diese Regeln gelten ohne Probezeit: { $ids }. Jeder in „from“ einen späteren Tag geben.
rules-minimum-words = Warnung: In der Richtlinie minimum zählt nur die Liste „evidence“, und darin nur { $kinds }.
rules-minimum-mistyped = die Richtlinie minimum kann „{ $word }“ nicht verlangen; sie kennt { $kinds }
rules-minimum-closes = Warnung: Diesen Clustern fehlt der Nachweis, sie erhalten keine neuen Kopien: { $clusters }. Was dort läuft, bleibt.
rules-not-a-time = „{ $got }“ ist weder ein Tag wie 2027-03-01 noch ein Zeitpunkt wie 2027-03-01T14:30

rules-unknown = keine geltende Regel hat die Kennung { $id }
rules-unknown-remedy = „verbund check --cluster“ und „verbund check --site“ nennen die Kennung jeder Regel, die nicht eingehalten ist.
rules-about-sites = die Regel { $id } gilt für Standorte; die Ausnahme mit --site beantragen
rules-about-clusters = die Regel { $id } gilt für Cluster; ihr Betreiber beantragt die Ausnahme mit --cluster
rules-none = der Verbund hat noch keine Regeln
rules-none-remedy = Ein Koordinator schlägt sie vor: verbund apply -f /usr/share/verbund/rules/default-rules.yaml
rules-tried = der Bericht über { $name } lässt sich nicht lesen
rules-tried-measuring = { $name } lässt sich nicht messen
rules-site-older = der Daemon des Standorts { $site } ist zu alt zum Messen; er muss aktualisiert werden
rules-no-report = { $name } wurde noch nicht gemessen
rules-no-report-remedy = Die erste Messung dauert bis zu einigen Minuten. „verbund status“ zeigt, ob der Agent des Clusters verbunden ist.
rules-no-old-report = der Standort hat bis zu diesem Zeitpunkt keinen Bericht über { $name }; Berichte werden 400 Tage aufbewahrt

rules-title = Regeln: { $subject }
rules-good = Alle Regeln sind eingehalten oder ausgenommen.
rules-good-except-workloads = Der Cluster hält alle Regeln ein. Fachverfahren, die eine verbindliche Regel verletzen, erhalten eine Störung.
rules-none-applies = Hier gilt keine Regel.
rules-blocked = Die Regeln der Richtlinie { $policy } sind nicht verwendbar, daher wird kein Nachweis erneuert.
rules-own-good = Der Bericht nennt keines Ihrer Fachverfahren.
rules-open = Keine verbindliche Regel ist verletzt, aber { $count ->
    [one] 1 andere Regel braucht
   *[other] { $count } andere Regeln brauchen
} Aufmerksamkeit.
rules-bad = { $count ->
    [one] 1 verbindliche Regel ist
   *[other] { $count } verbindliche Regeln sind
} nicht eingehalten.
rules-evidence = Der Nachweis { $name } gilt bis { $until }.
rules-evidence-ended = Der Nachweis { $name } endete am { $until }.
rules-evidence-rejected = Ein Koordinator hat den Nachweis { $name } zurückgewiesen.
rules-no-evidence = Es gibt noch keinen Nachweis.
rules-trial = Das war ein Versuch; nichts wird gespeichert.
rules-trial-blind = Eine Regel hat kein Objekt der Art { $kind } gefunden. Prüfen Sie die Schreibweise mit „kubectl api-resources“.
rules-partial = Sie sehen nur die Zeilen zu Ihren eigenen Fachverfahren.
rules-kept-count = { $count ->
    [one] 1 Regel ist
   *[other] { $count } Regeln sind
} eingehalten.
rules-measured = Gemessen vor { $ago } ({ $at }).
rules-explain = Mehr zu einer Regel: verbund check --explain { $id }
rules-plan = Auf { $clusters } würde das Fachverfahren Regeln des Verbunds verletzen:

rules-on-trial = { $level } ab { $from }
rules-broken = verletzt
rules-not-measurable = nicht messbar
rules-excepted = ausgenommen
rules-kept = eingehalten
rules-objects = { $broken } von { $checked }: { $objects }
rules-checked = { $count } geprüft
rules-of-workloads = zählt gegen Fachverfahren, nicht gegen den Cluster; { $found }
rules-by-document = eingehalten durch das Dokument { $name }
rules-no-document = kein gültiges Dokument
rules-document-name = Ein Nachweis der Art document mit dem Namen { $name } erfüllt diese Regel.
rules-excepted-until = ausgenommen bis { $until } ({ $name })
rules-forbidden = nicht messbar: Der Agent darf { $kind } nicht auflisten
rules-forbidden-remedy = Wenden Sie rbac.yaml erneut an. Legen Sie für weitere Arten eine ClusterRole mit dem Verb list und dem Label verbund.de/aggregate-to-rules: "true" an.
rules-unknown-kind = nicht messbar: Kubernetes hat keine Art { $kind }
rules-older-agent = nicht messbar: Der Agent ist zu alt und muss aktualisiert werden
rules-limit = nicht messbar: Die Regel braucht zu viel Zeit oder Speicher. Vereinfachen Sie sie, oder verwenden Sie weniger oder kleinere Objekte
rules-nothing-selected = nicht messbar: Die Regel wählt kein Objekt aus
rules-failed = nicht messbar: { $reason }
rules-no-key-remedy = Einem Objekt fehlt dieses Feld. Die Regel muss das vorsehen, etwa mit object.spec.?hostPID.orValue(false).
rules-unusable = Die Regeln der Richtlinie { $policy } sind nicht verwendbar: { $reason }. Die Koordinatoren müssen sie berichtigen oder löschen.
rules-outdated = Diese Version hat diese Standardregeln berichtigt: { $ids }. Ihre Ergebnisse und Abhilfen können falsch sein. Ein Koordinator schlägt die neuen vor: verbund apply -f /usr/share/verbund/rules/default-rules.yaml
rules-vulnerable = { $namespace }: Das Image { $image } hat { $count ->
    [one] 1 kritischen Befund
   *[other] { $count } kritische Befunde
}: { $ids }
rules-level = Stufe
rules-source = Quelle
rules-message = Wenn verletzt
rules-remedy = Was zu tun ist
rules-applies-to = Gilt für
rules-finding = Befund
rules-hash = SHA-256 des Berichts in JSON

page-rules = Regeln
page-rule = Regel { $id }
page-about-rules = Welche Cluster und Standorte die Standards des Verbunds einhalten, stündlich gemessen
page-rules-text = Jeder Standort misst stündlich sich und seine Cluster. Ein MUSS, das verletzt oder nicht messbar ist, beendet den Nachweis innerhalb einer Woche.
page-rules-none = Der Verbund hat noch keine Regeln. Ein Koordinator schlägt sie als Richtlinie vor, etwa mit der Datei default-rules.yaml.
page-rules-report = Ergebnisse der Regeln des Verbunds
page-rules-results = Ergebnisse
page-rules-subject = Cluster oder Standort
page-rules-attested = Nachweis bis { $until }
page-rules-not-attested = Kein gültiger Nachweis
page-rules-no-findings = Kein Bericht, den Sie lesen dürfen, hat einen Befund.
page-rules-other-subjects = Weitere Cluster und Standorte ({ $count })
page-rules-other-rules = Regeln ohne Befund ({ $count })
page-rules-legend-binding = verbindliche Regel verletzt oder nicht messbar
page-rules-legend-other = andere Regel verletzt oder nicht messbar
rules-breach = { $what } hält eine verbindliche Regel des Verbunds nicht ein.
rules-unproven = { $what } hat keinen gültigen Nachweis, dass er die verbindlichen Regeln des Verbunds einhält.
rules-breaches = { $count } Cluster und Standorte halten eine verbindliche Regel nicht ein oder haben keinen Nachweis, darunter { $names }.
rules-breach-see = { $text } Mehr sehen Betreiber, Koordinatoren und Auditoren mit: { $command }
page-rules-first = Zuerst beheben
page-rules-of-others = Der Bericht ist nicht für Ihre Rolle bestimmt.
page-rules-nothing = Hier gibt es nichts.
page-rules-kept = Eingehaltene Regeln
page-rules-measure = Neu messen
page-rules-exception-text = Mit einer Ausnahme wird der Nachweis erneuert, obwohl die Regel nicht eingehalten ist. Sie gilt, sobald zwei Koordinatoren zugestimmt haben.
page-rules-save = Bericht für eine Prüfung
page-rules-form = Format
page-rules-date = Tag
page-rules-date-hint = Etwa 01.03.2027. Für den neuesten Bericht leer lassen.
