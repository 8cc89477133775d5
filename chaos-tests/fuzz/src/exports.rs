//! Audit exports and backups, which somebody else may have stored or sent.

use verbund_audit::{ExportWriter, Options, StateSignature, each, state_digest, verify_state};
use verbund_identity::{BackupManifest, SignedManifest, sha256};
use verbund_machine::{AuditRecord, LogEntry, State};
use verbund_model::resource::{Der, UserRole};
use verbund_model::{Command, NodeId};

use crate::Target;
use crate::federation::Federation;
use crate::peers::signed_head;
use crate::support::build::{at, entry, name, signed};

/// The bytes of the last frame: kind, length and checksum.
const END: usize = 1 + 4 + 32;

/// A federation of one site, and each record of its log with the state after it.
struct History {
    federation: Federation,
    steps: Vec<(AuditRecord, State)>,
}

impl History {
    fn new() -> Self {
        let mut f = Federation::new();
        let (mut first, membership) =
            (State::from_genesis(f.state.genesis()).unwrap(), f.state.membership().0);
        let record =
            first.apply(at(0), LogEntry::Membership { membership, basis: 0 }, &f.verifier).record;
        let mut steps = vec![(record, first)];

        let (organisation, user, role) = (name("kost"), name("ada"), UserRole::Plattformbetreiber);
        let bind = Command::BindRole { organisation, user, role, sites: [].into() };
        let refused = Command::DeleteWorkload { name: name("unknown") };
        for (sequence, command) in (0..).zip([Command::OpenSession {}, bind, refused]) {
            let statement = f.statements().statement(&f.ada().id, 1, sequence, f.clock, command);
            let record =
                f.apply_bytes(&entry(f.clock, &signed(&f.ada(), statement.to_payload()))).record;
            steps.push((record, f.state.clone()));
        }
        Self { federation: f, steps }
    }

    /// Returns unfinished exports: one from the genesis, one from a snapshot, and a short one.
    fn writers(&self) -> [ExportWriter<Vec<u8>>; 3] {
        let (genesis, start) = (self.federation.state.genesis(), &self.steps[1].1);
        let whole = ExportWriter::from_genesis(Vec::new(), genesis).unwrap();
        let later =
            ExportWriter::from_snapshot(Vec::new(), genesis, &start.head(), start.records())
                .unwrap();
        let [whole, later] = [(whole, 0), (later, 2)].map(|(mut writer, first)| {
            for (record, state) in &self.steps[first..] {
                writer.record(&record.to_bytes()).unwrap();
                writer
                    .head(&signed_head(state, NodeId(1), &self.federation.founders.node))
                    .unwrap();
            }
            writer
        });

        let (end, node) = (&self.federation.state, NodeId(1));
        let mut short =
            ExportWriter::from_snapshot(Vec::new(), genesis, &end.head(), end.records()).unwrap();
        let message = StateSignature::message(&state_digest(end), node);
        let signature = self.federation.founders.node.sign(&message);
        short.state_signature(&StateSignature { node, signature }).unwrap();
        [whole, later, short]
    }

    /// A file that verifies contains only real records, ends at a real state, and has no other
    /// manifest.
    fn target(self, files: [Vec<u8>; 3], manifests: Vec<BackupManifest>) -> Target {
        // A forger can compute the last frame, so the input ends before it.
        let seeds = files.map(|file| file[..file.len() - END].to_vec());
        Target::new(seeds, move |input| {
            let file = [input, b"E", &32_u32.to_be_bytes(), &sha256(input).0].concat();
            let is_readable = each(&file[..], &mut |_| Ok(())).is_ok();
            let options = Options {
                federation: Some(self.federation.state.federation().value.id),
                at_least: None,
            };
            let mut records = Vec::new();
            let verified =
                verify_state(&file[..], &options, &self.federation.verifier, &mut |_, record| {
                    records.push(record.clone())
                });
            let Ok((report, state)) =
                verified.inspect_err(|bad| assert!(!bad.to_string().is_empty()))
            else {
                return false;
            };

            assert!(is_readable);
            assert!(self.steps.iter().any(|(_, real)| real.head() == state.head()), "{report:?}");
            assert!(
                records.iter().all(|record| self.steps.iter().any(|(real, _)| real == record)),
                "{report:?}"
            );
            assert!(
                report.manifest.iter().all(|manifest| manifests.contains(manifest)),
                "{report:?}"
            );
            true
        })
    }
}

pub fn audit() -> Target {
    let history = History::new();
    let files = history.writers().map(|writer| writer.finish().unwrap());
    history.target(files, Vec::new())
}

pub fn backup() -> Target {
    let (history, mut manifests) = (History::new(), Vec::new());
    let state = &history.federation.state;
    let mut sign = |bytes, sha256| {
        let manifest = BackupManifest {
            v: verbund_identity::backup::SCHEMA,
            federation: state.federation().value.id,
            generation: 0,
            site: name("nord"),
            node: NodeId(1),
            head: state.head(),
            time: state.time(),
            made: state.time(),
            bytes,
            sha256,
        };
        manifests.push(manifest.clone());
        Ok(SignedManifest {
            signature: Der(history.federation.founders.node.sign(&manifest.message())),
            manifest,
        })
    };

    let files = history.writers().map(|mut writer| {
        writer.manifest(&mut sign).unwrap();
        writer.finish().unwrap()
    });
    history.target(files, manifests)
}
