//! Services and their names: kube-proxy and CoreDNS, which run as pods.

use std::fs;
use std::io::Write as _;

use anyhow::{Context as _, Result};

use super::Site;
use crate::binaries::{Kubernetes, addition, on_path};
use crate::cluster::Component;
use crate::image::{Image, ImageFile};

const MANIFESTS: &str = include_str!("services.yaml");
/// nft looks the names of protocols up in this file.
const PROTOCOLS: &str = "tcp 6 TCP\nudp 17 UDP\nsctp 132 SCTP\n";

impl Site {
    /// Starts kube-proxy and a name server, and waits until they run. They also start again after a
    /// power failure. Only pods that are created afterwards use the name server. Fails unless
    /// `.ci/install/postgres` has built the programs.
    pub async fn start_services(&self) -> Result<()> {
        let (proxy, gates) = match self.layout.kubernetes() {
            Kubernetes::Newest => ("bin/kube-proxy-newest", ""),
            Kubernetes::Packaged => ("bin/kube-proxy-packaged", ""),
            Kubernetes::Oldest => ("bin/kube-proxy-oldest", "NFTablesProxyMode=true"),
        };
        self.load(&image(proxy)?).await?;
        let name_server = self.layout.name_server().to_string();
        let configuration = self.layout.path("kubelet/config.yaml");
        if !fs::read_to_string(&configuration)?.contains("clusterDNS") {
            writeln!(
                fs::OpenOptions::new().append(true).open(&configuration)?,
                "clusterDNS: [{name_server}]"
            )?;
            self.kill(Component::Kubelet)?;
            self.start(Component::Kubelet)?;
        }
        let manifests =
            MANIFESTS.replace("$NAME_SERVER", &name_server).replace("$PODS", &self.layout.pods());
        self.apply(&manifests.replace("$NODE", self.name()).replace("$GATES", gates)).await?;
        self.rolled_out("kube-system", "daemonset/kube-proxy").await?;
        self.rolled_out("kube-system", "deployment/coredns").await
    }

    /// Waits until the pods of a Deployment or DaemonSet are ready. If they are not, the error
    /// lists the namespace's events.
    pub(super) async fn rolled_out(&self, namespace: &str, object: &str) -> Result<()> {
        let Err(error) = self
            .kubectl(&["rollout", "status", object, "--namespace", namespace, "--timeout", "4m"])
            .await
        else {
            return Ok(());
        };
        let events =
            self.kubectl(&["get", "events", "--namespace", namespace]).await.unwrap_or_default();
        Err(error.context(format!("{object} is not ready at {}\n{events}", self.name())))
    }
}

fn image(proxy: &str) -> Result<Image> {
    let nft = on_path("nft").context("nft is not on the path")?;
    let mut files = ImageFile::program(&nft, "/usr/sbin/nft")?;
    files.push(ImageFile::text("/etc/protocols", PROTOCOLS, 0o644));
    files.push(ImageFile::copy(&addition(proxy)?, "/usr/bin/kube-proxy", 0o755));
    files.push(ImageFile::copy(&addition("bin/coredns")?, "/usr/bin/coredns", 0o755));
    Image::with_files("verbund.de/testbed/services:1", files)
}
