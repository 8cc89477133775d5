//! The cases, and the checks after each of them.

use std::fmt;

use anyhow::{Context as _, Result, bail};
use clap::ValueEnum;

use super::example::Application;
use super::report::Report;
use super::trial::Trial;
use crate::failover::Loss;

/// The number of each kind of failover, and of planned moves, unless the user chooses another.
const FAILOVERS: usize = 3;
const MOVES: usize = 5;

/// A fault or an action of a user. The cases run in this order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, ValueEnum)]
pub enum Case {
    /// The default rules find only what is known about the application.
    Rules,
    /// The active site loses power or is cut off. It returns, and the workload moves back with the
    /// kept files.
    Failovers,
    /// Planned moves, then one while only the link of the copy is cut.
    Moves,
    /// MediaWiki's standby serves the same certificate while the ACME server is stopped.
    Certificate,
    /// Hard: of 3,000 old files, five move each second, before and during a failover.
    MovingFiles,
    /// Hard: the new site is lost as soon as the old one has returned.
    TwoFailovers,
    /// A claim that does not exist, a block volume, an unreadable file, and a full standby.
    BadInput,
    /// Hard: the active claim is deleted.
    ClaimDeleted,
    /// Control: the checker must report a mail of Dovecot whose file is deleted by hand.
    FileDeleted,
    /// A third cluster becomes the standby before the workload moves back.
    Third,
    /// Hard: the site is lost during the first copy.
    FirstCopy,
    /// Control: `claim-deleted` must lose files if volumes have no id.
    WithoutRule2,
    /// Control: `moving-files` must lose a file if a pass does not delete last.
    WithoutRule3,
    /// Control: `moves` must lose a file without the last pass.
    WithoutRule6,
    /// Control: `failovers` must lose a file if the old site does not keep its late files.
    WithoutRule7,
    /// Control: MediaWiki must fail after a failover without `db-app` in `data.secrets`.
    WithoutPassword,
}

impl fmt::Display for Case {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(self.to_possible_value().ok_or(fmt::Error)?.get_name())
    }
}

impl Case {
    /// Returns the name that selects it together with similar cases.
    #[must_use]
    pub fn group(self) -> Option<&'static str> {
        match self {
            Self::MovingFiles | Self::TwoFailovers | Self::ClaimDeleted | Self::FirstCopy => {
                Some("hard")
            }
            Self::FileDeleted => Some("controls"),
            _ => (self >= Self::WithoutRule2).then_some("controls"),
        }
    }

    /// Returns true if it runs with this application. Most cases run only with the `first` one.
    #[must_use]
    pub fn suits(self, application: Application, first: Application) -> bool {
        match self {
            Self::Rules | Self::Failovers | Self::Moves | Self::Third => true,
            Self::Certificate | Self::WithoutPassword => application == Application::Mediawiki,
            Self::FileDeleted => application == Application::Dovecot,
            _ => application == first,
        }
    }

    #[must_use]
    pub fn needs_third_cluster(self, application: Application) -> bool {
        self == Self::Third || application == Application::Gitea
    }

    /// Returns true if it needs a deployment of its own.
    #[must_use]
    pub fn runs_alone(self) -> bool {
        self >= Self::FirstCopy
    }

    /// Returns the bug that `verbund-files` has in this case.
    #[must_use]
    pub const fn bug(self) -> Option<&'static str> {
        match self {
            Self::WithoutRule2 => Some("rule-2"),
            Self::WithoutRule3 => Some("rule-3"),
            Self::WithoutRule6 => Some("rule-6"),
            Self::WithoutRule7 => Some("rule-7"),
            _ => None,
        }
    }

    /// Runs the case. Fails if something is lost, or if a control loses nothing. `runs` replaces the
    /// number of failovers and of moves, except in controls.
    pub async fn run(
        self,
        trial: &mut Trial<'_>,
        runs: Option<usize>,
        report: &mut Report,
    ) -> Result<()> {
        if self.bug().is_none() {
            return self.steps(trial, runs, report).await;
        }

        match self.steps(trial, None, &mut Report::default()).await {
            Ok(()) => bail!("the checker did not find a missing file"),
            Err(error) if format!("{error:#}").contains("LOST") => {
                println!("{}, {self}: as expected: {error:#}", trial.application);
                Ok(())
            }
            Err(error) => {
                Err(error).context("the control failed for another reason than a missing file")
            }
        }
    }

    async fn steps(
        self,
        trial: &mut Trial<'_>,
        runs: Option<usize>,
        report: &mut Report,
    ) -> Result<()> {
        let (application, name) = (trial.application, self.to_string());
        let mut add = |what: &str, outcome| report.add(application, what, outcome);

        match self {
            Self::Failovers | Self::WithoutRule7 => {
                let losses = [(Loss::LinkCut, "link cut"), (Loss::PowerOff, "power off")];
                for (run, (loss, what)) in
                    losses.repeat(runs.unwrap_or(FAILOVERS)).into_iter().enumerate()
                {
                    add(what, trial.there_and_back(loss, run, false).await.context(what)?);
                }
            }
            Self::Moves | Self::WithoutRule6 => {
                for _ in 0..runs.unwrap_or(MOVES) {
                    add("planned move", trial.planned_move().await?);
                }
                add("move without its link", trial.move_without_link().await?);
            }
            Self::Rules => return trial.keeps_rules().await,
            Self::Certificate => add(&name, trial.same_certificate().await?),
            Self::MovingFiles | Self::WithoutRule3 => add(&name, trial.moving_files().await?),
            Self::TwoFailovers => add(&name, trial.two_failovers().await?),
            Self::BadInput => add(&name, trial.bad_input().await?),
            Self::ClaimDeleted | Self::WithoutRule2 => add(&name, trial.claim_deleted().await?),
            Self::Third => add(&name, trial.there_and_back(Loss::LinkCut, 0, true).await?),
            // These three end with an application that lacks files or its database.
            Self::FileDeleted => return trial.reports_deleted_file().await,
            Self::FirstCopy => return trial.first_copy().await.map(|outcome| add(&name, outcome)),
            Self::WithoutPassword => return trial.fails_without_password().await,
        }

        let roles = trial.ready().await.context("after the case")?;
        trial.check_all().await?;
        trial.expect_late_items_kept().await?;
        trial.expect_old_files(roles.active).await?;
        trial.expect_old_files(roles.standby).await
    }
}
