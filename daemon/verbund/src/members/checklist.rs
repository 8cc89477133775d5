//! `verbund describe exclusion`: shows what is left to do after an exclusion, and by whom.

use clap::Args;
use serde_json::{Value, json};
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::{Client, say};
use verbund_model::OrgName;
use verbund_model::view::Kind;
use verbund_operations::members::checklist::{Checklist, Item, Reader};
use verbund_operations::members::directive::report::held;
use verbund_operations::resource::none;
use verbund_texts::{both, t};
use verbund_view::checklist::{hint, screen, title};

use crate::app::App;

/// `describe exclusion`
#[derive(Args)]
pub struct DescribeExclusion {
    #[arg(value_name = "NUMBER")]
    pub number: Option<u64>,
    #[arg(long = "org", value_name = "ORG")]
    pub organisation: Option<OrgName>,
}

pub async fn run(app: &App, args: DescribeExclusion) -> Result<Exit, Failure> {
    let client = app.client()?;
    // This read waits until the site has the newest state, so the lists below are not older.
    client.list(Kind::Directive).await?;
    let mut all = Checklist::read_all(&*client).await?;

    if let Some(number) = args.number {
        all.retain(|one| one.excluded.number == number);
        if all.is_empty() {
            return Err(unrecorded(&client, number).await);
        }
    } else {
        let newest = all.last().map(|one| one.excluded.hash);
        all.retain(|one| !one.items.is_empty() || Some(one.excluded.hash) == newest);
    }
    if let Some(name) = &args.organisation {
        let found = client.get(Kind::Organisation, name.as_str()).await?;
        found.ok_or_else(|| none(Kind::Organisation, name.as_str()))?;
        all.iter_mut().for_each(|one| one.items.retain(|item| item.owner.as_ref() == Some(name)));
        say(&t!("checklist-only", organisation = name.as_str()));
    }

    if client.sees_part() {
        say(&t!("access-checklist"));
    }

    let reader = Reader::read(&*client).await?;
    let values: Vec<Value> = all.iter().map(|one| value(one, &reader)).collect();
    app.output.value(&json!({ "exclusions": values }), || {
        let screens: Vec<String> =
            all.iter().map(|one| screen(one, &reader, app.output.paint())).collect();
        if screens.is_empty() { t!("checklist-nobody") + "\n" } else { screens.join("\n") }
    })?;
    Ok(if all.iter().all(|one| one.items.is_empty()) { Exit::Ok } else { Exit::Warnings })
}

/// Returns why the state has no exclusion with this number.
async fn unrecorded(client: &Client, number: u64) -> Failure {
    match held(client, &number.to_string()).await {
        Ok(Some(view)) if view.order.is_exclusion() => {
            Failure::new(t!("checklist-unrecorded", number = number))
                .remedy(t!("report-not-yet-remedy"))
                .exit_with(Exit::Waiting)
        }
        Ok(_) => {
            Failure::new(t!("checklist-none", number = number)).remedy(t!("directive-none-remedy"))
        }
        Err(failure) => failure,
    }
}

fn value(Checklist { excluded, items, invitations }: &Checklist, reader: &Reader) -> Value {
    let item = |item: &Item| {
        json!({
            "id": item.id(excluded), "owner": item.owner, "mine": reader.owns(item),
            "text": both(|| title(item, excluded)), "hint": both(|| hint(item, excluded)),
            "commands": item.commands(excluded),
        })
    };
    json!({
        "number": excluded.number, "directive": excluded.hash, "sites": excluded.sites,
        "organisations": excluded.organisations, "open": items.iter().map(item).collect::<Vec<_>>(),
        "invitations": invitations,
    })
}
