//! The table of all settings. Their environment variables and flags are derived from the path in
//! the file.

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Field {
    /// Path in the file, such as `listen.peers`.
    pub path: &'static str,
    /// True if it has several values, which are a list in the file, separated by commas in the
    /// environment, or a repeated flag.
    pub list: bool,
    pub default: &'static [&'static str],
}

impl Field {
    /// Returns the environment variable: `VERBUND_LISTEN_PEERS` for `listen.peers`.
    #[must_use]
    pub fn variable(&self) -> String {
        format!("VERBUND_{}", self.words("_").to_ascii_uppercase())
    }

    /// Returns the flag without dashes: `listen-peers` for `listen.peers`.
    #[must_use]
    pub fn flag(&self) -> String {
        self.words("-")
    }

    fn words(&self, separator: &str) -> String {
        let mut out = String::new();
        for c in self.path.chars() {
            match c {
                '.' => out.push_str(separator),
                c if c.is_ascii_uppercase() => {
                    out.push_str(separator);
                    out.push(c.to_ascii_lowercase());
                }
                c => out.push(c),
            }
        }
        out
    }
}

const fn one(path: &'static str, default: &'static [&'static str]) -> Field {
    Field { path, list: false, default }
}

const fn many(path: &'static str, default: &'static [&'static str]) -> Field {
    Field { path, list: true, default }
}

/// All settings. For their meaning, see the fields of [`super::Config`] and the messages
/// `config-field-…`.
pub const FIELDS: &[Field] = &[
    one("dataDir", &["/var/lib/verbund"]),
    one("site", &[]),
    many("listen.peers", &["[::]:7100"]),
    many("listen.admin", &["[::1]:7101", "127.0.0.1:7101"]),
    many("listen.agents", &[]),
    many("listen.metrics", &[]),
    many("listen.pki", &[]),
    many("listen.bundle", &[]),
    many("listen.names", &[]),
    many("advertise", &[]),
    one("inbound", &["accept"]),
    one("proxy.address", &[]),
    one("proxy.credentialsFile", &[]),
    one("passphraseSource", &["prompt"]),
    one("custody", &[]),
    one("log.format", &["text"]),
    one("log.level", &["info"]),
    one("raft.heartbeatMs", &["250"]),
    one("raft.electionMinMs", &["1000"]),
    one("raft.electionMaxMs", &["2000"]),
    one("raft.snapshotEntries", &["20000"]),
    one("raft.keptEntries", &["10000"]),
    one("limits.connections", &["1024"]),
    one("limits.connectionsPerAddress", &["128"]),
    one("limits.handshakes", &["128"]),
    one("limits.handshakeSeconds", &["10"]),
    one("limits.streams", &["1024"]),
    one("limits.messageBytes", &["4MiB"]),
    one("limits.pendingWrites", &["4096"]),
    one("lowDiskBytes", &["512MiB"]),
    one("archive.keepDays", &[]),
    one("syslog.address", &[]),
    one("syslog.serverName", &[]),
    one("syslog.caFile", &[]),
    one("syslog.certificateFile", &[]),
    one("syslog.keyFile", &[]),
    one("syslog.cursorFile", &[]),
    many("names.keyFiles", &[]),
    one("rules.validSeconds", &["604800"]),
    many("images.keys", &[]),
    many("images.scanner", &[]),
    one("checkpoint.entries", &["4096"]),
    one("checkpoint.quietSeconds", &["60"]),
    many("tls.groups", &["SECP256R1MLKEM768", "secp384r1", "secp256r1"]),
];

pub fn find(path: &str) -> Option<&'static Field> {
    FIELDS.iter().find(|field| field.path == path)
}
