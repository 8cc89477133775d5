### Eine Entscheidung für alle Fachverfahren eines ausgefallenen Standorts.

help-failover_site = Für alle Fachverfahren Ihrer Organisation entscheiden, die wegen des Ausfalls dieses Standorts warten.
deciding-no-organisation = die Organisation Ihres Schlüssels ist nicht zu finden, und über einen Failover entscheidet nur die Organisation des Fachverfahrens
deciding-no-organisation-remedy = Den Kontext eines Softwarebetreibers verwenden: verbund context list
deciding-not-lost = der Standort { $site } gilt nicht als ausgefallen
deciding-not-lost-remedy = Ist er eben erst ausgefallen, den Befehl wiederholen, sobald „verbund status“ das zeigt. Für ein einzelnes Fachverfahren gibt es „verbund failover FACHVERFAHREN“. Einen laufenden Cluster räumt „verbund cluster drain CLUSTER“.
deciding-count = { $count ->
    [0] Keines Ihrer Fachverfahren wartet wegen { $site } auf eine Entscheidung.
    [one] Eines Ihrer Fachverfahren wartet wegen { $site } auf eine Entscheidung.
   *[other] { $count } Ihrer Fachverfahren warten wegen { $site } auf eine Entscheidung.
    }
deciding-foreign = Andere Organisationen entscheiden über: { $workloads }
deciding-confirm = { $count ->
    [one] Den Failover für ein Fachverfahren jetzt starten?
   *[other] Den Failover für { $count } Fachverfahren jetzt starten?
    }
deciding-about = { $count ->
    [one] Failover eines Fachverfahrens
   *[other] Failover von { $count } Fachverfahren
    }
deciding-stays = Bleibt ausgefallen: { $reason }
deciding-started = gestartet
deciding-changed = sein Ort oder sein möglicher Verlust hat sich seit der Vorschau geändert
deciding-changed-remedy = Eine neue Vorschau ansehen und erneut entscheiden.
deciding-not-tried = nicht versucht, weil der Verbund bei einem früheren Fachverfahren nicht geantwortet hat
deciding-status = { $count } Fachverfahren warten wegen { $site } auf eine Entscheidung. Jede Organisation entscheidet für alle ihre auf einmal: verbund failover --site { $site }
deciding-title = Failover von { $site }
deciding-loss = Möglicher Verlust
deciding-accept-loss = Den Verlust von Daten hinnehmen für: { $workloads }
deciding-accept-empty = Mit leeren Volumes starten: { $workloads }
deciding-accept-no-standby = Hinnehmen, dass kein Standby bleibt für: { $workloads }
deciding-button = { $count ->
    [one] Failover für ein Fachverfahren starten
   *[other] Failover für { $count } Fachverfahren starten
    }
deciding-left = Diese Failover wurden nicht gestartet oder blieben ohne Antwort
deciding-again = Neue Vorschau anzeigen
