//! Groups of commands in the main help, the most frequent ones first.

use clap::Command;
use verbund_texts::t;

/// Where the Debian package installs the manual.
const MANUAL: &str = "/usr/share/doc/verbund/html/index.html";

/// The groups, each with its commands. The main help omits all other commands.
const GROUPS: &[(&str, &[&str])] = &[
    ("help-group-look", &["status", "get", "describe", "why", "logs", "audit", "ui"]),
    (
        "help-group-workloads",
        &[
            "plan", "apply", "delete", "move", "failover", "drill", "secret", "create", "update",
            "close", "order", "portal",
        ],
    ),
    (
        "help-group-members",
        &[
            "approve",
            "reject",
            "submit",
            "invite",
            "suspend",
            "resume",
            "exclude",
            "coordinator",
            "federation",
        ],
    ),
    (
        "help-group-node",
        &["found", "join", "leave", "serve", "check", "node", "cluster", "keys", "backup"],
    ),
    ("help-group-desk", &["context", "completion"]),
];

/// Lists the commands of the main help in their groups, and names the manual.
pub fn grouped(root: Command) -> Command {
    let header = *root.get_styles().get_header();
    let is_shown = |name: &str| GROUPS.iter().any(|(_, names)| names.contains(&name));
    let root = root.mut_subcommands(|command| {
        let is_hidden = !is_shown(command.get_name());
        command.hide(is_hidden)
    });

    let find = |name: &str| root.get_subcommands().find(|command| command.get_name() == name);
    let width =
        GROUPS.iter().flat_map(|(_, names)| *names).map(|name| name.len()).max().unwrap_or(0);

    let mut text = String::new();
    for (heading, names) in GROUPS {
        text += &format!("{header}{}:{header:#}\n", verbund_texts::text(heading, &[]));
        for command in names.iter().filter_map(|name| find(name)) {
            let about = command.get_about().map(ToString::to_string).unwrap_or_default();
            text += &format!("  {:width$}  {about}\n", command.get_name());
        }
    }

    text += &format!("{header}{}:{header:#}\n{{options}}", t!("help-options"));
    let about = format!("{{about}}\n{}", t!("help-manual", path = MANUAL));
    let template = t!("help-template").replace("{about-with-newline}", &about);
    root.help_template(template.replace("{all-args}", &text))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_visible_command_is_in_one_group() {
        let root = super::super::command();
        let mut grouped: Vec<&str> = GROUPS.iter().flat_map(|(_, names)| *names).copied().collect();
        let shown = root.get_subcommands().filter(|command| !command.is_hide_set());
        let mut all: Vec<&str> = shown.map(Command::get_name).collect();
        grouped.sort_unstable();
        all.sort_unstable();
        assert_eq!(grouped, all);
    }

    #[test]
    fn main_help_fits_on_a_screen() {
        let help = super::super::command().render_help().to_string();
        assert!(help.lines().count() <= 60, "{help}");
        assert!(help.lines().all(|line| line.chars().count() <= 100), "{help}");
    }

    #[test]
    fn main_help_shows_groups_and_options() {
        let help = super::super::command().render_help().to_string();
        for part in [
            &verbund_texts::text("help-group-node", &[]),
            "  failover ",
            "--context",
            MANUAL,
            &t!("help-options"),
        ] {
            assert!(help.contains(part), "{part}: {help}");
        }
    }
}
