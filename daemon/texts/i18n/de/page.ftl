# Die Seite, die „verbund ui“ zeigt.
ui-no-port = Port { $port } auf diesem Rechner lässt sich nicht öffnen: { $reason }. Mit --port einen anderen wählen
ui-open = Die Adresse gilt einmal, für einen Browser. Enter gibt eine neue, Strg-C beendet die Seite. Von einem anderen Rechner aus dort „ssh -L { $port }:127.0.0.1:{ $port } DIESER-RECHNER“ ausführen und dieselbe Adresse öffnen.

page-skip = Zum Inhalt
page-table = Tabelle: { $caption }
page-ways = Bereiche
page-waits = warten
page-optional = (optional)
page-no-contact = Keine Verbindung zu { $site } seit { $since }. Diese Seite zeigt den Stand von damals.
page-source = Stand von { $site }, { $at }
page-no-source = Noch hat kein Standort geantwortet.
page-asking = Warten auf die Antwort eines Standorts
page-failed = Die Aktion ist fehlgeschlagen
page-gone = Das gibt es nicht mehr.
page-gone-remedy = Gehen Sie zurück und laden Sie die Seite neu.
page-tick = Kreuzen Sie zum Bestätigen das Kästchen an.
page-nothing = Seite nicht gefunden
page-nothing-text = Unter { $path } gibt es nichts. Vielleicht wurde es gelöscht, oder die Adresse ist unvollständig.
page-closed = Dieser Browser hat keinen Zugang
page-closed-text = Die Adresse, die „verbund ui“ ausgibt, gilt nur einmal. Drücken Sie im Terminal Enter und öffnen Sie die neue Adresse hier.
page-form-large = Das Formular ist zu groß. Erlaubt sind { $most }.
page-none = Keine.
page-more = { $count } weitere
page-more-about = Mehr
page-what = Beschreibung
page-state = Stand
page-then = Ergebnis
page-whom = Betroffene Fachverfahren
page-number = Anzahl
page-facts = Angaben
page-details = Wortlaut
page-as-document = Als Dokument (YAML)
page-search = Suchtext
page-find = Suchen
page-count = { $count ->
    [one] Ein Eintrag
   *[other] { $count } Einträge
}
page-nothing-found = Nichts gefunden.
page-before = Vorige
page-behind = Nächste

page-overview = Übersicht
page-workloads = Fachverfahren
page-sites = Standorte
page-exclusion = Ausschluss
page-resources = Alle Objekte
page-accessibility = Barrierefreiheit
page-accessibility-text = Diese Seite soll für alle benutzbar sein: allein mit der Tastatur, mit einem Screenreader, bei 400 % Vergrößerung und auf dem Telefon. Maßstab sind die WCAG 2.2, Stufe AA.
page-accessibility-known = Bekannte Lücken: Namen und Texte, die andere eingegeben haben, stehen in deren Sprache und sind nicht so ausgezeichnet. Die Karte zeigt nichts, was nicht auch in der Tabelle daneben steht.
page-accessibility-report = Melden Sie eine Barriere der Stelle, die Ihnen Verbund bereitstellt. Die Befehlszeile kann alles, was diese Seite kann (verbund --help).

page-waiting = Zu erledigen
page-nothing-waits = Nichts wartet auf Sie.
page-where = Standorte
page-active-there = Aktive Fachverfahren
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
page-ended = abgelaufen ({ $at })
page-ends-evidence = Nachweis für { $subject }
page-ends-exception = Ausnahme für { $workload }
page-ends-anchor = Vertrauensanker des Standorts
page-ends-coordinator = Schlüssel, der lange nicht verwendet wurde
page-coordinator = Koordinator { $number }

page-site = Standort { $site }
page-site-answers = antwortet
page-site-silent = ein Knoten antwortet nicht
page-site-lost = ausgefallen seit { $since }
page-site-no-node = kein Knoten
page-site-not-started = noch nie gestartet
page-site-says = Probleme, die der Standort meldet
page-site-says-nothing = Diese Seite hat keinen Status vom Standort selbst. Sie zeigt, was andere Standorte über ihn wissen.
page-clock = Uhr
page-clock-good = stimmt mit diesem Rechner überein
page-nodes = Knoten
page-clusters = Cluster
page-cluster = Cluster { $cluster }
page-cluster-ready = bereit, gemessen vor { $age }
page-no-clusters = Es sind keine Cluster registriert. Hinzufügen lassen sie sich auf der Seite des Standorts oder mit „verbund cluster add“.
page-runs-here = Fachverfahren auf diesem Cluster
page-exclude-this = Diesen Standort ausschließen

page-no-workloads = Es gibt noch keine Fachverfahren.
page-runs = Kopien
page-why = Platzierung
page-every-rule = Alle Regeln sind erfüllt.
page-does-not-fit = passt nicht
page-history = Verlauf
page-no-history = Bisher ist nichts geschehen.
page-change = Change: { $what }
page-change-open = offen
page-change-closed = geschlossen
page-incident = Störung auf { $cluster }: { $what }
page-incident-open = offen
page-incident-over = behoben
page-awaits = Dieses Fachverfahren wartet auf eine Entscheidung: { $reason }
page-decide = Vorschau zeigen und entscheiden
page-move = Umzüge
page-move-text = Zuerst sehen Sie, was geschehen würde und was verloren gehen kann. Nichts geschieht, bevor Sie es auf der nächsten Seite bestätigen.
page-move-title = { $workload }: { $what }
page-failover = Auf den Standby umschalten
page-relocate = Verlegen
page-failback = Zurückverlegen
page-drill = Ausfall üben
page-to = Ziel-Cluster
page-where-it-fits = der Standby, sonst der beste Cluster
page-look = Vorschau zeigen
page-would-happen = Vorschau
page-accept-loss = Den Verlust dessen hinnehmen, was die alte Kopie seit der letzten Replikation geschrieben hat. Sie läuft womöglich noch ({ $clusters }).
page-start-empty = Hinnehmen, dass { $workload } dort mit leeren Volumes startet.
page-not-agreed = { $workload } würde mit leeren Volumes starten, und Sie haben dem nicht zugestimmt.
page-emergency = Warum es nicht warten kann
page-emergency-hint = Der Notfall-Change und das Prüfprotokoll zeigen diesen Grund.

page-admission = Aufnahme von { $site }
page-admitted = { $site } ist aufgenommen.
page-refused = { $site } wurde abgelehnt: { $reason }
page-approvals = { $have } von { $need } Zustimmungen
page-who = Aufnahmeantrag
page-approve = Zustimmen
page-refuse = Ablehnen
page-refuse-hint = Der Standort sieht diesen Grund.
page-invited-by = Eingeladen von
page-agreed = Zugestimmt haben
page-call = Rufen Sie den Betreiber des Standorts unter einer Nummer an, die nicht von ihm selbst kommt. Lassen Sie sich die sechzehn Ziffern vorlesen, die „verbund join“ dort zeigt.
page-read-out = Ziffern, die der Betreiber vorliest
page-read-out-hint = Sechzehn Ziffern, mit oder ohne Leerzeichen.
page-keys = Schlüssel
page-show-keys = Fingerabdrücke zeigen
page-heard = Kontakt zum Knoten
page-exception = Ausnahme { $name }

page-exclusion-text = Ein Ausschluss wirkt sofort an jedem Standort, auch ohne Quorum. Mehrere Koordinatoren müssen ihn unterschreiben. Er ist endgültig: Um zurückzukehren, muss ein Mitglied neu aufgenommen werden.
page-exclude-begin = Neuer Ausschluss
page-choose = Bitte wählen
page-exclude-whom = Mitglied, das ausgeschlossen wird
page-exclude-reason-hint = Jeder Standort und das Prüfprotokoll zeigen diesen Grund.
page-the-site = Nur den Standort { $site }; seine Organisation bleibt Mitglied
page-the-organisation = Die Organisation { $organisation }, mit ihren Benutzern und allen Standorten
page-show-impact = Folgen zeigen
page-whom-missing = Wählen Sie das Mitglied, das ausgeschlossen wird.
page-reason-missing = Geben Sie einen Grund für den Ausschluss an.
page-exclude-second = Ausschluss aus einer Datei
page-exclude-second-text = Ausschlüsse, die auf Ihre Unterschrift warten, stehen in der Übersicht. Als Datei bekommen Sie einen nur, wenn es kein Quorum gibt oder wenn er nicht ins Log sollte. Öffnen Sie die Datei hier, um die Folgen zu sehen, bevor Sie unterschreiben.
page-directive-file = Datei mit der Anordnung
page-directives = Bisherige Anordnungen
page-what-is-signed = Inhalt der Anordnung
page-impact = Folgen
page-no-workload-there = Es sind keine Fachverfahren betroffen.
page-accept-quorum-loss = Das Mitglied ausschließen, obwohl damit das Quorum verloren geht und nichts geändert werden kann, bis es zurück ist.
page-go-on = Fortfahren
page-next = Nächste Schritte
page-signatures = { $have } von { $need } Unterschriften
page-sign = Unterschreiben
page-save-file = Datei speichern
page-report = Bericht speichern
page-report-text = Eine Seite zum Drucken für die Akten: Grund, Unterschriften, Folgen, Quittungen, was seither getan wurde und was offen ist.
page-save-file-text = Die Datei ist nicht geheim. Ohne genügend Unterschriften bewirkt sie nichts.
page-exclude-now = Jetzt ausschließen
page-exclude-now-text = Genügend Koordinatoren haben unterschrieben. Damit reichen Sie die Anordnung bei allen Standorten ein.
page-in-force-since = In Kraft seit { $at }
page-receipts = Quittungen
page-to-do = Noch zu tun
page-secrets = Geheimnisse
page-findings = Befunde

page-record = Prüfprotokoll
page-from = Von
page-until = Bis
page-member = Organisation oder Standort
page-machines = Auch Einträge von Daemons und Agenten
page-period-hint = Geben Sie Zeiten an wie 2026-12-15 oder 2026-12-15 14:30. Ein leeres Feld schränkt die Suche nicht ein.
page-vouched = Geprüft bis Index { $ends }, signiert von { $sites }
page-save-sheet = Als Tabelle speichern
page-apply = Neue oder geänderte Ressourcen
page-apply-text = Ein Dokument beschreibt Ressourcen. Zuerst sehen Sie, was sich ändern würde. Angewendet wird es erst, wenn Sie es auf der nächsten Seite bestätigen.
page-document = Dokument
page-document-hint = YAML oder JSON, mit einem oder mehreren Dokumenten.
page-or-file = Stattdessen eine Datei mit dem Dokument
page-apply-now = Anwenden
page-applied = Ergebnis
page-change-this = Bearbeiten
page-new-workload = Fachverfahren anlegen
page-start-empty-all = Hinnehmen, dass Fachverfahren, die dadurch umziehen, mit leeren Volumes starten.
page-no-files = Das Feld „{ $field }“ nennt Dateien, die die Seite nicht hat.
page-no-files-remedy = Laden Sie die Manifeste oder das Chart unter „Fachverfahren anlegen“ hoch, oder verwenden Sie „verbund apply -f DATEI“.

page-coordinators = Koordinatoren
page-prove = Gültigkeit meines Schlüssels verlängern
page-prove-text = Ein Koordinatorenschlüssel, mit dem ein Jahr lang nichts unterschrieben wird, entscheidet nicht mehr mit.
page-review = Ergebnis der Prüfung
page-review-hint = Es steht im Prüfprotokoll.
page-close-change = Change schließen
page-output = Logs
page-output-of = { $workload }: Logs und Ereignisse
page-events = Ereignisse
page-no-output = Es gibt noch keine Log-Zeilen.
page-not-everybody = Manche Kopien haben nicht geantwortet
page-it-has-stopped = Bestätigen, dass die Kopie auf { $cluster } gestoppt ist
page-not-vouched = Sie haben nicht bestätigt, dass die alte Kopie gestoppt ist.

page-secrets-of = Geheimnisse von { $workload }
page-set-secret = Neues Geheimnis oder neue Werte
page-secret-name-hint = Ein neuer Name legt ein Geheimnis an. Ein vorhandenes bekommt die neuen Werte.
page-secret-values = Werte
page-secret-values-hint = Eine Zeile je Wert: SCHLÜSSEL=WERT. Die Werte werden auf diesem Rechner versiegelt und nie wieder gezeigt.
page-seal = Versiegeln

page-switch-on = Format { $format } vorschlagen

kind-federations = Verbund
kind-organisations = Organisationen
kind-sites = Standorte
kind-nodes = Knoten
kind-users = Benutzer
kind-role-bindings = Rollen
kind-keys = Schlüssel
kind-invitations = Einladungen
kind-admissions = Aufnahmen
kind-proposals = Vorschläge
kind-policies = Richtlinien
kind-catalogue = Katalog
kind-clusters = Cluster
kind-workloads = Fachverfahren
kind-placements = Platzierungen
kind-evidence = Nachweise
kind-leases = Leases
kind-presences = Anwesenheit der Standorte
kind-verdicts = Feststellungen
kind-changes = Changes
kind-incidents = Störungen
kind-exceptions = Ausnahmen
kind-consents = Einwilligungen
kind-licence-vetoes = Lizenzverweigerungen
kind-timings = Zeiten
kind-directives = Anordnungen
kind-secrets = Geheimnisse
kind-crypto-profiles = Kryptoprofile
kind-crypto-abilities = Kryptoverfahren, die Knoten unterstützen
kind-appointments = Berufungen von Koordinatoren
kind-findings = Befunde
kind-contacts = Kontakte
page-loss-writes = { $active ->
    [0] bis der Standort zurück ist, sind keine Änderungen möglich
   *[other] seine Fachverfahren stehen, und bis der Standort zurück ist, sind keine Änderungen möglich
}
page-site-former = Dieser Standort ist kein Mitglied mehr ({ $standing }). Diese Seite zeigt den letzten bekannten Stand
page-back = Zurück zum Formular
page-relocate-none = Kein anderer Cluster passt. Die Gründe stehen auf der Seite des Fachverfahrens unter „Platzierung“.
page-signed-what = Inhalt der Anordnung
