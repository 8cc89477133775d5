use std::ffi::OsStr;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Lang {
    De,
    En,
}

impl Lang {
    /// Chooses the language by `--lang`, or else by `LC_ALL`, `LC_MESSAGES` and `LANG`, in this
    /// order (POSIX, 8.2). Reads the raw arguments, because the help must be in the right language
    /// before they are parsed. The parser checks the value of `--lang`.
    pub fn choose<S: AsRef<OsStr>>(
        arguments: &[S],
        variable: impl Fn(&str) -> Option<String>,
    ) -> Self {
        if let Some(wanted) = from_arguments(arguments) {
            return Self::from_locale(&wanted);
        }
        let set = |name: &&str| variable(name).filter(|value| !value.is_empty());
        ["LC_ALL", "LC_MESSAGES", "LANG"]
            .iter()
            .find_map(set)
            .map_or(Self::En, |locale| Self::from_locale(&locale))
    }

    /// Returns the language tag (BCP 47).
    #[must_use]
    pub const fn tag(self) -> &'static str {
        match self {
            Self::De => "de",
            Self::En => "en",
        }
    }

    /// Returns German for locales and language tags of the language `de`, and English for all
    /// others.
    #[must_use]
    pub fn from_locale(locale: &str) -> Self {
        let language = locale.split(['_', '.', '@', '-']).next().unwrap_or_default();
        if language.eq_ignore_ascii_case("de") { Self::De } else { Self::En }
    }
}

fn from_arguments<S: AsRef<OsStr>>(arguments: &[S]) -> Option<String> {
    let mut texts =
        arguments.iter().map(|a| a.as_ref().to_string_lossy()).take_while(|a| a != "--");
    while let Some(text) = texts.next() {
        if text == "--lang" {
            return texts.next().map(std::borrow::Cow::into_owned);
        }
        if let Some(value) = text.strip_prefix("--lang=") {
            return Some(value.to_owned());
        }
    }
    None
}

#[cfg(test)]
mod tests {
    use super::*;

    fn choose(arguments: &[&str], variables: &[(&str, &str)]) -> Lang {
        Lang::choose(arguments, |name| {
            variables.iter().find(|(n, _)| *n == name).map(|(_, v)| (*v).to_owned())
        })
    }

    #[test]
    fn flag_overrides_environment() {
        assert_eq!(choose(&["verbund", "--lang", "en"], &[("LANG", "de_DE.UTF-8")]), Lang::En);
        assert_eq!(choose(&["verbund", "status", "--lang=de"], &[]), Lang::De);
        assert_eq!(choose(&["verbund", "--", "--lang=de"], &[]), Lang::En);
    }

    #[test]
    fn variables_are_read_in_posix_order() {
        assert_eq!(choose(&[], &[("LANG", "de_DE.UTF-8")]), Lang::De);
        assert_eq!(choose(&[], &[("LANG", "de_DE.UTF-8"), ("LC_ALL", "C")]), Lang::En);
        assert_eq!(choose(&[], &[("LC_ALL", ""), ("LC_MESSAGES", "de_AT")]), Lang::De);
        assert_eq!(choose(&[], &[("LANG", "denglish")]), Lang::En);
        assert_eq!(choose(&[], &[]), Lang::En);
    }
}
