limit-list = { $workload }: { $field } hat { $found } Einträge; erlaubt sind { $most }
limit-value = { $workload }: { $key } ist zu groß zum Versiegeln. Ein Wert eines Secrets muss als Base64 samt den Metadaten des Secrets in { $most } KiB passen. Auf mehrere Schlüssel aufteilen
limit-generated = { $workload }: Seine Charts erzeugen zu viele neue Werte. Ein apply versiegelt höchstens { $keys } mit zusammen { $most } KiB. Einige davon in den Werten der Charts setzen oder die Charts in zwei Schritten hinzufügen
limit-parts-stay = { $workload }: Ungenutzte versiegelte Teile seiner Secrets ließen sich nicht löschen: { $reason }. Das nächste apply versucht es erneut.

replicas-none = spec.data.volumes: { $pattern } passt auf nichts, denn die Manifeste haben kein StatefulSet mit einer Claim-Vorlage. Jeden Claim mit seinem Namen nennen
replicas-no-match = spec.data.volumes: { $pattern } passt auf keine Claim-Vorlage. Die Form ist VORLAGE-STATEFULSET-*; die Manifeste haben: { $known }
replicas-scaled = spec.data.volumes: { $pattern } braucht eine feste Zahl von Replikaten, aber { $scaler } skaliert das StatefulSet { $set }. Den Autoscaler abschalten oder jeden Claim bis zu dessen Maximum nennen
replicas-many = spec.data.volumes: { $pattern }: Das StatefulSet { $set } hat { $found } Replikate, kopieren lassen sich aber höchstens { $most } Claims

workload-copied-config-maps = ConfigMaps
listed-config-map-reserved = spec.data.configMaps: Jeder Cluster schreibt { $name } selbst, darum lässt sich diese ConfigMap nicht kopieren. Aus der Liste entfernen
listed-config-map-unknown = { $workload }: Kein Manifest nennt die ConfigMap { $name } aus data.configMaps. Die Schreibweise prüfen: Solange es keine ConfigMap dieses Namens gibt, erfolgt kein automatischer Failover.
listed-config-map-first = { $workload }: Die ConfigMap { $name } steht in data.configMaps, darum zählt ihr Manifest nur beim Anlegen. Spätere Änderungen des Manifests bleiben ohne Wirkung.
secret-rotate-harmless = { $workload }: { $name } unverändert lassen. Die Kopie verlässt diese Liste, sobald der Agent sie für einen anderen Standby oder Eigentümer versiegelt.
limit-part-gone = { $workload }: Sein Dokument nennt { $part }, einen Teil der Secrets eines anderen Release. Stattdessen die Dateien oder das Chart jenes Release anwenden
limit-secret-twice = { $workload }: Seine Manifeste haben das Secret { $secret } zweimal, für verschiedene Cluster, aber unter diesem Namen lässt sich nur eines versiegeln. Verschiedene Namen vergeben
limit-parts-beside = { $workload }: Sein Dokument hat ein Secret, aber die versiegelten Teile in sealedManifests würden es verdecken. Das Secret in den Dateien oder im Chart des Fachverfahrens ändern und diese anwenden
