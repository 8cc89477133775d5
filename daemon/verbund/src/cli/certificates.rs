//! The options of `keys issued` and `keys revoke`.

use std::path::PathBuf;

use clap::{Args, ValueEnum};
use verbund_client::failure::Failure;
use verbund_site::local_site::LocalSite;

use super::{ConfigFile, Confirm, HashPrefix};

/// Where a site's keys are.
#[derive(Args, Clone)]
#[group(skip)]
pub struct SiteDirectory {
    #[arg(long, value_name = "DIR", env = "VERBUND_DATA_DIR", hide_env = true)]
    pub data_dir: Option<PathBuf>,
    #[command(flatten)]
    pub config: ConfigFile,
}

impl SiteDirectory {
    /// Returns the site in the directory. Fails if the given configuration is wrong.
    pub fn local(&self) -> Result<LocalSite, Failure> {
        LocalSite::of(self.data_dir.clone(), self.config.file.as_deref())
    }
}

/// `keys revoke`
#[derive(Args, Clone)]
pub struct KeysRevoke {
    #[arg(value_name = "SERIAL", required_unless_present = "key")]
    pub serials: Vec<String>,
    #[arg(long, value_name = "ID", conflicts_with = "serials")]
    pub key: Option<HashPrefix>,
    #[arg(long, value_enum, default_value = "unspecified", value_name = "REASON")]
    pub reason: RevocationReason,
    #[command(flatten)]
    pub site: SiteDirectory,
    #[command(flatten)]
    pub confirm: Confirm,
}

/// Reasons from RFC 5280, 5.3.1.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum RevocationReason {
    Unspecified,
    KeyCompromise,
    AffiliationChanged,
    Superseded,
    CessationOfOperation,
    PrivilegeWithdrawn,
}
