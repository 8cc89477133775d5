//! Clusters: what their agents measured, what runs there, their maintenance, and how to register a
//! new one.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use verbund_agent_kube::Connection;
use verbund_client::failure::Failure;
use verbund_config::files;
use verbund_keys::Passphrase;
use verbund_model::ClusterName;
use verbund_model::resource::{
    Cluster, Confidentiality, EvidenceSubject, Lease, Network, Operator, Placement, Schutzbedarf,
    Site, Stage, Zone,
};
use verbund_model::view::Kind;
use verbund_operations::documents::values::coordinates;
use verbund_operations::workloads::cluster::{Description, Facts, New};
use verbund_operations::workloads::{cluster, placing};
use verbund_texts::{listed, local, t};
use verbund_view::clusters::facts as cluster_facts;

use crate::WebUi;
use crate::html::{Block, Cell, Field, Form, FormKind, Head, Page, Section, Table, Tone};
use crate::pages::sites::rules;
use crate::pages::workloads::drain;
use crate::parts::capacity::Reserved;
use crate::parts::clusters::{former_site, state};
use crate::parts::me::Me;
use crate::parts::terms::{self, choice, chosen, options};
use crate::parts::{documents, evidence, facts, path, section, sites};
use crate::server::input::Input;
use crate::server::refused::with_failure;

/// The number of workloads shown for a cluster. Others are only counted.
const SHOWN: usize = 100;
/// The name of the kubeconfig file beside the agent's key.
const KUBECONFIG: &str = "kubeconfig";

/// Shows a cluster and its workloads.
pub fn one(ui: &WebUi, name: &str) -> Option<Page> {
    let cluster = ui.live.one_typed::<Cluster>(Kind::Cluster, name)?;
    let held = ui.live.one_typed::<Lease>(Kind::Lease, name);
    let mut there = runs(ui, &cluster.name);
    let count = there.rows.len();
    let more = count.saturating_sub(SHOWN);
    there.rows.truncate(SHOWN);
    let mut here = vec![Block::Table(there)];
    if more > 0 {
        let all = format!("/workloads?q={}", verbund_client::escape(name));
        here.push(Block::Links(vec![Cell::link(t!("page-more", count = more), all)]));
    }

    let site = cluster.site.as_str();
    let is_mine =
        ui.live.one_typed::<Site>(Kind::Site, site).is_some_and(|site| Me::of(ui).operates(&site));
    let subject = EvidenceSubject::Cluster(cluster.name.clone());
    let is_about = |about: &EvidenceSubject| *about == subject;
    let former = former_site(ui, &cluster);

    let silences = sites::silences(ui);
    let mut what = cluster_facts(&cluster, held.as_deref(), &silences);
    // The page shows the state above, and that of a former member is unknown.
    what.retain(|name| name != t!("column-standing") && name != t!("column-state"));
    let about = vec![
        Block::Facts(vec![(t!("page-approved"), terms::approved(&cluster.spec).into())]),
        Block::Details(t!("page-technical"), vec![facts(what)]),
    ];

    let usage = Reserved::read(ui).usage([&*cluster]);
    let change = is_mine
        .then(|| Cell::link(t!("page-change-this"), documents::editing(Kind::Cluster, name)));
    let head = Head {
        state: Some(state(ui, &cluster, &silences)),
        figures: vec![
            (t!("page-workloads"), count.to_string().into()),
            (t!("page-capacity"), Cell { bar: None, ..usage.scarcest() }),
            (t!("column-site"), Cell::link(site, path("/sites", site))),
        ],
        action: (is_mine && former.is_none())
            .then(|| Cell::link(t!("page-to-maintenance"), "#maintenance")),
        more: change
            .into_iter()
            .chain([Cell::link(t!("page-as-document"), path("/resources/clusters", name))])
            .collect(),
        tabs: vec![
            (t!("page-overview"), &["there", "capacity"]),
            (t!("page-to-maintenance"), &["maintenance", "remove"]),
            (t!("kind-evidence"), &["evidence"]),
            (t!("page-facts"), &["facts"]),
        ],
        ..Head::default()
    };

    let mut sections = vec![
        section("facts", t!("page-facts"), about),
        section("capacity", t!("page-capacity"), vec![usage.all()]),
    ];
    sections.extend(former.is_none().then(|| drain::maintenance(ui, &cluster, is_mine)));
    sections.push(section("there", t!("page-runs-here"), here));
    sections.push(section(
        "evidence",
        t!("kind-evidence"),
        vec![Block::Table(evidence::evidence(ui, is_about)), rules::link(&subject)],
    ));
    sections.extend((count == 0 && is_mine).then(|| removal(name)));
    let lead = former
        .map(|standing| Block::alert(Tone::Info, t!("page-site-former", standing = standing)));
    Some(Page {
        title: t!("page-cluster", cluster = name),
        head,
        lead: lead.into_iter().collect(),
        sections,
        ..Page::default()
    })
}

fn runs(ui: &WebUi, cluster: &ClusterName) -> Table {
    let silences = sites::silences(ui);
    let row = |placement: &Arc<Placement>| {
        let copy = placement.copies.iter().find(|copy| copy.cluster == *cluster)?;
        let workload = placement.workload.to_string();
        let link = Cell::link(workload.as_str(), path("/workloads", &workload));
        Some(vec![
            link,
            placing::role(copy.role).into(),
            placing::state(copy, &silences).into(),
            local(copy.since).into(),
        ])
    };

    Table {
        caption: t!("page-runs-here"),
        head: vec![
            t!("column-workload"),
            t!("column-copy"),
            t!("column-state"),
            t!("column-since"),
        ],
        rows: ui.live.typed::<Placement>(Kind::Placement).iter().filter_map(row).collect(),
        empty: t!("page-none"),
    }
}

/// Stops or resumes the placement of new workloads on clusters.
pub async fn cordon(ui: &WebUi, clusters: Vec<ClusterName>, cordoned: bool) -> Result<(), Failure> {
    let (count, names) = (clusters.len(), listed(&clusters));
    let done = if cordoned {
        t!("page-maintenance-began", count = count, clusters = names)
    } else {
        t!("page-maintenance-ended", clusters = names)
    };
    ui.write_all(clusters.into_iter().map(|name| cluster::cordon(name, cordoned)).collect(), done)
        .await
}

pub fn of_site(ui: &WebUi, site: &str) -> Vec<ClusterName> {
    let all = ui.live.typed::<Cluster>(Kind::Cluster);
    all.iter()
        .filter(|cluster| cluster.site.as_str() == site)
        .map(|cluster| cluster.name.clone())
        .collect()
}

fn removal(name: &str) -> Section {
    let fields =
        vec![Field::Tick { name: "sure", label: t!("page-remove-cluster-means", cluster = name) }];
    let (action, button) = (path("/clusters", name) + "/remove", t!("page-remove-cluster"));
    let form = Form { action, fields, button, kind: FormKind::Destructive };
    section("remove", t!("page-remove-cluster"), vec![Block::Form(form)])
}

/// Returns the page with the form that registers a cluster at a site.
pub fn adding(ui: &WebUi, site: &str) -> Option<Page> {
    let site = ui.live.one_typed::<Site>(Kind::Site, site)?;
    Some(form(&site, &Input::default()))
}

/// Returns that page with the values of `input`, except for secret ones.
fn form(site: &Site, input: &Input) -> Page {
    let line = |name: &'static str, label: String, hint: String, required: bool| Field::Line {
        name,
        label,
        hint,
        value: input.get(name).to_owned(),
        required,
    };
    let mut fields = vec![
        line("name", t!("column-name"), t!("page-cluster-name-hint"), true),
        choice("zone", t!("column-zone"), Zone::ALL, Zone::Internal, input),
        choice(
            "schutzbedarf",
            t!("column-schutzbedarf"),
            Schutzbedarf::ALL,
            Schutzbedarf::Normal,
            input,
        ),
        choice(
            "confidentiality",
            t!("page-confidentiality"),
            Confidentiality::ALL,
            Confidentiality::Internal,
            input,
        ),
        choice("stage", t!("column-stage"), Stage::ALL, Stage::Production, input),
        Field::Several {
            name: "network",
            label: t!("page-networks"),
            options: options("network", Network::ALL),
            chosen: input.all("network").map(str::to_owned).collect(),
        },
    ];

    if site.facts.is_none() {
        fields.push(line("coordinates", t!("page-coordinates"), t!("page-coordinates-hint"), true));
        fields.push(choice(
            "operator",
            t!("page-operator"),
            Operator::ALL,
            Operator::Public,
            input,
        ));
        fields.push(Field::Tick { name: "fallback", label: t!("page-fallback") });
    }
    let folder = std::env::current_dir().unwrap_or_default().display().to_string();
    fields.extend([
        Field::Secret {
            name: "passphrase",
            label: t!("page-agent-passphrase"),
            hint: t!("page-agent-passphrase-hint"),
        },
        Field::Secret { name: "again", label: t!("page-again"), hint: String::new() },
        Field::File { name: "kubeconfig", label: t!("page-kubeconfig"), required: false },
        line("context", t!("page-kube-context"), t!("page-kube-context-hint"), false),
        line(
            "folder",
            t!("page-agent-folder"),
            t!("page-agent-folder-hint", folder = folder),
            false,
        ),
        line("agents", t!("page-agent-address"), t!("page-agent-address-hint"), false),
    ]);

    let (action, button) =
        (path("/sites", site.name.as_str()) + "/add-cluster", t!("page-add-cluster"));
    let form = Block::Form(Form { action, fields, button, ..Form::default() });
    let blocks = vec![Block::Text(t!("page-add-cluster-text")), form];
    let title = t!("page-add-cluster-at", site = site.name.to_string());
    Page {
        title,
        sections: vec![section("add", t!("page-add-cluster"), blocks)],
        ..Page::default()
    }
}

/// Registers a cluster as `verbund cluster add` does. If that fails, returns the form with the
/// error and the entered values.
pub async fn add(ui: &WebUi, site: &str, input: &Input) -> Result<Page, Failure> {
    let known = ui.live.one_typed::<Site>(Kind::Site, site);
    let known = known.ok_or_else(|| Failure::new(t!("agent-no-site", site = site)))?;
    match register(ui, &known, input).await {
        Ok(page) => Ok(page),
        Err(failure) => Ok(with_failure(form(&known, input), input, &failure)),
    }
}

async fn register(ui: &WebUi, site: &Site, input: &Input) -> Result<Page, Failure> {
    let name: ClusterName = input.parse("name")?;
    let place = match input.get("coordinates") {
        "" => None,
        text => Some(coordinates(text).map_err(Failure::usage)?),
    };
    let operator =
        if place.is_some() { chosen(input, "operator", Operator::ALL)? } else { Operator::Public };
    let networks: BTreeSet<&str> = input.all("network").collect();
    let folder =
        Some(input.get("folder")).filter(|text| !text.is_empty()).unwrap_or_else(|| name.as_str());
    let directory = std::path::absolute(folder)?;

    let description = Description {
        zone: Some(chosen(input, "zone", Zone::ALL)?),
        schutzbedarf: Some(chosen(input, "schutzbedarf", Schutzbedarf::ALL)?),
        confidentiality: Some(chosen(input, "confidentiality", Confidentiality::ALL)?),
        stage: Some(chosen(input, "stage", Stage::ALL)?),
        networks: Some(
            Network::ALL.iter().copied().filter(|one| networks.contains(one.as_str())).collect(),
        ),
        ..Description::default()
    };
    // Operator and fallback count only together with coordinates.
    let facts = |coordinates| Facts {
        coordinates: Some(coordinates),
        country: None,
        operator: Some(operator),
        fallback: Some(input.has("fallback")),
    };
    let new = New {
        name: name.clone(),
        site: Some(site.name.clone()),
        folder: Some(directory.clone()),
        agents: input
            .get("agents")
            .split([',', ' '])
            .filter(|one| !one.is_empty())
            .map(str::to_owned)
            .collect(),
        facts: place.map(facts).unwrap_or_default(),
        description,
    };

    if input.whole("passphrase") != input.whole("again") {
        return Err(Failure::usage(t!("page-passphrases-differ")));
    }
    let passphrase = Passphrase::new(input.whole("passphrase"))?;
    passphrase.check_new()?;
    let kubeconfig = keep_kubeconfig(&directory, input)
        .await
        .map_err(|failure| input.blame("kubeconfig", failure))?;

    let mut told = Vec::new();
    let added = cluster::register(&ui.client, new, |_| Ok(passphrase), &mut |text| {
        told.push(text.to_owned())
    })
    .await?;
    let agents = added.agent.map(|agent| agent.agents).unwrap_or_default();
    let folder = directory.display();
    let run = match &kubeconfig {
        Some(path) => {
            format!("verbund cluster agent --data-dir {folder} --kubeconfig {}", path.display())
        }
        None => format!("verbund cluster agent --data-dir {folder}"),
    };
    let context =
        Some(input.get("context")).filter(|text| !text.is_empty() && kubeconfig.is_some());
    let run =
        context.map_or_else(|| run.clone(), |context| format!("{run} --kube-context {context}"));

    let mut blocks: Vec<Block> = told.into_iter().map(Block::Text).collect();
    blocks.push(Block::Text(t!("agent-calls", addresses = agents.join(", "))));
    blocks.push(Block::Text(t!("page-agent-run")));
    blocks.push(Block::Code(run));
    blocks.push(Block::Text(t!("page-agent-in-cluster", folder = folder.to_string())));
    let link = Cell::link(
        t!("page-cluster", cluster = name.to_string()),
        path("/clusters", name.as_str()),
    );
    blocks.push(Block::Links(vec![link]));
    let title = t!("page-cluster-added", cluster = name.to_string());
    let lead = vec![Block::alert(Tone::Good, title.clone())];
    Ok(Page {
        title,
        lead,
        sections: vec![section("next", t!("page-next"), blocks)],
        ..Page::default()
    })
}

/// Saves a kubeconfig beside the agent's key. Fails if agents do not accept it. It is kept nowhere
/// else, and nothing is sent to the API server that it names.
async fn keep_kubeconfig(folder: &Path, input: &Input) -> Result<Option<PathBuf>, Failure> {
    let text = input.get("kubeconfig");
    if text.is_empty() {
        return Ok(None);
    }
    let looked_at = tempfile::NamedTempFile::new()?;
    std::fs::write(looked_at.path(), text)?;
    let context = Some(input.get("context").to_owned()).filter(|name| !name.is_empty());
    let way =
        Connection { kubeconfig: Some(looked_at.path().to_owned()), context, token_file: None };
    if let Err(error) = verbund_agent_kube::connect(&way).await {
        // The path of the temporary file would not help the user.
        let reason = error.to_string().replace(&looked_at.path().display().to_string(), KUBECONFIG);
        return Err(Failure::usage(reason).remedy(t!("page-kubeconfig-remedy")));
    }
    let path = folder.join(KUBECONFIG);
    files::replace(&path, text.as_bytes())?;
    Ok(Some(path))
}

/// Removes a cluster.
pub async fn remove(ui: &WebUi, name: &str, form: &Input) -> Result<String, Failure> {
    form.sure()?;
    ui.write_if(cluster::remove(name.parse()?)).await?;
    Ok("/sites".to_owned())
}
