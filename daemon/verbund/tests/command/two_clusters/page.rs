//! The web page of a user, by default of anna, without a browser.

use std::io::{Read as _, Write as _};
use std::net::TcpStream;

use verbund_kit::{Process, UserCli, until_true};

use crate::sites::port;

pub struct Page {
    port: u16,
    /// The header lines of an admitted browser.
    head: String,
    _process: Process,
}

impl Page {
    pub fn open(cli: &UserCli) -> Self {
        Self::of(cli, "anna")
    }

    pub fn of(cli: &UserCli, context: &str) -> Self {
        let (port, log) = (port(), cli.path(&format!("ui-{context}.log")));
        let arguments = [
            "--lang",
            "en",
            "--context",
            context,
            "ui",
            "--no-browser",
            "--port",
            &port.to_string(),
        ];
        let process = cli.spawn(&arguments, &log).unwrap();

        let address = || {
            let text = std::fs::read_to_string(&log).unwrap();
            let lines = text.split_inclusive('\n').filter(|line| line.ends_with('\n'));
            lines
                .flat_map(str::split_whitespace)
                .find(|word| word.contains("/open/"))
                .map(str::to_owned)
        };
        until_true("the page did not start", || address().is_some());
        let address = address().unwrap();

        let (host, ticket) = address.trim_start_matches("http://").split_once('/').unwrap();
        let mut page = Self {
            port,
            head: format!("Host: {host}\r\nOrigin: http://{host}\r\n"),
            _process: process,
        };

        let opened = page.send(&format!("GET /{ticket}"), "");
        let cookie = opened
            .lines()
            .find_map(|line| line.strip_prefix("set-cookie: ")?.split(';').next())
            .unwrap();
        page.head += &format!("Cookie: {cookie}\r\n");
        page
    }

    /// Sends a request such as `GET /`, with the fields of a form. Returns the whole answer.
    pub fn send(&self, request: &str, form: &str) -> String {
        let mut stream = TcpStream::connect(("127.0.0.1", self.port)).unwrap();
        let content = format!(
            "Content-Type: application/x-www-form-urlencoded\r\nContent-Length: {}\r\n",
            form.len()
        );
        write!(
            stream,
            "{request} HTTP/1.1\r\n{}{content}Connection: close\r\n\r\n{form}",
            self.head
        )
        .unwrap();
        let mut answer = String::new();
        stream.read_to_string(&mut answer).unwrap();
        answer
    }

    /// Submits a form, and returns the page to which the answer leads.
    pub fn post(&self, path: &str, form: &str) -> String {
        let answer = self.send(&format!("POST {path}"), form);
        let next = answer.lines().find_map(|line| line.strip_prefix("location: ")).unwrap();
        self.send(&format!("GET {next}"), "")
    }

    /// Waits until a page contains a text.
    #[track_caller]
    pub fn shows(&self, path: &str, text: &str) {
        until_true(&format!("{path} did not show {text:?}"), || {
            self.send(&format!("GET {path}"), "").contains(text)
        });
    }
}
