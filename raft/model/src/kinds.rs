//! Declares every kind of resource. The names of kinds in URLs and on the command line, the tables
//! of the state, reading, listing and watching, and the schemas of the API are generated from it.

/// Calls the macro `$then` with `$with`, and with the declaration of every kind:
///
/// ```text
/// /// What it is.
/// Kind: the type of its values {
///     "plural, for URLs and the command line", "words for one in refusals", tag of its table;
///     table (as in `State`), one of them: type of its key = function from a value to its key;
///     status [fields that the federation sets] times [fields shown as RFC 3339] lifted "field that its own fields replace"
/// }
/// ```
///
/// The words for refusals never change: records of the first format contain them, and programs read
/// them.
///
/// Tags are part of the state's hash and of snapshots. Never change or reuse one, nor the tags of
/// the tables that only `verbund-machine` has.
#[macro_export]
macro_rules! kinds {
    ($then:ident! $with:tt) => {
        $then! {
            $with

            /// The federation. This is the only resource of its kind, and has the federation's
            /// name.
            Federation: $crate::resource::Federation {
                "federations", "the federation", 1;
                federation: () = |_| ();
                status ["id", "generation"] times []
            }
            /// An organisation.
            Organisation: $crate::resource::Organisation {
                "organisations", "organisation", 2;
                organisations, organisation: $crate::OrgName = |organisation| organisation.name.clone();
                status ["standing"] times []
            }
            /// A site.
            Site: $crate::resource::Site {
                "sites", "site", 3;
                sites, site: $crate::SiteName = |site| site.name.clone();
                status ["standing", "succession"] times []
            }
            /// A node, named by its id. Removed nodes stay in the list.
            Node: $crate::resource::Node {
                "nodes", "node", 4;
                nodes, node: $crate::NodeId = |node| node.id;
                status ["standing"] times []
            }
            /// A user, named `organisation.user`.
            User: $crate::resource::User {
                "users", "user", 5;
                users, user: ($crate::OrgName, $crate::UserId) = |user| (user.organisation.clone(), user.id.clone());
                status [] times []
            }
            /// A role binding, named `organisation.user.role`.
            RoleBinding: $crate::resource::RoleBinding {
                "role-bindings", "role binding", 6;
                role_bindings, role_binding: ($crate::OrgName, $crate::UserId, $crate::resource::UserRole) =
                    |binding| (binding.organisation.clone(), binding.user.clone(), binding.role);
                status [] times []
            }
            /// A registered key, named by its id. Revoked keys stay in the list.
            Key: $crate::resource::RegisteredKey {
                "keys", "key", 7;
                keys, key: $crate::KeyId = |key| key.id;
                status ["revoked"] times []
            }
            /// An invitation of a site, named by the id of its one-time key.
            Invitation: $crate::resource::Invitation {
                "invitations", "invitation", 8;
                invitations, invitation: $crate::KeyId = |invitation| verbund_identity::key_id(&invitation.key);
                status ["used", "invitedBy"] times ["expires"]
            }
            /// A site's request for admission, named by its hash.
            Admission: $crate::resource::Admission {
                "admissions", "admission", 9;
                admissions, admission: $crate::Hash = |admission| admission.hash;
                status ["approvals", "admitted", "refused"] times []
            }
            /// An action that a coordinator has proposed, named by its hash.
            Proposal: $crate::resource::Proposal {
                "proposals", "proposal", 10;
                proposals, proposal: $crate::Hash = |proposal| proposal.hash;
                status ["approvals", "coordinatorSetVersion", "done"] times []
            }
            /// A policy of the federation.
            Policy: $crate::resource::Policy {
                "policies", "policy", 11;
                policies, policy: $crate::PolicyName = |policy| policy.name.clone();
                status [] times []
            }
            /// An entry of the service catalogue.
            CatalogueEntry: $crate::resource::CatalogueEntry {
                "catalogue", "catalogue entry", 12;
                catalogue, catalogue_entry: $crate::CatalogueName = |entry| entry.name.clone();
                status [] times []
            }
            /// A Kubernetes cluster.
            Cluster: $crate::resource::Cluster {
                "clusters", "cluster", 13;
                clusters, cluster: $crate::ClusterName = |cluster| cluster.name.clone();
                status ["standing", "observation", "agent", "incarnation"] times [] lifted "spec"
            }
            /// A workload. A deleted workload stays in the list until its last copy has stopped.
            Workload: $crate::resource::Workload {
                "workloads", "workload", 14;
                workloads, workload: $crate::WorkloadName = |workload| workload.name.clone();
                status ["deleting"] times [] lifted "spec"
            }
            /// The placement of a workload in clusters, named like the workload.
            Placement: $crate::resource::Placement {
                "placements", "the placement of workload", 15;
                placements, placement: $crate::WorkloadName = |placement| placement.workload.clone();
                status ["epoch", "copies", "waiting", "cause", "home", "change"] times []
            }
            /// A certificate or attestation of a site or cluster.
            Evidence: $crate::resource::Evidence {
                "evidence", "evidence", 16;
                evidence, evidence_named: $crate::EvidenceName = |evidence| evidence.name.clone();
                status [] times ["validUntil"]
            }
            /// The lease of a cluster, named like the cluster. A cluster that never had a lease has
            /// no such resource.
            Lease: $crate::resource::Lease {
                "leases", "the lease of cluster", 17;
                leases, lease: $crate::ClusterName = |lease| lease.cluster.clone();
                status ["generation", "open", "openedAt"] times []
            }
            /// The presence or loss of a site, named like the site. A site that was never lost has
            /// no such resource.
            Presence: $crate::resource::Presence {
                "presences", "the presence of site", 18;
                presences, presence: $crate::SiteName = |presence| presence.site.clone();
                status ["number", "lost"] times []
            }
            /// A verdict of the voters, named by its log index.
            Verdict: $crate::resource::Verdict {
                "verdicts", "verdict", 19;
                verdicts, verdict: u64 = |verdict| verdict.index;
                status ["by", "remaining", "index"] times []
            }
            /// A change under which a workload moves.
            Change: $crate::resource::ChangeTicket {
                "changes", "change", 20;
                changes, change: $crate::TicketName = |change| change.name.clone();
                status ["closed", "kind", "review"] times []
            }
            /// A problem of a workload that its Softwarebetreiber must know of.
            Incident: $crate::resource::Incident {
                "incidents", "incident", 21;
                incidents, incident: $crate::TicketName = |incident| incident.name.clone();
                status ["awaits", "resolved"] times []
            }
            /// An exception from a rule for a workload, a cluster or a site.
            Exception: $crate::resource::Exception {
                "exceptions", "exception", 22;
                exceptions, exception: $crate::ExceptionName = |exception| exception.name.clone();
                status ["approvals"] times ["until"]
            }
            /// A customer's consent to the processing of its data, named like the workload.
            Consent: $crate::resource::Consent {
                "consents", "the consent for workload", 23;
                consents, consent: $crate::WorkloadName = |consent| consent.workload.clone();
                status [] times []
            }
            /// A Plattformbetreiber's refusal to run a workload because of its licence, named
            /// `site.workload`.
            LicenceVeto: $crate::resource::LicenceVeto {
                "licence-vetoes", "licence veto", 24;
                licence_vetoes, licence_veto: ($crate::SiteName, $crate::WorkloadName) =
                    |veto| (veto.site.clone(), veto.workload.clone());
                status [] times []
            }
            /// The timings of leases and of the detection of lost sites. This is the only resource
            /// of its kind, named `timings`.
            Timings: $crate::resource::TimingsInForce {
                "timings", "the timings", 25;
                timings: () = |_| ();
                status ["leaseBefore", "marginBefore"] times []
            }
            /// A directive that the log has recorded, named by its hash.
            Directive: $crate::resource::RecordedDirective {
                "directives", "directive", 26;
                directives, directive: $crate::Hash = |directive| directive.hash;
                status ["beside"] times ["issued"]
            }
            /// A sealed secret of a workload, named `workload.secret`.
            Secret: $crate::resource::SealedSecret {
                "secrets", "secret", 30;
                secrets, secret: ($crate::WorkloadName, $crate::SecretName) =
                    |secret| (secret.workload.clone(), secret.name.clone());
                status ["exposed", "earlierOwners", "valuesSince"] times [] lifted "sealed"
            }
            /// A version of the crypto profile, named by its number. Version 1 is built in and not
            /// listed.
            CryptoProfile: $crate::resource::CryptoProfile {
                "crypto-profiles", "crypto profile", 44;
                crypto_profiles, crypto_profile_of: u64 = |profile| profile.version;
                status [] times []
            }
            /// The algorithms that a node supports, named by the node's id.
            CryptoAbility: $crate::resource::CryptoAbility {
                "crypto-abilities", "the crypto ability of node", 45;
                crypto_abilities, crypto_ability: $crate::NodeId = |ability| ability.node;
                status [] times []
            }
            /// An appointment of coordinators by the sites, named by its hash.
            Appointment: $crate::resource::Appointment {
                "appointments", "appointment", 51;
                appointments, appointment: $crate::Hash = |appointment| appointment.hash;
                status ["sites", "withdrawn", "objections", "stopped", "effective"] times ["effective"]
            }
            /// A reported weakness at a site.
            Finding: $crate::resource::ReportedFinding {
                "findings", "finding", 52;
                findings, finding: $crate::FindingName = |finding| finding.name.clone();
                status [] times []
            }
            /// The contact details of an organisation, named like the organisation.
            Contact: $crate::resource::Contact {
                "contacts", "the contact of organisation", 53;
                contacts, contact: $crate::OrgName = |contact| contact.organisation.clone();
                status [] times []
            }
            /// A coordinator's review of evidence, named like the evidence.
            EvidenceReview: $crate::resource::EvidenceReview {
                "evidence-reviews", "the review of evidence", 55;
                evidence_reviews, evidence_review: $crate::EvidenceName = |review| review.evidence.clone();
                status ["version", "by"] times []
            }
            /// A task of an organisation with a due date.
            Task: $crate::resource::Task {
                "tasks", "task", 56;
                tasks, task: $crate::TaskName = |task| task.name.clone();
                status [] times ["due"]
            }
            /// A suspension of organisations or sites.
            Suspension: $crate::resource::Suspension {
                "suspensions", "suspension", 57;
                suspensions, suspension: $crate::SuspensionName = |suspension| suspension.name.clone();
                status [] times ["until"]
            }
            /// The name of a coordinator, named by the id of the coordinator's key.
            CoordinatorName: $crate::resource::CoordinatorName {
                "coordinator-names", "the name of coordinator", 58;
                coordinator_names, coordinator_name: $crate::KeyId = |named| named.key;
                status [] times []
            }
            /// The replication of a workload's database, named like the workload.
            Replication: $crate::resource::Replication {
                "replications", "the replication of workload", 59;
                replications, replication: $crate::WorkloadName = |replication| replication.workload.clone();
                status [
                    "primary", "epoch", "serving", "standby", "state", "round", "began", "lineage", "token", "lossAccepted",
                    "copies"
                ] times []
            }
            /// A DNS zone in which workloads can have names.
            Zone: $crate::resource::DnsZone {
                "zones", "zone", 60;
                zones, zone: $crate::HostName = |zone| zone.name.clone();
                status [] times []
            }
            /// The IP addresses of a cluster's ingress, named like the cluster.
            ClusterAddresses: $crate::resource::ClusterAddresses {
                "cluster-addresses", "the addresses of cluster", 61;
                cluster_addresses, addresses_of_cluster: $crate::ClusterName = |addresses| addresses.cluster.clone();
                status [] times []
            }
            /// The sealing key of a coordinator or user, named by the id of their signing key.
            SealingKey: $crate::resource::PublicSealingKey {
                "sealing-keys", "the sealing key of", 62;
                sealing_keys, sealing_key: $crate::KeyId = |key| key.holder;
                status [] times []
            }
            /// A coordinator's sealed signature of an exclusion, named by the hash of the
            /// signature.
            SealedSignature: $crate::resource::SealedSignature {
                "sealed-signatures", "sealed signature", 63;
                sealed_signatures, sealed_signature: $crate::Hash = |signature| signature.name;
                status [] times []
            }
            /// The key for which the orders of an organisation are sealed, named like the
            /// organisation.
            OrganisationKey: $crate::resource::OrganisationKey {
                "organisation-keys", "the key of organisation", 64;
                organisation_keys, organisation_key: $crate::OrgName = |key| key.organisation.clone();
                status [] times []
            }
            /// An earlier version of a catalogue entry, named `entry.version` with hyphens for the
            /// version's dots.
            CatalogueVersion: $crate::catalogue::CatalogueVersion {
                "catalogue-versions", "catalogue version", 65;
                catalogue_versions, catalogue_version: ($crate::CatalogueName, $crate::catalogue::OfferVersion) =
                    |old| (old.entry.clone(), old.version.clone());
                status [] times []
            }
            /// A customer's order of a service.
            Order: $crate::catalogue::Order {
                "orders", "order", 66;
                orders, order: $crate::catalogue::OrderName = |order| order.name.clone();
                status [
                    "provider", "providerExcluded", "hasWorkload", "sharedWorkload", "state", "since", "until",
                    "activated", "reason", "access", "wanted", "export", "drill"
                ] times ["since", "until", "activated"]
            }
            /// The usage, costs and availability of an order in one month, named `order.month`.
            Statement: $crate::catalogue::MonthlyStatement {
                "statements", "monthly statement", 67;
                statements, statement: ($crate::catalogue::OrderName, $crate::local::Month) =
                    |statement| (statement.order.clone(), statement.month);
                status [
                    "closed", "until", "lines", "total", "measuredMillis", "plannedDowntimeMillis", "downtimeMillis",
                    "unmeasuredMillis", "availability", "meter"
                ] times ["until"]
            }
            /// The announced absence of a node, named by the node's id.
            NodeAbsence: $crate::resource::NodeAbsence {
                "absences", "the absence of node", 69;
                absences, absence: $crate::NodeId = |absence| absence.node;
                status [] times ["until"]
            }
            /// The measurements of a workload's database, named like the workload.
            DatabaseCheck: $crate::resource::DatabaseCheck {
                "database-checks", "the check of the database of workload", 72;
                database_checks, database_check: $crate::WorkloadName = |check| check.workload.clone();
                status ["lineage", "standby", "lag", "stuck", "upgrading", "skipsStandby", "hasOwnWalSize"] times []
            }
            /// The copying of a workload's files and Secrets, named like the workload.
            DataCopy: $crate::resource::DataCopy {
                "data-copies", "the copy of the data of workload", 73;
                data_copies, data_copy: $crate::WorkloadName = |copy| copy.workload.clone();
                status [
                    "source", "epoch", "standby", "round", "handover", "volumes", "standbyAddresses", "clusters",
                    "secrets", "lossAccepted", "returnsKeptFiles", "gap"
                ] times []
            }
            /// A short-lived key from a portal, named by its id. It stays in the list for at least
            /// two hours after its end.
            SignIn: $crate::resource::SignIn {
                "sign-ins", "sign-in", 74;
                sign_ins, sign_in: $crate::KeyId = |sign_in| sign_in.name;
                status [] times ["until"]
            }
            /// A step in the history of an order, named `order.index`.
            OrderEvent: $crate::catalogue::OrderEvent {
                "order-events", "the event of order", 75;
                order_events, order_event: ($crate::catalogue::OrderName, u64) =
                    |event| (event.order.clone(), event.index);
                status [] times ["at"]
            }
            /// The claims and kept objects of a workload in one cluster, named `workload.cluster`.
            /// It stays in the list after the workload was deleted.
            StoredData: $crate::resource::StoredData {
                "stored-data", "the stored data", 77;
                all_stored_data, stored_data: ($crate::WorkloadName, $crate::ClusterName) =
                    |stored| (stored.workload.clone(), stored.cluster.clone());
                status ["objects", "keptSince", "keptTimes"] times []
            }
            /// A time in which no copy of a workload was known to be ready, named `workload.number`.
            Outage: $crate::resource::Outage {
                "outages", "outage", 86;
                outages, outage: ($crate::WorkloadName, u64) =
                    |outage| (outage.workload.clone(), outage.number);
                status [
                    "cause", "began", "isBeginKnown", "ended", "change", "rows", "files", "leftVolumes", "steps",
                    "omitted"
                ] times []
            }
            /// A site's decision about whose workloads it runs, named like the site. A site without
            /// one hosts everybody.
            Hosting: $crate::resource::Hosting {
                "hostings", "the hosting of site", 91;
                hostings, hosting: $crate::SiteName = |hosting| hosting.name.clone();
                status [] times []
            }
        }
    };
}

/// Calls the macro `$then` with `$with`, and with the kinds that people write as a whole. Each has
/// the type of its values, the first log format with such resources, and the field that names one.
///
/// They need no commands of their own: `verbund apply`, `verbund delete` and the API handle them.
/// Their implementation of `Written` in `verbund-machine` checks the content, and who may write it.
#[macro_export]
macro_rules! written_kinds {
    ($then:ident! $with:tt) => {
        $then! {
            $with
            Task: $crate::resource::Task, 4, name;
            Suspension: $crate::resource::Suspension, 5, name;
            CoordinatorName: $crate::resource::CoordinatorName, 5, key;
            Zone: $crate::resource::DnsZone, 6, name;
            ClusterAddresses: $crate::resource::ClusterAddresses, 6, cluster;
            SealingKey: $crate::resource::PublicSealingKey, 6, holder;
            SealedSignature: $crate::resource::SealedSignature, 6, name;
            OrganisationKey: $crate::resource::OrganisationKey, 6, organisation;
            NodeAbsence: $crate::resource::NodeAbsence, 7, node;
            SignIn: $crate::resource::SignIn, 7, name;
            Hosting: $crate::resource::Hosting, 8, name;
        }
    };
}
