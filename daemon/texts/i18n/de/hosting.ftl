# A site's decision about whose workloads it runs.

kind-hostings = Hosting
column-hosted = Nimmt auf
column-stopped-workloads = Gestoppte Fachverfahren
did-apply-hosting = hat das Hosting des Standorts { $site } festgelegt: nimmt { $organisations } auf; gestoppt: { $stopped }
hosting-stops = { $workload } stoppt jetzt auf { $cluster }. Es erhält keine andere Kopie, bis ein Platz passt oder sein Betreiber entscheidet.
hosting-stops-and-moves = { $workload } stoppt jetzt auf { $cluster } und wird auf { $to } eingeplant.
hosting-moves = { $workload } zieht im nächsten Wartungsfenster von { $cluster } nach { $to } um.
hosting-stays = { $workload } bleibt auf { $cluster }, weil kein anderer Platz passt oder nur sein Betreiber es verlegen darf. Um es zu beenden, tragen Sie es unter „stop“ ein.
hosting-standby-moves = Der Standby von { $workload } zieht jetzt von { $cluster } nach { $to } um. Daten muss er neu kopieren.
hosting-standby-ends = { $workload } verliert jetzt seinen Standby auf { $cluster } und erhält keinen anderen.
hosting-starts = { $workload } startet auf { $cluster }.
hosting-gets-standby = { $workload } erhält einen Standby auf { $cluster }.
hosting-exceeded = Die Fachverfahren des Eintrags { $organisation } reservieren am Standort { $site } schon mehr als seine amounts. Sie bleiben, können aber nicht wachsen, und weitere werden nicht platziert.
hosting-data-stays = Alle Daten bleiben am Standort { $site }. Die Betreiber erhalten eine Störung.
hosting-nothing-leaves = Kein Fachverfahren stoppt am Standort { $site } oder muss ihn verlassen.
confirm-hosting = Das Hosting von { $site } anwenden?
