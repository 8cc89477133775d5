//! A small federation for tests: three sites with their own keys, a log of signed commands, and
//! heads that the sites signed.

use std::collections::{BTreeMap, HashMap};
use std::sync::{Arc, Mutex, OnceLock};

use serde_json::json;
use verbund_identity::{Directive, Head, SignatureVerifier, SignedHead, add_signature, sha256};
use verbund_keys::{AwsVerifier, Signer};
use verbund_machine::{Entry, LogEntry, LogId, Membership, State};
use verbund_model::resource::{Der, Recipient, ReportedFinding, Sealed, SignedDirective, UserRole};
use verbund_model::{
    Accepted, Algorithm, Command, Document, FederationId, Hash, NodeId, Outcome, PublicKey,
};
use verbund_samples::{Person, Site};

use super::format::ExportWriter;

const T0: u64 = 1_795_363_471_000;
/// Heads are signed at multiples of this index, and at the end.
const HEAD_INTERVAL: u64 = 4;

/// A verifier that caches its results, because the tests check the same signatures thousands of
/// times.
pub struct Memory;

impl SignatureVerifier for Memory {
    fn verify(&self, key: &PublicKey, message: &[u8], signature: &[u8]) -> bool {
        static KNOWN: OnceLock<Mutex<HashMap<Hash, bool>>> = OnceLock::new();
        let id = sha256(&[sha256(key.point()).0, sha256(message).0, sha256(signature).0].concat());
        let known = KNOWN.get_or_init(Mutex::default);
        if let Some(answer) = known.lock().unwrap().get(&id) {
            return *answer;
        }
        let answer = AwsVerifier.verify(key, message, signature);
        known.lock().unwrap().insert(id, answer);
        answer
    }
}

/// Entries of a log, their audit records, and the state after each entry.
#[derive(Clone)]
pub struct History {
    entries: Vec<(LogId, Vec<u8>)>,
    /// The audit record of each entry.
    pub records: Vec<Vec<u8>>,
    states: Vec<State>,
}

impl History {
    fn new(genesis: &[u8]) -> Self {
        Self {
            entries: Vec::new(),
            records: Vec::new(),
            states: vec![State::from_genesis(genesis).unwrap()],
        }
    }

    /// Returns the last state.
    pub fn state(&self) -> &State {
        self.states.last().unwrap()
    }

    /// Returns the state after the entry with this index.
    pub fn at(&self, index: u64) -> Option<&State> {
        self.states.get(usize::try_from(index).unwrap())
    }

    /// Applies an entry. Its first byte is its kind, so that it can be replayed.
    fn push(&mut self, entry: Vec<u8>) -> Option<Outcome> {
        let at = LogId { term: 1, node: 1, index: self.entries.len() as u64 + 1 };
        let mut state = self.state().clone();
        let members =
            Membership { configs: vec![[NodeId::mint(0, 1)].into()], learners: [].into() };
        let applied = match entry.as_slice() {
            [b'B'] => state.apply(at, LogEntry::Blank, &Memory),
            [b'M'] => {
                state.apply(at, LogEntry::Membership { membership: &members, basis: 0 }, &Memory)
            }
            [_, bytes @ ..] => state.apply(at, LogEntry::Command(bytes), &Memory),
            [] => unreachable!("each entry starts with its kind"),
        };
        self.records.push(applied.record.to_bytes());
        self.entries.push((at, entry));
        self.states.push(state);
        applied.outcome
    }

    /// Returns the next entry, with a command that `author` signs.
    fn entry(&self, author: &Person, command: Command) -> Vec<u8> {
        let envelope =
            author.says(self.state().federation().value.id, T0, command).unwrap().to_bytes();
        let entry = Entry { stamp: T0 + 1_000 * self.records.len() as u64, envelope };
        [vec![b'C'], entry.to_bytes()].concat()
    }

    /// Applies commands that `author` signs in a new session.
    fn apply(&mut self, author: &Person, commands: Vec<Command>) {
        for command in [vec![Command::OpenSession {}], commands].concat() {
            let outcome = self.push(self.entry(author, command));
            assert!(matches!(outcome, Some(Outcome::Accepted(_))), "{outcome:?}");
        }
    }
}

/// The federation and its real history.
pub struct World {
    pub federation: FederationId,
    pub genesis: Vec<u8>,
    /// The last state.
    pub state: State,
    pub history: History,
    /// Signed heads by index.
    pub heads: BTreeMap<u64, Vec<SignedHead>>,
    pub nodes: Vec<(NodeId, Arc<dyn Signer>)>,
    /// A state in the middle of the history whose head all sites signed.
    pub later: (Head, State),
    coordinator: Person,
    admin: Person,
}

impl World {
    /// Returns the federation. It is created once for all tests.
    pub fn shared() -> &'static Self {
        static WORLD: OnceLock<World> = OnceLock::new();
        WORLD.get_or_init(Self::new)
    }

    fn new() -> Self {
        let (coordinator, admin) =
            (Person::new(Algorithm::P384).unwrap(), Person::new(Algorithm::P256).unwrap());
        let sites = ["nord", "sued", "west"].map(|name| Site::new(name, "dataport", T0).unwrap());
        let mut genesis = sites[0].genesis(T0, vec![coordinator.public()], admin.public()).unwrap();
        genesis.organisation.administrator = "anna".parse().unwrap();
        let genesis = genesis.to_bytes();
        let federation = FederationId(sha256(&genesis));
        let mut history = History::new(&genesis);
        let node_key: Arc<dyn Signer> = sites[0].node_key.clone();
        let mut nodes = vec![(NodeId::mint(0, 1), node_key)];
        let mut heads = BTreeMap::new();

        let mut put =
            |history: &mut History, nodes: &[(NodeId, Arc<dyn Signer>)], entry: Vec<u8>| {
                let outcome = history.push(entry);
                if history.state().head().index.is_multiple_of(HEAD_INTERVAL) {
                    sign_heads(history.state(), federation, nodes, &mut heads);
                }
                outcome
            };
        put(&mut history, &nodes, vec![b'B']);
        put(&mut history, &nodes, vec![b'M']);
        let mut say = |history: &mut History,
                       nodes: &[(NodeId, Arc<dyn Signer>)],
                       author: &Person,
                       command: Command| {
            let entry = history.entry(author, command);
            match put(history, nodes, entry).unwrap() {
                Outcome::Accepted(accepted) => accepted,
                Outcome::Refused(refusal) => panic!("{refusal}"),
            }
        };
        say(&mut history, &nodes, &coordinator, Command::OpenSession {});
        for site in &sites[1..] {
            let invited = Person::invited().unwrap();
            let invite = Command::Invite {
                key: invited.public(),
                site: site.domain.site.clone(),
                organisation: site.organisation.clone(),
                expires: T0 + 86_400_000,
            };
            say(&mut history, &nodes, &coordinator, invite);
            let accepted =
                say(&mut history, &nodes, &invited, site.ask(&federation, &invited.id()).unwrap());
            let Accepted::Waiting { subject, .. } = accepted else { panic!("{accepted:?}") };
            let accepted = say(&mut history, &nodes, &coordinator, Command::Approve { subject });
            let Accepted::Admitted { node } = accepted else { panic!("{accepted:?}") };
            nodes.push((node, site.node_key.clone()));
        }
        say(&mut history, &nodes, &admin, Command::OpenSession {});
        let role = UserRole::CloudServiceAnbieter;
        let (organisation, user) = ("dataport".parse().unwrap(), "anna".parse().unwrap());
        let bind = Command::BindRole { organisation, user, role, sites: [].into() };
        say(&mut history, &nodes, &admin, bind);
        for n in 0..12 {
            let apply = Command::ApplyCatalogueEntry {
                name: format!("entry-{}", n % 5).parse().unwrap(),
                organisation: "dataport".parse().unwrap(),
                schema_version: 1,
                document: Document::from_value(&json!({ "title": format!("Angebot {n}") }))
                    .unwrap(),
            };
            say(&mut history, &nodes, &admin, apply);
        }
        let state = history.state().clone();
        sign_heads(&state, federation, &nodes, &mut heads);
        let middle = history.at(12).unwrap().clone();
        let later = (middle.head(), middle);
        Self { federation, genesis, state, history, heads, nodes, later, coordinator, admin }
    }

    /// Returns an export in which `nord` reports a finding whose details `west` can read, and
    /// `west` is then excluded. With `mended`, the finding is deleted afterwards.
    pub fn export_with_exclusion(&self, reason: &str, mended: bool) -> Vec<u8> {
        let mut history = self.history.clone();
        let (organisation, user) = ("dataport".parse().unwrap(), "anna".parse().unwrap());
        let role = UserRole::Plattformbetreiber;
        let west = "west".parse().unwrap();
        let recipient = Recipient {
            key: self.state.site(&west).unwrap().value.sealing_key.clone(),
            sealed: Der(vec![1; 97 + 32 + 16]),
        };
        let sealed = Sealed {
            revision: 1,
            keys: ["bericht".to_owned()].into(),
            ciphertext: Der(vec![1; 40]),
            recipients: [(west.clone(), recipient)].into(),
        };
        let finding = ReportedFinding {
            name: "offen".parse().unwrap(),
            site: "nord".parse().unwrap(),
            summary: "Ein Zugang steht offen".to_owned(),
            sealed: Some(sealed),
        };

        let bind = Command::BindRole { organisation, user, role, sites: [].into() };
        history.apply(&self.admin.in_session(2), vec![bind, Command::ReportFinding { finding }]);

        let directive = Directive {
            v: verbund_identity::directive::SCHEMA,
            federation: self.federation,
            generation: 0,
            number: 1,
            predecessor: self.federation.0,
            coordinator_set_version: 1,
            issued: T0 + 1_000,
            order: self.state.exclude_site_order(&west, reason).unwrap(),
            accept_quorum_loss: false,
        };

        let mut signed =
            SignedDirective { payload: Der(directive.to_payload()), signatures: Vec::new() };
        let key = &self.coordinator.key;
        let signature = key.sign(&Directive::message(&signed.payload.0)).unwrap();
        add_signature(&mut signed, key.public_key(), &signature, &AwsVerifier).unwrap();
        history.apply(
            &self.coordinator.in_session(2),
            vec![Command::RecordDirective { directive: signed }],
        );

        if mended {
            history.apply(
                &self.admin.in_session(3),
                vec![Command::DeleteFinding { name: "offen".parse().unwrap() }],
            );
        }

        let mut heads = self.heads.clone();
        sign_heads(history.state(), self.federation, &self.nodes[..2], &mut heads);
        self.export_of(&history, &heads)
    }

    /// Returns the state after further commands of the only coordinator.
    pub fn after(&self, commands: Vec<Command>) -> State {
        let mut history = self.history.clone();
        history.apply(&self.coordinator.in_session(2), commands);
        history.state().clone()
    }

    /// Returns the index of the last record.
    pub fn last(&self) -> u64 {
        self.history.records.len() as u64
    }

    /// Returns the export of the real history.
    pub fn export(&self) -> Vec<u8> {
        self.export_of(&self.history, &self.heads)
    }

    pub fn export_of(&self, history: &History, heads: &BTreeMap<u64, Vec<SignedHead>>) -> Vec<u8> {
        let mut writer = ExportWriter::from_genesis(Vec::new(), &self.genesis).unwrap();
        for (index, record) in (1_u64..).zip(&history.records) {
            writer.record(record).unwrap();
            heads.get(&index).into_iter().flatten().for_each(|head| writer.head(head).unwrap());
        }
        writer.finish().unwrap()
    }

    /// Writes the real records from an index on, with their heads.
    pub fn write_from(&self, writer: &mut ExportWriter<Vec<u8>>, from: u64) {
        for (index, record) in
            (1_u64..).zip(&self.history.records).filter(|(index, _)| *index >= from)
        {
            writer.record(record).unwrap();
            self.heads
                .get(&index)
                .into_iter()
                .flatten()
                .for_each(|head| writer.head(head).unwrap());
        }
    }

    /// Returns a forged history without one entry. The later entries are renumbered and rehashed.
    pub fn without(&self, index: u64) -> History {
        let mut forged = History::new(&self.genesis);
        for (at, entry) in &self.history.entries {
            if at.index != index {
                forged.push(entry.clone());
            }
        }
        forged
    }
}

fn sign_heads(
    state: &State,
    federation: FederationId,
    nodes: &[(NodeId, Arc<dyn Signer>)],
    heads: &mut BTreeMap<u64, Vec<SignedHead>>,
) {
    let head = state.head();
    let sign = |(node, key): &(NodeId, Arc<dyn Signer>)| SignedHead {
        federation,
        generation: 0,
        head,
        node: *node,
        signature: key.sign(&SignedHead::message(&federation, 0, &head, *node)).unwrap(),
    };
    heads.insert(head.index, nodes.iter().map(sign).collect());
}
