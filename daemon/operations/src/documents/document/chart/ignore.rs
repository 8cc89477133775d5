//! The rules of a chart's `.helmignore`. They differ from those of Git: a negated rule skips
//! everything that it does not match.

use std::ops::RangeInclusive;

/// Helm adds this rule to those of each chart.
const HIDDEN_TEMPLATES: &str = "templates/.?*";

pub struct Ignore(Vec<Rule>);

struct Rule {
    /// One pattern for each part of a path.
    parts: Vec<Vec<Token>>,
    /// If false, only the last part of a path is compared.
    is_from_root: bool,
    is_negated: bool,
    is_for_folders: bool,
}

enum Token {
    /// `*`
    Any,
    /// One character in these ranges or, if negated, outside them.
    One { ranges: Vec<RangeInclusive<char>>, is_negated: bool },
}

impl Ignore {
    /// Parses the file. An invalid rule is left out, and Helm reports it later.
    #[must_use]
    pub fn parse(text: &str) -> Self {
        let lines = text.lines().map(str::trim);
        let lines = lines.filter(|line| !line.is_empty() && !line.starts_with('#'));
        Self(lines.chain([HIDDEN_TEMPLATES]).filter_map(Rule::parse).collect())
    }

    /// Returns true if Helm skips this path within the chart.
    #[must_use]
    pub fn skips(&self, path: &str, is_folder: bool) -> bool {
        let parts: Vec<Vec<char>> = path.split('/').map(|part| part.chars().collect()).collect();
        self.0.iter().any(|rule| rule.matches(&parts, is_folder) != rule.is_negated)
    }
}

impl Rule {
    fn parse(line: &str) -> Option<Self> {
        let rest = line.strip_prefix('!').unwrap_or(line);
        let pattern = rest.strip_suffix('/').unwrap_or(rest);
        let parts = pattern.strip_prefix('/').unwrap_or(pattern).split('/');

        Some(Self {
            parts: parts.map(tokens).collect::<Option<_>>()?,
            is_from_root: pattern.contains('/'),
            is_negated: rest != line,
            is_for_folders: pattern != rest,
        })
    }

    fn matches(&self, path: &[Vec<char>], is_folder: bool) -> bool {
        let path = if self.is_from_root { path } else { &path[path.len().saturating_sub(1)..] };
        (is_folder || !self.is_for_folders)
            && path.len() == self.parts.len()
            && self.parts.iter().zip(path).all(|(tokens, name)| fits(tokens, name))
    }
}

/// Parses a pattern of Go's `filepath.Match`.
fn tokens(pattern: &str) -> Option<Vec<Token>> {
    let (mut rest, mut all) = (pattern.chars().peekable(), Vec::new());
    let unescaped = |c: char, rest: &mut dyn Iterator<Item = char>| match c {
        '\\' => rest.next(),
        _ => Some(c),
    };

    while let Some(c) = rest.next() {
        let (mut ranges, mut is_negated) = (Vec::new(), c == '?');
        match c {
            '*' => {
                all.push(Token::Any);
                continue;
            }
            '?' => {}
            '[' => {
                is_negated = rest.next_if_eq(&'^').is_some();
                while ranges.is_empty() || rest.next_if_eq(&']').is_none() {
                    let low = unescaped(rest.next()?, &mut rest)?;
                    let is_range = rest.next_if_eq(&'-').is_some();
                    let high = if is_range { unescaped(rest.next()?, &mut rest)? } else { low };
                    ranges.push(low..=high);
                }
            }
            _ => ranges.push(unescaped(c, &mut rest).map(|c| c..=c)?),
        }
        all.push(Token::One { ranges, is_negated });
    }
    Some(all)
}

/// Returns true if the tokens match the whole name.
fn fits(tokens: &[Token], name: &[char]) -> bool {
    // Whether the tokens so far match the start of the name that has this length.
    let mut matched = vec![false; name.len() + 1];
    matched[0] = true;

    for token in tokens {
        let Some(shortest) = matched.iter().position(|is| *is) else { return false };
        match token {
            Token::Any => matched[shortest..].fill(true),
            Token::One { ranges, is_negated } => {
                for (at, c) in name.iter().enumerate().rev() {
                    let is_listed = ranges.iter().any(|range| range.contains(c));
                    matched[at + 1] = matched[at] && is_listed != *is_negated;
                }
                matched[0] = false;
            }
        }
    }
    matched[name.len()]
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rules_skip_the_same_paths_as_in_helm() {
        // A path with a slash at its end is a folder.
        for (rule, skipped, kept) in [
            ("*.bak", "a/b.bak", "a.bak/b"),
            (" test/ \r\n", "a/test/", "test"),
            ("/a.txt", "a.txt", "b/a.txt"),
            ("docs/*.md", "docs/a.md", "docs/a/b.md"),
            ("a?[b-dx]", "aüc", "aüe"),
            ("[^a]*", "b", "ab"),
            ("\\*", "*", "a"),
            ("!*.yaml", "a.txt", "a.yaml"),
            ("# a\n[a", "templates/.a", "# a"),
        ] {
            let ignore = Ignore::parse(rule);
            let skips = |path: &str| ignore.skips(path.trim_end_matches('/'), path.ends_with('/'));
            assert!(skips(skipped) && !skips(kept), "{rule}");
        }
    }
}
