//! The reasons for changes and incidents that the federation opens itself.
//!
//! The state stores them as values, in JSON in the same fields as people's texts, so that a release
//! may word them differently. Up to format 4 it stores the words, so the words here must never
//! change.

use std::fmt;

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use verbund_model::instant::rfc3339;
use verbund_model::resource::{ChangeTicket, FileGap, Incident, MaintenanceOf, Millis, Rows};
use verbund_model::{ClusterName, SiteName, TicketName};

use crate::command::is_of_federation;
use crate::format::REASONS_ARE_VALUES;
use crate::state::State;

/// The purpose of a change.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase", deny_unknown_fields)]
pub(crate) enum Purpose {
    Apply,
    Delete,
    Relocate,
    Failback,
    Drill,
    /// A person ordered it.
    Failover,
    /// The placement rules demand another place.
    Rules,
    Exclusion,
    /// Its site or its cluster was lost.
    Verdict {
        /// Log index of the verdict.
        index: u64,
    },
    /// A job has applied the workload or a secret.
    Release {
        /// The standard change that covers it.
        change: TicketName,
        /// Project and commit of the job, if its token names them.
        source: String,
    },
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct ChangeReason {
    pub(crate) purpose: Purpose,
    /// Why it could not wait for a window, in a person's words.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) emergency: Option<String>,
    /// The freeze during which it happened.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) freeze: Option<FreezeReason>,
}

/// A freeze that a change could not wait for.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct FreezeReason {
    pub(crate) of: MaintenanceOf,
    pub(crate) reason: String,
}

impl From<Purpose> for ChangeReason {
    fn from(purpose: Purpose) -> Self {
        Self { purpose, emergency: None, freeze: None }
    }
}

/// The problem at a place where a workload runs.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase", deny_unknown_fields)]
pub(crate) enum IncidentReason {
    /// The cluster is not ready.
    NotReady,
    /// The cluster's agent reports a problem.
    Impaired {
        /// In the agent's words.
        report: String,
    },
    /// The cluster's lease has ended because its agent does not answer.
    LeaseEnded {
        cluster: ClusterName,
        generation: u64,
        site_lost: bool,
    },
    SiteLost {
        site: SiteName,
    },
    /// No copy may keep running there.
    NoCopy {
        cluster: ClusterName,
    },
    /// The copy cannot continue, and its standby may lack rows.
    RowsMissing {
        cluster: ClusterName,
        standby: Rows,
    },
    /// The workload has failed over without the rows that its database may have acknowledged in
    /// this time.
    RowsLeftBehind {
        cluster: ClusterName,
        since: Millis,
        until: Millis,
    },
    /// The copy cannot continue, and its standby may lack more files than `rpo` allows, or Secrets.
    FilesMissing {
        cluster: ClusterName,
        since: Option<Millis>,
    },
    /// The workload has failed over without the files of this time.
    FilesLeftBehind(FileGap),
    /// A planned move has ended, because the last files did not reach the standby in time.
    MoveEnded {
        cluster: ClusterName,
    },
    /// The workload's data comes from an excluded or suspended site.
    Suspect {
        site: SiteName,
        is_excluded: bool,
        followed: Followed,
    },
    /// The site's scanner has found a new critical vulnerability in an image.
    Vulnerable {
        cluster: ClusterName,
    },
    /// Objects of the workload do not keep a binding rule.
    BreaksRules {
        cluster: ClusterName,
    },
    /// The site has the workload in the `stop` of its hosting.
    StoppedBySite {
        site: SiteName,
    },
    /// The site's hosting no longer admits the workload's organisation to this cluster.
    NotHosted {
        site: SiteName,
        cluster: ClusterName,
    },
    /// A person reported it.
    Reported {
        /// In that person's words.
        report: String,
    },
}

/// How long a standby has copied from a suspect site.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) enum Followed {
    Until(Millis),
    /// The standby's agent has not reported the end yet.
    Unconfirmed,
    Never,
}

impl fmt::Display for Purpose {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Apply => "applied by its operator",
            Self::Delete => "deleted by its operator",
            Self::Relocate => "relocated by its operator",
            Self::Failback => "brought back by its operator",
            Self::Drill => "drill, as its operator said",
            Self::Failover => "failover, as a person said",
            Self::Rules => "moved by the rules",
            Self::Exclusion => "moved because a site was excluded",
            Self::Verdict { index } => return write!(f, "moved because of verdict {index}"),
            Self::Release { change, source } => {
                let colon = if source.is_empty() { "" } else { ": " };
                return write!(f, "released under change {change}{colon}{source}");
            }
        })
    }
}

impl fmt::Display for ChangeReason {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", self.purpose)?;
        if let Some(reason) = &self.emergency {
            write!(f, ": {reason}")?;
        }
        match &self.freeze {
            Some(FreezeReason { of, reason }) => write!(f, ", in the freeze of {of} ({reason})"),
            None => Ok(()),
        }
    }
}

impl fmt::Display for IncidentReason {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::NotReady => f.write_str("the cluster is not ready"),
            Self::Impaired { report } | Self::Reported { report } => f.write_str(report),
            Self::LeaseEnded { cluster, generation, site_lost } => {
                let site = if *site_lost { "lost" } else { "there" };
                write!(
                    f,
                    "the agent of cluster {cluster} is silent, and its site is {site}: generation {generation} of its lease has ended"
                )
            }
            Self::SiteLost { site } => write!(f, "site {site} was found lost"),
            Self::RowsMissing { cluster, standby } => {
                write!(
                    f,
                    "the copy at cluster {cluster} is down, and there is no automatic failover: "
                )?;
                match standby {
                    Rows::None => f.write_str("no standby has the database"),
                    Rows::Until(time) => {
                        write!(f, "the standby lacks the rows written since {}", rfc3339(*time))
                    }
                    Rows::AllButTheLast => f.write_str("the standby may lack the last rows"),
                    Rows::All => f.write_str("the standby has every row"),
                }
            }
            Self::RowsLeftBehind { cluster, since, until } => {
                let (since, until) = (rfc3339(*since), rfc3339(*until));
                write!(
                    f,
                    "rows written from {since} to {until} may be missing; cluster {cluster} keeps them"
                )
            }
            Self::FilesMissing { cluster, since } => {
                write!(
                    f,
                    "the copy at cluster {cluster} is down, and there is no automatic failover: the standby may lack "
                )?;
                match since {
                    Some(time) => write!(f, "the files written since {}", rfc3339(*time)),
                    None => f.write_str("any file or Secret"),
                }
            }
            Self::FilesLeftBehind(FileGap { cluster, since, until }) => {
                let from = since.map(|since| format!("from {} to", rfc3339(since)));
                write!(
                    f,
                    "files written {} {} may be missing; cluster {cluster} keeps them",
                    from.as_deref().unwrap_or("before"),
                    rfc3339(*until)
                )
            }
            Self::MoveEnded { cluster } => write!(
                f,
                "the move has ended, because the standby did not get the last files; the workload runs at cluster {cluster} again"
            ),
            Self::Suspect { site, is_excluded, followed } => {
                let standing = if *is_excluded { "excluded" } else { "suspended" };
                write!(f, "the data is suspect, because site {site} is {standing}: ")?;
                match followed {
                    Followed::Until(time) => {
                        write!(f, "the standby followed it until {}", rfc3339(*time))
                    }
                    Followed::Unconfirmed => f.write_str("the standby has not confirmed its cut"),
                    Followed::Never => f.write_str("no standby has a copy"),
                }
            }
            Self::Vulnerable { cluster } => write!(
                f,
                "an image has a new critical vulnerability; see: verbund check --cluster {cluster}"
            ),
            Self::BreaksRules { cluster } => write!(
                f,
                "the workload does not keep a binding rule; see: verbund check --cluster {cluster}"
            ),
            Self::StoppedBySite { site } => write!(f, "site {site} has stopped the workload"),
            Self::NotHosted { site, cluster } => {
                write!(f, "site {site} no longer hosts the organisation at cluster {cluster}")
            }
            Self::NoCopy { cluster } => write!(f, "no copy may go on at cluster {cluster}"),
        }
    }
}

impl State {
    /// Returns a reason as the state stores it.
    pub(crate) fn kept(&self, reason: &(impl Serialize + fmt::Display)) -> String {
        let value = (self.format() >= REASONS_ARE_VALUES)
            .then(|| serde_json::to_string(reason).ok())
            .flatten();
        value.unwrap_or_else(|| reason.to_string())
    }
}

/// Returns the description of a change as text.
pub(crate) fn of_change(change: &ChangeTicket) -> String {
    // People describe their changes in their own words.
    if !is_of_federation(&change.name) {
        return change.description.clone();
    }
    in_words::<ChangeReason>(&change.description)
}

/// Returns the reason for an incident as text.
pub(crate) fn of_incident(incident: &Incident) -> String {
    in_words::<IncidentReason>(&incident.reason)
}

fn in_words<T: DeserializeOwned + fmt::Display>(kept: &str) -> String {
    serde_json::from_str::<T>(kept).map_or_else(|_| kept.to_owned(), |reason| reason.to_string())
}
