//! Sealing keys of people, and sealed signatures of exclusions.

use verbund_machine::limits::{MAX_COORDINATORS, MAX_SEALED_DRAFT_BYTES, MAX_SEALED_SIGNATURES};
use verbund_model::resource::{Der, PublicSealingKey, Recipient, SealedSignature};
use verbund_model::view::Kind;
use verbund_model::{Command, Hash, KeyId, PublicKey, WrittenResource};

use crate::scenario::Scenario;
use crate::support::keys::Signer;

fn scenario() -> (Scenario, Signer, Signer) {
    let mut scenario = Scenario::new();
    scenario.federation.switch_all_on();
    let (first, second) = (scenario.federation.coordinator(0), scenario.federation.coordinator(1));
    (scenario, first, second)
}

pub fn register(holder: &Signer, key: PublicKey) -> Command {
    Command::Apply {
        resource: WrittenResource::SealingKey(PublicSealingKey { holder: holder.id, key }),
    }
}

/// Returns a signature under the next directive.
pub fn signature(scenario: &Scenario, signer: &Signer, name: u8) -> SealedSignature {
    SealedSignature {
        name: Hash([name; 32]),
        draft: Hash([1; 32]),
        signer: signer.id,
        number: scenario.federation.state.directives().count() as u64 + 1,
        coordinator_set_version: scenario.federation.state.federation().value.coordinators.version,
        ciphertext: Der(vec![7; 200]),
        recipients: [(signer.id, Recipient { key: signer.key.clone(), sealed: Der(vec![7; 161]) })]
            .into(),
    }
}

pub fn apply(signature: SealedSignature) -> Command {
    Command::Apply { resource: WrittenResource::SealedSignature(signature) }
}

fn refused(scenario: &mut Scenario, author: &Signer, command: Command, part: &str) {
    let refusal = scenario.refused_everywhere(author, command).to_string();
    assert!(refusal.contains(part), "{refusal}");
}

#[test]
fn only_its_holder_writes_a_sealing_key() {
    let (mut scenario, first, second) = scenario();
    let (ada, key) = (scenario.ada(), Signer::real384(9).key);
    refused(&mut scenario, &second, register(&first, key.clone()), "their own");
    refused(&mut scenario, &ada, register(&first, key.clone()), "their own");
    scenario.federation.act(&ada, register(&ada, key.clone()));
    let node = scenario.node(0);
    refused(&mut scenario, &node, register(&node, key.clone()), "a user");
    refused(&mut scenario, &first, register(&first, Signer::real256(9).key), "384");
    scenario.federation.act(&first, register(&first, key));
    let delete = Command::Delete { kind: Kind::SealingKey, name: first.id.to_string() };
    refused(&mut scenario, &second, delete.clone(), "their own");
    scenario.federation.act(&first, delete);
}

#[test]
fn only_its_signer_writes_a_sealed_signature() {
    let (mut scenario, first, second) = scenario();
    let (own, same_name) = (signature(&scenario, &first, 2), signature(&scenario, &second, 2));
    refused(&mut scenario, &second, apply(own.clone()), "their own");
    scenario.federation.act(&first, apply(own.clone()));
    refused(&mut scenario, &second, apply(same_name), "their own");
    let delete = Command::Delete { kind: Kind::SealedSignature, name: own.name.to_string() };
    refused(&mut scenario, &second, delete.clone(), "their own");
    scenario.federation.act(&first, delete);
}

#[test]
fn recorded_directive_frees_the_quota_of_sealed_signatures() {
    let (mut scenario, first, second) = scenario();
    for name in 0..u8::try_from(MAX_SEALED_SIGNATURES).unwrap() {
        scenario.federation.act(&first, apply(signature(&scenario, &first, name)));
    }
    let late = signature(&scenario, &first, 100);
    refused(&mut scenario, &first, apply(late.clone()), "number of sealed signatures");
    scenario.federation.act(&second, apply(signature(&scenario, &second, 101)));
    crate::exclusions::exclude_unknown_site(&mut scenario);
    refused(&mut scenario, &first, apply(late), "draft the exclusion again");
    scenario.federation.act(&first, apply(signature(&scenario, &first, 102)));
    assert_eq!(scenario.federation.state.sealed_signatures().count(), 1);
}

#[test]
fn largest_sealed_signature_fits_into_a_statement() {
    let (mut scenario, first, _) = scenario();
    let mut largest = signature(&scenario, &first, 2);
    let recipient = largest.recipients.remove(&first.id).unwrap();
    let all = 0..u8::try_from(MAX_COORDINATORS).unwrap();
    largest.recipients = all.map(|number| (KeyId(Hash([number; 32])), recipient.clone())).collect();
    largest.ciphertext.0.resize(usize::try_from(MAX_SEALED_DRAFT_BYTES).unwrap(), 7);
    scenario.federation.act(&first, apply(largest.clone()));
    largest.ciphertext.0.push(7);
    refused(&mut scenario, &first, apply(largest), "ciphertext");
}
