//! The content of a page, as plain values.

use std::collections::BTreeSet;

use crate::html::SitesOnMap;

/// How good or bad something is, shown by colour and sign.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Tone {
    Good,
    Warning,
    Bad,
    Info,
    /// It was good at the last contact, which is too long ago.
    Unknown,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Page {
    /// The heading, also shown in the browser's tab.
    pub title: String,
    /// Shown above the sections.
    pub lead: Vec<Block>,
    pub sections: Vec<Section>,
    /// Whether the page is not updated, for example because the answer to a form cannot be
    /// requested again.
    pub still: bool,
    /// Whether the script asks for the page at an interval, because its content is not in the
    /// state.
    pub polls: bool,
}

/// A part of a page. The script updates it when its content changes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Section {
    /// Its HTML id. Links lead to it.
    pub id: &'static str,
    pub title: String,
    pub blocks: Vec<Block>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Block {
    /// A paragraph.
    Text(String),
    /// A message that must not be overlooked.
    Alert {
        tone: Tone,
        /// The message, in one sentence.
        title: String,
        /// Details of the message.
        lines: Vec<Cell>,
    },
    /// Names with their values.
    Facts(Vec<(String, Cell)>),
    Table(Table),
    /// Preformatted text, such as a document.
    Code(String),
    /// Links to related pages.
    Links(Vec<Cell>),
    Map(SitesOnMap),
    Form(Form),
    /// Content that is collapsed at first: the text to open it, and the content.
    Details(String, Vec<Block>),
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Table {
    /// Describes the table to screen readers.
    pub caption: String,
    /// The names of the columns.
    pub head: Vec<String>,
    /// The first cell of each row names the row.
    pub rows: Vec<Vec<Cell>>,
    /// Shown instead of a table without rows.
    pub empty: String,
}

/// A text that can have a link and a mark.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Cell {
    pub text: String,
    /// The path that it links to.
    pub href: Option<String>,
    pub tone: Option<Tone>,
    /// Shown before the text, which must state the same.
    pub bar: Option<Bar>,
}

/// Two shares of a whole, in percent. The rest is free.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Bar {
    pub first: u8,
    pub second: u8,
}

impl Bar {
    /// Returns the shares of `whole`. Together they never exceed it.
    pub fn of(first: u64, second: u64, whole: u64) -> Self {
        let percent = |part: u64| {
            u8::try_from(u128::from(part) * 100 / u128::from(whole.max(1))).unwrap_or(100).min(100)
        };
        Self { first: percent(first), second: percent(second).min(100 - percent(first)) }
    }
}

impl Block {
    /// Returns a message without details.
    pub fn alert(tone: Tone, title: impl Into<String>) -> Self {
        Self::Alert { tone, title: title.into(), lines: Vec::new() }
    }
}

impl Cell {
    pub fn link(text: impl Into<String>, href: impl Into<String>) -> Self {
        Self { text: text.into(), href: Some(href.into()), ..Self::default() }
    }

    pub fn marked(tone: Tone, text: impl Into<String>) -> Self {
        Self { text: text.into(), tone: Some(tone), ..Self::default() }
    }

    /// Adds a link to the text.
    #[must_use]
    pub fn to(mut self, href: impl Into<String>) -> Self {
        self.href = Some(href.into());
        self
    }
}

impl From<String> for Cell {
    fn from(text: String) -> Self {
        Self { text, ..Self::default() }
    }
}

impl From<&str> for Cell {
    fn from(text: &str) -> Self {
        text.to_owned().into()
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Form {
    /// The path to which it is submitted.
    pub action: String,
    pub kind: FormKind,
    pub fields: Vec<Field>,
    /// The text of the button: a verb for the action.
    pub button: String,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum FormKind {
    #[default]
    Change,
    /// A change that cannot be undone, or that stops something.
    Destructive,
    /// Its fields are in the address, which can be saved and shared.
    Search,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Field {
    /// A value that is submitted but not shown.
    Hidden(&'static str, String),
    /// A line of text.
    Line {
        name: &'static str,
        label: String,
        hint: String,
        /// The initial text.
        value: String,
        required: bool,
    },
    /// Several lines of text.
    Lines {
        name: &'static str,
        label: String,
        hint: String,
        /// The initial text.
        value: String,
    },
    /// One of several options.
    Choice {
        name: &'static str,
        label: String,
        /// The options, each as value and text.
        options: Vec<(String, String)>,
        /// The selected value.
        value: String,
    },
    /// Any number of options.
    Several {
        /// Submitted once for each selected option.
        name: &'static str,
        label: String,
        /// The options, each as value and text.
        options: Vec<(String, String)>,
        chosen: BTreeSet<String>,
    },
    /// A new passphrase, hidden while it is typed.
    Secret {
        name: &'static str,
        label: String,
        hint: String,
    },
    /// A checkbox.
    Tick {
        name: &'static str,
        label: String,
    },
    File {
        name: &'static str,
        label: String,
        required: bool,
    },
}
