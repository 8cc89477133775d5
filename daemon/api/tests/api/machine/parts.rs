//! Lists and watches that leave out manifests or closed changes.

use super::*;

/// Returns a federation whose workload has two open changes, and `t-10` to `t-34` as closed ones.
async fn with_closed_changes() -> Real {
    let real = Real::new();
    fill(&real).await;

    for number in 10..35 {
        let name = || format!("t-{number}").parse().unwrap();
        let (workload, description) = ("kfz".parse().unwrap(), "test".to_owned());
        let open = Command::OpenChange { covers: None, name: name(), workload, description };
        let close = Command::CloseChange { name: name(), review: String::new() };

        for (sequence, command) in (100 + 2 * number..).zip([open, close]) {
            assert_eq!(real.as_admin(sequence, None, command).await.status, 200);
        }
    }
    real
}

/// Reads a list in pages of one resource.
async fn listed(real: &Real, query: &str) -> Vec<Value> {
    let (mut all, mut next) = (Vec::new(), String::new());
    loop {
        let page = real.get(&format!("/v1/{query}&limit=1{next}")).await.json();
        all.extend(page["items"].as_array().unwrap().iter().cloned());
        let Some(token) = page["metadata"]["continue"].as_str() else { return all };
        next = format!("&continue={token}");
    }
}

/// Returns the resources in a watch's snapshot and events.
async fn watched(real: &Real, query: &str) -> Vec<Value> {
    let answer = real.get(&format!("/v1/watch?{query}")).await;
    let lines = std::str::from_utf8(&answer.body).unwrap().lines();
    let all =
        lines.filter_map(|line| serde_json::from_str::<Value>(line.strip_prefix("data:")?).ok());
    let all = all.map(|one| one.get("resource").unwrap_or(&one).clone());
    all.filter(|one| one["spec"].is_object()).collect()
}

#[tokio::test]
async fn indexes_answer_like_a_search_of_all_changes() {
    let real = with_closed_changes().await;

    // No index serves `!=`.
    for (indexed, searched, count) in [
        ("status.closed=false", "status.closed!=true", 2),
        ("spec.workload=kfz", "spec.workload!=other", 27),
        ("spec.workload=other", "spec.workload!=kfz", 0),
        ("spec.workload=kfz,status.closed=true", "status.closed!=false", 25),
    ] {
        let found = listed(&real, &format!("changes?fieldSelector={indexed}")).await;
        assert_eq!(found.len(), count, "{indexed}");
        assert_eq!(found, listed(&real, &format!("changes?fieldSelector={searched}")).await);
    }
}

#[tokio::test]
async fn list_has_manifests_unless_its_fields_lack_them() {
    let real = Real::new();
    fill(&real).await;
    let whole = real.get("/v1/workloads/kfz").await.json();
    assert!(whole["spec"]["manifests"][0].is_object());

    for selector in
        ["", "&fieldSelector=spec.organisation=o", "&fieldSelector=spec.manifests!=null"]
    {
        let first =
            async |query| listed(&real, &format!("workloads?{query}{selector}")).await.remove(0);

        assert_eq!(first("consistency=stale").await, whole);
        assert_eq!(first("fields=spec").await["spec"], whole["spec"]);
        assert_eq!(
            first("fields=spec.manifests").await["spec"]["manifests"],
            whole["spec"]["manifests"]
        );
        assert_eq!(
            first("fields=spec.mode").await["spec"],
            json!({ "mode": whole["spec"]["mode"] })
        );
    }
}

#[tokio::test]
async fn watch_omits_manifests_in_snapshot_and_events() {
    let real = Real::new();
    fill(&real).await;

    for query in ["kinds=workloads", "kinds=workloads&from=0"] {
        let mut all = watched(&real, query).await;
        all[0]["spec"].as_object_mut().unwrap().remove("manifests").unwrap();
        assert_eq!(watched(&real, &format!("{query}&omit=manifests")).await, all);
    }
    real.get("/v1/watch?omit=manifests,secrets").await.problem("bad-query");
}

#[tokio::test]
async fn watch_omits_all_but_the_latest_closed_changes() {
    let real = with_closed_changes().await;
    let mut all = watched(&real, "kinds=changes").await;

    let oldest: Vec<Value> = all.drain(2..7).collect();

    assert_eq!(oldest[0]["metadata"]["name"], "t-10");
    assert_eq!(watched(&real, "kinds=changes&omit=closed").await, all);
}
