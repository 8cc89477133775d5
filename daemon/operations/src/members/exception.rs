//! Exceptions to a standard. They count once two coordinators have approved them.

use verbund_client::failure::Failure;
use verbund_client::from_resource;
use verbund_machine::planner::EXCEPTION_APPROVALS as APPROVALS;
use verbund_model::resource::Exception;
use verbund_model::view::Resource;

/// Returns the number of approvals of an exception that needs more. Returns `None` if it is in
/// force or has expired.
pub fn waiting(resource: &Resource) -> Result<Option<usize>, Failure> {
    let exception: Exception = from_resource(resource)?;
    let have = exception.approvals.len();
    Ok((have < APPROVALS && exception.until > verbund_client::now()).then_some(have))
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn exception_waits_for_two_approvals() {
        let exception = |approvals: usize, until: &str| {
            let keys: Vec<String> = (0..approvals).map(|n| format!("{n}a").repeat(32)).collect();
            let at = "2026-11-22T16:04:31.000Z";
            let resource = json!({
                "apiVersion": "verbund.de/v1", "kind": "Exception",
                "metadata": { "name": "near", "resourceVersion": 1, "created": at, "changed": at },
                "spec": { "rule": "georedundancy", "workload": "kfz", "reason": "x", "until": until },
                "status": { "approvals": keys },
            });
            waiting(&serde_json::from_value(resource).unwrap()).unwrap()
        };
        let later = "2999-01-01T00:00:00.000Z";
        assert_eq!(
            [exception(0, later), exception(1, later), exception(2, later)],
            [Some(0), Some(1), None]
        );
        assert_eq!(
            exception(1, "2020-01-01T00:00:00.000Z"),
            None,
            "an expired exception cannot be approved"
        );
    }
}
