//! What coordinators must know before they change the policy `federation`.

use std::collections::BTreeSet;

use serde_json::Value;
use verbund_client::Client;
use verbund_client::failure::Failure;
use verbund_errors::phrase;
use verbund_machine::reader::oversees;
use verbund_model::resource::{
    Access, BadSetting, Organisation, Policy, RoleBinding, Settings, Site, User, UserRole,
};
use verbund_model::view::Kind;
use verbund_model::{Document, OrgName};
use verbund_texts::{listed, t};

use crate::cache::lists::Lists as _;

/// Users of one organisation that a note names.
const NAMED: usize = 20;

/// Returns the settings in a document of the policy `federation`. Fails if one is invalid.
pub fn settings(document: &Document) -> Result<Settings, Failure> {
    let (settings, bad) = Settings::read(document);
    let line = |BadSetting { field, reason }: &BadSetting| format!("{field}: {}", phrase(reason));

    let lines: Vec<String> = bad.iter().map(line).collect();
    if lines.is_empty() { Ok(settings) } else { Err(Failure::usage(lines.join("\n  "))) }
}

/// Returns the effects of a new document of the policy `federation`, or of its deletion. Fails if a
/// setting is invalid, or if the document would end need-to-know without saying so.
pub async fn notes(client: &Client, document: Option<&Document>) -> Result<Vec<String>, Failure> {
    let new = document.map(settings).transpose()?.unwrap_or_default();

    let old = client.named::<Policy>(Kind::Policy, Policy::FEDERATION).await?;
    let old = old.map(|policy| Settings::read(&policy.document).0).unwrap_or_default();

    let content = document.map(Document::to_value);
    let is_unstated = content.as_ref().is_some_and(|all| all.get(Access::KEY).is_none());
    if old.access == Access::NeedToKnow && is_unstated {
        return Err(Failure::usage(t!("access-unstated")).remedy(t!("access-unstated-remedy")));
    }

    let mut notes = match (old.access, new.access) {
        (Access::Open, Access::NeedToKnow) => losers(client).await?,
        (Access::NeedToKnow, Access::Open) => vec![t!("access-opens")],
        _ => Vec::new(),
    };
    notes.extend(match new.keep_days {
        days if days == old.keep_days => None,
        Some(days) => Some(t!("access-keep-days", days = days)),
        None => Some(t!("access-keeps-all")),
    });
    notes.extend(content.iter().flat_map(near_misses));
    Ok(notes)
}

/// Warns of keys that look like a setting, but are the federation's own.
fn near_misses(document: &Value) -> impl Iterator<Item = String> {
    let keys = document.as_object().into_iter().flat_map(|all| all.keys());
    keys.filter_map(|key| {
        let name = key.rsplit('/').next()?;
        let is_similar =
            |setting: &&str| setting.to_lowercase().ends_with(&format!("/{}", name.to_lowercase()));
        let setting =
            Settings::KEYS.into_iter().find(is_similar).filter(|setting| setting != key)?;
        Some(t!("access-near-miss", key = key.as_str(), setting = setting))
    })
}

/// Names the users who would no longer see everything.
async fn losers(client: &Client) -> Result<Vec<String>, Failure> {
    let (organisations, sites, users, bindings) = tokio::try_join!(
        client.all_typed::<Organisation>(Kind::Organisation),
        client.all_typed::<Site>(Kind::Site),
        client.all_typed::<User>(Kind::User),
        client.all_typed::<RoleBinding>(Kind::RoleBinding),
    )?;
    let members = sites.iter().filter(|site| site.standing.is_member());
    let with_site: BTreeSet<&OrgName> = members.map(|site| &site.organisation).collect();
    let bound: BTreeSet<_> =
        bindings.iter().map(|one| (&one.organisation, &one.user, one.role)).collect();

    let mut notes = vec![t!("access-restricts")];
    for organisation in organisations.iter().filter(|one| one.standing.is_member()) {
        let name = &organisation.name;
        let own = users.iter().filter(|user| user.organisation == *name).map(|user| &user.id);
        let losers = own.filter(|user| {
            let roles =
                UserRole::ALL.into_iter().filter(|role| bound.contains(&(name, user, *role)));
            !oversees(organisation, &roles.collect(), || with_site.contains(name))
        });

        let losers: Vec<&str> = losers.map(|user| user.as_str()).collect();
        let named = losers.iter().copied().take(NAMED).chain((losers.len() > NAMED).then_some("…"));
        notes.extend((!losers.is_empty()).then(|| format!("  {name}: {}", listed(named))));
    }

    if notes.len() == 1 {
        notes = vec![t!("access-restricts-nobody")];
    }
    Ok(notes)
}
