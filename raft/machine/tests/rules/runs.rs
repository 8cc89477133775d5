//! Runs many random federations, counts the events in them, and compares their final heads with
//! stored ones.
//!
//! The audit log covers every entry and its outcome, so a changed answer of `apply` leads to
//! another head. An independent implementation of the rules confirmed every outcome behind the
//! heads of format 1.
//!
//! A generator must draw the numbers for new commands only in the format that introduces them.
//! Another generator or another encoding of certificates also leads to other heads. Change it
//! alone, and store its heads with `VERBUND_BLESS=1` while `src` is unchanged.

use std::collections::BTreeMap;

use verbund_machine::{MIN_FORMAT, State};
use verbund_model::{Command, Outcome};

use crate::golden::{golden, head};

const SEED: u64 = 20_261_122;
const CASES_PER_FEDERATION: u64 = 2_000;
/// From this format on, each released format has heads of its own, and [recorded
/// entries](crate::released).
pub const FIRST_RECORDED_FORMAT: u32 = 6;

/// One of the random federations.
pub struct Run {
    pub seed: u64,
    pub number: u64,
    pub format: u32,
    /// How many random commands to apply.
    pub cases: u64,
}

/// How often each event happened, by group and name.
#[derive(Debug, Default)]
pub struct Counts(BTreeMap<(&'static str, String), u64>);

/// A group of events, how many different events of it must happen, and how often each of them must
/// happen at least.
pub type Least = (&'static str, usize, u64);

fn setting(name: &str, default: u64) -> u64 {
    std::env::var(name).map_or(default, |text| {
        text.parse().unwrap_or_else(|_| panic!("{name}={text} is not a number"))
    })
}

/// Runs federations with `cases` random commands in total. Formats after 1 get a fifth of that,
/// because most rules are the same. `federation` runs one federation and returns its final state.
pub fn run(
    test: &str,
    format: u32,
    cases: u64,
    least: &[Least],
    federation: impl Fn(&Run, &mut Counts) -> State,
) {
    // Some commands need a long history, so few federations contain them.
    let (cases, share) = if format == 1 { (cases, 1) } else { (cases / 5, 50) };
    let (seed, total) = (setting("VERBUND_SEED", SEED), setting("VERBUND_CASES", cases));
    println!(
        "again with: VERBUND_SEED={seed} VERBUND_CASES={total} cargo test -p verbund-machine --test rules {test} -- --include-ignored"
    );
    let (mut counts, mut heads) = (Counts::default(), Vec::new());
    for number in 0..total.div_ceil(CASES_PER_FEDERATION) {
        let cases = CASES_PER_FEDERATION.min(total - number * CASES_PER_FEDERATION);
        heads.push(head(&federation(&Run { seed, number, format, cases }, &mut counts)));
    }
    counts.print(format);
    if total >= cases {
        counts.check(least, share);
    }
    // Answers in later formats may still change.
    if format <= MIN_FORMAT && (seed, total) == (SEED, cases) {
        golden(&format!("{}-{format}.hex", test.replace('_', "-")), &heads);
    }
}

impl Counts {
    pub fn add(&mut self, group: &'static str, name: &str) {
        *self.0.entry((group, name.to_owned())).or_default() += 1;
    }

    pub fn add_outcome(&mut self, command: &Command, outcome: &Outcome) {
        match outcome {
            Outcome::Accepted(_) => {
                let command = serde_json::to_value(command).unwrap();
                self.add("accepted", command.as_object().unwrap().keys().next().unwrap());
            }
            Outcome::Refused(refusal) => self.add("refused", refusal.name()),
        }
    }

    pub fn print(&self, format: u32) {
        for ((group, name), count) in &self.0 {
            println!("format {format}: {group} {count:>7}  {name}");
        }
    }

    fn of<'a>(&'a self, group: &'a str) -> impl Iterator<Item = u64> + 'a {
        self.0.iter().filter(move |((of, _), _)| *of == group).map(|(_, count)| *count)
    }

    /// Panics if fewer than 60 % of the commands were accepted, or if too few kinds reached
    /// 1/`share` of their count in `least`.
    fn check(&self, least: &[Least], share: u64) {
        let (accepted, refused): (u64, u64) = (self.of("accepted").sum(), self.of("refused").sum());
        assert!(accepted * 100 >= (accepted + refused) * 60, "fewer than 60 % were accepted");
        for (group, kinds, times) in least {
            let times = times / share;
            let found = self.of(group).filter(|count| *count >= times).count();
            assert!(found >= *kinds, "{group}: only {found} of {kinds} happened {times} times");
        }
    }
}
