//! Reads documents in YAML or JSON. Manifests mean what `kubectl` and `helm` make of them. In our
//! own documents, a text stays as it was typed.

mod plain;
mod retyped;
#[cfg(test)]
mod tests;

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};

use data_encoding::BASE64;
use serde::Serialize;
use serde_json::{Map, Value};
use serde_saphyr::granit_parser::{self, Event, Parser, ScalarStyle, StrInput, Tag};
use verbund_agent_core::manifest;
use verbund_client::failure::Failure;
use verbund_model::document::Strict;
use verbund_texts::t;

use self::plain::Reading;
pub use self::retyped::{Retyped, retyped};

/// Maximum nesting of a document. Definitions of kinds reach 40.
const MAX_DEPTH: usize = 100;
/// Maximum number of values in a text, including those that aliases repeat.
const MAX_VALUES: usize = 2_000_000;
/// Maximum number of documents in a text.
const MAX_DOCUMENTS: usize = 100_000;
/// Some Windows programs begin texts with it. If such texts are joined, it is also within them.
const BYTE_ORDER_MARK: char = '\u{feff}';

/// Reads the documents in a text: YAML, or JSON objects one after the other. A Kubernetes list is
/// replaced by its items. Fails with the line of the mistake and the reason.
pub fn documents(text: &str) -> Result<Vec<Value>, String> {
    let text = unmarked(text);
    let all = match json(&text) {
        Some(all) => all,
        None => Composer::new(&text).all().map_err(|reason| explained(&text, reason))?,
    };
    Ok(all.into_iter().flat_map(manifest::unfold).collect())
}

/// The documents in a text, as Helm reads them.
pub struct Lenient {
    /// Kubernetes lists are not replaced by their items.
    pub documents: Vec<Value>,
    /// The keys that an object has twice. The last value counts.
    pub repeated: BTreeSet<String>,
}

/// Like [`documents`], but accepts a key twice.
pub fn lenient(text: &str) -> Result<Lenient, String> {
    let text = unmarked(text);
    let mut composer = Composer { repeated: Some(BTreeSet::new()), ..Composer::new(&text) };
    let documents = match json(&text) {
        Some(all) => all,
        None => composer.all().map_err(|reason| explained(&text, reason))?,
    };
    Ok(Lenient { documents, repeated: composer.repeated.unwrap_or_default() })
}

/// Adds the likely cause to the parser's reason.
fn explained(text: &str, reason: String) -> String {
    let is_template = |line: &str| line.trim_start().starts_with("{{") || line.contains(": {{");
    match (copied(text), text.lines().position(is_template)) {
        (Some(cause), _) => cause,
        (None, Some(at)) => t!("yaml-template", reason = reason, line = at + 1),
        (None, None) => reason,
    }
}

/// Explains the first line with characters that were added when the text was copied or saved.
fn copied(text: &str) -> Option<String> {
    let reason = |line: &str| {
        if line.contains('\0') {
            Some(t!("file-encoding"))
        } else if line.starts_with("```") {
            Some(t!("yaml-fence"))
        } else if line.trim_start_matches([' ', '-']).starts_with('\u{a0}')
            || line.contains(":\u{a0}")
        {
            Some(t!("yaml-space"))
        } else {
            None
        }
    };
    let (line, reason) =
        (1_usize..).zip(text.lines()).find_map(|(number, line)| Some((number, reason(line)?)))?;
    Some(t!("yaml-form", line = line, reason = reason))
}

/// Returns a value as YAML. Long texts are not folded, so that they can be copied.
pub fn text<T: Serialize>(value: &T) -> Result<String, Failure> {
    let options = serde_saphyr::ser_options! { prefer_block_scalars: false };
    let mut text = String::new();
    serde_saphyr::to_fmt_writer_with_options(&mut text, value, options)
        .map_err(Failure::internal)?;
    Ok(text)
}

/// Reads JSON objects, or returns `None` if there is anything else. Text that is nearly JSON is
/// read as YAML, which can explain the mistake.
fn json(text: &str) -> Option<Vec<Value>> {
    if !text.trim_start().starts_with('{') {
        return None;
    }
    let all = serde_json::Deserializer::from_str(text).into_iter::<Strict>();
    let all: Vec<Value> =
        all.map(|one| one.map(|Strict(value)| value)).collect::<Result<_, _>>().ok()?;
    let is_manifest =
        |one: &Value| Reading::of(one["apiVersion"].as_str()) == Some(Reading::Kubernetes);
    Some(
        all.into_iter()
            .map(|one| if is_manifest(&one) { plain::settled(one) } else { one })
            .collect(),
    )
}

/// Removes the byte order marks with which documents begin, not only the first one.
fn unmarked(text: &str) -> Cow<'_, str> {
    if !text.contains(BYTE_ORDER_MARK) {
        return Cow::Borrowed(text);
    }
    let (mut all, mut begins) = (String::with_capacity(text.len()), true);
    for line in text.split_inclusive('\n') {
        let bare =
            line.strip_prefix(BYTE_ORDER_MARK).filter(|bare| begins || bare.starts_with("---"));
        all.push_str(bare.unwrap_or(line));
        begins = line.starts_with("---");
    }
    Cow::Owned(all)
}

#[derive(Clone)]
enum Node {
    /// The [`Reading`] decides which type it has.
    Plain(String),
    Text(String),
    List(Vec<Node>),
    Map(Vec<Field>),
}

#[derive(Clone)]
struct Field {
    line: usize,
    key: Node,
    value: Node,
    /// True if it comes from a merge key (`<<`).
    merged: bool,
}

impl Node {
    /// Returns the number of values, including nested ones.
    fn values(&self) -> usize {
        1 + match self {
            Self::Plain(_) | Self::Text(_) => 0,
            Self::List(items) => items.iter().map(Self::values).sum(),
            Self::Map(fields) => fields.iter().map(|field| 1 + field.value.values()).sum(),
        }
    }

    /// Returns the node as if all its values had quotes.
    fn quoted(self) -> Self {
        match self {
            Self::Plain(text) | Self::Text(text) => Self::Text(text),
            Self::List(items) => Self::List(items.into_iter().map(Self::quoted).collect()),
            Self::Map(fields) => Self::Map(
                fields
                    .into_iter()
                    .map(|field| Field { value: field.value.quoted(), ..field })
                    .collect(),
            ),
        }
    }

    fn text(&self) -> Option<&str> {
        if let Self::Plain(text) | Self::Text(text) = self { Some(text) } else { None }
    }
}

/// Builds documents from the events of the parser.
struct Composer<'a> {
    parser: Parser<'a, StrInput<'a>>,
    anchors: BTreeMap<usize, Node>,
    values: usize,
    line: usize,
    /// True if values without quotes stay texts.
    keeps_text: bool,
    /// The keys that an object had twice. `None` if that is an error.
    repeated: Option<BTreeSet<String>>,
}

impl<'a> Composer<'a> {
    fn new(text: &'a str) -> Self {
        // The last line of a block has a line end only if the text has one, as for kubectl.
        let options = granit_parser::options! { emit_comments: false, block_scalar_eof_without_line_feed: true };
        let parser = Parser::new_from_str_with_options(text, options);
        Self {
            parser,
            anchors: BTreeMap::new(),
            values: 0,
            line: 0,
            keeps_text: false,
            repeated: None,
        }
    }

    /// Returns all documents except empty ones.
    fn all(&mut self) -> Result<Vec<Value>, String> {
        let (mut all, mut count) = (Vec::new(), 0);

        loop {
            match self.next()? {
                Event::StreamEnd { .. } => return Ok(all),
                Event::StreamStart { .. } | Event::DocumentEnd { .. } => {}
                Event::DocumentStart { .. } => {
                    count += 1;
                    if count > MAX_DOCUMENTS {
                        return Err(t!("yaml-documents", most = MAX_DOCUMENTS));
                    }
                    self.anchors.clear();
                }
                event => {
                    let node = self.node(event, 0)?;
                    let document = document(
                        if self.keeps_text { node.quoted() } else { node },
                        Reading::Typed,
                    )?;
                    all.extend(Some(document).filter(|document| !document.is_null()));
                }
            }
        }
    }

    fn next(&mut self) -> Result<Event<'a>, String> {
        match self.parser.next_event() {
            None => Err(t!("yaml-form", line = self.line, reason = "?")),
            Some(Ok((event, span))) => {
                self.line = span.start.line();
                Ok(event)
            }
            Some(Err(error)) => {
                let reason = verbund_texts::yaml(&error.kind().to_string());
                Err(t!("yaml-form", line = error.marker().line(), reason = reason))
            }
        }
    }

    /// Reads the value that begins with an event.
    fn node(&mut self, event: Event<'a>, depth: usize) -> Result<Node, String> {
        if depth > MAX_DEPTH {
            return Err(t!("yaml-deep", line = self.line, most = MAX_DEPTH));
        }
        self.count(1)?;

        let (anchor, node) = match event {
            Event::Scalar { value: text, style, anchor_id: anchor, tag, .. } => {
                (anchor, scalar(text.into_owned(), style, tag.as_deref(), self.line)?)
            }
            Event::SequenceStart { anchor_id: anchor, .. } => {
                let mut items = Vec::new();
                loop {
                    match self.next()? {
                        Event::SequenceEnd { .. } => break (anchor, Node::List(items)),
                        event => items.push(self.node(event, depth + 1)?),
                    }
                }
            }
            Event::MappingStart { anchor_id: anchor, .. } => {
                (anchor, Node::Map(self.fields(depth + 1)?))
            }
            Event::Alias { anchor_id: anchor, .. } => {
                let node = self.anchors.get(&anchor).cloned();
                let node = node.ok_or_else(|| t!("yaml-alias", line = self.line))?;
                self.count(node.values())?;
                (0, node)
            }
            _ => return Err(t!("yaml-form", line = self.line, reason = "?")),
        };

        if anchor != 0 {
            self.anchors.insert(anchor, node.clone());
        }
        Ok(node)
    }

    fn fields(&mut self, depth: usize) -> Result<Vec<Field>, String> {
        let mut fields = Vec::new();
        loop {
            let event = self.next()?;
            if matches!(event, Event::MappingEnd { .. }) {
                return Ok(self.without_repeated(fields));
            }

            let key = self.node(event, depth)?;
            let line = self.line;
            let event = self.next()?;
            if loses_negation(&key, &event) {
                return Err(t!("yaml-negation", line = line));
            }

            let value = self.node(event, depth)?;
            if !matches!(&key, Node::Plain(text) if text == "<<") {
                fields.push(Field { line, key, value, merged: false });
                continue;
            }

            // If several sources have the same key, the first one counts.
            let sources = if let Node::List(sources) = value { sources } else { vec![value] };
            for source in sources.into_iter().rev() {
                let Node::Map(source) = source else { return Err(t!("yaml-merge", line = line)) };
                fields.extend(source.into_iter().map(|field| Field {
                    line,
                    merged: true,
                    ..field
                }));
            }
        }
    }

    /// Keeps only the last of several fields with the same key, if that is allowed.
    fn without_repeated(&mut self, mut fields: Vec<Field>) -> Vec<Field> {
        let Some(repeated) = &mut self.repeated else { return fields };

        let mut later = BTreeSet::new();
        fields.reverse();
        fields.retain(|field| match field.key.text().filter(|_| !field.merged) {
            Some(key) if !later.insert(key.to_owned()) => {
                repeated.insert(key.to_owned());
                false
            }
            _ => true,
        });
        fields.reverse();
        fields
    }

    fn count(&mut self, values: usize) -> Result<(), String> {
        self.values += values;
        if self.values > MAX_VALUES { Err(t!("yaml-large", most = MAX_VALUES)) } else { Ok(()) }
    }
}

fn scalar(
    text: String,
    style: ScalarStyle,
    tag: Option<&Tag>,
    line: usize,
) -> Result<Node, String> {
    match tag.map(Tag::core_suffix) {
        None if matches!(style, ScalarStyle::Plain { .. }) => Ok(Node::Plain(text)),
        Some(Some("int" | "float" | "bool" | "null")) => Ok(Node::Plain(text)),
        _ if tag.is_some_and(|tag| {
            tag.suffix_in_namespace("tag:yaml.org,2002:").as_deref() == Some("binary")
        }) =>
        {
            let bare: String = text.split_ascii_whitespace().collect();
            let bytes =
                BASE64.decode(bare.as_bytes()).ok().and_then(|bytes| String::from_utf8(bytes).ok());
            bytes.map(Node::Text).ok_or_else(|| t!("yaml-binary", line = line))
        }
        _ => Ok(Node::Text(text)),
    }
}

/// Converts a document, or an item of a list of documents. Its `apiVersion` decides how it is read.
/// Without one, it is read as `or`, like its list.
fn document(node: Node, or: Reading) -> Result<Value, String> {
    let Node::Map(fields) = node else { return value(node, or, "") };
    let api_version = fields.iter().find(|field| field.key.text() == Some("apiVersion"));
    let reading = Reading::of(api_version.and_then(|field| field.value.text())).unwrap_or(or);
    object(fields, reading, |key, node| match node {
        Node::List(items) if key == "items" => {
            items.into_iter().map(|item| document(item, reading)).collect()
        }
        node => value(node, reading, key),
    })
}

/// Converts a value. `at` is its path in one of our own documents.
fn value(node: Node, reading: Reading, at: &str) -> Result<Value, String> {
    let reading = match (reading, at) {
        (
            Reading::Fields,
            "spec.manifests" | "spec.chart.values" | "spec.charts.values" | "spec.patches.merge",
        ) => Reading::Kubernetes,
        (Reading::Fields, "spec.document") => Reading::Typed,
        _ => reading,
    };
    match node {
        Node::Text(text) => Ok(Value::String(text)),
        Node::Plain(text) => reading.value(text),
        Node::List(items) => {
            let at = if matches!(at, "spec.charts" | "spec.patches") { at } else { "" };
            items.into_iter().map(|item| value(item, reading, at)).collect()
        }
        Node::Map(fields) => object(fields, reading, |key, node| {
            let below = if at.is_empty() { String::new() } else { format!("{at}.{key}") };
            value(node, reading, &below)
        }),
    }
}

/// Converts an object. Fails if a key is invalid or given twice.
fn object(
    fields: Vec<Field>,
    reading: Reading,
    mut read: impl FnMut(&str, Node) -> Result<Value, String>,
) -> Result<Value, String> {
    let mut all: Map<String, Value> = Map::new();
    let mut written: BTreeMap<String, bool> = BTreeMap::new();

    for Field { line, key, value, merged } in fields {
        let key = match key {
            Node::Text(text) => text,
            Node::Plain(text) => {
                reading.key(text).map_err(|reason| t!("yaml-form", line = line, reason = reason))?
            }
            Node::List(_) | Node::Map(_) => return Err(t!("yaml-key", line = line)),
        };
        match written.get(&key) {
            Some(false) if !merged => return Err(t!("yaml-twice", line = line, key = key)),
            // Fields of the object itself take precedence over merged ones. For kubectl, the last
            // one does.
            Some(false) if !matches!(reading, Reading::Kubernetes) => continue,
            _ => {}
        }

        written.insert(key.clone(), merged);
        let value = read(&key, value)?;
        all.insert(key, value);
    }
    Ok(Value::Object(all))
}

/// Returns true if an expression in CEL begins with `!`, which YAML reads as a tag and leaves out.
fn loses_negation(key: &Node, value: &Event<'_>) -> bool {
    matches!(key, Node::Plain(key) if key == "expression" || key == "where")
        && matches!(value, Event::Scalar { tag: Some(tag), .. } if tag.core_suffix().is_none())
}
