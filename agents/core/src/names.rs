//! Labels, annotations and names that the agent writes into a cluster, and by which it recognises
//! its own objects.

/// The field manager of everything that an agent applies.
pub const FIELD_MANAGER: &str = "verbund";

/// Label of every object that an agent applied: its workload. Objects without it are never changed
/// or removed.
pub const WORKLOAD: &str = "verbund.de/workload";
/// Label with the value [`MANAGER`], as Kubernetes recommends.
pub const MANAGED_BY: &str = "app.kubernetes.io/managed-by";
pub const MANAGER: &str = "verbund";
/// Annotation of every object that an agent applied: the SHA-256 (hex) of the applied body without
/// this annotation.
pub const APPLIED: &str = "verbund.de/applied";
/// Annotation of the namespace and of every pod template: the epoch. An admission policy can
/// compare the two.
pub const EPOCH: &str = "verbund.de/epoch";
/// Annotation of the namespace: the last epoch with a receipt that it has stopped. This epoch and
/// all earlier ones never run again.
pub const STOPPED_EPOCH: &str = "verbund.de/stopped-epoch";
/// Annotation of the namespace: the organisation.
pub const ORGANISATION: &str = "verbund.de/organisation";
/// Annotation of the namespace: the id of the federation.
pub const FEDERATION: &str = "verbund.de/federation";
/// Annotation of the namespace: the federation generation in which the log last confirmed its
/// organisation.
pub const FEDERATION_GENERATION: &str = "verbund.de/federation-generation";
/// Annotation of the namespace: `true` if the log does not have its workload, because it was
/// deleted, or a recovery has lost it.
pub const ORPHAN: &str = "verbund.de/orphan";
/// Annotation of a standby's namespace: the time after which nothing has arrived from an excluded
/// or suspended site, in milliseconds since 1970.
pub const CUT_OFF: &str = "verbund.de/cut-off";
/// Annotation of a database's Service: since when its port is closed, and why.
pub const CLOSED: &str = "verbund.de/closed";
/// Annotation of the namespace: the lease generation under which it runs, or `0` for a parallel
/// workload.
pub const GENERATION: &str = "verbund.de/generation";
/// Label of the namespace: `parallel`, or the fence level `data`, `guard` or `agent`. An admission
/// policy selects by it.
pub const FENCE: &str = "verbund.de/fence";
/// Label of the namespace: `true` while no pod may start, except as [`STANDBY`] says. An admission
/// policy selects by it.
pub const FENCED: &str = "verbund.de/fenced";
/// Label of a fenced namespace: with `true`, pods with the [`ROLE`] `both` may start nevertheless.
/// An admission policy selects by it.
pub const STANDBY: &str = "verbund.de/standby";
/// Annotation of the namespace: the time that containers have to stop, in milliseconds.
pub const STOP_BUDGET: &str = "verbund.de/stop-budget";
/// Annotation of the namespace: the start commands of images, for guarded containers whose manifest
/// has none.
pub const IMAGES: &str = "verbund.de/images";
/// Annotation of the namespace: the references to images in the registry of the cluster's site.
pub const MIRROR: &str = "verbund.de/mirror";
/// Annotation of a Secret that was delivered sealed, and of every pod template of its workload: the
/// stamp of its values.
pub const SECRETS: &str = "verbund.de/secrets";
/// Annotation on an object in a manifest: `true` takes it over from another manager.
pub const TAKE_OVER: &str = "verbund.de/take-over";
/// Annotation on an object in a manifest: `false` keeps it when it leaves the manifest.
pub const PRUNE: &str = "verbund.de/prune";
/// Annotation on an object in a manifest: with `true`, the agent may delete and recreate the object
/// if it cannot be changed in place, unless that may delete data.
pub const REPLACE: &str = "verbund.de/replace";
/// Annotation on an object in a manifest: comma-separated fields that other programs write, such as
/// `spec.replicas` or the JSON pointer `/metadata/annotations/example.de~1x`. The manifest's value
/// is used only when the object is created.
pub const IGNORE: &str = "verbund.de/ignore";
/// Annotation on an object in a manifest: comma-separated names of the clusters that get it
/// (default: all). So an object may differ between clusters, for example in its storage class.
pub const CLUSTERS: &str = "verbund.de/clusters";
/// Annotation that an operator of the cluster sets on a workload's namespace: with `true`, the
/// agent does not change its objects. If the lease is lost, it still fences them.
pub const PAUSED: &str = "verbund.de/paused";
/// Annotation that an operator of the cluster sets on a workload's namespace: a node on which its
/// deleted pods have stopped, although no kubelet confirms that. The agent removes it after use.
pub const STOPPED_ON: &str = "verbund.de/stopped-on";
/// Taint with which an operator of the cluster declares that a node is off.
pub const OUT_OF_SERVICE: &str = "node.kubernetes.io/out-of-service";
/// Annotation on an object in a manifest that claims volumes: what happens to their data when the
/// workload moves. `claims::Way` lists the values, except `claims::databases::FILES`.
pub const DATA: &str = "verbund.de/data";
/// Annotation on an object in a manifest, and label of its pods: whether it exists at the active
/// copy, at the standby, or at both. `role::Role` lists the values.
pub const ROLE: &str = "verbund.de/role";
/// Annotation of a database's `Cluster`: the lineage of its rows, as in the workload's
/// `Replication`.
pub const LINEAGE: &str = "verbund.de/lineage";
/// Annotation of a database's `Cluster`: the log index at which that `Replication` began.
pub const BEGAN: &str = "verbund.de/replication-began";
/// Annotation of a database's `Cluster`: the manifest from which it was made, as JSON.
pub const MANIFEST: &str = "verbund.de/manifest";
/// Annotation of everything that a database's `Cluster` owns: the epoch of the workload's last
/// activation.
pub const ACTIVATION: &str = "verbund.de/activation";
/// Annotation of a database's Service while its role changes, and of a controller without pods.
/// Each new value makes a controller check its object.
pub const NUDGE: &str = "verbund.de/nudge";
/// Label of the objects and pods that copy a volume: their name. An admission policy admits these
/// pods without a guard.
pub const FILES: &str = "verbund.de/files";
/// Label of a pod that copies a volume: a hash of the application's pod that uses the volume.
pub const FILES_OF: &str = "verbund.de/files-of";
/// Label of a snapshot, of its Job and of that Job's pod: the time of its cycle, in seconds since
/// 1970.
pub const SNAPSHOT: &str = "verbund.de/snapshot";
/// Annotation of a standby's Service for a volume: the node of the receiver.
pub const FILES_NODE: &str = "verbund.de/files-node";
/// Annotation of the Service for a volume: its claim, while the copy of a snapshot may wait there.
pub const FILES_STAGED: &str = "verbund.de/files-staged";
/// Annotation on a claim, or on the object that uses it: `UID[:GID]` of the pods that copy its files.
pub const FILES_USER: &str = "verbund.de/files-user";
/// The key in the Secret that protects files on their way between sites.
pub const FILES_KEY: &str = "key";
/// Annotation on an object of a suite: `POSITION,NAME` of its chart, or `POSITION,NAME,WAIT` with
/// the word of a [`crate::stages::Wait`].
pub const STAGE: &str = "verbund.de/stage";
/// The annotations with [`PREFIX`] that a manifest may have.
pub const IN_MANIFESTS: [&str; 10] =
    [TAKE_OVER, SIMULATE, PRUNE, REPLACE, IGNORE, CLUSTERS, DATA, ROLE, STAGE, FILES_USER];
/// The further ones that belong to hooks.
pub const OF_HOOKS: [&str; 6] = [HOOK, HOOK_WEIGHT, HOOK_REMOVE, HOOK_ATTEMPT, RELEASE, GENERATED];
/// Prefix of the namespace labels that configure Pod Security.
pub const POD_SECURITY: &str = "pod-security.kubernetes.io/";
/// Label of the namespace: the Pod Security level that its pods must meet.
pub const ENFORCED_LEVEL: &str = "pod-security.kubernetes.io/enforce";
/// Selector key that is added to a Service to stop its traffic, because no pod has it.
pub const CUT: &str = "verbund.de/cut";

/// Annotation on an object in a manifest: the comma-separated events for which it is a hook.
/// `hooks::Event` lists them.
pub const HOOK: &str = "verbund.de/hook";
/// Annotation on a hook: those with a lower number come first (default: 0).
pub const HOOK_WEIGHT: &str = "verbund.de/hook-weight";
/// Annotation on a hook: with `true`, it is deleted once all hooks of its event have succeeded.
pub const HOOK_REMOVE: &str = "verbund.de/hook-remove";
/// Annotation on any one object in the manifests. With a new value, unfinished hooks start again.
pub const HOOK_ATTEMPT: &str = "verbund.de/hook-attempt";
/// Annotation of a hook's Job and pods: the epoch, release, attempt and event for which they run.
pub const HOOK_RUN: &str = "verbund.de/hook-run";
/// Annotation on the Secrets in the manifests, and on one other object. The values are equal if the
/// Secrets were sealed for these manifests.
pub const RELEASE: &str = "verbund.de/release";
/// Annotation on an object in a manifest: a JSON list of pointers to the values that differ at each
/// rendering of its chart. A change of those alone is not a release.
pub const GENERATED: &str = "verbund.de/generated";
/// Name of the Secret that records releases and their hooks.
pub const HOOKS: &str = verbund_model::resource::Data::HOOKS;

/// Name of the ResourceQuota in each namespace.
pub const QUOTA: &str = "verbund";
/// Name of the NetworkPolicy that denies all traffic that no other policy allows.
pub const DEFAULT_DENY: &str = "verbund-default-deny";
/// Name of the NetworkPolicy that lets pods reach name servers and, at level `guard`, the agent.
pub const BASE_EGRESS: &str = "verbund-base-egress";
/// Name of the ServiceAccount through which the agent acts in a namespace.
pub const SERVICE_ACCOUNT: &str = "verbund-agent";
/// Name of the ConfigMap from which a workload can read its epoch.
pub const EPOCH_CONFIG: &str = "verbund-epoch";

/// Name of the container that copies the guard into a pod, and of its volume.
pub const GUARD: &str = "verbund-guard";
/// Path of the guard in each container.
pub const GUARD_PATH: &str = "/verbund-guard/guard";
/// Folder of the guard in each container.
pub const GUARD_FOLDER: &str = "/verbund-guard";

/// Environment of each container: the workload.
pub const ENV_WORKLOAD: &str = "VERBUND_WORKLOAD";
/// Environment of each container: the epoch.
pub const ENV_EPOCH: &str = "VERBUND_EPOCH";
/// Environment of each container: the cluster.
pub const ENV_CLUSTER: &str = "VERBUND_CLUSTER";
/// Environment of each container after a failover that left files behind: the time until which no
/// file is missing (RFC 3339).
pub const ENV_FILES_UNTIL: &str = "VERBUND_FILES_UNTIL";
/// Environment of each guarded container: addresses of the agent's guard desk.
pub const ENV_GUARD_DESK: &str = "VERBUND_GUARD_DESK";
/// Environment of each guarded container: the agent's public key, with which the guard verifies its
/// answers.
pub const ENV_GUARD_KEY: &str = "VERBUND_GUARD_KEY";
/// Environment of each guarded container: the time that the program has to stop, in milliseconds.
pub const ENV_STOP_BUDGET: &str = "VERBUND_STOP_BUDGET_MS";

/// Environment of a guarded container: the signal that stops its program, if it is not SIGTERM.
pub const ENV_STOP_SIGNAL: &str = "VERBUND_STOP_SIGNAL";

/// Placeholder for the command of a guarded container whose manifest has none, see `pods::mark`.
pub const IMAGE_COMMAND: &str = "verbund.de/command-of-the-image";

/// The first words of the message with which a guard stops a container because there is no lease.
pub const NO_LEASE: &str = "verbund-guard: no lease";

/// Prefix of the labels and annotations that only the agent sets.
pub const PREFIX: &str = "verbund.de/";
/// Annotation in a manifest that defines how its pods behave in the simulated cluster.
pub const SIMULATE: &str = "verbund.de/simulate";
/// Name of the LimitRange in each namespace: the resource requests of containers that have none.
pub const LIMITS: &str = "verbund";
/// Name of the RoleBinding that gives the agent's ServiceAccount its rights in a namespace.
pub const ROLE_BINDING: &str = "verbund-agent";
/// The ClusterRole with the rights of the agent's ServiceAccount in a workload's namespace.
pub const WORKLOAD_ROLE: &str = "verbund-workload";
