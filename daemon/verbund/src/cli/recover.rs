//! The options of `verbund federation recover`.

use std::path::PathBuf;
use std::str::FromStr;

use clap::{Args, Subcommand};
use verbund_model::SiteName;
use verbund_model::resource::Absence;
use verbund_texts::t;

use super::Confirm;

/// `recover`
#[derive(Subcommand)]
pub enum RecoverCommand {
    Plan,
    Draw(RecoverDraw),
    Report {
        #[arg(long, value_name = "DIR")]
        data_dir: Option<PathBuf>,
    },
}

/// Options of a recovery.
#[derive(Args, Clone)]
#[group(skip)]
pub struct RecoverDraw {
    #[arg(long, value_name = "TEXT", required_unless_present_any = ["dry_run", "report"])]
    pub reason: Option<String>,
    #[arg(long)]
    pub dry_run: bool,
    #[arg(long, conflicts_with = "dry_run")]
    pub report: bool,
    #[arg(long, value_name = "DIR", requires = "report")]
    pub data_dir: Option<PathBuf>,
    #[arg(long, value_name = "SITE=WHY")]
    pub absent: Vec<AbsentSite>,
    #[arg(long, value_name = "SITE")]
    pub survivor: Option<SiteName>,
    #[arg(long, value_name = "FILE")]
    pub out: Option<PathBuf>,
    #[command(flatten)]
    pub confirm: Confirm,
}

/// A site that does not answer, with the reason to continue without it: `nord=destroyed` or `nord=fork-risk-accepted`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AbsentSite {
    pub site: SiteName,
    pub absence: Absence,
}

impl FromStr for AbsentSite {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let (site, why) = text.split_once('=').ok_or_else(|| t!("words-absent", got = text))?;
        let absence = match why {
            "destroyed" => Absence::Destroyed,
            "fork-risk-accepted" => Absence::ForkRiskAccepted,
            _ => return Err(t!("words-absent", got = text)),
        };
        Ok(Self { site: site.parse().map_err(|_| t!("words-absent", got = text))?, absence })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn absent_site_needs_a_known_reason() {
        let site = |absence| Ok(AbsentSite { site: "nord".parse().unwrap(), absence });
        assert_eq!("nord=destroyed".parse(), site(Absence::Destroyed));
        assert_eq!("nord=fork-risk-accepted".parse(), site(Absence::ForkRiskAccepted));
        for wrong in ["", "nord", "nord=", "nord=gone", "=destroyed", "NORD=destroyed"] {
            assert!(wrong.parse::<AbsentSite>().is_err(), "{wrong}");
        }
    }
}
