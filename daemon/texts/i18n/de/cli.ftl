### Meldungen, Fehler und Überschriften der Befehlszeile.

error-prefix = Fehler
warning-prefix = Warnung
cli-not-a-time = { $got } ist keine Dauer. Beispiele: 90s, 15m, 24h, 7d
cli-not-an-end = { $got } ist weder eine Dauer noch ein Datum. Beispiele: 24h, 90d, 2027-03-31
cli-not-an-entry = { $got } ist weder ein Index noch eine Zeit. Beispiele: 1234, 2026-12-15, „2026-12-15 03:10“
column-resource = Ressource
column-name = Name
column-schema = Schema
column-version = Version
column-changed = Geändert
column-id = Kennung
column-generation = Generation
column-threshold = Nötige Zustimmungen
column-display-name = Bezeichnung
column-roles = Rollen
column-parent = Übergeordnet
column-standing = Status
column-organisation = Organisation
column-land = Land
column-location = Lage
column-site = Standort
column-addresses = Adressen
column-user = Benutzer
column-role = Rolle
column-sites = Standorte
column-owner = Inhaber
column-revoked = Gesperrt
column-expires = Gültig bis
column-used = Verwendet
column-approvals = Zustimmungen
column-admitted = Aufgenommen
column-refused = Abgelehnt
column-action = Maßnahme
column-done = Erledigt
paths-no-home = Home-Verzeichnis nicht gefunden: HOME ist nicht gesetzt
paths-no-home-remedy = HOME oder { $variable } auf einen absoluten Pfad setzen.
file-unreadable = { $path } ließ sich nicht lesen: { $reason }
file-encoding = der Text ist nicht in UTF-8. Als UTF-8 speichern
yaml-form = Zeile { $line }: { $reason }
yaml-twice = Zeile { $line }: der Schlüssel { $key } ist doppelt
yaml-key = Zeile { $line }: eine Liste oder ein Objekt kann kein Schlüssel sein
yaml-no-key = ein Schlüssel fehlt
yaml-infinite = { $found } ist in JSON keine Zahl. In Anführungszeichen setzen
yaml-binary = Zeile { $line }: der Wert von !!binary ist kein Text in Base64
yaml-alias = Zeile { $line }: der Alias steht in dem Wert, auf den er verweist
yaml-merge = Zeile { $line }: „<<“ kann nur Objekte zusammenführen
yaml-deep = Zeile { $line }: mehr als { $most } Ebenen verschachtelt
yaml-large = der Text hat mehr als { $most } Werte, einschließlich derer, die Aliase wiederholen
yaml-documents = der Text hat mehr als { $most } Dokumente
words-yaml-tab = YAML erlaubt keine Tabulatoren zum Einrücken. Leerzeichen verwenden
words-yaml-quote = ein Anführungszeichen ist nicht geschlossen, oder hinter dem schließenden steht noch Text. Anführungszeichen prüfen
words-yaml-bracket = eine Klammer oder ein Komma fehlt oder ist zu viel. { "{ }" } und [ ] prüfen
words-yaml-escape = ein Backslash hat in doppelten Anführungszeichen eine besondere Bedeutung. Einfache Anführungszeichen verwenden
words-yaml-character = Text, der mit diesem Zeichen beginnt, muss in Anführungszeichen stehen
words-yaml-colon = „: “ ist hier nicht erlaubt. Text mit „: “ in Anführungszeichen setzen, die Einrückung berichtigen oder in der Zeile darüber das Leerzeichen hinter „:“ ergänzen
words-yaml-twice = { $key } steht doppelt da. Beide Abschnitte zu einem zusammenfassen
words-yaml-indentation = die Einrückung passt nicht zu den anderen Zeilen dieses Blocks, oder ein „:“ fehlt
document-quotes = {" "}(in Anführungszeichen setzen)
file-form = { $path } hat ein falsches Format: { $reason }
context-key-form = { $got } bezeichnet keinen Schlüssel. file:/absoluter/Pfad oder eine pkcs11:-URI angeben
context-key-relative = { $got } ist ein relativer Pfad, aber ein Kontext gilt in jedem Verzeichnis. Den absoluten Pfad angeben
context-key-pkcs11 = ungültige Angabe eines Schlüssels im Token: { $reason }
context-file = die Kontexte in { $path } ließen sich nicht lesen oder schreiben: { $reason }
context-form = die Kontexte in { $path } haben ein falsches Format: { $reason }. Die Datei berichtigen, oder sie verschieben und die Kontexte neu anlegen
context-unknown = es gibt keinen Kontext { $name } (bekannte Kontexte: { $known })
context-none = kein Kontext ist ausgewählt. „verbund found“ und „verbund join“ legen einen an. Für einen Verbund, den es schon gibt: verbund context add. Zwischen vorhandenen wählen: verbund context use, oder --context
context-exists = den Kontext { $name } gibt es schon. Einen anderen Namen wählen, oder ihn mit --replace ersetzen
context-name = { $name } ist kein gültiger Name für einen Kontext. Erlaubt sind bis zu 63 Buchstaben, Ziffern, - _ .
client-no-key = dieser Befehl braucht einen Schlüssel, aber der Kontext { $context } hat keinen
client-no-key-remedy = Einen Schlüssel ergänzen: verbund context add { $context } --replace --key file:/Pfad …
client-key-at = des Schlüssels { $path }
client-odd-answer = die Antwort lässt sich nicht auswerten: { $reason }
client-large-answer = die Antwort ist länger, als diese Version von verbund annimmt
client-odd-remedy = „verbund --version“ hier und auf der Maschine des Daemons ausführen und die Versionen vergleichen.
client-unreachable-remedy = Mit „verbund context show“ die Adressen prüfen, und ob dort ein Daemon läuft. Ist der Standort ausgefallen, einen anderen fragen: verbund context add NAME --replace --other STANDORT=HOST:PORT
client-no-quorum = die Mehrheit der stimmberechtigten Knoten ist nicht erreichbar
client-no-quorum-remedy = „verbund status“ zeigt, welche Knoten fehlen. Mit --stale zeigen Befehle, die nur lesen, den Stand dieses Standorts und dessen Alter. Änderungen und aktuelle Daten brauchen die Mehrheit.
client-role-remedy = „verbund get organisations“ zeigt die eigenen Rollen der Organisation. Sie bestimmen, welche Rollen sie vergeben darf. Ein Koordinator ergänzt eine: verbund update org NAME --add-role ROLLE
client-clocks-remedy = „date“ auf dieser Maschine und am Standort ausführen, um zu sehen, welche Uhr falsch geht. Diese Uhr von einem Zeitdienst (NTP) stellen lassen. Wenige Sekunden später funktionieren Befehle wieder.
client-clock-remedy = Die Uhr dieser Maschine von einem Zeitdienst (NTP) stellen lassen. Dann den Befehl wiederholen.
client-deadline = keine Antwort innerhalb von { $seconds } s
client-interrupted = abgebrochen
client-login = kein Benutzerzertifikat erhalten
client-no-chain = der Standort hat eine leere Zertifikatskette gesendet. Das Log seines Daemons prüfen
client-reading = { $what } lässt sich nicht lesen
client-reading-status = der Status lässt sich nicht lesen
client-stale = Veraltet: Das ist der Stand des Standorts von vor { $age }, bei Index { $index }.
client-stale-unknown = Veraltet: Das ist der Stand des Standorts bei Index { $index }. Sein Alter ist unbekannt.
client-session = eine Sitzung für signierte Änderungen lässt sich nicht öffnen
client-session-remedy = XDG_STATE_HOME auf ein beschreibbares Verzeichnis setzen. Jede Änderung speichert dort ihre Sitzung.
client-session-contended = eine Sitzung lässt sich nicht öffnen: andere Maschinen mit demselben Schlüssel waren fünfmal schneller. Erneut versuchen
client-unknown = { $about }: der Ausgang ist unbekannt ({ $reason })
client-unknown-remedy = Den Ausgang feststellen und die Änderung abschließen: verbund retry { $path }
client-watching = Änderungen lassen sich nicht verfolgen
client-watch-again = Die Verbindung ist abgebrochen ({ $reason }). Es geht an derselben Stelle weiter.
client-stream-ended = der Server hat den Datenstrom geschlossen
hint-site = { $count ->
    [0] { $name } ist ein Standort und hat noch keinen Cluster.
    [one] { $name } ist ein Standort; sein Cluster heißt { $clusters }.
   *[other] { $name } ist ein Standort; seine Cluster heißen { $clusters }.
}
hint-cluster = { $name } ist ein Cluster des Standorts { $site }.
hint-contexts = { $count ->
    [one] Vielleicht darf es der Schlüssel Ihres Kontexts { $first }: --context { $first }
   *[other] Vielleicht darf es der Schlüssel eines Ihrer anderen Kontexte: { $contexts } (--context NAME)
}
file-unwritable = { $path } ließ sich nicht schreiben: { $reason }
confirm-choice = { "[ja/nein]" }
confirm-yes = ja
confirm-refused = nicht bestätigt; es wurde nichts geändert
confirm-nobody = dieser Befehl verlangt eine Bestätigung, aber die Standardeingabe ist kein Terminal
confirm-nobody-remedy = Zum Bestätigen --yes angeben.
confirm-delete = { $what } löschen?
confirm-revoke-key = Den Schlüssel { $id } sperren? Das lässt sich nicht rückgängig machen.
confirm-remove-node = Den Knoten { $node } endgültig entfernen? Er kann nie unter dieser Kennung zurückkehren.
confirm-replace-voter = Den Knoten { $node } endgültig entfernen, damit ein anderer an seiner Stelle stimmt?
confirm-approve = Zustimmen?
confirm-coordinators = { $n } Koordinatoren vorschlagen, von denen { $m } zustimmen müssen?
done-changed = { $about }: erledigt (Version { $version }).
done-unchanged = { $about }: nichts zu ändern (Version { $version }).
user-key = Kennung des Schlüssels: { $id }
done-session = Die Sitzung ist offen bis { $until }.
done-admitted = { $about }: aufgenommen als Knoten { $node }.
done-waiting = { $about }: { $have } von { $need } Zustimmungen. Ein weiterer Koordinator stimmt zu mit: { $command }
about-approve = { $hash } zustimmen
about-approve-site = dem Standort { $site } zustimmen
about-update-site = den Standort { $site } ändern
about-refuse-site = den Standort { $site } ablehnen
about-invite = den Standort { $site } einladen
about-revoke-invitation = die Einladung { $id } widerrufen
about-create-org = die Organisation { $name } anlegen
about-resume-org = die Aussetzung der Organisation { $name } beenden
about-create-user = den Benutzer { $name } anlegen
about-delete-user = den Benutzer { $name } löschen
about-add-key = einen Schlüssel von { $name } registrieren
about-revoke-key = den Schlüssel { $id } sperren
about-bind-role = { $name } eine Rolle geben
about-unbind-role = { $name } eine Rolle entziehen
about-add-node = dem Standort { $site } einen Knoten hinzufügen
about-update-node = den Knoten { $node } ändern
about-remove-node = den Knoten { $node } entfernen
about-replace-voter = den Knoten { $node } ersetzen
about-set-policy = die Richtlinie { $name } vorschlagen
about-delete-policy = vorschlagen, die Richtlinie { $name } zu löschen
about-coordinators = neue Koordinatoren vorschlagen
about-delete = { $what } löschen
apply-created = angelegt
apply-updated = geändert
apply-unchanged = unverändert
apply-waiting = wartet auf Zustimmungen
apply-failed = fehlgeschlagen
apply-partly = { $name }: Vor dem Fehler wurde nur ein Teil des Dokuments gespeichert. Die Ressource neu lesen, dann den Rest anwenden.
apply-nothing = die Datei enthält kein Dokument
apply-empty-folder = das Verzeichnis { $folder } enthält kein Dokument. Gelesen werden nur Dateien mit den Endungen { $ends }
apply-twice = Dokument { $number } ({ $name }) ist doppelt
apply-wrong = Dokument { $number } ({ $name }): { $reason }
apply-wrong-remedy = Die Dokumente berichtigen und den Befehl wiederholen. Es wurde nichts gesendet.
apply-kubernetes = das ist ein Kubernetes-Manifest ({ $kind }). Ein Dokument mit kind: Workload schreiben und die Datei dort unter manifestFiles eintragen
apply-version = apiVersion ist { $got }, muss aber { $wanted } sein
apply-no-organisation = spec.organisation fehlt. Im Dokument ergänzen oder --org angeben
apply-use = „apply“ kann diese Art nicht anlegen. Stattdessen: { $command }
apply-never = { $kind } legt nur der Verbund selbst an
apply-fixed = { $name }: { $field } lässt sich nicht ändern. Der Wert ist { $found }, im Dokument steht aber { $given }
apply-fixed-remedy = Den vorhandenen Wert angeben oder das Feld weglassen. Es wurde nichts gesendet. Um Name oder Rollen einer Organisation zu ändern: verbund update org
approve-blind = --yes ohne --code oder --hash würde jeder beliebigen Anfrage zustimmen
approve-again = Sie haben schon zugestimmt. Jetzt muss noch jemand anders zustimmen.
approve-blind-remedy = --code mit den Ziffern angeben, die der Betreiber des Standorts vorliest, oder --hash.
approve-none = keine Anfrage des Standorts { $site } wartet auf Zustimmung
approve-none-remedy = „verbund get admissions“ zeigt alle Anfragen. Ein Standort sendet seine mit „verbund join“.
approve-refused = der Koordinator mit dem Schlüssel { $key } hat diese Anfrage endgültig abgelehnt: { $reason }
approve-refused-remedy = Den Standort neu einladen: verbund invite { $site } --org ORGANISATION
refuse-question = Die Anfrage des Standorts { $site } ablehnen? Das ist endgültig.
refuse-next = „verbund join“ zeigt die Ablehnung am Standort an. Damit er erneut anfragen kann: verbund invite { $site } --org { $organisation }
approve-several = mehrere Anfragen des Standorts { $site } warten auf Zustimmung
approve-several-remedy =
    Mit --hash eine auswählen:
    { "  " }{ $requests }
approve-short = ein Fingerabdruck braucht mindestens { $least } Ziffern
approve-mismatch = kein Schlüssel der Anfrage hat den Fingerabdruck { $fingerprint }
approve-mismatch-remedy = Nicht zustimmen. Den Betreiber des Standorts am Telefon fragen, was „verbund join“ angezeigt hat.
approve-no-address = keine (nimmt keine Verbindungen an)
approve-hash =
    Hash der Anfrage: { $hash }
    Alle diese Werte am Telefon mit denen vergleichen, die der Betreiber des Standorts sieht.
approve-question = Den Standort { $site } aufnehmen?
fingerprint-anchor = Vertrauensanker (Pin)
fingerprint-issuing = ausstellende CA
fingerprint-node = Knotenschlüssel
fingerprint-sealing = Versiegelungsschlüssel
change-created = angelegt
change-updated = geändert
change-deleted = gelöscht
client-exporting = das Prüfprotokoll lässt sich nicht exportieren
column-direction = Richtung
column-federation = Verbund
column-file = Datei
column-from = Von
column-to = Nach
column-port = Port
column-protocol = Protokoll
column-purpose = Zweck
column-key = Schlüssel
column-kind = Art
column-matched = Log-Index
column-node = Knoten
column-part = Rolle
column-pin = PIN
column-result = Ergebnis
column-seen = Zuletzt gesehen
context-added = Der Kontext { $name } wurde angelegt.
context-replaced = Der Kontext { $name } wurde ersetzt.
context-removed = Der Kontext { $name } wurde entfernt.
context-used = Der aktuelle Kontext ist jetzt { $name }.
context-certificate = Zertifikat und Schlüssel sind in { $path }, gültig bis { $until }.
context-incomplete = ein Kontext braucht mindestens eine --address, dazu --data-dir oder --federation und --pin
context-incomplete-remedy = Auf der Maschine eines Knotens dessen Verzeichnis mit --data-dir angeben. Es enthält Verbund und Pin.
delete-not-possible = { $kind } lässt sich nicht löschen
delete-not-possible-remedy = Diese Arten lassen sich löschen: { $kinds }.
delete-runs = { $workload } läuft: { $copies }. Mit dem Löschen wird das Fachverfahren dort gestoppt.
delete-user-name = { $name } bezeichnet keinen Benutzer. Organisation.Benutzer angeben, bei einer Rollenbindung Organisation.Benutzer.Rolle
found-exists = { $directory } gehört schon dem Standort { $site } des Verbunds { $federation }
found-exists-remedy = Dessen Daemon mit „verbund serve“ starten, oder mit --data-dir ein anderes Verzeichnis wählen.
join-exists-remedy = --config NEU/verbund.yaml angeben: Ein anderer Standort braucht eine eigene Konfiguration und ein eigenes Verzeichnis, und beides wird dort angelegt. Oder die alten vorher verschieben.
found-other-site = das Verzeichnis enthält die Schlüssel von { $found }, nicht von { $wanted }. Ein anderes Verzeichnis wählen
found-missing = es fehlt: { $missing }
found-missing-remedy = Als Optionen angeben oder in der Datei für -f. Standort und Adresse können auch aus der Konfiguration des Daemons kommen (--config).
found-threshold = { $m } von { $n } Koordinatoren ist keine gültige Mehrheit, oder ein Schlüssel ist doppelt angegeben
found-threshold-remedy = Mehr als die Hälfte der Koordinatoren muss zustimmen. Eine gute Wahl sind 3 von 5 aus zwei Organisationen.
found-done = Der Verbund { $name } ist mit dem Standort { $site } gegründet. Änderungen brauchen die Zustimmung von { $m } von { $n } Koordinatoren. Die dauerhafte Kennung des Verbunds:
found-next-serve =
    Weiter:
      1. Den Daemon starten:
    { "       " }{ $command }
found-next-added =
    { "  " }2. Prüfen, ob alles läuft:
    { "       " }verbund --context { $name } status
    { "  " }3. Einen weiteren Standort einladen. Dessen Betreiber führt dort „verbund join“ aus; das erzeugt einen Schlüssel und zeigt, welche Datei er schicken muss:
    { "       " }verbund --context { $name } invite STANDORT --org ORGANISATION --administrator-key DATEI.pub
found-next-add =
    { "  " }2. Einen Kontext mit dem eigenen Schlüssel anlegen („verbund found --key“ erledigt das von selbst):
    { "       " }verbund context add { $site } --data-dir { $directory } --address { $api } --key file:SCHLÜSSELDATEI
    { "       " }verbund --context { $site } status
found-next-others =
    { "  " }Alle anderen, die einen Schlüssel dieses Verbunds haben, führen auf ihrer Maschine aus:
    { "       " }verbund context add NAME --federation { $federation } --pin { $pin } --address { $api } --key file:SCHLÜSSELDATEI
found-key-unknown = der Schlüssel { $key } aus --key gehört weder einem Koordinator noch dem Administrator; der Verbund würde ihn nicht akzeptieren
found-key-unknown-remedy = Die Datei eines dieser Schlüssel angeben oder --key weglassen. Es wurde nichts angelegt.
first-context-exists-remedy = Mit --context NAME einen anderen Namen wählen oder den alten Kontext entfernen. Es wurde nichts angelegt. Zum Entfernen: verbund context remove { $name }
first-context-no-api = für --key lässt sich kein Kontext anlegen: die Adresse der HTTP-API des Daemons ist unbekannt
first-context-no-api-remedy = Die Konfiguration des Daemons mit --config DATEI angeben (sie enthält listen.admin), oder --address api=HOST:PORT ergänzen. Es wurde nichts angelegt.
init-keys-of = der Schlüssel in { $path }
init-site = Die Schlüssel von { $domain }:
init-pin = Pin des Vertrauensankers: { $pin }
init-nothing = Alles ist schon vorhanden. Es wurde nichts geändert.
init-made = erzeugt
init-present = schon da
init-away = anderswo verwahrt
init-awaited = wird von der PKI der Behörde erwartet
init-next = Weiter: mit der Einladung beitreten, die ein Koordinator schickt: { $command }
org-next = Weiter: ihren Standort einladen mit „verbund invite STANDORT --org { $name } --out STANDORT.invitation“. Hat sie keinen Standort, ihre Benutzer anlegen: verbund create user --help
org-update-nothing = nichts zu ändern: es wurde keine Option angegeben
org-update-both = ein Befehl kann nicht beides ändern. Name und Kontakt ändert der Administrator der Organisation, die Rollen ein Koordinator
org-update-remedy =
    Als Administrator: verbund update org { $name } --display-name TEXT --contact TEXT
    { "  " }Als Koordinator: verbund update org { $name } --add-role ROLLE --remove-role ROLLE
about-update-org = die Organisation { $name } ändern
column-contact = Kontakt
init-request = Der Zertifikatsantrag ist in { $path }. Von der eigenen PKI als CA mit Pfadlänge 0 signieren lassen. Dann ausführen: verbund keys init … --ca-certificate DATEI
init-accepted = Das Zertifikat wurde übernommen. Pin des Vertrauensankers: { $pin }
invite-no-federation = der Standort hat den Zustand des Verbunds noch nicht erhalten. In einigen Sekunden erneut versuchen; hilft das nicht, „verbund status“ ausführen
invite-no-contact = kein Knoten des Standorts { $site } nimmt Verbindungen an
invite-no-contact-remedy = Den Kontext eines Standorts verwenden, der Verbindungen annimmt, oder mit --contact Adressen dieses Standorts angeben.
invite-secret = Diese Einladung geheim halten: Bis { $expires } kann jeder, der sie hat, einmal um Aufnahme als { $site } bitten. Nur auf einem sicheren Weg übergeben.
join-argument = andere Benutzer dieser Maschine sehen die Einladung in der Prozessliste. Besser eine Datei oder - verwenden
join-contact = Die Gegenstelle hat den richtigen Pin und gehört zum Verbund { $federation }.
join-requested =
    Die Anfrage ist angekommen. Diese Ziffern den Koordinatoren am Telefon vorlesen. Sie geben sie bei „verbund approve site“ ein:

    { "    " }{ $code }

    Skripte stimmen der Anfrage mit ihrem Hash zu (--hash HASH --yes):
    { "  " }{ $hash }

join-waiting = Warten auf Zustimmungen: { $have } von { $need }. Strg-C beendet das Warten; die Anfrage bleibt bestehen.
join-approvals = Zustimmungen: { $have } von { $need }.
join-detached = Warten beendet; die Anfrage bleibt bestehen
join-detached-remedy = Denselben Befehl noch einmal ausführen, um weiter zu warten.
join-done = Der Standort { $site } ist aufgenommen, als Knoten { $node }.
join-next-serve =
    Weiter:
      1. Den Daemon starten:
    { "       " }{ $command }
join-next-added =
    { "  " }2. Prüfen, ob alles läuft. Der Kontext { $name } wurde für den eigenen Schlüssel angelegt:
    { "       " }verbund --context { $name } status
join-next-add =
    { "  " }2. Einen Kontext mit dem eigenen Schlüssel anlegen („verbund join --key“ erledigt das von selbst):
    { "       " }verbund context add { $site } --data-dir { $directory } --address { $api } --key file:SCHLÜSSELDATEI
    { "       " }verbund --context { $site } status
keys-exists = { $path } gibt es schon, und Schlüssel werden nie überschrieben
keys-exists-remedy = Einen anderen Namen wählen.
keys-made = Der private Schlüssel ist in { $path }, verschlüsselt mit der Passphrase. Der öffentliche Schlüssel, den jeder sehen darf, steht auch in { $public }:
keys-made-in-token = Der private Schlüssel ist in { $uri } und kann das Token nicht verlassen. Um ihn in einem Kontext zu verwenden, --key mit dieser URI angeben. Der öffentliche Schlüssel, den jeder sehen darf:
keys-fingerprint = Der Fingerabdruck des Schlüssels, am Telefon mit der Person zu vergleichen, die den Schlüssel registriert: { $fingerprint }
keys-column-custody = Verwahrung
keys-column-object = Name
keys-column-protection = Schutz
keys-sealed = versiegelte Datei
keys-protected = nicht auslesbar
keys-unprotected = AUSLESBAR, nicht verwenden
keys-token-empty = Das Token { $token } enthält keine privaten Schlüssel.
keys-probe-there = vorhanden
keys-backup-good = gut: derselbe Schlüssel, und er funktioniert
keys-backup-useless = diese Sicherung ist unbrauchbar: der private Schlüssel passt nicht zu seinem öffentlichen Schlüssel. Das Token neu sichern
keys-backup-nothing = nichts zu prüfen: weder die Wurzel noch der Versiegelungsschlüssel dieses Standorts liegt in einem Token
keys-backup-nothing-remedy = Wird die Datei root.key anderswo aufbewahrt, sie für diese Prüfung zurückkopieren. Schlüssel in versiegelten Dateien sichert man, indem man die Dateien kopiert.
keys-word-sealing = ein Versiegelungsschlüssel
keys-word-signing = ein Schlüssel zum Unterschreiben
network-source = Quelle für die anderen Knoten: { $source }.
network-nothing = keine (es gibt keinen Kontext, und dieses Verzeichnis gehört zu keinem Verbund)
network-enrolment = die Aufnahme dieses Knotens bei Index { $index } (kein Kontext liefert einen neueren Zustand)
network-state = der Zustand bei Index { $index }
network-here = dieser Knoten
network-any = beitretende Standorte
network-in = eingehend
network-out = ausgehend
network-peers = Replikation zwischen Knoten
network-peers-proxy = Replikation zwischen Knoten, über den Proxy
network-join = Aufnahmeanfragen
network-admin = HTTP-API, Befehlszeile
network-admin-from = Administration
network-agents = Agenten der Cluster des Standorts
network-agents-from = Cluster des Standorts
network-metrics = Metriken (Prometheus)
network-metrics-from = Überwachung
network-pki = Sperrlisten und CA-Zertifikate (CRL, AIA)
network-bundle = Bundles der Vertrauensdomänen (SPIFFE)
network-proxy = Ausgang für alle Verbindungen zu Knoten
network-syslog = Prüfprotokoll an das SIEM
network-works = funktioniert ({ $millis } ms)
network-clock-ahead = die Uhr dort geht gegenüber dieser { $difference } nach. Die falsche von einem Zeitdienst (NTP) stellen lassen
network-clock-behind = die Uhr dort geht gegenüber dieser { $difference } vor. Die falsche von einem Zeitdienst (NTP) stellen lassen
network-closed = { $site } ({ $node }) nimmt keine Verbindungen an. Der Knoten verbindet sich selbst mit diesem Standort.
network-no-anchor = kein Vertrauensanker des Standorts ist bekannt
node-other-federation = { $path } gehört zu einem anderen Verbund als der Kontext. Mit --context den richtigen Kontext wählen
node-other-keys = { $path } gibt es schon mit anderem Inhalt. Ein leeres Verzeichnis wählen
node-next = Weiter: „dataDir: { $directory }“ in die Konfiguration des Daemons schreiben und den Daemon starten: verbund serve --config { $file }
node-next-file = DATEI
policy-one-document = eine Richtlinie muss ein einziges Dokument sein, aber die Datei enthält { $count }
policy-no-document = eine Richtlinie muss eine Zuordnung von Einstellungen sein, höchstens 32 Ebenen tief
resource-empty = Es gibt noch keine Ressourcen der Art „{ $kind }“.
resource-none = { $what } gibt es nicht
resource-none-remedy = Vorhandene auflisten: verbund get { $kind }
resume-other-federation = der Kontext { $context } gehört zu einem anderen Verbund als die gespeicherte Änderung. Mit --context den richtigen Kontext wählen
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
status-no-quorum = keine Mehrheit: { $reachable } stimmberechtigte Knoten erreichbar, { $needed } nötig. Änderungen sind nicht möglich, und Lesen geht nur mit --stale, bis genug Knoten antworten und freien Platz auf der Platte haben
status-no-leader = kein Leader, obwohl genug stimmberechtigte Knoten erreichbar sind. Eine Wahl dauert Sekunden. Hält es an, an jedem Standort „verbund check network“ ausführen und die Uhren prüfen
status-no-spare = fällt noch einer der { $voters } stimmberechtigten Knoten aus, sind keine Änderungen mehr möglich
status-halted = der Knoten, der dies meldet, hat angehalten. Warum, zeigen ein Alarm oder das Log des Daemons
status-disk = Änderungen werden abgelehnt, weil die Platte fast voll ist ({ $free } frei). Platz schaffen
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
usage-command = unbekannter Befehl { $got }
usage-argument = Option oder Argument { $got } ist hier unbekannt
usage-missing = es fehlt: { $what }
usage-value = { $got } ist kein Wert für { $argument }; erlaubt: { $allowed }
usage-invalid = { $got } ist kein Wert für { $argument }: { $reason }
usage-dash = { $argument } akzeptiert kein „-“. Eine Datei angeben
usage-conflict = { $one } und { $other } lassen sich nicht zusammen verwenden
usage-near = Ist { $near } gemeint?
usage-near-command = Ist „{ $command }“ gemeint?
usage-kind = unbekannte Art { $got }
usage-in-clusters = Diese Art gibt es nur in den Clustern. Was dort läuft, zeigen „verbund describe workload NAME“, „verbund get events NAME“ und „verbund logs NAME“.
usage-remedy = Mit --help zeigt der Befehl seine Optionen und Argumente.
client-elsewhere = Der Standort des Kontexts kann das nicht beantworten. Stattdessen antwortet der Standort { $site }.
client-patience = Noch kein Ergebnis ({ $reason }). Weitere Versuche für bis zu { $seconds } s (--deadline). Strg-C bricht ab.
client-no-leader-remedy = Den Befehl in einigen Sekunden wiederholen: Vielleicht wählen die Knoten gerade einen Leader. „verbund status“ zeigt, welche Knoten fehlen. Es wurde nichts geändert.
client-unknown-key-remedy = Einen Administrator der eigenen Organisation bitten, den Schlüssel mit „verbund create user“ oder „verbund create key“ zu registrieren. Ist das geschehen, hat dieser Standort ihn vielleicht noch nicht erhalten: verbund status
client-key-revoked-remedy = Einen anderen registrierten Schlüssel verwenden: verbund context add NAME --replace --key file:PFAD
client-not-authorised-person = Den Kontext einer Person verwenden, die das darf (--context). Dieses Recht hängt am Schlüssel der Person; keine Rolle verleiht es.
client-key-exists-remedy = Mit „verbund keys new“ einen anderen Schlüssel erzeugen. Ein Schlüssel gehört einer Person, und dieser ist schon registriert. Wem er gehört, zeigt: verbund get keys
client-not-authorised-remedy = Den Kontext einer Person verwenden, die das darf (--context), oder einen Administrator um die Rolle bitten (verbund create role). Die Rollen des eigenen Schlüssels zeigt: verbund get role-bindings
client-not-administrator = Das können nur Administratoren von { $organisation }. Haben alle ihren Schlüssel verloren, ernennen die Koordinatoren gemeinsam einen neuen: verbund create administrator { $organisation } --user NAME --key DATEI.pub
client-excluded-remedy = Für die Rückkehr sind eine Einladung mit neuem Namen und neue Schlüssel nötig. Ein Koordinator führt „verbund invite NEUER-NAME --org ORGANISATION“ aus.
client-suspended-remedy = Einen Koordinator bitten, die Aussetzung zu beenden: verbund resume org ORG
client-not-found-remedy = Was es gibt, zeigt: verbund get ART
client-exists-remedy = Einen anderen Namen wählen oder die vorhandene Ressource ändern. Zum Ansehen: verbund get ART NAME
client-invitation-remedy = Einen Koordinator um eine neue Einladung bitten: verbund invite
client-federation-remedy = Den Kontext mit „verbund context show“ prüfen. Er gehört zu einem anderen Verbund, oder der Verbund wurde von einem überlebenden Standort aus neu gegründet.
client-expired-remedy = Die Uhr dieser Maschine von einem Zeitdienst (NTP) stellen lassen. Dann den Befehl wiederholen.
client-stopped-remedy = „verbund status“ zeigt, was geschehen ist und was zu tun ist.
client-range-remedy = Einen Bereich darin wählen oder mit --context einen anderen Standort fragen.
client-ca-remedy = Den Kontext eines anderen Standorts verwenden, bis der Daemon dieses Standorts den Schlüssel seiner ausstellenden CA verwenden kann.
words-memory = aus der Passphrase lässt sich kein Schlüssel ableiten: zu wenig freier Arbeitsspeicher. Andere Programme beenden und es erneut versuchen
words-name = { $got } ist kein gültiger Name. Erlaubt sind 1 bis { $max } der Zeichen a-z, 0-9 und '-', am Anfang und am Ende ein Buchstabe oder eine Ziffer
words-hash = { $got } ist kein SHA-256-Hash. 64 hexadezimale Ziffern angeben
words-hash-prefix = { $got } ist kein Hash. Mindestens seine ersten { $least } hexadezimalen Ziffern angeben
words-node-id = { $got } ist keine Knotenkennung. Generation.Zähler angeben, etwa 0.3
words-public-key = { $got } ist kein öffentlicher Schlüssel. p256:… oder p384:… angeben, wie „verbund keys show“ ihn ausgibt, oder die Datei, die ihn enthält
words-public-key-file = { $path } ist weder ein öffentlicher Schlüssel noch eine lesbare Datei: { $reason }
words-public-key-none = { $path } enthält keinen öffentlichen Schlüssel von Verbund. „verbund keys new“ schreibt ihn in NAME.key.pub. Prüfen, ob er vollständig kopiert wurde
words-public-key-several = { $path } enthält mehrere öffentliche Schlüssel. Jeden in eine eigene Datei schreiben
words-land = { $got } ist kein Land; erlaubt: { $all }
words-address = { $got } ist keine Adresse. Host:Port oder Netz=Host:Port angeben (IPv6 in eckigen Klammern)
words-kind = unbekannte Art { $got }; bekannte Arten: { $all }
words-role = unbekannter Wert { $got }; erlaubt: { $all }
words-no-address = die Adresse ist unbekannt
words-unresolved = der Name lässt sich nicht auflösen
words-proxy = keine Verbindung über den Proxy: { $reason }
words-proxy-silent = keine Antwort über den Proxy { $proxy } innerhalb von { $seconds } s. Vielleicht antwortet der Proxy selbst nicht
words-untrusted = das Zertifikat des Servers ist nicht vertrauenswürdig: { $reason }
words-tls = der TLS-Handshake ist fehlgeschlagen: { $reason }
tls-wants-certificate = der Server verlangt ein Client-Zertifikat
tls-refuses-certificate = der Server hat das Zertifikat dieses Clients abgelehnt
tls-nothing-common = Client und Server haben keine gemeinsame TLS-Version oder Cipher-Suite
tls-no-tls = der Server spricht an diesem Port kein TLS
tls-expired = das Zertifikat des Servers ist abgelaufen
tls-not-valid-yet = das Zertifikat des Servers gilt noch nicht. Die Uhren vergleichen
tls-other-name = das Zertifikat des Servers gilt für einen anderen Namen
tls-unknown-issuer = das Zertifikat des Servers stammt von einer unbekannten CA
tls-ca-as-server = der Server verwendet ein CA-Zertifikat als sein eigenes. Ein Serverzertifikat ausstellen lassen (CA:FALSE)
tls-bad-certificate = das Zertifikat des Servers ist ungültig
words-hung-up = der Server hat die Verbindung vor dem TLS-Handshake geschlossen. Oft ist das ein Proxy, hinter dem kein Knoten läuft
words-alpn = der Server spricht ein anderes Protokoll. Den Port prüfen: Knoten verwenden 7100, Benutzer 7101 (die HTTP-API)
words-timeout = keine Antwort innerhalb von { $seconds } s
words-io-none = nicht vorhanden
words-not-yet-valid = das Zertifikat von { $id } gilt ab { $from }, aber die Uhr hier zeigt { $now }. Die Uhren vergleichen
words-certificate-expired = das Zertifikat von { $id } ist am { $until } abgelaufen, und die Uhr hier zeigt { $now }. Das Zertifikat erneuern oder die Uhr berichtigen
words-io-denied = keine Berechtigung
words-ca-ended = die ausstellende CA dieses Standorts ist am { $end } abgelaufen und stellt keine Zertifikate mehr aus. Auf dieser Maschine erneuern: verbund keys rotate ca renew. Hat die PKI einer Behörde sie signiert: verbund keys rotate ca prepare
words-root-ended = die Wurzel dieses Standorts ist am { $end } abgelaufen und signiert nichts mehr. Ersetzen: verbund keys rotate root prepare
words-ca-not-yet = die CA dieses Standorts gilt ab { $from }, aber die Uhr dieser Maschine zeigt { $now }. Die Uhr berichtigen
words-io-exists = schon vorhanden
words-io-directory = es ist ein Verzeichnis
words-io-no-directory = ein Teil des Pfads ist kein Verzeichnis
words-io-full = die Platte ist voll
words-io-read-only = das Dateisystem ist schreibgeschützt
words-io-refused = Verbindung abgelehnt: an diesem Port nimmt kein Programm Verbindungen an
words-io-broken = die Verbindung ist abgebrochen
words-io-unreachable = keine Route zu dieser Adresse
words-io-late = keine rechtzeitige Antwort
words-io-in-use = die Adresse ist belegt
words-io-not-ours = die Adresse gehört nicht zu dieser Maschine
words-file-exists = { $path } gibt es schon, und die Datei wird nie überschrieben. Die vorhandene Datei verschieben oder einen anderen Namen wählen
words-file-mode = andere Benutzer als der Eigentümer haben Zugriff auf { $path } (Modus { $mode }). Ausführen: chmod 600 { $path }
words-directory-mode = andere Benutzer dürfen in das Verzeichnis { $path } schreiben (Modus { $mode }). Ausführen: chmod 700 { $path }
words-file-kind = { $path } ist keine gewöhnliche Datei
words-file-size = { $path } hat mehr als { $max } Bytes und ist daher nicht die erwartete Datei
words-file-denied = keine Berechtigung für { $path }. Den Befehl als Eigentümer der Datei oder als root ausführen. Braucht der Dienst die Datei, dessen Benutzer zum Eigentümer machen: chown -R verbund: { $given }
words-file-io = { $path } lässt sich nicht verwenden: { $reason }
words-key-form = { $path } ist keine Schlüsseldatei von Verbund. „verbund keys new“ erzeugt eine
words-key-version = { $path } hat die Schlüsseldatei-Version { $version }, die dieses Programm nicht kennt. Eine neuere Version des Programms verwenden
words-key-damaged = { $path } ist beschädigt: die Prüfsumme ist falsch. Die Datei aus der eigenen Kopie wiederherstellen
words-passphrase = falsche Passphrase für { $path }. Erneut eingeben oder mit --passphrase-source die richtige Quelle angeben
words-key-altered = { $path } wurde absichtlich verändert: Passphrase und Prüfsumme stimmen, das Siegel nicht. Die Datei aus der eigenen Kopie wiederherstellen und herausfinden, wer darin geschrieben hat
words-key-purpose = { $path } enthält einen Schlüssel für den Zweck { $found }, gebraucht wird hier aber { $wanted }. Eine andere Schlüsseldatei angeben
words-no-passphrase = { $path } ist mit einer Passphrase verschlüsselt, aber es wurde keine angegeben. Ihre Quelle mit --passphrase-source angeben
words-not-in-token = { $path } enthält den Schlüssel selbst, aber laut Konfiguration liegen die Schlüssel im Token { $token }. custody berichtigen oder die Schlüssel des Standorts im Token erzeugen
words-token-none = keine
words-token-uri-form = das ist keine PKCS#11-URI. pkcs11:token=NAME;object=SCHLÜSSEL?module-path=/Pfad/des/moduls.so angeben (RFC 7512)
words-token-uri-pin = die URI darf die PIN nicht enthalten. Die PIN in eine Datei mit Modus 0600 schreiben und diese mit pin-source=file:/PFAD angeben
words-token-uri-attribute = das Attribut { $name } wird in der PKCS#11-URI nicht unterstützt. Token und Schlüssel mit token, object, id und serial angeben, das Modul mit module-path und die PIN mit pin-source
words-token-uri-value = der Wert von { $name } in der PKCS#11-URI ist ungültig. Ein Pfad beginnt mit /. pin-source ist file:/PFAD, env:NAME, credential:NAME, prompt oder pad. Sonderzeichen werden als %XX geschrieben
words-token-uri-twice = die PKCS#11-URI enthält { $name } zweimal
words-token-uri-no-token = die PKCS#11-URI nennt kein Token. token=NAME ergänzen; Steckplatznummern genügen nicht, weil sie sich ändern
words-token-not-built = dieser Build von verbund unterstützt keine Token (PKCS#11). Einen Build mit dem Feature „pkcs11“ verwenden
words-token-no-module = für das Token { $token } ist kein PKCS#11-Modul angegeben. ?module-path=/Pfad/des/moduls.so an die URI anhängen oder { $variable } setzen
words-token-module-missing = unter { $path } liegt kein PKCS#11-Modul. Die Software des Tokens installieren oder module-path berichtigen
words-token-module = das PKCS#11-Modul { $path } lässt sich nicht verwenden ({ $reason }). Prüfen, ob es zum Token gehört, ob es für diese Maschine gebaut ist und ob seine eigene Konfiguration lesbar ist
words-token-missing = das Modul { $module } findet kein Token mit dem Namen { $token } (gefunden: { $present }). Das Token einstecken oder einschalten, oder token= in der URI berichtigen
words-token-ambiguous = { $count } Token haben den Namen { $token }. Mit ;serial= in der URI eines auswählen
words-token-no-pin = keine PIN für das Token { $token }: { $reason }
words-token-pin-wrong = das Token { $token } hat die PIN abgelehnt. Die PIN an ihrer Quelle berichtigen ({ $from }). Dieselbe PIN wird nicht noch einmal versucht, damit das Token nicht sperrt
words-token-pin-last = eine weitere falsche PIN sperrt das Token { $token }. Die PIN an ihrer Quelle prüfen ({ $from }) und sich einmal von Hand anmelden; das setzt den Zähler zurück. Bis dahin wird die PIN nicht automatisch versucht
words-token-pin-locked = die PIN des Tokens { $token } ist nach zu vielen Fehlversuchen gesperrt. Klären, von wem sie stammen. Dann mit der PIN des Security Officers entsperren (etwa pkcs11-tool --init-pin --login --login-type so)
words-token-pin-not-set = das Token { $token } hat keine Benutzer-PIN: es ist neu oder wurde neu initialisiert. Mit der PIN des Security Officers eine setzen. Enthielt das Token Schlüssel, sie aus der Sicherung des Herstellers wiederherstellen
words-token-busy = alle { $most } Sitzungen des Tokens { $token } sind seit { $seconds } s belegt. Prüfen, ob das Token noch antwortet
words-token-mechanism = das Token { $token } unterstützt { $mechanism } nicht: { $without }. Siehe „verbund keys probe“
words-token-no-generate = es kann keine Schlüssel erzeugen (keys new, init, found)
words-token-no-sign = seine Schlüssel können nicht signieren (Wurzel, ausstellende CA, Knoten, Koordinatoren, Benutzer)
words-token-no-agree = das Token kann keinen Versiegelungsschlüssel verwahren; diesen in einer versiegelten Datei aufbewahren
words-token-failed = das Token { $token } meldet einen Fehler: { $reason }. Das Token prüfen und es erneut versuchen
words-token-wiped = das Token { $token } ist leer, müsste aber { $key } enthalten: es wurde neu initialisiert. Es aus der Sicherung des Herstellers wiederherstellen. Ohne Sicherung neue Schlüssel erzeugen und registrieren
words-token-key-missing = das Token { $token } enthält keinen privaten Schlüssel { $key }, nur { $present }. object= oder id= in der URI berichtigen
words-token-key-ambiguous = das Token { $token } enthält { $count } private Schlüssel { $key }. Mit ;id= in der URI einen auswählen
words-token-key-exists = das Token { $token } enthält schon einen Schlüssel { $key }, und Schlüssel werden nie ersetzt. Mit object= einen anderen Namen wählen
words-token-no-key = die URI nennt das Token { $token }, aber keinen Schlüssel darin. ;object=NAME anhängen
words-token-key-type = der Schlüssel { $key } im Token { $token } ist { $found }, gebraucht wird aber { $wanted }. Einen anderen Schlüssel angeben oder einen erzeugen
words-token-other-key = der Schlüssel { $key } im Token { $token } ist { $found }, nicht { $wanted }. Der Schlüssel wurde neu erzeugt, oder es ist ein anderes Token. Den alten aus der Sicherung des Herstellers wiederherstellen
words-token-unprotected = der Schlüssel { $key } im Token { $token } lässt sich exportieren und kopieren. Ihn nicht verwenden, sondern einen mit „verbund keys new --custody“ erzeugen
words-token-no-public = das Token { $token } enthält keinen verwendbaren öffentlichen Schlüssel zu { $key }. Das Objekt mit dem öffentlichen Schlüssel wiederherstellen
words-source-none = der Schlüssel braucht eine Passphrase, aber es ist keine Quelle dafür angegeben. --passphrase-source mit file:PFAD (Modus 0600), credential:NAME (systemd), env:VARIABLE oder prompt ergänzen
words-source-form = das ist keine Quelle für eine Passphrase. file:PFAD, credential:NAME, env:VARIABLE oder prompt angeben
words-source-credential = die Passphrase kommt aus dem systemd-Credential { $name }, aber CREDENTIALS_DIRECTORY ist nicht gesetzt. Den Daemon als systemd-Unit mit LoadCredentialEncrypted={ $name }:… starten
words-source-variable = die Passphrase kommt aus der Umgebungsvariablen { $name }, aber diese ist nicht gesetzt. Sie setzen oder eine andere Quelle wählen
words-source-prompt = die Passphrase lässt sich nicht am Terminal abfragen ({ $reason }). Wenn niemand sie eingeben kann, --passphrase-source file:PFAD, credential:NAME oder env:VARIABLE verwenden
words-source-differ = die beiden Passphrasen sind verschieden. Es wurde nichts erzeugt. Erneut versuchen
words-passphrase-of = falsche Passphrase für { $path }. Sie stammt aus { $origin }. Dort berichtigen oder eine andere Quelle angeben: mit passphraseSource in der Konfiguration eines Dienstes, mit --passphrase-source bei einem Befehl
words-passphrase-empty = die Passphrase ist leer, aber jeder Schlüssel braucht eine
words-passphrase-long = die Passphrase ist zu lang ({ $length } Bytes). Prüfen, ob die richtige Datei angegeben wurde
words-no-keys = { $dir } enthält keine Schlüssel eines Standorts. Müssten dort welche sein, das richtige Verzeichnis angeben oder prüfen, ob seine Platte eingehängt ist. Ein neuer Standort erzeugt sie mit „verbund keys init“
words-other-keys = { $dir } enthält die Schlüssel von { $found }, nicht von { $wanted }. Für einen anderen Standort ein anderes Verzeichnis wählen. Wurden diese Schlüssel versehentlich erzeugt und gehören noch zu keinem Verbund, darf das Verzeichnis gelöscht werden
words-no-enrolment = { $dir } enthält keinen Knoten. Müsste dort einer sein, das richtige Verzeichnis angeben oder prüfen, ob seine Platte eingehängt ist. Ein neuer Standort führt „verbund found“ aus, oder „verbund join“ mit einer Einladung
words-serve-other-site = die Konfiguration gilt für den Standort { $configured }, aber { $dir } gehört zu { $found }. „site“ oder „dataDir“ berichtigen
words-serve-passphrase = keine Passphrase für die Schlüssel des Standorts: { $reason }
words-serve-bind = { $setting }: an { $address } lassen sich keine Verbindungen annehmen: { $reason }. Prüfen, ob schon ein Daemon läuft und ob die Adresse zu dieser Maschine gehört
words-serve-full = die Platte mit { $path } ist voll. Dort Platz schaffen. Dann startet der Dienst von selbst wieder und macht weiter
words-serve-halted = dieser Knoten hat angehalten: { $reason }
words-ended-survives = er ist der Überlebende einer Neugründung und läuft als Knoten { $founder } weiter
words-ended-superseded = die Verbundgeneration { $generation } ist beendet, weil die Anordnung { $directive } vom Standort { $site } aus die Generation { $next } gegründet hat. Das Log dieses Knotens kann nicht weitergehen. Sein Standort kehrt mit einem neuen Knoten zurück: verbund node add
words-ended-twice = die Verbundgeneration { $generation } wurde zweimal gegründet, von der Anordnung { $one } und von der Anordnung { $other }. Beide Seiten haben endgültig angehalten, und kein Befehl entscheidet, welche weiterläuft. Beide Datenverzeichnisse sichern, bevor jemand sie ändert
words-ended-rolled-back = sein Log endet bei Index { $last }, aber der Knoten { $witness } hat einen Kopf des Logs, den dieser Knoten bei Index { $signed } signiert hat. Das Datenverzeichnis ist eine alte Kopie, aus einer Sicherung oder einem Snapshot der Platte. Ihm fehlt, was der Knoten seither bestätigt hat. Läuft der Knoten anderswo, diese Kopie löschen. Gibt es das neuere Verzeichnis noch, es wieder einsetzen. Sonst den Knoten { $node } entfernen (verbund delete node, einen stimmberechtigten mit verbund node replace) und dem Standort einen neuen hinzufügen (verbund node add)
words-invitation-none = das ist keine Einladung. Eine Einladung beginnt mit „verbund-invitation-1.“
words-invitation-damaged = die Einladung ist beschädigt: die Prüfsumme ist falsch. Die Einladung noch einmal vollständig kopieren
words-invitation-form = die Einladung hat ein falsches Format: { $reason }
words-enrolled = { $dir } gehört schon als Knoten { $node } zum Verbund { $federation }. Ein anderes Verzeichnis verwenden
context-other-unknown = der Vertrauensanker von { $site } ist unbekannt, darum wird dieser Standort noch nicht gefragt. Der nächste Lesezugriff am Standort des Kontexts liefert ihn. Um ihn gleich anzugeben (verbund describe site { $site } zeigt den Pin): verbund context add { $name } --replace --other-pin { $site }=PIN
context-other-not-asked = { $site }: wird noch nicht gefragt, weil der Vertrauensanker unbekannt ist (--other-pin ergänzen oder einmal am Standort des Kontexts lesen)
words-ask-passphrase = Passphrase { $of }:{ " " }
words-ask-new = Neue Passphrase { $of }:{ " " }
words-ask-again = Neue Passphrase { $of }, noch einmal:{ " " }
words-ask-pin = PIN des Tokens { $token }:{ " " }
words-kind-near = unbekannte Art { $got }. Ist { $near } gemeint?
keys-of-site = der Schlüssel von { $site }
words-site-pin = { $got } ist kein Standort mit Pin. STANDORT=HASH angeben
context-other-form = { $got } nennt keinen Standort. STANDORT=HOST:PORT angeben
context-learned = { $time }, bei Index { $index }
column-other-site = Weiterer Standort
column-learned = Aktualisiert
column-proposal = Vorschlag
column-created = Erstellt
column-proposer = Vorgeschlagen von
column-request = Anfrage
proposal-done = ausgeführt ({ $since })
proposal-waiting = wartet: { $have } von { $need } Zustimmungen
proposal-waiting-signatures = wartet: { $have } von { $need } Unterschriften
proposal-void = hinfällig: die Koordinatoren haben seither gewechselt. Erneut vorschlagen
proposal-overtaken = hinfällig, weil inzwischen eine andere Anordnung in Kraft ist: { $what }
proposal-overtaken-remedy = Neu vorbereiten: { $command }
confirm-withdraw-approval = Die eigene Zustimmung zurückziehen? Vorschlag: { $what }
confirm-withdraw-signature = Die eigene Unterschrift zurückziehen? Anordnung: { $what }. Wer sie schon kopiert hat, kann sie weiter verwenden, bis die Koordinatoren wechseln.
about-withdraw-approval = die Zustimmung zu { $hash } zurückziehen
proposal-coordinator = Koordinator { $number } (Schlüssel { $key })
action-set-policy = setzt die Richtlinie { $name }
action-delete-policy = löscht die Richtlinie { $name }
action-replace-voter = entfernt den Knoten { $node } endgültig, damit ein anderer an seiner Stelle stimmt
action-coordinators = neue Koordinatoren: { $m } von { $n } müssen zustimmen
action-set-timings = setzt neue Zeiten: Lease { $lease } ms, Zuschlag { $margin } ms, Gangabweichung { $drift } Millionstel, unerreichbar nach { $unreachable } ms, zurückgekehrt nach { $returned } ms, toleriert einen lügenden stimmberechtigten Knoten: { $liar }
proposal-carried-out = Ausgeführt: { $what }
resource-several = mehrere Ressourcen beginnen mit { $prefix }
resource-several-remedy =
    Mehr Ziffern angeben:
    { "  " }{ $names }
invitation-open = offen
invitation-used = verwendet
invitation-revoked = zurückgenommen
invitation-expired = abgelaufen
site-waiting = Warten auf Aufnahme:
site-waiting-next = „verbund describe site STANDORT“ zeigt die Fingerabdrücke einer Anfrage. „verbund approve site STANDORT“ stimmt ihr zu.
site-not-yet = Der Standort { $site } ist noch kein Mitglied. Er wartet auf seine Aufnahme:
approvals-value = { $have } von { $need }
status-waiting = Das wartet auf Koordinatoren:
status-admission = Aufnahme
status-admission-value = { $site } ({ $organisation }); { $have } von { $need } Zustimmungen
status-admissions-more = { $count } weitere: verbund get sites
status-removed = der Knoten, der dies meldet, wurde endgültig entfernt. Ihn anhalten. Ist der Standort { $site } noch Mitglied, kehrt er mit einem neuen Knoten zurück (verbund node add). Wurde er ausgeschlossen, braucht er eine Einladung und neue Schlüssel
status-empty = der Knoten, der dies meldet, hat noch keinen Zustand und wartet auf die Verbindung vom Leader. Dauert das an, an beiden Standorten „verbund check network“ ausführen und prüfen, ob der Knoten eine Adresse hat: verbund get nodes
status-no-node = der Standort { $site } hat keinen Knoten. Auf seiner Maschine einen neuen hinzufügen: verbund node add { $site } --data-dir NEUES-VERZEICHNIS --ca-dir SCHLÜSSELKOPIE --config DATEI. Kehrt der Standort nicht zurück, oder ist er unter anderem Namen zurück: verbund exclude site { $site } --reason TEXT
invite-unknown = Die Einladung ist in { $path }. Sie gilt, sobald „verbund retry“ Erfolg meldet.
join-no-keys = { $directory } enthält keine Schlüssel eines Standorts. Es wurde nichts gesendet, und die Einladung gilt weiter
join-no-keys-remedy = Mit --data-dir das richtige Verzeichnis angeben. Für einen neuen Standort --data-dir und VERBUND_DATA_DIR weglassen, dann erzeugt join die Schlüssel, oder sie zuerst erzeugen: { $command }
join-other-keys-remedy = Das Verzeichnis mit den Schlüsseln des eingeladenen Standorts angeben (--data-dir). Steht der Standort falsch in der Einladung, um eine neue bitten: verbund invite { $site } --org { $organisation }. Es wurde nichts gesendet.
join-expired = die Einladung für { $site } ist am { $end } abgelaufen. Einen Koordinator um eine neue bitten (verbund invite)
join-secret = der Einmalschlüssel der Einladung ist nicht verwendbar ({ $reason }). Prüfen, ob die Einladung vollständig kopiert wurde
join-unreachable = die Gegenstelle, die in der Einladung steht, ist nicht verwendbar: { $reason }. Es wurde nichts gesendet
join-other-federation = die Gegenstelle gehört zum Verbund { $found }, aber die Einladung gilt für { $wanted }. Es wurde nichts gesendet. Einen Koordinator um eine neue Einladung bitten
join-exchange = die Antwort der Gegenstelle ist nicht verwendbar ({ $what }: { $reason }). Denselben Befehl wiederholen
join-keys = die Schlüssel des Standorts sind nicht verwendbar: { $reason }
join-other-genesis = die Gegenstelle hat das Gründungsdokument des Verbunds { $found } gesendet, aber die Einladung gilt für { $wanted }. Einen Koordinator fragen
join-not-yet = der Anfrage { $hash } wurde nicht rechtzeitig zugestimmt. Um weiter zu warten, denselben Befehl wiederholen
join-too-many = zu viele Versuche von dieser Adresse. In { $seconds } s erneut versuchen
join-malformed = die Gegenstelle konnte die Nachricht nicht lesen ({ $reason }). Die Versionen beider Programme vergleichen
join-challenge = der Standort konnte nicht nachweisen, dass er seinen Versiegelungsschlüssel hat (challenge { $reason }). Denselben Befehl wiederholen
join-refused = der Verbund hat die Anfrage abgelehnt: { $reason }
join-not-found = keine Aufnahmeanfrage hat diesen Hash
join-turned-down = ein Koordinator (Schlüssel { $key }) hat die Anfrage endgültig abgelehnt: { $reason }. Der Standort kann mit denselben Schlüsseln und einer neuen Einladung erneut anfragen (verbund invite)
join-unavailable = der Verbund kann die Anfrage zurzeit nicht annehmen ({ $reason }). Denselben Befehl später wiederholen
agent-no-label = { $got } ist kein Label. SCHLÜSSEL=WERT angeben
agent-metrics-listen = unter { $address } lassen sich keine Metriken und Probes bereitstellen: { $reason }. Mit --metrics-listen eine andere Adresse wählen
agent-replaced = ein anderer Agent ist jetzt für diesen Cluster aktiv: { $by }. Dieser beendet sich; neu gestartet ist er der Standby
agent-no-kind = { $got } ist keine Objektart. VERSION/ART oder GRUPPE/VERSION/ART angeben
agent-no-guard-user = { $got } ist kein Benutzer. Eine numerische Benutzerkennung oder cluster angeben
agent-no-site = es gibt keinen Standort { $site }. Die Standorte zeigt: verbund get sites
agent-other = { $path } gehört dem Agenten eines anderen Clusters. Ein anderes Verzeichnis verwenden
agent-other-key = der Agent von { $cluster } ist mit einem anderen Schlüssel registriert als { $path }
agent-other-key-remedy = Mit --agent-dir das Verzeichnis des Agenten angeben, oder diesen Schlüssel registrieren: verbund cluster add { $cluster } --agent-dir { $folder }
agent-enrolled = { $path }/agent.json ist geschrieben. Ein laufender Agent liest die Datei nach einem Neustart.
agent-no-key = { $path } enthält den Schlüssel des Agenten nicht. Ihn dorthin kopieren oder einen neuen erzeugen: verbund cluster add { $cluster } --agent-dir { $path }
agent-next = Weiter: den Agenten starten (für einen simulierten Cluster mit --simulated): verbund cluster agent --data-dir { $path }
agent-kept = Der Agent des Clusters bleibt derselbe. Für einen neuen Schlüssel oder eine neue Adresse sein Verzeichnis mit --agent-dir angeben.
about-cluster-add = den Cluster { $cluster } registrieren
guard-copy-name = eine Kopie namens { $file } würde nicht als Wächter arbeiten
guard-copy-name-remedy = Die Kopie guard oder verbund-guard nennen: Nur unter diesen Namen arbeitet das Programm als Wächter.
asking-no-key = die Anfrage lässt sich nicht signieren: das neue Benutzerzertifikat läuft binnen einer Minute ab. Die Uhr dieser Maschine von einem Zeitdienst (NTP) stellen lassen
asking-tried = die Cluster lassen sich nicht zum Fachverfahren { $workload } befragen
asking-failed = { $cluster } ({ $site }): { $detail }
asking-nowhere = das Fachverfahren { $workload } hat zurzeit keine Kopie. „verbund why { $workload }“ zeigt den Grund
events-none = Die Cluster haben keine Ereignisse.
events-warning = { $reason } (Warnung)
column-time = Zeit
column-event = Ereignis
column-object = Objekt
column-count = Anzahl
column-message = Meldung
status-no-writes = nichts lässt sich ändern: { $reachable } stimmberechtigte Knoten sind erreichbar und haben freien Platz auf der Platte, { $needed } sind nötig. Platz schaffen oder die fehlenden Knoten starten. Lesen geht weiterhin
client-full-disk-remedy = „verbund status“ zeigt, wo Platz zu schaffen ist. Ist die Platte ganz voll, zeigt --stale den Stand dieses Standorts.
client-no-site-remedy = Die Standorte auflisten: verbund get sites
yaml-fence = „```“ stammt aus Markdown. Diese Zeilen entfernen
yaml-space = das geschützte Leerzeichen durch ein normales ersetzen
apply-nowhere = { $workload } läuft nicht: kein Cluster passt. Den Grund zeigt: verbund why { $workload }
apply-example = Ein Beispiel für ein Fachverfahren zeigt: verbund apply --help
usage-namespace = Der Namespace heißt wie das Fachverfahren und lässt sich nicht wählen. Die Organisation wählt --org.
