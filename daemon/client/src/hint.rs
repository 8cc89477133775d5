//! Hints for an error, with the input that the caller probably meant.

use verbund_keys::{KeyFile, KeyLabel};
use verbund_model::view::{Kind, Resource};
use verbund_model::{Phrase, Refusal};
use verbund_texts::t;

use crate::Client;
use crate::context::{Context, Contexts, KeyReference};

impl Client {
    /// Returns a hint if a name belongs to a site, but a cluster was expected, or the other way
    /// round. Returns `None` if it belongs to neither, or if no site answers.
    pub async fn other_kind(&self, wanted: Kind, name: &str) -> Option<String> {
        if !matches!(wanted, Kind::Cluster | Kind::Site) {
            return None;
        }
        let clusters = self.list_stale(Kind::Cluster).await.ok()?;
        let site_of =
            |cluster: &Resource| cluster.spec["site"].as_str().unwrap_or_default().to_owned();
        if wanted == Kind::Site {
            let cluster = clusters.iter().find(|cluster| cluster.metadata.name == name)?;
            return Some(t!("hint-cluster", name = name, site = site_of(cluster)));
        }
        self.list_stale(Kind::Site).await.ok()?.iter().find(|site| site.metadata.name == name)?;
        let of_site = clusters.iter().filter(|cluster| site_of(cluster) == name);
        let clusters: Vec<&str> = of_site.map(|cluster| cluster.metadata.name.as_str()).collect();
        Some(t!("hint-site", name = name, count = clusters.len(), clusters = clusters.join(", ")))
    }

    /// Returns the same hint for the resource that a refusal did not find.
    pub(crate) async fn other_kind_than(&self, refusal: &Refusal) -> Option<String> {
        let Refusal::NotFound { what: Phrase::Resource(kind, name) } = refusal else { return None };
        self.other_kind(*kind, name).await
    }

    /// Returns a hint with the caller's other contexts in this federation whose key is of the
    /// required kind.
    pub(crate) fn other_contexts(&self, refusal: &Refusal) -> Option<String> {
        let Refusal::NotAuthorised { needed, .. } = refusal else { return None };
        let label = if needed.is("a_coordinator") { KeyLabel::Coordinator } else { KeyLabel::User };
        let fits = |context: &Context| {
            let Some(KeyReference::File(path)) = &context.key else { return false };
            context.federation == self.context.federation
                && context.key != self.context.key
                && KeyFile::read(path).is_ok_and(|file| file.label() == label)
        };
        let all = Contexts::read(&self.paths.contexts()).ok()?.contexts;
        let names: Vec<String> =
            all.into_iter().filter(|(_, context)| fits(context)).map(|(name, _)| name).collect();
        let first = names.first()?.clone();
        Some(t!("hint-contexts", count = names.len(), contexts = names.join(", "), first = first))
    }
}
