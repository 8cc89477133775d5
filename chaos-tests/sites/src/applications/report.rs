//! The table of all cases.

use std::fmt;
use std::time::Duration;

use verbund_kit::bench::{median, number, render};

use super::example::Application;

/// The goals with the quick timings, in seconds: for the median outage, and for the longest window.
const OUTAGE_GOAL: f64 = 15.0;
const WINDOW_GOAL: f64 = 30.0;

/// The result of one run.
#[derive(Clone, Copy, Debug, Default)]
pub struct Outcome {
    /// The longest time between two acknowledged items.
    pub(super) outage: Option<Duration>,
    /// The time whose files Verbund reported as left behind.
    pub(super) window: Option<Duration>,
    /// Number of items whose files were missing after the failover.
    pub(super) late: usize,
    /// With snapshots: the time whose items are missing.
    pub(super) loss: Option<Duration>,
    /// After the way back: the number of items that are not in place, and of kept files in the log.
    /// Both include earlier runs.
    pub(super) back: Option<(usize, u64)>,
}

impl fmt::Display for Outcome {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if let Some(outage) = self.outage {
            write!(f, "{:.1} s without an answer; ", outage.as_secs_f64())?;
        }
        let Some(window) = self.window else { return f.write_str("nothing is lost") };
        write!(f, "{} late items in a window of {:.1} s", self.late, window.as_secs_f64())?;
        if let Some(loss) = self.loss {
            write!(f, "; the last {:.1} s are missing", loss.as_secs_f64())?;
        }

        let Some((absent, kept)) = self.back else { return Ok(()) };
        write!(
            f,
            "; after the way back, {absent} items are not in place, and {kept} files are kept"
        )
    }
}

/// The outcomes of all runs, in their order.
#[derive(Debug, Default)]
pub struct Report(Vec<Row>);

#[derive(Debug)]
struct Row {
    application: Application,
    name: String,
    runs: Vec<Outcome>,
}

impl Report {
    /// Prints an outcome, and adds it to the row `what` of an application.
    pub(super) fn add(&mut self, application: Application, what: &str, outcome: Outcome) {
        let name = format!("{application}, {what}");
        println!("{name}: {outcome}");
        match self.0.iter_mut().find(|row| row.name == name) {
            Some(row) => row.runs.push(outcome),
            None => self.0.push(Row { application, name, runs: vec![outcome] }),
        }
    }

    #[must_use]
    pub fn table(&self) -> String {
        let title = format!(
            "Seconds. Goals after a failover: median outage {OUTAGE_GOAL} s, longest window {WINDOW_GOAL} s (with snapshots: a loss within rpo)"
        );
        let head = [
            "",
            "runs",
            "outage p50",
            "max",
            "",
            "window max",
            "",
            "loss max",
            "late items",
            "not back",
            "kept files",
        ];
        render(&title, &head, &self.0.iter().map(cells).collect::<Vec<_>>())
    }
}

fn cells(Row { application, name, runs }: &Row) -> Vec<String> {
    let seconds = |time: fn(&Outcome) -> Option<Duration>| -> Vec<f64> {
        runs.iter().filter_map(time).map(|time| time.as_secs_f64()).collect()
    };
    let outages = seconds(|run| run.outage);
    let (middle, longest) = (median(outages.clone()), outages.into_iter().reduce(f64::max));
    let window = seconds(|run| run.window).into_iter().reduce(f64::max);
    let loss = seconds(|run| run.loss).into_iter().reduce(f64::max);

    // The goals are those of files that are copied all the time.
    let has_goals = window.is_some() && !application.needs_storage();
    let verdict = |value: Option<f64>, goal| match value.filter(|_| has_goals) {
        Some(value) if value <= goal => "met".to_owned(),
        Some(_) => "MISSED".to_owned(),
        None => String::new(),
    };
    let back = runs.last().and_then(|run| run.back);
    vec![
        name.clone(),
        runs.len().to_string(),
        number(middle),
        number(longest),
        verdict(middle, OUTAGE_GOAL),
        number(window),
        verdict(window, WINDOW_GOAL),
        number(loss),
        runs.iter().map(|run| run.late).sum::<usize>().to_string(),
        back.map(|(absent, _)| absent.to_string()).unwrap_or_default(),
        back.map(|(_, kept)| kept.to_string()).unwrap_or_default(),
    ]
}
