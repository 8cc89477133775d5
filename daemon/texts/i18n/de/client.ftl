### Der API-Client und seine Kontexte.

error-prefix = Fehler
paths-no-home = Home-Verzeichnis nicht gefunden: HOME ist nicht gesetzt
paths-no-home-remedy = HOME oder { $variable } auf einen absoluten Pfad setzen.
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
client-no-quorum-remedy = „verbund status“ zeigt, welche Knoten fehlen. Mit --consistency stale zeigen Befehle, die nur lesen, den Stand dieses Standorts und dessen Alter. Änderungen und aktuelle Daten brauchen die Mehrheit.
client-role-remedy = „verbund get organisations“ zeigt die eigenen Rollen der Organisation. Sie bestimmen, welche Rollen sie vergeben darf. Ein Koordinator ergänzt eine: verbund update org NAME --add-role ROLLE
client-clocks-remedy = „date“ auf dieser Maschine und am Standort ausführen, um zu sehen, welche Uhr falsch geht. Diese Uhr von einem Zeitdienst (NTP) stellen lassen. Wenige Sekunden später funktionieren Befehle wieder.
client-clock-remedy = Die Uhr dieser Maschine von einem Zeitdienst (NTP) stellen lassen. Dann den Befehl wiederholen.
client-deadline = keine Antwort innerhalb von { $seconds } s
client-interrupted = abgebrochen
client-login = kein Benutzerzertifikat erhalten
client-no-chain = der Standort hat eine leere Zertifikatskette gesendet. Das Log seines Daemons prüfen
client-reading = { $what } lässt sich nicht lesen
client-reading-status = der Status lässt sich nicht lesen
unread = Diese Ausgabe ist unvollständig: { $reason }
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
client-exporting = das Prüfprotokoll lässt sich nicht exportieren
context-added = Der Kontext { $name } wurde angelegt.
context-replaced = Der Kontext { $name } wurde ersetzt.
context-removed = Der Kontext { $name } wurde entfernt.
context-used = Der aktuelle Kontext ist jetzt { $name }.
context-certificate = Zertifikat und Schlüssel sind in { $path }, gültig bis { $until }.
context-incomplete = ein Kontext braucht mindestens eine --address, dazu --data-dir oder --federation und --pin
context-incomplete-remedy = Auf der Maschine eines Knotens dessen Verzeichnis mit --data-dir angeben. Es enthält Verbund und Pin.
keys-word-sealing = ein Versiegelungsschlüssel
keys-word-signing = ein Schlüssel zum Unterschreiben
resource-none-remedy = Vorhandene auflisten: verbund get { $kind }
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
context-other-unknown = der Vertrauensanker von { $site } ist unbekannt, darum wird dieser Standort noch nicht gefragt. Der nächste Lesezugriff am Standort des Kontexts liefert ihn. Um ihn gleich anzugeben (verbund describe site { $site } zeigt den Pin): verbund context add { $name } --replace --other-pin { $site }=PIN
context-other-not-asked = { $site }: wird noch nicht gefragt, weil der Vertrauensanker unbekannt ist (--other-pin ergänzen oder einmal am Standort des Kontexts lesen)
context-other-form = { $got } nennt keinen Standort. STANDORT=HOST:PORT angeben
context-learned = { $time }, bei Index { $index }
asking-no-key = die Anfrage lässt sich nicht signieren: das neue Benutzerzertifikat läuft binnen einer Minute ab. Die Uhr dieser Maschine von einem Zeitdienst (NTP) stellen lassen
client-full-disk-remedy = „verbund status“ zeigt, wo Platz zu schaffen ist. Ist die Platte ganz voll, zeigt --consistency stale den Stand dieses Standorts.
client-no-site-remedy = Die Standorte auflisten: verbund get sites
client-not-now-remedy = Ein Wartungsfenster abwarten, oder mit --emergency --reason TEXT einen Notfall-Change daraus machen. Ein Notfall-Change muss danach geprüft werden.
client-planning = { $workload } planen
client-stranger-remedy = Den Pin mit dem vergleichen, den „verbund describe site STANDORT“ in einem funktionierenden Kontext zeigt, oder mit der Ausgabe von „verbund found“ oder „verbund keys init“. Entweder der Pin oder die Adresse ist falsch, darum hilft Warten nicht. Den Pin berichtigen: verbund context add NAME --replace --pin PIN
    Ist der Vertrauensanker des Standorts abgelaufen, führt vorher ein Koordinator aus: verbund federation replace-root DATEI
client-site-exists-remedy = Hat der Standort nur seinen Knoten verloren, ohne Einladung einen neuen Knoten hinzufügen: verbund node add. Sind auch die Schlüssel des Standorts verloren, braucht er einen neuen Namen.
client-no-organisation-remedy = Die Organisationen auflisten: verbund get organisations
