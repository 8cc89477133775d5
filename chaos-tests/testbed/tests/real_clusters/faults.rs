//! Failures of components and whole sites, and their return.

use std::collections::BTreeSet;
use std::os::unix::fs::MetadataExt as _;
use std::os::unix::net::UnixStream;
use std::path::PathBuf;
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, ensure};
use verbund_testbed::{Component, Site, Testbed, until};

use crate::containers::{deployment, is_available};
use crate::sockets::{LONG, Recorder};

/// Returns a Deployment that connects to the recorder four times a second.
fn reporter(testbed: &Testbed, recorder: &Recorder) -> Result<String> {
    let target = format!("{} {}", testbed.host(), recorder.port()?);
    let script = format!("while :; do nc -w 1 {target} </dev/null & sleep 0.25; done");
    Ok(deployment("reporter", 1, &script))
}

/// Containers keep running without API server, without kubelet, and while the site is cut off. Each
/// component can be restarted.
pub async fn kill_single_components(testbed: &Testbed, site: &Site) -> Result<()> {
    let recorder = Recorder::new(testbed.host())?;
    site.apply(&reporter(testbed, &recorder)?).await?;
    is_available(site, "reporter").await?;
    recorder.hears(site.address(), LONG)?;

    testbed.cut_off(site.name())?;
    site.kill(Component::ApiServer)?;
    ensure!(!site.is_alive(Component::ApiServer), "the killed API server still runs");
    ensure!(
        site.kubectl(&["get", "--raw", "/readyz", "--request-timeout=5s"]).await.is_err(),
        "the killed API server answered"
    );
    recorder.hears(site.address(), LONG)?;
    testbed.heal()?;
    site.start(Component::ApiServer)?;
    let answers =
        || async { site.kubectl(&["get", "--raw", "/readyz", "--request-timeout=5s"]).await };
    let (_, took) = until("the API server after its return", answers).await?;
    println!("API server back after {:.1} s", took.as_secs_f64());

    site.pause(Component::Kubelet)?;
    let kubelet = site.process(Component::Kubelet)?;
    let stopped = || -> Result<bool> {
        Ok(std::fs::read_to_string(format!("/proc/{}/stat", kubelet.pid))?.contains(") T "))
    };
    until("the stop of the kubelet", || async {
        stopped()?.then_some(()).context("the kubelet still runs")
    })
    .await?;
    recorder.hears(site.address(), LONG)?;
    site.resume(Component::Kubelet)?;
    until("the kubelet continuing", || async {
        (!stopped()?).then_some(()).context("the kubelet is still stopped")
    })
    .await?;

    // Containers also keep running without their runtime: their processes are the same before and
    // after.
    let before = site.processes()?;
    site.kill(Component::Containerd)?;
    recorder.hears(site.address(), LONG)?;
    site.start(Component::Containerd)?;
    let after = site.processes()?;
    ensure!(
        before.iter().filter(|process| after.contains(process)).count() > 5,
        "containers ended with their runtime"
    );
    site.kubectl(&["delete", "deployment", "reporter", "--wait=false"]).await.map(drop)
}

/// Kubelets that start at the same time do not disturb each other. All have their socket for device
/// plugins at the same path, but each finds its own there.
pub async fn start_all_kubelets_together(sites: &[Site]) -> Result<()> {
    sites.iter().try_for_each(|site| site.kill(Component::Kubelet))?;
    sites.iter().try_for_each(|site| site.start(Component::Kubelet))?;
    let mut sockets = BTreeSet::new();
    for site in sites {
        let root = PathBuf::from(format!("/proc/{}/root", site.process(Component::Kubelet)?.pid));
        let socket = root.join("var/lib/kubelet/device-plugins/kubelet.sock");
        let what = format!("the kubelet of {} at its socket for device plugins", site.name());
        until(&what, || async {
            UnixStream::connect(&socket).context("the socket accepts no connections")
        })
        .await?;
        ensure!(sockets.insert(socket.metadata()?.ino()), "two kubelets share one socket");
    }
    ensure!(sites.iter().all(|site| site.is_alive(Component::Kubelet)), "a kubelet has ended");
    Ok(())
}

/// A power failure ends all processes of a site, while the other site keeps running. With power
/// again, the site's containers return.
pub async fn power_off_a_site(testbed: &Testbed, mitte: &Site, nord: &Site) -> Result<()> {
    let recorder = Recorder::new(testbed.host())?;
    for site in [mitte, nord] {
        site.apply(&reporter(testbed, &recorder)?).await?;
    }
    for site in [mitte, nord] {
        is_available(site, "reporter").await?;
        recorder.hears(site.address(), LONG)?;
    }
    let before = nord.processes()?;
    nord.power_off().await?;
    ensure!(nord.processes()?.is_empty(), "something survived: {:?}", nord.processes()?);
    ensure!(
        before.iter().all(|process| !process.is_alive()),
        "a process left its group and survived"
    );
    ensure!(
        recorder.hears(nord.address(), Duration::from_secs(2)).is_err(),
        "a site without power still sends"
    );
    recorder.hears(mitte.address(), LONG)?;

    let start = Instant::now();
    nord.power_on().await?;
    println!("power on: node ready after {:.1} s", start.elapsed().as_secs_f64());
    recorder.hears(nord.address(), LONG)?;
    println!("power on: containers back after {:.1} s", start.elapsed().as_secs_f64());
    Ok(())
}
