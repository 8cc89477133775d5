//! If a remaining site answers, it computes the impact of an exclusion, even if the coordinator's
//! context names the excluded site.

use crate::cli::UserCli;
use crate::cli::sites::{Site, found, join};

#[test]
fn exclusion_impact_comes_from_a_remaining_site() {
    let cli = UserCli::new();
    let (nord, sued) = (Site::new(&cli, "nord"), Site::new(&cli, "sued"));
    let running = found(&cli, &nord);
    let _other = join(&cli, &sued, "DE-BY");

    let (at, data, key) =
        (format!("127.0.0.1:{}", sued.admin), cli.text("sued/data"), cli.text("c1"));
    let key = format!("file:{key}");
    cli.run(&["context", "add", "there", "--address", &at, "--data-dir", &data, "--key", &key])
        .expect(0);
    // The context learns the other sites from the first answer.
    cli.until(&["--context", "there", "context", "show", "there"], |said| {
        cli.run(&["--context", "there", "get", "sites"]);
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
    let said = cli.run(&exclude);
    assert!(said.talk.contains("copied keys") && !said.talk.contains(itself), "{}", said.all());

    drop(running);
    let said = cli.run(&exclude);
    assert!(
        said.talk.contains(itself),
        "the command must warn that only the excluded site answered: {}",
        said.all()
    );
}
