//! Which clusters and sites do not keep the binding rules. Reports are only for some roles, so this
//! uses what every member may read: the warnings in a site's status, and the evidence.

use std::collections::BTreeMap;

use verbund_api::Status;
use verbund_client::Client;
use verbund_client::failure::Failure;
use verbund_model::SiteName;
use verbund_model::resource::{Cluster, EvidenceSubject};
use verbund_texts::t;

use super::{Attested, attested};

/// The warning of the node that has measured a broken rule.
pub const RULES_BROKEN: &str = "rules-broken";

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Breach {
    /// Its site reports that it does not keep a binding rule.
    Reported(EvidenceSubject),
    /// Its site could not be asked, and it has no valid evidence.
    Unproven(EvidenceSubject),
}

impl Breach {
    #[must_use]
    pub const fn subject(&self) -> &EvidenceSubject {
        let (Self::Reported(subject) | Self::Unproven(subject)) = self;
        subject
    }

    #[must_use]
    pub fn text(&self) -> String {
        let what = match self.subject() {
            EvidenceSubject::Site(site) => t!("page-site", site = site.as_str()),
            EvidenceSubject::Cluster(cluster) => t!("page-cluster", cluster = cluster.as_str()),
        };
        match self {
            Self::Reported(_) => t!("rules-breach", what = what),
            Self::Unproven(_) => t!("rules-unproven", what = what),
        }
    }

    /// Returns the command that shows the report.
    #[must_use]
    pub fn command(&self) -> String {
        format!("verbund check --{}", named(self.subject()))
    }

    /// Returns the breaches of a site and of some of its clusters. Without the site's `status`, the
    /// evidence decides, but only in a federation that has any.
    pub(crate) fn at<'a>(
        site: &SiteName,
        clusters: impl Iterator<Item = &'a Cluster>,
        status: Option<&Status>,
        attested: &BTreeMap<EvidenceSubject, Attested>,
    ) -> Vec<Self> {
        // A site speaks only for itself, and a cluster is measured once its agent has reported.
        let own = clusters.filter(|cluster| cluster.site == *site && cluster.observation.is_some());
        let own = own.map(|cluster| EvidenceSubject::Cluster(cluster.name.clone()));
        let subjects = own.chain([EvidenceSubject::Site(site.clone())]);

        let is_reported = |status: &Status, subject: &EvidenceSubject| {
            let mut warnings = status.warnings.iter().filter(|one| one.name == RULES_BROKEN);
            warnings.any(|one| one.subject == Some(named(subject)))
        };
        match status {
            Some(status) => {
                subjects.filter(|one| is_reported(status, one)).map(Self::Reported).collect()
            }
            None if attested.values().any(Attested::is_valid) => {
                let lacks =
                    |one: &EvidenceSubject| !attested.get(one).is_some_and(Attested::is_valid);
                subjects.filter(lacks).map(Self::Unproven).collect()
            }
            None => Vec::new(),
        }
    }

    /// Returns the breaches of a cluster and of its site. Waits at most a second for that site.
    pub async fn of_cluster(client: &Client, cluster: &Cluster) -> Result<Vec<Self>, Failure> {
        let status = client.status_of(&cluster.site).await;
        let attested = match status {
            Some(_) => BTreeMap::new(),
            None => attested(client).await?,
        };
        Ok(Self::at(&cluster.site, std::iter::once(cluster), status.as_ref(), &attested))
    }
}

/// Returns a subject as warnings name it, such as `cluster nord-1`.
fn named(subject: &EvidenceSubject) -> String {
    subject.to_string().replace('/', " ")
}

/// Returns true if a status reports any broken rule.
pub(crate) fn reports_any(status: &Status) -> bool {
    status.warnings.iter().any(|one| one.name == RULES_BROKEN)
}
