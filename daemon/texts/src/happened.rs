//! Translates descriptions of incidents and changes. The log contains them in English, with a fixed
//! wording.

use crate::Lang;
use crate::parsing::{by_beginning, translated};

/// Descriptions of incidents in the log, each with the English and German text that users see.
const INCIDENTS: &[(&str, &str, &str)] = &[
    ("the cluster is not ready", "the cluster is not ready", "der Cluster ist nicht bereit"),
    ("site {} was found lost", "the site {0} is lost", "der Standort {0} ist ausgefallen"),
    (
        "the agent of cluster {} is silent, and its site is lost: generation {} of its lease has ended",
        "the site is lost, and the lease of the cluster {0} has ended (generation {1})",
        "der Standort ist ausgefallen, und die Lease des Clusters {0} ist beendet (Generation {1})",
    ),
    (
        "the agent of cluster {} is silent, and its site is there: generation {} of its lease has ended",
        "the voters received no renewals from the cluster {0}, and ended its lease (generation {1})",
        "die stimmberechtigten Knoten erhielten keine Verlängerung vom Cluster {0} und haben seine Lease beendet (Generation {1})",
    ),
    (
        "site {} has stopped the workload",
        "the site {0} has stopped the workload, and keeps its data; ask its Plattformbetreiber why",
        "der Standort {0} hat das Fachverfahren gestoppt und behält seine Daten; fragen Sie seinen Plattformbetreiber nach dem Grund",
    ),
    (
        "site {} no longer hosts the organisation at cluster {}",
        "the site {0} no longer hosts the organisation on the cluster {1}; move the workload, unless it moves by itself",
        "der Standort {0} nimmt die Organisation auf dem Cluster {1} nicht mehr auf; verlegen Sie das Fachverfahren, wenn es nicht von selbst umzieht",
    ),
    (
        "no copy may go on at cluster {}",
        "no copy may continue on the cluster {0}",
        "auf dem Cluster {0} darf keine Kopie weiterlaufen",
    ),
    (
        "the copy at cluster {} is down, and there is no automatic failover: no standby has the database",
        "the copy on the cluster {0} is lost, and no standby has the database",
        "die Kopie auf dem Cluster {0} ist ausgefallen, und kein Standby hat die Datenbank",
    ),
    (
        "the copy at cluster {} is down, and there is no automatic failover: the standby lacks the rows written since {}",
        "the copy on the cluster {0} is lost, and the standby may lack the rows written since {1}",
        "die Kopie auf dem Cluster {0} ist ausgefallen, und dem Standby können die Zeilen seit {1} fehlen",
    ),
    (
        "the copy at cluster {} is down, and there is no automatic failover: the standby may lack the last rows",
        "the copy on the cluster {0} is lost, and the standby may lack the last rows",
        "die Kopie auf dem Cluster {0} ist ausgefallen, und dem Standby können die letzten Zeilen fehlen",
    ),
    (
        "the copy at cluster {} is down, and there is no automatic failover: the standby may lack the files written since {}",
        "the copy on the cluster {0} is lost, and the standby may lack the files written since {1}",
        "die Kopie auf dem Cluster {0} ist ausgefallen, und dem Standby können die Dateien seit {1} fehlen",
    ),
    (
        "the copy at cluster {} is down, and there is no automatic failover: the standby may lack any file or Secret",
        "the copy on the cluster {0} is lost, and the standby has no complete copy of the files and Secrets",
        "die Kopie auf dem Cluster {0} ist ausgefallen, und der Standby hat keine vollständige Kopie der Dateien und Secrets",
    ),
    (
        "files written from {} to {} may be missing; cluster {} keeps them",
        "files written from {0} to {1} may be missing; the cluster {2} keeps them",
        "Dateien, die von {0} bis {1} geschrieben wurden, können fehlen; der Cluster {2} bewahrt sie auf",
    ),
    (
        "files written before {} may be missing; cluster {} keeps them",
        "files written before {0} may be missing; the cluster {1} keeps them",
        "Dateien, die vor {0} geschrieben wurden, können fehlen; der Cluster {1} bewahrt sie auf",
    ),
    (
        "the move has ended, because the standby did not get the last files; the workload runs at cluster {} again",
        "the move has ended, because the standby did not get the last files; the workload runs on the cluster {0} again",
        "der Umzug ist beendet, weil der Standby die letzten Dateien nicht erhalten hat; das Fachverfahren läuft wieder auf dem Cluster {0}",
    ),
    (
        "the data is suspect, because site {} is excluded: the standby followed it until {}",
        "the site {0} is excluded, so its data may be forged; the standby followed it until {1}",
        "der Standort {0} ist ausgeschlossen, seine Daten können also gefälscht sein; der Standby ist ihm bis {1} gefolgt",
    ),
    (
        "the data is suspect, because site {} is excluded: the standby has not confirmed its cut",
        "the site {0} is excluded, so its data may be forged; the standby has not confirmed yet that it has stopped copying",
        "der Standort {0} ist ausgeschlossen, seine Daten können also gefälscht sein; der Standby hat noch nicht bestätigt, dass er nichts mehr kopiert",
    ),
    (
        "the data is suspect, because site {} is excluded: no standby has a copy",
        "the site {0} is excluded, and no standby has a complete copy of its data",
        "der Standort {0} ist ausgeschlossen, und kein Standby hat eine vollständige Kopie seiner Daten",
    ),
    (
        "the data is suspect, because site {} is suspended: the standby followed it until {}",
        "the site {0} is suspended, so nothing is copied from there; the standby followed it until {1}",
        "der Standort {0} ist ausgesetzt, von dort wird also nichts kopiert; der Standby ist ihm bis {1} gefolgt",
    ),
    (
        "the data is suspect, because site {} is suspended: the standby has not confirmed its cut",
        "the site {0} is suspended, so nothing may be copied from there; the standby has not confirmed yet that it has stopped copying",
        "der Standort {0} ist ausgesetzt, von dort darf also nichts kopiert werden; der Standby hat noch nicht bestätigt, dass er nichts mehr kopiert",
    ),
    (
        "the data is suspect, because site {} is suspended: no standby has a copy",
        "the site {0} is suspended, so nothing is copied from there; no standby has a complete copy",
        "der Standort {0} ist ausgesetzt, von dort wird also nichts kopiert; kein Standby hat eine vollständige Kopie",
    ),
    (
        "the workload does not keep a binding rule; see: verbund check --cluster {}",
        "the workload does not keep a binding rule; the report about the cluster names it: verbund check --cluster {0}",
        "das Fachverfahren hält eine verbindliche Regel nicht ein; der Bericht über den Cluster nennt sie: verbund check --cluster {0}",
    ),
    (
        "an image has a new critical vulnerability; see: verbund check --cluster {}",
        "an image has a new critical vulnerability; the report about the cluster names it: verbund check --cluster {0}",
        "ein Image hat eine neue kritische Schwachstelle; der Bericht über den Cluster nennt sie: verbund check --cluster {0}",
    ),
    (
        verbund_model::catalogue::IncidentMessage::REASON,
        "the description is sealed; customer and provider find it in the order",
        "die Beschreibung ist versiegelt; Kunde und Anbieter finden sie in der Bestellung",
    ),
    (
        "a change was refused halfway; the provider must restore the workload",
        "a change was refused halfway; the provider must restore the workload",
        "eine begonnene Änderung wurde abgelehnt; der Anbieter muss das Fachverfahren wiederherstellen",
    ),
];

/// The words in the log for a drill, an exclusion, and an incident whose standby may lack rows.
const DRILL: &str = "drill, as its operator said";
const EXCLUSION: &str = "moved because a site was excluded";
const MISSING_ROWS: &str = " is down, and there is no automatic failover: ";

/// Beginnings of change descriptions in the log, each with the English and German text that users
/// see. The log adds why a change could not wait, and the freeze in which it was made.
const CHANGES: &[(&str, &str, &str)] = &[
    ("applied by its operator", "applied by its operator", "vom Softwarebetreiber angewendet"),
    ("released under change", "released under the change", "Release unter dem Change"),
    ("deleted by its operator", "deleted by its operator", "vom Softwarebetreiber gelöscht"),
    ("relocated by its operator", "moved by its operator", "vom Softwarebetreiber verlegt"),
    (
        "brought back by its operator",
        "moved back by its operator",
        "vom Softwarebetreiber zurückverlegt",
    ),
    (DRILL, "drill, started by its operator", "Übung, vom Softwarebetreiber gestartet"),
    (
        "failover, as a person said",
        "failover, started by a person",
        "Failover, von einem Menschen gestartet",
    ),
    (
        "moved by the rules",
        "placed again automatically by the rules",
        "nach den Regeln automatisch neu platziert",
    ),
    (
        EXCLUSION,
        "lost a copy because a site was excluded",
        "hat eine Kopie verloren, weil ein Standort ausgeschlossen wurde",
    ),
    ("moved because of verdict", "moved because of verdict", "umgezogen wegen der Feststellung"),
];

/// Owners of a change freeze.
const OWNERS: &[(&str, &str)] =
    &[("workload ", "Fachverfahren "), ("organisation ", "Organisation "), ("site ", "Standort ")];

fn change(description: &str, lang: Lang) -> Option<String> {
    let (known, en, de) = CHANGES.iter().find(|(known, ..)| description.starts_with(known))?;
    let rest = &description[known.len()..];
    if lang == Lang::En {
        return Some(format!("{en}{rest}"));
    }
    let Some((why, freeze)) = rest.split_once(", in the freeze of ") else {
        return Some(format!("{de}{rest}"));
    };
    let freeze = by_beginning(freeze, OWNERS).unwrap_or_else(|| freeze.to_owned());
    Some(format!("{de}{why}, in der Sperrzeit von {freeze}"))
}

/// Returns the log's description of an incident or a change, in the language of the process. Text
/// from people and agents does not change.
#[must_use]
pub fn happened(reason: &str) -> String {
    let lang = crate::lang();
    let incidents: Vec<(&str, &str)> = INCIDENTS
        .iter()
        .map(|(log, en, de)| (*log, if lang == Lang::De { *de } else { *en }))
        .collect();
    let known = translated(reason, &incidents, crate::local_of).or_else(|| change(reason, lang));
    known.unwrap_or_else(|| reason.to_owned())
}

/// Returns the log index of the verdict that the log names as the cause of a change.
#[must_use]
pub fn verdict_of(description: &str) -> Option<&str> {
    description
        .strip_prefix("moved because of verdict ")?
        .split(|c: char| !c.is_ascii_digit())
        .next()
}

/// Returns true if the log describes a change as a drill.
#[must_use]
pub fn is_drill(description: &str) -> bool {
    description.starts_with(DRILL)
}

/// Returns true if the log describes a change as a move after an exclusion.
#[must_use]
pub fn is_exclusion(description: &str) -> bool {
    description.starts_with(EXCLUSION)
}

/// Returns true if the log describes an incident as one whose standby may lack rows.
#[must_use]
pub fn is_about_missing_rows(reason: &str) -> bool {
    reason.contains(MISSING_ROWS)
}

/// Returns true if the log describes an incident as one about data from an excluded or suspended
/// site.
#[must_use]
pub fn is_about_suspect_data(reason: &str) -> bool {
    reason.starts_with("the data is suspect, because ")
}

/// Returns true if such an incident ends when the site is resumed.
#[must_use]
pub fn is_about_suspension(reason: &str) -> bool {
    is_about_suspect_data(reason) && reason.contains(" is suspended: ")
}

/// Returns true if the log describes an incident as one whose standby has no complete copy.
#[must_use]
pub fn is_about_missing_copy(reason: &str) -> bool {
    reason.ends_with("may lack any file or Secret")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn incidents_are_translated() {
        let told = crate::both(|| happened("site nord was found lost"));
        assert_eq!(
            (told.de.as_str(), told.en.as_str()),
            ("der Standort nord ist ausgefallen", "the site nord is lost")
        );
        let told = crate::both(|| happened("the disk is full"));
        assert_eq!(told.de, "the disk is full", "an agent's own message is not translated");
    }

    #[test]
    fn missing_rows_are_told_with_the_local_time() {
        let reason = "the copy at cluster nord-1 is down, and there is no automatic failover: the standby lacks the rows \
                      written since 2026-11-22T16:04:31.000Z";
        let told = crate::within(Lang::De, || happened(reason));
        assert!(
            told.contains("ausgefallen")
                && told.contains(&crate::local_of("2026-11-22T16:04:31.000Z")),
            "{told}"
        );
        assert!(
            is_about_missing_rows(reason) && !is_about_missing_rows("site nord was found lost")
        );
    }

    #[test]
    fn incidents_about_files_are_translated() {
        let down = "the copy at cluster nord-1 is down, and there is no automatic failover: the standby may lack";
        let time = "2026-11-22T16:04:31.000Z";

        for reason in [
            format!("{down} the files written since {time}"),
            format!("{down} any file or Secret"),
            format!(
                "files written from {time} to {time} may be missing; cluster nord-1 keeps them"
            ),
            format!("files written before {time} may be missing; cluster nord-1 keeps them"),
        ] {
            let told = crate::within(Lang::De, || happened(&reason));
            assert!(
                told.contains("Dateien") && told.contains("nord-1") && !told.contains(time),
                "{told}"
            );
        }
    }

    #[test]
    fn translated_change_keeps_the_persons_reason() {
        let german = |text: &str| crate::within(Lang::De, || happened(text));
        assert_eq!(
            german("relocated by its operator: Strom fällt aus"),
            "vom Softwarebetreiber verlegt: Strom fällt aus"
        );
        assert_eq!(
            german("moved by the rules, in the freeze of site nord (Jahresabschluss)"),
            "nach den Regeln automatisch neu platziert, in der Sperrzeit von Standort nord (Jahresabschluss)"
        );
        assert_eq!(german("moved because of verdict 77"), "umgezogen wegen der Feststellung 77");
        assert_eq!(
            german("Umbau der Datenbank"),
            "Umbau der Datenbank",
            "a person's own text is not translated"
        );
    }
}
