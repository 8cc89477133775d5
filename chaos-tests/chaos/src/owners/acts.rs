//! The commands of an owner. Faults make them fail, and nobody repeats a random one.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::{self, File};
use std::io::Write as _;
use std::ops::RangeInclusive;
use std::path::PathBuf;
use std::thread::sleep;
use std::time::Duration;

use anyhow::{Result, bail, ensure};
use rand::rngs::StdRng;
use rand::seq::{IndexedRandom as _, IteratorRandom as _};
use rand::{RngExt as _, SeedableRng as _};
use serde_json::Value;
use verbund_kit::author::now;
use verbund_kit::market::ORDER;
use verbund_kit::{Said, UserCli};
use verbund_model::instant::rfc3339;
use verbund_model::resource::Millis;

use super::manifests::{MODES, Manifests};
use super::{Done, PREFIX};
use crate::check::claims::{self, Marker, Order};
use crate::check::healing::HEALED_WITHIN;

const WORKLOADS: usize = 2;
/// The names of claims. There are few, so that a kept claim is often used again.
const CLAIMS: [&str; 4] = ["a", "b", "c", "d"];
/// An owner kills a command that takes longer. A recovery takes longer, too, so it never comes
/// between two commands that both succeed.
const COMMAND_TIMEOUT: Duration = Duration::from_secs(8);
/// How long an order may still take effect after its command has failed, in milliseconds.
const IN_FLIGHT: Millis = 30_000;
/// The exit codes of refusals.
const REFUSED: RangeInclusive<i32> = 1..=3;
/// The states of an order that need no notice.
const ENDED: [&str; 5] = ["retained", "closed", "refused", "withdrawn", "failed"];

/// An act on the workload at a position. Returns true if it has succeeded.
type Act = fn(&mut Owner, usize) -> Result<bool>;

const ACTS: [(&str, Act); 13] = [
    ("apply", Owner::apply),
    ("rename", Owner::rename),
    ("add-or-drop", Owner::add_or_drop),
    ("secret", |owner, at| owner.change(at, |one| one.has_secret = !one.has_secret)),
    ("class", |owner, at| owner.change(at, |one| one.has_class = !one.has_class)),
    ("data", |owner, at| owner.change(at, |one| one.is_copied = !one.is_copied)),
    ("mode", Owner::change_mode),
    ("delete", |owner, at| Ok(owner.delete(at)? && owner.apply(at)?)),
    ("prune", Owner::prune),
    ("delete-data", |owner, at| owner.delete_data_anywhere(at, |_| false)),
    ("rename-then-delete-data", Owner::rename_then_delete_data),
    ("delete-then-delete-data", Owner::delete_then_delete_data),
    ("delete-with-data", Owner::delete_with_data),
];
const ACTS_OF_CUSTOMER: [(&str, Act); 4] = [
    ("order", |owner, _| owner.order()),
    ("order", |owner, _| owner.order()),
    ("give-notice", |owner, _| owner.give_notice()),
    ("close-order", |owner, _| owner.close_order(&order_name(owner.notices.saturating_sub(1)))),
];

pub struct Owner {
    cli: UserCli,
    context: String,
    customer: Option<String>,
    /// The directory with the logs of the agents.
    directory: PathBuf,
    log: File,
    rng: StdRng,
    workloads: Vec<Manifests>,
    /// The number of orders with a notice. Their names cannot be used again.
    notices: usize,
    /// When the first notice of each order was sent.
    notice_times: BTreeMap<String, Millis>,
    /// The time after which the next command is killed.
    timeout: Duration,
    pub done: Done,
}

impl Owner {
    pub fn new(cli: UserCli, context: String, directory: PathBuf, seed: u64) -> Result<Self> {
        let mut rng = StdRng::seed_from_u64(seed);
        let workload = |number| Manifests {
            name: format!("{PREFIX}{number}"),
            mode: MODES[rng.random_range(0..MODES.len())].clone(),
            claims: [CLAIMS[0].to_owned()].into(),
            has_class: false,
            has_secret: rng.random_bool(0.5),
            is_copied: false,
        };

        Ok(Self {
            workloads: (1..=WORKLOADS).map(workload).collect(),
            log: File::create(directory.join("owners.log"))?,
            cli,
            context,
            customer: None,
            directory,
            rng,
            notices: 0,
            notice_times: BTreeMap::new(),
            timeout: COMMAND_TIMEOUT,
            done: Done::default(),
        })
    }

    /// Carries out a random act, and pauses.
    pub fn act(&mut self, customer: Option<&str>) -> Result<()> {
        self.customer = customer.map(str::to_owned);
        let of_customer = if customer.is_some() { &ACTS_OF_CUSTOMER[..] } else { &[] };
        let acts = [&ACTS, of_customer].concat();

        let (kind, act) = acts[self.rng.random_range(0..acts.len())];
        let at = self.rng.random_range(0..WORKLOADS);
        if self.rng.random_bool(0.15) {
            self.timeout = Duration::from_millis(self.rng.random_range(20..400));
        }
        if act(self, at)? {
            *self.done.kinds.entry(kind).or_default() += 1;
        }

        self.timeout = COMMAND_TIMEOUT;
        sleep(Duration::from_millis(self.rng.random_range(200..1_000)));
        Ok(())
    }

    /// Gives notice of the orders, and deletes the workloads. Fails if some were left before.
    pub fn rest(&mut self) -> Result<()> {
        let (orders, mut left) = (self.orders()?, Vec::new());
        for (name, status) in orders.clone() {
            if !ENDED.iter().any(|state| status["state"] == *state) {
                self.end_order(&name)?;
                self.notices += usize::from(name == order_name(self.notices));
                left.push(name);
            }
        }

        for (name, _) in owned(&self.run("get workloads -o json")?)? {
            if !orders.iter().any(|(order, _)| *order == name) {
                self.run(&format!("delete workload {name} --yes"))?;
            }
            left.push(name);
        }
        ensure!(left.is_empty(), "{left:?} have not ended");
        Ok(())
    }

    /// Rests, and orders the deletion of all data. Fails if one of these clusters had some before.
    pub fn clear(&mut self, clusters: &BTreeSet<String>) -> Result<()> {
        self.rest()?;
        let (orders, mut left) = (self.orders()?, self.markers()?);
        left.retain(|marker| clusters.contains(&marker.cluster));

        let names: BTreeSet<&String> = left.iter().map(|marker| &marker.workload).collect();
        for name in names {
            let is_left = |one: &Marker| one.workload == *name && clusters.contains(&one.cluster);
            if orders.iter().any(|(order, _)| order == name) {
                self.close_order(name)?;
                continue;
            }

            // The command asks every cluster before it deletes. If it was killed during that, each
            // attempt would start from nothing.
            self.timeout = HEALED_WITHIN;
            if !self.delete_data(name, None, |_| true)? && self.markers()?.iter().any(is_left) {
                // Only a workload that is applied again has an owner after a recovery has lost it.
                self.workloads[0].name.clone_from(name);
                self.workloads[0].has_class = false;
                self.apply(0)?;
            }
        }
        ensure!(left.is_empty(), "claims are left after the order to delete them: {left:?}");
        Ok(())
    }

    fn apply(&mut self, at: usize) -> Result<bool> {
        self.apply_with(at, "")
    }

    fn apply_with(&mut self, at: usize, options: &str) -> Result<bool> {
        let file = self.cli.text("owned.json");
        fs::write(&file, self.workloads[at].document()?.to_string())?;
        Ok(self.run(&format!("apply -f {file} --accept empty-volumes {options}"))?.code == 0)
    }

    fn change(&mut self, at: usize, change: impl FnOnce(&mut Manifests)) -> Result<bool> {
        change(&mut self.workloads[at]);
        self.apply(at)
    }

    fn change_mode(&mut self, at: usize) -> Result<bool> {
        let mode = MODES[self.rng.random_range(0..MODES.len())].clone();
        self.change(at, |one| one.mode = mode)
    }

    fn rename(&mut self, at: usize) -> Result<bool> {
        self.choose_claims(at, self.workloads[at].claims.len());
        self.apply(at)
    }

    fn add_or_drop(&mut self, at: usize) -> Result<bool> {
        let name = CLAIMS[self.rng.random_range(0..CLAIMS.len())];
        self.change(at, |one| {
            if !one.claims.insert(name.to_owned()) && one.claims.len() > 1 {
                one.claims.remove(name);
            }
        })
    }

    fn choose_claims(&mut self, at: usize, count: usize) {
        let names = CLAIMS.sample(&mut self.rng, count);
        self.workloads[at].claims = names.map(|name| (*name).to_owned()).collect();
    }

    /// Deletes the other workloads. Accepting the loss here orders no deletion of data.
    fn prune(&mut self, at: usize) -> Result<bool> {
        self.apply_with(at, &format!("--prune {PREFIX}* --accept data-loss"))
    }

    fn delete(&mut self, at: usize) -> Result<bool> {
        let line = format!("delete workload {} --yes", self.workloads[at].name);
        let is_deleted = self.run(&line)?.code == 0;

        // The copies stop meanwhile.
        sleep(Duration::from_millis(if is_deleted { 1_000 } else { 0 }));
        Ok(is_deleted)
    }

    fn delete_with_data(&mut self, at: usize) -> Result<bool> {
        let name = self.workloads[at].name.clone();
        let line = format!("delete workload {name} --accept data-loss");
        self.order_deletion(&name, None, &line, |_| true)
    }

    fn delete_then_delete_data(&mut self, at: usize) -> Result<bool> {
        Ok(self.delete(at)? && self.delete_data_anywhere(at, |_| true)?)
    }

    /// A cluster that has created one of the new claims knows that the others are kept.
    fn rename_then_delete_data(&mut self, at: usize) -> Result<bool> {
        self.choose_claims(at, 1);
        let from = now();
        if !self.apply_with(at, "--wait=3s")? {
            return Ok(false);
        }

        let Manifests { name, claims, .. } = self.workloads[at].clone();
        let mut new = self.markers()?;
        new.retain(|one| one.workload == name && one.created > from && claims.contains(&one.claim));
        self.delete_data_anywhere(at, |marker| {
            !claims.contains(&marker.claim) && new.iter().any(|one| one.cluster == marker.cluster)
        })
    }

    /// Runs `delete data` for all clusters, or for one that has a claim.
    fn delete_data_anywhere(
        &mut self,
        at: usize,
        is_due: impl Fn(&Marker) -> bool,
    ) -> Result<bool> {
        let (name, is_for_one) = (self.workloads[at].name.clone(), self.rng.random_bool(0.5));
        let markers = self.markers()?.into_iter().filter(|marker| marker.workload == name);
        let cluster =
            markers.map(|marker| marker.cluster).choose(&mut self.rng).filter(|_| is_for_one);

        self.delete_data(&name, cluster, is_due)
    }

    fn delete_data(
        &mut self,
        name: &str,
        cluster: Option<String>,
        is_due: impl Fn(&Marker) -> bool,
    ) -> Result<bool> {
        let option = cluster.as_ref().map(|one| format!("--cluster {one}")).unwrap_or_default();
        self.order_deletion(name, cluster, &format!("delete data {name} {option}"), is_due)
    }

    /// Runs a command that orders a deletion. If it succeeds, the claims for which `is_due` holds
    /// must be gone.
    fn order_deletion(
        &mut self,
        workload: &str,
        cluster: Option<String>,
        line: &str,
        is_due: impl Fn(&Marker) -> bool,
    ) -> Result<bool> {
        let (workload, from, before) = (workload.to_owned(), now(), self.markers()?);
        let is_done = self.run(&format!("{line} --yes"))?.code == 0;

        let until = now() + if is_done { 0 } else { IN_FLIGHT };
        let mut order = Order { workload, cluster, from, until, due: Vec::new() };
        let due = before.into_iter().filter(|one| is_done && order.names(one) && is_due(one));
        order.due = due.collect();
        self.done.orders.push(order);
        Ok(is_done)
    }

    /// Orders the service, or changes the order.
    fn order(&mut self) -> Result<bool> {
        let connections = format!("connections: {}", self.rng.random_range(10..=200));
        let order = ORDER.replace("melde-db", &order_name(self.notices));

        let file = self.cli.text("owned-order.yaml");
        fs::write(&file, order.replace("connections: 80", &connections))?;
        Ok(self.as_customer(&format!("apply -f {file}"))?.code == 0)
    }

    fn give_notice(&mut self) -> Result<bool> {
        let is_given = self.end_order(&order_name(self.notices))?;

        self.notices += usize::from(is_given);
        Ok(is_given)
    }

    fn end_order(&mut self, name: &str) -> Result<bool> {
        let from = now();
        let code = self.as_customer(&format!("delete order {name} --yes"))?.code;

        if !REFUSED.contains(&code) {
            self.notice_times.entry(name.to_owned()).or_insert(from);
            // Look before the name is used again. If a fault prevents that, `rest` looks later.
            let _ = self.orders();
        }
        Ok(code == 0)
    }

    /// Ends the retention.
    fn close_order(&mut self, name: &str) -> Result<bool> {
        let from = now();
        let code = self.as_customer(&format!("delete order {name} --accept data-loss --yes"))?.code;

        if !REFUSED.contains(&code) {
            self.release_data(name, from);
        }
        Ok(code == 0)
    }

    /// Records that the provider may delete the data of an order at any later time.
    fn release_data(&mut self, name: &str, from: Millis) {
        let (workload, until) = (name.to_owned(), Millis::MAX);
        self.done.orders.push(Order { workload, cluster: None, from, until, due: Vec::new() });
    }

    /// Returns name and status of each order. An order that was cancelled before it became active
    /// has no retention, so its notice is recorded as the release of its data.
    fn orders(&mut self) -> Result<Vec<(String, Value)>> {
        if self.customer.is_none() {
            return Ok(Vec::new());
        }
        let orders = owned(&self.as_customer("get orders -o json")?)?;

        for (name, _) in orders.iter().filter(|(_, status)| is_cancelled(status)) {
            if let Some(from) = self.notice_times.remove(name) {
                self.release_data(name, from);
            }
        }
        Ok(orders)
    }

    /// Returns the owners' claims that exist.
    fn markers(&self) -> Result<Vec<Marker>> {
        let mut markers = claims::read(&self.directory)?;
        markers.retain(|marker| marker.end.is_none() && marker.workload.starts_with(PREFIX));
        Ok(markers)
    }

    fn run(&mut self, line: &str) -> Result<Said> {
        self.run_as(&self.context.clone(), line)
    }

    fn as_customer(&mut self, line: &str) -> Result<Said> {
        let Some(context) = self.customer.clone() else { bail!("no provider serves orders") };
        self.run_as(&context, line)
    }

    fn run_as(&mut self, context: &str, line: &str) -> Result<Said> {
        let timeout = std::mem::replace(&mut self.timeout, COMMAND_TIMEOUT);
        let seconds = timeout.as_secs_f64().to_string();
        let enter = ["timeout", "--foreground", "--signal=KILL", &seconds].map(str::to_owned);
        let arguments: Vec<&str> =
            ["--context", context].into_iter().chain(line.split_whitespace()).collect();

        writeln!(self.log, "{} verbund {line}", rfc3339(now()))?;
        let said = self.cli.say_in(&enter, &arguments)?;
        writeln!(
            self.log,
            "{} exit code {}\n{:.600}{}",
            rfc3339(now()),
            said.code,
            said.out,
            said.err
        )?;

        if timeout < COMMAND_TIMEOUT && said.code > 100 {
            *self.done.kinds.entry("killed").or_default() += 1;
        }
        Ok(said)
    }
}

fn order_name(number: usize) -> String {
    format!("{PREFIX}order-{number}")
}

/// Returns true for the status of an order that has been ended, and was never active.
fn is_cancelled(status: &Value) -> bool {
    let is_ended =
        ["ending", "retained", "withdrawn"].iter().any(|state| status["state"] == *state);
    is_ended && status["activated"].is_null()
}

/// Returns name and status of the owners' resources in the output of `get`.
fn owned(said: &Said) -> Result<Vec<(String, Value)>> {
    ensure!(said.code == 0, "{}", said.all());
    let list: Value = serde_json::from_str(&said.out)?;
    let Some(items) = list["items"].as_array() else { bail!("not a list: {list}") };

    let text = |value: &Value| value.as_str().unwrap_or_default().to_owned();
    let all = items.iter().map(|item| (text(&item["metadata"]["name"]), item["status"].clone()));
    Ok(all.filter(|(name, _)| name.starts_with(PREFIX)).collect())
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::is_cancelled;

    #[test]
    fn only_an_ended_order_that_was_never_active_is_cancelled() {
        assert!(is_cancelled(&json!({ "state": "ending", "activated": null })));

        assert!(!is_cancelled(&json!({ "state": "providing", "activated": null })));
        assert!(!is_cancelled(
            &json!({ "state": "retained", "activated": "2027-01-01T00:00:00Z" })
        ));
    }
}
