//! `verbund plan --draft`: prints the document of a workload for charts and manifests.

use std::path::{Path, PathBuf};

use clap::{Arg, ArgAction, ArgMatches, Args, Command, FromArgMatches, value_parser};
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::say;
use verbund_model::WorkloadName;
use verbund_operations::workloads::draft::{self, Known, Source, placeholders};
use verbund_texts::t;
use verbund_view::clean_line;

use crate::app::App;
use crate::output::{Format, print};
use crate::workloads::apply::access;
use crate::workloads::workload::Render;

/// The options of a draft. They are not derived, because their order matters: a file of values
/// belongs to the `--draft` before it.
#[derive(Clone, Default)]
pub struct Draft {
    pub sources: Vec<Source>,
    name: Option<WorkloadName>,
}

impl Args for Draft {
    fn augment_args(command: Command) -> Command {
        let paths = |name: &'static str, value: &'static str| {
            let arg = Arg::new(name).long(name).value_name(value).action(ArgAction::Append);
            arg.value_parser(value_parser!(PathBuf))
        };
        let name = Arg::new("name").long("name").value_name("WORKLOAD");
        let others =
            ["recursive", "server", "render", "plain_secrets", "renew_secrets", "patterns"];

        // Clap waives a requirement that conflicts with a given option, so each needs the conflicts.
        command
            .mut_arg("files", |files| files.required(false).required_unless_present("draft"))
            .arg(paths("draft", "PATH").conflicts_with_all(others))
            .arg(paths("values", "FILE").requires("draft").conflicts_with_all(others))
            .arg(
                name.value_parser(value_parser!(WorkloadName))
                    .requires("draft")
                    .conflicts_with_all(others),
            )
    }

    fn augment_args_for_update(command: Command) -> Command {
        Self::augment_args(command)
    }
}

impl FromArgMatches for Draft {
    fn from_arg_matches(matches: &ArgMatches) -> Result<Self, clap::Error> {
        let placed = |id: &str| {
            let paths = matches.get_many::<PathBuf>(id).into_iter().flatten().cloned();
            Vec::from_iter(matches.indices_of(id).into_iter().flatten().zip(paths))
        };
        let (places, paths): (Vec<usize>, Vec<PathBuf>) = placed("draft").into_iter().unzip();
        let mut sources =
            Vec::from_iter(paths.into_iter().map(|path| Source { path, values: Vec::new() }));

        for (at, file) in placed("values") {
            let before = places.partition_point(|place| *place < at).saturating_sub(1);
            if let Some(source) = sources.get_mut(before) {
                source.values.push(file);
            }
        }
        Ok(Self { sources, name: matches.get_one("name").cloned() })
    }

    fn update_from_arg_matches(&mut self, matches: &ArgMatches) -> Result<(), clap::Error> {
        Self::from_arg_matches(matches).map(|parsed| *self = parsed)
    }
}

pub async fn run(app: &App, args: Draft, of: Render) -> Result<Exit, Failure> {
    // Users of Helm expect -f to name values.
    if !of.files.files.is_empty() {
        return Err(Failure::usage(t!("draft-values-short")));
    }

    let client =
        if app.global.context.is_some() { Some(app.client()?) } else { app.client_if_any()? };
    let mut known = match client {
        Some(client) => Known::read(&client).await.unwrap_or_else(|failure| {
            say(&t!("draft-not-asked", reason = failure.problem()));
            Known::default()
        }),

        None => Known::default(),
    };
    known.organisation = of.organisation.or(known.organisation);

    let draft = draft::draft(&args.sources, args.name, &known, Path::new("."), access(&of.accept))?;
    if app.output.format() == Format::Json {
        app.output.value(&draft, String::new)?;
    } else {
        print(&draft.text)?;
    }

    let workload = draft.workload.as_str();
    if draft.causes.is_empty() {
        let (count, placeholder) = (draft.unfilled.len(), placeholders::TODO);
        say(&t!("draft-next", workload = workload, count = count, placeholder = placeholder));
        return Ok(Exit::Ok);
    }

    say(&t!("draft-causes", workload = workload));
    for line in draft.causes.iter().flat_map(|cause| cause.lines()) {
        say(&format!("  {}", clean_line(line)));
    }
    say(&t!("draft-causes-remedy"));
    Ok(Exit::CheckFailed)
}
