### Sicherungen des replizierten Zustands.

backup-digest = SHA-256
backup-good = Die Sicherung ist gültig.
backup-made = Erstellt von
backup-made-value = { $site }, Knoten { $node }, { $made }
backup-keys-too = Eine Sicherung enthält keine Schlüssel. Die Schlüssel des Standorts getrennt sichern (DATENVERZEICHNIS/keys): Ohne sie lässt sich der Standort nicht wiederherstellen.
backup-no-manifest = das ist ein gültiger Export des Prüfprotokolls, aber keine Sicherung: das Manifest fehlt
backup-no-manifest-remedy = Eine Sicherung erstellen: verbund backup create --out DATEI
backup-no-node = die Sicherung enthält keinen aktiven Knoten mit dem Schlüssel in { $path }
backup-no-node-remedy = Eine spätere Sicherung verwenden, oder die Schlüssel eines Standorts, der zum Zeitpunkt dieser Sicherung Mitglied war.
backup-not-empty = { $path } gehört schon zu einem Knoten. Ein leeres Verzeichnis wählen
backup-found-next = Der Knoten von { $site } nimmt nicht teil, bis die Koordinatoren von ihm aus die nächste Verbundgeneration gründen: verbund federation recover --dry-run, dann verbund federation recover
bad-manifest = das Manifest der Sicherung ist ungültig: { $reason }
why-manifest-version = es hat Version { $found }, aber dieses Programm kennt nur Version { $known }. Eine neuere Version des Programms verwenden
why-other-content = es beschreibt nicht den Inhalt dieser Datei
help-backup-create = Eine Sicherung von einem laufenden Standort erstellen. Sie enthält alle Änderungen seit Beginn, die von Standorten unterschriebenen Köpfe des Logs und ein Manifest, das der Knoten unterschreibt. Schlüssel enthält sie nicht.
help-backup-create_out = Zu schreibende Datei; es darf sie noch nicht geben.
help-backup-verify = Eine Sicherung ohne Netz prüfen. Stellt den Zustand aus der Sicherung her und vergleicht ihn mit dem, was die Standorte unterschrieben haben.
help-backup-verify_file = Datei mit der Sicherung.
help-backup-verify_federation = Kennung, die der Verbund in der Sicherung haben muss.
help-backup-verify_at-least = Log-Index, den die Sicherung erreichen muss.
help-backup-verify_max-age = Höchstalter der Sicherung, etwa 2d.
help-backup-restore = Einen Standort wiederherstellen, dessen Platte verloren ist, mit einem neuen Knoten, der dort beginnt, wo die Sicherung endet. Ist kein Standort mehr da, --found angeben.
help-backup-restore_backup = Datei mit der Sicherung.
help-backup-restore_data-dir = Verzeichnis für den neuen Knoten; es darf noch zu keinem Knoten gehören.
help-backup-restore_ca-dir = Verzeichnis mit der Kopie der Schlüssel des Standorts, im Unterverzeichnis keys/.
help-backup-restore_found = Verwenden, wenn nur noch Sicherungen da sind. Stellt den eigenen Knoten des Standorts wieder her, damit die Koordinatoren von ihm aus die nächste Verbundgeneration gründen können (verbund federation recover). Bis dahin nimmt der Knoten nicht teil.
help-backup-restore_federation = Mit --found: Kennung, die der Verbund in der Sicherung haben muss.
help-backup-restore_address = Adresse, unter der andere Knoten diesen erreichen (Vorgabe: aus der Konfiguration); mehrfach möglich.
help-backup-restore_config = Konfiguration des Daemons. Sie enthält die Adressen und die Quelle der Passphrase für die Schlüssel des Standorts.

keys-backup-good = gut: derselbe Schlüssel, und er funktioniert
keys-backup-useless = diese Sicherung ist unbrauchbar: der private Schlüssel passt nicht zu seinem öffentlichen Schlüssel. Das Token neu sichern
keys-backup-nothing = nichts zu prüfen: weder die Wurzel noch der Versiegelungsschlüssel dieses Standorts liegt in einem Token
keys-backup-nothing-remedy = Wird die Datei root.key anderswo aufbewahrt, sie für diese Prüfung zurückkopieren. Schlüssel in versiegelten Dateien sichert man, indem man die Dateien kopiert.
