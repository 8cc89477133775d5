//! Checks what programs get from the commands of the released manuals: JSON, YAML, names, CSV,
//! values in tables, and exit codes. Sentences and headings may change, and JSON may get further
//! fields.
//!
//! Each folder in `old_commands/` was recorded with the real binary of that release. To add a
//! command, write it into a test here, and record again with each release:
//!
//! ```sh
//! VERBUND_RECORD=0.2 VERBUND_PROGRAM=$(.ci/install/old-release 0.2) \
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
         --pki-url http://nord.example",
    );
    addresses
}

fn serve(old: &Transcript, api: &str) -> Process {
    let running = start(old, "serve --config nord.yaml", "nord.log");
    old.exits("", &format!("context add anna --address {api} --data-dir nord --key anna"));
    old.wait("anna", "status", |status| status["role"] == "leader");
    old.tell("anna", "role bind anna plattformbetreiber --org dataport");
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
         org create akdb --display-name AKDB --role plattformbetreiber --administrator bert --administrator-key bert.pub
         org create lgln --display-name LGLN --role portal-nutzende --administrator fred --administrator-key fred.pub
         org update akdb --add-role softwarebetreiber --remove-role portal-nutzende
         org suspend akdb lgln --reason leak --until 3d --yes",
    );
    old.read("anna", "get suspensions");
    old.tell(
        "alice",
        "org resume akdb
         org resume lgln
         task set bsi --summary Notify --due 3d --organisation dataport
         task set tls-alt --summary Mend --due 2099-03-31 --organisation dataport",
    );

    old.file("report.md", "TLS 1.0\n");
    old.file("policy.yaml", "text: x\n");
    old.file("evidence.yaml", EVIDENCE);
    old.tell(
        "anna",
        "task done tls-alt --what off
         org update dataport --contact cloud@example
         user create carl --org dataport --key carl.pub
         user add-key carl --org dataport --key dora.pub
         role bind carl auditor --org dataport
         role bind carl plattformbetreiber --org dataport --site nord
         role unbind carl auditor --org dataport
         apply -f evidence.yaml
         finding report tls-alt --site nord --summary Portal --details report.md --to nord
         finding report old --site nord --summary Old
         finding delete old --yes",
    );
    old.text("", "finding open tls-alt --data-dir nord");

    old.tell(
        "alice",
        "evidence reject c5-nord --reason building --yes
         evidence accept c5-nord --yes
         policy set residency -f policy.yaml
         crypto plan --groups SECP256R1MLKEM768
         crypto apply --groups SECP256R1MLKEM768,secp384r1 --yes
         upgrade plan
         upgrade apply --yes
         invite sued --org akdb --out first.invitation
         invite sued --org akdb --out second.invitation
         proposal set-coordinators --threshold 2 --coordinator alice.pub --coordinator bob.pub --yes",
    );

    old.text("alice", "invite west --org akdb --contact 127.0.0.1:1");
    let west = old.name("invitations", "/spec/site", "west");
    old.tell("alice", &format!("invitation revoke {west}"));
    for name in ["bob", "bert", "fred"] {
        old.exits("", &format!("context add {name} --address {api} --data-dir nord --key {name}"));
    }
    decide(&old);
    replace_root(&old);

    old.read(
        "anna",
        "org list
         org show akdb
         user list
         role list
         node list
         policy list
         policy show residency
         proposal list
         coordinator list
         site list
         site show nord
         invitation list
         evidence list
         evidence show c5-nord
         finding list
         finding show tls-alt
         task list
         timings show
         crypto show
         get organisations akdb",
    );

    // Its table is the one that may change: today it shows all details.
    old.tell("anna", "describe sites nord");
    old.list(
        "anna",
        "federations organisations keys timings crypto-profiles crypto-abilities contacts evidence-reviews \
         coordinator-names",
    );
    old.watch("anna", "watch organisations --from 1");
    old.watch("anna", "get organisations --watch");

    join(&old);
    part(&old);

    let key = old.name("keys", "/spec/owner/user/user", "carl");
    old.tell(
        "anna",
        &format!(
            "user revoke-key {key} --org dataport --yes
             user delete carl --org dataport --yes
             evidence delete c5-nord --yes
             delete findings tls-alt --yes"
        ),
    );

    // It comes last, because it changes lists that older recordings contain.
    if old.has_commands_of("0.3") {
        old.tell("alice", "org appoint-administrator dataport --user emil --key emil.pub --yes");
    }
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
    let other = old.tell("alice", "policy set other -f policy.yaml");
    let deletion = old.tell("alice", "policy delete residency --yes");
    old.tell("alice", "coordinator replace 2 --key dave.pub --yes");
    old.read("bob", &format!("proposal show {}", subject(&other)));
    old.tell("bob", &format!("proposal approve {} --yes", subject(&other)));
    old.tell("alice", &format!("proposal withdraw {} --yes", subject(&deletion)));
    old.tell("anna", "coordinator declare-lost 2 --site nord --yes");
}

/// Replaces the root of nord.
fn replace_root(old: &Transcript) {
    let prepared = old.tell("anna", "keys rotate root prepare --out root.json --data-dir nord");
    let pin = prepared["pin"].as_str().unwrap();
    let waiting =
        old.tell("alice", &format!("site replace-root root.json --fingerprint {pin} --yes"));
    old.tell("bob", &format!("proposal approve {} --yes", subject(&waiting)));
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
    old.read("anna", "site list\nsite show sued\nget admissions");
    old.tell("alice", &format!("site refuse sued --reason nobody --hash {first} --yes"));
    let second = ask("second");
    old.tell("alice", &format!("site approve sued --hash {second} --yes"));
    old.tell("bob", &format!("site approve sued --hash {second} --yes"));
}

/// Has sued leave, excludes akdb, and has lgln leave.
fn part(old: &Transcript) {
    old.tell(
        "alice",
        "site suspend sued --reason leak --until 3d --yes
         site resume sued
         node replace-voter 0.2 --accept-running-node --yes
         site exclude sued --reason keys --file-only --out sued.json --yes",
    );
    old.tell("anna", "site update nord --land DE-HH");
    old.tell("bert", "site leave sued --no-wait --yes");

    // Without sealing keys, an exclusion stays out of the log, as in the first release. The
    // recording binary needs none.
    old.run("bob", "", "coordinator sealing-key");
    old.tell("alice", "org exclude akdb --reason keys --out akdb.json --yes");
    old.tell("bob", "directive sign akdb.json --yes");
    old.read("bob", "directive show akdb.json");
    old.tell("bob", "directive submit akdb.json --wait 1s");
    if old.has_commands_of("0.3") {
        old.exits("bob", "directive submit akdb.json --site nord --wait 1s");
    }
    old.read("anna", "directive list\ndirective show 1");
    old.list("anna", "directives");

    old.tell("alice", "task set later --summary Later --due 3d --directive 1");
    old.tell("fred", "org leave lgln --no-wait --yes");

    old.wait("anna", "audit list", |list| {
        list["items"].as_array().unwrap().iter().any(|one| one["kind"] == "recordDirective")
    });
    old.exits("anna", "directive report 1 --out report.html");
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
             node update 0.2 --address 127.0.0.1:2 --address api={agents}
             node remove 0.2 --yes
             coordinator appoint new --threshold 1 --coordinator bob.pub --out first.json"
        ),
    );

    old.tell("", "coordinator appoint sign first.json --data-dir nord --yes");
    let submitted = old.tell("anna", "coordinator appoint submit first.json");
    let first = submitted["appointment"].as_str().unwrap();
    old.read("anna", "coordinator list");
    old.list("anna", "appointments");
    old.tell("anna", &format!("coordinator appoint withdraw {first} --site nord"));
    old.tell("alice", &format!("coordinator appoint object {first}"));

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
         agent init --data-dir agent",
    );
    old.exits(
        "",
        "version
         completion bash
         man pages
         ceremony root --site nord --federation dvc --data-dir nord --out protocol.html
         guard copy guard
         guard run --any-process -- true
         init --site other --data-dir other --federation dvc --pki-url http://other.example
         keys backup-check pkcs11:token=dvc?module-path=/nowhere --data-dir nord
         keys probe pkcs11:token=dvc?module-path=/nowhere
         resume nothing
         check --explain 104
         context add other --address 127.0.0.1:1 --data-dir nord --key keys/user
         context add other --replace --other sued=127.0.0.1:2",
    );

    old.tell("", "config show --config nord.yaml");
    old.read(
        "",
        "keys list keys
         config check --config nord.yaml
         network matrix --config nord.yaml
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
         alarm clear --data-dir nord --yes",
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
         recover plan
         recover draw --reason lost --yes
         network check --config nord.yaml",
    );

    old.tell(
        "",
        "audit verify audit
         audit list audit --from 0 --to 1
         backup verify backup
         backup restore backup --data-dir restored --ca-dir nord --found
         recover report --data-dir nord",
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
        "timings set --lease 30s --margin 6s --unreachable-after 30s --yes
         org create akdb --display-name AKDB --role plattformbetreiber --role softwarebetreiber \
         --role cloud-service-kunde --administrator bert --administrator-key bert.pub",
    );

    old.exits("alice", "invite sued --org akdb --out sued.invitation");
    let [_, agents_at_sued] = site(&old, "sued");
    let join =
        "join sued.invitation --config sued.yaml --land DE-BY --no-wait --key bert --context bert";
    old.exits("", join);
    let sued = old.name("admissions", "/spec/request/site", "sued");
    old.tell("alice", &format!("site approve sued --hash {sued} --yes"));
    old.exits("", join);
    let _sued = start(&old, "serve --config sued.yaml", "sued.log");
    old.wait("bert", "get sites", |sites| sites["items"].is_array());

    old.tell(
        "bert",
        "role bind bert plattformbetreiber --org akdb
         role bind bert softwarebetreiber --org akdb
         role bind bert cloud-service-kunde --org akdb",
    );
    old.tell(
        "anna",
        "role bind anna softwarebetreiber --org dataport
         role bind anna cloud-service-anbieter --org dataport",
    );

    let add = |context, name, agents, facts| {
        old.tell(
            context,
            &format!("cluster add {name} --agent-dir {name} --agents {agents} {facts}"),
        );
        start(&old, &format!("agent run --data-dir {name} --simulated"), &format!("{name}.log"))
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

    old.wait("anna", "list clusters", |clusters| {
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
    old.text("", "workload render -f kfz.yaml");

    old.tell("bert", "apply -f amt.yaml\nconsent give amt --customer akdb --site sued");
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
    old.tell("anna", &format!("apply -f kfz.yaml --plan {}", plan[0]["plan"].as_str().unwrap()));
    copies("kfz", 2);
}

/// Reads everything about the workloads.
fn look(old: &Transcript) {
    old.tell(
        "anna",
        "change open std --workload kfz --description Standard
         incident open slow --workload kfz --reason slow
         exception request near --workload kfz --reason near --expires 3d",
    );
    old.tell("alice", "exception approve near --yes");

    old.read(
        "anna",
        "workload list
         workload show kfz
         secret list
         secret show db --workload kfz
         change list --workload kfz
         change show std
         incident list
         incident show slow
         exception list
         exception show near
         consent list
         cluster list
         cluster show nord-1
         capacity",
    );
    old.list("anna", "catalogue workloads placements leases licence-vetoes secrets");

    old.tell(
        "anna",
        "plan -f kfz.yaml --server
         why kfz
         why kfz --cluster sued-1
         events kfz
         logs kfz --tail 1",
    );
    old.text("anna", "logs kfz");
}

/// Moves the workloads.
fn shift(old: &Transcript) {
    old.tell("anna", "delete licence-vetoes nord.amt --yes");
    old.tell(
        "bert",
        "consent give amt --customer akdb --site sued --site nord
         relocate amt --to nord-1 --yes
         workload clear amt --cluster sued-1 --yes",
    );

    old.tell(
        "anna",
        "relocate kfz --to sued-1 --yes
         failback kfz --yes
         failover kfz --accept-loss --yes
         drill kfz --report drill.html --yes
         fence confirm kfz --cluster nord-1 --epoch 1 --yes
         incident close slow
         incident list --all
         change close std --review good
         secret reseal db --workload kfz --from-file password=pw --from-env-file db.env --delegate true --yes
         secret reseal db --workload kfz --data-dir nord --to sued --yes
         secret set old --workload kfz --from-file password=pw --yes
         secret delete old --workload kfz --yes",
    );

    if old.has_commands_of("0.3") {
        old.exits("anna", "cluster enrol nord-1 --agent-dir other");
    }
    old.tell("alice", "exception end near --reason over --yes");
    old.tell("bert", "consent withdraw amt --yes");
}

/// Excludes akdb with its site, and hands its workload over to dataport.
fn exclude(old: &Transcript) {
    old.tell(
        "alice",
        "org exclude akdb --reason keys --out akdb.json --yes\ndirective submit akdb.json",
    );
    let waiting = old.tell("alice", "workload hand-over amt --to dataport --yes");
    old.tell("anna", &format!("proposal approve {} --yes", subject(&waiting)));
    old.tell(
        "anna",
        "secret list --to-rotate\ndelete workloads amt --yes\ndelete workload kfz --yes",
    );
    old.wait("anna", "list workloads", |workloads| workloads["items"] == json!([]));
    old.tell("anna", "cluster remove nord-1 --yes");
}
