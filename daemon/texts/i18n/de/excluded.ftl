### Standorte, die ein Client nicht mehr fragt.

excluded-not-asked = Der Standort { $site } ist durch die Anordnung { $number } („{ $reason }“) endgültig ausgeschlossen und wird nicht mehr gefragt
excluded-own-site = { $fact }. Wenn Sie { $site } betreiben, halten Sie dessen Daemon an, und keinen anderen. { $remedy }
excluded-other-answers = Es antwortet der Standort { $site }. { $remedy }
excluded-not-stored = Warnung: Ein Ausschluss lässt sich nicht in { $path } speichern. Nach einem Neustart muss dieses Programm ihn erneut erfahren. Machen Sie das Verzeichnis beschreibbar.
excluded-not-read = Warnung: Die Ausschlüsse in { $path } lassen sich nicht lesen: { $reason }. Dieses Programm fragt vielleicht einen ausgeschlossenen Standort.
excluded-by = { $site } (Anordnung { $number })
column-excluded = Ausgeschlossen
excluded-watch-again = { $fact }. Das Beobachten beginnt von vorn.
