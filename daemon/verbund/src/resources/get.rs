//! `verbund get`: resources of any kind.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use clap::Args;
use clap_complete::ArgValueCandidates;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::{Client, Read, Watched, from_resource, now, say};
use verbund_model::local::Month;
use verbund_model::view::{Change as Happened, Kind, Resource};
use verbund_model::{OrgName, WorkloadName};
use verbund_operations::cache::lists::Lists as _;
use verbund_operations::documents::prefix::HashPrefix;
use verbund_operations::documents::values;
use verbund_operations::members::directive::unrecorded;
use verbund_operations::resource::{by_prefix, is_digest, missing, sort};
use verbund_operations::services::order::statement;
use verbund_operations::workloads::bundle;
use verbund_operations::workloads::silence::Silences;
use verbund_texts::t;

use crate::app::App;
use crate::cli::candidates;
use crate::cli::warn_ignored;
use crate::members::{directive, evidence, finding, site};
use crate::output::Format;
use crate::services::order;
use crate::workloads::{secret, ticket, workload};

/// `get`
#[derive(Args, Clone)]
pub struct Get {
    #[arg(value_name = "KIND", value_parser = values::kind, add = ArgValueCandidates::new(candidates::kinds))]
    pub kind: Kind,
    #[arg(value_name = "NAME")]
    pub name: Option<String>,
    #[arg(long, value_name = "FIELD")]
    pub sort_by: Option<String>,
    #[arg(short = 'w', long)]
    pub watch: bool,
    #[command(flatten)]
    pub filter: Filter,
}

/// Which resources of a kind are wanted.
#[derive(Args, Clone, Default)]
#[group(skip)]
pub struct Filter {
    #[arg(long = "org", value_name = "ORG")]
    pub organisation: Option<OrgName>,
    #[arg(long, value_name = "WORKLOAD")]
    pub workload: Option<WorkloadName>,
    #[arg(long, value_name = "MONTH")]
    pub month: Option<Month>,
    #[arg(long)]
    pub open: bool,
    #[arg(long)]
    pub to_rotate: bool,
}

pub async fn run(app: &App, get: Get) -> Result<Exit, Failure> {
    let is_list = get.name.is_none() && !get.watch;
    if is_list {
        check_filter(get.kind, &get.filter)?;
    }

    let client = app.client()?;
    if is_list && let Some(exit) = fuller_list(app, &client, get.kind, &get.filter).await? {
        let view = match (get.filter.open, get.filter.to_rotate) {
            (true, _) => "--open",
            (_, true) => "--to-rotate",
            _ => "-o wide",
        };
        let is_filtered = matches!(get.kind, Kind::Incident | Kind::Secret);
        warn_ignored(
            &format!("get {} {view}", get.kind.plural()),
            &[
                ("--sort-by", get.sort_by.is_some()),
                ("--org", get.filter.organisation.is_some()),
                ("--workload", get.filter.workload.is_some() && !is_filtered),
            ],
        );
        return Ok(exit);
    }
    warn_of_list_options(&get);

    let name = get.name.map(|name| full_name(get.kind, &name, &get.filter));
    match (name, get.watch) {
        (name, true) => follow(app, &client, get.kind, name.as_deref()).await,
        (Some(name), false) if is_digest(get.kind) && name.len() < 64 => {
            let prefix: HashPrefix = name.parse().map_err(Failure::usage)?;
            app.output.resource(&by_prefix(&client, get.kind, &prefix).await?)?;
            Ok(Exit::Ok)
        }
        (Some(name), false) => print_one(app, &client, get.kind, &name).await,
        (None, false) => {
            let fields = shown_fields(app, get.kind, get.sort_by.as_deref());
            let mut read =
                client.list_some(get.kind, &selector(get.kind, &get.filter), &fields).await?;
            if get.kind == Kind::Directive {
                add_unrecorded(app, &client, &mut read.value).await?;
            }
            keep(&client, &mut read.value, &get.filter).await?;
            print_sorted(app, &client, get.kind, read, get.sort_by.as_deref()).await
        }
    }
}

/// Returns the fields of the spec that a list needs, or none if it needs all.
fn shown_fields<'a>(app: &App, kind: Kind, sort_by: Option<&'a str>) -> Vec<&'a str> {
    if kind != Kind::Workload || !matches!(app.output.format(), Format::Table | Format::Name) {
        return Vec::new();
    }

    let sorted = sort_by.and_then(|path| path.trim_start_matches('.').strip_prefix("spec."));
    let sorted = sorted.and_then(|path| path.split(['.', ',']).find(|field| !field.is_empty()));
    ["organisation", "customer", "priority"].into_iter().chain(sorted).collect()
}

/// Returns the part of a filter that the site can apply.
fn selector(kind: Kind, filter: &Filter) -> String {
    match (kind, &filter.workload, &filter.organisation) {
        (Kind::Change | Kind::Incident | Kind::Secret, Some(name), _) => {
            format!("spec.workload={name}")
        }
        (Kind::Workload, _, Some(name)) => format!("spec.organisation={name}"),
        _ => String::new(),
    }
}

/// Warns of options for lists, if the user asks for one resource or watches.
fn warn_of_list_options(Get { kind, name, sort_by, watch, filter }: &Get) {
    let Some(how) = name.as_deref().or(watch.then_some("--watch")) else { return };

    // With a name, the owner may be a part of it.
    warn_ignored(
        &format!("get {} {how}", kind.plural()),
        &[
            ("--org", filter.organisation.is_some() && name.is_none()),
            ("--workload", filter.workload.is_some() && name.is_none()),
            ("--month", filter.month.is_some()),
            ("--open", filter.open),
            ("--to-rotate", filter.to_rotate),
            ("--sort-by", sort_by.is_some()),
        ],
    );
}

/// Adds the directives that are in force without the log to a table. Output for programs contains
/// only resources of the state, so these directives are mentioned beside it.
async fn add_unrecorded(
    app: &App,
    client: &Client,
    directives: &mut Vec<Resource>,
) -> Result<(), Failure> {
    let more = unrecorded(client, directives).await?;
    if app.output.format() == Format::Table {
        directives.extend(more);
        return Ok(());
    }

    for one in more.iter().filter(|one| one.status["recorded"] == false) {
        say(&t!("notice-directive-unrecorded", number = one.spec["number"].to_string()));
    }
    Ok(())
}

/// Joins the parts of a name: `db` of the workload `kfz` is the secret `kfz.db`, `anna` of
/// `dataport` the user `dataport.anna`.
pub fn full_name(kind: Kind, name: &str, filter: &Filter) -> String {
    let owner = match kind {
        Kind::Secret => filter.workload.as_ref().map(ToString::to_string),
        Kind::User | Kind::RoleBinding => filter.organisation.as_ref().map(ToString::to_string),
        _ => None,
    };
    owner.map_or_else(|| name.to_owned(), |owner| format!("{owner}.{name}"))
}

/// Fails if the filter has an option for another kind.
fn check_filter(kind: Kind, filter: &Filter) -> Result<(), Failure> {
    for (is_given, option, only) in [
        (filter.open, "--open", Kind::Incident),
        (filter.to_rotate, "--to-rotate", Kind::Secret),
        (filter.month.is_some(), "--month", Kind::Statement),
    ] {
        if is_given && kind != only {
            return Err(Failure::usage(t!("get-filter", option = option, kind = only.plural())));
        }
    }
    Ok(())
}

/// Prints a list with more details than the resources have, if the options ask for one.
async fn fuller_list(
    app: &App,
    client: &Client,
    kind: Kind,
    filter: &Filter,
) -> Result<Option<Exit>, Failure> {
    let is_wide = app.output.is_wide() && filter.organisation.is_none();
    let workload = filter.workload.as_ref();
    let exit = match kind {
        Kind::Incident if filter.open => ticket::open_incidents(app, client, workload).await?,
        Kind::Secret if is_wide || filter.to_rotate => {
            secret::list(app, client, workload, filter.to_rotate).await?
        }
        Kind::Site if is_wide => site::list(app, client).await?,
        Kind::Workload if is_wide => workload::list(client).await?,
        Kind::Finding if is_wide => finding::list(app, client).await?,
        Kind::Directive if is_wide => directive::list(client).await?,
        Kind::Evidence if is_wide => evidence::list(app, client).await?,
        _ => return Ok(None),
    };
    Ok(Some(exit))
}

/// Keeps only resources that belong to the organisation and workload of the filter.
async fn keep(
    client: &Client,
    resources: &mut Vec<Resource>,
    filter: &Filter,
) -> Result<(), Failure> {
    if let Some(workload) = &filter.workload {
        let is_of = |one: &Resource, field: &str| one.spec[field] == workload.as_str();
        resources.retain(|one| {
            is_of(one, "workload") || is_of(one, "order") || one.metadata.name == workload.as_str()
        });
    }
    if let Some(month) = filter.month {
        resources.retain(|one| one.spec["month"] == month.to_string());
    }

    let Some(organisation) = &filter.organisation else { return Ok(()) };
    let is_own = |one: &Resource| one.spec["organisation"] == organisation.as_str();
    let mut own = BTreeSet::new();
    for kind in [Kind::Site, Kind::Workload] {
        let selector = format!("spec.organisation={organisation}");
        let all = client.list_some(kind, &selector, &["organisation"]).await?.value;
        own.extend(all.into_iter().map(|one| (kind, one.metadata.name)));
    }
    let lies_there = |one: &Resource, kind: Kind, field: &str| {
        one.spec[field].as_str().is_some_and(|name| own.contains(&(kind, name.to_owned())))
    };

    resources.retain(|one| {
        let name = &one.metadata.name;
        let parties = [&one.spec["customer"], &one.spec["provider"], &one.status["provider"]];
        is_own(one)
            || (matches!(one.kind, Kind::Order | Kind::Statement)
                && parties.iter().any(|party| **party == organisation.as_str()))
            || (matches!(one.kind, Kind::Organisation | Kind::Contact)
                && name == organisation.as_str())
            || (one.kind == Kind::Placement && own.contains(&(Kind::Workload, name.clone())))
            || lies_there(one, Kind::Site, "site")
            || lies_there(one, Kind::Workload, "workload")
    });
    Ok(())
}

/// Prints all resources of a kind.
pub async fn print_list(app: &App, client: &Client, kind: Kind) -> Result<Exit, Failure> {
    let read = client.list_some(kind, "", &shown_fields(app, kind, None)).await?;
    print_sorted(app, client, kind, read, None).await
}

/// Prints resources, sorted by a field if one is given.
async fn print_sorted(
    app: &App,
    client: &Client,
    kind: Kind,
    mut read: Read<Vec<Resource>>,
    field: Option<&str>,
) -> Result<Exit, Failure> {
    complete(client, kind, &mut read.value, read.age).await?;
    field.into_iter().for_each(|field| sort(&mut read.value, field));
    if app.output.is_csv() {
        return order::show::print_csv(client, &read.value).await.map(|()| Exit::Ok);
    }
    if read.value.is_empty() && app.output.format() == Format::Table {
        say(&t!("resource-empty", kind = kind.plural()));
        if client.sees_part() {
            say(&t!("access-hidden"));
        }
        return Ok(Exit::Ok);
    }
    app.output.resources(&read.value, read.index)?;

    if kind == Kind::Secret && app.output.format() == Format::Table {
        let secrets = read.value.iter().map(from_resource).collect::<Result<Vec<_>, _>>()?;
        verbund_operations::workloads::files::explain_copies(&secrets)
            .iter()
            .for_each(|text| say(text));
    }
    Ok(Exit::Ok)
}

/// Adds to resources what the state does not record. A stale state has an `age`, and statements do
/// not count that time.
async fn complete(
    client: &Client,
    kind: Kind,
    resources: &mut [Resource],
    age: Option<u64>,
) -> Result<(), Failure> {
    note_silence(client, kind, resources).await?;
    let now = now().saturating_sub(age.unwrap_or(0));
    resources
        .iter_mut()
        .filter(|_| kind == Kind::Statement)
        .try_for_each(|one| statement::refresh(one, now))
}

/// Marks sites, clusters, workloads and placements that do not answer. The state contains only
/// their last report.
async fn note_silence(
    client: &Client,
    kind: Kind,
    resources: &mut [Resource],
) -> Result<(), Failure> {
    if resources.is_empty()
        || !matches!(kind, Kind::Site | Kind::Cluster | Kind::Workload | Kind::Placement)
    {
        return Ok(());
    }
    let silences = Silences::ask(client).await?;
    let placements =
        if kind == Kind::Workload { client.all(Kind::Placement).await? } else { Vec::new() };
    let placements = placements.into_iter().map(|one| (one.metadata.name.clone(), one));
    let placements: BTreeMap<String, Arc<Resource>> = placements.collect();
    resources
        .iter_mut()
        .for_each(|resource| silences.note(resource, |name| placements.get(name).cloned()));
    Ok(())
}

/// Prints one resource.
async fn print_one(app: &App, client: &Client, kind: Kind, name: &str) -> Result<Exit, Failure> {
    let Some(mut read) = client.get(kind, name).await? else {
        return Err(missing(client, kind, name).await);
    };
    if matches!(app.output.format(), Format::Json | Format::Yaml)
        && let Err(failure) = bundle::open_resource(client, &mut read.value).await
    {
        say(&t!("bundle-stays-sealed", reason = failure.problem()));
    }
    complete(client, kind, std::slice::from_mut(&mut read.value), read.age).await?;

    match app.output.format() {
        Format::Csv => {
            return order::show::print_csv(client, &[read.value]).await.map(|()| Exit::Ok);
        }
        Format::Json | Format::Yaml if kind == Kind::Order => {
            order::show::unseal(client, &mut read.value).await?
        }
        _ => {}
    }
    app.output.resource(&read.value)?;
    Ok(Exit::Ok)
}

/// Prints resources as they are, then each one again when it changes, until Ctrl-C.
async fn follow(
    app: &App,
    client: &Client,
    kind: Kind,
    name: Option<&str>,
) -> Result<Exit, Failure> {
    let wanted = |found: &str| name.is_none_or(|name| name == found);
    let each = |item| {
        let resource = match item {
            Watched::Resource(resource) => resource,
            Watched::Change(event) if event.change == Happened::Deleted => {
                if wanted(&event.resource.metadata.name) {
                    app.output.item(&*event, || super::watch::line(&event, app.output.paint()))?;
                }
                return Ok(true);
            }
            Watched::Change(event) => Box::new(event.resource),
            Watched::Live => return Ok(true),
        };
        if wanted(&resource.metadata.name) {
            app.output.item(&*resource, || super::watch::row(&resource))?;
        }
        Ok(true)
    };

    let kinds = [kind];
    tokio::select! {
        ended = client.watch(&kinds, None, each) => ended?,
        _ = tokio::signal::ctrl_c() => {}
    }
    Ok(Exit::Ok)
}
