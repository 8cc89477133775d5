//! The client against a scripted site: over real TLS, with real keys, envelopes and files.

mod exclusions;
mod site;

use std::time::Duration;

use serde_json::json;
use site::{Answer, Site};
use verbund_api::ProblemKind;
use verbund_identity::{Authentication, Envelope, SignatureVerifier as _, Statement};
use verbund_keys::{AwsVerifier, PassphraseSource};
use verbund_model::phrase::{self, Phrase};
use verbund_model::view::Kind;
use verbund_model::{Accepted, Command, Document, Hash, Refusal};

use super::*;
use crate::exit::Exit;

fn entry(name: &str) -> Command {
    Command::ApplyCatalogueEntry {
        name: name.parse().unwrap(),
        organisation: "dataport".parse().unwrap(),
        schema_version: 1,
        document: Document::from_value(&json!({})).unwrap(),
    }
}

fn statement(bytes: &[u8]) -> Statement {
    Statement::from_payload(&Envelope::from_bytes(bytes).unwrap().payload).unwrap()
}

const LONG: Duration = Duration::from_secs(60);
const SHORT: Duration = Duration::from_millis(400);
/// This ends between two attempts, because the last one starts about 2 s before.
const MIDDLE: Duration = Duration::from_secs(5);
const DONE: Accepted = Accepted::Changed { version: 9 };

#[tokio::test]
async fn envelope_is_resent_until_its_outcome_is_known() {
    let site = Site::start().await;
    site.script([
        Answer::Session,
        Answer::Break,
        Answer::Problem(ProblemKind::OutcomeUnknown),
        Answer::Problem(ProblemKind::NoLeader),
        Answer::Done,
    ]);

    let client = site.client(LONG);
    assert_eq!(client.write("test", entry("a")).await.unwrap(), DONE);

    let seen = site.seen();
    assert_eq!(seen.len(), 5);
    assert!(matches!(statement(&seen[0]).command, Command::OpenSession {}));
    assert!(seen[1..].iter().all(|bytes| *bytes == seen[1]), "each attempt sends the same bytes");
    assert_eq!((statement(&seen[1]).session, statement(&seen[1]).sequence), (1, 1));
    assert!(site.pending().is_empty());

    // The session is kept for the next process, with the next number.
    site.script([Answer::Done]);
    assert_eq!(site.client(LONG).write("test", entry("b")).await.unwrap(), DONE);
    assert_eq!((statement(&site.seen()[5]).session, statement(&site.seen()[5]).sequence), (1, 2));
}

#[tokio::test]
async fn change_with_unknown_outcome_can_be_resumed() {
    let site = Site::start().await;
    site.script([Answer::Session]);
    site.then(Answer::Problem(ProblemKind::OutcomeUnknown));
    let failure = site.client(SHORT).write("test", entry("a")).await.unwrap_err();
    assert_eq!(failure.exit(), Exit::Unknown);
    let [path] = site.pending().try_into().unwrap();
    assert!(
        failure.to_string().contains(&format!("verbund retry {}", path.display())),
        "{failure}"
    );
    site.then(Answer::Done);
    let pending = Pending::read(&path).unwrap();
    assert_eq!(site.client(LONG).resume(pending).await.unwrap(), DONE);
    let seen = site.seen();
    assert!(seen[1..].iter().all(|bytes| *bytes == seen[1]));
}

#[tokio::test]
async fn undelivered_change_has_no_unknown_outcome() {
    let site = Site::start().await;
    site.script([Answer::Session]);
    site.then(Answer::Problem(ProblemKind::NoLeader));
    let failure = site.client(MIDDLE).write("test", entry("a")).await.unwrap_err();
    assert_eq!(failure.exit(), Exit::Error, "{failure}");
    assert!(site.pending().is_empty());
}

#[tokio::test]
async fn expired_after_resending_means_unknown_outcome() {
    let site = Site::start().await;
    let expired = Refusal::Expired { not_after: 1, now: 2 };
    site.script([Answer::Session, Answer::Break, Answer::Refused(expired.clone())]);
    let failure = site.client(LONG).write("test", entry("a")).await.unwrap_err();
    assert_eq!(failure.exit(), Exit::Unknown, "the envelope was sent once before: {failure}");
    // Positive control: an envelope that was not sent before is refused.
    site.script([Answer::Refused(expired)]);
    assert_eq!(site.client(LONG).write("test", entry("a")).await.unwrap_err().exit(), Exit::Error);
}

#[tokio::test]
async fn lost_session_is_replaced_with_higher_number() {
    let site = Site::start().await;
    site.script([
        Answer::Session,
        Answer::Refused(Refusal::NoSession { session: 1 }),
        Answer::Session,
        Answer::Done,
    ]);
    assert_eq!(site.client(LONG).write("test", entry("a")).await.unwrap(), DONE);
    let sessions: Vec<u64> = site.seen().iter().map(|bytes| statement(bytes).session).collect();
    assert_eq!(sessions, [1, 1, 2, 2]);
}

#[tokio::test]
async fn batched_changes_share_a_valid_signature() {
    let site = Site::start().await;
    site.script([Answer::Session]);
    site.then(Answer::Done);
    let change =
        |n| Change { about: String::new(), command: entry(&format!("e{n}")), precondition: None };

    let results = site.client(LONG).write_all((0..700).map(change).collect()).await.unwrap();
    assert_eq!(
        results
            .into_iter()
            .filter(|result| matches!(result, Ok(accepted) if *accepted == DONE))
            .count(),
        700
    );

    let mut signatures = std::collections::BTreeSet::new();
    for bytes in &site.seen()[1..] {
        let envelope = Envelope::from_bytes(bytes).unwrap();
        let Authentication::Batch { signature, .. } = &envelope.authentication else {
            panic!("not a batch")
        };
        signatures.insert(signature.clone());
        let signed = envelope.signed().unwrap();
        assert!(AwsVerifier.verify(&site.author_key(), &signed.message, signed.signature));
    }
    assert_eq!(signatures.len(), 2, "512 and 188 statements");

    let sequences: std::collections::BTreeSet<u64> =
        site.seen()[1..].iter().map(|b| statement(b).sequence).collect();
    assert_eq!(sequences.len(), 700);
}

#[tokio::test]
async fn exported_certificate_has_its_own_key() {
    use rustls::pki_types::pem::PemObject as _;
    use rustls::pki_types::{CertificateDer, PrivateKeyDer};

    let site = Site::start().await;
    let client = site.client(LONG);
    let read = async || {
        let (pem, until) = client.certificate().await.unwrap();
        assert!(until > now());
        let chain: Vec<_> =
            CertificateDer::pem_slice_iter(pem.as_bytes()).map(Result::unwrap).collect();
        let key = PrivateKeyDer::from_pem_slice(pem.as_bytes()).unwrap();
        rustls::sign::CertifiedKey::from_der(chain, key, &verbund_tls::provider())
            .unwrap()
            .keys_match()
            .unwrap();
        pem
    };

    assert_ne!(*read().await, *read().await);
    assert!(
        client.cached_identity().unwrap().is_none(),
        "the exported certificate is not stored for this program"
    );
}

#[tokio::test]
async fn certificate_is_reused_until_it_is_refused() {
    let site = Site::start().await;
    assert!(site.client(LONG).list(Kind::Site).await.unwrap().value.is_empty());
    assert_eq!(site.logins(), 1);
    // Reading again does not need a passphrase.
    assert!(site.client_with(LONG, PassphraseSource::None).list(Kind::Site).await.is_ok());
    assert_eq!(site.logins(), 1);
    // When the site no longer accepts the certificate, the client requests another one.
    site.forget_certificates();
    assert!(site.client(LONG).list(Kind::Site).await.is_ok());
    assert_eq!(site.logins(), 2);
}

#[tokio::test]
async fn list_reads_all_pages() {
    let site = Site::start().await;
    let names = ["a", "b", "c", "d", "e"];
    for name in names {
        site.hold(Kind::Incident, site::resource(Kind::Incident, name, json!({}), json!({})));
    }
    let client = site.client(LONG);
    for all in [
        client.list(Kind::Incident).await.unwrap().value,
        client.list_stale(Kind::Incident).await.unwrap(),
    ] {
        assert_eq!(all.iter().map(|one| one.metadata.name.as_str()).collect::<Vec<_>>(), names);
    }
}

#[tokio::test]
async fn kind_that_the_daemon_does_not_know_is_an_empty_list() {
    let site = Site::start().await;
    let client = site.client(LONG);
    let no_such_path =
        verbund_api::Problem::with_detail(ProblemKind::NoSuchPath, || "no".to_owned());
    site.refuse_lists(no_such_path.clone());
    assert!(client.list(Kind::Zone).await.is_err(), "another missing path is still an error");
    site.refuse_lists(no_such_path.with("kinds", vec!["sites"]));
    assert!(client.list(Kind::Zone).await.unwrap().value.is_empty());
    assert!(client.list_stale(Kind::Zone).await.unwrap().is_empty());
}

#[tokio::test]
async fn daemon_below_the_minimum_format_is_refused() {
    let site = Site::start().await;
    site.name_format(Some(verbund_machine::MIN_FORMAT - 1));

    let refusal = site.client(LONG).list(Kind::Zone).await.unwrap_err().to_string();
    assert!(refusal.contains(&verbund_texts::t!("problem-daemon-too-old-remedy")), "{refusal}");
}

// SKEW(0.5): its answers name no format.
#[tokio::test]
async fn daemon_that_names_no_format_must_know_hostings() {
    let site = Site::start().await;
    site.name_format(None);
    assert!(site.client(LONG).list(Kind::Zone).await.unwrap().value.is_empty());

    let unknown = verbund_api::Problem::with_detail(ProblemKind::NoSuchPath, || "no".to_owned());
    site.refuse_lists(unknown.with("kinds", vec!["sites"]));
    let refusal = site.client(LONG).list(Kind::Zone).await.unwrap_err().to_string();
    assert!(refusal.contains(&verbund_texts::t!("problem-daemon-too-old-remedy")), "{refusal}");
}

#[tokio::test]
async fn large_resources_are_read_in_smaller_pages() {
    let site = Site::start().await;
    // After a page of small resources, the client requests many. The next ones are too large for
    // one answer.
    for number in 0..300 {
        let text = "x".repeat(if number < 100 { 1 } else { 8_000 });
        let name = format!("i{number:03}");
        site.hold(
            Kind::Incident,
            site::resource(Kind::Incident, &name, json!({ "text": text }), json!({})),
        );
    }
    assert_eq!(site.client(LONG).list(Kind::Incident).await.unwrap().value.len(), 300);
}

#[tokio::test]
async fn server_with_another_anchor_gets_no_request() {
    let site = Site::start().await;
    site.then(Answer::Done);
    let mut context = site.context();
    context.pin = Hash([9; 32]);
    // The error comes at once, without waiting for another site to answer.
    let client = site.client_of(context, LONG, PassphraseSource::File(site.passphrase()));
    let begun = std::time::Instant::now();
    let said = client.list(Kind::Site).await.unwrap_err().to_string();
    assert!(said.contains("verbund describe site") && begun.elapsed() < LONG / 4, "{said}");
    assert_eq!(site.logins() + site.seen().len(), 0);
}

#[tokio::test]
async fn unknown_organisation_is_not_reported_as_missing_role() {
    let site = Site::start().await;
    let refused = |organisation: &str| {
        let author = Phrase::Resource(Kind::User, "dataport.anna".to_owned());
        let needed = phrase::user_with_role_in("administrator", organisation);
        Answer::Refused(Refusal::NotAuthorised { author, needed })
    };

    let organisation =
        site::resource(Kind::Organisation, "akdb", json!({}), json!({ "standing": "active" }));
    site.hold(Kind::Organisation, organisation);
    site.script([Answer::Session, refused("dataprt"), refused("akdb")]);
    let client = site.client(LONG);

    let said = client.write("test", entry("a")).await.unwrap_err().to_string();
    assert!(
        said.contains("organisation dataprt does not exist")
            && said.contains("verbund get organisations"),
        "{said}"
    );

    // Positive control: the organisation exists, but the author lacks the role.
    let said = client.write("test", entry("a")).await.unwrap_err().to_string();
    assert!(said.contains("may not do this") && said.contains("create role"), "{said}");
}

#[tokio::test]
async fn hint_tells_sites_from_clusters() {
    let site = Site::start().await;
    site.hold(Kind::Site, site.resource());
    site.hold(
        Kind::Cluster,
        site::resource(Kind::Cluster, "nord-1", json!({ "site": "nord" }), json!({})),
    );

    let missing =
        |kind, name: &str| Refusal::NotFound { what: Phrase::Resource(kind, name.to_owned()) };
    let other = Refusal::SessionNotNew { session: 1, last: 1 };

    for (refusal, wanted) in [
        (missing(Kind::Cluster, "nord"), Some("nord-1")),
        (missing(Kind::Site, "nord-1"), Some("site nord")),
        (missing(Kind::Cluster, "west"), None),
        (other, None),
    ] {
        let hint = site.client(LONG).other_kind_than(&refusal).await;
        assert_eq!(hint.is_some(), wanted.is_some(), "{refusal:?}: {hint:?}");
        assert!(hint.unwrap_or_default().contains(wanted.unwrap_or_default()), "{refusal:?}");
    }
}

#[tokio::test]
async fn refusal_suggests_context_with_the_right_key() {
    let site = Site::start().await;
    let path = site.contexts().with_file_name("alice.key");
    std::fs::create_dir_all(path.parent().unwrap()).unwrap();
    let cheap = verbund_keys::KdfParameters { memory_kib: 8, passes: 1, lanes: 1 };
    let passphrase = verbund_keys::Passphrase::new("test").unwrap();
    verbund_keys::KeyFile::create(&path, verbund_keys::KeyLabel::Coordinator, &passphrase, cheap)
        .unwrap();

    let key = Some(crate::context::KeyReference::File(path));
    let of_coordinator = crate::context::Context { key, ..site.context() };
    crate::context::Contexts::change(&site.contexts(), |all| {
        all.add("test", site.context(), false)?;
        all.add("alice", of_coordinator, false)
    })
    .unwrap();

    let author = Phrase::Resource(Kind::User, "dataport.anna".to_owned());
    let hint = |needed| {
        site.client(LONG).other_contexts(&Refusal::NotAuthorised { author: author.clone(), needed })
    };
    assert!(hint(phrase::a_coordinator()).unwrap().contains("--context alice"));
    assert_eq!(hint(phrase::user_with_role("auditor")), None, "a coordinator's key has no role");
}

/// Returns a listener that accepts connections and never answers, like a site that hangs, and its
/// address.
fn hanging_site() -> (std::net::TcpListener, verbund_model::resource::Address) {
    let listener = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
    let address = listener.local_addr().unwrap().to_string().parse().unwrap();
    (listener, address)
}

fn learned(sites: Vec<crate::context::OtherSite>, time: u64) -> Option<crate::context::Learned> {
    Some(crate::context::Learned { index: 1, time, sites, needed: None })
}

#[tokio::test]
async fn learned_site_answers_if_pinned_site_is_silent() {
    let (nord, sued) = (Site::start().await, Site::named("sued").await);
    let (_listener, address) = hanging_site();
    let passphrase = || PassphraseSource::File(nord.passphrase());
    let mut context = nord.context();
    context.addresses = vec![address];

    // Positive control: no other site is known.
    assert!(nord.client_of(context.clone(), SHORT, passphrase()).list(Kind::Site).await.is_err());

    context.learned = learned(vec![sued.as_other()], now());
    let client = nord.client_of(context.clone(), LONG, passphrase());
    let begun = std::time::Instant::now();
    assert!(client.list(Kind::Site).await.unwrap().value.is_empty());
    assert_eq!((nord.logins(), sued.logins()), (0, 1));
    assert!(
        begun.elapsed() < LONG / 4,
        "the unresponsive site cost its head start, not the deadline"
    );

    // Writes also go to sued, without waiting for nord again.
    sued.script([Answer::Session, Answer::Done]);
    assert_eq!(client.write("test", entry("a")).await.unwrap(), DONE);

    // Sites that were learned too long ago no longer count.
    context.learned = learned(vec![sued.as_other()], 1);
    assert!(nord.client_of(context, SHORT, passphrase()).list(Kind::Site).await.is_err());
}

#[tokio::test]
async fn impostor_at_learned_address_gets_no_request() {
    let (nord, evil) = (Site::start().await, Site::named("evil").await);
    let (_listener, address) = hanging_site();
    let mut context = nord.context();
    context.addresses = vec![address];
    for (pin, name) in [(Hash([9; 32]), "evil.dvc"), (evil.context().pin, "sued.dvc")] {
        let mut other = evil.as_other();
        (other.pins, other.trust_domain) = ([pin].into(), name.parse().unwrap());
        context.learned = learned(vec![other], now());
        let client = nord.client_of(
            context.clone(),
            Duration::from_secs(3),
            PassphraseSource::File(nord.passphrase()),
        );
        assert!(client.list(Kind::Site).await.is_err());
    }
    assert_eq!(evil.logins() + evil.seen().len(), 0);
}

#[tokio::test]
async fn reads_move_to_a_site_with_quorum() {
    let (nord, sued) = (Site::start().await, Site::named("sued").await);
    nord.lose_quorum();
    let mut context = nord.context();
    let failure = nord.client(SHORT).list(Kind::Site).await.unwrap_err().to_string();
    assert!(failure.contains("majority") && failure.contains("--consistency stale"), "{failure}");
    context.learned = learned(vec![sued.as_other()], now());
    let client = nord.client_of(context, LONG, PassphraseSource::File(nord.passphrase()));
    client.list(Kind::Site).await.unwrap_or_else(|failure| panic!("{failure}"));
}

#[tokio::test]
async fn deadline_reports_the_last_error() {
    let site = Site::start().await;
    let client = site.client(SHORT);
    let first = std::cell::Cell::new(true);
    let result = client.until_deadline(|| async {
        if first.take() {
            let problem = verbund_api::Problem::from(verbund_api::port::ReadError::NoQuorum);
            return Err(ApiError::Problem(Box::new(problem.document(verbund_texts::Lang::En, ""))));
        }
        std::future::pending::<Result<(), ApiError>>().await
    });
    assert_eq!(result.await.unwrap_err().kind(), Some(ProblemKind::NoQuorum));
}

#[tokio::test]
async fn sites_are_learned_only_from_the_pinned_site() {
    let (nord, sued) = (Site::start().await, Site::named("sued").await);
    crate::context::Contexts::change(&nord.contexts(), |all| {
        all.add("test", nord.context(), false)
    })
    .unwrap();

    let key = nord.author_key().to_string();
    let coordinators = json!({ "version": 1, "keys": [key], "threshold": 1 });
    let (id, status) = (nord.context().federation, json!({ "standing": "active" }));
    let federation = json!({ "coordinators": coordinators });
    nord.hold(
        Kind::Federation,
        site::resource(Kind::Federation, "dvc", federation, json!({ "id": id, "generation": 0 })),
    );

    nord.hold(Kind::Site, nord.resource());
    nord.hold(Kind::Site, sued.resource());
    let mut addresses = sued.as_other().addresses;
    addresses.push("peers.example:7100".parse().unwrap());
    let node = json!({ "site": "sued", "key": Hash([4; 32]), "addresses": addresses });
    nord.hold(Kind::Node, site::resource(Kind::Node, "0.2", node, status));

    let kept = || {
        crate::context::Contexts::read(&nord.contexts()).unwrap().contexts["test"].learned.clone()
    };

    let client = nord.client(LONG);
    client.keep_learning().await;
    assert_eq!(kept(), None, "no sites are learned before the first read");

    client.list(Kind::Site).await.unwrap();
    client.keep_learning().await;
    let first = kept().unwrap();
    assert_eq!(first.sites, [sued.as_other()], "the peers' address is not the API's");
    assert_eq!(
        (kept_context(&nord).threshold(1), kept_context(&nord).threshold(2)),
        (Some(1), None)
    );

    // They were learned a moment ago, so they are read again only if the site reports a changed
    // directory.
    let learning = async || {
        let client =
            nord.client_of(kept_context(&nord), LONG, PassphraseSource::File(nord.passphrase()));
        client.list(Kind::Site).await.unwrap();
        client.keep_learning().await;
        kept().unwrap()
    };

    let west = Site::named("west").await;
    nord.hold(Kind::Site, west.resource());
    assert_eq!(learning().await, first);

    nord.turn_directory(2);
    let second = learning().await;
    assert_eq!((second.index, second.sites.len()), (2, 2));
    assert_eq!(learning().await, second, "the sites are read once for each version");

    // The learned sites are old. Another site answers, but it is not trusted for an update.
    let mut context = nord.context();
    let (_listener, address) = hanging_site();
    (context.addresses, context.learned) =
        (vec![address], learned(vec![sued.as_other()], now() - 3_600_000));
    let client = nord.client_of(context, LONG, PassphraseSource::File(nord.passphrase()));
    client.list(Kind::Site).await.unwrap();
    client.keep_learning().await;
    assert_eq!(kept().unwrap(), second);
}

fn kept_context(site: &Site) -> crate::context::Context {
    crate::context::Contexts::read(&site.contexts()).unwrap().contexts["test"].clone()
}

#[tokio::test]
async fn client_falls_back_only_to_pinned_sites() {
    let (nord, sued) = (Site::start().await, Site::named("sued").await);
    let (_listener, address) = hanging_site();
    let mut context = nord.context();
    let passphrase = || PassphraseSource::File(nord.passphrase());
    context.others =
        vec![format!("sued={}", sued.context().addresses[0].authority()).parse().unwrap()];
    context.addresses = vec![address];
    // Positive control: an address without a pin is not trusted.
    assert!(nord.client_of(context.clone(), SHORT, passphrase()).list(Kind::Site).await.is_err());
    context.other_pins = [("sued".parse().unwrap(), Hash([9; 32]))].into();
    assert!(nord.client_of(context.clone(), SHORT, passphrase()).list(Kind::Site).await.is_err());
    assert_eq!(sued.logins(), 0);
    context.other_pins = [("sued".parse().unwrap(), sued.context().pin)].into();
    nord.client_of(context, LONG, passphrase()).list(Kind::Site).await.unwrap();
    assert_eq!((nord.logins(), sued.logins()), (0, 1));
}
