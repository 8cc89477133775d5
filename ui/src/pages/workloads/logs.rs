//! The latest output of a workload's containers, and the events in its clusters.

use std::collections::BTreeSet;

use verbund_agent_core::{ClusterEvent, LogLine, LogQuery, Question};
use verbund_api::wire::Answers;
use verbund_client::Client;
use verbund_client::failure::Failure;
use verbund_model::{ClusterName, WorkloadName};
use verbund_operations::workloads::{logs, query};
use verbund_texts::{naive, t};
use verbund_view::{clean_line, events};

use crate::WebUi;
use crate::html::{Block, Cell, Field, Form, FormKind, Head, Page, Tone};
use crate::pages::{Done, gone};
use crate::parts::shop::Shop;
use crate::parts::{failed, listing, path, search, section};
use crate::server::input::Input;

/// The number of lines for each container.
const LINES: u32 = 200;
/// The names of the filters.
const FILTERS: [&str; 5] = ["q", "cluster", "container", "pod", "previous"];

/// Returns the address of a pod's logs. `previous` chooses those from before its last restart.
pub fn of_pod(workload: &str, cluster: &str, pod: &str, previous: bool) -> String {
    let mut query = form_urlencoded::Serializer::new(String::new());
    query.extend_pairs([("cluster", cluster), ("pod", pod)]);
    query.extend_pairs(previous.then_some(("previous", "yes")));
    format!("{}/output?{}", path("/workloads", workload), query.finish())
}

/// Returns the cluster of the chosen pod. No other is asked then, so none can delay the page.
fn only_cluster(input: &Input) -> Option<ClusterName> {
    input.get("cluster").parse().ok().filter(|_| !input.get("pod").is_empty())
}

pub async fn page(ui: &WebUi, name: &str, input: &Input) -> Result<Option<Page>, Failure> {
    let Some(workload) = Shop::of(ui).workload(name).map(|one| one.name.clone()) else {
        return Ok(None);
    };
    let (client, here) = (ui.writer().await?, path("/workloads", name) + "/output");
    let (events, cluster) = (Question::Events(workload.clone()), only_cluster(input));
    let (wrote, noted) = tokio::join!(
        ask(&client, &workload, input),
        query::ask::<ClusterEvent>(&client, &events, cluster.as_ref())
    );

    let (pod, previous) = (input.get("pod"), input.has("previous"));
    let other_run = |text| Cell::link(text, of_pod(name, input.get("cluster"), pod, !previous));
    let all_pods = Cell::link(t!("page-output-show-all"), here.as_str());
    let (heading, more) = match (pod, previous) {
        ("", _) => (t!("page-output"), Vec::new()),
        (_, false) => (
            t!("page-output-of-pod", pod = pod),
            vec![other_run(t!("page-output-show-before")), all_pods],
        ),
        (_, true) => (
            t!("page-output-before", pod = pod),
            vec![other_run(t!("page-output-show-current")), all_pods],
        ),
    };

    let sections = vec![
        section(
            "wrote",
            heading,
            or_why(wrote.as_ref().map(|answers| written(answers, input, &here))),
        ),
        section("noted", t!("page-events"), or_why(noted.as_ref().map(happened))),
    ];

    let (follows, filters) = (input.has("follow"), FILTERS.map(|name| (name, input.get(name))));
    let mut other = form_urlencoded::Serializer::new(String::new());
    let other = other
        .extend_pairs(filters)
        .append_pair("follow", if follows { "no" } else { "yes" })
        .finish();
    let other = Cell::link(
        if follows { t!("page-follow-stop") } else { t!("page-follow") },
        format!("{here}?{other}"),
    );

    let (title, head) = (
        t!("page-output-of", workload = name),
        Head { action: Some(other), more, ..Head::default() },
    );
    // Each update asks the agents again, so there are none unless the user follows.
    Ok(Some(Page { title, head, sections, still: !follows, polls: follows, ..Page::default() }))
}

/// Returns the lines that pass the filters, as a file.
pub async fn file(ui: &WebUi, name: &str, input: &Input) -> Result<Done, Failure> {
    let workload = &Shop::of(ui).workload(name).ok_or_else(gone)?.name;
    let content = text(&ask(&ui.writer().await?, workload, input).await?, input).into_bytes();
    Ok(Done::File { name: format!("{workload}.log"), content })
}

async fn ask(
    client: &Client,
    workload: &WorkloadName,
    input: &Input,
) -> Result<Answers<LogLine>, Failure> {
    let query = LogQuery {
        workload: workload.clone(),
        pod: Some(input.get("pod").to_owned()).filter(|pod| !pod.is_empty()),
        container: None,
        tail: LINES,
        since: None,
        previous: input.has("previous"),
    };
    query::ask(client, &Question::Logs(query), only_cluster(input).as_ref()).await
}

/// Returns the lines that pass the filters, each with its time and source.
fn text(answers: &Answers<LogLine>, input: &Input) -> String {
    let wanted = input.get("q").to_lowercase();
    let passes = |name: &str, value: &str| ["", value].contains(&input.get(name));
    let mut text = String::new();
    for (cluster, LogLine { pod, container, time, text: line }) in logs::lines(answers) {
        if passes("cluster", cluster.as_str())
            && passes("container", container)
            && line.to_lowercase().contains(&wanted)
        {
            let time = time.map_or_else(|| "-".to_owned(), naive);
            text += &(clean_line(&format!("{time} {cluster} {pod}/{container}: {line}")) + "\n");
        }
    }
    text
}

fn written(answers: &Answers<LogLine>, input: &Input, here: &str) -> Vec<Block> {
    let lines = logs::lines(answers);
    let choice = |name, label, all: BTreeSet<&str>| {
        let all = all.into_iter().map(|one| (one.to_owned(), one.to_owned()));
        let options = [(String::new(), t!("page-any"))].into_iter().chain(all).collect();
        Field::Choice { name, label, options, value: input.get(name).to_owned() }
    };

    let hidden = |name: &'static str| Field::Hidden(name, input.get(name).to_owned());
    let clusters = lines.iter().map(|(cluster, _)| cluster.as_str()).collect();
    let mut fields = vec![
        search::field(input),
        match only_cluster(input) {
            Some(_) => hidden("cluster"),
            None => choice("cluster", t!("column-cluster"), clusters),
        },
        choice(
            "container",
            "Container".to_owned(),
            lines.iter().map(|(_, line)| line.container.as_str()).collect(),
        ),
    ];
    fields.extend(["pod", "previous", "follow"].map(hidden));
    let filters =
        Form { action: here.to_owned(), kind: FormKind::Search, fields, button: t!("page-find") };
    let fields = FILTERS.map(hidden).into();
    let save =
        Form { action: here.to_owned(), fields, button: t!("page-save-file"), ..Form::default() };

    let shown = match text(answers, input) {
        _ if lines.is_empty() => vec![Block::Text(t!("page-no-output"))],
        text if text.is_empty() => {
            vec![Block::Form(filters), Block::Text(t!("page-nothing-found"))]
        }
        text => vec![Block::Form(filters), Block::Code(text), Block::Form(save)],
    };
    silent(answers).into_iter().chain(shown).collect()
}

fn happened(answers: &Answers<ClusterEvent>) -> Vec<Block> {
    let shown = match events::table(answers) {
        Some(table) => Block::Table(listing(t!("page-events"), table)),
        None => Block::Text(t!("events-none")),
    };
    silent(answers).into_iter().chain([shown]).collect()
}

/// Shows the error instead of a section. The user may be allowed to see only one of the two.
fn or_why(blocks: Result<Vec<Block>, &Failure>) -> Vec<Block> {
    blocks.unwrap_or_else(failed)
}

/// Lists the copies that did not answer, with the reasons.
fn silent<T>(answers: &Answers<T>) -> Option<Block> {
    let lines: Vec<Cell> =
        answers.copies.iter().filter_map(query::failed).map(Cell::from).collect();
    (!lines.is_empty()).then(|| Block::Alert {
        tone: Tone::Warning,
        title: t!("page-not-everybody"),
        lines,
    })
}
