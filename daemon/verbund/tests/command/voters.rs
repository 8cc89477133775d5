//! `status` warns as long as three sites would not survive the loss of their founder.

use serde_json::Value;
use verbund_kit::{Said, UserCli};

use crate::sites::{admit, create_organisation, found, join, site_with_pki};

#[test]
#[ignore = "system: make test-system"]
fn founder_may_be_lost_once_no_voter_is_missing() {
    let cli = &UserCli::temporary().unwrap();
    let [nord, sued, west] = &["nord", "sued", "west"].map(|name| site_with_pki(cli, name));
    let (at_nord, _at_sued) = (found(cli, nord), join(cli, sued, "DE-BY"));
    create_organisation(cli, "lgln", "LGLN", "lena");
    admit(cli, west, "lgln", "DE-NI", &["--data-dir", &cli.text("west/data")], &["one"]);

    // The third site counts as lost before its first start, so the plan has only one voter.
    let is_lost = |said: &Said| {
        let status: Value = serde_json::from_str(&said.out).unwrap_or_default();
        let mut sites = status["sites"].as_array().into_iter().flatten();
        sites.any(|site| site["site"] == "west" && site["lost"].is_object())
    };
    cli.until(&["--context", "sued", "status", "-o", "json"], is_lost);
    let status = ["--lang", "en", "--context", "sued", "status"];
    let said = cli.call(&status).expect(4);
    assert!(said.out.contains("Only one node votes, although 3 could"), "{}", said.out);
    assert!(!said.out.contains("verbund invite"), "{}", said.out);

    let _at_west = west.serve(cli).unwrap();
    cli.until(&status, |said| matches!(said.code, 0 | 4) && !said.out.contains("voters-missing"));
    drop(at_nord);

    let key = cli.new_key("user", "bert").unwrap();
    let create =
        ["--context", "sued", "create", "user", "bert", "--key", &key, "--org", "amt-sued"];
    cli.until(&create, |said| said.code == 0 || said.err.contains("exists"));
}
