//! Writes one certificate and revocation list of every kind that Verbund issues, in PEM, for
//! linters: `cargo run --example certificates -- DIRECTORY`. They cannot all be taken from a
//! running federation, because agents keep theirs in memory.

use std::error::Error;
use std::net::IpAddr;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use time::OffsetDateTime;
use verbund_identity::{Subject, TrustDomain};
use verbund_keys::{
    IssuingCa, Publication, Reason, Revoked, Signer as _, SoftwareKey, issue_ca_for, link_root,
    make_root,
};
use verbund_model::{Algorithm, NodeId};

const DAY: Duration = Duration::from_secs(86_400);

fn main() -> Result<(), Box<dyn Error>> {
    let directory = PathBuf::from(std::env::args().nth(1).ok_or("say into which directory")?);
    let write =
        |name: &str, pem: String| std::fs::write(directory.join(name).with_extension("pem"), pem);
    let now = OffsetDateTime::now_utc();
    let site: TrustDomain = "nord.dvc".parse()?;
    let publication: Publication = "http://pki.nord.example:7104".parse()?;
    let key = || SoftwareKey::generate(Algorithm::P384);

    let (root_key, ca_key, next_key) = (key()?, Arc::new(key()?), key()?);
    let root = make_root(&root_key, &site, 5 * 365 * DAY, now)?;
    write("root", root.pem())?;
    write("root-link", link_root(&root_key, &root, next_key.public_key(), &site, now)?.pem())?;
    let ca = issue_ca_for(
        &root_key,
        &root,
        ca_key.public_key(),
        &site,
        Some(&publication),
        365 * DAY,
        now,
    )?;
    write("ca", ca.pem())?;

    let ca = IssuingCa::new(site, ca, ca_key)?.published_at(Some(publication));
    let names = vec!["nord.example".to_owned()];
    let addresses: Vec<IpAddr> = vec!["192.0.2.1".parse()?, "2001:db8::1".parse()?];
    let mut revoked = Vec::new();
    for (name, subject, names, addresses, reason) in [
        ("node", Subject::Node(NodeId::mint(0, 1)), names, addresses, Reason::Unspecified),
        ("agent", Subject::Agent("nord-1".parse()?), vec![], vec![], Reason::CessationOfOperation),
        ("user", Subject::User("0123456789abcdef".parse()?), vec![], vec![], Reason::KeyCompromise),
    ] {
        let issued = ca.issue_identity(subject, names, addresses, DAY, now)?;
        let leaf = issued.chain.first().ok_or("an empty chain")?;
        write(name, leaf.pem())?;
        revoked.push(Revoked { serial: leaf.info()?.serial, since: now, reason });
    }
    write("list-empty", ca.issue_crl(1, &[], 3 * DAY, now)?.pem())?;
    write("list", ca.issue_crl(2, &revoked, 3 * DAY, now)?.pem())?;
    Ok(())
}
