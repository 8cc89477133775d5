//! Records the entries that tests apply, for `tests/golden/record`.

use std::collections::HashMap;
use std::fs::File;
use std::io::Write as _;
use std::sync::{LazyLock, Mutex};

use verbund_machine::{AuditRecord, RecordedEntry, State};
use verbund_model::Hash;

use super::recording::{Step, apply, digest, toggle_signature, verifier};

/// The limits keep a recording small, and its replay quick.
const ENTRIES_PER_TEST: usize = 600;
const BYTES_PER_TEST: usize = 2 << 20;

static RECORDER: LazyLock<Option<Mutex<Recorder>>> = LazyLock::new(|| {
    let file = File::create(std::env::var_os("VERBUND_RECORD_TO")?).unwrap();
    Some(Mutex::new(Recorder { file, written: 0, nodes: HashMap::new(), used: HashMap::new() }))
});

struct Recorder {
    file: File,
    /// The number of steps in the file.
    written: usize,
    /// By the hash of the audit log.
    nodes: HashMap<Hash, Node>,
    /// The entries and bytes of each test in each format.
    used: HashMap<(String, u32), (usize, usize)>,
}

struct Node {
    state: State,
    /// The node before it, and the entry between them. `None` for a genesis.
    origin: Option<(Hash, AuditRecord)>,
    /// Its position in the file.
    position: Option<usize>,
}

/// Returns the format that is being recorded. Tests then switch on no later one.
pub fn recorded_format() -> Option<u32> {
    std::env::var("VERBUND_RECORD_FORMAT").ok().map(|format| format.parse().unwrap())
}

/// Records an entry that was applied to `before`, if a recording is being made.
pub fn record(before: &State, record: &AuditRecord) {
    if let Some(recorder) = &*RECORDER {
        recorder.lock().unwrap().add(before, record);
    }
}

impl Recorder {
    fn add(&mut self, before: &State, record: &AuditRecord) {
        let test = std::thread::current().name().unwrap_or_default().to_owned();
        let (entries, bytes) = self.used.entry((test.clone(), before.format())).or_default();
        *entries += 1;
        *bytes +=
            if let RecordedEntry::Command(command) = &record.entry { command.len() } else { 0 };
        if *entries > ENTRIES_PER_TEST || *bytes > BYTES_PER_TEST {
            return;
        }

        let parent = before.head().chain;
        if before.entries() == 0 {
            let genesis = Node { state: before.clone(), origin: None, position: None };
            self.nodes.entry(parent).or_insert(genesis);
        }
        // A test may use another verifier, or apply entries that are not recorded.
        let Some(mut state) = self.nodes.get(&parent).map(|node| node.state.clone()) else {
            return;
        };
        apply(&mut state, record.at, &record.entry, &verifier());

        let (chain, format) = (state.head().chain, state.format());
        let node = Node { state, origin: Some((parent, record.clone())), position: None };
        self.nodes.entry(chain).or_insert(node);
        if Some(format) == recorded_format() {
            self.write(chain, &test);
        }
    }

    /// Writes a node and those before it, unless they are in the file. Returns its position.
    fn write(&mut self, chain: Hash, test: &str) -> usize {
        if let Some(position) = self.nodes[&chain].position {
            return position;
        }
        let (back, bytes) = match self.nodes[&chain].origin.clone() {
            None => (0, self.nodes[&chain].state.genesis().to_vec()),
            Some((parent, record)) => {
                let position = self.write(parent, test);
                let entry = toggle_signature(&self.nodes[&parent].state, &record.entry);
                let record = AuditRecord { at: record.at, time: 0, entry, outcome: None };
                (self.written - position, record.to_bytes())
            }
        };

        let step = Step { back, digest: digest(&self.nodes[&chain].state), test, bytes: &bytes };
        self.file.write_all(&step.to_bytes()).unwrap();
        self.nodes.get_mut(&chain).unwrap().position = Some(self.written);
        self.written += 1;
        self.written - 1
    }
}
