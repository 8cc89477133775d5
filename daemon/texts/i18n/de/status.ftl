### Der Status des Verbunds, und was auf eine Person wartet.

role-leader = Leader
role-follower = stimmberechtigt
role-candidate = Kandidat
role-learner = lernt
role-joining = tritt bei
role-halted = angehalten
status-good = Alles ist in Ordnung.
status-warnings = Der Verbund arbeitet, braucht aber Aufmerksamkeit:
status-bad = Etwas stimmt nicht:
status-words = { $text } (seit { $since })
status-own-key-lost = der eigene Koordinatorenschlüssel wurde als verloren gemeldet. Ist er noch vorhanden, weist ihn dieser Befehl nach: verbund coordinator prove
status-notice = { $name }: { $text } (seit { $since })
status-no-quorum = keine Mehrheit: { $reachable } stimmberechtigte Knoten erreichbar, { $needed } nötig. Änderungen sind nicht möglich, und Lesen geht nur mit --consistency stale, bis genug Knoten antworten und freien Platz auf der Platte haben
status-no-leader = kein Leader, obwohl genug stimmberechtigte Knoten erreichbar sind. Eine Wahl dauert Sekunden. Hält es an, an jedem Standort „verbund check network“ ausführen und die Uhren prüfen
status-no-spare = fällt noch einer der { $voters } stimmberechtigten Knoten aus, sind keine Änderungen mehr möglich
status-halted = der Knoten, der dies meldet, hat angehalten. Warum, zeigen ein Alarm oder das Log des Daemons
status-disk = Änderungen werden abgelehnt, weil die Platte fast voll ist ({ $free } frei). Platz schaffen
status-certificate = das TLS-Zertifikat des Knotens läuft am { $end } ab und wurde nicht erneuert. Den Grund zeigt das Log des Daemons; meist ist der Schlüssel der CA nicht verfügbar (Token, PIN oder Passphrase)
status-clock = die Uhr dieser Maschine und die des Knotens weichen um { $difference } voneinander ab. Die falsche von einem Zeitdienst (NTP) stellen lassen
status-never = nie
status-here = antwortet
status-nobody = niemand
status-federation = Verbund
status-quorum = Mehrheit
status-quorum-lost = { $reachable } von { $voters } stimmberechtigten Knoten erreichbar, { $needed } nötig
status-quorum-value = { $reachable } von { $voters } stimmberechtigten Knoten erreichbar, { $spare ->
        [0] keiner darf ausfallen
        [one] einer darf ausfallen
       *[other] { $spare } dürfen ausfallen
    }
status-leader = Leader
status-leader-value = Knoten { $node }, Term { $term }
status-applied = Zustand
status-applied-value = Index { $index }, vor { $age } als neuester bestätigt
status-applied-unknown = Index { $index }; ob das der neueste ist, ist unbekannt
status-checkpoint = Prüfpunkt
status-tls = Zertifikat bis
status-disk-free = Platte frei
status-version = Version
status-source = Aus Sicht des Knotens { $node } von { $site }, { $time }.
status-waiting = Das wartet auf Koordinatoren:
status-admission = Aufnahme
status-admission-value = { $site } ({ $organisation }); { $have } von { $need } Zustimmungen
status-admissions-more = { $count } weitere: verbund get sites
status-removed = der Knoten, der dies meldet, wurde endgültig entfernt. Ihn anhalten. Ist der Standort { $site } noch Mitglied, kehrt er mit einem neuen Knoten zurück (verbund node add). Wurde er ausgeschlossen, braucht er eine Einladung und neue Schlüssel
status-empty = der Knoten, der dies meldet, hat noch keinen Zustand und wartet auf die Verbindung vom Leader. Dauert das an, an beiden Standorten „verbund check network“ ausführen und prüfen, ob der Knoten eine Adresse hat: verbund get nodes
status-no-writes = nichts lässt sich ändern: { $reachable } stimmberechtigte Knoten sind erreichbar und haben freien Platz auf der Platte, { $needed } sind nötig. Platz schaffen oder die fehlenden Knoten starten. Lesen geht weiterhin
status-placing-nowhere = { $workload }: läuft nicht; { $waiting }
status-placing-waits = { $workload }: { $waiting }
status-unwelcome = { $workload }: { $reason } (verbund why { $workload })
status-placing-awaits = { $workload }: { $reason } ({ $name }). { $decision }
status-placing-unreviewed = { $count ->
    [one] ein Notfall-Change ist noch zu prüfen: verbund close change { $name } --review TEXT
   *[other] { $count } Notfall-Changes sind noch zu prüfen, zuerst: verbund close change { $name } --review TEXT
}
status-evidence-expired = der Nachweis { $name } von { $subject } ist am { $until } abgelaufen. Fachverfahren, die ihn brauchen, ziehen um, und neue kommen nicht. Mit „verbund apply“ einen neuen registrieren
status-evidence-ending = der Nachweis { $name } von { $subject } läuft am { $until } ab. Vorher mit „verbund apply“ einen neuen registrieren
status-placing-orphaned = die Organisation, der diese Fachverfahren gehören, ist kein Mitglied mehr: { $workloads }. Niemand kann sie ändern oder verlegen. Koordinatoren können sie einer anderen Organisation übergeben (verbund update workload NAME --org ORGANISATION). Ein einzelner Koordinator kann sie löschen, das stoppt sie (verbund delete workload NAME)
status-placing-unheard = Cluster { $cluster }: sein Agent hat noch nichts gemeldet. Ihn starten oder sein Log prüfen
status-placing-silent = Cluster { $cluster }: { $why }. Den Agenten prüfen. Exklusive Fachverfahren auf dem Cluster stoppen von selbst, wenn seine Lease endet
status-placing-unknown = { $cluster }: { $why }. { $count ->
    [one] Ein Fachverfahren läuft nur dort. Sein Zustand ist unbekannt. Den Standort und den Agenten prüfen
   *[other] { $count } Fachverfahren laufen nur dort. Ihr Zustand ist unbekannt. Den Standort und den Agenten prüfen
}
status-placing-impaired = Cluster { $cluster }: { $reason }
status-placing-unreviewed-others = { $count ->
    [one] der Notfall-Change { $name } ist noch zu prüfen, und zwar von der Organisation, die das Fachverfahren betreibt
   *[other] { $count } Notfall-Changes sind noch zu prüfen, und zwar von den Organisationen, die die Fachverfahren betreiben, zuerst { $name }
}
status-placing-fence = { $workload }: läuft nicht; { $waiting }. Der Standort ist ausgeschlossen, darum zählen seine Quittungen nicht mehr. Wer sicher weiß, dass die Kopie dort gestoppt ist, führt aus: { $command }
status-placing-partly = { $count ->
    [one] { $workload }: eine Kopie läuft; für eine weitere passt kein Cluster (verbund why { $workload })
   *[other] { $workload }: { $count } Kopien laufen; für eine weitere passt kein Cluster (verbund why { $workload })
}
status-unread = dieser Status ist unvollständig: { $reason }
status-placing-lost = { $workload }: läuft nicht; { $waiting }. Der Standort ist ausgefallen und kann das nicht bestätigen. Weiß sein Plattformbetreiber sicher, dass die Kopie dort gestoppt ist, führt er aus: { $command }
status-several-down = { $count } Fachverfahren stehen aus demselben Grund still ({ $workloads }). Das erste: { $first }
status-several = { $count } Fachverfahren haben dasselbe Problem ({ $workloads }). Das erste: { $first }
status-site-down = { $count ->
    [one] Ein Fachverfahren steht still, weil { $site } ausgefallen ist (seit { $since }).
   *[other] { $count } Fachverfahren stehen still, weil { $site } ausgefallen ist (seit { $since }).
}
status-site-no-room = { $count ->
    [one] Für { $workload } hat kein Cluster Platz. Den Standort zurückholen oder Platz schaffen (verbund why { $workload })
   *[other] Für { $count } davon hat kein Cluster Platz. Den Standort zurückholen oder Platz schaffen (verbund why { $workload })
}
status-site-next = Den Standort zurückholen oder einen Failover starten (verbund failover { $workload })
status-unreviewed-verdict = { $count } Notfall-Changes sind noch zu prüfen, zuerst: verbund close change --verdict { $verdict } --review TEXT
status-unreviewed-plain = { $count ->
    [one] Ein Notfall-Change ist noch zu prüfen
   *[other] { $count } Notfall-Changes sind noch zu prüfen
}
status-proposal = Vorschlag
status-proposal-value = { $what }; { $have } von { $need } Zustimmungen, wartet auf einen der Koordinatoren { $missing }
status-proposal-yours = { $what }; { $have } von { $need } Zustimmungen, wartet auf Sie
status-proposal-taker = { $what }; { $have } von { $need } Zustimmungen, auch die Organisation { $organisation } muss zustimmen
status-proposals-more = { $count } weitere: verbund get proposals
status-exception = Ausnahme
status-exception-value = { $rule } für { $workload }; { $have } von 2 Zustimmungen
status-exceptions-more = { $count } weitere: verbund get exceptions
status-exclusion-waits = ein Ausschluss wartet auf Ihre Unterschrift: { $what }
status-signature-value = { $what }; { $have } von { $need } Unterschriften, wartet auf einen der Koordinatoren { $missing }
status-signature-yours = { $what }; { $have } von { $need } Unterschriften, wartet auf Sie

page-then = Ergebnis
page-whom = Betroffene Fachverfahren
page-waiting = Zu erledigen
page-nothing-waits = Nichts wartet auf Sie.
page-losses = Wenn ein Standort ausfällt
page-loss-fine = alle Fachverfahren laufen weiter
page-loss-standby = { $count ->
    [one] alle Fachverfahren laufen weiter, eines danach ohne Standby
   *[other] alle Fachverfahren laufen weiter, { $count } danach ohne Standby
}
page-loss-stops = { $count ->
    [one] ein Fachverfahren steht, weil kein anderer Cluster passt
   *[other] { $count } Fachverfahren stehen, weil kein anderer Cluster passt
}
page-ending = Läuft in den nächsten 60 Tagen ab
page-ends-evidence = Nachweis für { $subject }
page-ends-exception = Ausnahme für { $workload }
page-ends-anchor = Vertrauensanker des Standorts
page-ends-coordinator = Schlüssel, der lange nicht verwendet wurde
page-coordinator = Koordinator { $number }
page-loss-writes = { $active ->
    [0] bis der Standort zurück ist, sind keine Änderungen möglich
   *[other] seine Fachverfahren stehen, und bis der Standort zurück ist, sind keine Änderungen möglich
}
page-waiting-me = Wartet auf Sie
page-runs-without-reserve = Alles läuft, aber nicht jeder Standort darf ausfallen.
page-sites-needed = Fachverfahren stünden aus Platzmangel still, wenn einer dieser Standorte ausfiele: { $sites }
page-own-workloads = Ihre Fachverfahren
page-own-clusters = Ihre Cluster
page-activity = Letzte Änderungen
page-health-down = ausgefallen
page-health-unknown = unbekannt
page-health-waits = wartend
page-health-no-standby = ohne bereiten Standby
page-reviews = Prüfungen
page-reviews-count = { $count ->
    [one] Ein Notfall-Change: { $cause }
   *[other] { $count } Notfall-Changes: { $cause }
}
page-close-changes = { $count ->
    [one] Change schließen
   *[other] Alle { $count } Changes schließen
}
page-changes-closed = { $count ->
    [one] Der Change ist geschlossen.
   *[other] { $count } Changes sind geschlossen.
}
page-coordinator-confirms = { $site } ist ausgeschlossen, die Meldung seines Agenten zählt also nicht mehr. Ein Koordinator muss bestätigen, dass die Kopie auf { $cluster } gestoppt ist.
page-operator-confirms = Der Agent von { $cluster } meldet das, sobald er verbunden ist. Bleibt er weg, kann ein Plattformbetreiber von { $site } es bestätigen.
page-need-decision = Failover entscheiden
page-need-decision-text = { $count ->
    [one] Ein Fachverfahren wartet auf die Entscheidung seines Betreibers
   *[other] { $count } Fachverfahren warten auf die Entscheidung ihrer Betreiber
}
page-need-confirmation = Stopp bestätigen
page-need-confirmation-text = { $count ->
    [one] Ein Fachverfahren steht, bis jemand bestätigt, dass seine Kopie auf { $cluster } gestoppt ist
   *[other] { $count } Fachverfahren stehen, bis jemand bestätigt, dass ihre Kopien auf { $cluster } gestoppt sind
}
page-need-move = Wegen Wartung verlegen
page-need-move-text = { $count ->
    [one] Eines Ihrer Fachverfahren läuft auf { $cluster }, der in Wartung ist
   *[other] { $count } Ihrer Fachverfahren laufen auf { $cluster }, der in Wartung ist
}
page-loss-waits = { $count ->
    [one] ein Fachverfahren steht, bis ein Mensch seinen Failover entscheidet oder bestätigt
   *[other] { $count } Fachverfahren stehen, bis ein Mensch ihren Failover entscheidet oder bestätigt
}
page-exclusion-waits-for-you = Ein Ausschluss wartet auf Ihre Unterschrift
page-exclusion-waits = Ein Ausschluss wartet auf Unterschriften
page-waiting-others = Wartet auf andere
