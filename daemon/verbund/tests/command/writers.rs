//! Continuous writes at several sites. Unlike the kit's `Traffic`, they use the command line, with
//! the pins and certificates of its contexts.

use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::sync::{Arc, Mutex};

use verbund_kit::{UserCli, until_true};

/// Threads that write until [`Writers::end`].
pub struct Writers {
    stop: Arc<AtomicBool>,
    written: Arc<AtomicUsize>,
    failed: Arc<Mutex<Vec<String>>>,
    threads: Vec<std::thread::JoinHandle<()>>,
}

impl Writers {
    /// Starts one thread for each pair of context and site. Each thread changes its site
    /// repeatedly.
    pub fn start(cli: &UserCli, sites: &[(&'static str, &'static str)]) -> Self {
        let (stop, written) = (Arc::new(AtomicBool::new(false)), Arc::new(AtomicUsize::new(0)));
        let failed = Arc::new(Mutex::new(Vec::new()));

        let threads = sites.iter().map(|(context, site)| {
            let (cli, stop, written, failed) =
                (cli.clone(), stop.clone(), written.clone(), failed.clone());
            let (context, site) = (*context, *site);
            std::thread::spawn(move || {
                let mut lands = ["DE-HH", "DE-SH"].iter().cycle();
                while !stop.load(Ordering::Relaxed) {
                    let land = lands.next().unwrap();
                    let said =
                        cli.call(&["--context", context, "update", "site", site, "--land", land]);
                    if said.code == 0 {
                        written.fetch_add(1, Ordering::Relaxed);
                    } else {
                        failed.lock().unwrap().push(format!("{context}: {}", said.all()));
                    }
                }
            })
        });

        let threads = threads.collect();
        Self { stop, written, failed, threads }
    }

    /// Waits for further writes. Fails if a write has failed.
    #[track_caller]
    pub fn wait_for_writes(&self) {
        let before = self.written.load(Ordering::Relaxed);
        until_true("the writes did not continue", || {
            self.check();
            self.written.load(Ordering::Relaxed) >= before + 6
        });
    }

    #[track_caller]
    fn check(&self) {
        let failed = self.failed.lock().unwrap();
        assert!(failed.is_empty(), "{failed:?}");
    }

    /// Stops and returns the number of writes. Fails if a write has failed.
    pub fn end(mut self) -> usize {
        self.stop.store(true, Ordering::Relaxed);
        self.threads.drain(..).for_each(|thread| thread.join().unwrap());
        self.check();
        self.written.load(Ordering::Relaxed)
    }
}
