### Anordnungen: Ausschlüsse, die m von n Koordinatoren anordnen.

column-coordinators = Koordinatoren
column-enforced = Durchgesetzt
column-hash = Hash
column-keys = Schlüssel
column-lines = Verbindungen getrennt
column-predecessor = Vorherige Anordnung
column-protection = Schutz
column-quorum = Quorum
column-receipts = Quittungen
column-recorded = Im Log
column-signature = Unterschrieben von
column-took = Dauer
about-resume-site = die Aussetzung des Standorts { $site } beenden
suspend-reason = Aussetzung
suspend-moves = Diese Fachverfahren haben dort eine Kopie. Umzüge sind geplante Umzüge; Volumes, die Verbund nicht kopiert, bleiben zurück:
suspend-moves-nothing = Dort läuft kein Fachverfahren, das umziehen würde.
suspend-stays = bleibt: Es zieht nicht von selbst um, oder kein anderer Cluster passt
suspend-undecided = bleibt, ohne aktuellen Standby, bis sein Betreiber entscheidet oder die Aussetzung endet
suspend-unknown = Es lässt sich nicht prüfen, welche Fachverfahren umziehen würden: { $reason }
directive-exclude-site = den Standort { $site } endgültig ausschließen
directive-exclude-org = die Organisation { $organisation } mit allem, was zu ihr gehört, endgültig ausschließen
directive-recover = die nächste Verbundgeneration vom Log des Knotens { $node } aus gründen
directive-set = Version { $version } der Liste der Koordinatoren
directive-accepts = auch erlaubt, wenn es das Quorum kostet
directive-accepts-not = nur erlaubt, wenn das Quorum bleibt
directive-site = { $site }, Knoten { $nodes }, { $keys } Schlüssel
directive-keys = { $count } nicht mehr gültig
directive-ms = { $ms } ms
directive-of = { $have } von { $all }
directive-awaited = steht aus
directive-open-sites = Die Anordnung ist in Kraft. Diese Standorte haben sie noch nicht bestätigt: { $sites }. Sie setzen sie durch, sobald sie erreichbar sind.
directive-open-log = Alle erreichbaren Standorte setzen die Anordnung durch. Im Log steht sie noch nicht. Sie kommt von selbst hinein, sobald es ein Quorum gibt.
directive-state-recorded = in Kraft, verzeichnet
directive-state-unrecorded = in Kraft, nicht verzeichnet
directive-complete = Alle Standorte setzen die Anordnung durch, und sie steht im Log.
directive-none = dieser Standort hat keine Anordnung { $directive }, und es gibt keine Datei mit diesem Namen
directive-none-remedy = Die Anordnungen zeigt: verbund get directives
directive-no-coordinator = der Schlüssel dieses Kontexts gehört keinem Koordinator, darum würde seine Unterschrift nicht zählen
directive-no-coordinator-remedy = Den Kontext eines Koordinators verwenden: --context NAME
directive-asked-itself = Diese Folgen hat { $site } berechnet, der Standort, der ausgeschlossen werden soll. Sie können also falsch sein. Kein anderer Standort dieses Kontexts hat geantwortet
directive-no-impact = es lässt sich nicht zeigen, was das bewirken würde ({ $reason }). Vor dem Unterschreiben den Koordinator fragen, der die Anordnung vorbereitet hat
directive-other-order = die Knoten oder Schlüssel in dieser Datei sind nicht die jetzigen. Sie haben sich seither geändert, oder die Datei wurde verändert. Vor dem Unterschreiben die Datei mit dem Koordinator vergleichen, der sie vorbereitet hat
directive-drawing = die Anordnung vorbereiten
directive-question = Diese Anordnung unterschreiben: { $what }?
directive-waits-already = ein anderer Koordinator hat denselben Ausschluss vorgeschlagen. Um jenen zu unterschreiben, mit Nein antworten und ausführen: { $command }
directive-written = Die Anordnung ist in { $file }.
directive-only-written = Noch nicht in Kraft. Die Anordnung ist in { $file }.
directive-signs-only = Nichts ist in Kraft, bevor die Datei eingereicht ist. Dieser Befehl unterschreibt sie nur.
directive-yours-is-enough = Ihre Unterschrift genügt: Der Ausschluss wirkt sofort, und er ist endgültig. Soll nur die Datei entstehen, antworten Sie mit Nein und geben --file-only an.
directive-submit-again = Die Anordnung ist unterschrieben, aber kein verbleibender Standort hat sie bestätigt. Erneut einreichen mit: { $command }
directive-in-force-already = Die Anordnung ist schon in Kraft, seit { $since }.
directive-unknown-site = der Kontext kennt diesen Standort nicht oder erreicht ihn nicht
directive-only-excluded = die Anordnung hat nur den Standort erreicht, den sie ausschließt; die anderen setzen sie womöglich nicht durch
directive-only-excluded-remedy = Mit dem Kontext eines anderen Standorts einreichen: --context NAME
directive-signed = { $count ->
    [one] Unterschrieben, aber nicht eingereicht: { $file } hat jetzt eine Unterschrift.
   *[other] Unterschrieben, aber nicht eingereicht: { $file } hat jetzt { $count } Unterschriften.
}
directive-signed-before = Dieser Schlüssel hat die Anordnung schon unterschrieben. Nichts wurde geändert.
directive-sign-stdin = auf der Standardeingabe lässt sich keine Anordnung unterschreiben: ihre Datei nennen
directive-other-federation = die Anordnung gehört zu einem anderen Verbund als der Kontext { $context }. Mit --context den richtigen Kontext wählen
directive-nobody-left = kein stimmberechtigter Knoten bliebe übrig, darum käme diese Anordnung nie ins Log
directive-nobody-left-remedy = Stattdessen mit den Mitgliedern, denen Sie vertrauen, einen neuen Verbund gründen.
directive-quorum = dieser Ausschluss kostet das Quorum: bis die Mehrheit der stimmberechtigten Knoten zurück ist, sind keine Änderungen möglich
directive-quorum-remedy = Soll trotzdem ausgeschlossen werden, --accept quorum-loss angeben. Der Ausschluss wirkt dann sofort, und er kommt ins Log, wenn das Quorum zurück ist.
directive-next-sign = { $have } von { $need } Unterschriften. Die Datei an den nächsten Koordinator senden. Er unterschreibt mit: { $command }
directive-next-submit = Wenn genug Koordinatoren unterschrieben haben, die Anordnung bei allen Standorten einreichen mit: { $command }
directive-next-approve = { $have } von { $need } Unterschriften. Der nächste Koordinator sieht den Ausschluss in „verbund status“ und unterschreibt mit: { $command }
    Ohne Quorum stattdessen die Datei senden. Der nächste Koordinator unterschreibt dann mit: { $file }
directive-not-proposed = Der Ausschluss kam nicht ins Log, darum sehen ihn die anderen Koordinatoren dort nicht: { $reason }
about-propose-directive = den anderen Koordinatoren den Ausschluss vorschlagen
about-sign-directive = unterschreiben: { $what }
action-issue-directive = { $what } (Grund: { $reason })
directive-hands-in = wird eingereicht: { $what }
directive-handing-in = die Anordnung einreichen
directive-pinned = der Standort des Kontexts
directive-taken = { $site } hat die Anordnung angenommen: dort in Kraft nach { $ms } ms
directive-not-taken = { $site } hat die Anordnung nicht angenommen: { $reason }
directive-nowhere = die Anordnung wurde nicht eingereicht: der Kontext kennt keinen solchen Standort. Seine Standorte zeigt: verbund context show
directive-enforced = { $site } setzt die Anordnung nach { $ms } ms durch (auf dem Knoten: { $took } ms, { $lines } Verbindungen getrennt)
directive-recorded = nach { $ms } ms steht die Anordnung im Log
directive-to-do-workloads = Noch zu tun: prüfen, dass alte Kopien dieser Fachverfahren bei den Ausgeschlossenen gestoppt sind: { $workloads }. Ihre Fencing-Stufe liegt unter „data“, darum hält sonst nichts eine alte Kopie von ihren Daten fern.
impact-quorum-kept = bleibt: { $left } von { $now } stimmberechtigten Knoten sind übrig, { $needed } sind nötig
impact-quorum-lost = VERLOREN: { $left } von { $now } stimmberechtigten Knoten sind übrig, { $needed } sind nötig
impact-unnamed = Schlüssel gültig, bis es im Log steht
impact-users = Benutzer, die einen Schlüssel verlieren
impact-offerings = Katalogeinträge, die entfallen
impact-orphaned = Fachverfahren ohne Eigentümer
impact-strays = Wahrscheinliche Fehler
impact-nowhere = nirgends
impact-partly = { $clusters }; für manche Kopien passt kein Cluster
impact-no-standby = verliert seinen Standby; kein anderer Cluster passt
impact-without-standby = { $clusters }, ohne Standby
impact-secrets = Zu ersetzende Geheimnisse
impact-undecided = Stehen still, bis der Betreiber entscheidet
impact-undecided-text = { $workloads }. Ihre Daten liegen bei den Ausgeschlossenen. Das Kopieren endet sofort, aber ein Standby hat alles, was ein Angreifer vorher geschrieben oder gelöscht hat.
impact-closed = Für andere Standorte gesperrte Datenbanken
impact-closed-text = { $workloads }. Kein Standby kann sich verbinden, bis der Betreiber die CA und die Passwörter ersetzt hat, die die Ausgeschlossenen kennen.
impact-closed-orphaned = Etwaige Datenbanken von Fachverfahren ohne Eigentümer, bis eine andere Organisation sie übernimmt und ihre Geheimnisse ersetzt.
impact-findings = Befunde, die sie kennen
impact-quorum-after = { $count ->
    [one] Danach stimmt nur { $sites } ab, weil die Zahl der Stimmen ungerade bleibt. Fällt { $sites } aus, sind keine Änderungen möglich, und seine Fachverfahren stehen, bis { $sites } zurück ist
   *[other] Danach stimmen diese Standorte ab: { $sites }
}
directive-everybody-reads = Sobald Sie unterschreiben, kann jedes Mitglied den Vorschlag im Log lesen, auch das auszuschließende.
directive-compare = Am Telefon vergleichen, ob beide dieselbe Anordnung unterschreiben: Die Zeile HASH beginnt mit { $hash }
directive-owner-stays = Die Organisation { $organisation } bleibt Mitglied, und ihre Benutzer behalten Schlüssel und Rollen. Auch sie ausschließen: verbund exclude org { $organisation } --reason TEXT
impact-owner-stays = Bleibt Mitglied
impact-owner = { $organisation }; diese Benutzer von { $organisation } behalten Schlüssel und Rollen: { $people }
impact-standby-there = { $clusters } (nur Standby)
column-prepared = Vorbereitet
kind-sealing-keys = Versiegelungsschlüssel von Personen
kind-sealed-signatures = Versiegelte Unterschriften
about-sealing-key = Ihren Versiegelungsschlüssel eintragen
about-seal-directive = Ihre Unterschrift für die anderen Koordinatoren versiegeln
did-register-sealing-key = hat einen Versiegelungsschlüssel eingetragen
did-seal-signature = hat den versiegelten Entwurf { $hash } unterschrieben
sealed-for-all = Der Ausschluss wird für die Koordinatoren versiegelt. Bis er wirkt, sehen andere Mitglieder nur, dass Sie einen Entwurf unterschrieben haben.
sealed-for-some = Der Ausschluss wird für die Koordinatoren versiegelt. Bis er wirkt, sehen andere Mitglieder nur, dass Sie einen Entwurf unterschrieben haben. Diese Koordinatoren haben keinen Versiegelungsschlüssel und brauchen zum Unterschreiben die Datei: { $who }.
sealed-impossible = Sie müssen den Ausschluss als Datei an den nächsten Koordinator senden. Er lässt sich nicht versiegeln, weil diese Koordinatoren keinen Versiegelungsschlüssel haben: { $who }.
sealed-or-file = Soll im Log keine Spur stehen, antworten Sie mit Nein und geben --file-only an.
sealed-or-unsealed = Soll er ins Log, wo das Mitglied ihn lesen kann, antworten Sie mit Nein und geben --unsealed an.
sealed-lacking = Diese Koordinatoren haben keinen Versiegelungsschlüssel und können Ausschlüsse nur als Datei erhalten: { $who }.
sealed-lacking-command = Jeder trägt seinen ein mit: verbund coordinator sealing-key
sealed-unreadable = der Ausschluss { $hash } ist nicht für Ihren Schlüssel versiegelt
sealed-unreadable-remedy = Nur Koordinatoren können ihn lesen. Sind Sie einer, bitten Sie den Erstunterzeichner um die Datei, und tragen Sie Ihren Schlüssel für das nächste Mal ein: verbund coordinator sealing-key
sealed-waits = ein versiegelter Ausschluss hat { $have } von { $need } Unterschriften
sealed-waits-for-you = ein versiegelter Ausschluss hat { $have } von { $need } Unterschriften und wartet auf Ihre
sealed-waits-unreadable = ein versiegelter Ausschluss hat { $have } von { $need } Unterschriften; Sie hatten keinen Versiegelungsschlüssel, bitten Sie daher einen Unterzeichner um die Datei
sealed-void = ein versiegelter Ausschluss, den Sie unterschrieben haben, kann nicht mehr wirksam werden
help-coordinator-sealing-key = Ihren Versiegelungsschlüssel eintragen, damit Sie versiegelte Ausschlüsse lesen können
page-unsealed = Stattdessen unversiegelt im Log vorschlagen. Das Mitglied kann ihn dort lesen.
page-register-sealing-key = Meinen Versiegelungsschlüssel eintragen
column-signer = Unterzeichner
directive-only-target = nur { $site } antwortet, der auszuschließende Standort, und die Frage würde ihn warnen
directive-warns-target = nur { $site } antwortet, der auszuschließende Standort. Berechnet er die Folgen, erfährt er vom Ausschluss, und seine Antwort kann falsch sein
directive-warns-target-remedy = Führen Sie „verbund status“ aus, damit der Kontext die Adressen anderer Standorte lernt, und versuchen Sie es erneut. Oder verwenden Sie den Kontext eines anderen Standorts.
directive-ask-target = { $site } trotzdem fragen?
page-ask-target = { $site } trotzdem fragen
directive-own-site = Ihr Kontext { $context } verwendet den ausgeschlossenen Standort { $site }. Geben Sie ihm Adresse und Pin eines anderen Standorts: verbund context add { $context } --replace --address HOST:PORT --pin PIN
sealed-only-target = Ihre Unterschrift lässt sich nicht versiegeln: Nur { $site } antwortet, der auszuschließende Standort, und er könnte falsche Versiegelungsschlüssel nennen

directive-next-withdraw = Ihre Unterschrift zurückziehen: { $command }
directive-enough = { $have } von { $need } Unterschriften: genug. Die Anordnung in Kraft setzen mit: { $command }

page-gone-remedy = Gehen Sie zurück und laden Sie die Seite neu.
page-exclusion = Ausschluss
page-exclusion-text = Ein Ausschluss wirkt sofort an jedem Standort, auch ohne Quorum. Mehrere Koordinatoren müssen ihn unterschreiben. Er ist endgültig: Um zurückzukehren, muss ein Mitglied neu aufgenommen werden.
page-exclude-begin = Neuer Ausschluss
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
page-signed-what = Inhalt der Anordnung
page-impact-stopping = { $count ->
    [one] Ein Fachverfahren stünde still, oder ihm fehlte eine Kopie.
   *[other] { $count } Fachverfahren stünden still, oder ihnen fehlte eine Kopie.
}
page-impact-stop = Fachverfahren, die warten oder keinen Platz finden: { $count }
page-impact-move = Fachverfahren, die umziehen: { $count }
page-impact-standby = Fachverfahren, die nur ihren Standby verlieren: { $count }
page-impact-orphaned = Fachverfahren, die ihren Eigentümer verlieren: { $count }
page-impact-confirm = { $count ->
    [one] Eines davon startet erst wieder, wenn ein Koordinator bestätigt hat, dass seine alte Kopie gestoppt ist.
   *[other] { $count } davon starten erst wieder, wenn ein Koordinator bestätigt hat, dass ihre alten Kopien gestoppt sind.
}
page-waits-for-you = Das wartet auf Ihre Unterschrift
page-yours-is-last = Ihre Unterschrift ist die letzte, die fehlt. Mit ihr wirkt der Ausschluss sofort an jedem Standort, und er ist endgültig.
page-yours-is-not-last = { $missing ->
    [one] Mit Ihrer Unterschrift ist der Ausschluss noch nicht in Kraft: Danach fehlt noch eine.
   *[other] Mit Ihrer Unterschrift ist der Ausschluss noch nicht in Kraft: Danach fehlen noch { $missing }.
}
page-you-signed = Sie haben unterschrieben. Der Ausschluss ist noch nicht in Kraft
page-still-missing = { $missing ->
    [one] Es fehlt noch eine Unterschrift. Rufen Sie jetzt einen anderen Koordinator an. Er findet den Ausschluss in der Übersicht unter „Wartet auf Sie“.
   *[other] Es fehlen noch { $missing } Unterschriften. Rufen Sie jetzt die anderen Koordinatoren an. Sie finden den Ausschluss in der Übersicht unter „Wartet auf Sie“.
}
page-waits-for-coordinators = { $missing ->
    [one] Noch nicht in Kraft: Es fehlt die Unterschrift eines Koordinators
   *[other] Noch nicht in Kraft: Es fehlen die Unterschriften von { $missing } Koordinatoren
}
page-exclusion-holds = Der Ausschluss ist in Kraft
page-who-enforced = Quittungen zeigen, und was noch zu tun ist
page-overtaken = Das kann niemand mehr unterschreiben, weil eine andere Anordnung in Kraft ist
page-other-coordinators = Das kann niemand mehr unterschreiben, weil die Koordinatoren gewechselt haben
page-void = Dieser Ausschluss bewirkt nichts. Ist er noch nötig, bereiten Sie einen neuen vor.
page-prepare-again = Neuen Ausschluss vorbereiten
page-prepare-again-text = Ein neuer Ausschluss zeigt die aktuellen Folgen. Die Koordinatoren müssen ihn noch einmal unterschreiben.
page-why-excluded = Grund
page-who-signed = Unterschriften
page-that-is-you = Sie: { $who }
page-has-signed = unterschrieben
page-has-not-signed = noch nicht
page-not-needed = nicht nötig
page-exact = Wortlaut, mit Knoten und Schlüsseln
page-nothing-to-sign = Hier ist nichts mehr zu unterschreiben.
page-sure-to-exclude = Ja: { $what }. Grund und Folgen habe ich gelesen.
page-sure-though-unknown = Ja: { $what }, obwohl diese Seite die Folgen nicht zeigen kann.
page-sign-and-exclude = Unterschreiben und jetzt ausschließen
page-in-doubt = Unterschreiben Sie im Zweifel nicht. Rufen Sie zuerst den Koordinator an, der den Ausschluss vorbereitet hat. Solange eine Unterschrift fehlt, geschieht nichts.
page-last-by-now = Inzwischen haben andere Koordinatoren unterschrieben. Ihre Unterschrift wäre jetzt die letzte, und der Ausschluss würde sofort wirken. Sie haben noch nicht unterschrieben.
page-withdraw-signature = Meine Unterschrift zurückziehen
page-withdraw-signature-text = Sie können Ihre Unterschrift zurückziehen, bis der Ausschluss in Kraft ist. Ein Mitglied, das sie schon kopiert hat, kann die Kopie noch verwenden, bis die Koordinatoren wechseln.
page-quorum-means = Wenn Sie fortfahren, ist das Mitglied sofort ausgeschlossen. Im Log steht der Ausschluss erst, wenn das Quorum zurück ist.
page-still-down = Diese Fachverfahren laufen noch nirgends:
page-file-only = Keine Spur im Log hinterlassen. Ich sende die Datei selbst an die anderen Koordinatoren.
page-exclude-other = Mitglied oder Grund ändern
page-owner-stays = Die Organisation { $organisation } bleibt Mitglied, und ihre Benutzer behalten Schlüssel und Rollen
page-report-file = Ausschluss-{ $who }
page-prepared-by = Vorbereitet von
page-reached-at = Kontakt
page-reached-nowhere = nicht eingetragen. Koordinatoren tragen ihren unter „Koordinatoren“, „Mein Name als Koordinator“ ein.
page-exclude-owner = Die ganze Organisation ausschließen, wenn auch ihr nicht zu trauen ist
page-excluded-why = Grund: { $reason }. Anordnung { $number } vom { $at } zeigen
page-has-signed-now = Sie haben unterschrieben. Der Ausschluss ist noch nicht in Kraft
page-signed-file = { $missing ->
    [one] Es fehlt noch eine Unterschrift. Speichern Sie die Datei und senden Sie sie an den nächsten Koordinator.
   *[other] Es fehlen noch { $missing } Unterschriften. Speichern Sie die Datei und senden Sie sie an den nächsten Koordinator.
}
page-is-excluded = { $who } ist ausgeschlossen
page-withdrawn = Ihre Unterschrift ist zurückgezogen. Niemand ist ausgeschlossen
impact-customers = Kunden
impact-orders = Bestellungen von { $customers }: ohne Anbieter laufen weiter: { $running }; es scheitern: { $failing }
