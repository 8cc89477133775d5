### Geheimnisse von Fachverfahren.

about-secret = das Geheimnis { $secret } versiegeln (Revision { $revision })
about-reseal = das Geheimnis { $secret } (Revision { $revision }) für weitere Standorte versiegeln
about-confirm-replacement = die neuen Werte des Geheimnisses { $secret } bestätigen
about-delete-secret = das Geheimnis { $secret } löschen
column-secret = Geheimnis
column-revision = Revision
column-values-since = Werte seit Revision
column-recipients = Versiegelt für
column-known-to-excluded = Ausgeschlossenen bekannt
column-delegated = Standorte dürfen es neu versiegeln
column-exposed = Jemals lesbar für
column-sealing-key = Versiegelungsschlüssel
column-can-open = Kann es öffnen
secret-excluded = ausgeschlossen
secret-other-key = nein: der Standort hat einen neuen Versiegelungsschlüssel
secret-none-to-rotate = Kein Geheimnis ist einem ausgeschlossenen Standort oder einer ausgeschlossenen Organisation bekannt.
secret-to-rotate = { $count ->
    [one] Ein ausgeschlossenes Mitglied kennt ein Geheimnis. Setzen Sie neue Werte, und bestätigen Sie das mit „verbund secret confirm-replaced“. „verbund describe exclusion“ nennt die Befehle.
   *[other] Ausgeschlossene Mitglieder kennen { $count } Geheimnisse. Setzen Sie neue Werte, und bestätigen Sie das mit „verbund secret confirm-replaced“. „verbund describe exclusion“ nennt für jedes die Befehle.
}
secret-owner-excluded = Eigentümer ausgeschlossen
secret-former-owner = früherer Eigentümer
secret-unconfirmed = Frühere Werte von { $secret } sind bei { $members } bekannt, und Verbund kann versiegelte Werte nicht vergleichen. Sobald alle Passwörter und Schlüssel darin neu sind, führen Sie aus: { $command }
secret-exposure-unread = Das Geheimnis ist versiegelt. Ob es weiter als einem ausgeschlossenen Mitglied bekannt gilt, zeigt „verbund get secrets --to-rotate“ ({ $reason }).
secret-replaced-means = Sie bestätigen, dass jedes Passwort und jeder Schlüssel in { $secret } neu ist: { $keys }. Werte, die nicht vertraulich sind, etwa Benutzernamen, dürfen bleiben.
secret-replaced-question = Haben Sie alle ersetzt?
secret-confirmed = Der Austausch von { $secret } ist bestätigt.
secret-nothing-to-confirm = Nur seine Empfänger kennen { $secret }. Es gibt nichts zu bestätigen.
secret-orphaned = Die Organisation, der diese Fachverfahren gehören, ist kein Mitglied mehr, und niemand sonst kann ihre Geheimnisse ändern: { $workloads }. Koordinatoren können ein Fachverfahren einer anderen Organisation übergeben, die dann seine Geheimnisse ersetzt (verbund update workload NAME --org ORGANISATION). Sie können es auch mit seinen Geheimnissen löschen (verbund delete workload NAME)
secret-recipients = Nur diese Standorte können das Geheimnis öffnen. Ihre Versiegelungsschlüssel mit denen vergleichen, die die Standorte nennen („verbund describe site STANDORT“):
secret-question = { $count ->
    [one] Für diesen Standort versiegeln?
   *[other] Für diese { $count } Standorte versiegeln?
}
secret-nowhere = das Geheimnis lässt sich nicht versiegeln: das Fachverfahren { $workload } passt an keinen Standort
secret-nowhere-remedy = „verbund why { $workload }“ zeigt den Grund. Oder die Standorte mit --to nennen.
secret-to-excluded = für den Standort { $site } lässt sich nichts versiegeln: er wurde ausgeschlossen
secret-stdin-once = nur ein Wert kann aus der Standardeingabe kommen
secret-stdin-key = der Wert aus der Standardeingabe braucht einen Schlüssel: --from-file SCHLÜSSEL=-
secret-no-value = es wurde kein Wert angegeben
secret-no-value-remedy = Für jeden Wert eine Datei nennen: --from-file SCHLÜSSEL=DATEI (- ist die Standardeingabe). Oder eine Datei mit Zeilen SCHLÜSSEL=WERT: --from-env-file DATEI. Werte sind nie Argumente, denn die können andere Benutzer sehen.
secret-no-manifest = { $key } enthält keine Manifeste. Das Fachverfahren nennt das Geheimnis unter „sealedManifests“, darum müssen seine Werte Kubernetes-Objekte in YAML oder JSON sein
secret-key = { $key } ist kein gültiger Schlüssel: 1 bis 253 Zeichen aus a-z, A-Z, 0-9, „-“, „_“ und „.“ verwenden
secret-key-twice = der Schlüssel { $key } wurde zweimal angegeben
secret-line = { $path }, Zeile { $line }: { $reason }
secret-line-encoding = kein gültiges UTF-8; die Datei als UTF-8 speichern
secret-line-continued = ein Backslash am Ende setzt den Wert nicht fort; den Wert in eine Zeile oder in eine eigene Datei schreiben (--from-file)
secret-line-form = nicht SCHLÜSSEL=WERT; ein Wert über mehrere Zeilen braucht eine eigene Datei (--from-file)
secret-line-export = „export“ entfernen
secret-line-spaces = die Leerzeichen vor „=“ entfernen
secret-line-quote = das Anführungszeichen wird in dieser Zeile nicht geschlossen; ein Wert über mehrere Zeilen braucht eine eigene Datei (--from-file)
secret-line-padding = das sieht aus wie der Rest eines Base64-Werts; ein Wert über mehrere Zeilen braucht eine eigene Datei (--from-file)
secret-line-twice = der Schlüssel dieser Zeile wurde schon angegeben
secret-line-literal = { $path }, Zeile { $line }: Der Wert von { $key } enthält auch { $parts }.
secret-line-quotes = die Anführungszeichen
secret-line-comment = das „#“ und den Text dahinter
secret-line-blanks = die Leerzeichen am Anfang oder Ende
secret-line-copied-space = ein geschütztes Leerzeichen, wie es beim Kopieren entsteht
secret-too-long = { $path } ist größer als { $most } Byte
secret-reseal-values = um das Geheimnis neu zu versiegeln, werden seine Werte gebraucht
secret-reseal-values-remedy = Die Werte wie bei „verbund secret set“ angeben. An einem Standort, der das Geheimnis öffnen kann, stattdessen dessen Datenverzeichnis mit --data-dir nennen.
secret-other-keys = angegeben sind die Schlüssel { $found }, das Geheimnis hat aber { $wanted }. Andere Werte bekommt es mit „verbund secret set“
secret-not-delegated = nur die Organisation, der das Geheimnis { $secret } gehört, darf es versiegeln
secret-not-delegated-remedy = { $organisation } bitten, es neu zu versiegeln oder das anderen mit --delegate true zu erlauben.
secret-sealed-to-all = Das Geheimnis { $secret } ist schon für alle diese Standorte versiegelt. Nichts wurde geändert.
secret-not-named = Das Fachverfahren { $workload } verwendet dieses Geheimnis noch nicht. { $secret } in seinem Dokument unter „secrets“ eintragen. Sind die Werte Manifeste, stattdessen unter „sealedManifests“ eintragen und noch einmal versiegeln.
secret-runs-elsewhere = { $workload } läuft auf { $cluster } am Standort { $site }, der das Geheimnis jetzt nicht öffnen kann. Es behält dort die alten Werte, bis es umzieht.
words-secret-no-recipient = es ist nicht für den Standort { $site } versiegelt und lässt sich dort nicht öffnen. Wer es versiegelt hat, muss es neu versiegeln, auch für diesen Standort
words-secret-other-key = es wurde für einen anderen Versiegelungsschlüssel des Standorts { $site } versiegelt als den hier vorhandenen; es muss neu versiegelt werden
words-secret-altered = es lässt sich nicht öffnen: es wurde für einen anderen Ort versiegelt oder verändert. Wer es versiegelt hat, muss es neu versiegeln
delete-secret-name = { $name } ist kein Name eines Geheimnisses: FACHVERFAHREN.GEHEIMNIS schreiben

help-secret-set = Neue Werte eines Geheimnisses für die Standorte versiegeln, die sein Fachverfahren betreiben dürfen
help-secret-set_name = Name des Geheimnisses und des Kubernetes-Secrets, das daraus entsteht.
help-secret-set_workload = Name des Fachverfahrens. Sein Dokument muss das Geheimnis unter „secrets“ nennen oder, wenn die Werte Manifeste sind, unter „sealedManifests“.
help-secret-set_from-file = Datei mit einem Wert, der genau so übernommen wird; - ist die Standardeingabe. Ohne SCHLÜSSEL= ist der Dateiname der Schlüssel. Mehrfach möglich.
help-secret-set_from-env-file = Datei mit Zeilen SCHLÜSSEL=WERT; - ist die Standardeingabe.
help-secret-set_to = Standort, der das Geheimnis öffnen kann; mehrfach möglich (Vorgabe: alle, an denen das Fachverfahren laufen könnte).
help-secret-set_delegate = Ob die Plattformbetreiber dieser Standorte es für weitere Standorte versiegeln dürfen: true oder false (Vorgabe: wie bisher; bei einem neuen Geheimnis false).
help-secret-reseal = Dieselben Werte neu für andere Standorte versiegeln. Braucht die Werte, außer an einem Standort, der sie öffnen kann.
help-secret-reseal_name = Name des Geheimnisses.
help-secret-reseal_workload = Name des Fachverfahrens.
help-secret-reseal_from-file = Wie bei „secret set“.
help-secret-reseal_from-env-file = Wie bei „secret set“.
help-secret-reseal_to = Standort, der das Geheimnis öffnen kann; mehrfach möglich (Vorgabe: alle, an denen das Fachverfahren laufen könnte).
help-secret-reseal_delegate = Wie bei „secret set“.
help-secret-confirm-replaced = Bestätigen, dass alle Passwörter und Schlüssel eines Geheimnisses neu sind, damit es nicht mehr als einem ausgeschlossenen Mitglied bekannt gilt
help-secret-confirm-replaced_name = Name des Geheimnisses. „manifest-secrets“ schließt seine Teile ein, und „manifest-bundle“ meint das Bundle des Fachverfahrens.
help-secret-confirm-replaced_workload = Name des Fachverfahrens.

### Befunde über Standorte.

about-finding = den Befund { $name } über den Standort { $site } melden
column-summary = Zusammenfassung
finding-no-details = der Befund { $name } hat keine Einzelheiten, nur eine Zusammenfassung
finding-no-text = die Einzelheiten sind kein Text; mit „> DATEI“ in eine Datei schreiben

help-create-finding_name = Name des Befunds.
help-create-finding_site = Standort, um den es geht. Er kann die Einzelheiten öffnen.
help-create-finding_summary = Zusammenfassung, die jedes Mitglied lesen kann.
help-create-finding_details = Datei mit Einzelheiten; - ist die Standardeingabe. Sie werden auf diesem Rechner versiegelt.
help-create-finding_to = Weiterer Standort, der die Einzelheiten öffnen kann; mehrfach möglich.

### Geheimnisse unter den Manifesten

among-sealed = { $workload }: Die Secrets { $secrets } werden versiegelt. Nur Standorte, die das Fachverfahren betreiben dürfen, können sie lesen.
among-new-revision = Das Geheimnis { $secret } hat jetzt die Werte aus diesen Dateien (Revision { $revision }).
among-plain = { $workload }: Jedes Mitglied des Verbunds kann die Secrets { $secrets } lesen. Versiegelt werden sie ohne --plain-secrets.
among-large = { $workload }: die Secrets in seinen Manifesten haben { $found } KiB; erlaubt sind zusammen { $most } KiB. Was nicht geheim ist, gehört in ConfigMaps
among-nowhere = { $workload } passt noch an keinen Standort, darum sind seine Secrets für keinen Standort versiegelt. Noch einmal anwenden, sobald es an einen passt.
among-generated = { $workload }: Nur bei { $sites } lassen sich die Werte öffnen, die sein Chart erzeugt hat. Für einen weiteren Standort versiegelt sie dort: verbund secret reseal { $secret } --workload { $workload } --data-dir VERZEICHNIS --to STANDORT. Neue Werte erzeugt --renew-secrets.
generated-kept = { $workload }: Diese erzeugten Werte bleiben, wie sie sind: { $keys }. Einen davon ersetzt --renew-secrets=SECRET.KEY.
generated-fixed = Bitte { $workload } prüfen: { $key } enthält neben erzeugtem auch festen Text und wird als Ganzes behalten. Änderungen am festen Text werden NICHT angewendet. Den erzeugten Wert in den Werten des Charts setzen oder beides mit --renew-secrets={ $key } ersetzen.
generated-lines = { $workload }: { $key } enthält feste Zeilen neben einem Wert, den das Chart erzeugt. Der Eintrag würde als Ganzes behalten, spätere Änderungen dieser Zeilen gingen also verloren
generated-shared = { $workload }: Der neue Wert von { $key } würde nicht zum behaltenen Wert von { $kept } passen, weil das Chart sie gemeinsam erzeugt. --renew-secrets=SECRET.KEY für jeden davon ersetzt sie gemeinsam
generated-outside = { $workload }: { $object } enthält in { $field } den erzeugten Wert von { $key }. Dort könnte ihn jedes Mitglied lesen, und nach der nächsten Änderung wiche er vom behaltenen Wert ab
generated-remedy = Den Wert in den Werten des Charts setzen, damit das Chart ihn nicht erzeugt. Verwendet das Fachverfahren ihn schon, steht er im Secret in seinem Cluster.
generated-new = { $workload }: Diese Einträge bekommen neu erzeugte Werte: { $keys }. Stand einer davon bisher in den Werten des Charts, ihn dort wieder setzen, denn eine Datenbank erwartet ihn weiterhin.
generated-switched = { $workload }: --plain-secrets hinzuzufügen oder wegzulassen würde die erzeugten Werte von { $keys } ersetzen, die eine Datenbank vielleicht noch erwartet
generated-switched-remedy = Um sie zu behalten, sie aus dem Secret im Cluster des Fachverfahrens lesen und in den Werten des Charts setzen. Mit --renew-secrets werden sie ersetzt.
generated-lost = { $workload } hat auf { $clusters } aufbewahrte Daten, aber das Log enthält die erzeugten Werte von { $keys } nicht mehr. Neue würden die Passwörter überschreiben, die diese Daten öffnen
generated-lost-remedy = Um die Daten zu verwenden, die Werte aus dem Secret in diesem Cluster lesen und in den Werten des Charts setzen. Um leer zu beginnen, zuerst ausführen: { $command }. Mit --renew-secrets werden die Werte trotzdem überschrieben.
generated-lost-unasked = Falls es aufbewahrte Daten gibt, öffnen die neuen Werte von { $keys } sie nicht ({ $reason }).
generated-lost-unknown = Ob { $workload } auf { $clusters } aufbewahrte Daten hat, lässt sich nicht prüfen. Falls ja, öffnen die neuen Werte von { $keys } sie nicht.
generated-unknown = --renew-secrets: Kein Chart in den Dateien erzeugt { $key }. Erzeugte Werte: { $known }
secret-typed = die eingegebenen Werte

done-changed = { $about }: erledigt (Version { $version }).

page-secrets = Geheimnisse
page-secrets-of = Geheimnisse von { $workload }
page-set-secret = Neues Geheimnis oder neue Werte
page-secret-name-hint = Ein neuer Name legt ein Geheimnis an. Ein vorhandenes bekommt die neuen Werte.
page-secret-values = Werte
page-secret-values-hint = Eine Zeile je Wert: SCHLÜSSEL=WERT. Die Werte werden auf diesem Rechner versiegelt und nie wieder gezeigt.
page-seal = Versiegeln
page-secret-exposed = { $secret } kann bei { $members } bekannt sein. Ersetzen Sie seine Passwörter und Schlüssel, und bestätigen Sie das dann hier.
page-replaced = Neue Werte bestätigen
page-confirm-replaced = { $secret } bestätigen
page-not-replaced = Sie haben nicht bestätigt, dass die Werte neu sind.
