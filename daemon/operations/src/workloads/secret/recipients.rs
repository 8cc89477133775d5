//! The recipients of a secret: the sites at which its workload might run, or those that a person
//! names.

use std::collections::BTreeMap;

use verbund_client::Client;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_machine::planner::{ClusterReport, Report, Rule};
use verbund_model::resource::{SealedSecret, Site};
use verbund_model::view::Kind;
use verbund_model::{PublicKey, SiteName, WorkloadName};
use verbund_texts::t;

use crate::resource::none;

/// The recipients, each with the key to seal for.
pub type Recipients = BTreeMap<SiteName, PublicKey>;

/// Returns the named sites, or otherwise those at which the workload might run. Fails if a site is
/// unknown or excluded, or if there is none.
pub async fn resolve(
    client: &Client,
    workload: &WorkloadName,
    named: &[SiteName],
) -> Result<Recipients, Failure> {
    if !named.is_empty() {
        return self::named(client, named).await;
    }
    fitting(client, workload, &[]).await
}

/// Returns the sites at which the workload might run, if the `ignored` rules did not apply. Fails
/// if there is none.
pub(crate) async fn fitting(
    client: &Client,
    workload: &WorkloadName,
    ignored: &[Rule],
) -> Result<Recipients, Failure> {
    let recipients = in_report(client, client.why(workload).await?.value, ignored).await?;
    if recipients.is_empty() {
        return Err(Failure::new(t!("secret-nowhere", workload = workload.to_string()))
            .remedy(t!("secret-nowhere-remedy", workload = workload.to_string()))
            .exit_with(Exit::NotPlaceable));
    }
    Ok(recipients)
}

/// Returns the sites at which a report's workload might run, if the `ignored` rules did not apply.
pub(crate) async fn in_report(
    client: &Client,
    mut report: Report,
    ignored: &[Rule],
) -> Result<Recipients, Failure> {
    let all = super::sites(client).await?;
    report
        .clusters
        .iter_mut()
        .for_each(|cluster| cluster.tried.retain(|tried| !ignored.contains(&tried.rule)));

    let fitting = might_run(&report).filter_map(|name| all.iter().find(|site| site.name == *name));
    let recipients = fitting.filter(|site| site.standing.is_member());
    Ok(recipients.map(|site| (site.name.clone(), site.sealing_key.clone())).collect())
}

/// Returns true if a secret is sealed for the present keys of all these sites.
pub(crate) fn can_open(secret: &SealedSecret, sites: &Recipients) -> bool {
    let sealed_for = |site| secret.sealed.recipients.get(site).map(|recipient| &recipient.key);
    sites.iter().all(|(site, key)| sealed_for(site) == Some(key))
}

/// Returns the recipients of a secret that are still members, with their present keys.
pub async fn present(client: &Client, secret: &SealedSecret) -> Result<Recipients, Failure> {
    let mut all = super::sites(client).await?;
    all.retain(|site| {
        site.standing.is_member() && secret.sealed.recipients.contains_key(&site.name)
    });
    Ok(all.into_iter().map(|site| (site.name, site.sealing_key)).collect())
}

/// Returns the sites with these names. Fails if one is unknown or excluded.
pub async fn named(client: &Client, names: &[SiteName]) -> Result<Recipients, Failure> {
    let all = super::sites(client).await?;
    let one = |name: &SiteName| -> Result<_, Failure> {
        let site: &Site = all
            .iter()
            .find(|site| site.name == *name)
            .ok_or_else(|| none(Kind::Site, name.as_str()))?;
        if !site.standing.is_member() {
            return Err(Failure::new(t!("secret-to-excluded", site = name.to_string())));
        }
        Ok((name.clone(), site.sealing_key.clone()))
    };
    names.iter().map(one).collect()
}

/// Returns the sites with a cluster that keeps all permanent rules, even if nothing is sealed for
/// them yet. Temporary obstacles, and the places of the other copies, do not keep a site from being
/// a fallback later.
fn might_run(report: &Report) -> impl Iterator<Item = &SiteName> {
    let lasts = |rule: Rule| {
        !rule.is_momentary()
            && !matches!(rule, Rule::Secrets | Rule::Stopped | Rule::DistinctSites | Rule::Distance)
    };
    let fits = move |cluster: &&ClusterReport| {
        cluster.holds.is_some()
            || cluster.tried.iter().all(|tried| tried.reasons.is_empty() || !lasts(tried.rule))
    };
    report.clusters.iter().filter(fits).map(|cluster| &cluster.site)
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    fn cluster(site: &str, failed: &[&str], holds: Value) -> Value {
        let veto = json!({ "licenceVeto": { "reason": "r" } });
        let tried: Vec<Value> = Rule::ALL
            .iter()
            .map(|rule| {
                let word = json!(rule);
                let reasons =
                    if failed.iter().any(|one| word == *one) { vec![veto.clone()] } else { vec![] };
                json!({ "rule": rule, "standard": "x", "reasons": reasons })
            })
            .collect();
        json!({ "cluster": format!("{site}-1"), "site": site, "holds": holds, "tried": tried, "score": null })
    }

    #[test]
    fn temporary_obstacles_do_not_exclude_recipients() {
        let clusters = [
            cluster("fits", &[], json!(null)),
            cluster("sealed-not-yet", &["secrets"], json!(null)),
            cluster(
                "full-and-lost",
                &["capacity", "sitePresent", "lease", "observation"],
                json!(null),
            ),
            cluster("near", &["distance", "distinctSites"], json!(null)),
            cluster("vetoed", &["licenceVeto"], json!(null)),
            cluster("zone", &["zone", "secrets"], json!(null)),
            cluster("consent", &["consent"], json!(null)),
            cluster("excluded", &["membership"], json!(null)),
            cluster("runs-there", &["licenceVeto"], json!("active")),
        ];

        let report: Report = serde_json::from_value(json!({
            "workload": "w", "refused": null, "choices": [], "lacks": [], "sought": "active", "clusters": clusters,
        }))
        .unwrap();

        let sites: Vec<&str> = might_run(&report).map(SiteName::as_str).collect();
        assert_eq!(sites, ["fits", "sealed-not-yet", "full-and-lost", "near", "runs-there"]);
    }
}
