limit-list = { $workload }: { $field } has { $found } entries; the limit is { $most }
limit-value = { $workload }: { $key } is too large to be sealed. A value of a Secret must fit into { $most } KiB as base64, with the Secret's metadata. Split it into several keys
limit-generated = { $workload }: its charts generate too many new values. One apply seals at most { $keys }, with { $most } KiB in total. Set some of them in the charts' values, or add the charts in two steps
limit-parts-stay = { $workload }: unused sealed parts of its Secrets could not be deleted: { $reason }. The next apply tries again.

replicas-none = spec.data.volumes: { $pattern } matches nothing, because the manifests have no StatefulSet with a claim template. List each claim by its name
replicas-no-match = spec.data.volumes: { $pattern } matches no claim template. Write TEMPLATE-STATEFULSET-*; the manifests have: { $known }
replicas-scaled = spec.data.volumes: { $pattern } needs a fixed number of replicas, but { $scaler } scales the StatefulSet { $set }. Switch the autoscaler off, or list each claim up to its maximum
replicas-many = spec.data.volumes: { $pattern }: the StatefulSet { $set } has { $found } replicas, but at most { $most } claims can be copied

workload-copied-config-maps = ConfigMaps
listed-config-map-reserved = spec.data.configMaps: each cluster writes its own { $name }, so it cannot be copied. Remove it from the list
listed-config-map-unknown = { $workload }: no manifest names the ConfigMap { $name } of data.configMaps. Check its spelling: there is no automatic failover until a ConfigMap of this name exists.
listed-config-map-first = { $workload }: the ConfigMap { $name } is in data.configMaps, so its manifest counts only when it is created. Later changes of the manifest have no effect.
secret-rotate-harmless = { $workload }: leave { $name } as it is. Its copy leaves this list once the agent seals it for another standby or owner.
limit-part-gone = { $workload }: its document names { $part }, a part of the Secrets of another release. Apply the files or the chart of that release instead
limit-secret-twice = { $workload }: its manifests have the Secret { $secret } twice, for different clusters, but only one can be sealed under that name. Give them different names
limit-parts-beside = { $workload }: its document has a Secret, but the sealed parts in sealedManifests would hide it. Change the Secret in the files or the chart of the workload, and apply those
