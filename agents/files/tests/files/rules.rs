//! Single cases of the rules, with the stand-in for rsync.

use std::fs;
use std::path::{Path, PathBuf};

use tempfile::TempDir;
use verbund_agent_core::files::protocol::{Fate, FinalPass, LISTING_INTERVAL, Status, Task};
use verbund_files::history::State;
use verbund_files::kept::{self, Kept};
use verbund_files::output::{Errors, Item, Outcome};
use verbund_files::receiver::Receiver;
use verbund_files::report::Reporter;
use verbund_files::trouble::Trouble;
use verbund_files::volume::{Stamp, Volume};
use verbund_files::{sender, state};
use verbund_model::resource::{Discard, Discarded, FileTrouble};

use crate::folder::{self, files, write_at};
use crate::stand_in::{StandIn, task};

const PUT_BACK: Option<FinalPass> = Some(FinalPass { round: 1, returns_kept_files: true });

fn volumes<const N: usize>() -> (TempDir, [Volume; N]) {
    let folder = folder::temporary();
    let volumes = std::array::from_fn(|site| Volume::new(folder.path().join(site.to_string())));
    volumes.iter().for_each(|volume: &Volume| fs::create_dir(&volume.root).unwrap());
    (folder, volumes)
}

/// Starts a receiver, and makes one pass at the time `now`.
fn pass_with(
    (from, to): (&Volume, &Volume),
    task: &Task,
    final_pass: Option<FinalPass>,
    now: u64,
) -> Result<Status, FileTrouble> {
    let mut receiver = Receiver::start(to, task, final_pass).unwrap();
    let mut source = StandIn { from, to, without: None, meanwhile: &|| Ok(()) };
    while receiver.pass(&mut source, now).map_err(|trouble| trouble.kind)? == Outcome::Blocked {}
    Ok(receiver.status())
}

fn pass(from: &Volume, to: &Volume) -> Result<Status, FileTrouble> {
    pass_with((from, to), &task(0), None, 0)
}

fn write(volume: &Volume, paths: &[&str], second: u64) {
    paths.iter().for_each(|path| write_at(&volume.root, path, &second.to_string(), second));
}

fn content(volume: &Volume) -> String {
    let files = files(&volume.root).into_iter();
    files.map(|(path, content)| format!("{}={content} ", path.display())).collect()
}

fn fates(volume: &Volume) -> Vec<(String, Fate)> {
    let all = kept::all(volume).unwrap().into_iter();
    all.map(|file| (file.path.display().to_string(), file.fate)).collect()
}

/// The old site has late files from second 2, and follows a site with files from second 3.
fn after_failover() -> (TempDir, [Volume; 2]) {
    let (folder, [old, new]) = volumes();
    write(&old, &["both/x", "both/y", "calm/x", "same"], 1);
    pass(&old, &new).unwrap();

    write(&old, &["both/new", "both/x", "both/y", "calm/x", "late/x", "link/x"], 2);
    write(&new, &["both/x", "calm/other", "link"], 3);
    pass(&new, &old).unwrap();
    (folder, [old, new])
}

#[test]
fn complete_until_is_the_second_last_pass() {
    let (_folder, [from, to]) = volumes();
    let until = |now| pass_with((&from, &to), &task(0), None, now).unwrap().complete_until;
    assert_eq!([until(10), until(20), until(30)], [None, Some(10), Some(20)]);
}

#[test]
fn fates_follow_rule_8() {
    let (_folder, [old, new]) = after_failover();
    let wanted = [
        ("both/new", Fate::Returns),
        ("both/x", Fate::Stays),
        ("both/y", Fate::Stays),
        ("calm/x", Fate::Replaces),
        ("late/x", Fate::Returns),
        ("link/x", Fate::Stays),
    ];
    assert_eq!(fates(&old), wanted.map(|(path, fate)| (path.to_owned(), fate)));
    assert_eq!(content(&old), content(&new));
}

#[test]
fn takeover_drops_only_returned_files() {
    let (_folder, [old, new]) = after_failover();
    assert_eq!(pass_with((&new, &old), &task(0), PUT_BACK, 9).unwrap().complete_until, Some(9));
    sender::prepare(&old, &task(1)).unwrap();

    let wanted = "both/new=2 both/x=3 both/y=1 calm/other=3 calm/x=2 late/x=2 link=3 same=1 ";
    assert_eq!(content(&old), wanted);
    let kept: Vec<String> = fates(&old).into_iter().map(|(path, _)| path).collect();
    assert_eq!(kept, ["calm/x", "both/x", "both/y", "link/x"]);
    assert_eq!(fates(&old)[0].1, Fate::Stays);
}

#[test]
fn ended_move_undoes_the_put_back() {
    let (_folder, [old, new]) = after_failover();
    let before = fates(&old);
    pass_with((&new, &old), &task(0), PUT_BACK, 9).unwrap();
    assert!(Receiver::start(&old, &task(0), PUT_BACK).unwrap().is_done());

    pass(&new, &old).unwrap();
    assert_eq!(content(&old), content(&new));
    sender::prepare(&old, &task(1)).unwrap();
    assert_eq!(fates(&old), before);
}

#[test]
fn final_pass_leaves_kept_files_unless_asked() {
    let (_folder, [old, new]) = after_failover();
    let final_pass = Some(FinalPass { round: 4, returns_kept_files: false });
    assert_eq!(pass_with((&new, &old), &task(0), final_pass, 9).unwrap().final_pass, Some(4));
    assert_eq!(content(&old), content(&new));
}

#[test]
fn refusal_of_a_restored_source_outlasts_its_counter() {
    let (_folder, [from, to, backup]) = volumes();
    pass(&from, &to).unwrap();
    folder::copy(&from.root, &backup.root);
    write(&from, &["new"], 1);
    pass(&from, &to).and_then(|_| pass(&from, &to)).unwrap();

    for _ in 0..20 {
        assert_eq!(pass(&backup, &to), Err(FileTrouble::OlderSource));
    }
    assert_eq!(content(&to), "new=1 ");
}

#[test]
fn order_to_discard_the_copy_works_once() {
    let (_folder, [first, second, to]) = volumes();
    write(&first, &["first"], 1);
    write(&to, &["foreign"], 1);
    assert_eq!(pass(&first, &to), Err(FileTrouble::OtherVolume));
    assert!(!to.own("").exists());

    let task = Task { discard: Some(Discard { index: 7, what: Discarded::Copy }), ..task(0) };
    assert_eq!(pass_with((&first, &to), &task, None, 0).unwrap().discarded, 7);
    assert_eq!(pass_with((&second, &to), &task, None, 0), Err(FileTrouble::OtherVolume));
    assert_eq!(content(&to), "first=1 ");
}

#[test]
fn only_an_order_for_kept_files_deletes_them() {
    let order = |index, what| Task { discard: Some(Discard { index, what }), ..task(0) };
    let (_folder, [old, new]) = after_failover();
    pass_with((&new, &old), &order(1, Discarded::Copy), None, 0).unwrap();
    assert_eq!(fates(&old).len(), 6);
    Receiver::start(&old, &order(2, Discarded::KeptFiles), None).unwrap();
    assert_eq!(fates(&old), []);

    let (_folder, [old, _]) = after_failover();
    assert_eq!(sender::prepare(&old, &order(3, Discarded::Everything)).unwrap().discarded, 3);
    assert_eq!(fates(&old), []);
}

#[test]
fn sender_of_another_claim_is_not_followed() {
    let (_folder, [from, to]) = volumes();
    let task = Task { claim: "other".to_owned(), ..task(0) };
    assert_eq!(pass_with((&from, &to), &task, None, 0), Err(FileTrouble::Unreachable));
}

#[test]
fn rotation_keeps_old_files_whenever_the_source_dies() {
    for reads in 0..20 {
        let (_folder, [from, to]) = volumes();
        write(&from, &["log.1"], 1);
        write(&from, &["log"], 2);
        pass(&from, &to).unwrap();
        fs::rename(from.root.join("log.1"), from.root.join("log.2")).unwrap();
        fs::rename(from.root.join("log"), from.root.join("log.1")).unwrap();
        write(&from, &["log"], 3);

        let left = std::cell::Cell::new(reads);
        let lost = || Trouble::new(FileTrouble::Unreachable, "");
        let meanwhile = || if left.replace(left.get() - 1) > 0 { Ok(()) } else { Err(lost()) };
        let mut source = StandIn { from: &from, to: &to, without: None, meanwhile: &meanwhile };
        Receiver::start(&to, &task(0), None).unwrap().pass(&mut source, 0).ok();
        assert!(content(&to).contains("=1") && content(&to).contains("=2"), "{}", content(&to));
    }
}

#[test]
fn broken_comparison_ends_the_pass() {
    let (_folder, [from, to]) = volumes();
    write(&from, &["a"], 1);
    pass(&from, &to).unwrap();
    write(&from, &["a"], 2);

    let first = std::cell::Cell::new(Some(Trouble::new(FileTrouble::Failed, "")));
    let meanwhile = || first.take().map_or(Ok(()), Err);
    let mut source = StandIn { from: &from, to: &to, without: None, meanwhile: &meanwhile };
    Receiver::start(&to, &task(0), None).unwrap().pass(&mut source, 0).unwrap_err();
    assert_eq!(content(&to), "a=1 ");
}

#[test]
fn torn_write_leaves_the_state_before_it() {
    let (_folder, [volume]) = volumes();
    let mut state = State::default();
    for term in 0..70 {
        state = state.taken_over(u64::MAX - term);
        state::save(&volume, &state).unwrap();
    }
    let before = fs::read(volume.own("state")).unwrap();
    state::save(&volume, &State { discarded: 9, ..state.clone() }).unwrap();

    let mut torn = fs::read(volume.own("state")).unwrap();
    let last = (0..torn.len()).rfind(|at| torn[*at] != before[*at]).unwrap();
    torn[last] = before[last];
    fs::write(volume.own("state"), torn).unwrap();
    assert_eq!(state::load(&volume), Ok(state));
}

#[test]
fn listing_is_bounded_and_repeated() {
    let stamp = Stamp { size: 0, seconds: -1, nanoseconds: 0 };
    let path = PathBuf::from("\u{1}".repeat(4_000));
    let kept = vec![Kept { folder: PathBuf::new(), path, stamp, fate: Fate::Returns }; 1_500];

    let (task, mut log) = (task(0), Vec::new());
    let mut reporter = Reporter::new(&task, &mut log);
    (0..LISTING_INTERVAL + 1).for_each(|_| reporter.report(Status::default(), &kept, None));

    let log = String::from_utf8(log).unwrap();
    let listings = log.lines().enumerate().filter(|(_, line)| line.starts_with("{\"kept\""));
    let numbers: Vec<usize> = listings.map(|(number, _)| number).collect();
    assert_eq!(numbers, [0, LISTING_INTERVAL as usize]);
    assert!(log.lines().all(|line| line.len() < 200_000));
    assert!(log.lines().last().unwrap().contains("\"kept\":1500"));
}

#[test]
fn item_outside_the_volume_is_an_error() {
    let parse = |name: &str| Item::parse(format!("|*deleting  |0||{name}|").as_bytes());
    assert_eq!(parse("a\\#012|b/").unwrap().unwrap().path, Path::new("a\n|b"));
    for name in ["/a", "../a", "a/\\#056\\#056/b", "a\\#000", ""] {
        assert!(parse(name).is_err(), "{name}");
    }
}

#[test]
fn exit_code_23_needs_a_harmless_cause() {
    let outcome = |lines: &[&str]| {
        let mut errors = Errors::default();
        lines.iter().for_each(|line| errors.see(line));
        errors.outcome(Some(23)).map_err(|trouble| trouble.kind)
    };
    let harmless =
        "rsync: [generator] failed to set permissions on \"/volume/.\": Not permitted (1)";
    let unreadable = "rsync: [sender] send_files failed to open \"a (28)\": Permission denied (13)";

    assert_eq!(outcome(&[harmless]), Ok(Outcome::Done));
    assert_eq!(outcome(&[harmless, unreadable]), Err(FileTrouble::Unreadable));
    assert_eq!(outcome(&[harmless, "something new"]), Err(FileTrouble::Failed));
    assert_eq!(outcome(&[]), Err(FileTrouble::Failed));
}
