//! Renders pages as HTML.
//!
//! A [`Page`] describes the content, and [`render`] turns it into HTML in the current language
//! (`verbund_texts::within`). All text is escaped here and nowhere else.
//!
//! **Never in this module**: an async runtime, a clock, files, the network, or knowledge of where a
//! value comes from.

mod commands;
mod drawing;
mod form;
mod frame;
mod grids;
mod icon;
mod map;
mod page;
mod render;
mod times;

pub use frame::{Frame, Place, Tab, render};
pub use grids::{Matrix, MatrixRow, Tree, TreeRow};
pub use icon::Icon;
pub use map::{SiteOnMap, SitesOnMap};
pub use page::{
    Axis, AxisStep, Bar, Block, Card, Cell, Column, Field, Form, FormKind, Head, Page, Post,
    Section, Table, Tone,
};

/// The files that pages need: address, media type and content. The stylesheet follows KERN, the
/// design system of the German administration. Everything also works without the script.
pub const ASSETS: [(&str, &str, &[u8]); 5] = [
    ("/style.css", "text/css", include_bytes!("../../assets/style.css")),
    ("/page.js", "text/javascript", include_bytes!("../../assets/page.js")),
    ("/icon.svg", "image/svg+xml", include_bytes!("../../assets/icon.svg")),
    ("/regular.ttf", "font/ttf", ttf_noto_sans::REGULAR),
    ("/bold.ttf", "font/ttf", ttf_noto_sans::BOLD),
];

#[cfg(test)]
mod tests;
