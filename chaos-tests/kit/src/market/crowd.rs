//! Fills a market with many entries and active orders, for benchmarks.

use anyhow::{Context as _, Result};
use serde_json::Value;
use verbund_model::catalogue::{OrderName, OrderStep, SealedPart};
use verbund_model::{Command, Document};

use super::{CUSTOMER, Market, ORDER};
use crate::{Author, Operator};

/// The name of an order in the crowd.
pub fn order_name(number: u32) -> Result<OrderName> {
    Ok(format!("order-{number:05}").parse()?)
}

impl Market<'_> {
    /// Opens the market, and adds copies of its entry and of one real order, `melde-db`. Half of
    /// the orders are for the same entry. Their sealed parts have the real size, but cannot be
    /// opened. Returns a user who acts for the provider.
    pub async fn crowd(&self, entries: u32, orders: u32) -> Result<Operator> {
        self.open()?;
        self.run(CUSTOMER, "create order-key")?;
        self.order(ORDER)?;
        let access = self.file(
            "access.yaml",
            "host: db.example\nuser: app\npassword: 0123456789abcdef0123456789abcdef\n",
        )?;
        self.run(self.provider(), &format!("order fulfil melde-db --access {access}"))?;
        let real = self.get(CUSTOMER, "orders")?["items"][0].take();
        let part = |value: &Value| serde_json::from_value::<SealedPart>(value.clone());
        let (request, access) = (part(&real["spec"]["request"])?, part(&real["status"]["access"])?);
        let mut offer = self.get(CUSTOMER, "catalogue postgresql")?["spec"]["document"].take();

        let author = Author::new(self.0.id)?;
        self.run(CUSTOMER, &format!("create user crowd --org kiel --key {}", author.public_key()))?;
        self.run(CUSTOMER, "create role crowd cloud-service-kunde --org kiel")?;
        let customer = Operator::of(self.0, author, 0).await?;
        let provider = Operator::of(self.0, self.0.new_provider("crowd")?, 0).await?;
        let entry = |number: u32| {
            offer["title"] = format!("Dienst {:05}", number * 7_919 % entries).into();
            let (name, organisation) =
                (format!("service-{number:05}").parse()?, self.organisation().parse()?);
            let document = Document::from_value(&offer).context("no document")?;
            Ok(Command::ApplyCatalogueEntry { name, organisation, schema_version: 2, document })
        };
        provider.submit(self.0, 0, (0..entries).map(entry).collect::<Result<_>>()?).await?;

        let place = |number: u32| {
            let entry = if number.is_multiple_of(2) {
                "postgresql".parse()?
            } else {
                format!("service-{:05}", number % entries).parse()?
            };
            let (customer, version, plan) = (CUSTOMER.parse()?, "17.1".parse()?, "s".parse()?);
            Ok(OrderStep::Place {
                customer,
                entry,
                version,
                plan,
                consent: [].into(),
                request: request.clone(),
                offer: None,
            })
        };
        let each = |step: &dyn Fn(u32) -> Result<OrderStep>| {
            (0..orders)
                .map(|number| Ok(Command::Order { name: order_name(number)?, step: step(number)? }))
                .collect::<Result<_>>()
        };
        customer.submit(self.0, 0, each(&place)?).await?;
        provider
            .submit(self.0, 0, each(&|_| Ok(OrderStep::SetAccess { access: access.clone() }))?)
            .await?;
        provider.submit(self.0, 0, each(&|_| Ok(OrderStep::Provided {}))?).await?;
        Ok(provider)
    }
}
