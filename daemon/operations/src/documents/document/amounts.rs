//! Computes the `amounts` of a workload from its manifests, for a document that leaves them out.

#[cfg(test)]
mod tests;

use serde_json::Value;
use verbund_agent_core::quantity::Quantity;
use verbund_agent_core::requests::{AgentRequest, larger, of_pod, of_resources};
use verbund_agent_core::{ObjectKey, pods};
use verbund_model::Document;
use verbund_model::resource::{Amounts, FenceLevel, Mode, Postgres, WorkloadSpec};
use verbund_texts::{listed, t};

use super::units::Unit;

/// Returns true if the `spec` of a workload's document has no `amounts`.
pub fn are_left_out(spec: &Value) -> bool {
    spec["requirements"].is_object() && spec["requirements"]["amounts"].is_null()
}

/// The requests of one copy.
pub struct Requests {
    pub amounts: Amounts,
    /// Kind and name of the objects whose pods and volumes only a cluster knows.
    uncounted: Vec<String>,
    has_sealed: bool,
}

impl Requests {
    pub fn of(spec: &WorkloadSpec) -> Self {
        let objects: Vec<Value> = spec.manifests.iter().map(Document::to_value).collect();
        let mut requests = Self::of_objects(&objects);

        if spec.mode == (Mode::Exclusive { fence: FenceLevel::Guard }) {
            let guard = AgentRequest::GUARD.against(&requests.amounts);
            requests.amounts = requests.amounts.plus(&times(&guard, requests.amounts.pods));
        }
        Self { has_sealed: !spec.sealed_manifests.is_empty(), ..requests }
    }

    fn of_objects(objects: &[Value]) -> Self {
        let sum = |defaults: &Amounts| {
            total(objects.iter().filter_map(|object| of_object(object, objects, defaults)))
        };

        // The quota also counts what the agent gives to containers without a request.
        let defaults = AgentRequest::DEFAULT.against(&sum(&Amounts::default()));

        let uncounted =
            objects.iter().filter(|object| of_object(object, objects, &defaults).is_none());
        let named = |object: &Value| {
            format!("{} {}", text(&object["kind"]), text(&object["metadata"]["name"]))
        };
        Self {
            amounts: sum(&defaults),
            uncounted: uncounted.map(named).collect(),
            has_sealed: false,
        }
    }

    /// Returns sentences about what was computed, and about what could not be.
    pub fn texts(&self, workload: &str) -> Vec<String> {
        let Amounts { cpu_millis, memory_bytes, storage_bytes, pods, extended } = &self.amounts;
        let mut fields = vec![
            format!("cpu: {}", Unit::Millicores.write(*cpu_millis)),
            format!("memory: {}", Unit::Bytes.write(*memory_bytes)),
            format!("storage: {}", Unit::Bytes.write(*storage_bytes)),
            format!("pods: {pods}"),
        ];
        if !extended.is_empty() {
            let each: Vec<String> =
                extended.iter().map(|(name, amount)| format!("{name}: {amount}")).collect();
            fields.push(format!("extended: {{{}}}", each.join(", ")));
        }

        let lacking = [("cpu", cpu_millis), ("memory", memory_bytes)];
        let lacking: Vec<&str> =
            lacking.into_iter().filter_map(|(name, sum)| (*sum == 0).then_some(name)).collect();
        let all = [
            Some(t!(
                "amounts-computed",
                workload = workload,
                amounts = format!("{{{}}}", fields.join(", "))
            )),
            (!lacking.is_empty())
                .then(|| t!("amounts-none", workload = workload, resources = listed(&lacking))),
            (!self.uncounted.is_empty()).then(|| {
                t!("amounts-uncounted", workload = workload, objects = listed(&self.uncounted))
            }),
            self.has_sealed.then(|| t!("amounts-sealed", workload = workload)),
        ];
        all.into_iter().flatten().collect()
    }
}

/// Raises computed amounts to those of the stored workload. A lower quota would take effect while
/// the old pods still count, and block the new ones.
pub fn keep_stored(computed: &mut Amounts, stored: &Amounts) {
    *computed = larger(computed, stored);
}

/// Returns the requests of one of `all` objects, or `None` if they depend on the cluster or on an
/// operator.
fn of_object(object: &Value, all: &[Value], defaults: &Amounts) -> Option<Amounts> {
    let kind = ObjectKey::new(text(&object["apiVersion"]), text(&object["kind"]), None, "").kind;
    let spec = &object["spec"];

    let (each, count) =
        match (kind.group.as_str(), kind.kind.as_str(), pods::template(&kind, object)) {
            ("apps", "DaemonSet", _) => return None,
            ("", "PersistentVolumeClaim", _) => return Some(of_claim(spec)),
            (Postgres::GROUP, "Cluster", _) => {
                (of_instance(spec, defaults), spec["instances"].as_u64())
            }
            (_, _, Some(template)) => {
                let claims =
                    list(&spec["volumeClaimTemplates"]).map(|claim| of_claim(&claim["spec"]));
                let each = with_volumes(&template["spec"], defaults).plus(&total(claims));
                (each, replicas(object, all))
            }
            (group, ..) => {
                let is_custom = group.contains('.') && !group.ends_with(".k8s.io");
                return (!is_custom || pods::is_inert(&kind) || Postgres::is_schedule(object))
                    .then(Amounts::default);
            }
        };
    Some(times(&each, count.unwrap_or(1)))
}

/// Returns the greatest number of pods that an object or its autoscaler asks for.
fn replicas(object: &Value, all: &[Value]) -> Option<u64> {
    let scales_it = |scaler: &&Value| {
        let target = &scaler["spec"]["scaleTargetRef"];
        target["kind"] == object["kind"] && target["name"] == object["metadata"]["name"]
    };
    let scaled = all.iter().filter(scales_it).map(|scaler| &scaler["spec"]["maxReplicas"]);

    let spec = &object["spec"];
    let own =
        [&spec["replicas"], &spec["parallelism"], &spec["jobTemplate"]["spec"]["parallelism"]];
    scaled.chain(own).filter_map(Value::as_u64).max()
}

/// Returns the requests of a pod, with the volumes that it claims for itself.
fn with_volumes(spec: &Value, defaults: &Amounts) -> Amounts {
    let claims = list(&spec["volumes"])
        .map(|volume| of_claim(&volume["ephemeral"]["volumeClaimTemplate"]["spec"]));
    of_pod(spec, defaults).plus(&total(claims))
}

/// Returns the requests of one instance of a CloudNativePG `Cluster`.
fn of_instance(spec: &Value, defaults: &Amounts) -> Amounts {
    let of_volume = |storage: &Value| match Quantity::of(&storage["size"]) {
        Some(size) => Amounts { storage_bytes: size.whole(), ..Amounts::default() },
        None => of_claim(&storage["pvcTemplate"]),
    };

    let tablespaces = list(&spec["tablespaces"]).map(|tablespace| &tablespace["storage"]);
    let volumes = total(tablespaces.chain([&spec["storage"], &spec["walStorage"]]).map(of_volume));
    Amounts { pods: 1, ..of_resources(&spec["resources"], defaults) }.plus(&volumes)
}

fn of_claim(spec: &Value) -> Amounts {
    let storage_bytes =
        Quantity::of(&spec["resources"]["requests"]["storage"]).map_or(0, Quantity::whole);
    Amounts { storage_bytes, ..Amounts::default() }
}

fn total(all: impl Iterator<Item = Amounts>) -> Amounts {
    all.fold(Amounts::default(), |sum, one| sum.plus(&one))
}

fn times(each: &Amounts, count: u64) -> Amounts {
    let all = |amount: u64| amount.saturating_mul(count);
    Amounts {
        cpu_millis: all(each.cpu_millis),
        memory_bytes: all(each.memory_bytes),
        storage_bytes: all(each.storage_bytes),
        pods: all(each.pods),
        extended: each.extended.iter().map(|(name, amount)| (name.clone(), all(*amount))).collect(),
    }
}

fn list(value: &Value) -> impl Iterator<Item = &Value> {
    value.as_array().into_iter().flatten()
}

fn text(value: &Value) -> &str {
    value.as_str().unwrap_or_default()
}
