# Files and Secrets that follow a workload to its standby.

kind-data-copies = Kopien von Dateien und Secrets
column-source = Quelle
column-volumes = Volumes
workload-volumes = Volumes
workload-copied-secrets = Secrets
workload-copied-value = { $names } (mit Kopie beim Standby)
waiting-files = wartet, bis der Standby das Alter seiner Dateien meldet

did-relocate-kept = hat { $workload } auf { $to } verlegt und die dort aufbewahrten Dateien zurücklegen lassen
did-choose-standby = hat { $cluster } zum Standby von { $workload } gemacht
did-discard-kept = hat die aufbewahrten Dateien von { $workload } auf { $cluster } verworfen
did-discard-copy = hat die Kopie der Dateien von { $workload } auf { $cluster } verworfen
did-discard-files = hat alle Dateien von { $workload } auf { $cluster } verworfen
did-files-reachable = hat die Adresse { $address } für das Volume { $claim } von { $workload } auf { $cluster } gemeldet
did-files-measured = hat den Zustand der Dateien von { $workload } auf { $cluster } gemeldet
did-files-stopped = hat gemeldet, dass { $workload } auf { $cluster } für einen geplanten Umzug keine Dateien mehr schreibt
did-copy-secret = hat das Secret { $secret } von { $workload } auf { $cluster } für den Standby versiegelt
