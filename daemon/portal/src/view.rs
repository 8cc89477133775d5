//! The copies of the state from which the portal answers.
//!
//! In an open federation, all clients share one. With `need-to-know`, each client's user sees other
//! resources, and has a copy of its own.

use std::convert::Infallible;
use std::sync::Arc;

use futures::future::join_all;
use tokio::sync::watch;
use verbund_client::Client;
use verbund_client::failure::Failure;
use verbund_model::view::Kind;
use verbund_operations::cache::mirror::Mirror;
use verbund_operations::services::catalogue::facts;
use verbund_operations::workloads::alerts;
use verbund_ui::hosted::Host;
use verbund_view::clean_text;

use crate::Portal;
use crate::events::Subscription;
use crate::gate::Caller;

/// A copy of the state.
pub struct View {
    /// For pages, events, and what is only shown beside a resource.
    pub mirror: Arc<Mirror>,
    pub host: Host,
}

impl Default for View {
    fn default() -> Self {
        let mirror = Arc::new(Mirror::default());
        Self { host: Host::new(Arc::clone(&mirror)), mirror }
    }
}

#[derive(Default)]
pub struct SharedView {
    view: View,
    /// True once the federation restricts reads. It stays so until the portal's next start.
    has_ended: watch::Sender<bool>,
}

impl Portal {
    /// Returns the copy for a client. It is empty until [`Mirror::is_known`].
    pub fn view<'a>(&'a self, caller: &'a Caller) -> &'a View {
        if *self.shared.has_ended.borrow() { &caller.view } else { &self.shared.view }
    }

    pub fn mirror<'a>(&'a self, caller: &'a Caller) -> &'a Mirror {
        &self.view(caller).mirror
    }

    /// Keeps the copies up to date.
    pub async fn follow_views(&self) -> Infallible {
        let callers: Vec<&Caller> = self.callers.values().map(Arc::as_ref).collect();
        let mut has_ended = self.shared.has_ended.subscribe();
        tokio::select! {
            biased;
            _ = has_ended.wait_for(|has_ended| *has_ended) => {}
            never = self.follow(&self.shared.view, &callers) => return never,
        }

        // Their pages read the shared copy.
        self.pages.iter().for_each(|pages| pages.end_sessions());
        join_all(callers.chunks(1).map(|one| self.follow(&one[0].view, one))).await;
        std::future::pending().await
    }

    /// Keeps one copy up to date, through any of the clients that read it.
    async fn follow(&self, view: &View, callers: &[&Caller]) -> Infallible {
        let clients: Vec<&Client> = callers.iter().map(|caller| &caller.client).collect();
        let is_reader = |one: &&Subscription| callers.iter().any(|it| it.name == one.caller.name);
        let subscriptions: Vec<&Subscription> =
            self.subscriptions.iter().filter(is_reader).collect();
        let has_pages = callers.iter().any(|caller| caller.is_for_people());

        let changed = |change: Option<(Kind, String)>| {
            // No other task runs between the arrival of a first state and this call.
            let is_shared = std::ptr::eq(view, &self.shared.view);
            if is_shared && clients.iter().any(|client| client.share().is_some()) {
                self.shared.has_ended.send_replace(true);
                return;
            }

            if has_pages {
                view.host.note(change.as_ref().map(|(kind, name)| (*kind, name.as_str())));
            }
            subscriptions.iter().for_each(|one| one.note(self, change.clone()));
        };
        let failed = |failure: &Failure| {
            let error = clean_text(&failure.to_string());
            tracing::warn!(error, "cannot watch the federation; retrying");
        };

        let kinds = kinds(callers, &subscriptions);
        let pages = join_all(has_pages.then(|| view.host.follow(&clients)));
        tokio::join!(view.mirror.keep_following(&clients, &kinds, changed, failed), pages).0
    }
}

/// Returns the kinds that these clients need.
fn kinds(callers: &[&Caller], subscriptions: &[&Subscription]) -> Vec<Kind> {
    let own = [
        Kind::CatalogueEntry,
        Kind::Incident,
        Kind::Change,
        Kind::Key,
        Kind::RoleBinding,
        Kind::SealingKey,
        Kind::OrganisationKey,
    ];
    let has_pages = callers.iter().any(|caller| caller.is_for_people());
    let signs_in = callers.iter().any(|caller| caller.sign_in.is_some());
    let has_alerts = subscriptions.iter().any(|one| one.has_alerts());

    // Pages read the history of an order themselves.
    let is_needed = |kind: &Kind| match kind {
        Kind::OrderEvent => false,
        Kind::SignIn => signs_in,
        _ if has_alerts && alerts::KINDS.contains(kind) => true,
        _ => has_pages || facts::KINDS.contains(kind) || own.contains(kind),
    };
    Kind::ALL.iter().copied().filter(is_needed).collect()
}
