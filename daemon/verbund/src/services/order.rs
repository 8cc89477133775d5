//! The steps of an order: `verbund order`, `approve order`, `reject order`, `delete order` and
//! `create order-key`. The rules are in [`verbund_operations::services::order`].

pub mod show;

use std::path::{Path, PathBuf};
use std::str::FromStr;

use clap::{Args, Subcommand};
use serde_json::{Value, json};
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::{Client, now, say};
use verbund_model::catalogue::{Decimal, DecimalError, OrderName};
use verbund_model::local::Month;
use verbund_model::{TicketName, UnitName};
use verbund_operations::action::Loss;
use verbund_operations::services::catalogue;
use verbund_operations::services::order::delivery::Delivery;
use verbund_operations::services::order::ending::{self, Effect, Request};
use verbund_operations::services::order::fulfil::{self, Progress, Provider};
use verbund_operations::services::order::history::{self, Draft, Party};
use verbund_operations::services::order::sealed::Access;
use verbund_operations::services::order::{self, Due, Found, key};
use verbund_operations::workloads::apply;
use verbund_texts::t;
use verbund_view::{clean_text, orders};

use crate::app::App;
use crate::cli::Confirm;
use crate::resources::delete::Delete;

/// `order`
#[derive(Subcommand)]
pub enum OrderCommand {
    Serve {
        #[arg(short = 'f', long, value_name = "FILE")]
        file: PathBuf,
    },
    Fulfil(Fulfil),
    Report {
        #[arg(value_name = "ORDER")]
        name: OrderName,
        #[arg(value_name = "UNIT")]
        unit: UnitName,
        #[arg(value_name = "QUANTITY")]
        quantity: Typed,
        #[arg(long, value_name = "MONTH")]
        month: Option<Month>,
    },
    Terminate(Declining),
    Message(Message),
}

/// A quantity, and how it was typed.
#[derive(Clone)]
pub struct Typed(Decimal, String);

impl FromStr for Typed {
    type Err = DecimalError;

    fn from_str(text: &str) -> Result<Self, DecimalError> {
        Ok(Self(text.parse()?, text.to_owned()))
    }
}

/// `order message`
#[derive(Args)]
pub struct Message {
    #[arg(value_name = "ORDER")]
    pub name: OrderName,
    #[arg(value_name = "TEXT")]
    pub text: String,
    #[arg(long, value_name = "NAME")]
    pub incident: Option<TicketName>,
    #[arg(long, requires = "incident")]
    pub close: bool,
}

/// `order fulfil`
#[derive(Args)]
pub struct Fulfil {
    #[arg(value_name = "ORDER")]
    pub name: OrderName,
    #[arg(short = 'f', long, value_name = "FILE", conflicts_with = "access")]
    pub file: Option<PathBuf>,
    #[arg(long, value_name = "FILE")]
    pub access: Option<PathBuf>,
    #[arg(long, requires = "file")]
    pub drill: bool,
    #[arg(long, requires = "file", conflicts_with = "drill")]
    pub new_secrets: bool,
    #[command(flatten)]
    pub confirm: Confirm,
}

/// `reject order` and `order terminate`
#[derive(Args)]
pub struct Declining {
    #[arg(value_name = "ORDER")]
    pub name: OrderName,
    #[arg(long, value_name = "TEXT")]
    pub reason: String,
    #[command(flatten)]
    pub confirm: Confirm,
}

pub async fn run(app: &App, command: OrderCommand) -> Result<Exit, Failure> {
    let client = app.client()?;
    match command {
        OrderCommand::Serve { file } => serve(app, &file).await,
        OrderCommand::Fulfil(options) => fulfil(app, &client, options).await,
        OrderCommand::Message(message) => write_message(app, &client, message).await,
        OrderCommand::Report { name, unit, quantity: Typed(quantity, typed), month } => {
            catalogue::two_readings(unit.as_str(), &typed).iter().for_each(|doubt| say(doubt));
            app.change(&client, order::report_usage(&name, unit, quantity, month)).await
        }
        OrderCommand::Terminate(Declining { name, reason, confirm }) => {
            let found = Found::read(&client, &name).await?;
            give_notice(app, &client, &found, Request::Terminate { reason }, confirm.yes).await
        }
    }
}

async fn write_message(
    app: &App,
    client: &Client,
    Message { name, text, incident, close }: Message,
) -> Result<Exit, Failure> {
    let (order, (own, _)) = (Found::read(client, &name).await?.order, key::user(client).await?);
    let party = if own == order.provider { Party::Provider } else { Party::Customer };

    let draft = Draft { party, incident, text, closes: close };
    app.change(client, history::write(client, &order, draft).await?.0).await
}

/// `approve order`
#[derive(Args)]
pub struct ApproveOrder {
    #[arg(value_name = "ORDER")]
    pub name: OrderName,
    #[command(flatten)]
    pub confirm: Confirm,
}

pub async fn approve_order(app: &App, args: ApproveOrder) -> Result<Exit, Failure> {
    let ApproveOrder { name, confirm } = args;
    let client = app.client()?;

    let found = Found::read(&client, &name).await?;
    say(&show::summary(&client, &found.order).await);
    app.confirm(&t!("confirm-approve"), confirm.yes)?;
    app.change(&client, found.approve()).await
}

/// `create order-key`
#[derive(Args)]
pub struct CreateOrderKey {
    #[arg(long)]
    pub replace: bool,
    #[command(flatten)]
    pub confirm: Confirm,
}

pub async fn create_order_key(app: &App, args: CreateOrderKey) -> Result<Exit, Failure> {
    let CreateOrderKey { replace, confirm } = args;
    let client = app.client()?;

    app.confirm(&t!("confirm-replace-order-key"), confirm.yes || !replace)?;
    let report = key::set_up(&client, replace).await?;
    app.output.value(&report, || report.lines().join("\n") + "\n")?;
    Ok(if report.held { Exit::Ok } else { Exit::Waiting })
}

pub async fn reject_order(
    app: &App,
    Declining { name, reason, confirm }: Declining,
) -> Result<Exit, Failure> {
    let client = app.client()?;

    let found = Found::read(&client, &name).await?;
    app.confirm(&t!("confirm-reject-order", order = name.as_str()), confirm.yes)?;
    app.change(&client, found.decline(reason)).await
}

/// Withdraws an order or gives notice. Retained data is released only if the user accepts its loss.
pub async fn delete(app: &App, client: &Client, delete: Delete) -> Result<Exit, Failure> {
    let (name, yes) = (delete.name, delete.confirm.yes);
    let mut found = Found::read(client, &name.parse()?).await?;
    found.version = delete.resource_version.unwrap_or(found.version);
    if !delete.accept.contains(&Loss::DataLoss) {
        return give_notice(app, client, &found, Request::End, yes).await;
    }

    let preview = ending::preview(&found.order, Request::ReleaseData)?;
    app.confirm(&t!("confirm-release-data", order = name), yes)?;
    let accepted = ending::submit(client, &preview, Some(found.version), &delete.accept).await?;
    app.tell(preview.about(), &accepted, None)
}

/// Ends an order, and says when its service stops.
async fn give_notice(
    app: &App,
    client: &Client,
    Found { order, version }: &Found,
    request: Request,
    yes: bool,
) -> Result<Exit, Failure> {
    let preview = ending::preview(order, request)?;
    if preview.effect == Effect::GivesNotice {
        say(&orders::outlook(ending::outlook(client, order, now()).await?).join(" "));
    }
    let question = t!("confirm-end-order", order = order.name.as_str());
    app.confirm(&question, yes || preview.effect == Effect::Nothing)?;

    let accepted = ending::submit(client, &preview, Some(*version), &[]).await?;
    let exit = app.tell(preview.about(), &accepted, None)?;

    let after = Found::read(client, &order.name).await?.order;
    say(&orders::meaning(&after));
    if Effect::of(&after, &Request::ReleaseData, now()) == Effect::DeletesData {
        say(&t!("order-release-hint", order = after.name.as_str()));
    }
    Ok(exit)
}

async fn serve(app: &App, file: &Path) -> Result<Exit, Failure> {
    let (delivery, (name, context)) = (Delivery::read(file)?, app.context()?);
    let client = app.client_of(&name, context, app.paths()?);
    tokio::select! {
        Err(failure) = Provider { client: &client, delivery: &delivery, tell: &tell }.serve() => Err(failure),
        _ = tokio::signal::ctrl_c() => Ok(Exit::Ok),
    }
}

/// Messages may contain what an agent or a customer wrote.
fn tell(text: &str) {
    say(&clean_text(text));
}

async fn fulfil(
    app: &App,
    client: &Client,
    Fulfil { name, file, access, drill, new_secrets, confirm }: Fulfil,
) -> Result<Exit, Failure> {
    let progress = if let Some(file) = file {
        let delivery = Delivery::read(&file)?;
        let provider = Provider { client, delivery: &delivery, tell: &tell };
        if new_secrets {
            app.confirm(&t!("confirm-new-secrets", order = name.as_str()), confirm.yes)?;
        }

        let work = async {
            match (drill, new_secrets) {
                (true, _) => provider.drill(&name).await,
                (_, true) => provider.renew(&name).await,
                _ => provider.finish(&name).await,
            }
        };
        tokio::select! {
            progress = work => progress?,
            _ = tokio::signal::ctrl_c() => return Err(Failure::new(t!("order-interrupted")).exit_with(Exit::Unknown)),
        }
    } else {
        let (access, mut found) =
            (access.as_deref().map(read_access).transpose()?, Found::read(client, &name).await?);

        match Due::of(&found.order, now()) {
            Some(Due::Stopping) => {
                app.confirm(&t!("confirm-order-stopped", order = name.as_str()), confirm.yes)?
            }
            Some(Due::Clearing) => {
                app.confirm(&t!("confirm-order-cleared", order = name.as_str()), confirm.yes)?
            }
            _ => {}
        }
        fulfil::by_hand(client, &mut found, access.as_ref()).await?
    };

    let (result, exit, text) = match progress {
        Progress::Done(text) => ("done", Exit::Ok, format!("{name}: {text}")),
        Progress::Declined(reason) => {
            ("declined", Exit::Error, format!("{name}: {}", t!("order-declined", reason = reason)))
        }
        Progress::Waits(text) => ("waiting", Exit::Waiting, text),
        Progress::Idle(text) => ("unchanged", Exit::Ok, text),
    };
    app.output.value(&json!({ "order": name, "result": result }), || text + "\n")?;
    Ok(exit)
}

/// Reads names with their values. Numbers, such as a port, become texts.
fn read_access(path: &Path) -> Result<Access, Failure> {
    let is_plain = |value: &Value| !value.is_object() && !value.is_array() && !value.is_null();
    match &apply::documents(path)?[..] {
        [Value::Object(all)] if !all.is_empty() && all.values().all(is_plain) => {
            Ok(all.iter().map(|(name, value)| (name.clone(), orders::value(value))).collect())
        }
        _ => Err(Failure::new(t!(
            "file-form",
            path = path.display().to_string(),
            reason = t!("order-access-form")
        ))),
    }
}
