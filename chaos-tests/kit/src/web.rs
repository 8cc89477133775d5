//! Plain HTTP on loopback, and a visitor who uses pages like a browser without scripts.

use std::collections::BTreeMap;
use std::io::{BufRead as _, BufReader, Read as _, Write as _};
use std::net::TcpStream;
use std::time::Duration;

use anyhow::{Context as _, Result, bail, ensure};
use serde_json::Value;
use verbund_testbed::until_blocking;

use crate::Ui;

const PATIENCE: Duration = Duration::from_secs(90);

/// A request or an answer.
#[derive(Clone, Debug)]
pub struct Message {
    /// Its first line and its headers.
    pub head: String,
    pub body: String,
}

impl Message {
    pub fn read(stream: &TcpStream) -> Result<Self> {
        let (mut reader, mut message) =
            (BufReader::new(stream), Self { head: String::new(), body: String::new() });
        while reader.read_line(&mut message.head)? > 2 {}
        ensure!(!message.head.is_empty(), "the connection was closed");

        let mut body = Vec::new();
        reader
            .take(message.header("content-length").parse().unwrap_or(0))
            .read_to_end(&mut body)?;
        message.body = String::from_utf8_lossy(&body).into_owned();
        Ok(message)
    }

    /// Sends a request to a port on loopback. Each line of `headers` ends with a line break.
    pub fn exchange(port: u16, request: &str, headers: &str, body: &str) -> Result<Self> {
        let mut stream = TcpStream::connect(("127.0.0.1", port))?;
        stream.set_read_timeout(Some(PATIENCE))?;
        stream.write_all(
            format!("{request} HTTP/1.1\r\n{headers}Content-Length: {}\r\n\r\n{body}", body.len())
                .as_bytes(),
        )?;
        Self::read(&stream)
    }

    fn headers(&self, name: &str) -> impl Iterator<Item = &str> {
        let all = self.head.lines().filter_map(|line| line.split_once(": "));
        all.filter(move |(own, _)| own.eq_ignore_ascii_case(name)).map(|(_, value)| value)
    }

    #[must_use]
    pub fn header(&self, name: &str) -> &str {
        self.headers(name).next().unwrap_or_default()
    }

    #[must_use]
    pub fn status(&self) -> u16 {
        self.head.split(' ').nth(1).and_then(|status| status.parse().ok()).unwrap_or(0)
    }

    /// Returns the body of an answer as JSON, or `null`.
    ///
    /// # Panics
    /// If the answer has another status.
    #[track_caller]
    #[expect(clippy::must_use_candidate, reason = "many callers only check the status")]
    pub fn expect(&self, status: u16) -> Value {
        assert_eq!(self.status(), status, "{}{}", self.head, self.body);
        serde_json::from_str(&self.body).unwrap_or_default()
    }
}

/// An answer, with the address from which it came.
#[derive(Clone, Debug)]
pub struct Page {
    pub url: String,
    pub answer: Message,
}

impl Page {
    /// Returns the words of the page, without its markup.
    #[must_use]
    pub fn text(&self) -> String {
        let parts = self
            .answer
            .body
            .split('<')
            .map(|part| part.split_once('>').map_or(part, |(_, text)| text));
        unescaped(&parts.flat_map(str::split_whitespace).collect::<Vec<_>>().join(" "))
    }

    /// Fails unless the page has all of these texts.
    pub fn says(&self, all: &[&str]) -> Result<&Self> {
        let text = self.text();
        match all.iter().find(|wanted| !text.contains(**wanted)) {
            Some(wanted) => {
                bail!("{} ({}) does not say {wanted:?}: {text}", self.url, self.answer.status())
            }
            None => Ok(self),
        }
    }

    /// Returns the addresses of all links.
    pub fn links(&self) -> impl Iterator<Item = String> {
        self.answer
            .body
            .split("<a ")
            .skip(1)
            .filter_map(|rest| attribute(&format!(" {rest}"), "href"))
    }

    /// Returns the action of the first form whose action ends so, and the fields that a browser would send.
    fn form(&self, end: &str) -> Result<(String, Vec<(String, String)>)> {
        let forms =
            self.answer.body.split("<form").skip(1).filter_map(|rest| rest.split("</form>").next());
        let mut forms =
            forms.filter(|form| attribute(form, "method").is_some_and(|method| method == "post"));
        let found = forms.find_map(|form| {
            Some((attribute(form, "action").filter(|action| action.ends_with(end))?, form))
        });
        let (action, form) = found
            .with_context(|| format!("{} has no form for {end}: {}", self.url, self.text()))?;

        let (mut fields, mut select) = (Vec::<(String, String)>::new(), 0);
        for element in form.split('<') {
            let (tag, content) = element.split_once('>').unwrap_or_default();
            let (name, value) = (
                attribute(element, "name").unwrap_or_default(),
                attribute(element, "value").unwrap_or_default(),
            );

            match tag.split(' ').next() {
                Some("input")
                    if !tag.contains("type=\"checkbox\"") || tag.ends_with(" checked") =>
                {
                    fields.push((name, value))
                }
                Some("textarea") => fields.push((name, unescaped(content))),
                Some("select") => {
                    select = 0;
                    fields.push((name, String::new()));
                }
                Some("option") => {
                    if let Some(field) =
                        fields.last_mut().filter(|_| select == 0 || tag.ends_with(" selected"))
                    {
                        field.1 = value;
                    }
                    select += 1;
                }
                _ => {}
            }
        }
        Ok((action, fields))
    }

    /// Returns the value of a field in a form.
    pub fn field(&self, form: &str, name: &str) -> Result<String> {
        let found = self.form(form)?.1.into_iter().find(|(own, _)| own == name);
        found.map(|(_, value)| value).with_context(|| format!("no field {name}"))
    }
}

/// Returns an attribute of the tag with which `element` begins.
fn attribute(element: &str, name: &str) -> Option<String> {
    let (_, rest) = element.split('>').next()?.split_once(&format!(" {name}=\""))?;
    rest.split('"').next().map(unescaped)
}

fn unescaped(text: &str) -> String {
    text.replace("&lt;", "<").replace("&gt;", ">").replace("&quot;", "\"").replace("&amp;", "&")
}

/// Somebody with a browser of their own.
#[derive(Clone, Debug)]
pub struct Visitor {
    /// Such as `http://127.0.0.1:8080`.
    pub origin: String,
    /// By the origin that has set them, and their name.
    cookies: BTreeMap<(String, String), String>,
}

impl Visitor {
    #[must_use]
    pub fn new(origin: &str) -> Self {
        Self { origin: origin.to_owned(), cookies: BTreeMap::new() }
    }

    /// Opens the page of a user with its ticket.
    pub fn of(ui: &Ui) -> Result<Self> {
        let mut visitor = Self::new(&format!("http://{}", ui.host()));
        visitor.go(&ui.ticket)?;
        Ok(visitor)
    }

    /// Sends one request. `address` is a path, or a URL whose port is on loopback.
    pub fn send(&mut self, method: &str, address: &str, headers: &str, body: &str) -> Result<Page> {
        let url = if address.starts_with('/') {
            format!("{}{address}", self.origin)
        } else {
            address.to_owned()
        };
        let rest = url
            .split('#')
            .next()
            .and_then(|url| url.strip_prefix("http://"))
            .context("not HTTP")?;
        let (host, path) = rest.split_once('/').unwrap_or((rest, ""));
        let port = host.rsplit(':').next().unwrap_or_default().parse()?;

        let own = self.cookies.iter().filter(|((from, _), _)| from == host);
        let cookies =
            own.map(|((_, name), value)| format!("{name}={value}")).collect::<Vec<_>>().join("; ");
        let headers =
            format!("Host: {host}\r\nAccept-Language: en\r\nCookie: {cookies}\r\n{headers}");
        let answer = Message::exchange(port, &format!("{method} /{path}"), &headers, body)?;

        for (name, value) in answer
            .headers("set-cookie")
            .filter_map(|cookie| cookie.split(';').next()?.split_once('='))
        {
            self.cookies.insert((host.to_owned(), name.to_owned()), value.to_owned());
        }
        Ok(Page { url, answer })
    }

    /// Opens an address, and follows its redirects.
    pub fn go(&mut self, address: &str) -> Result<Page> {
        let first = self.send("GET", address, "", "")?;
        self.follow(first)
    }

    fn follow(&mut self, mut page: Page) -> Result<Page> {
        for _ in 0..10 {
            match page.answer.header("location") {
                "" => return Ok(page),
                next => page = self.send("GET", next, "", "")?,
            }
        }
        bail!("the redirects do not end: {}", page.url)
    }

    /// Opens a path until its page has all of these texts.
    pub fn until(&mut self, path: &str, all: &[&str]) -> Result<Page> {
        until_blocking(&format!("{all:?} at {path}"), PATIENCE, || {
            self.go(path)?.says(all).cloned()
        })
    }

    /// Submits the first form of a page whose action ends so. `typed` replaces the first field of each
    /// name, or adds one.
    pub fn submit(&mut self, page: &Page, end: &str, typed: &[(&str, &str)]) -> Result<Page> {
        let (action, mut fields) = page.form(end)?;
        for (name, value) in typed {
            match fields.iter_mut().find(|(own, _)| own == name) {
                Some(field) => field.1 = (*value).to_owned(),
                None => fields.push(((*name).to_owned(), (*value).to_owned())),
            }
        }

        let body = form_urlencoded::Serializer::new(String::new()).extend_pairs(fields).finish();
        let referer = page.url.split('#').next().unwrap_or_default();
        let answer = self.send(
            "POST",
            &action,
            &format!("Origin: {}\r\nReferer: {referer}\r\n", self.origin),
            &body,
        )?;
        self.follow(answer)
    }

    /// Fills in the form of an order or a change, and confirms its review.
    pub fn order(&mut self, path: &str, typed: &[(&str, &str)]) -> Result<Page> {
        let form = self.go(path)?;
        let review = self.submit(&form, "/orders/review", typed)?;
        self.submit(&review, "/orders", &[])
    }
}
