//! Everything that was excluded: an add-only set of names and ids, and what an exclusion affects in
//! the state.

use std::collections::BTreeSet;

use verbund_identity::directive::Distrust;
use verbund_identity::key_id;
use verbund_model::resource::{
    CoordinatorSet, DirectiveAction, ExcludedSite, Federation, KeyOwner, Node, Organisation,
    RecordedDirective, Site,
};
use verbund_model::{ClusterName, KeyId, NodeId, OrgName, Phrase, PublicKey, Refusal, SiteName};

use crate::object::label;
use crate::state::State;
use crate::tables::{Mark, Trace};

impl State {
    #[must_use]
    pub fn is_excluded_site(&self, site: &SiteName) -> bool {
        self.tables.distrusted.contains(&Trace::Site(site.clone()))
    }

    #[must_use]
    pub fn is_excluded_organisation(&self, organisation: &OrgName) -> bool {
        self.tables.distrusted.contains(&Trace::Organisation(organisation.clone()))
    }

    #[must_use]
    pub fn is_excluded_node(&self, node: NodeId) -> bool {
        self.tables.distrusted.contains(&Trace::Node(node))
    }

    #[must_use]
    pub fn is_excluded_key(&self, key: &KeyId) -> bool {
        self.tables.distrusted.contains(&Trace::Key(*key))
    }

    /// Returns everything that recorded directives excluded.
    #[must_use]
    pub fn distrust(&self) -> Distrust {
        let mut all = Distrust::default();
        for (trace, _) in self.tables.distrusted.iter() {
            let _new = match trace {
                Trace::Site(site) => all.sites.insert(site.clone()),
                Trace::Organisation(organisation) => all.organisations.insert(organisation.clone()),
                Trace::Node(node) => all.nodes.insert(*node),
                Trace::Key(key) => all.keys.insert(*key),
            };
        }
        all
    }

    /// Returns the federation as it was when a recorded directive was verified: with the
    /// coordinators who signed it, even if others have replaced them since. Returns `None` if one
    /// of their keys was never registered here.
    #[must_use]
    pub fn ordered_by(&self, directive: &RecordedDirective) -> Option<Federation> {
        let signatures = directive.signed.signatures.iter();
        let keys = signatures.map(|one| self.key(&one.key).map(|found| found.value.key.clone()));
        let keys: Vec<PublicKey> = keys.collect::<Option<_>>()?;
        let threshold = u32::try_from(keys.len()).ok()?;
        let coordinators =
            CoordinatorSet { version: directive.coordinator_set_version, keys, threshold };
        Some(Federation { coordinators, ..self.federation().value.clone() })
    }

    /// Returns the order that excludes a site, with every node and key by which this state trusts
    /// it. Returns `None` if the site does not exist or is already excluded.
    #[must_use]
    pub fn exclude_site_order(&self, site: &SiteName, reason: &str) -> Option<DirectiveAction> {
        self.site(site).filter(|_| !self.is_excluded_site(site))?;
        let ExcludedSite { site, nodes, keys } = self.traces_of(site);
        Some(DirectiveAction::ExcludeSite { site, nodes, keys, reason: reason.to_owned() })
    }

    /// Returns the order that excludes an organisation, with those below it and every node and key
    /// by which this state trusts them. Names at most `room` keys of users. The others are
    /// distrusted once the log records the directive. Returns `None` if the organisation does not
    /// exist or is already excluded.
    #[must_use]
    pub fn exclude_organisation_order(
        &self,
        name: &OrgName,
        reason: &str,
        room: usize,
    ) -> Option<DirectiveAction> {
        self.organisation(name).filter(|_| !self.is_excluded_organisation(name))?;
        let mut below = BTreeSet::from([name.clone()]);
        self.add_below(&mut below);
        let sites = self.sites_of(&below).map(|site| self.traces_of(&site.name)).collect();
        let keys = self.keys_of(&below).take(room).collect();
        below.remove(name);
        Some(DirectiveAction::ExcludeOrganisation {
            organisation: name.clone(),
            below,
            sites,
            keys,
            reason: reason.to_owned(),
        })
    }

    /// Returns everything that an order excludes: what it names, and what belongs to that at this
    /// index. Leaves out the keys of coordinators, who issue the orders.
    pub(crate) fn reach(&self, order: &DirectiveAction) -> Distrust {
        let mut reach = Distrust::default();
        reach.add(order);
        self.with_belongings(reach)
    }

    /// Adds everything that belongs to the sites and organisations at this index.
    pub(crate) fn with_belongings(&self, mut reach: Distrust) -> Distrust {
        self.add_below(&mut reach.organisations);
        reach.sites.extend(self.sites_of(&reach.organisations).map(|site| site.name.clone()));
        for site in reach.sites.clone() {
            let ExcludedSite { nodes, keys, .. } = self.traces_of(&site);
            reach.nodes.extend(nodes);
            reach.keys.extend(keys);
        }
        reach.keys.extend(self.keys_of(&reach.organisations));
        for key in &self.federation().value.coordinators.keys {
            reach.keys.remove(&key_id(key));
        }
        reach
    }

    /// Adds all organisations below the given ones.
    fn add_below(&self, organisations: &mut BTreeSet<OrgName>) {
        loop {
            let below = |found: &&crate::Held<Organisation>| {
                let above = found
                    .value
                    .parent
                    .as_ref()
                    .is_some_and(|parent| organisations.contains(parent));
                above && !organisations.contains(&found.value.name)
            };
            let more: Vec<OrgName> =
                self.organisations().filter(below).map(|found| found.value.name.clone()).collect();
            if more.is_empty() {
                return;
            }
            organisations.extend(more);
        }
    }

    fn sites_of<'a>(
        &'a self,
        organisations: &'a BTreeSet<OrgName>,
    ) -> impl Iterator<Item = &'a Site> {
        self.sites()
            .map(|site| &site.value)
            .filter(|site| organisations.contains(&site.organisation))
    }

    /// Returns the live keys of the organisations' users.
    fn keys_of<'a>(
        &'a self,
        organisations: &'a BTreeSet<OrgName>,
    ) -> impl Iterator<Item = KeyId> + 'a {
        let users = self
            .index
            .live_keys
            .iter()
            .filter(|((organisation, _), _)| organisations.contains(organisation));
        users.flat_map(|(_, keys)| keys.iter().copied())
    }

    /// Returns everything by which a site is trusted: its nodes, including removed ones, and its
    /// valid keys.
    fn traces_of(&self, site: &SiteName) -> ExcludedSite {
        let nodes: Vec<&Node> =
            self.nodes().map(|node| &node.value).filter(|node| node.site == *site).collect();
        let of_ca = self.tables.marks.iter().filter(|(_, marked)| marked.0 == *site);
        let mut keys: BTreeSet<KeyId> = of_ca
            .filter_map(|(mark, _)| if let Mark::Key(key) = mark { Some(*key) } else { None })
            .collect();
        keys.extend(
            self.site(site).into_iter().flat_map(|site| {
                [key_id(&site.value.issuing_key), key_id(&site.value.sealing_key)]
            }),
        );
        let agents = self
            .clusters_of(site)
            .filter_map(|cluster| self.cluster(&cluster).map(|found| found.value.agent));
        let live = |key: &KeyId| self.key(key).is_some_and(|key| !key.value.revoked);
        keys.extend(nodes.iter().map(|node| node.key).chain(agents).filter(live));
        ExcludedSite { site: site.clone(), nodes: nodes.iter().map(|node| node.id).collect(), keys }
    }

    pub(crate) fn is_at_excluded_site(&self, cluster: &ClusterName) -> bool {
        self.cluster(cluster).is_some_and(|cluster| self.is_excluded_site(&cluster.value.site))
    }

    /// Fails with [`Refusal::Excluded`] if a site of this name was excluded.
    pub(crate) fn never_excluded_site(&self, site: &SiteName) -> Result<(), Refusal> {
        check_not_excluded(self.is_excluded_site(site), || label::<Site>(site))
    }

    /// Fails with [`Refusal::Excluded`] if an organisation of this name was excluded.
    pub(crate) fn never_excluded_organisation(
        &self,
        organisation: &OrgName,
    ) -> Result<(), Refusal> {
        check_not_excluded(self.is_excluded_organisation(organisation), || {
            label::<Organisation>(organisation)
        })
    }

    /// Fails with [`Refusal::Excluded`] if the key was excluded.
    pub(crate) fn never_excluded_key(&self, key: &KeyId) -> Result<(), Refusal> {
        check_not_excluded(self.is_excluded_key(key), || {
            label::<verbund_model::resource::RegisteredKey>(key)
        })
    }

    /// Returns the user who owns the key, if it is a user's.
    pub(crate) fn user_of(&self, key: &KeyId) -> Option<(OrgName, verbund_model::UserId)> {
        match &self.key(key)?.value.owner {
            KeyOwner::User { organisation, user } => Some((organisation.clone(), user.clone())),
            _ => None,
        }
    }
}

fn check_not_excluded(excluded: bool, what: impl FnOnce() -> Phrase) -> Result<(), Refusal> {
    if excluded { Err(Refusal::Excluded { what: what() }) } else { Ok(()) }
}
