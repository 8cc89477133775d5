//! Answers reads from a state of the state machine.

use std::sync::Arc;

use bytes::Bytes;
use serde_json::value::{RawValue, to_raw_value};
use verbund_identity::Directive;
use verbund_identity::directive::SCHEMA;
use verbund_machine::{Among, Detail, Impact, Reader, State};
use verbund_model::phrase::{self, ToPhrase as _};
use verbund_model::resource::{Access, DirectiveAction, Millis, RegisteredKey};
use verbund_model::view::{Kind, Resource};
use verbund_model::{FederationId, Hash, KeyId, Phrase, Refusal, WorkloadName};

use super::{Drawn, Needs, Question, ReadState, SessionInfo, WantedExclusion};

/// Maximum number of users' keys in an order, which limits the size of the directive. The other
/// keys are distrusted once the log records it.
const MAX_USER_KEYS: usize = 1_000;

/// A state of the state machine, as the API reads it.
pub struct StateReader<D> {
    state: Arc<State>,
    /// The time by which sign-ins end. The log's time stands still without a quorum.
    now: Millis,
    distrusts_key: Arc<D>,
    reader: Reader,
}

impl<D: Fn(&KeyId) -> bool> StateReader<D> {
    /// `distrusts_key` returns true if a directive has revoked a key, which takes effect before the
    /// log records it.
    pub fn new(state: Arc<State>, now: Millis, distrusts_key: D) -> Self {
        let reader = state.reader(&KeyId::default());
        Self { state, now, distrusts_key: Arc::new(distrusts_key), reader }
    }

    fn check_question(&self, question: &Question) -> Result<(), Refusal> {
        match question {
            Question::Apply(workload) => {
                self.state.check_runs(&self.reader, &workload.organisation, &workload.name)
            }
            Question::Move { workload, .. } | Question::Why(workload) => {
                self.check_workload(workload)
            }
            Question::Capacity => Ok(()),
            Question::Crypto(_) | Question::Hosting(_) | Question::Exclude(..) => {
                self.state.check_sees_everything(&self.reader)
            }
        }
    }

    /// Fails for a hidden workload as for a missing one.
    fn check_workload(&self, name: &WorkloadName) -> Result<(), Refusal> {
        if self.state.sees_workload(&self.reader, name) {
            return Ok(());
        }
        self.state.check_lookup(&self.reader, Kind::Workload, name.as_str())?;
        Err(Refusal::NotFound { what: resource(Kind::Workload, name) })
    }
}

impl<D: Fn(&KeyId) -> bool + Send + Sync + 'static> ReadState for StateReader<D> {
    fn read_by(self: Arc<Self>, key: &KeyId) -> Arc<dyn ReadState> {
        let (state, distrusts_key) = (Arc::clone(&self.state), Arc::clone(&self.distrusts_key));
        Arc::new(Self { reader: state.reader(key), state, now: self.now, distrusts_key })
    }

    fn reader(&self) -> &Reader {
        &self.reader
    }

    fn access(&self) -> Access {
        self.state.access()
    }

    fn check(&self, needed: Needs<'_>) -> Result<(), Refusal> {
        match needed {
            Needs::Everything => self.state.check_sees_everything(&self.reader),
            Needs::Workload(name) => self.check_workload(name),
            Needs::Lookup(kind, name) => self.state.check_lookup(&self.reader, kind, name),
            Needs::Key(key) => {
                let sees = |kind| self.state.sees(&self.reader, kind, &key.to_string());
                let is_seen = sees(Kind::Key) || sees(Kind::SignIn);
                is_seen.then_some(()).ok_or(Refusal::UnknownKey { key: *key })
            }
        }
    }

    fn federation(&self) -> FederationId {
        self.state.federation().value.id
    }

    fn generation(&self) -> u32 {
        self.state.federation().value.generation
    }

    fn index(&self) -> u64 {
        self.state.applied().index
    }

    fn directory(&self) -> u64 {
        let (sites, nodes) = (
            self.state.sites().map(|site| site.version),
            self.state.nodes().map(|node| node.version),
        );
        sites.chain(nodes).max().unwrap_or(0)
    }

    fn time(&self) -> Millis {
        self.state.time()
    }

    fn get(&self, kind: Kind, name: &str) -> Option<Resource> {
        self.state.shown(&self.reader, &self.state.object(kind, name)?, Detail::Whole)
    }

    fn list_part(
        &self,
        kind: Kind,
        (among, detail): (&Among, Detail),
        after: Option<&str>,
        limit: usize,
    ) -> Vec<Resource> {
        self.state.list_for(&self.reader, (kind, among, detail), after, limit)
    }

    fn key(&self, id: &KeyId) -> Option<RegisteredKey> {
        let key = self.state.author_key(id, self.now)?.into_owned();
        let revoked =
            key.revoked || [*id, self.state.lender_of(id)].iter().any(&*self.distrusts_key);
        Some(RegisteredKey { revoked, ..key })
    }

    fn keys_from(&self, first: &KeyId) -> Vec<KeyId> {
        self.state.keys_from(first).collect()
    }

    fn session(&self, key: &KeyId) -> Option<SessionInfo> {
        let session = self.state.last_session(key)?;
        Some(SessionInfo { number: session.number, until: session.until, highest: session.highest })
    }

    fn genesis(&self) -> Bytes {
        Bytes::copy_from_slice(self.state.genesis())
    }

    fn ask(&self, question: &Question, now: Millis) -> Result<Box<RawValue>, Refusal> {
        self.check_question(question)?;

        let now = now.max(self.state.time());
        let answer = match question {
            Question::Apply(workload) => to_raw_value(&self.state.plan_dry_run(workload, now)?),
            Question::Move { workload, cause, to, settled, cordoned } => {
                let dry = self.state.move_dry_run(workload, cause.clone(), to.clone(), now)?;
                to_raw_value(&if *settled {
                    super::settled::settled(&self.state, dry, cordoned.as_ref(), now)
                } else {
                    dry
                })
            }
            Question::Why(workload) => {
                let missing = || Refusal::NotFound {
                    what: Phrase::Resource(Kind::Workload, workload.to_string()),
                };
                to_raw_value(&self.state.why(workload, now).ok_or_else(missing)?)
            }
            Question::Capacity => to_raw_value(&self.state.capacity_for(&self.reader, now)),
            Question::Crypto(profile) => to_raw_value(&self.state.crypto_plan(profile)),
            Question::Hosting(hosting) => to_raw_value(&self.state.hosting_plan(hosting, now)?),
            Question::Exclude(wanted, after) => {
                to_raw_value(&exclusion(&self.state, wanted, *after, now)?)
            }
        };
        // Serialising an answer cannot fail.
        Ok(answer.unwrap_or_default())
    }
}

/// Returns the directive of an exclusion, and its effects. It follows the directive `after`, or a
/// later one that the log has recorded. Fails if there is no such member, or if it is excluded
/// already.
fn exclusion(
    state: &State,
    wanted: &WantedExclusion,
    after: Option<(u64, Hash)>,
    now: Millis,
) -> Result<Drawn<Impact>, Refusal> {
    let suspension = |wanted: WantedExclusion| {
        let mut drawn = exclusion(state, &wanted, after, now)?;
        drawn.impact.workloads = state.impact_of_suspension(&drawn.directive.order, now);
        Ok(drawn)
    };
    let (reason, accept_quorum_loss) = ("suspension".to_owned(), false);

    let (order, refusal, accept_quorum_loss) = match wanted {
        WantedExclusion::SuspendSite { site } => {
            let site = site.clone();
            return suspension(WantedExclusion::ExcludeSite { site, reason, accept_quorum_loss });
        }
        WantedExclusion::SuspendOrganisation { organisation } => {
            let organisation = organisation.clone();
            return suspension(WantedExclusion::ExcludeOrganisation {
                organisation,
                reason,
                accept_quorum_loss,
            });
        }
        WantedExclusion::ExcludeSite { site, reason, accept_quorum_loss } => {
            let refusal = if state.is_excluded_site(site) {
                Refusal::Conflict { what: phrase::excluded_already(resource(Kind::Site, site)) }
            } else {
                Refusal::NotFound { what: phrase::site_among_members(site) }
            };
            (state.exclude_site_order(site, reason), refusal, *accept_quorum_loss)
        }
        WantedExclusion::ExcludeOrganisation { organisation, reason, accept_quorum_loss } => {
            let refusal = if state.is_excluded_organisation(organisation) {
                Refusal::Conflict {
                    what: phrase::excluded_already(resource(Kind::Organisation, organisation)),
                }
            } else {
                Refusal::NotFound { what: phrase::organisation_among_members(organisation) }
            };
            (
                state.exclude_organisation_order(organisation, reason, MAX_USER_KEYS),
                refusal,
                *accept_quorum_loss,
            )
        }
    };
    let order: DirectiveAction = order.ok_or(refusal)?;

    let recorded = state.directives().map(|one| (one.value.number, one.value.hash));
    let federation = &state.federation().value;
    let (number, predecessor) = recorded.chain(after).max().unwrap_or((0, federation.id.0));
    let impact = state.impact(&order, now);

    let directive = Directive {
        v: SCHEMA,
        federation: federation.id,
        generation: federation.generation,
        number: number + 1,
        predecessor,
        coordinator_set_version: federation.coordinators.version,
        issued: now,
        order,
        accept_quorum_loss,
    };

    // The reason may break the rules for directives.
    let checked = Directive::from_payload(&directive.to_payload());
    checked.map_err(|error| Refusal::Invalid {
        field: "reason".to_owned(),
        reason: error.to_phrase(),
    })?;
    Ok(Drawn { directive, impact })
}

fn resource(kind: Kind, name: &impl ToString) -> Phrase {
    Phrase::Resource(kind, name.to_string())
}
