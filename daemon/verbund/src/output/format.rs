/// How results are shown.
#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::ValueEnum)]
pub enum Format {
    /// Columns for people.
    Table,
    /// The same, with more columns for some kinds.
    Wide,
    /// JSON, UTC times.
    Json,
    /// YAML, UTC times.
    Yaml,
    /// `kind/name`, one a line.
    Name,
    /// FOCUS 1.2, for statements.
    Csv,
}
