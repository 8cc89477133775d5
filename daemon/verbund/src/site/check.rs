//! `verbund check`: finds what prevents a site from being founded or joining, and what causes
//! problems later. Each finding has a permanent number and a remedy.

mod explain;
mod rules;
mod words;

use std::path::Path;

use clap::{ArgMatches, Args};
use serde::Serialize;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_config::DEFAULT_PATH;
use verbund_model::resource::Address;
use verbund_site::check::{Finding, Verdict, before, clock, node, site};
use verbund_site::new_site::NewSite;
use verbund_site::service::runs_with;
use verbund_texts::{Lang, t};
use verbund_view::{Paint, Tone};

use super::config::{gather, gather_said};
use crate::app::App;
use crate::cli::ConfigFile;
use crate::output::Format;

/// Address for the checks of a new site, if none is given.
const DEFAULT_ADDRESS: &str = "localhost:7100";

/// `check`
#[derive(Args, Clone)]
#[group(skip)]
pub struct Check {
    #[arg(long)]
    pub pre: bool,
    #[arg(long = "address", value_name = "ADDRESS", requires = "pre")]
    pub addresses: Vec<Address>,
    #[arg(long = "peer", value_name = "ADDRESS", requires = "pre")]
    pub peers: Vec<Address>,
    #[arg(long, value_name = "NUMBER|RULE", conflicts_with_all = ["pre", "subject"])]
    pub explain: Option<String>,
    #[command(flatten)]
    pub rules: rules::CheckRules,
    #[command(flatten)]
    pub config: ConfigFile,
}

/// A finding with its texts.
#[derive(Serialize, Debug, PartialEq, Eq)]
struct Checked {
    number: u16,
    verdict: Verdict,
    found: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    remedy: Option<String>,
}

pub async fn run(app: &App, check: Check, matches: &ArgMatches) -> Result<Exit, Failure> {
    if let Some(wanted) = &check.explain {
        return match wanted.parse() {
            Ok(number) => explain::run(app, number),
            Err(_) => rules::explain(app, wanted).await,
        };
    }
    if let Some(subject) = check.rules.subject() {
        return rules::run(app, &subject, check.rules).await;
    }

    // Output for programs is always in English.
    let lang = if app.output.format() == Format::Table { verbund_texts::lang() } else { Lang::En };
    let all = verbund_texts::in_language(|| lang, all(app, &check, matches)).await?;
    let worst = all.iter().map(|one| one.verdict).max().unwrap_or(Verdict::Ok);
    app.output.value(&serde_json::json!({ "verdict": worst, "checks": all }), || {
        screen(&all, worst, app.output.paint())
    })?;
    Ok(match worst {
        Verdict::Ok => Exit::Ok,
        Verdict::Warning => Exit::Warnings,
        Verdict::Failed => Exit::CheckFailed,
    })
}

async fn all(app: &App, check: &Check, matches: &ArgMatches) -> Result<Vec<Checked>, Failure> {
    let is_service = is_service(&check.config);
    let mut all = vec![clock()];

    if check.pre {
        if let Some(new) = NewSite::wanted(check.config.file.as_deref(), None)? {
            // Check the configuration that founding or joining would write.
            let default_address = [DEFAULT_ADDRESS.parse().map_err(Failure::internal)?];
            let config = new.planned(if check.addresses.is_empty() {
                &default_address
            } else {
                &check.addresses
            })?;
            all.extend(before(&config, None, &check.peers, is_service).await);
        } else {
            match gather(app, &check.config, matches) {
                Ok(loaded) => all
                    .extend(before(&loaded.config, Some(&loaded), &check.peers, is_service).await),
                Err(failure) => all.push(Finding::failed(301, failure)),
            }
        }
    } else {
        // On a user's own computer, there is a context but no daemon.
        match gather_said(app, &check.config, matches) {
            Ok(loaded) => all.extend(site(&loaded, app.client().ok().as_deref(), is_service).await),
            Err(failure) if failure.exit() == Exit::Usage && check.config.file.is_none() => {}
            Err(failure) => all.push(Finding::failed(301, failure)),
        }
        match app.client() {
            Ok(client) => all.extend(node(&client).await),
            Err(failure) => {
                all.push(Finding { verdict: Verdict::Warning, ..Finding::failed(401, failure) })
            }
        }
    }

    all.sort_by_key(|one| one.number);
    Ok(all.into_iter().map(words::of).collect())
}

/// Returns true if the service manager starts the daemon, and so sets its limits.
fn is_service(config: &ConfigFile) -> bool {
    runs_with(Some(config.file.as_deref().unwrap_or(Path::new(DEFAULT_PATH))))
}

fn screen(all: &[Checked], worst: Verdict, paint: Paint) -> String {
    let (tone, word) = match worst {
        Verdict::Ok => (Tone::Good, t!("check-good")),
        Verdict::Warning => (Tone::Warning, t!("check-warnings")),
        Verdict::Failed => (Tone::Bad, t!("check-bad")),
    };
    let mut text = paint.paint(tone, &word) + "\n";

    for one in all {
        let mark = match one.verdict {
            Verdict::Ok => paint.paint(Tone::Good, "✓"),
            Verdict::Warning => paint.paint(Tone::Warning, "!"),
            Verdict::Failed => paint.paint(Tone::Bad, "✗"),
        };
        let indented =
            |text: &str| text.lines().map(str::trim).collect::<Vec<_>>().join("\n        ");
        text += &format!("  {mark} {} {}\n", one.number, indented(&one.found));
        if let Some(remedy) = &one.remedy {
            text += &format!("        {}\n", indented(remedy));
        }
    }

    if let Some(first) = all.iter().find(|one| one.verdict == worst && worst != Verdict::Ok) {
        text +=
            &format!("{}\n", paint.paint(Tone::Faint, &t!("check-explain", number = first.number)));
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn screen_shows_number_finding_and_remedy() {
        let all = [
            Checked { number: 101, verdict: Verdict::Ok, found: "fine".to_owned(), remedy: None },
            Checked {
                number: 201,
                verdict: Verdict::Failed,
                found: "first\n  second".to_owned(),
                remedy: Some("do it".to_owned()),
            },
        ];
        let text = screen(&all, Verdict::Failed, Paint::new(false));
        let lines: Vec<&str> = text.lines().collect();
        assert_eq!(
            lines[1..5],
            ["  ✓ 101 fine", "  ✗ 201 first", "        second", "        do it"]
        );
        assert!(lines[5].contains("verbund check --explain 201"), "{text}");
    }
}
