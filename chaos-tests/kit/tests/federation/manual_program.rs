//! The program that the manual prints creates its key, logs in, and writes and reads an entry, in
//! both languages.

use std::process::Command;

use serde_json::Value;
use verbund_kit::Federation;
use verbund_kit::federation::Settings;

const PAGES: [&str; 2] = [
    include_str!("../../../../deploy/docs/de/programme.md"),
    include_str!("../../../../deploy/docs/en/programs.md"),
];

#[tokio::test(flavor = "multi_thread")]
#[ignore = "system: make test-system"]
async fn printed_program_writes_and_reads_an_entry() {
    let federation = Federation::found(Settings::default(), None).await.unwrap();
    let site = &federation.sites[0];
    let (api, anchor) =
        (format!("https://{}", site.admin_address()), site.data_dir().join("keys/root.pem"));
    for (page, name) in PAGES.iter().zip(["ablage", "storage"]) {
        let program = page.split("```python\n").nth(1).unwrap().split("```").next().unwrap();
        let key = federation.cli.path(&format!("{name}.key"));
        let run = || {
            let mut command = Command::new(verbund_kit::python().unwrap());
            let output = command
                .args(["-c", program, &api])
                .args([&anchor, &key])
                .args(["o1", name])
                .output()
                .unwrap();
            let text = |bytes| String::from_utf8(bytes).unwrap();
            (output.status.success(), text(output.stdout), text(output.stderr))
        };

        let (_, _, public) = run();
        assert!(public.starts_with("p256:"), "{public}");

        // The key is not registered yet.
        let (done, _, refused) = run();
        assert!(!done && refused.lines().count() == 1, "{refused}");

        let create =
            ["--context", "s1", "create", "user", name, "--org", "o1", "--key", public.trim()];
        let created = federation.cli.json(&create).unwrap();
        let bind =
            ["--context", "s1", "create", "role", name, "cloud-service-anbieter", "--org", "o1"];
        federation.cli.run(&bind).unwrap();

        for _ in 0..2 {
            let (done, entry, said) = run();
            assert!(done, "{said}");
            let entry: Value = serde_json::from_str(&entry).unwrap();
            assert_eq!(
                (&entry["metadata"]["name"], &entry["spec"]["document"]["title"]),
                (&name.into(), &name.into())
            );
        }

        let listed = federation.cli.json(&["--context", "s1", "get", "keys"]).unwrap().to_string();
        assert!(
            listed.contains(created["key"].as_str().unwrap()),
            "the key id in the output is not registered"
        );
    }
}
