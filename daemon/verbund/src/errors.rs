//! Translates errors of the daemon into the language of the process, with advice.

use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_errors::{chain, io, site_keys, source};
use verbund_node::Ended;
use verbund_serve::ServeError;
use verbund_texts::t;

/// Returns the failure with which `verbund serve` ends.
pub fn of_daemon(error: &ServeError) -> Failure {
    let failure = Failure::new(translated(error).unwrap_or_else(|| chain(error)));
    if error.refuses_secret() { failure.exit_with(Exit::SecretRefused) } else { failure }
}

/// Returns `None` if the error needs no other text than its own and that of its causes.
fn translated(error: &ServeError) -> Option<String> {
    Some(match error {
        ServeError::Keys(error) => return site_keys(error),
        ServeError::OtherSite { configured, found, data_dir } => {
            let (configured, found) = (configured.to_string(), found.to_string());
            t!(
                "words-serve-other-site",
                configured = configured,
                found = found,
                dir = data_dir.display().to_string()
            )
        }
        ServeError::Passphrase(error) => t!("words-serve-passphrase", reason = source(error)),
        ServeError::StoreLost { dir, node, site } => {
            let (dir, node, site) = (dir.display().to_string(), node.to_string(), site.to_string());
            t!("words-store-lost", dir = dir, node = node, site = site)
        }
        ServeError::Bind { setting, address, source } => {
            t!(
                "words-serve-bind",
                setting = *setting,
                address = address.to_string(),
                reason = io(source)
            )
        }
        ServeError::DiskFull { dir } => t!("words-serve-full", path = dir.display().to_string()),
        ServeError::Halted { ended: Some(why), .. } => {
            t!("words-serve-halted", reason = ended(why))
        }
        ServeError::Halted { why, ended: None } => t!("words-serve-halted", reason = why.as_str()),
        _ => return None,
    })
}

/// Returns the reason why a node has stopped permanently under its id.
fn ended(why: &Ended) -> String {
    match why {
        Ended::Survives { founder } => t!("words-ended-survives", founder = founder.to_string()),
        Ended::Superseded { generation, directive, site } => {
            let (next, directive, site) =
                (generation.saturating_add(1), directive.short(), site.to_string());
            t!(
                "words-ended-superseded",
                generation = *generation,
                next = next,
                directive = directive,
                site = site
            )
        }
        Ended::FoundedTwice { generation, one, other } => {
            t!(
                "words-ended-twice",
                generation = *generation,
                one = one.short(),
                other = other.short()
            )
        }
        Ended::RolledBack { node, last, signed, witness } => {
            let (node, witness) = (node.to_string(), witness.to_string());
            t!(
                "words-ended-rolled-back",
                node = node,
                last = *last,
                signed = *signed,
                witness = witness
            )
        }
    }
}
