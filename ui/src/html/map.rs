//! A schematic map of Germany with the sites. Each Land is a tile of the same size.
//!
//! A table beside the map shows the same data, so screen readers and keyboard navigation skip the
//! map.

use maud::{Html, html};

use crate::html::Tone;

/// The tile of each Land: its code (ISO 3166-2:DE), column and row.
const TILES: [(&str, u32, u32); 16] = [
    ("SH", 2, 0),
    ("HB", 1, 1),
    ("HH", 2, 1),
    ("MV", 3, 1),
    ("NW", 0, 2),
    ("NI", 1, 2),
    ("ST", 2, 2),
    ("BB", 3, 2),
    ("BE", 4, 2),
    ("RP", 0, 3),
    ("HE", 1, 3),
    ("TH", 2, 3),
    ("SN", 3, 3),
    ("SL", 0, 4),
    ("BW", 1, 4),
    ("BY", 2, 4),
];
const SIZE: u32 = 64;

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SitesOnMap {
    pub sites: Vec<SiteOnMap>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SiteOnMap {
    pub name: String,
    /// The Land as in ISO 3166-2, such as `DE-SH`.
    pub land: String,
    pub tone: Tone,
    pub href: String,
}

/// Draws the map. If the data `is_old`, no site is shown as good.
pub fn draw(sites: &SitesOnMap, is_old: bool) -> Html {
    let (width, height) = (5 * SIZE, 5 * SIZE);
    html! {
        svg.map viewBox={ "0 0 " (width) " " (height) } aria-hidden="true" {
            @for (land, column, row) in TILES {
                @let here: Vec<&SiteOnMap> = sites.sites.iter().filter(|site| site.land.ends_with(land)).collect();
                (tile(land, column * SIZE, row * SIZE, &here, is_old))
            }
        }
    }
}

/// Draws a Land in the colour of its worst site. A tooltip names its sites.
fn tile(land: &str, x: u32, y: u32, here: &[&SiteOnMap], is_old: bool) -> Html {
    let worst = here.iter().map(|site| site.tone.aged(is_old)).max_by_key(|tone| match tone {
        Tone::Good | Tone::Info | Tone::Unknown => 0,
        Tone::Warning => 1,
        Tone::Bad => 2,
    });
    let class = match worst {
        None | Some(Tone::Unknown) => "land",
        Some(Tone::Good | Tone::Info) => "land good",
        Some(Tone::Warning) => "land warning",
        Some(Tone::Bad) => "land bad",
    };
    let names = here.iter().map(|site| site.name.as_str()).collect::<Vec<_>>().join(", ");

    let inner = html! {
        g class=(class) {
            @if !names.is_empty() { title { (names) } }
            rect x=(x + 2) y=(y + 2) width=(SIZE - 4) height=(SIZE - 4) rx="4" {}
            text.code x=(x + SIZE / 2) y=(y + if here.is_empty() { SIZE / 2 + 5 } else { 24 }) { (land) }
            @if let Some(first) = here.first() {
                text.sites x=(x + SIZE / 2) y=(y + 46) {
                    @if here.len() == 1 { (short(&first.name)) } @else { (here.len()) }
                }
            }
        }
    };

    match here {
        // Keyboard users reach the site through the table.
        [only] => html! { a href=(only.href) tabindex="-1" { (inner) } },
        _ => inner,
    }
}

/// Shortens a name so that it fits on a tile.
fn short(name: &str) -> String {
    if name.chars().count() <= 8 {
        name.to_owned()
    } else {
        name.chars().take(7).chain(['…']).collect()
    }
}
