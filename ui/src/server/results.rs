//! Submits changes, and tells their result on the next page.

use parking_lot::Mutex;
use verbund_client::failure::Failure;
use verbund_client::{Change, now};
use verbund_model::Accepted;
use verbund_model::resource::Millis;
use verbund_texts::t;

use crate::WebUi;
use crate::html::{Block, Tone};

/// How long a result is shown.
const SHOWN_MS: Millis = 20_000;

/// The result of the last form.
#[derive(Default)]
pub struct Results {
    message: Mutex<Option<Block>>,
    /// The path of the page that shows it, and until when.
    shown: Mutex<(String, Millis)>,
}

impl Results {
    pub fn clear(&self) {
        self.message.lock().take();
    }

    pub fn tell(&self, tone: Tone, text: String) {
        *self.message.lock() = Some(Block::alert(tone, text));
    }

    /// Tells that a change is done, or that it waits for other people.
    pub fn tell_outcome(&self, about: &str, accepted: &Accepted) {
        match accepted {
            Accepted::Waiting { have, need, .. } => {
                let text = t!("page-done-waits", about = about, have = *have, need = *need);
                self.tell(Tone::Info, text);
            }
            _ => self.tell(Tone::Good, t!("page-done", about = about)),
        }
    }

    /// Shows the result on the page at this address.
    pub fn show_at(&self, address: &str) {
        let path = address.split('#').next().unwrap_or_default();
        *self.shown.lock() = (path.to_owned(), now() + SHOWN_MS);
    }

    /// Returns the message for the page at `path`.
    pub fn at(&self, path: &str) -> Option<Block> {
        let shown = self.shown.lock();
        self.message.lock().clone().filter(|_| shown.0 == path && now() < shown.1)
    }
}

impl WebUi {
    pub async fn write_if(&self, change: Change) -> Result<Accepted, Failure> {
        let about = change.about.clone();
        let accepted = self.writer().await?.write_if(change).await?;
        self.results.tell_outcome(&about, &accepted);
        Ok(accepted)
    }

    /// Submits independent changes, and tells `done`. If some fail, the error says how many
    /// succeeded.
    pub async fn write_all(&self, changes: Vec<Change>, done: String) -> Result<(), Failure> {
        let results = self.writer().await?.write_all(changes).await?;
        let (all, accepted) =
            (results.len(), results.iter().filter(|result| result.is_ok()).count());
        match results.into_iter().find_map(Result::err) {
            Some(failure) if accepted > 0 => {
                Err(failure.remedy(t!("page-done-partly", done = accepted, all = all)))
            }
            Some(failure) => Err(failure),
            None => {
                self.results.tell(Tone::Good, done);
                Ok(())
            }
        }
    }
}
