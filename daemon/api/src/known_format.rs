//! Keeps repairs out of the lists and watches of programs that cannot parse them.

use axum::extract::FromRequestParts;
use http::request::Parts;
use verbund_machine::format::REPAIRS;
use verbund_model::view::{Kind, Resource};
use verbund_texts::t;

use crate::conditional::single;
use crate::port::DirectiveView;
use crate::problem::{Problem, ProblemKind};
use crate::wire::VERBUND_FORMAT;

/// The newest log format that the caller knows, if it names one.
#[derive(Clone, Copy)]
pub struct KnownFormat(Option<u32>);

impl<S: Sync> FromRequestParts<S> for KnownFormat {
    type Rejection = Problem;

    async fn from_request_parts(parts: &mut Parts, _: &S) -> Result<Self, Problem> {
        let format = single(&parts.headers, &VERBUND_FORMAT)?.map(str::parse).transpose();
        format.map(Self).map_err(|_| {
            Problem::with_detail(ProblemKind::BadHeader, || t!("problem-known-format"))
        })
    }
}

impl KnownFormat {
    pub fn has_repairs(self) -> bool {
        self.0 >= Some(REPAIRS)
    }

    pub fn covers(self, resource: &Resource) -> bool {
        self.has_repairs()
            || resource.kind != Kind::Directive
            || resource.spec["order"].get("repair").is_none()
    }

    pub fn filter(self, mut directives: Vec<DirectiveView>) -> Vec<DirectiveView> {
        directives.retain(|view| self.has_repairs() || view.order.repair().is_none());
        directives
    }
}
