//! Founds the federation, and adds sites, nodes, clusters and workloads, with the commands of the
//! manual.

use std::collections::BTreeMap;
use std::path::Path;
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use serde_json::{Value, json};
use tokio::runtime::Handle;
use verbund_keys::KeyLabel;
use verbund_kit::federation::clusters::NETWORK;
use verbund_kit::site::LAENDER;
use verbund_kit::{Author, Cluster, Workload};
use verbund_model::resource::{FenceLevel, Mode};
use verbund_testbed::{Process, Testbed, until_blocking};

use super::{OFFENDER, Record, Site, World, ZONE, ingress, organisation};
use crate::desk::{COORDINATOR, Desk, OWNER};
use crate::machine::{AGENTS, METRICS, Machine, NAMES, shim};
use crate::schedule::{Profile, Schedule, SiteNumber};

/// Together they give 30 ms in each direction on average.
const DELAY: Duration = Duration::from_millis(20);
const JITTER: Duration = Duration::from_millis(20);
const JOIN: Duration = Duration::from_secs(90);

impl World {
    /// Founds the federation of a schedule in an empty directory, and starts its workloads and
    /// clients.
    pub fn found(runtime: Handle, directory: &Path, schedule: &Schedule) -> Result<Self> {
        let testbed = runtime.block_on(Testbed::new(directory))?;
        let desk = Desk::new(&directory.join("desk"))?;
        let shim_library = shim::compile(directory)?;

        let mut first =
            Machine::new(1, runtime.block_on(testbed.space("s1a"))?, &shim_library, &desk.cli)?;
        let id = found_at(&desk, &mut first, schedule)?;
        let mut world = Self {
            runtime,
            desk,
            machines: vec![first],
            sites: BTreeMap::new(),
            author: Author::new(id.parse()?)?,
            load: None,
            workloads: BTreeMap::new(),
            orders: Vec::new(),
            shop: None,
            release: None,
            suspended: None,
            excluded: None,
            record: Record::default(),
            has_delay: schedule.delay,
            shim_library,
            testbed,
        };

        world.prepare_first_site()?;
        for (site, nodes) in (1..).zip(&schedule.nodes) {
            if site > 1 {
                world.join(site)?;
            }
            for _ in 1..*nodes {
                world.add_second_node(site)?;
            }
            world.add_cluster(site)?;
        }

        world.apply_workloads()?;
        world.start_load()?;
        Ok(world)
    }

    fn prepare_first_site(&self) -> Result<()> {
        let (desk, at) = (&self.desk, &self.machines[0]);
        // A site that is lost again and again waits up to eight times as long. The default would
        // only make runs longer.
        desk.insist(COORDINATOR, at, "federation set-timings --returned-after 2s --yes")?;

        let texts = json!({ "de": "-", "en": "-" });
        let expression = format!("object.metadata.namespace != '{OFFENDER}'");
        let rule = json!({ "id": "named", "level": "MUSS", "source": "-", "appliesTo": "v1/Pod",
            "expression": expression, "message": texts, "remedy": texts });
        for (name, content) in [
            ("rules", json!({ "from": "2020-01-01", "rules": [rule] })),
            ("minimum", json!({ "evidence": ["dvs-cluster", "dvs-site"] })),
        ] {
            let policy = desk
                .file("policy.json", &document("Policy", name, json!({ "document": content })))?;
            desk.insist(COORDINATOR, at, &format!("apply -f {policy}"))?;
        }

        let servers = json!({ format!("ns.{ZONE}"): [at.address(NAMES).ip()] });
        let zone = document(
            "Zone",
            ZONE,
            json!({ "organisations": [OWNER], "network": NETWORK, "servers": servers }),
        );
        desk.insist(COORDINATOR, at, &format!("apply -f {}", desk.file("zone.json", &zone)?))?;

        desk.insist(
            OWNER,
            at,
            &format!("create user writer --org {OWNER} --key {}", self.author.public_key()),
        )?;
        // The checks read everything with this key.
        for role in ["cloud-service-anbieter", "auditor"] {
            desk.insist(OWNER, at, &format!("create role writer {role} --org {OWNER}"))?;
        }
        Ok(())
    }

    /// Invites a site of a new organisation, approves it, and starts its first node.
    pub fn join(&mut self, site: SiteNumber) -> Result<()> {
        let new = self.add_machine(site)?;
        let (desk, at, machine) = (&self.desk, self.any_node()?, &self.machines[new]);
        let (organisation, invitation) =
            (organisation(site), desk.path(&format!("s{site}.invitation")));

        let key = desk.new_key(&organisation, KeyLabel::User)?;
        desk.insist(
            COORDINATOR,
            at,
            &format!(
                "invite s{site} --org {organisation} --administrator-key {key} --out {invitation}"
            ),
        )?;

        let (key, config) = (desk.path(&organisation), machine.config().display().to_string());
        let join = [
            "join",
            &invitation,
            "--land",
            LAENDER[site - 1].0,
            "--key",
            &key,
            "--config",
            &config,
        ];
        let mut command = desk.cli.command_in(&machine.space.entering()?, &join);
        let mut joining = Process::spawn(
            "verbund join",
            &mut command,
            &desk.cli.path(&format!("s{site}.join.log")),
        )?;
        let code =
            until_blocking("the digits of `verbund join`", JOIN, || digits(&joining.log_tail()))?;
        desk.insist(COORDINATOR, at, &format!("approve site s{site} --code {code}"))?;
        ensure!(joining.wait(JOIN)?.success(), "verbund join failed: {}", joining.log_tail());

        self.machines[new].start(&self.desk.cli)?;
        self.desk.insist(
            &organisation,
            self.any_node()?,
            &format!("create role admin plattformbetreiber --org {organisation}"),
        )?;
        self.start_clients(new)
    }

    fn add_second_node(&mut self, site: SiteNumber) -> Result<()> {
        let new = self.add_machine(site)?;
        let keys = self.first_node(site)?.data();
        self.add_node(new, &keys, self.nodes_of(1)[0])
    }

    /// Gives a machine a new node with the site's keys in `old`, and starts it. The operator asks
    /// the node at the position `via`.
    pub fn add_node(&mut self, at: usize, old: &Path, via: usize) -> Result<()> {
        let machine = &self.machines[at];
        let (site, config, data) = (machine.site, machine.config(), machine.data());
        let line = format!(
            "node add s{site} --config {} --ca-dir {} --data-dir {}",
            config.display(),
            old.display(),
            data.display()
        );
        self.desk.insist(&organisation(site), &self.machines[via], &line)?;

        self.start_with_root(at, old)
    }

    /// Starts a new node. Its operator keeps the site's root beside it, to replace the CA later.
    pub fn start_with_root(&mut self, at: usize, old: &Path) -> Result<()> {
        let machine = &mut self.machines[at];
        std::fs::copy(old.join("keys/root.key"), machine.data().join("keys/root.key"))
            .context("copying the root")?;
        machine.disk.sync()?;

        machine.start(&self.desk.cli)
    }

    /// Creates a machine, and returns its position.
    fn add_machine(&mut self, site: SiteNumber) -> Result<usize> {
        let name = format!("s{site}{}", if self.nodes_of(site).is_empty() { 'a' } else { 'b' });
        let space = self.runtime.block_on(self.testbed.space(&name))?;

        if self.has_delay {
            for other in self.machines.iter().filter(|other| other.site != site) {
                self.testbed.delay_with_jitter(&name, other.name(), DELAY, JITTER)?;
            }
        }

        self.machines.push(Machine::new(site, space, &self.shim_library, &self.desk.cli)?);
        Ok(self.machines.len() - 1)
    }

    /// Registers a site's cluster, and starts its agent.
    pub fn add_cluster(&mut self, site: SiteNumber) -> Result<()> {
        let (name, desk) = (format!("s{site}-1"), &self.desk);
        let space = self.runtime.block_on(self.testbed.space(&name))?;
        let metrics = format!("{}:{METRICS}", space.address());
        let options = ["--simulated", "--metrics-listen", &metrics];
        let mut agent =
            Cluster::new(name.clone(), &self.testbed.directory(), space.entering()?, &options);

        let (at, (_, latitude, longitude)) = (self.first_node(site)?, LAENDER[site - 1]);
        let daemons = self
            .nodes()
            .filter(|node| node.site == site)
            .map(|node| format!("--agents {}", node.address(AGENTS)));
        let (daemons, folder) = (daemons.collect::<Vec<_>>().join(" "), agent.agent_dir());
        let facts = format!("--network {NETWORK} --coordinates {latitude},{longitude} --fallback");
        desk.insist(
            &organisation(site),
            at,
            &format!("cluster add {name} --agent-dir {} {daemons} {facts}", folder.display()),
        )?;
        agent.launch(&desk.cli)?;

        let addresses = document(
            "ClusterAddresses",
            &name,
            json!({ "addresses": { NETWORK: [ingress(site)] } }),
        );
        desk.insist(
            &organisation(site),
            at,
            &format!("apply -f {}", desk.file("addresses.json", &addresses)?),
        )?;

        self.sites.insert(site, Site { agent, space, member: true });
        Ok(())
    }

    /// Applies as many exclusive workloads as there are sites, and two parallel ones. Each has a
    /// name in the zone, and every second one has hooks.
    fn apply_workloads(&mut self) -> Result<()> {
        let exclusive = self.sites.keys().map(|site| {
            (format!("exclusive-{site}"), Mode::Exclusive { fence: FenceLevel::Guard }, 1)
        });
        let parallel =
            [1, 2].map(|copies| (format!("parallel-{copies}"), Mode::Parallel { copies }, copies));

        let mut documents = Vec::new();
        for (name, mode, copies) in exclusive.chain(parallel) {
            let mut spec = serde_json::to_value(Workload::new(&name, mode)?.spec)?;
            spec["names"] = json!([{ "host": format!("{name}.{ZONE}") }]);
            if documents.len() % 2 == 1 {
                add_hook(&mut spec);
            }
            documents.push(document("Workload", &name, spec));
            self.workloads.insert(name, copies.into());
        }

        // Otherwise all workloads would start at the clusters that were ready first.
        until_blocking("leases of all clusters", JOIN, || crate::check::healing::lease_ends(self))?;
        let file = self.desk.file("workloads.yaml", &documents.join("\n---\n"))?;
        self.desk
            .insist(OWNER, self.any_node()?, &format!("apply --org {OWNER} -f {file}"))
            .map(drop)
    }
}

/// Founds the federation, and starts its first node. Returns its id.
fn found_at(desk: &Desk, first: &mut Machine, schedule: &Schedule) -> Result<String> {
    let (coordinator, administrator) =
        (desk.new_key(COORDINATOR, KeyLabel::Coordinator)?, desk.new_key(OWNER, KeyLabel::User)?);
    let roles = "--role koordinierungsstelle --role plattformbetreiber --role softwarebetreiber";
    let timings = if schedule.timings == Profile::Quick { "quick" } else { "standard" };
    let access = if schedule.need_to_know { " --need-to-know" } else { "" };
    desk.local(&format!(
        "found --name dvc --coordinator {coordinator} --threshold 1 --organisation {OWNER} {roles} --administrator admin \
         --administrator-key {administrator} --land {} --config {} --timings {timings}{access}",
        LAENDER[0].0,
        first.config().display(),
    ))?;
    first.start(&desk.cli)?;

    for role in ["plattformbetreiber", "softwarebetreiber"] {
        desk.insist(OWNER, first, &format!("create role admin {role} --org {OWNER}"))?;
    }
    desk.shown(first, "federation")
}

pub fn document(kind: &str, name: &str, spec: Value) -> String {
    json!({ "apiVersion": "verbund.de/v1", "kind": kind, "metadata": { "name": name }, "spec": spec }).to_string()
}

/// Returns the four groups of four digits that `verbund join` shows.
fn digits(log: &str) -> Result<String> {
    let words: Vec<&str> = log.split_whitespace().collect();
    let is_group = |word: &&str| word.len() == 4 && word.bytes().all(|byte| byte.is_ascii_digit());

    let code = words.windows(4).find(|groups| groups.iter().all(is_group));
    code.map(<[_]>::concat).with_context(|| format!("no digits in: {log}"))
}

/// Adds a Job that runs at each activation, and twice in an installation.
fn add_hook(spec: &mut serde_json::Value) {
    let application = spec["manifests"][0].take();
    let mut pod = application["spec"]["template"]["spec"].clone();
    pod["restartPolicy"] = "Never".into();

    let annotations = json!({ "verbund.de/hook": "activation,pre-install,post-install" });
    let hook = json!({ "apiVersion": "batch/v1", "kind": "Job", "spec": { "template": { "spec": pod } },
        "metadata": { "name": "prepare", "annotations": annotations } });
    spec["manifests"] = json!([application, hook]);
}
