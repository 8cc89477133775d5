### Probleme: die Fehler der HTTP-API. Programme vergleichen ihre Typen, nicht diese Texte.

## Titel, nach dem Namen des Typs
problem-title-malformed = Anfrage nicht lesbar
problem-title-too-large = Zu groß
problem-title-not-enabled = Noch nicht aktiviert
problem-title-wrong-federation = Für einen anderen Verbund
problem-title-wrong-generation = Für eine andere Generation des Verbunds
problem-title-unknown-key = Schlüssel nicht registriert
problem-title-key-revoked = Schlüssel gesperrt
problem-title-bad-signature = Signatur ungültig
problem-title-expired = Abgelaufen
problem-title-valid-too-long = Zu lange gültig
problem-title-no-session = Sitzung nicht offen
problem-title-session-not-new = Sitzungsnummer schon verwendet
problem-title-too-many-sessions = Zu viele Sitzungen
problem-title-sequence-too-old = Laufende Nummer zu alt
problem-title-sequence-reused = Laufende Nummer schon verwendet
problem-title-not-authorised = Nicht berechtigt
problem-title-suspended = Mitgliedschaft ausgesetzt
problem-title-version-mismatch = Inzwischen geändert
problem-title-already-exists = Schon vorhanden
problem-title-not-found = Nicht vorhanden
problem-title-invalid = Wert nicht zulässig
problem-title-invitation-spent = Einladung nicht verwendbar
problem-title-bad-proof = Besitznachweis ungültig
problem-title-not-now = Jetzt nicht: außerhalb der Wartungsfenster
problem-title-conflict = Widerspricht dem Zustand des Verbunds
problem-title-excluded = Ausgeschlossen
problem-title-bad-directive = Anordnung ungültig
problem-title-algorithm-retired = Schlüsselverfahren nicht mehr zulässig
problem-title-key-lapsed = Schlüssel abgelaufen
problem-title-no-leader = Kein Leader
problem-title-outcome-unknown = Ergebnis unbekannt
problem-title-low-disk = Festplatte fast voll
problem-title-writes-stopped = Schreiben gestoppt
problem-title-no-quorum = Kein Quorum
problem-title-starting = Noch nicht bereit
problem-title-stopping = Wird beendet
problem-title-busy = Überlastet
problem-title-timeout = Zeitüberschreitung
problem-title-gone = Nicht mehr verfügbar
problem-title-lagged = Zu langsam gelesen
problem-title-range-not-held = Bereich nicht im Archiv
problem-title-internal = Interner Fehler
problem-title-unauthenticated = Zertifikat erforderlich
problem-title-cross-origin = Aufruf von einer fremden Webseite
problem-title-clock = Uhren weichen voneinander ab
problem-title-csr-refused = Zertifikatsantrag abgelehnt
problem-title-ca-unavailable = Zertifizierungsstelle nicht verfügbar
problem-title-too-many-streams = Zu viele Datenströme
problem-title-no-such-path = Kein solcher Pfad
problem-title-method-not-allowed = Methode nicht erlaubt
problem-title-bad-query = Ungültiger Anfrageparameter
problem-title-bad-header = Ungültige Kopfzeile
problem-title-idempotency-key-mismatch = Idempotency-Key passt nicht zum Umschlag
problem-title-precondition-mismatch = If-Match passt nicht zum Umschlag
problem-title-unsupported-media-type = Inhaltstyp nicht unterstützt
problem-title-body-timeout = Anfrage kam nicht vollständig an

## Antworten des Verbunds
problem-busy = Es sind zu viele Anfragen in Arbeit. Nichts wurde geändert. In einigen Sekunden noch einmal versuchen.
problem-stopping = Der Knoten wird beendet. Einen anderen Knoten fragen.
problem-timeout = Zeitüberschreitung bei der Anfrage. Nichts wurde geändert. In einigen Sekunden noch einmal versuchen.
problem-no-leader = Zurzeit ist kein Leader erreichbar. Nichts wurde geändert. In einigen Sekunden noch einmal senden.
problem-outcome-unknown = Ob die Änderung angenommen wurde, ist nicht bekannt. Denselben Umschlag noch einmal senden: Er wirkt nur einmal und liefert das erste Ergebnis.
problem-low-disk = Es sind nur noch { $free } auf der Festplatte frei, nötig sind { $needed }. Bis dahin werden höchstens Failover, Löschen und Sperren angenommen: Platz schaffen.
problem-leader-low-disk = Schreiben ist gestoppt: Die Festplatte des Leaders, Knoten { $node }, ist fast voll, und kein Knoten mit genug Platz kann ihn ablösen. Dort Platz schaffen.
problem-no-quorum = Für linearisierbares Lesen fehlt die Mehrheit. Mit ?consistency=stale liefert dieser Knoten seinen letzten Stand und dessen Alter.
problem-disk-full = Die Festplatte dieses Knotens ist voll, deshalb hat er nicht den aktuellen Stand. Einen anderen Standort fragen, oder mit ?consistency=stale den letzten Stand dieses Knotens lesen.
problem-starting = Der Knoten hat noch keinen Stand. Er wartet auf seine Aufnahme oder lädt den ersten Snapshot.
problem-clocks = Der Knoten hat noch keinen Stand. { $reason }
problem-gone = Änderungen vor Index { $oldest } sind nicht mehr verfügbar. Ohne from und Last-Event-ID neu beginnen: Dann kommt zuerst der ganze Stand.
problem-lagged = Die Ereignisse wurden zu langsam gelesen. Mit der letzten Ereignisnummer fortsetzen.
problem-range-not-held = Das Archiv dieses Standorts enthält die Einträge { $oldest } bis { $newest }.
problem-range-not-confirmed = Ein Export endet bei einem Index, den eine Mehrheit der Standorte bestätigt hat. Bis { $wanted } gibt es keinen; der erste ist { $first }.
problem-nothing-confirmed = Noch hat keine Mehrheit der Standorte einen Index bis { $wanted } bestätigt. In einigen Sekunden noch einmal versuchen.
problem-archive = Das Archiv kann nicht gelesen werden: { $reason }
problem-csr = Ungültiger Zertifikatsantrag: { $reason }
problem-ca = Die CA des Standorts kann zurzeit nicht signieren: { $reason }

## Anordnungen
problem-directive-ahead = Die Anordnung gilt für Version { $found } der Koordinatoren, dieser Knoten kennt aber erst Version { $known }. Sie tritt hier in Kraft, sobald er aufgeholt hat. Die Anordnung auch an einem anderen Standort einreichen.
problem-recovery = Der Knoten, der den Verbund neu gründen soll, lehnt die Neugründung ab: { $reason }.
problem-directive-not-stored = Dieser Knoten kann die Anordnung nicht speichern: { $reason }. An einem anderen Standort einreichen.
problem-log-end = Dieser Knoten kann das Ende seines Logs nicht ermitteln: { $reason }.
problem-unknown-directive = Dieser Knoten kennt keine Anordnung { $wanted }.

## Wer fragt
problem-no-certificate = Zum Lesen ist ein Benutzerzertifikat erforderlich. POST /v1/certificates stellt es aus, wenn der Antrag mit einem registrierten Schlüssel signiert ist.
problem-not-a-user = { $id } ist kein Benutzer. Nur Benutzer des Verbunds dürfen lesen.
problem-certificate-key = Der Schlüssel dieses Zertifikats ist gesperrt oder nicht registriert. Mit einem gültigen Schlüssel ein neues Zertifikat beantragen.
problem-cross-origin = Webseiten anderer Herkunft dürfen diese Schnittstelle nicht aufrufen.
problem-clock = Die Uhr dieses Rechners weicht um mehr als { $minutes } Minuten von der Uhr des Standorts ab, oder der Antrag ist zu alt. Die Uhr stellen und einen neuen Antrag senden.
problem-too-many-streams = Es sind schon { $limit } Datenströme offen; mehr sind nicht erlaubt. Erst andere schließen.
problem-not-signed = Verbund-Asked fehlt. Diese Anfrage muss selbst signiert sein; das Zertifikat allein genügt nicht.
problem-unreadable-proof = Verbund-Asked ist nicht lesbar.

## Pfade
problem-no-such-path = Diesen Pfad gibt es nicht. Alle Pfade stehen in /v1/openapi.json.
problem-method-not-allowed = Dieser Pfad unterstützt die Methode nicht. Die erlaubten Methoden stehen in der Kopfzeile Allow.
problem-path-name = Der Name im Pfad ist ungültig: { $reason }
problem-path-not-utf-8 = Der Pfad ist kein gültiges UTF-8.
problem-unknown-kind = Unbekannte Art. Möglich sind: { $kinds }.
problem-no-resource = { $kind } { $name } gibt es nicht.
problem-key-id = Eine Schlüsselkennung besteht aus 64 Hexadezimalziffern in Kleinbuchstaben.
problem-no-key = Der Schlüssel { $key } ist nicht registriert.

## Kopfzeilen
problem-header-differs = { $header } ist { $got }, im Umschlag steht aber { $wanted }. Es gilt der Umschlag: Kopfzeile weglassen oder angleichen.
problem-header-unreadable = Die Kopfzeile { $name } kommt mehrmals vor oder ist nicht lesbar. Einmal angeben, als ASCII-Text.
problem-media-type = Content-Type muss { $accepted } sein, ohne Content-Encoding.
problem-client-too-old = Dieses Programm ist zu alt für den Daemon des Standorts. Auf Verbund { $version } aktualisieren.
problem-last-event-id = Last-Event-ID ist keine Ereignisnummer dieser Schnittstelle.

## Inhalt der Anfrage
problem-body-too-large = Der Inhalt ist zu groß; erlaubt sind { $limit } Byte.
problem-body-timeout = Die Anfrage kam nicht rechtzeitig vollständig an. Nichts wurde geändert.
problem-malformed = Der Inhalt kann nicht gelesen werden: { $reason }
problem-malformed-incomplete = er ist unvollständig
problem-malformed-stream = der Datenstrom endet mitten in einem Umschlag
problem-malformed-workload = er beschreibt das Fachverfahren { $found }, der Pfad aber { $wanted }

## Anfrageparameter: was an einem falsch ist, nach seinem Namen
problem-bad-query = Ungültige Anfrageparameter: { $reason }.
problem-query-limit = erlaubt sind 1 bis { $max }
problem-query-fields = { $path } ist kein Pfad unter metadata, spec oder status
problem-query-selector = { $condition } ist keine Bedingung wie spec.organisation=dataport
problem-query-continue = gehört nicht zur vorigen Seite dieser Liste. Von vorn beginnen.
problem-query-kinds = erlaubt sind { $kinds }, durch Kommas getrennt
problem-query-position = erlaubt sind now, ein Index oder Index.Teil
problem-query-ahead = ist größer als der letzte Index ({ $newest }). Prüfen, ob die Angabe aus einem anderen Verbund stammt.
problem-query-after-to = ist größer als to
problem-query-needs-chain = ist nur zusammen mit chain erlaubt
problem-query-after-alone = ist nicht zusammen mit from oder manifest erlaubt
problem-query-tail = höchstens { $max }
problem-query-name = ist kein gültiger Name

## Warum ein Agent nicht geantwortet hat
problem-agent-not-connected = Der Agent des Clusters { $cluster } ist mit keinem erreichbaren Knoten des Standorts { $site } verbunden. Prüfen, ob er läuft.
problem-agent-silent = Der Agent des Clusters { $cluster } hat nicht rechtzeitig geantwortet.
problem-daemon-too-old = der Daemon des Standorts { $site } ist zu alt für dieses Programm
problem-daemon-too-old-remedy = Zuerst die Daemons aktualisieren, eine Version nach der anderen, wie es die Versionshinweise beschreiben.
problem-agent-too-old = Der Agent des Clusters { $cluster } ist zu alt für diesen Daemon. Seine Fachverfahren laufen weiter, aber dort startet und ändert sich nichts. Auf Verbund { $version } aktualisieren.
problem-agent-older = Der Agent des Clusters { $cluster } oder ein Knoten des Standorts { $site } ist zu alt für diese Anfrage. Aktualisieren.
problem-agent-failed = Der Agent des Clusters { $cluster } kann die Anfrage nicht beantworten: { $reason }
problem-site-unreachable = Kein Knoten des Standorts { $site } hat geantwortet: { $reason }
problem-title-too-many-requests = Zu viele Anfragen
