//! The part of the state that an answer shows, so that clients can tell hidden from missing.

use http::HeaderName;
use verbund_machine::Reader;

/// The caller's [`Share`]. Only a federation with `need-to-know` sends it.
pub const VERBUND_SHARE: HeaderName = HeaderName::from_static("verbund-share");
/// The field of a problem that has the caller's [`Share`].
pub const SHARE_FIELD: &str = "share";
/// The field that marks the end of a watch whose share has changed.
pub const SHARE_CHANGED_FIELD: &str = "shareChanged";

/// What a key sees in a federation with `need-to-know`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Share {
    /// Everything that is not sealed.
    All,
    /// The resources of its organisation.
    Organisation,
    /// The resources that the roles and workloads of a sign-in cover.
    Lent,
    /// Only itself, because it has no role.
    Itself,
}

impl Share {
    pub const ALL: [Self; 4] = [Self::All, Self::Organisation, Self::Lent, Self::Itself];

    #[must_use]
    pub fn of(reader: &Reader) -> Self {
        match reader {
            Reader::Everything => Self::All,
            Reader::Member(member) if member.has_role() && member.is_sign_in() => Self::Lent,
            Reader::Member(member) if member.has_role() => Self::Organisation,
            Reader::Member(_) | Reader::Nobody => Self::Itself,
        }
    }

    /// Returns the word in the header. It does not change between releases.
    #[must_use]
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::All => "all",
            Self::Organisation => "organisation",
            Self::Lent => "lent",
            Self::Itself => "itself",
        }
    }

    /// Parses the header. An unknown word is from a later release, and counts as a part of the state.
    #[must_use]
    pub fn parse(word: &str) -> Self {
        Self::ALL.into_iter().find(|one| one.as_str() == word).unwrap_or(Self::Organisation)
    }
}
