### Alerts about workloads and ordered services.

alert-decision-awaited = Es wartet auf Ihre Entscheidung über den Failover.
alert-stopped = Es ist auf { $cluster } gestoppt, startet dort nicht oder ist nicht erreichbar.
alert-nowhere = Es läuft nirgends.
alert-secret-exposed = Ein ausgeschlossenes Mitglied kennt eines seiner Geheimnisse.
alert-failed-over = Es ist durch einen automatischen Failover vom Standort { $site } weggezogen.
alert-drain-waits = Der Cluster { $cluster } ist gesperrt und hat noch eine Kopie davon.
alert-next = { $text } Weiter mit: { $command }
alert-none = Kein Alarm ist mehr offen.
alert-service-awaits-decision = Der Dienst ist von einem Ausfall betroffen. Sein Anbieter muss über den Failover entscheiden.
alert-service-exposed = Ein ausgeschlossenes Mitglied konnte die Zugangsdaten dieses Dienstes lesen. Sein Anbieter muss sie ersetzen.
alert-service-outdated = Der Anbieter hat nach einem Ausschluss Geheimnisse dieses Dienstes geändert, Ihnen aber keine neuen Zugangsdaten gegeben. Bitten Sie ihn darum.
alert-service-failed-over = Der Dienst ist nach einem Ausfall oder Ausschluss automatisch umgezogen.
alerts-of-workloads = Neues zu Ihren Fachverfahren
alerts-reply = { $provider } hat auf eine offene Störung geantwortet ({ $at }).
next-alerts =
    { "  " }Von einem Ausfall erfährt niemand, bis Sie Alarme einrichten. Dazu listen.metrics in der Konfiguration des Daemons setzen und der Seite „Überwachen“ des Handbuchs folgen.
