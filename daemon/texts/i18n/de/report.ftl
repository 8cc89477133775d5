### Der Bericht über einen Ausschluss.

report-title = Ausschluss von { $who }
report-subtitle = Verbund { $federation }, Anordnung { $number }. Stand des Prüfprotokolls: { $time }
report-written = Der Bericht steht in { $file }. { $open ->
    [0] Offen ist nichts mehr.
    [one] Ein Punkt ist noch offen.
   *[other] { $open } Punkte sind noch offen.
}
report-advice = Den Bericht für die Akte schreiben: { $command }
report-none = das Prüfprotokoll enthält keinen Ausschluss { $directive }
report-not-yet = das Prüfprotokoll enthält die Anordnung { $directive } noch nicht, oder noch keine Mehrheit der Standorte hat den Eintrag bestätigt
report-not-yet-remedy = Gleich noch einmal versuchen. Fehlt das Quorum, warten, bis es zurück ist. Die Anordnung ist trotzdem in Kraft.
report-recovery = die Anordnung { $directive } ist kein Ausschluss. Einen Bericht gibt es nur über Ausschlüsse
report-entry = [Eintrag { $index }]
report-what = Anordnung
report-reason = Grund
report-signed-by = Unterschrieben von
report-threshold = { $need } von { $all } Koordinatoren mussten unterschreiben.
report-issued = Vorbereitet
report-enforced = Durchgesetzt
report-between = zuerst { $first }, zuletzt { $last }
report-recorded = Im Log
report-signature-time = Unterschriften enthalten keine Zeit. Sie lagen alle vor, bevor der erste Standort die Anordnung durchsetzte.
report-open = Was noch offen ist
report-nothing-open = Nichts. Alle Standorte haben geantwortet, und die Nacharbeit ist erledigt.
report-awaited = Die Quittung von { $site } (Knoten { $node }) fehlt noch.
report-course = Verlauf
report-when = Wann
report-happened = Was geschah
report-was-issued = Die Anordnung wurde vorbereitet.
report-was-recorded = Die Anordnung wurde im Log verzeichnet.
report-was-enforced = { $site } hat die Anordnung durchgesetzt und { $lines ->
    [0] hatte keine Verbindung zu trennen.
    [one] eine Verbindung getrennt.
   *[other] { $lines } Verbindungen getrennt.
}
report-consequences = Folgen
report-computed = Berechnet aus dem Zustand unmittelbar vor Eintrag { $entry }. Wer den Export nachspielt, erhält dasselbe Ergebnis.
report-no-workloads = Am ausgeschlossenen Standort lief kein Fachverfahren.
report-workload = Fachverfahren
report-from = Lief auf
report-to = Verlegt nach
report-now = Läuft jetzt auf
report-deleted = gelöscht
report-protection = Was die Daten vor der alten Kopie schützt
report-quorum = Quorum
report-organisations = Organisationen
report-sites = Standorte
report-nodes = Knoten
report-keys = Schlüssel
report-users = Benutzer, die einen Schlüssel verloren
report-offerings = Entfernte Katalogeinträge
report-secrets = Geheimnisse, die die Ausgeschlossenen öffnen konnten
report-findings = Befunde über andere, die die Ausgeschlossenen kennen
report-orphaned = Fachverfahren ohne Eigentümer
report-receipts = Quittungen der Standorte
report-receipts-about = Die Zeiten stammen von der Uhr des jeweiligen Knotens. Nach „Durchgesetzt“ konnte dort nichts Ausgeschlossenes mehr lesen, schreiben oder sich verbinden.
report-no-receipts = Dieser Bericht entstand aus einem Export, ohne einen Standort zu fragen. Die Quittungen liegen bei den Standorten, nicht im Prüfprotokoll.
report-site = Standort
report-heard = Empfangen
report-done = Durchgesetzt
report-took = Dauer
report-lines = Getrennte Verbindungen
report-signature = Signatur
report-signature-holds = gültig
report-signature-wrong = UNGÜLTIG
report-afterwards = Nacharbeit
report-nothing-to-do = Der Ausschluss hat keine Nacharbeit hinterlassen.
report-task = Aufgabe
report-by = Erledigt durch
report-is-open = offen
report-pseudonyms = Dieser Bericht nennt Personen mit ihrer Kennung. Wer sie sind, weiß ihre Organisation.
report-checking = So lässt sich das prüfen
report-checking-how = Jede Angabe mit einer Eintragsnummer steht im Prüfprotokoll. { $signed } von { $all } Standorten haben das Ende des Logs mit ihrer Unterschrift bestätigt: { $sites }. Mit einem Export lässt sich das ohne Netz prüfen und dieser Bericht neu erzeugen:
report-federation = Kennung des Verbunds
report-directive = Hash der Anordnung
report-head = Kettenhash nach Eintrag { $index }
