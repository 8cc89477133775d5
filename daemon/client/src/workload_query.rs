//! Questions about a workload, which the site where it runs answers. The client signs each question
//! with the key of its certificate. The registered key has signed the request for that certificate.
//! So the sites that answer need not trust the sites that forward the question.

use std::time::Duration;

use ::http::Method;
use ::http::header::CONTENT_TYPE;
use hyper::body::Bytes;
use serde::de::DeserializeOwned;
use verbund_agent_core::{LogQuery, Question};
use verbund_api::ProblemKind;
use verbund_api::wire::{
    Answers, BundleAnswer, BundleQuery, ReportAnswer, ReportQuery, VERBUND_ASKED, question_bytes,
    write_asked,
};
use verbund_identity::{AskedBy, LoginRequest};
use verbund_keys::{Signer as _, SoftwareKey};
use verbund_model::ClusterName;
use verbund_texts::t;

use super::read::{escape, is_refused_handshake};
use super::{ApiError, Client, Http};
use crate::failure::Failure;

/// How long a site may take. It waits for agents, and for other sites, which wait for their own
/// agents.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(25);

struct SignedRequest {
    method: Method,
    path: String,
    body: Bytes,
    /// The bytes of the question, which the proof covers.
    signed: Vec<u8>,
}

impl Client {
    /// Returns the answer for each copy of the question's workload, or only for the one at
    /// `cluster`. `T` is the type of the answers. The inner result fails if no agent was asked, or
    /// if every site refused.
    pub async fn ask_agents<T: DeserializeOwned>(
        &self,
        question: &Question,
        cluster: Option<&ClusterName>,
    ) -> Result<Result<Answers<T>, ApiError>, Failure> {
        let (method, body) = match question {
            Question::Clear(_) => (Method::DELETE, Vec::new()),
            Question::Proof(_) => (Method::POST, Vec::new()),
            Question::DryRun(asked) => (Method::POST, serde_json::to_vec(&asked.workload)?),
            Question::Logs(_)
            | Question::Events(_)
            | Question::Data(_)
            | Question::Stored(_)
            | Question::Rollout(_)
            | Question::Pods(_) => (Method::GET, Vec::new()),
        };
        let (path, signed) = (path(question, cluster), question_bytes(question));
        self.ask_signed(&SignedRequest { method, path, body: body.into(), signed }).await
    }

    /// Returns the report about a cluster or a site. The inner result fails if the site refused.
    pub async fn report(
        &self,
        query: &ReportQuery,
    ) -> Result<Result<ReportAnswer, ApiError>, Failure> {
        let (path, signed) = ("/v1/reports".to_owned(), query.bytes());
        let body = signed.clone().into();
        self.ask_signed(&SignedRequest { method: Method::POST, path, body, signed }).await
    }

    /// Returns the bundle of a workload. The inner result fails if the site refused.
    pub async fn bundle(
        &self,
        query: &BundleQuery,
    ) -> Result<Result<BundleAnswer, ApiError>, Failure> {
        let (path, signed) = ("/v1/bundles".to_owned(), query.bytes());
        let body = signed.clone().into();
        self.ask_signed(&SignedRequest { method: Method::POST, path, body, signed }).await
    }

    async fn ask_signed<T: DeserializeOwned>(
        &self,
        request: &SignedRequest,
    ) -> Result<Result<T, ApiError>, Failure> {
        let (mut refused, mut logged_in_again) = (None, false);
        loop {
            let http = self.reader().await?;
            let Some((key, login)) = self.asker()? else {
                if logged_in_again {
                    return Err(
                        Failure::new(t!("asking-no-key")).of_kind(ProblemKind::Unauthenticated)
                    );
                }
                logged_in_again = true;
                self.log_out().await?;
                continue;
            };

            let answer = self
                .until_deadline(|| async {
                    let answer = once(&http, request, (&key, &login)).await;
                    if answer
                        .as_ref()
                        .is_err_and(|error| error.is_passing() && !is_refused_handshake(error))
                    {
                        http.turn_elsewhere().await;
                    }
                    answer
                })
                .await;

            if let Err(error) = &answer
                && self.log_in_again(error, &mut refused).await?
            {
                continue;
            }
            return Ok(answer);
        }
    }
}

async fn once<T: DeserializeOwned>(
    http: &Http,
    SignedRequest { method, path, body, signed }: &SignedRequest,
    (key, login): (&SoftwareKey, &LoginRequest),
) -> Result<T, ApiError> {
    let odd = |error: String| ApiError::Odd(error);
    // Sign each attempt again, because a proof is valid only for minutes.
    let time = super::now();
    let message = AskedBy::message(&login.federation, &login.key, time, signed);
    let signature = key.sign(&message).map_err(|error| odd(error.to_string()))?;
    let proof = write_asked(&AskedBy { login: login.clone(), time, signature });

    let mut headers = vec![(VERBUND_ASKED, &*proof)];
    headers.extend((!body.is_empty()).then_some((CONTENT_TYPE, "application/json")));

    let response =
        http.send_within(method.clone(), path, &headers, body.clone(), ANSWER_TIMEOUT).await?;
    let body = http.body(response).await?;
    serde_json::from_slice(&body).map_err(|error| odd(error.to_string()))
}

/// Returns the path for exactly this question, because the proof covers the whole question.
fn path(question: &Question, cluster: Option<&ClusterName>) -> String {
    let workload = escape(question.workload().as_str());
    let mut query: Vec<(&str, String)> = Vec::new();

    let noun = match question {
        Question::Events(_) => "events",
        Question::Rollout(_) => "rollout",
        Question::Pods(_) => "pods",
        Question::Data(_) => "data",
        Question::Stored(_) => {
            query.push(("usage", "true".to_owned()));
            "data"
        }
        Question::DryRun(_) => "dry-run",
        Question::Proof(proof) => {
            query.extend(proof.time.map(|time| ("time", time.to_string())));
            "proof"
        }
        Question::Clear(clearing) => {
            query.push(("epoch", clearing.epoch.to_string()));
            if !clearing.objects.is_empty() {
                query.push(("objects", escape(&clearing.objects.join(","))));
            }
            "data"
        }
        Question::Logs(LogQuery { workload: _, pod, container, tail, since, previous }) => {
            query.push(("tail", tail.to_string()));
            query.extend(pod.as_ref().map(|pod| ("pod", escape(pod))));
            query.extend(container.as_ref().map(|container| ("container", escape(container))));
            query.extend(since.map(|since| ("since", since.to_string())));
            query.extend(previous.then(|| ("previous", "true".to_owned())));
            "logs"
        }
    };

    query.extend(cluster.map(|cluster| ("cluster", escape(cluster.as_str()))));
    let query: Vec<String> =
        query.into_iter().map(|(name, value)| format!("{name}={value}")).collect();
    let query = if query.is_empty() { String::new() } else { format!("?{}", query.join("&")) };
    format!("/v1/workloads/{workload}/{noun}{query}")
}

#[cfg(test)]
mod tests {
    use verbund_agent_core::Clearing;

    use super::*;

    #[test]
    fn path_contains_the_whole_question() {
        let workload: verbund_model::WorkloadName = "kfz".parse().unwrap();
        let cluster = "nord-1".parse().unwrap();
        assert_eq!(path(&Question::Events(workload.clone()), None), "/v1/workloads/kfz/events");
        assert_eq!(
            path(&Question::Data(workload.clone()), Some(&cluster)),
            "/v1/workloads/kfz/data?cluster=nord-1"
        );

        let clearing = Clearing {
            workload: workload.clone(),
            cluster: cluster.clone(),
            epoch: 7,
            objects: Vec::new(),
        };
        let cleared = path(&Question::Clear(clearing), Some(&cluster));
        assert_eq!(cleared, "/v1/workloads/kfz/data?epoch=7&cluster=nord-1");

        let mut query = LogQuery {
            workload,
            pod: None,
            container: None,
            tail: 5,
            since: None,
            previous: false,
        };
        assert_eq!(path(&Question::Logs(query.clone()), None), "/v1/workloads/kfz/logs?tail=5");

        query.pod = Some("web 1&tail=9".to_owned());
        (query.container, query.since, query.previous) = (Some("main".to_owned()), Some(7), true);
        let all = "/v1/workloads/kfz/logs?tail=5&pod=web%201%26tail%3D9&container=main&since=7&previous=true&cluster=nord-1";
        assert_eq!(path(&Question::Logs(query), Some(&cluster)), all);
    }
}
