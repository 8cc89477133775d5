### Änderungen und Störungen.

review-verdict-none = Ihre Organisation hat keinen offenen Notfall-Change aus der Feststellung { $verdict }
review-verdict-none-remedy = Welche Prüfung ansteht, zeigt: verbund status
review-verdict-closed = { $closed } von { $all } Notfall-Changes sind geschlossen.
about-close-change = den Change { $name } abschließen
about-close-incident = die Störung { $name } schließen
about-open-change = den Change { $name } eröffnen
incident-awaits = Ihre Entscheidung ist nötig. Den Failover startet „{ $command }“. { $loss }
incident-awaits-suspect = Ihre Entscheidung ist nötig; ohne sie startet anderswo nichts. Fragen Sie die Koordinatoren, seit wann der Standort kompromittiert sein kann. Um mit der Kopie zu starten, führen Sie „{ $command }“ aus.
incident-awaits-suspended = Das Fachverfahren bleibt dort und weicht nicht von selbst aus. Sein Betreiber kann das Ende der Aussetzung abwarten oder mit „{ $command }“ auf der Kopie starten.

page-close-change = Change schließen
