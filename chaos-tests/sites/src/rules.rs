//! The federation's rules on real clusters, beside the programs that judge the same things: Pod
//! Security, cosign, Trivy, Grype and trestle.

mod clusters;
mod cost;
mod images;

// The tests of the agent's driver use the same registry.
#[path = "../../../agents/kube/tests/faults/registry.rs"]
#[allow(dead_code, clippy::unwrap_used)]
mod registry;

use std::fs;
use std::path::Path;

use anyhow::{Context as _, Result, ensure};
use verbund_kit::federation::COORDINATOR;
use verbund_rules::{Report, RuleResult};

pub use self::clusters::break_and_repair;
pub use self::cost::measure_cost;
pub use self::images::judge_images;
use crate::tree;

const DEFAULT_RULES: &str = "deploy/rules/default-rules.yaml";

/// Puts the default rules into force. Only those in `binding` bind.
fn apply_defaults(kit: &verbund_kit::Federation, binding: &[&str]) -> Result<()> {
    let mut text = fs::read_to_string(tree::path(DEFAULT_RULES))?
        .replace("\n    from: \"20", "\n    from: \"29");
    for id in binding {
        let line = format!("- id: {id}\n");
        ensure!(text.contains(&line), "no default rule has the id {id}");
        text = text.replace(&line, &format!("{line}      from: '2020-01-01'\n"));
    }
    apply_policy(kit, &text)
}

fn apply_policy(kit: &verbund_kit::Federation, text: &str) -> Result<()> {
    let file = kit.cli.path("policy.yaml");
    fs::write(&file, text)?;
    kit.cli.run(&["--context", COORDINATOR, "apply", "-f", &text_of(&file)]).map(drop)
}

/// Runs `verbund check` for a member's first cluster, as its operator.
fn check(kit: &verbund_kit::Federation, member: usize, more: &[&str]) -> Result<String> {
    let site = &kit.sites[member];
    let check = ["--context", &site.name, "check", "--cluster", &site.clusters[0].name];
    kit.cli.run_to(&[&check, more].concat(), &[0, 3, 4])
}

fn report(kit: &verbund_kit::Federation, member: usize, more: &[&str]) -> Result<Report> {
    Ok(serde_json::from_str(&check(kit, member, &[more, &["--report", "json"]].concat())?)?)
}

/// Tries the default rules on a member's first cluster.
pub(crate) fn try_defaults(kit: &verbund_kit::Federation, member: usize) -> Result<Report> {
    report(kit, member, &["--file", &text_of(&tree::path(DEFAULT_RULES))])
}

fn result<'a>(report: &'a Report, id: &str) -> Result<&'a RuleResult> {
    report
        .results
        .iter()
        .find(|one| one.rule.id == id)
        .with_context(|| format!("no result of {id}"))
}

fn text_of(path: &Path) -> String {
    path.display().to_string()
}
