//! Runs the target that `VERBUND_FUZZ` names with libFuzzer. `.ci/fuzz` builds and starts this
//! program.
//!
//! With `VERBUND_FUZZ_SEEDS`, it only writes the seeds of each target into a directory of that name
//! below this path.

#![no_main]
#![allow(unsafe_code, reason = "libFuzzer finds its entry points by their names")]

use std::path::Path;
use std::sync::LazyLock;
use std::{env, fs, process};

use verbund_fuzz::{TARGETS, Target};

static TARGET: LazyLock<Target> = LazyLock::new(|| {
    let wanted = env::var("VERBUND_FUZZ").unwrap_or_default();
    let (_, create) =
        TARGETS.iter().find(|(name, _)| *name == wanted).expect("VERBUND_FUZZ must name a target");
    create()
});

fn start() {
    if let Some(directory) = env::var_os("VERBUND_FUZZ_SEEDS") {
        write_seeds(Path::new(&directory)).expect("cannot write the seeds");
        process::exit(0);
    }
    LazyLock::force(&TARGET);
}

fn write_seeds(directory: &Path) -> std::io::Result<()> {
    for (name, create) in TARGETS {
        let directory = directory.join(name);
        fs::create_dir_all(&directory)?;
        for (number, seed) in create().seeds.iter().enumerate() {
            fs::write(directory.join(format!("seed-{number}")), seed)?;
        }
    }
    Ok(())
}

libfuzzer_sys::fuzz_target!(init: start(), |input: &[u8]| {
    (TARGET.run)(input);
});
