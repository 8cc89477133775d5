//! Renders pages as HTML.
//!
//! A [`Page`] describes the content, and [`render`] turns it into HTML in the current language
//! (`verbund_texts::within`). All text is escaped here and nowhere else.
//!
//! **Never in this module**: an async runtime, a clock, files, the network, or knowledge of where a
//! value comes from.

mod frame;
mod map;
mod page;
mod render;
mod times;

pub use frame::{Frame, Tab, render};
pub use map::{SiteOnMap, SitesOnMap};
pub use page::{Bar, Block, Cell, Field, Form, FormKind, Page, Section, Table, Tone};

/// The stylesheet. It follows the design tokens of KERN, the design system of the German
/// administration.
pub const STYLE: &str = include_str!("../../assets/style.css");
/// The script that updates a page when its data changes. Everything also works without it.
pub const SCRIPT: &str = include_str!("../../assets/page.js");
/// The icon of the browser's tab.
pub const ICON: &str = include_str!("../../assets/icon.svg");

#[cfg(test)]
mod tests;
