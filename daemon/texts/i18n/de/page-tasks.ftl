# Rahmen, Übersicht und Aufgaben auf der Seite von „verbund ui“.
page-waiting-me = Wartet auf Sie
page-menu = Menü
page-search-all = Alles durchsuchen
page-administration = Verwaltung
page-area = Bereich
page-about-people = Wer was darf: Personen, ihre Rollen und Schlüssel
page-about-proofs = Zertifikate von Standorten und Clustern, und Ausnahmen von Regeln
page-about-coordinators = Ihre Namen und Schlüssel, und neue Log-Formate
page-about-exclusion = Ein kompromittiertes Mitglied ausschließen und frühere Ausschlüsse ansehen
page-about-record = Wer was warum getan hat
page-about-resources = Jede Ressource als Dokument
page-time = { $day }.{ $month }.{ $year }, { $time } Uhr
page-time-today = { $time } Uhr
page-session-ended = Diese Sitzung ist beendet, die Seite ist also veraltet. Führen Sie „verbund ui“ erneut aus und öffnen Sie die neue Adresse.
page-no-contact-next = Die Seite versucht es weiter bei jedem Standort, den sie kennt.
page-partly-unknown = Ein Teil des Verbunds antwortet nicht
page-done = Erledigt: { $about }
page-started = Gestartet: { $about }
page-done-waits = Vermerkt: { $about }. Es gibt { $have } von { $need } Zustimmungen.
page-done-partly = Gelungene Änderungen: { $done } von { $all }. Laden Sie die Seite neu, um die übrigen zu sehen.
page-runs-without-reserve = Alles läuft, aber nicht jeder Standort darf ausfallen.
page-sites-needed = Fachverfahren stünden aus Platzmangel still, wenn einer dieser Standorte ausfiele: { $sites }
page-own-workloads = Ihre Fachverfahren
page-own-clusters = Ihre Cluster
page-activity = Letzte Änderungen
page-cause-site = Standort { $site } ist ausgefallen, seine Kopien wurden neu platziert
page-cause-cluster = keine Verbindung zum Cluster { $cluster }, seine Kopien wurden neu platziert
page-health-down = ausgefallen
page-health-unknown = unbekannt
page-health-waits = wartend
page-health-no-standby = ohne bereiten Standby
page-any = alle
page-order = Bestellen
page-worst-first = Probleme zuerst
page-by-name = nach Namen
page-capacity = Auslastung
page-memory = Arbeitsspeicher
page-storage = Speicherplatz
page-cores = { $count } Kerne
page-used = { $what }: { $percent } % belegt
page-free = Frei: { $free } (insgesamt { $whole }). Verbund: { $own }. Andere: { $others }.
page-never-measured = Der Agent hat diesen Cluster noch nicht gemessen.
page-approved = Zugelassen für
page-protection-need = Schutzbedarf { $need }
page-technical = Technische Einzelheiten
page-site-clusters-down = { $count ->
    [one] antwortet, aber ein Cluster ist nicht bereit
   *[other] antwortet, aber { $count } Cluster sind nicht bereit
}
page-site-maintenance = { $count ->
    [one] ein Cluster ist in Wartung
   *[other] { $count } Cluster sind in Wartung
}
page-maintenance-began = { $count ->
    [one] { $clusters } ist in Wartung.
   *[other] { $clusters } sind in Wartung.
}
page-maintenance-ended = Die Wartung von { $clusters } ist beendet.
page-only-operator = Nur ein Plattformbetreiber von { $site } kann die Wartung beginnen oder beenden.
page-only-owner = Nur ein Softwarebetreiber von { $organisation } kann dieses Fachverfahren verlegen oder ändern.
page-drain = Für die Wartung leeren
page-drain-title = { $cluster } leeren
page-drain-sum = Kopien, die umziehen: { $moving }. Davon mit Unterbrechung: { $stops }. Kopien, die bleiben: { $staying }.
page-drain-moving = Kopien, die umziehen
page-drain-staying = Kopien, die bleiben
page-drain-volumes = Volumes ziehen nicht mit um
page-drain-start-empty = Auch diese Fachverfahren verlegen und mit leeren Volumes starten. Sonst bleiben sie.
page-drain-emergency-hint = Mit einem Grund ziehen Fachverfahren auch außerhalb ihrer Wartungsfenster um. Das prüft hinterher jemand.
page-drain-runs = Kopien von { $cluster } werden verlegt. Lassen Sie „verbund ui“ bis zum Ende laufen.
page-drain-progress = Verlegt: { $done } von { $all }
page-drain-stop = Keine weiteren Umzüge beginnen
page-drained = { $cluster } wurde geleert.
page-drain-left = { $count ->
    [one] Eine Kopie ist nicht umgezogen.
   *[other] { $count } Kopien sind nicht umgezogen.
}
page-bring-back = Ihre Fachverfahren, die hier liefen, zurückverlegen.
page-now = Jetzt
page-afterwards = Danach
page-no-copy = keine Kopie
page-failback-to = Nach { $cluster } zurückverlegen
page-drill-is-real = Eine Übung verlegt das laufende Fachverfahren wirklich, und seine Nutzer können das merken.
page-accept-no-standby = Hinnehmen, dass das Fachverfahren danach keinen Standby hat.
page-delete-workload = Fachverfahren löschen
page-delete-workload-means = { $workload } überall stoppen und mit seinen Geheimnissen löschen. Das lässt sich nicht rückgängig machen.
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
page-rejected = abgelehnt
page-rejected-by = abgelehnt von { $who }: { $reason }
page-exceptions-rejected = { $count ->
    [one] Eine Ausnahme wurde abgelehnt
   *[other] { $count } Ausnahmen wurden abgelehnt
}
page-reject-exception-hint = Wer die Ausnahme beantragt hat, sieht diesen Grund.
page-exception-end = Ende
page-impact-stopping = { $count ->
    [one] Ein Fachverfahren stünde still, oder ihm fehlte eine Kopie.
   *[other] { $count } Fachverfahren stünden still, oder ihnen fehlte eine Kopie.
}
page-impact-stop = Fachverfahren, die warten oder keinen Platz finden: { $count }
page-impact-move = Fachverfahren, die umziehen: { $count }
page-impact-standby = Fachverfahren, die nur ihren Standby verlieren: { $count }
page-impact-orphaned = Fachverfahren, die ihren Eigentümer verlieren: { $count }
page-hand-over = Übergabe
page-hand-over-count = { $count ->
    [one] Ein Fachverfahren geht an { $organisation }.
   *[other] { $count } Fachverfahren gehen an { $organisation }.
}
page-orphans-title = Fachverfahren ohne Eigentümer
page-orphans = Fachverfahren früherer Mitglieder: { $count }. Niemand kann sie ändern oder verlegen. Schon zur Übergabe vorgeschlagen: { $proposed }.
page-new-owner = Neuer Eigentümer
page-hand-over-means = Der neue Eigentümer betreibt diese Fachverfahren danach und entscheidet, welche Programme ihre Daten und Geheimnisse bekommen.
page-propose-hand-over = Übergabe vorschlagen
page-hand-over-proposed = Vorgeschlagene Übergaben: { $count }. Genügend Koordinatoren und ein Softwarebetreiber von { $organisation } müssen unter „Zu erledigen“ zustimmen.
page-hand-over-approved = { $count ->
    [one] Sie haben einer Übergabe zugestimmt.
   *[other] Sie haben { $count } Übergaben zugestimmt.
}
page-needs-softwarebetreiber = Um ein Fachverfahren anzulegen, brauchen Sie die Rolle Softwarebetreiber. Der Administrator Ihrer Organisation kann sie Ihnen geben.
page-new-text = Danach sehen Sie, wo das Fachverfahren laufen würde, und sein Dokument. Dort können Sie alles ändern, etwa die Stufe (Produktion) oder die Art der Daten (intern).
page-have-document = Ich habe schon ein Dokument für Verbund
page-new-questions = Manifeste und sechs Fragen
page-manifests = Kubernetes-Manifeste
page-manifests-hint = YAML oder JSON, etwa ein Deployment und ein Service. Geheimnisse setzen Sie danach auf der Seite des Fachverfahrens.
page-manifests-file = Stattdessen eine Datei mit den Manifesten
page-manifests-missing = Geben Sie mindestens ein Kubernetes-Manifest ein, oder wählen Sie eine Datei.
page-workload-name-hint = Kleinbuchstaben, Ziffern und Bindestriche. So heißt auch der Namespace.
page-workload-exists = Das Fachverfahren { $workload } gibt es schon. Wählen Sie einen anderen Namen, oder bearbeiten Sie es auf seiner Seite.
page-workload-networks = Netze, aus denen es erreichbar sein muss
page-if-site-fails = Wenn sein Standort ausfällt
page-standby-exclusive = Ein Mensch schaltet auf einen Standby um; es läuft nie doppelt
page-standby-parallel = Ein Standby startet von selbst; es darf zeitweise doppelt laufen
page-standby-none = Ein Mensch entscheidet; kein Standby ist reserviert
page-size = Größe
page-size-value = { $cores ->
    [one] 1 Kern, { $memory } GiB Arbeitsspeicher, { $storage } GiB Speicherplatz, { $pods } Pods
   *[other] { $cores } Kerne, { $memory } GiB Arbeitsspeicher, { $storage } GiB Speicherplatz, { $pods } Pods
}
page-follow = Mitlesen
page-follow-stop = Mitlesen beenden
page-about-apply = Beliebige Ressourcen mit einem Dokument anlegen oder ändern
page-timeline = Letzter Umzug
page-since-beginning = Seit Beginn
page-step-lost = Die anderen Standorte haben den Ausfall von { $site } festgestellt
page-step-lease = Die Erlaubnis von { $cluster }, exklusive Fachverfahren zu betreiben, endete
page-step-stop = Die Kopie auf { $cluster } wurde zum Stoppen aufgefordert
page-step-active = Die Kopie auf { $cluster } wurde zum Starten aufgefordert
page-step-ready = Die Kopie auf { $cluster } war bereit
page-move-took = Vom ersten bis zum letzten Schritt: { $time }.
page-ready-at-the-latest = Die neue Kopie war spätestens bereit: { $at }. Die genaue Zeit misst die Seite nur, solange „verbund ui“ läuft.
page-move-under-way = Die neue Kopie ist noch nicht bereit.
page-have-chart = Ich habe ein Helm-Chart
page-have-manifests = Ich habe Kubernetes-Manifeste
page-chart = Gepacktes Chart (.tgz, von „helm package“ oder „helm pull“)
page-chart-other = Ein anderes gepacktes Chart statt des hochgeladenen
page-chart-missing = Wählen Sie die Datei eines gepackten Charts.
page-chart-values = Werte
page-chart-values-hint = YAML wie in values.yaml. Leer lassen für die Vorgaben des Charts. Secrets, die das Chart erzeugt, werden versiegelt.
page-chart-values-form = Die Werte müssen ein YAML-Dokument mit Namen und Werten sein, etwa „replicas: 2“.
directive-next-withdraw = Ihre Unterschrift zurückziehen: { $command }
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
    [one] ein Fachverfahren steht, bis ein Mensch sein Failover entscheidet oder bestätigt
   *[other] { $count } Fachverfahren stehen, bis ein Mensch ihr Failover entscheidet oder bestätigt
}
page-impact-confirm = { $count ->
    [one] Eines davon startet erst wieder, wenn ein Koordinator bestätigt hat, dass seine alte Kopie gestoppt ist.
   *[other] { $count } davon starten erst wieder, wenn ein Koordinator bestätigt hat, dass ihre alten Kopien gestoppt sind.
}
page-review-due = Diesen Notfall-Change prüfen
page-step-returned = { $site } war zurück
about-reject-exception = die Ausnahme { $name } ablehnen
