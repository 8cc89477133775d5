//! Runs the provider's programs that export, restore and check the data of a service.

use std::path::Path;
use std::process::Stdio;
use std::time::Duration;

use tokio::process::Command;
use verbund_client::failure::Failure;
use verbund_model::WorkloadName;
use verbund_texts::t;

use super::delivery::Delivery;
use super::sealed::Access;

/// A program that hangs must not block its order for ever.
const TIME_LIMIT: Duration = Duration::from_secs(12 * 60 * 60);

#[derive(Clone, Copy)]
pub(super) enum Job {
    Export,
    Restore,
    Check,
}

impl Delivery {
    /// Returns the program of a job with its arguments. Fails if the recipe does not have the job.
    pub(super) fn job(&self, job: Job) -> Result<(&String, &[String]), Failure> {
        let (name, words) = match job {
            Job::Export => ("export", &self.jobs.export),
            Job::Restore => ("restore", &self.jobs.restore),
            Job::Check => ("check", &self.jobs.check),
        };
        words.split_first().ok_or_else(|| Failure::new(t!("delivery-no-job", job = name)))
    }

    /// Runs a job for a workload. Its files are in `data`. All values reach it as variables, never
    /// as words of a command.
    pub(super) async fn run(
        &self,
        job: Job,
        workload: &WorkloadName,
        access: &Access,
        data: &Path,
    ) -> Result<(), Failure> {
        let (program, arguments) = self.job(job)?;
        let variable = |name: &str| {
            name.to_ascii_uppercase().replace(|c: char| !c.is_ascii_alphanumeric(), "_")
        };

        let mut command = Command::new(if program.contains('/') {
            std::path::absolute(self.directory.join(program))?
        } else {
            program.into()
        });
        command.args(arguments).current_dir(&self.directory);
        command.env("VERBUND_WORKLOAD", workload.as_str()).env("VERBUND_DATA", data);
        command.envs(
            access
                .iter()
                .map(|(name, value)| (format!("VERBUND_ACCESS_{}", variable(name)), value)),
        );

        run(command).await
    }
}

/// Runs a program until it ends. Its output goes to standard error. Fails unless it succeeds.
pub(super) async fn run(mut command: Command) -> Result<(), Failure> {
    let program = command.as_std().get_program().display().to_string();
    let failed = |reason: String| {
        Failure::new(t!("delivery-program-failed", program = program.as_str(), reason = reason))
    };
    let status = command.stdin(Stdio::null()).stdout(std::io::stderr()).kill_on_drop(true).status();
    match tokio::time::timeout(TIME_LIMIT, status).await {
        Ok(Ok(status)) if status.success() => Ok(()),
        Ok(Ok(status)) => Err(failed(status.to_string())),
        Ok(Err(error)) => Err(failed(verbund_errors::io(&error))),
        Err(_) => Err(failed(t!("client-deadline", seconds = TIME_LIMIT.as_secs()))),
    }
}
