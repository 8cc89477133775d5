//! The page of all rules: one matrix of clusters, sites and rules, and the remedy of each rule that
//! is not kept.

use verbund_api::ProblemKind;
use verbund_client::failure::Failure;
use verbund_client::now;
use verbund_model::resource::{Cluster, EvidenceSubject, Site};
use verbund_model::view::Kind;
use verbund_operations::rules::{self, Attested, Found, mistake};
use verbund_rules::{Report, Rule, RuleOutcome, RuleResult, SITE};
use verbund_texts::{local, t};
use verbund_view::rules as view;

use super::{marked, path_of, rule_link, site_of};
use crate::WebUi;
use crate::html::{Block, Cell, Head, Matrix, MatrixRow, Page, Section, Table, Tone};
use crate::parts::me::Me;
use crate::parts::section;

/// With more rules, those that all keep get no column. With more rows, those without a problem are
/// folded away.
const FEW: usize = 12;

type Answer = (EvidenceSubject, Result<Found, Failure>);

/// Shows the results of all clusters and sites that the user may see.
pub async fn all(ui: &WebUi) -> Result<Page, Failure> {
    let mut page = Page { title: t!("page-rules"), still: true, ..Page::default() };
    let in_force = rules::in_force(&ui.live).await?;
    if in_force.is_empty() {
        page.lead = vec![
            Block::Text(t!("page-rules-none")),
            Block::Links(vec![Cell::link(t!("page-apply"), "/apply")]),
        ];
        return Ok(page);
    }

    let answers = answers(ui).await;
    let mut columns = in_force.rules;
    columns.sort_by_cached_key(|rule| {
        let worst = results(&answers, rule).map(|(_, result)| result.urgency()).min();
        (rule.applies_to == SITE, worst.is_none(), worst)
    });
    let is_kept =
        |rule: &Rule| results(&answers, rule).all(|(_, one)| one.outcome == RuleOutcome::Kept);
    let is_many = columns.len() > FEW;
    let (kept, columns): (Vec<Rule>, Vec<Rule>) =
        columns.into_iter().partition(|rule| is_many && is_kept(rule));

    let attested = rules::attested(&ui.live).await?;
    let row = |answer: &Answer| row(answer, &columns, attested.get(&answer.0));
    let (first, rest): (Vec<&Answer>, Vec<&Answer>) =
        answers.iter().partition(|answer| answers.len() <= FEW || needs_attention(answer));
    let matrix = |caption: String, answers: Vec<&Answer>| {
        let column = |rule: &Rule| (rule_link(rule), view::level(rule, now()));
        Block::Matrix(Matrix {
            caption,
            corner: t!("page-rules-subject"),
            columns: columns.iter().map(column).collect(),
            rows: answers.into_iter().map(row).collect(),
        })
    };

    let mut blocks = match first.is_empty() {
        true => vec![Block::Text(t!("page-rules-no-findings"))],
        false if columns.len() > Matrix::ROOMY => {
            vec![matrix(t!("page-rules-results"), first), legend()]
        }
        false => vec![matrix(t!("page-rules-results"), first)],
    };
    if !rest.is_empty() {
        let title = t!("page-rules-other-subjects", count = rest.len());
        blocks.push(Block::Details(title.clone(), vec![matrix(title, rest)]));
    }
    if !kept.is_empty() {
        let title = t!("page-rules-other-rules", count = kept.len());
        blocks
            .push(Block::Details(title, vec![Block::Links(kept.iter().map(rule_link).collect())]));
    }

    page.head = Head { text: t!("page-rules-text"), ..Head::default() };
    page.lead.extend(in_force.unusable.iter().map(|(policy, found)| {
        let text = t!("rules-unusable", policy = policy.as_str(), reason = mistake(found));
        Block::alert(Tone::Bad, text)
    }));
    page.sections.push(section("results", t!("page-rules-results"), blocks));
    page.sections.extend(remedies(&answers, &columns));
    Ok(page)
}

/// Returns the latest reports: first those with problems, and of these first the user's own.
async fn answers(ui: &WebUi) -> Vec<Answer> {
    let (clusters, sites) =
        (ui.live.typed::<Cluster>(Kind::Cluster), ui.live.typed::<Site>(Kind::Site));
    let clusters = clusters.iter().map(|cluster| EvidenceSubject::Cluster(cluster.name.clone()));
    let subjects =
        clusters.chain(sites.iter().map(|site| EvidenceSubject::Site(site.name.clone())));
    let subjects = subjects.filter(|one| site_of(ui, one).is_some()).collect();

    let mut answers = rules::latest(&ui.client, subjects).await;
    let me = Me::of(ui);
    answers.sort_by_cached_key(|answer @ (subject, found): &Answer| {
        let is_own = site_of(ui, subject).is_some_and(|site| me.operates(&site));
        let binds = found.as_ref().is_ok_and(|found| found.report.obstacles() > 0);
        (!needs_attention(answer), !is_own, !binds, is_of_others(answer))
    });
    answers
}

fn is_of_others((_, found): &Answer) -> bool {
    found.as_ref().is_err_and(|failure| failure.kind() == Some(ProblemKind::NotAuthorised))
}

fn needs_attention(answer: &Answer) -> bool {
    match &answer.1 {
        Ok(found) => found.report.results.iter().any(RuleResult::is_open),
        Err(_) => !is_of_others(answer),
    }
}

fn result_of<'a>(report: &'a Report, rule: &Rule) -> Option<&'a RuleResult> {
    report.results.iter().find(|result| result.rule.id == rule.id)
}

/// Returns the results of one rule in all reports.
fn results<'a>(
    answers: &'a [Answer],
    rule: &'a Rule,
) -> impl Iterator<Item = (&'a EvidenceSubject, &'a RuleResult)> {
    answers.iter().filter_map(move |(subject, found)| {
        Some((subject, result_of(&found.as_ref().ok()?.report, rule)?))
    })
}

fn row(answer: &Answer, columns: &[Rule], attested: Option<&Attested>) -> MatrixRow {
    let (subject, found) = answer;
    let cell = |result: &RuleResult| match result.outcome {
        RuleOutcome::Kept => marked(view::outcome(result)),
        _ => marked(view::outcome(result)).to(path_of(subject)),
    };
    let cells = match found {
        Ok(found) if found.report.results.is_empty() || columns.is_empty() => {
            Err(view::verdict(found).1)
        }
        Ok(found) => {
            Ok(columns.iter().map(|rule| result_of(&found.report, rule).map(cell)).collect())
        }
        Err(_) if is_of_others(answer) => Err(t!("page-rules-of-others")),
        Err(failure) => Err(failure.problem().to_owned()),
    };

    let note = match attested.filter(|one| one.is_valid()) {
        Some(one) => t!("page-rules-attested", until = local(one.valid_until)),
        None => t!("page-rules-not-attested"),
    };
    let href = (!is_of_others(answer)).then(|| path_of(subject));
    MatrixRow { name: Cell { href, ..view::title(subject).into() }, note, cells }
}

fn legend() -> Block {
    Block::Links(vec![
        Cell::marked(Tone::Bad, t!("page-rules-legend-binding")),
        Cell::marked(Tone::Warning, t!("page-rules-legend-other")),
        Cell::marked(Tone::Info, t!("rules-excepted")),
    ])
}

/// Says once for each rule that is not kept how to repair it.
fn remedies(answers: &[Answer], columns: &[Rule]) -> Option<Section> {
    let fact = |rule: &Rule| {
        let open: Vec<_> = results(answers, rule).filter(|(_, one)| one.is_open()).collect();
        let mut sentences: Vec<String> = Vec::new();
        for (subject, result) in &open {
            let name = if open.len() == 1 { subject.name() } else { "NAME" };
            let mut advice = view::advice_for(result, name);
            if result.outcome == RuleOutcome::NotMeasurable {
                advice.insert(0, view::finding(result, 0));
            }
            advice.retain(|sentence| !sentences.contains(sentence));
            sentences.extend(advice);
        }
        (!open.is_empty()).then(|| vec![rule_link(rule), sentences.join("\n").into()])
    };

    let (title, rows): (_, Vec<_>) =
        (t!("page-rules-first"), columns.iter().filter_map(fact).collect());
    let head = vec![t!("column-rule"), t!("rules-remedy")];
    let table = Table { caption: title.clone(), head, rows, ..Table::default() };
    (!table.rows.is_empty()).then(|| section("remedies", title, vec![Block::Table(table)]))
}
