//! Receives questions that users of other sites ask about workloads.

use std::sync::{Arc, OnceLock};

use tokio::sync::Semaphore;
use tonic::{Request, Response, Status};
use verbund_tls::Service;

use super::{Inquiries, MAX_ANSWER, MAX_QUESTION};
use crate::local::proto;
use crate::local::proto::inquiry_server::Inquiry as Calls;
use crate::peers::gate::Gate;

/// Passes questions to the implementation of [`Inquiries`].
#[derive(Clone)]
pub(crate) struct InquiryService {
    pub(crate) gate: Arc<Gate>,
    /// Set once the daemon can answer.
    pub(crate) inquiries: Arc<OnceLock<Arc<dyn Inquiries>>>,
    /// Limits the number of concurrent questions.
    pub(crate) places: Arc<Semaphore>,
}

#[tonic::async_trait]
impl Calls for InquiryService {
    async fn ask(
        &self,
        request: Request<proto::AskRequest>,
    ) -> Result<Response<proto::AskReply>, Status> {
        let from = self.gate.admit(&request, Service::Forward)?;
        let Ok(_place) = self.places.try_acquire() else {
            return Err(Status::resource_exhausted(
                "this node is answering too many questions; retry in a few seconds",
            ));
        };

        let question = request.into_inner().question;
        if question.len() > MAX_QUESTION {
            return Err(Status::invalid_argument(format!(
                "the question is too long: {} bytes",
                question.len()
            )));
        }
        let Some(inquiries) = self.inquiries.get() else {
            return Err(Status::unavailable("this node cannot answer questions yet"));
        };

        // Copy it, because a slice would keep the buffer of the whole call in memory.
        let question = bytes::Bytes::copy_from_slice(&question);
        let answer = inquiries.answer(from, question).await.map_err(Status::invalid_argument)?;
        if answer.len() > MAX_ANSWER {
            return Err(Status::out_of_range(format!(
                "the answer is too long: {} bytes",
                answer.len()
            )));
        }
        Ok(Response::new(proto::AskReply { answer }))
    }
}
