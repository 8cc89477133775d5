//! The fields of submitted forms and of queries.

use std::str::FromStr;
use std::sync::Arc;

use axum::body::{Body, Bytes};
use http::{HeaderMap, header};
use parking_lot::Mutex;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_identity::sha256;
use verbund_model::FileText;
use verbund_model::Hash;
use verbund_model::local::Date;
use verbund_operations::documents::moment::in_iso_order;
use verbund_texts::t;

/// The maximum size of a form in bytes. A certificate with its annexes fits.
const MAX_FORM: usize = 64 * 1024 * 1024;
/// The maximum size in bytes of a file that is read as text. A document with its manifests fits.
const MAX_TEXT: usize = 4 * 1024 * 1024;

/// Its clones share the faults, so the caller of a handler sees which fields that has blamed.
#[derive(Clone, Debug, Default)]
pub struct Input {
    entries: Vec<Entry>,
    faults: Arc<Mutex<Vec<Fault>>>,
}

/// What is wrong with a field.
#[derive(Clone, Debug)]
pub struct Fault {
    pub field: &'static str,
    /// The position among the fields of this name.
    pub number: usize,
    pub text: String,
}

#[derive(Clone, Debug)]
struct Entry {
    field: String,
    text: String,
    /// The content of an uploaded file.
    file: Option<Bytes>,
}

impl Entry {
    fn text((field, text): (String, String)) -> Self {
        Self { field, text, file: None }
    }
}

impl Input {
    pub fn of_query(query: &str) -> Self {
        Self::of(form_urlencoded::parse(query.as_bytes()).into_owned().map(Entry::text).collect())
    }

    fn of(entries: Vec<Entry>) -> Self {
        Self { entries, faults: Arc::default() }
    }

    /// Parses a field. If that fails, the field is blamed.
    pub fn parse<T: FromStr<Err: Into<Failure>>>(&self, name: &'static str) -> Result<T, Failure> {
        self.get(name)
            .parse()
            .map_err(|error: T::Err| self.blame(name, error.into().exit_with(Exit::Usage)))
    }

    /// Parses a day, in German or English order. If that fails, the field is blamed.
    pub fn date(&self, name: &'static str) -> Result<Date, Failure> {
        let wrong =
            |_| self.blame(name, Failure::usage(t!("page-not-a-day", got = self.get(name))));
        in_iso_order(self.get(name)).parse().map_err(wrong)
    }

    /// Returns a copy in which a field has another text.
    pub fn with(&self, field: &str, text: String) -> Self {
        let mut entries = self.entries.clone();
        entries.retain(|entry| entry.field != field);
        entries.push(Entry::text((field.to_owned(), text)));
        Self { entries, faults: Arc::clone(&self.faults) }
    }

    /// Notes that a failure is about a field, and returns it.
    pub fn blame(&self, field: &'static str, failure: Failure) -> Failure {
        self.add_fault(field, 0, failure.problem().to_owned());
        failure
    }

    pub fn add_fault(&self, field: &'static str, number: usize, text: String) {
        self.faults.lock().push(Fault { field, number, text });
    }

    pub fn faults(&self) -> Vec<Fault> {
        self.faults.lock().clone()
    }

    /// Fails if any field was blamed. So users see all their mistakes at once.
    pub fn check_faults(&self) -> Result<(), Failure> {
        match self.faults.lock().len() {
            0 => Ok(()),
            count => Err(Failure::usage(t!("page-faults", count = count))),
        }
    }

    /// Returns the texts alone, to fill the form in again.
    pub fn without_files(mut self) -> Self {
        self.entries.retain(|entry| entry.file.is_none());
        self
    }

    fn first(&self, name: &str) -> Option<&Entry> {
        self.entries.iter().find(|entry| entry.field == name)
    }

    /// Returns the text of a field without surrounding spaces, or an empty text.
    pub fn get(&self, name: &str) -> &str {
        self.whole(name).trim()
    }

    /// Returns the text of a field with surrounding spaces, which may be part of a passphrase.
    pub fn whole(&self, name: &str) -> &str {
        self.first(name).map_or("", |entry| &entry.text)
    }

    /// Returns all values that were selected in a field.
    pub fn all(&self, name: &str) -> impl Iterator<Item = &str> {
        self.entries.iter().filter(move |entry| entry.field == name).map(|entry| entry.text.trim())
    }

    /// Returns all fields as names and texts.
    pub fn pairs(&self) -> impl Iterator<Item = (&str, &str)> {
        self.entries.iter().map(|entry| (entry.field.as_str(), entry.text.as_str()))
    }

    /// Returns the SHA-256 of an uploaded file; `None` if there is none.
    pub fn digest(&self, name: &str) -> Option<Hash> {
        self.file(name).map(|bytes| sha256(&bytes))
    }

    /// Returns the content of an uploaded file; `None` if there is none.
    pub fn file(&self, name: &str) -> Option<Bytes> {
        self.first(name)?.file.clone()
    }

    /// Fails if the text of a field is not the whole file that was uploaded there.
    pub fn check_text(&self, name: &'static str) -> Result<(), Failure> {
        let problem = match self.file(name) {
            Some(file) if file.len() > MAX_TEXT => {
                t!("page-form-large", most = verbund_api::size(MAX_TEXT as u64))
            }
            Some(file) if FileText::decode(&file).strict().is_none() => t!("file-encoding"),
            _ => return Ok(()),
        };
        Err(self.blame(name, Failure::usage(problem)))
    }

    /// Returns true if a checkbox was ticked.
    pub fn has(&self, name: &str) -> bool {
        self.get(name) == "yes"
    }

    /// Fails if the user has not ticked the checkbox that confirms the action.
    pub fn sure(&self) -> Result<(), Failure> {
        if self.has("sure") {
            Ok(())
        } else {
            Err(self.blame("sure", Failure::usage(t!("page-not-sure")).remedy(t!("page-tick"))))
        }
    }
}

/// Reads a submitted form, with or without files. Fails if it is too large or malformed.
pub async fn read(headers: &HeaderMap, body: Body) -> Result<Input, Failure> {
    let kind =
        headers.get(header::CONTENT_TYPE).and_then(|value| value.to_str().ok()).unwrap_or_default();
    let bytes = axum::body::to_bytes(body, MAX_FORM).await;
    let bytes = bytes.map_err(|_| {
        Failure::new(t!("page-form-large", most = verbund_api::size(MAX_FORM as u64)))
    })?;

    let Ok(boundary) = multer::parse_boundary(kind) else {
        return Ok(Input::of(
            form_urlencoded::parse(&bytes).into_owned().map(Entry::text).collect(),
        ));
    };

    let whole = futures::stream::once(async move { Ok::<_, std::convert::Infallible>(bytes) });
    let mut parts = multer::Multipart::new(whole, boundary);
    let mut fields = Vec::new();
    while let Some(part) = parts.next_field().await? {
        let field = part.name().unwrap_or_default().to_owned();
        // If no file was chosen, browsers send the field with an empty file name.
        let is_file = part.file_name().is_some_and(|name| !name.is_empty());
        let bytes = part.bytes().await?;
        let text = if bytes.len() <= MAX_TEXT {
            FileText::decode(&bytes).lossy().into_owned()
        } else {
            String::new()
        };
        fields.push(Entry { field, text, file: is_file.then_some(bytes) });
    }
    Ok(Input::of(fields))
}

#[cfg(test)]
mod tests {
    use super::*;

    async fn uploaded(file: &[u8]) -> Input {
        let kind = "multipart/form-data; boundary=b".parse().unwrap();
        let head = b"--b\r\nContent-Disposition: form-data; name=\"file\"; filename=\"a\"\r\n\r\n";
        let body = [head, file, b"\r\n--b--\r\n"].concat();
        read(&HeaderMap::from_iter([(header::CONTENT_TYPE, kind)]), body.into()).await.unwrap()
    }

    #[tokio::test]
    async fn upload_in_utf_16_is_text() {
        let input = uploaded(b"\xff\xfeK\0\xf6\0l\0n\0").await;
        assert!(input.check_text("file").is_ok());
        assert_eq!(input.get("file"), "Köln");
    }

    #[tokio::test]
    async fn upload_that_would_be_altered_is_refused() {
        for file in [b"K\xf6ln".to_vec(), vec![b'a'; MAX_TEXT + 1]] {
            assert!(uploaded(&file).await.check_text("file").is_err());
        }
    }
}
