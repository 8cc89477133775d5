//! Turns the bytes of a user's file into text.

use std::borrow::Cow;

/// The text of a file, which may have had invalid bytes.
pub struct FileText<'a> {
    text: Cow<'a, str>,
    has_errors: bool,
}

impl<'a> FileText<'a> {
    /// Decodes UTF-8, or UTF-16 with a byte order mark, as some Windows programs write it. Removes
    /// the mark.
    #[must_use]
    pub fn decode(bytes: &'a [u8]) -> Self {
        let (text, _, has_errors) = encoding_rs::UTF_8.decode(bytes);
        Self { text, has_errors }
    }

    /// Returns the text, or `None` if the file has invalid bytes.
    #[must_use]
    pub fn strict(self) -> Option<Cow<'a, str>> {
        (!self.has_errors).then_some(self.text)
    }

    /// Returns the text, with U+FFFD for invalid bytes.
    #[must_use]
    pub fn lossy(self) -> Cow<'a, str> {
        self.text
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn marks_and_utf_16_give_the_same_text() {
        let units = || "\u{feff}grün".encode_utf16();
        let little: Vec<u8> = units().flat_map(u16::to_le_bytes).collect();
        let big: Vec<u8> = units().flat_map(u16::to_be_bytes).collect();

        for bytes in [little, big, "\u{feff}grün".into(), "grün".into()] {
            assert_eq!(FileText::decode(&bytes).strict().unwrap(), "grün");
        }
    }

    #[test]
    fn invalid_bytes_are_refused_or_replaced() {
        for (bytes, lossy) in [
            (&b"gr\xfcn"[..], "gr\u{fffd}n"),
            (b"\xff\xfeg\0r", "g\u{fffd}"),
            (b"\xff\xfe\0\xd8", "\u{fffd}"),
        ] {
            assert_eq!(FileText::decode(bytes).strict(), None);
            assert_eq!(FileText::decode(bytes).lossy(), lossy);
        }
    }
}
