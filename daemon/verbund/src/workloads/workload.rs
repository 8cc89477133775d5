//! `verbund get workloads`, `verbund describe workload`, `verbund update workload` and
//! `verbund plan --render`: workloads and their placement.

use std::collections::BTreeMap;
use std::path::Path;

use clap::Args;
use serde_json::json;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::{Client, from_resource, read_all, say};
use verbund_machine::planner::Protection;
use verbund_model::resource::Waiting;
use verbund_model::resource::{Placement, Workload};
use verbund_model::view::{API_VERSION, Kind, Resource};
use verbund_model::{ClusterName, OrgName, WorkloadName};
use verbund_operations::action::Loss;
use verbund_operations::audit::outage;
use verbund_operations::documents::document::Origin;
use verbund_operations::documents::yaml::text as yaml;
use verbund_operations::members::hand_over;
use verbund_operations::resource::none;
use verbund_operations::workloads::data::everywhere;
use verbund_operations::workloads::kept::{self, LocalClaims};
use verbund_operations::workloads::progress::Goal;
use verbund_operations::workloads::secret::lacking;
use verbund_operations::workloads::silence::Silences;
use verbund_operations::workloads::unconfirmed::{Unconfirmed, unconfirmed};
use verbund_operations::workloads::{apply, bundle, placing, rollout, ticket, volumes};
use verbund_texts::t;
use verbund_view::Table;
use verbund_view::placements::copies;
use verbund_view::workloads::{facts, mode};

use super::apply::Files;
use super::{data, progress};
use crate::app::App;
use crate::cli::{Confirm, losses};

/// The documents that `plan` reads.
#[derive(Args, Clone)]
pub struct Render {
    #[command(flatten)]
    pub files: Files,
    #[arg(long = "org", value_name = "ORG")]
    pub organisation: Option<OrgName>,
    #[arg(long, value_name = "LOSS", value_parser = losses(&[Loss::PlainValues]))]
    pub accept: Vec<Loss>,
}

impl Render {
    /// Returns the option that `apply` needs to read the same files, after a space.
    pub fn accepted(&self) -> &'static str {
        if self.accept.contains(&Loss::PlainValues) { " --accept plain-values" } else { "" }
    }
}

/// `delete data`
#[derive(Args)]
pub struct DeleteData {
    #[arg(value_name = "WORKLOAD")]
    pub name: WorkloadName,
    #[arg(long, value_name = "CLUSTER")]
    pub cluster: Option<ClusterName>,
    #[arg(long, requires = "cluster")]
    pub kept_files: bool,
    #[command(flatten)]
    pub confirm: Confirm,
}

pub async fn delete_data(app: &App, args: DeleteData) -> Result<Exit, Failure> {
    let DeleteData { name, cluster, kept_files, confirm } = args;
    match cluster {
        Some(cluster) => data::clear(app, &name, &cluster, kept_files, confirm.yes).await,
        None => data::clear_everywhere(app, &name, confirm.yes).await,
    }
}

/// `describe standby`
#[derive(Args)]
pub struct DescribeStandby {
    #[arg(value_name = "WORKLOAD")]
    pub name: WorkloadName,
}

pub async fn describe_standby(app: &App, args: DescribeStandby) -> Result<Exit, Failure> {
    let DescribeStandby { name } = args;
    super::standby::run(app, &name).await
}

/// `update workload`
#[derive(Args)]
pub struct UpdateWorkload {
    #[arg(value_name = "WORKLOAD")]
    pub name: WorkloadName,
    #[arg(long = "org", value_name = "ORG")]
    pub organisation: OrgName,
    #[command(flatten)]
    pub confirm: Confirm,
}

/// Proposes another operator for the workload of an excluded organisation.
pub async fn update_workload(app: &App, args: UpdateWorkload) -> Result<Exit, Failure> {
    let UpdateWorkload { name, organisation, confirm } = args;
    let client = app.client()?;
    let preview = hand_over::preview(&client, &name).await?;

    say(&t!(
        "hand-over-means",
        workload = name.as_str(),
        organisation = organisation.as_str(),
        secrets = preview.secrets,
        need = preview.approvals
    ));
    app.confirm(&t!("confirm-hand-over"), confirm.yes)?;

    app.change(&client, hand_over::propose(name, organisation)).await
}

/// Prints workloads as they would be applied, with all manifests. Asks the federation only for the
/// versions of its clusters, if there is a chart.
pub async fn render(app: &App, of: &Render) -> Result<Exit, Failure> {
    let documents = apply::in_files(&of.files.files, of.files.recursive)?;
    // Rendering also works without the federation.
    let clusters = super::apply::clusters(app, &documents).await.unwrap_or_else(|failure| {
        say(&t!("chart-not-asked", reason = failure.to_string()));
        Vec::new()
    });

    let origin = Origin {
        directory: Path::new("."),
        organisation: of.organisation.as_ref(),
        clusters: &clusters,
        access: super::apply::access(&of.accept),
    };
    let requested = apply::RequestedChanges::read(documents, origin, &mut say)?;
    if requested.workloads().next().is_none() {
        return Err(Failure::usage(t!("plan-nothing")));
    }

    for described in requested.workloads() {
        let workload = &described.workload;
        if described.is_decrypted {
            say(&t!("sops-hidden", workload = workload.name.as_str()));
        }

        let document = json!({
            "apiVersion": API_VERSION, "kind": Kind::Workload, "metadata": { "name": workload.name },
            "spec": described.printed(),
        });
        let text = yaml(&document)?;
        app.output.item(&document, || format!("---\n{text}"))?;
    }
    Ok(Exit::Ok)
}

/// Lists all workloads, and where they run.
pub async fn list(client: &Client) -> Result<Exit, Failure> {
    let shown = ["organisation", "mode", "priority"];
    let workloads = client.list_some(Kind::Workload, "", &shown).await?.value;
    let placements: Vec<Placement> = read_all(client, Kind::Placement).await?;
    let placements: BTreeMap<_, _> =
        placements.iter().map(|one| (one.workload.as_str(), one)).collect();
    let silences = Silences::ask(client).await?;
    if workloads.is_empty() {
        say(&t!("resource-empty", kind = Kind::Workload.plural()));
        return Ok(Exit::Ok);
    }

    let mut table = Table::new(vec![
        t!("column-name"),
        t!("column-organisation"),
        t!("column-mode"),
        t!("column-priority"),
        t!("column-runs"),
    ]);

    for Resource { metadata, spec, status, .. } in workloads {
        let runs = placements
            .get(metadata.name.as_str())
            .map_or_else(|| t!("copy-none"), |placed| placing::line(placed, &silences));
        let runs =
            if status["deleting"] == true { t!("workload-deleting", runs = runs) } else { runs };
        table.row(vec![
            metadata.name,
            spec["organisation"].as_str().unwrap_or_default().to_owned(),
            mode(&serde_json::from_value(spec["mode"].clone())?),
            spec["priority"].to_string(),
            runs,
        ]);
    }
    crate::output::print(&table.render())?;
    Ok(Exit::Ok)
}

/// Follows the placement of a workload until no move is under way.
pub async fn watch(app: &App, client: &Client, name: &WorkloadName) -> Result<Exit, Failure> {
    if client.get(Kind::Placement, name.as_str()).await?.is_none() {
        return Err(none(Kind::Placement, name.as_str()));
    }
    progress::follow(app, client, name, None, Goal::Moved, None).await
}

pub async fn show(client: &Client, name: &WorkloadName) -> Result<Exit, Failure> {
    let Some(read) = client.get(Kind::Workload, name.as_str()).await? else {
        return show_deleted(client, name).await;
    };
    let stored: Workload = from_resource(&read.value)?;
    let mut placement = placing::placement(client, name).await?;
    if let Some(placement) = placement.as_mut().filter(|_| stored.spec.bundle().is_some()) {
        rollout::add_reasons(client, placement).await;
    }
    let opened = bundle::open_if_possible(client, stored.clone()).await;

    let open = format!("spec.workload={name},{}", ticket::OPEN_INCIDENTS);
    let incidents = client.list_some(Kind::Incident, &open, &[]).await?.value;
    let stopping = match &placement {
        Some(placement) => unconfirmed(client, placement).await?,
        None => Vec::new(),
    };
    let (found, reported) = tokio::join!(everywhere(client, name), kept::rows_of(client, name));
    let reported = reported?;

    let outages = outage::of_workload(client, name).await?;

    let failover = stored.spec.failover;
    let local =
        reported.iter().filter_map(|row| LocalClaims::of(row, placement.as_ref()?, failover));
    let local: String = local.map(|claims| claims.text() + "\n").collect();

    let mut advice = String::new();
    if placement.as_ref().is_some_and(|one| one.waiting == Some(Waiting::NotPlaceable)) {
        advice.extend(lacking::of_workload(client, name).await.into_iter().map(|line| line + "\n"));
    }

    let text = screen(
        (&stored, &opened),
        placement.as_ref(),
        &Silences::ask(client).await?,
        &stopping,
        &incidents,
    ) + &advice
        + &data::screen(name, &found, &reported)
        + &local
        + &outages.first().map(last_outage).unwrap_or_default();
    crate::output::print(&text)?;
    Ok(Exit::Ok)
}

fn last_outage(report: &outage::Report) -> String {
    let summary = t!("outage-last-line", summary = verbund_view::outages::summary(report));
    let command =
        t!("outage-report-line", command = outage::command(&report.outage.workload, None));
    format!("\n{summary}\n{command}\n")
}

/// Shows the data that a deleted workload has left. The exit code remains that for a missing
/// workload, because scripts wait for it.
async fn show_deleted(client: &Client, name: &WorkloadName) -> Result<Exit, Failure> {
    let missing = none(Kind::Workload, name.as_str());

    let (found, reported) = tokio::join!(everywhere(client, name), kept::rows_of(client, name));
    let reported = reported?;
    let mut answers = found.iter().flatten().flat_map(|copy| copy.found.iter().flatten());
    if reported.is_empty() && answers.all(|data| data.objects.is_empty()) {
        return Err(missing);
    }

    let heading = t!("data-deleted", workload = name.as_str());
    crate::output::print(&format!("{heading}\n{}", data::screen(name, &found, &reported)))?;
    Ok(missing.exit())
}

fn screen(
    (workload, opened): (&Workload, &Workload),
    placement: Option<&Placement>,
    silences: &Silences,
    stopping: &[Unconfirmed],
    incidents: &[Resource],
) -> String {
    let mut text = facts(workload, placement).render();
    if let Some(placement) = placement {
        text += &format!("\n{}", copies(placement, silences).render());
        if let Some(waiting) = &placement.waiting {
            let protection = Protection::of(&workload.spec.mode);
            text += &format!("{}\n", placing::waiting_with(waiting, protection));
        }
    }

    text += &volumes::note(opened);
    for copy in stopping {
        text += &format!("{}\n", copy.text(&workload.name));
    }

    for incident in incidents {
        let cell = |field: &str| incident.spec[field].as_str().unwrap_or("-").to_owned();
        let (name, cluster) = (incident.metadata.name.clone(), cell("cluster"));
        let mut row = Table::plain();
        row.row(vec![t!(
            "workload-incident",
            name = name,
            cluster = cluster,
            reason = verbund_texts::happened(&cell("reason"))
        )]);
        text += &row.render();
        if let Some(decision) = ticket::awaits(incident) {
            text += &format!("  {decision}\n");
        }
    }
    text
}
