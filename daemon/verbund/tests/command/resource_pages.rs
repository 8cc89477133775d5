//! The page's lists of resources.

use verbund_kit::UserCli;
use verbund_model::view::Kind;

use crate::sites::{found, new_site};
use crate::two_clusters::Page;

#[test]
#[ignore = "system: make test-system"]
fn page_lists_every_kind() {
    let cli = UserCli::temporary().unwrap();
    let _daemon = found(&cli, &new_site(&cli, "nord"));
    let page = Page::open(&cli);

    let list = page.send("GET /resources", "");
    for kind in Kind::ALL {
        let path = format!("/resources/{}", kind.plural());
        assert!(list.contains(&format!("{path}\"")), "{path} is missing");
        assert!(!list.contains(&format!("kind-{}", kind.plural())), "{path} has no name");
        assert!(page.send(&format!("GET {path}"), "").starts_with("HTTP/1.1 200"), "{path}");
    }

    let away = "--context anna node away 0.1 --for 10m --accept quorum-loss --yes";
    cli.run(&Vec::from_iter(away.split(' '))).unwrap();
    page.shows("/resources/absences", "0.1");
}
