//! Shows the progress of a move until it is complete. The move continues if the display is closed.

use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::{Client, say};
use verbund_model::WorkloadName;
use verbund_model::resource::Placement;
use verbund_operations::workloads::placing;
use verbund_operations::workloads::progress::{Goal, Origin, each_state, hint, settled};
use verbund_operations::workloads::silence::Silences;
use verbund_texts::{local, t};
use verbund_view::placements::copies;

use crate::app::App;

/// Shows the changes of a placement until the goal is reached. Ctrl-C ends only the display, and
/// prints the command to continue it. Fails if the log gives up the move from `origin`.
pub async fn follow(
    app: &App,
    client: &Client,
    name: &WorkloadName,
    from: Option<u64>,
    goal: Goal,
    origin: Option<Origin>,
) -> Result<Exit, Failure> {
    let mut last = String::new();
    let (mut end, mut result) = (None, None);
    let each = |placement: &Placement| {
        let line = placing::line(placement, &Silences::default());
        if line != last {
            say(&format!("{}  {line}", local(verbund_client::now())));
            if goal == Goal::Serving
                && let Some(hint) = hint(placement)
            {
                say(&hint);
            }
            last = line;
        }
        if let Some(failure) = origin.as_ref().and_then(|origin| origin.failure(placement)) {
            return Err(failure);
        }

        end = settled(placement, goal);
        result = Some(placement.clone());
        Ok(end.is_none())
    };

    tokio::select! {
        ended = each_state(client, name, from, each) => ended?,
        _ = tokio::signal::ctrl_c() => {
            say(&t!("progress-interrupted", command = format!("verbund describe workload {name} --watch")));
            return Ok(Exit::Unknown);
        }
    }

    if let Some(placement) = &result {
        app.output.value(placement, || copies(placement, &Silences::default()).render())?;
    }
    match end {
        Some(Exit::NotPlaceable) => say(&t!("plan-why", workload = name.to_string())),
        Some(Exit::Waiting) => say(&t!("progress-person", workload = name.to_string())),
        _ => {}
    }
    Ok(end.unwrap_or(Exit::Ok))
}
