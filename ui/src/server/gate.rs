//! Access control: admits browsers that have a ticket, and accepts forms only from this page.
//!
//! Other users of this machine can reach the port, and any web page can make the browser send
//! requests to it. So the address contains a host name that is random at each start. Pages that
//! reach this port under another name (DNS rebinding) do not get the cookie. Nor do other programs
//! on this machine: browsers send a cookie to all ports of a host name, and no other program uses
//! this one.

use http::{HeaderMap, StatusCode, header};
use parking_lot::Mutex;
use verbund_identity::sha256;

use crate::server::answer::Answer;

const COOKIE: &str = "verbund-desk";

/// Decides which requests are accepted.
pub struct Gate {
    /// Host and port, as in the `Host` header.
    host: String,
    secret: String,
    ticket: Mutex<Option<String>>,
}

impl Gate {
    pub fn new(port: u16) -> Self {
        let host = format!("desk-{}.localhost:{port}", &random()[..8]);
        Self { host, secret: random(), ticket: Mutex::new(None) }
    }

    /// Returns an address that admits one browser, once. The previous address becomes invalid.
    pub fn ticket(&self) -> String {
        let ticket = random();
        let address = format!("http://{}/open/{ticket}", self.host);
        *self.ticket.lock() = Some(ticket);
        address
    }

    /// Admits a browser that has the ticket. A browser that was admitted before is redirected to
    /// the overview, whatever its ticket. Its cookie opens that anyway, so a used ticket is
    /// worthless to others.
    pub fn open(&self, ticket: &str, headers: &HeaderMap) -> Option<Answer> {
        let mut held = self.ticket.lock();
        if !held.as_ref().is_some_and(|held| is_same(held, ticket)) {
            return self.is_known(headers).then(|| Answer::redirect("/"));
        }
        *held = None;
        let cookie = format!("{COOKIE}={}; Path=/; HttpOnly; SameSite=Strict", self.secret);
        Some(Answer::redirect("/").with_cookie(&cookie))
    }

    /// Returns true if the request has the cookie of an admitted browser.
    pub fn is_known(&self, headers: &HeaderMap) -> bool {
        let cookies =
            headers.get_all(header::COOKIE).iter().filter_map(|value| value.to_str().ok());
        let mut pairs =
            cookies.flat_map(|all| all.split(';')).filter_map(|pair| pair.trim().split_once('='));
        pairs.any(|(name, value)| name == COOKIE && is_same(value, &self.secret))
    }

    /// Fails if the request does not use this page's host name. The error is the status to respond
    /// with.
    pub fn check_host(&self, headers: &HeaderMap) -> Result<(), StatusCode> {
        let host = headers.get(header::HOST).and_then(|value| value.to_str().ok());
        if host == Some(&*self.host) { Ok(()) } else { Err(StatusCode::MISDIRECTED_REQUEST) }
    }

    /// Fails if a form was not submitted from this page. The error is the status to respond with.
    pub fn check_origin(&self, headers: &HeaderMap) -> Result<(), StatusCode> {
        let origin = headers.get(header::ORIGIN).and_then(|value| value.to_str().ok());
        let own = origin.and_then(|origin| origin.strip_prefix("http://")) == Some(&*self.host);
        if own { Ok(()) } else { Err(StatusCode::FORBIDDEN) }
    }
}

fn random() -> String {
    data_encoding::HEXLOWER.encode(&rand::random::<[u8; 20]>())
}

/// Compares hashes, so that the duration does not reveal how much of a guess was right.
fn is_same(one: &str, other: &str) -> bool {
    sha256(one.as_bytes()) == sha256(other.as_bytes())
}

#[cfg(test)]
mod tests {
    use axum::response::IntoResponse as _;

    use super::*;

    fn headers(pairs: &[(header::HeaderName, &str)]) -> HeaderMap {
        pairs.iter().map(|(name, value)| (name.clone(), value.parse().unwrap())).collect()
    }

    #[test]
    fn ticket_admits_only_one_browser() {
        let gate = Gate::new(7);
        let address = gate.ticket();
        let ticket = address.rsplit('/').next().unwrap();
        let stranger = HeaderMap::new();
        assert!(gate.open("", &stranger).is_none() && gate.open(&ticket[1..], &stranger).is_none());

        let response = gate.open(ticket, &stranger).unwrap().into_response();
        assert!(gate.open(ticket, &stranger).is_none(), "a ticket admits only one browser");
        let cookie = response.headers()[header::SET_COOKIE].to_str().unwrap().to_owned();
        assert!(
            cookie.contains("HttpOnly")
                && cookie.contains("SameSite=Strict")
                && !cookie.contains("Domain"),
            "{cookie}"
        );

        let pair = cookie.split(';').next().unwrap();
        assert!(gate.is_known(&headers(&[(header::COOKIE, &format!("other=1; {pair}"))])));
        for wrong in [&pair[..pair.len() - 1], "verbund-desk=", "other=1"] {
            assert!(!gate.is_known(&headers(&[(header::COOKIE, wrong)])), "{wrong}");
        }
        assert!(!gate.is_known(&stranger));

        // A second tab of the same browser is redirected, and gets no new cookie.
        let known = headers(&[(header::COOKIE, pair)]);
        let second_tab = gate.open(ticket, &known).unwrap().into_response();
        assert_eq!(second_tab.headers()[header::LOCATION], "/");
        assert!(!second_tab.headers().contains_key(header::SET_COOKIE));
        assert!(gate.open(ticket, &headers(&[(header::COOKIE, "verbund-desk=other")])).is_none());

        let second = gate.ticket();
        gate.ticket();
        assert!(
            gate.open(second.rsplit('/').next().unwrap(), &stranger).is_none(),
            "a new ticket invalidates the previous one"
        );
    }

    #[test]
    fn other_hosts_and_origins_are_refused() {
        let gate = Gate::new(7);
        let own = gate.host.clone();
        assert!(gate.check_host(&headers(&[(header::HOST, &own)])).is_ok());
        assert!(gate.check_origin(&headers(&[(header::ORIGIN, &format!("http://{own}"))])).is_ok());

        for other in ["localhost:7", "127.0.0.1:7", "evil.example", "desk-00000000.localhost:7"] {
            assert!(gate.check_host(&headers(&[(header::HOST, other)])).is_err(), "{other}");
            assert!(
                gate.check_origin(&headers(&[(header::ORIGIN, &format!("http://{other}"))]))
                    .is_err(),
                "{other}"
            );
        }

        for other in ["null", &format!("https://{own}"), &format!("http://{own}.evil.example")] {
            assert!(gate.check_origin(&headers(&[(header::ORIGIN, other)])).is_err(), "{other}");
        }
        assert!(
            gate.check_host(&HeaderMap::new()).is_err()
                && gate.check_origin(&HeaderMap::new()).is_err()
        );
    }
}
