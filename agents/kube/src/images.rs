//! Answers questions about images in the background, so that a slow registry only delays the pods
//! that need the answer.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use serde_json::Value;
use tokio::task::JoinSet;
use tokio::time::Instant;
use verbund_agent_core::registry::login::{self, Login};
use verbund_agent_core::{Answers, ImageConfig, ImageQuestion, answers};
use verbund_model::WorkloadName;
use verbund_tls::Backoff;

use crate::api::{As, Server};
use crate::registry::{Registries, RegistryError, SiteRegistry};
use crate::watches::Watched;

/// How long an answer is valid. A tag may move, and if a user then changes a workload, the new
/// image is expected.
const VALIDITY: Duration = Duration::from_secs(60);
/// The pauses after failures.
const BACKOFF: Backoff = Backoff::new(Duration::from_secs(5), MAX_PAUSE);
const MAX_PAUSE: Duration = Duration::from_secs(300);
/// The upper limit for the pause that a registry may request.
const MAX_WAIT: Duration = Duration::from_secs(3_600);
/// The number of times that a missing Secret is looked for. The workload itself may create it.
const TRIES: usize = 5;
/// How long an image counts as present in the site's registry.
const PRESENCE: Duration = Duration::from_secs(600);
/// How long pods wait for an answer. After that, it counts as an error until it arrives.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(60);

/// Answers are stored for each workload, because each has its own passwords.
type Key = (WorkloadName, ImageQuestion);

/// What registries are asked about an image.
pub trait Task: Send + Sync + 'static {
    type Answer: Clone + Send + 'static;
    /// The consequence of an error, for the log.
    const FAILURE: &'static str;

    /// How long an answer is valid.
    fn validity(question: &ImageQuestion) -> Duration;

    fn ask(
        &self,
        registries: &Registries,
        server: &Server,
        image: &str,
        logins: &[Login],
    ) -> impl Future<Output = Result<Self::Answer, Unknown>> + Send;
}

/// Reads the configurations of images.
pub struct Configurations;

/// Copies images to the registry of the cluster's site, and returns their references there.
pub struct Copies {
    pub to: SiteRegistry,
}

impl Task for Configurations {
    type Answer = ImageConfig;
    const FAILURE: &'static str = "cannot read the image's configuration; retrying";

    fn validity(_: &ImageQuestion) -> Duration {
        VALIDITY
    }

    async fn ask(
        &self,
        registries: &Registries,
        server: &Server,
        image: &str,
        logins: &[Login],
    ) -> Result<ImageConfig, Unknown> {
        let nodes = server
            .list(As::Agent, "/api/v1/nodes", None)
            .await
            .map_err(|error| error.to_string())?;
        let architecture =
            |node: &Value| node["status"]["nodeInfo"]["architecture"].as_str().map(str::to_owned);
        let architectures: BTreeSet<String> = nodes.iter().filter_map(architecture).collect();
        Ok(registries.config(image, logins, &architectures).await?)
    }
}

impl Task for Copies {
    type Answer = String;
    const FAILURE: &'static str = "cannot copy the image to the site's registry; retrying";

    fn validity(question: &ImageQuestion) -> Duration {
        if question.image.contains('@') { PRESENCE } else { VALIDITY }
    }

    async fn ask(
        &self,
        registries: &Registries,
        _: &Server,
        image: &str,
        logins: &[Login],
    ) -> Result<String, Unknown> {
        Ok(registries.copy(image, logins, &self.to).await?)
    }
}

struct Entry<A> {
    said: Option<Result<A, String>>,
    /// When the last request began.
    asked: Instant,
    /// When to ask again, if the answer is still needed then. `None` while a request is running.
    again: Option<Instant>,
    backoff: Backoff,
}

/// The reason why there is no answer, and the pause that the registry requests.
pub struct Unknown {
    why: String,
    wait: Duration,
}

impl From<String> for Unknown {
    fn from(why: String) -> Self {
        Self { why, wait: Duration::ZERO }
    }
}

impl From<RegistryError> for Unknown {
    fn from(error: RegistryError) -> Self {
        Self { why: error.to_string(), wait: error.wait() }
    }
}

/// Answers to questions about images.
pub struct Images<T: Task> {
    asker: Arc<Asker<T>>,
    tasks: Mutex<JoinSet<()>>,
}

struct Asker<T: Task> {
    task: T,
    server: Server,
    watched: Arc<Watched>,
    registries: Option<Arc<Registries>>,
    entries: Mutex<BTreeMap<Key, Entry<T::Answer>>>,
}

impl<T: Task> Images<T> {
    pub fn new(
        task: T,
        server: Server,
        watched: Arc<Watched>,
        registries: Option<Arc<Registries>>,
    ) -> Self {
        let asker = Asker { task, server, watched, registries, entries: Mutex::default() };
        Self { asker: Arc::new(asker), tasks: Mutex::default() }
    }

    /// Returns the answers that are known now. Requests the others in the background, and marks the
    /// workload as changed when they arrive.
    pub fn known(
        &self,
        workload: &WorkloadName,
        questions: &BTreeSet<ImageQuestion>,
    ) -> Answers<T::Answer> {
        let now = Instant::now();
        let mut entries = self.asker.entries();
        entries.retain(|_, entry| entry.again.is_none_or(|again| now < again + MAX_PAUSE));

        let mut answers = Answers::new();
        for question in questions {
            let key = (workload.clone(), question.clone());
            let is_new = !entries.contains_key(&key);
            let entry = entries.entry(key.clone()).or_insert(Entry {
                said: None,
                asked: now,
                again: None,
                backoff: BACKOFF,
            });
            if is_new || entry.again.is_some_and(|again| again <= now) {
                (entry.asked, entry.again) = (now, None);
                // Keep an error until there is a new answer. Do not keep another answer, because it
                // may be outdated.
                entry.said = entry.said.take().filter(Result::is_err);
                let mut tasks = self.tasks.lock().unwrap_or_else(PoisonError::into_inner);
                while tasks.try_join_next().is_some() {}
                tasks.spawn(Arc::clone(&self.asker).ask(key));
            }

            let late =
                || Err(format!("no result after {} s; still waiting", ANSWER_TIMEOUT.as_secs()));
            let said =
                entry.said.clone().or_else(|| (now > entry.asked + ANSWER_TIMEOUT).then(late));
            answers.extend(said.map(|said| (question.clone(), said)));
        }

        answers
    }
}

impl<T: Task> Asker<T> {
    async fn ask(self: Arc<Self>, key: Key) {
        let (workload, question) = &key;
        let (said, wait) = match self.answer(workload, question).await {
            Ok(answer) => (Ok(answer), Duration::ZERO),
            Err(Unknown { why, wait }) => (Err(why), wait.min(MAX_WAIT)),
        };
        if let Err(why) = &said {
            tracing::warn!(%workload, image = question.image, why, "{}", T::FAILURE);
        }

        let mut entries = self.entries();
        if let Some(entry) = entries.get_mut(&key) {
            let pause = if said.is_ok() {
                entry.backoff.reset();
                T::validity(question)
            } else {
                entry.backoff.next_delay()
            };
            entry.again = Some(Instant::now() + pause.max(wait));
            entry.said = Some(said);
        }

        drop(entries);
        self.watched.changes.mark(workload);
    }

    async fn answer(
        &self,
        workload: &WorkloadName,
        question: &ImageQuestion,
    ) -> Result<T::Answer, Unknown> {
        let registries = self
            .registries
            .as_ref()
            .ok_or_else(|| "this agent is not set up to ask registries".to_owned())?;
        let mut logins = Vec::new();
        for secret in self.secrets(workload, question).await? {
            logins.extend(login::of_secret(&secret));
        }
        self.task.ask(registries, &self.server, &question.image, &logins).await
    }

    /// Returns the Secrets with which the pod pulls its images. A missing Secret is not an error,
    /// because it may not be needed. The kubelet does the same.
    async fn secrets(
        &self,
        workload: &WorkloadName,
        question: &ImageQuestion,
    ) -> Result<Vec<Value>, String> {
        let who = As::Workload(workload);
        let of_namespace = |kind: &str| format!("/api/v1/namespaces/{workload}/{kind}");
        let failed = |error: crate::KubeError| error.to_string();

        let mut names = question.pull_secrets.clone();
        if names.is_empty() {
            let account = self
                .server
                .get(who, &of_namespace("serviceaccounts"), &question.service_account)
                .await;
            names =
                answers::names(&account.map_err(failed)?.unwrap_or_default()["imagePullSecrets"]);
        }

        let mut found = Vec::new();
        for pause in [1; TRIES] {
            found.clear();
            for name in &names {
                found.extend(
                    self.server.get(who, &of_namespace("secrets"), name).await.map_err(failed)?,
                );
            }
            if found.len() == names.len() {
                break;
            }
            tokio::time::sleep(Duration::from_secs(pause)).await;
        }

        Ok(found)
    }

    fn entries(&self) -> MutexGuard<'_, BTreeMap<Key, Entry<T::Answer>>> {
        self.entries.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
