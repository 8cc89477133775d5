//! Answers questions of the site's daemons: logs, events, pods and data of a workload, dry runs,
//! roll-outs, and measurements against rules.

use std::sync::Arc;
use std::time::Duration;

use tokio::task::JoinSet;
use verbund_agent_core::{Driver, Inventory, NamespaceState};
use verbund_agent_link::{AgentAnswer, AgentTask, Link, LinkError, Question};

use crate::answering::Answering;
use crate::rules::Measurements;
use crate::stored::{self, Found};

const MAX_PARALLEL: usize = 8;
const RECONNECT_DELAY: Duration = Duration::from_secs(1);

/// Answers questions, and reconnects when the connection breaks. Never returns.
pub async fn answer_questions<D: Driver>(driver: Arc<D>, link: Link, answering: Answering) {
    let mut measurements = Measurements::default();
    loop {
        let Err(error) = once(&driver, &link, &answering, &mut measurements).await;
        tracing::debug!(%error, "lost the connection for questions to this agent; reconnecting");
        tokio::time::sleep(RECONNECT_DELAY).await;
    }
}

async fn once<D: Driver>(
    driver: &Arc<D>,
    link: &Link,
    answering: &Answering,
    measurements: &mut Measurements,
) -> Result<std::convert::Infallible, LinkError> {
    let mut questions = link.questions().await?;
    let answers = questions.answers();
    let mut running = JoinSet::new();

    loop {
        let (number, question) = match questions.next().await? {
            (number, AgentTask::Question(question)) => (number, question),
            (number, AgentTask::Measure(order)) => {
                answers.measured(number, measurements.result(driver, *order)).await;
                continue;
            }
        };
        while running.len() >= MAX_PARALLEL {
            running.join_next().await;
        }

        let (driver, answers, answering) = (driver.clone(), answers.clone(), answering.clone());
        running.spawn(async move {
            let found = find(&driver, question, &answering).await;
            answers.answer(number, found).await;
        });
    }
}

async fn find<D: Driver>(
    driver: &Arc<D>,
    question: Question,
    answering: &Answering,
) -> Result<AgentAnswer, String> {
    let failed = |error: D::Error| error.to_string();
    match question {
        Question::Logs(query) => driver.logs(&query).await.map(AgentAnswer::Logs).map_err(failed),
        Question::Events(workload) => {
            driver.events(&workload).await.map(AgentAnswer::Events).map_err(failed)
        }
        Question::Data(workload) => {
            let found = Found::read(&**driver, &answering.0, &workload).await?;
            Ok(AgentAnswer::Data(found.into_iter().map(|found| found.data).collect()))
        }
        Question::Stored(workload) => {
            let found = Found::read(&**driver, &answering.0, &workload).await?;
            Ok(AgentAnswer::Data(found.into_iter().map(Found::with_usage).collect()))
        }
        Question::Clear(order) => Ok(AgentAnswer::Data(Vec::from_iter(
            stored::clear(&**driver, answering, &order).await?,
        ))),
        Question::Rollout(workload) => {
            Ok(AgentAnswer::Rollout(Vec::from_iter(answering.0.rollout(&workload))))
        }
        Question::Pods(workload) => {
            // The owner of a namespace is only known while it is not being deleted.
            let inventory = match stored::observe(&**driver, &answering.0, &workload).await? {
                Some(observed) if matches!(observed.namespace, NamespaceState::Ours(_)) => {
                    let pods = driver.pod_bodies(&workload).await.map_err(failed)?;
                    Inventory::of(workload.as_str(), &observed, &pods)
                }
                _ => Inventory::default(),
            };
            Ok(AgentAnswer::Pods(vec![inventory]))
        }
        Question::DryRun(asked) => answering.dry_run(driver, *asked).await.map(AgentAnswer::DryRun),
    }
}
