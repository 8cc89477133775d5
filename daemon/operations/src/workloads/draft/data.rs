//! The parts of a draft that say which data follows a failover.

use std::collections::{BTreeMap, BTreeSet};

use verbund_agent_core::names;
use verbund_agent_core::pod_security::Level;
use verbund_agent_core::survey::Survey;
use verbund_agent_core::survey::access::Creator;
use verbund_agent_core::survey::volumes::{Content, Files, UnknownUser, Volume};
use verbund_model::SecretName;
use verbund_texts::{listed, t};

use super::placeholders::{FILES_USER, TODO};
use super::writer::{Writer, flow};

/// Suggested in place of a PostgreSQL without an operator.
const CLUSTER: [&str; 4] = [
    "apiVersion: postgresql.cnpg.io/v1",
    "kind: Cluster",
    "metadata: {name: db}",
    "spec: {instances: 1, imageName: registry.example/postgresql:17.6, storage: {size: 8Gi}}",
];

pub(super) struct DataPlan<'a> {
    /// The `Cluster` for `data.postgres`. A workload can have only one.
    pub database: Option<&'a str>,
    volumes: Vec<Volume>,
    secrets: BTreeMap<&'a str, Creator>,
    config_maps: BTreeSet<&'a str>,
    has_hooks: bool,
}

impl<'a> DataPlan<'a> {
    pub fn of(survey: &Survey<'a>) -> Self {
        let mut volumes = survey.volumes();
        let is_database = |volume: &Volume, name: &str| matches!(&volume.content, Content::CloudNativePg(found) if found == name);
        let database =
            survey.databases().find(|name| volumes.iter().any(|one| is_database(one, name)));
        volumes.retain(|volume| !database.is_some_and(|name| is_database(volume, name)));

        let (secrets, config_maps) =
            (survey.missing_secrets(database), survey.written_config_maps());
        Self { database, volumes, secrets, config_maps, has_hooks: survey.has_hooks() }
    }

    fn files(&self) -> impl Iterator<Item = &Files> {
        self.volumes.iter().filter_map(|volume| match &volume.content {
            Content::Files(files) => Some(files),
            _ => None,
        })
    }

    pub fn copies_files(&self) -> bool {
        self.files().next().is_some()
    }

    pub fn copies_everything(&self) -> bool {
        self.files().count() == self.volumes.len()
    }

    fn secrets_of(&self, wanted: Creator) -> Vec<&'a str> {
        let all = self.secrets.iter().filter(|(_, creator)| **creator == wanted);
        all.map(|(name, _)| *name).collect()
    }

    pub fn write(&self, out: &mut Writer, workload: &str, level: Level) {
        if self.volumes.is_empty() {
            out.section(1, &t!("draft-no-volume"));
        }
        self.write_copied(out);
        self.write_staying(out);
        self.write_users(out, level);
        self.write_secrets(out, workload);
    }

    fn write_copied(&self, out: &mut Writer) {
        let volumes: BTreeSet<&String> = self.files().flat_map(|files| &files.entries).collect();
        let (secrets, maps) = (self.secrets_of(Creator::Program), &self.config_maps);
        let mut fields = [
            self.database.map(|name| ("postgres", flow(name), t!("draft-postgres"))),
            (!volumes.is_empty()).then(|| ("volumes", flow(&volumes), t!("draft-volumes"))),
            (!secrets.is_empty()).then(|| ("secrets", flow(&secrets), t!("draft-copied"))),
            (!maps.is_empty()).then(|| ("configMaps", flow(maps), t!("draft-copied"))),
        ];

        // Hooks then work on an outside database. With any other `data`, `apply` adds this Secret.
        if self.has_hooks && self.volumes.is_empty() && fields.iter().all(Option::is_none) {
            fields[0] = Some(("secrets", flow([names::HOOKS]), t!("draft-hooks")));
        }
        if fields.iter().any(Option::is_some) {
            out.section(1, &t!("draft-data"));
            out.line(1, "data:");
        }
        for (field, value, comment) in fields.into_iter().flatten() {
            out.noted(2, &format!("{field}: {value}"), &comment);
        }
    }

    fn write_staying(&self, out: &mut Writer) {
        if self.copies_everything() {
            return;
        }
        let named = |is: fn(&Content) -> bool| {
            let all = self.volumes.iter().filter(|volume| is(&volume.content));
            let names: BTreeSet<&String> = all.map(|volume| &volume.name).collect();
            (!names.is_empty()).then(|| listed(names))
        };

        out.section(1, &t!("draft-staying"));
        if let Some(names) = named(|one| *one == Content::Postgres) {
            out.comment(1, &t!("draft-staying-postgres", names = names));
            CLUSTER.iter().for_each(|line| out.line(1, &format!("#     {line}")));
        }
        let others = [
            named(|one| *one == Content::Embedded)
                .map(|all| t!("draft-staying-embedded", names = all)),
            named(|one| *one == Content::Store).map(|all| t!("draft-staying-store", names = all)),
            named(|one| matches!(one, Content::CloudNativePg(_)))
                .map(|all| t!("draft-staying-second", names = all)),
            named(|one| *one == Content::Operated)
                .map(|all| t!("draft-staying-operated", names = all)),
            named(|one| *one == Content::Unusable)
                .map(|all| t!("draft-staying-unusable", names = all)),
            named(|one| *one == Content::Missing)
                .map(|all| t!("draft-staying-missing", names = all)),
        ];
        others.iter().flatten().for_each(|text| out.comment(1, text));
        out.comment(1, &t!("draft-staying-ways"));
    }

    fn write_users(&self, out: &mut Writer, level: Level) {
        let all: BTreeSet<&UnknownUser> =
            self.files().flat_map(|files| &files.unknown_user).collect();
        if all.is_empty() {
            return;
        }

        out.section(1, &t!("draft-users"));
        out.line(1, "patches:");
        for UnknownUser { kind, name, group } in all {
            let (user, comment) = match group {
                Some(group) => (format!("{group}:{group}"), t!("draft-user-guessed")),
                None if level == Level::Baseline => ("0".to_owned(), t!("draft-user-root")),
                None => (TODO.to_owned(), t!("draft-user-unknown")),
            };
            out.line(1, &format!("- kind: {}", flow(kind)));
            out.line(2, &format!("name: {}", flow(name)));
            let merge =
                format!("merge: {{metadata: {{annotations: {{{FILES_USER}: \"{user}\"}}}}}}");
            out.noted(2, &merge, &comment);
        }
    }

    fn write_secrets(&self, out: &mut Writer, workload: &str) {
        let is_valid = |name: &&str| name.parse::<SecretName>().is_ok();
        let (sealed, mut others): (Vec<&str>, Vec<&str>) =
            self.secrets_of(Creator::Owner).into_iter().partition(is_valid);
        others.extend(self.secrets_of(Creator::OwnerIfNeeded));

        if let Some(first) = sealed.first() {
            out.section(1, &t!("draft-secrets"));
            let set = format!("verbund secret set {first} --workload {workload} --from-env-file");
            out.line(1, &format!("#     {set} {first}.env"));
            out.line(1, &format!("secrets: {}", flow(&sealed)));
        }
        if !others.is_empty() {
            out.section(1, &t!("draft-secrets-other", names = listed(others)));
        }
    }
}

/// Describes the claims that pods mount, although nothing creates them in a new namespace.
pub(super) fn missing_claims(survey: &Survey<'_>) -> Vec<String> {
    let missing = survey.volumes().into_iter().filter(|volume| volume.content == Content::Missing);
    missing.map(|volume| t!("draft-missing-claim", claim = volume.name)).collect()
}
