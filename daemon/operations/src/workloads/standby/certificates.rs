//! Checks that a standby has the TLS secrets that the workload's Ingresses name.

use std::collections::BTreeSet;

use data_encoding::BASE64;
use serde_json::Value;
use verbund_agent_core::ObjectKey;
use verbund_agent_core::role::Role;
use verbund_agent_core::secret::in_data;
use verbund_keys::Certificate;
use verbund_model::SiteName;
use verbund_model::resource::{Millis, SealedSecret};
use verbund_texts::{local, t};

use super::{Check, Details, State, Subject};
use crate::workloads::prepare::holds_only_secrets;
use crate::workloads::volumes;

const CERTIFICATE: &str = "tls.crt";
/// A certificate that ends within this time is a gap. Issuers such as Let's Encrypt renew earlier.
const EXPIRY_WARNING_MS: Millis = 14 * 86_400_000;
/// Annotations of an Ingress with which cert-manager issues its certificates.
const ISSUERS: [&str; 3] =
    ["cert-manager.io/issuer", "cert-manager.io/cluster-issuer", "kubernetes.io/tls-acme"];

/// Where the standby gets a TLS secret from.
#[derive(Clone, Copy)]
enum Source {
    /// A sealed secret that its site can open.
    Sealed,
    /// A sealed secret that its site cannot open.
    SealedForOthers,
    /// A Secret whose certificate has a known end.
    Plain(Millis),
    /// A secret without a certificate.
    Unusable,
    /// cert-manager, already at the standby.
    IssuedEarly,
    /// cert-manager, once the copy is active.
    IssuedLate,
    /// Perhaps sealed manifests.
    Hidden,
    Missing,
}

/// Returns a check for each TLS secret. `site` is the site of the standby.
pub(super) fn check(details: &Details, site: Option<&SiteName>, now: Millis) -> Vec<Check> {
    let objects: Vec<Value> =
        details.workload.spec.manifests.iter().map(|manifest| manifest.to_value()).collect();
    let mut names: BTreeSet<&str> = objects.iter().flat_map(tls_secrets).collect();
    // The log knows more about those that are copied.
    names.retain(|name| {
        details.workload.spec.copied().is_none_or(|data| !data.secrets.contains(*name))
    });
    names
        .into_iter()
        .map(|name| told(name.to_owned(), source(name, &objects, details, site), now))
        .collect()
}

/// Returns the check of a certificate in `data.secrets`. `status` warns about its end, because a
/// program should have renewed it.
pub(super) fn of_copy(secret: &str, end: Millis, now: Millis) -> Check {
    let check = told(secret.to_owned(), Source::Plain(end), now);
    let ends_soon = check.state == State::Gap;
    check.warning_if(ends_soon)
}

fn tls_secrets(object: &Value) -> impl Iterator<Item = &str> {
    let all = object["spec"]["tls"]
        .as_array()
        .filter(|_| object["kind"] == "Ingress")
        .into_iter()
        .flatten();
    all.filter_map(|tls| tls["secretName"].as_str())
}

fn source(name: &str, objects: &[Value], details: &Details, site: Option<&SiteName>) -> Source {
    let spec = &details.workload.spec;
    let sealed = |secret: &SealedSecret| match site {
        Some(site) if secret.sealed.recipients.contains_key(site) => Source::Sealed,
        _ => Source::SealedForOthers,
    };

    let own = details
        .secrets
        .iter()
        .find(|secret| secret.name.as_str() == name && spec.secrets.contains(&secret.name));
    if let Some(secret) = own {
        return if secret.sealed.keys.contains(CERTIFICATE) {
            sealed(secret)
        } else {
            Source::Unusable
        };
    }

    // `apply` seals a Secret from the manifests under its name, and a generated value under the
    // name and its key.
    let contains_it = |secret: &&SealedSecret| {
        let has = |key: &str| secret.sealed.keys.contains(key);
        spec.sealed_manifests.contains(&secret.name)
            && holds_only_secrets(&secret.name)
            && (has(name) || has(&format!("{name}.{CERTIFICATE}")))
    };
    if let Some(secret) = details.secrets.iter().find(contains_it) {
        return sealed(secret);
    }

    if let Some(secret) = objects
        .iter()
        .find(|object| object["kind"] == "Secret" && object["metadata"]["name"] == name)
    {
        return end_of(secret.clone()).map_or(Source::Unusable, Source::Plain);
    }

    let issuing: Vec<&Value> = objects.iter().filter(|object| issues(object, name)).collect();
    if issuing.iter().any(|object| Role::of(object).is_some_and(|role| role != Role::Active)) {
        return Source::IssuedEarly;
    }
    match volumes::unseen(&details.workload) {
        _ if !issuing.is_empty() => Source::IssuedLate,
        Some(_) => Source::Hidden,
        None => Source::Missing,
    }
}

/// Returns true if cert-manager creates the Secret for this object.
fn issues(object: &Value, secret: &str) -> bool {
    let is_annotated =
        ISSUERS.iter().any(|issuer| object["metadata"]["annotations"][issuer].is_string());
    (object["kind"] == "Certificate" && object["spec"]["secretName"] == secret)
        || (is_annotated && tls_secrets(object).any(|name| name == secret))
}

/// Returns the end of the first certificate in a Secret.
fn end_of(mut secret: Value) -> Option<Millis> {
    in_data(&ObjectKey::new("v1", "Secret", None, "").kind, &mut secret);
    let pem =
        String::from_utf8(BASE64.decode(secret["data"][CERTIFICATE].as_str()?.as_bytes()).ok()?)
            .ok()?;
    let end = Certificate::all_from_pem(&pem).ok()?.first()?.info().ok()?.not_after;
    Some(u64::try_from(end.unix_timestamp()).unwrap_or(0).saturating_mul(1_000))
}

fn told(secret: String, source: Source, now: Millis) -> Check {
    let soon = now.saturating_add(EXPIRY_WARNING_MS);
    let state = match source {
        Source::Plain(end) if end > soon => State::Ready,
        Source::Sealed | Source::IssuedEarly | Source::Hidden => State::Unchecked,
        Source::Plain(_)
        | Source::SealedForOthers
        | Source::Unusable
        | Source::IssuedLate
        | Source::Missing => State::Gap,
    };

    Check::new(Subject::Certificate, state, move || {
        let secret = secret.as_str();
        match source {
            Source::Plain(end) if end > soon => {
                t!("standby-tls-valid", secret = secret, end = local(end))
            }
            Source::Plain(end) if end > now => {
                t!("standby-tls-expiring", secret = secret, end = local(end))
            }
            Source::Plain(end) => t!("standby-tls-expired", secret = secret, end = local(end)),
            Source::Sealed => t!("standby-tls-sealed", secret = secret),
            Source::SealedForOthers => t!("standby-tls-not-sealed", secret = secret),
            Source::Unusable => t!("standby-tls-unusable", secret = secret),
            Source::IssuedEarly => t!("standby-tls-issued-early", secret = secret),
            Source::IssuedLate => t!("standby-tls-issued-late", secret = secret),
            Source::Hidden => t!("standby-tls-hidden", secret = secret),
            Source::Missing => t!("standby-tls-missing", secret = secret),
        }
    })
}
