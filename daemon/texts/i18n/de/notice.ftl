### Alarme, Warnungen und Hinweise im Status eines Standorts.

alarm-unauthorised-entry = Leader { $leader } hat bei Index { $index } einen Eintrag angenommen, den niemand mit den nötigen Rechten signiert hat. Alle Knoten haben den Eintrag abgelehnt, geändert hat sich also nichts. Den Knoten { $leader } untersuchen. Im Zweifel seinen Standort ausschließen.
alarm-false-cause = Knoten { $author } hat für einen Umzug einen falschen Grund angegeben, bei Index { $index } über Leader { $leader }. Alle Knoten haben den Eintrag abgelehnt, umgezogen ist also nichts. Den Knoten { $author } untersuchen. Im Zweifel seinen Standort ausschließen.
alarm-forked-directives = Zwei Anordnungen der Koordinatoren haben die Nummer { $number }; die zweite steht bei Index { $index }. Beide sind in Kraft. Mindestens ein Koordinator hat beide unterschrieben: „verbund get directives“ zeigt, wer. Im Zweifel dessen Schlüssel ersetzen (verbund coordinator replace).
alarm-forged-membership = Knoten { $leader } hat bei Index { $index } Mitglieder vorgeschlagen, die sich nicht aus dem Zustand ergeben: { $why }. Die anderen Knoten haben sie abgelehnt. Den Knoten { $leader } untersuchen und seinen Standort bis dahin aussetzen.
alarm-clock-ahead = Die Uhr des Knotens { $node } geht gegenüber den Uhren der meisten stimmberechtigten Knoten { $ahead } vor. Dort die Zeitquelle prüfen.
alarm-fork = Die Knoten { $one } und { $other } haben bei Index { $index } verschiedene Verläufe. Der Verbund hat sich verzweigt, und es wird nichts geschrieben. Herausfinden, wessen Verlauf falsch ist, und diesen Knoten anhalten. Dann auf jedem der übrigen Knoten „verbund node clear-alarms“ ausführen.
alarm-fork-elsewhere = Knoten { $node } hat eine Verzweigung des Verbunds festgestellt und schreibt nicht. Einzelheiten zeigen der Status seines Standorts und „verbund node clear-alarms“ auf seiner Maschine.
alarm-diverged = Der Verlauf dieses Knotens bei Index { $index } weicht von dem der Mehrheit der stimmberechtigten Knoten ab ({ $voters }). Dieser Knoten hat angehalten. Ihn entfernen (verbund delete node) und seinem Standort einen neuen hinzufügen (verbund node add).
alarm-learner-differs = Knoten { $node }, der nicht abstimmt, hat bei Index { $index } einen anderen Verlauf. Ihn entfernen (verbund delete node { $node }) und seinem Standort einen neuen hinzufügen (verbund node add).
alarm-equivocation = Knoten { $node } hat für Index { $index } zwei verschiedene Köpfe des Logs signiert. Der Knoten ist manipuliert, oder jemand anderes hat seinen Schlüssel. Seinen Standort ausschließen.
alarm-forged-head = Knoten { $from } hat im Namen des Knotens { $node } einen Kopf des Logs weitergegeben, den { $node } nicht signiert hat. Den Knoten { $from } untersuchen. Im Zweifel seinen Standort aussetzen.
alarm-unknown-format = Eintrag { $index } hat diesen Verbund auf Log-Format { $format } umgestellt, aber dieser Daemon kennt nur Format { $known }. Den Daemon aktualisieren und neu starten.
alarm-no-lease = Der Cluster { $cluster } hält keine Lease. Deshalb { $count ->
    [one] muss sein exklusives Fachverfahren { $workloads } dort stoppen
   *[other] müssen seine { $count } exklusiven Fachverfahren dort stoppen: { $workloads }
}.
alarm-no-lease-refused = Sein Agent fragt nach der Lease, aber keine Mehrheit der stimmberechtigten Knoten gewährt sie. Am Standort { $site } „verbund check network“ ausführen. Oder ein Fachverfahren umziehen: verbund failover NAME
alarm-no-lease-silent = Sein Agent verlängert die Lease nicht. Prüfen, ob der Agent und der Daemon von { $site } laufen und einander erreichen, und das Log des Agenten lesen. Oder ein Fachverfahren umziehen: verbund failover NAME
alarm-node-removed = Der Standort { $site } meldet, dass dieser Knoten endgültig entfernt wurde. Diesen Knoten anhalten. Ist sein Standort noch Mitglied, einen neuen Knoten hinzufügen (verbund node add). Wurde der Standort ausgeschlossen, braucht er eine Einladung und neue Schlüssel.

notice-no-leader = Kein Leader mit Quorum ist erreichbar. Dieser Standort kann nicht schreiben, und Lesen geht nur mit --consistency stale. „verbund check network“ zeigt, welche Verbindung fehlt.
notice-voter-lags = Knoten { $node } von { $site } antwortet, empfängt aber keine Nachrichten vom Leader. Seine Stimme zählt deshalb nicht. Dort „verbund check network“ ausführen.
notice-unheard = Dieser Knoten weiß noch nicht, welche Anordnungen es gibt, weil noch keine Mehrheit der Standorte geantwortet hat. Bis dahin stimmt er nicht ab. Er fragt weiter. „verbund check network“ zeigt, welche Standorte er nicht erreicht.
notice-restored = Dieser Knoten wurde aus einer Sicherung wiederhergestellt. Er nimmt nicht teil, bis die Koordinatoren von ihm aus die nächste Verbundgeneration gründen (verbund federation recover --dry-run).
notice-directive-unrecorded = Anordnung { $number } ist hier in Kraft, steht aber noch nicht im Log. Das geschieht von selbst, sobald es ein Quorum gibt.
notice-lists-expired = Die Sperrliste der CA { $ca } von { $domain } ist am { $end } abgelaufen. Bis eine neuere Liste ankommt, wird kein Zertifikat dieser CA akzeptiert, denn jemand könnte die Liste zurückhalten, um eine Sperrung zu verbergen. Dort prüfen, ob der Schlüssel der CA verfügbar ist (Token, Passphrase) und ob der Standort Verbindung hat.
notice-crypto-ends = Das BSI empfiehlt { $groups } nur noch bis { $year }. Auf andere Gruppen umstellen: verbund federation set-crypto --groups { $rest } --dry-run

notice-no-voter = Kein Standort hat einen aktiven Knoten, darum kann kein Knoten abstimmen. Einen hinzufügen: verbund node add
notice-too-few-organisations = { $organisations ->
    [one] Nur eine Organisation hat einen aktiven Knoten
   *[other] Nur { $organisations } Organisationen haben einen aktiven Knoten
}. Mit 3 Organisationen darf jede einzelne ausfallen, und die anderen können weiter schreiben. Eine weitere einladen: verbund invite
notice-even-organisations = { $organisations } Organisationen nehmen teil, und { $voters } davon stimmen ab. Eine weitere Stimme würde nicht mehr Ausfälle erlauben. Die übrige Organisation erhält alle Daten und stimmt ab, sobald eine der anderen ausfällt. Mit fünf Organisationen stimmen fünf ab, und zwei dürfen ausfallen.
notice-single-land = Alle stimmberechtigten Knoten stehen in { $land }. Fällt dieses Land aus, kann nichts mehr geschrieben werden. Einen Standort aus einem anderen Land einladen: verbund invite
notice-voters-missing = { $voters ->
    [one] Nur ein Knoten stimmt ab, obwohl { $possible } es könnten. Fällt er aus, kann nichts mehr geschrieben werden
   *[other] Nur { $voters } Knoten stimmen ab, obwohl { $possible } es könnten. Darum übersteht der Verbund weniger Ausfälle
}. Weitere Knoten erhalten ihre Stimmen gemeinsam, sobald sie laufen und den Zustand kopiert haben. Dauert das an, „verbund check“ an den Standorten ausführen, deren Knoten nicht abstimmen.

notice-ca-unpublished = Die Zertifikate dieses Standorts nennen ihre Sperrliste nicht, darum erfahren Systeme außerhalb des Verbunds nichts von Sperrungen. Den damaligen Aufruf von „verbund keys init“ mit --pki-url URL wiederholen und listen.pki setzen. Dann den Daemon neu starten.
notice-ca-ends = Die ausstellende CA dieses Standorts läuft am { $end } ab. Danach hat der Standort keine gültigen Zertifikate mehr. Die CA erneuern: verbund keys rotate ca renew
notice-anchor-ends = Das CA-Zertifikat, das der Vertrauensanker dieses Standorts ist, läuft am { $end } ab. Danach hat der Standort keine gültigen Zertifikate mehr. Die CA ersetzen: verbund keys rotate ca prepare
notice-root-ends = Die Wurzel dieses Standorts läuft am { $end } ab. Danach gilt kein Zertifikat unter ihr mehr. Die Wurzel ersetzen: verbund keys rotate root prepare --out wurzel.json
notice-site-ca-ends = Die { $what ->
    [root] Wurzel
   *[ca] ausstellende CA
} von { $site } läuft am { $end } ab. Danach kann der Daemon dort nicht mehr starten. Den Betreiber verständigen; er führt auf seiner Maschine aus: { $command }
notice-site-ca-ended = Die { $what ->
    [root] Wurzel
   *[ca] ausstellende CA
} von { $site } ist am { $end } abgelaufen. Ihre Zertifikate gelten nicht mehr, und der Daemon dort kann nicht starten. Den Betreiber verständigen; er führt auf seiner Maschine aus: { $command }
notice-siem-behind = Das SIEM { $address } nimmt keine Einträge des Prüfprotokolls an ({ $reason }). Das am SIEM, auf dem Weg dorthin oder in den Einstellungen unter syslog beheben. Dieser Standort behält die Einträge und sendet sie danach.

notice-name-updates-fail = Dieser Knoten kann { $count ->
    [one] einen Namen
   *[other] { $count } Namen
} der Zone { $zone } bei { $server } nicht aktualisieren; Nutzer gelangen darum vielleicht noch zu einem früheren Standort. { $reason }
notice-name-connection = Die Verbindung ist gescheitert ({ $reason }). Prüfen, ob der Server läuft und ob dieser Knoten ihn über TCP erreicht.
notice-name-timeout = Der Server antwortet nicht. Prüfen, ob er läuft und ob dieser Knoten ihn über TCP erreicht.
notice-name-key = Der Server lehnt den Schlüssel ab. Name, Algorithmus und Geheimnis in names.keyFiles mit denen des Servers vergleichen.
notice-name-clock = Die Uhren dieses Knotens und des Servers weichen um Minuten voneinander ab. Beide Uhren synchronisieren.
notice-name-unverified = Die Antwort hat keine gültige Signatur. Prüfen, ob updates.server der primäre Nameserver ist und ob kein Proxy seine Antworten ändert.
notice-name-not-authoritative = Der Server ist für { $host } nicht autoritativ. In updates.server den primären Nameserver der Zone angeben.
notice-name-refused = Der Server antwortet für { $host } mit { $code }. Prüfen, ob er der primäre Nameserver der Zone ist und ob der Schlüssel dort Einträge der Typen A, AAAA und TXT abfragen und ändern darf.
notice-name-foreign = { $host } oder _verbund.{ $host } hat Einträge, die dieser Verbund nicht angelegt hat. Diese Einträge auf dem Server löschen, oder die Adressen mit dem TXT-Eintrag „adopt“ unter _verbund.{ $host } übergeben.
notice-name-ahead = Der TXT-Eintrag _verbund.{ $host } ist neuer als das Log des Verbunds. Seinen Text durch „adopt“ ersetzen.
notice-name-contended = Andere Absender ändern { $host } immer wieder. Wenn das anhält, prüfen, wer den Schlüssel noch hat.

notice-appointed-stop = Um das aufzuhalten, zieht ein Standort seine Unterschrift zurück, oder die Koordinatoren widersprechen: verbund reject appointment { $hash }
notice-appointed = Standorte haben neue Koordinatoren berufen ({ $sites }). Die neuen Koordinatoren sind ab { $at } im Amt.
notice-appointing = Standorte wollen neue Koordinatoren berufen ({ $sites }): { $have } von { $need } Unterschriften.
notice-coordinator = Koordinator { $number }
notice-coordinator-named = { $name } (Koordinator { $number })
notice-declared-by-sites = Standorte { $sites }
notice-declared-lapses = Der Schlüssel von { $whose } wurde als verloren gemeldet (von: { $by }). Ist er verloren, zählt er ab { $day } nicht mehr. Ist er es nicht, weist sein Besitzer das nach: verbund coordinator prove
notice-declared = Der Schlüssel von { $whose } wurde als verloren gemeldet (von: { $by }). Ist er verloren, müssen mehr Standorte das melden. Ist er es nicht, weist sein Besitzer das nach: verbund coordinator prove
notice-coordinator-expires = Dieser Schlüssel eines Koordinators wurde zuletzt am { $proven } verwendet. Am { $expires } läuft er endgültig ab. Sein Besitzer verhindert das mit: verbund coordinator prove
notice-coordinator-lapsed = Dieser Schlüssel eines Koordinators ist am { $expired } abgelaufen und entscheidet nichts mehr. Für Ausschlüsse und Neugründungen zählt er noch bis { $leaves }.
notice-coordinator-replace = Die anderen Koordinatoren ersetzen ihn: verbund coordinator replace
notice-coordinators-few = Koordinatoren, die entscheiden können: { $living }, nötig: { $need }. Davon darf { $spare ->
    [0] keiner
   *[1] nur einer
} ausfallen. Weitere hinzufügen: verbund coordinator set
notice-coordinators-too-few = Koordinatoren, die entscheiden können: { $living }, nötig: { $need }. Niemand kann aufgenommen werden, und nichts lässt sich entscheiden, was mehrere Koordinatoren braucht. Die Standorte berufen neue: verbund coordinator appoint
notice-administrator-appointed = Die Koordinatoren haben { $user } zum Administrator von { $organisation } ernannt. Hat dort niemand darum gebeten, sperrt ein Administrator von { $organisation } den Schlüssel: verbund delete key { $key } --org { $organisation }
notice-administrator-alone = { $user } ist der einzige Administrator von { $organisation }. Geht dieser Schlüssel verloren, können nur die Koordinatoren einen anderen ernennen. Einen zweiten hinzufügen: verbund create user --org { $organisation } --key DATEI.pub, danach verbund create role KENNUNG administrator --org { $organisation }
notice-excluded-lately = Ausgeschlossen ist { $who }. Der Bericht für die Akten zeigt, welche Standorte das durchgesetzt haben: verbund audit report { $number } --out bericht.html
notice-ran-twice = Eine Kopie des Knotens { $node } lief bis { $until } ({ $first } und { $second }). Die Kopie hat angehalten, aber ihr Verzeichnis enthält noch die Schlüssel des Standorts. Dieses Verzeichnis löschen, falls noch nicht geschehen. Dieser Hinweis endet von selbst.
notice-declared-then = Bis dahin sind zu wenige Koordinatoren da, um etwas zu entscheiden. Danach berufen die Standorte neue: verbund coordinator appoint
