//! `verbund delete data`, and what each cluster still stores of a workload.

use std::sync::Arc;

use serde_json::{Value, json};
use verbund_agent_core::{DataObject, WorkloadData};
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::{Client, say};
use verbund_model::resource::{Discarded, StoredData, Usage};
use verbund_model::{ClusterName, WorkloadName};
use verbund_operations::action::{Loss, Risk as _};
use verbund_operations::workloads::data::clearing::{self, Outcome};
use verbund_operations::workloads::data::erasing;
use verbund_operations::workloads::data::{CopyData, left, left_at_former};
use verbund_operations::workloads::kept::{KeptData, delete_command};
use verbund_operations::workloads::placing;
use verbund_texts::{age, listed, t};
use verbund_view::{Table, kept};

use crate::app::App;

/// Returns tables of the workload's data on each cluster. For clusters that have not answered, the
/// kept data is taken from the `reported` rows of the log.
pub fn screen(
    workload: &WorkloadName,
    found: &Result<Vec<CopyData>, Failure>,
    reported: &[Arc<StoredData>],
) -> String {
    let text = match found {
        Ok(found) => answers(workload, found, reported),
        Err(failure) => format!("\n{}\n", t!("data-unknown", reason = failure.problem())),
    };

    let has_answered = |cluster: &ClusterName| {
        found.iter().flatten().any(|copy| copy.cluster == *cluster && copy.failed.is_none())
    };
    let others = reported.iter().filter(|row| !has_answered(&row.cluster));
    let others: Vec<KeptData> = others.filter_map(|row| KeptData::of(row)).collect();
    match kept::advice(&others) {
        Some(advice) => {
            format!("{text}\n{}{advice}\n", kept::table(&others, verbund_client::now()).render())
        }
        None => text,
    }
}

fn answers(workload: &WorkloadName, found: &[CopyData], reported: &[Arc<StoredData>]) -> String {
    let mut table = Table::new(vec![
        t!("column-cluster"),
        t!("column-copy"),
        t!("column-data"),
        t!("column-size"),
        t!("column-class"),
        t!("column-state"),
    ]);
    let (mut rows, mut keeping, mut silent) = (0, Vec::new(), Vec::new());

    for copy in found {
        if copy.failed.is_some() {
            silent.push(&copy.cluster);
        }
        for data in copy.found.iter().flatten() {
            let role = match (copy.role, left(data)) {
                (Some(role), _) => placing::role(role),
                (None, Some(ago)) => t!("data-left-ago", ago = ago),
                (None, None) => t!("data-left"),
            };
            let has_kept = data.objects.iter().any(|object| object.usage == Some(Usage::Kept));
            if (copy.role.is_none() || has_kept) && data.removing.is_none() {
                keeping.push(copy);
            }

            let in_log = reported.iter().find(|row| row.cluster == copy.cluster);
            for row in cells(data, copy.role.is_some(), in_log.map(AsRef::as_ref)) {
                rows += 1;
                table
                    .row([copy.cluster.to_string(), role.clone()].into_iter().chain(row).collect());
            }
        }
    }

    let mut text = if rows > 0 { format!("\n{}", table.render()) } else { String::new() };
    if let [first, others @ ..] = &keeping[..] {
        let is_only_place = others.is_empty() && first.role.is_none();
        let command = delete_command(workload, is_only_place.then_some(&first.cluster));
        text += &format!("{}\n", t!("data-clear-with", command = command));
    }
    if !silent.is_empty() {
        text += &format!("{}\n", t!("data-silent", clusters = listed(silent)));
    }
    text
}

/// Returns the rows of one cluster. Without a copy there, even an empty namespace has a row,
/// because it can be deleted.
fn cells(data: &WorkloadData, has_copy: bool, in_log: Option<&StoredData>) -> Vec<[String; 4]> {
    let none = || "-".to_owned();
    let state = |phase: &Option<String>| match phase {
        _ if data.removing.is_some() => t!("data-removing"),
        Some(phase) => phase.clone(),
        None => none(),
    };
    if data.objects.is_empty() && !has_copy {
        return vec![[t!("data-namespace-only"), none(), none(), state(&None)]];
    }
    let cells = |object: &DataObject| {
        let (size, class) = (object.size.clone(), object.class.clone());
        let name = format!("{} {}", object.kind, object.name);
        let phase = kept_for(object, in_log).or_else(|| object.phase.clone());
        [name, size.unwrap_or_else(none), class.unwrap_or_else(none), state(&phase)]
    };
    data.objects.iter().map(cells).collect()
}

/// Describes that an object is kept, and for how long if the log has that.
fn kept_for(object: &DataObject, in_log: Option<&StoredData>) -> Option<String> {
    let text = match in_log.and_then(|row| row.kept_times.get(&object.id())) {
        Some(since) => t!("data-kept-for", age = age(verbund_client::now().saturating_sub(*since))),
        None => t!("data-kept-now"),
    };
    (object.usage == Some(Usage::Kept)).then_some(text)
}

/// Deletes the kept data of a workload on one cluster, the data of a standby that cannot follow, or
/// kept files.
pub async fn clear(
    app: &App,
    workload: &WorkloadName,
    cluster: &ClusterName,
    kept_files: bool,
    yes: bool,
) -> Result<Exit, Failure> {
    let client = app.client()?;
    let (name, place) = (workload.as_str(), cluster.as_str());
    let Some(preview) = clearing::preview(&client, workload, cluster, kept_files).await? else {
        say(&if kept_files {
            t!("clear-no-kept-files", workload = name, cluster = place)
        } else {
            t!("clear-nothing", workload = name, cluster = place)
        });
        return Ok(Exit::Ok);
    };

    preview.risks.iter().for_each(|risk| say(&risk.text()));
    let question = match preview.data {
        Some(_) => t!("confirm-clear", workload = name, cluster = place),
        None => t!("confirm-clear-files", cluster = place),
    };
    app.confirm(&question, yes)?;

    let (value, text, exit) = submit(&client, workload, &preview).await?;
    app.output.value(&value, || text)?;
    Ok(exit)
}

/// Deletes the kept data of a workload on all clusters.
pub async fn clear_everywhere(
    app: &App,
    workload: &WorkloadName,
    yes: bool,
) -> Result<Exit, Failure> {
    let client = app.client()?;
    let preview = erasing::preview(&client, workload).await?;

    if !preview.former.is_empty() {
        say(&left_at_former(workload, &preview.former));
    }
    if !preview.clusters.is_empty() {
        preview.clusters.iter().flat_map(|one| &one.risks).for_each(|risk| say(&risk.text()));
        let clusters = listed(preview.clusters.iter().map(clearing::Preview::cluster));
        app.confirm(&t!("confirm-clear", workload = workload.as_str(), cluster = clusters), yes)?;
    } else if preview.unknown.is_empty() {
        say(&t!("clear-nothing-kept", workload = workload.as_str()));
    }

    let (mut values, mut texts, mut worst) = (Vec::new(), String::new(), Exit::Ok);
    for one in &preview.clusters {
        match submit(&client, workload, one).await {
            Ok((value, text, exit)) => {
                values.push(value);
                texts += &text;
                worst = worst.max(exit);
            }
            Err(failure) => {
                failure.report();
                worst = worst.max(failure.exit());
            }
        }
    }

    app.output.value(&values, || texts)?;
    preview.check_complete(workload).map(|()| worst)
}

/// Deletes the data on one cluster. Returns the result for programs, and that for people.
async fn submit(
    client: &Client,
    workload: &WorkloadName,
    preview: &clearing::Preview,
) -> Result<(Value, String, Exit), Failure> {
    let cluster = preview.cluster();
    let (name, place) = (workload.as_str(), cluster.as_str());
    let (gone, retained) = match clearing::submit(client, preview, &[Loss::DataLoss]).await? {
        Outcome::Gone(retained) => (true, retained),
        Outcome::Begun => (false, [].into()),
    };

    let text = if !retained.is_empty() {
        clearing::done_text(name, cluster, &retained)
    } else if gone && !preview.objects().is_empty() {
        t!("clear-done-objects", workload = name, cluster = place)
    } else if gone && preview.has_copy {
        let files = preview.files.map(|what| match what {
            Discarded::KeptFiles => t!("clear-done-kept-files", workload = name, cluster = place),
            _ => t!("clear-done-files", workload = name, cluster = place),
        });
        let rows = preview
            .data
            .as_ref()
            .map(|_| t!("clear-done-standby", workload = name, cluster = place));
        rows.into_iter().chain(files).collect::<Vec<_>>().join("\n")
    } else if gone && preview.data.is_none() {
        t!("clear-done-forgotten", workload = name, cluster = place)
    } else if gone {
        t!("clear-done", workload = name, cluster = place)
    } else {
        let what = if preview.data.is_some() { "workload" } else { "files" };
        let command = format!("verbund describe {what} {workload}");
        t!("clear-begun", workload = name, cluster = place, command = command)
    };
    let mut value =
        json!({ "workload": workload, "cluster": cluster, "removed": preview.data, "gone": gone });
    if let Some(files) = preview.files {
        value["files"] = json!(files);
    }
    if !retained.is_empty() {
        value["retained"] = json!(retained);
    }
    Ok((value, text + "\n", if gone { Exit::Ok } else { Exit::Unknown }))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn copy(cluster: &str, role: Value, found: Value) -> CopyData {
        let failed = if found.is_null() {
            json!({ "reason": "silent", "detail": "x" })
        } else {
            Value::Null
        };
        let whole = json!({ "cluster": cluster, "site": "nord", "role": role, "found": found, "failed": failed });
        serde_json::from_value(whole).unwrap()
    }

    fn data(objects: Value) -> Value {
        json!([{ "epoch": 2, "closed": null, "removing": null, "objects": objects }])
    }

    #[test]
    fn leftover_data_is_listed_with_the_delete_command() {
        let claim = json!({ "kind": "PersistentVolumeClaim", "name": "data", "size": "1Gi", "class": "fast", "phase": "Bound", "created": null });
        let workload = "kfz".parse().unwrap();
        let found = vec![
            copy("nord-1", Value::Null, data(json!([claim]))),
            copy("nord-2", json!("active"), data(json!([claim]))),
            copy("nord-3", json!("standby"), data(json!([]))),
            copy("ost-1", Value::Null, json!([])),
            copy("west-1", Value::Null, Value::Null),
        ];

        let text = screen(&workload, &Ok(found), &[]);
        let row =
            |cluster: &str| text.lines().find(|line| line.starts_with(cluster)).map(str::to_owned);
        let left = row("nord-1").unwrap();
        for part in ["PersistentVolumeClaim data", "1Gi", "fast", "Bound", &t!("data-left")] {
            assert!(left.contains(part), "{part}: {text}");
        }
        assert!(row("nord-2").unwrap().contains(&t!("copy-active")));
        assert!(row("nord-3").is_none() && row("ost-1").is_none(), "{text}");
        assert!(text.contains("verbund delete data kfz --cluster nord-1"), "{text}");
        assert!(text.contains(&t!("data-silent", clusters = "west-1")), "{text}");

        let closed =
            screen(&workload, &Ok(vec![copy("nord-1", Value::Null, data(json!([])))]), &[]);
        assert!(closed.contains(&t!("data-namespace-only")), "{closed}");
        assert_eq!(
            screen(&workload, &Ok(vec![copy("ost-1", json!("active"), json!([]))]), &[]),
            ""
        );
        assert!(screen(&workload, &Err(Failure::new("no route")), &[]).contains("no route"));
    }

    #[test]
    fn one_command_is_advised_for_several_clusters() {
        let claims = json!([{ "kind": "PersistentVolumeClaim", "name": "data" }]);
        let found = ["nord-1", "sued-1"].map(|name| copy(name, Value::Null, data(claims.clone())));

        let text = screen(&"kfz".parse().unwrap(), &Ok(found.into()), &[]);
        assert!(
            text.contains("verbund delete data kfz\n") && !text.contains("--cluster"),
            "{text}"
        );
    }

    #[test]
    fn kept_claim_beside_a_copy_is_listed_with_its_age() {
        let claim = |name: &str, usage: &str| json!({ "kind": "PersistentVolumeClaim", "name": name, "usage": usage });
        let since = verbund_client::now() - 3 * 86_400_000;
        let row = json!({
            "workload": "kfz", "cluster": "nord-1", "organisation": "o1", "keptSince": since,
            "objects": [{ "kind": "PersistentVolumeClaim", "name": "old", "bytes": 1_u64 << 35, "usage": "kept" }],
            "keptTimes": { "PersistentVolumeClaim/old": since },
        });
        let (workload, rows) =
            ("kfz".parse().unwrap(), [Arc::new(serde_json::from_value(row).unwrap())]);

        let objects = data(json!([claim("new", "local"), claim("old", "kept")]));
        let text = screen(&workload, &Ok(vec![copy("nord-1", json!("active"), objects)]), &rows);
        let aged: Vec<&str> = text.lines().filter(|line| line.contains("3 d")).collect();
        assert!(aged.len() == 1 && aged[0].contains("PersistentVolumeClaim old"), "{text}");
        assert!(text.contains("verbund delete data kfz\n"), "{text}");

        let silent = screen(&workload, &Ok(vec![copy("nord-1", Value::Null, Value::Null)]), &rows);
        assert!(silent.contains("32 GiB") && silent.contains("3 d"), "{silent}");
    }
}
