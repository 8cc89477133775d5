//! Members without a site in a federation with `need-to-know`: what they see, what they can use up,
//! and what remains of a deleted user.

mod erasure;
mod reads;
mod room;
mod tickets;

use anyhow::{Result, ensure};
use serde_json::{Value, json};
use verbund_kit::cli::PASSPHRASE;
use verbund_kit::federation::COORDINATOR;
use verbund_kit::market::Market;
use verbund_kit::{Author, Federation, Said, Workload};

/// Runs a command, which must end with this exit code and print these words. Returns both outputs.
fn expect(
    federation: &Federation,
    context: &str,
    line: &str,
    code: i32,
    words: &str,
) -> Result<String> {
    let Said { code: found, out, err } = Market(federation).say(context, line)?;
    let text = out + &err;

    ensure!(found == code && text.contains(words), "{context}: {line}: exit code {found}\n{text}");
    Ok(text)
}

/// Creates an organisation without a site, whose administrator takes every role that it can have.
/// The administrator's context has the organisation's name, and uses this site.
fn add_member(
    federation: &Federation,
    name: &str,
    administrator: &str,
    site: usize,
) -> Result<Author> {
    let (market, key) = (Market(federation), federation.cli.new_key("user", name)?);
    let roles = "--role softwarebetreiber --role cloud-service-kunde";
    let first = format!("--administrator {administrator} --administrator-key {key}");
    market.run(COORDINATOR, &format!("create org {name} --display-name {name} {roles} {first}"))?;

    federation.add_context(name, site, name)?;
    for role in ["softwarebetreiber", "cloud-service-kunde", "auditor"] {
        market.run(name, &format!("create role {administrator} {role} --org {name}"))?;
    }
    Author::from_file(&federation.cli.path(name), PASSPHRASE, federation.id)
}

fn document(workload: &Workload) -> Value {
    let (metadata, spec) = (json!({ "name": workload.name }), &workload.spec);
    json!({ "apiVersion": "verbund.de/v1", "kind": "Workload", "metadata": metadata, "spec": spec })
}

/// Writes a document, and returns the option that names its file.
fn file(federation: &Federation, document: &Value) -> Result<String> {
    let name = format!("{:x}.json", rand::random::<u32>());
    Ok(format!("-f {}", Market(federation).file(&name, &document.to_string())?))
}

/// Sets the policy `federation`. Returns what the coordinator was told.
fn set_settings(federation: &Federation, settings: &Value) -> Result<String> {
    let line = format!("federation set-policy federation {}", file(federation, settings)?);
    expect(federation, COORDINATOR, &line, 0, "")
}
