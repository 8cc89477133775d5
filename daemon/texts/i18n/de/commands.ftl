### Die Befehle, wie „verbund --help“ sie nennt, und Befehle, die für mehrere alte stehen.

help-status = Standorte, Quorum, Alarme und offene Entscheidungen zeigen
help-get = Ressourcen einer Art auflisten
help-describe = Eine Ressource ausführlich zeigen
help-why = Erklären, wo ein Fachverfahren läuft und warum nicht anderswo
help-logs = Logs eines Fachverfahrens ausgeben
help-audit = Prüfprotokoll durchsuchen und prüfen
help-ui = Verbund im Browser öffnen
help-plan = Zeigen, was „apply“ ändern würde
help-apply = Ressourcen aus einer Datei anlegen oder ändern
help-delete = Eine Ressource löschen
help-move = Ein Fachverfahren ohne Datenverlust verlegen
help-failover = Ein Fachverfahren anderswo starten, wenn sein Standort ausgefallen ist
help-drill = Einen Failover üben und messen
help-secret = Geheimnisse für Fachverfahren versiegeln
help-create = Organisation, Benutzer, Schlüssel, Rolle, Störung, Ausnahme … anlegen
help-update = Standort, Organisation, Knoten oder Fachverfahren ändern
help-close = Störung, Change oder Aufgabe abschließen
help-approve = Zustimmen, wo auf Sie gewartet wird
help-reject = Ablehnen oder die eigene Zustimmung zurückziehen
help-submit = Eine Datei einreichen, die Koordinatoren unterschrieben haben
help-invite = Einen Standort einladen
help-suspend = Ein Mitglied vorübergehend aussetzen
help-resume = Eine Aussetzung beenden
help-exclude = Ein Mitglied dauerhaft ausschließen
help-coordinator = Koordinatoren verwalten
help-federation = Einstellungen ändern, die für alle Standorte gelten
help-found = Einen Verbund gründen
help-join = Einem Verbund beitreten
help-leave = Aus dem Verbund austreten
help-serve = Den Daemon starten
help-check = Diese Maschine und ihre Verbindungen prüfen
help-node = Knoten verwalten
help-cluster = Cluster verwalten
help-keys = Schlüssel, Zertifikate und die CA verwalten
help-backup = Zustand des Verbunds sichern und wiederherstellen
help-context = Verbund und Schlüssel auswählen
help-completion = Vervollständigung für die Shell ausgeben
help-retry = Eine Änderung erneut senden, deren Ergebnis unbekannt ist

help-approve-appointment = Berufung von Koordinatoren mit dem Wurzelschlüssel eines Standorts unterschreiben
help-approve-evidence = Einen Nachweis als Koordinator annehmen
help-approve-exception = Einer Ausnahme als Koordinator zustimmen
help-approve-site = Einen Standort aufnehmen, mit den Ziffern, die sein Betreiber vorliest
help-reject-appointment = Einer Berufung widersprechen oder die Unterschrift eines Standorts zurückziehen
help-reject-evidence = Einen Nachweis als Koordinator ablehnen
help-reject-exception = Eine Ausnahme ablehnen oder vorzeitig beenden
help-reject-site = Den Aufnahmeantrag eines Standorts ablehnen
help-audit-report = Bericht über einen Ausschluss schreiben, zum Drucken und für die Akten
help-check-config = Konfiguration prüfen; nennt alle Fehler auf einmal
help-check-network = Verbindungen zu allen anderen Knoten ausprobieren
help-close-change = Einen Change abschließen, nach einem Notfall mit Bewertung
help-close-incident = Eine Störung schließen
help-close-task = Eine Aufgabe als erledigt melden
help-cluster-agent = Den Agenten eines Clusters starten
help-cluster-confirm-stopped = Bestätigen, dass eine alte Kopie eines Fachverfahrens gestoppt ist
help-coordinator-appoint = Koordinatoren durch die Standorte berufen, wenn zu wenige übrig sind
help-coordinator-set = Andere Koordinatoren vorschlagen
help-create-administrator = Administrator für eine Organisation berufen, die ihre Schlüssel verloren hat
help-create-change = Einen Change für ein Fachverfahren eröffnen
help-create-consent = Einwilligung eines Kunden geben, seine Daten an bestimmten Standorten zu verarbeiten
help-create-exception = Eine Ausnahme von einer Regel beantragen
help-create-finding = Eine Schwachstelle eines Standorts melden
help-create-incident = Eine Störung melden
help-create-key = Einen weiteren Schlüssel eines Benutzers eintragen
help-create-org = Eine Organisation mit ihrem ersten Administrator anlegen
help-create-role = Einem Benutzer eine Rolle geben
help-create-task = Eine Aufgabe anlegen oder ändern
help-create-user = Einen Benutzer mit seinem ersten Schlüssel anlegen
help-delete-data = Daten löschen, die ein Fachverfahren auf einem Cluster hinterlassen hat
help-delete-key = Den Schlüssel eines Benutzers dauerhaft sperren
help-delete-role = Einem Benutzer eine Rolle nehmen
help-describe-crypto = Das Kryptoprofil zeigen
help-describe-timings = Zeigen, wie lange Leases gelten und wann ein Standort als ausgefallen gilt
help-exclude-org = Eine Organisation mit allen Standorten ausschließen
help-exclude-site = Einen Standort ausschließen
help-federation-recover = Einen Verbund wiederherstellen, dessen Quorum endgültig verloren ist
help-federation-replace-root = Neues Wurzelzertifikat eines Standorts vorschlagen
help-federation-set-crypto = Anderes Kryptoprofil vorschlagen
help-federation-set-policy = Eine Richtlinie vorschlagen
help-federation-set-timings = Andere Zeiten vorschlagen
help-federation-upgrade = Das nächste Log-Format einschalten, wenn alle Daemons aktualisiert sind
help-get-capacity = Für jeden Standort zeigen, ob der Verbund ihn jetzt verlieren darf
help-get-coordinators = Koordinatoren und den Zustand ihrer Schlüssel auflisten
help-get-events = Ausgeben, was Cluster über ein Fachverfahren gemeldet haben
help-keys-ceremony = Ablauf einer Schlüsselzeremonie schreiben, zum Drucken
help-keys-init = Schlüssel eines Standorts anlegen
help-leave-org = Mit allen Standorten einer Organisation austreten
help-leave-site = Einen Standort aus dem Verbund nehmen
help-node-clear-alarms = Alarme eines Knotens löschen, wenn die Ursache gefunden ist
help-node-config = Alle Einstellungen zeigen und woher jede kommt
help-node-firewall-rules = Verbindungen auflisten, die dieser Knoten braucht
help-node-replace = Ersatz für einen endgültig verlorenen Knoten vorschlagen
help-resume-org = Aussetzung einer Organisation beenden
help-resume-site = Aussetzung eines Standorts beenden
help-suspend-org = Eine Organisation aussetzen
help-suspend-site = Einen Standort aussetzen
help-update-node = Adressen eines Knotens ändern
help-update-org = Name, Kontakt oder Rollen einer Organisation ändern
help-update-site = Land eines Standorts ändern
help-update-workload = Andere Organisation für ein Fachverfahren vorschlagen, dessen Eigentümer ausgeschlossen wurde

help-more = Optionen aller Befehle: verbund --help
help-accept-data-loss = data-loss: Das Fachverfahren darf letzte Schreibvorgänge verlieren, weil seine alte Kopie noch läuft oder seinem Standby Zeilen fehlen. Bei einer Bestellung: Ihre aufbewahrten Daten werden sofort gelöscht.
help-accept-quorum-loss = quorum-loss: Fortfahren, obwohl der Verbund damit sein Quorum verliert.
help-accept-empty-volumes = empty-volumes: Das Fachverfahren startet ohne den Inhalt seiner Volumes.
help-accept-running-node = running-node: Den Knoten ersetzen, obwohl er noch antwortet.
help_dry-run = Zeigen, was geschehen würde, und nichts ändern.
help_org = Organisation.
help_workload = Fachverfahren.

help-approve_what = Hash eines Vorschlags, Name eines Standorts, einer Ausnahme oder eines Nachweises, oder eine Datei zum Unterschreiben (Vorgabe: auflisten, was wartet).
help-approve_data-dir = Bei der Datei einer Berufung: Verzeichnis des Standorts, dessen Wurzelschlüssel unterschreibt (auch VERBUND_DATA_DIR; Vorgabe: /var/lib/verbund).
help-reject_what = Hash eines Vorschlags oder einer Berufung, oder Name eines Standorts, einer Ausnahme oder eines Nachweises.
help-reject_reason = Grund der Ablehnung. Er bleibt im Prüfprotokoll, und der betroffene Standort liest ihn.
help-submit_file = Datei mit einer Anordnung oder Berufung, oder - für die Standardeingabe.
help-submit_site = Eine Anordnung nur bei diesem Standort einreichen; mehrfach möglich (Vorgabe: alle bekannten Standorte).
help-submit_wait = Wie lange gewartet wird, bis jeder Standort eine Anordnung bestätigt hat (Vorgabe: 30s).
help-describe_kind = Art: { $kinds }.
help-describe_name = Name der Ressource.
help-describe_sort-by = Nach einem Feld sortieren, wenn kein Name angegeben ist.
help-describe_details = Versiegelte Einzelheiten eines Befunds öffnen, mit dem Versiegelungsschlüssel des Standorts.
help-describe_data-dir = Datenverzeichnis des Standorts, dessen Schlüssel die Einzelheiten öffnet.
help-describe_org = Organisation des Benutzers; ohne Name: nur auflisten, was dieser Organisation gehört.
help-describe_workload = Fachverfahren des Geheimnisses; ohne Name: nur auflisten, was zu diesem Fachverfahren gehört.
help-describe_open = Nur offene Störungen auflisten.
help-describe_to-rotate = Nur Geheimnisse auflisten, die ein ausgeschlossenes Mitglied kennt.
help-get_org = Nur auflisten, was dieser Organisation gehört. Mit einem Namen: die Organisation des Benutzers.
help-get_workload = Nur auflisten, was zu diesem Fachverfahren gehört. Mit einem Namen: das Fachverfahren des Geheimnisses.
help-get_open = Nur offene Störungen auflisten.
help-get_to-rotate = Nur Geheimnisse auflisten, die ein ausgeschlossenes Mitglied kennt. Endet mit 3, solange es welche gibt.
help-delete_org = Organisation des Benutzers.
help-delete_workload = Fachverfahren des Geheimnisses.
help-move_back = Es auf den Cluster zurückverlegen, auf dem es vorher lief.
help-plan_render = Manifeste der Fachverfahren in der Datei ausgeben und keinen Standort nach einem Plan fragen.
help-federation-recover_dry-run = Jeden Standort fragen, wo sein Log endet, und zeigen, was eine Neugründung behält und verliert.
help-federation-recover_report = Zeigen, was mit der letzten Neugründung verloren ging.
help-federation-recover_data-dir = Mit --report: Datenverzeichnis eines gestoppten Knotens. Listet auch auf, was nur dieser Knoten hat.
help-reject-appointment_site = Stattdessen die Unterschrift dieses Standorts zurückziehen, als sein Betreiber.

decide-none = Es gibt keine offene Entscheidung mit dem Namen { $name }.
decide-none-remedy = Offene Entscheidungen auflisten: verbund status
reject-not-approved = Sie haben dem Vorschlag { $hash } nicht zugestimmt, darum gibt es nichts zurückzuziehen
reject-not-approved-remedy = Mehr ist nicht zu tun: Ohne genug Zustimmungen wird er nicht ausgeführt.
decide-several = Mehrere offene Entscheidungen heißen { $name }.
decide-several-remedy = Angeben, was gemeint ist:
    { $commands }
approve-appointment = Ein Standort unterschreibt eine Berufung in ihrer Datei, nicht über ihren Hash: verbund approve DATEI
reject-reason = Der Grund fehlt: { $command }
describe-details-only = Nur Befunde haben versiegelte Einzelheiten: verbund describe finding NAME --details --data-dir VERZEICHNIS
get-filter = Die Option { $option } gibt es nur für { $kind }.
keys-agent-in-file = Der Schlüssel eines Agenten liegt in einem Verzeichnis: verbund keys new --kind agent --out VERZEICHNIS
help-example =
    Beispiel für ein Fachverfahren; die Manifeste liegen neben dieser Datei:

      apiVersion: verbund.de/v1
      kind: Workload
      metadata:
        name: kfz
      spec:
        organisation: dataport
        manifestFiles: [deployment.yaml, service.yaml]
        requirements:               # was der Cluster erfüllen muss
          zone: internal            # oder external, raised
          schutzbedarf: normal      # oder hoch, sehr-hoch
          confidentiality: internal # oder public, confidential, vs-nfd
          stage: production         # oder development, test
          amounts:                  # was eine Kopie braucht
            cpu: 500m
            memory: 1Gi
            pods: 2
        mode:
          exclusive:                # nie zwei aktive Kopien; sonst parallel mit copies: 2
            fence: guard            # stoppt die alte Kopie auch ohne Verbindung
        standby:
          distance: georedundant    # oder betriebsredundant
        failover: automatic         # oder ask, manual
        stopBudget: 5s              # Zeit zum Stoppen
        rto: 1m                     # längster Ausfall
help-describe_watch = Weiterlaufen und Änderungen zeigen; bei einem Fachverfahren, bis es läuft und keine Kopie mehr stoppt.
approve-nothing = Nichts wartet auf eine Zustimmung.
move-lost = { $workload } lässt sich nicht verlegen, weil jeder Standort ausgefallen ist, an dem es läuft.
move-lost-remedy = Anderswo starten: { $command }
