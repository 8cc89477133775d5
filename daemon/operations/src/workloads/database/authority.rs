//! The CA of a workload's database. Both sites issue their certificates from it, so that they trust
//! each other.

use aws_lc_rs::encoding::{AsDer, EcPrivateKeyRfc5915Der};
use aws_lc_rs::signature::{ECDSA_P256_SHA256_ASN1_SIGNING, EcdsaKeyPair};
use data_encoding::BASE64;
use pem::{EncodeConfig, LineEnding, Pem};
use rcgen::{
    BasicConstraints, CertificateParams, DistinguishedName, DnType, IsCa, KeyPair, KeyUsagePurpose,
};
use rustls::InconsistentKeys;
use rustls::pki_types::pem::PemObject as _;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use rustls::sign::CertifiedKey;
use serde_json::Value;
use time::{Duration, OffsetDateTime};
use verbund_client::failure::Failure;
use verbund_keys::SecretValues;
use verbund_model::{SecretName, WorkloadName};
use verbund_texts::t;
use zeroize::Zeroizing;

pub const CERTIFICATE: &str = "ca.crt";
pub const KEY: &str = "ca.key";
/// The label of a key in SEC1 form. CloudNativePG parses no other form.
const KEY_LABEL: &str = "EC PRIVATE KEY";
/// 30 years.
const LIFETIME: Duration = Duration::days(10_958);
/// How far the clocks of the clusters may be behind this one.
const CLOCK_SKEW: Duration = Duration::hours(1);

/// Creates the certificate and the key of a new CA.
pub fn create(workload: &WorkloadName, name: &SecretName) -> Result<SecretValues, Failure> {
    let key = EcdsaKeyPair::generate(&ECDSA_P256_SHA256_ASN1_SIGNING).map_err(Failure::internal)?;
    let pkcs8 = key.to_pkcs8v1().map_err(Failure::internal)?;
    let sec1: EcPrivateKeyRfc5915Der<'_> = key.private_key().as_der().map_err(Failure::internal)?;
    let signer = KeyPair::try_from(pkcs8.as_ref()).map_err(Failure::internal)?;
    let certificate = parameters(workload, name).self_signed(&signer).map_err(Failure::internal)?;
    let unix = EncodeConfig::new().set_line_ending(LineEnding::LF);
    let key = pem::encode_config(&Pem::new(KEY_LABEL, sec1.as_ref().to_vec()), unix);
    let mut values = SecretValues::default();
    values.insert(CERTIFICATE.to_owned(), Zeroizing::new(certificate.pem().into_bytes()));
    values.insert(KEY.to_owned(), Zeroizing::new(key.into_bytes()));
    Ok(values)
}

fn parameters(workload: &WorkloadName, name: &SecretName) -> CertificateParams {
    let mut parameters = CertificateParams::default();
    parameters.distinguished_name = DistinguishedName::new();
    parameters.distinguished_name.push(DnType::OrganizationalUnitName, workload.as_str());
    parameters.distinguished_name.push(DnType::CommonName, name.as_str());
    parameters.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
    parameters.key_usages = vec![KeyUsagePurpose::KeyCertSign, KeyUsagePurpose::CrlSign];
    let now = OffsetDateTime::now_utc();
    (parameters.not_before, parameters.not_after) = (now - CLOCK_SKEW, now + LIFETIME);
    parameters
}

/// Returns the certificate and the key in a Secret from the manifests. Fails if CloudNativePG could
/// not use them.
pub fn given(name: &SecretName, secret: &Value) -> Result<SecretValues, Failure> {
    let read = |key: &str, label: &str| {
        let value =
            secret["data"][key].as_str().and_then(|text| BASE64.decode(text.as_bytes()).ok());
        value.map(Zeroizing::new).and_then(|value| first_block(&value, label)).ok_or_else(|| {
            Failure::new(t!(
                "database-ca-unusable",
                secret = name.to_string(),
                key = key,
                label = label
            ))
            .remedy(t!("database-ca-unusable-remedy"))
        })
    };
    let (certificate, key) = (read(CERTIFICATE, "CERTIFICATE")?, read(KEY, KEY_LABEL)?);

    if is_of_another_key(&certificate, &key) {
        let problem = t!("database-ca-other-key", secret = name.to_string());
        return Err(Failure::new(problem).remedy(t!("database-ca-other-key-remedy")));
    }

    let mut values = SecretValues::default();
    values.insert(CERTIFICATE.to_owned(), certificate);
    values.insert(KEY.to_owned(), key);
    Ok(values)
}

/// Returns a PEM file if its first block has this label, because CloudNativePG reads only that
/// block. Removes the parameters that `openssl ecparam -genkey` writes before a key.
fn first_block(file: &[u8], label: &str) -> Option<Zeroizing<Vec<u8>>> {
    const END: &[u8] = b"-----END EC PARAMETERS-----";

    let file = match pem::parse(file).ok()?.tag() {
        "EC PARAMETERS" => file
            [file.windows(END.len()).position(|bytes| bytes == END)? + END.len()..]
            .trim_ascii_start(),
        _ => file,
    };
    (pem::parse(file).ok()?.tag() == label).then(|| Zeroizing::new(file.to_vec()))
}

/// Returns true if the certificate contains another public key. Returns false if that cannot be
/// checked, as for a rare curve.
fn is_of_another_key(certificate: &[u8], key: &[u8]) -> bool {
    let (Ok(certificate), Ok(key)) =
        (CertificateDer::from_pem_slice(certificate), PrivateKeyDer::from_pem_slice(key))
    else {
        return false;
    };

    let pair = CertifiedKey::from_der(
        vec![certificate],
        key,
        &rustls::crypto::aws_lc_rs::default_provider(),
    );
    matches!(pair, Err(rustls::Error::InconsistentKeys(InconsistentKeys::KeyMismatch)))
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn name() -> SecretName {
        "db-sites-ca".parse().unwrap()
    }

    fn created() -> (Vec<u8>, Vec<u8>) {
        let values = create(&"fach".parse().unwrap(), &name()).unwrap();
        let value =
            |wanted: &str| values.iter().find(|(key, _)| *key == wanted).unwrap().1.to_vec();
        (value(CERTIFICATE), value(KEY))
    }

    /// Go's `ParseECPrivateKey` fails without the curve, which the key inside PKCS #8 leaves out.
    #[test]
    fn key_is_sec1_and_names_its_curve() {
        const P256: [u8; 10] = [0x06, 0x08, 0x2a, 0x86, 0x48, 0xce, 0x3d, 0x03, 0x01, 0x07];
        let key = pem::parse(created().1).unwrap();
        assert_eq!(key.tag(), KEY_LABEL);
        // Version 1, then the 32 bytes of the key.
        assert_eq!(key.contents()[2..7], [0x02, 0x01, 0x01, 0x04, 0x20]);
        assert!(key.contents().windows(P256.len()).any(|bytes| bytes == P256));
    }

    fn secret(certificate: &[u8], key: &[u8]) -> Value {
        json!({ "data": { "ca.crt": BASE64.encode(certificate), "ca.key": BASE64.encode(key) } })
    }

    #[test]
    fn key_of_another_certificate_is_refused() {
        let refused =
            given(&name(), &secret(&created().0, &created().1)).err().unwrap().to_string();
        assert!(refused.contains(KEY) && refused.contains(CERTIFICATE), "{refused}");
    }

    #[test]
    fn parameters_before_the_key_are_removed() {
        let (certificate, key) = created();
        let parameters =
            b"-----BEGIN EC PARAMETERS-----\nBggqhkjOPQMBBw==\n-----END EC PARAMETERS-----\n";

        let values =
            given(&name(), &secret(&certificate, &[&parameters[..], &key].concat())).unwrap();
        assert_eq!(values.iter().find(|(name, _)| *name == KEY).unwrap().1.to_vec(), key);
    }

    #[test]
    fn given_authority_needs_a_certificate_and_a_sec1_key() {
        let (certificate, key) = created();
        let secret = |key: &[u8]| secret(&certificate, key);
        assert_eq!(given(&name(), &secret(&key)).unwrap().keys().len(), 2);
        let pkcs8 = KeyPair::generate().unwrap().serialize_pem();
        let refused = given(&name(), &secret(pkcs8.as_bytes())).err().unwrap().to_string();
        assert!(refused.contains("ca.key") && refused.contains(KEY_LABEL), "{refused}");
        assert!(
            given(&name(), &json!({ "data": {} })).err().unwrap().to_string().contains("ca.crt")
        );
    }
}
