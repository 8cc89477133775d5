//! Links to the editor for documents.

use verbund_model::view::Kind;

/// The kinds that users can change with a document.
pub const CHANGEABLE: [Kind; 10] = [
    Kind::CatalogueEntry,
    Kind::Workload,
    Kind::Cluster,
    Kind::Site,
    Kind::Evidence,
    Kind::Policy,
    Kind::RoleBinding,
    Kind::Zone,
    Kind::ClusterAddresses,
    Kind::Hosting,
];

/// Returns the address where users edit the document of a resource.
pub fn editing(kind: Kind, name: &str) -> String {
    format!("/apply?kind={}&name={}", kind.plural(), verbund_client::escape(name))
}
