//! Errors that a field of a manifest can have.

use super::MAX_OBJECTS;
use crate::names;

/// The error, with the allowed values. It never contains values of Secrets.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, thiserror::Error)]
pub enum Problem {
    #[error("the namespace {found:?} belongs to the cluster; rename the workload")]
    ReservedNamespace { found: String },
    /// A sealed value is not a JSON list of documents.
    #[error("not a list of manifests; seal it again, now that the workload uses it as manifests")]
    NoList,
    #[error("{found} objects; at most {MAX_OBJECTS} are allowed")]
    TooMany { found: usize },
    #[error("the manifest contains this object twice")]
    Twice,
    #[error("apiVersion, kind and metadata.name are required and must be strings")]
    Unnamed,
    #[error("not a valid name; use 1 to 253 characters without \"/\"")]
    Name,
    #[error("{found} is not the workload's namespace; use {own:?} or leave the field out")]
    ForeignNamespace {
        /// The namespace as JSON.
        found: String,
        own: String,
    },
    #[error(
        "objects of this kind have no namespace, and the cluster's operator does not allow the kind"
    )]
    ClusterKind,
    #[error("a sealed secret of the workload has the same name; rename one of them")]
    SealedName,
    /// A number or a boolean instead of a string.
    #[error("{found} is not a string; put it in quotes")]
    NoText {
        /// The value as JSON.
        found: String,
    },
    /// Any other wrong type.
    #[error("wrong type; Kubernetes expects {wanted}")]
    Type {
        /// The expected type, in the words of the decoder.
        wanted: String,
    },
    /// Two items of a list have the same key.
    #[error("{found} is in the list twice; the API server accepts it only once")]
    ItemTwice {
        /// The key, as JSON.
        found: String,
    },
    #[error("only the agent may set {found:?}; remove it")]
    AgentSets { found: String },
    #[error("the agent creates an object called {found:?}; choose another name")]
    AgentMakes { found: String },
    /// The agent's own ServiceAccount, or a token for it.
    #[error("this ServiceAccount is the agent's; create one for the workload")]
    AgentAccount,
    /// A field that only a server or a controller sets.
    #[error("not allowed in a manifest; remove it")]
    NotInManifest,
    #[error("the pod template is missing")]
    NoTemplate,
    #[error("a pod may not share namespaces, ports or files with its node; remove it")]
    SharesNode,
    /// The field `nodeName`, or the deprecated field `serviceAccount`.
    #[error(
        "not allowed; the scheduler chooses the node, and serviceAccountName names the account"
    )]
    Scheduler,
    #[error("{found} is not allowed; use {allowed}")]
    NotAllowed { found: String, allowed: String },
    /// A process that would run without the guard.
    #[error(
        "at fence level guard, the guard must be process 1 of each container; remove this field"
    )]
    Unguarded,
    /// A pod at the standby, where no guard would let its program start.
    #[error(
        "at fence level guard, pods run only at the active copy; remove the annotation, or use level data or agent"
    )]
    GuardedStandby,
    #[error(
        "the name {:?} and the path {} are reserved for the guard",
        names::GUARD,
        names::GUARD_FOLDER
    )]
    Guards,
    #[error(
        "with rights to change quotas, namespaces or tokens, the workload could undo its own fencing; list only the \
         resources that it needs"
    )]
    Rights,
}
