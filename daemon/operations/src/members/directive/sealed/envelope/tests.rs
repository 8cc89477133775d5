use serde_json::json;
use verbund_client::sign_directive;
use verbund_identity::Directive;
use verbund_keys::{Author, Signer as _, SoftwareKey};
use verbund_model::Algorithm;
use verbund_model::resource::DirectiveAction;

use super::*;

/// Three coordinators, all of whom must sign.
struct Scene {
    federation: Federation,
    authors: Vec<Author>,
}

impl Scene {
    fn new() -> Self {
        let keys: Vec<_> =
            (0..3).map(|_| SoftwareKey::generate(Algorithm::P384).unwrap()).collect();
        let public: Vec<_> = keys.iter().map(|key| key.public_key().clone()).collect();
        let federation = json!({
            "id": "ab".repeat(32), "name": "dvc", "generation": 0,
            "coordinators": { "version": 1, "keys": public, "threshold": 3 },
        });
        let authors = keys.into_iter().map(Author::in_memory).collect();
        Self { federation: serde_json::from_value(federation).unwrap(), authors }
    }

    fn draft(&self, site: &str, reason: &str) -> Content {
        let (site, reason) = (site.parse().unwrap(), reason.to_owned());
        let directive = Directive {
            v: 1,
            federation: self.federation.id,
            generation: 0,
            number: 1,
            predecessor: self.federation.id.0,
            coordinator_set_version: 1,
            issued: 1,
            order: DirectiveAction::ExcludeSite { site, nodes: [].into(), keys: [].into(), reason },
            accept_quorum_loss: false,
        };
        Content::new(SignedDirective {
            payload: Der(directive.to_payload()),
            signatures: Vec::new(),
        })
        .unwrap()
    }

    fn opener(&self, coordinator: usize) -> Box<dyn Opener> {
        self.authors[coordinator].opener(false).unwrap().unwrap()
    }

    fn sign(&self, content: &mut Content, signer: usize, readers: &[usize]) -> SealedSignature {
        sign_directive(&self.authors[signer], &mut content.directive).unwrap();
        let to = readers
            .iter()
            .map(|at| (self.authors[*at].id(), self.opener(*at).public_key().clone()))
            .collect();
        seal(content, &self.federation, self.authors[signer].id(), &to).unwrap()
    }

    fn open(&self, sealed: &[SealedSignature], reader: usize) -> Option<Content> {
        open(sealed, &self.federation, &self.authors[reader].id(), self.opener(reader).as_ref())
    }

    /// Returns the numbers of the coordinators whose signatures `reader` finds.
    fn signers(&self, sealed: &[SealedSignature], reader: usize) -> Vec<usize> {
        let signatures = self.open(sealed, reader).unwrap().directive.signatures;
        (0..3).filter(|at| signatures.iter().any(|one| one.key == self.authors[*at].id())).collect()
    }
}

#[test]
fn only_recipients_can_open_a_draft() {
    let scene = Scene::new();
    let mut sealed = [scene.sign(&mut scene.draft("ost", "sold"), 0, &[0, 1])];
    assert_eq!(scene.signers(&sealed, 1), [0]);
    assert!(scene.open(&sealed, 2).is_none());
    let copied = sealed[0].recipients[&scene.authors[1].id()].clone();
    sealed[0].recipients.insert(scene.authors[2].id(), copied);
    assert!(scene.open(&sealed, 2).is_none());
}

#[test]
fn length_does_not_depend_on_site_or_reason() {
    let scene = Scene::new();
    let length =
        |site, reason: &str| scene.sign(&mut scene.draft(site, reason), 0, &[0]).ciphertext.0.len();
    assert_eq!(length("ost", "sold"), length("nordrhein-westfalen", &"ä".repeat(1_000)));
}

#[test]
fn simultaneous_signatures_are_merged() {
    let scene = Scene::new();
    let first = [scene.sign(&mut scene.draft("ost", "sold"), 0, &[0, 1, 2])];
    let [second, third] =
        [1, 2].map(|at| scene.sign(&mut scene.open(&first, at).unwrap(), at, &[0, 1, 2]));
    assert_eq!(scene.signers(&[first[0].clone(), second, third], 0), [0, 1, 2]);
}

#[test]
fn late_reader_finds_earlier_signatures_unless_withdrawn() {
    let scene = Scene::new();
    let mut content = scene.draft("ost", "sold");
    let sealed = [scene.sign(&mut content, 0, &[0, 1]), scene.sign(&mut content, 1, &[0, 1, 2])];
    assert_eq!(scene.signers(&sealed, 2), [0, 1]);
    assert_eq!(scene.signers(&sealed[1..], 2), [1]);
}

#[test]
fn another_directive_under_the_same_name_is_ignored() {
    let scene = Scene::new();
    let mut content = scene.draft("ost", "sold");
    let honest = scene.sign(&mut content, 0, &[2]);

    // A coordinator seals another directive, and binds it to the name of the first.
    let mut other = Content { salt: content.salt, ..scene.draft("west", "sold") };
    let mut forged = SealedSignature { draft: honest.draft, ..scene.sign(&mut other, 1, &[2]) };
    let (key, context) = (
        SoftwareKey::generate(Algorithm::P384).unwrap(),
        context(&scene.federation, &honest.draft),
    );
    let sealed =
        |to, info, bytes: &[u8]| Der(verbund_keys::seal(to, info, &context, bytes).unwrap());
    let reader = scene.opener(2);
    forged.recipients.values_mut().for_each(|one| {
        one.sealed = sealed(reader.public_key(), CONTENT_KEY, &key.scalar().unwrap())
    });

    let with = |content: &Content| {
        let ciphertext = sealed(key.public_key(), CONTENT, &serde_json::to_vec(content).unwrap());
        SealedSignature { ciphertext, ..forged.clone() }
    };

    assert!(scene.open(&[with(&other)], 2).is_none());
    assert_eq!(scene.open(&[with(&other), honest], 2).unwrap().directive, content.directive);

    // Control: the same construction opens with the right directive.
    assert!(scene.open(&[with(&content)], 2).is_some());
}

#[test]
fn invalid_signature_is_not_counted() {
    let scene = Scene::new();
    let mut content = scene.draft("ost", "sold");
    let first = scene.sign(&mut content, 0, &[2]);
    sign_directive(&scene.authors[1], &mut content.directive).unwrap();
    content.directive.signatures[1].signature.0[60] ^= 1;
    assert_eq!(scene.signers(&[first, scene.sign(&mut content, 1, &[2])], 2), [0]);
}
