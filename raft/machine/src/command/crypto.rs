//! The crypto profile. m coordinators set it, and it is only ever raised. They must name every node
//! that cannot follow.

use std::collections::BTreeSet;
use verbund_model::phrase::{self, Phrase, Whole};

use verbund_model::resource::{CryptoAbility, CryptoProfile, Group, KeyOwner, Suite};
use verbund_model::{Accepted, NodeId, Refusal};

use crate::command_context::{CommandContext, Decision, conflict, invalid, within};
use crate::limits::MAX_LEFT_BEHIND;

impl CommandContext<'_> {
    /// Stores the crypto abilities of the author. Authority was checked before, so it is a node.
    pub(crate) fn report_crypto(
        &mut self,
        groups: &BTreeSet<Group>,
        suites: &BTreeSet<Suite>,
    ) -> Decision {
        let KeyOwner::Node { node } = self.author.owner else {
            return Err(conflict(phrase::only_nodes_can()));
        };
        let ability = CryptoAbility { node, groups: groups.clone(), suites: suites.clone() };
        if let Some(found) =
            self.state.find::<CryptoAbility>(&node).filter(|found| found.value == ability)
        {
            return Ok(Accepted::Unchanged { version: found.version });
        }
        self.put(ability);
        Ok(self.changed())
    }

    /// Checked for the proposal and for each approval, so that a node that falls behind in between
    /// stops it, too.
    pub(crate) fn check_crypto_profile(
        &self,
        profile: &CryptoProfile,
        leave_behind: &BTreeSet<NodeId>,
    ) -> Result<(), Refusal> {
        within(phrase::nodes_left_behind, leave_behind.len() as u64, MAX_LEFT_BEHIND)?;
        let rises = profile.rises_from(&self.state.crypto_profile());
        rises.map_err(|why| {
            invalid(
                &format!("action.setCryptoProfile.profile.{}", why.field()),
                Phrase::Text(why.to_string()),
            )
        })?;

        let stragglers = self.state.stragglers(profile);
        let unnamed = stragglers.iter().filter(|straggler| !leave_behind.contains(&straggler.node));
        let unnamed: Vec<Whole> = unnamed
            .map(|straggler| {
                let why: Vec<String> =
                    straggler.obstacles.iter().map(ToString::to_string).collect();
                Whole(phrase::straggler(straggler.node, &straggler.site, why.join("; ")))
            })
            .collect();

        if !unnamed.is_empty() {
            return Err(conflict(phrase::would_cut_off(Phrase::List(unnamed))));
        }
        if !self.state.keeps_quorum(&stragglers) {
            return Err(conflict(phrase::would_end_quorum()));
        }
        Ok(())
    }
}
