//! Reads the values of secrets: from files, from a file with lines `KEY=VALUE`, or from standard
//! input. Errors contain no values.
//!
//! Parsers for `.env` files remove quotes and expand `$NAME`, which would change a password without
//! notice. So lines are parsed here, and each value stays literal.

use std::fs::File;
use std::io::{self, Read as _};
use std::path::Path;

use verbund_client::failure::Failure;
use verbund_keys::SecretValues;
use verbund_model::FileText;
use verbund_texts::{listed, t};
use zeroize::Zeroizing;

/// Maximum size in bytes of one value, and of all lines.
const MOST: u64 = 128 * 1024;
const STDIN: &str = "-";

/// Reads the values that the command line names. Fails if there are none, if a key is invalid or
/// given twice, or if a file cannot be read.
pub fn read(
    files: &[String],
    env_file: Option<&Path>,
    tell: &mut (dyn FnMut(&str) + Send),
) -> Result<SecretValues, Failure> {
    let mut values = SecretValues::default();
    let of_stdin = |path: &str| path == STDIN;
    let stdin = files.iter().filter(|file| of_stdin(split(file).1)).count()
        + usize::from(env_file == Some(Path::new(STDIN)));
    if stdin > 1 {
        return Err(Failure::usage(t!("secret-stdin-once")));
    }

    for file in files {
        let (key, path) = split(file);
        let key = match key {
            Some(key) => key.to_owned(),
            None if of_stdin(path) => return Err(Failure::usage(t!("secret-stdin-key"))),
            None => Path::new(path)
                .file_name()
                .map(|name| name.to_string_lossy().into_owned())
                .unwrap_or_default(),
        };
        put(&mut values, &key, bytes(Path::new(path))?)?;
    }
    if let Some(path) = env_file {
        lines(&mut values, &bytes(path)?, path, tell)?;
    }

    if values.is_empty() {
        return Err(Failure::usage(t!("secret-no-value")).remedy(t!("secret-no-value-remedy")));
    }
    Ok(values)
}

/// Reads lines `KEY=VALUE` that somebody typed. Errors contain no values.
pub fn of_text(text: &str, tell: &mut (dyn FnMut(&str) + Send)) -> Result<SecretValues, Failure> {
    let mut values = SecretValues::default();
    lines(&mut values, text.as_bytes(), Path::new(&t!("secret-typed")), tell)?;
    if values.is_empty() {
        return Err(Failure::usage(t!("secret-no-value")));
    }
    Ok(values)
}

/// Splits `KEY=FILE`. Without a key, the name of the file is used as the key.
fn split(file: &str) -> (Option<&str>, &str) {
    file.split_once('=').map_or((None, file), |(key, path)| (Some(key), path))
}

/// Returns true if Kubernetes accepts it as a key of a Secret.
fn is_key(key: &str) -> bool {
    let fits = |b: u8| b.is_ascii_alphanumeric() || b == b'-' || b == b'_' || b == b'.';
    (1..=253).contains(&key.len()) && key.bytes().all(fits) && key != "." && !key.starts_with("..")
}

fn put(values: &mut SecretValues, key: &str, value: Zeroizing<Vec<u8>>) -> Result<(), Failure> {
    if !is_key(key) {
        return Err(Failure::usage(t!("secret-key", key = key)));
    }
    match values.insert(key.to_owned(), value) {
        None => Ok(()),
        Some(_) => Err(Failure::usage(t!("secret-key-twice", key = key))),
    }
}

/// Reads a file, or standard input for `-`. The content stays as it is, including a line end.
pub fn bytes(path: &Path) -> Result<Zeroizing<Vec<u8>>, Failure> {
    // Reserve enough memory at the start, because growing would leave copies of the secret behind.
    let mut read = Zeroizing::new(Vec::with_capacity(1 << 18));
    let result = if path == Path::new(STDIN) {
        io::stdin().lock().take(MOST + 1).read_to_end(&mut read)
    } else {
        File::open(path).and_then(|file| file.take(MOST + 1).read_to_end(&mut read))
    };
    result.map_err(|error| {
        Failure::new(t!(
            "words-file-io",
            path = path.display().to_string(),
            reason = verbund_errors::io(&error)
        ))
    })?;

    if read.len() as u64 > MOST {
        return Err(Failure::new(t!(
            "secret-too-long",
            path = path.display().to_string(),
            most = MOST
        )));
    }
    Ok(read)
}

/// Reads lines `KEY=VALUE`, and skips empty lines and comments. The value is everything after the
/// `=`. `tell` receives a warning if a part of it may be unintended. Errors contain the number of
/// the line but not its text, because what looks like a key may be the rest of a value.
fn lines(
    values: &mut SecretValues,
    text: &[u8],
    path: &Path,
    tell: &mut (dyn FnMut(&str) + Send),
) -> Result<(), Failure> {
    let shown = path.display().to_string();
    // Comments may be in any encoding.
    let text = Zeroizing::new(FileText::decode(text).lossy().into_owned());
    let mut rest =
        text.lines().flat_map(|line| line.split('\r')).map(str::as_bytes).enumerate().peekable();

    while let Some((number, line)) = rest.next() {
        let line = line.trim_ascii_start();
        if line.is_empty() || line.starts_with(b"#") {
            continue;
        }

        let is_last = rest.peek().is_none_or(|(_, next)| next.trim_ascii().is_empty());
        let wrong = |why: Odd| {
            Failure::usage(t!(
                "secret-line",
                path = shown.as_str(),
                line = number + 1,
                reason = why.text()
            ))
        };
        let (key, value) = read_line(line, is_last).map_err(wrong)?;
        if values.insert(key.to_owned(), Zeroizing::new(value.to_vec())).is_some() {
            return Err(wrong(Odd::Twice));
        }

        let parts = unusual(value);
        if !parts.is_empty() {
            let parts = listed(parts);
            tell(&t!(
                "secret-line-literal",
                path = shown.as_str(),
                line = number + 1,
                key = key,
                parts = parts
            ));
        }
    }

    Ok(())
}

/// Returns the parts of a value that other programs would leave out.
fn unusual(value: &[u8]) -> Vec<String> {
    let has_comment = value.windows(2).any(|pair| matches!(pair, [b' ' | b'\t', b'#']));
    let parts = [
        (value.starts_with(b"\"") || value.starts_with(b"'"), t!("secret-line-quotes")),
        (has_comment, t!("secret-line-comment")),
        (value.trim_ascii() != value, t!("secret-line-blanks")),
        (value.windows(2).any(|pair| pair == "\u{a0}".as_bytes()), t!("secret-line-copied-space")),
    ];
    parts.into_iter().filter_map(|(is_there, text)| is_there.then_some(text)).collect()
}

/// A mistake in a line.
enum Odd {
    Encoding,
    Continued,
    Form,
    Export,
    Spaces,
    Quote,
    Padding,
    Twice,
}

impl Odd {
    fn text(&self) -> String {
        match self {
            Self::Encoding => t!("secret-line-encoding"),
            Self::Continued => t!("secret-line-continued"),
            Self::Form => t!("secret-line-form"),
            Self::Export => t!("secret-line-export"),
            Self::Spaces => t!("secret-line-spaces"),
            Self::Quote => t!("secret-line-quote"),
            Self::Padding => t!("secret-line-padding"),
            Self::Twice => t!("secret-line-twice"),
        }
    }
}

/// Splits a line at its first `=`. `is_last` is true if no text follows on the next line.
fn read_line(line: &[u8], is_last: bool) -> Result<(&str, &[u8]), Odd> {
    let is_odd = |line: &str| line.contains(['\0', char::REPLACEMENT_CHARACTER]);
    if std::str::from_utf8(line).ok().is_none_or(is_odd) {
        return Err(Odd::Encoding);
    }

    let at = line.iter().position(|byte| *byte == b'=').ok_or(Odd::Form)?;
    let (key, value) = (std::str::from_utf8(&line[..at]).map_err(|_| Odd::Form)?, &line[at + 1..]);
    if key.starts_with("export ") {
        return Err(Odd::Export);
    }
    if is_key(key.trim_end()) && key.ends_with([' ', '\t']) {
        return Err(Odd::Spaces);
    }
    if !is_key(key) {
        return Err(Odd::Form);
    }

    match value {
        // The end of a base64 text whose beginning is in another line.
        b"=" => Err(Odd::Padding),
        [quote @ (b'"' | b'\''), rest @ ..] if !rest.contains(quote) => Err(Odd::Quote),
        _ if !is_last && value.trim_ascii_end().ends_with(b"\\") => Err(Odd::Continued),
        _ => Ok((key, value)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(files: &[String], env_file: Option<&Path>) -> Result<SecretValues, Failure> {
        super::read(files, env_file, &mut |_| {})
    }

    #[test]
    fn file_content_is_kept_unchanged() {
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().join("tls.crt");
        std::fs::write(&path, b"one\ntwo\n\xff").unwrap();
        let path = path.display().to_string();

        let values = read(&[path.clone(), format!("other={path}")], None).unwrap();
        let all: Vec<_> = values.iter().collect();
        assert_eq!(all, [("other", &b"one\ntwo\n\xff"[..]), ("tls.crt", b"one\ntwo\n\xff")]);

        let twice = read(&[format!("k={path}"), format!("k={path}")], None).unwrap_err();
        assert!(twice.to_string().contains('k'), "{twice}");
        for wrong in ["a/b", "", "..a", "ä"] {
            assert!(read(&[format!("{wrong}={path}")], None).is_err(), "{wrong}");
        }
        assert!(
            read(&["k=/nonexistent/file".to_owned()], None)
                .unwrap_err()
                .to_string()
                .contains("/nonexistent")
        );
    }

    #[test]
    fn parses_key_value_lines() {
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().join("env");
        std::fs::write(&path, "# comment\n\nUSER=wohngeld\r\nPASSWORD=a=b \"c\"\n").unwrap();
        let values = read(&[], Some(&path)).unwrap();
        let all: Vec<_> = values.iter().collect();
        assert_eq!(all, [("PASSWORD", &b"a=b \"c\""[..]), ("USER", b"wohngeld")]);
        std::fs::write(&path, "A=1\rB=2\r").unwrap();
        let values = read(&[], Some(&path)).unwrap();
        assert_eq!(Vec::from_iter(values.iter()), [("A", &b"1"[..]), ("B", b"2")]);
        std::fs::write(&path, "USER=x\nhunter2\n").unwrap();
        let wrong = read(&[], Some(&path)).unwrap_err().to_string();
        assert!(wrong.contains('2') && !wrong.contains("hunter2"), "{wrong}");
    }

    #[test]
    fn errors_name_the_line_and_no_value() {
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().join("env");
        let of = |text: &str| {
            std::fs::write(&path, text).unwrap();
            read(&[], Some(&path))
        };

        for (text, line, word) in [
            ("BASE=\"Beispielbeispiel\nZweiteZeile12==\"\n", 1, "quote"),
            ("BASE='Beispielbeispiel\nZweite/Zeile1=='\n", 1, "quote"),
            ("A=b\nBASE=Beispielbeispiel\nZweiteZeile12==\n", 3, "base64"),
            ("BASE=Beispielbeispiel\nZweite/Zeile1=1\n", 2, "KEY=VALUE"),
            ("DB_USER = wohngeld\n", 1, "spaces"),
            ("export DB_USER=wohngeld\n", 1, "export"),
            ("A=b\nZweite=1\nZweite=2\n", 3, "already given"),
            ("JAVA_OPTS=-Xmx1g \\\n  -Dspring.password=eispiel\nPORT=8080\n", 1, "backslash"),
        ] {
            let wrong = of(text).unwrap_err().to_string();
            assert!(
                wrong.contains(&format!("line {line}:")) && wrong.contains(word),
                "{text}: {wrong}"
            );
            assert!(
                !wrong.contains("Zweite")
                    && !wrong.contains("eispiel")
                    && !wrong.contains("wohngeld"),
                "{wrong}"
            );
        }

        for (text, value) in [
            ("\u{feff}DB_USER=wohngeld\r\n", "wohngeld"),
            ("DB_USER=\"wohngeld\"\n", "\"wohngeld\""),
            ("  DB_USER=wohngeld", "wohngeld"),
            ("DB_USER=", ""),
        ] {
            let values = of(text).unwrap();
            assert_eq!(values.iter().collect::<Vec<_>>(), [("DB_USER", value.as_bytes())]);
        }
    }

    #[test]
    fn lines_from_powershell_are_read() {
        let utf_16: Vec<u8> =
            "\u{feff}STADT=Köln\r\n".encode_utf16().flat_map(u16::to_le_bytes).collect();
        let mut values = SecretValues::default();
        lines(&mut values, &utf_16, Path::new("env"), &mut |_| {}).unwrap();
        assert_eq!(values.iter().collect::<Vec<_>>(), [("STADT", "Köln".as_bytes())]);
    }

    #[test]
    fn lines_that_are_not_utf_8_are_refused() {
        for wrong in [&b"NAME=M\xfcller\nSTADT=K\xf6ln\n"[..], b"N\0A\0=\0x\0\n"] {
            let mut values = SecretValues::default();
            let error =
                lines(&mut values, wrong, Path::new("env"), &mut |_| {}).unwrap_err().to_string();
            assert!(error.contains("line 1:") && error.contains("UTF-8"), "{error}");
        }
    }

    #[test]
    fn warns_about_quotes_comments_and_blanks() {
        let text =
            "A=\"wohngeld\" # Konto\nB=5432   # Standard\nC=x \nD=a#b\nF=g\u{a0}h\nE=C:\\data\\\n";
        let (mut values, mut told) = (SecretValues::default(), Vec::new());
        lines(&mut values, text.as_bytes(), Path::new("env"), &mut |text| {
            told.push(text.to_owned())
        })
        .unwrap();

        let all: Vec<_> = values.iter().map(|(_, value)| value).collect();
        assert_eq!(
            all,
            [
                &b"\"wohngeld\" # Konto"[..],
                b"5432   # Standard",
                b"x ",
                b"a#b",
                b"C:\\data\\",
                "g\u{a0}h".as_bytes()
            ]
        );

        let told: Vec<_> = told.iter().map(|text| text.split_once(": ").unwrap().1).collect();
        assert_eq!(told.len(), 4, "{told:?}");
        assert!(told[0].contains("quotes") && told[0].contains('#'), "{told:?}");
        assert!(told[1].contains('#') && !told[1].contains("Standard"), "{told:?}");
        assert!(told[2].contains("spaces") && told[3].contains("non-breaking"), "{told:?}");
    }

    #[test]
    fn standard_input_is_read_once_and_needs_a_key() {
        assert!(read(&["a=-".to_owned(), "b=-".to_owned()], None).is_err());
        assert!(read(&["-".to_owned()], None).is_err());
        assert!(read(&[], None).is_err());
    }
}
