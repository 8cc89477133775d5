//! Keeps the statements of orders: at each change of an order or its workload, and at the end of
//! each month.

use std::collections::BTreeSet;

use verbund_model::catalogue::{
    Decimal, Health, Measure, Meter, MonthlyStatement, Order, OrderName, OrderState, StatementLine,
    Unit,
};
use verbund_model::local::Month;
use verbund_model::phrase::{self};
use verbund_model::resource::{CopyPhase, CopyRole, Incident, Millis, PlacedCopy};
use verbund_model::view::Kind;
use verbund_model::{
    Accepted, ClusterName, Command, Refusal, SiteName, UnitName, WorkloadName, WrittenResource,
};

use crate::command::offer_form::between;
use crate::command_context::{CommandContext, Decision, invalid, within};
use crate::format::{GAPS_ARE_UNMEASURED, ORDER_HISTORY};
use crate::index::Due;
use crate::limits::{CLOSING_BATCH, MAX_PRICES, MAX_STATEMENT_LINES, PLANNED_DOWNTIME};
use crate::object::{Object, label};
use crate::state::State;

impl State {
    /// Returns true if the leader has to submit [`Command::CloseMonth`] at `now`.
    #[must_use]
    pub fn has_month_to_close(&self, now: Millis) -> bool {
        self.index.orders.due.get_min().is_some_and(|(at, _)| *at <= now) || self.has_gap_work(now)
    }

    fn open_statement(&self, order: &OrderName) -> Option<&MonthlyStatement> {
        let month = self.index.orders.open_months.get(order)?;
        self.statement(&(order.clone(), *month)).map(|held| &held.value)
    }

    /// Returns the order's statement for the month of `now`, without storing the months that have
    /// ended before.
    fn running_statement(&self, order: &OrderName, now: Millis) -> Option<MonthlyStatement> {
        let mut statement = self.open_statement(order)?.clone();
        self.cross_gaps(&mut statement);
        while statement.month.end() <= now {
            statement = statement.close()?;
            self.cross_gaps(&mut statement);
        }
        Some(statement)
    }

    fn workloads_at(&self, site: &SiteName) -> impl Iterator<Item = WorkloadName> + use<'_> {
        self.clusters_of(site).flat_map(|cluster| self.index.copies.of(&cluster))
    }

    fn copies_of(&self, workload: &WorkloadName) -> &[PlacedCopy] {
        self.placement(workload).map_or(&[], |found| &found.value.copies)
    }
}

impl CommandContext<'_> {
    /// Updates the meters of the orders that this entry affects.
    pub(crate) fn settle_meters(&mut self) {
        let orders = &self.state.index.orders;
        if orders.open_months.is_empty()
            && !matches!(self.author.statement.command, Command::Order { .. })
        {
            return;
        }

        let measures_agents = self.state.format() >= GAPS_ARE_UNMEASURED;
        let mut names = BTreeSet::new();
        let mut add = |workload: &WorkloadName| {
            names.extend(orders.sharing.of(workload).update(workload.clone()))
        };
        for event in &self.events {
            match &event.object {
                Object::Order(held) => add(&held.value.name),
                Object::Workload(held) => add(&held.value.name),
                Object::Secret(held) => add(&held.value.workload),
                Object::Consent(held) if measures_agents => add(&held.value.workload),
                Object::Placement(held) => add(&held.value.workload),
                Object::Lease(held) if measures_agents => {
                    self.state.index.copies.of(&held.value.cluster).iter().for_each(&mut add)
                }
                Object::Presence(held) => {
                    self.state.workloads_at(&held.value.site).for_each(|name| add(&name))
                }
                Object::NodeAbsence(held) => {
                    let node = self.state.node(&held.value.node).into_iter();
                    node.flat_map(|node| self.state.workloads_at(&node.value.site))
                        .for_each(|name| add(&name));
                }
                _ => {}
            }
        }

        names.iter().for_each(|name| self.settle_meter(name));
    }

    /// Updates the meters of the orders on a cluster whose agent has lost or regained it.
    pub(crate) fn settle_meters_at(&mut self, cluster: &ClusterName) {
        if self.state.format() < GAPS_ARE_UNMEASURED {
            return;
        }
        for workload in self.state.index.copies.of(cluster) {
            let orders = self.state.index.orders.sharing.of(&workload).update(workload);
            orders.iter().for_each(|name| self.settle_meter(name));
        }
    }

    fn settle_meter(&mut self, name: &OrderName) {
        let Some(order) = self.state.order(name).map(|held| &held.value) else { return };
        let running = self.state.running_statement(name, self.now);
        let before = running.as_ref().and_then(|statement| statement.meter.as_ref());
        let meter = self.meter_of(order, before);
        if meter.as_ref() == before {
            return;
        }

        let is_first = running.is_none() && order.activated == Some(self.now);
        let mut statement = running.unwrap_or_else(|| empty_statement(order, self.now));
        statement.advance(self.now);
        statement.provider = order.provider.clone();
        if let Some(meter) = &meter
            && !statement.lines.iter().any(|line| line.is_of(&order.provider, meter))
        {
            statement.lines.extend(self.lines_of(order, is_first));
        }
        statement.meter = meter;
        self.put_statement(statement);
    }

    /// Closes the order's statements whose month is over, and stores that of the running month.
    fn put_statement(&mut self, mut statement: MonthlyStatement) {
        self.close_months(&statement.order);
        statement.advance(self.now);
        self.put(statement);
    }

    fn close_months(&mut self, order: &OrderName) {
        while let Some(mut over) =
            self.state.open_statement(order).filter(|one| one.month.end() <= self.now).cloned()
        {
            self.state.cross_gaps(&mut over);
            let next = over.close();
            self.put(over);
            next.into_iter().for_each(|next| self.put(next));
        }
    }

    /// Returns a line for each price of the order's plan. Only the first plan charges `once`.
    fn lines_of(&self, order: &Order, is_first: bool) -> Vec<StatementLine> {
        let plan = self
            .state
            .offer(&order.entry, &order.version)
            .and_then(|offer| offer.plan(&order.plan).cloned());
        let prices = plan.into_iter().flat_map(|plan| plan.prices);
        let lines = prices.filter_map(|price| {
            let is_once = Unit::named(&price.unit) == Some(Unit::Once);
            (is_first || !is_once).then(|| StatementLine {
                provider: order.provider.clone(),
                version: order.version.clone(),
                plan: order.plan.clone(),
                unit: price.unit,
                price: price.euros,
                corrects: None,
                measure: Measure(if is_once { Decimal::SCALE } else { 0 }),
                quantity: Decimal::ZERO,
                cost: Decimal::ZERO,
            })
        });
        lines.collect()
    }

    /// Returns what counts for an order from now on. Nothing does while its provider is excluded.
    fn meter_of(&self, order: &Order, before: Option<&Meter>) -> Option<Meter> {
        let (service_until, storage_until) = match order.state {
            _ if order.activated.is_none() || !self.is_member(&order.provider) => return None,
            OrderState::Active => (None, None),
            OrderState::Ending => {
                (order.until, order.until.map(|until| until + self.retention(order)))
            }
            OrderState::Retained => (Some(order.since), order.until),
            _ => return None,
        };

        let own = self.state.living(&order.name).ok();
        let copies = self.state.copies_of(&order.name);
        let count = |roles: &[CopyRole]| {
            copies.iter().filter(|copy| roles.contains(&copy.role)).count() as u64
        };
        let (active, storing) =
            (count(&[CopyRole::Active]), count(&[CopyRole::Active, CopyRole::Standby]));
        let amounts =
            own.map(|workload| workload.spec.requirements.amounts.clone()).unwrap_or_default();
        let storage_bytes = match before {
            // The volumes stay after the workload is deleted.
            Some(before) if own.is_none() && !order.serves(self.now) => before.storage_bytes,
            _ => amounts.storage_bytes.saturating_mul(storing),
        };

        Some(Meter {
            version: order.version.clone(),
            plan: order.plan.clone(),
            service_until,
            storage_until,
            cpu_millis: amounts.cpu_millis.saturating_mul(active),
            memory_bytes: amounts.memory_bytes.saturating_mul(active),
            storage_bytes,
            health: self.health_of(order, before),
            planned_until: before.map_or(0, |before| self.planned_until(order, before)),
        })
    }

    fn health_of(&self, order: &Order, before: Option<&Meter>) -> Health {
        let workload = order.shared_workload.as_ref().unwrap_or(&order.name);
        let is_up = |copy: &PlacedCopy| {
            let is_gone =
                self.is_lost(&copy.cluster) || self.state.is_at_excluded_site(&copy.cluster);
            // No verdict shows that an exclusive copy stops while its site is away.
            let site = self.state.cluster(&copy.cluster).map(|cluster| &cluster.value.site);
            let lacks_lease =
                copy.generation > 0 && site.is_some_and(|site| self.state.is_away(site, self.now));
            copy.role == CopyRole::Active
                && copy.phase == CopyPhase::Ready
                && !is_gone
                && !lacks_lease
        };
        // Deleting the workload must not hide an outage.
        let was_measured =
            |before: &Meter| before.version == order.version && before.health != Health::Unmeasured;
        let is_measured =
            self.state.workload(workload).is_some() || before.is_some_and(was_measured);

        let mut ready = self.state.copies_of(workload).iter().filter(|copy| is_up(copy)).peekable();
        match (is_measured, ready.peek().is_some()) {
            (false, _) => Health::Unmeasured,
            (true, false) => Health::Down,
            (true, true) if ready.any(|copy| self.is_observed(&copy.cluster)) => Health::Up,
            (true, true) => Health::Unknown,
        }
    }

    /// Returns false if the last report about a cluster's copies may be out of date, because its
    /// agent does not answer or cannot reach the cluster.
    fn is_observed(&self, name: &ClusterName) -> bool {
        let is_silent = self.state.lease(name).is_some_and(|lease| !lease.value.open);
        let seen = self.state.cluster(name).and_then(|cluster| cluster.value.observation.as_ref());
        self.state.format() < GAPS_ARE_UNMEASURED
            || (!is_silent && seen.is_none_or(|seen| seen.ready))
    }

    /// Returns until when downtime is planned. A change or move of a running service allows some; a
    /// loss ends that.
    fn planned_until(&self, order: &Order, before: &Meter) -> Millis {
        use Command as C;
        match self.author.statement.command {
            C::ApplyWorkload { .. }
            | C::ApplySecret { .. }
            | C::Relocate { .. }
            | C::Failback { .. }
            | C::StartDrill { .. }
            | C::Apply { resource: WrittenResource::NodeAbsence(_) }
                if before.health == Health::Up =>
            {
                self.now + PLANNED_DOWNTIME
            }
            C::Order { .. } | C::GiveConsent { .. } | C::WithdrawConsent { .. }
                if before.health == Health::Up && self.moves_or_restarts(&order.name) =>
            {
                self.now + PLANNED_DOWNTIME
            }
            C::SubmitVerdict { .. } | C::PlanNext { .. } | C::Failover { .. } => 0,
            _ => before.planned_until,
        }
    }

    /// Returns true if this entry has rolled a workload back, or if its new consent no longer covers
    /// the site where it runs.
    fn moves_or_restarts(&self, workload: &WorkloadName) -> bool {
        let has = |kind| self.events.iter().any(|event| event.object.kind() == kind);
        let is_covered = |copy: &PlacedCopy| {
            let both = self.state.consent(workload).zip(self.state.cluster(&copy.cluster));
            both.is_some_and(|(consent, cluster)| {
                consent.value.sites.is_empty() || consent.value.sites.contains(&cluster.value.site)
            })
        };

        let mut active =
            self.state.copies_of(workload).iter().filter(|copy| copy.role == CopyRole::Active);
        let moves = has(Kind::Consent) && !active.all(is_covered);
        let restarts = has(Kind::Workload) && has(Kind::Change);
        self.state.format() >= ORDER_HISTORY && (moves || restarts)
    }

    /// Fails if the running statement could not take the lines of another plan.
    pub(super) fn check_room_for_lines(&self, order: &OrderName) -> Result<(), Refusal> {
        let lines = self
            .state
            .running_statement(order, self.now)
            .map_or(0, |statement| statement.lines.len());
        within(phrase::statement_lines, lines as u64 + MAX_PRICES, MAX_STATEMENT_LINES)
    }

    /// Sets the quantity of a reported unit for a whole month. For a closed month, the running
    /// statement gets the difference.
    pub(super) fn report_usage(
        &mut self,
        order: &Order,
        unit: &UnitName,
        quantity: Decimal,
        month: Option<Month>,
    ) -> Decision {
        between("quantity", quantity, i32::MAX)?;
        if order.activated.is_none() || (month.is_none() && order.state.is_final()) {
            return Err(super::not_possible(order));
        }

        let running = self.state.running_statement(&order.name, self.now);
        let mut running = running.unwrap_or_else(|| empty_statement(order, self.now));
        let corrects = month.filter(|month| *month != running.month);
        let (mut line, billed) = self.reported_so_far(&running, unit, corrects)?;
        if billed == quantity.millionths() {
            return Ok(Accepted::Unchanged {
                version: self.existing::<Order>(&order.name)?.version,
            });
        }

        line.corrects = corrects;
        let at = running.lines.iter().rposition(|one| {
            (&one.unit, one.corrects, &one.provider, &one.version, &one.plan)
                == (unit, corrects, &line.provider, &line.version, &line.plan)
        });
        match at.and_then(|at| running.lines.get_mut(at)) {
            Some(found) => found.measure.0 += quantity.millionths() - billed,
            None => {
                within(
                    phrase::statement_lines,
                    running.lines.len() as u64 + 1,
                    MAX_STATEMENT_LINES,
                )?;
                running.lines.push(StatementLine {
                    measure: Measure(quantity.millionths() - billed),
                    ..line
                });
            }
        }

        self.put_statement(running);
        Ok(self.changed())
    }

    /// Returns the line that prices a reported unit in a month, and the month's quantity with all
    /// corrections in millionths.
    fn reported_so_far(
        &self,
        running: &MonthlyStatement,
        unit: &UnitName,
        closed: Option<Month>,
    ) -> Result<(StatementLine, i128), Refusal> {
        let key = |month| (running.order.clone(), month);
        let month = closed.unwrap_or(running.month);
        let missing = || Refusal::NotFound { what: label::<MonthlyStatement>(&key(month)) };
        let earlier = (month < running.month)
            .then(|| self.state.tables.statements.range(key(month)..key(running.month)));
        let all: Vec<&MonthlyStatement> =
            earlier.into_iter().flatten().map(|(_, held)| &held.value).chain([running]).collect();

        let first = all.first().filter(|first| first.month == month).ok_or_else(missing)?;
        let reported = first.lines.iter().filter(|line| {
            Unit::named(&line.unit).is_none()
                && line.corrects.is_none()
                && line.provider == running.provider
        });
        // A plan may have been changed and changed back, so its lines need not be the last ones.
        let is_present = |line: &&StatementLine| {
            first.meter.as_ref().is_some_and(|meter| line.is_of(&first.provider, meter))
        };
        let line =
            reported.clone().filter(|line| line.unit == *unit).max_by_key(is_present).ok_or_else(
                || {
                    let units: BTreeSet<&str> = reported.map(|line| line.unit.as_str()).collect();
                    let units = if units.is_empty() {
                        "-".to_owned()
                    } else {
                        Vec::from_iter(units).join(", ")
                    };
                    invalid("unit", phrase::unit_not_reported(unit, units))
                },
            )?;

        let lines = all.iter().flat_map(|one| {
            one.lines.iter().filter(|line| line.corrects.unwrap_or(one.month) == month)
        });
        let own = lines.filter(|line| line.unit == *unit && line.provider == running.provider);
        Ok((line.clone(), own.map(|line| line.measure.0).sum()))
    }

    /// Does the next part of the work that time has made due.
    pub(crate) fn close_month(&mut self) -> Accepted {
        let due = self
            .state
            .index
            .orders
            .due
            .iter()
            .take_while(|(at, _)| *at <= self.now)
            .take(CLOSING_BATCH);
        let due: Vec<Due> = due.map(|(_, due)| due.clone()).collect();
        for one in &due {
            match one {
                Due::Closing(order) => self.close_months(order),
                Due::Statement(order, month) => {
                    self.delete::<MonthlyStatement>(&(order.clone(), *month))
                }
                Due::Order(name) => self.forget_order(name),
            }
        }

        for order in self.state.orders_behind_gaps() {
            if let Some(running) = self.state.running_statement(&order, self.now) {
                self.put_statement(running);
            }
        }
        self.state.forget_counted_gaps();

        let is_unchanged = due.is_empty() && self.events.is_empty();
        if is_unchanged {
            Accepted::Unchanged { version: self.state.federation().version }
        } else {
            self.changed()
        }
    }

    /// Deletes an order with everything that is left of it, so that its name is free again.
    fn forget_order(&mut self, name: &OrderName) {
        let Some(order) = self.state.order(name).map(|held| held.value.clone()) else { return };
        let later = self.state.tables.statements.range((name.clone(), Month::of(order.since))..);
        let later: Vec<_> =
            later.map(|(key, _)| key.clone()).take_while(|(of, _)| of == name).collect();
        later.iter().for_each(|key| self.delete::<MonthlyStatement>(key));
        if self.state.workload(name).is_none() {
            self.state
                .index
                .incidents
                .of(name)
                .iter()
                .for_each(|incident| self.delete::<Incident>(incident));
        }
        self.forget_history(name);
        self.delete::<Order>(name);
        self.forget_versions(&order.entry);
    }
}

fn empty_statement(order: &Order, now: Millis) -> MonthlyStatement {
    MonthlyStatement {
        order: order.name.clone(),
        month: Month::of(now),
        customer: order.customer.clone(),
        provider: order.provider.clone(),
        entry: order.entry.clone(),
        closed: false,
        until: now,
        lines: Vec::new(),
        total: Decimal::ZERO,
        measured_millis: 0,
        unmeasured_millis: 0,
        planned_downtime_millis: 0,
        downtime_millis: 0,
        availability: None,
        meter: None,
    }
}
