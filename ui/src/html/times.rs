//! Shortens the times in a text. Texts are shared with the command line, which shows times in full.

use maud::{Html, html};
use verbund_texts::t;

/// The form of `verbund_texts::local`, with 0 for a digit and + for a sign.
const SHAPE: &[u8] = b"0000-00-00 00:00:00 +00:00";

/// Renders a text with short times. Each has the full time as its tooltip. `today` is a date such
/// as `2026-12-24`.
pub fn shortened(text: &str, today: &str) -> Html {
    let fits = |(byte, shape): (&u8, &u8)| match shape {
        b'0' => byte.is_ascii_digit(),
        b'+' => b"+-".contains(byte),
        _ => byte == shape,
    };
    let (mut rest, mut parts) = (text, Vec::new());
    while let Some(at) =
        rest.as_bytes().windows(SHAPE.len()).position(|bytes| bytes.iter().zip(SHAPE).all(fits))
    {
        parts.push((&rest[..at], &rest[at..at + SHAPE.len()]));
        rest = &rest[at + SHAPE.len()..];
    }
    html! { @for (before, full) in parts { (before) (time(full, today)) } (rest) }
}

fn time(full: &str, today: &str) -> Html {
    let (date, clock, offset) = (&full[..10], &full[11..19], &full[20..]);
    let short = if date == today {
        t!("page-time-today", time = clock)
    } else {
        t!(
            "page-time",
            year = &date[..4],
            month = &date[5..7],
            day = &date[8..],
            time = &clock[..5]
        )
    };
    html! { time datetime={ (date) "T" (clock) (offset) } title=(full) { (short) } }
}

#[cfg(test)]
mod tests {
    use verbund_texts::{Lang, within};

    use super::*;

    #[test]
    fn times_are_short_and_keep_the_full_form_as_tooltip() {
        let text = "ä 2026-12-24 03:22:02 +01:00 <b> 2026-12-25 10:00:07 -05:00";
        let german = within(Lang::De, || shortened(text, "2026-12-25").into_string());
        for part in [
            ">24.12.2026, 03:22 Uhr<",
            ">10:00:07 Uhr<",
            "title=\"2026-12-24 03:22:02 +01:00\"",
            "&lt;b&gt;",
        ] {
            assert!(german.contains(part), "{german}");
        }
    }
}
