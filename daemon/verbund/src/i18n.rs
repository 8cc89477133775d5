//! Re-exports of [`verbund_texts`].

#[cfg(test)]
pub use verbund_texts::find;
pub use verbund_texts::{Arg, Lang, exists, init, lang, text, text_in};
