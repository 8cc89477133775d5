//! The steps of an order: `verbund order`, `approve order`, `reject order`, `delete order` and
//! `create order-key`.

pub mod show;

use std::path::{Path, PathBuf};

use clap::{Args, Subcommand};
use serde_json::{Value, json};
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::{Client, now, say};
use verbund_model::catalogue::{Decimal, Order, OrderName, OrderState, OrderStep};
use verbund_model::local::Month;
use verbund_model::view::Kind;
use verbund_model::{CatalogueName, UnitName};
use verbund_operations::action::Loss;
use verbund_operations::cache::lists::Lists as _;
use verbund_operations::services::catalogue;
use verbund_operations::services::order::delivery::Delivery;
use verbund_operations::services::order::fulfil::{self, Progress, Provider};
use verbund_operations::services::order::sealed::Access;
use verbund_operations::services::order::{self, Due, Found, key};
use verbund_operations::workloads::apply;
use verbund_texts::t;
use verbund_view::{clean_text, offers, orders};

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
        quantity: Decimal,
        #[arg(long, value_name = "MONTH")]
        month: Option<Month>,
    },
    Terminate(Declining),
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
        OrderCommand::Report { name, unit, quantity, month } => {
            app.change(&client, order::change(&name, OrderStep::Usage { unit, quantity, month }))
                .await
        }
        OrderCommand::Terminate(Declining { name, reason, confirm }) => {
            give_notice(
                app,
                &client,
                Found::read(&client, &name).await?,
                OrderStep::Terminate { reason },
                confirm.yes,
            )
            .await
        }
    }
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
    app.change(&client, found.step(OrderStep::Approve {})).await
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
    app.change(&client, found.step(found.declining(reason))).await
}

/// Withdraws an order or gives notice. Retained data is released only if the user accepts its loss.
pub async fn delete(app: &App, client: &Client, delete: Delete) -> Result<Exit, Failure> {
    let (name, yes) = (delete.name, delete.confirm.yes);
    let mut found = Found::read(client, &name.parse()?).await?;
    found.version = delete.resource_version.unwrap_or(found.version);
    if !delete.accept.contains(&Loss::DataLoss) {
        return give_notice(app, client, found, OrderStep::End {}, yes).await;
    }
    if found.order.serves(now()) {
        return Err(Failure::new(t!("order-still-runs", order = name.as_str())));
    }
    app.confirm(&t!("confirm-release-data", order = name.as_str()), yes)?;
    app.change(client, found.step(OrderStep::ReleaseData {})).await
}

/// Says how many orders continue without an entry that is about to be deleted.
pub async fn warn_of_orders(client: &Client, entry: &CatalogueName) {
    let is_open = |order: &Order| !order.state.is_final();
    // A site of an earlier release does not know orders.
    let open = client
        .selected(Kind::Order, &format!("spec.entry={entry}"), is_open)
        .await
        .unwrap_or_default();
    if !open.is_empty() {
        say(&t!("order-entry-has-orders", count = open.len()));
    }
}

/// Ends an order, and says when its service stops.
async fn give_notice(
    app: &App,
    client: &Client,
    found: Found,
    step: OrderStep,
    yes: bool,
) -> Result<Exit, Failure> {
    let order = &found.order;
    if order.state == OrderState::Active && !order.provider_excluded {
        let (_, offer) = catalogue::offer(client, &order.entry, Some(&order.version)).await?;
        say(&offers::periods(offer.terms));
    }
    let changes =
        matches!(order.state, OrderState::Waiting | OrderState::Providing | OrderState::Active)
            || (order.provider_excluded && !order.state.is_final());
    app.confirm(&t!("confirm-end-order", order = order.name.as_str()), yes || !changes)?;
    let exit = app.change(client, found.step(step)).await?;
    let after = Found::read(client, &order.name).await?.order;
    say(&orders::meaning(&after));
    if after.state == OrderState::Retained && !after.is_over(now()) {
        say(&t!("order-release-hint", order = after.name.as_str()));
    }
    Ok(exit)
}

async fn serve(app: &App, file: &Path) -> Result<Exit, Failure> {
    let (delivery, (name, context)) = (Delivery::read(file)?, app.context()?);
    let client = app.client_of(&name, context, app.paths()?).with_other_sites().await;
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
