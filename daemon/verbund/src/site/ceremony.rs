//! `verbund keys ceremony`: writes the script and the minutes of a key ceremony as Markdown, to
//! print. Does not use any key.

use std::path::PathBuf;

use clap::{Args, ValueEnum};
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::say;
use verbund_config::files;
use verbund_keys::Publication;
use verbund_model::SiteName;
use verbund_operations::documents::values;
use verbund_site::local_site::{anchor_pin, keys_directory};
use verbund_texts::{Lang, groups, t};

use crate::app::App;
use crate::output::print;

/// Number of lines for witnesses without a name.
const WITNESSES: usize = 2;

/// `keys ceremony`
#[derive(Args, Clone)]
pub struct KeysCeremony {
    #[arg(value_enum, value_name = "KIND")]
    pub kind: CeremonyKind,
    #[arg(long, value_name = "NAME")]
    pub site: SiteName,
    #[arg(long, value_name = "NAME")]
    pub federation: SiteName,
    #[arg(
        long,
        value_name = "DIR",
        env = "VERBUND_DATA_DIR",
        hide_env = true,
        default_value = "/var/lib/verbund"
    )]
    pub data_dir: PathBuf,
    #[arg(long, value_name = "URL", value_parser = values::pki_url)]
    pub pki_url: Option<Publication>,
    #[arg(long = "witness", value_name = "NAME")]
    pub witnesses: Vec<String>,
    #[arg(long, value_name = "FILE")]
    pub out: Option<PathBuf>,
}

/// What is done before witnesses.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum CeremonyKind {
    /// Making a root that is kept offline.
    Root,
    /// Having it sign another issuing CA.
    Ca,
    /// Having another root take its place.
    NextRoot,
}

pub fn run(_app: &App, ceremony: &KeysCeremony) -> Result<Exit, Failure> {
    let text = script(ceremony, verbund_texts::lang())?;
    let Some(out) = &ceremony.out else {
        print(&text)?;
        return Ok(Exit::Ok);
    };
    files::create(out, text.as_bytes()).map_err(|error| {
        let (path, reason) = (out.display().to_string(), verbund_errors::chain(&error));
        Failure::new(t!("file-unwritable", path = path, reason = reason))
    })?;
    say(&t!("ceremony-written", path = out.display().to_string()));
    Ok(Exit::Ok)
}

fn script(ceremony: &KeysCeremony, language: Lang) -> Result<String, Failure> {
    let template = match (ceremony.kind, language) {
        (CeremonyKind::Root, Lang::De) => include_str!("../../ceremony/root.de.md"),
        (CeremonyKind::Root, Lang::En) => include_str!("../../ceremony/root.en.md"),
        (CeremonyKind::Ca, Lang::De) => include_str!("../../ceremony/ca.de.md"),
        (CeremonyKind::Ca, Lang::En) => include_str!("../../ceremony/ca.en.md"),
        (CeremonyKind::NextRoot, Lang::De) => include_str!("../../ceremony/next-root.de.md"),
        (CeremonyKind::NextRoot, Lang::En) => include_str!("../../ceremony/next-root.en.md"),
    };

    // The pin of an existing root is printed, for comparison. That of a new root is filled in by
    // hand.
    let known = match ceremony.kind {
        CeremonyKind::Root => None,
        CeremonyKind::Ca | CeremonyKind::NextRoot => {
            anchor_pin(&keys_directory(&ceremony.data_dir))?
        }
    };
    let pin = known.map_or_else(|| "_".repeat(64), |pin| groups(&pin.to_string()));
    let options =
        ceremony.pki_url.as_ref().map(|url| format!(" --pki-url {url}")).unwrap_or_default();
    let directory = ceremony.data_dir.display().to_string();
    let names = witnesses(ceremony);

    let values = [
        ("domain", format!("{}.{}", ceremony.site, ceremony.federation)),
        ("site", ceremony.site.to_string()),
        ("federation", ceremony.federation.to_string()),
        ("version", env!("CARGO_PKG_VERSION").to_owned()),
        ("directory", directory),
        ("options", options),
        ("pin", pin),
        (
            "witnesses",
            rows(&names, |name| format!("| {} | {name} | [ ] | |", t!("ceremony-witness"))),
        ),
        ("signatures", rows(&names, |name| format!("| {name} | {} | | |", t!("ceremony-witness")))),
    ];

    let filled = values.iter().fold(template.to_owned(), |text, (name, value)| {
        text.replace(&format!("{{{{{name}}}}}"), value)
    });
    Ok(filled)
}

/// Returns the witnesses' names, or empty ones to fill in by hand.
fn witnesses(ceremony: &KeysCeremony) -> Vec<String> {
    if ceremony.witnesses.is_empty() {
        return vec![String::new(); WITNESSES];
    }
    // Names must not break the Markdown table.
    let plain =
        |name: &String| name.chars().filter(|c| !c.is_control() && *c != '|').take(80).collect();
    ceremony.witnesses.iter().map(plain).collect()
}

fn rows(names: &[String], row: impl Fn(&String) -> String) -> String {
    names.iter().map(row).collect::<Vec<_>>().join("\n")
}

#[cfg(test)]
mod tests {

    use super::*;

    fn ceremony(kind: CeremonyKind, witnesses: &[&str]) -> KeysCeremony {
        KeysCeremony {
            kind,
            site: "nord".parse().unwrap(),
            federation: "dvc".parse().unwrap(),
            data_dir: "/nowhere/nord".into(),
            pki_url: Some("http://pki.nord.example:7104".parse().unwrap()),
            witnesses: witnesses.iter().map(|name| (*name).to_owned()).collect(),
            out: None,
        }
    }

    #[test]
    fn scripts_have_no_open_placeholders() {
        for language in [Lang::De, Lang::En] {
            for kind in CeremonyKind::value_variants().iter().copied() {
                let text = script(&ceremony(kind, &["Erika Muster", "a|b\nc"]), language).unwrap();
                assert!(!text.contains("{{") && !text.contains("}}"), "{text}");
                assert!(text.contains("nord.dvc") && text.contains("/nowhere/nord"), "{text}");
                assert!(text.contains("Erika Muster") && text.contains("| abc |"), "{text}");
                assert!(
                    text.contains("openssl")
                        && text.lines().all(|line| line.chars().count() <= 140),
                    "{text}"
                );
            }
        }
    }

    #[test]
    fn commands_in_scripts_are_valid() {
        let mut seen = 0;
        for language in [Lang::De, Lang::En] {
            for kind in CeremonyKind::value_variants().iter().copied() {
                let text = script(&ceremony(kind, &[]), language).unwrap();
                for line in text.lines().map(str::trim).filter(|line| line.starts_with("verbund "))
                {
                    let parsed =
                        crate::cli::command().try_get_matches_from(line.split_whitespace());
                    assert!(parsed.is_ok(), "{line}: {:?}", parsed.err());
                    seen += 1;
                }
            }
        }
        assert!(seen > 15, "{seen}");
    }
}
