//! Makes axum handlers of the functions in `pages`: reads their arguments from the request, and
//! turns their results into answers.
//!
//! The names in a path do not come from axum's `Path`, which decodes them. Forms get them still
//! escaped, so they are safe in the address of a redirect.

use std::sync::Arc;

use axum::Router;
use axum::body::Body;
use axum::extract::State;
use axum::routing::{MethodRouter, any};
use http::{HeaderMap, StatusCode, Uri};
use verbund_client::failure::Failure;

use crate::html::{self, Page};
use crate::pages::{self, Done};
use crate::server::answer::Answer;
use crate::server::input::{self, Input};
use crate::{WebUi, parts};

type Ui = Arc<WebUi>;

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
        let handler = move |State(ui): State<Ui>, uri: Uri| async move {
            let names = names(pattern, uri.path()).map(|name| decoded(&name));
            let shown =
                show(Arc::clone(&ui), names, Input::of_query(uri.query().unwrap_or_default()))
                    .await;
            ui.answer_with_page(&uri, shown.page())
        };
        Self(self.0.route(pattern, any(handler)))
    }

    pub fn into_router(self) -> Router<Ui> {
        self.0.fallback(|State(ui): State<Ui>, uri: Uri| async move {
            ui.answer_with_page(&uri, Ok(None))
        })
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
    any(move |State(ui): State<Ui>, uri: Uri, headers: HeaderMap, body: Body| async move {
        ui.results.clear();
        let done = match input::read(&headers, body).await {
            Ok(form) => {
                submit(Arc::clone(&ui), names(pattern, uri.path()), form).await.map(Into::into)
            }
            Err(failure) => Err(failure),
        };
        ui.answer_form(uri.path(), &headers, done)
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

    fn answer_with_page(&self, uri: &Uri, page: Result<Option<Page>, Failure>) -> Answer {
        let (path, query) = (uri.path(), uri.query().unwrap_or_default());
        let address = if query.is_empty() { path.to_owned() } else { format!("{path}?{query}") };

        match page {
            Ok(Some(page)) => self.render(&page, &address),
            Ok(None) if !self.live.is_known() => self.render(&pages::asking(), &address),
            Ok(None) => {
                self.render(&pages::nothing(path), &address).with_status(StatusCode::NOT_FOUND)
            }
            Err(failure) => self.render(&parts::error_page(&failure), &address),
        }
    }

    fn answer_form(&self, path: &str, headers: &HeaderMap, done: Result<Done, Failure>) -> Answer {
        match done.unwrap_or_else(|failure| {
            Done::Page(pages::refused(&failure, self.gate.came_from(headers)))
        }) {
            Done::Redirect(to) => {
                self.results.show_at(&to);
                Answer::redirect(&to)
            }
            Done::Page(page) => Answer::redirect(&self.answers.keep(path, page)),
            Done::File { name, content } => Answer::file(&name, content),
        }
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
