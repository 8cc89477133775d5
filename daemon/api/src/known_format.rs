//! Keeps repairs out of the lists and watches of programs that cannot parse them.

use std::convert::Infallible;

use axum::extract::FromRequestParts;
use http::request::Parts;
use verbund_machine::format::REPAIRS;
use verbund_model::view::{Kind, Resource};

use crate::port::DirectiveView;
use crate::wire::VERBUND_FORMAT;

/// The newest log format that the caller knows, if it names one.
#[derive(Clone, Copy)]
pub struct KnownFormat(Option<u32>);

impl<S: Sync> FromRequestParts<S> for KnownFormat {
    type Rejection = Infallible;

    async fn from_request_parts(parts: &mut Parts, _: &S) -> Result<Self, Infallible> {
        let value = parts.headers.get(VERBUND_FORMAT);
        Ok(Self(value.and_then(|value| value.to_str().ok()?.parse().ok())))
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
