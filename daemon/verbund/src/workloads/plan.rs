//! `verbund plan`: shows what `verbund apply` would do. It prints the id with which exactly this
//! plan can be applied.

mod draft;
mod server;

use clap::Args;
use futures::StreamExt as _;
use serde_json::{Value, json};
use verbund_agent_core::claims;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::say;
use verbund_machine::DryRun;
use verbund_machine::planner::Lack;
use verbund_model::Hash;
use verbund_model::resource::Waiting;
use verbund_model::view::Kind;
use verbund_operations::shell::quoted;
use verbund_operations::workloads::plan::{Changed, Planned, lines, plan_one};
use verbund_operations::workloads::secret::lacking;
use verbund_operations::workloads::{neighbours, placing, prune};
use verbund_texts::t;
use verbund_view::placements::difference;
use verbund_view::{Paint, Tone, clean_line, rules};

use super::apply::{Prune, SecretsAmong};
use super::workload::{Render, render};
use crate::app::App;

/// The number of workloads that are planned at the same time, unless API servers are asked.
const AT_ONCE: usize = 8;

/// `plan`
#[derive(Args, Clone)]
pub struct Plan {
    #[command(flatten)]
    pub of: Render,
    #[command(flatten)]
    pub secrets: SecretsAmong,
    #[command(flatten)]
    pub prune: Prune,
    #[arg(long)]
    pub server: bool,
    #[arg(long, conflicts_with_all = ["server", "plain_secrets", "renew_secrets", "seal", "patterns"])]
    pub render: bool,
    #[command(flatten)]
    pub draft: draft::Draft,
}

pub async fn run(app: &App, plan: Plan) -> Result<Exit, Failure> {
    if !plan.draft.sources.is_empty() {
        return draft::run(app, plan.draft, plan.of).await;
    }
    if plan.render {
        return render(app, &plan.of).await;
    }

    let requested =
        super::apply::read(app, &plan.of.files, plan.of.organisation.as_ref(), &plan.of.accept)
            .await?;
    let secrets = plan.secrets.how(&requested)?;
    let client = app.client()?;

    let workloads = requested.workloads().map(|one| &one.workload).collect();
    neighbours::warnings(&client, workloads).await?.iter().for_each(|note| say(note));

    let each = requested.workloads().map(async |workload| {
        let mut notes = Vec::new();
        let mut tell = |note: &str| notes.push(note.to_owned());
        let planned = plan_one(&client, workload, &secrets, plan.server, &mut tell).await;
        (notes, planned)
    });
    let mut each = futures::stream::iter(each).buffered(if plan.server { 1 } else { AT_ONCE });

    let mut all = Vec::new();
    while let Some((notes, planned)) = each.next().await {
        notes.iter().for_each(|note| say(note));
        all.push(planned?);
    }
    let others = requested.plan_others(&client).await?;
    let hostings = requested.plan_hostings(&client).await?;
    let surplus =
        prune::preview(&client, &plan.prune.patterns, &requested, &plan.of.files.files).await?;

    let paint = app.output.paint();
    let mut values: Vec<Value> = all.iter().map(value).collect();
    let mut text: String = all.iter().map(|one| screen(one, paint)).collect();
    for one in &others {
        let (name, changed) =
            (format!("{}/{}", one.kind.plural(), one.name), !one.fields.is_empty());
        let shown =
            if changed { differences(&one.fields) } else { format!("  {}\n", t!("plan-stays")) };
        text += &format!("{}\n{shown}", paint.paint(Tone::Strong, &name));
        let mut value =
            json!({ "resource": name, "changed": changed, "fields": fields(&one.fields) });

        let is_own = |site: &str| one.kind == Kind::Hosting && site == one.name;
        if let Some(effects) = hostings.iter().find(|found| is_own(found.hosting.name.as_str())) {
            text.extend(effects.lines().iter().map(|line| format!("  {line}\n")));
            value["effects"] = json!(effects.plan);
        }
        values.push(value);
    }
    for one in &surplus {
        let name = format!("{}/{}", Kind::Workload.plural(), one.name);
        text += &format!("{}\n", paint.paint(Tone::Warning, &one.text()));
        values.push(json!({ "resource": name, "changed": true, "fields": [], "deleted": true }));
    }

    let ids: Vec<Hash> = all.iter().map(|one| one.id).collect();
    let id = requested.plan_id(&ids, &surplus);
    values.iter_mut().for_each(|value| value["planOfFiles"] = json!(id));

    app.output.value(&values, || text + &ending(&all, id, &plan))?;
    let has_more = !surplus.is_empty() || others.iter().any(|one| !one.fields.is_empty());
    Ok(match verdict(&all) {
        Exit::Ok if has_more => Exit::Differences,
        exit => exit,
    })
}

fn fields(all: &[Changed]) -> Vec<Value> {
    let field = |Changed { field, object, before, after }: &Changed| {
        let mut value = json!({ "field": field, "before": before, "after": after });
        if let Some(object) = object {
            value["object"] = json!(object);
        }
        value
    };
    all.iter().map(field).collect()
}

fn differences(all: &[Changed]) -> String {
    lines(all).iter().map(|line| format!("  {}\n", clean_line(line))).collect()
}

fn value(one: &Planned) -> Value {
    let fields = fields(&one.fields);
    let mut value = json!({
        "workload": one.workload.name, "plan": one.id, "index": one.dry.index, "fields": fields,
        "before": one.before, "after": one.dry.plan.placement, "changed": one.dry.plan.changed,
        "report": one.dry.plan.report, "closed": one.dry.closed, "secrets": one.secrets,
        "volumesThatStay": claims::staying(&one.workload.spec),
    });
    value["forecast"] = json!(one.forecast);
    if !one.volumes.leaving.is_empty() {
        value["kept"] = one.volumes.leaving.iter().map(|one| one.object.as_str()).collect();
    }
    if let Some(tried) = &one.server {
        value["server"] = json!(tried);
    }
    if !one.broken.is_empty() {
        value["rules"] = json!(one.broken);
    }
    if !one.gaps.is_empty() {
        value["gaps"] = one.gaps.iter().map(super::standby::check).collect();
    }
    value
}

fn not_placeable(dry: &DryRun) -> bool {
    dry.plan.placement.waiting == Some(Waiting::NotPlaceable)
        || placing::stops_without_successor(&dry.plan.placement)
        || dry.plan.placement.waiting.is_none() && dry.plan.report.lacks.contains(&Lack::Active)
}

fn verdict(all: &[Planned]) -> Exit {
    if all.iter().any(|one| not_placeable(&one.dry)) {
        Exit::NotPlaceable
    } else if all.iter().any(|one| one.server.as_deref().is_some_and(server::refuses))
        || all.iter().flat_map(|one| &one.broken).any(|report| report.obstacles() > 0)
    {
        Exit::CheckFailed
    } else if all.iter().any(|one| one.dry.plan.changed || !one.fields.is_empty()) {
        Exit::Differences
    } else {
        Exit::Ok
    }
}

fn screen(one: &Planned, paint: Paint) -> String {
    let (name, dry) = (one.workload.name.to_string(), &one.dry);
    let mut text = paint.paint(Tone::Strong, &t!("plan-workload", workload = name.as_str())) + "\n";
    text += &differences(&one.fields);
    if one.seals_again {
        text += &format!("  {}\n", t!("plan-secrets-again"));
    }
    if one.workload.spec.hold.is_empty() && one.fields.iter().any(|one| one.field == "spec.hold") {
        text += &format!("  {}\n", paint.paint(Tone::Warning, &t!("plan-ends-hold")));
    }

    if !dry.plan.changed {
        let stays = if one.fields.is_empty() && !one.seals_again {
            t!("plan-stays")
        } else {
            t!("plan-place-stays")
        };
        text += &format!("  {stays}\n");
    }
    for row in difference(one.before.as_ref(), &dry.plan.placement).painted(paint).lines() {
        text += &format!("  {row}\n");
    }

    if let Some(waiting) = placing::planned_waiting(&dry.plan.placement) {
        text += &format!("  {}\n", paint.paint(Tone::Bad, &waiting));
    }
    if let Some(lacking) = lacking::summary(&dry.plan.report) {
        text += &format!("  {}\n", paint.paint(Tone::Warning, &lacking));
    }
    if dry.plan.report.lacks.contains(&Lack::Standby) {
        text += &format!("  {}\n", paint.paint(Tone::Warning, &t!("plan-no-standby")));
    }
    for gap in &one.gaps {
        let line = clean_line(&format!("{}: {}", gap.subject.label(), gap.text()));
        text += &format!("  {}\n", paint.paint(Tone::Warning, &line));
    }
    if !dry.plan.report.clusters.is_empty() {
        text += &format!("\n{}\n", super::why::screen(&dry.plan.report, paint));
    }

    text.extend(one.forecast.lines().iter().map(|line| format!("  {}\n", clean_line(line))));
    let without = one.volumes.missing.as_ref().map(|missing| missing.text());
    for line in one.volumes.notes.iter().chain(&without).flat_map(|text| text.lines()) {
        let line = clean_line(line);
        text += &format!("  {}\n", paint.paint(Tone::Warning, &line));
    }
    if let Some(not_now) = &dry.closed {
        text += &format!("  {}\n", paint.paint(Tone::Warning, &verbund_errors::refusal(not_now)));
    }
    for line in one.server.iter().flat_map(|tried| server::lines(tried, paint)) {
        text += &format!("  {line}\n");
    }
    for (clusters, report) in rules::alike(&one.broken) {
        text +=
            &format!("  {}\n", paint.paint(Tone::Warning, &t!("rules-plan", clusters = clusters)));
        text += &rules::lines(report, report.results.iter(), paint);
    }
    text
}

/// Returns the id of the plan, and the command that applies it if all workloads have a place.
fn ending(all: &[Planned], id: Hash, plan: &Plan) -> String {
    let Some(index) = all.iter().map(|one| one.dry.index).max() else { return String::new() };
    let mut lines = vec![t!("plan-id", id = id.to_string(), index = index)];
    if all.len() > 1 {
        lines.insert(0, t!("plan-each-alone"));
    }

    if !all.iter().any(|one| not_placeable(&one.dry)) {
        let starts_empty = all.iter().any(|one| one.volumes.missing.is_some());
        let accept = if starts_empty { " --accept empty-volumes" } else { "" };
        let flags = format!("{accept}{}{}", plan.of.accepted(), plan.secrets);
        let org =
            plan.of.organisation.as_ref().map_or_else(String::new, |org| format!(" --org {org}"));
        let prune: String =
            plan.prune.patterns.iter().map(|one| format!(" --prune {}", quoted(one))).collect();

        let command = format!("verbund apply {}{org}{flags}{prune} --plan {id}", plan.of.files);
        lines.push(t!("plan-apply", command = command));
    }

    // The id of a single workload belongs to its lines.
    let indent = if matches!(all, [only] if only.id == id) { "  " } else { "" };
    lines.iter().map(|line| format!("{indent}{line}\n")).collect()
}
