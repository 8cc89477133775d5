//! Translates the reasons why a text is not a name, a number, a date or another value of the model.

use std::error::Error;

use verbund_model::catalogue::{DecimalError, VersionError};
use verbund_model::id::{DnsNameError, HashError, HostError, NameError, NodeIdError};
use verbund_model::key::KeyError;
use verbund_model::local::LocalError;
use verbund_model::resource::{AddressError, LAENDER, LandError};
use verbund_model::view::KindError;
use verbund_texts::{kinds, t};

/// Returns `None` for errors of other types.
pub fn of(error: &(dyn Error + 'static)) -> Option<String> {
    Some(if let Some(NameError { got, max, .. }) = error.downcast_ref() {
        t!("words-name", got = got.as_str(), max = *max)
    } else if let Some(HostError { got }) = error.downcast_ref() {
        t!("words-host", got = got.as_str())
    } else if let Some(DnsNameError { got }) = error.downcast_ref() {
        t!("words-dns-name", got = got.escape_debug().to_string())
    } else if let Some(HashError { got, .. }) = error.downcast_ref() {
        t!("words-hash", got = got.as_str())
    } else if let Some(NodeIdError { got, .. }) = error.downcast_ref() {
        t!("words-node-id", got = got.as_str())
    } else if let Some(KeyError { got, .. }) = error.downcast_ref() {
        t!("words-public-key", got = got.as_str())
    } else if let Some(LandError { got, .. }) = error.downcast_ref() {
        t!("words-land", got = got.as_str(), all = LAENDER.join(", "))
    } else if let Some(AddressError { got, .. }) = error.downcast_ref() {
        t!("words-address", got = got.as_str())
    } else if let Some(KindError { got, .. }) = error.downcast_ref() {
        t!("words-kind", got = got.as_str(), all = kinds().join(", "))
    } else if let Some(DecimalError { got, example }) = error.downcast_ref() {
        verbund_texts::not_decimal(got, example)
    } else if let Some(VersionError(got)) = error.downcast_ref() {
        t!("words-not-version", got = got.as_str())
    } else {
        match error.downcast_ref::<LocalError>()? {
            LocalError::Date(got) => t!("words-not-date", got = got.as_str()),
            LocalError::Time(got) => t!("words-not-time", got = got.as_str()),
            LocalError::Month(got) => t!("words-not-month", got = got.as_str()),
        }
    })
}

#[cfg(test)]
mod tests {
    use verbund_texts::{Lang, form, within};

    use super::*;

    #[test]
    fn error_has_the_same_german_text_by_type_and_through_serde() {
        let got = || "x".to_owned();
        let errors: [&(dyn Error + 'static); 6] = [
            &DnsNameError { got: got() },
            &DecimalError { got: got(), example: "1.5".to_owned() },
            &VersionError(got()),
            &LocalError::Date(got()),
            &LocalError::Time(got()),
            &LocalError::Month(got()),
        ];

        for error in errors {
            within(Lang::De, || assert_eq!(of(error), Some(form(&error.to_string()))));
        }
    }
}
