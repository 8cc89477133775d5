//! Output on the terminal.

use std::path::Path;

use anyhow::Result;
use verbund_testbed::{Component, Testbed};

/// Prints the sites and how to use them.
pub(crate) fn sites(testbed: &Testbed) {
    for site in testbed.started() {
        let (name, address, version) = (site.name(), site.address(), site.kubernetes_version());
        println!("{name:<8} {address:<14} {version:<9} KUBECONFIG={}", site.kubeconfig().display());
    }
}

/// Prints example commands.
pub(crate) fn hints(directory: &Path, testbed: &Testbed) {
    let own = std::env::current_exe()
        .map_or_else(|_| "verbund-testbed".into(), |path| path.display().to_string());
    let sites = testbed.started();
    let [a, rest @ ..] = sites.as_slice() else { return };
    println!("\nkubectl       {}", a.kubectl_path().display());
    println!("a shell       {own} --directory {} shell {}", directory.display(), a.name());
    if let [b, ..] = rest {
        println!(
            "cut, heal     {own} --directory {} cut {} {}   (and: heal)",
            directory.display(),
            a.name(),
            b.name()
        );
    }
    println!("stop them     {own} --directory {} down", directory.display());
}

/// Prints which testbeds and sites are running.
pub(crate) fn status(directory: &Path) -> Result<()> {
    let directories = Testbed::directories()?;
    if directories.is_empty() {
        println!("no testbed is up");
        return Ok(());
    }

    for other in directories {
        let own = if directory.canonicalize().ok().as_ref() == Some(&other) {
            ""
        } else {
            " (another directory)"
        };
        println!("{}{own}", other.display());
        let testbed = Testbed::attach(&other)?;
        sites(&testbed);

        for site in testbed.started() {
            let dead: Vec<_> =
                Component::ALL.into_iter().filter(|component| !site.is_alive(*component)).collect();
            let processes = site.processes()?.len();
            let dead = dead.iter().map(|component| component.name()).collect::<Vec<_>>().join(", ");
            let dead = if dead.is_empty() { "none".to_owned() } else { dead };
            println!(
                "{:<8} {processes} processes; components that do not run: {dead}",
                site.name()
            );
        }
        for line in testbed.faults() {
            println!("{line}");
        }
    }
    Ok(())
}
