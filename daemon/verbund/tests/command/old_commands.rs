//! Checks what programs get from the commands of the released manual: JSON, YAML, names, CSV,
//! values in tables, and exit codes. Sentences and headings may change, and JSON may get further
//! fields.
//!
//! The folder in `old_commands/` was recorded with the real binary of that release. To add a
//! command, write it into a test here, and record again:
//!
//! ```sh
//! VERBUND_RECORD=1 VERBUND_PROGRAM=$(.ci/install/old-release 0.5) \
//!   make test-system ONLY=old_commands
//! ```
//!
//! `VERBUND_PROGRAM` alone compares another binary than the one just built.

mod recording;
mod transcript;

use std::process::Command;

use serde_json::{Value, json};
use verbund_identity::sha256;
use verbund_keys::KeyLabel::{Coordinator, User};
use verbund_kit::{Process, until_true};

use self::transcript::Transcript;

/// Creates a site's keys and configuration. Returns the addresses of its API and for its agents.
fn site(old: &Transcript, name: &str) -> [String; 2] {
    let [peers, admin, agents, pki] = [old.port(), old.port(), old.port(), old.port()];
    let config = format!(
        "dataDir: {data}\nsite: {name}\nlisten:\n  peers: ['127.0.0.1:{peers}']\n  admin: ['127.0.0.1:{admin}']\n  \
         agents: ['127.0.0.1:{agents}']\n  pki: ['127.0.0.1:{pki}']\nadvertise: ['127.0.0.1:{peers}']\n\
         passphraseSource: file:{secret}\nlowDiskBytes: 1MiB\n\
         raft: {{heartbeatMs: 100, electionMinMs: 400, electionMaxMs: 800}}\n",
        data = old.cli.text(name),
        secret = old.cli.text("passphrase"),
    );
    old.file(&format!("{name}.yaml"), &config);
    old.site_keys(name);
    [admin, agents].map(|port| format!("127.0.0.1:{port}"))
}

fn start(old: &Transcript, command: &str, log: &str) -> Process {
    Process::spawn(command, &mut old.command("", "", command), &old.cli.path(log)).unwrap()
}

/// Founds a federation with the site nord, the coordinator alice and the administrator anna.
/// Returns nord's addresses.
fn found(old: &Transcript) -> [String; 2] {
    old.key(Coordinator, "alice");
    old.key(User, "anna");
    let addresses = site(old, "nord");
    old.tell(
        "alice",
        "found --config nord.yaml --name dvc --land DE-SH --threshold 1 --coordinator alice.pub \
         --organisation dataport --display-name Dataport --role koordinierungsstelle --role plattformbetreiber \
         --role softwarebetreiber --administrator anna --administrator-key anna.pub --key alice \
         --pki-url http://nord.example --timings quick",
    );
    addresses
}

fn serve(old: &Transcript, api: &str) -> Process {
    let running = start(old, "serve --config nord.yaml", "nord.log");
    old.exits("", &format!("context add anna --address {api} --data-dir nord --key anna"));
    old.wait("anna", "status", |status| status["role"] == "leader");
    old.tell("anna", "create role anna plattformbetreiber --org dataport");
    running
}

/// Returns the hash of a proposal that waits for approval.
fn subject(waiting: &Value) -> &str {
    waiting["waiting"]["subject"].as_str().unwrap_or_else(|| panic!("{waiting}"))
}

#[test]
#[ignore = "system: make test-system"]
fn member_commands_keep_their_output() {
    let old = Transcript::new("members");
    ["bert", "carl", "dora", "emil", "fred"].iter().for_each(|name| old.key(User, name));
    ["bob", "dave"].iter().for_each(|name| old.key(Coordinator, name));
    let [api, _] = found(&old);
    let _nord = serve(&old, &api);

    old.tell(
        "alice",
        "coordinator name Leitstelle --organisation dataport --contact 0511
         coordinator prove
         create org akdb --display-name AKDB --role plattformbetreiber --administrator bert --administrator-key bert.pub
         create org lgln --display-name LGLN --role portal-nutzende --administrator fred --administrator-key fred.pub
         update org akdb --add-role softwarebetreiber --remove-role portal-nutzende
         suspend org akdb lgln --reason leak --until 3d --yes",
    );
    old.read("anna", "get suspensions");
    old.tell(
        "alice",
        "resume org akdb
         resume org lgln
         create task bsi --summary Notify --due 3d --organisation dataport
         create task tls-alt --summary Mend --due 2099-03-31 --organisation dataport",
    );

    old.file("report.md", "TLS 1.0\n");
    old.file("policy.yaml", "text: x\n");
    old.file("evidence.yaml", EVIDENCE);
    old.tell(
        "anna",
        "close task tls-alt --what off
         update org dataport --contact cloud@example
         create user carl --org dataport --key carl.pub
         create key carl --org dataport --key dora.pub
         create role carl auditor --org dataport
         create role carl plattformbetreiber --org dataport --site nord
         delete role carl auditor --org dataport
         apply -f evidence.yaml
         create finding tls-alt --site nord --summary Portal --details report.md --to nord
         create finding old --site nord --summary Old
         delete finding old --yes",
    );
    old.text("", "describe finding tls-alt --details --data-dir nord");

    old.tell(
        "alice",
        "reject evidence c5-nord --reason building --yes
         approve evidence c5-nord --yes
         federation set-policy residency -f policy.yaml
         federation set-crypto --dry-run --groups SECP256R1MLKEM768
         federation set-crypto --groups SECP256R1MLKEM768,secp384r1 --yes
         federation upgrade --dry-run
         federation upgrade --yes
         invite sued --org akdb --out first.invitation
         invite sued --org akdb --out second.invitation
         coordinator set --threshold 2 --coordinator alice.pub --coordinator bob.pub --yes",
    );

    old.text("alice", "invite west --org akdb --contact 127.0.0.1:1");
    let west = old.name("invitations", "/spec/site", "west");
    old.tell("alice", &format!("delete invitation {west} --yes"));
    for name in ["bob", "bert", "fred"] {
        old.exits("", &format!("context add {name} --address {api} --data-dir nord --key {name}"));
    }
    decide(&old);
    replace_root(&old);

    old.read(
        "anna",
        "get organisations
         describe org akdb
         get users
         get role-bindings
         get nodes
         get policies
         get policy residency
         get proposals
         get coordinators
         get sites
         describe site nord
         get invitations
         get evidence
         describe evidence c5-nord
         get findings
         describe finding tls-alt
         get tasks
         describe timings
         describe crypto
         get organisations akdb",
    );

    old.list(
        "anna",
        "federations organisations keys timings crypto-profiles crypto-abilities contacts evidence-reviews \
         coordinator-names",
    );

    old.watch("anna", "get organisations --watch");

    join(&old);
    part(&old);

    let key = old.name("keys", "/spec/owner/user/user", "carl");
    old.tell(
        "anna",
        &format!(
            "delete key {key} --org dataport --yes
             delete user carl --org dataport --yes
             delete evidence c5-nord --yes
             delete findings tls-alt --yes"
        ),
    );

    old.tell("alice", "create administrator dataport --user emil --key emil.pub --yes");
    old.end();
}

const EVIDENCE: &str = "apiVersion: verbund.de/v1
kind: Evidence
metadata: {name: c5-nord}
spec:
  subject: {site: nord}
  kind: c5
  issuer: Audit
  document: 9f86d081884c7d659a2feaa0c55ad015a3bf4f1b2b0b822cd15d6c15b0f00a08
  validUntil: '2099-12-31T00:00:00Z'
";

/// Approves and withdraws proposals that need two coordinators.
fn decide(old: &Transcript) {
    let other = old.tell("alice", "federation set-policy other -f policy.yaml");
    let deletion = old.tell("alice", "delete policy residency --yes");
    old.tell("alice", "coordinator replace 2 --key dave.pub --yes");
    old.read("bob", &format!("describe proposal {}", subject(&other)));
    old.tell("bob", &format!("approve {} --yes", subject(&other)));
    old.tell("alice", &format!("reject {} --yes", subject(&deletion)));
    old.tell("anna", "coordinator declare-lost 2 --site nord --yes");
}

/// Replaces the root of nord.
fn replace_root(old: &Transcript) {
    let prepared = old.tell("anna", "keys rotate root prepare --out root.json --data-dir nord");
    let pin = prepared["pin"].as_str().unwrap();
    let waiting =
        old.tell("alice", &format!("federation replace-root root.json --fingerprint {pin} --yes"));
    old.tell("bob", &format!("approve {} --yes", subject(&waiting)));
    let status = "keys rotate root status --data-dir nord";
    old.wait("anna", status, |status| status["awaitedNodes"] == json!([]));
    old.tell(
        "anna",
        "keys rotate root status --data-dir nord
         keys rotate ca prepare --data-dir nord
         keys rotate ca activate --data-dir nord
         keys rotate ca taint --data-dir nord
         keys rotate ca revoke --data-dir nord --yes
         keys rotate root drop --data-dir nord --yes",
    );

    // Contexts get the new pin at once. The daemon follows a moment later, and renames this file last.
    let next_root = old.cli.path("nord/keys/root-new.pem");
    until_true("the daemon has not switched to the new root", || !next_root.exists());
}

/// Refuses a request of sued for admission, and approves the next one.
fn join(old: &Transcript) {
    site(old, "sued");
    let ask = |invitation: &str| {
        old.exits(
            "",
            &format!(
                "join {invitation}.invitation --config sued.yaml --land DE-BY --no-wait --key bert"
            ),
        );
        old.name("admissions", "/status/refused", Value::Null)
    };
    let first = ask("first");
    old.read("anna", "get sites\nget admissions");
    old.exits("anna", "describe site sued");
    old.tell("alice", &format!("reject site sued --reason nobody --hash {first} --yes"));
    let second = ask("second");
    old.tell("alice", &format!("approve site sued --hash {second} --yes"));
    old.tell("bob", &format!("approve site sued --hash {second} --yes"));
}

/// Has sued leave, excludes akdb, and has lgln leave.
fn part(old: &Transcript) {
    old.tell(
        "alice",
        "suspend site sued --reason leak --until 3d --yes
         resume site sued
         node replace 0.2 --accept running-node --yes
         exclude site sued --reason keys --file-only --out sued.json --yes",
    );
    old.tell("anna", "update site nord --land DE-HH");
    old.tell("bert", "leave site sued --no-wait --yes");

    old.tell("bob", "coordinator sealing-key");
    old.tell("alice", "exclude org akdb --reason keys --out akdb.json --yes");
    old.tell("bob", "approve akdb.json --yes");
    old.exits("bob", "describe directive akdb.json");
    old.tell("bob", "submit akdb.json --wait 1s");
    old.exits("bob", "submit akdb.json --site nord --wait 1s");
    old.exits("anna", "describe directive 1");
    old.list("anna", "directives");

    old.tell("alice", "create task later --summary Later --due 3d --directive 1");
    old.tell("fred", "leave org lgln --no-wait --yes");

    old.wait("anna", "audit list", |list| {
        list["items"].as_array().unwrap().iter().any(|one| one["kind"] == "recordDirective")
    });
    old.exits("anna", "audit report 1 --out report.html");
}

#[test]
#[ignore = "system: make test-system"]
fn key_and_audit_commands_keep_their_output() {
    let old = Transcript::new("keys");
    old.key(Coordinator, "bob");
    let [api, agents] = found(&old);
    age(&old);
    let _nord = serve(&old, &api);

    desk(&old);
    old.tell(
        "anna",
        &format!(
            "status
             node add nord --ca-dir nord --data-dir nord-2 --address 127.0.0.1:1
             update node 0.2 --address 127.0.0.1:2 --address api={agents}
             delete node 0.2 --yes
             coordinator appoint --threshold 1 --coordinator bob.pub --out first.json"
        ),
    );

    old.tell("", "approve appointment first.json --data-dir nord --yes");
    let submitted = old.tell("anna", "submit first.json");
    let first = submitted["appointment"].as_str().unwrap();
    old.read("anna", "get coordinators");
    old.list("anna", "appointments");
    old.tell("anna", &format!("reject appointment {first} --site nord"));
    old.tell("alice", &format!("reject appointment {first}"));

    certify(&old);
    keep(&old);
    old.end();
}

/// Dates the founding back by thirteen months, so that the coordinator's key has lapsed.
fn age(old: &Transcript) {
    let read = |name: &str| std::fs::read_to_string(old.cli.path(name)).unwrap();
    let genesis = read("nord/genesis.json");
    let time = serde_json::from_str::<Value>(&genesis).unwrap()["time"].as_u64().unwrap();
    let earlier = genesis.replace(&time.to_string(), &(time - 400 * 24 * 3_600_000).to_string());
    let [id, earlier_id] = [&genesis, &earlier].map(|text| sha256(text.as_bytes()).to_string());
    old.file("nord/genesis.json", &earlier);
    for name in ["nord/enrolment.json", ".config/verbund/contexts.yaml"] {
        old.file(name, &read(name).replace(&id, &earlier_id));
    }
}

/// Runs the commands for keys, contexts and configurations.
fn desk(old: &Transcript) {
    old.text(
        "",
        "keys new --kind coordinator --out keys/spare
         keys new --kind user --out keys/user
         keys show keys/user
         keys new --kind agent --out agent",
    );
    old.exits(
        "",
        "version
         completion bash
         man pages
         keys ceremony root --site nord --federation dvc --data-dir nord --out protocol.html
         guard copy guard
         guard run --any-process -- true
         keys init --site other --data-dir other --federation dvc --pki-url http://other.example
         keys backup-check pkcs11:token=dvc?module-path=/nowhere --data-dir nord
         keys probe pkcs11:token=dvc?module-path=/nowhere
         retry nothing
         check --explain 104
         context add other --address 127.0.0.1:1 --data-dir nord --key keys/user
         context add other --replace --other sued=127.0.0.1:2",
    );

    old.tell("", "node config --config nord.yaml");
    old.read(
        "",
        "keys list keys
         check config --config nord.yaml
         node firewall-rules --config nord.yaml
         context list
         context show
         context show other",
    );
    old.exits("", "context use anna\ncontext remove other --yes");
    old.exits("anna", "context certificate --out reader.pem");

    // The results depend on the machine.
    for command in
        ["check --config nord.yaml", "check --pre --config nord.yaml --address 127.0.0.1:1"]
    {
        let said = old.run("anna", "json", command);
        let checked = said.json();
        let codes = [("ok", 0), ("warning", 4), ("failed", 3)];
        assert!(
            codes
                .iter()
                .any(|(verdict, code)| checked["verdict"] == *verdict && said.code == *code),
            "{checked}"
        );
        for one in checked["checks"].as_array().unwrap() {
            let is_known = codes.iter().any(|(verdict, _)| one["verdict"] == *verdict);
            assert!(is_known && one["number"].is_u64() && one["found"].is_string(), "{one}");
        }
    }
}

/// Renews certificates with the root key in another directory.
fn certify(old: &Transcript) {
    let issued = old.tell("anna", "keys issued --data-dir nord");
    let is_users = |one: &&Value| one["name"].as_str().unwrap().contains("/user/");
    let serial =
        issued.as_array().unwrap().iter().rfind(is_users).unwrap()["serial"].as_str().unwrap();

    old.tell(
        "anna",
        &format!(
            "keys revoke {serial} --data-dir nord --yes
             keys rotate root prepare --out root.json --data-dir nord
             keys rotate root withdraw --data-dir nord --yes"
        ),
    );

    std::fs::create_dir(old.cli.path("safe")).unwrap();
    let copied =
        Command::new("cp").args(["-a", &old.cli.text("nord/keys"), &old.cli.text("safe")]).status();
    assert!(copied.unwrap().success());
    std::fs::remove_file(old.cli.path("nord/keys/root.key")).unwrap();

    old.tell(
        "anna",
        "keys rotate ca renew --request ca.csr --data-dir nord
         keys sign-ca ca.csr --out ca.pem --data-dir safe
         keys rotate ca renew --certificate ca.pem --data-dir nord
         keys rotate node --data-dir nord
         keys rotate ca prepare --request next.csr --data-dir nord
         keys sign-ca next.csr --out next.pem --data-dir safe
         keys rotate ca prepare --certificate next.pem --data-dir nord
         keys rotate ca withdraw --data-dir nord --yes
         keys rotate ca status --data-dir nord
         keys rotate sealing --data-dir nord --yes
         keys rotate sealing --forget --data-dir nord --yes
         node clear-alarms --data-dir nord --yes",
    );
}

/// Reads the audit log and makes a backup.
fn keep(old: &Transcript) {
    // The list ends at the last entry that a majority of sites has signed.
    old.wait("anna", "audit list", |list| {
        list["items"].as_array().unwrap().iter().any(|one| one["kind"] == "replaceSealingKey")
    });
    old.tell(
        "anna",
        "audit export --out audit
         backup create --out backup
         federation recover --dry-run
         federation recover --reason lost --yes
         check network --config nord.yaml",
    );

    old.tell(
        "",
        "audit verify audit
         audit list audit --from 0 --to 1
         backup verify backup
         backup restore backup --data-dir restored --ca-dir nord --found
         federation recover --report --data-dir nord",
    );

    old.read("anna", "audit list --author anna");
    old.sheet("anna", "audit list --author anna --csv -");
    assert!(old.first_line("anna", "", "ui --no-browser").starts_with("http://"));
}

const KFZ: &str = "apiVersion: verbund.de/v1
kind: Workload
metadata: {name: kfz}
spec:
  organisation: dataport
  requirements: {zone: internal, schutzbedarf: normal, confidentiality: internal, stage: production,
    amounts: {cpuMillis: 500, memoryBytes: 536870912, pods: 2}}
  mode: {parallel: {copies: 1}}
  stopBudget: 1000
  rto: 60
  failover: ask
  secrets: [db]
  manifests:
  - apiVersion: apps/v1
    kind: Deployment
    metadata: {name: web}
    spec:
      replicas: 1
      selector: {matchLabels: {app: web}}
      template:
        metadata: {labels: {app: web}}
        spec:
          securityContext: {runAsNonRoot: true, runAsUser: 10001, seccompProfile: {type: RuntimeDefault}}
          containers:
          - name: web
            image: registry.example/kfz@sha256:0000000000000000000000000000000000000000000000000000000000000000
            command: [/kfz]
            securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
";

const OTHERS: &str = "apiVersion: verbund.de/v1
kind: CatalogueEntry
metadata: {name: ablage}
spec: {organisation: dataport, schemaVersion: 1, document: {titel: Ablage}}
---
apiVersion: verbund.de/v1
kind: LicenceVeto
metadata: {name: nord.amt}
spec: {site: nord, workload: amt, reason: licence}
";

#[test]
#[ignore = "system: make test-system"]
fn workload_commands_keep_their_output() {
    let old = Transcript::new("workloads");
    old.key(User, "bert");
    let [api, agents_at_nord] = found(&old);
    let _nord = serve(&old, &api);

    old.tell(
        "alice",
        // On a busy machine, a site answers late and must not count as lost.
        "federation set-timings --lease 30s --margin 6s --unreachable-after 30s --yes
         create org akdb --display-name AKDB --role plattformbetreiber --role softwarebetreiber \
         --role cloud-service-kunde --administrator bert --administrator-key bert.pub",
    );

    old.exits("alice", "invite sued --org akdb --out sued.invitation");
    let [_, agents_at_sued] = site(&old, "sued");
    let join =
        "join sued.invitation --config sued.yaml --land DE-BY --no-wait --key bert --context bert";
    old.exits("", join);
    let sued = old.name("admissions", "/spec/request/site", "sued");
    old.tell("alice", &format!("approve site sued --hash {sued} --yes"));
    old.exits("", join);
    let _sued = start(&old, "serve --config sued.yaml", "sued.log");
    old.wait("bert", "get sites", |sites| sites["items"].is_array());

    old.tell(
        "bert",
        "create role bert plattformbetreiber --org akdb
         create role bert softwarebetreiber --org akdb
         create role bert cloud-service-kunde --org akdb",
    );
    old.tell(
        "anna",
        "create role anna softwarebetreiber --org dataport
         create role anna cloud-service-anbieter --org dataport",
    );

    let add = |context, name, agents, facts| {
        old.tell(
            context,
            &format!("cluster add {name} --agent-dir {name} --agents {agents} {facts}"),
        );
        start(&old, &format!("cluster agent --data-dir {name} --simulated"), &format!("{name}.log"))
    };
    let _agents = [
        add(
            "anna",
            "nord-1",
            agents_at_nord,
            "--coordinates 54.3233,10.1228 --fallback --network landesnetz",
        ),
        add(
            "bert",
            "sued-1",
            agents_at_sued,
            "--site sued --coordinates 48.1,11.5 --fallback --label a=b",
        ),
    ];

    old.wait("anna", "get clusters", |clusters| {
        clusters["items"]
            .as_array()
            .unwrap()
            .iter()
            .all(|cluster| cluster["status"]["observation"]["ready"] == true)
    });

    place(&old);
    look(&old);
    shift(&old);
    exclude(&old);
    old.end();
}

/// Starts amt at sued, and kfz at nord with a standby at sued.
fn place(old: &Transcript) {
    let copies = |workload: &str, count: usize| {
        old.wait("anna", &format!("get placements {workload}"), |placement| {
            let copies = placement["status"]["copies"].as_array();
            copies.is_some_and(|copies| {
                copies.len() == count && copies.iter().all(|copy| copy["phase"] == "ready")
            })
        });
    };

    old.file("kfz.yaml", KFZ);
    old.file("others.yaml", OTHERS);
    old.file(
        "amt.yaml",
        &KFZ.replace("kfz", "amt")
            .replace("dataport", "akdb")
            .replace("secrets: [db]", "customer: akdb"),
    );
    old.file("pw", "secret");
    old.file("db.env", "USER=kfz\n");
    old.text("", "plan --render -f kfz.yaml");

    old.tell("bert", "apply -f amt.yaml\ncreate consent amt --customer akdb --site sued");
    copies("amt", 1);

    old.tell("bert", "cluster cordon sued-1");
    old.tell(
        "anna",
        "apply -f others.yaml
         plan -f kfz.yaml
         apply -f kfz.yaml
         secret set db --workload kfz --from-file password=pw --from-env-file db.env --delegate true --yes",
    );
    copies("kfz", 1);
    old.tell("bert", "cluster uncordon sued-1");

    old.file(
        "kfz.yaml",
        &KFZ.replace("  stopBudget", "  standby: {distance: georedundant}\n  stopBudget"),
    );
    let plan = old.tell("anna", "plan -f kfz.yaml");
    old.tell(
        "anna",
        &format!("apply -f kfz.yaml --plan {}", plan[0]["planOfFiles"].as_str().unwrap()),
    );
    copies("kfz", 2);
}

/// Reads everything about the workloads.
fn look(old: &Transcript) {
    old.tell(
        "anna",
        "create change std --workload kfz --description Standard
         create incident slow --workload kfz --reason slow
         create exception near --workload kfz --reason near --expires 3d",
    );
    old.tell("alice", "approve exception near --yes");

    old.read(
        "anna",
        "get workloads
         describe workload kfz
         get secrets
         describe secret db --workload kfz
         get changes --workload kfz
         get change std
         get incidents --open
         get incident slow
         get exceptions
         get exception near
         get consents
         get clusters
         describe cluster nord-1
         get capacity",
    );
    old.list("anna", "catalogue workloads placements leases licence-vetoes secrets");

    old.tell(
        "anna",
        "plan -f kfz.yaml --server
         why kfz
         why kfz --cluster sued-1
         get events kfz
         logs kfz --tail 1",
    );
    old.text("anna", "logs kfz");
}

/// Moves the workloads.
fn shift(old: &Transcript) {
    old.tell("anna", "delete licence-vetoes nord.amt --yes");
    old.tell(
        "bert",
        "create consent amt --customer akdb --site sued --site nord
         move amt --to nord-1 --yes
         delete data amt --cluster sued-1 --yes",
    );

    old.tell(
        "anna",
        "move kfz --to sued-1 --yes
         move kfz --back --yes
         failover kfz --accept data-loss --yes
         drill kfz --report drill.html --yes
         cluster confirm-stopped kfz --cluster nord-1 --epoch 1 --yes
         close incident slow
         get incidents
         close change std --review good
         secret reseal db --workload kfz --from-file password=pw --from-env-file db.env --delegate true --yes
         secret reseal db --workload kfz --data-dir nord --to sued --yes
         secret set old --workload kfz --from-file password=pw --yes
         delete secret old --workload kfz --yes",
    );

    old.exits("anna", "cluster enrol nord-1 --agent-dir other");
    old.tell("alice", "reject exception near --reason over --yes");
    old.tell("bert", "delete consent amt --yes");
}

/// Excludes akdb with its site, and hands its workload over to dataport.
fn exclude(old: &Transcript) {
    old.tell("alice", "exclude org akdb --reason keys --out akdb.json --yes\nsubmit akdb.json");
    let waiting = old.tell("alice", "update workload amt --org dataport --yes");
    old.tell("anna", &format!("approve {} --yes", subject(&waiting)));
    old.tell(
        "anna",
        "get secrets --to-rotate\ndelete workloads amt --yes\ndelete workload kfz --yes",
    );
    old.wait("anna", "get workloads", |workloads| workloads["items"] == json!([]));
    old.tell("anna", "delete cluster nord-1 --yes");
}
