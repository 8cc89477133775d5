//! Closes the administration interface of a site whose revocation list has expired. Somebody may
//! withhold the next list, because it revokes the certificate of the very client that sends
//! requests. Until there is a newer list, each response contains this reason (attack 14).

use std::sync::Arc;

use axum::extract::{Request, State};
use axum::middleware::Next;
use axum::response::{IntoResponse as _, Response};
use verbund_api::{Caller, Problem, ProblemKind, preferred_language};
use verbund_identity::TrustDomain;
use verbund_model::instant::rfc3339;
use verbund_model::resource::Millis;
use verbund_texts::Localised;
use verbund_texts::t;
use verbund_tls::Trust;

/// Paths that stay open: they are public, show what is wrong, or contain signed data, as directives
/// do.
const OPEN: [&str; 6] =
    ["/livez", "/readyz", "/v1/openapi.json", "/v1/genesis", "/v1/status", "/v1/directives"];

/// State of the middleware.
#[derive(Clone)]
pub struct Closing {
    /// Contains the lists in force.
    pub trust: Arc<Trust>,
    /// This site.
    pub own: TrustDomain,
}

/// Middleware of the administration listener. Refuses requests if a list of this site or of the
/// client's site has expired.
pub async fn closed(State(closing): State<Closing>, request: Request, next: Next) -> Response {
    let path = request.uri().path();
    if OPEN.iter().any(|open| {
        path == *open || path.strip_prefix(open).is_some_and(|rest| rest.starts_with('/'))
    }) {
        return next.run(request).await;
    }
    let of_caller = match request.extensions().get::<Caller>() {
        Some(Caller::User(id) | Caller::Other(id)) => refusal(&closing.trust, &id.trust_domain),
        _ => None,
    };
    match of_caller.or_else(|| refusal(&closing.trust, &closing.own)) {
        None => next.run(request).await,
        Some((_, detail)) => {
            let language = preferred_language(request.headers());
            Problem::new(ProblemKind::CaUnavailable, detail)
                .render(language, "revocation-list")
                .into_response()
        }
    }
}

/// Returns since when and why no certificate of `domain` is trusted. Returns `None` if its lists
/// are valid, or if there are none.
pub fn refusal(trust: &Trust, domain: &TrustDomain) -> Option<(Millis, Localised)> {
    let run_out = trust.lists_run_out(domain).into_iter().next()?;
    let since = u64::try_from(run_out.list.next_update).unwrap_or(0).saturating_mul(1000);
    let message = verbund_texts::both(|| {
        let (ca, domain) = (run_out.list.issuer.to_string(), domain.to_string());
        t!("notice-lists-expired", ca = ca, domain = domain, end = rfc3339(since))
    });
    Some((since, message))
}
