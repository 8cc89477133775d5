//! Computes the `amounts` of a workload from its manifests, for a document that leaves them out.

#[cfg(test)]
mod tests;

use serde_json::{Value, json};
use verbund_agent_core::quantity::Quantity;
use verbund_agent_core::{ObjectKey, pods};
use verbund_model::Document;
use verbund_model::resource::{Amounts, Data, FenceLevel, Mode, WorkloadSpec};
use verbund_texts::{listed, t};

use super::units::Unit;

/// The requests that the agent's LimitRange gives to a container without its own.
const DEFAULT_CPU_MILLIS: u64 = 10;
const DEFAULT_MEMORY_BYTES: u64 = 16 << 20;

/// The most that the agent adds to a pod, for the container that brings the guard.
const GUARD_CPU_MILLIS: u64 = 10;
const GUARD_MEMORY_BYTES: u64 = 16 << 20;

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
            requests.amounts = with_guards(&requests.amounts);
        }
        Self { has_sealed: !spec.sealed_manifests.is_empty(), ..requests }
    }

    fn of_objects(objects: &[Value]) -> Self {
        let sum = |defaults: &Amounts| {
            total(objects.iter().filter_map(|object| of_object(object, objects, defaults)))
        };

        // An amount above zero sets a quota, which also counts the defaults. Zero sets none.
        let stated = sum(&Amounts::default());
        let defaults = Amounts {
            cpu_millis: if stated.cpu_millis > 0 { DEFAULT_CPU_MILLIS } else { 0 },
            memory_bytes: if stated.memory_bytes > 0 { DEFAULT_MEMORY_BYTES } else { 0 },
            ..Amounts::default()
        };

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

/// Adds the guard of each pod. An amount of zero stays zero, because it sets no quota.
fn with_guards(amounts: &Amounts) -> Amounts {
    let guard = Amounts {
        cpu_millis: if amounts.cpu_millis > 0 { GUARD_CPU_MILLIS } else { 0 },
        memory_bytes: if amounts.memory_bytes > 0 { GUARD_MEMORY_BYTES } else { 0 },
        ..Amounts::default()
    };
    amounts.plus(&times(&guard, amounts.pods))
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
            (Data::GROUP, "Cluster", _) => {
                (of_instance(spec, defaults), spec["instances"].as_u64())
            }
            (_, _, Some(template)) => {
                let claims =
                    list(&spec["volumeClaimTemplates"]).map(|claim| of_claim(&claim["spec"]));
                (of_pod(&template["spec"], defaults).plus(&total(claims)), replicas(object, all))
            }
            (group, ..) => {
                let is_custom = group.contains('.') && !group.ends_with(".k8s.io");
                return (!is_custom || pods::is_inert(&kind) || Data::is_schedule(object))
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

/// Returns the requests of a pod as the scheduler counts them: the sum of its containers and
/// sidecars, or an init container with the sidecars before it, whichever is greater. CPU and memory
/// of the whole pod replace that.
fn of_pod(spec: &Value, defaults: &Amounts) -> Amounts {
    let (mut sidecars, mut starting) = (Amounts::default(), Amounts::default());
    for container in list(&spec["initContainers"]) {
        let running = sidecars.plus(&of_resources(&container["resources"], defaults));
        starting = larger(&starting, &running);
        if container["restartPolicy"] == "Always" {
            sidecars = running;
        }
    }

    let running = total(
        list(&spec["containers"]).map(|container| of_resources(&container["resources"], defaults)),
    );
    let containers = larger(&running.plus(&sidecars), &starting);
    let of_whole_pod = json!({ "requests": spec["resources"]["requests"] });
    let Amounts { cpu_millis, memory_bytes, .. } = of_resources(&of_whole_pod, &containers);

    let claims = list(&spec["volumes"])
        .map(|volume| of_claim(&volume["ephemeral"]["volumeClaimTemplate"]["spec"]));
    Amounts { cpu_millis, memory_bytes, pods: 1, ..containers }.plus(&total(claims))
}

/// Returns the requests of one instance of a CloudNativePG `Cluster`.
fn of_instance(spec: &Value, defaults: &Amounts) -> Amounts {
    let of_volume = |storage: &Value| match quantity(&storage["size"]) {
        Some(size) => Amounts { storage_bytes: size.whole(), ..Amounts::default() },
        None => of_claim(&storage["pvcTemplate"]),
    };

    let tablespaces = list(&spec["tablespaces"]).map(|tablespace| &tablespace["storage"]);
    let volumes = total(tablespaces.chain([&spec["storage"], &spec["walStorage"]]).map(of_volume));
    Amounts { pods: 1, ..of_resources(&spec["resources"], defaults) }.plus(&volumes)
}

/// Returns the requests in a field `resources`. As in Kubernetes, a limit stands in for a missing
/// request.
fn of_resources(resources: &Value, defaults: &Amounts) -> Amounts {
    let mut amounts = defaults.clone();
    let stated =
        ["limits", "requests"].into_iter().filter_map(|part| resources[part].as_object()).flatten();

    for (name, amount) in stated.filter_map(|(name, amount)| Some((name, quantity(amount)?))) {
        match name.as_str() {
            "cpu" => amounts.cpu_millis = amount.millis(),
            "memory" => amounts.memory_bytes = amount.whole(),
            extended if extended.contains('/') => {
                amounts.extended.insert(name.clone(), amount.whole());
            }
            _ => {}
        }
    }
    amounts
}

fn of_claim(spec: &Value) -> Amounts {
    let storage_bytes =
        quantity(&spec["resources"]["requests"]["storage"]).map_or(0, Quantity::whole);
    Amounts { storage_bytes, ..Amounts::default() }
}

/// Parses a quantity, which a manifest may also write as a number.
fn quantity(value: &Value) -> Option<Quantity> {
    value.as_str().map_or_else(|| Quantity::parse(&value.to_string()), Quantity::parse)
}

fn total(all: impl Iterator<Item = Amounts>) -> Amounts {
    all.fold(Amounts::default(), |sum, one| sum.plus(&one))
}

fn larger(one: &Amounts, other: &Amounts) -> Amounts {
    one.plus(&other.minus(one))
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
