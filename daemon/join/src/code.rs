//! The code that two people compare by telephone before a site is admitted. Its sixteen digits
//! depend on the whole request and on the key of the person who joins.
//!
//! The hash of a request covers the federation, the invitation and every key of the site. An
//! attacker who has the invitation can get another request admitted only if it has the same digits,
//! but can try any number of keys on their own machines. So each attempt is expensive: Argon2id, 64
//! MiB, 12 passes. 10^16 attempts take a graphics card some hundred thousand years, and an
//! invitation is valid for a day.

use std::fmt;
use std::str::FromStr;

use argon2::{Algorithm, Argon2, Params, Version};
use verbund_model::{Hash, KeyId};

use verbund_texts::t;

const DIGITS: usize = 16;
/// Costs of one attempt: memory in KiB, passes, lanes.
const COSTS: (u32, u32, u32) = (64 * 1024, 12, 4);
/// Separates the code from other values that are derived in the same way.
const SALT: &[u8] = b"verbund.join.code.v1";

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Code(String);

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum CodeError {
    /// The input does not consist of sixteen digits.
    #[error("{}", t!("join-code-form", got = .got.as_str(), digits = DIGITS))]
    Form { got: String },
    /// The calculation failed, usually for lack of memory.
    #[error("{}", t!("join-code-memory", reason = .reason.as_str()))]
    Derive { reason: String },
}

impl Code {
    /// Calculates the code of a request, and of the key of the person who sends it, if there is
    /// one. This is slow on purpose.
    pub fn of(request: &Hash, person: Option<&KeyId>) -> Result<Self, CodeError> {
        let failed = |error: argon2::Error| CodeError::Derive { reason: error.to_string() };
        let mut input = request.0.to_vec();
        input.extend(person.iter().flat_map(|key| key.0.0));
        let (mut output, (memory, passes, lanes)) = ([0; 16], COSTS);
        let costs = Params::new(memory, passes, lanes, Some(output.len())).map_err(failed)?;
        Argon2::new(Algorithm::Argon2id, Version::V0x13, costs)
            .hash_password_into(&input, SALT, &mut output)
            .map_err(failed)?;
        let digits = format!("{:0DIGITS$}", u128::from_be_bytes(output));
        Ok(Self(digits[digits.len() - DIGITS..].to_owned()))
    }
}

impl fmt::Display for Code {
    /// Writes groups of four digits, which are easier to read out.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&verbund_texts::groups(&self.0))
    }
}

impl FromStr for Code {
    type Err = CodeError;

    fn from_str(text: &str) -> Result<Self, CodeError> {
        let digits: String =
            text.chars().filter(|c| !c.is_whitespace() && !"-.".contains(*c)).collect();
        if digits.len() == DIGITS && digits.bytes().all(|b| b.is_ascii_digit()) {
            return Ok(Self(digits));
        }
        Err(CodeError::Form { got: text.chars().take(80).collect() })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn code_depends_on_request_and_person() {
        let (request, person) = (Hash([7; 32]), KeyId(Hash([8; 32])));
        let code = Code::of(&request, Some(&person)).unwrap();
        assert_eq!(code.to_string().len(), 19, "{code}");
        assert_eq!(
            code.to_string().parse::<Code>().unwrap(),
            Code::of(&request, Some(&person)).unwrap()
        );
        let others = [
            Code::of(&request, None).unwrap(),
            Code::of(&request, Some(&KeyId(request))).unwrap(),
            Code::of(&person.0, Some(&person)).unwrap(),
        ];
        assert!(others.iter().all(|other| *other != code), "{others:?}");
    }

    /// People with different releases compare their codes.
    #[test]
    fn code_of_a_request_never_changes() {
        assert_eq!(Code::of(&Hash([1; 32]), None).unwrap().to_string(), "1489 4854 8539 2283");
    }

    #[test]
    fn parse_accepts_any_grouping() {
        for good in ["1234567890123456", "1234 5678 9012 3456", " 12-34-56 78.90 123456\n"] {
            assert_eq!(good.parse::<Code>().unwrap().to_string(), "1234 5678 9012 3456");
        }
        for bad in [
            "",
            "1234",
            "1234 5678 9012 345",
            "1234 5678 9012 34567",
            "1234 5678 9012 345a",
            "١٢٣٤٥٦٧٨",
        ] {
            assert!(bad.parse::<Code>().is_err(), "{bad}");
        }
    }
}
