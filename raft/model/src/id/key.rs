//! The keys of resources. If a key consists of several names, its text separates them by dots,
//! which no name contains.

/// The key of a resource, with exactly one text form.
pub trait ResourceKey: Sized {
    /// Returns the key as people write it.
    fn text(&self) -> String;

    /// Returns the key with this text, or `None` if no key has it.
    fn parse(text: &str) -> Option<Self>;
}

/// Implements `ResourceKey` with `Display` and `FromStr`.
macro_rules! key_by_text {
    ($($type:ty),*) => {
        $(impl $crate::id::ResourceKey for $type {
            fn text(&self) -> String {
                self.to_string()
            }

            fn parse(text: &str) -> Option<Self> {
                // Rejects other spellings of a number, such as "+1" and "01".
                text.parse().ok().filter(|key: &Self| key.to_string() == text)
            }
        })*
    };
}
pub(crate) use key_by_text;

key_by_text!(u64);

/// The key of a kind that has a single resource.
impl ResourceKey for () {
    fn text(&self) -> String {
        String::new()
    }

    fn parse(_: &str) -> Option<Self> {
        Some(())
    }
}

impl<A: ResourceKey, B: ResourceKey> ResourceKey for (A, B) {
    fn text(&self) -> String {
        format!("{}.{}", self.0.text(), self.1.text())
    }

    fn parse(text: &str) -> Option<Self> {
        let (first, second) = text.split_once('.')?;
        Some((A::parse(first)?, B::parse(second)?))
    }
}

impl<A: ResourceKey, B: ResourceKey, C: ResourceKey> ResourceKey for (A, B, C) {
    fn text(&self) -> String {
        format!("{}.{}.{}", self.0.text(), self.1.text(), self.2.text())
    }

    fn parse(text: &str) -> Option<Self> {
        let (first, others) = text.split_once('.')?;
        let (second, third) = <(B, C)>::parse(others)?;
        Some((A::parse(first)?, second, third))
    }
}
