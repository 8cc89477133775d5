//! The certificate checks of BSI TR-03116-TS that need more than the certificate: whether its
//! revocation list or its issuer's certificate can be fetched (TLS_CERT_04), whether it was revoked
//! (05), and whether it covers the names in use (09).

use std::net::IpAddr;

use time::OffsetDateTime;

use super::checks::CertificateIssue;
use super::{CertificateError, CertificateInfo, RevocationList};

fn issue(rule: &'static str, info: &CertificateInfo, message: String) -> CertificateIssue {
    CertificateIssue { rule, subject: info.subject.clone(), message }
}

/// Checks TLS_CERT_04. Every certificate except a root must contain a CRL distribution point or the
/// address of its CA's certificate. Each address must return a revocation list of the same issuer,
/// or the issuer's certificate. `fetch` returns the body in DER, or the reason why there is none.
pub fn check_pointers(
    der: &[u8],
    fetch: impl Fn(&str) -> Result<Vec<u8>, String>,
) -> Result<Vec<CertificateIssue>, CertificateError> {
    const RULE: &str = "TLS_CERT_04";
    let info = CertificateInfo::parse(der)?;
    if info.is_ca && info.self_issued {
        return Ok(Vec::new());
    }
    if info.list_urls.is_empty() && info.issuer_urls.is_empty() {
        let message =
            "it contains neither a CRL distribution point nor the address of its CA's certificate"
                .to_owned();
        return Ok(vec![issue(RULE, &info, message)]);
    }

    let list =
        |body: Vec<u8>| match RevocationList::from_der(body).map(|list| list.issuer().to_owned()) {
            Ok(issuer) if issuer == info.issuer => Ok(()),
            Ok(issuer) => Err(format!("the list belongs to {issuer}, not to {}", info.issuer)),
            Err(error) => Err(error.to_string()),
        };
    let issuer = |body: Vec<u8>| match CertificateInfo::parse(&body) {
        Ok(ca) if ca.subject == info.issuer && ca.is_ca => Ok(()),
        Ok(ca) => Err(format!("the certificate belongs to {}, not to {}", ca.subject, info.issuer)),
        Err(error) => Err(error.to_string()),
    };

    let tried = |url: &String, outcome: Result<(), String>| {
        outcome.err().map(|why| issue(RULE, &info, format!("unexpected content at {url}: {why}")))
    };
    let lists = info.list_urls.iter().filter_map(|url| tried(url, fetch(url).and_then(list)));
    let issuers = info.issuer_urls.iter().filter_map(|url| tried(url, fetch(url).and_then(issuer)));
    Ok(lists.chain(issuers).collect())
}

/// Checks TLS_CERT_05. The certificate must not be on any revocation list of its issuer, and one of
/// these lists must be valid now. The caller has to verify the signatures of the lists.
pub fn check_revocation(
    der: &[u8],
    lists: &[RevocationList],
    now: OffsetDateTime,
) -> Result<Vec<CertificateIssue>, CertificateError> {
    const RULE: &str = "TLS_CERT_05";
    let info = CertificateInfo::parse(der)?;
    if info.is_ca {
        return Ok(Vec::new());
    }
    let of_issuer: Vec<&RevocationList> =
        lists.iter().filter(|list| list.issuer() == info.issuer).collect();
    if let Some(revoked) =
        of_issuer.iter().flat_map(|list| list.revoked()).find(|entry| entry.serial == info.serial)
    {
        return Ok(vec![issue(RULE, &info, format!("it was revoked at {}", revoked.since))]);
    }
    if of_issuer.iter().any(|list| list.this_update() <= now && now <= list.next_update()) {
        return Ok(Vec::new());
    }
    Ok(vec![issue(RULE, &info, format!("there is no valid revocation list of {}", info.issuer))])
}

/// Checks TLS_CERT_09. The certificate must contain all `names`, which are host names, IP addresses
/// and SPIFFE ids. They must match exactly.
pub fn check_names(der: &[u8], names: &[&str]) -> Result<Vec<CertificateIssue>, CertificateError> {
    let info = CertificateInfo::parse(der)?;
    let covered = |name: &str| {
        info.uris.iter().chain(&info.dns_names).any(|own| own == name)
            || name.parse::<IpAddr>().is_ok_and(|ip| info.ip_addresses.contains(&ip))
    };
    let missing = names.iter().filter(|name| !covered(name));
    Ok(missing
        .map(|name| issue("TLS_CERT_09", &info, format!("it does not contain the name {name:?}")))
        .collect())
}
