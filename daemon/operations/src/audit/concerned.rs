//! Derives what the sentence about a record does not contain: its members, its reason, and whether
//! it is routine.

use std::collections::BTreeSet;

use serde_json::Value;
use verbund_audit::Said;
use verbund_identity::Directive;
use verbund_machine::State;
use verbund_model::catalogue::OrderStep;
use verbund_model::resource::{
    Action, DataReport, DatabaseReport, DirectiveAction, DirectiveSignature, EvidenceSubject,
    SignedDirective, StoredReport,
};
use verbund_model::{ClusterName, Command, Hash, NodeId, SiteName, WorkloadName, WrittenResource};

use crate::members::directive::drafted;

/// Fields whose content authors write freely. Names in them refer to nothing.
const WRITTEN: &[&str] = &["document", "spec"];

/// Returns the organisations and sites that a record concerns, in the state before it.
#[must_use]
pub fn members(state: &State, said: &Said<'_>) -> BTreeSet<String> {
    let mut members = Members { state, found: BTreeSet::new() };
    if let Some(order) = order(state, said) {
        order.sites().iter().for_each(|site| members.site(site.site.as_str()));
        order.organisations().iter().for_each(|name| members.organisation(name.as_str()));
    } else if let Said::Command(_, command) = said
        && let Ok(Value::Object(command)) = serde_json::to_value(command)
    {
        command.iter().for_each(|(kind, fields)| members.of(kind, fields));
    }
    members.found
}

/// Returns the directive that a record submits or signs, with all signatures that it then has.
#[must_use]
pub fn directive(state: &State, said: &Said<'_>) -> Option<SignedDirective> {
    let Said::Command(key, command) = said else { return said.directive().cloned() };
    match command.as_ref() {
        Command::Propose { action: Action::IssueDirective { directive } } => {
            Some(directive.clone())
        }
        Command::SignDirective { proposal, signature } => {
            let mut signed = drafted(&state.proposal(proposal)?.value)?.clone();
            signed.signatures.push(DirectiveSignature { key: *key, signature: signature.clone() });
            Some(signed)
        }
        _ => said.directive().cloned(),
    }
}

/// Returns the order in the directive that a record submits, signs, or withdraws an approval from.
fn order(state: &State, said: &Said<'_>) -> Option<DirectiveAction> {
    let withdrawn = || {
        let Said::Command(_, command) = said else { return None };
        let Command::WithdrawApproval { proposal } = command.as_ref() else { return None };
        drafted(&state.proposal(proposal)?.value).cloned()
    };
    let signed = directive(state, said).or_else(withdrawn)?;
    Directive::from_payload(&signed.payload.0).ok().map(|directive| directive.order)
}

/// Collects the members that the fields of a command name.
struct Members<'a> {
    state: &'a State,
    found: BTreeSet<String>,
}

impl Members<'_> {
    fn of(&mut self, kind: &str, fields: &Value) {
        let Some(fields) = fields.as_object() else { return };
        let is_hosting = kind == "hosting" || fields.get("kind").is_some_and(|of| of == "Hosting");

        for (field, value) in fields.iter().filter(|(field, _)| !WRITTEN.contains(&field.as_str()))
        {
            match value {
                Value::String(text) if field == "name" && is_hosting => self.site(text),
                Value::String(text) if field == "name" => self.named(kind, text),
                Value::String(text) => self.field(field, text),
                Value::Array(all) if field == "sites" => {
                    all.iter().filter_map(Value::as_str).for_each(|site| self.site(site));
                }
                Value::Array(all) if field == "stop" => {
                    all.iter().filter_map(Value::as_str).for_each(|name| self.workload(name));
                }
                Value::Array(all) if field == "organisations" => {
                    all.iter()
                        .filter_map(Value::as_str)
                        .for_each(|organisation| self.organisation(organisation));
                }
                Value::Number(_) if field == "node" || field == "lost" => {
                    let node = serde_json::from_value::<NodeId>(value.clone()).ok();
                    if let Some(node) = node.and_then(|node| self.state.node(&node)) {
                        self.site(node.value.site.as_str());
                    }
                }
                Value::Object(_) => self.of(field, value),
                _ => {}
            }
        }
    }

    fn field(&mut self, field: &str, text: &str) {
        match field {
            "organisation" | "customer" | "parent" => self.organisation(text),
            "entry" => self.entry(text),
            "site" => self.site(text),
            "workload" => self.workload(text),
            "cluster" | "to" => self.cluster(text),
            "subject" | "request" => self.admission(text),
            "proposal" => self.proposal(text),
            _ => {}
        }
    }

    /// Adds the members behind a command's `name` field. The kind of command determines what the
    /// name refers to.
    fn named(&mut self, kind: &str, name: &str) {
        match kind {
            _ if kind.ends_with("Organisation") => self.organisation(name),
            _ if kind.ends_with("Site") => self.site(name),
            _ if kind.ends_with("Workload") => self.workload(name),
            _ if kind.ends_with("Cluster") => self.cluster(name),
            "deleteCatalogueEntry" => self.entry(name),
            "deleteEvidence" | "reviewEvidence" => {
                let evidence = name.parse().ok().and_then(|name| self.state.evidence_named(&name));
                match evidence.map(|evidence| &evidence.value.subject) {
                    Some(EvidenceSubject::Site(site)) => self.site(site.as_str()),
                    Some(EvidenceSubject::Cluster(cluster)) => self.cluster(cluster.as_str()),
                    None => {}
                }
            }
            "approveException" | "endException" => {
                let exception = name.parse().ok().and_then(|name| self.state.exception(&name));
                exception
                    .into_iter()
                    .for_each(|exception| self.workload(&exception.value.subject.to_string()));
            }
            "order" => {
                let order = name.parse().ok().and_then(|name| self.state.order(&name));
                let parties = order
                    .into_iter()
                    .flat_map(|order| [&order.value.customer, &order.value.provider]);
                parties.for_each(|party| self.organisation(party.as_str()));
            }
            "closeChange" => {
                let change = name.parse().ok().and_then(|name| self.state.change(&name));
                change
                    .into_iter()
                    .for_each(|change| self.organisation(change.value.organisation.as_str()));
            }
            "closeIncident" => {
                let incident = name.parse().ok().and_then(|name| self.state.incident(&name));
                incident
                    .into_iter()
                    .for_each(|incident| self.organisation(incident.value.organisation.as_str()));
            }
            "deleteFinding" => {
                let finding = name.parse().ok().and_then(|name| self.state.finding(&name));
                finding.into_iter().for_each(|finding| self.site(finding.value.site.as_str()));
            }
            _ => {}
        }
    }

    fn organisation(&mut self, name: &str) {
        self.found.insert(name.to_owned());
    }

    fn site(&mut self, name: &str) {
        self.found.insert(name.to_owned());
        if let Some(site) = name.parse::<SiteName>().ok().and_then(|name| self.state.site(&name)) {
            self.organisation(site.value.organisation.as_str());
        }
    }

    fn entry(&mut self, name: &str) {
        if let Some(entry) = name.parse().ok().and_then(|name| self.state.catalogue_entry(&name)) {
            self.organisation(entry.value.organisation.as_str());
        }
    }

    /// In an exception, this field can also name a cluster or a site.
    fn workload(&mut self, name: &str) {
        match name.split_once('/') {
            Some(("cluster", cluster)) => self.cluster(cluster),
            Some(("site", site)) => self.site(site),
            _ => {}
        }
        if let Some(workload) =
            name.parse::<WorkloadName>().ok().and_then(|name| self.state.workload(&name))
        {
            self.organisation(workload.value.organisation.as_str());
        }
    }

    fn cluster(&mut self, name: &str) {
        if let Some(cluster) =
            name.parse::<ClusterName>().ok().and_then(|name| self.state.cluster(&name))
        {
            self.site(cluster.value.site.as_str());
        }
    }

    fn proposal(&mut self, hash: &str) {
        let found = hash.parse::<Hash>().ok().and_then(|hash| self.state.proposal(&hash));
        if let Some(Ok(action)) = found.map(|found| serde_json::to_value(&found.value.action)) {
            self.of("", &action);
        }
    }

    fn admission(&mut self, hash: &str) {
        if let Some(admission) =
            hash.parse::<Hash>().ok().and_then(|hash| self.state.admission(&hash))
        {
            let request = &admission.value.request;
            self.site(request.site.as_str());
            self.organisation(request.organisation.as_str());
        }
    }
}

/// Returns the reason for the change, in its author's words.
#[must_use]
pub fn reason(state: &State, said: &Said<'_>) -> Option<String> {
    use Command as C;
    if let Some(order) = order(state, said) {
        return Some(order.reason().to_owned());
    }

    let Said::Command(_, command) = said else { return None };
    let reason = match command.as_ref() {
        C::RefuseAdmission { reason, .. }
        | C::RequestException { reason, .. }
        | C::EndException { reason, .. }
        | C::OpenIncident { reason, .. }
        | C::Order {
            step:
                OrderStep::Refuse { reason }
                | OrderStep::Fail { reason }
                | OrderStep::Terminate { reason },
            ..
        }
        | C::ReviewEvidence { reason, .. } => Some(reason),
        C::SetLicenceVeto { veto } => Some(&veto.reason),
        C::Apply { resource: WrittenResource::Suspension(suspension) } => Some(&suspension.reason),
        C::ApplyWorkload { emergency, .. }
        | C::Relocate { emergency, .. }
        | C::RelocateWithKeptFiles { emergency, .. }
        | C::Failback { emergency, .. }
        | C::StartDrill { emergency, .. } => emergency.as_ref(),
        C::OpenChange { description, .. } => Some(description),
        C::CloseChange { review, .. } => Some(review),
        _ => None,
    };
    reason.filter(|reason| !reason.is_empty()).cloned()
}

/// Returns what was done, as the API names it. For a directive this is its order, for a proposal
/// and its approvals the proposed action.
#[must_use]
pub fn act(state: &State, said: &Said<'_>, kind: &str) -> String {
    let variant = |value: serde_json::Result<Value>| match value {
        Ok(Value::Object(fields)) => fields.keys().next().cloned(),
        _ => None,
    };
    let proposed = |action: &Action| variant(serde_json::to_value(action));

    if let Some(order) = order(state, said) {
        return variant(serde_json::to_value(&order)).unwrap_or_else(|| kind.to_owned());
    }

    let Said::Command(_, command) = said else { return kind.to_owned() };
    let inner = match command.as_ref() {
        Command::Propose { action } => proposed(action),
        Command::WithdrawApproval { proposal: subject }
        | Command::TakeWorkload { proposal: subject }
        | Command::Approve { subject } => match state.proposal(subject) {
            Some(proposal) => proposed(&proposal.value.action),
            None => state.admission(subject).map(|_| "approveAdmission".to_owned()),
        },
        Command::Apply { resource } => Some(format!("apply{}", resource.kind())),
        Command::Delete { kind, .. } => Some(format!("delete{kind}")),
        _ => None,
    };
    inner.unwrap_or_else(|| kind.to_owned())
}

/// Returns true for routine records: what daemons and agents write regularly, the sessions in which
/// people write, and directives that another node has already recorded.
#[must_use]
pub fn is_routine(state: &State, said: &Said<'_>) -> bool {
    use Command as C;
    match said {
        Said::Lead | Said::Membership => true,
        Said::Founding(_) | Said::Unreadable(_) => false,
        Said::Command(_, command) => {
            matches!(
                command.as_ref(),
                C::RecordDirective { directive } if state.directive(&Directive::hash_of(directive)).is_some()
            ) || matches!(
                command.as_ref(),
                C::ApplyEvidence { evidence } if evidence.kind.is_measured()
            ) || matches!(
                command.as_ref(),
                C::ReportStored(StoredReport { objects, retained, .. }) if !objects.is_empty() && retained.is_empty()
            ) || matches!(
                command.as_ref(),
                C::OpenSession {}
                    | C::OpenLease { .. }
                    | C::PlanNext { .. }
                    | C::Replan { .. }
                    | C::CloseMonth {}
                    | C::ReportCrypto { .. }
                    | C::RegisterStart { .. }
                    | C::Observe { .. }
                    | C::UpdateObservation(_)
                    | C::ConfirmObservations { .. }
                    | C::ReportCopies { .. }
                    | C::Receipt { .. }
                    | C::ReportDatabase {
                        report: DatabaseReport::Serving { .. } | DatabaseReport::Reachable { .. },
                        ..
                    }
                    | C::ReportData {
                        report: DataReport::Reachable { .. } | DataReport::Files(_),
                        ..
                    }
                    | C::ConfirmAnchor { .. }
            )
        }
    }
}
