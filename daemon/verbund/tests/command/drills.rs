//! `drill --url` passes only if the address answers before and after the move.

use std::io::{Read as _, Write as _};
use std::net::TcpListener;

use crate::two_clusters::{Scene, TestCluster, workload};

/// Starts a web server that answers `good` requests with 200, and all later ones with 503.
/// Returns its address.
fn web_server(good: usize) -> String {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let url = format!("http://{}/", listener.local_addr().unwrap());

    std::thread::spawn(move || {
        for (number, mut stream) in listener.incoming().flatten().enumerate() {
            let status = if number < good { "200 OK" } else { "503 Service Unavailable" };
            let _ = stream.read(&mut [0; 1024]);
            let _ = write!(stream, "HTTP/1.1 {status}\r\ncontent-length: 0\r\n\r\n");
        }
    });
    url
}

#[test]
#[ignore = "system: make test-system"]
fn drill_fails_if_its_address_stops_answering() {
    let scene = Scene::new();
    let clusters = ["192.0.2.1", "192.0.2.2"].map(|address| TestCluster::new(address, false));
    let _agents = [scene.agent("nord-1", &clusters[0]), scene.agent("sued-1", &clusters[1])];
    scene.apply("anna", "Workload", "fach", &workload(&[])).expect(0);
    let drill = |good: usize| {
        scene.check(0, "standby", "ready", "");
        scene.run("anna", &format!("drill fach --yes --url {}", web_server(good)))
    };

    let refused = drill(0).expect(1);
    assert!(refused.err.contains("The drill did not begin"), "{}", refused.all());

    let passed = drill(usize::MAX).expect(0);
    assert!(passed.all().contains("The drill has passed"), "{}", passed.all());

    // Only the request before the move gets an answer.
    let failed = drill(1).expect(3);
    assert!(failed.out.contains("status 503"), "{}", failed.all());
    assert!(!failed.all().contains("The drill has passed"), "{}", failed.all());
}
