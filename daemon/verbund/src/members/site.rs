//! `verbund get sites`, `verbund describe site`, `verbund approve site` and `verbund reject site`:
//! sites and their admission.

use std::path::PathBuf;

use clap::Args;
use clap_complete::ArgValueCandidates;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::{Client, from_resource, say};
use verbund_identity::key_id;
use verbund_join::code::Code;
use verbund_model::resource::{Admission, Federation, Land, Organisation, Site};
use verbund_model::view::{Kind, Resource};
use verbund_model::{Accepted, SiteName};
use verbund_operations::documents::prefix::HashPrefix;
use verbund_operations::members::admission::{self, Approval, Found, Proof, waiting};
use verbund_operations::members::fingerprint::{Fingerprint, LEAST_DIGITS, of_request, of_site};
use verbund_operations::members::member::Member;
use verbund_operations::members::proposal::{self, still_waiting};
use verbund_operations::members::{readmission, site, suspension};
use verbund_operations::resource;
use verbund_operations::unread;
use verbund_operations::workloads::cluster::location;
use verbund_operations::workloads::placing;
use verbund_texts::{groups, local_of, t};
use verbund_view::sites::{facts, table};
use verbund_view::{Table, kinds};

use super::directive::exclude::Exclude;
use super::directive::repair;
use super::leaving::Leave;
use super::suspend::{Suspend, suspend};
use crate::app::App;
use crate::cli::{Confirm, candidates};
use crate::output::{print, warn};

/// `approve site`
#[derive(Args)]
pub struct ApproveSite {
    #[arg(value_name = "SITE")]
    pub site: SiteName,
    #[arg(long, value_name = "DIGITS")]
    pub code: Option<Code>,
    #[arg(long, value_name = "HASH")]
    pub hash: Option<HashPrefix>,
    #[arg(long, value_name = "FINGERPRINT")]
    pub fingerprint: Option<String>,
    #[command(flatten)]
    pub confirm: Confirm,
}

pub async fn approve_site(app: &App, args: ApproveSite) -> Result<Exit, Failure> {
    let ApproveSite { site, code, hash, fingerprint, confirm } = args;
    let client = app.client()?;
    if confirm.yes && hash.is_none() && code.is_none() {
        return Err(Failure::usage(t!("approve-blind")).remedy(t!("approve-blind-remedy")));
    }

    let request = request_of(&client, &site, hash.as_ref()).await?;
    admission::check(&request, fingerprint.as_deref())?;
    say(&applicant(&client, &request).await?);
    for warning in readmission::warnings(&*client, &request.request).await? {
        warn(&warning.text());
    }

    let proof = match code {
        Some(code) => Proof::Code(code),
        // A coordinator who gives one of these has compared it.
        None if hash.is_some() || fingerprint.is_some() => {
            app.confirm(&t!("approve-question", site = site.to_string()), confirm.yes)?;
            Proof::Compared
        }
        None => {
            let question = t!("approve-ask", site = site.to_string());
            Proof::Code(app.ask(&question, &t!("approve-ask-remedy"))?.parse()?)
        }
    };
    let Approval { change, confirmed } = admission::approve(&client, &request, proof).await?;
    if let Some(confirmed) = confirmed {
        say(&confirmed.text());
    }

    let about = change.about.clone();
    let accepted = still_waiting(&client, request.hash, client.write_if(change).await?).await?;
    let exit = app.tell(&about, &accepted, Some(format!("verbund approve site {site}")))?;
    if matches!(accepted, Accepted::Admitted { .. }) {
        say(&t!("site-admitted-next", site = site.to_string()));
    }
    Ok(exit)
}

/// `exclude site`
#[derive(Args)]
pub struct ExcludeSite {
    #[arg(value_name = "SITE")]
    pub site: SiteName,
    #[command(flatten)]
    pub options: Exclude,
}

pub async fn exclude_site(app: &App, args: ExcludeSite) -> Result<Exit, Failure> {
    super::directive::exclude(app, Member::Site(args.site), args.options).await
}

/// `federation replace-root`
#[derive(Args)]
pub struct FederationReplaceRoot {
    #[arg(value_name = "FILE", required = true)]
    pub file: Vec<PathBuf>,
    #[arg(long, value_name = "FINGERPRINT")]
    pub fingerprint: Vec<String>,
    #[command(flatten)]
    pub confirm: Confirm,
}

pub async fn replace_root(app: &App, args: FederationReplaceRoot) -> Result<Exit, Failure> {
    let FederationReplaceRoot { file, fingerprint, confirm } = args;
    let client = app.client()?;
    if confirm.yes && fingerprint.is_empty() {
        return Err(
            Failure::usage(t!("replace-root-blind")).remedy(t!("replace-root-blind-remedy"))
        );
    }

    let root = match site::replace_root(&client, &file, &fingerprint).await? {
        site::Agreement::Proposal(root) => *root,
        site::Agreement::Directive(roots) => {
            let options = repair::Options { reason: None, out: None, confirm };
            return repair::run(app, roots, options).await;
        }
    };
    let (present, next) = (table(&root.present).render(), table(&root.next).render());
    say(&t!("replace-root-shown", site = root.site.as_str(), present = present, next = next));
    app.confirm(&t!("confirm-replace-root", site = root.site.as_str()), confirm.yes)?;
    app.change(&client, root.change).await
}

/// `leave site`
#[derive(Args)]
pub struct LeaveSite {
    #[arg(value_name = "SITE")]
    pub site: SiteName,
    #[command(flatten)]
    pub options: Leave,
}

pub async fn leave_site(app: &App, args: LeaveSite) -> Result<Exit, Failure> {
    super::leaving::run(app, Member::Site(args.site), args.options).await
}

/// `reject site`
#[derive(Args)]
pub struct RejectSite {
    #[arg(value_name = "SITE")]
    pub site: SiteName,
    #[arg(long, value_name = "TEXT")]
    pub reason: String,
    #[arg(long, value_name = "HASH")]
    pub hash: Option<HashPrefix>,
    #[command(flatten)]
    pub confirm: Confirm,
}

pub async fn reject_site(app: &App, args: RejectSite) -> Result<Exit, Failure> {
    let RejectSite { site, reason, hash, confirm } = args;
    let client = app.client()?;

    let request = request_of(&client, &site, hash.as_ref()).await?;
    say(&applicant(&client, &request).await?);
    app.confirm(&t!("refuse-question", site = site.as_str()), confirm.yes)?;

    let exit = app.change(&client, admission::refuse(&request, reason)).await?;
    let organisation = request.request.organisation.as_str();
    say(&t!("refuse-next", site = site.as_str(), organisation = organisation));
    Ok(exit)
}

/// `resume site`
#[derive(Args)]
pub struct ResumeSite {
    #[arg(value_name = "SITE")]
    pub site: SiteName,
}

pub async fn resume_site(app: &App, args: ResumeSite) -> Result<Exit, Failure> {
    let client = app.client()?;
    let exit = app.change(&client, suspension::resume(Member::Site(args.site.clone()))).await?;

    // The change is made, so a failed read is only a warning.
    if let Some(owner) = unread::or_warn(suspension::suspended_owner(&client, &args.site).await) {
        let (site, organisation) = (args.site.as_str(), owner.as_str());
        warn(&t!("resume-owner-suspended", site = site, organisation = organisation));
    }
    Ok(exit)
}

/// `suspend site`
#[derive(Args)]
pub struct SuspendSite {
    #[arg(value_name = "SITE", required = true)]
    pub site: Vec<SiteName>,
    #[command(flatten)]
    pub options: Suspend,
}

pub async fn suspend_site(app: &App, args: SuspendSite) -> Result<Exit, Failure> {
    suspend(app, args.site.into_iter().map(Member::Site).collect(), args.options).await
}

/// `update site`
#[derive(Args)]
pub struct UpdateSite {
    #[arg(value_name = "SITE")]
    pub site: SiteName,
    #[arg(long, value_name = "LAND", add = ArgValueCandidates::new(candidates::laender))]
    pub land: Land,
}

pub async fn update_site(app: &App, args: UpdateSite) -> Result<Exit, Failure> {
    app.change(&*app.client()?, site::set_land(args.site, args.land)).await
}

/// Lists all sites, and those that wait for admission.
pub async fn list(app: &App, client: &Client) -> Result<Exit, Failure> {
    let exit = crate::resources::get::print_list(app, client, Kind::Site).await?;

    let waiting = waiting(client).await?;
    if !waiting.is_empty() {
        let federation = proposal::federation(client).await?;
        print(&format!("\n{}\n{}", t!("site-waiting"), requests(&federation, &waiting).render()))?;
        say(&t!("site-waiting-next"));
    }
    Ok(exit)
}

fn requests(federation: &Federation, waiting: &[Admission]) -> Table {
    let mut table = Table::new(vec![
        t!("column-site"),
        t!("column-organisation"),
        t!("column-land"),
        t!("column-approvals"),
        t!("column-request"),
    ]);

    for admission in waiting {
        let request = &admission.request;
        let have = verbund_join::counted(federation, &admission.approvals).len();
        table.row(vec![
            request.site.to_string(),
            request.organisation.to_string(),
            request.land.to_string(),
            t!("approvals-value", have = have, need = federation.coordinators.threshold),
            admission.hash.short(),
        ]);
    }
    table
}

/// Shows the requests of a site that is not admitted yet.
async fn show_waiting(client: &Client, name: &SiteName) -> Result<Exit, Failure> {
    let waiting: Vec<Admission> =
        waiting(client).await?.into_iter().filter(|a| a.request.site == *name).collect();
    if waiting.is_empty() {
        return Err(resource::missing(client, Kind::Site, name.as_str()).await);
    }
    let federation = proposal::federation(client).await?;
    let mut text = t!("site-not-yet", site = name.to_string())
        + "\n"
        + &requests(&federation, &waiting).render();
    for admission in &waiting {
        text += &format!("\n{}", describe(admission, &of_request(&admission.request)?));
    }
    print(&(text + "\n"))?;
    say(&t!("site-waiting-next"));
    Ok(Exit::Waiting)
}

pub async fn show(client: &Client, name: &SiteName) -> Result<Exit, Failure> {
    let Some(read) = client.get(Kind::Site, name.as_str()).await? else {
        return show_waiting(client, name).await;
    };

    let site: Site = from_resource(&read.value)?;
    let fingerprints = of_site(&site)?;
    let pin = fingerprints.first().map(|f| f.hash.to_string()).unwrap_or_default();

    let mut facts = Table::plain();
    facts.fact(t!("column-name"), site.name.to_string());
    facts.fact(t!("column-organisation"), site.organisation.to_string());
    facts.fact(t!("column-land"), site.land.to_string());
    facts.fact(t!("column-standing"), kinds::standing(&read.value.status["standing"]));
    if let Some(declared) = &site.facts {
        facts.fact(t!("column-location"), location(declared.coordinates));
    }
    facts.fact(t!("column-pin"), pin);
    for row in placing::maintenance(&site.maintenance) {
        facts.row(vec![t!("workload-maintenance"), row]);
    }
    print(&(facts.render() + "\n" + &table(&fingerprints).render()))?;
    Ok(Exit::Ok)
}

/// Finds the only open request of the site, or the one with this hash.
async fn request_of(
    client: &Client,
    site: &SiteName,
    hash: Option<&HashPrefix>,
) -> Result<Admission, Failure> {
    match admission::find(client, site, hash).await? {
        Found::One(admission) => Ok(*admission),
        Found::Several(all) => {
            let requests = choices(&all, site)?.render().trim_end().replace('\n', "\n  ");
            Err(Failure::new(t!("approve-several", site = site.to_string()))
                .remedy(t!("approve-several-remedy", requests = requests)))
        }
    }
}

/// Returns the open requests of a site, with the details in which they differ.
fn choices(admissions: &[Resource], site: &SiteName) -> Result<Table, Failure> {
    let heads =
        [t!("column-request"), t!("column-created"), t!("column-land"), t!("column-node-key")];
    let mut table = Table::new(heads.to_vec());
    for resource in admissions {
        let admission: Admission = from_resource(resource)?;
        let request = &admission.request;
        if request.site != *site || admission.refused.is_some() {
            continue;
        }
        let key = key_id(&request.node_key).0.to_string();
        let fingerprint = groups(&key.chars().take(LEAST_DIGITS).collect::<String>());
        let created = local_of(&resource.metadata.created);
        table.row(vec![admission.hash.short(), created, request.land.to_string(), fingerprint]);
    }
    Ok(table)
}

/// Describes the site and organisation that a request would admit.
async fn applicant(client: &Client, admission: &Admission) -> Result<String, Failure> {
    let name = &admission.request.organisation;
    let mut facts = facts(admission);
    if let Some(read) = client.get(Kind::Organisation, name.as_str()).await? {
        let organisation: Organisation = from_resource(&read.value)?;
        facts.fact(t!("column-display-name"), organisation.display_name);
        let roles = read.value.spec["roles"]
            .as_array()
            .into_iter()
            .flatten()
            .filter_map(serde_json::Value::as_str);
        facts.fact(t!("column-roles"), roles.collect::<Vec<_>>().join(", "));
    }
    Ok(facts.render())
}

fn describe(admission: &Admission, fingerprints: &[Fingerprint]) -> String {
    let hash = groups(&admission.hash.to_string());
    let facts = facts(admission).render();
    format!("{facts}\n{}\n{}", table(fingerprints).render(), t!("approve-hash", hash = hash))
}

#[cfg(test)]
mod tests {
    use serde_json::json;
    use verbund_keys::{Signer as _, SoftwareKey};
    use verbund_model::Algorithm;
    use verbund_operations::members::admission::open_requests;

    use super::*;

    fn resource(
        kind: Kind,
        name: &str,
        spec: serde_json::Value,
        status: serde_json::Value,
    ) -> Resource {
        let at = "2026-11-22T16:04:31.000Z";
        let metadata = json!({ "name": name, "resourceVersion": 1, "created": at, "changed": at });
        let whole = json!({ "apiVersion": "verbund.de/v1", "kind": kind, "metadata": metadata, "spec": spec, "status": status });
        serde_json::from_value(whole).unwrap()
    }

    fn admission(
        hash: &str,
        site: &str,
        admitted: serde_json::Value,
        refused: serde_json::Value,
    ) -> Resource {
        let key = |algorithm| SoftwareKey::generate(algorithm).unwrap().public_key().to_string();
        let request = json!({
            "site": site, "organisation": "dataport", "land": "DE-SH", "anchors": [], "issuingCertificate": "",
            "sealingKey": key(Algorithm::P384), "nodeKey": key(Algorithm::P256), "addresses": [],
        });
        resource(
            Kind::Admission,
            &hash.repeat(32),
            json!({ "request": request }),
            json!({ "approvals": [], "admitted": admitted, "refused": refused }),
        )
    }

    #[test]
    fn answered_requests_no_longer_wait() {
        let all = [
            admission("aa", "nord", json!(2), json!(null)),
            // Asked twice, and the other request was approved.
            admission("bb", "nord", json!(null), json!(null)),
            admission("cc", "ost", json!(null), json!(null)),
            admission(
                "dd",
                "west",
                json!(null),
                json!({ "by": "00".repeat(32), "reason": "nein" }),
            ),
        ];
        let nord = [resource(Kind::Site, "nord", json!({}), json!(null))];
        let open = open_requests(&all, &nord).unwrap();
        assert_eq!(open.iter().map(|a| a.request.site.as_str()).collect::<Vec<_>>(), ["ost"]);
        // If nord were not a member, both requests would wait.
        assert_eq!(open_requests(&all, &[]).unwrap().len(), 2);
    }

    #[test]
    fn requests_of_one_site_are_distinguishable() {
        let all = ["aa", "bb", "cc"].map(|hash| admission(hash, "ost", json!(null), json!(null)));
        let refused =
            admission("dd", "ost", json!(null), json!({ "by": "00".repeat(32), "reason": "nein" }));
        let table =
            choices(&[&all[..], &[refused]].concat(), &"ost".parse().unwrap()).unwrap().render();
        assert_eq!(table.lines().count(), 4, "{table}");
        let row = table.lines().nth(1).unwrap();
        assert!(
            row.starts_with(&"aa".repeat(6)) && row.contains("2026-11-22") && row.contains("DE-SH"),
            "{row}"
        );
    }
}
