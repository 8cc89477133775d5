//! Checks the keys, ids and signatures that the manual gives to authors of programs.

use p256::ecdsa::signature::Signer as _;
use verbund_identity::envelope::{STATEMENT_TYPE, pae};
use verbund_identity::{PureVerifier, SignatureVerifier as _, key_id, normalise};
use verbund_model::{Algorithm, PublicKey};

const PAGES: [&str; 2] = [
    include_str!("../../../../deploy/docs/de/programme.md"),
    include_str!("../../../../deploy/docs/en/programs.md"),
];
/// The private keys of RFC 6979, A.2.5 and A.2.6.
const P256: &str = "C9AFA9D845BA75166B5C215767B1D6934E50C3DB36E89B127B8A622B120F6721";
const P384: &str = "6B9D3DAD2E1B8C1C05B19875B6659F4DE23C3B667BF297BA9AA47740787137D896D5724E4C70A825F872C9EA60D2EDF5";

#[test]
fn manual_has_correct_keys_ids_and_signatures() {
    let message = pae(STATEMENT_TYPE, b"{}");
    let secret = |digits: &str| data_encoding::HEXUPPER.decode(digits.as_bytes()).unwrap();
    let small = p256::ecdsa::SigningKey::from_slice(&secret(P256)).unwrap();
    let large = p384::ecdsa::SigningKey::from_slice(&secret(P384)).unwrap();

    let (of_small, of_large): (p256::ecdsa::Signature, p384::ecdsa::Signature) =
        (small.sign(&message), large.sign(&message));
    let points = [
        small.verifying_key().to_sec1_point(false).as_bytes().to_vec(),
        large.verifying_key().to_sec1_point(false).as_bytes().to_vec(),
    ];
    let signatures = [of_small.to_bytes().to_vec(), of_large.to_bytes().to_vec()];

    for ((algorithm, point), signature) in
        [Algorithm::P256, Algorithm::P384].into_iter().zip(points).zip(signatures)
    {
        let key = PublicKey::from_point(algorithm, point).unwrap();
        let signature = normalise(algorithm, &signature).unwrap();
        assert!(PureVerifier.verify(&key, &message, &signature));
        let text = String::from_utf8(message.clone()).unwrap();
        for told in [
            key.to_string(),
            key_id(&key).to_string(),
            data_encoding::BASE64.encode(&signature),
            text,
        ] {
            assert!(
                PAGES.iter().all(|page| page.contains(&format!("`{told}`"))),
                "the manual lacks {told}"
            );
        }
    }
}
