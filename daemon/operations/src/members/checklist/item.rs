//! An open item of a checklist, and the commands that end it.

use std::collections::BTreeSet;

use verbund_machine::planner::Protection;
use verbund_model::catalogue::{Order, OrderName};
use verbund_model::resource::Waiting;
use verbund_model::{
    ClusterName, FindingName, KeyId, OrgName, SecretName, SiteName, TaskName, TicketName, UserId,
    WorkloadName,
};
use verbund_texts::{listed, t};

use super::Excluded;
use crate::shell::quoted;
use crate::workloads::secret::outline::{SecretOutline, Source};
use crate::workloads::secret::replacement;
use crate::workloads::unconfirmed::confirmation;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Item {
    /// `None` for the coordinators.
    pub owner: Option<OrgName>,
    pub what: What,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum What {
    /// An old copy may still run at an excluded site.
    Copy {
        workload: WorkloadName,
        cluster: ClusterName,
        epoch: u64,
        protection: Protection,
    },
    /// A workload does not run elsewhere yet. `waiting` is `None` until it is planned.
    Place {
        workload: WorkloadName,
        waiting: Option<Waiting>,
    },
    /// A workload waits for its owner, because its data comes from an excluded site.
    SuspectData(WorkloadName),
    /// The workload's own organisation can no longer change it.
    Orphan {
        workload: WorkloadName,
        customers: BTreeSet<OrgName>,
    },
    /// The key of a user who ran an excluded site. `successor` is a newer key that can take over.
    Key {
        user: UserId,
        key: KeyId,
        is_administrator: bool,
        successor: Option<KeyId>,
    },
    /// A key that was registered while a copied key could still do that.
    LaterKey {
        user: UserId,
        key: KeyId,
    },
    /// A revoked key can still open the organisation's orders.
    OrderKey,
    /// The excluded members know the values.
    Secret {
        secret: SecretOutline,
        source: Source,
    },
    /// A customer has no new access data. `is_known` is false if the workload has new values.
    Access {
        order: OrderName,
        customer: OrgName,
        is_by_hand: bool,
        is_known: bool,
        /// The secrets of its workload that the excluded members know.
        secrets: Vec<SecretName>,
    },
    /// The provider of a service without a workload is excluded.
    Provider {
        order: OrderName,
    },
    /// The excluded members know a weakness of a site that stays.
    Finding(FindingName),
    /// A workload has lost its standby. `closed` has the secrets that new sites cannot open.
    Standby {
        workload: WorkloadName,
        closed: Vec<(SecretOutline, Source, BTreeSet<SiteName>)>,
    },
    /// Only an excluded site has the last files of a workload.
    Files {
        workload: WorkloadName,
        cluster: ClusterName,
    },
    /// An emergency change has to be reviewed.
    Change {
        change: TicketName,
        workload: WorkloadName,
    },
    /// Work that no task covers yet. `operator` is the member that ran the sites, if it stays.
    Duty {
        duty: Duty,
        operator: Option<OrgName>,
    },
    Task {
        name: TaskName,
        summary: String,
    },
}

/// Work after an exclusion that only a person can report as done.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Duty {
    /// Save what an investigation needs from its machines.
    Evidence,
    /// Find out whether an intruder has changed data that came from there.
    Soundness,
    /// Replace the other keys and credentials that were on its machines.
    Credentials,
    /// Switch its systems off, and destroy the data there.
    Data,
}

impl Duty {
    pub const ALL: [Self; 4] = [Self::Evidence, Self::Soundness, Self::Credentials, Self::Data];

    /// Returns the name of its task.
    #[must_use]
    pub fn task(self, excluded: &Excluded) -> String {
        let word = match self {
            Self::Evidence => "evidence",
            Self::Soundness => "soundness",
            Self::Credentials => "credentials",
            Self::Data => "data",
        };
        format!("directive-{}-{word}", excluded.number)
    }

    #[must_use]
    pub fn summary(self, excluded: &Excluded) -> String {
        match self {
            Self::Evidence => t!("checklist-evidence", who = listed(&excluded.sites)),
            Self::Soundness => t!("checklist-soundness", who = listed(&excluded.sites)),
            Self::Credentials => t!("checklist-credentials", who = listed(&excluded.sites)),
            Self::Data => t!("checklist-data", who = listed(&excluded.sites)),
        }
    }
}

impl Item {
    /// Returns a name that stays the same while the item is open, such as `secret/kfz.db`.
    #[must_use]
    pub fn id(&self, excluded: &Excluded) -> String {
        match &self.what {
            What::Copy { workload, cluster, .. } => format!("copy/{workload}.{cluster}"),
            What::Place { workload, .. } | What::SuspectData(workload) => {
                format!("place/{workload}")
            }
            What::Orphan { workload, .. } => format!("orphan/{workload}"),
            What::Key { key, .. } | What::LaterKey { key, .. } => format!("key/{key}"),
            What::OrderKey => format!("order-key/{}", self.organisation()),
            What::Secret { secret, .. } => format!("secret/{}.{}", secret.workload, secret.name),
            What::Access { order, .. } => format!("access/{order}"),
            What::Provider { order } => format!("provider/{order}"),
            What::Finding(name) => format!("finding/{name}"),
            What::Standby { workload, .. } => format!("standby/{workload}"),
            What::Files { workload, cluster } => format!("files/{workload}.{cluster}"),
            What::Change { change, .. } => format!("change/{change}"),
            What::Duty { duty, .. } => format!("task/{}", duty.task(excluded)),
            What::Task { name, .. } => format!("task/{name}"),
        }
    }

    fn organisation(&self) -> &str {
        self.owner.as_ref().map_or("", OrgName::as_str)
    }

    fn revocation(&self, key: &KeyId) -> String {
        format!("verbund delete key {} --org {}", key.0.short(), self.organisation())
    }

    /// Returns the next commands of its owner. The user fills in words in capitals. None of them
    /// accepts a loss or skips a question.
    #[must_use]
    pub fn commands(&self, excluded: &Excluded) -> Vec<String> {
        let one = match &self.what {
            What::Copy { workload, cluster, epoch, .. } => confirmation(workload, cluster, *epoch),
            What::Place { workload, waiting: Some(Waiting::Person) }
            | What::SuspectData(workload) => {
                format!("verbund failover {workload}")
            }
            What::Standby { closed, .. } if !closed.is_empty() => {
                let all = closed.iter().map(|(one, source, sites)| one.resealing(source, sites));
                return BTreeSet::from_iter(all).into_iter().collect();
            }
            What::Place { workload, .. } | What::Standby { workload, .. } => {
                format!("verbund why {workload}")
            }
            What::Orphan { workload, .. } => {
                format!("verbund update workload {workload} --org ORGANISATION")
            }
            What::Key { user, key, is_administrator, successor } => {
                let (file, organisation) =
                    (format!("{user}-{}.key", excluded.number), self.organisation());
                let new = format!("verbund keys new --out {file}");
                let add =
                    format!("verbund create key {user} --org {organisation} --key {file}.pub");
                let revoke = self.revocation(key);
                return match (successor, is_administrator) {
                    (Some(_), _) => vec![revoke],
                    (None, true) => vec![new, format!("verbund keys replace --key {file}")],
                    (None, false) => vec![new, add, revoke],
                };
            }
            What::LaterKey { key, .. } => self.revocation(key),
            What::OrderKey => "verbund create order-key".to_owned(),
            What::Secret { secret, source } => return secret.rotation(source),
            What::Access { order, is_by_hand, secrets, .. } => {
                let confirmations = secrets.iter().map(|name| replacement::command(order, name));
                return [renewal(order, *is_by_hand)].into_iter().chain(confirmations).collect();
            }
            What::Provider { order } => format!("verbund delete order {order}"),
            What::Finding(name) => format!("verbund delete finding {name}"),
            What::Files { workload, cluster } => {
                format!("verbund delete data {workload} --cluster {cluster} --kept-files")
            }
            What::Change { change, .. } => format!("verbund close change {change} --review TEXT"),
            What::Duty { duty, operator } => {
                let (name, summary) = (duty.task(excluded), quoted(&duty.summary(excluded)));
                let whose = operator.as_ref().map(|name| format!(" --organisation {name}"));
                format!(
                    "verbund create task {name} --directive {}{} --summary {summary}",
                    excluded.number,
                    whose.unwrap_or_default()
                )
            }
            What::Task { name, .. } => format!("verbund close task {name} --what TEXT"),
        };
        vec![one]
    }
}

/// Returns the command that gives a customer new access data.
pub(super) fn renewal(order: &OrderName, is_by_hand: bool) -> String {
    if is_by_hand {
        format!("verbund order fulfil {order} --access access.yaml")
    } else {
        format!("verbund order fulfil {order} -f delivery.yaml --new-secrets")
    }
}

impl What {
    pub(super) fn access(order: &Order, is_known: bool, secrets: Vec<SecretName>) -> Self {
        let (name, customer) = (order.name.clone(), order.customer.clone());
        Self::Access { order: name, customer, is_by_hand: order.is_by_hand(), is_known, secrets }
    }
}
