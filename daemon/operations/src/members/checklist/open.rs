//! The rules that decide which items of a checklist are open.

use std::collections::{BTreeMap, BTreeSet};

use verbund_machine::planner::Protection;
use verbund_model::catalogue::Order;
use verbund_model::resource::{Cause, CopyRole, Placement, Site, Waiting};
use verbund_model::{ClusterName, OrgName, SiteName, WorkloadName};

use super::access::Access;
use super::facts::{Facts, Resources};
use super::keys::Keys;
use super::{Duty, Excluded, Item, What};
use crate::workloads::secret::outline::{Needs, SecretOutline, Source};

/// One exclusion in one state.
pub(super) struct Scope<'a> {
    facts: &'a Facts,
    all: &'a Resources,
    excluded: &'a Excluded,
    members: BTreeSet<&'a OrgName>,
    secrets: BTreeMap<&'a WorkloadName, Vec<&'a SecretOutline>>,
    /// The orders that their customers can use, each with its version.
    orders: BTreeMap<&'a WorkloadName, (u64, &'a Order)>,
}

fn of(owner: &OrgName, what: What) -> Item {
    Item { owner: Some(owner.clone()), what }
}

const fn of_coordinators(what: What) -> Item {
    Item { owner: None, what }
}

impl<'a> Scope<'a> {
    pub(super) fn new(facts: &'a Facts, excluded: &'a Excluded) -> Self {
        let all = &*facts.resources;
        let members = all.organisations.iter().filter(|one| one.standing.is_member());
        let members = members.map(|one| &one.name).collect();
        let serving = all.orders.iter().filter(|(_, order)| order.serves(facts.now));
        let orders = serving.map(|(version, order)| (&order.name, (*version, order))).collect();

        let mut secrets = BTreeMap::<_, Vec<_>>::new();
        for secret in &all.secrets {
            secrets.entry(&secret.workload).or_default().push(secret);
        }
        Self { facts, all, excluded, members, secrets, orders }
    }

    /// Keys come before secrets, because a copied key could read or replace the new values.
    pub(super) fn items(&self) -> Vec<Item> {
        let placements = || self.all.placements.iter();
        // Stopping an old copy may destroy traces.
        let evidence = Duty::Evidence.task(self.excluded);
        let (mut all, tasks): (Vec<Item>, Vec<Item>) =
            self.tasks().into_iter().partition(|item| item.id(self.excluded).ends_with(&evidence));

        all.extend(placements().flat_map(|one| self.copies(one)));
        all.extend(placements().filter_map(|one| self.place(one)));
        all.extend(self.orphans());
        all.extend(self.keys());
        all.extend(self.order_keys());
        all.extend(self.orders.values().filter_map(|(version, order)| self.order(*version, order)));
        all.extend(self.all.secrets.iter().filter_map(|secret| self.secret(secret)));
        all.extend(self.findings());
        all.extend(placements().filter_map(|one| self.standby(one)));
        all.extend(self.files());
        all.extend(self.changes());
        all.extend(tasks);

        // A former member cannot end an item. Its workloads are items of the coordinators.
        all.retain(|item| item.owner.as_ref().is_none_or(|owner| self.members.contains(owner)));
        all
    }

    fn is_there(&self, cluster: &ClusterName) -> bool {
        self.all.clusters.get(cluster).is_some_and(|site| self.excluded.sites.contains(site))
    }

    fn sites(&self) -> impl Iterator<Item = &'a Site> {
        let all = self.all.sites.iter().map(|(_, site)| site);
        all.filter(|site| self.excluded.sites.contains(&site.name))
    }

    /// Returns the member sites that were admitted after the exclusion.
    fn new_sites(&self) -> impl Iterator<Item = &'a Site> {
        let later = self.all.sites.iter().filter(|(admitted, _)| *admitted > self.excluded.at);
        later.map(|(_, site)| site).filter(|site| site.standing.is_member())
    }

    /// Returns the organisation that ran the excluded site, if it stays a member.
    fn operator(&self) -> Option<&'a OrgName> {
        self.sites().map(|site| &site.organisation).find(|name| self.members.contains(name))
    }

    pub(super) fn invitations(&self) -> Vec<String> {
        let Some(operator) = self.operator() else { return Vec::new() };
        if self.new_sites().any(|site| site.organisation == *operator) {
            return Vec::new();
        }

        let is_free =
            |name: &String| self.all.sites.iter().all(|(_, one)| one.name.as_str() != name);
        let invite = |site: &Site| {
            let dash = if site.name.as_str().ends_with(char::is_numeric) { "-" } else { "" };
            let name =
                (2_u32..).map(|number| format!("{}{dash}{number}", site.name)).find(is_free)?;
            Some(format!("verbund invite {name} --org {operator} --out {name}.invitation"))
        };
        self.sites().filter_map(invite).collect()
    }

    fn copies(&self, placement: &Placement) -> Vec<Item> {
        // A workload that is being deleted starts nowhere else.
        let needs = self.all.workloads.get(&placement.workload);
        let protection = needs.map_or(Protection::Parallel, |needs| Protection::of(&needs.mode));

        let stopping = placement.copies.iter().filter(|copy| copy.role == CopyRole::Stopping);
        let copies = stopping.filter(|copy| self.is_there(&copy.cluster)).map(|copy| What::Copy {
            workload: placement.workload.clone(),
            cluster: copy.cluster.clone(),
            epoch: copy.epoch,
            protection,
        });
        copies.map(of_coordinators).collect()
    }

    /// Returns the workload of a placement that shows a trace of the exclusion. After the next move
    /// it has none, so that later outages do not open the checklist again.
    fn affected(&self, placement: &Placement) -> Option<&'a Needs> {
        let mut places = placement.copies.iter().map(|copy| &copy.cluster).chain(&placement.home);
        let is_affected =
            placement.cause == Cause::Excluded || places.any(|cluster| self.is_there(cluster));
        self.all.workloads.get(&placement.workload).filter(|_| is_affected)
    }

    fn place(&self, placement: &Placement) -> Option<Item> {
        let needs = self.affected(placement)?;
        let owner = &needs.organisation;
        let ran_there = placement.home.as_ref().is_some_and(|home| self.is_there(home));
        if needs.has_data() && ran_there && placement.waiting == Some(Waiting::Person) {
            return Some(of(owner, What::SuspectData(placement.workload.clone())));
        }

        let mut active = placement.copies.iter().filter(|copy| copy.role == CopyRole::Active);
        let is_open = match &placement.waiting {
            // The old copy has its own item.
            Some(Waiting::Fence { .. }) => false,
            Some(Waiting::Window) | None => active.any(|copy| self.is_there(&copy.cluster)),
            Some(_) => true,
        };

        let (workload, waiting) = (placement.workload.clone(), placement.waiting.clone());
        is_open.then(|| of(owner, What::Place { workload, waiting }))
    }

    fn standby(&self, placement: &Placement) -> Option<Item> {
        let needs = self.affected(placement).filter(|needs| needs.standby.is_some())?;
        let has = |role| {
            placement.copies.iter().any(|copy| copy.role == role && !self.is_there(&copy.cluster))
        };
        if !has(CopyRole::Active) || has(CopyRole::Standby) {
            return None;
        }

        let closed = |secret: &SecretOutline| {
            let sites = self.new_sites().map(|site| site.name.clone());
            let sites: BTreeSet<SiteName> =
                sites.filter(|site| !secret.recipients.contains(site)).collect();
            let is_needed = needs.sealed().any(|name| *name == secret.name);
            (is_needed && !sites.is_empty())
                .then(|| (secret.clone(), needs.source(&secret.name), sites))
        };
        let closed = self.secrets_of(&placement.workload).filter_map(closed).collect();
        Some(of(
            &needs.organisation,
            What::Standby { workload: placement.workload.clone(), closed },
        ))
    }

    fn secrets_of(&self, name: &WorkloadName) -> impl Iterator<Item = &'a SecretOutline> + Clone {
        self.secrets.get(name).cloned().unwrap_or_default().into_iter()
    }

    fn orphans(&self) -> impl Iterator<Item = Item> {
        let all = self.all.workloads.iter();
        let orphans =
            all.filter(|(_, one)| self.excluded.organisations.contains(&one.organisation));
        orphans.map(|(name, _)| {
            let orders = self.orders.values().map(|(_, order)| order);
            let served = orders.filter(|order| {
                order.name == *name || order.shared_workload.as_ref() == Some(name)
            });
            let customers = served.map(|order| order.customer.clone()).collect();
            of_coordinators(What::Orphan { workload: name.clone(), customers })
        })
    }

    fn keys(&self) -> Vec<Item> {
        let Some(operator) = self.operator() else { return Vec::new() };
        let keys = Keys::of(operator, self.all, self.excluded);

        keys.later().chain(keys.old()).map(|what| of(operator, what)).collect()
    }

    fn order_keys(&self) -> Option<Item> {
        let operator = self.operator()?;
        let stored = self.all.order_keys.iter().find(|one| one.organisation == *operator)?;
        let mut revoked = self.all.keys.iter().filter(|(.., key)| key.revoked);
        revoked
            .any(|(.., key)| stored.holders.contains_key(&key.id))
            .then(|| of(operator, What::OrderKey))
    }

    fn order(&self, version: u64, order: &Order) -> Option<Item> {
        if self.excluded.organisations.contains(&order.provider) {
            // If it has a workload, coordinators can give it a new provider.
            let mut workloads = order.shared_workload.iter().chain([&order.name]);
            return (!workloads.any(|name| self.all.workloads.contains_key(name)))
                .then(|| of(&order.customer, What::Provider { order: order.name.clone() }));
        }
        // A hand-over drops the access data.
        if order.access.is_none() && !self.excluded.organisations.is_empty() {
            return Some(of(&order.provider, What::access(order, true, Vec::new())));
        }

        let needs = self.all.workloads.get(&order.name).filter(|_| order.has_workload)?;
        let given = |secret: &&SecretOutline| needs.source(&secret.name) == Source::Given;
        let set = self.facts.access_set.get(&order.name).copied().unwrap_or(version);
        let secrets = self.secrets_of(&order.name).filter(given);
        let access = Access::open(self.excluded, secrets.clone(), set)?;

        let known = secrets.filter(|one| self.excluded.knows(one)).map(|one| one.name.clone());
        Some(of(&order.provider, What::access(order, access == Access::Known, known.collect())))
    }

    fn secret(&self, secret: &SecretOutline) -> Option<Item> {
        let needs =
            self.all.workloads.get(&secret.workload).filter(|_| self.excluded.knows(secret))?;
        let source = needs.source(&secret.name);
        let is_ordered = self.orders.get(&secret.workload).is_some_and(|(_, one)| one.has_workload);

        (!is_ordered || source != Source::Given)
            .then(|| of(&needs.organisation, What::Secret { secret: secret.clone(), source }))
    }

    fn findings(&self) -> impl Iterator<Item = Item> {
        self.all.findings.iter().filter_map(|finding| {
            let mut recipients = finding.sealed.as_ref()?.recipients.keys();
            let (_, site) = self.all.sites.iter().find(|(_, site)| site.name == finding.site)?;
            recipients
                .any(|name| self.excluded.sites.contains(name))
                .then(|| of(&site.organisation, What::Finding(finding.name.clone())))
        })
    }

    fn files(&self) -> Vec<Item> {
        let mut all = Vec::new();
        for copy in &self.facts.data_copies {
            let Some(needs) = self.all.workloads.get(&copy.workload) else { continue };
            for (cluster, files) in copy.clusters.iter().filter(|(at, _)| self.is_there(at)) {
                if files.has_late_or_kept() && files.discard.is_none() {
                    let (workload, cluster) = (copy.workload.clone(), cluster.clone());
                    all.push(of(&needs.organisation, What::Files { workload, cluster }));
                }
            }
        }
        all
    }

    /// A change does not name its exclusion, so it counts for the last one before it.
    fn changes(&self) -> impl Iterator<Item = Item> {
        self.all.changes.iter().filter_map(|(version, change)| {
            let last = self.all.exclusions.iter().rfind(|one| one.index <= *version)?;
            let (name, workload) = (change.name.clone(), change.workload.clone());
            (last == self.excluded && verbund_texts::is_exclusion(&change.description))
                .then(|| of(&change.organisation, What::Change { change: name, workload }))
        })
    }

    fn tasks(&self) -> Vec<Item> {
        let task = |duty: Duty| {
            let name = duty.task(self.excluded);
            self.all.tasks.iter().find(|task| task.name.as_str() == name)
        };
        let is_done = |duty| task(duty).is_some_and(|task| task.done.is_some());
        let has_data = self.all.workloads.values().any(Needs::has_data);

        // Both investigations need what the destruction ends.
        let is_due = |duty: &Duty| match duty {
            _ if self.excluded.sites.is_empty() => false,
            Duty::Evidence => task(Duty::Data).is_none(),
            Duty::Soundness => task(Duty::Data).is_none() && has_data,
            Duty::Credentials => true,
            Duty::Data => is_done(Duty::Evidence) && (is_done(Duty::Soundness) || !has_data),
        };
        // The site's operator is not the one to judge what came from there.
        let operator = |duty| self.operator().filter(|_| duty != Duty::Soundness).cloned();
        let duties = Duty::ALL
            .into_iter()
            .filter(|duty| task(*duty).is_none() && is_due(duty))
            .map(|duty| of_coordinators(What::Duty { duty, operator: operator(duty) }));

        let own = self.all.tasks.iter().filter(|task| task.directive == Some(self.excluded.number));
        let open = own.filter(|task| task.done.is_none()).map(|task| Item {
            // Coordinators can close every task.
            owner: task.organisation.clone().filter(|name| self.members.contains(name)),
            what: What::Task { name: task.name.clone(), summary: task.summary.clone() },
        });
        duties.chain(open).collect()
    }
}
