### Standorte und ihre Knoten: wie sie zurückkehren, austreten und ersetzt werden.

confirm-remove-node = Den Knoten { $node } endgültig entfernen? Er kann nie unter dieser Kennung zurückkehren.
confirm-replace-voter = Den Knoten { $node } endgültig entfernen, damit ein anderer an seiner Stelle stimmt?
about-update-site = den Standort { $site } ändern
about-add-node = dem Standort { $site } einen Knoten hinzufügen
about-update-node = den Knoten { $node } ändern
about-remove-node = den Knoten { $node } entfernen
about-replace-voter = den Knoten { $node } ersetzen
approve-blind = --yes ohne --code oder --hash würde jeder beliebigen Anfrage zustimmen
approve-blind-remedy = --code mit den Ziffern angeben, die der Betreiber des Standorts vorliest, oder --hash.
refuse-question = Die Anfrage des Standorts { $site } ablehnen? Das ist endgültig.
refuse-next = „verbund join“ zeigt die Ablehnung am Standort an. Damit er erneut anfragen kann: verbund invite { $site } --org { $organisation }
approve-several = mehrere Anfragen des Standorts { $site } warten auf Zustimmung
approve-several-remedy =
    Mit --hash eine auswählen:
    { "  " }{ $requests }
approve-short = ein Fingerabdruck braucht mindestens { $least } Ziffern
approve-mismatch = kein Schlüssel der Anfrage hat den Fingerabdruck { $fingerprint }
approve-mismatch-remedy = Nicht zustimmen. Den Betreiber des Standorts am Telefon fragen, was der Befehl dort angezeigt hat.
approve-no-address = keine (nimmt keine Verbindungen an)
approve-hash =
    Hash der Anfrage: { $hash }
    Alle diese Werte am Telefon mit denen vergleichen, die der Betreiber des Standorts sieht.
approve-question = Den Standort { $site } aufnehmen?
fingerprint-anchor = Vertrauensanker (Pin)
fingerprint-issuing = ausstellende CA
fingerprint-node = Knotenschlüssel
fingerprint-sealing = Versiegelungsschlüssel
node-other-federation = { $path } gehört zu einem anderen Verbund als der Kontext. Mit --context den richtigen Kontext wählen
node-other-keys = { $path } gibt es schon mit anderem Inhalt. Ein leeres Verzeichnis wählen
node-next = Weiter: „dataDir: { $directory }“ in die Konfiguration des Daemons schreiben und den Daemon starten: verbund serve --config { $file }
node-next-file = DATEI
status-leaving = der Standort { $site } verlässt den Verbund; seine Fachverfahren ziehen um
status-suspended = der Standort { $site } ist ausgesetzt. Grund und Ende zeigt: verbund get suspensions
status-silent = Knoten { $node } von { $site } antwortet nicht (zuletzt gesehen vor { $since }). Er holt von selbst auf, wenn er wieder läuft. Ist er endgültig verloren: verbund node replace { $node }
status-silent-away = Knoten { $node } von { $site } antwortet nicht (zuletzt gesehen vor { $since }). Er holt von selbst auf, wenn er wieder läuft
status-lost = der Standort { $site } ist ausgefallen (seit { $since }). Seinen Daemon starten, oder Strom und Netz dort wiederherstellen
status-returning-in = der Standort { $site } antwortet wieder. Er war seit { $since } ausgefallen und gilt in etwa { $seconds } s als zurückgekehrt
status-returning = der Standort { $site } antwortet wieder. Er war seit { $since } ausgefallen und gilt als zurückgekehrt, sobald seine Heartbeats lange genug lückenlos ankommen (verbund describe timings). Wiederholte Ausfälle verlängern diese Zeit
status-not-started = Knoten { $node } von { $site } ist aufgenommen, lief aber noch nie. Auf seiner Maschine starten: verbund serve
status-unheard = Knoten { $node } von { $site } hat nicht geantwortet, seit der Knoten läuft, der dies meldet. Ist er gestoppt, ihn auf seiner Maschine starten (verbund serve). Ist er endgültig verloren: verbund node replace { $node }
status-unheard-away = Knoten { $node } von { $site } hat nicht geantwortet, seit der Knoten läuft, der dies meldet. Ist er gestoppt, ihn auf seiner Maschine starten (verbund serve)
site-waiting = Warten auf Aufnahme:
site-waiting-next = „verbund describe site STANDORT“ zeigt die Fingerabdrücke einer Anfrage. „verbund approve site STANDORT“ stimmt ihr zu.
site-not-yet = Der Standort { $site } ist noch kein Mitglied. Er wartet auf seine Aufnahme:
approvals-value = { $have } von { $need }
status-no-node = der Standort { $site } hat keinen Knoten. Auf seiner Maschine einen neuen hinzufügen: verbund node add { $site } --data-dir NEUES-VERZEICHNIS --ca-dir SCHLÜSSELKOPIE --config DATEI. Kehrt der Standort nicht zurück, oder ist er unter anderem Namen zurück: verbund exclude site { $site } --reason TEXT
about-hand-over = { $workload } an { $organisation } übergeben
node-origin-lacks = { $directory } enthält nicht, was ein früherer Knoten des Standorts hinterlässt: { $missing }
node-origin-remedy = Mit --ca-dir das alte Datenverzeichnis angeben, oder ein Verzeichnis mit einer Sicherung von dessen keys/. Sind die Schlüssel verloren, tritt der Standort unter neuem Namen mit einer neuen Einladung bei (verbund invite NEUER-NAME --org ORGANISATION), und der alte Standort tritt aus (verbund leave site { $site }).
node-directory-taken = { $directory } gehört schon einem Knoten
node-directory-taken-remedy = Mit --data-dir ein neues Verzeichnis wählen. Das alte bleibt unverändert.
node-passphrase = falsche Passphrase für { $path }, einen Schlüssel des Standorts
node-passphrase-remedy = Mit --config DATEI die Konfiguration des Standorts angeben: Deren passphraseSource gilt für die Schlüssel des Standorts. --passphrase-source gilt hier nur für den eigenen Schlüssel.
node-root-stays = { $path } aufbewahren. Das ist die einzige Kopie der Wurzel des Standorts. Ohne sie kann er keine andere ausstellende CA bekommen.
node-without-address = Der Knoten { $node } hat keine Adresse und nimmt keine Verbindungen anderer Knoten an. Ist das nicht gewollt, seine Adressen eintragen: verbund update node { $node } --address HOST:PORT --address api=HOST:PORT
node-heard = Standort { $site }, zuletzt gesehen: { $heard }
node-heard-ago = vor { $age }
node-answers = der Knoten { $node } des Standorts { $site } ist nicht ausgefallen (zuletzt gesehen: { $heard })
node-answers-remedy = Um ihn trotzdem zu entfernen, --accept running-node angeben. Er kann nie unter dieser Kennung zurückkehren.
node-silent-briefly = Knoten { $node } des Standorts { $site } antwortet erst seit Kurzem nicht mehr (zuletzt gesehen: { $heard })
node-silent-briefly-remedy = Denselben Befehl in { $seconds } s wiederholen, falls der Knoten bis dahin nicht zurück ist.
confirm-replace-voter-of = Den Knoten { $node } des Standorts { $site } (zuletzt gesehen: { $heard }) endgültig entfernen, damit ein anderer an seiner Stelle stimmt?
column-node-key = Knotenschlüssel
site-admitted-next = Weiter: Der Betreiber startet dort den Daemon mit dem Befehl, den „verbund join“ anzeigt. „verbund status“ zeigt, wann { $site } teilnimmt.
status-starting-in = der Standort { $site } wurde gerade zum ersten Mal gestartet. Er nimmt in etwa { $seconds } s voll teil
status-starting = der Standort { $site } wurde gerade zum ersten Mal gestartet. Er nimmt voll teil, sobald seine Heartbeats lange genug lückenlos ankommen (verbund describe timings)
status-silent-clock = Knoten { $node } von { $site } antwortet nicht, weil seine Uhr von der des Knotens abweicht, der dies meldet. Was zu tun ist, zeigt die Warnung clocks-differ
status-silent-ca = Knoten { $node } von { $site } antwortet nicht, weil eine CA von { $site } abgelaufen ist. Was zu tun ist, zeigt die Warnung site-ca-ended
leave-site = der Standort { $site }
leave-org = die Organisation { $organisation }
about-leave = der Austritt ({ $who })
leave-what = Endgültiger Austritt aus dem Verbund: { $who }. Standorte: { $sites }. Für eine Rückkehr sind eine Einladung, ein anderer Name und neue Schlüssel nötig.
leave-moves = Zuerst ziehen diese Fachverfahren von dort um: { $workloads }. Volumes, die Verbund nicht kopiert, bleiben zurück.
leave-offerings = Diese Katalogeinträge werden entfernt: { $offerings }.
leave-workloads = die Organisation betreibt noch Fachverfahren im Verbund: { $workloads }
leave-workloads-remedy = Die Fachverfahren zuerst löschen (verbund delete workload NAME) oder von einer anderen Organisation anlegen lassen.
leave-question = Den Austritt beginnen: { $who }?
leave-waits-copies = Warten, bis diese Fachverfahren umgezogen sind: { $workloads }. Findet eines keinen anderen Cluster, zeigt „verbund why NAME“ den Grund.
leave-hidden-copies = Dieser Schlüssel sieht die Fachverfahren anderer Organisationen nicht und kann darum nicht auf sie warten. Wird der letzte Schritt abgelehnt, den Befehl später wiederholen, oder vorher die Rolle auditor annehmen.
leave-waits-votes = Warten, bis andere Knoten anstelle von { $nodes } stimmen.
leave-later = Neue Fachverfahren kommen nicht mehr dorthin, und die übrigen ziehen weiter um. Zum Fortsetzen: { $command }
leave-exported = { $file } enthält, was der Verbund darüber gespeichert hatte ({ $count } Ressourcen). Das signierte Prüfprotokoll exportiert: verbund audit export
leave-next = Die Schlüssel gelten nicht mehr. Die Daemons anhalten, und die Schlüssel vernichten, sobald kein Eintrag des Prüfprotokolls sie mehr braucht. Geheimnisse, die dort zu öffnen waren, müssen ihre Eigentümer erneuern (verbund get secrets --to-rotate).
leave-silent = Der letzte Schritt ist gesendet, aber der Verbund antwortet seither nicht. Höchstwahrscheinlich ist dieser Standort schon ausgetreten. Zum Prüfen an einem anderen Standort „{ $command }“ ausführen.
approve-ask = Die sechzehn Ziffern eingeben, die der Betreiber von { $site } am Telefon vorliest:
approve-ask-remedy = Die Ziffern mit --code "1234 5678 9012 3456" angeben.

page-sites = Standorte
page-where = Standorte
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
page-exclude-this = Diesen Standort ausschließen
page-findings = Befunde
page-site-former = Dieser Standort ist kein Mitglied mehr ({ $standing }). Diese Seite zeigt den letzten bekannten Stand
page-says-itself = Gemeldet von { $site } selbst, vor { $age }.
page-ago = vor { $age }
page-lines = Verbindungen zu anderen Knoten
page-no-lines = Es gibt keine anderen Knoten.
page-delay = Verzögerung
page-no-findings = Es gibt keine Befunde über diesen Standort.
page-windows = Wartungsfenster
page-site-clusters-down = { $count ->
    [one] antwortet, aber ein Cluster ist nicht bereit
   *[other] antwortet, aber { $count } Cluster sind nicht bereit
}
page-site-maintenance = { $count ->
    [one] ein Cluster ist in Wartung
   *[other] { $count } Cluster sind in Wartung
}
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
