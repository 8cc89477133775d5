### Die Checkliste eines Ausschlusses und der Weg zurück.

help-describe-exclusion = Zeigen, was nach einem Ausschluss zu tun bleibt, mit Zuständigem und Befehl für jeden Punkt. Exit-Code 4, solange Punkte offen sind.
help-describe-exclusion_number = Nummer der Anordnung (Vorgabe: der neueste Ausschluss und alle mit offenen Punkten).
help-describe-exclusion_org = Nur die Punkte dieser Organisation zeigen.
help-keys-replace = Als Administrator den eigenen Schlüssel ersetzen: den neuen eintragen, die Kontexte umstellen und den alten sperren
help-keys-replace_key = Der neue Schlüssel: eine Datei von „verbund keys new“ oder eine pkcs11:-URI.
help-secret-set_new-ca = Die Werte erzeugen: eine neue CA für die Datenbank des Fachverfahrens.

checklist-headline = Ausschluss von { $who }: { $count ->
    [0] Nichts ist mehr zu tun.
    [one] Ein Punkt ist offen ({ $owners }).
   *[other] { $count } Punkte sind offen ({ $owners }).
}
checklist-waits = nach dem Ausschluss von { $who } { $count ->
    [one] ist ein Punkt
   *[other] sind { $count } Punkte
} offen; für Sie: { $own }
checklist-next = Noch zu tun: Die Checkliste nennt zu jedem Punkt Zuständige und Befehl: { $command }
checklist-unread = Noch zu tun: alte Kopien bei den Ausgeschlossenen stoppen und die Schlüssel und Geheimnisse ersetzen, die sie kennen. Die Checkliste nennt zu jedem Punkt Zuständige und Befehl: { $command }
checklist-status = Nach einem Ausschluss:
checklist-yours = Für Sie, in dieser Reihenfolge
checklist-others = Für andere
checklist-only = Gezeigt werden nur die Punkte von { $organisation }.
checklist-more = { $count } weitere: { $command }
checklist-nobody = Im Log steht kein Ausschluss.
checklist-none = es gibt keinen Ausschluss mit der Nummer { $number }
checklist-unrecorded = der Ausschluss { $number } steht noch nicht im Log und hat darum keine Checkliste
checklist-not-yet = Die Checkliste erscheint, sobald der Ausschluss im Log steht.
checklist-column-item = Offener Punkt
checklist-column-hint = Warum und wie
checklist-could-read = Wie jedes Mitglied konnte { $who } alles lesen, was nicht versiegelt ist: Manifeste, Platzierungen, Benutzer, die Parteien von Bestellungen und das Prüfprotokoll. Die Schlüssel sind gesperrt.
checklist-could-read-site = Außer Geheimnissen konnte { $who } alles lesen, was nicht versiegelt ist: Manifeste, Platzierungen, Benutzer, die Parteien von Bestellungen und das Prüfprotokoll. Dazu kommen die Datenbanken, Volumes und Logs jeder Kopie und jedes Standbys in den dortigen Clustern. Prüfen Sie, ob Sie eine Datenpanne melden müssen. Die Schlüssel der CAs, Knoten und Agenten sind gesperrt.
checklist-readmission = Der Standort kann unter neuem Namen und auf einer sauberen Maschine zurückkehren, sobald die Schlüssel ersetzt sind. Ein Koordinator lädt ihn ein:

checklist-copy = Bestätigen, dass die Kopie von { $workload } auf { $cluster } gestoppt ist
checklist-copy-blocks = Bis dahin steht das Fachverfahren. Bestätigen Sie nur, wenn die Kopie abgeschaltet oder von ihren Daten und Nutzern getrennt ist.
checklist-copy-writes = Das Fachverfahren startet anderswo, wenn die Lease endet, ohne diese Bestätigung. Der Standort kann den Wächter umgehen, also können zwei Kopien schreiben. Bestätigen Sie, sobald die alte abgeschaltet oder von ihren Daten und Nutzern getrennt ist.
checklist-copy-runs = Das Fachverfahren wartet darauf nicht, aber die alte Kopie kann noch Nutzern antworten. Bestätigen Sie, sobald sie abgeschaltet oder von ihnen getrennt ist.
checklist-place = { $workload } anderswo betreiben
checklist-place-hint = Zustand: { $waiting }. Der Punkt endet auch, wenn Sie das Fachverfahren passend ändern oder löschen.
checklist-suspect = Entscheiden, ob die Daten von { $workload } für einen Start unversehrt genug sind
checklist-suspect-hint = Bis dahin steht es still. Sein Standby hat alles kopiert, was ein Angreifer vor dem Ausschluss geändert hat. Fragen Sie, seit wann der Standort kompromittiert war, und lassen Sie zuerst die Volumes des Standbys als Beweismittel sichern. Der Befehl zeigt, bis wann die Kopie gefolgt ist und was ihr fehlt.
checklist-evidence = Die Beweismittel bei { $who } sichern
checklist-evidence-hint = Trennen Sie die Maschinen vom Netz, statt sie abzuschalten. Lassen Sie Arbeitsspeicher, Platten und Logs sichern, und führen Sie „verbund audit export“ aus. Der Punkt zum Vernichten der Daten erscheint erst danach.
checklist-soundness = Prüfen, ob die Daten von { $who } unversehrt sind
checklist-soundness-hint = Fragen Sie die Betreiber aller Fachverfahren mit „data“, die seit Beginn des Angriffs dort aktiv waren, auch wenn sie inzwischen umgezogen sind. Sie vergleichen Zeilen, Dateien, Secrets und Datenbankkonten mit einer Sicherung von vorher.
checklist-orphan = { $workload } übergeben oder löschen
checklist-orphan-hint = Sein Eigentümer ist ausgeschlossen. Setzen Sie für ORGANISATION den neuen ein. Soll es stattdessen enden: „verbund delete workload { $workload }“.
checklist-orphan-customers = Der frühere Eigentümer kennt die Zugangsdaten dieser Kunden: { $customers }.
checklist-key = Den Schlüssel { $key } von { $user } ersetzen
checklist-key-own = Er kann auf der Maschine des Standorts gelegen haben. { $user } führt dies mit dem Kontext dieses Schlüssels aus, auf einer sauberen Maschine.
checklist-key-other = Er kann auf der Maschine des Standorts gelegen haben. { $user } erzeugt den neuen Schlüssel auf einer sauberen Maschine; die übrigen Befehle führt ein Administrator aus.
checklist-key-successor = { $user } hat den neueren Schlüssel { $key }. Klären Sie mit { $user }, ob es der eigene ist und die Kontexte ihn verwenden. Ist er fremd, sperren Sie stattdessen den neueren Schlüssel: Ein kopierter Schlüssel hat ihn eingetragen.
checklist-later-key = Den neuen Schlüssel { $key } von { $user } sperren
checklist-later-key-hint = Er wurde eingetragen, als ein kopierter Schlüssel noch Schlüssel eintragen konnte. Hat { $user } zwei neue Schlüssel, sperren Sie den fremden. Prüfen Sie danach „verbund get keys“: Der Schlüssel eines Diebs kann weitere eingetragen haben.
checklist-order-key = Den Schlüssel für Bestellungen ersetzen
checklist-order-key-hint = Ein gesperrter Schlüssel kann ihn noch öffnen, und damit alle Zugangsdaten. Ein Administrator, der ihn besitzt, ersetzt ihn.
checklist-secret = Das Geheimnis { $secret } ersetzen
checklist-secret-document = Fehlt Ihnen das Dokument, führen Sie „verbund get workload { $workload } -o yaml“ aus.
checklist-secret-resealed = Es wurde ohne das ausgeschlossene Mitglied neu versiegelt. Sind alle Passwörter und Schlüssel darin neu, fehlt nur die Bestätigung.
checklist-secret-given = Schreiben Sie neue Werte in die Dateien, die der erste Befehl nennt, und sperren Sie die alten Werte dort, wo sie gelten. Bestätigen Sie dann, dass alle neu sind.
checklist-secret-manifests = Tragen Sie neue Werte in die Secrets der Manifeste ein, wenden Sie das Dokument an, und sperren Sie die alten Werte dort, wo sie gelten. Bestätigen Sie dann, dass alle neu sind.
checklist-secret-generated = Der erste Befehl ersetzt alle Werte, die das Chart erzeugt. Prüfen Sie vorher, welche davon eine Datenbank erwartet und welche Daten verschlüsseln, und ändern Sie Passwörter, die das Chart in sie übernimmt.
checklist-secret-authority = Es ist die CA der Datenbank. Kein Standby kann sich verbinden, bis sie und die bekannten Passwörter ersetzt sind. Die Datenbanken bekommen von der neuen CA neue Zertifikate.
checklist-secret-unused = Das Fachverfahren verwendet es nicht mehr. Sperren Sie seine Werte dort, wo sie noch gelten.
checklist-access = { $customer } neue Zugangsdaten für die Bestellung { $order } geben
checklist-access-known = Die Ausgeschlossenen kennen die jetzigen. Der erste Befehl ersetzt die zufälligen Werte des Fachverfahrens und die Zugangsdaten des Kunden zusammen. Ändern Sie vorher feste Passwörter und Schlüssel in delivery.yaml, und bestätigen Sie diese danach. Nennt diese Liste einen Schlüssel des Kunden oder des Anbieters, warten Sie, bis er ersetzt ist: Er könnte die neuen Daten öffnen.
checklist-access-outdated = Das Fachverfahren hat neue Werte, aber der Kunde hat sie nicht erhalten. Haben Sie sie von Hand gesetzt, geben Sie sie stattdessen mit „verbund order fulfil { $order } --access DATEI“ weiter.
checklist-access-by-hand = Der frühere Anbieter kennt die alten. Ersetzen Sie sie im Dienst, und schreiben Sie die neuen in die Datei.
checklist-provider = Die Bestellung { $order } beenden
checklist-provider-hint = Ihr Anbieter ist ausgeschlossen, und niemand kann den Dienst übernehmen. Sichern Sie vorher Ihre Daten.
checklist-finding = Den Befund { $finding } beheben
checklist-finding-hint = Die Ausgeschlossenen kennen seine Einzelheiten. Löschen Sie ihn, sobald er behoben ist.
checklist-standby = { $workload } wieder einen Standby geben
checklist-standby-hint = Es bekommt einen, sobald ein Cluster passt; der Befehl zeigt, was jedem fehlt. Soll kein Standort folgen, entfernen Sie „standby“ und, falls vorhanden, „data“ aus seinem Dokument, und wenden Sie es an. Seine Daten haben dann keine Kopie.
checklist-standby-closed = Ein neuer Standort kann seine Geheimnisse nicht öffnen. Versiegeln Sie sie erneut: mit den jetzigen Werten in den genannten Dateien oder, mit --data-dir, an einem Standort, der sie öffnen kann. Sollen sie nicht dorthin, zeigt „verbund why“ die anderen Cluster.
checklist-files = Die letzten Dateien von { $workload } auf { $cluster } aufgeben
checklist-files-hint = Sie haben den Standby nicht erreicht, und Verbund kann sie nicht holen. Brauchen Sie sie, fragen Sie vorher den Betreiber des Standorts. Der Befehl gelingt erst, wenn die alte Kopie als gestoppt bestätigt ist.
checklist-change = Den Notfall-Change { $change } für { $workload } prüfen
checklist-change-hint = Setzen Sie für TEXT das Ergebnis ein.
checklist-credentials = Die übrigen Zugänge ersetzen, die bei { $who } lagen
checklist-credentials-hint = Das sind Schlüssel anderer Benutzer, von Koordinatoren und Portalen auf den dortigen Maschinen sowie Zugänge zu Clustern, Registries, Nameservern und Sicherungen. Nehmen Sie die dortigen Nameserver aus Ihren Zonen und deren Delegierungen. Prüfen Sie mit „verbund audit list“, was die Schlüssel der Benutzer getan haben.
checklist-data = { $who } abschalten und die dort verbliebenen Daten vernichten
checklist-data-hint = Verbund kann die Datenbanken, Volumes, Secrets und Logs dort nicht mehr löschen. Kann es niemand, halten Sie das als Ergebnis fest.
checklist-duty-hint = Verbund kann das nicht prüfen, darum stellt der Befehl eine Aufgabe dafür.
checklist-task-hint = Setzen Sie für TEXT das Ergebnis ein. Ein Administrator der Organisation oder ein Koordinator kann die Aufgabe schließen.

access-known = Ihre Zugangsdaten sind offengelegt: { $who } konnte sie lesen und wurde am { $since } ausgeschlossen. Sie müssen ersetzt werden; die neuen erscheinen hier.
access-outdated = Der Anbieter hat nach dem Ausschluss von { $who } Geheimnisse dieses Dienstes geändert, Ihnen aber keine neuen Zugangsdaten gegeben. Bitten Sie ihn darum.
access-renewed = Seit { $at } gibt es neue Zugangsdaten, nach dem Ausschluss von { $who }. Tragen Sie sie in Ihre Programme ein.
secret-of-order = { $customer } hat { $order } bestellt und behält die alten Zugangsdaten. Geheimnisse und Zugangsdaten zusammen ersetzt: { $command }
secret-rotate-order = { $customer } hat { $order } bestellt. Ersetzen Sie die Geheimnisse und die Zugangsdaten des Kunden zusammen, und bestätigen Sie Geheimnisse mit festen Werten danach mit „verbund secret confirm-replaced“: { $command }
secret-not-a-ca = { $secret } ist nicht die CA einer Datenbank von { $workload }, darum kann --new-ca es nicht erzeugen
impact-exposed = Offengelegte Zugangsdaten
impact-exposed-order = { $customer } (Bestellung { $order })

readmission-follows = Diese Organisation hat { $who } betrieben, ausgeschlossen am { $at }. { $open ->
    [0] Die Checkliste dieses Ausschlusses ist erledigt
    [one] Ein Punkt der Checkliste ist noch offen
   *[other] { $open } Punkte der Checkliste sind noch offen
}: { $command }
readmission-old-key = Der Schlüssel { $key } von { $user } stammt aus der Zeit vor dem Ausschluss und gilt noch. Wer ihn kopiert hat, würde den neuen Standort beherrschen. Lassen Sie ihn ersetzen, bevor Sie zustimmen.
readmission-addresses = Der ausgeschlossene Standort { $site } hatte dieselben Adressen: { $addresses }. Fragen Sie, ob die Maschine neu installiert wurde.

own-key-question = Den Schlüssel des Kontexts { $context } ersetzen und endgültig sperren?
own-key-same = der Kontext verwendet diesen Schlüssel bereits
own-key-same-remedy = Einen anderen erzeugt: verbund keys new --out DATEI
own-key-finish = Ihre Kontexte verwenden den neuen Schlüssel. Führen Sie zum Abschluss „{ $command }“ aus und danach „verbund status“.
own-key-done = { $user } hat jetzt den Schlüssel { $new }, und { $old } ist gesperrt. Diese Kontexte verwenden den neuen Schlüssel: { $contexts }. Geben Sie ihn auch Ihren anderen Maschinen und laufenden Programmen.

waiting-lease = startet anderswo, wenn die Kopie auf { $cluster } gestoppt ist oder ihre Lease endet, ohne Bestätigung
waiting-confirmation = wartet, bis bestätigt ist, dass die Kopie auf { $cluster } gestoppt ist
lacking-summary = Nur diese Geheimnisse halten es von { $sites } fern: { $secrets }. Setzen Sie sie mit „verbund secret set“, oder versiegeln Sie sie mit „verbund secret reseal“ für weitere Standorte.
lacking-unset = Das Geheimnis { $secret } ist noch nicht gesetzt. Schreiben Sie seine Werte in die Datei, und führen Sie aus: { $command }
lacking-with-values = Das Geheimnis { $secret } ist nicht für { $sites } versiegelt. Führen Sie mit seinen jetzigen Werten in den genannten Dateien aus: { $command }
lacking-at-site = Das Geheimnis { $secret } ist nicht für { $sites } versiegelt. Ein Plattformbetreiber führt dies an einem Standort aus, der es öffnen kann, mit dessen Datenverzeichnis: { $command }
