//! Runs each fuzz target on its seeds, and on random changes of them. `VERBUND_SEED` chooses the
//! changes.

#![allow(clippy::unwrap_used)] // a panic fails the test

#[path = "../../../raft/machine/tests/rules/support/random.rs"]
#[allow(dead_code)] // shared with the tests of the machine
mod random;

use std::panic::{AssertUnwindSafe, catch_unwind};

use data_encoding::HEXLOWER;
use random::Random;
use verbund_fuzz::TARGETS;

const MUTATIONS: usize = 1000;

/// Bytes that are often at the edge of what a parser allows.
const EDGES: [&[u8]; 8] = [
    &[0],
    &[0x80],
    &[0xff; 4],
    &[0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 1],
    b"\"",
    b"-",
    b"9999999999",
    "ß".as_bytes(),
];

fn mutate(input: &mut Vec<u8>, random: &mut Random) {
    let at = random.below(input.len() + 1);
    let end = input.len().min(at + 1 + random.below(16));
    let edge = EDGES[random.below(EDGES.len())];
    match random.below(8) {
        0..3 => input.get_mut(at).into_iter().for_each(|byte| *byte ^= 1 << random.below(8)),
        3 => drop(input.drain(at..end)),
        4 => drop(input.splice(at..at, input[at..end].to_vec())),
        5 => drop(input.splice(at..at, edge.to_vec())),
        6 => drop(input.splice(at..input.len().min(at + edge.len()), edge.to_vec())),
        _ => input.truncate(at),
    }
}

#[test]
fn targets_accept_their_seeds() {
    for (name, create) in TARGETS {
        let target = create();
        assert!(!target.seeds.is_empty(), "{name} has no seeds");
        for (number, seed) in target.seeds.iter().enumerate() {
            assert!(
                (target.run)(seed),
                "{name} rejects seed {number}: {}",
                String::from_utf8_lossy(seed)
            );
        }
        assert!(
            target.seeds == create().seeds,
            "the seeds of {name} differ each time, so findings cannot be repeated"
        );
    }
}

#[test]
fn changed_seeds_pass_all_checks() {
    let seed = std::env::var("VERBUND_SEED").map_or(42, |seed| seed.parse().unwrap());
    let repeat = format!("repeat: VERBUND_SEED={seed} cargo test --workspace --test mutations");
    for (name, create) in TARGETS {
        let (target, mut random, mut rejected) = (create(), Random::new(seed), 0);
        for _ in 0..MUTATIONS {
            let mut input = target.seeds[random.below(target.seeds.len())].clone();
            (0..=random.below(3)).for_each(|_| mutate(&mut input, &mut random));
            match catch_unwind(AssertUnwindSafe(|| (target.run)(&input))) {
                Ok(is_accepted) => rejected += usize::from(!is_accepted),
                Err(_) => panic!("{name} fails on {}\n{repeat}", HEXLOWER.encode(&input)),
            }
        }
        assert!(rejected > 0, "{name} accepts every input\n{repeat}");
    }
}

#[test]
fn no_entry_follows_the_last_possible_index() {
    let (_, create) = TARGETS.iter().find(|(name, _)| *name == "peer-message").unwrap();
    // An append with a blank entry at the index 2^64 - 1. The argument is the lowest byte of the
    // previous index.
    let append = |previous| {
        format!("020a00120b18{previous}ffffffffffffffff011a100a0b18ffffffffffffffffff01120101")
    };
    let accepts = |previous| (create().run)(&HEXLOWER.decode(append(previous).as_bytes()).unwrap());
    assert_eq!((accepts("fe"), accepts("ff")), (true, false));
}
