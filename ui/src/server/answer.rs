//! Responses to the browser, with their security headers.

use std::convert::Infallible;

use axum::body::Body;
use axum::response::{IntoResponse, Response};
use http::{HeaderName, HeaderValue, StatusCode, header};
use tokio::sync::watch::Receiver;

use crate::html::ASSETS;

/// Allows only scripts, styles, fonts and images of this server, and no frames around the page.
const POLICY: &str = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; font-src 'self'; connect-src 'self'; \
                      form-action 'self'; base-uri 'none'; frame-ancestors 'none'";

pub struct Answer(Response);

impl Answer {
    fn new(status: StatusCode, kind: &'static str, body: impl Into<Body>) -> Self {
        let mut response = Response::new(body.into());
        *response.status_mut() = status;
        let fixed: [(HeaderName, &'static str); 7] = [
            (header::CONTENT_TYPE, kind),
            (header::CONTENT_SECURITY_POLICY, POLICY),
            (header::X_CONTENT_TYPE_OPTIONS, "nosniff"),
            // With a stricter policy, browsers would not send the page from which a form comes.
            (header::REFERRER_POLICY, "same-origin"),
            (header::CACHE_CONTROL, "no-store"),
            (HeaderName::from_static("cross-origin-opener-policy"), "same-origin"),
            (HeaderName::from_static("cross-origin-resource-policy"), "same-origin"),
        ];
        response
            .headers_mut()
            .extend(fixed.map(|(name, value)| (name, HeaderValue::from_static(value))));
        Self(response)
    }

    pub fn html(text: String) -> Self {
        Self::new(StatusCode::OK, "text/html; charset=utf-8", text)
    }

    /// Returns the static file at a path, such as the stylesheet. Browsers may cache it for an hour,
    /// and a font for a month.
    pub fn asset(path: &str) -> Option<Self> {
        let (_, kind, content) = ASSETS.into_iter().find(|(known, ..)| *known == path)?;
        let age = if kind.starts_with("font/") { "max-age=2592000" } else { "max-age=3600" };
        Some(Self::new(StatusCode::OK, kind, content).with_header(header::CACHE_CONTROL, age))
    }

    /// Returns a file to download.
    pub fn file(name: &str, content: Vec<u8>) -> Self {
        // Keeps only characters that need no escaping in the header.
        let safe: String =
            name.chars().filter(|c| c.is_ascii_alphanumeric() || "-._".contains(*c)).collect();
        Self::new(StatusCode::OK, "application/octet-stream", content)
            .with_header(header::CONTENT_DISPOSITION, &format!("attachment; filename=\"{safe}\""))
    }

    pub fn redirect(to: &str) -> Self {
        Self::new(StatusCode::SEE_OTHER, "text/plain", "").with_header(header::LOCATION, to)
    }

    /// Returns an error status without a page.
    pub fn refused(status: StatusCode) -> Self {
        Self::new(status, "text/plain", status.canonical_reason().unwrap_or_default())
    }

    /// Streams an event for each change (server-sent events).
    pub fn changes(changed: Receiver<u64>) -> Self {
        let events = futures::stream::unfold(changed, |mut changed| async move {
            // Fails once the server has stopped.
            changed.changed().await.ok()?;
            let version = *changed.borrow_and_update();
            Some((Ok::<_, Infallible>(format!("data: {version}\n\n")), changed))
        });
        Self::new(StatusCode::OK, "text/event-stream", Body::from_stream(events))
    }

    #[must_use]
    pub fn with_status(mut self, status: StatusCode) -> Self {
        *self.0.status_mut() = status;
        self
    }

    #[must_use]
    pub fn with_cookie(mut self, cookie: &str) -> Self {
        if let Ok(value) = HeaderValue::from_str(cookie) {
            self.0.headers_mut().append(header::SET_COOKIE, value);
        }
        self
    }

    fn with_header(mut self, name: HeaderName, value: &str) -> Self {
        if let Ok(value) = HeaderValue::from_str(value) {
            self.0.headers_mut().insert(name, value);
        }
        self
    }
}

impl IntoResponse for Answer {
    fn into_response(self) -> Response {
        self.0
    }
}
