//! Image configurations from registries: Debian's `docker-registry`, and a scripted server.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use data_encoding::BASE64;
use serde_json::{Value, json};
use verbund_agent_core::{Driver as _, ImageConfig, ImageQuestion};
use verbund_agent_kube::{KubeDriver, Registries, SiteRegistry};
use verbund_testbed::Image;

use crate::https::{Https, Says};
use crate::registry::{DebiansRegistry, PASSWORD};
use crate::scripted::{Answer, Scripted, driver_to, driver_with, list, name};

pub fn question(image: &str) -> ImageQuestion {
    ImageQuestion {
        image: image.to_owned(),
        pull_secrets: Vec::new(),
        service_account: "default".to_owned(),
    }
}

/// A cluster with nodes of two architectures.
pub fn cluster() -> Scripted {
    let server = Scripted::default();
    let node =
        |architecture: &str| json!({ "status": { "nodeInfo": { "architecture": architecture } } });
    server.says_always("GET", "/api/v1/nodes", list(&[node("amd64"), node("arm64")]));
    server
}

/// Creates a Secret with which `verbund` can log in to the registry.
fn with_secret(server: &Scripted, secret: &str, registry: &str) {
    let login = BASE64.encode(format!("verbund:{PASSWORD}").as_bytes());
    let file = json!({ "auths": { registry: { "auth": login } } }).to_string();
    let body = json!({ "data": { ".dockerconfigjson": BASE64.encode(file.as_bytes()) } });
    server.says_always(
        "GET",
        &format!("/api/v1/namespaces/register/secrets/{secret}"),
        Answer::Json(body),
    );
}

fn driver(server: &Scripted, ca: &Path) -> KubeDriver {
    driver_with(server, Some(Arc::new(Registries::new(Some(ca), None).unwrap())))
}

/// Returns the answer that an agent gets.
pub async fn answer(driver: &KubeDriver, question: &ImageQuestion) -> Result<ImageConfig, String> {
    until_known(driver, question, |questions| driver.images(&name("register"), questions)).await
}

/// Returns the reference to an image in the registry of the cluster's site.
async fn copied(driver: &KubeDriver, question: &ImageQuestion) -> Result<String, String> {
    until_known(driver, question, |questions| driver.mirrored(&name("register"), questions)).await
}

/// Asks again whenever the driver reports a change, as an agent does.
async fn until_known<A>(
    driver: &KubeDriver,
    question: &ImageQuestion,
    ask: impl Fn(&BTreeSet<ImageQuestion>) -> BTreeMap<ImageQuestion, Result<A, String>>,
) -> Result<A, String> {
    let questions = BTreeSet::from([question.clone()]);
    let asked = async {
        loop {
            if let Some(answer) = ask(&questions).remove(question) {
                return answer;
            }
            assert!(driver.changed().await.contains(&name("register")));
        }
    };
    tokio::time::timeout(Duration::from_secs(60), asked).await.unwrap()
}

fn postgres() -> Image {
    let image = Image::with_files("verbund.de/testbed/postgres:16", []).unwrap();
    image.runs(["docker-entrypoint.sh", "postgres"]).stopped_by("SIGINT")
}

fn is_postgres(config: &ImageConfig) -> bool {
    config.entrypoint == ["docker-entrypoint.sh", "postgres"]
        && config.stop_signal.as_deref() == Some("SIGINT")
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "system: make test-system"]
async fn image_configuration_is_read_from_debians_registry() {
    let registry = DebiansRegistry::start(false);
    let digest = registry.store(&postgres(), "db/postgres", "16");
    let server = cluster();
    let driver = driver(&server, &registry.ca());
    for version in [":16".to_owned(), format!("@{digest}"), format!(":gone@{digest}")] {
        let image = format!("{}/db/postgres{version}", registry.host());
        let config = answer(&driver, &question(&image)).await.unwrap();
        assert!(is_postgres(&config), "{version}: {config:?}");
    }
    let missing = answer(&driver, &question(&format!("{}/db/postgres:17", registry.host())))
        .await
        .unwrap_err();
    assert!(missing.contains("404"), "{missing}");
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "system: make test-system"]
async fn password_comes_from_the_pull_secret_of_pod_or_account() {
    let registry = DebiansRegistry::start(true);
    registry.store(&postgres(), "db/postgres", "16");
    let image = format!("{}/db/postgres:16", registry.host());
    let server = cluster();
    with_secret(&server, "pull", &registry.host());
    with_secret(&server, "elsewhere", "registry.example");
    let account = |name: &str, secret: &str| {
        let body = json!({ "imagePullSecrets": [{ "name": secret }] });
        server.says_always(
            "GET",
            &format!("/api/v1/namespaces/register/serviceaccounts/{name}"),
            Answer::Json(body),
        );
    };
    account("db", "pull");
    account("web", "elsewhere");
    let driver = driver(&server, &registry.ca());

    let named = ImageQuestion { pull_secrets: vec!["pull".to_owned()], ..question(&image) };
    assert!(is_postgres(&answer(&driver, &named).await.unwrap()));
    let of_account = ImageQuestion { service_account: "db".to_owned(), ..question(&image) };
    assert!(is_postgres(&answer(&driver, &of_account).await.unwrap()));
    let secrets = server.asked("GET", "/api/v1/namespaces/register/secrets/pull");
    let acts_as = Some("system:serviceaccount:register:verbund-agent");
    assert!(
        secrets.iter().all(|asked| asked.acts_as.as_deref() == acts_as),
        "the agent must not read Secrets with its own rights"
    );

    // Without a password for this registry, the image cannot be read.
    for account in ["default", "web"] {
        let question = ImageQuestion { service_account: account.to_owned(), ..question(&image) };
        let refused = answer(&driver, &question).await.unwrap_err();
        assert!(refused.contains("401"), "{refused}");
    }
}

pub const IMAGE: &str = "/v2/a/manifests/1";

/// Lets the server have the image `a:1`, which starts `program`.
pub fn serve_image(https: &Https, program: &str) {
    https.says(IMAGE, Says::Json(manifest(&runs(program))));
    https.says(&blob(&runs(program)), Says::Json(runs(program)));
}

fn manifest(config: &Value) -> Value {
    json!({ "config": { "digest": crate::https::digest(config) } })
}

fn runs(program: &str) -> Value {
    json!({ "config": { "Entrypoint": null, "Cmd": [program] } })
}

fn blob(config: &Value) -> String {
    format!("/v2/a/blobs/{}", crate::https::digest(config))
}

#[tokio::test(flavor = "multi_thread")]
async fn registry_tokens_indexes_and_redirects_are_followed() {
    let https = Https::start().await;
    let (config, other) = (runs("/here"), runs("/elsewhere"));
    let child = |config: &Value, os: &str, architecture: &str| {
        let platform = json!({ "os": os, "architecture": architecture });
        json!({ "digest": crate::https::digest(&manifest(config)), "platform": platform })
    };
    let index = json!({ "manifests": [child(&other, "linux", "s390x"), child(&other, "windows", "amd64"), child(&config, "linux", "arm64")] });

    let realm = format!("Bearer realm=\"https://{}/token\",service=\"a registry\"", https.host());
    https.says_unless(IMAGE, "Bearer t-1", Says::Login(realm));
    https.says(
        "/token?service=a+registry&scope=repository%3Aa%3Apull",
        Says::Json(json!({ "token": "t-1" })),
    );
    https.says(IMAGE, Says::Json(index));
    https.says(
        &format!("/v2/a/manifests/{}", crate::https::digest(&manifest(&config))),
        Says::Json(manifest(&config)),
    );
    // This registry redirects to a store, as large registries do. The store must not get a token.
    https.says(&blob(&config), Says::Elsewhere("/store/1".to_owned()));
    https.says("/store/1", Says::Json(config));

    let driver = driver(&cluster(), &https.ca());
    let config = answer(&driver, &question(&format!("{}/a:1", https.host()))).await.unwrap();

    assert_eq!(config.cmd, ["/here"]);
    assert!(config.entrypoint.is_empty() && config.stop_signal.is_none());
}

/// Returns a client that trusts both servers.
fn client_of(servers: [&Https; 2]) -> Arc<Registries> {
    let both = servers[0].ca().with_file_name("both.pem");
    std::fs::write(
        &both,
        servers.map(|server| std::fs::read_to_string(server.ca()).unwrap()).concat(),
    )
    .unwrap();
    Arc::new(Registries::new(Some(&both), None).unwrap())
}

/// Reads an image with a pull secret from a registry that redirects to one that demands a token.
/// Returns the result and the second registry.
async fn read_through_redirect(
    first_demands_password: bool,
) -> (Result<ImageConfig, String>, Https) {
    let (first, second) = (Https::start().await, Https::start().await);
    let password = format!("Basic {}", BASE64.encode(format!("verbund:{PASSWORD}").as_bytes()));
    let realm = format!("Bearer realm=\"https://{}/token\"", second.host());
    for path in [IMAGE, &blob(&runs("/here"))] {
        if first_demands_password {
            first.says_unless(path, &password, Says::Login("Basic realm=\"first\"".to_owned()));
        }
        first.says(path, Says::Elsewhere(format!("https://{}{path}", second.host())));
        second.says_unless(path, "Bearer t-2", Says::Login(realm.clone()));
    }
    second.says("/token?scope=repository%3Aa%3Apull", Says::Json(json!({ "token": "t-2" })));
    serve_image(&second, "/here");

    let server = cluster();
    with_secret(&server, "pull", &first.host());
    let image = ImageQuestion {
        pull_secrets: vec!["pull".to_owned()],
        ..question(&format!("{}/a:1", first.host()))
    };
    (answer(&driver_with(&server, Some(client_of([&first, &second]))), &image).await, second)
}

#[tokio::test(flavor = "multi_thread")]
async fn registry_behind_a_redirect_gets_its_own_token() {
    for first_demands_password in [false, true] {
        assert_eq!(read_through_redirect(first_demands_password).await.0.unwrap().cmd, ["/here"]);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn registry_behind_a_redirect_gets_no_password() {
    for first_demands_password in [false, true] {
        let (_, second) = read_through_redirect(first_demands_password).await;
        assert_eq!((second.count("/token"), second.count("Basic")), (1, 0));
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn moved_tag_is_read_again() {
    let https = Https::start().await;
    let registries = Arc::new(Registries::new(Some(&https.ca()), None).unwrap());

    for program in ["/old", "/new"] {
        serve_image(&https, program);
        let driver = driver_with(&cluster(), Some(Arc::clone(&registries)));
        assert_eq!(
            answer(&driver, &question(&format!("{}/a:1", https.host()))).await.unwrap().cmd,
            [program]
        );
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn kept_manifest_still_needs_a_login() {
    let https = Https::start().await;
    let registries = Arc::new(Registries::new(Some(&https.ca()), None).unwrap());
    let image = question(&format!("{}/a:1", https.host()));
    let read =
        async || answer(&driver_with(&cluster(), Some(Arc::clone(&registries))), &image).await;
    serve_image(&https, "/here");
    read().await.unwrap();

    https.says(IMAGE, Says::Status(403));
    assert!(read().await.unwrap_err().contains("403"));
}

#[tokio::test(flavor = "multi_thread")]
async fn index_without_platforms_gives_the_nodes_image() {
    let https = Https::start().await;
    let mut index = Vec::new();
    for (program, architecture) in [("/other", "s390x"), ("/here", "amd64")] {
        let mut config = runs(program);
        (config["os"], config["architecture"]) = ("linux".into(), architecture.into());
        let digest = crate::https::digest(&manifest(&config));
        https.says(&format!("/v2/a/manifests/{digest}"), Says::Json(manifest(&config)));
        https.says(&blob(&config), Says::Elsewhere(format!("../../../store{program}")));
        https.says(&format!("/store{program}"), Says::Json(config));
        index.push(json!({ "digest": digest }));
    }
    https.says(IMAGE, Says::Json(json!({ "manifests": index })));
    let driver = driver(&cluster(), &https.ca());
    assert_eq!(
        answer(&driver, &question(&format!("{}/a:1", https.host()))).await.unwrap().cmd,
        ["/here"]
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn misbehaving_registries_are_refused() {
    // The agent must not connect to this listener, because it has no TLS.
    let plain = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
    plain.set_nonblocking(true).unwrap();
    let http = format!("http://{}/x", plain.local_addr().unwrap());
    let config = runs("/x");
    /// A name for the case, the answers of the server by path, and a part of the expected error.
    type Case = (&'static str, Vec<(String, Says)>, &'static str);
    let cases: [Case; 6] = [
        (
            "redirects to an address without TLS",
            vec![(IMAGE.to_owned(), Says::Elsewhere(http.clone()))],
            "the address of a registry",
        ),
        (
            "demands a token from an address without TLS",
            vec![(IMAGE.to_owned(), Says::Login(format!("Bearer realm=\"{http}\"")))],
            "the address of a registry",
        ),
        (
            "redirects without end",
            vec![(IMAGE.to_owned(), Says::Elsewhere(IMAGE.to_owned()))],
            "too many redirects",
        ),
        (
            "returns another configuration",
            vec![
                (IMAGE.to_owned(), Says::Json(manifest(&config))),
                (blob(&config), Says::Json(runs("/evil"))),
            ],
            "does not match",
        ),
        ("is busy", vec![(IMAGE.to_owned(), Says::Status(429))], "429"),
        ("never ends", vec![(IMAGE.to_owned(), Says::Endless)], "cannot use the answer"),
    ];
    for (what, script, word) in cases {
        let https = Https::start().await;
        for (path, says) in script {
            https.says(&path, says);
        }
        let driver = driver(&cluster(), &https.ca());
        let why = answer(&driver, &question(&format!("{}/a:1", https.host()))).await.unwrap_err();
        assert!(why.contains(word), "{what}: {why}");
    }
    assert!(plain.accept().is_err(), "the agent connected without TLS");

    // The certificate of another server, and an agent without a client for registries.
    let (https, other) = (Https::start().await, Https::start().await);
    let image = question(&format!("{}/a:1", https.host()));
    let stranger = answer(&driver(&cluster(), &other.ca()), &image).await.unwrap_err();
    assert!(stranger.contains("cannot reach"), "{stranger}");
    let nobody = answer(&driver_with(&cluster(), None), &image).await.unwrap_err();
    assert!(nobody.contains("not set up to ask"), "{nobody}");
    assert_eq!(https.asked(), 0);
}

/// Without the header, the driver would ask again after five seconds.
#[tokio::test]
async fn retry_after_header_of_a_registry_is_honoured() {
    let https = Https::start().await;
    https.says(IMAGE, Says::Busy(600));
    let driver = driver(&cluster(), &https.ca());
    let question = question(&format!("{}/a:1", https.host()));
    let refused = answer(&driver, &question).await.unwrap_err();
    assert!(refused.contains("429"), "{refused}");

    // From here on, the time is simulated.
    tokio::time::pause();
    let is_changed =
        async || tokio::time::timeout(Duration::from_secs(10), driver.changed()).await.is_ok();
    // The driver reports each answer several times.
    while is_changed().await {}
    let questions = BTreeSet::from([question]);
    for (after, asks) in [(300, false), (600, true)] {
        tokio::time::advance(Duration::from_secs(300)).await;
        driver.images(&name("register"), &questions);
        assert_eq!(is_changed().await, asks, "{after} s after the refusal");
    }
}

#[tokio::test]
async fn ca_file_without_certificates_is_refused() {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("ca.pem");
    for content in ["", "-----BEGIN CERTIFICATE-----\neA==\n-----END CERTIFICATE-----\n"] {
        std::fs::write(&file, content).unwrap();
        assert!(Registries::new(Some(&file), None).unwrap_err().to_string().contains("ca.pem"));
    }
    std::fs::write(&file, [0x30, 0x82]).unwrap();
    assert!(
        Registries::new(Some(&file), None)
            .unwrap_err()
            .to_string()
            .contains("openssl x509 -inform DER")
    );
}

/// Writes the login for a registry into a Docker configuration file.
fn login(folder: &Path, registry: &str, password: &str) -> PathBuf {
    let auth = BASE64.encode(format!("verbund:{password}").as_bytes());
    let file = folder.join("config.json");
    std::fs::write(&file, json!({ "auths": { registry: { "auth": auth } } }).to_string()).unwrap();
    file
}

/// Returns a driver that copies images to `to`, and trusts the certificates of both servers.
fn copier(
    folder: &Path,
    authorities: [PathBuf; 2],
    to: &DebiansRegistry,
    password: &str,
) -> KubeDriver {
    let both = folder.join("ca.pem");
    std::fs::write(&both, authorities.map(|file| std::fs::read_to_string(file).unwrap()).concat())
        .unwrap();
    let login = login(folder, &to.host(), password);
    let to = SiteRegistry::new(&format!("{}/verbund", to.host()), Some(&login)).unwrap();
    driver_to(&cluster(), Some(Arc::new(Registries::new(Some(&both), None).unwrap())), Some(to))
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "system: make test-system"]
async fn images_are_copied_with_all_platforms_and_signatures() {
    let (from, to, folder) =
        (DebiansRegistry::start(false), DebiansRegistry::start(true), tempfile::tempdir().unwrap());
    let amd = from.store(&postgres(), "db/postgres", "amd64");
    let arm = from.store(&postgres().stopped_by("SIGTERM"), "db/postgres", "arm64");
    let digest =
        from.store_index(&[("amd64", amd.clone()), ("arm64", arm.clone())], "db/postgres", "16");
    let signature = format!("{}.sig", digest.replace(':', "-"));
    let signed = from.store(
        &Image::with_files("verbund.de/testbed/signature:1", []).unwrap(),
        "db/postgres",
        &signature,
    );

    let image = format!("{}/db/postgres:16", from.host());
    let driver = copier(folder.path(), [from.ca(), to.ca()], &to, PASSWORD);
    let reference = copied(&driver, &question(&image)).await.unwrap();
    let repository = format!("verbund/{}/db/postgres", from.host().replace(':', "_"));
    let tag = format!("16-{}", &digest["sha256:".len()..][..12]);
    assert_eq!(reference, format!("{}/{repository}:{tag}@{digest}", to.host()));
    assert_eq!(to.tagged(&repository, &tag), Some(digest.clone()));
    assert_eq!(to.tagged(&repository, &signature), Some(signed));
    assert!([&amd, &arm].into_iter().all(|platform| to.has(&repository, platform)));

    // The copy is known without the first registry.
    let pinned = question(&format!("{image}@{digest}"));
    let authorities = [from.ca(), to.ca()];
    let driver = copier(folder.path(), authorities, &to, PASSWORD);
    drop(from);
    assert_eq!(copied(&driver, &pinned).await.unwrap(), reference);
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "system: make test-system"]
async fn copying_errors_name_the_registry_at_fault() {
    let (from, to, folder) =
        (Https::start().await, DebiansRegistry::start(true), tempfile::tempdir().unwrap());
    let image = question(&format!("{}/a:1", from.host()));
    // This digest leads out of the repository.
    let config = json!({ "digest": "sha256:../../../b/blobs/uploads", "size": 1 });
    from.says(IMAGE, Says::Json(json!({ "config": config })));
    let driver = |password| copier(folder.path(), [from.ca(), to.ca()], &to, password);
    let evil = copied(&driver(PASSWORD), &image).await.unwrap_err();
    assert!(evil.contains("invalid digest") && evil.contains("127.0.0.1"), "{evil}");
    let wrong = copied(&driver("falsch"), &image).await.unwrap_err();
    assert!(wrong.contains("401") && wrong.contains("the site's registry"), "{wrong}");
}

/// Lets the server have a manifest, and returns its descriptor.
fn serve_manifest(https: &Https, manifest: Value) -> Value {
    let digest = crate::https::digest(&manifest);
    https.says(&format!("/v2/a/manifests/{digest}"), Says::Json(manifest));
    json!({ "digest": digest })
}

/// Makes one attempt to copy the image `a:1`.
async fn copy_once(
    registries: &Arc<Registries>,
    from: &Https,
    to: &Https,
) -> Result<String, String> {
    let to = SiteRegistry::new(&to.host(), None).unwrap();
    let driver = driver_to(&cluster(), Some(Arc::clone(registries)), Some(to));
    copied(&driver, &question(&format!("{}/a:1", from.host()))).await
}

/// Docker Hub counts each `GET` of a manifest against its limit.
#[tokio::test(flavor = "multi_thread")]
async fn retries_do_not_download_manifests_again() {
    let (from, to) = (Https::start().await, Https::start().await);
    let platform = |name| {
        serve_manifest(
            &from,
            json!({ "config": { "digest": crate::https::digest(&runs(name)), "size": 1 } }),
        )
    };
    from.says(IMAGE, Says::Json(json!({ "manifests": [platform("amd64"), platform("arm64")] })));
    let registries = client_of([&from, &to]);

    for _ in 0..3 {
        copy_once(&registries, &from, &to).await.unwrap_err();
    }
    assert_eq!((to.count("POST "), from.count("GET /v2/a/manifests/")), (3, 3));
}

#[tokio::test(flavor = "multi_thread")]
async fn all_pages_of_referrers_are_copied() {
    let (from, to) = (Https::start().await, Https::start().await);
    let image = json!({ "layers": [] });
    let list = format!("/v2/a/referrers/{}", crate::https::digest(&image));
    let [signature, sbom] =
        ["signature", "sbom"].map(|kind| serve_manifest(&from, json!({ "artifactType": kind })));
    from.says(IMAGE, Says::Json(image));
    from.says(&list, Says::Page(json!({ "manifests": [signature] }), format!("{list}?last=a,b")));
    from.says(&format!("{list}?last=a,b"), Says::Json(json!({ "manifests": [sbom] })));

    copy_once(&client_of([&from, &to]), &from, &to).await.unwrap();
    for referrer in [signature, sbom] {
        assert_eq!(to.count(referrer["digest"].as_str().unwrap()), 1, "{referrer}");
    }
}

#[tokio::test]
async fn unusable_site_registry_is_explained() {
    for place in
        ["", "verbund", "registry.example/", "registry.example/a:1", "https://registry.example"]
    {
        let why = SiteRegistry::new(place, None).unwrap_err().to_string();
        assert!(why.contains("registry.example/folder"), "{why}");
    }
    let folder = tempfile::tempdir().unwrap();
    let file = login(folder.path(), "registry.example", "x");
    let check = async |place, file: &Path| {
        SiteRegistry::new(place, Some(file)).unwrap().check_login().await
    };
    check("registry.example/verbund", &file).await.unwrap();
    let other = check("other.example", &file).await.unwrap_err().to_string();
    assert!(other.contains("no login for other.example"), "{other}");
    let missing =
        check("registry.example", &folder.path().join("none")).await.unwrap_err().to_string();
    assert!(missing.contains("none"), "{missing}");
}
