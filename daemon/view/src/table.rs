//! Tables with aligned columns and without frames, so that other programs can cut and search them.
//!
//! A crate for tables would only replace the padding. The web page and CSV files are made from the
//! same cells, which carry a tone and the resource that they name.

use unicode_width::UnicodeWidthStr as _;
use verbund_model::view::Kind;

use crate::{Paint, Tone};

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Cell {
    pub text: String,
    /// The colour on a terminal.
    pub tone: Option<Tone>,
    /// The resource that the text names.
    pub resource: Option<(Kind, String)>,
}

impl Cell {
    /// Creates a cell with a colour. If the text begins with a sign, as in `✗ timeout`, only the
    /// sign has it.
    pub fn marked(tone: Tone, text: impl Into<String>) -> Self {
        Self { text: text.into(), tone: Some(tone), resource: None }
    }

    fn painted(&self, paint: Paint) -> String {
        match (self.tone, self.text.split_once(' ')) {
            (None, _) => self.text.clone(),
            (Some(tone), Some((sign @ ("✓" | "!" | "✗"), rest))) => {
                format!("{} {rest}", paint.paint(tone, sign))
            }
            (Some(tone), _) => paint.paint(tone, &self.text),
        }
    }
}

impl From<String> for Cell {
    fn from(text: String) -> Self {
        Self { text, ..Self::default() }
    }
}

/// A table. On a terminal, headings and the names of facts are in capitals.
pub struct Table {
    rows: Vec<Row>,
}

struct Row {
    /// Number of cells at the beginning that are names.
    names: usize,
    cells: Vec<Cell>,
}

impl Row {
    /// Replaces control characters. They could move the cursor or hide text, and names and
    /// documents come from others.
    fn new<C: Into<Cell>>(names: usize, cells: Vec<C>) -> Self {
        let mut cells: Vec<Cell> = cells.into_iter().map(Into::into).collect();
        for cell in &mut cells {
            cell.text = clean_line(&cell.text).replace('\t', " ");
        }
        Self { names, cells }
    }
}

impl Table {
    /// Creates a table with a heading.
    #[must_use]
    pub fn new(heading: Vec<String>) -> Self {
        Self { rows: vec![Row::new(heading.len(), heading)] }
    }

    /// Creates a table without a heading.
    #[must_use]
    pub const fn plain() -> Self {
        Self { rows: Vec::new() }
    }

    /// Adds a row. Control characters are shown as `�`.
    pub fn row<C: Into<Cell>>(&mut self, cells: Vec<C>) {
        self.rows.push(Row::new(0, cells));
    }

    /// Adds a fact: a name and its value.
    pub fn fact(&mut self, name: String, value: String) {
        self.rows.push(Row::new(1, vec![name, value]));
    }

    /// Returns the rows, the heading first, for a page that draws its own tables.
    #[must_use]
    pub fn into_rows(self) -> Vec<Vec<Cell>> {
        self.rows.into_iter().map(|row| row.cells).collect()
    }

    /// Keeps the rows for whose first cell `fits` returns true.
    pub fn retain(&mut self, fits: impl Fn(&str) -> bool) {
        self.rows.retain(|row| row.cells.first().is_none_or(|cell| fits(&cell.text)));
    }

    /// Returns the text without colours, with a line end after each row.
    #[must_use]
    pub fn render(&self) -> String {
        self.painted(Paint::new(false))
    }

    /// Returns the text with the colours of a terminal.
    #[must_use]
    pub fn painted(&self, paint: Paint) -> String {
        // Each text with its visible width, which colours do not change.
        let shown = |(at, cell): (usize, &Cell), names: usize| {
            if at < names {
                let name = capitals(&cell.text);
                let width = name.as_str().width();
                (name, width)
            } else {
                (cell.painted(paint), cell.text.as_str().width())
            }
        };
        let row =
            |row: &Row| row.cells.iter().enumerate().map(|cell| shown(cell, row.names)).collect();
        let rows: Vec<Vec<(String, usize)>> = self.rows.iter().map(row).collect();

        let columns = rows.iter().map(Vec::len).max().unwrap_or(0);
        let width = |column: usize| {
            rows.iter().filter_map(|row| row.get(column)).map(|(_, width)| *width).max()
        };
        let widths: Vec<usize> = (0..columns).map(|column| width(column).unwrap_or(0)).collect();

        let mut out = String::new();
        for row in &rows {
            let mut line = String::new();
            for ((text, width), widest) in row.iter().zip(&widths) {
                line.push_str(text);
                line.extend(std::iter::repeat_n(' ', widest + 2 - width));
            }
            out.push_str(line.trim_end());
            out.push('\n');
        }
        out
    }
}

/// Returns a heading or label in upper case.
#[must_use]
pub fn capitals(name: &str) -> String {
    // `to_uppercase` would turn ß into SS.
    name.replace('ß', "ẞ").to_uppercase()
}

/// Replaces characters that could control a terminal.
const HIDDEN: char = '\u{fffd}';

/// Replaces control characters, except tabs, in a line from others. A line break becomes a space.
#[must_use]
pub fn clean_line(line: &str) -> String {
    clean_text(line).replace('\n', " ")
}

/// Replaces control characters, except tabs and line ends, and marks that change the reading
/// direction.
#[must_use]
pub fn clean_text(text: &str) -> String {
    text.chars()
        .map(|c| if c.is_control() && !matches!(c, '\t' | '\n') { HIDDEN } else { visible(c) })
        .collect()
}

/// Replaces marks that change the reading direction (Unicode TR9), because they could make one name
/// look like another.
const fn visible(c: char) -> char {
    match c {
        '\u{200e}' | '\u{200f}' | '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}' => HIDDEN,
        c => c,
    }
}
