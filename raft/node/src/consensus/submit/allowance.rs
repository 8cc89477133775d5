//! Counts the bytes that each member writes, so that none can fill the disks of all.
//!
//! Envelopes first use the daily budget of their organisation. If that is used up or the disk is
//! low, urgent ones still use a small reserve. A user's part of the reserve is limited, so that a
//! stolen key cannot prevent its own revocation.
//!
//! The leader sees all envelopes. The counts are only in memory, so a new leader may accept another
//! budget.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use verbund_identity::Statement;
use verbund_machine::State;
use verbund_machine::budgets::{Payer, is_urgent};
use verbund_model::resource::Millis;
use verbund_model::{ClusterName, Command, OrgName, UserId};

const DAY: Duration = Duration::from_secs(24 * 3600);
const MIB: u64 = 1 << 20;
/// Bytes of an urgent envelope. The largest is an appointment with the signatures of 32 sites.
const MAX_URGENT: u64 = 16 * 1024;
/// The daily reserve of an organisation, and that of all its sub-organisations together.
const ORGANISATION_RESERVE: u64 = 16 * MIB;
/// The daily reserve of a user: about 4,000 failovers.
const USER_RESERVE: u64 = 2 * MIB;
/// The least daily budget of an agent.
const AGENT_BUDGET: u64 = 256 * MIB;
/// The daily reserve of an agent for its reports. It has as much again for fencing, because tenants
/// can cause any number of reports.
const AGENT_RESERVE: u64 = 32 * MIB;
/// How often unused accounts are dropped.
const SWEEP_INTERVAL: Duration = Duration::from_secs(60);

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Account {
    Budget(OrgName),
    Reserve { top: OrgName, is_of_top: bool },
    UserReserve(OrgName, Option<UserId>),
    AgentBudget(ClusterName),
    AgentReserve { cluster: ClusterName, is_for_fencing: bool },
}

/// An envelope that is to be written.
pub(super) struct Demand {
    pub(super) payer: Payer,
    bytes: u64,
    is_urgent: bool,
    /// True for the commands with which an agent gets its lease and confirms stops.
    is_for_fencing: bool,
    /// The daily budget of a member. `None` if the federation has no budgets.
    pub(super) daily_bytes: Option<u64>,
}

impl Demand {
    /// Describes an envelope of this length. Returns `None` for nodes and coordinators, which have no
    /// limit.
    pub(super) fn of(state: &State, signed: &Statement, bytes: u64, now: Millis) -> Option<Self> {
        let Statement { key, command, .. } = signed;
        let payer = state.payer(key, now)?;

        let is_wanted = match payer {
            Payer::Member { .. } => bytes <= MAX_URGENT && is_urgent(command),
            Payer::Agent { .. } => true,
        };
        let is_urgent = is_wanted && state.authorise(key, command, now).is_ok();
        let daily_bytes = state.budget(payer.top()).map(|budget| budget.daily_bytes);
        let is_for_fencing = matches!(
            command,
            Command::OpenSession {} | Command::RegisterStart { .. } | Command::Receipt { .. }
        );
        Some(Self { payer, bytes, is_urgent, is_for_fencing, daily_bytes })
    }
}

/// The bytes that were charged to each account.
#[derive(Debug, Default)]
pub(super) struct Charge(Vec<Account>, u64);

/// The bytes that an account has used. They drain at the rate of its limit.
#[derive(Clone, Copy)]
struct Level {
    bytes: u64,
    limit: u64,
    at: Instant,
}

impl Level {
    fn drained(self, now: Instant) -> Self {
        let passed = now.saturating_duration_since(self.at);
        let bytes = u128::from(self.limit) * passed.as_millis() / DAY.as_millis();
        match u64::try_from(bytes).unwrap_or(u64::MAX) {
            // Frequent attempts must not lose the time that has passed.
            0 => self,
            bytes => Self { bytes: self.bytes.saturating_sub(bytes), at: now, ..self },
        }
    }
}

#[derive(Default)]
pub(super) struct Allowances {
    levels: BTreeMap<Account, Level>,
    swept: Option<Instant>,
}

impl Allowances {
    /// Charges an envelope. Returns `None` if it may not be written.
    pub(super) fn charge(&mut self, demand: &Demand, is_low: bool, now: Instant) -> Option<Charge> {
        self.sweep(now);

        let within_budget = match demand.daily_bytes {
            _ if is_low => None,
            None => Some(Charge::default()),
            Some(daily) => self.take(budget(&demand.payer, daily), demand.bytes, now),
        };
        if within_budget.is_some() || !demand.is_urgent {
            return within_budget;
        }
        self.take(reserve(demand), demand.bytes, now)
    }

    /// Takes back the charge for an envelope that was not written.
    pub(super) fn refund(&mut self, Charge(accounts, bytes): Charge) {
        for account in accounts {
            self.levels
                .entry(account)
                .and_modify(|one| one.bytes = one.bytes.saturating_sub(bytes));
        }
    }

    /// Charges all of these accounts, or none if one would exceed its limit.
    fn take(&mut self, limits: Vec<(Account, u64)>, bytes: u64, now: Instant) -> Option<Charge> {
        let raised = |(account, limit): (Account, u64)| {
            let empty = Level { bytes: 0, limit, at: now };
            let level = self.levels.get(&account).map_or(empty, |level| level.drained(now));
            let bytes = level.bytes.checked_add(bytes).filter(|bytes| *bytes <= limit)?;
            Some((account, Level { bytes, limit, ..level }))
        };
        let levels: Vec<(Account, Level)> =
            limits.into_iter().map(raised).collect::<Option<_>>()?;

        let accounts = levels.iter().map(|(account, _)| account.clone()).collect();
        self.levels.extend(levels);
        Some(Charge(accounts, bytes))
    }

    fn sweep(&mut self, now: Instant) {
        if self.swept.is_none_or(|at| now.saturating_duration_since(at) >= SWEEP_INTERVAL) {
            self.levels.retain(|_, level| level.drained(now).bytes > 0);
            self.swept = Some(now);
        }
    }
}

fn budget(payer: &Payer, daily_bytes: u64) -> Vec<(Account, u64)> {
    vec![match payer {
        Payer::Member { top, .. } => (Account::Budget(top.clone()), daily_bytes),
        Payer::Agent { cluster, .. } => {
            (Account::AgentBudget(cluster.clone()), daily_bytes.max(AGENT_BUDGET))
        }
    }]
}

fn reserve(demand: &Demand) -> Vec<(Account, u64)> {
    match &demand.payer {
        Payer::Member { organisation, top, user } => {
            let shared = Account::Reserve { top: top.clone(), is_of_top: organisation == top };
            let own = Account::UserReserve(organisation.clone(), user.clone());
            vec![(shared, ORGANISATION_RESERVE), (own, USER_RESERVE)]
        }
        Payer::Agent { cluster, .. } => {
            let (cluster, is_for_fencing) = (cluster.clone(), demand.is_for_fencing);
            vec![(Account::AgentReserve { cluster, is_for_fencing }, AGENT_RESERVE)]
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn demand(organisation: &str, user: &str, bytes: u64, is_urgent: bool) -> Demand {
        let top = organisation.split('-').next().unwrap().parse().unwrap();
        let (organisation, user) = (organisation.parse().unwrap(), user.parse().ok());
        let payer = Payer::Member { organisation, top, user };
        Demand { payer, bytes, is_urgent, is_for_fencing: false, daily_bytes: Some(24 * MIB) }
    }

    /// Returns how many of these envelopes pass in a row.
    fn passing(all: &mut Allowances, demand: &Demand, is_low: bool, now: Instant) -> usize {
        (0..1_000).take_while(|_| all.charge(demand, is_low, now).is_some()).count()
    }

    #[test]
    fn sub_organisations_share_the_budget() {
        let (mut all, now) = (Allowances::default(), Instant::now());

        assert_eq!(passing(&mut all, &demand("land-amt", "u", MIB, false), false, now), 24);
        assert_eq!(passing(&mut all, &demand("land", "u", MIB, false), false, now), 0);
        assert_eq!(passing(&mut all, &demand("stadt", "u", MIB, false), false, now), 24);
    }

    #[test]
    fn budget_returns_with_time() {
        let (mut all, now) = (Allowances::default(), Instant::now());
        let one = demand("land", "u", MIB, false);
        passing(&mut all, &one, false, now);

        assert_eq!(passing(&mut all, &one, false, now + DAY / 12), 2);
        assert_eq!(passing(&mut all, &one, false, now + 30 * DAY), 24);
        assert_eq!(all.levels.len(), 1);
    }

    #[test]
    fn one_user_cannot_use_the_whole_reserve() {
        let (mut all, now) = (Allowances::default(), Instant::now());

        assert_eq!(passing(&mut all, &demand("land", "thief", MIB, true), false, now), 24 + 2);
        assert_eq!(passing(&mut all, &demand("land", "admin", MIB, true), false, now), 2);
    }

    #[test]
    fn sub_organisations_leave_the_reserve_of_their_parent() {
        let (mut all, now) = (Allowances::default(), Instant::now());
        let mut flood = |user: usize| {
            passing(&mut all, &demand("land-amt", &format!("u{user}"), MIB, true), true, now)
        };

        assert_eq!((0..100).map(&mut flood).sum::<usize>(), 16);
        assert_eq!(passing(&mut all, &demand("land", "admin", MIB, true), true, now), 2);
    }

    #[test]
    fn low_disk_limits_a_federation_without_budgets() {
        let (mut all, now) = (Allowances::default(), Instant::now());
        let open = |is_urgent| Demand { daily_bytes: None, ..demand("land", "u", MIB, is_urgent) };

        assert_eq!(passing(&mut all, &open(false), false, now), 1_000);
        assert_eq!(passing(&mut all, &open(false), true, now), 0);
        assert_eq!(passing(&mut all, &open(true), true, now), 2);
    }

    #[test]
    fn reports_leave_the_reserve_for_fencing() {
        let (mut all, now) = (Allowances::default(), Instant::now());
        let payer = Payer::Agent { cluster: "c".parse().unwrap(), top: "land".parse().unwrap() };
        let report = Demand { payer, ..demand("land", "u", MIB, true) };

        assert_eq!(passing(&mut all, &report, true, now), 32);
        assert_eq!(passing(&mut all, &Demand { is_for_fencing: true, ..report }, true, now), 32);
    }

    #[test]
    fn refund_restores_the_budget() {
        let (mut all, now) = (Allowances::default(), Instant::now());
        let whole = demand("land", "u", 24 * MIB, false);

        let charge = all.charge(&whole, false, now).unwrap();
        all.refund(charge);
        assert_eq!(passing(&mut all, &whole, false, now), 1);
    }
}
