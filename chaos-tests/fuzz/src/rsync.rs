//! The output of rsync, in which a user of an application chooses the names of files.

use std::os::unix::ffi::OsStrExt as _;
use std::path::{Component, Path};

use verbund_files::list::List;
use verbund_files::output::{Errors, Item};

use crate::Target;

/// No path leaves the volume, and each one is the same after rsync's escaping.
pub fn target() -> Target {
    let seeds = [
        &b"|>f+++++++++|5|2026/12/29-13:46:20|a/n\\#012l\\#134#123|"[..],
        b"|*deleting  |0|1970/01/01-00:00:00|d/q/|",
        b"|.d         |4096|2026/12/29-13:46:20|./|",
        b"|cL+++++++++|11|2026/12/29-13:46:16|l|\xff|",
    ];

    Target::new(seeds.map(<[u8]>::to_vec), |line| {
        let mut errors = Errors::default();
        errors.see(&String::from_utf8_lossy(line));
        assert!(errors.outcome(Some(12)).is_err());
        List(line.to_vec()).stamps();

        let Ok(Some(item)) = Item::parse(line) else { return false };
        assert!(
            item.path.components().all(|part| matches!(part, Component::Normal(_))),
            "{item:?}"
        );
        if item.path != Path::new("") {
            let again = [&b"|.f         |0||"[..], &escaped(&item.path), b"|"].concat();
            assert_eq!(Item::parse(&again).unwrap().unwrap().path, item.path);
        }
        true
    })
}

fn escaped(path: &Path) -> Vec<u8> {
    let escape = |byte: &u8| match byte {
        b'\\' | ..b' ' => format!("\\#{byte:03o}").into_bytes(),
        _ => vec![*byte],
    };
    path.as_os_str().as_bytes().iter().flat_map(escape).collect()
}
