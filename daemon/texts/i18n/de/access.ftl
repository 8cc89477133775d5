help-found_need-to-know = Jeden Schlüssel nur lesen lassen, was seine Rollen brauchen, und jeder Organisation Budgets geben (Vorgabe: jeder Schlüssel liest alles).

access-open = offen: jeder Schlüssel liest alles
access-all = Need-to-know; dieser Schlüssel sieht alles, was nicht versiegelt ist
access-organisation = Need-to-know; dieser Schlüssel sieht den Anteil seiner Organisation
access-lent = Need-to-know; diese Anmeldung sieht nur, was ihre Rollen und Fachverfahren umfassen
access-itself = Need-to-know; dieser Schlüssel hat keine Rolle und sieht nur sich selbst und die Mitglieder
status-access = Zugriff
found-open = In diesem Verbund kann jeder Schlüssel alles lesen, was nicht versiegelt ist. Die Koordinatoren können das mit „verbund.de/access: need-to-know“ in der Richtlinie federation einschränken.
found-need-to-know = In diesem Verbund liest jeder Schlüssel nur, was seine Rollen brauchen. Sicherungen und das Prüfprotokoll brauchen einen Koordinator oder den Plattformbetreiber oder Auditor eines Standorts.
found-access-differs = --need-to-know widerspricht „verbund.de/access“ in der Richtlinie der Beschreibung

access-hidden = Dieser Verbund zeigt jedem Schlüssel nur seinen Anteil; es kann also weitere geben.
access-maybe-hidden = Vielleicht gibt es den Namen trotzdem: Dieser Schlüssel sieht nur seinen Anteil am Verbund.
access-all-remedy = Den Kontext eines Plattformbetreibers dieses Standorts verwenden.
access-own-workloads = Das zählt nur die Fachverfahren, die dieser Schlüssel sieht.
access-unstated = dieser Richtlinie fehlt verbund.de/access, sie würde Need-to-know also beenden
access-unstated-remedy = „verbund.de/access: need-to-know“ ergänzen. Soll jeder Schlüssel alles lesen, stattdessen „open“ schreiben.
access-near-miss = Warnung: { $key } hat keine Wirkung. Die Einstellung heißt { $setting }.
confirm-settings = Diese Richtlinie vorschlagen?
access-opens = Warnung: Das beendet Need-to-know, jeder Schlüssel liest dann wieder alles. Damit es bleibt, muss die Richtlinie federation „verbund.de/access: need-to-know“ behalten.
access-restricts = Das schaltet Need-to-know ein. Diese Benutzer sehen dann nur noch den Anteil ihrer Organisation und verlieren Prüfprotokoll und Sicherungen:
access-restricts-nobody = Das schaltet Need-to-know ein. Alle jetzigen Benutzer sehen weiterhin alles.
access-keep-days = Jeder Standort löscht dann Einträge des Prüfprotokolls, die älter als { $days ->
    [one] ein Tag
   *[other] { $days } Tage
  } sind. Das lässt sich nicht rückgängig machen.
access-keeps-all = Das beendet die gemeinsame Aufbewahrungsfrist. Jeder Standort entscheidet selbst, wie lange er das Prüfprotokoll aufbewahrt.
access-checklist = Dieser Schlüssel sieht nur die Punkte seiner Organisation. Koordinatoren sehen alle.
prune-beyond-sign-in = diese Anmeldung sieht nicht alle Fachverfahren, die zu { $pattern } passen, und kann sie darum nicht entfernen. Sie umfasst: { $allowed }
prune-beyond-sign-in-remedy = --prune enger fassen, oder die Fachverfahren in der Regel des Portals für diesen Job erweitern.
user-id = Kennung des Benutzers: { $id }. Verbund speichert keinen Namen; halten Sie darum in Ihrer Organisation fest, wem die Kennung gehört.

problem-title-over-budget = Budget aufgebraucht
problem-over-budget = Die Organisation { $organisation } hat ihr Budget von { $budget } an Änderungen pro Tag aufgebraucht. Es füllt sich über 24 Stunden wieder. Failover, Löschen und Sperren gehen weiterhin. Die Koordinatoren können dailyMiB unter verbund.de/budgets in der Richtlinie federation erhöhen.
problem-no-resource-in-share = { $kind } { $name } gibt es nicht in dem Anteil, den dieser Schlüssel sieht.
problem-share-changed = Dieser Schlüssel sieht jetzt andere Ressourcen als zuvor. Die Beobachtung ohne Position neu beginnen.
