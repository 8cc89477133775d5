//! Sealing keys of people, and sealed signatures of exclusions.

use verbund_machine::limits::{MAX_COORDINATORS, MAX_SEALED_DRAFT_BYTES, MAX_SEALED_SIGNATURES};
use verbund_model::resource::{Der, PublicSealingKey, Recipient, SealedSignature};
use verbund_model::view::Kind;
use verbund_model::{Command, Hash, KeyId, PublicKey, WrittenResource};

use crate::country::Country;
use crate::support::keys::Signer;

fn country() -> (Country, Signer, Signer) {
    let mut country = Country::new();
    country.f.switch_all_on();
    let (first, second) = (country.f.coordinator(0), country.f.coordinator(1));
    (country, first, second)
}

pub fn register(holder: &Signer, key: PublicKey) -> Command {
    Command::Apply { resource: WrittenResource::SealingKey(PublicSealingKey { holder: holder.id, key }) }
}

/// Returns a signature under the next directive.
pub fn signature(country: &Country, signer: &Signer, name: u8) -> SealedSignature {
    SealedSignature {
        name: Hash([name; 32]),
        draft: Hash([1; 32]),
        signer: signer.id,
        number: country.f.state.directives().count() as u64 + 1,
        coordinator_set_version: country.f.state.federation().value.coordinators.version,
        ciphertext: Der(vec![7; 200]),
        recipients: [(signer.id, Recipient { key: signer.key.clone(), sealed: Der(vec![7; 161]) })].into(),
    }
}

pub fn apply(signature: SealedSignature) -> Command {
    Command::Apply { resource: WrittenResource::SealedSignature(signature) }
}

fn refused(country: &mut Country, author: &Signer, command: Command, part: &str) {
    let refusal = country.refused_everywhere(author, command).to_string();
    assert!(refusal.contains(part), "{refusal}");
}

#[test]
fn only_its_holder_writes_a_sealing_key() {
    let (mut country, first, second) = country();
    let (ada, key) = (country.ada(), Signer::real384(9).key);
    refused(&mut country, &second, register(&first, key.clone()), "their own");
    refused(&mut country, &ada, register(&first, key.clone()), "their own");
    country.f.act(&ada, register(&ada, key.clone()));
    let node = country.node(0);
    refused(&mut country, &node, register(&node, key.clone()), "a user");
    refused(&mut country, &first, register(&first, Signer::real256(9).key), "384");
    country.f.act(&first, register(&first, key));
    let delete = Command::Delete { kind: Kind::SealingKey, name: first.id.to_string() };
    refused(&mut country, &second, delete.clone(), "their own");
    country.f.act(&first, delete);
}

#[test]
fn only_its_signer_writes_a_sealed_signature() {
    let (mut country, first, second) = country();
    let (own, same_name) = (signature(&country, &first, 2), signature(&country, &second, 2));
    refused(&mut country, &second, apply(own.clone()), "their own");
    country.f.act(&first, apply(own.clone()));
    refused(&mut country, &second, apply(same_name), "their own");
    let delete = Command::Delete { kind: Kind::SealedSignature, name: own.name.to_string() };
    refused(&mut country, &second, delete.clone(), "their own");
    country.f.act(&first, delete);
}

#[test]
fn recorded_directive_frees_the_quota_of_sealed_signatures() {
    let (mut country, first, second) = country();
    for name in 0..u8::try_from(MAX_SEALED_SIGNATURES).unwrap() {
        country.f.act(&first, apply(signature(&country, &first, name)));
    }
    let late = signature(&country, &first, 100);
    refused(&mut country, &first, apply(late.clone()), "number of sealed signatures");
    country.f.act(&second, apply(signature(&country, &second, 101)));
    crate::exclusions::exclude_unknown_site(&mut country);
    refused(&mut country, &first, apply(late), "draft the exclusion again");
    country.f.act(&first, apply(signature(&country, &first, 102)));
    assert_eq!(country.f.state.sealed_signatures().count(), 1);
}

#[test]
fn largest_sealed_signature_fits_into_a_statement() {
    let (mut country, first, _) = country();
    let mut largest = signature(&country, &first, 2);
    let recipient = largest.recipients.remove(&first.id).unwrap();
    let all = 0..u8::try_from(MAX_COORDINATORS).unwrap();
    largest.recipients = all.map(|number| (KeyId(Hash([number; 32])), recipient.clone())).collect();
    largest.ciphertext.0.resize(usize::try_from(MAX_SEALED_DRAFT_BYTES).unwrap(), 7);
    country.f.act(&first, apply(largest.clone()));
    largest.ciphertext.0.push(7);
    refused(&mut country, &first, apply(largest), "ciphertext");
}
