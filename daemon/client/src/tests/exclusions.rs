//! Which exclusions a client accepts, and what it does then.

use ::http::Method;
use http_body_util::BodyExt as _;
use verbund_identity::Directive;
use verbund_keys::{Signer as _, SoftwareKey};
use verbund_model::resource::{CoordinatorSet, Der, SignedDirective};
use verbund_model::{Algorithm, SiteName};

use super::*;

struct Coordinator {
    author: Author,
    set: CoordinatorSet,
}

impl Coordinator {
    fn of_set(version: u64) -> Self {
        let key = SoftwareKey::generate(Algorithm::P384).unwrap();
        let set = CoordinatorSet { version, keys: vec![key.public_key().clone()], threshold: 1 };
        Self { author: Author::in_memory(key), set }
    }

    fn excludes(&self, site: &str) -> SignedDirective {
        let directive: Directive = serde_json::from_value(json!({
            "v": 1, "federation": site::FEDERATION, "generation": 0, "number": 1,
            "predecessor": site::FEDERATION, "coordinatorSetVersion": self.set.version, "issued": 1,
            "order": { "excludeSite": { "site": site, "nodes": [], "keys": [], "reason": "sold" } },
            "acceptQuorumLoss": false,
        }))
        .unwrap();
        let mut signed =
            SignedDirective { payload: Der(directive.to_payload()), signatures: vec![] };
        sign_directive(&self.author, &mut signed).unwrap();
        signed
    }

    fn is_reported_by(&self, site: &Site) {
        let (spec, status) = (
            json!({ "coordinators": self.set }),
            json!({ "id": site::FEDERATION, "generation": 0 }),
        );
        site.hold(Kind::Federation, site::resource(Kind::Federation, "dvc", spec, status));
    }
}

/// Returns a new client with the files of `home`, whose context has pinned the first of `sites`.
fn client(home: &Site, sites: &[&Site]) -> Client {
    let others = sites[1..].iter().map(|site| site.as_other()).collect();
    let context =
        Context { key: home.context().key, learned: learned(others, now()), ..sites[0].context() };
    home.client_of(context, LONG, PassphraseSource::File(home.passphrase()))
}

fn excluded(client: &Client) -> Vec<String> {
    client.exclusions().iter().map(|one| one.site.to_string()).collect()
}

async fn ask_each(client: &Client) {
    for (_, site) in client.routes.each() {
        client.log_in_and_ask(&Arc::new(site), true).await.unwrap();
    }
}

#[tokio::test]
async fn site_that_denies_its_exclusion_loses_its_streams_and_is_not_asked_again() {
    let (nord, sued) = (Site::start().await, Site::named("sued").await);
    let coordinator = Coordinator::of_set(2);
    let running = client(&nord, &[&nord, &sued]);
    running.routes.exclusions().note_coordinators(&coordinator.set);

    let reader = running.reader().await.unwrap();
    let stream = reader.send(Method::GET, "/v1/endless", &[], Default::default()).await.unwrap();
    assert!(running.check_source().is_ok());

    sued.hold_directive(coordinator.excludes("nord"));
    tokio::select! {
        ended = tokio::time::timeout(LONG, stream.into_body().collect()) => assert!(ended.unwrap().is_err()),
        () = running.follow_exclusions() => {}
    }
    assert!(running.check_source().is_err());

    let connections = nord.connections();
    for client in [running, client(&nord, &[&nord, &sued])] {
        client.list(Kind::Site).await.unwrap();
        assert_eq!(client.routes.last_answered().as_ref().map(SiteName::as_str), Some("sued"));
    }
    let failure = client(&nord, &[&nord]).list(Kind::Site).await.unwrap_err().to_string();
    assert!(
        failure.contains("sold") && failure.contains("context add test --replace"),
        "{failure}"
    );
    assert_eq!(nord.connections(), connections);
}

#[tokio::test]
async fn site_that_admits_its_exclusion_answers_no_read() {
    let nord = Site::start().await;
    let coordinator = Coordinator::of_set(2);
    coordinator.is_reported_by(&nord);
    client(&nord, &[&nord]).list(Kind::Site).await.unwrap();

    nord.hold_directive(coordinator.excludes("nord"));
    assert!(client(&nord, &[&nord]).list(Kind::Site).await.is_err());
}

#[tokio::test]
async fn exclusion_by_new_coordinators_counts_if_the_pinned_site_was_not_told() {
    let (nord, sued) = (Site::start().await, Site::named("sued").await);
    let coordinator = Coordinator::of_set(2);
    coordinator.is_reported_by(&nord);
    sued.hold_directive(coordinator.excludes("nord"));

    let client = client(&nord, &[&nord, &sued]);
    ask_each(&client).await;
    assert_eq!(excluded(&client), ["nord"]);
}

#[tokio::test]
async fn another_site_cannot_invent_an_exclusion() {
    let (nord, evil) = (Site::start().await, Site::named("evil").await);
    let (real, client) = (Coordinator::of_set(2), client(&nord, &[&nord, &evil]));
    client.routes.exclusions().note_coordinators(&real.set);

    evil.hold_directive(SignedDirective { signatures: vec![], ..real.excludes("nord") });
    evil.hold_directive(SignedDirective {
        payload: real.excludes("nord").payload,
        ..real.excludes("ost")
    });
    for invented in [1, 2, 3].map(Coordinator::of_set) {
        invented.is_reported_by(&evil);
        evil.hold_directive(invented.excludes("nord"));
    }
    // Control: it can pass on a real one.
    evil.hold_directive(real.excludes("west"));

    ask_each(&client).await;
    assert_eq!(excluded(&client), ["west"]);
}

#[tokio::test]
async fn coordinators_of_a_pinned_site_count_only_for_its_contexts() {
    let (nord, evil) = (Site::start().await, Site::named("evil").await);
    let invented = Coordinator::of_set(2);
    invented.is_reported_by(&evil);
    evil.hold_directive(invented.excludes("nord"));

    let misled = client(&nord, &[&evil]);
    misled.list(Kind::Site).await.unwrap();
    assert_eq!(excluded(&misled), ["nord"]);

    let other = client(&nord, &[&nord, &evil]);
    ask_each(&other).await;
    assert!(excluded(&other).is_empty());
}

#[tokio::test]
async fn exclusion_by_former_coordinators_needs_two_sites() {
    let (nord, sued, west) =
        (Site::start().await, Site::named("sued").await, Site::named("west").await);
    let (former, present) = (Coordinator::of_set(2), Coordinator::of_set(3));
    let client = client(&nord, &[&nord, &sued, &west]);
    client.routes.exclusions().note_coordinators(&former.set);
    client.routes.exclusions().note_coordinators(&present.set);

    sued.hold_directive(former.excludes("ost"));
    ask_each(&client).await;
    ask_each(&client).await;
    assert!(excluded(&client).is_empty());

    west.hold_directive(former.excludes("ost"));
    ask_each(&client).await;
    assert_eq!(excluded(&client), ["ost"]);
}
