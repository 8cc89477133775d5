### Einen Cluster vor einer Wartung räumen und zurückbringen, was dort lief.

about-drain-copy = die Kopie von { $workload } verlegen
about-drain-sites = { $workload } wieder dieselben Standorte erlauben
column-course = Was geschieht
confirm-bring-back = Diese Fachverfahren nach { $cluster } zurückbringen?
confirm-drain = { $cluster } sperren und diese Kopien verlegen?
confirm-drain-volumes = Auch diese verlegen und ohne den Inhalt ihrer Volumes starten: { $workloads }? Sonst bleiben sie.
drain-back-all = Oder alle zurückbringen mit: { $command }
drain-back-one = { $workload } zurückbringen mit: { $command }
drain-back-title = Diese Fachverfahren liefen auf { $cluster }, bevor sie verlegt wurden:
drain-back-done = { $count ->
    [one] Ein Fachverfahren läuft wieder auf { $cluster }.
   *[other] { $count } Fachverfahren laufen wieder auf { $cluster }.
}
drain-back-left = { $count ->
    [one] Ein Fachverfahren ist nicht nach { $cluster } zurückgekehrt:
   *[other] { $count } Fachverfahren sind nicht nach { $cluster } zurückgekehrt:
}
drain-came-back = es hat dort wieder eine Kopie
drain-done = { $cluster } ist gesperrt und leer.
drain-empty = Auf { $cluster } liegen keine Kopien.
drain-foreign = nur { $organisation } kann es verlegen
drain-interrupted = der Befehl wurde unterbrochen
drain-keeps-serving = läuft ohne Unterbrechung weiter
drain-left = { $count ->
    [one] { $cluster } ist gesperrt. Eine Kopie ist nicht umgezogen:
   *[other] { $cluster } ist gesperrt. { $count } Kopien sind nicht umgezogen:
}
drain-no-place = kein anderer Cluster passt
drain-no-standby-place = an keinem anderen Standort passt ein Cluster als Standby
drain-remedy-again = Noch einmal versuchen mit: { $again }
drain-remedy-foreign = Jemanden, der für { $organisation } Fachverfahren betreibt, bitten um: { $again }
drain-remedy-no-place = Alle Gründe zeigt: { $why }. Sobald ein Cluster passt: { $again }
drain-remedy-not-now = Dann noch einmal ausführen: { $again }. Was nicht warten kann, geht mit --emergency --reason TEXT; diesen Change prüft danach jemand.
drain-remedy-volumes = Ohne diesen Inhalt startet es mit: { $command }
drain-reserved = dort läuft nichts; der reservierte Platz zieht um
drain-silent = { $cluster }: { $why }. Ein exklusives Fachverfahren startet erst anderswo, wenn bestätigt ist, dass seine Kopie dort gestoppt ist (verbund cluster confirm-stopped).
drain-stops-first = stoppt, startet dann dort
drain-title = Kopien auf { $cluster }:
drain-under-way = wird schon verlegt
drain-volumes = seine Volumes würden leer starten ({ $objects }), und niemand hat dem zugestimmt

help-cluster-drain = Einen Cluster des eigenen Standorts sperren und seine Fachverfahren und Standbys auf andere Cluster verlegen.
help-cluster-drain_name = Name des Clusters.
help-cluster-drain_dry-run = Nur zeigen, wohin jede Kopie käme und welche bliebe.
help-cluster-drain_emergency = Nicht auf Wartungsfenster warten: Umzüge werden Notfall-Changes, die danach jemand prüft.
help-cluster-drain_reason = Warum es nicht warten kann.
help-cluster-uncordon_bring-back = Auch die Fachverfahren zurückbringen, die dort liefen, bevor sie verlegt wurden.
help-cluster-uncordon_emergency = Nicht auf Wartungsfenster warten: Umzüge werden Notfall-Changes, die danach jemand prüft.
help-cluster-uncordon_reason = Warum es nicht warten kann.

page-maintenance-text = Während der Wartung bekommt dieser Cluster keine neuen Fachverfahren. Was dort läuft, läuft weiter, solange Sie ihn nicht leeren.
page-maintenance-is-on = Dieser Cluster ist in Wartung und bekommt keine neuen Fachverfahren. Was dort läuft, läuft weiter.
page-only-operator = Nur ein Plattformbetreiber von { $site } kann die Wartung beginnen oder beenden.
page-drain = Für die Wartung leeren
page-drain-title = { $cluster } leeren
page-drain-sum = Kopien, die umziehen: { $moving }. Davon mit Unterbrechung: { $stops }. Kopien, die bleiben: { $staying }.
page-drain-moving = Kopien, die umziehen
page-drain-staying = Kopien, die bleiben
page-drain-volumes = Volumes ziehen nicht mit um
page-drain-start-empty = Auch diese Fachverfahren verlegen und mit leeren Volumes starten. Sonst bleiben sie.
page-drain-emergency-hint = Mit einem Grund ziehen Fachverfahren auch außerhalb ihrer Wartungsfenster um. Das prüft hinterher jemand.
page-drain-runs = Kopien von { $cluster } werden verlegt. Lassen Sie „verbund ui“ bis zum Ende laufen.
page-drain-progress = Verlegt: { $done } von { $all }
page-drain-stop = Keine weiteren Umzüge beginnen
page-drained = { $cluster } wurde geleert.
page-drain-left = { $count ->
    [one] Eine Kopie ist nicht umgezogen.
   *[other] { $count } Kopien sind nicht umgezogen.
}
page-bring-back = Ihre Fachverfahren, die hier liefen, zurückverlegen.
