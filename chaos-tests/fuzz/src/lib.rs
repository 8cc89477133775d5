//! Fuzz targets for the parsers that we wrote and that a stranger can reach.
//!
//! `tests/mutations.rs` runs each target on its seeds and on random changes of them. `.ci/fuzz`
//! runs them with libFuzzer. Seeds, keys and signatures are the same in each process, so an input
//! that fails once fails again.
//!
//! **Never in this crate**: a socket, a clock, randomness, or a copy of a parser.

#![allow(clippy::unwrap_used, reason = "a panic is a finding")]

mod bundles;
mod charts;
mod dns;
mod drafts;
mod envelopes;
mod exports;
mod invitations;
mod peers;
mod portal;
mod rsync;
mod rules;
mod snapshots;

#[path = "../../../raft/machine/tests/rules/federation.rs"]
#[allow(dead_code)]
mod federation;
#[path = "../../../raft/machine/tests/rules/market.rs"]
#[allow(dead_code)]
mod market;
#[path = "../../../raft/machine/tests/rules/scenario.rs"]
#[allow(dead_code, unused_imports)] // shared with the tests of the machine
mod scenario;
#[path = "../../../raft/machine/tests/rules/support/mod.rs"]
mod support;

/// A parser with its checks.
pub struct Target {
    /// Valid inputs.
    pub seeds: Vec<Vec<u8>>,
    pub run: Run,
}

/// Returns true if the product accepts an input. Panics if a check fails.
pub type Run = Box<dyn Fn(&[u8]) -> bool + Send + Sync>;
pub type Create = fn() -> Target;

/// All targets by name.
pub const TARGETS: &[(&str, Create)] = &[
    ("peer-message", peers::messages),
    ("peer-document", peers::documents),
    ("snapshot", snapshots::stream),
    ("snapshot-row", snapshots::row),
    ("envelope", envelopes::forged),
    ("statement", envelopes::signed_by_member),
    ("invitation", invitations::target),
    ("dns-query", dns::target),
    ("portal-request", portal::target),
    ("audit-export", exports::audit),
    ("backup", exports::backup),
    ("rsync-output", rsync::target),
    ("rule-expression", rules::expressions),
    ("scanner-output", rules::scans),
    ("draft", drafts::target),
    ("chart-file", charts::target),
    ("bundle", bundles::target),
];

impl Target {
    fn new(
        seeds: impl IntoIterator<Item = Vec<u8>>,
        run: impl Fn(&[u8]) -> bool + Send + Sync + 'static,
    ) -> Self {
        Self { seeds: seeds.into_iter().collect(), run: Box::new(run) }
    }

    /// Joins targets. The first byte of an input chooses one.
    fn one_of(targets: Vec<Self>) -> Self {
        let numbered = (0..).zip(&targets).flat_map(|(number, one)| {
            one.seeds.iter().map(move |seed| [&[number], &seed[..]].concat())
        });
        let seeds: Vec<Vec<u8>> = numbered.collect();
        Self::new(seeds, move |input| {
            input.split_first().is_some_and(|(number, rest)| {
                (targets[usize::from(*number) % targets.len()].run)(rest)
            })
        })
    }
}

fn json(value: &impl serde::Serialize) -> Vec<u8> {
    serde_json::to_vec(value).unwrap()
}

/// Parses JSON. Checks that the value is the same after it was written and parsed again.
fn parsed<T: serde::Serialize + serde::de::DeserializeOwned + PartialEq + std::fmt::Debug>(
    input: &[u8],
) -> Option<T> {
    let value: T = serde_json::from_slice(input).ok()?;
    assert_eq!(serde_json::from_slice::<T>(&json(&value)).unwrap(), value);
    Some(value)
}
