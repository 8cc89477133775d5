### Logs und Ereignisse von Fachverfahren.

asking-tried = die Cluster lassen sich nicht zum Fachverfahren { $workload } befragen
asking-failed = { $cluster } ({ $site }): { $detail }
asking-nowhere = das Fachverfahren { $workload } hat zurzeit keine Kopie. „verbund why { $workload }“ zeigt den Grund
logs-none = Keine Log-Zeilen gefunden. „verbund get pods { $workload }“ listet die Pods auf. Ein gelöschter Pod hat kein Log; --follow wartet auf neue Zeilen.
events-none = Die Cluster haben keine Ereignisse.

page-output = Logs
page-output-of = { $workload }: Logs und Ereignisse
page-events = Ereignisse
page-no-output = Es gibt noch keine Log-Zeilen.
page-not-everybody = Manche Kopien haben nicht geantwortet
page-follow = Mitlesen
page-follow-stop = Mitlesen beenden
