//! The content of a page, as plain values.

use std::collections::BTreeSet;

use crate::html::{Icon, Matrix, SitesOnMap, Tree};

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
    pub head: Head,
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

/// What a reader sees first of an object: its state, its most important figures, and what to do.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Head {
    pub state: Option<Cell>,
    /// One sentence below the heading.
    pub text: String,
    pub figures: Vec<(String, Cell)>,
    /// The main button.
    pub action: Option<Cell>,
    /// Further buttons.
    pub more: Vec<Cell>,
    /// The name of each tab, with the ids of its sections. All other sections stand above the tabs.
    pub tabs: Vec<(String, &'static [&'static str])>,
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
    Tree(Tree),
    Matrix(Matrix),
    /// A heading within a section.
    Heading(String),
    /// Preformatted text, such as a document.
    Code(String),
    /// Links to related pages.
    Links(Vec<Cell>),
    Map(SitesOnMap),
    Form(Form),
    /// Content that is collapsed at first: the text to open it, and the content.
    Details(String, Vec<Block>),
    /// Links to the lists of one area. The current one has no address.
    Tabs(Vec<Cell>),
    Cards(Vec<Card>),
    /// Names with values that people copy, such as passwords. They are shown exactly as they are.
    Copyable(Vec<(String, String)>),
    /// What was said or done, in the given order.
    Thread(Vec<Post>),
    Chart(Vec<Column>),
    Axis(Axis),
}

/// One of several things to choose from.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Card {
    pub icon: Option<Icon>,
    /// If it has a link, the whole card leads there.
    pub title: Cell,
    /// A line below the title.
    pub by: String,
    pub text: String,
    pub tags: Vec<Cell>,
    /// A figure, and what it is.
    pub price: Option<(String, String)>,
    pub facts: Vec<(String, String)>,
    pub action: Option<Cell>,
    /// A label for the title's link that looks like a button, so that the card looks clickable.
    pub cue: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Post {
    pub author: String,
    pub time: String,
    pub text: String,
    /// Whether it is from the reader's side.
    pub is_own: bool,
}

/// A bar of a chart.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Column {
    pub label: Cell,
    /// The value in words.
    pub text: String,
    pub value: u64,
}

/// Steps on one time axis.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Axis {
    /// The texts of evenly spaced marks, from the beginning to the end.
    pub marks: Vec<String>,
    pub steps: Vec<AxisStep>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AxisStep {
    pub text: String,
    /// When it happened, in words.
    pub time: String,
    /// The time before the previous step, and from there to this one.
    pub bar: Bar,
    pub tone: Tone,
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

    /// Returns true if it is, or contains, a form that was refused.
    pub(super) fn is_refused(&self) -> bool {
        match self {
            Self::Form(form) => matches!(form.fields.first(), Some(Field::Refusal { .. })),
            Self::Details(_, inner) => inner.iter().any(Self::is_refused),
            _ => false,
        }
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
    /// A few sentences.
    Message {
        name: &'static str,
        label: String,
        hint: String,
        value: String,
    },
    /// A document.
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
    /// A heading above the following fields.
    Group(String),
    /// Why the form was refused. It stands first.
    Refusal {
        title: String,
        lines: Vec<String>,
    },
    /// What is wrong with the next field.
    Fault(String),
}

impl Field {
    /// Returns the name under which a user's input is submitted.
    pub const fn name(&self) -> Option<&'static str> {
        match self {
            Self::Line { name, .. }
            | Self::Message { name, .. }
            | Self::Lines { name, .. }
            | Self::Choice { name, .. }
            | Self::Several { name, .. }
            | Self::Secret { name, .. }
            | Self::Tick { name, .. }
            | Self::File { name, .. } => Some(*name),
            Self::Hidden(..) | Self::Group(_) | Self::Refusal { .. } | Self::Fault(_) => None,
        }
    }
}

impl Page {
    /// Returns all forms that change something.
    pub fn forms(&mut self) -> Vec<&mut Form> {
        fn within(blocks: &mut [Block]) -> Vec<&mut Form> {
            let forms = blocks.iter_mut().flat_map(|block| match block {
                Block::Form(form) if form.kind != FormKind::Search => vec![form],
                Block::Details(_, inner) => within(inner),
                _ => Vec::new(),
            });
            forms.collect()
        }

        let sections = self.sections.iter_mut().map(|section| &mut section.blocks);
        [&mut self.lead].into_iter().chain(sections).flat_map(|blocks| within(blocks)).collect()
    }
}
