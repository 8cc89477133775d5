//! `verbund status`: answers on one screen whether everything is all right. Shows the source and
//! the age of each value.

pub mod capacity;
pub mod ui;

use clap::Args;
use serde::Serialize;
use verbund_api::share::Share;
use verbund_api::{Status, size};
use verbund_client::Client;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_operations::documents::duration::Span;
use verbund_operations::status::{
    Elsewhere, SILENT_MS, StatusIssue, Survey, Waiting, Waits, is_excluded, notice,
    own_site_excluded, role, to_prove, to_sign, verdict, with_own,
};
use verbund_operations::workloads::kept::Stored;
use verbund_texts::{age, local, t};
use verbund_view::kinds::standing;
use verbund_view::{Cell, Paint, Table, Tone, kept};

use crate::app::App;
use crate::output::{Format, print};

/// Maximum number of pending decisions of a kind. The others are only counted.
const SHOWN: usize = 5;

/// `status`
#[derive(Args, Clone)]
pub struct StatusArgs {
    #[arg(short = 'w', long)]
    pub watch: bool,
    #[arg(long, value_name = "TIME", default_value = "2s")]
    pub every: Span,
}

pub async fn run(app: &App, args: StatusArgs) -> Result<Exit, Failure> {
    let client = app.client()?;
    if !args.watch {
        return show(app, &client, &read(&client).await?).await;
    }
    loop {
        let statuses = read(&client).await?;
        if app.output.format() == Format::Table && app.output.paint() != Paint::new(false) {
            // ECMA-48: move to the top, and clear the screen.
            print("\u{1b}[H\u{1b}[2J")?;
        }
        let exit = show(app, &client, &statuses).await?;
        tokio::select! {
            () = tokio::time::sleep(args.every.0) => {}
            _ = tokio::signal::ctrl_c() => return Ok(exit),
        }
    }
}

/// Reads the statuses of all sites. If none answers and the context's site is excluded, that is an
/// alarm.
async fn read(client: &Client) -> Result<(Status, Vec<Status>), Failure> {
    client.statuses().await.map_err(|failure| match own_site_excluded(client) {
        Some(alarm) if failure.kind().is_none() => {
            Failure::new(alarm.text).exit_with(Exit::CheckFailed)
        }
        Some(alarm) => failure.remedy(alarm.text).exit_with(Exit::CheckFailed),
        None => failure,
    })
}

async fn show(
    app: &App,
    client: &Client,
    (status, others): &(Status, Vec<Status>),
) -> Result<Exit, Failure> {
    let Survey { ref status, elsewhere, issues, waiting, stored } =
        Survey::read(client, client.formats(), status, others).await;
    let mut issues = with_own(client, status, issues);
    issues.splice(0..0, to_sign(&waiting).into_iter().chain(to_prove(status, client.known_key())));

    let share = client.share().map(Share::as_str);
    let unread = issues.iter().filter(|issue| issue.is_unread).map(|issue| &*issue.text).collect();
    app.output.value(&Everywhere { status, share, elsewhere, unread, stored: &stored }, || {
        screen((status, client.share()), &issues, &waiting, &stored, app.output.paint())
    })?;
    Ok(verdict(&issues))
}

/// The status of the node that answers, and the alarms of others.
#[derive(Serialize)]
struct Everywhere<'a> {
    #[serde(flatten)]
    status: &'a Status,
    /// Missing in an open federation.
    #[serde(skip_serializing_if = "Option::is_none")]
    share: Option<&'static str>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    elsewhere: Vec<Elsewhere>,
    /// The failed reads.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    unread: Vec<&'a str>,
    #[serde(flatten)]
    stored: &'a Stored,
}

fn screen(
    (status, share): (&Status, Option<Share>),
    issues: &[StatusIssue],
    waiting: &Waiting,
    stored: &Stored,
    paint: Paint,
) -> String {
    let (tone, word) = match verdict(issues) {
        Exit::Ok => (Tone::Good, t!("status-good")),
        Exit::Warnings => (Tone::Warning, t!("status-warnings")),
        _ => (Tone::Bad, t!("status-bad")),
    };
    let mut text = paint.paint(tone, &word) + "\n";

    for issue in issues {
        let mark = if issue.is_error() {
            paint.paint(Tone::Bad, "✗")
        } else {
            paint.paint(Tone::Warning, "!")
        };
        text += &format!("  {mark} {}\n", issue.text);
    }
    let local_claims = stored.local_claims.iter().take(SHOWN).map(|one| one.text());
    let more = stored.local_claims.len().saturating_sub(SHOWN);
    let more = (more > 0).then(|| t!("data-local-more", count = more));
    for note in
        status.notes.iter().map(notice).chain(local_claims).chain(more).chain(stored.plain_note())
    {
        text += &format!("  {} {note}\n", paint.paint(Tone::Faint, "·"));
    }

    let mut exclusions = Table::plain();
    waiting.exclusions.iter().for_each(|one| exclusions.row(vec![one.line()]));
    for (title, table) in [
        (t!("checklist-status"), exclusions),
        (t!("status-waiting"), waits(waiting)),
        (t!("status-waiting-orders"), orders(waiting)),
    ] {
        let rows = table.render();
        if !rows.is_empty() {
            text += &format!("\n{}\n{rows}", paint.paint(Tone::Strong, &title));
        }
    }

    text += &kept_data(stored, status.now, paint);
    text += "\n";
    text += &facts(status, share).render();
    text += "\n";
    text += &nodes(status).painted(paint);

    let node = status.node.map_or_else(|| "-".to_owned(), |node| node.to_string());
    let said =
        t!("status-source", site = status.site.to_string(), node = node, time = local(status.now));
    text + "\n" + &paint.paint(Tone::Faint, &said) + "\n"
}

/// Lists the oldest kept data, in a paragraph of its own. Empty if there is none.
fn kept_data(stored: &Stored, now: u64, paint: Paint) -> String {
    let Some(advice) = kept::advice(&stored.kept_data) else { return String::new() };
    let (shown, rest) = stored.kept_data.split_at(stored.kept_data.len().min(SHOWN));

    let title = paint.paint(Tone::Strong, &t!("data-kept-title"));
    let mut text = format!("\n{title}\n{}", kept::table(shown, now).render());
    if !rest.is_empty() {
        text += &format!("{}\n", t!("data-kept-more", count = rest.len()));
    }
    format!("{text}{advice}\n")
}

/// Returns a row for everything that waits for a decision, with the command for it.
fn waits(waiting: &Waiting) -> Table {
    let mut table = Table::plain();
    let mut some = |label: fn() -> String, all: &[Waits], more: fn(usize) -> String| {
        all.iter().take(SHOWN).for_each(|one| table.row(vec![label(), one.line()]));
        if all.len() > SHOWN {
            table.row(vec![label(), more(all.len() - SHOWN)]);
        }
    };

    some(
        || t!("status-admission"),
        &waiting.sites,
        |count| t!("status-admissions-more", count = count),
    );
    some(
        || t!("status-proposal"),
        &waiting.proposals,
        |count| t!("status-proposals-more", count = count),
    );
    some(
        || t!("status-exception"),
        &waiting.exceptions,
        |count| t!("status-exceptions-more", count = count),
    );
    some(
        || t!("status-evidence"),
        &waiting.evidence,
        |count| t!("status-evidence-more", count = count),
    );
    some(|| t!("status-task"), &waiting.tasks, |count| t!("status-tasks-more", count = count));
    waiting.upgrade.iter().for_each(|text| table.row(vec![t!("status-upgrade"), text.clone()]));
    table
}

fn orders(waiting: &Waiting) -> Table {
    let mut table = Table::plain();
    let all = waiting.orders.iter().map(|(_, one)| one).chain(&waiting.order_key);
    all.for_each(|one| table.row(vec![t!("kind-orders"), one.line()]));
    table
}

fn facts(status: &Status, share: Option<Share>) -> Table {
    let mut table = Table::plain();
    let federation = &status.federation;
    table.row(vec![
        t!("status-federation"),
        format!("{} ({})", federation.name, federation.id.0.short()),
    ]);
    let access = match share {
        None => t!("access-open"),
        Some(Share::All) => t!("access-all"),
        Some(Share::Organisation) => t!("access-organisation"),
        Some(Share::Lent) => t!("access-lent"),
        Some(Share::Itself) => t!("access-itself"),
    };
    // A node without a state does not know the policy.
    if status.applied > 0 && !is_excluded(status) {
        table.row(vec![t!("status-access"), access]);
    }

    let quorum = &status.quorum;
    let (reachable, voters, spare) = (quorum.reachable, quorum.voters, quorum.spare);
    let value = if reachable < quorum.needed {
        t!("status-quorum-lost", reachable = reachable, voters = voters, needed = quorum.needed)
    } else {
        t!("status-quorum-value", reachable = reachable, voters = voters, spare = spare)
    };
    table.row(vec![t!("status-quorum"), value]);

    let (have, need) = verbund_operations::status::site_quorum(status, |_| true);
    table.row(vec![
        t!("status-site-quorum"),
        t!("status-site-quorum-value", have = have, need = need),
    ]);

    let of_term = |leader: verbund_model::NodeId| {
        t!("status-leader-value", node = leader.to_string(), term = status.term)
    };
    table
        .row(vec![t!("status-leader"), status.leader.map_or_else(|| t!("status-nobody"), of_term)]);
    let applied = match status.age_ms {
        Some(ms) => t!("status-applied-value", index = status.applied, age = age(ms)),
        None => t!("status-applied-unknown", index = status.applied),
    };
    table.row(vec![t!("status-applied"), applied]);

    let checkpoint = status.checkpoint.map_or_else(|| "-".to_owned(), |index| index.to_string());
    table.row(vec![t!("status-checkpoint"), checkpoint]);
    let certificate = status.certificate_not_after.map_or_else(|| "-".to_owned(), local);
    table.row(vec![t!("status-tls"), certificate]);
    let disk = &status.disk;
    table.row(vec![t!("status-disk-free"), format!("{} / {}", size(disk.free), size(disk.total))]);
    table.row(vec![t!("status-version"), status.version.clone()]);
    table
}

fn nodes(status: &Status) -> Table {
    let mut table = Table::new(vec![
        t!("column-site"),
        t!("column-land"),
        t!("column-organisation"),
        t!("column-node"),
        t!("column-part"),
        t!("column-matched"),
        t!("column-seen"),
    ]);

    for site in &status.sites {
        if site.nodes.is_empty() {
            let none = || "-".to_owned();
            let part = if site.standing.is_member() {
                none()
            } else {
                standing(&serde_json::json!(site.standing))
            };
            let (name, land, organisation) =
                (site.site.to_string(), site.land.to_string(), site.organisation.to_string());
            table.row(vec![name, land, organisation, none(), part, none(), none()]);
        }

        for node in &site.nodes {
            let own = Some(node.node) == status.node;
            let seen = match node.last_seen_ms {
                _ if own => Cell::marked(Tone::Good, t!("status-here")),
                Some(ms) if ms <= SILENT_MS || node.connected => Cell::marked(Tone::Good, age(ms)),
                Some(ms) => Cell::marked(Tone::Bad, age(ms)),
                None => Cell::marked(Tone::Bad, t!("status-never")),
            };
            table.row(vec![
                site.site.to_string().into(),
                site.land.to_string().into(),
                site.organisation.to_string().into(),
                node.node.to_string().into(),
                role(node.role).into(),
                node.matched.map_or_else(|| "-".to_owned(), |index| index.to_string()).into(),
                seen,
            ]);
        }
    }
    table
}

#[cfg(test)]
mod tests {
    use verbund_api::status::Notice;
    use verbund_operations::status::{example as status, issues};
    use verbund_texts::Lang;

    use super::*;

    fn judged(status: &Status) -> Exit {
        verdict(&issues(status))
    }

    #[test]
    fn healthy_status_lists_pending_decisions() {
        let status = status();
        assert_eq!(judged(&status), Exit::Ok);

        let waits = |name: &str| Waits {
            text: name.to_owned(),
            command: "x".to_owned(),
            ..Waits::default()
        };
        let proposals = (0..7).map(|number| waits(&format!("proposal {number}"))).collect();
        let (sites, exceptions) = (vec![waits("ost")], vec![waits("near")]);
        let waiting = Waiting { sites, proposals, exceptions, ..Waiting::default() };

        let text = screen((&status, None), &[], &waiting, &Stored::default(), Paint::new(false));
        let lines: Vec<&str> = text.lines().collect();
        assert_eq!(lines[0], "Everything is all right.");

        assert!(
            text.contains("dvc (abababababab)") && text.contains("512 GiB / 1024 GiB"),
            "{text}"
        );
        assert!(
            lines
                .iter()
                .any(|line| line.starts_with(&t!("status-admission")) && line.ends_with("ost: x")),
            "{text}"
        );
        assert!(
            text.contains("proposal 4")
                && text.contains(&t!("status-proposals-more", count = 2_usize)),
            "{text}"
        );
        assert!(
            lines
                .iter()
                .any(|line| line.starts_with(&t!("status-exception")) && line.ends_with("near: x")),
            "{text}"
        );
        assert!(lines.iter().any(|line| line.starts_with("sued  DE-BY  akdb")), "{text}");
    }

    #[test]
    fn german_quorum_text_has_correct_plurals() {
        let said = |spare: u32| {
            let numbers =
                [("reachable", 3_u32.into()), ("voters", 3_u32.into()), ("spare", spare.into())];
            verbund_texts::text_in(Lang::De, "status-quorum-value", &numbers)
        };
        assert!(
            said(0).ends_with("keiner darf ausfallen") && said(1).ends_with("einer darf ausfallen")
        );
        assert!(said(2).ends_with("2 dürfen ausfallen"), "{}", said(2));
    }

    #[test]
    fn notes_are_shown_without_a_warning() {
        let mut status = status();
        let message = verbund_texts::Localised::new("vier Organisationen", "four organisations");
        status.notes.push(Notice {
            name: "even-organisations".to_owned(),
            since: 1,
            subject: None,
            message,
        });
        assert_eq!(judged(&status), Exit::Ok);
        let text = screen(
            (&status, None),
            &[],
            &Waiting::default(),
            &Stored::default(),
            Paint::new(false),
        );
        assert!(text.lines().nth(1).unwrap().contains("four organisations"), "{text}");
    }

    #[test]
    fn lost_quorum_is_reported_once_with_missing_nodes() {
        let mut status = status();
        (status.quorum.held, status.quorum.reachable, status.quorum.spare, status.leader) =
            (false, 1, 0, None);
        (status.sites[1].nodes[0].connected, status.sites[1].nodes[0].last_seen_ms) =
            (false, Some(60_000));
        let words = verbund_texts::Localised::new("Kein Leader", "no leader");
        status.warnings.push(Notice {
            name: "no-leader".to_owned(),
            since: 1,
            subject: None,
            message: words,
        });

        let told = issues(&status);
        assert_eq!(told.len(), 2, "{told:?}");
        assert!(
            told[0].is_error() && told[0].text.contains("1 ") && told[1].text.contains("0.2"),
            "{told:?}"
        );
        assert!(
            !told[1].text.contains("node replace"),
            "no node can be replaced without a quorum: {told:?}"
        );

        let text = screen(
            (&status, None),
            &told,
            &Waiting::default(),
            &Stored::default(),
            Paint::new(false),
        );
        assert!(
            text.contains(&t!(
                "status-quorum-lost",
                reachable = 1_u32,
                voters = 3_u32,
                needed = 2_u32
            )),
            "{text}"
        );

        // If enough voters can be reached, the missing leader is reported instead.
        status.quorum.reachable = 3;
        let told = issues(&status);
        assert!(told.len() == 2 && told[0].text == t!("status-no-leader"), "{told:?}");
        assert!(told[1].text.contains("node replace 0.2"), "{told:?}");
    }

    #[test]
    fn removed_nodes_get_advice_to_return() {
        let mut status = status();
        status.sites[1].nodes.clear();
        assert_eq!(judged(&status), Exit::Warnings);

        let told = issues(&status);
        assert!(
            told.iter().any(|f| f.text.contains("sued") && f.text.contains("verbund node add")),
            "{told:?}"
        );

        // If the site has returned under another name, excluding the old one ends the warning.
        assert!(told.iter().any(|f| f.text.contains("verbund exclude site sued")), "{told:?}");
        let mut excluded = status.clone();
        excluded.sites[1].standing = verbund_model::resource::Standing::Excluded;
        assert_eq!(judged(&excluded), Exit::Ok);
        let text = screen(
            (&excluded, None),
            &[],
            &Waiting::default(),
            &Stored::default(),
            Paint::new(false),
        );
        let row = text.lines().find(|line| line.starts_with("sued ")).unwrap();
        assert!(row.contains(&t!("standing-excluded")), "{text}");

        // The node that answers is the removed one.
        status.node = Some(verbund_model::NodeId::mint(0, 9));
        status.sites[0].nodes[0].last_seen_ms = Some(1);
        assert_eq!(judged(&status), Exit::CheckFailed);
        let told = issues(&status);
        assert!(
            told.iter().any(|f| f.is_error() && f.text.contains("verbund node add")),
            "{told:?}"
        );
    }
}
