### Koordinatoren: wessen Schlüssel zählen, und wie lange.

about-prove = nachweisen, dass der Schlüssel des Koordinators noch in Gebrauch ist
done-proven = Der Schlüssel ist gültig bis { $until }. Jede Unterschrift damit verlängert diese Zeit.

column-proven = Zuletzt verwendet
coordinator-lives = gültig
coordinator-expires = läuft bald ab: verbund coordinator prove
coordinator-lapsed = abgelaufen; für Ausschlüsse und Neugründungen bis { $until }
coordinator-sum = { $living } von { $all } Koordinatoren können entscheiden; { $need } müssen zustimmen.
coordinator-becomes = Änderung
coordinator-stays = bleibt
coordinator-goes = entfällt
coordinator-comes = neu
coordinator-replaced = ersetzt durch { $key }
coordinator-rule = Nötige Zustimmungen: { $after } (bisher { $before }).
coordinator-no-number = es gibt keinen Koordinator { $number }; die Nummern sind 1 bis { $count }
coordinator-no-number-remedy = Die Nummern zeigt: verbund get coordinators
lost-means = Als verloren gemeldet werden: { $keys }. Unterschreibt ein solcher Schlüssel 30 Tage lang nichts, läuft er endgültig ab, und die Standorte können andere Koordinatoren berufen. Bis dahin zeigt „verbund status“ allen die Meldung.
confirm-lost = Diese Schlüssel als verloren melden?
about-lost = { $keys } als verloren melden

about-appoint = Koordinatoren berufen
about-object-appointment = der Berufung widersprechen
about-withdraw-appointment = die Unterschrift von { $site } zurückziehen
appoint-by = unterschrieben von { $site }
appoint-drawn = Die Berufung ist in { $file }. Zwei Drittel der Standorte müssen sie unterschreiben. Jeder führt dort, wo seine Wurzel ist, aus: { $command } --data-dir VERZEICHNIS
appoint-form = { $path } ist keine Berufung: { $reason }
appoint-known = Der Verbund hat diese Unterschriften schon.
appoint-listed = Berufung { $hash }, unterschrieben von { $sites }: Die neuen Koordinatoren sind ab { $effective } im Amt.
appoint-listed-open = Berufung { $hash }: Bisher haben zu wenige Standorte unterschrieben: { $sites }.
appoint-listed-stopped = Berufung { $hash }: von den Koordinatoren gestoppt.
appoint-needless = Standorte können jetzt keine Koordinatoren berufen: { $living } Koordinatoren können entscheiden, und { $need } genügen
appoint-needless-remedy = „verbund coordinator set“ ausführen: Die übrigen Koordinatoren ersetzen die fehlenden. Sind dafür zu viele Schlüssel verloren, sie zuerst melden: verbund coordinator declare-lost
appoint-next = Die Datei an den nächsten Standort senden, oder sie jetzt einreichen: { $command }
appoint-noticed = Zwei Drittel der Standorte haben unterschrieben. Die neuen Koordinatoren sind ab { $effective } im Amt, wenn die Berufung nicht vorher gestoppt wird.
appoint-other-federation = die Berufung gehört zu einem anderen Verbund als der Kontext { $context }. Mit --context den richtigen Kontext wählen
appoint-question = Diese Koordinatoren im Namen des Standorts berufen?
appoint-set = Version { $version }: { $m } von { $n }
appoint-set-size = { $m } von { $n }
appoint-signed = { $count ->
    [one] Unterschrieben, aber nicht eingereicht: { $file } hat jetzt eine Unterschrift, die von { $site }.
   *[other] Unterschrieben, aber nicht eingereicht: { $file } hat jetzt { $count } Unterschriften, darunter die von { $site }.
}
appoint-unsigned = noch kein Standort hat die Berufung unterschrieben. Ein Standort unterschreibt sie mit: verbund approve DATEI
appoint-unsound = { $m } von { $n } ist nicht möglich: jeden Schlüssel einmal nennen, und als Schwelle mehr als die Hälfte
appoint-waiting = { $have } von { $need } Standorten haben unterschrieben. Die Datei an den nächsten Standort senden und mit dessen Unterschrift erneut einreichen.
column-effective = Im Amt ab
column-stopped = Gestoppt

help-coordinator-prove = Die Gültigkeit Ihres Schlüssels verlängern, indem Sie einen Nachweis unterschreiben. Nur nötig, wenn Sie ein Jahr lang nichts anderes unterschrieben haben.
help-coordinator-replace = Einen neuen Schlüssel für einen Koordinator vorschlagen. Die anderen bleiben.
help-coordinator-replace_number = Nummer des Koordinators, wie „verbund get coordinators“ sie zeigt.
help-coordinator-replace_key = Neuer öffentlicher Schlüssel, oder die Datei damit.
help-coordinator-declare-lost = Schlüssel anderer Koordinatoren als verloren melden, wenn zu wenige übrig sind, um sie zu ersetzen. Ein gemeldeter Schlüssel, der 30 Tage lang nicht verwendet wird, läuft ab.
help-coordinator-declare-lost_numbers = Nummern der Koordinatoren, wie „verbund get coordinators“ sie zeigt.
help-coordinator-declare-lost_site = Es im Namen Ihres Standorts melden, als sein Plattformbetreiber. Ist kein Koordinator mehr da, genügen Meldungen von zwei Dritteln der Standorte.
help-coordinator-appoint_coordinator = Öffentlicher Schlüssel eines künftigen Koordinators, oder die Datei damit; mehrfach möglich. Auch die nennen, die bleiben.
help-coordinator-appoint_threshold = Wie viele von ihnen einem Beschluss zustimmen müssen; mehr als die Hälfte.
help-coordinator-appoint_out = Datei, die geschrieben wird (Vorgabe: appointment-VERSION.json).
help-approve-appointment_file = Datei mit der Berufung.
help-reject-appointment_hash = Hash der Berufung; die ersten Stellen genügen.
lost-is-own = Koordinator { $number } sind Sie selbst, und Sie verwenden diesen Schlüssel gerade
appoint-later-remedy = Den Tag abwarten, den „verbund status“ nennt: Als verloren gemeldete Schlüssel zählen noch 30 Tage. Wurden zu wenige gemeldet, weitere melden: verbund coordinator declare-lost
coordinator-own = { $number } (Sie)

confirm-coordinators = { $n } Koordinatoren vorschlagen, von denen { $m } zustimmen müssen?
about-coordinators = neue Koordinatoren vorschlagen
approve-again = Sie haben schon zugestimmt. Jetzt muss noch jemand anders zustimmen.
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
action-hand-over = übergibt das Fachverfahren { $workload } an { $organisation }, weil seine eigene Organisation ausgeschlossen ist
hand-over-taker = Die Koordinatoren haben zugestimmt. Jetzt muss eine Person, die für { $organisation } Fachverfahren betreiben darf, es übernehmen. Sie führt aus: { $command }
decide-none = Es gibt keine offene Entscheidung mit dem Namen { $name }.
decide-none-remedy = Offene Entscheidungen auflisten: verbund status
reject-not-approved = Sie haben dem Vorschlag { $hash } nicht zugestimmt, darum gibt es nichts zurückzuziehen
reject-not-approved-remedy = Mehr ist nicht zu tun: Ohne genug Zustimmungen wird er nicht ausgeführt.
decide-several = Mehrere offene Entscheidungen heißen { $name }.
decide-several-remedy = Angeben, was gemeint ist:
    { $commands }
approve-appointment = Ein Standort unterschreibt eine Berufung in ihrer Datei, nicht über ihren Hash: verbund approve DATEI
reject-reason = Der Grund fehlt: { $command }
approve-nothing = Nichts wartet auf eine Zustimmung.
action-appoint-administrator = ernennt { $user } zum Administrator von { $organisation }, mit dem Schlüssel { $key }

page-details = Wortlaut
page-heard = Kontakt zum Knoten
page-prove = Gültigkeit meines Schlüssels verlängern
page-prove-text = Ein Koordinatorenschlüssel, mit dem ein Jahr lang nichts unterschrieben wird, entscheidet nicht mehr mit.
page-switch-on = Format { $format } vorschlagen
page-nameless = Name und Kontakt eintragen: Die anderen Koordinatoren sehen Sie nur als „{ $who }“ und wissen nicht, wie Sie zu erreichen sind
