//! Wrong clocks, expired roots and a wide blackout end with the manual's steps, without a recovery.
//! libfaketime shifts the time that the processes of one test see.

use std::process::Command;
use std::time::Duration;

use verbund_kit::{Process, Said, Site, UserCli, WAIT_TIMEOUT, clock};

use crate::sites::{RAFT, found, join, new_site, site_with_pki, two_sites};

/// Returns a user whose commands and daemons follow [`shift`].
fn with_shifted_clock() -> UserCli {
    let cli = UserCli::temporary().unwrap();
    let program = clock::shifted_program(&cli.path("")).unwrap();
    cli.with_binary(program)
}

fn shift(cli: &UserCli, days: u32) {
    clock::shift(&cli.path(""), days).unwrap();
}

fn call(cli: &UserCli, line: &str) -> Said {
    cli.call(&line.split(' ').collect::<Vec<_>>())
}

fn three_voters(cli: &UserCli) -> ([Site; 3], [Process; 3]) {
    three_voters_of(cli, site_with_pki)
}

fn three_voters_of(cli: &UserCli, site: fn(&UserCli, &str) -> Site) -> ([Site; 3], [Process; 3]) {
    let sites = ["nord", "sued", "west"].map(|name| site(cli, name));
    let daemons =
        [found(cli, &sites[0]), join(cli, &sites[1], "DE-BY"), join(cli, &sites[2], "DE-NW")];
    for context in ["one", "sued", "west"] {
        cli.until(&["--context", context, "status"], |said| said.out.contains("3 of 3 voters"));
    }
    (sites, daemons)
}

/// Returns the command with which anna creates a user.
fn write(cli: &UserCli, user: &str) -> String {
    cli.new_key("user", user).unwrap();
    format!("--context anna create user {user} --key {user}.pub --org dataport")
}

fn until_written(cli: &UserCli, user: &str) {
    let is_there = |said: &Said| said.code == 0 || said.err.contains("exists");
    cli.until(&write(cli, user).split(' ').collect::<Vec<_>>(), is_there);
}

fn until_alarm(cli: &UserCli, alarm: &str, command: &str) {
    let said =
        cli.until(&["--context", "one", "status"], |said| said.out.contains(alarm)).expect(3);
    assert!(said.out.contains(command), "{}", said.all());
}

/// Runs a command that submits a directive. Receipts may be missing.
#[track_caller]
fn submit(cli: &UserCli, line: &str) {
    let said = call(cli, line);
    assert!(matches!(said.code, 0 | 4), "{}", said.all());
}

#[test]
#[ignore = "long: make e2e WHAT=long"]
fn common_jump_heals_alone_or_is_confirmed() {
    let cli = &with_shifted_clock();
    let _running = three_voters(cli);

    shift(cli, 30);
    until_alarm(cli, "clocks-jumped", "set-time");
    assert_ne!(call(cli, &write(cli, "early")).code, 0);
    shift(cli, 0);
    until_written(cli, "corrected");

    shift(cli, 30);
    until_alarm(cli, "clocks-jumped", "set-time");
    submit(cli, "--context one federation set-time --yes");
    until_written(cli, "confirmed");
}

#[test]
#[ignore = "long: make e2e WHAT=long"]
fn time_is_set_back_with_a_voter_that_lacks_the_wrong_entries() {
    let cli = &with_shifted_clock();
    let ([nord, sued, west], daemons) = three_voters(cli);
    drop(daemons);

    shift(cli, 30);
    let (_nord, at_sued) = (nord.serve(cli).unwrap(), sued.serve(cli).unwrap());
    until_written(cli, "future");
    drop(at_sued);

    shift(cli, 0);
    let _west = west.serve(cli).unwrap();
    until_alarm(cli, "log-time-ahead", "set-time");
    assert_ne!(call(cli, &write(cli, "stalled")).code, 0);

    submit(cli, "--context one federation set-time --yes");
    until_written(cli, "present");
    assert!(call(cli, "--context west get users").expect(0).out.contains("future"));
    assert!(!call(cli, "--context one status").out.contains("log-time-ahead"));

    // The list verifies the audit log.
    cli.until(&["--context", "one", "audit", "list"], |said| said.out.contains("present"));
}

#[test]
#[ignore = "long: make e2e WHAT=long"]
fn expired_roots_are_replaced_together_and_alone() {
    let cli = &with_shifted_clock();
    let (sites, daemons) = three_voters(cli);
    drop(daemons);

    shift(cli, 1830);
    let mut refused = sites[0].serve(cli).unwrap();
    assert!(!refused.wait(WAIT_TIMEOUT).unwrap().success());
    assert!(refused.log_tail().contains("root prepare --out"), "{}", refused.log_tail());

    let prepare = |site: &str| {
        let rotate = |step: &str| call(cli, &format!("keys rotate {step} --data-dir {site}/data"));
        let prepared = rotate(&format!("root prepare --out {site}.json -o json")).expect(8);
        rotate("ca renew").expect(4);
        prepared.json()["pin"].as_str().unwrap().to_owned()
    };
    let [nord, sued, west] = std::thread::scope(|scope| {
        let each = ["nord", "sued", "west"].map(|site| scope.spawn(move || prepare(site)));
        each.map(|thread| thread.join().unwrap())
    });
    let [_nord, at_sued, _west] = sites.each_ref().map(|site| site.serve(cli).unwrap());
    let pin = |context: &str, pin: &str| {
        call(cli, &format!("context add {context} --replace --pin {pin}")).expect(0);
    };
    for context in ["anna", "sued", "west"] {
        cli.until(&["--context", context, "status"], |said| said.err.contains("replace-root"));
    }

    let replace = "--context one federation replace-root --yes";
    submit(
        cli,
        &format!("{replace} nord.json sued.json --fingerprint {nord} --fingerprint {sued}"),
    );
    pin("anna", &nord);
    until_written(cli, "two-roots");

    // Control: nobody trusts the third root without a directive.
    pin("one", &nord);
    pin("west", &west);
    assert!(call(cli, "--context one status").out.contains("2 of 3 voters"));

    submit(cli, "--context west submit directive-1-replace-root.json --wait 1s");
    submit(cli, &format!("{replace} west.json --fingerprint {west}"));
    drop(at_sued);
    until_written(cli, "three-roots");
}

fn shell(cli: &UserCli, line: &str) {
    Said::of(Command::new("sh").args(["-ec", line]).current_dir(cli.path(""))).unwrap().expect(0);
}

/// Lets an authority's PKI answer a request, in the file `answer.pem`.
fn certify(cli: &UserCli, request: &str, days: u32) {
    let line = format!(
        "test -e pki.pem || openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-384 -nodes \
             -subj /CN=authority -days 900 -keyout pki.key -out pki.pem
         openssl x509 -req -in {request} -CA pki.pem -CAkey pki.key -sha384 -days {days} \
             -copy_extensions copy -out answer.pem"
    );
    shell(cli, &line);
}

/// Returns a site whose CA is below an authority's PKI, and is valid for 30 days.
fn site_below_an_authority(cli: &UserCli, name: &str) -> Site {
    let (site, request) = (new_site(cli, name), format!("{name}.csr"));
    let init = format!("keys init --site {name} --federation dvc --data-dir {name}/data");
    call(cli, &format!("{init} --csr {request}")).expect(0);

    certify(cli, &request, 30);
    let said = call(cli, &format!("{init} --ca-certificate answer.pem"));
    assert!(matches!(said.code, 0 | 4), "{}", said.all());
    site
}

/// nord has two nodes, and gets a new key. west keeps its key, and has missed new coordinators. sued
/// stays off.
#[test]
#[ignore = "long: make e2e WHAT=long"]
fn expired_cas_below_an_authority_are_replaced() {
    let cli = &with_shifted_clock();
    let ([nord, _, west], [at_nord, at_sued, at_west]) =
        three_voters_of(cli, site_below_an_authority);
    let renew = |site: &str, more: &str| {
        call(cli, &format!("keys rotate ca renew --data-dir {site}/data -o json{more}"))
    };
    assert!(renew("nord", "").expect(1).all().contains("ca prepare"), "the CA is still valid");

    let mut second = new_site(cli, "second");
    second.name = "nord".to_owned();
    second.configure(cli, RAFT).unwrap();
    let add = "--context anna node add nord --ca-dir nord/data --data-dir second/data";
    call(cli, &format!("{add} --address {}", second.peer_address())).expect(0);
    let at_second = second.serve(cli).unwrap();
    second.add_context(cli, "second", "anna").unwrap();
    cli.until(&["--context", "second", "get", "users"], |said| said.code == 0);

    drop(at_west);
    cli.new_key("coordinator", "c2").unwrap();
    nord.add_context(cli, "two", "c2").unwrap();
    let keys = "--coordinator c1.pub --coordinator c2.pub";
    call(cli, &format!("--context one coordinator set {keys} --threshold 2 --yes")).expect(0);
    // No command shows that the voters have signed the roster.
    std::thread::sleep(Duration::from_secs(3));
    drop((at_nord, at_sued, at_second));

    shift(cli, 40);
    let mut refused = nord.serve(cli).unwrap();
    assert!(!refused.wait(WAIT_TIMEOUT).unwrap().success());
    assert!(refused.log_tail().contains("keys rotate ca renew"), "{}", refused.log_tail());

    renew("nord", " --request next.csr").expect(8);
    let mut replace = "--context one federation replace-root --yes".to_owned();
    let pins = [("nord", "next.csr"), ("west", "west.csr")].map(|(site, request)| {
        certify(cli, request, 400);
        renew(site, " --certificate answer.pem").expect(8);

        // The step can be repeated.
        let said = renew(site, " --certificate answer.pem").expect(8).json();
        let [file, pin] = ["file", "pin"].map(|field| said[field].as_str().unwrap().to_owned());
        replace += &format!(" {file} --fingerprint {pin}");
        pin
    });
    shell(cli, "cp -p nord/data/keys/ca* second/data/keys");
    let _running = [&nord, &second, &west].map(|site| site.serve(cli).unwrap());
    cli.until(&["--context", "anna", "status"], |said| said.err.contains("replace-root"));

    call(cli, &replace).expect(8);
    call(cli, "--context two approve directive-1-replace-root.json --yes").expect(0);
    for (context, pin) in [("anna", &pins[0]), ("second", &pins[0]), ("west", &pins[1])] {
        submit(cli, "--context one submit directive-1-replace-root.json --wait 1s");
        call(cli, &format!("context add {context} --replace --pin {pin}")).expect(0);
    }

    until_written(cli, "replaced");
    for context in ["second", "west"] {
        cli.until(&["--context", context, "get", "users"], |said| said.out.contains("replaced"));
    }
    let list = ["--context", "anna", "get", "directives", "-o", "json"];
    cli.until(&list, |said| said.out.contains("replaceRoots"));
    assert!(call(cli, "--context anna status").expect(3).out.contains("ca renew"), "sued is next");
}

#[test]
#[ignore = "long: make e2e WHAT=long"]
fn two_coordinators_waive_the_wait_after_a_blackout() {
    let cli = &with_shifted_clock();
    let ([nord, _], daemons) = two_sites(cli);
    drop(daemons);

    shift(cli, 2);
    let _nord = nord.serve(cli).unwrap();
    until_alarm(cli, "voter-waits", "waive-wait");
    assert!(call(cli, "--context one federation recover --dry-run").err.contains("waive-wait"));

    let refused = call(cli, "--context anna federation waive-wait --out waiver.json --yes");
    assert!(refused.expect(1).err.contains("context of a coordinator"));
    assert!(!cli.path("waiver.json").exists());

    // Control: one signature changes nothing.
    call(cli, "--context one federation waive-wait --out waiver.json --yes").expect(8);
    assert!(!matches!(call(cli, "--context one submit waiver.json").code, 0 | 4));
    assert_ne!(call(cli, &write(cli, "stalled")).code, 0);

    call(cli, "--context two approve waiver.json --yes").expect(0);
    submit(cli, "--context two submit waiver.json --wait 1s");
    until_written(cli, "waived");
    assert!(!call(cli, "--context one status").out.contains("voter-waits"));
}
