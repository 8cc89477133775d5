//! Reads an invitation, and checks whether it can still be used.

use std::io::Read;
use std::path::Path;

use verbund_client::failure::Failure;
use verbund_config::{Config, files};
use verbund_identity::InvitationToken;
use verbund_join::client::JoinError;
use verbund_texts::t;

/// Maximum size of an invitation in bytes.
const MAX_TOKEN: u64 = 64 * 1024;
/// How an invitation begins. An argument with this prefix is not a file name.
const PASTED: &str = "verbund-invitation-";

/// Reads the invitation from standard input, from a file, or from the argument itself. Warns about
/// the last one, because others on the machine can see arguments.
pub fn read_token(
    argument: &str,
    stdin: impl Read,
    tell: &mut dyn FnMut(&str),
) -> Result<InvitationToken, Failure> {
    let unreadable = |error: std::io::Error| {
        Failure::new(t!("file-unreadable", path = argument, reason = verbund_errors::chain(&error)))
    };

    let text = if argument == "-" {
        let mut bytes = Vec::new();
        stdin.take(MAX_TOKEN).read_to_end(&mut bytes).map_err(unreadable)?;
        files::text(&bytes).map_err(unreadable)?
    } else if argument.starts_with(PASTED) {
        tell(&format!("{}: {}", t!("warning-prefix"), t!("join-argument")));
        argument.to_owned()
    } else {
        files::read_argument(Path::new(argument), MAX_TOKEN).map_err(unreadable)?
    };
    Ok(InvitationToken::from_text(&text)?)
}

/// Fails if the invitation has expired. Checked before anything is created for it.
pub(super) fn check_open(token: &InvitationToken) -> Result<(), Failure> {
    if token.expires <= verbund_client::now() {
        return Err(JoinError::Expired { site: token.site.clone(), expired: token.expires }.into());
    }
    Ok(())
}

/// Fails if the invitation is for another site than that of the configuration. Usually, the
/// inviting person has misspelled the name.
pub(super) fn check_invited(
    token: &InvitationToken,
    config: Option<&Config>,
) -> Result<(), Failure> {
    let Some(configured) =
        config.and_then(|config| config.site.as_ref()).filter(|site| **site != token.site)
    else {
        return Ok(());
    };
    let (invited, configured) = (token.site.to_string(), configured.to_string());
    let organisation = token.organisation.to_string();
    Err(Failure::new(t!("join-invited-other", invited = invited, configured = configured.as_str()))
        .remedy(t!(
            "join-invited-other-remedy",
            configured = configured.as_str(),
            organisation = organisation
        )))
}

#[cfg(test)]
mod tests {
    use verbund_model::{FederationId, Hash};

    use super::*;
    use crate::local_site::configuration;

    fn token() -> InvitationToken {
        InvitationToken {
            federation: FederationId(Hash([7; 32])),
            federation_name: "dvc".parse().unwrap(),
            generation: 0,
            site: "nord".parse().unwrap(),
            organisation: "dataport".parse().unwrap(),
            expires: 1,
            contacts: vec!["localhost:7100".parse().unwrap()],
            pin: Hash([8; 32]),
            secret: "s".to_owned(),
        }
    }

    #[test]
    fn reads_invitation_from_stdin_file_or_argument() {
        let mut warnings = 0;
        let mut read =
            |argument: &str, stdin: &[u8]| read_token(argument, stdin, &mut |_| warnings += 1);
        let text = token().to_text();
        assert_eq!(read("-", format!("{text}\n").as_bytes()).unwrap(), token());
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().join("invitation");
        std::fs::write(&path, &text).unwrap();
        assert_eq!(read(path.to_str().unwrap(), b"").unwrap(), token());
        assert_eq!(read(&text, b"").unwrap(), token());
        assert!(read("-", &text.as_bytes()[..text.len() - 3]).is_err());
        assert!(read("/nonexistent", b"").is_err());
        assert_eq!(warnings, 1, "others see arguments");
    }

    #[test]
    fn misspelled_site_suggests_a_new_invitation() {
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().join("verbund.yaml");
        let configured = |site: &str| {
            std::fs::write(&path, format!("site: {site}\n")).unwrap();
            configuration(Some(&path)).unwrap()
        };
        check_invited(&token(), configured("nord").as_ref()).unwrap();
        check_invited(&token(), None).unwrap();
        let said = check_invited(&token(), configured("norden").as_ref()).unwrap_err().to_string();
        assert!(said.contains("verbund invite norden --org dataport"), "{said}");
    }
}
