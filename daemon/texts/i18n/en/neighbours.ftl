# Host names, and the labels and annotations of namespaces.

neighbours-hosts-shared = Another organisation also has a workload for { $hosts }, and can receive these requests. Remove the name, or ask the coordinators to find the other organisation
neighbours-keys-kept = Its namespace on { $cluster } keeps { $keys }, which the cluster does not allow. A new namespace gets only allowed keys. Remove them from the manifests, or ask the Plattformbetreiber of { $site } to allow them
neighbours-keys-left-out = { $workload }: a new namespace on { $clusters } does not get { $keys }. The Plattformbetreiber of { $sites } can allow each key with a label of the cluster, such as { $label }.
neighbours-sealed-hosts = { $secret } has the host names { $hosts }, which { $workload } does not claim, so no site would apply these manifests.
neighbours-sealed-hosts-remedy = Add the names to spec.names, or move their Ingress or route to the workload's other manifests. Apply the workload, and then seal the secret.
