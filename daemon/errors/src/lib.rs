//! Translates errors of lower crates, which have only English texts, into the language of the
//! process. Unknown errors keep their text.
//!
//! **Never in this crate**: errors of crates that depend on this one. Those use `t!` themselves, or
//! their caller translates them. And no input or output.

mod manifest;
mod tls;
mod values;

use std::error::Error;
use std::io;
use std::num::ParseIntError;
use std::path::Path;
use std::str::ParseBoolError;

use verbund_identity::{DirectiveError, TokenError as InvitationError};
use verbund_keys::custody::{CreateError, KdfError, PassphraseError, ReadError, UnlockError};
use verbund_keys::{
    FileError, IssueError, Mechanism, OpenError, OpenSecretError, PassphraseSource, SignError,
    SiteKeysError, SourceError, TokenError, TokenUriError,
};
use verbund_model::phrase::ToPhrase as _;
use verbund_model::{Phrase, Refusal};
use verbund_texts::{form, local, t};
use verbund_tls::{AttemptError, DialError, ProxyError, TrustError};

pub use self::manifest::unfit;
pub use self::tls::tls;

/// Data directory of the service.
const SERVICE: &str = "/var/lib/verbund";

/// Returns the question for a passphrase or a PIN.
pub fn question(question: verbund_keys::Question<'_>) -> String {
    use verbund_keys::Question as Q;
    match question {
        Q::Passphrase(of) => t!("words-ask-passphrase", of = of),
        Q::NewPassphrase(of) => t!("words-ask-new", of = of),
        Q::Again(of) => t!("words-ask-again", of = of),
        Q::Pin(token) => t!("words-ask-pin", token = token),
    }
}

/// Returns an error and its causes in one line, translated where possible.
#[must_use]
pub fn chain(error: &(dyn Error + 'static)) -> String {
    let mut text = String::new();
    let mut next = Some(error);

    while let Some(error) = next {
        let known = of(error);
        let own = error.to_string();
        let said = known.clone().unwrap_or_else(|| own.clone());
        if text.is_empty() {
            text = said;
        } else if text.contains(&own) {
            // The outer error repeats the inner one, so its translation goes there.
            text = text.replace(&own, &said);
        } else if !text.contains(&said) {
            text = format!("{text}: {said}");
        }
        // Translated errors contain their causes.
        next = if known.is_some() { None } else { error.source() };
    }
    text
}

/// Returns the error in the language of the process, with a remedy. Returns `None` for types that
/// are not known here.
#[must_use]
pub fn of(error: &(dyn Error + 'static)) -> Option<String> {
    if let Some(error) = error.downcast_ref::<SiteKeysError>() {
        return site_keys(error);
    }
    if let Some(error) = error.downcast_ref::<CreateError>() {
        return error.source().and_then(of);
    }
    if let Some(error) = error.downcast_ref::<ReadError>() {
        return Some(read(error));
    }
    if let Some(error) = error.downcast_ref::<UnlockError>() {
        return Some(unlock(error));
    }
    if let Some(error) = error.downcast_ref::<TokenError>() {
        return Some(token(error));
    }
    if let Some(error) = error.downcast_ref::<TokenUriError>() {
        return Some(token_uri(error));
    }
    if let Some(IssueError::Sign(error)) = error.downcast_ref() {
        return of(error);
    }
    if let Some(IssueError::CaNotValid { what, not_before, not_after }) = error.downcast_ref() {
        return Some(ca_not_valid(what, not_before.unix_timestamp(), not_after.unix_timestamp()));
    }
    if let Some(SignError::Token(error)) = error.downcast_ref() {
        return Some(token(error));
    }
    if let Some(OpenError::Token(error)) = error.downcast_ref() {
        return Some(token(error));
    }
    if let Some(error) = error.downcast_ref::<OpenSecretError>() {
        return Some(secret(error));
    }
    if let Some(error) = error.downcast_ref::<SourceError>() {
        return Some(source(error));
    }
    if let Some(error) = error.downcast_ref::<FileError>() {
        return Some(file(error));
    }
    if let Some(error) = error.downcast_ref::<KdfError>() {
        return matches!(error, KdfError::Derive { .. }).then(|| t!("words-memory"));
    }
    if let Some(error) = error.downcast_ref::<PassphraseError>() {
        return Some(passphrase(error));
    }

    if let Some(error) = error.downcast_ref::<DirectiveError>() {
        return Some(phrase(&error.to_phrase()));
    }
    if let Some(error) = error.downcast_ref::<Refusal>() {
        return Some(refusal(error));
    }
    if let Some(error) = error.downcast_ref::<DialError>() {
        return Some(dial(error));
    }
    if let Some(error) = error.downcast_ref::<InvitationError>() {
        return Some(invitation(error));
    }

    if error.is::<serde_json::Error>()
        || error.is::<ParseIntError>()
        || error.is::<ParseBoolError>()
    {
        return Some(form(&error.to_string()));
    }
    values::of(error).or_else(|| error.downcast_ref().and_then(known_io))
}

/// Describes a CA that cannot issue, because it has expired or the clock is wrong. `what` is the
/// root, or the site's issuing CA.
fn ca_not_valid(what: &str, not_before: i64, not_after: i64) -> String {
    let now = std::time::SystemTime::now()
        .duration_since(std::time::UNIX_EPOCH)
        .map_or(0, |since| since.as_secs());
    if i64::try_from(now).is_ok_and(|now| now < not_before) {
        return t!(
            "words-ca-not-yet",
            from = of_seconds(not_before),
            now = of_seconds(now.cast_signed())
        );
    }
    let end = of_seconds(not_after);
    if what == "root" { t!("words-root-ended", end = end) } else { t!("words-ca-ended", end = end) }
}

#[must_use]
pub fn refusal(refusal: &Refusal) -> String {
    phrase(&refusal.phrase())
}

/// Returns the text of a refusal, in the language and the time zone of the process.
#[must_use]
pub fn phrase(said: &Phrase) -> String {
    verbund_texts::phrase(verbund_texts::lang(), said, &local)
}

/// Returns the reason for each address that could not be dialled.
#[must_use]
pub fn dial(error: &DialError) -> String {
    if error.attempts.is_empty() {
        return t!("words-no-address");
    }
    let one = |(address, error): &(verbund_tls::Address, AttemptError)| {
        format!("{address}: {}", attempt(error))
    };
    error.attempts.iter().map(one).collect::<Vec<_>>().join("; ")
}

/// Returns the reason why an address could not be dialled.
#[must_use]
pub fn attempt(error: &AttemptError) -> String {
    match error {
        AttemptError::Resolve(_) => t!("words-unresolved"),
        AttemptError::Connect(error) => io(error),
        AttemptError::Proxy(ProxyError::Silent { proxy, within, .. }) => {
            t!("words-proxy-silent", proxy = proxy.to_string(), seconds = within.as_secs())
        }
        AttemptError::Proxy(error) => t!("words-proxy", reason = error.to_string()),
        AttemptError::Untrusted(TrustError::Pin { pin }) => {
            t!("words-other-anchor", pin = pin.as_str())
        }
        AttemptError::Untrusted(TrustError::NotYetValid { id, not_before, now }) => {
            t!(
                "words-not-yet-valid",
                id = id.to_string(),
                from = of_seconds(*not_before),
                now = of_seconds(*now)
            )
        }
        AttemptError::Untrusted(TrustError::Expired { id, not_after, now }) => {
            t!(
                "words-certificate-expired",
                id = id.to_string(),
                until = of_seconds(*not_after),
                now = of_seconds(*now)
            )
        }
        AttemptError::Untrusted(error) => t!("words-untrusted", reason = error.to_string()),
        AttemptError::Tls(error) if tls::is_other_protocol(error) => {
            t!("words-alpn")
        }
        // A proxy accepts connections even if there is no server behind it.
        AttemptError::Tls(error)
            if matches!(
                error.kind(),
                io::ErrorKind::UnexpectedEof | io::ErrorKind::ConnectionReset
            ) =>
        {
            t!("words-hung-up")
        }
        AttemptError::Tls(error) => t!("words-tls", reason = tls(error)),
        AttemptError::Alpn(_) => t!("words-alpn"),
        AttemptError::Timeout(time) => t!("words-timeout", seconds = time.as_secs()),
    }
}

/// Formats a time in a certificate, which is in seconds since 1970, as local time.
fn of_seconds(seconds: i64) -> String {
    local(u64::try_from(seconds).unwrap_or(0).saturating_mul(1000))
}

/// Returns an error of the operating system in the language of the process.
#[must_use]
pub fn io(error: &io::Error) -> String {
    known_io(error).unwrap_or_else(|| error.to_string())
}

fn known_io(error: &io::Error) -> Option<String> {
    use io::ErrorKind as K;
    // An error inside is more precise than the kind.
    if let Some(inner) = error.get_ref() {
        return of(inner);
    }

    Some(match error.kind() {
        K::NotFound => t!("words-io-none"),
        K::PermissionDenied => t!("words-io-denied"),
        K::AlreadyExists => t!("words-io-exists"),
        K::IsADirectory => t!("words-io-directory"),
        K::NotADirectory => t!("words-io-no-directory"),
        K::StorageFull => t!("words-io-full"),
        K::ReadOnlyFilesystem => t!("words-io-read-only"),
        K::ConnectionRefused => t!("words-io-refused"),
        K::ConnectionReset | K::ConnectionAborted | K::BrokenPipe => t!("words-io-broken"),
        K::HostUnreachable | K::NetworkUnreachable => t!("words-io-unreachable"),
        K::TimedOut => t!("words-io-late"),
        K::AddrInUse => t!("words-io-in-use"),
        K::AddrNotAvailable => t!("words-io-not-ours"),
        _ => return None,
    })
}

/// Returns an error of the operating system about a file. If access is denied, the text explains
/// how to grant it to the service.
#[must_use]
pub fn file_io(path: &Path, error: &io::Error) -> String {
    let shown = path.display().to_string();
    if error.kind() != io::ErrorKind::PermissionDenied {
        return t!("words-file-io", path = shown, reason = io(error));
    }
    let service = Path::new(SERVICE);
    // Outside the service's directory, grant access only to the file, because its directory may be
    // /etc.
    let given = if path.starts_with(service) { service } else { path };
    t!("words-file-denied", path = shown, given = given.display().to_string())
}

fn file(error: &FileError) -> String {
    let shown = |path: &std::path::Path| path.display().to_string();
    match error {
        FileError::Exists { path } => t!("words-file-exists", path = shown(path)),
        FileError::Mode { path, mode } => {
            t!("words-file-mode", path = shown(path), mode = format!("{mode:04o}"))
        }
        FileError::DirectoryMode { path, mode } => {
            t!("words-directory-mode", path = shown(path), mode = format!("{mode:04o}"))
        }
        FileError::Kind { path } => t!("words-file-kind", path = shown(path)),
        FileError::Size { path, max } => t!("words-file-size", path = shown(path), max = *max),
        FileError::Io { path, source, .. } => file_io(path, source),
    }
}

fn read(error: &ReadError) -> String {
    match error {
        ReadError::File(error) => file(error),
        ReadError::Form { path, .. } => t!("words-key-form", path = path.display().to_string()),
        ReadError::Version { path, version } => {
            t!("words-key-version", path = path.display().to_string(), version = *version)
        }
        ReadError::Damaged { path } => t!("words-key-damaged", path = path.display().to_string()),
    }
}

fn unlock(error: &UnlockError) -> String {
    match error {
        UnlockError::WrongPassphrase { path, origin: None } => {
            t!("words-passphrase", path = path.display().to_string())
        }
        UnlockError::WrongPassphrase { path, origin: Some(origin) } => {
            t!("words-passphrase-of", path = path.display().to_string(), origin = origin.as_str())
        }
        UnlockError::Altered { path } => t!("words-key-altered", path = path.display().to_string()),
        UnlockError::Purpose { path, found, wanted } => {
            t!(
                "words-key-purpose",
                path = path.display().to_string(),
                found = found.to_string(),
                wanted = *wanted
            )
        }
        UnlockError::Kdf { source, .. } => of(source).unwrap_or_else(|| source.to_string()),
        UnlockError::NoPassphrase { path } => {
            t!("words-no-passphrase", path = path.display().to_string())
        }
        UnlockError::NotInToken { path, token } => {
            t!("words-not-in-token", path = path.display().to_string(), token = token.as_str())
        }
        UnlockError::Token(error) => token(error),
    }
}

/// Returns what does not work if a token lacks a mechanism.
#[must_use]
pub fn without(mechanism: Mechanism) -> String {
    match mechanism {
        Mechanism::Generate => t!("words-token-no-generate"),
        Mechanism::Sign => t!("words-token-no-sign"),
        Mechanism::Agree => t!("words-token-no-agree"),
    }
}

fn token_uri(error: &TokenUriError) -> String {
    use TokenUriError as E;
    match error {
        E::Form { .. } => t!("words-token-uri-form"),
        E::Attribute { name, .. } if name == "pin-value" => t!("words-token-uri-pin"),
        E::Attribute { name, .. } => t!("words-token-uri-attribute", name = name.as_str()),
        E::Value { name, .. } => t!("words-token-uri-value", name = *name),
        E::Twice { name } => t!("words-token-uri-twice", name = *name),
        E::NoToken => t!("words-token-uri-no-token"),
    }
}

fn token(error: &TokenError) -> String {
    use TokenError as E;
    let listed =
        |all: &[String]| if all.is_empty() { t!("words-token-none") } else { all.join(", ") };

    match error {
        E::NotBuilt => t!("words-token-not-built"),
        E::NoModule { token, variable } => {
            t!("words-token-no-module", token = token.as_str(), variable = *variable)
        }
        E::ModuleNotFound { path } => {
            t!("words-token-module-missing", path = path.display().to_string())
        }
        E::Module { path, reason } => {
            t!("words-token-module", path = path.display().to_string(), reason = reason.as_str())
        }
        E::TokenMissing { token, module, present } => t!(
            "words-token-missing",
            token = token.as_str(),
            module = module.display().to_string(),
            present = listed(present)
        ),
        E::TokenAmbiguous { token, count } => {
            t!("words-token-ambiguous", token = token.as_str(), count = *count)
        }
        E::NoPin { token, reason } => {
            t!("words-token-no-pin", token = token.as_str(), reason = reason.as_str())
        }
        E::PinWrong { token, from, last_try: false } => {
            t!("words-token-pin-wrong", token = token.as_str(), from = from.as_str())
        }
        E::PinWrong { token, from, last_try: true } => {
            t!("words-token-pin-last", token = token.as_str(), from = from.as_str())
        }
        E::PinLocked { token } => t!("words-token-pin-locked", token = token.as_str()),
        E::PinNotSet { token } => t!("words-token-pin-not-set", token = token.as_str()),
        E::Busy { token, most, seconds } => {
            t!("words-token-busy", token = token.as_str(), most = *most, seconds = *seconds)
        }
        E::MechanismMissing { token, mechanism } => t!(
            "words-token-mechanism",
            token = token.as_str(),
            mechanism = mechanism.as_str(),
            without = without(*mechanism)
        ),
        E::Failed { token, reason, .. } => {
            t!("words-token-failed", token = token.as_str(), reason = reason.as_str())
        }
        of_key => key_in_token(of_key).unwrap_or_else(|| of_key.to_string()),
    }
}

fn key_in_token(error: &TokenError) -> Option<String> {
    use TokenError as E;
    Some(match error {
        E::Wiped { token, key } => {
            t!("words-token-wiped", token = token.as_str(), key = key.as_str())
        }
        E::KeyMissing { token, key, present } => {
            t!(
                "words-token-key-missing",
                token = token.as_str(),
                key = key.as_str(),
                present = present.join(", ")
            )
        }
        E::KeyAmbiguous { token, key, count } => {
            t!(
                "words-token-key-ambiguous",
                token = token.as_str(),
                key = key.as_str(),
                count = *count
            )
        }
        E::KeyExists { token, key } => {
            t!("words-token-key-exists", token = token.as_str(), key = key.as_str())
        }
        E::NoKeyNamed { token } => t!("words-token-no-key", token = token.as_str()),
        E::KeyType { token, key, found, wanted } => t!(
            "words-token-key-type",
            token = token.as_str(),
            key = key.as_str(),
            found = found.as_str(),
            wanted = wanted.as_str()
        ),
        E::OtherKey { token, key, found, wanted } => t!(
            "words-token-other-key",
            token = token.as_str(),
            key = key.as_str(),
            found = found.to_string(),
            wanted = wanted.to_string()
        ),
        E::Unprotected { token, key, .. } => {
            t!("words-token-unprotected", token = token.as_str(), key = key.as_str())
        }
        E::NoPublicKey { token, key, .. } => {
            t!("words-token-no-public", token = token.as_str(), key = key.as_str())
        }
        _ => return None,
    })
}

fn secret(error: &OpenSecretError) -> String {
    match error {
        OpenSecretError::NoRecipient { site } => {
            t!("words-secret-no-recipient", site = site.to_string())
        }
        OpenSecretError::OtherKey { site } => t!("words-secret-other-key", site = site.to_string()),
        OpenSecretError::Key(OpenError::Token(error)) => token(error),
        OpenSecretError::Key(_) | OpenSecretError::Values => t!("words-secret-altered"),
    }
}

/// Returns the reason why there is no passphrase.
#[must_use]
pub fn source(error: &SourceError) -> String {
    match error {
        SourceError::None => t!("words-source-none"),
        SourceError::Form { .. } => t!("words-source-form"),
        SourceError::File(error) => file(error),
        SourceError::NoCredentials { name } => t!("words-source-credential", name = name.as_str()),
        SourceError::NoVariable { name } => t!("words-source-variable", name = name.as_str()),
        SourceError::Prompt { source } => t!("words-source-prompt", reason = io(source)),
        SourceError::Differ => t!("words-source-differ"),
        // If it was typed, there is no source to name.
        SourceError::Unusable { from, source } if *from == PassphraseSource::Prompt.to_string() => {
            passphrase(source)
        }
        SourceError::Unusable { from, source } => format!("{from}: {}", passphrase(source)),
    }
}

fn passphrase(error: &PassphraseError) -> String {
    match error {
        PassphraseError::Empty => t!("words-passphrase-empty"),
        PassphraseError::Long { length } => t!("words-passphrase-long", length = *length),
        PassphraseError::Short { least } => t!("words-passphrase-short", least = *least),
    }
}

/// Returns an error of a site's keys, if it is known here.
#[must_use]
pub fn site_keys(error: &SiteKeysError) -> Option<String> {
    Some(match error {
        SiteKeysError::Nothing { dir } => t!("words-no-keys", dir = dir.display().to_string()),
        SiteKeysError::OtherSite { dir, found, wanted } => t!(
            "words-other-keys",
            dir = dir.display().to_string(),
            found = found.to_string(),
            wanted = wanted.to_string()
        ),
        SiteKeysError::File(error) => file(error),
        SiteKeysError::Read(error) => read(error),
        SiteKeysError::Unlock(error) => unlock(error),
        SiteKeysError::Create(error) => return of(error),
        SiteKeysError::Issue(error) => return of(error),
        _ => return None,
    })
}

fn invitation(error: &InvitationError) -> String {
    match error {
        InvitationError::Prefix => t!("words-invitation-none"),
        InvitationError::Damaged => t!("words-invitation-damaged"),
        InvitationError::Form { reason } => t!("words-invitation-form", reason = form(reason)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn system_errors_are_translated_within_other_errors() {
        let gone = || io::Error::from_raw_os_error(2);
        assert_eq!(chain(&gone()), t!("words-io-none"));
        let outer = FileError::Io { verb: "read", path: "/k".into(), source: gone() };
        assert!(
            chain(&outer).contains("/k") && chain(&outer).contains(&t!("words-io-none")),
            "{}",
            chain(&outer)
        );
        assert!(!chain(&outer).contains("os error"));
        assert_eq!(chain(&io::Error::other("of its own")), "of its own");
    }

    #[test]
    fn a_translated_cause_is_not_repeated() {
        #[derive(Debug)]
        struct Outer(io::Error);
        impl std::fmt::Display for Outer {
            fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
                write!(f, "cannot read /k: {}", io(&self.0))
            }
        }
        impl Error for Outer {
            fn source(&self) -> Option<&(dyn Error + 'static)> {
                Some(&self.0)
            }
        }
        let denied = io::Error::from_raw_os_error(13);
        assert_eq!(chain(&Outer(denied)), format!("cannot read /k: {}", t!("words-io-denied")));
    }

    #[test]
    fn proxy_without_a_node_behind_it_is_reported() {
        let tls = |kind: io::ErrorKind| attempt(&AttemptError::Tls(kind.into()));
        assert_eq!(tls(io::ErrorKind::UnexpectedEof), t!("words-hung-up"));
        assert_eq!(tls(io::ErrorKind::ConnectionReset), t!("words-hung-up"));
        assert_ne!(
            tls(io::ErrorKind::InvalidData),
            t!("words-hung-up"),
            "other errors are not reported as a closed connection"
        );
    }

    #[test]
    fn listener_for_another_protocol_is_reported() {
        let alert = rustls::Error::AlertReceived(rustls::AlertDescription::NoApplicationProtocol);
        let error = io::Error::new(io::ErrorKind::InvalidData, alert);
        assert_eq!(attempt(&AttemptError::Tls(error)), t!("words-alpn"));
    }

    #[test]
    fn refusals_contain_readable_times() {
        for refused in [
            Refusal::Expired { not_after: 1_795_363_471_000, now: 1_795_363_472_000 },
            Refusal::ValidTooLong {
                not_after: 1_795_363_471_000,
                now: 1_795_363_472_000,
                limit: 1,
            },
            Refusal::TooManySessions { limit: 16, first_end: 1_795_363_471_000 },
        ] {
            let text = chain(&refused);
            assert!(text.contains("2026-11-2") && !text.contains("1795363"), "{text}");
        }
    }

    #[test]
    fn wrong_passphrase_error_contains_a_remedy() {
        let wrong =
            SiteKeysError::Unlock(UnlockError::WrongPassphrase { path: "/k".into(), origin: None });
        let text = chain(&wrong);
        assert!(text.contains("/k") && text.contains("--passphrase-source"), "{text}");
    }

    #[test]
    fn wrong_passphrase_error_names_the_source_file() {
        let origin = Some("file:/etc/verbund/passphrase".to_owned());
        let text = chain(&UnlockError::WrongPassphrase { path: "/k".into(), origin });
        assert!(
            text.contains("/etc/verbund/passphrase") && !text.contains("Type it again"),
            "{text}"
        );
    }

    #[test]
    fn unknown_errors_keep_their_text_and_causes() {
        #[derive(Debug, thiserror::Error)]
        #[error("outer")]
        struct Outer(#[source] std::num::ParseIntError);
        let inner = "x".parse::<u8>().unwrap_err();
        assert_eq!(chain(&Outer(inner.clone())), format!("outer: {inner}"));
        assert_eq!(chain(&inner), inner.to_string());
    }
}
