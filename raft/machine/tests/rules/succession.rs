//! A new trust anchor replaces a site's old one. The old anchor must sign it, and enough
//! coordinators must agree. It is used only when every node trusts it. Until the old anchor is
//! dropped, there is a way back.

use std::collections::BTreeSet;

use verbund_identity::{authority_binding, key_id};
use verbund_model::resource::{
    Action, AdmissionRequest, AuthorityStep, Der, NewRoot, Site, Succession, UserRole, Voucher,
};
use verbund_model::{Accepted, Command, KeyId, NodeId, Outcome, Refusal, SiteName};

use crate::federation::Federation;
use crate::repairs::{AFTER_ROOTS, becomes_anchor};
use crate::support::build::{Ca, ca_params, name, proofs, signed};
use crate::support::keys::Signer;

/// Two sites, `nord` and `sued`, each with a node. `nord` replaces its anchor.
struct Replacing {
    federation: Federation,
    operator: Signer,
    /// The nodes of `nord` and `sued`.
    nodes: [(NodeId, Signer); 2],
}

impl Replacing {
    fn new() -> Self {
        let mut f = Federation::new();
        let operator = f.ada();
        f.bind(&operator, "kost", "ada", UserRole::Plattformbetreiber, &[]);
        f.organisation("amt");
        let asking = f.ask("sued", "amt", "DE-BY");
        let nodes = [(NodeId(1), f.founders.node.clone()), (f.admit(&asking), asking.node.clone())];
        Self { federation: f, operator, nodes }
    }

    fn site(&self) -> Site {
        self.site_named("nord")
    }

    fn site_named(&self, site: &str) -> Site {
        self.federation.state.site(&name(site)).unwrap().value.clone()
    }

    fn succession(&self) -> Succession {
        self.site().succession.unwrap()
    }

    /// Returns a new root, and the certificate that the current root issues for it.
    fn next_root(&mut self) -> (Ca, Voucher) {
        let signer = self.federation.ring.p384();
        let common_name = format!("root {}", signer.id);
        let link = self
            .federation
            .founders
            .root
            .issue(ca_params(&common_name, Some(1), 2039), signer.clone())
            .der;
        (Ca::root(&common_name, signer), Voucher::Root { link })
    }

    fn propose(&mut self, site: &str, certificate: &Der, voucher: &Voucher) -> Outcome {
        let (site, certificate, voucher) = (name(site), certificate.clone(), voucher.clone());
        let action = Action::ReplaceAnchor { site, certificate, voucher };
        let coordinator = self.federation.coordinator(0);
        self.federation.try_to(&coordinator, Command::Propose { action })
    }

    /// Replaces a site's anchor with the approval of two coordinators.
    #[track_caller]
    fn agree(&mut self, site: &str, certificate: &Der, voucher: &Voucher) {
        let before = self.site_named(site);
        let subject = match self.propose(site, certificate, voucher) {
            Outcome::Accepted(Accepted::Waiting { subject, have: 1, need: 2 }) => subject,
            other => panic!("{other:?}"),
        };
        assert_eq!(self.site_named(site), before, "one approval must not change the site");
        let second = self.federation.coordinator(1);
        assert!(matches!(
            self.federation.act(&second, Command::Approve { subject }),
            Accepted::Changed { .. }
        ));
    }

    #[track_caller]
    fn not_agreed(&mut self, site: &str, certificate: &Der, voucher: &Voucher) -> Refusal {
        match self.propose(site, certificate, voucher) {
            Outcome::Refused(refusal) => refusal,
            other => panic!("{other:?}"),
        }
    }

    fn step(&mut self, step: AuthorityStep) -> Outcome {
        let operator = self.operator.clone();
        self.federation.try_to(&operator, Command::RotateAuthority { site: name("nord"), step })
    }

    #[track_caller]
    fn accepted(&mut self, step: AuthorityStep) {
        let outcome = self.step(step);
        assert!(matches!(outcome, Outcome::Accepted(Accepted::Changed { .. })), "{outcome:?}");
    }

    #[track_caller]
    fn refused(&mut self, step: AuthorityStep) -> Refusal {
        let before = self.site();
        match self.step(step) {
            Outcome::Refused(refusal) => {
                assert_eq!(self.site(), before);
                refusal
            }
            other => panic!("{other:?}"),
        }
    }

    /// Returns the key of a new CA below a root, and the step that announces it.
    fn below(&mut self, root: &Ca) -> (KeyId, AuthorityStep) {
        let signer = self.federation.ring.p384();
        let certificate = root.below(&format!("issuing {}", signer.id), signer.clone()).der;
        let binding = authority_binding(
            &self.federation.state.federation().value.id,
            &name("nord"),
            &certificate,
        );
        (signer.id, AuthorityStep::Prepare { proof: Der(signer.sign(&binding)), certificate })
    }

    fn confirm(&mut self, node: usize, site: &str, anchor: KeyId) -> Accepted {
        let author = self.nodes[node].1.clone();
        self.federation.act(&author, Command::ConfirmAnchor { site: name(site), anchor })
    }
}

#[test]
fn new_root_issues_after_every_node_trusts_it() {
    let mut r = Replacing::new();
    let (old_ca, old_root) = (key_id(&r.site().issuing_key), r.federation.founders.root.signer.id);
    let (next, voucher) = r.next_root();
    r.agree("nord", &next.der, &voucher);
    assert_eq!(
        r.site().anchors,
        [r.federation.founders.root.der.clone(), next.der.clone()],
        "both anchors must be valid"
    );
    assert_eq!(r.succession().anchor, next.signer.id);
    assert_eq!(r.succession().awaited, r.nodes.iter().map(|(node, _)| *node).collect());
    // There is only one replacement at a time. No new CA can be announced below the old root.
    let (other, voucher) = r.next_root();
    assert!(matches!(r.not_agreed("nord", &other.der, &voucher), Refusal::Conflict { .. }));
    let old = Ca::root("root nord", r.federation.founders.root.signer.clone());
    let (_, below_old) = r.below(&old);
    assert!(matches!(r.refused(below_old), Refusal::Conflict { .. }));

    // A CA below the new root can be announced at once, but issues certificates only when every
    // node trusts that root.
    let (new_ca, prepare) = r.below(&next);
    r.accepted(prepare);
    let activate = AuthorityStep::Activate { key: new_ca };
    assert!(
        matches!(r.refused(activate.clone()), Refusal::Conflict { what } if what.to_string().contains("nord") && what.to_string().contains("sued"))
    );
    assert!(matches!(r.confirm(0, "nord", next.signer.id), Accepted::Changed { .. }));
    assert!(matches!(r.confirm(0, "nord", next.signer.id), Accepted::Unchanged { .. }));
    assert!(
        matches!(r.confirm(1, "nord", old_root), Accepted::Unchanged { .. }),
        "confirming the old anchor must change nothing"
    );
    assert!(
        matches!(r.refused(activate.clone()), Refusal::Conflict { what } if !what.to_string().contains("nord") && what.to_string().contains("sued"))
    );
    r.confirm(1, "nord", next.signer.id);
    r.accepted(activate.clone());

    // The site can return to the old CA, and then activate the new one again.
    assert!(
        matches!(r.refused(AuthorityStep::DropRoot { key: old_root }), Refusal::Conflict { .. }),
        "a root with a CA below it must stay"
    );
    r.accepted(AuthorityStep::Activate { key: old_ca });
    r.accepted(activate);
    r.accepted(AuthorityStep::Taint { key: old_ca });
    assert!(matches!(
        r.refused(AuthorityStep::DropRoot { key: old_root }),
        Refusal::Conflict { .. }
    ));
    r.accepted(AuthorityStep::Revoke { key: old_ca });
    assert!(matches!(
        r.refused(AuthorityStep::DropRoot { key: next.signer.id }),
        Refusal::Conflict { .. }
    ));
    r.accepted(AuthorityStep::DropRoot { key: old_root });
    assert_eq!((r.site().anchors, r.site().succession), (vec![next.der.clone()], None));
    assert_eq!(r.site().retired, BTreeSet::from([old_ca, old_root]));
    let again = r.step(AuthorityStep::DropRoot { key: old_root });
    assert!(matches!(again, Outcome::Accepted(Accepted::Unchanged { .. })));
    // The last root cannot be dropped.
    assert!(matches!(
        r.refused(AuthorityStep::DropRoot { key: next.signer.id }),
        Refusal::Conflict { .. }
    ));

    // An exclusion covers every key that the site ever had.
    let order = r.federation.state.exclude_site_order(&name("nord"), "compromised").unwrap();
    for key in [old_root, old_ca, next.signer.id, new_ca] {
        assert!(order.keys().contains(&key), "{key}");
    }
}

#[test]
fn new_root_can_be_withdrawn() {
    let mut r = Replacing::new();
    let (next, voucher) = r.next_root();
    r.agree("nord", &next.der, &voucher);
    let (new_ca, prepare) = r.below(&next);
    r.accepted(prepare);
    let back = AuthorityStep::DropRoot { key: next.signer.id };
    assert!(matches!(r.refused(back.clone()), Refusal::Conflict { .. }));
    r.accepted(AuthorityStep::Withdraw { key: new_ca });
    r.accepted(back);
    assert_eq!(
        (r.site().anchors, r.site().succession),
        (vec![r.federation.founders.root.der.clone()], None)
    );
    // A withdrawn root cannot return, but the site can propose another one.
    assert!(matches!(r.not_agreed("nord", &next.der, &voucher), Refusal::Conflict { .. }));
    let (another, voucher) = r.next_root();
    r.agree("nord", &another.der, &voucher);
}

#[test]
fn new_root_needs_the_old_root_and_coordinators() {
    let mut r = Replacing::new();
    let (next, voucher) = r.next_root();
    let Voucher::Root { link } = voucher.clone() else { unreachable!() };
    // Neither the holder of the old root nor the site's operator can propose it.
    let operator = r.operator.clone();
    let action = Action::ReplaceAnchor {
        site: name("nord"),
        certificate: next.der.clone(),
        voucher: voucher.clone(),
    };
    assert!(matches!(
        r.federation.refused(&operator, Command::Propose { action }),
        Refusal::NotAuthorised { .. }
    ));

    // Coordinators cannot replace it without the old root. A forged root, the new root itself and
    // another site's root do not count.
    let bad_proof = |refusal| matches!(refusal, Refusal::BadProof { which } if which.to_string() == "present root");
    let common_name = format!("root {}", next.signer.id);
    let forger = Ca::root("root nord", r.federation.ring.p384());
    let forged = forger.issue(ca_params(&common_name, Some(1), 2039), next.signer.clone()).der;
    for link in [forged, next.der.clone()] {
        let refusal = r.not_agreed("nord", &next.der, &Voucher::Root { link });
        assert!(bad_proof(refusal));
    }
    assert!(
        bad_proof(r.not_agreed("sued", &next.der, &voucher)),
        "nord's root must not confirm a root of sued"
    );

    // The link certificate is only valid for this name and key, and only for a root.
    let (other, _) = r.next_root();
    let refusal = r.not_agreed("nord", &other.der, &voucher);
    assert!(matches!(refusal, Refusal::Invalid { field, .. } if field.ends_with("link")));
    let ca = r.federation.founders.root.below(&common_name, next.signer.clone()).der;
    let refusal = r.not_agreed("nord", &next.der, &Voucher::Root { link: ca.clone() });
    assert!(
        matches!(refusal, Refusal::Invalid { .. }),
        "a CA's certificate must not be accepted as a root"
    );
    // The new key did not sign this certificate, so nothing proves that its submitter holds the
    // key.
    let refusal = r.not_agreed("nord", &link, &voucher);
    assert!(matches!(refusal, Refusal::BadProof { which } if which.to_string() == "new root"));
    // The CA below a root cannot replace that root either.
    let endorsement = Der(r.federation.founders.issuing.signer.sign(b"m"));
    let voucher_of_ca = Voucher::Authority { endorsement: endorsement.clone(), proof: endorsement };
    assert!(matches!(r.not_agreed("nord", &ca, &voucher_of_ca), Refusal::Invalid { .. }));

    // Control: the first link certificate is still accepted.
    r.agree("nord", &next.der, &voucher);
}

#[test]
fn removed_node_does_not_delay_the_new_root() {
    let mut r = Replacing::new();
    let (next, voucher) = r.next_root();
    r.agree("nord", &next.der, &voucher);
    let (new_ca, prepare) = r.below(&next);
    r.accepted(prepare);
    r.confirm(0, "nord", next.signer.id);
    let activate = AuthorityStep::Activate { key: new_ca };
    assert!(matches!(r.refused(activate.clone()), Refusal::Conflict { .. }));
    let lost = r.nodes[1].0;
    let coordinator = r.federation.coordinator(0);
    let proposed =
        r.federation.act(&coordinator, Command::Propose { action: Action::ReplaceVoter { lost } });
    let Accepted::Waiting { subject, .. } = proposed else { panic!("{proposed:?}") };
    let coordinator = r.federation.coordinator(1);
    r.federation.act(&coordinator, Command::Approve { subject });
    r.accepted(activate);
}

/// Admits a site whose issuing CA is part of an authority's PKI, so that the CA itself is the
/// anchor. Also returns its operator's key.
fn below_an_authority(r: &mut Replacing) -> (Ca, Signer) {
    let operator = r.federation.organisation("land");
    let invitation = r.federation.invitation("west", "land");
    let ca = Ca::own(ca_params("issuing west", Some(0), 2040), r.federation.ring.p384());
    let node = r.federation.ring.p256();
    let request = AdmissionRequest {
        site: name("west"),
        organisation: name("land"),
        land: name("DE-NW"),
        anchors: vec![ca.der.clone()],
        issuing_certificate: ca.der.clone(),
        sealing_key: r.federation.ring.p384().key,
        node_key: node.key.clone(),
        addresses: vec![],
    };

    let federation = r.federation.state.federation().value.id;
    let proofs = proofs(&federation, &invitation.id, &request, &node, &ca.signer);
    let statement =
        r.federation.statement(&invitation, Command::RequestAdmission { request, proofs });
    let envelope = signed(&invitation, statement.to_payload());
    r.federation.apply(&envelope);

    for number in 0..2 {
        let coordinator = r.federation.coordinator(number);
        r.federation.act(&coordinator, Command::Approve { subject: envelope.payload_hash() });
    }

    let id = r
        .federation
        .state
        .nodes()
        .find(|node| node.value.site.as_str() == "west")
        .unwrap()
        .value
        .id;
    r.nodes[1] = (id, node);
    (ca, operator)
}

#[test]
fn anchor_of_an_authoritys_pki_can_be_replaced() {
    let mut r = Replacing::new();
    let sued = r.nodes[1].clone();
    let (old, operator) = below_an_authority(&mut r);
    let west: SiteName = name("west");
    let next = Ca::own(ca_params("issuing west 2", Some(0), 2040), r.federation.ring.p384());
    let binding = authority_binding(&r.federation.state.federation().value.id, &west, &next.der);
    let voucher = |old: &Signer, new: &Signer| Voucher::Authority {
        endorsement: Der(old.sign(&binding)),
        proof: Der(new.sign(&binding)),
    };

    // The site alone cannot replace it, because there is no root above the new CA.
    let prepare = AuthorityStep::Prepare {
        certificate: next.der.clone(),
        proof: Der(next.signer.sign(&binding)),
    };
    let refusal = r
        .federation
        .refused(&operator, Command::RotateAuthority { site: west.clone(), step: prepare });
    assert!(matches!(refusal, Refusal::Invalid { .. }), "{refusal:?}");

    let thief = r.federation.ring.p384();
    for (old, new) in [(&thief, &next.signer), (&old.signer, &thief)] {
        assert!(matches!(
            r.not_agreed("west", &next.der, &voucher(old, new)),
            Refusal::BadProof { .. }
        ));
    }

    r.agree("west", &next.der, &voucher(&old.signer, &next.signer));
    let step = |r: &mut Replacing, step| {
        r.federation.try_to(&operator, Command::RotateAuthority { site: west.clone(), step })
    };
    let activate = AuthorityStep::Activate { key: next.signer.id };
    assert!(matches!(step(&mut r, activate.clone()), Outcome::Refused(Refusal::Conflict { .. })));

    r.confirm(0, "west", next.signer.id);
    r.confirm(1, "west", next.signer.id);
    r.nodes[1] = sued;
    r.confirm(1, "west", next.signer.id);

    let later = Ca::own(ca_params("issuing west 3", Some(0), 2050), thief.clone());
    let later = successor(&r.federation, "west", &later, [&old.signer, &thief]);
    let old_may_sign = |r: &Replacing| {
        let anchors = r.site_named("west").anchors;
        let former = anchors.iter().filter(|anchor| **anchor == old.der).map(|anchor| &anchor.0);
        r.federation.state.accepts_new_root(&later, former, AFTER_ROOTS, &r.federation.verifier)
    };
    assert!(old_may_sign(&r));

    for step_of in [
        activate,
        AuthorityStep::Taint { key: old.signer.id },
        AuthorityStep::Revoke { key: old.signer.id },
    ] {
        let outcome = step(&mut r, step_of);
        assert!(matches!(outcome, Outcome::Accepted(Accepted::Changed { .. })), "{outcome:?}");
        assert!(!old_may_sign(&r), "a former CA must not name a successor");
    }

    let site = r.site_named("west");
    assert_eq!(
        (site.anchors, site.succession),
        (vec![next.der.clone()], None),
        "the old anchor must be removed with its CA"
    );
    assert_eq!(site.issuing_key, next.signer.key);
}

/// Returns a successor for the CA of `site`, with the signatures of the old and the new key.
fn successor(f: &Federation, site: &str, next: &Ca, signers: [&Signer; 2]) -> NewRoot {
    let binding = authority_binding(&f.state.federation().value.id, &name(site), &next.der);
    let [endorsement, proof] = signers.map(|signer| Der(signer.sign(&binding)));
    let voucher = Voucher::Authority { endorsement, proof };
    NewRoot { site: name(site), certificate: next.der.clone(), voucher }
}

#[test]
fn only_the_expired_ca_of_an_authoritys_pki_names_its_successor() {
    let mut r = Replacing::new();
    let old = below_an_authority(&mut r).0.signer;
    let f = &mut r.federation;
    f.switch_all_on();

    let (new, thief, root) = (f.ring.p384(), f.ring.p384(), f.founders.root.signer.clone());
    let replaces = |f: &mut Federation, site, path_len, signers: [&Signer; 2]| {
        let next = Ca::own(ca_params("issuing west 2", Some(path_len), 2050), new.clone());
        let next = successor(f, site, &next, signers);
        becomes_anchor(f, next)
    };
    assert!(!replaces(f, "west", 0, [&old, &new]), "the CA is still valid");

    f.wait_until(AFTER_ROOTS);
    assert!(!replaces(f, "west", 0, [&new, &new]), "the site has not agreed");
    assert!(!replaces(f, "west", 0, [&old, &thief]), "the site lacks the new key");
    assert!(!replaces(f, "west", 1, [&old, &new]), "the successor could issue CAs");
    assert!(!replaces(f, "nord", 0, [&root, &new]), "the site has a root");
    assert!(replaces(f, "west", 0, [&old, &new]));

    let west = r.site_named("west");
    assert_eq!((west.issuing_key, west.retired), (new.key, [old.id].into()));
}

#[test]
fn expired_ca_can_keep_its_key() {
    let mut r = Replacing::new();
    let key = below_an_authority(&mut r).0.signer;
    r.federation.switch_all_on();
    r.federation.wait_until(AFTER_ROOTS);

    let next = Ca::own(ca_params("issuing west", Some(0), 2050), key.clone());
    let next = successor(&r.federation, "west", &next, [&key, &key]);
    assert!(becomes_anchor(&mut r.federation, next));
    assert!(r.site_named("west").retired.is_empty());
}
