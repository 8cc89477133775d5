//! Tables with a structure of their own: a tree, and a matrix.

use maud::{Html, html};
use verbund_texts::t;

use crate::html::render::Renderer;
use crate::html::{Cell, Tone};

/// Objects with the pods below them.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Tree {
    pub caption: String,
    /// The names of the columns: for the name, the state, each figure, and the images.
    pub head: Vec<String>,
    pub rows: Vec<TreeRow>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct TreeRow {
    /// The number of rows above it in the tree.
    pub depth: usize,
    pub kind: String,
    pub name: String,
    pub state: Cell,
    /// Sentences below the state.
    pub reasons: Vec<String>,
    pub figures: Vec<String>,
    pub images: Vec<String>,
    /// Shown beside the name.
    pub link: Option<Cell>,
}

/// Results, with a row for each subject and a column for each criterion.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Matrix {
    pub caption: String,
    /// The name of the first column.
    pub corner: String,
    /// The name of each further column, and a word below it.
    pub columns: Vec<(Cell, String)>,
    pub rows: Vec<MatrixRow>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MatrixRow {
    pub name: Cell,
    /// A line below the name.
    pub note: String,
    /// A result for each column that applies, or the reason why the row has none.
    pub cells: Result<Vec<Option<Cell>>, String>,
}

impl Matrix {
    /// With more columns, their names stand upright, and cells show only signs.
    pub const ROOMY: usize = 6;
}

impl Renderer<'_> {
    pub(super) fn tree(&self, Tree { caption, head, rows }: &Tree) -> Html {
        html! {
            div.wide data-name=(t!("page-table", caption = caption.as_str())) {
                table.tree role="table" {
                    caption.unseen { (caption) }
                    thead role="rowgroup" {
                        tr role="row" { @for name in head { th scope="col" role="columnheader" { (name) } } }
                    }
                    tbody role="rowgroup" { @for row in rows { (self.tree_row(row, head)) } }
                }
            }
        }
    }

    fn tree_row(&self, row: &TreeRow, head: &[String]) -> Html {
        let link = row.link.as_ref().and_then(|link| Some((self.href(link)?, &link.text)));
        html! {
            tr role="row" data-depth=(row.depth) {
                th scope="row" role="rowheader" {
                    span.kind { (row.kind) } " " span.own-name { (row.name) }
                    @if let Some((href, text)) = link { " " a href=(href) { (text) span.unseen { " " (row.name) } } }
                }
                td role="cell" data-name=[head.get(1)] {
                    (self.cell(&row.state))
                    @if !row.reasons.is_empty() { p.by { (row.reasons.join(" ")) } }
                }
                @for (at, figure) in row.figures.iter().enumerate() {
                    td role="cell" data-name=[head.get(2 + at)] { (figure) }
                }
                td role="cell" data-name=[head.last()] { @for image in &row.images { code { (image) } } }
            }
        }
    }

    pub(super) fn matrix(&self, Matrix { caption, corner, columns, rows }: &Matrix) -> Html {
        let is_dense = columns.len() > Matrix::ROOMY;
        html! {
            div.wide.matrix.dense[is_dense] data-name=(t!("page-table", caption = caption.as_str())) {
                table {
                    caption.unseen { (caption) }
                    thead { tr {
                        th scope="col" { (corner) }
                        @for (name, word) in columns { th scope="col" { div { (self.cell(name)) " " span.by { (word) } } } }
                    } }
                    tbody { @for row in rows { tr {
                        th scope="row" { (self.cell(&row.name)) " " span.by { (self.text(&row.note)) } }
                        @match &row.cells {
                            Ok(cells) => @for cell in cells { (self.result(cell.as_ref(), is_dense)) },
                            Err(reason) => td.empty colspan=(columns.len().max(1)) { (self.text(reason)) },
                        }
                    } } }
                }
            }
        }
    }

    fn result(&self, cell: Option<&Cell>, is_dense: bool) -> Html {
        match cell {
            None => html! { td {} },
            // Most of some thousand cells are good. They are small, and let the others stand out.
            Some(cell) if is_dense && cell.tone == Some(Tone::Good) => {
                html! { td.fine { span.unseen { (cell.text) } } }
            }
            Some(cell) => html! { td title=[is_dense.then_some(&cell.text)] { (self.cell(cell)) } },
        }
    }
}
