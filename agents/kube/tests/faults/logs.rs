//! Long logs, and logs that are not UTF-8.

use serde_json::json;
use verbund_agent_core::{Driver as _, LogLine, LogQuery};

use crate::scripted::{Answer, Scripted, driver, list, name};

/// Returns the log lines that the driver reads from a container that has written `written`.
async fn read(written: Vec<u8>) -> Vec<LogLine> {
    let server = Scripted::default();
    let pod =
        json!({ "metadata": { "name": "web" }, "spec": { "containers": [{ "name": "main" }] } });
    server.says_always("GET", "/api/v1/namespaces/register/pods", list(&[pod]));
    server.says_always("GET", "/api/v1/namespaces/register/pods/web/log", Answer::Bytes(written));
    let query = LogQuery {
        workload: name("register"),
        pod: None,
        container: None,
        tail: 10_000,
        since: None,
        previous: false,
    };
    let lines = driver(&server).logs(&query).await.unwrap();
    let asked = server.asked("GET", "/api/v1/namespaces/register/pods/web/log");
    assert!(
        !asked[0].query.contains("limitBytes"),
        "with limitBytes, the API server omits the newest lines"
    );
    lines
}

#[tokio::test]
async fn newest_lines_of_a_long_log_are_kept() {
    let line = |number: usize| format!("2026-11-28T18:00:01Z {number} {}\n", "x".repeat(1_000));
    let lines = read((0..3_000).map(line).collect::<String>().into_bytes()).await;
    assert!((900..1_100).contains(&lines.len()), "{}", lines.len());
    assert!(lines.iter().all(|line| line.time.is_some()), "a line was cut in two");
    assert!(lines.last().unwrap().text.starts_with("2999 "));
}

#[tokio::test]
async fn bytes_that_are_not_utf_8_are_replaced() {
    let lines =
        read(b"2026-11-28T18:00:01Z Stra\xdfe\n2026-11-28T18:00:02Z ready\n".to_vec()).await;
    assert_eq!(
        lines.iter().map(|line| line.text.as_str()).collect::<Vec<_>>(),
        ["Stra\u{fffd}e", "ready"]
    );
}
