//! Random numbers of a test, from a printed seed with which it can be repeated.

use rand::rngs::StdRng;
use rand::{RngExt as _, SeedableRng as _};

/// Returns the generator for the test `name` of the test file `file`. The seed is `$VERBUND_SEED`
/// or a new one, and is printed.
#[must_use]
pub fn seeded(file: &str, name: &str) -> StdRng {
    let given = std::env::var("VERBUND_SEED").ok().and_then(|text| text.parse().ok());
    let seed: u64 = given.unwrap_or_else(|| rand::rng().random());
    // Cargo sets this to the package of the running test.
    let package = std::env::var("CARGO_PKG_NAME").unwrap_or_else(|_| "verbund-kit".to_owned());
    println!(
        "seed {seed}; again: VERBUND_SEED={seed} cargo test -p {package} --test {file} -- --exact {name} --include-ignored --nocapture"
    );
    StdRng::seed_from_u64(seed)
}
