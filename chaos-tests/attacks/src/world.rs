//! A federation in memory, with real keys, certificates and signatures, and the state machine of
//! the replicas.

use time::OffsetDateTime;
use verbund_identity::{Envelope, sha256};
use verbund_keys::AwsVerifier;
use verbund_machine::{Applied, Entry, LogEntry, LogId, State};
use verbund_model::resource::{Millis, OrgRole, UserRole};
use verbund_model::{
    Accepted, Algorithm, Command, FederationId, NodeId, Outcome, Refusal, SiteName,
};
pub use verbund_samples::{Failed, Person, Site};

/// 2026-06-01T00:00:00Z, in seconds.
const START: i64 = 1_780_272_000;

/// Start time of the federation, in milliseconds since 1970.
pub const BEGINNING: Millis = START.unsigned_abs() * 1000;

/// Returns the start time.
pub fn start() -> Result<OffsetDateTime, Failed> {
    Ok(OffsetDateTime::from_unix_timestamp(START)?)
}

/// A federation with three coordinators, two of whom must agree, and one organisation `kost` with
/// one site `nord`.
pub struct World {
    pub federation: FederationId,
    /// With open sessions.
    pub coordinators: Vec<Person>,
    /// Administrator of `kost`, with an open session. May run workloads and offer services.
    pub administrator: Person,
    pub site: Site,
    /// State of a replica.
    pub state: State,
    /// The log's time of the next entry.
    pub now: Millis,
}

impl World {
    /// Creates the state of a new federation.
    pub fn new() -> Result<Self, Failed> {
        let site = Site::new("nord", "kost", BEGINNING)?;
        let coordinators =
            (0..3).map(|_| Person::new(Algorithm::P384)).collect::<Result<Vec<_>, _>>()?;
        let administrator = Person::new(Algorithm::P256)?;
        let keys = coordinators.iter().map(Person::public).collect();
        let genesis = site.genesis(BEGINNING, keys, administrator.public())?.to_bytes();

        let state = State::from_genesis(&genesis)?;
        let federation = FederationId(sha256(&genesis));
        let mut world =
            Self { federation, coordinators, administrator, site, state, now: BEGINNING + 1000 };

        let first = verbund_machine::Membership {
            configs: vec![[NodeId::mint(0, 1)].into()],
            ..Default::default()
        };
        let at = world.next();
        world.state.apply(at, LogEntry::Membership { membership: &first, basis: 0 }, &AwsVerifier);

        for opened in [
            &world.coordinators[0],
            &world.coordinators[1],
            &world.coordinators[2],
            &world.administrator,
        ] {
            let open = world.says(opened, Command::OpenSession {})?;
            let at = LogId { index: world.state.applied().index + 1, ..at };
            let entry = Entry { stamp: world.now, envelope: open.to_bytes() }.to_bytes();
            must(world.state.apply(at, LogEntry::Command(&entry), &AwsVerifier).outcome)?;
        }

        for role in [UserRole::Softwarebetreiber, UserRole::CloudServiceAnbieter] {
            let (organisation, user, sites) =
                ("kost".parse()?, "admin".parse()?, Default::default());
            let bind =
                world.administrator_says(Command::BindRole { organisation, user, role, sites })?;
            must(Some(world.apply(&bind)))?;
        }
        Ok(world)
    }

    /// Returns the log id of the next entry.
    #[must_use]
    pub fn next(&self) -> LogId {
        LogId { term: 1, node: NodeId::mint(0, 1).0, index: self.state.applied().index + 1 }
    }

    /// Returns a signed command of `author`.
    pub fn says(&self, author: &Person, command: Command) -> Result<Envelope, Failed> {
        Ok(author.says(self.federation, self.now, command)?)
    }

    /// Returns a signed command of the administrator.
    pub fn administrator_says(&self, command: Command) -> Result<Envelope, Failed> {
        self.says(&self.administrator, command)
    }

    /// Applies an envelope as the log's next entry, and returns the outcome.
    pub fn apply(&mut self, envelope: &Envelope) -> Outcome {
        // A command always has an outcome.
        let applied = self.apply_bytes(&envelope.to_bytes());
        applied.outcome.unwrap_or(Outcome::Refused(Refusal::Malformed {
            reason: verbund_model::Phrase::Text(String::new()),
        }))
    }

    /// Applies any bytes that a leader could put into an entry instead of an envelope.
    pub fn apply_bytes(&mut self, envelope: &[u8]) -> Applied {
        let entry = Entry { stamp: self.now, envelope: envelope.to_vec() }.to_bytes();
        self.state.apply(self.next(), LogEntry::Command(&entry), &AwsVerifier)
    }

    /// Applies an envelope. Fails if it is refused.
    pub fn accepts(&mut self, envelope: &Envelope) -> Result<Accepted, Failed> {
        must(Some(self.apply(envelope)))
    }

    /// Applies a coordinator's command. Fails if it is refused.
    pub fn coordinator_does(
        &mut self,
        number: usize,
        command: Command,
    ) -> Result<Accepted, Failed> {
        let envelope = self.says(&self.coordinators[number], command)?;
        self.accepts(&envelope)
    }

    /// Creates an organisation and invites one of its sites for an hour, as the first coordinator.
    /// Returns the site and its invitation.
    pub fn invite(&mut self, site: &str, organisation: &str) -> Result<(Site, Person), Failed> {
        let create = Command::CreateOrganisation {
            name: organisation.parse()?,
            display_name: organisation.to_owned(),
            roles: [OrgRole::Plattformbetreiber].into(),
            administrator: "admin".parse()?,
            administrator_key: Person::new(Algorithm::P256)?.public(),
        };
        self.coordinator_does(0, create)?;
        let (site, invited) = (Site::new(site, organisation, BEGINNING)?, Person::invited()?);
        let (name, organisation) = (site.domain.site.clone(), site.organisation.clone());
        let expires = self.now + 60 * 60 * 1000;
        self.coordinator_does(
            0,
            Command::Invite { key: invited.public(), site: name, organisation, expires },
        )?;
        Ok((site, invited))
    }

    /// Returns a site's valid request, signed with its invitation.
    pub fn request(&self, site: &Site, invited: &Person) -> Result<Envelope, Failed> {
        self.says(invited, site.ask(&self.federation, &invited.id())?)
    }

    /// Returns true if a site is a member.
    pub fn has_site(&self, site: &str) -> Result<bool, Failed> {
        Ok(self.state.site(&site.parse::<SiteName>()?).is_some())
    }
}

fn must(outcome: Option<Outcome>) -> Result<Accepted, Failed> {
    match outcome {
        Some(Outcome::Accepted(accepted)) => Ok(accepted),
        other => Err(format!("not accepted: {other:?}").into()),
    }
}
