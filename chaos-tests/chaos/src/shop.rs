//! The processes that serve orders: `order serve`, the customer's page, and a portal. They start with
//! the first order, and nobody starts them again.

use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use verbund_keys::KeyLabel;
use verbund_kit::identity_provider::IdentityProvider;
use verbund_kit::market::{DELIVERY, ENTRY, TEMPLATE};
use verbund_kit::portal::{BUYERS, USER};
use verbund_kit::web::Visitor;
use verbund_kit::{Portal, Ui};
use verbund_testbed::{Process, until_blocking};

use crate::desk::{COORDINATOR, CUSTOMER, OWNER};
use crate::world::World;

const ROLE: &str = "cloud-service-kunde";
/// A further manifest of the template. The service may move without its content, and Verbund must
/// still keep that.
const CLAIM: &str = "    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: {name: cache, annotations: {verbund.de/data: disposable}}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 100Mi}}}
";
/// How long the clerk tries to order.
const PATIENCE: Duration = Duration::from_secs(90);

pub struct Shop {
    provider: Process,
    page: Ui,
    portal: Portal,
    /// The customer's administrator at the page, and a clerk at the portal.
    administrator: Visitor,
    clerk: Visitor,
}

impl Shop {
    /// Creates the customer, publishes the demo's service, and starts the processes.
    pub fn open(world: &World) -> Result<Self> {
        create_parties(world)?;
        let (desk, at) = (&world.desk, world.first_node(1)?);

        let (context, delivery) = (desk.context(OWNER, at)?, desk.file("delivery.yaml", DELIVERY)?);
        let mut command =
            desk.cli.command(&["--context", &context, "order", "serve", "-f", &delivery]);
        let provider = Process::spawn("order serve", &mut command, &desk.cli.path("provider.log"))?;

        let identity = IdentityProvider::start()?;
        let portal =
            Portal::start(&desk.cli, &Portal::config(&identity.issuer, &desk.context(USER, at)?)?)?;
        portal.until_logged("verbund create order-key")?;
        desk.insist(CUSTOMER, at, "create order-key")?;
        let clerk = portal.sign_in(0, &identity, "clerk", BUYERS)?;

        let page = world.runtime.block_on(Ui::start(&desk.cli, &desk.context(CUSTOMER, at)?))?;
        Ok(Self { provider, administrator: Visitor::of(&page)?, page, portal, clerk })
    }

    /// Orders the service at the portal.
    pub fn order(&mut self, name: &str) -> Result<()> {
        until_blocking("an order at the portal", PATIENCE, || {
            // An attempt without an answer may have placed the order.
            let answer = self.clerk.order("/catalogue/postgresql/order?plan=s", &[("name", name)]);
            let shown = self.clerk.go(&format!("/orders/{name}"))?;
            shown
                .says(&["Agreed"])
                .map(drop)
                .with_context(|| format!("{:?}", answer.map(|page| page.text())))
        })
    }

    /// Fails unless all processes run, and both pages show that these orders are served.
    pub fn check(&mut self, orders: &[String]) -> Result<()> {
        for process in [&self.provider, &self.portal.process] {
            ensure!(process.is_alive(), "a process has ended: {}", process.log_tail());
        }
        ensure!(self.page.is_alive(), "the page has ended: {}", self.page.log());

        for visitor in [&mut self.administrator, &mut self.clerk] {
            for name in orders {
                visitor.go(&format!("/orders/{name}"))?.says(&["The service is provided"])?;
            }
        }
        Ok(())
    }
}

fn create_parties(world: &World) -> Result<()> {
    let (desk, at) = (&world.desk, world.any_node()?);
    let (key, portal_key) =
        (desk.new_key(CUSTOMER, KeyLabel::User)?, desk.new_key(USER, KeyLabel::User)?);
    let (entry, template) = (
        desk.file("entry.yaml", ENTRY)?,
        desk.file("template.yaml", &format!("{TEMPLATE}{CLAIM}"))?,
    );
    let value = desk.file("value", "app")?;
    let values = format!("--from-file username={value} --from-file password={value}");
    let administrator = format!("--administrator admin --administrator-key {key}");

    for (person, line) in [
        (
            COORDINATOR,
            format!("create org {CUSTOMER} --display-name Kiel --role {ROLE} {administrator}"),
        ),
        (CUSTOMER, format!("create role admin {ROLE} --org {CUSTOMER}")),
        (CUSTOMER, format!("create user {USER} --org {CUSTOMER} --key {portal_key}")),
        (CUSTOMER, format!("create role {USER} portal --org {CUSTOMER}")),
        (CUSTOMER, format!("create role {USER} {ROLE} --org {CUSTOMER}")),
        (OWNER, format!("create role admin cloud-service-anbieter --org {OWNER}")),
        (OWNER, "create order-key".to_owned()),
        (OWNER, format!("apply --org {OWNER} -f {entry} -f {template}")),
        (OWNER, format!("secret set zugang --workload postgresql-muster --yes {values}")),
    ] {
        desk.insist(person, at, &line)?;
    }
    Ok(())
}
