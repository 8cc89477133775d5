//! `verbund get coordinators` and `verbund coordinator`: show which coordinators can decide and
//! until when, extend the validity of your key, and replace coordinators.

pub mod appoint;

use clap::Subcommand;
use verbund_client::context::Context;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::{Client, from_resource, say};
use verbund_model::resource::{Address, CoordinatorName, Federation};
use verbund_model::view::Kind;
use verbund_model::{OrgName, PublicKey, SiteName};
use verbund_operations::documents::values::public_key;
use verbund_operations::members::appointment::effective;
use verbund_operations::members::coordinators::{self, CoordinatorNames, lost, next};
use verbund_operations::members::directive::sealed::{self, Readers};
use verbund_texts::{local_of, t};
use verbund_view::Paint;
use verbund_view::coordinators::{Shown, compare, shown, sum, table};

use self::appoint::CoordinatorAppoint;
use crate::app::App;
use crate::cli::Confirm;

/// `coordinator`
#[derive(Subcommand)]
pub enum CoordinatorCommand {
    Prove,
    SealingKey,
    Name {
        #[arg(value_name = "NAME")]
        name: String,
        #[arg(long, value_name = "ORG")]
        organisation: Option<OrgName>,
        #[arg(long, value_name = "TEXT", default_value = "")]
        contact: String,
    },
    Replace {
        #[arg(value_name = "NUMBER")]
        number: usize,
        #[arg(long, value_name = "KEY|FILE", value_parser = public_key)]
        key: PublicKey,
        #[command(flatten)]
        confirm: Confirm,
    },
    DeclareLost {
        #[arg(value_name = "NUMBER", required = true)]
        numbers: Vec<usize>,
        #[arg(long, value_name = "SITE")]
        site: Option<SiteName>,
        #[command(flatten)]
        confirm: Confirm,
    },
    Set {
        #[arg(long = "coordinator", value_name = "KEY|FILE", required = true, value_parser = public_key)]
        keys: Vec<PublicKey>,
        #[arg(long, value_name = "M")]
        threshold: u32,
        #[command(flatten)]
        confirm: Confirm,
    },
    #[command(arg_required_else_help = true)]
    Appoint(CoordinatorAppoint),
}

pub async fn run(app: &App, command: CoordinatorCommand) -> Result<Exit, Failure> {
    match command {
        CoordinatorCommand::Prove => app.change(&*app.client()?, coordinators::prove()).await,
        CoordinatorCommand::SealingKey => {
            let client = app.client()?;
            app.change(&client, sealed::register(&client).await?).await
        }
        CoordinatorCommand::Name { name, organisation, contact } => {
            let client = app.client()?;
            let key = client.author().await?.id();
            let named = CoordinatorName { key, display_name: name, organisation, contact };
            app.change(&client, coordinators::name(named)).await
        }
        CoordinatorCommand::Replace { number, key, confirm } => {
            propose(app, next::Request::Replace { number, key }, &confirm).await
        }
        CoordinatorCommand::DeclareLost { numbers, site, confirm } => {
            declare_lost(app, &numbers, site, &confirm).await
        }
        CoordinatorCommand::Set { keys, threshold, confirm } => {
            propose(app, next::Request::Set { keys, threshold }, &confirm).await
        }
        CoordinatorCommand::Appoint(args) => appoint::appoint(app, args).await,
    }
}

/// Compares the next set of coordinators with the current one, and proposes it.
async fn propose(app: &App, request: next::Request, confirm: &Confirm) -> Result<Exit, Failure> {
    let client = app.client()?;
    let preview = next::preview(&client, request).await?;

    let next::Preview { current, keys, threshold } = &preview;
    say(&compare(current, &CoordinatorNames::read(&*client).await?, keys, *threshold));
    app.confirm(&t!("confirm-coordinators", m = *threshold, n = keys.len()), confirm.yes)?;

    let exit = app.change(&client, preview.change()).await?;
    if preview.adds_coordinator() {
        say(&context_hint(client.context()));
    }
    Ok(exit)
}

/// Describes how a new coordinator adds a context for the federation, with the values of the
/// current context.
fn context_hint(context: &Context) -> String {
    let addresses: Vec<_> = context.addresses.iter().map(Address::authority).collect();
    t!(
        "found-next-others",
        federation = context.federation.to_string(),
        pin = context.pin.to_string(),
        api = addresses.join(" --address ")
    )
}

async fn declare_lost(
    app: &App,
    numbers: &[usize],
    site: Option<SiteName>,
    confirm: &Confirm,
) -> Result<Exit, Failure> {
    let client = app.client()?;
    let preview = lost::preview(&client, numbers).await?;

    say(&t!("lost-means", keys = preview.names.as_str()));
    app.confirm(&t!("confirm-lost"), confirm.yes)?;
    app.change(&client, preview.change(site)).await
}

pub async fn get_coordinators(app: &App) -> Result<Exit, Failure> {
    let client: &Client = &*app.client()?;
    let status = client.status().await?;
    let resources = client.list_stale(Kind::Federation).await?;
    let federation = resources.first().map(from_resource::<Federation>).transpose()?;
    let keys = federation.as_ref().map(|one| one.coordinators.keys.clone()).unwrap_or_default();
    let appointments = client.list_stale(Kind::Appointment).await?;
    let names = CoordinatorNames::read(client).await?;

    let shown = Shown {
        appointments,
        ..shown(&status.coordinators, (&keys, client.known_key()), &names, status.now)
    };
    app.output.value(&shown, || screen(&shown, app.output.paint()))?;

    if let Some(federation) = &federation
        && let Some(who) = Readers::read(client, federation).await?.lacking(None)
    {
        say(&format!("{} {}", t!("sealed-lacking", who = who), t!("sealed-lacking-command")));
    }
    Ok(Exit::Ok)
}

fn screen(shown: &Shown, paint: Paint) -> String {
    let mut text = format!("{}\n{}\n", table(shown).painted(paint), sum(shown));

    for appointment in &shown.appointments {
        let hash: String = appointment.metadata.name.chars().take(12).collect();
        let sites = appointment.status["sites"]
            .as_object()
            .map(|sites| sites.keys().cloned().collect::<Vec<_>>());
        let sites = sites.unwrap_or_default().join(", ");
        text += &match effective(appointment).map(local_of) {
            Some(effective) => {
                t!("appoint-listed", hash = hash, sites = sites, effective = effective)
            }
            None if appointment.status["stopped"] == true => {
                t!("appoint-listed-stopped", hash = hash)
            }
            None => t!("appoint-listed-open", hash = hash, sites = sites),
        };
        text.push('\n');
    }
    text
}

#[cfg(test)]
mod tests {
    use verbund_api::status::Coordinators;
    use verbund_model::resource::{CoordinatorLife, Millis};
    use verbund_model::{Hash, KeyId};
    use verbund_texts::local;
    use verbund_view::coordinators::Standing;

    use super::*;

    const DAY: Millis = 24 * 60 * 60 * 1000;

    #[test]
    fn keys_are_listed_with_their_standing() {
        let key = |number: u8, expires: u64| CoordinatorLife {
            key: KeyId(Hash([number; 32])),
            proven: DAY,
            expires: expires * DAY,
            leaves: (expires + 180) * DAY,
        };
        let coordinators = Coordinators {
            version: 3,
            threshold: 2,
            keys: vec![key(0xaa, 400), key(0xbb, 150), key(0xcc, 100)],
        };

        let shown = shown(&coordinators, (&[], None), &CoordinatorNames::default(), 100 * DAY);
        let standings: Vec<Standing> = shown.coordinators.iter().map(|one| one.standing).collect();
        assert_eq!(standings, [Standing::Lives, Standing::Expires, Standing::Lapsed]);

        let text = screen(&shown, Paint::new(false));
        let lines: Vec<&str> = text.lines().collect();
        assert!(lines[1].starts_with("1 ") && lines[1].contains("aaaaaaaaaaaa"), "{text}");
        assert!(
            lines[3].contains(&local(280 * DAY)),
            "the date until which the key counts for exclusions is missing: {text}"
        );
        assert!(
            text.contains(&t!("coordinator-sum", living = 2_usize, all = 3_usize, need = 2_u32)),
            "{text}"
        );

        let value = serde_json::to_value(&shown).unwrap();
        assert_eq!(value["coordinators"][2]["standing"], "lapsed");
        assert_eq!(value["coordinators"][2]["expires"], 100 * DAY);
    }
}
