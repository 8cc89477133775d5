//! Configures stunnel: TLS 1.3 with the key that both sites have.

use std::fs::{self, File};
use std::io::Write as _;
use std::os::unix::fs::OpenOptionsExt as _;
use std::path::{Path, PathBuf};
use std::process::Command;

use verbund_agent_core::files::protocol::Task;
use verbund_model::resource::{Address, FileTrouble};

use crate::trouble::{Cannot as _, Result, Trouble};

const STUNNEL: &str = "/usr/bin/stunnel";
/// The argument with which stunnel starts this program for a connection.
pub const SERVE: &str = "serve";
/// The argument with which this program becomes stunnel. rsync uses it to get a connection.
pub const TUNNEL: &str = "tunnel";
/// stunnel verifies certificates only if it has an authority. This one expired in 2000, so no
/// certificate passes.
const NO_AUTHORITY: &str = "\
-----BEGIN CERTIFICATE-----
MIHOMIGBoAMCAQICAQEwBQYDK2VwMBExDzANBgNVBAMMBm5vYm9keTAeFw0wMDAx
MDEwMDAwMDBaFw0wMDAxMDIwMDAwMDBaMBExDzANBgNVBAMMBm5vYm9keTAqMAUG
AytlcAMhAJxedhr9rlb50E8+ifMD/9i2tc3rxadZnj73sPRj4T1nMAUGAytlcANB
AGtKkQutk20W6hFZ+sdbz3HWGpAy5oLeAKuapT2yvVlXD2qActvcfkUvigz23kVo
RCN4zIKeiGgQGcwLhPNzDgk=
-----END CERTIFICATE-----
";

/// Returns stunnel with the settings that were written last.
pub fn command(task: &Task) -> Command {
    let mut stunnel = Command::new(STUNNEL);
    stunnel.arg(settings_file(task));
    stunnel
}

/// Writes the settings of a server that starts `program` for each connection with the right key.
pub fn configure_server(task: &Task, port: u16, program: &Path, run: u64) -> Result<()> {
    let (common, program) = (common(task, 'l')?, program.display());
    let settings = format!(
        "foreground = yes\npid =\n{common}[files]\naccept = {port}\n\
         exec = {program}\nexecArgs = verbund-files {SERVE} {run}\n"
    );
    fs::write(settings_file(task), settings).cannot("write", &settings_file(task))
}

/// Writes the settings of a client that connects its standard input and output to `source`.
pub fn configure_client(task: &Task, source: &Address) -> Result<()> {
    if !source.is_well_formed() {
        let detail = format!("the address of the sender is malformed: {source}");
        return Err(Trouble::new(FileTrouble::Unreachable, detail));
    }

    // In TLS 1.3, a server without the key can show a certificate instead, which must not pass.
    let authority = Path::new(&task.scratch).join("authority.pem");
    fs::write(&authority, NO_AUTHORITY).cannot("write", &authority)?;

    let (common, Address { host, port, .. }) = (common(task, 'r')?, source);
    let settings = format!(
        "foreground = yes\n{common}client = yes\nconnect = {host}:{port}\nTIMEOUTconnect = 3\n\
         verifyChain = yes\nCAfile = {}\n",
        authority.display()
    );
    fs::write(settings_file(task), settings).cannot("write", &settings_file(task))
}

/// `side` is stunnel's letter for the socket to the other site. Keepalives end a connection to a
/// lost site after 10 s.
fn common(task: &Task, side: char) -> Result<String> {
    let options = ["SO_KEEPALIVE=yes", "TCP_KEEPIDLE=4", "TCP_KEEPINTVL=2", "TCP_KEEPCNT=3"];
    let options = options.map(|option| format!("socket = {side}:{option}\n")).concat();

    Ok(format!(
        "syslog = no\ndebug = err\nsslVersionMin = TLSv1.3\nPSKsecrets = {}\n\
         TIMEOUTbusy = 10\nTIMEOUTclose = 0\n{options}",
        write_key(task)?.display()
    ))
}

fn write_key(task: &Task) -> Result<PathBuf> {
    let key = fs::read_to_string(&task.key).cannot("read", Path::new(&task.key))?;
    let key = key.trim();
    if key.len() != 64 || !key.bytes().all(|digit| digit.is_ascii_hexdigit()) {
        let detail = format!("{} does not contain 64 hexadecimal digits", task.key);
        return Err(Trouble::new(FileTrouble::Failed, detail));
    }

    let path = Path::new(&task.scratch).join("psk");
    let file = File::options().write(true).create(true).truncate(true).mode(0o600).open(&path);
    file.and_then(|mut file| writeln!(file, "verbund:{key}")).cannot("write", &path)?;
    Ok(path)
}

fn settings_file(task: &Task) -> PathBuf {
    Path::new(&task.scratch).join("stunnel.conf")
}
