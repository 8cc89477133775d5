//! `verbund drill`: practises a failover to the standby. Shows the plan, carries it out, waits until the standby
//! serves and the old copy has stopped, and writes a report with the measured times.

use std::path::PathBuf;
use std::time::{Duration, Instant};

use clap::Args;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::{Client, Move, say};
use verbund_config::files;
use verbund_model::resource::{Placement, Workload};
use verbund_model::{Command, WorkloadName};
use verbund_operations::web;
use verbund_operations::workloads::drill::{Report, predicted};
use verbund_operations::workloads::outage::{LAST_WAIT, Service};
use verbund_operations::workloads::placing;
use verbund_operations::workloads::progress::each_state;
use verbund_operations::workloads::silence::Silences;
use verbund_operations::workloads::volumes::Without;
use verbund_texts::t;
use verbund_view::drills::table;

use super::moves::{self, Agreed, Urgency};
use super::volumes;
use crate::app::App;
use crate::cli::Loss;

/// `drill`
#[derive(Args, Clone)]
pub struct Drill {
    #[arg(value_name = "WORKLOAD")]
    pub workload: WorkloadName,
    #[arg(long, value_name = "FILE")]
    pub report: Option<PathBuf>,
    #[arg(long, value_name = "URL")]
    pub url: Option<String>,
    #[arg(long, value_name = "HOST:PORT", requires = "url")]
    pub proxy_address: Option<String>,
    #[arg(long, value_name = "FILE", requires = "proxy_address")]
    pub proxy_credentials_file: Option<PathBuf>,
    #[arg(long)]
    pub failback: bool,
    #[command(flatten)]
    pub urgency: Urgency,
    #[command(flatten)]
    pub agreed: Agreed,
}

pub async fn run(app: &App, args: Drill) -> Result<Exit, Failure> {
    let client = app.client()?;
    let proxy = args.proxy_address.as_deref().map(|at| web::proxy(at, args.proxy_credentials_file.clone(), &[]));
    let proxy = proxy.transpose()?;
    let service = args.url.as_deref().map(|url| Service::new(url, proxy)).transpose()?;
    if let Some(service) = &service {
        service.check().await?;
    }
    let name = &args.workload;
    let known = verbund_operations::workloads::moves::known(&client, name).await?;
    let dry = client.plan_move(name, Move::Drill, None).await?.value;
    say(&moves::predicted(&known, &dry));
    say(&predicted(&known.0));
    let command = Command::StartDrill { workload: name.clone(), emergency: args.urgency.emergency() };
    moves::timely(&dry, &command)?;
    let without = verbund_operations::workloads::moves::without(&client, &known, &dry, &say).await;
    without.iter().for_each(|without| say(&without.text()));
    volumes::agree(app, &t!("confirm-drill", workload = name.to_string()), without.as_ref(), &args.agreed)?;
    let about = t!("about-drill", workload = name.to_string());
    let visitors = service.map(Service::measure);
    let asked = moves::ask(app, &client, name, about, command).await?;
    let clock = Instant::now();
    let mut report = Report::new(&known, &dry, verbund_client::now());
    let each = |placement: &Placement| {
        let elapsed = u64::try_from(clock.elapsed().as_millis()).unwrap_or(u64::MAX);
        let before = report.seen.len();
        let more = report.note(placement, elapsed);
        if report.seen.len() > before {
            say(&format!("{:>8}  {}", format!("+{elapsed} ms"), placing::line(placement, &Silences::default())));
        }
        Ok(more)
    };
    let watched = tokio::select! {
        ended = each_state(&client, name, Some(asked.version), each) => Some(ended),
        _ = tokio::signal::ctrl_c() => None,
    };
    if let Some(visitors) = visitors {
        // A user who interrupts the drill does not want to wait.
        report.add(visitors.end(if watched.is_some() { LAST_WAIT } else { Duration::ZERO }).await);
    }
    let path = args.report.clone().unwrap_or_else(|| report.file_name().into());
    files::create(&path, &serde_json::to_vec_pretty(&report)?).map_err(|error| {
        let reason = verbund_errors::chain(&error);
        Failure::new(t!("file-unwritable", path = path.display().to_string(), reason = reason))
    })?;
    if watched.is_none() {
        say(&t!("progress-interrupted", command = format!("verbund describe workload {name} --watch")));
    }
    app.output.value(&report, || table(&report).render())?;
    say(&t!("drill-report", path = path.display().to_string()));
    watched.transpose()?;
    if !report.finished {
        return Ok(Exit::Unknown);
    }
    let exit = if report.within_rto == Some(false) { Exit::CheckFailed } else { Exit::Ok };
    offer_failback(app, &client, &known.0, without.as_ref(), &args).await?;
    Ok(exit)
}

/// Moves the workload back if an option requires it or the user agrees. Otherwise prints the command for that.
async fn offer_failback(
    app: &App,
    client: &Client,
    workload: &Workload,
    without: Option<&Without>,
    args: &Drill,
) -> Result<(), Failure> {
    use std::io::IsTerminal as _;
    let question = if without.is_some() { t!("volumes-drill-failback") } else { t!("drill-failback") };
    let wanted =
        args.failback || (!args.agreed.yes && std::io::stdin().is_terminal() && app.confirm(&question, false).is_ok());
    if wanted {
        // The way back needs no consent to empty volumes, because the workload returns to its data.
        let agreed = Agreed { yes: true, dry_run: false, accept: vec![Loss::EmptyVolumes] };
        moves::back(app, client, &workload.name, args.urgency.emergency(), &agreed, false).await?;
    } else {
        say(&t!("drill-failback-later", command = format!("verbund move {} --back", workload.name)));
    }
    Ok(())
}
