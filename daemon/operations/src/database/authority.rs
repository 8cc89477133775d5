//! The CA of a workload's database. Both sites issue their certificates from it, so that they trust each other.

use aws_lc_rs::encoding::{AsDer, EcPrivateKeyRfc5915Der};
use aws_lc_rs::signature::{ECDSA_P256_SHA256_ASN1_SIGNING, EcdsaKeyPair};
use data_encoding::BASE64;
use pem::{EncodeConfig, LineEnding, Pem};
use rcgen::{BasicConstraints, CertificateParams, DistinguishedName, DnType, IsCa, KeyPair, KeyUsagePurpose};
use serde_json::Value;
use time::{Duration, OffsetDateTime};
use verbund_keys::SecretValues;
use verbund_model::{SecretName, WorkloadName};
use zeroize::Zeroizing;

use crate::failure::Failure;
use crate::t;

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

/// Returns the certificate and the key in a Secret from the manifests. Fails if CloudNativePG could not use them.
pub fn given(name: &SecretName, secret: &Value) -> Result<SecretValues, Failure> {
    let mut values = SecretValues::default();
    for (key, label) in [(CERTIFICATE, "CERTIFICATE"), (KEY, KEY_LABEL)] {
        let value = secret["data"][key].as_str().and_then(|text| BASE64.decode(text.as_bytes()).ok());
        let is_usable = |value: &Zeroizing<Vec<u8>>| pem::parse(value.as_slice()).is_ok_and(|pem| pem.tag() == label);
        let value = value.map(Zeroizing::new).filter(is_usable).ok_or_else(|| {
            Failure::new(t!("database-ca-unusable", secret = name.to_string(), key = key, label = label))
                .remedy(t!("database-ca-unusable-remedy"))
        })?;
        values.insert(key.to_owned(), value);
    }
    Ok(values)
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
        let value = |wanted: &str| values.iter().find(|(key, _)| *key == wanted).unwrap().1.to_vec();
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

    #[test]
    fn given_authority_needs_a_certificate_and_a_sec1_key() {
        let (certificate, key) = created();
        let secret =
            |key: &[u8]| json!({ "data": { "ca.crt": BASE64.encode(&certificate), "ca.key": BASE64.encode(key) } });
        assert_eq!(given(&name(), &secret(&key)).unwrap().keys().len(), 2);
        let pkcs8 = KeyPair::generate().unwrap().serialize_pem();
        let refused = given(&name(), &secret(pkcs8.as_bytes())).err().unwrap().to_string();
        assert!(refused.contains("ca.key") && refused.contains(KEY_LABEL), "{refused}");
        assert!(given(&name(), &json!({ "data": {} })).err().unwrap().to_string().contains("ca.crt"));
    }
}
