//! Registries behind the site's proxy.

use std::path::PathBuf;
use std::sync::{Arc, Mutex};

use data_encoding::BASE64;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::{TcpListener, TcpStream};
use verbund_agent_core::ImageConfig;
use verbund_agent_kube::{Registries, SiteRegistry};
use verbund_tls::{Proxy, ProxyAuth};

use crate::https::{Https, Says};
use crate::images::{IMAGE, answer, cluster, question, serve_image};
use crate::scripted::driver_with;

/// It has characters that are special in URLs.
const LOGIN: &str = "LAND\\agent:p@ss:%41/wört";

/// A proxy that demands [`LOGIN`], and connects every tunnel to one scripted registry.
struct Site {
    registry: Https,
    registries: Arc<Registries>,
    /// The target of each request to the proxy.
    targets: Arc<Mutex<Vec<String>>>,
    login: PathBuf,
}

impl Site {
    async fn start(name: &str) -> Self {
        let registry = Https::start_as(name).await;
        serve_image(&registry, "/here");
        let login = registry.ca().with_file_name("proxy");
        std::fs::write(&login, format!("{LOGIN}\n")).unwrap();

        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let address = listener.local_addr().unwrap().into();
        let targets = Arc::default();
        tokio::spawn(serve(listener, registry.host(), Arc::clone(&targets)));

        let proxy = Proxy { address, auth: Some(ProxyAuth::from_file(&login)), except: Vec::new() };
        let registries = Arc::new(Registries::new(Some(&registry.ca()), Some(proxy)).unwrap());
        Self { registry, registries, targets, login }
    }

    async fn read(&self, image: &str) -> Result<ImageConfig, String> {
        answer(&driver_with(&cluster(), Some(Arc::clone(&self.registries))), &question(image)).await
    }

    fn targets(&self) -> Vec<String> {
        let mut targets = self.targets.lock().unwrap().clone();
        targets.dedup();
        targets
    }
}

async fn serve(listener: TcpListener, registry: String, targets: Arc<Mutex<Vec<String>>>) {
    while let Ok((mut near, _)) = listener.accept().await {
        let mut head = String::new();
        while !head.ends_with("\r\n\r\n") {
            head.push(near.read_u8().await.unwrap().into());
        }
        targets.lock().unwrap().push(head.split(' ').nth(1).unwrap().to_owned());

        if !head.contains(&format!("Basic {}\r\n", BASE64.encode(LOGIN.as_bytes()))) {
            near.write_all(b"HTTP/1.1 407 Proxy Authentication Required\r\n\r\n").await.unwrap();
            continue;
        }
        let mut far = TcpStream::connect(&registry).await.unwrap();
        near.write_all(b"HTTP/1.1 200 OK\r\n\r\n").await.unwrap();
        tokio::spawn(async move { tokio::io::copy_bidirectional(&mut near, &mut far).await });
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn registry_is_reached_through_the_proxy() {
    let site = Site::start("registry.example").await;

    assert_eq!(site.read("registry.example/a:1").await.unwrap().cmd, ["/here"]);
    assert_eq!(site.targets(), ["registry.example:443"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn changed_password_is_used_without_a_restart() {
    let site = Site::start("registry.example").await;

    std::fs::write(&site.login, "agent:wrong").unwrap();
    let refused = site.read("registry.example/a:1").await.unwrap_err();
    assert!(
        refused.contains("authorization required") && refused.contains("the proxy 127.0.0.1:"),
        "{refused}"
    );

    std::fs::write(&site.login, LOGIN).unwrap();
    site.read("registry.example/a:1").await.unwrap();
}

#[tokio::test(flavor = "multi_thread")]
async fn refused_address_is_not_sent_to_the_proxy() {
    let site = Site::start("registry.example").await;
    site.registry.says(IMAGE, Says::Elsewhere("http://registry.example/plain".to_owned()));

    let refused = site.read("registry.example/a:1").await.unwrap_err();
    assert!(refused.contains("the address of a registry"), "{refused}");
    assert_eq!(site.targets(), ["registry.example:443"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn registry_on_loopback_is_reached_directly() {
    let site = Site::start("127.0.0.1").await;

    site.read(&format!("{}/a:1", site.registry.host())).await.unwrap();
    assert!(site.targets().is_empty());
}

#[test]
fn registry_of_the_site_bypasses_the_proxy() {
    for host in
        ["registry.example", "Registry.example:5000", "192.0.2.1:5000", "[2001:db8::1]:5000"]
    {
        let mut proxy = Proxy {
            address: "proxy.example:3128".parse().unwrap(),
            auth: None,
            except: Vec::new(),
        };
        let url = format!("https://{host}/v2/").parse().unwrap();
        assert!(proxy.carries(&url), "{host}");

        SiteRegistry::new(&format!("{host}/verbund"), None).unwrap().bypass(&mut proxy);
        assert!(!proxy.carries(&url), "{host}");
    }
}
