//! Checks what a new node needs from an earlier one of its site. The errors help those who have
//! lost a disk.

use std::path::Path;

use verbund_client::failure::Failure;
use verbund_join::enrolment::Enrolment;
use verbund_keys::{SiteKeysError, UnlockError};
use verbund_model::SiteName;
use verbund_texts::t;

/// The file that identifies a directory with a site's keys.
const NEEDED: &str = "keys/site.json";

/// Fails if `ca_dir` has no site's keys, or if `data_dir` already belongs to a node. The error
/// explains what to do if the keys are lost.
pub fn check(site: &SiteName, ca_dir: &Path, data_dir: &Path) -> Result<(), Failure> {
    if !ca_dir.join(NEEDED).exists() {
        let (directory, site) = (ca_dir.display().to_string(), site.to_string());
        return Err(Failure::new(t!("node-origin-lacks", directory = directory, missing = NEEDED))
            .remedy(t!("node-origin-remedy", site = site)));
    }
    if Enrolment::exists(data_dir) {
        return Err(Failure::new(t!(
            "node-directory-taken",
            directory = data_dir.display().to_string()
        ))
        .remedy(t!("node-directory-taken-remedy")));
    }
    Ok(())
}

/// Returns the failure for site's keys that cannot be opened. It does not suggest
/// `--passphrase-source`, which opens the caller's own key here.
pub fn unopened(error: SiteKeysError) -> Failure {
    match &error {
        SiteKeysError::Unlock(UnlockError::WrongPassphrase { path, .. }) => {
            Failure::new(t!("node-passphrase", path = path.display().to_string()))
                .remedy(t!("node-passphrase-remedy"))
        }
        _ => error.into(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn error_names_missing_site_keys() {
        let directory = tempfile::tempdir().unwrap();
        let (old, new, site) =
            (directory.path().join("old"), directory.path().join("new"), "nord".parse().unwrap());
        std::fs::create_dir_all(old.join("keys")).unwrap();
        let said = check(&site, &old, &new).unwrap_err().to_string();
        assert!(said.contains(NEEDED), "{said}");
        // A site that has lost its keys has to join again as another site.
        assert!(
            said.contains("verbund leave site nord") && !said.contains("verbund keys init"),
            "{said}"
        );
        std::fs::write(old.join(NEEDED), "{}").unwrap();
        check(&site, &old, &new).unwrap();
        // The new node cannot use the directory of the old one.
        std::fs::write(old.join("enrolment.json"), "{}").unwrap();
        let said = check(&site, &old, &old).unwrap_err().to_string();
        assert!(said.contains("--data-dir"), "{said}");
    }
}
