//! The agent's right to act as a workload's ServiceAccount, namespace by namespace.
//!
//! The right to impersonate all ServiceAccounts would include all their rights. So the agent has it
//! only in namespaces where it has created a binding. An admission policy allows such bindings only
//! in namespaces of workloads.

use kube::api::{Patch, PatchParams, PostParams};
use serde_json::{Value, json};
use verbund_agent_core::names;
use verbund_model::WorkloadName;

use crate::api::{Identity, Server, built};
use crate::error::KubeError;

/// Name of the binding and of its ClusterRole, which permits impersonating the ServiceAccount
/// [`names::SERVICE_ACCOUNT`] of one namespace.
pub const IMPERSONATION: &str = "verbund-impersonation";

impl Identity {
    async fn user(&self, server: &Server) -> Result<&str, KubeError> {
        let user = self.0.get_or_try_init(|| async {
            let what = "looking up the agent's user name";
            let body =
                json!({ "apiVersion": "authentication.k8s.io/v1", "kind": "SelfSubjectReview" });
            let path = "/apis/authentication.k8s.io/v1/selfsubjectreviews";
            let request = kube::core::Request::new(path)
                .create(&PostParams::default(), body.to_string().into_bytes());
            let answer: Value = server.own(what, built(what, request)?).await?;
            let user = answer["status"]["userInfo"]["username"].as_str();
            user.map(str::to_owned).ok_or_else(|| {
                let why = "it contains no user name".to_owned();
                KubeError::Answer { what: what.to_owned(), why }
            })
        });
        user.await.map(String::as_str)
    }

    /// Allows the agent to act as the ServiceAccount of a workload, in its namespace.
    pub async fn bind(&self, server: &Server, workload: &WorkloadName) -> Result<(), KubeError> {
        let user = self.user(server).await?;
        let what = format!(
            "binding the agent to the ServiceAccount {workload}/{}",
            names::SERVICE_ACCOUNT
        );
        let body = json!({
            "apiVersion": "rbac.authorization.k8s.io/v1",
            "kind": "RoleBinding",
            "metadata": {
                "name": IMPERSONATION,
                "namespace": workload.as_str(),
                "labels": { names::MANAGED_BY: names::MANAGER },
            },
            "roleRef": { "apiGroup": "rbac.authorization.k8s.io", "kind": "ClusterRole", "name": IMPERSONATION },
            "subjects": [{ "apiGroup": "rbac.authorization.k8s.io", "kind": "User", "name": user }],
        });
        let path = format!("/apis/rbac.authorization.k8s.io/v1/namespaces/{workload}/rolebindings");
        let params = PatchParams::apply(names::FIELD_MANAGER).force();
        let request =
            kube::core::Request::new(path).patch(IMPERSONATION, &params, &Patch::Apply(&body));
        server.own::<Value>(&what, built(&what, request)?).await.map(drop)
    }
}
