//! `verbund approve`, `reject` and `submit`: find out what kind of thing a name belongs to, and run
//! the command for it.

use std::path::{Path, PathBuf};

use clap::Args;
use serde_json::json;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::{Client, read_argument};
use verbund_identity::AppointmentFile;
use verbund_model::SiteName;
use verbund_model::view::Kind;
use verbund_operations::documents::duration::Span;
use verbund_operations::members::subject::{self, Subject};
use verbund_operations::services::order::Due;
use verbund_operations::status::{Waiting, Waits};
use verbund_texts::t;

use super::coordinator::appoint::{ApproveAppointment, RejectAppointment};
use super::evidence::{ApproveEvidence, RejectEvidence};
use super::exception::{ApproveException, RejectException};
use super::site::{ApproveSite, RejectSite};
use crate::app::App;
use crate::cli::{Confirm, SiteDirectory, warn_ignored};
use crate::services::order::{ApproveOrder, Declining};

/// Maximum size of a file that coordinators or sites sign, in bytes.
const MAX_FILE: u64 = 512 * 1024;

/// `approve`
#[derive(Args, Clone)]
pub struct Approve {
    #[arg(value_name = "NAME|HASH|FILE")]
    pub what: Option<String>,
    #[command(flatten)]
    pub site: SiteDirectory,
    #[command(flatten)]
    pub confirm: Confirm,
}

/// `reject`
#[derive(Args, Clone)]
pub struct Reject {
    #[arg(value_name = "NAME|HASH")]
    pub what: String,
    #[arg(long, value_name = "TEXT")]
    pub reason: Option<String>,
    #[command(flatten)]
    pub confirm: Confirm,
}

/// `submit`
#[derive(Args, Clone)]
pub struct Submit {
    #[arg(value_name = "FILE")]
    pub file: PathBuf,
    #[arg(long = "site", value_name = "SITE")]
    pub sites: Vec<SiteName>,
    #[arg(long, value_name = "TIME")]
    pub wait: Option<Span>,
}

/// Returns the name of a subject on the command line.
fn words(subject: &Subject) -> String {
    match subject {
        Subject::Proposal(hash) => hash.to_string(),
        Subject::Appointment(hash) => format!("appointment {hash}"),
        Subject::Site(name) => format!("site {name}"),
        Subject::Exception(name) => format!("exception {name}"),
        Subject::Evidence(name) => format!("evidence {name}"),
        Subject::Order(name) => format!("order {name}"),
    }
}

pub async fn approve(app: &App, Approve { what, site, confirm }: Approve) -> Result<Exit, Failure> {
    let Some(what) = what else { return list(app).await };
    let what = without_kind(&what);
    let path = Path::new(what);
    // Only files, because `cluster add nord` and others create directories that may have the same
    // name.
    if path.is_file() || looks_like_file(what) {
        return if is_appointment(path)? {
            super::coordinator::appoint::approve_appointment(
                app,
                ApproveAppointment { file: path.to_owned(), site, confirm },
            )
        } else {
            super::directive::sign::run(app, path, &confirm).await
        };
    }

    let client = app.client()?;
    match find(&client, what, "approve").await? {
        Subject::Proposal(hash) => super::proposal::approve(app, &client, &hash, &confirm).await,
        Subject::Site(site) => {
            super::site::approve_site(
                app,
                ApproveSite { site, code: None, hash: None, fingerprint: None, confirm },
            )
            .await
        }
        Subject::Exception(name) => {
            super::exception::approve_exception(app, ApproveException { name, confirm }).await
        }
        Subject::Evidence(name) => {
            super::evidence::approve_evidence(app, ApproveEvidence { name, reason: None, confirm })
                .await
        }
        Subject::Order(name) => {
            crate::services::order::approve_order(app, ApproveOrder { name, confirm }).await
        }
        Subject::Appointment(_) => Err(Failure::usage(t!("approve-appointment"))),
    }
}

/// Lists what waits for an approval, each with its command. Exits with 8 if some of it waits for
/// this person.
async fn list(app: &App) -> Result<Exit, Failure> {
    let Waiting { sites, proposals, exceptions, evidence, orders, unread, .. } =
        Waiting::read(&*app.client()?).await;
    if let Some(failure) = unread.into_iter().next() {
        return Err(failure);
    }

    let orders =
        orders.into_iter().filter(|(due, _)| *due == Due::Approval).map(|(_, waits)| waits);
    let all: Vec<Waits> = sites
        .into_iter()
        .chain(proposals)
        .chain(exceptions)
        .chain(evidence)
        .chain(orders)
        .collect();

    let commands: Vec<_> =
        all.iter().map(|one| json!({ "waits": one.text, "command": one.command })).collect();
    app.output.value(&commands, || match all.as_slice() {
        [] => t!("approve-nothing") + "\n",
        all => all.iter().map(|one| one.line() + "\n").collect(),
    })?;
    Ok(if all.iter().any(|one| one.mine) { Exit::Waiting } else { Exit::Ok })
}

pub async fn reject(app: &App, Reject { what, reason, confirm }: Reject) -> Result<Exit, Failure> {
    let client = app.client()?;
    let subject = find(&client, without_kind(&what), "reject").await?;
    if matches!(subject, Subject::Proposal(_) | Subject::Appointment(_)) {
        warn_ignored(&format!("reject {what}"), &[("--reason", reason.is_some())]);
    }

    let command = format!("verbund reject {} --reason TEXT", words(&subject));
    let reason = || {
        reason
            .clone()
            .ok_or_else(|| Failure::usage(t!("reject-reason", command = command.as_str())))
    };

    match subject {
        Subject::Proposal(hash) => super::proposal::withdraw(app, &client, &hash, &confirm).await,
        Subject::Appointment(hash) => {
            super::coordinator::appoint::reject_appointment(
                app,
                RejectAppointment { hash, site: None },
            )
            .await
        }
        Subject::Site(site) => {
            super::site::reject_site(
                app,
                RejectSite { site, reason: reason()?, hash: None, confirm },
            )
            .await
        }
        Subject::Exception(name) => {
            super::exception::reject_exception(
                app,
                RejectException { name, reason: reason()?, confirm },
            )
            .await
        }
        Subject::Order(name) => {
            crate::services::order::reject_order(
                app,
                Declining { name, reason: reason()?, confirm },
            )
            .await
        }
        Subject::Evidence(name) => {
            super::evidence::reject_evidence(
                app,
                RejectEvidence { name, reason: reason()?, confirm },
            )
            .await
        }
    }
}

/// Submits a file that coordinators, or the roots of sites, have signed.
pub async fn submit(app: &App, Submit { file, sites, wait }: Submit) -> Result<Exit, Failure> {
    // Standard input can be read once only.
    let text = read_argument(&file, MAX_FILE)?;
    if AppointmentFile::from_bytes(text.as_bytes()).is_ok() {
        let options = [("--site", !sites.is_empty()), ("--wait", wait.is_some())];
        warn_ignored(&format!("submit {}", file.display()), &options);
        return super::coordinator::appoint::submit(app, &file, &text).await;
    }
    super::directive::submit(app, text.as_bytes(), &sites, wait).await
}

/// Returns the name alone of what `-o name` prints, such as `proposals/3f9a1c07b2de`.
fn without_kind(what: &str) -> &str {
    match what.split_once('/') {
        Some((kind, name)) if kind.parse::<Kind>().is_ok() && !Path::new(what).exists() => name,
        _ => what,
    }
}

fn looks_like_file(what: &str) -> bool {
    what == "-"
        || what.contains('/')
        || Path::new(what).extension().is_some_and(|end| end == "json")
}

fn is_appointment(path: &Path) -> Result<bool, Failure> {
    if path == Path::new("-") {
        return Ok(false);
    }
    Ok(AppointmentFile::from_bytes(read_argument(path, MAX_FILE)?.as_bytes()).is_ok())
}

/// Finds what has this name. Fails if there is nothing, or several things. Then the error lists a
/// command for each.
async fn find(client: &Client, what: &str, verb: &str) -> Result<Subject, Failure> {
    let mut found = subject::find(client, what).await?;
    match (found.pop(), found.as_slice()) {
        (Some(only), []) => Ok(only),
        (None, _) => {
            Err(Failure::new(t!("decide-none", name = what)).remedy(t!("decide-none-remedy")))
        }
        (Some(last), others) => {
            let commands =
                others.iter().chain([&last]).map(|one| format!("verbund {verb} {}", words(one)));
            let commands = commands.collect::<Vec<_>>().join("\n  ");
            Err(Failure::usage(t!("decide-several", name = what))
                .remedy(t!("decide-several-remedy", commands = commands)))
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn printed_names_are_accepted_with_their_kind() {
        assert_eq!(without_kind("proposals/3f9a1c07b2de"), "3f9a1c07b2de");
        assert_eq!(without_kind("3f9a1c07b2de"), "3f9a1c07b2de");
        assert_eq!(without_kind("signed/directive.json"), "signed/directive.json");
    }
}
