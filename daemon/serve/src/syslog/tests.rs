//! The sink against a real TLS collector on loopback.

use std::path::PathBuf;
use std::sync::Mutex;

use tokio::io::BufReader;
use tokio::net::TcpListener;
use tokio_rustls::TlsAcceptor;
use verbund_config::Authority;
use verbund_machine::{LogId, RecordedEntry};
use verbund_model::{FederationId, Hash, NodeId};
use verbund_store::{Header, Store, StoreOptions};

use super::*;

struct InMemory(Mutex<Vec<AuditRecord>>);

impl Records for InMemory {
    fn from(&self, from: u64, most: usize) -> Result<Vec<AuditRecord>, String> {
        let records = self.0.lock().unwrap();
        Ok(records.iter().filter(|record| record.at.index >= from).take(most).cloned().collect())
    }
}

fn records(n: u64) -> Arc<InMemory> {
    let record = |index| AuditRecord {
        at: LogId { term: 1, node: 1, index },
        time: 1_700_000_000_000 + index,
        entry: RecordedEntry::Blank,
        outcome: None,
    };
    Arc::new(InMemory(Mutex::new((1..=n).map(record).collect())))
}

struct Collector {
    listener: TcpListener,
    acceptor: TlsAcceptor,
    folder: tempfile::TempDir,
    store: Store,
}

fn store(folder: &tempfile::TempDir) -> Store {
    let header = Header { node: 1, federation: [0; 32] };
    Store::create(&folder.path().join("state"), header, StoreOptions::default()).unwrap()
}

fn cursor(store: &Store) -> Cursor {
    Cursor::new(store.tables().clone(), store.dir().join("cursor"))
}

impl Collector {
    async fn start(name: &str) -> Self {
        let issued = rcgen::generate_simple_self_signed(vec![name.to_owned()]).unwrap();
        let folder = tempfile::tempdir().unwrap();
        std::fs::write(folder.path().join("ca.pem"), issued.cert.pem()).unwrap();
        let key = rustls::pki_types::PrivatePkcs8KeyDer::from(issued.signing_key.serialize_der());
        let config = rustls::ServerConfig::builder_with_provider(verbund_tls::provider())
            .with_protocol_versions(&[&rustls::version::TLS13])
            .unwrap()
            .with_no_client_auth()
            .with_single_cert(vec![issued.cert.der().clone()], key.into())
            .unwrap();
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        Self {
            listener,
            acceptor: TlsAcceptor::from(Arc::new(config)),
            store: store(&folder),
            folder,
        }
    }

    fn settings(&self, server_name: &str) -> Syslog {
        let port = self.listener.local_addr().unwrap().port();
        settings(port, server_name, self.folder.path().join("ca.pem"), None)
    }

    /// Accepts one connection and never reads from it, like a process that hangs.
    async fn hang(&self) -> impl Sized + use<> {
        let (stream, _) = self.listener.accept().await.unwrap();
        self.acceptor.accept(stream).await.unwrap()
    }

    /// Accepts one connection and reads `n` messages by their octet counts.
    async fn take(&self, n: usize) -> Vec<String> {
        self.take_and_hold(n).await.0
    }

    /// Like [`Self::take`], but the connection stays open until the second value is dropped.
    async fn take_and_hold(&self, n: usize) -> (Vec<String>, impl Sized + use<>) {
        let (stream, _) = self.listener.accept().await.unwrap();
        let mut stream = BufReader::new(self.acceptor.accept(stream).await.unwrap());
        let mut messages = Vec::new();
        for _ in 0..n {
            let mut length = String::new();
            loop {
                match stream.read_u8().await.unwrap() {
                    b' ' => break,
                    digit => length.push(char::from(digit)),
                }
            }
            let mut message = vec![0; length.parse().unwrap()];
            stream.read_exact(&mut message).await.unwrap();
            messages.push(String::from_utf8(message).unwrap());
        }
        (messages, stream)
    }
}

fn settings(
    port: u16,
    server_name: &str,
    ca_file: PathBuf,
    identity: Option<(PathBuf, PathBuf)>,
) -> Syslog {
    Syslog {
        address: Authority { host: "127.0.0.1".to_owned(), port },
        server_name: server_name.to_owned(),
        ca_file,
        identity,
        cursor_file: PathBuf::new(),
    }
}

fn origin() -> Origin {
    Origin { federation: FederationId(Hash([7; 32])), node: NodeId(1), host: "nord.dvc".to_owned() }
}

/// A running sink. It stops when this is dropped.
struct Running {
    applied: watch::Sender<u64>,
    stop: watch::Sender<bool>,
    delivery: Delivery,
}

fn sink(settings: Syslog, store: &Store, records: Arc<InMemory>) -> (Sink, watch::Sender<u64>) {
    let newest = records.0.lock().unwrap().last().unwrap().at.index;
    let (sender, applied) = watch::channel(newest);
    let delivery = Delivery::new(settings.address.clone());
    (Sink { settings, cursor: cursor(store), origin: origin(), records, applied, delivery }, sender)
}

fn start(settings: Syslog, store: &Store, records: Arc<InMemory>, resent: Duration) -> Running {
    let (stop, stopped) = watch::channel(false);
    let (sink, applied) = sink(settings, store, records);
    let delivery = sink.delivery.clone();
    tokio::spawn(sink.run_with(resent, stopped));
    Running { applied, stop, delivery }
}

/// Waits until TCP has acknowledged every record up to `newest`.
async fn acknowledged(running: &Running, newest: u64) {
    for _ in 0..2_000 {
        if running.delivery.waiting(newest) == Some(0) {
            return;
        }
        tokio::time::sleep(Duration::from_millis(5)).await;
    }
    panic!("the records up to {newest} were not acknowledged");
}

fn indexes(messages: &[String]) -> Vec<u64> {
    let index =
        |message: &String| message.split(" index=\"").nth(1)?.split('"').next()?.parse().ok();
    messages.iter().filter_map(index).collect()
}

async fn cursor_reaches(store: &Store, wanted: u64) {
    for _ in 0..2_000 {
        if cursor(store).sent().is_ok_and(|sent| sent == wanted) {
            return;
        }
        tokio::time::sleep(Duration::from_millis(5)).await;
    }
    panic!("the cursor did not reach {wanted}");
}

#[tokio::test]
async fn next_run_continues_after_the_cursor() {
    let collector = Collector::start("siem.example").await;
    let settings = collector.settings("siem.example");
    let running = start(settings.clone(), &collector.store, records(3), Duration::ZERO);
    let (messages, _open) = collector.take_and_hold(3).await;
    for (message, index) in messages.iter().zip(1..) {
        assert!(message.starts_with("<109>1 2023-11-14T22:13:20.00"), "{message}");
        assert!(
            message.contains(" nord.dvc verbund 0.1 audit [verbund@32473 federation=\"0707"),
            "{message}"
        );
        assert!(message.contains(&format!(" index=\"{index}\" ")), "{message}");
    }
    cursor_reaches(&collector.store, 3).await;
    running.stop.send(true).unwrap();

    let _running = start(settings, &collector.store, records(5), RESENT);
    assert_eq!(indexes(&collector.take(2).await), [4, 5]);
}

#[tokio::test]
async fn broken_connection_repeats_the_records() {
    let collector = Collector::start("siem.example").await;
    let _running = start(collector.settings("siem.example"), &collector.store, records(2), RESENT);
    assert_eq!(indexes(&collector.take(2).await), [1, 2]);
    assert_eq!(indexes(&collector.take(2).await), [1, 2]);
}

#[tokio::test]
async fn collector_that_hung_and_was_replaced_misses_nothing() {
    let collector = Collector::start("siem.example").await;
    let archive = records(3);
    let running =
        start(collector.settings("siem.example"), &collector.store, archive.clone(), RESENT);
    let hung = collector.hang().await;
    acknowledged(&running, 3).await;
    archive.0.lock().unwrap().extend(records(5).0.lock().unwrap().drain(3..));
    running.applied.send(5).unwrap();
    // The collector's system acknowledges bytes that its process never reads.
    acknowledged(&running, 5).await;
    drop(hung);
    assert_eq!(indexes(&collector.take(5).await), [1, 2, 3, 4, 5]);
}

#[tokio::test]
async fn unacknowledged_records_do_not_move_the_cursor() {
    let collector = Collector::start("siem.example").await;
    // Far more than the buffers of both systems hold, so that writing blocks.
    let many = 60_000;
    let running =
        start(collector.settings("siem.example"), &collector.store, records(many), Duration::ZERO);
    let stuck = collector.hang().await;
    let mut before = None;
    // Wait until nothing moves.
    while before != running.delivery.waiting(many) {
        before = running.delivery.waiting(many);
        tokio::time::sleep(POLL_INTERVAL * 20).await;
    }
    let waiting = before.unwrap();
    assert!((1..many).contains(&waiting), "{waiting}");
    let sent = cursor(&collector.store).sent().unwrap();
    assert!(sent <= many - waiting, "the cursor is at {sent} although {waiting} records wait");
    drop(stuck);
    assert_eq!(indexes(&collector.take(1).await), [sent + 1]);
}

#[tokio::test]
async fn acknowledgement_shortens_the_next_pause() {
    let collector = Collector::start("siem.example").await;
    let (mut sink, _applied) =
        sink(collector.settings("siem.example"), &collector.store, records(2));
    let (mut connection, mut progress) = (None, Progress { backoff: BACKOFF, due: None });
    progress.backoff.next_delay();
    let (ended, ()) = tokio::join!(sink.session(&mut connection, &mut progress, RESENT), async {
        drop(collector.listener.accept().await.unwrap());
    });
    assert!(ended.is_err() && progress.backoff.failures() == 1);
    let delivery = sink.delivery.clone();
    let (ended, ()) = tokio::join!(sink.session(&mut connection, &mut progress, RESENT), async {
        let (_, open) = collector.take_and_hold(2).await;
        while delivery.waiting(2) != Some(0) {
            tokio::time::sleep(POLL_INTERVAL).await;
        }
        drop(open);
    });
    assert!(ended.is_err() && progress.backoff.failures() == 0);
}

#[tokio::test]
async fn collector_with_another_name_is_rejected() {
    let collector = Collector::start("other.example").await;
    let settings = collector.settings("siem.example");
    let error = connect_once(&collector, &settings).await;
    assert!(error.contains("another name"), "{error}");
    // Control: under its own name, it is accepted.
    let settings = collector.settings("other.example");
    let _running = start(settings, &collector.store, records(1), RESENT);
    assert_eq!(collector.take(1).await.len(), 1);
}

async fn connect_once(collector: &Collector, settings: &Syslog) -> String {
    let accept = async {
        let (stream, _) = collector.listener.accept().await.unwrap();
        assert!(
            collector.acceptor.accept(stream).await.is_err(),
            "the sink must abort the handshake"
        );
    };
    let (error, ()) = tokio::join!(connect(settings), accept);
    error.err().map(|error| error.reason()).unwrap_or_default()
}

/// openssl as the collector, with RSA certificates, which most PKIs still issue. It prints what it
/// reads.
struct Openssl {
    folder: tempfile::TempDir,
    port: u16,
    child: std::process::Child,
}

impl Openssl {
    fn start(tls: &str) -> Self {
        let folder = tempfile::tempdir().unwrap();
        let openssl = |line: &str| {
            let mut command = std::process::Command::new("openssl");
            command
                .current_dir(folder.path())
                .args(line.split(' '))
                .env("OPENSSL_CONF", "/dev/null");
            command
        };

        std::fs::write(folder.path().join("ext"), "subjectAltName=DNS:siem.example\n").unwrap();
        for line in [
            "req -x509 -newkey rsa:3072 -nodes -subj /CN=PKI -days 9 -keyout ca.key -out ca.pem",
            "req -newkey rsa:3072 -nodes -subj /CN=siem -keyout siem.key -out siem.csr",
            "x509 -req -in siem.csr -CA ca.pem -CAkey ca.key -CAcreateserial -days 9 -extfile ext -out siem.pem",
            "req -newkey rsa:3072 -nodes -subj /CN=verbund -keyout own.key -out own.csr",
            "x509 -req -in own.csr -CA ca.pem -CAkey ca.key -CAcreateserial -days 9 -extfile ext -out own.pem",
        ] {
            let output =
                openssl(line).output().expect("this test needs openssl: apt install openssl");
            assert!(output.status.success(), "{line}: {}", String::from_utf8_lossy(&output.stderr));
        }

        let port = std::net::TcpListener::bind("127.0.0.1:0").unwrap().local_addr().unwrap().port();
        let line = format!(
            "s_server -accept 127.0.0.1:{port} {tls} -cert siem.pem -key siem.key -CAfile ca.pem -Verify 1 -verify_return_error -quiet"
        );
        let child = openssl(&line)
            .stdin(std::process::Stdio::piped())
            .stdout(std::fs::File::create(folder.path().join("heard")).unwrap())
            .stderr(std::process::Stdio::null())
            .spawn()
            .unwrap();
        Self { folder, port, child }
    }

    fn settings(&self, identity: bool) -> Syslog {
        let file = |name: &str| self.folder.path().join(name);
        let identity = identity.then(|| (file("own.pem"), file("own.key")));
        settings(self.port, "siem.example", file("ca.pem"), identity)
    }
}

impl Drop for Openssl {
    fn drop(&mut self) {
        let _ = self.child.kill().and_then(|()| self.child.wait());
    }
}

#[tokio::test]
async fn collector_with_rsa_and_client_certificates_gets_records() {
    for tls in ["-tls1_3", "-tls1_2"] {
        let collector = Openssl::start(tls);
        let store = store(&collector.folder);
        let running = start(collector.settings(true), &store, records(2), Duration::ZERO);
        cursor_reaches(&store, 2).await;
        running.stop.send(true).unwrap();
        let heard = || std::fs::read_to_string(collector.folder.path().join("heard")).unwrap();
        for _ in 0..2_000 {
            if heard().contains(" index=\"2\" ") {
                break;
            }
            tokio::time::sleep(Duration::from_millis(5)).await;
        }
        let heard = heard();
        assert!(
            heard.contains(" index=\"1\" ") && heard.contains(" index=\"2\" "),
            "{tls}: {heard}"
        );
    }
}

#[tokio::test]
async fn missing_client_certificate_is_named() {
    let collector = Openssl::start("-tls1_3");
    let store = store(&collector.folder);
    let running = start(collector.settings(false), &store, records(2), RESENT);
    let now = SystemClock.now() + 3_600_000;
    // The first attempts may come before it listens.
    for _ in 0..4_000 {
        let warning = running.delivery.warning(2, now);
        if warning
            .is_some_and(|warning| warning.message.en.contains("requires a client certificate"))
        {
            return;
        }
        tokio::time::sleep(Duration::from_millis(5)).await;
    }
    panic!("{:?}", running.delivery.warning(2, now));
}
