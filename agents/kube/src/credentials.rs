//! Checks that a database uses the CA and the passwords that its Secrets have now. CloudNativePG
//! does not report that.

use std::collections::{BTreeMap, BTreeSet};
use std::num::NonZeroU32;

use aws_lc_rs::{hmac, pbkdf2};
use data_encoding::{BASE64, HEXLOWER};
use md5::{Digest as _, Md5};
use serde::{Deserialize, Serialize};
use serde_json::Value;
use verbund_model::WorkloadName;
use verbund_model::resource::Postgres;

use crate::api::{As, Server};
use crate::error::KubeError;
use crate::primary::Primary;

/// Limits the work for one hash, which the database's owner controls. PostgreSQL's default is 4,096.
const MAX_ITERATIONS: u32 = 1_000_000;
const FINGERPRINT_ITERATIONS: NonZeroU32 = NonZeroU32::new(4_096).unwrap();

/// What the agent remembers of a Secret that an excluded member knows.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct Exposed {
    /// Empty for a CA, and for a Secret that does not exist.
    role: String,
    /// The owner may confirm a replacement by mistake, so the agent compares the values, too.
    /// `None` if they may have been new when the agent first read them.
    fingerprint: Option<String>,
}

/// Secrets of a database, by name.
pub struct Credentials<'a> {
    server: &'a Server,
    workload: &'a WorkloadName,
    secrets: BTreeMap<&'a str, Value>,
}

impl<'a> Credentials<'a> {
    /// Leaves out those that do not exist.
    pub async fn read(
        server: &'a Server,
        workload: &'a WorkloadName,
        names: &'a BTreeSet<String>,
    ) -> Result<Self, KubeError> {
        let (path, mut secrets) =
            (format!("/api/v1/namespaces/{workload}/secrets"), BTreeMap::new());
        for name in names {
            let found = server.get(As::Workload(workload), &path, name).await?;
            secrets.extend(found.map(|secret| (name.as_str(), secret)));
        }
        Ok(Self { server, workload, secrets })
    }

    pub fn exposed(&self, name: &str, may_be_new: bool) -> Exposed {
        let fingerprint = |secret| (!may_be_new).then(|| self.fingerprint(secret));
        let of = |secret| Exposed { role: role(secret), fingerprint: fingerprint(secret) };
        self.secrets.get(name).map(of).unwrap_or_default()
    }

    /// Returns a slow hash of the password or the CA's key.
    fn fingerprint(&self, secret: &Value) -> String {
        let values = [value(secret, "password"), value(secret, "ca.key")].concat();
        let salt = format!("{}/{}", self.workload, role(secret));
        server_key(values.trim_ascii(), salt.as_bytes(), FINGERPRINT_ITERATIONS)
    }

    /// Returns why the port must stay closed, or `None` if the database accepts nothing that was
    /// exposed.
    pub async fn missing(
        &self,
        data: &Postgres,
        exposed: &[&Exposed],
    ) -> Result<Option<String>, KubeError> {
        let is_known = |secret: &Value| {
            let fingerprint = Some(self.fingerprint(secret));
            exposed.iter().any(|one| one.fingerprint == fingerprint)
        };
        if let Some((name, _)) = self.secrets.iter().find(|(_, secret)| is_known(secret)) {
            return Ok(Some(format!(
                "an excluded member still knows the value of the Secret {name}"
            )));
        }

        let Some(primary) = Primary::find(self.server, self.workload, data).await? else {
            return Ok(Some("its primary does not run".to_owned()));
        };

        let authority = data.authority().and_then(|name| self.secrets.get(name.as_str()));
        if !has_authority(&primary, authority.unwrap_or(&Value::Null)).await? {
            return Ok(Some("it has not loaded the new CA".to_owned()));
        }
        for name in exposed.iter().map(|one| &one.role).filter(|name| !name.is_empty()) {
            if !self.has_password(&primary, name).await? {
                return Ok(Some(format!("the role {name} still has its old password")));
            }
        }
        Ok(None)
    }

    /// Compares in the agent, because PostgreSQL may write a query with a password to its log.
    async fn has_password(&self, primary: &Primary<'_>, name: &str) -> Result<bool, KubeError> {
        let query = format!(
            "SELECT rolpassword FROM pg_authid WHERE rolcanlogin AND convert_to(rolname, 'UTF8') = decode('{}', 'hex')",
            HEXLOWER.encode(name.as_bytes())
        );
        let hash = primary.query(&query).await?.trim().to_owned();
        let secrets = self.secrets.values().filter(|secret| role(secret) == name);
        let passwords = Vec::from_iter(secrets.map(|secret| value(secret, "password")));

        // CloudNativePG trims the passwords of managed roles, but not that of the owner.
        let name = name.to_owned();
        let fits = move || {
            let mut forms = passwords.iter().flat_map(|one| [one, one.trim_ascii()]);
            hash.is_empty() || forms.any(|one| is_hash_of(&hash, name.as_bytes(), one))
        };
        Ok(tokio::task::spawn_blocking(fits).await.unwrap_or(false))
    }
}

fn value(secret: &Value, key: &str) -> Vec<u8> {
    let encoded = secret["data"][key].as_str().unwrap_or_default();
    BASE64.decode(encoded.as_bytes()).unwrap_or_default()
}

fn role(secret: &Value) -> String {
    String::from_utf8_lossy(&value(secret, "username")).trim().to_owned()
}

async fn has_authority(primary: &Primary<'_>, secret: &Value) -> Result<bool, KubeError> {
    let certificate = HEXLOWER.encode(&value(secret, "ca.crt"));
    let query = format!(
        "SELECT pg_read_binary_file(file) = decode('{certificate}', 'hex') \
         AND pg_conf_load_time() >= (pg_stat_file(file)).modification \
         FROM current_setting('ssl_ca_file') AS file"
    );
    Ok(primary.query(&query).await?.trim() == "t")
}

/// Returns true if PostgreSQL has made `hash` from the password. A Secret may have the hash itself.
fn is_hash_of(hash: &str, role: &[u8], password: &[u8]) -> bool {
    hash.as_bytes() == password
        || hash == format!("md5{}", HEXLOWER.encode(&Md5::digest([password, role].concat())))
        || is_scram_of(hash, password).unwrap_or(false)
}

/// Returns `None` if the hash has another format.
fn is_scram_of(hash: &str, password: &[u8]) -> Option<bool> {
    let parts = Vec::from_iter(hash.split(['$', ':']));
    let ["SCRAM-SHA-256", iterations, salt, _, key] = parts[..] else { return None };
    let iterations = iterations.parse().ok().filter(|n: &NonZeroU32| n.get() <= MAX_ITERATIONS)?;
    let salt = BASE64.decode(salt.as_bytes()).ok()?;

    // PostgreSQL takes a password as it is if SASLprep rejects it.
    let prepared = str::from_utf8(password).ok().and_then(|text| stringprep::saslprep(text).ok());
    let password = prepared.as_deref().map_or(password, str::as_bytes);
    Some(server_key(password, &salt, iterations) == key)
}

/// Returns the server key of RFC 5802, in Base64.
fn server_key(password: &[u8], salt: &[u8], iterations: NonZeroU32) -> String {
    let mut salted = [0; 32];
    pbkdf2::derive(pbkdf2::PBKDF2_HMAC_SHA256, iterations, salt, password, &mut salted);
    BASE64.encode(hmac::sign(&hmac::Key::new(hmac::HMAC_SHA256, &salted), b"Server Key").as_ref())
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    /// Passwords of the role `app`, with what PostgreSQL has stored for them.
    const STORED: [(&str, &str); 4] = [
        (
            "neu",
            "SCRAM-SHA-256$4096:5FrFJ2BnsEOYPA949n/DqQ==$VzaxkYEcri+A3aS+J8w7lwfJtcS/a6VDgjpvFenO8GQ=:PglrvjpzoDmJv5Ic+lmJrC72okv8pJCbIzEPSmnk05Y=",
        ),
        (
            "Stra\u{df}e\u{a0}\u{2168}",
            "SCRAM-SHA-256$4096:dl2Ka5Evacg2DDd2tRXMxQ==$LEc7paWare2oFZTUdwCeoslvMHJrw/kMuYhAv0EoNGE=:lN6wjbM6e23aUk6Dbssf9zk4ybpCSnQQ14qnCsIp/kw=",
        ),
        (
            "\u{e4}\u{7}",
            "SCRAM-SHA-256$4096:AVc3xN8JMbNgODioiZXlgA==$f5tKnCcEG064cx/cubIbGuyNFWlAdFKGhXgqXJASURo=:66NSCQfSOM+qXnWvcc63NO9r47JCpKMBD4WDoPBkkJQ=",
        ),
        ("neu", "md55dd62e61e53dea2516995194c7ea969b"),
    ];

    #[test]
    fn hash_fits_only_its_password() {
        for (password, hash) in STORED {
            assert!(is_hash_of(hash, b"app", password.as_bytes()), "{password}");
            assert!(is_hash_of(hash, b"app", hash.as_bytes()), "{password}");
            assert!(!is_hash_of(hash, b"app", b"earlier"), "{password}");
        }
    }

    #[test]
    fn endless_iterations_are_not_computed() {
        assert_eq!(is_scram_of(&STORED[0].1.replace("4096", "4000000000"), b"neu"), None);
    }

    proptest! {
        #[test]
        fn damaged_hash_fits_no_password(hash in "SCRAM-SHA-256[$][0-9]{0,2}([$:].{0,4}){0,4}") {
            prop_assert!(!is_hash_of(&hash, b"app", b"neu"));
        }
    }
}
