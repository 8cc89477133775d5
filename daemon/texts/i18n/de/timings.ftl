### Profile der Zeiten, und angekündigte Abwesenheiten von Knoten.

words-timings-profile = „{ $got }“ ist kein Profil. Zur Wahl stehen: { $all }
timings-profile = Profil
timings-own = keines (eigene Werte)
timings-lease-shorter = Die Lease wird kürzer. Ein Fachverfahren mit der Stufe guard stoppt, wenn sein stopBudget nicht mehr in die Lease passt. Prüfen Sie diese Budgets vorher.
timings-lease-ends-first = Die Lease endet, bevor ein stummer Standort als ausgefallen gilt. Exklusive Fachverfahren stoppen also bei Unterbrechungen, die kein anderes Fachverfahren verschieben. Um das zu vermeiden, erhöhen Sie --lease.
help-found_timings = Profil der Zeiten: standard (eine Pause von 6 s verschiebt nichts) oder quick (ein Standort gilt nach 2 s als ausgefallen) (Vorgabe: standard).
help-federation-set-timings_profile = Die Zeiten eines Profils übernehmen: standard oder quick. Andere Optionen haben Vorrang.
upgrade-format-7 = Betreiber können ankündigen, dass ein Knoten bis zu 30 Minuten abwesend ist. Abrechnungen weisen nicht gemessene Zeit aus. DNS-Zonen können ACME-Aliase haben, und Schlüssel mit „_“ im Namen. Die Zeiten bleiben, wie sie sind.

kind-absences = Abwesenheiten von Knoten
help-node-away = Die Abwesenheit eines Knotens Ihres Standorts ankündigen, damit ein Neustart nichts verschiebt
help-node-away_node = Kennung des Knotens, etwa 0.3.
help-node-away_for = Wie lange der Knoten höchstens abwesend ist, etwa 20m. Die Grenze ist 30m.
help-node-away_dry-run = Nur zeigen, was stoppen würde. Prüft weder Ihre Rolle noch, wie lange der Standort zuvor abwesend war.
help-node-back = Die Abwesenheit eines Knotens beenden. Läuft er noch nicht, ziehen seine Fachverfahren um
help-node-back_node = Kennung des Knotens, etwa 0.3.
about-node-away = ankündigen, dass Knoten { $node } bis { $until } abwesend ist
about-node-back = die Abwesenheit von Knoten { $node } beenden
confirm-node-away = Die Abwesenheit von Knoten { $node } ankündigen?
did-node-away = hat angekündigt, dass Knoten { $node } bis { $until } abwesend ist
did-node-back = hat die Abwesenheit von Knoten { $node } beendet
away-heading = Solange Knoten { $node } von { $site } abwesend ist, höchstens { $time }:
away-site = Die API und der Nameserver von { $site } antworten nicht. Der Standort gilt nicht als ausgefallen, und es gibt keinen Failover.
away-exclusive = Diese exklusiven Fachverfahren stoppen, wenn ihre Lease endet, und starten wieder, wenn der Knoten zurück ist: { $workloads }. Um das zu vermeiden, ziehen Sie sie vorher um („verbund move“), oder fügen Sie einen zweiten Knoten hinzu („verbund node add“).
away-parallel = Diese parallelen Fachverfahren laufen weiter: { $workloads }.
away-late = Ist der Knoten nicht rechtzeitig zurück, gilt { $site } als ausgefallen, und seine Fachverfahren ziehen um.
away-stand-ins = Andere Knoten bedienen { $site }: { $nodes }. Fachverfahren laufen weiter, wenn ihre Agenten die Adresse eines dieser Knoten kennen. Die API und der Nameserver dieses Knotens antworten nicht.
away-unprotected = { $site } wird als ausgefallen gelten, und seine Fachverfahren werden umziehen, weil auch diese Knoten nicht antworten: { $nodes }. Starten oder entfernen Sie sie, oder kündigen Sie auch ihre Abwesenheit an.
away-spare =
    { $spare ->
        [0] In dieser Zeit darf kein weiterer stimmberechtigter Knoten ausfallen.
        [one] Ein weiterer stimmberechtigter Knoten darf ausfallen.
       *[other] { $spare } weitere stimmberechtigte Knoten dürfen ausfallen.
    }
away-no-quorum = Der Verbund verliert sein Quorum: Dann lässt sich nichts ändern, es gibt keinen Failover, und die exklusiven Fachverfahren aller Standorte stoppen.
away-long = ein Knoten kann höchstens { $most } abwesend sein
away-long-remedy = Ziehen Sie vor längeren Arbeiten die Fachverfahren um: verbund cluster drain CLUSTER
away-unknown = der Verbund hat keinen aktiven Knoten { $node }
away-unknown-remedy = Die Knoten zeigt: verbund get nodes
away-none = Knoten { $node } ist nicht abwesend.
notice-node-away = Der Betreiber von { $site } hat angekündigt, dass dieser Knoten längstens bis { $until } abwesend ist.
status-node-away = Knoten { $node } von { $site } antwortet nicht, wie angekündigt. Kommt er nicht zurück, beenden Sie seine Abwesenheit: verbund node back { $node }
refusal-of-absences = Abwesenheit des Knotens { $name }
refusal-away-while-lost = Der Standort { $site } ist bereits ausgefallen. Eine Abwesenheit können Sie ankündigen, wenn er zurück ist
refusal-away-too-long = Die Abwesenheit muss bis { $latest } enden, denn der Standort { $site } darf höchstens 30 Minuten am Stück abwesend sein
refusal-away-too-soon = Der Standort { $site } war eben erst abwesend. Seine nächste Abwesenheit können Sie ab { $next } ankündigen
refusal-away-ends-quorum = Ohne Knoten { $node } bleiben zu wenige stimmberechtigte Knoten für ein Quorum. Warten Sie, bis die anderen zurück sind, oder ergänzen Sie --accept quorum-loss

about-timings = neue Zeiten vorschlagen
confirm-timings = Diese Zeiten vorschlagen?
timings-before = längste frühere Lease
timings-drift = mit Uhren, deren Gang um { $drift } Millionstel abweicht, ist keine Lease möglich. Ein kleineres --drift wählen
timings-drift-row = Gangabweichung jeder Uhr
timings-drift-value = { $drift } Millionstel
timings-lease = Lease
timings-liar = toleriert einen lügenden stimmberechtigten Knoten
timings-long = die Dauer ist zu lang; erlaubt sind 49 Tage
timings-margin = ein Zuschlag von { $margin } ms ist zu klein für eine Lease von { $lease } ms und { $drift } Millionstel Gangabweichung; nötig sind mindestens { $least } ms: --margin { $least }ms
timings-margin-row = Zuschlag
timings-margin-value = { $margin } ms (mindestens { $least } ms)
timings-restart = Frist für einen Neustart
timings-returned = zurückgekehrt nach
timings-sum = Nach einem Ausfall starten exklusive Fachverfahren anderswo innerhalb von Lease + Zuschlag + 2 s = { $lease } + { $margin } + 2 = { $sum } s.
timings-unreachable = unerreichbar nach
