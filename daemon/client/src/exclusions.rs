//! The sites that a client knows to be excluded. [`crate::Http`] neither opens nor keeps a
//! connection to one.
//!
//! Only a directive with the signatures of m coordinators counts, so no site can make a client
//! shun another. The first coordinators are in the genesis document, whose hash is the federation's
//! id. Later ones come from the pinned site, like the list of sites, and count only for contexts
//! with that pin.
//!
//! All contexts and processes of a user share one directory for each federation. Its files are
//! never replaced, so a site cannot take back what it has reported.

mod asking;

use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;
use std::sync::atomic::{AtomicBool, AtomicUsize};

use tokio::sync::{Mutex, watch};
use verbund_config::files;
use verbund_identity::directive::{from_file, to_file};
use verbund_identity::{Directive, Genesis, sha256};
use verbund_keys::AwsVerifier;
use verbund_model::resource::{CoordinatorSet, Federation, SignedDirective};
use verbund_model::{FederationId, Hash, SiteName};
use verbund_texts::t;

use crate::context::Context;
use crate::paths::Paths;

/// Maximum size of a file in bytes.
const MAX_FILE: u64 = 512 * 1024;
/// Maximum number of excluded sites, and of sets of coordinators, that sites can add.
const MAX_KNOWN: usize = 256;
const GENESIS: &str = "genesis.json";
const DIRECTIVE: &str = ".directive";

/// The verified exclusion of a site.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Exclusion {
    pub site: SiteName,
    /// The number of the directive.
    pub number: u64,
    pub reason: String,
}

impl Exclusion {
    /// Names the site, the directive and the reason.
    #[must_use]
    pub fn text(&self) -> String {
        let (site, reason) = (self.site.as_str(), self.reason.as_str());
        t!("excluded-not-asked", site = site, number = self.number, reason = reason)
    }
}

pub struct Exclusions {
    context: String,
    federation: FederationId,
    pin: Hash,
    directory: PathBuf,
    known: watch::Sender<Known>,
    /// Held by the task that asks the sites in turn.
    following: Mutex<()>,
    turn: AtomicUsize,
    /// The key is opened at most once for this, because wrong PINs lock a token.
    has_tried_key: AtomicBool,
}

#[derive(Default)]
struct Known {
    /// The name under which the pinned site first answered.
    own: Option<SiteName>,
    /// The sets of coordinators, by version.
    sets: BTreeMap<u64, CoordinatorSet>,
    sites: BTreeMap<SiteName, Exclusion>,
    /// Stored directives that do not count yet, because their coordinators are not known.
    pending: Vec<SignedDirective>,
    /// The first site that has sent each directive of former coordinators.
    witnesses: BTreeMap<Hash, SiteName>,
    /// The names of the files that were read or written.
    files: BTreeSet<String>,
}

impl Exclusions {
    /// Reads what is stored for a context.
    pub fn of(name: &str, context: &Context, paths: &Paths) -> Self {
        let exclusions = Self {
            context: name.to_owned(),
            federation: context.federation,
            pin: context.pin,
            directory: paths.exclusions().join(context.federation.to_string()),
            known: watch::Sender::default(),
            following: Mutex::default(),
            turn: AtomicUsize::new(1),
            has_tried_key: AtomicBool::new(false),
        };
        if let Some(error) = exclusions.load() {
            let (path, reason) = (exclusions.directory.display().to_string(), error.to_string());
            crate::say(&t!("excluded-not-read", path = path, reason = reason));
        }
        exclusions
    }

    pub fn get(&self, site: &SiteName) -> Option<Exclusion> {
        self.known.borrow().sites.get(site).cloned()
    }

    /// Returns the exclusion of the pinned site.
    pub fn own(&self) -> Option<Exclusion> {
        let own = self.known.borrow().own.clone()?;
        self.get(&own)
    }

    pub fn all(&self) -> Vec<Exclusion> {
        self.known.borrow().sites.values().cloned().collect()
    }

    /// Waits until one of these sites is excluded.
    pub async fn until(&self, sites: &[SiteName]) {
        let is_hit = |known: &Known| sites.iter().any(|site| known.sites.contains_key(site));
        // This cannot fail while `self` holds the sender.
        let _ = self.known.subscribe().wait_for(is_hit).await;
    }

    /// Explains how to point the context to another site.
    pub fn remedy(&self, site: &SiteName) -> String {
        t!("directive-own-site", context = self.context.as_str(), site = site.as_str())
    }

    /// Returns the name of the pinned site. The first name stays, so that the site cannot escape
    /// its exclusion with another one.
    pub fn name_own(&self, answered: &SiteName) -> SiteName {
        let known = self.known.borrow().own.clone();
        known.unwrap_or_else(|| {
            self.add(format!("{}.site", self.pin), answered.as_str().as_bytes());
            answered.clone()
        })
    }

    /// Notes the coordinators that the pinned site reports.
    pub fn note_coordinators(&self, set: &CoordinatorSet) {
        let is_new = {
            let known = self.known.borrow();
            set.version > 1
                && !known.sets.contains_key(&set.version)
                && known.sets.len() < MAX_KNOWN
        };
        if let (true, Ok(bytes)) = (is_new && set.is_sound(), serde_json::to_vec(set)) {
            self.add(format!("{}.coordinators.{}", self.pin, set.version), &bytes);
        }
    }

    fn note_genesis(&self, bytes: &[u8]) {
        if sha256(bytes) == self.federation.0 {
            self.add(GENESIS.to_owned(), bytes);
        }
    }

    /// Notes a directive that a site has sent, if it is a valid exclusion. `witness` is `None` for
    /// the pinned site.
    fn hear(&self, signed: &SignedDirective, witness: Option<&SiteName>) {
        let mut counts = false;
        self.known.send_modify(|known| counts = known.hear(self.federation, signed, witness));
        if counts {
            self.store(signed);
        }
    }

    /// Stores a directive. It counts as soon as it can be verified.
    fn store(&self, signed: &SignedDirective) {
        // The name covers the signatures, so that false ones cannot take the place of the right ones.
        let bytes = to_file(signed);
        let name = format!("{}{DIRECTIVE}", sha256(&bytes));

        if !self.add(name, &bytes) {
            crate::say(&t!("excluded-not-stored", path = self.directory.display().to_string()));
        }
    }

    /// Uses a file's content, and writes it. Returns false if only this process knows it.
    fn add(&self, name: String, bytes: &[u8]) -> bool {
        let path = self.directory.join(&name);
        self.read(name, bytes);
        files::create(&path, bytes).is_ok() || path.exists()
    }

    /// Reads the files that other processes have added, as far as possible. Returns the last error.
    fn load(&self) -> Option<std::io::Error> {
        use std::io::ErrorKind::{NotADirectory, NotFound};
        let read = |entry: std::fs::DirEntry| {
            let name = entry.file_name().to_string_lossy().into_owned();
            let is_read = self.known.borrow().files.contains(&name);
            if !is_read {
                self.read(name, &files::read_bytes(&entry.path(), MAX_FILE)?);
            }
            Ok(())
        };

        let errors = match std::fs::read_dir(&self.directory) {
            Ok(entries) => entries.filter_map(|entry| entry.and_then(read).err()).collect(),
            Err(error) => vec![error],
        };
        errors.into_iter().rfind(|error| !matches!(error.kind(), NotFound | NotADirectory))
    }

    /// Uses a file's content. Ignores damaged files, and those for other pins.
    fn read(&self, name: String, bytes: &[u8]) {
        let of_pin = name.strip_prefix(&self.pin.to_string()).unwrap_or_default();
        let set = if name == GENESIS {
            let genesis = Genesis::from_bytes(bytes).ok().filter(|(_, id)| *id == self.federation);
            genesis.map(|(genesis, _)| genesis.coordinators)
        } else if of_pin.starts_with(".coordinators.") {
            serde_json::from_slice::<CoordinatorSet>(bytes).ok()
        } else {
            None
        };
        let own = (of_pin == ".site").then(|| String::from_utf8_lossy(bytes).parse().ok());
        let directive = name.ends_with(DIRECTIVE).then(|| from_file(bytes).ok());

        self.known.send_modify(|known| {
            known.own = known.own.take().or(own.flatten());
            if let Some(set) = set {
                known.sets.entry(set.version).or_insert(set);
            }
            known.pending.extend(directive.flatten());
            known.files.insert(name);
            known.settle(self.federation);
        });
    }
}

impl Known {
    /// Returns a directive if it excludes a site that is not known to be excluded. Does not check
    /// its signatures.
    fn news(&self, signed: &SignedDirective) -> Option<Directive> {
        let directive = Directive::from_payload(&signed.payload.0).ok()?;
        let is_new = directive.order.sites().iter().any(|out| !self.sites.contains_key(&out.site));
        is_new.then_some(directive)
    }

    fn is_valid(&self, id: FederationId, signed: &SignedDirective, directive: &Directive) -> bool {
        let coordinators = self.sets.get(&directive.coordinator_set_version).cloned();
        coordinators.zip(directive.order.sites().pop()).is_some_and(|(coordinators, any)| {
            // The name is not checked, and an exclusion holds in every generation.
            let federation = Federation { id, name: any.site, generation: u32::MAX, coordinators };
            Directive::verify(signed, &federation, &AwsVerifier).is_ok()
        })
    }

    fn newest_set(&self) -> u64 {
        self.sets.keys().next_back().copied().unwrap_or(1)
    }

    /// Returns true if a directive from a site is to be stored.
    fn hear(
        &mut self,
        federation: FederationId,
        signed: &SignedDirective,
        witness: Option<&SiteName>,
    ) -> bool {
        let Some(directive) = self.news(signed) else { return false };
        let hits_own =
            directive.order.sites().iter().any(|out| Some(&out.site) == self.own.as_ref());
        let has_room = self.sites.len() < MAX_KNOWN || hits_own;
        if !has_room || !self.is_valid(federation, signed, &directive) {
            return false;
        }

        // Coordinators may have been replaced because their keys were stolen. So a second site must
        // send their directive, too.
        match witness.filter(|_| directive.coordinator_set_version < self.newest_set()) {
            Some(site) => {
                self.witnesses.entry(Directive::hash_of(signed)).or_insert(site.clone()) != site
            }
            None => true,
        }
    }

    /// Enforces the pending directives whose coordinators are known, and drops the invalid ones.
    fn settle(&mut self, federation: FederationId) {
        for signed in std::mem::take(&mut self.pending) {
            let Some(directive) = self.news(&signed) else { continue };

            if !self.sets.contains_key(&directive.coordinator_set_version) {
                self.pending.push(signed);
            } else if self.is_valid(federation, &signed, &directive) {
                let (number, reason) = (directive.number, directive.order.reason());
                for site in directive.order.sites().into_iter().map(|out| out.site) {
                    let exclusion =
                        Exclusion { site: site.clone(), number, reason: reason.to_owned() };
                    self.sites.entry(site).or_insert(exclusion);
                }
            }
        }
    }
}
