//! Fills a daemon, writes to it, and restarts it.

use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, bail};
use verbund_api::wire::StreamAnswer;
use verbund_kit::api::{EnvelopeStream, log_in};
use verbund_kit::market::crowd::order_name;
use verbund_kit::market::{CUSTOMER, Market};
use verbund_kit::{Author, Federation, Session, Settings};
use verbund_model::catalogue::OrderStep;
use verbund_model::{Accepted, CatalogueName, Command, Document, OrgName, Outcome};

/// Bytes of text in a large entry. Its whole document may have 64 KiB.
const LARGE: usize = 60 * 1024;
/// Number of writers of large entries.
const WRITERS: u64 = 8;
/// Pause before the daemon's memory is read.
const REST: Duration = Duration::from_secs(5);
/// Pause of a writer between two large entries while small ones are measured. Together, the writers
/// write about 80 entries, or 5 MB, a second.
const PAUSE: Duration = Duration::from_millis(100);
/// How long a restarted daemon may take to answer.
const BACK: Duration = Duration::from_secs(120);

#[derive(Debug)]
pub struct Measured {
    /// Resident bytes of the daemon in a new federation.
    pub idle: u64,
    /// Resident bytes with the whole state.
    pub full: u64,
    /// Seconds of each small write.
    pub writes: Vec<f64>,
    /// Seconds from start to the first answer, after an orderly stop.
    pub stopped: f64,
    /// The same after `kill -9`.
    pub killed: f64,
}

/// Founds a federation. Returns it with the resident bytes of its idle daemon.
async fn found(directory: &Path) -> Result<(Federation, u64)> {
    let settings = Settings { extra: "log: {level: warn}".to_owned(), ..Settings::default() };
    let mut federation = Federation::found(settings, Some(directory)).await?;
    tokio::time::sleep(REST).await;
    let idle = federation.sites[0].process()?.usage()?.resident;
    Ok((federation, idle))
}

/// Measures everything with many entries and active orders. For `seconds`, it reports the usage of
/// one order after the other. Also returns the seconds in which the command line lists all orders.
pub async fn orders(
    entries: u32,
    orders: u32,
    seconds: u64,
    directory: &Path,
) -> Result<(Measured, f64)> {
    let (federation, idle) = found(directory).await?;
    eprintln!("writing {entries} entries and {orders} orders ...");
    Market(&federation).crowd(entries, orders).await?;

    let author = federation.new_provider("bench")?;
    let mut writer = Writer::open_all(&federation, &author).await?.remove(0);

    let (start, mut writes) = (Instant::now(), Vec::new());
    for number in (1..).take_while(|_| start.elapsed().as_secs() < seconds) {
        let step = OrderStep::Usage {
            unit: "restore".parse()?,
            quantity: number.to_string().parse()?,
            month: None,
        };
        let began = Instant::now();
        writer.submit(Command::Order { name: order_name(number % orders)?, step }).await?;
        writes.push(began.elapsed().as_secs_f64());
    }

    let began = Instant::now();
    Market(&federation).run(CUSTOMER, "get orders")?;
    let listed = began.elapsed().as_secs_f64();
    Ok((restarts(federation, &author, idle, writes).await?, listed))
}

/// Measures everything with a state of `mib` MiB. Writes small entries for `seconds`.
pub async fn all(mib: u64, seconds: u64, directory: &Path) -> Result<Measured> {
    let (federation, idle) = found(directory).await?;
    let author = federation.new_provider("bench")?;

    let entries = mib * 1024 * 1024 / LARGE as u64;
    eprintln!("writing {entries} entries of {LARGE} bytes ...");
    let next = Arc::new(AtomicU64::new(0));
    let fill = |mut writer: Writer| {
        let next = next.clone();
        async move {
            loop {
                let number = next.fetch_add(1, Ordering::Relaxed);
                if number >= entries {
                    return Ok(writer);
                }
                writer.write(&format!("large-{number}"), LARGE).await?;
            }
        }
    };
    let writers = together(Writer::open_all(&federation, &author).await?, fill).await?;

    eprintln!("writing small entries among large ones for {seconds} s ...");
    let stop = Arc::new(AtomicBool::new(false));
    let go_on = |mut writer: Writer| {
        let stop = stop.clone();
        async move {
            for number in (writer.number..entries).step_by(WRITERS as usize).cycle() {
                if stop.load(Ordering::Relaxed) {
                    break;
                }
                writer.write(&format!("large-{number}"), LARGE).await?;
                tokio::time::sleep(PAUSE).await;
            }
            Ok(writer)
        }
    };
    let mut writers = writers.into_iter();
    let small = writers
        .next()
        .map(|writer| tokio::spawn(small(writer, Duration::from_secs(seconds), stop.clone())));
    together(writers.collect(), go_on).await?;
    let writes = match small {
        Some(small) => small.await??,
        None => bail!("there are no writers"),
    };
    restarts(federation, &author, idle, writes).await
}

async fn restarts(
    mut federation: Federation,
    author: &Author,
    idle: u64,
    writes: Vec<f64>,
) -> Result<Measured> {
    let full = federation.sites[0].process()?.usage()?.resident;
    federation.sites[0].terminate()?;
    let stopped = start_to_serving(&mut federation, author).await?;
    federation.sites[0].kill()?;
    let killed = start_to_serving(&mut federation, author).await?;
    Ok(Measured { idle, full, writes, stopped, killed })
}

/// Writes small entries one after the other. Returns how long each write took, in seconds.
async fn small(mut writer: Writer, span: Duration, stop: Arc<AtomicBool>) -> Result<Vec<f64>> {
    let (start, mut writes) = (Instant::now(), Vec::new());
    let mut ended = Ok(());
    while start.elapsed() < span && ended.is_ok() {
        let began = Instant::now();
        ended = writer.write("small", 100).await;
        writes.push(began.elapsed().as_secs_f64());
    }
    stop.store(true, Ordering::Relaxed);
    ended.map(|()| writes)
}

/// Runs `work` for all writers at the same time, and waits for all of them.
async fn together<F: Future<Output = Result<Writer>> + Send + 'static>(
    writers: Vec<Writer>,
    work: impl Fn(Writer) -> F,
) -> Result<Vec<Writer>> {
    let tasks: Vec<_> = writers.into_iter().map(|writer| tokio::spawn(work(writer))).collect();
    let mut back = Vec::new();
    for task in tasks {
        back.push(task.await??);
    }
    Ok(back)
}

/// Starts the daemon. Returns the seconds until it answers a read.
async fn start_to_serving(federation: &mut Federation, author: &Author) -> Result<f64> {
    let (cli, endpoint) = (federation.cli.clone(), federation.sites[0].endpoint()?.clone());
    let start = Instant::now();
    federation.sites[0].launch(&cli)?;

    loop {
        let read = async {
            let identity = log_in(&endpoint, author).await?;
            endpoint
                .connect(Some(&identity))
                .await?
                .get("/v1/catalogue?consistency=stale&limit=1")
                .await
        };
        match read.await {
            Ok(answer) if answer.status.is_success() => return Ok(start.elapsed().as_secs_f64()),
            Ok(answer) if start.elapsed() > BACK => bail!("still {} after {BACK:?}", answer.status),
            Err(error) if start.elapsed() > BACK => return Err(error.context(federation.logs())),
            _ => tokio::time::sleep(Duration::from_millis(10)).await,
        }
        federation.sites[0].process()?.expect_running()?;
    }
}

/// Writes entries on one stream, one at a time.
struct Writer {
    author: Author,
    stream: EnvelopeStream,
    session: Session,
    number: u64,
    written: u64,
}

impl Writer {
    async fn open_all(federation: &Federation, author: &Author) -> Result<Vec<Self>> {
        let mut writers = Vec::new();
        for number in 0..WRITERS {
            let stream = EnvelopeStream::open(&mut federation.connect(0, author).await?).await?;
            let statement = author.statement((number + 1, 0), None, Command::OpenSession {});
            match stream.submit(&author.sign(&statement)?).await? {
                StreamAnswer::Outcome { outcome: Outcome::Accepted(_), .. } => {}
                other => bail!("session {number} was not opened: {other:?}"),
            }
            let session = Session::opened(number + 1, 0);
            writers.push(Self { author: author.clone(), stream, session, number, written: 0 });
        }
        Ok(writers)
    }

    /// Writes a catalogue entry of about `bytes` bytes. Each entry is different.
    async fn write(&mut self, name: &str, bytes: usize) -> Result<()> {
        self.written += 1;
        let text = format!("{:08}-{:08}-", self.number, self.written).repeat(bytes / 18);
        let command = Command::ApplyCatalogueEntry {
            name: CatalogueName::new(name)?,
            organisation: OrgName::new("o1")?,
            schema_version: 1,
            document: Document::from_value(&serde_json::json!({ "text": text }))
                .context("no document")?,
        };
        self.submit(command).await
    }

    async fn submit(&mut self, command: Command) -> Result<()> {
        let statement = self.author.statement(self.session.take(), None, command);
        match self.stream.submit(&self.author.sign(&statement)?).await? {
            StreamAnswer::Outcome {
                outcome: Outcome::Accepted(Accepted::Changed { .. }), ..
            } => Ok(()),
            other => bail!("not written: {other:?}"),
        }
    }
}
