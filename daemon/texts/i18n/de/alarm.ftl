### Alarme und der Befehl, der sie löscht.

alarms-none = Dieser Knoten hat keine Alarme, die zu löschen sind.
alarms-before = Bevor eine Verzweigung gelöscht wird, den Knoten anhalten, dessen Verlauf falsch ist, und seine Platte und einen Export des Prüfprotokolls aufbewahren. Nimmt dieser Knoten weiter teil, kommt der Alarm wieder. Die Alarme an jedem der übrigen Knoten löschen.
confirm-clear-alarms = Diese Alarme löschen, damit dieser Knoten wieder schreibt?
alarms-cleared = Die Alarme sind gelöscht. Dieser Knoten schreibt wieder.
alarms-cleared-later = Der Daemon läuft nicht oder hat angehalten. Die Alarme werden gelöscht, wenn er startet.
alarms-failed = die Alarme des Knotens in { $directory } lassen sich nicht lesen oder löschen: { $reason }
alarms-failed-remedy = Den Befehl als Benutzer des Daemons oder als root ausführen und mit --data-dir das Verzeichnis des Daemons angeben.
alarm-runs-twice = Zwei Prozesse laufen als dieser Knoten: einer an { $first } seit { $since }, einer an { $second } seit { $later }. Einer von ihnen verwendet eine Kopie des Datenverzeichnisses. Diesen Prozess beenden und sein Verzeichnis löschen. Das Original ist der Prozess, dessen Verzeichnis schon immer in der Konfiguration des Knotens steht, auch wenn er später gestartet ist. Die Kopie stimmt nicht ab. Startet der Knoten neu, während die Kopie läuft, warten beide, bis die Kopie gestoppt ist.
alarm-excluded = Der Standort { $site } ist endgültig ausgeschlossen, durch die Anordnung { $number } der Koordinatoren. Grund: { $reason }. Die anderen Standorte haben ihre Verbindungen zu ihm getrennt und nehmen keine neuen an. Den Daemon von { $site } anhalten, und keinen anderen (systemctl stop verbund). Für die Rückkehr braucht der Standort eine Einladung mit neuem Namen und neue Schlüssel (verbund join).
alarm-low-disk = Die Platte mit { $path } hat nur noch { $free } frei. Unter { $mark } werden nur noch Failover, Löschen und Sperren angenommen. Auf dieser Platte Platz schaffen (df -h { $path }). Dann macht der Knoten von selbst weiter. In diesem Verzeichnis nichts löschen.
alarm-low-disk-there = Die Platte des Knotens { $node } von { $site } ist fast voll, darum nimmt er nur noch Failover, Löschen und Sperren an. Auf seiner Maschine Platz schaffen; wo, zeigt dort „verbund check“. Dann macht der Knoten von selbst weiter.
alarm-full-disk-there = Die Platte des Knotens { $node } von { $site } ist voll. Der Knoten nimmt keine Einträge an, und seine Stimme zählt bei Änderungen nicht. Auf seiner Maschine Platz schaffen; wo, zeigt dort „verbund check“. Dann macht der Knoten von selbst weiter.
alarm-low-disk-here = Die Platte dieses Knotens ist fast voll ({ $free } frei), darum werden nur noch Failover, Löschen und Sperren angenommen. Platz schaffen.
alarm-full-disk = Die Platte mit { $path } ist voll. Dieser Knoten nimmt keine Einträge an, und seine Stimme zählt bei Änderungen nicht. Auf dieser Platte Platz schaffen (df -h { $path }). Dann macht der Knoten von selbst weiter. In diesem Verzeichnis nichts löschen.
