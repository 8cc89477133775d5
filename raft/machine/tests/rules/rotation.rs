//! A new CA replaces a site's issuing CA.

use verbund_identity::{authority_binding, key_id, node_binding};
use verbund_model::resource::{AuthorityPhase, AuthorityStep, Der, Site, UserRole};
use verbund_model::{Accepted, Command, KeyId, Outcome, Refusal};

use crate::federation::Federation;
use crate::support::build::{Ca, ca_params, name};
use crate::support::keys::Signer;

struct Rotation {
    federation: Federation,
    operator: Signer,
}

impl Rotation {
    fn new() -> Self {
        let mut f = Federation::new();
        let operator = f.ada();
        let role = UserRole::Plattformbetreiber;
        let bind = Command::BindRole {
            organisation: name("kost"),
            user: name("ada"),
            role,
            sites: [].into(),
        };
        f.act(&operator, bind);
        Self { federation: f, operator }
    }

    fn site(&self) -> Site {
        self.federation.state.site(&name("nord")).unwrap().value.clone()
    }

    fn try_to(&mut self, step: AuthorityStep) -> Outcome {
        let author = self.operator.clone();
        self.federation.try_to(&author, Command::RotateAuthority { site: name("nord"), step })
    }

    #[track_caller]
    fn refused(&mut self, step: AuthorityStep) -> Refusal {
        let before = self.site();
        match self.try_to(step) {
            Outcome::Refused(refusal) => {
                assert_eq!(self.site(), before);
                refusal
            }
            other => panic!("{other:?}"),
        }
    }

    #[track_caller]
    fn accepted(&mut self, step: AuthorityStep) {
        let outcome = self.try_to(step);
        assert!(matches!(outcome, Outcome::Accepted(Accepted::Changed { .. })), "{outcome:?}");
    }

    #[track_caller]
    fn changes_nothing(&mut self, step: AuthorityStep) {
        let outcome = self.try_to(step);
        assert!(matches!(outcome, Outcome::Accepted(Accepted::Unchanged { .. })), "{outcome:?}");
    }

    fn binding(&self, certificate: &Der) -> Vec<u8> {
        authority_binding(&self.federation.state.federation().value.id, &name("nord"), certificate)
    }

    fn prepare(&self, certificate: &Der, holder: &Signer) -> AuthorityStep {
        let proof = Der(holder.sign(&self.binding(certificate)));
        AuthorityStep::Prepare { certificate: certificate.clone(), proof }
    }

    /// A new CA below the site's root.
    fn new_ca(&mut self) -> (Signer, Der) {
        let signer = self.federation.ring.p384();
        let der = self
            .federation
            .founders
            .root
            .below(&format!("issuing {}", signer.id), signer.clone())
            .der;
        (signer, der)
    }

    fn phases(&self) -> Vec<(KeyId, AuthorityPhase)> {
        self.site()
            .authorities
            .iter()
            .map(|authority| (key_id(&authority.key), authority.phase))
            .collect()
    }
}

#[test]
fn rotation_can_be_reversed_before_revocation() {
    let mut r = Rotation::new();
    let old = key_id(&r.site().issuing_key);
    let (new, der) = r.new_ca();
    let prepare = r.prepare(&der, &new);
    r.accepted(prepare.clone());
    r.changes_nothing(prepare);
    assert_eq!(r.phases(), [(new.id, AuthorityPhase::Prepared)]);
    assert_eq!(key_id(&r.site().issuing_key), old, "an announced CA must not issue yet");
    let another = r.new_ca();
    let step = r.prepare(&another.1, &another.0);
    assert!(
        matches!(r.refused(step), Refusal::Conflict { .. }),
        "only one CA may be announced at a time"
    );

    r.accepted(AuthorityStep::Activate { key: new.id });
    r.changes_nothing(AuthorityStep::Activate { key: new.id });
    assert_eq!(
        (r.site().issuing_key, r.phases()),
        (new.key.clone(), vec![(old, AuthorityPhase::Previous)])
    );
    for step in [
        AuthorityStep::Taint { key: new.id },
        AuthorityStep::Revoke { key: new.id },
        AuthorityStep::Withdraw { key: new.id },
        AuthorityStep::Revoke { key: old },
        AuthorityStep::Withdraw { key: old },
    ] {
        assert!(matches!(r.refused(step.clone()), Refusal::Conflict { .. }), "{step:?}");
    }
    assert!(matches!(
        r.refused(AuthorityStep::Taint { key: KeyId::default() }),
        Refusal::NotFound { .. }
    ));

    // The rotation can go back from each step.
    r.accepted(AuthorityStep::Activate { key: old });
    assert_eq!(r.phases(), [(new.id, AuthorityPhase::Previous)]);
    r.accepted(AuthorityStep::Taint { key: new.id });
    r.accepted(AuthorityStep::Activate { key: new.id });
    r.accepted(AuthorityStep::Taint { key: old });
    r.changes_nothing(AuthorityStep::Taint { key: old });

    r.accepted(AuthorityStep::Revoke { key: old });
    r.changes_nothing(AuthorityStep::Revoke { key: old });
    assert_eq!((r.phases(), r.site().retired), (vec![], [old].into()));
    assert!(
        matches!(r.refused(AuthorityStep::Activate { key: old }), Refusal::NotFound { .. }),
        "a revoked CA must not issue again"
    );
    // A new certificate does not bring back a revoked key either.
    let again = r.federation.founders.issuing.signer.clone();
    let der = r.federation.founders.root.below("issuing again", again.clone()).der;
    let step = r.prepare(&der, &again);
    assert!(matches!(r.refused(step), Refusal::Conflict { .. }));
}

#[test]
fn new_ca_needs_proof_and_the_sites_root() {
    let mut r = Rotation::new();
    let (new, der) = r.new_ca();
    let other = r.federation.ring.p384();

    let step = r.prepare(&der, &other);
    assert!(
        matches!(r.refused(step), Refusal::BadProof { .. }),
        "a proof by another key must be refused"
    );

    // The proof was made for another certificate of the same key.
    let twin = r.federation.founders.root.below("issuing twin", new.clone()).der;
    let AuthorityStep::Prepare { proof, .. } = r.prepare(&twin, &new) else { unreachable!() };
    let step = AuthorityStep::Prepare { certificate: der.clone(), proof };
    assert!(matches!(r.refused(step), Refusal::BadProof { .. }));

    // These certificates are signed by a forged root, self-signed, allowed to issue further CAs,
    // expired, and not a certificate at all.
    let forged = Ca::root("root nord", r.federation.ring.p384()).below("issuing", new.clone()).der;
    let own = Ca::own(ca_params("issuing own", Some(0), 2039), new.clone()).der;
    let long =
        r.federation.founders.root.issue(ca_params("issuing long", Some(1), 2039), new.clone()).der;
    let over =
        r.federation.founders.root.issue(ca_params("issuing over", Some(0), 2025), new.clone()).der;
    for (what, der) in
        [("forged", forged), ("own", own), ("long", long), ("over", over), ("none", Der(vec![1]))]
    {
        let step = r.prepare(&der, &new);
        assert!(matches!(r.refused(step), Refusal::Invalid { .. }), "{what}");
    }

    // A CA's key must be P-384.
    let small = r.federation.ring.p256();
    let der256 = r.federation.founders.root.below("issuing small", small.clone()).der;
    let step = r.prepare(&der256, &small);
    assert!(matches!(r.refused(step), Refusal::Invalid { .. }));

    // Control: the first certificate is still accepted.
    let step = r.prepare(&der, &new);
    r.accepted(step);
}

#[test]
fn only_the_issuing_ca_signs_for_new_nodes() {
    let mut r = Rotation::new();
    let (new, der) = r.new_ca();
    let step = r.prepare(&der, &new);

    let coordinator = r.federation.coordinator(0);
    let outcome = r
        .federation
        .try_to(&coordinator, Command::RotateAuthority { site: name("nord"), step: step.clone() });
    assert!(matches!(outcome, Outcome::Refused(Refusal::NotAuthorised { .. })), "{outcome:?}");

    r.accepted(step);
    r.accepted(AuthorityStep::Activate { key: new.id });

    let node = r.federation.ring.p256();
    let binding = node_binding(&r.federation.state.federation().value.id, &name("nord"), &node.key);
    let add = |issuing: &Signer| Command::AddNode {
        site: name("nord"),
        key: node.key.clone(),
        addresses: vec![],
        issuing_proof: Der(issuing.sign(&binding)),
        node_proof: Der(node.sign(&binding)),
    };
    let (author, old) = (r.operator.clone(), r.federation.founders.issuing.signer.clone());

    let outcome = r.federation.try_to(&author, add(&old));
    assert!(matches!(outcome, Outcome::Refused(Refusal::BadProof { .. })), "{outcome:?}");
    assert!(matches!(r.federation.act(&author, add(&new)), Accepted::Admitted { .. }));
}

#[test]
fn exclusion_covers_former_cas_of_the_site() {
    let mut r = Rotation::new();
    let first = key_id(&r.site().issuing_key);
    let (second, der) = r.new_ca();
    let step = r.prepare(&der, &second);
    r.accepted(step);
    r.accepted(AuthorityStep::Activate { key: second.id });
    r.accepted(AuthorityStep::Taint { key: first });
    r.accepted(AuthorityStep::Revoke { key: first });
    let (third, der) = r.new_ca();
    let step = r.prepare(&der, &third);
    r.accepted(step);
    let order = r.federation.state.exclude_site_order(&name("nord"), "compromised").unwrap();
    for key in [first, second.id, third.id] {
        assert!(order.keys().contains(&key), "{key}");
    }
}
