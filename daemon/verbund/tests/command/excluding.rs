//! If a remaining site answers, it computes the impact of an exclusion, even if the coordinator's
//! context names the excluded site.

use verbund_kit::UserCli;

use crate::sites::{found, join, site_with_pki};

#[test]
#[ignore = "system: make test-system"]
fn exclusion_impact_comes_from_a_remaining_site() {
    let cli = UserCli::temporary().unwrap();
    let (nord, sued) = (site_with_pki(&cli, "nord"), site_with_pki(&cli, "sued"));
    let running = found(&cli, &nord);
    let _other = join(&cli, &sued, "DE-BY");

    sued.add_context(&cli, "there", "c1").unwrap();
    // The context learns the other sites from the first answer.
    cli.until(&["--context", "there", "context", "show", "there"], |said| {
        cli.call(&["--context", "there", "get", "sites"]);
        said.out.contains("nord")
    });

    // Without an answer to the question, nothing is signed.
    let exclude = [
        "--lang",
        "en",
        "--context",
        "there",
        "site",
        "exclude",
        "sued",
        "--reason",
        "copied keys",
    ];
    let itself = "the site to be excluded";
    let said = cli.call(&exclude);
    assert!(said.err.contains("copied keys") && !said.err.contains(itself), "{}", said.all());

    drop(running);
    let said = cli.call(&exclude);
    assert!(
        said.err.contains(itself),
        "the command must warn that only the excluded site answered: {}",
        said.all()
    );
}
