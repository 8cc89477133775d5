//! Finds the commands in a text, so that they can be set as code. Texts are shared with the command
//! line, and those of rules come from users, so they have no markup.

const PROGRAMS: [&str; 4] = ["verbund ", "kubectl ", "helm ", "cosign "];
/// What stands before a command, and what ends it then.
const DELIMITERS: [(&str, &[&str]); 5] = [
    ("\"", &["\""]),
    ("„", &["“"]),
    ("`", &["`"]),
    ("(", &[")", ", "]),
    (": ", &[". ", ", ", "; ", " (", ")", "\n"]),
];

/// Splits a text into the part before its first command, that command, and the rest.
pub fn split(text: &str) -> Option<(&str, &str, &str)> {
    let starts = PROGRAMS.iter().flat_map(|program| text.match_indices(program));
    let delimited = starts.filter_map(|(start, _)| {
        let found = DELIMITERS.iter().find(|(before, _)| text[..start].ends_with(before));
        found.map(|(_, ends)| (start, *ends))
    });
    let (start, ends) = delimited.min()?;

    let (before, rest) = text.split_at(start);
    let end = ends.iter().filter_map(|end| rest.find(end)).min();
    let (command, after) = rest.split_at(end.unwrap_or_else(|| rest.trim_end_matches('.').len()));
    Some((before, command, after))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn command_ends_with_its_quote_or_sentence() {
        for (text, command) in [
            (
                "Setzen Sie es: verbund cluster add C --label a=b.example",
                Some("verbund cluster add C --label a=b.example"),
            ),
            ("See: verbund check --site nord (since 12:00)", Some("verbund check --site nord")),
            ("Run: verbund status. Then wait.", Some("verbund status")),
            ("Run: verbund status.", Some("verbund status")),
            ("„kubectl rollout restart“ oder „verbund status“", Some("kubectl rollout restart")),
            ("Add one (verbund cluster add).", Some("verbund cluster add")),
            ("helm was not found, and verbund needs it", None),
        ] {
            assert_eq!(split(text).map(|(_, command, _)| command), command, "{text}");
        }
    }
}
