//! Posts one event, signed as Standard Webhooks 1.0 describes. It does not follow redirects.

use std::time::{Duration, SystemTime};

use aws_lc_rs::hmac;
use data_encoding::BASE64;
use http::header::{AUTHORIZATION, CONTENT_TYPE, RETRY_AFTER, USER_AGENT};
use http::{HeaderValue, Method, Request, StatusCode};
use http_body_util::{BodyExt as _, Limited};
use reqwest::Url;
use serde_json::Value;
use verbund_client::failure::Failure;
use verbund_model::resource::Millis;
use verbund_operations::web::{WebClient, safe_url};
use verbund_texts::t;

use crate::config::{EventConfig, PortalConfig, UpdateMethod};

const TIMEOUT: Duration = Duration::from_secs(20);
/// Maximum size of an answer from which a reference is read, in bytes.
const MAX_ANSWER: usize = 1 << 20;
const REFERENCE: &str = "{reference}";

pub enum Outcome {
    /// With the answer, or `null` if that is not JSON.
    Delivered(Value),
    /// The receiver wants no more events.
    Gone,
    Failed {
        reason: String,
        is_away: bool,
        pause: Millis,
    },
}

pub struct Receiver {
    http: WebClient,
    url: Url,
    /// The request for a ticket whose number is known.
    update: Option<(Method, String)>,
    key: Option<hmac::Key>,
    authorization: Option<HeaderValue>,
}

impl Receiver {
    pub fn new(settings: &EventConfig, config: &PortalConfig) -> Result<Self, Failure> {
        let url = safe_url(&settings.url)
            .ok_or_else(|| Failure::new(t!("portal-url", client = settings.client.as_str())))?;
        let update = settings.update.as_ref().map(|update| {
            let method = match update.method {
                UpdateMethod::Post => Method::POST,
                UpdateMethod::Put => Method::PUT,
                UpdateMethod::Patch => Method::PATCH,
            };
            // The receiver's answer must not choose the server that gets the credentials.
            let is_same_server = |number| {
                ticket_url(&update.url, number).is_some_and(|one| one.origin() == url.origin())
            };
            let fits = settings.reference.is_some()
                && update.url.contains(REFERENCE)
                && ["1", "2"].into_iter().all(is_same_server);
            fits.then(|| (method, update.url.clone()))
                .ok_or_else(|| Failure::new(t!("portal-update-form", place = REFERENCE)))
        });

        let wrong = |path: &std::path::Path, reason: String| {
            Failure::new(t!("file-form", path = path.display().to_string(), reason = reason))
        };
        let key = settings
            .secret_file
            .as_ref()
            .map(|path| key(&config.text(path)?).ok_or_else(|| wrong(path, t!("portal-key-form"))));
        let authorization = settings.authorization_file.as_ref().map(|path| {
            HeaderValue::from_str(header_value(&config.text(path)?))
                .map_err(|_| wrong(path, t!("portal-authorization-form")))
        });
        if key.is_none() && settings.template.is_none() {
            return Err(Failure::new(t!("portal-unsigned", client = settings.client.as_str())));
        }

        let http = config.web_client(config.proxy.as_ref())?;
        let update = update.transpose()?;
        Ok(Self {
            http,
            url,
            update,
            key: key.transpose()?,
            authorization: authorization.transpose()?,
        })
    }

    /// Returns what logs may show of the URL. Its path may contain a secret.
    pub fn host(&self) -> &str {
        self.url.host_str().unwrap_or_default()
    }

    /// Sends an event. `reference` is the number of its ticket, if that is known.
    pub async fn post(
        &self,
        id: &str,
        reference: Option<&str>,
        media_type: &str,
        body: &Value,
    ) -> Outcome {
        let update = self.update.as_ref().zip(reference);
        let update = update
            .and_then(|((method, url), number)| Some((method.clone(), ticket_url(url, number)?)));
        let to = update.unwrap_or_else(|| (Method::POST, self.url.clone()));

        let away = |reason| Outcome::Failed { reason, is_away: true, pause: 0 };
        match tokio::time::timeout(TIMEOUT, self.exchange(to, id, media_type, body.to_string()))
            .await
        {
            Ok(outcome) => outcome.unwrap_or_else(|failure| away(failure.problem().to_owned())),
            Err(_) => away(
                self.http.explain(&self.url, t!("client-deadline", seconds = TIMEOUT.as_secs())),
            ),
        }
    }

    async fn exchange(
        &self,
        (method, url): (Method, Url),
        id: &str,
        media_type: &str,
        body: String,
    ) -> Result<Outcome, Failure> {
        let seconds = verbund_client::now() / 1000;
        let mut request = Request::builder()
            .method(method)
            .uri(url.as_str())
            .header(CONTENT_TYPE, media_type)
            .header(USER_AGENT, "verbund-portal");
        request = request.header("webhook-id", id).header("webhook-timestamp", seconds);
        if let Some(key) = &self.key {
            request = request.header("webhook-signature", signature(key, id, seconds, &body));
        }
        if let Some(authorization) = &self.authorization {
            request = request.header(AUTHORIZATION, authorization);
        }

        let answer = self.http.send(request.body(body)?.try_into()?).await.map_err(Failure::new)?;
        let (head, answer) = http::Response::from(answer).into_parts();
        Ok(match head.status {
            status if status.is_success() => {
                let answer = Limited::new(answer, MAX_ANSWER)
                    .collect()
                    .await
                    .map(|all| all.to_bytes())
                    .unwrap_or_default();
                Outcome::Delivered(serde_json::from_slice(&answer).unwrap_or_default())
            }
            // At the address of a ticket, it is only about that ticket.
            StatusCode::GONE if url == self.url => Outcome::Gone,
            status => Outcome::Failed {
                reason: status.to_string(),
                // A proxy gives these answers for a receiver that is down.
                is_away: (502..=504).contains(&status.as_u16()),
                pause: head
                    .headers
                    .get(RETRY_AFTER)
                    .and_then(|value| pause(value.to_str().ok()?))
                    .unwrap_or(0),
            },
        })
    }
}

fn ticket_url(pattern: &str, number: &str) -> Option<Url> {
    let is_dots = number.chars().all(|c| c == '.');
    safe_url(&pattern.replace(REFERENCE, &verbund_client::escape(number))).filter(|_| !is_dots)
}

/// Returns the value of the header `Authorization`. People also write the header's name into its file.
fn header_value(text: &str) -> &str {
    let named =
        text.split_once(':').filter(|(name, _)| name.trim().eq_ignore_ascii_case("authorization"));
    named.map_or(text, |(_, value)| value).trim()
}

/// Parses a key of 24 to 64 bytes in Base64, with or without the prefix `whsec_`.
fn key(text: &str) -> Option<hmac::Key> {
    let text: String = text.split_whitespace().collect();
    let bytes = BASE64.decode(text.strip_prefix("whsec_").unwrap_or(&text).as_bytes()).ok()?;
    (24..=64).contains(&bytes.len()).then(|| hmac::Key::new(hmac::HMAC_SHA256, &bytes))
}

fn signature(key: &hmac::Key, id: &str, seconds: u64, body: &str) -> String {
    format!(
        "v1,{}",
        BASE64.encode(hmac::sign(key, format!("{id}.{seconds}.{body}").as_bytes()).as_ref())
    )
}

/// Parses `Retry-After`: seconds, or a date.
fn pause(text: &str) -> Option<Millis> {
    let until = || {
        httpdate::parse_http_date(text)
            .ok()?
            .duration_since(SystemTime::now())
            .ok()
            .map(|left| left.as_secs())
    };
    text.parse().ok().or_else(until).map(|seconds: u64| seconds.saturating_mul(1000))
}

#[cfg(test)]
mod tests {
    use serde_json::json;
    use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};

    use super::*;

    #[tokio::test]
    async fn refusal_of_the_proxy_names_it_and_hides_the_path() {
        let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
        let address = listener.local_addr().unwrap().to_string();
        let events = json!([{ "client": "desk", "url": "https://desk.example/geheim", "kinds": [], "template": "t" }]);
        let config = json!({ "listen": [], "clients": {}, "events": events, "proxy": { "address": address } });
        let config: PortalConfig = serde_json::from_value(config).unwrap();
        let receiver = Receiver::new(&config.events[0], &config).unwrap();

        let proxy = tokio::spawn(async move {
            let (mut stream, _) = listener.accept().await.unwrap();
            let mut request = [0; 1024];
            let length = stream.read(&mut request).await.unwrap();
            stream.write_all(b"HTTP/1.1 403 Forbidden\r\n\r\n").await.unwrap();
            request[..length].to_vec()
        });
        let Outcome::Failed { reason, .. } =
            receiver.post("1", None, "application/json", &json!({})).await
        else {
            panic!("the event counts as delivered");
        };

        assert!(reason.contains(&address) && !reason.contains("geheim"), "{reason}");
        assert!(proxy.await.unwrap().starts_with(b"CONNECT desk.example:443 "));
    }

    #[test]
    fn plain_http_is_allowed_only_on_loopback() {
        for good in [
            "https://shop.example/hook",
            "http://127.0.0.1:8080/",
            "http://[::1]:8080/a",
            "http://localhost/",
        ] {
            assert!(safe_url(good).is_some(), "{good}");
        }
        for bad in [
            "http://shop.example/",
            "http://localhost.example/",
            "ftp://localhost/",
            "shop.example",
            "https://a:b@shop.example/",
        ] {
            assert!(safe_url(bad).is_none(), "{bad}");
        }
    }

    #[test]
    fn name_of_the_header_is_not_sent_twice() {
        for text in ["Bearer a:b\n", "Authorization: Bearer a:b\r\n", "authorization:Bearer a:b"] {
            assert_eq!(header_value(text), "Bearer a:b");
        }
    }

    #[test]
    fn number_of_a_ticket_stays_one_segment() {
        let url = |number| {
            ticket_url("https://desk.example/tickets/{reference}", number).map(String::from)
        };
        assert_eq!(url("../a?b").as_deref(), Some("https://desk.example/tickets/..%2Fa%3Fb"));
        assert_eq!(url(".."), None);
    }

    #[test]
    fn short_key_is_refused() {
        assert!(key(&format!("whsec_{}\r\n", BASE64.encode(&[7; 24]))).is_some());
        assert!(key(&BASE64.encode(&[7; 23])).is_none() && key("geheim").is_none());
    }
}
