//! Applies every YAML example of the manual to one federation, in the order in which a reader meets
//! them.

mod federation;

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};

use serde_json::Value;
use verbund_kit::Process;
use verbund_operations::documents::yaml;
use verbund_portal::PortalConfig;

use self::federation::Federation;
use crate::monitoring::promtool;

/// Files that the manual tells its readers to copy.
const COPIED: [&str; 1] = ["deploy/demo/postgresql/template.yaml"];

/// The page that begins with an application in a real cluster. `verbund-e2e pipeline` follows it.
const NEEDS_CLUSTER: &str = "moving-in.md";

/// A block of YAML. Its first line names its file.
#[derive(Debug)]
struct Example {
    page: String,
    file: String,
    text: String,
}

impl Example {
    fn documents(&self) -> Vec<Value> {
        yaml::documents(&self.text).unwrap_or_else(|error| panic!("{error}: {self:?}"))
    }
}

fn repository(path: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../..").join(path)
}

/// Returns the examples of each page, in the order of the index.
fn pages(language: &str) -> Vec<Vec<Example>> {
    let read = |page: &str| {
        fs::read_to_string(repository(&format!("deploy/docs/{language}/{page}"))).unwrap()
    };
    let (index, mut seen) = (read("README.md"), BTreeSet::new());

    let linked = index.split("](").skip(1).filter_map(|rest| rest.split([')', '#']).next());
    let linked = linked
        .filter(|page| page.ends_with(".md") && !page.starts_with("..") && seen.insert(*page));
    linked.map(|page| examples(page, &read(page))).filter(|examples| !examples.is_empty()).collect()
}

fn examples(page: &str, text: &str) -> Vec<Example> {
    let (mut all, mut lines) = (Vec::new(), text.lines());
    while let Some(fence) = lines.find(|line| matches!(line.trim(), "```yaml" | "```yml")) {
        let indent = fence.len() - fence.trim_start().len();
        let block = lines.by_ref().take_while(|line| line.trim() != "```");
        let text: String =
            block.map(|line| line.get(indent..).unwrap_or_default().to_owned() + "\n").collect();

        let file = text
            .strip_prefix("# ")
            .and_then(|rest| rest.split([',', '\n']).next()?.rsplit('/').next());
        let file = file.filter(|file| file.ends_with(".yaml") || file.ends_with(".yml"));
        let file = file
            .unwrap_or_else(|| panic!("{page}: a block must begin with \"# NAME.yaml\":\n{text}"));
        all.push(Example { page: page.to_owned(), file: file.to_owned(), text });
    }
    all
}

/// Checks a configuration with promtool, except `kubernetes_sd_configs`, which Debian's build of
/// Prometheus lacks.
fn check_prometheus(path: &Path, mut configuration: Value) {
    for job in configuration["scrape_configs"].as_array_mut().unwrap() {
        job.as_object_mut().unwrap().remove("kubernetes_sd_configs");
    }

    fs::write(path, configuration.to_string()).unwrap();
    promtool(&["check", "config", "--syntax-only", path.to_str().unwrap()]);
}

/// Follows the manual in one directory.
struct Reader {
    delivering: Option<Process>,
    /// The documents of the workloads that were applied, by file.
    workloads: BTreeMap<String, Value>,
    federation: Federation,
}

impl Reader {
    fn path(&self, file: &str) -> PathBuf {
        self.federation.scene.cli.path(&format!("examples/{file}"))
    }

    fn read_page(&mut self, examples: &[Example]) {
        // A document may name a file that follows it. If a page shows a file twice, the first
        // version counts here.
        for example in examples.iter().rev() {
            fs::write(self.path(&example.file), &example.text).unwrap();
        }

        for example in examples {
            println!("{}: {}", example.page, example.file);
            fs::write(self.path(&example.file), &example.text).unwrap();
            self.follow(example);
        }
    }

    fn follow(&mut self, example: &Example) {
        let (path, documents) = (self.path(&example.file), example.documents());

        match (example.file.as_str(), documents[0]["apiVersion"].as_str()) {
            ("hosting.yaml", _) => self.try_hosting(&path),
            ("federation.yaml", None) => {
                let propose = format!("federation set-policy federation -f {}", path.display());
                self.federation.scene.run("one", &propose).expect(8);
            }
            (file, Some("verbund.de/v1")) => self.apply(file),
            (file, Some(_)) => self.apply_manifests(file, &documents),
            ("verbund.yaml", None) => {
                let sources = verbund_config::Sources {
                    file: Some(path),
                    environment: &|_| None,
                    flags: Vec::new(),
                };
                verbund_config::load(&sources).unwrap_or_else(|errors| panic!("{errors}"));
            }
            ("portal.yaml", None) => {
                drop(PortalConfig::read(&path).unwrap_or_else(|error| panic!("{error}")))
            }
            ("prometheus.yml", None) => check_prometheus(&path, documents[0].clone()),
            ("delivery.yaml", None) => self.deliver(&path),
            _ => panic!("no program reads {example:?}"),
        }
    }

    /// Applies a file twice as the user whose role it needs, and seals the secrets of a new
    /// workload.
    fn apply(&mut self, file: &str) {
        let documents = yaml::documents(&fs::read_to_string(self.path(file)).unwrap()).unwrap();
        let [document] = &documents[..] else { panic!("{file} must have one document") };
        let user = match document["kind"].as_str() {
            Some("Zone") => "one",
            Some("Order") => "bert",
            _ => "anna",
        };

        let (scene, command) = (
            &self.federation.scene,
            format!("apply --org dataport -f {}", self.path(file).display()),
        );
        scene.run(user, &command).expect(0);
        let again = scene.run(user, &format!("{command} -o json")).expect(0);
        assert_eq!(again.json()[0]["result"], "unchanged", "{}", again.all());

        if document["kind"] == "Workload"
            && self.workloads.insert(file.to_owned(), document.clone()).is_none()
        {
            self.federation.seal_secrets(document);
        }
    }

    /// Applies the workloads that name a file of manifests again, unless they already have its
    /// objects.
    fn apply_manifests(&mut self, file: &str, objects: &[Value]) {
        let mut users = self.workloads.clone();
        users.retain(|_, one| {
            one["spec"]["manifestFiles"].as_array().is_some_and(|all| all.contains(&file.into()))
        });
        assert!(!users.is_empty(), "no workload so far names {file}");

        for (user, document) in users {
            let has_objects = |federation: &Federation| {
                let stored =
                    federation.get("workloads", document["metadata"]["name"].as_str().unwrap());
                objects
                    .iter()
                    .all(|object| stored["spec"]["manifests"].as_array().unwrap().contains(object))
            };

            if !has_objects(&self.federation) {
                self.apply(&user);
                assert!(has_objects(&self.federation), "{user} lacks objects of {file}");
            }
        }
    }

    /// Deletes it again, because it stops a workload of another page.
    fn try_hosting(&self, path: &Path) {
        let scene = &self.federation.scene;
        scene.run("anna", &format!("apply -f {} --yes", path.display())).expect(0);
        scene.run("anna", "delete hosting nord --yes").expect(0);
    }

    fn deliver(&mut self, delivery: &Path) {
        self.apply("template.yaml");

        let cli = &self.federation.scene.cli;
        let serve = ["--context", "anna", "order", "serve", "-f", delivery.to_str().unwrap()];
        self.delivering = Some(cli.spawn(&serve, &cli.path("delivery.log")).unwrap());
    }
}

#[test]
#[ignore = "system: make test-system"]
fn every_example_is_applied_in_order() {
    let mut reader =
        Reader { delivering: None, workloads: BTreeMap::new(), federation: Federation::new() };
    fs::create_dir(reader.path("")).unwrap();
    for path in COPIED {
        fs::copy(repository(path), reader.path(path.rsplit('/').next().unwrap())).unwrap();
    }

    let mut all = pages("en");
    all.retain(|examples| examples[0].page != NEEDS_CLUSTER);
    all.iter().for_each(|examples| reader.read_page(examples));

    let Reader { federation, workloads, .. } = &reader;
    assert!(workloads.len() >= 5, "{:?}", workloads.keys());
    for document in workloads.values() {
        federation.wait_for_active_copy(document["metadata"]["name"].as_str().unwrap());
    }

    federation.wait_for_active_copy("melde-db");
    let delivered = &federation.get("workloads", "melde-db")["spec"];
    assert_eq!(delivered["requirements"]["amounts"]["storageBytes"], 1 << 30);
    assert!(delivered["manifests"].to_string().contains("max_connections=80"), "{delivered}");
}

#[test]
fn german_examples_have_the_same_data() {
    let [english, german] =
        ["en", "de"].map(|language| pages(language).into_iter().flatten().collect::<Vec<_>>());

    for (english, german) in english.iter().zip(&german) {
        assert_eq!(
            (&english.file, english.documents()),
            (&german.file, german.documents()),
            "{}",
            german.page
        );
    }
    assert_eq!(english.len(), german.len());
}

#[test]
fn index_leads_to_every_page_with_examples() {
    let indexed: BTreeSet<String> =
        pages("en").into_iter().flatten().map(|example| example.page).collect();

    for folder in ["", "architecture/"] {
        for entry in fs::read_dir(repository(&format!("deploy/docs/en/{folder}")))
            .unwrap()
            .map(Result::unwrap)
        {
            let page = format!("{folder}{}", entry.file_name().display());
            let is_without = entry.path().is_dir()
                || examples(&page, &fs::read_to_string(entry.path()).unwrap()).is_empty();
            assert!(is_without || indexed.contains(&page), "the index does not link {page}");
        }
    }
}
