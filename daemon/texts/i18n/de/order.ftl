about-order = Bestellung { $order } ({ $step })
about-order-key = den Bestellschlüssel von { $organisation } teilen
order-state-waiting = wartet auf Freigabe
order-state-providing = wird bereitgestellt
order-state-active = aktiv
order-state-ending = gekündigt
order-state-retained = Daten aufbewahrt
order-state-closed = beendet
order-state-refused = abgelehnt
order-state-withdrawn = zurückgezogen
order-state-failed = gescheitert
order-step-place = { $entry } bestellt, Tarif { $plan }
order-step-change = Änderung beauftragt, Tarif { $plan }
order-step-end = Rücknahme oder Kündigung
order-step-release = Daten zum Löschen freigegeben
order-step-approve = freigegeben
order-step-refuse = abgelehnt
order-step-access = Zugangsdaten hinterlegt
order-step-provided = Dienst bereitgestellt
order-step-fail = aufgegeben
order-step-terminate = Kündigung durch den Anbieter
order-step-stopped = Dienst angehalten
order-step-cleared = Daten gelöscht
order-step-usage = Verbrauch gemeldet: { $quantity } { $unit }
order-step-exported = Daten exportiert
order-step-drilled = Wiederherstellung erprobt
order-due-approval = { $count ->
    [one] eine Bestellung wartet auf Freigabe
   *[other] { $count } Bestellungen warten auf Freigabe
}
order-due-providing = { $count ->
    [one] ein Dienst ist bereitzustellen oder zu ändern
   *[other] { $count } Dienste sind bereitzustellen oder zu ändern
}
order-due-access = { $count ->
    [one] eine Bestellung braucht neue Zugangsdaten
   *[other] { $count } Bestellungen brauchen neue Zugangsdaten
}
order-due-stopping = { $count ->
    [one] ein Dienst ist anzuhalten
   *[other] { $count } Dienste sind anzuhalten
}
order-due-clearing = { $count ->
    [one] die Daten einer Bestellung sind zu löschen
   *[other] die Daten von { $count } Bestellungen sind zu löschen
}
order-due-drill = { $count ->
    [one] bei einer Bestellung wurde die Wiederherstellung seit 365 Tagen nicht erprobt
   *[other] bei { $count } Bestellungen wurde die Wiederherstellung seit 365 Tagen nicht erprobt
}
order-not-a-user = Nur Benutzer einer Organisation können Dienste bestellen oder bereitstellen; dieser Schlüssel gehört zu keiner
order-key-lacking = Die Organisation { $organisation } hat keinen Schlüssel für Bestellungen
order-key-lacking-remedy = Ihr Administrator legt ihn an mit: verbund create order-key
order-key-not-held = Sie haben den Schlüssel für die Bestellungen von { $organisation } nicht
order-key-not-held-remedy = Fordern Sie ihn einmal mit „verbund create order-key“ an. Ihr Administrator teilt ihn dann mit demselben Befehl.
order-key-lost-remedy = Bitten Sie einen Administrator, der ihn hat, diesen Befehl auszuführen. Hat ihn niemand mehr, ergänzen Sie --replace. Die versiegelten Teile vorhandener Bestellungen bleiben dann unlesbar, bis sie neu gesetzt werden.
order-key-ask = Sie haben den Bestellschlüssel von { $organisation } angefordert. Sie erhalten ihn, wenn Ihr Administrator „verbund create order-key“ ausführt, sofern Sie die Rolle cloud-service-kunde oder cloud-service-anbieter haben.
order-key-holders = Diese Benutzer können die Bestellungen von { $organisation } lesen: { $users }
order-key-replaced = Ein neuer Schlüssel hat den alten ersetzt. Frühere Inhaber können nicht lesen, was ab jetzt versiegelt wird; ändern Sie die Zugangsdaten, die sie kennen.
order-key-others = Diese Benutzer haben den Schlüssel noch nicht: { $users }. Sie führen „verbund create order-key“ aus, danach ein Administrator noch einmal.
order-part-large = Der Teil { $part } der Bestellung hat { $found } Bytes; erlaubt sind höchstens { $most }
order-parameter-unknown = request.parameters enthält einen Parameter, den der Tarif { $plan } nicht hat; möglich: { $allowed }
order-parameter-wrong = { $field } verlangt { $allowed }
order-leitweg-id = request.leitwegId hat eine falsche Form oder falsche Prüfziffern; vergleichen Sie mit Ihren Unterlagen (Beispiel: 04011000-1234512345-06)
order-repository = { $field } verlangt eine Registry mit Pfad, etwa registry.example/kiel/melde-db
order-digest = { $field } ist für einen Import nötig und für einen Export nicht erlaubt
order-values-choices = einen der Werte { $choices }
order-values-boolean = true oder false
order-values-integer = eine ganze Zahl
order-values-text = einen Text
order-values-length = einen Text mit einer Länge { $bounds }
order-values-between = von { $least } bis { $most }
order-values-from = von mindestens { $least }
order-values-until = von höchstens { $most }
order-other-customer = spec.customer ist { $customer }, Sie können aber nur für Ihre Organisation { $own } bestellen. Nennen Sie die Behörde, die den Dienst nutzt, in request.servedAuthority
order-name-taken = Ein anderer Kunde hat schon eine Bestellung namens { $order }; wählen Sie einen anderen Namen
order-other-entry = Die Bestellung { $order } gilt für { $entry }, und das lässt sich nicht ändern; wählen Sie für eine neue Bestellung einen anderen Namen
order-no-plan = den Tarif { $plan } gibt es nicht; möglich: { $plans }
order-faults = Die Bestellung { $order } wurde nicht gesendet: { $faults }
order-needs-approval = Die Bestellung { $order } wartet auf eine Freigabe: verbund approve order { $order }
order-nothing-due = Für die Bestellung { $order } ist nichts zu tun (Zustand: { $state }).
order-needs-access = Die Bestellung { $order } hat noch keine Zugangsdaten; geben Sie sie mit --access DATEI an, oder stellen Sie den Dienst mit -f delivery.yaml bereit
order-unreadable = Der Anbieter kann die Angaben nicht lesen; bitte senden Sie sie noch einmal
order-no-transfer = Dieser Dienst hat keinen automatischen Export oder Import; bitte wenden Sie sich an den Service Desk
order-other-registry = Das Repository muss in einer dieser Registries liegen: { $registries }
order-transfer-failed = Die Übertragung zur oder von der Registry ist gescheitert; prüfen Sie Repository, Digest und Anmeldung, oder wenden Sie sich an den Service Desk
order-would-start-empty = Der Dienst müsste für diese Änderung in einen anderen Cluster umziehen und würde dort ohne seine Daten starten
order-waits-stopping = wartet, bis das Fachverfahren angehalten ist
order-waits-clearing = wartet, bis diese Cluster bestätigen, dass sie keine Daten mehr haben: { $clusters }
order-drilled = Die Daten wurden in { $seconds } s wiederhergestellt und geprüft; die Kopie ist gelöscht
order-declined = abgelehnt: { $reason }
delivery-one-document = die Datei muss genau ein Dokument enthalten
delivery-faults = Die Bereitstellung passt nicht zum Fachverfahren { $workload } und zum Eintrag { $entry }
delivery-pointer = { $at } findet nichts unter /spec. „verbund get workload NAME -o yaml“ zeigt das Dokument.
delivery-parameter = { $at }: Kein Tarif hat den Parameter { $name }.
delivery-plan = { $at }: Der Wert für den Tarif { $plan } fehlt.
delivery-source = { $at } braucht genau eines von parameter, plans und order.
delivery-secret-missing = Das Fachverfahren hat das Geheimnis { $secret }. Nennen Sie seine Schlüssel unter secrets, damit jede Bestellung eigene Werte bekommt.
delivery-secret-unused = Das Fachverfahren braucht das Geheimnis { $secret } nicht. Entfernen Sie es aus secrets.
delivery-secret-unknown = access nennt { $path }, das nicht unter secrets steht. Schreiben Sie es als GEHEIMNIS/SCHLÜSSEL.
delivery-sealed-manifests = Das Fachverfahren hat versiegelte Secrets oder sealedManifests, die sich nicht kopieren lassen. Nennen Sie seine Secrets stattdessen in spec.secrets.
delivery-name-shared = Alle Bestellungen hätten den DNS-Namen bei { $at }. Ergänzen Sie unter set eine Zeile, die jeder einen eigenen gibt.
delivery-foreign = Das Fachverfahren { $workload } gehört { $owner }; Sie können nur eines Ihrer eigenen Organisation kopieren
delivery-other-order = Die Bestellung { $order } gilt für den Eintrag { $entry } von { $provider }; mit dieser Datei können Sie sie nicht bereitstellen
delivery-no-job = Die Bereitstellung hat keinen Job { $job }; ergänzen Sie ihn unter jobs
delivery-program-failed = { $program } ist gescheitert: { $reason }
delivery-image-name = { $image } lässt sich nicht exportieren, denn das ist kein Name eines Images. Das Fachverfahren korrigieren oder „images: false“ in der Datei setzen
delivery-serving = Die Bestellungen von { $entry } werden als Kopien von { $workload } bereitgestellt. Strg-C beendet das; die Dienste laufen weiter.
delivery-retry = Nächster Versuch in { $seconds } s.
order-being-changed = { $state }, wird geändert
order-change-waits = { $state }, Änderung wartet auf Freigabe
order-means-waiting = Die Bestellung wartet, bis jemand bei { $provider } sie freigibt.
order-means-providing = { $provider } stellt den Dienst gerade bereit.
order-means-active = Der Dienst ist bereitgestellt.
order-means-ending = Die Bestellung ist gekündigt. Ende des Dienstes: { $until }.
order-means-retained = Der Dienst ist angehalten. { $provider } bewahrt die Daten bis { $until } auf.
order-means-closed = Die Bestellung ist beendet.
order-means-refused = { $provider } hat die Bestellung abgelehnt.
order-means-withdrawn = Der Kunde hat die Bestellung zurückgezogen.
order-means-failed = { $provider } konnte den Dienst nicht bereitstellen.
order-plan-value = { $plan } (Version { $version })
order-wanted = Beauftragte Änderung
order-reason = Begründung des Anbieters
order-consent = Standorte, die die Daten verarbeiten dürfen
order-all-sites = alle geeigneten
order-export = Letzter Export
order-served-authority = Nutzende Behörde
order-leitweg = Leitweg-ID
order-reference = Bestellzeichen
order-ground = Vergaberechtliche Grundlage
order-export-to = Export nach
order-import-from = Import aus
order-request = Angaben des Kunden
order-access = Zugangsdaten
order-stays-sealed = Angaben und Zugangsdaten bleiben versiegelt: { $reason }
order-access-form = schreiben Sie Namen mit ihren Werten, je einen pro Zeile, etwa „host: db.example“
order-interrupted = abgebrochen; derselbe Befehl setzt die Arbeit fort
order-release-means = Der Anbieter löscht alle Daten der Bestellung { $order }. Das lässt sich nicht rückgängig machen.
order-release-hint = Um die Daten sofort löschen zu lassen: verbund delete order { $order } --accept data-loss
confirm-reject-order = Die Bestellung { $order } oder ihre Änderung ablehnen? Alle Mitglieder können die Begründung lesen.
confirm-end-order = Die Bestellung { $order } beenden? Das lässt sich nicht zurücknehmen.
confirm-release-data = Alle Daten der Bestellung { $order } jetzt löschen lassen? Das lässt sich nicht zurücknehmen.
confirm-order-stopped = Ist der Dienst der Bestellung { $order } angehalten, und bewahren Sie seine Daten auf?
confirm-order-cleared = Haben Sie alle Daten der Bestellung { $order } gelöscht?
confirm-replace-order-key = Den Schlüssel ersetzen? Wenn Sie den alten nicht haben, werden die versiegelten Teile vorhandener Bestellungen für Ihre Organisation unlesbar.
value-order = BESTELLUNG
value-unit = EINHEIT
value-quantity = MENGE
value-month = MONAT
help-order = Bestellte Dienste bereitstellen und ihren Verbrauch melden
help-order-serve = Alle Bestellungen eines Dienstes bereitstellen, bis Strg-C. Jede Bestellung erhält die Kopie eines Fachverfahrens. Ein Neustart setzt die Arbeit fort
help-order-serve_file = Datei, die den Eintrag, das Fachverfahren und die Unterschiede je Bestellung nennt
help-order-fulfil = Den nächsten Schritt des Anbieters für eine Bestellung tun. Ohne -f hält es Arbeit fest, die Sie selbst getan haben
help-order-fulfil_name = Name der Bestellung
help-order-fulfil_file = Die Arbeit wie „order serve“ tun, mit dessen Datei
help-order-fulfil_access = Datei mit Adressen und Zugangsdaten für den Kunden, als Zeilen „Name: Wert“
help-order-fulfil_drill = Die Daten der Bestellung in ein zweites Fachverfahren einspielen, prüfen und dieses wieder löschen
help-order-fulfil_new-secrets = Die Geheimnisse des Fachverfahrens und die Zugangsdaten der Bestellung ersetzen
help-order-report = Die Menge einer Einheit melden, die der Verbund nicht misst
help-order-report_name = Name der Bestellung
help-order-report_unit = Einheit eines Preises des Tarifs
help-order-report_quantity = Menge des ganzen bisherigen Monats, etwa 12.5. Sie ersetzt die zuvor gemeldete
help-order-report_month = Diesen abgeschlossenen Monat korrigieren, etwa 2027-01
help-order-terminate = Als Anbieter kündigen. Der Dienst endet nach Kündigungsfrist und Mindestlaufzeit
help-order-terminate_name = Name der Bestellung
help-order-terminate_reason = Begründung, die alle Mitglieder lesen können
help-approve-order = Als Anbieter eine Bestellung oder ihre Änderung freigeben
help-approve-order_name = Name der Bestellung
help-reject-order = Als Anbieter eine Bestellung oder ihre Änderung ablehnen
help-reject-order_name = Name der Bestellung
help-reject-order_reason = Begründung, die alle Mitglieder lesen können
help-create-order-key = Den Bestellschlüssel Ihrer Organisation erhalten. Jeder Benutzer führt das einmal aus. Ein Administrator führt es danach aus, um den Schlüssel zu teilen, und nachdem ein Benutzer gegangen ist
help-create-order-key_replace = Einen neuen Schlüssel anlegen, auch wenn Sie den alten nicht haben
help-portal = Katalog und Bestellungen über HTTP für Shops und Broker anbieten
help-portal_config = Datei mit Adressen, Clients und Ereignisempfängern des Portals
help-portal_new-secret = Ein neues Geheimnis für einen Client und seinen Hash für die Datei ausgeben
help-get_month = Nur die Abrechnungen dieses Monats, etwa 2027-01
help-describe_month = Nur die Abrechnungen dieses Monats, etwa 2027-01
order-waits-starting = wartet, bis das Fachverfahren startet
order-has-ended = Die Bestellung { $order } ist beendet; wählen Sie für eine neue Bestellung einen anderen Namen
order-provider-excluded = Der Anbieter { $provider } ist ausgeschlossen. Niemand kann diese Änderung umsetzen, bis die Koordinatoren den Dienst übergeben
order-by-hand = Die Bestellung { $order } wurde ohne Fachverfahren bereitgestellt. Erledigen Sie die Arbeit selbst, und halten Sie sie dann fest: verbund order fulfil { $order }
order-still-runs = Der Dienst der Bestellung { $order } läuft noch; seine Daten können Sie freigeben, wenn er angehalten ist. So kündigen Sie: verbund delete order { $order }
order-entry-has-orders = { $count ->
    [one] Eine Bestellung dieses Eintrags läuft weiter, und Sie müssen sie weiter bereitstellen.
   *[other] { $count } Bestellungen dieses Eintrags laufen weiter, und Sie müssen sie weiter bereitstellen.
}
order-due-incident = { $count ->
    [one] eine Bestellung hat eine offene Störung
   *[other] { $count } Bestellungen haben offene Störungen
}
order-key-asked = diese Benutzer warten, dass ein Administrator den Bestellschlüssel teilt: { $users }
order-key-outdated = ein früherer Benutzer hat noch den Bestellschlüssel; ein Administrator muss ihn ersetzen
order-state-orphaned = { $state }, Anbieter ausgeschlossen
order-means-orphaned = Der Anbieter { $provider } ist ausgeschlossen und kennt weiterhin die Zugangsdaten. Der Dienst kostet nichts, bis die Koordinatoren ihn übergeben. Sie können ihn sofort beenden.
order-means-ended-orphaned = Die Bestellung ist beendet. Ihr Anbieter { $provider } wurde ausgeschlossen und hat keine Löschung von Daten bestätigt.
order-means-cleaning = Die Bestellung endete, bevor sie aktiv wurde. { $provider } entfernt, was schon eingerichtet war.
delivery-no-entry = Im Katalog gibt es kein Angebot { $entry }, also keine neuen Bestellungen. Vorhandene werden weiter bereitgestellt.
delivery-secret-lost = Das Fachverfahren hat das Geheimnis { $secret }, aber sein Wert fehlt in den Zugangsdaten, die Sie lesen können. Ersetzen Sie beide mit: verbund order fulfil { $order } --new-secrets -f DATEI
confirm-new-secrets = Die Passwörter der Bestellung { $order } ersetzen? Die Programme des Kunden brauchen danach die neuen Zugangsdaten.
page-order-outside-text = Dieser Dienst hat kein eigenes Fachverfahren. Sie erledigen die Arbeit deshalb selbst.
status-waiting-orders = Das wartet auf Ihre Organisation:
waits-for-federation = Der Verbund antwortet nicht; neuer Versuch folgt ({ $reason })
order-step-message = Nachricht zur Störung { $incident }
order-message-form = Eine Nachricht hat 1 bis { $most } Zeichen und keine Steuerzeichen; diese hat { $found } Zeichen
order-offer-changed = Der Anbieter hat das Angebot { $entry } geändert, seit es angezeigt wurde. Nichts wurde bestellt; sehen Sie es sich noch einmal an
order-waits-for-cluster = wartet auf einen Cluster
order-means-overdue = Die Bestellung wartet seit { $since } darauf, dass { $provider } mit der Bereitstellung beginnt.
order-means-change-refused = { $provider } hat die Änderung abgelehnt: { $reason }. Der Dienst bleibt, wie er war.
order-stops-at-once = Der Dienst stoppt sofort.
order-stops-at = Der Dienst läuft bis { $at } und stoppt dann.
order-costs-remain = Bis dahin fallen noch { $euros } netto an, dazu der Verbrauch.
order-data-deleted = Die Daten werden am { $at } gelöscht. Der Name der Bestellung lässt sich nicht wieder verwenden.
order-is-sealed = Angaben, Zugangsdaten und Nachrichten sind versiegelt. Lesen können sie Kunde und Anbieter mit ihrem Bestellschlüssel (verbund create order-key).
order-history = Verlauf
order-act-placed = Bestellt: Tarif { $plan }
order-act-change-requested = Änderung beauftragt: Tarif { $plan }
order-act-consent-changed = Erlaubte Standorte geändert
order-act-withdrawn = Zurückgezogen
order-act-notice = Gekündigt
order-act-data-released = Daten zum Löschen freigegeben
order-act-approved = Freigegeben: Tarif { $plan }
order-act-refused = Abgelehnt
order-act-change-refused = Änderung abgelehnt
order-act-access-set = Zugangsdaten hinterlegt
order-act-provided = Dienst bereitgestellt
order-act-changed = Änderung umgesetzt: Tarif { $plan }
order-act-stopped = Dienst angehalten
order-act-cleared = Daten gelöscht
order-act-exported = Daten exportiert
order-act-drilled = Wiederherstellung erprobt
order-act-closed-incident = Störung geschlossen
order-act-message = Nachricht zu einer Störung
help-order-message = Eine Störung melden oder auf sie antworten. Nur Kunde und Anbieter können den Text lesen
help-order-message_name = Name der Bestellung
help-order-message_text = Die Nachricht, bis zu 2000 Zeichen
help-order-message_incident = Name der Störung (Vorgabe: eine neue)
help-order-message_close = Die Störung mit dieser Nachricht schließen
order-step-resealed = Secrets für die nun passenden Standorte versiegelt
delivery-cannot-reseal = Kein passender Standort kann das Secret { $secret } öffnen, und seinen zufälligen Wert kennen nur: { $sites }. Ein Plattformbetreiber dort gibt ihn mit „verbund secret reseal“ weiter
