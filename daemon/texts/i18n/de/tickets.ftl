### Änderungen und Störungen.

about-close-change = den Change { $name } abschließen
about-close-incident = die Störung { $name } schließen
about-open-change = den Change { $name } eröffnen
incident-awaits = Ihre Entscheidung ist nötig. Den Failover startet „{ $command }“. { $loss }

page-close-change = Change schließen
