//! Valid and invalid directives, and commands of excluded members.

use verbund_identity::{Directive, key_id, sha256};
use verbund_machine::State;
use verbund_model::resource::{
    Der, DirectiveAction, DirectiveSignature, ExcludedSite, NodeStanding, Organisation,
    SignedDirective, Site, Standing, UserRole,
};
use verbund_model::{Command, Hash, KeyId, OrgName, SiteName};

use super::{Generator, Step, set};
use crate::support::build::{ALL_ROLES, name};

impl Generator {
    pub(super) fn suspend_or_resume_site(&mut self, state: &State) -> Option<Step> {
        let coordinator = self.coordinator(state);
        let with = |standing| {
            let sites = state.sites().filter(move |site| site.value.standing == standing);
            sites.map(|site| (site.value.name.clone(), site.version)).collect::<Vec<_>>()
        };
        let (active, suspended) = (with(Standing::Active), with(Standing::Suspended));
        let resume = suspended.len() > 2 || self.random.chance(40);
        let sites = if resume && !suspended.is_empty() { suspended } else { active };
        let (name, version) = self.random.pick(&sites)?.clone();
        let command =
            if resume { Command::ResumeSite { name } } else { Command::SuspendSite { name } };
        let (statement, stamp) = self.say(state, &coordinator, command);
        let statement = self.condition(statement, Some(version));
        self.send((statement, stamp))
    }

    /// Returns a node or a coordinator, who can submit directives.
    fn submitter(&mut self, state: &State) -> KeyId {
        let nodes = state.nodes().filter(|node| node.value.standing == NodeStanding::Active);
        let nodes: Vec<KeyId> = nodes.map(|node| node.value.key).collect();
        match self.random.pick(&nodes) {
            Some(node) if self.random.chance(50) => *node,
            _ => self.coordinator(state),
        }
    }

    pub(super) fn submit_directive(&mut self, state: &State) -> Option<Step> {
        let signed = if self.random.chance(40) && !self.directives.is_empty() {
            self.random.pick(&self.directives)?.clone()
        } else {
            let directive = self.directive(state)?;
            let signers = self.enough(state);
            self.sign_directive(&directive, &signers)?
        };
        self.submit(state, signed)
    }

    fn submit(&mut self, state: &State, directive: SignedDirective) -> Option<Step> {
        let author = self.submitter(state);
        self.directives.push(directive.clone());
        let said = self.say(state, &author, Command::RecordDirective { directive });
        self.send(said)
    }

    /// Returns as many coordinators as the threshold, and now and then one more.
    fn enough(&mut self, state: &State) -> Vec<KeyId> {
        let set = set(state);
        if set.keys.is_empty() {
            return Vec::new();
        }
        let from = self.random.below(set.keys.len());
        let more = usize::from(self.random.chance(20));
        let count = (set.threshold as usize + more).min(set.keys.len());
        (0..count).map(|i| key_id(&set.keys[(from + i) % set.keys.len()])).collect()
    }

    /// Returns the next directive. Now and then, returns one that does not follow the last one.
    fn directive(&mut self, state: &State) -> Option<Directive> {
        let recorded: Vec<(u64, Hash)> =
            state.directives().map(|found| (found.value.number, found.value.hash)).collect();
        let last = recorded.iter().max().copied();
        let after = match self.random.below(20) {
            0 => self.random.pick(&recorded).copied(),
            1 => last.map(|(number, _)| (number, sha256(b"never recorded"))),
            2 => None,
            _ => last,
        };
        let (number, predecessor) =
            after.map_or((1, state.federation().value.id.0), |(number, hash)| (number + 1, hash));

        Some(Directive {
            v: 1,
            federation: state.federation().value.id,
            generation: 0,
            number,
            predecessor,
            coordinator_set_version: set(state).version,
            issued: self.random.next() % 1_000_000,
            order: self.order(state)?,
            accept_quorum_loss: self.random.chance(10),
        })
    }

    /// Returns an order. Most orders name members that are already excluded or unknown. If many
    /// members were really excluded, nobody could act.
    fn order(&mut self, state: &State) -> Option<DirectiveAction> {
        let reason = format!("Schlüssel entwendet ({})", self.random.below(1000));
        let here =
            |site: &Site| site.standing != Standing::Excluded && site.name.as_str() != "nord";
        let names = |fits: &dyn Fn(&Site) -> bool| -> Vec<SiteName> {
            state
                .sites()
                .filter(|site| fits(&site.value))
                .map(|site| site.value.name.clone())
                .collect()
        };
        let (sites, gone) = (names(&here), names(&|site| site.standing == Standing::Excluded));

        let fits = |organisation: &Organisation| {
            organisation.standing != Standing::Excluded
                && organisation.name.as_str() != "kost"
                && organisation.parent.is_some()
        };
        let organisations = state.organisations().filter(|found| fits(&found.value));
        let organisations: Vec<OrgName> =
            organisations.map(|found| found.value.name.clone()).collect();

        match self.random.below(10) {
            0 if organisations.len() > 4 => {
                let organisation = self.random.pick(&organisations)?.clone();
                let (sites, keys) = (vec![], [].into());
                Some(DirectiveAction::ExcludeOrganisation {
                    organisation,
                    below: [].into(),
                    sites,
                    keys,
                    reason,
                })
            }
            1..=3 if sites.len() > 5 => {
                let site = self.random.pick(&sites)?.clone();
                let nodes =
                    state.nodes().filter(|node| node.value.site == site).map(|node| node.value.id);
                let nodes = if self.random.chance(50) { nodes.collect() } else { [].into() };
                Some(DirectiveAction::ExcludeSite {
                    site,
                    nodes,
                    keys: [self.new256().id].into(),
                    reason,
                })
            }
            4..=6 if !gone.is_empty() => {
                let site = self.random.pick(&gone)?.clone();
                Some(DirectiveAction::ExcludeSite {
                    site,
                    nodes: [].into(),
                    keys: [].into(),
                    reason,
                })
            }
            7 => {
                let organisation = name(&self.fresh("unbekannt"));
                let site = ExcludedSite {
                    site: name(&self.fresh("geist")),
                    nodes: [].into(),
                    keys: [].into(),
                };
                let below = [].into();
                Some(DirectiveAction::ExcludeOrganisation {
                    organisation,
                    below,
                    sites: vec![site],
                    keys: [].into(),
                    reason,
                })
            }
            _ => {
                let (site, key) = (name(&self.fresh("geist")), self.new256().id);
                Some(DirectiveAction::ExcludeSite {
                    site,
                    nodes: [].into(),
                    keys: [key].into(),
                    reason,
                })
            }
        }
    }

    fn sign_directive(&self, directive: &Directive, signers: &[KeyId]) -> Option<SignedDirective> {
        let payload = directive.to_payload();
        let message = Directive::message(&payload);
        let sign = |key: &KeyId| {
            let signature = Der(self.signers.get(key)?.sign(&message));
            Some(DirectiveSignature { key: *key, signature })
        };
        let signatures: Vec<DirectiveSignature> =
            signers.iter().map(sign).collect::<Option<_>>()?;
        Some(SignedDirective { payload: Der(payload), signatures })
    }

    /// Submits an invalid directive: too few signers, one of them twice, a stranger, another set of
    /// coordinators, or a bad signature.
    pub(super) fn bad_directive(&mut self, state: &State) -> Option<Step> {
        let mut directive = self.directive(state)?;
        let mut signers = self.enough(state);
        let mut spoiled = false;

        match self.random.below(5) {
            0 => signers.truncate(set(state).threshold as usize - 1),
            1 => {
                let first = *signers.first()?;
                signers.push(first);
            }
            2 => {
                let stranger = self.new384().id;
                signers.push(stranger);
            }
            3 => {
                let version = directive.coordinator_set_version;
                let earlier = self.random.chance(50) && version > 1;
                directive.coordinator_set_version = if earlier { version - 1 } else { version + 1 };
            }
            _ => spoiled = true,
        }

        let mut signed = self.sign_directive(&directive, &signers)?;
        if spoiled && !signed.signatures.is_empty() {
            signed.signatures[0].signature.0[70] ^= 1;
        }
        self.submit(state, signed)
    }

    /// Submits a command that names an excluded member, or uses a name or key of one.
    pub(super) fn excluded(&mut self, state: &State) -> Option<Step> {
        let (key, command) = match self.random.below(5) {
            0 => self.name_of_organisation(state),
            1 => {
                let sites = state.sites().filter(|site| site.value.standing == Standing::Excluded);
                let sites: Vec<SiteName> = sites.map(|site| site.value.name.clone()).collect();
                let site = self.random.pick(&sites).cloned();
                site.map(|name| (self.coordinator(state), Command::ResumeSite { name }))
            }
            2 => self.key_of_excluded(state),
            3 => self.site_of_excluded(state),
            _ => None,
        }
        .or_else(|| self.name_of_site(state))?;
        let said = self.say(state, &key, command);
        self.send(said)
    }

    fn name_of_site(&mut self, state: &State) -> Option<(KeyId, Command)> {
        let (key, expires) = (self.new256().key, state.time() + 3_600_000);
        let gone: Vec<SiteName> = state.distrust().sites.into_iter().collect();
        let site = self.random.pick(&gone)?.clone();
        Some((
            self.coordinator(state),
            Command::Invite { key, site, organisation: name("kost"), expires },
        ))
    }

    fn name_of_organisation(&mut self, state: &State) -> Option<(KeyId, Command)> {
        let gone: Vec<OrgName> = state.distrust().organisations.into_iter().collect();
        let organisation = self.random.pick(&gone)?.clone();
        let mut command = self.new_organisation(ALL_ROLES.into());
        if let Command::CreateOrganisation { name: old, .. } = &mut command {
            *old = organisation;
        }
        Some((self.coordinator(state), command))
    }

    fn key_of_excluded(&mut self, state: &State) -> Option<(KeyId, Command)> {
        let mut gone = self.signers.values().filter(|signer| {
            signer.key.algorithm() == verbund_model::Algorithm::P256
                && state.is_excluded_key(&signer.id)
        });
        let key = gone.next()?.key.clone();
        let person = self.person(state, UserRole::Administrator)?;
        let (user, organisation) = (name(&self.fresh("user")), person.organisation);
        Some((person.key, Command::CreateUser { organisation, user, key }))
    }

    /// The operator of an excluded site may still be an active member.
    fn site_of_excluded(&mut self, state: &State) -> Option<(KeyId, Command)> {
        let sites = state.sites().filter(|site| site.value.standing == Standing::Excluded);
        let sites: Vec<(SiteName, OrgName)> =
            sites.map(|site| (site.value.name.clone(), site.value.organisation.clone())).collect();
        let mut people = self.people(state, UserRole::Plattformbetreiber);
        people.retain(|person| {
            sites.iter().any(|(_, organisation)| *organisation == person.organisation)
        });
        let person = self.random.pick(&people)?.clone();
        let site =
            sites.into_iter().find(|(_, organisation)| *organisation == person.organisation)?.0;
        Some((person.key, Command::UpdateSite { site, land: self.land() }))
    }
}
