//! Outbound connections through an HTTP CONNECT proxy (RFC 9110, 9.3.6).

use std::fmt;
use std::io;
use std::path::PathBuf;
use std::time::Duration;

use data_encoding::BASE64;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;
use verbund_model::FileText;

use crate::address::Address;

/// Maximum length of a proxy's response headers in bytes.
const MAX_ANSWER: usize = 8 * 1024;
/// Maximum length of the file with name and password in bytes.
const MAX_SECRET: usize = 1024;

/// Settings of a proxy.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Proxy {
    /// Address of the proxy. The connection to it is not encrypted, but the tunnel contains TLS.
    pub address: Address,
    /// Name and password for the proxy.
    pub auth: Option<ProxyAuth>,
    /// Hosts to reach directly: a name, an IP address, or a domain that starts with a dot.
    pub except: Vec<String>,
}

/// File with name and password for a proxy. It is read at each use, so that they can be changed.
#[derive(Clone, PartialEq, Eq)]
pub struct ProxyAuth {
    file: PathBuf,
}

impl ProxyAuth {
    /// Uses a file that contains `name:password` in one line (RFC 7617).
    #[must_use]
    pub fn from_file(file: impl Into<PathBuf>) -> Self {
        Self { file: file.into() }
    }

    /// Returns `name:password`. Fails if the file cannot be read, or has another form.
    pub(crate) fn read(&self) -> Result<String, ProxyError> {
        let error = |source| ProxyError::Secret { file: self.file.display().to_string(), source };
        let file = std::fs::File::open(&self.file).map_err(error)?;
        let mut bytes = Vec::new();
        io::copy(&mut io::Read::take(file, MAX_SECRET as u64 + 1), &mut bytes).map_err(error)?;
        let secret = FileText::decode(&bytes).strict().filter(|_| bytes.len() <= MAX_SECRET);
        let secret = secret.unwrap_or_default();

        let line = secret.trim_end_matches(['\r', '\n']);
        if !line.contains(':') || line.contains(['\r', '\n']) {
            return Err(error(io::Error::other(
                "the file must contain name:password in one line of UTF-8",
            )));
        }
        Ok(line.to_owned())
    }
}

impl fmt::Debug for ProxyAuth {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "ProxyAuth({})", self.file.display())
    }
}

/// The reason why the proxy did not open a tunnel.
#[derive(Debug, thiserror::Error)]
pub enum ProxyError {
    /// The connection to the proxy failed.
    #[error("cannot reach the proxy {proxy}: {source}")]
    Io { proxy: Address, source: io::Error },
    /// The proxy accepted the connection, but did not answer.
    #[error("no answer from the proxy {proxy} within {} s; check the proxy, and {target} behind it", .within.as_secs())]
    Silent { proxy: Address, target: Address, within: Duration },
    /// The file with name and password cannot be read.
    #[error("cannot read the proxy's name and password from {file}: {source}")]
    Secret { file: String, source: io::Error },
    /// The proxy requires a name and password, or rejected them.
    #[error(
        "the proxy {proxy} requires a name and password (407); set them in the file that the configuration names"
    )]
    Unauthorised { proxy: Address },
    /// The proxy refused the target.
    #[error(
        "the proxy {proxy} rejected a connection to {target}: {status:?}; ask its operator to allow it"
    )]
    Refused {
        proxy: Address,
        target: Address,
        /// Status line of the response, cut to 200 characters.
        status: String,
    },
    /// The response is not HTTP, or too long.
    #[error("{proxy} is not an HTTP proxy; check the address")]
    NoProxy { proxy: Address },
}

impl Proxy {
    /// Returns true if `host` is reached through this proxy.
    #[must_use]
    pub fn serves(&self, host: &str) -> bool {
        !self.except.iter().any(|except| {
            let except = except.to_ascii_lowercase();
            if except.starts_with('.') { host.ends_with(&except) } else { host == except }
        })
    }

    /// Opens a tunnel to `target` over `stream`, a connection to the proxy. The proxy resolves the
    /// name.
    pub(crate) async fn tunnel(
        &self,
        stream: &mut TcpStream,
        target: &Address,
    ) -> Result<(), ProxyError> {
        let auth = match &self.auth {
            Some(auth) => {
                format!("Proxy-Authorization: Basic {}\r\n", BASE64.encode(auth.read()?.as_bytes()))
            }
            None => String::new(),
        };
        let request = format!("CONNECT {target} HTTP/1.1\r\nHost: {target}\r\n{auth}\r\n");
        let io = |source| ProxyError::Io { proxy: self.address.clone(), source };
        stream.write_all(request.as_bytes()).await.map_err(io)?;

        let answer = self.answer(stream).await?;
        let status =
            String::from_utf8_lossy(answer.split(|&b| b == b'\r').next().unwrap_or_default())
                .into_owned();
        let mut words = status.split(' ');
        let version = words.next().is_some_and(|word| word == "HTTP/1.1" || word == "HTTP/1.0");

        match (version, words.next()) {
            (true, Some(code)) if code.len() == 3 && code.starts_with('2') => Ok(()),
            (true, Some("407")) => Err(ProxyError::Unauthorised { proxy: self.address.clone() }),
            (true, Some(_)) => Err(ProxyError::Refused {
                proxy: self.address.clone(),
                target: target.clone(),
                status: status.chars().take(200).filter(|c| !c.is_control()).collect(),
            }),
            _ => Err(ProxyError::NoProxy { proxy: self.address.clone() }),
        }
    }

    /// Reads up to the empty line after the headers. The bytes after it belong to TLS.
    async fn answer(&self, stream: &mut TcpStream) -> Result<Vec<u8>, ProxyError> {
        let mut answer = Vec::new();
        while !answer.ends_with(b"\r\n\r\n") {
            if answer.len() >= MAX_ANSWER {
                return Err(ProxyError::NoProxy { proxy: self.address.clone() });
            }
            let byte = stream.read_u8().await;
            answer.push(
                byte.map_err(|source| ProxyError::Io { proxy: self.address.clone(), source })?,
            );
        }
        Ok(answer)
    }
}
