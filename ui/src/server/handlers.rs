//! Makes axum handlers of the functions in `pages`: reads their arguments from the request, and
//! turns their results into answers.
//!
//! The names in a path do not come from axum's `Path`, which decodes them. Forms get them still
//! escaped, so they are safe in the address of a redirect.

use std::pin::Pin;
use std::sync::Arc;

use axum::Router;
use axum::body::Body;
use axum::extract::State;
use axum::routing::{MethodRouter, any};
use http::{HeaderMap, StatusCode, Uri, header};
use verbund_client::failure::Failure;

use crate::html::{self, Page};
use crate::pages::{self, Done};
use crate::server::answer::Answer;
use crate::server::input::{self, Input};
use crate::server::kept;
use crate::server::refused::Submitted;
use crate::{WebUi, parts};

type Ui = Arc<WebUi>;

// With these types, axum's code is compiled once for all pages and once for all forms, not for each
// of more than a hundred routes.
type Boxed<T> = Pin<Box<dyn Future<Output = Result<T, Failure>> + Send>>;
type Show = dyn Fn(Ui, &Uri) -> Boxed<Option<Page>> + Send + Sync;
type Submit = dyn Fn(Ui, &Uri, Input) -> Boxed<Done> + Send + Sync;

/// The routes of pages.
#[derive(Default)]
pub struct Pages(Router<Ui>);

impl Pages {
    /// Adds a page. `show` gets the decoded names that stand for the braces of `pattern`, and the
    /// query.
    pub fn at<const N: usize, F>(
        self,
        pattern: &'static str,
        show: impl Fn(Ui, [String; N], Input) -> F + Copy + Send + Sync + 'static,
    ) -> Self
    where
        F: Future<Output: Shown> + Send + 'static,
    {
        let show = move |ui, uri: &Uri| -> Boxed<_> {
            let names = names(pattern, uri.path()).map(|name| decoded(&name));
            let shown = show(ui, names, Input::of_query(uri.query().unwrap_or_default()));
            Box::pin(async { shown.await.page() })
        };
        self.route(pattern, Arc::new(show))
    }

    fn route(self, pattern: &str, show: Arc<Show>) -> Self {
        let handler = move |State(ui): State<Ui>, uri: Uri| async move {
            let page = show(Arc::clone(&ui), &uri).await;
            ui.answer_with_page(&uri, page)
        };
        Self(self.0.route(pattern, any(handler)))
    }

    pub fn into_router(self) -> Router<Ui> {
        let kept = any(async |State(ui): State<Ui>, uri: Uri| ui.kept_answer(&uri));
        self.0.route("/answers/{number}", kept).fallback(
            |State(ui): State<Ui>, uri: Uri| async move { ui.answer_with_page(&uri, Ok(None)) },
        )
    }
}

/// The routes of forms.
#[derive(Default)]
pub struct Forms(Router<Ui>);

impl Forms {
    /// Adds a form. `submit` gets the names that stand for the braces of `pattern`, and the fields.
    /// If it fails, nothing was changed, or the error reports an unknown outcome.
    pub fn at<const N: usize, F, T>(
        self,
        pattern: &'static str,
        submit: impl Fn(Ui, [String; N], Input) -> F + Copy + Send + Sync + 'static,
    ) -> Self
    where
        F: Future<Output = Result<T, Failure>> + Send + 'static,
        T: Into<Done> + 'static,
    {
        Self(self.0.route(pattern, form(pattern, submit)))
    }

    pub fn into_router(self) -> Router<Ui> {
        self.0.fallback(form("", |_, []: [String; 0], _| async { Err::<Done, _>(pages::gone()) }))
    }
}

fn form<const N: usize, F, T>(
    pattern: &'static str,
    submit: impl Fn(Ui, [String; N], Input) -> F + Copy + Send + Sync + 'static,
) -> MethodRouter<Ui>
where
    F: Future<Output = Result<T, Failure>> + Send + 'static,
    T: Into<Done> + 'static,
{
    form_handler(Arc::new(move |ui, uri: &Uri, form| -> Boxed<_> {
        let done = submit(ui, names(pattern, uri.path()), form);
        Box::pin(async { done.await.map(Into::into) })
    }))
}

fn form_handler(submit: Arc<Submit>) -> MethodRouter<Ui> {
    any(move |State(ui): State<Ui>, uri: Uri, headers: HeaderMap, body: Body| async move {
        ui.results.clear();
        let form = match input::read(&headers, body).await {
            Ok(form) => form,
            Err(failure) => return ui.refuse(uri.path(), &headers, Input::default(), failure),
        };

        let done = match ui.check_subject(uri.path(), &form) {
            Ok(()) => submit(Arc::clone(&ui), &uri, form.clone()).await,
            Err(failure) => Err(failure),
        };
        match done {
            Ok(done) => ui.answer_form(uri.path(), done),
            Err(failure) => ui.refuse(uri.path(), &headers, form, failure),
        }
    })
}

/// The result of a function that builds a page.
pub trait Shown {
    /// Returns `None` if the address names nothing.
    fn page(self) -> Result<Option<Page>, Failure>;
}

impl Shown for Page {
    fn page(self) -> Result<Option<Page>, Failure> {
        Ok(Some(self))
    }
}

impl Shown for Option<Page> {
    fn page(self) -> Result<Option<Page>, Failure> {
        Ok(self)
    }
}

impl<T: Shown> Shown for Result<T, Failure> {
    fn page(self) -> Result<Option<Page>, Failure> {
        self?.page()
    }
}

impl WebUi {
    /// Renders a page in the frame for this address.
    pub fn render(&self, page: &Page, address: &str) -> Answer {
        Answer::html(html::render(&parts::frame::frame(self, address), page))
    }

    /// Returns the answer to an earlier form.
    pub fn kept_answer(&self, uri: &Uri) -> Answer {
        let Some((area, mut page)) = self.answers.at(uri.path()) else {
            return self.answer_with_page(uri, Ok(None));
        };
        self.restore_input(uri, &mut page);
        self.render(&page, &area)
    }

    fn restore_input(&self, uri: &Uri, page: &mut Page) {
        let query = Input::of_query(uri.query().unwrap_or_default());
        if let Some(submitted) = self.answers.input(uri.path(), query.get(kept::INPUT)) {
            submitted.restore(page);
            self.stamp_again(page, &submitted.action);
        }
    }

    fn answer_with_page(&self, uri: &Uri, page: Result<Option<Page>, Failure>) -> Answer {
        let (path, query) = (uri.path(), uri.query().unwrap_or_default());
        let address = if query.is_empty() { path.to_owned() } else { format!("{path}?{query}") };

        let (mut page, status) = match self.client.check_source().and(page) {
            Ok(Some(page)) => (page, StatusCode::OK),
            Ok(None) if !self.live.is_known() => (pages::asking(), StatusCode::OK),
            Ok(None) => (pages::nothing(path), StatusCode::NOT_FOUND),
            Err(failure) => (parts::error_page(&self.explained(failure)), StatusCode::OK),
        };
        self.stamp(&mut page);
        self.restore_input(uri, &mut page);
        self.render(&page, &address).with_status(status)
    }

    fn answer_form(&self, path: &str, done: Done) -> Answer {
        match done {
            Done::Redirect(to) => {
                self.results.show_at(&to);
                Answer::redirect(&to)
            }
            Done::Page(mut page) => {
                self.stamp(&mut page);
                Answer::redirect(&self.answers.keep(path, page))
            }
            Done::File { name, content } => Answer::file(&name, content),
        }
    }

    /// Leads back to the form. If the browser does not say where that is, shows only the failure.
    fn refuse(&self, path: &str, headers: &HeaderMap, form: Input, failure: Failure) -> Answer {
        let failure = self.explained(failure);
        Answer::redirect(&match Self::came_from(headers) {
            Some(page) => self.answers.keep_input(&page, Submitted::refused(path, form, &failure)),
            None => self.answers.keep(path, parts::error_page(&failure)),
        })
    }

    /// Returns the address of the page from which a form was submitted. Its origin was checked.
    fn came_from(headers: &HeaderMap) -> Option<String> {
        let text = |name| headers.get(name)?.to_str().ok();
        let address = text(header::REFERER)?.strip_prefix(text(header::ORIGIN)?)?;
        (pages::local_path(address) == address).then(|| address.to_owned())
    }
}

/// Returns the segments of `path` that stand for the braces of `pattern`, as they were sent.
fn names<const N: usize>(pattern: &str, path: &str) -> [String; N] {
    let mut names =
        pattern.split('/').zip(path.split('/')).filter(|(part, _)| part.starts_with('{'));
    std::array::from_fn(|_| names.next().map(|(_, name)| name.to_owned()).unwrap_or_default())
}

fn decoded(segment: &str) -> String {
    // In a path, a plus stands for itself; in a query, it would be a space.
    let query = segment.replace('+', "%2B");
    form_urlencoded::parse(query.as_bytes())
        .next()
        .map(|(name, _)| name.into_owned())
        .unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::parts::path;

    #[test]
    fn names_survive_escaping_in_paths() {
        for name in ["kfz", "a b", "a+b", "a/b", "50%", "ä"] {
            let [escaped] = names("/workloads/{name}", &path("/workloads", name));
            assert_eq!(decoded(&escaped), name);
        }
    }

    #[test]
    fn names_of_forms_stay_escaped() {
        let found: [String; 2] = names("/orders/{name}/{step}", "/orders/%2Fa%0D%0A/end");
        assert_eq!(found, ["%2Fa%0D%0A", "end"]);
    }
}
