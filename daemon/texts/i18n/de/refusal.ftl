# What refusals say: each sentence has the name that it has in the model, with hyphens.

## refusals as a whole
refusal-refused-before = Diese signierte Änderung wurde schon einmal abgelehnt, und nur die erste Antwort nannte den Grund. Als neue Änderung gesendet, wird sie noch einmal geprüft.
refusal-malformed = Die signierte Änderung ist nicht lesbar: { $reason }
refusal-too-large = { $what }: { $found }, erlaubt sind { $limit }
refusal-not-enabled = In diesem Verbund noch nicht eingeschaltet: { $what }
refusal-wrong-federation = Die signierte Änderung gilt dem Verbund { $found }, nicht diesem
refusal-wrong-generation = Die signierte Änderung gilt der Verbundgeneration { $found }, in Kraft ist aber { $current }
refusal-unknown-key = Der Schlüssel { $key } ist nicht registriert
refusal-key-revoked = Der Schlüssel { $key } ist gesperrt
refusal-bad-signature = Die Signatur passt nicht zum Schlüssel { $key } und zur signierten Änderung: sie erneut signieren
refusal-expired = Die signierte Änderung galt bis { $end }, die Zeit im Log ist aber { $now }
refusal-valid-too-long = Die signierte Änderung gilt bis { $end }, und das ist zu lange nach der Zeit im Log, { $now }
refusal-no-session = Die Sitzung { $session } dieses Schlüssels ist nicht offen: eine neue Sitzung öffnen
refusal-session-not-new = Die Sitzung { $session } lässt sich nicht öffnen: Die letzte dieses Schlüssels hatte die Nummer { $last }. Eine höhere verwenden
refusal-too-many-sessions = Der Schlüssel hat schon { $limit } offene Sitzungen, mehr sind nicht erlaubt; die erste endet am { $end }
refusal-sequence-too-old = Die laufende Nummer { $sequence } ist zu alt für diese Sitzung; die älteste erlaubte ist { $oldest }
refusal-sequence-reused = Die laufende Nummer { $sequence } dieser Sitzung wurde schon für eine andere Änderung verwendet
refusal-not-authorised = { $author } darf das nicht. Berechtigt: { $needed }
refusal-suspended = { $what } ist ausgesetzt
refusal-version-mismatch = { $what } hat die Version { $found }, nicht { $expected }, wurde also inzwischen geändert: neu lesen und neu entscheiden
refusal-already-exists = { $what } ist schon vorhanden (Version { $version })
refusal-not-found = { $what } ist nicht vorhanden
refusal-invalid = { $field }: { $reason }
refusal-invitation-spent = Die Einladung { $reason }
refusal-bad-proof = Der Besitznachweis ist ungültig für diesen Schlüssel: { $which }. Die Anfrage neu erzeugen
refusal-freeze-of = { $whose }: Eine Sperrzeit gilt ({ $reason })
refusal-no-window-of = { $whose }: kein Wartungsfenster ist offen
refusal-not-now = Das Fachverfahren { $workload } lässt sich jetzt nicht verlegen. { $why }. Die Wartungsfenster überschneiden sich nie, darum geht es nur als Notfall-Change mit Begründung
refusal-not-before = Das Fachverfahren { $workload } lässt sich jetzt nicht verlegen. { $why }. Möglich ab { $next }, oder vorher als Notfall-Change mit Begründung
refusal-excluded = { $what } ist ausgeschlossen. Zurück geht es nur mit einer Einladung, einem neuen Namen und neuen Schlüsseln
refusal-bad-directive = Die Anordnung ist nicht gültig: { $reason }
refusal-algorithm-retired = Der Schlüssel { $key } verwendet { $algorithm }, was die Version { $profile } des Kryptoprofils nicht zulässt: einen anderen Schlüssel registrieren
refusal-key-lapsed = Der Koordinatorenschlüssel { $key } ist am { $since } abgelaufen, weil er ein Jahr lang nicht verwendet wurde. Er lässt sich nicht verlängern: Die anderen Koordinatoren müssen ihn ersetzen

## who and what
refusal-passkey-authors = Signieren mit einem Passkey
refusal-gateway-authors = Signieren über ein Gateway
refusal-sealed-parts = versiegelte Teile
refusal-unused-recovery = eine Neugründung, die nicht ausgeführt wurde, ins Log schreiben
refusal-commands-of-format = Befehle des Log-Formats { $format }
refusal-log-entry = Der Eintrag im Log
refusal-envelope = Der Umschlag
refusal-statement = Die signierte Änderung
refusal-document = Das Dokument
refusal-display-name = Der Anzeigename
refusal-depth-of-organisations = Die Zahl der Ebenen von Organisationen
refusal-number-of = Die Zahl von { $things }
refusal-trust-anchors = Die Zahl der Vertrauensanker
refusal-signatures = Die Zahl der Unterschriften
refusal-copies = Die Zahl der Kopien
refusal-coordinators = Die Zahl der Koordinatoren
refusal-policies = Die Zahl der Richtlinien
refusal-nodes-left-behind = Die Zahl der Knoten, die zurückbleiben
refusal-recipients = Die Zahl der Empfänger
refusal-addresses = Die Zahl der Adressen
refusal-suspended-members = Die Zahl der ausgesetzten Mitglieder
refusal-statements = Die Zahl der Aussagen stimmberechtigter Knoten
refusal-sites = Die Zahl der Standorte
refusal-ciphertext-bytes = Die Zahl der Bytes von { $field }
refusal-appointments-of-site = Die Zahl der Berufungen des Standorts
refusal-clusters-of-site = Die Zahl der Cluster des Standorts
refusal-findings-of-site = Die Zahl der Befunde des Standorts
refusal-finding-bytes-of-site = Die Zahl der Bytes der versiegelten Befunde des Standorts
refusal-cas-of-site = Die Zahl der CAs des Standorts
refusal-retired-cas-of-site = Die Zahl der abgelösten CAs des Standorts
refusal-nodes-of-site = Die Zahl der Knoten des Standorts
refusal-vetoes-of-site = Die Zahl der Lizenzvetos des Standorts
refusal-entries-of-organisation = Die Zahl der Katalogeinträge der Organisation
refusal-workloads-of-organisation = Die Zahl der Fachverfahren der Organisation
refusal-organisations-below = Die Zahl der Organisationen darunter
refusal-users-of-organisation = Die Zahl der Benutzer der Organisation
refusal-keys-of-organisation = Die Zahl der Schlüssel der Organisation
refusal-keys-of-user = Die Zahl der Schlüssel des Benutzers
refusal-drafts-of-coordinator = Die Zahl der Anordnungen, die der Koordinator vorgeschlagen hat
refusal-evidence-of-subject = Die Zahl der Nachweise für diesen Standort oder Cluster
refusal-exceptions-of-workload = Die Zahl der Ausnahmen des Fachverfahrens
refusal-reports-of-workload = Die Zahl der offenen Störungen, die zum Fachverfahren gemeldet wurden
refusal-secrets-of-workload = Die Zahl der Geheimnisse des Fachverfahrens
refusal-secret-bytes-of-workload = Die Zahl der Bytes der versiegelten Geheimnisse des Fachverfahrens
refusal-changes-of-workload = Die Zahl der offenen Standard-Changes des Fachverfahrens
refusal-either = { $one } oder { $other }
refusal-coordinator = Koordinator { $key }
refusal-agent = Agent des Clusters { $cluster }
refusal-invitations-key = Der Einmalschlüssel einer Einladung
refusal-every-member = jedes Mitglied
refusal-a-coordinator = ein Koordinator
refusal-invited-site = ein Standort mit Einladung
refusal-a-node = ein Knoten
refusal-node-or-coordinator = ein Knoten oder ein Koordinator
refusal-coordinator-or = ein Koordinator oder { $other }
refusal-user-with-role = ein Benutzer mit der Rolle { $role }
refusal-user-with-role-in = ein Benutzer mit der Rolle { $role } in der Organisation { $organisation }
refusal-user-with-role-for = ein Benutzer mit der Rolle { $role } für den Standort { $site }
refusal-admission-or-proposal = Aufnahmeanfrage oder Vorschlag { $subject }
refusal-directive-number = Anordnung { $number }
refusal-key-of-organisation = Schlüssel { $key } der Organisation { $organisation }
refusal-ca-of-site = CA { $key }, { $site }
refusal-anchor-of-site = Vertrauensanker { $key }, { $site }
refusal-copy-on-cluster = die Kopie des Fachverfahrens { $workload } auf { $cluster }
refusal-copy-at-cluster = Eine Kopie des Fachverfahrens { $workload } auf dem Cluster { $cluster }
refusal-cluster-of-site = Cluster { $cluster } des Standorts { $site }
refusal-excluded-already = { $what } ist schon ausgeschlossen
refusal-site-among-members = Mitgliedsstandort { $site }
refusal-node-of-site = Knoten { $node } des Standorts { $site }
refusal-straggler = Knoten { $node } des Standorts { $site } ({ $why })

## keys whose possession is proved
refusal-issuing-ca = ausstellende CA
refusal-new-issuing-ca = neue ausstellende CA
refusal-present-issuing-ca = bisherige ausstellende CA
refusal-new-root = neue Wurzel
refusal-present-root = bisherige Wurzel
refusal-node-key = Knoten

## what could not be read
refusal-other-author = der Umschlag nennt einen anderen Schlüssel als die signierte Änderung darin
refusal-entry-version = die Version des Log-Eintrags ist unbekannt
refusal-entry-form = der Log-Eintrag muss aus einem Zeitstempel und einem Umschlag bestehen
refusal-envelope-form = die Bytes sind nicht genau ein Umschlag
refusal-statement-form = die signierte Änderung ist kein JSON des erwarteten Schemas
refusal-statement-version = die Schemaversion der signierten Änderung ist unbekannt
refusal-directive-form = der Inhalt ist kein JSON des erwarteten Schemas

## members and roles
refusal-last-voter = Das ist der letzte stimmberechtigte Knoten: zuerst einen anderen hinzufügen
refusal-no-voter-left = Kein stimmberechtigter Knoten bliebe übrig: stattdessen einen neuen Verbund gründen
refusal-is-leaving = { $member } verlässt gerade den Verbund
refusal-has-left = { $member } hat den Verbund verlassen
refusal-not-leaving = { $member } verlässt den Verbund nicht
refusal-of-organisation-not = { $what } gehört der Organisation { $owner }, nicht { $organisation }
refusal-copies-left-on = { $copies ->
    [one] Ein Fachverfahren hat noch eine Kopie auf { $cluster }: warten, bis es verlegt ist (verbund get placements)
   *[other] { $copies } Fachverfahren haben noch eine Kopie auf { $cluster }: warten, bis sie verlegt sind (verbund get placements)
}
refusal-still-votes = Der Knoten { $node } stimmt noch ab; gleich ersetzt ihn ein anderer
refusal-workloads-left = { $workloads ->
    [one] Die Organisation { $organisation } hat noch ein Fachverfahren: es zuerst löschen
   *[other] Die Organisation { $organisation } hat noch { $workloads } Fachverfahren: sie zuerst löschen
}
refusal-below-leaving = Die Organisation { $below } gehört zur Organisation { $organisation } und muss zuerst austreten
refusal-no-role-left = eine Organisation braucht mindestens eine Rolle
refusal-role-needed-below = Die Organisation { $organisation }, die dazugehört, braucht diese Rolle noch: sie zuerst dort entziehen
refusal-role-is-bound = Benutzer { $organisation }.{ $user } hat noch die Rolle { $role }: sie ihm zuerst entziehen
refusal-has-workloads = Die Organisation { $organisation } hat Fachverfahren, darum muss sie die Rolle dafür behalten
refusal-has-entries = Die Organisation { $organisation } hat Katalogeinträge, darum muss sie die Rolle dafür behalten
refusal-has-site = Die Organisation { $organisation } hat einen Standort, darum muss sie die Rolle dafür behalten
refusal-only-own-roles = die Organisation { $organisation } kann nur Rollen vergeben, die sie selbst hat
refusal-cannot-give-role = die Organisation { $organisation } hat keine Rolle, mit der sie { $role } vergeben darf
refusal-administrator-of-all = ein Administrator lässt sich nicht auf einzelne Standorte beschränken
refusal-site-of-another = der Standort { $site } gehört nicht zur Organisation { $organisation }
refusal-last-administrator = { $organisation } hätte keinen Administrator mit Schlüssel mehr: zuerst einen anderen anlegen
refusal-plain-text = muss Text ohne Steuerzeichen sein
refusal-was-removed = { $node } wurde schon entfernt
refusal-does-not-return = { $node } wurde entfernt und kann nicht zurückkehren
refusal-no-node-id-left = In dieser Verbundgeneration sind keine Knoten-IDs mehr frei
refusal-no-address = eine Adresse muss aus Netz, Host und Port bestehen
refusal-nobody-suspended = eine Aussetzung muss mindestens ein Mitglied nennen
refusal-not-over = { $what } ist noch nicht beendet

## invitations and admissions
refusal-is-over = { $time } ist schon vergangen
refusal-at-the-latest = der späteste mögliche Zeitpunkt ist { $latest }
refusal-invitation-was-used = Die Einladung wurde schon für die Anfrage { $request } verwendet und lässt sich nicht mehr widerrufen
refusal-taken-back = wurde widerrufen
refusal-used-for = wurde schon für die Anfrage { $request } verwendet
refusal-ended-at = ist am { $end } abgelaufen
refusal-invites-site = die Einladung gilt dem Standort { $site }
refusal-invites-organisation = die Einladung gilt der Organisation { $organisation }
refusal-key-is-anothers = { $site } verwendet den Schlüssel eines Vertrauensankers oder der ausstellenden CA schon
refusal-anchor-name-is-anothers = { $site } verwendet den Namen eines Vertrauensankers schon
refusal-not-below-anchor = es ist kein Vertrauensanker, und kein Vertrauensanker hat es ausgestellt
refusal-no-certificate = muss ein X.509-Zertifikat in DER sein
refusal-certificate-ended = das Zertifikat ist am { $end } abgelaufen: ein neues ausstellen
refusal-request-was-refused = Koordinator { $coordinator } hat die Anfrage abgelehnt: { $reason }
refusal-request-was-admitted = Die Anfrage wurde schon als Knoten { $node } aufgenommen und lässt sich nicht mehr ablehnen
refusal-one-request = muss 0 sein: eine Einladung erlaubt eine Anfrage
refusal-opened-with-zero = muss 0 sein, um eine Sitzung zu öffnen
refusal-has-no-version = dieser Befehl ändert keine Ressource, darum gibt es keine Version zu prüfen

## coordinators
refusal-enough-coordinators = { $living } Koordinatoren können entscheiden, und { $need } genügen: Sie können die anderen selbst ersetzen
refusal-no-site-signed = kein Standort hat unterschrieben: zuerst Standorte unterschreiben lassen
refusal-appointment-stopped = Die Koordinatoren haben diese Berufung gestoppt: sich mit ihnen einigen und andere berufen
refusal-set-has-changed = Version { $version } ist nicht die nächste, das ist { $next }: die Koordinatoren haben gewechselt. Die Berufung neu anlegen
refusal-signature-taken-back = { $site } hat seine Unterschrift zurückgezogen und kann diese Berufung nicht noch einmal unterschreiben. Er kann eine andere unterschreiben
refusal-no-signature-of-site = Die Unterschrift des Standorts passt nicht zu dieser Berufung oder stammt nicht von seinem Vertrauensanker: noch einmal unterschreiben
refusal-has-not-signed = { $site } hat diese Berufung nicht unterschrieben
refusal-notice-runs = Diese Berufung kann noch nicht wirksam werden: Ihre Frist läuft noch, oder zu wenige Standorte haben unterschrieben
refusal-nobody-may-suspend = { $member } lässt sich nicht aussetzen: Weniger als { $need } Koordinatoren können entscheiden. Warten, bis neue Koordinatoren im Amt sind
refusal-own-sealing-only = Jede Person kann nur ihre eigenen Versiegelungsschlüssel und Unterschriften schreiben und löschen
refusal-sealed-draft-void = Eine andere Anordnung hat diese Nummer, oder die Koordinatoren haben gewechselt. Entwerfen Sie den Ausschluss neu
refusal-sealed-signatures-of-coordinator = Die Zahl der versiegelten Unterschriften des Koordinators
refusal-own-name-only = Den Namen eines Koordinators kann nur die Person setzen, der der Schlüssel gehört
refusal-proposal-void = Der Vorschlag ist ungültig: Er stammt aus der Zeit der Version { $made } der Liste der Koordinatoren, in Kraft ist Version { $current }. Neu vorschlagen
refusal-directives-are-signed = Der Vorschlag ist eine Anordnung und muss unterschrieben werden: verbund approve
refusal-only-directives-are-signed = Der Vorschlag ist keine Anordnung: Er braucht eine Zustimmung, keine Unterschrift
refusal-bad-threshold = { $threshold } von { $keys } ist nicht möglich: jeden Schlüssel einmal nennen, und als Schwelle mehr als die Hälfte
refusal-not-next-format = Das Log-Format { $format } lässt sich nicht einschalten: in Gebrauch ist { $current }, und nur das nächste ist möglich
refusal-no-key-named = mindestens einen Schlüssel nennen
refusal-own-key-is-there = der Schlüssel, der diese Meldung unterschreibt, ist nicht verloren
refusal-key-of-nobody = { $key } gehört keinem Koordinator, der entscheiden kann
refusal-others-are-enough = { $left } andere Koordinatoren können entscheiden, und { $need } genügen: Sie können die fehlenden ersetzen (verbund coordinator replace)
refusal-key-counts-until = Der Schlüssel { $key } des Koordinators ist für Ausschlüsse noch gültig bis { $end }
refusal-coordinators-set-tasks = Nur Koordinatoren legen Aufgaben an; die zuständige Organisation kann sie nur abschließen
refusal-nothing-handed-over = Der Vorschlag übergibt kein Fachverfahren
refusal-only-nodes-can = Nur ein Knoten kann melden, was er unterstützt
refusal-would-cut-off = Diese Knoten unterstützen das Kryptoprofil nicht und würden zurückgelassen: { $nodes }. Sie zuerst aktualisieren oder ersetzen
refusal-would-end-quorum = Zu viele stimmberechtigte Knoten unterstützen das Kryptoprofil nicht, sodass keine Mehrheit bliebe: sie zuerst aktualisieren oder ersetzen
refusal-needs-more-margin = { $found } ist zu klein für diese Lease und Gangabweichung; nötig sind mindestens { $least }

## directives
refusal-follows-number = Anordnung { $number } kann nicht auf Anordnung { $found } folgen
refusal-predecessor-missing = Anordnung { $number } folgt auf Anordnung { $before }, die nicht im Log steht: diese zuerst einreichen
refusal-proposer-signs = eine Anordnung muss unterschrieben sein, bevor sie vorgeschlagen wird
refusal-recovery-is-a-file = eine Neugründung lässt sich nicht im Log vorschlagen, weil der Verbund kein Quorum hat: sie den Koordinatoren als Datei senden
refusal-directive-in-force = Die Anordnung { $number } ist schon in Kraft: diese neu vorbereiten
refusal-proposal-done = Der Vorschlag ist schon ausgeführt, darum lässt sich nichts mehr zurückziehen

## keys and certificates of a site
refusal-wrong-algorithm = der Schlüssel verwendet { $found }, nötig ist { $wanted }
refusal-off-curve = der Schlüssel ist beschädigt (kein Punkt seiner Kurve): ihn neu kopieren oder neu erzeugen
refusal-path-not-zero = seine Pfadlänge muss 0 sein
refusal-no-room-below = darunter lässt sich keine CA ausstellen: seine Pfadlänge oder die des Übergangszertifikats ist 0
refusal-not-the-sites-root = keine registrierte Wurzel des Standorts hat es ausgestellt
refusal-root-goes = Die Wurzel, die es ausgestellt hat, wird ersetzt: es von der neuen ausstellen lassen
refusal-key-was-anothers = Sein Schlüssel gehört oder gehörte schon zu { $site }: einen neuen Schlüssel erzeugen
refusal-anchor-of-name = So heißt schon ein Vertrauensanker von { $site }
refusal-ca-announced = Eine CA ist schon angekündigt: sie zuerst aktivieren oder zurückziehen
refusal-ca-has-issued = Zurückziehen lässt sich nur eine CA, die nie ein Zertifikat ausgestellt hat: bei dieser zuerst taint, dann revoke
refusal-taint-first = Bei dieser CA zuerst taint: Dann werden ihre Zertifikate ersetzt, bevor sie ungültig werden
refusal-ca-issues = Diese CA stellt jetzt die Zertifikate des Standorts aus: zuerst eine andere aktivieren
refusal-ca-never-issued = Diese CA hat nie ein Zertifikat ausgestellt: sie stattdessen zurückziehen
refusal-anchor-is-replaced = Der Vertrauensanker des Standorts wird schon ersetzt: das abschließen, oder den neuen zurückziehen
refusal-link-of-another = es gilt für einen anderen Namen oder Schlüssel als den der neuen Wurzel
refusal-has-own-root = der Standort hat eine eigene Wurzel, die ein Übergangszertifikat für die neue ausstellen muss
refusal-only-nodes-trust = Nur ein Knoten kann melden, welchen Vertrauensankern er vertraut
refusal-anchor-not-trusted = Diese Knoten vertrauen dem neuen Vertrauensanker noch nicht: { $nodes }. Diese Knoten starten, oder die verlorenen entfernen
refusal-no-other-anchor = Das ist der einzige Vertrauensanker des Standorts, und ohne ihn würde dem Standort niemand mehr vertrauen: zuerst einen anderen hinzufügen
refusal-ca-below-root = Diese Wurzel hat eine CA ausgestellt, die der Standort noch hat: eine neue CA von der anderen Wurzel ausstellen lassen, dann die alte entfernen

## clusters and leases
refusal-cluster-of-another = Der Cluster { $cluster } gehört schon zum Standort { $site }: einen anderen Namen wählen
refusal-copies-rely-on = { $copies ->
    [one] Ein Fachverfahren auf { $cluster } braucht { $field }: es zuerst verlegen
   *[other] { $copies } Fachverfahren auf { $cluster } brauchen { $field }: sie zuerst verlegen
}
refusal-copies-lie-on = { $copies ->
    [one] Ein Fachverfahren hat eine Kopie auf { $cluster }: den Cluster sperren, dann das Fachverfahren verlegen
   *[other] { $copies } Fachverfahren haben eine Kopie auf { $cluster }: den Cluster sperren, dann die Fachverfahren verlegen
}
refusal-bad-coordinates = { $latitude } und { $longitude } sind keine Koordinaten in Millionstel Grad: erlaubt ist -90000000 bis 90000000 und -180000000 bis 180000000
refusal-bad-country = „{ $found }“ ist kein Ländercode: zwei Großbuchstaben verwenden (ISO 3166-1), etwa DE
refusal-site-was-lost = Der Standort { $site } ist ausgefallen: Eine Lease lässt sich erst öffnen, wenn er zurück ist
refusal-not-next-generation = Die Lease-Generation { $generation } lässt sich nicht öffnen: die letzte ({ $lease }) ist { $last }
refusal-nothing-to-refuse = angegeben ist die Ablehnung eines stimmberechtigten Knotens, aber keine Lease-Generation ist offen, für die sie gelten könnte
refusal-refusal-needed = Die Lease-Generation { $generation } ist offen ({ $lease }), darum muss die Ablehnung eines stimmberechtigten Knotens angegeben sein
refusal-generation-is-open = Die Lease-Generation { $generation } lässt sich nicht beenden: offen ist { $found } ({ $lease })
refusal-generation-is-closed = Die Lease-Generation { $generation } lässt sich nicht beenden: { $found } ist schon geschlossen ({ $lease })
refusal-site-is-lost = { $site } ist schon ausgefallen (Nummer { $found }), darum ist die Feststellung zur Nummer { $number } wirkungslos
refusal-site-is-there = { $site } ist schon zurückgekehrt (Nummer { $found }), darum ist die Feststellung zur Nummer { $number } wirkungslos
refusal-no-verdict = Die Aussagen der stimmberechtigten Knoten belegen keine Feststellung: { $error }
refusal-other-membership = Die Ablehnung wurde signiert, als andere Knoten stimmberechtigt waren
refusal-no-voter = { $node } ist nicht stimmberechtigt

## workloads
refusal-workload-of-another = Das Fachverfahren { $workload } gehört der Organisation { $owner }
refusal-workload-is-stopped = { $workload } wurde gelöscht und wird gerade gestoppt
refusal-plan-has-changed = Der Plan hat sich geändert: Er ist jetzt { $found }, nicht { $expected }. Den neuen Plan prüfen
refusal-plan-breaks-rule = Der Plan für das Fachverfahren { $workload } verletzt eine Regel: { $violation }
refusal-no-organisation = „{ $found }“ ist keine Organisation des Verbunds
refusal-no-site = „{ $found }“ ist kein Standort des Verbunds
refusal-runs-unguarded = guard ist nur möglich, wenn keine Kopie ohne den Wächter läuft
refusal-sealed-twice = „{ $found }“ steht auch unter spec.secrets; erlaubt ist eines von beiden
refusal-budget-too-long = { $found } ist zu lang: auf der Fencing-Stufe guard und mit einer Lease von { $lease } sind höchstens { $most } erlaubt
refusal-loss-not-accepted = Die Kopie auf dem Cluster { $cluster } ist nicht ausgefallen, und ein Failover verliert, was sie noch nicht repliziert hat: den Verlust hinnehmen oder das Fachverfahren stattdessen verlegen
refusal-nothing-moves = Der Plan für das Fachverfahren { $workload } ändert nichts, darum wurde nichts verlegt
refusal-nothing-due = Für das Fachverfahren { $workload } ist nichts zu tun
refusal-nothing-due-for = Für { $what } ist nichts zu tun
refusal-does-not-fit = Der Cluster { $cluster } passt nicht zum Fachverfahren { $workload }: { $reasons }
refusal-and-more = { $reasons } ({ $more } weitere)
refusal-already-there = Das Fachverfahren { $workload } läuft schon auf dem Cluster { $cluster }
refusal-no-other-cluster = Zum Fachverfahren { $workload } passt kein anderer Cluster: Die Gründe zeigt „verbund why { $workload }“
refusal-data-needs-fence = Ein Fachverfahren mit data muss exklusiv sein, mit der Fencing-Stufe data
refusal-data-needs-standby = Ein Fachverfahren mit data braucht einen Standby, der die Replik seiner Datenbank erhält
refusal-data-needs-authority = Das Geheimnis { $secret } mit der CA der Datenbank fehlt; „verbund apply“ legt es an
refusal-name-of-database = der Name eines CloudNativePG-Clusters in den nicht versiegelten Manifesten
refusal-set-by-agents = Verbund richtet Replikation und Zertifikate dieser Datenbank ein; entfernen Sie das Feld
refusal-waiting-commit = on oder remote_apply, weil bei rpo 0 jeder Commit auf den Standby warten muss
refusal-durable-commit = on, weil sonst ein Absturz bestätigte Zeilen verliert
refusal-wal-for-standby = replica oder logical, weil die Datenbank sonst keinen Standby haben kann
refusal-within-rpo-needs-data = within-rpo braucht eine Datenbank in data und ein rpo über 0; verwenden Sie sonst automatic
refusal-lacks-data = Der Cluster { $cluster } hat die Datenbank des Fachverfahrens { $workload } nicht; es kann zu seinem Standby umziehen, sobald dieser Zeilen empfängt („verbund describe standby { $workload }“)
refusal-rows-missing-since = Der Datenbank auf dem Cluster { $cluster } fehlen die Zeilen seit { $since }; nehmen Sie den Verlust hin oder warten Sie auf die alte Kopie
refusal-last-rows-missing = Der Datenbank auf dem Cluster { $cluster } können die letzten Zeilen fehlen, weil Commits nicht auf sie gewartet haben; nehmen Sie den Verlust hin oder warten Sie auf die alte Kopie
refusal-data-is-empty = Nennen Sie eine Datenbank, Volumes oder Secrets, oder entfernen Sie data
refusal-copies-need-exclusive = Ein Fachverfahren mit data muss exklusiv sein, weil nur eine Kopie schreiben darf
refusal-copies-need-standby = Ein Fachverfahren mit data braucht einen Standby, der die Kopie erhält
refusal-volumes-need-rpo = Dateien werden mit Verzögerung kopiert; setzen Sie rpo auf mindestens { $least } Sekunden
refusal-name-of-object = der Name eines Kubernetes-Objekts: a-z, 0-9, Bindestriche und Punkte
refusal-copied-secret-clashes = Der Name { $secret } ähnelt zu sehr dem eines anderen Geheimnisses dieses Fachverfahrens; ein versiegeltes Geheimnis erreicht den Standby ohnehin
refusal-lacks-copy = Der Cluster { $cluster } hat keine aktuelle Kopie der Dateien und Secrets des Fachverfahrens { $workload }; „verbund describe standby { $workload }“ zeigt, was fehlt
refusal-files-missing-since = Dem Cluster { $cluster } können die Dateien seit { $since } fehlen; nehmen Sie den Verlust hin oder warten Sie auf die alte Kopie
refusal-files-missing = Der Cluster { $cluster } hat keine vollständige Kopie der Dateien; nehmen Sie den Verlust hin oder warten Sie auf die alte Kopie
refusal-secrets-missing = Nicht jedes Secret aus data.secrets hat den Cluster { $cluster } erreicht; nehmen Sie den Verlust hin oder warten Sie auf die alte Kopie
refusal-no-such-files = Der Cluster { $cluster } hat keine solchen Dateien des Fachverfahrens { $workload }
refusal-not-host-and-port = Die Adresse muss host:port lauten, IPv6 in eckigen Klammern
refusal-address-of-host = die IP-Adresse eines einzelnen Rechners
refusal-zone-without-servers = Kein Nameserver würde für die Zone antworten; setzen Sie servers, updates oder beides
refusal-server-needs-address = Ein Nameserver, dessen Name in der Zone liegt, braucht eine IP-Adresse
refusal-alias-not-served = Die Standorte antworten nicht für diesen Namen; er muss in der Zone liegen, und die Zone braucht servers
refusal-name-without-zone = Keine Zone enthält den Namen { $host }; „verbund get zones“ listet die Zonen, ein Koordinator kann eine anlegen
refusal-zone-of-others = Die Zone { $zone } nennt die Organisation { $organisation } nicht; ein Koordinator kann sie ergänzen
refusal-name-of-server = { $host } ist ein Nameserver der Zone { $zone }; wählen Sie einen anderen Namen
refusal-name-is-taken = Das Fachverfahren { $workload } hat den Namen { $host } bereits
refusal-no-standby = Das Fachverfahren { $workload } hat keinen passenden Standby: Die Gründe zeigt „verbund why { $workload }“
refusal-never-moved = Das Fachverfahren { $workload } wurde nie verlegt und lässt sich darum nicht zurückverlegen
refusal-not-active = Vom Fachverfahren { $workload } läuft keine Kopie: Die Gründe zeigt „verbund why { $workload }“
refusal-no-target = Für das Fachverfahren { $workload } ist kein Ziel-Cluster angegeben: einen nennen
refusal-other-epoch = Diese Kopie wurde inzwischen ersetzt (Epoche { $found }, nicht { $epoch }), noch einmal prüfen: { $copy }
refusal-not-stopping = Diese Kopie wird nicht gestoppt, das Fachverfahren zuerst verlegen: { $copy }
refusal-not-customer = Die Organisation { $organisation } ist nicht der Kunde des Fachverfahrens { $workload }
refusal-runs-nowhere = Das Fachverfahren { $workload } läuft nicht: Die Gründe zeigt „verbund why { $workload }“
refusal-data-of-another = die Daten des Fachverfahrens { $workload } gehören nicht { $customer }
refusal-given-names = „{ $found }“ ist nicht erlaubt: Namen, die mit { $change } oder { $incident } beginnen, sind reserviert

## evidence, catalogue, exceptions
refusal-entry-of-another = Der Katalogeintrag { $entry } gehört schon der Organisation { $owner }: einen anderen Namen wählen
refusal-evidence-of-another = Der Nachweis { $evidence } gehört schon zu einem anderen Standort oder Cluster: einen anderen Namen wählen
refusal-evidence-replaced-wrong = Der Nachweis { $evidence } wurde zurückgewiesen: Ein neuer, der ihn ersetzt, muss denselben Namen und dieselbe Art haben
refusal-evidence-rejected = Der Nachweis { $evidence } wurde zurückgewiesen und lässt sich erst löschen, wenn ein Koordinator ihn anerkennt
refusal-exception-ended = Die Ausnahme { $exception } ist am { $end } abgelaufen: eine neue beantragen
refusal-deleted-otherwise = den API-Befehl „delete“ gibt es nicht für { $kind }. „verbund delete“ sendet den richtigen Befehl

## secrets
refusal-not-next-revision = { $found } ist nicht die nächste Revision, das ist { $next }
refusal-no-revision-before = true ist nicht möglich: es gibt keine frühere Revision
refusal-only-one-revision = { $found } ist nicht möglich: ein Befund hat nur die Revision 1
refusal-sealed-by-operator = { $secret } darf nur die Organisation versiegeln, der es gehört: dort nachfragen
refusal-not-sealed-to = { $secret } ist nicht für den Standort { $site } versiegelt und kann dort nicht geöffnet worden sein
refusal-other-revision = { $secret } hat die Revision { $found }, nicht { $revision }: die neue Revision öffnen
refusal-secret-needed = { $secret } wird von seinem Fachverfahren noch verwendet: es zuerst aus dessen Dokument entfernen
refusal-bad-secret-key = „{ $found }“ ist kein gültiger Schlüssel eines Kubernetes-Secrets: 1 bis 253 Zeichen aus a-z, A-Z, 0-9, „-“, „_“, „.“ verwenden
refusal-too-few-bytes = hat nur { $found } Byte, nötig sind mindestens { $least }
refusal-other-bytes = hat { $found } Byte, nötig sind { $wanted }
refusal-other-sealing-key = das ist nicht der Versiegelungsschlüssel des Standorts: den Standort neu lesen und noch einmal versiegeln

## the form of fields
refusal-wanted = „{ $found }“ ist ungültig: nötig ist { $allowed }
refusal-allowed-is = { $found } ist ungültig: nötig ist { $allowed }
refusal-allowed-range = { $found } ist ungültig: erlaubt ist { $least } bis { $most }
refusal-allowed-after = { $found } ist ungültig: nötig ist eine Zeit nach { $now }
refusal-allowed-between = { $found } ist ungültig: nötig ist eine Zeit nach { $now }, spätestens { $latest }
refusal-allowed-from = { $found } ist ungültig: es darf nicht vor { $from } liegen, wo die Sperrzeit beginnt
refusal-at-least-one = muss mindestens einen Eintrag enthalten
refusal-at-least-one-day = muss mindestens einen Tag enthalten, etwa sat
refusal-bad-window = { $from } bis { $to } ist ungültig: ein Fenster muss vor 24:00 beginnen und zu einer anderen Zeit enden; ein ganzer Tag ist 00:00 bis 24:00
refusal-some-text = ein Text von 1 bis { $most } Zeichen ohne Steuerzeichen
refusal-any-text = ein Text von höchstens { $most } Zeichen ohne Steuerzeichen
refusal-one-line = eine Zeile
refusal-subdomain = eine DNS-Subdomain von höchstens 253 Zeichen (RFC 1123), etwa apps oder networking.k8s.io
refusal-qualified-name = ein qualifizierter Name von Kubernetes, etwa verbund.de/tier
refusal-label-value = höchstens 63 Zeichen aus a-z, A-Z, 0-9, „-“, „_“, „.“, am Anfang und Ende ein Buchstabe oder eine Ziffer
refusal-api-version = die Version einer API, etwa v1 oder v1beta1
refusal-api-kind = der Name einer Art aus Buchstaben und Ziffern, etwa Deployment
refusal-kubernetes-or-newer = { $version } (kubernetesMin) oder neuer

## manifests
refusal-list-in-list = eine Liste kann keine weitere Liste enthalten, nur Objekte
refusal-nothing-for-text = fehlt; nötig ist eine Zeichenkette
refusal-no-text = muss eine Zeichenkette sein
refusal-no-object-name = muss ein Objektname aus 1 bis 253 Zeichen sein
refusal-sealed-as-manifest = das Secret „{ $name }“ steht auch unter spec.secrets; erlaubt ist eines von beiden
refusal-other-namespace = muss der Namespace des Fachverfahrens sein, { $own }, oder leer
refusal-makes-other-namespace = muss der Namespace des Fachverfahrens sein, { $own }
refusal-shares-node = muss false sein: ein Pod darf nichts mit seinem Knoten teilen
refusal-path-of-node = darf kein Pfad auf dem Knoten sein: Volumes des Fachverfahrens verwenden
refusal-privileged = muss false sein
refusal-shares-processes = muss auf der Fencing-Stufe guard false sein
refusal-ephemeral-containers = auf der Fencing-Stufe guard nicht erlaubt
refusal-guard-needs-command = fehlt: auf der Fencing-Stufe guard braucht der Wächter den Befehl, den er startet

## directives that do not count
refusal-directive-too-large = Die Anordnung hat { $found } Byte; erlaubt sind { $most }
refusal-directive-too-many-signatures = Die Anordnung hat { $found } Unterschriften; erlaubt sind { $most }
refusal-directive-unreadable = Die Anordnung ist nicht lesbar: { $reason }
refusal-directive-version = Die Anordnung hat die Schemaversion { $found }, dieses Programm kennt aber nur Version { $known }: es aktualisieren
refusal-directive-rule = Anordnung, { $field }: { $reason }
refusal-directive-federation = Die Anordnung gilt für den Verbund { $found }, nicht für diesen
refusal-directive-generation = Die Anordnung gilt für die Verbundgeneration { $found }, in Kraft ist aber { $current }
refusal-directive-set = Die Anordnung gilt für die Version { $found } der Liste der Koordinatoren, in Kraft ist aber Version { $current }: sie neu vorbereiten und unterschreiben lassen
refusal-shorter-survivor = Das Log des Knotens { $survivor } endet bei { $at }, das des Knotens { $longer }, der auch geantwortet hat, aber erst bei { $to }: vom Knoten { $longer } aus neu gründen
refusal-log-place = Index { $index } im Term { $term }
refusal-names-coordinator = Die Anordnung schließt den Schlüssel { $key } aus, der einem Koordinator gehört: diesen Koordinator zuerst ersetzen
refusal-unknown-signer = Der Schlüssel { $key } hat die Anordnung unterschrieben, gehört aber keinem Koordinator: sie stattdessen von einem Koordinator unterschreiben lassen
refusal-signed-twice = Koordinator { $key } hat die Anordnung zweimal unterschrieben; erlaubt ist eine Unterschrift
refusal-bad-directive-signature = Die Unterschrift des Koordinators { $key } passt nicht zu dieser Anordnung: Er muss sie erneut unterschreiben
refusal-too-few-signed = { $have } Koordinatoren haben die Anordnung unterschrieben, nötig sind { $need }
refusal-numbered-from-one = die Nummer muss mindestens 1 sein
refusal-first-follows-federation = die erste Anordnung muss auf die Kennung des Verbunds folgen
refusal-bad-reason = muss 1 bis { $most } Zeichen haben, ohne Steuerzeichen
refusal-site-twice = nennt einen Standort zweimal
refusal-end-of-another = ein Log-Ende gehört zu einem anderen Verbund oder einer anderen Verbundgeneration
refusal-node-twice = nennt einen Knoten zweimal
refusal-absent-twice = nennt einen Knoten zweimal, oder nennt einen als abwesend, der geantwortet hat
refusal-survivor-silent = der Überlebende ist keiner der Knoten, die geantwortet haben

## CA certificates
refusal-odd-constraints = basicConstraints ist zweimal vorhanden oder nicht lesbar
refusal-no-constraints = basicConstraints fehlt
refusal-no-ca = basicConstraints ist CA:FALSE
refusal-odd-usage = keyUsage ist zweimal vorhanden oder nicht lesbar
refusal-signs-no-certificates = in keyUsage fehlt keyCertSign
refusal-odd-key = der Schlüssel muss ein unkomprimierter Punkt auf P-256 oder P-384 sein
refusal-copy-at-cluster-of = Eine Kopie des Fachverfahrens { $workload } auf dem Cluster { $cluster } des Standorts { $site }
refusal-organisation-among-members = Mitgliedsorganisation { $organisation }
refusal-user-or-coordinator = ein Benutzer oder Koordinator
refusal-asking-key = Schlüssel, der die Anfrage signiert

## questions to agents
refusal-cleared-elsewhere = Die Daten des Fachverfahrens { $workload } sind auf { $found } zu löschen, nicht auf { $cluster }
refusal-copy-is-wanted = Das Fachverfahren { $workload } hat eine Kopie auf dem Cluster { $cluster }, darum werden seine Daten dort nicht gelöscht
refusal-has-moved-since = Das Fachverfahren { $workload } ist inzwischen umgezogen: Seine Epoche ist { $now }, nicht { $found }. Noch einmal prüfen
refusal-tried-elsewhere = Das Fachverfahren { $workload } ist auf { $found } zu prüfen, nicht auf { $cluster }
refusal-workload-of-others = Das Fachverfahren { $workload } gehört einer anderen Organisation

## why a cluster does not fit a workload
refusal-site-is = Der Standort { $what } ist { $found }; nötig: { $wanted }.
refusal-own-site-is = Der Standort ist { $found }; nötig: { $wanted }.
refusal-organisation-is = Die Organisation { $what } ist { $found }; nötig: { $wanted }.
refusal-cluster-stands = Der Cluster ist { $found }; nötig: { $wanted }.
refusal-not-measured = Der Agent des Clusters hat noch nichts gemeldet; nötig: { $wanted }.
refusal-cluster-is = Der Cluster ist { $found }; nötig: { $wanted }.
refusal-zone-is = Der Cluster ist in der Zone { $found }; nötig: { $wanted }.
refusal-protection-need-is = Der Schutzbedarf des Clusters ist { $found }; nötig: genau { $wanted }.
refusal-serves-at-most = Der Cluster darf Daten bis { $found } verarbeiten; nötig: { $wanted }.
refusal-stage-is = Der Cluster ist für { $found }; nötig: { $wanted }.
refusal-country-is = Der Standort ist in { $found }; nötig: { $wanted }.
refusal-operator-is = Betreiber des Standorts: { $found }; für wichtige Fachverfahren nötig: { $wanted }.
refusal-evidence-is = Der Nachweis { $what } ist { $found }; nötig: { $wanted }.
refusal-reached-from = Der Cluster ist erreichbar aus { $found }; es fehlt: { $wanted }.
refusal-kubernetes-is = Der Cluster hat Kubernetes { $found }; nötig: { $wanted }.
refusal-unknown-kinds = Der Cluster kennt diese Objektarten nicht: { $wanted }.
refusal-cluster-kinds-are = Erlaubte clusterweite Objektarten: { $found }; es fehlt: { $wanted }.
refusal-storage-classes-are = Speicherklassen des Clusters: { $found }; es fehlt: { $wanted }.
refusal-ingress-classes-are = Ingress-Klassen des Clusters: { $found }; es fehlt: { $wanted }.
refusal-label-is = Das Label { $what } ist { $found }; nötig: { $wanted }.
refusal-site-not-allowed = Der Standort { $found } ist keiner der erlaubten: { $wanted }.
refusal-licence-refused = Der Plattformbetreiber hat wegen der Lizenz ein Veto eingelegt: { $found }; nötig: { $wanted }.
refusal-consent-is = Einwilligung von { $what }: { $found }; nötig: { $wanted }.
refusal-secrets-opened = Geheimnisse, die der Standort { $what } öffnen kann: { $found }; es fehlt: { $wanted }.
refusal-free-are = Frei, { $what }: { $found }; nötig: { $wanted }.
refusal-lease-is = Lease des Clusters: { $found }; nötig: { $wanted }.
refusal-site-has-copy = Am Standort { $found } ist schon eine Kopie ({ $what }); nötig: { $wanted }.
refusal-distance-is = Der Abstand zu { $what } ist { $found }; nötig: { $wanted }.

## what was found and wanted there
refusal-nothing = nichts
refusal-unknown = unbekannt
refusal-active = aktiv
refusal-suspended-member = ausgesetzt
refusal-leaving-federation = verlässt den Verbund
refusal-left-federation = hat den Verbund verlassen
refusal-excluded-member = ausgeschlossen
refusal-a-member = Mitglied
refusal-cordoned = gesperrt
refusal-publicly-run = öffentliche Hand
refusal-privately-run = privat
refusal-lost = ausgefallen
refusal-present = erreichbar
refusal-ready = bereit
refusal-not-ready = nicht bereit
refusal-not-ready-for = nicht bereit ({ $impairment })
refusal-valid = gültig
refusal-never-attested = nie nachgewiesen
refusal-expired-at = abgelaufen ({ $end })
refusal-not-refused = kein Veto
refusal-no-consent = keine Einwilligung
refusal-open-lease = offen
refusal-no-lease = keine
refusal-ended-lease = Generation { $generation }, beendet
refusal-another-site = ein anderer Standort
refusal-kilometres = { $number } km
refusal-kilometres-or-exception = { $number } km oder eine genehmigte Ausnahme
refusal-cpu = CPU (Tausendstel)
refusal-memory = Arbeitsspeicher (Byte)
refusal-storage = Speicherplatz (Byte)
refusal-pods = Pods

## what protects data from a copy at a site that is not believed
refusal-protected-in-parallel = Parallel: Mehrere Kopien dürfen laufen. Die Kopie am ausgeschlossenen Standort bekommt keinen Datenverkehr und keine Geheimnisse mehr.
refusal-protected-by-data = Geschützt durch die Fencing-Stufe data: Der Datenspeicher weist ältere Epochen ab, auch von einem feindlichen Standort.
refusal-protected-by-time = Nur durch Zeit geschützt: Die neue Kopie startet, nachdem die Lease geendet hat. Ein feindlicher Standort kann den Wächter umgehen und die alte Kopie weiterlaufen lassen.
refusal-protected-by-confirmation = Nicht geschützt: Die neue Kopie startet erst, wenn ein Koordinator bestätigt, dass die alte gestoppt ist (verbund cluster confirm-stopped).

## resources, each by its kind
refusal-of-federations = Der Verbund
refusal-of-organisations = Organisation { $name }
refusal-of-sites = Standort { $name }
refusal-of-nodes = Knoten { $name }
refusal-of-users = Benutzer { $name }
refusal-of-role-bindings = Rolle { $name }
refusal-of-keys = Schlüssel { $name }
refusal-of-invitations = Einladung { $name }
refusal-of-admissions = Aufnahmeanfrage { $name }
refusal-of-proposals = Vorschlag { $name }
refusal-of-policies = Richtlinie { $name }
refusal-of-catalogue = Katalogeintrag { $name }
refusal-of-clusters = Cluster { $name }
refusal-of-workloads = Fachverfahren { $name }
refusal-of-placements = Platzierung des Fachverfahrens { $name }
refusal-of-evidence = Nachweis { $name }
refusal-of-leases = Lease des Clusters { $name }
refusal-of-presences = Anwesenheit des Standorts { $name }
refusal-of-verdicts = Feststellung { $name }
refusal-of-changes = Change { $name }
refusal-of-incidents = Störung { $name }
refusal-of-exceptions = Ausnahme { $name }
refusal-of-consents = Einwilligung für das Fachverfahren { $name }
refusal-of-licence-vetoes = Lizenzveto { $name }
refusal-of-timings = Die Zeiten des Verbunds
refusal-of-directives = Anordnung { $name }
refusal-of-secrets = Geheimnis { $name }
refusal-of-crypto-profiles = Kryptoprofil { $name }
refusal-of-crypto-abilities = Unterstützte Algorithmen des Knotens { $name }
refusal-of-appointments = Berufung { $name }
refusal-of-findings = Befund { $name }
refusal-of-contacts = Kontakt der Organisation { $name }
refusal-of-evidence-reviews = Prüfung des Nachweises { $name }
refusal-of-tasks = Aufgabe { $name }
refusal-of-suspensions = Aussetzung { $name }
refusal-of-coordinator-names = Name des Koordinators { $name }
refusal-of-data-copies = Kopie der Daten des Fachverfahrens { $name }
refusal-of-database-checks = Prüfung der Datenbank des Fachverfahrens { $name }
refusal-of-replications = Replikation des Fachverfahrens { $name }
refusal-of-zones = Zone { $name }
refusal-of-cluster-addresses = Adressen des Clusters { $name }
refusal-of-sealing-keys = Versiegelungsschlüssel von { $name }
refusal-of-sealed-signatures = Versiegelte Unterschrift { $name }
refusal-not-an-offer = Das Dokument hat plans oder promises, ist aber kein vollständiges Angebot. „verbund apply“ nennt die Fehler
refusal-needs-protection = Ab Schutzbedarf hoch muss ein Angebot beschreiben, wie die Daten geschützt sind (Rahmenwerk 5.4)
refusal-needs-export-format = Ein Angebot muss ein offenes Format nennen, in dem Kunden ihre Daten erhalten (DVS-014-R02)
refusal-web-address = eine URL, die mit https:// oder http:// beginnt
refusal-date-too-early = { $found } liegt vor { $least }
refusal-listed-twice = { $name } steht zweimal in der Liste
refusal-parameter-name = ein Name aus 1 bis 63 Buchstaben, Ziffern, „-“ und „_“
refusal-parameter-contradicts = Grenzen, Auswahl und Vorgabe widersprechen einander oder dem Typ
refusal-parameter-undefined = Der Tarif hat keinen Parameter { $name }
refusal-dependency-unknown = { $chain }: Den letzten Eintrag gibt es nicht, oder er ist ein Entwurf
refusal-dependency-circular = { $chain }: Die Einträge hängen im Kreis voneinander ab
refusal-dependency-hidden = { $chain }: Der letzte Eintrag wird im Netz { $network } nicht angeboten
refusal-version-has-orders = Bestellungen beziehen sich auf Version { $version }, daher lässt sich nur orderableUntil ändern. Geben Sie dem Eintrag eine neue Version
refusal-entry-is-draft = Der Katalogeintrag { $entry } ist ein Entwurf und lässt sich nicht bestellen
refusal-other-version = Der Katalogeintrag { $entry } hat jetzt Version { $current }. Sehen Sie ihn noch einmal an
refusal-orderable-between = Der Katalogeintrag { $entry } lässt sich vom { $from } bis zum { $until } bestellen
refusal-no-such-plan = Den Tarif { $plan } gibt es nicht. Zur Wahl stehen: { $plans }
refusal-orders-of-organisation = die Zahl der Bestellungen der Organisation
refusal-lacks-organisation-key = Die Organisation { $organisation } hat keinen Schlüssel für Bestellungen. Ihr Administrator legt ihn mit „verbund create order-key“ an
refusal-sealed-for-parties = Es muss für die aktuellen Schlüssel von Kunde und Anbieter versiegelt sein, und für keine anderen. Versiegeln Sie es erneut
refusal-holder-of-organisation = Der Schlüssel { $key } gehört keinem Benutzer der Organisation { $organisation }
refusal-step-not-possible = { $order } hat den Zustand { $state }, in dem dieser Schritt nicht möglich ist
refusal-order-runs-until = Die Frist der Bestellung { $order } endet erst { $until }
refusal-order-lacks-access = Die Bestellung { $order } hat noch keine Zugangsdaten
refusal-order-has-workload = Das Fachverfahren der Bestellung { $order } besteht noch. Löschen Sie es zuerst
refusal-workload-of-order = { $order } ist eine Bestellung. Nur { $provider } kann ihr Fachverfahren betreiben, mit dem Kunden { $customer }
refusal-breaks-promise = Der Katalogeintrag { $entry } sagt dem Kunden etwas anderes zu
refusal-unit-not-reported = Der Tarif hat keinen Preis für eine gemeldete Einheit { $unit }. Möglich: { $units }
refusal-name-was-used = Ein gelöschtes Fachverfahren hieß { $name } und kann Daten hinterlassen haben. Wählen Sie einen anderen Namen
refusal-statement-lines = die Zahl der Zeilen der Abrechnung
refusal-orders-left = Die Organisation { $organisation } hat Bestellungen, die nicht beendet sind
refusal-of-organisation-keys = Schlüssel der Organisation { $name }
refusal-of-catalogue-versions = Katalogversion { $name }
refusal-of-orders = Bestellung { $name }
refusal-of-statements = Abrechnung { $name }
refusal-data-is-retained = Der Anbieter muss die Daten der Bestellung { $order } bis zum Ende der Aufbewahrung behalten
refusal-a-user = ein Benutzer
refusal-any-node-of-site = ein Knoten des Standorts { $site }
