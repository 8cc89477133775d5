//! The default rules on clusters that run an application, its database, and the copiers of its files.

use anyhow::{Result, ensure};
use verbund_rules::{Level, Problem};

use super::trial::Trial;
use crate::rules::try_defaults;

/// The testbed has no registry, scanner or signatures.
const OF_TESTBED: [&str; 3] = ["image-scanned", "image-signed", "pod-registry"];
/// Pod Security enforces these in the namespace of a workload, or the agent does.
const ENFORCED: [&str; 6] = [
    "namespace-pod-security",
    "namespace-quota",
    "pod-dropped-capabilities",
    "pod-privilege-escalation",
    "pod-run-as-non-root",
    "pod-seccomp",
];

impl Trial<'_> {
    /// Prints all findings about the application. Fails if it breaks a MUSS, or a rule that is
    /// enforced, if a copier breaks any rule, or if an expression fails on any object of a cluster.
    pub(super) async fn keeps_rules(&mut self) -> Result<()> {
        let roles = self.ready().await?;
        let mut wrong = Vec::new();

        for member in [roles.active, roles.standby] {
            for result in try_defaults(&self.workload.kit, member)?.results {
                let (rule, tally) = (&result.rule, &result.tally);
                let own = tally.objects.iter().filter(|one| one.namespace == self.workload.name);
                let own: Vec<&str> = own.map(|one| one.name.as_str()).collect();
                if tally
                    .problem
                    .as_ref()
                    .is_some_and(|problem| *problem != Problem::NothingSelected)
                {
                    wrong.push(format!("{}: {:?}", rule.id, tally.problem));
                }
                if own.is_empty() || OF_TESTBED.contains(&rule.id.as_str()) {
                    continue;
                }

                println!(
                    "           | site {member}: {} ({:?}): {}",
                    rule.id,
                    rule.level,
                    own.join(", ")
                );
                let has_copier = own.iter().any(|name| name.contains("-files-"));
                if has_copier || rule.level == Level::Muss || ENFORCED.contains(&rule.id.as_str()) {
                    wrong.push(format!("{}: {own:?}", rule.id));
                }
            }
        }

        ensure!(wrong.is_empty(), "{}", wrong.join("\n"));
        Ok(())
    }
}
