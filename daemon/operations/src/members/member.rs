//! A member of the federation, as actions name it.

use verbund_api::port::WantedExclusion;
use verbund_model::{OrgName, SiteName};

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Member {
    Organisation(OrgName),
    Site(SiteName),
}

impl Member {
    #[must_use]
    pub fn name(&self) -> &str {
        match self {
            Self::Organisation(name) => name.as_str(),
            Self::Site(name) => name.as_str(),
        }
    }

    /// Returns the question what the member's suspension would do.
    pub(super) fn suspension(self) -> WantedExclusion {
        match self {
            Self::Organisation(organisation) => {
                WantedExclusion::SuspendOrganisation { organisation }
            }
            Self::Site(site) => WantedExclusion::SuspendSite { site },
        }
    }

    /// Returns the request from which a site drafts the member's exclusion.
    pub(super) fn exclusion(self, reason: String, accept_quorum_loss: bool) -> WantedExclusion {
        match self {
            Self::Organisation(organisation) => {
                WantedExclusion::ExcludeOrganisation { organisation, reason, accept_quorum_loss }
            }
            Self::Site(site) => WantedExclusion::ExcludeSite { site, reason, accept_quorum_loss },
        }
    }
}
