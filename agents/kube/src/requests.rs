//! Adds up the resources that pods request, by the rules of the scheduler.

use serde_json::Value;
use verbund_model::resource::Amounts;

use verbund_agent_core::quantity::Quantity;

/// Returns the requests of a pod. The basis is the greater of two values: the sum of its
/// containers, and its largest init container with the sidecars that run beside it. The overhead is
/// added. CPU and memory that are requested for the whole pod (`spec.resources`) replace those of
/// its containers.
pub fn of_pod(spec: &Value) -> Amounts {
    let mut running = list(&spec["containers"])
        .iter()
        .map(of_container)
        .fold(Amounts::default(), |a, b| a.plus(&b));
    let (mut beside, mut starting) = (Amounts::default(), Amounts::default());
    for container in list(&spec["initContainers"]) {
        let asks = of_container(container);
        if container["restartPolicy"] == "Always" {
            running = running.plus(&asks);
            beside = beside.plus(&asks);
            starting = larger(&starting, &beside);
        } else {
            starting = larger(&starting, &beside.plus(&asks));
        }
    }

    let mut asks = larger(&running, &starting);
    let whole = &spec["resources"]["requests"];
    if !whole["cpu"].is_null() {
        asks.cpu_millis = amounts(whole).cpu_millis;
    }
    if !whole["memory"].is_null() {
        asks.memory_bytes = amounts(whole).memory_bytes;
    }

    Amounts { pods: 1, ..asks.plus(&amounts(&spec["overhead"])) }
}

/// Returns the amounts in a map of quantities, such as `status.allocatable` of a node.
pub fn amounts(resources: &Value) -> Amounts {
    let mut sum = Amounts::default();
    for (name, quantity) in resources.as_object().into_iter().flatten() {
        let Some(quantity) = quantity.as_str().and_then(Quantity::parse) else { continue };
        match name.as_str() {
            "cpu" => sum.cpu_millis = quantity.millis(),
            "memory" => sum.memory_bytes = quantity.whole(),
            "pods" => sum.pods = quantity.whole(),
            extended if extended.contains('/') => {
                sum.extended.insert(extended.to_owned(), quantity.whole());
            }
            _ => {}
        }
    }
    sum
}

fn of_container(container: &Value) -> Amounts {
    amounts(&container["resources"]["requests"])
}

fn list(value: &Value) -> &[Value] {
    value.as_array().map_or(&[], Vec::as_slice)
}

fn larger(one: &Amounts, other: &Amounts) -> Amounts {
    // This is `one`, plus the amounts by which `other` is greater.
    one.plus(&other.minus(one))
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn asks(cpu: &str, memory: &str) -> Value {
        json!({ "resources": { "requests": { "cpu": cpu, "memory": memory } } })
    }

    #[test]
    fn larger_of_init_and_main_phase_counts() {
        let pod = json!({
            "containers": [asks("100m", "64Mi"), asks("1", "1Gi")],
            "initContainers": [asks("3", "16Mi"), asks("500m", "2Gi")],
        });
        let sum = of_pod(&pod);
        assert_eq!((sum.cpu_millis, sum.memory_bytes, sum.pods), (3_000, 2 << 30, 1));
    }

    #[test]
    fn sidecars_count_in_both_phases() {
        let mut sidecar = asks("200m", "8Mi");
        sidecar["restartPolicy"] = "Always".into();
        let pod = json!({
            "containers": [asks("1", "10Mi")],
            "initContainers": [sidecar, asks("2", "1Mi")],
            "overhead": { "cpu": "50m" },
        });
        let sum = of_pod(&pod);
        assert_eq!((sum.cpu_millis, sum.memory_bytes), (2_250, 18 << 20));
    }

    #[test]
    fn pod_level_requests_replace_those_of_containers() {
        let mut pod = json!({
            "containers": [asks("100m", "64Mi"), {}],
            "overhead": { "cpu": "50m" },
            "resources": { "requests": { "cpu": "2" } },
        });
        let sum = of_pod(&pod);
        assert_eq!((sum.cpu_millis, sum.memory_bytes), (2_050, 64 << 20));
        pod["resources"]["requests"] = json!({ "memory": "1Gi" });
        let sum = of_pod(&pod);
        assert_eq!((sum.cpu_millis, sum.memory_bytes), (150, 1 << 30));
    }

    #[test]
    fn extended_resources_are_counted() {
        let node = json!({ "cpu": "8", "ephemeral-storage": "1Gi", "hugepages-2Mi": "0", "nvidia.com/gpu": "2" });
        let sum = amounts(&node);
        assert_eq!(
            (sum.cpu_millis, sum.extended_of("nvidia.com/gpu"), sum.extended.len()),
            (8_000, 2, 1)
        );
    }
}
