//! `verbund check config`, `verbund node config` and `verbund serve`: check and show the
//! configuration of the daemon, and start the daemon with it.

use clap::parser::ValueSource;
use clap::{ArgMatches, Args};
use serde_json::json;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;
use verbund_client::say;
use verbund_config::{FIELDS, Loaded, Settings, Source, Sources, load};
use verbund_texts::{listed, t};
use verbund_view::Table;

use crate::app::App;
use crate::cli::ConfigFile;

/// The daemon. Each setting of the configuration is a flag too.
#[derive(Args, Clone)]
pub struct Serve {
    #[command(flatten)]
    pub config: ConfigFile,
}

pub fn check_config(app: &App, file: ConfigFile, matches: &ArgMatches) -> Result<Exit, Failure> {
    match gather(app, &file, matches) {
        Ok(loaded) => {
            verbund_config::probe(&loaded)
                .map_err(|errors| Failure::new(errors.to_string()).exit_with(Exit::CheckFailed))?;
            if !loaded.is_said {
                say(&format!("{}: {}", t!("warning-prefix"), nothing_read()));
                return Ok(Exit::Warnings);
            }
            say(&t!("config-ok"));
            say(&t!("config-next"));
            Ok(Exit::Ok)
        }
        Err(failure) => Err(failure.exit_with(Exit::CheckFailed)),
    }
}

pub fn node_config(app: &App, file: ConfigFile, matches: &ArgMatches) -> Result<Exit, Failure> {
    show(app, &gather(app, &file, matches)?.settings)
}

/// Runs the daemon until it stops.
pub async fn serve(app: &App, file: &ConfigFile, matches: &ArgMatches) -> Result<Exit, Failure> {
    let loaded = gather(app, file, matches)?;
    verbund_serve::run(loaded.config).await.map_err(|error| crate::errors::of_daemon(&error))?;
    Ok(Exit::Ok)
}

/// Reads the configuration from file, environment and flags.
pub fn gather(app: &App, file: &ConfigFile, matches: &ArgMatches) -> Result<Loaded, Failure> {
    let mut flags = flags(matches);
    // This option exists for every command, and has the same variable as the setting. `load` reads
    // the variable itself.
    if let Some(source) = &app.global.passphrase_source
        && is_source_said(matches)
    {
        flags.push(("passphraseSource", vec![source.to_string()]));
    }

    let environment = |name: &str| std::env::var(name).ok();
    let sources = Sources { file: file.file.clone(), environment: &environment, flags };
    let loaded = load(&sources).map_err(|errors| Failure::new(errors.to_string()))?;

    for hidden in &loaded.hidden {
        let (name, place) = (hidden.by.to_string(), hidden.source.to_string());
        let text = t!(
            "config-hidden",
            field = hidden.field,
            by = name,
            source = place,
            value = hidden.text.as_str()
        );
        say(&format!("{}: {text}", t!("warning-prefix")));
    }
    Ok(loaded)
}

/// Reads the configuration of this machine's node. Fails like [`gather`], and if nothing is
/// configured: users would take the defaults for the settings of this site.
pub fn gather_said(app: &App, file: &ConfigFile, matches: &ArgMatches) -> Result<Loaded, Failure> {
    let loaded = gather(app, file, matches)?;
    if loaded.is_said {
        Ok(loaded)
    } else {
        Err(Failure::usage(nothing_read()).remedy(t!("config-none-remedy")))
    }
}

fn nothing_read() -> String {
    t!("config-none", path = verbund_config::DEFAULT_PATH)
}

/// Returns true if the command line names the source of passphrases, and false if a variable does.
pub fn is_source_said(matches: &ArgMatches) -> bool {
    innermost(matches).value_source("passphrase_source") == Some(ValueSource::CommandLine)
}

fn innermost(mut matches: &ArgMatches) -> &ArgMatches {
    while let Some((_, below)) = matches.subcommand() {
        matches = below;
    }
    matches
}

/// Returns the settings among the flags of the innermost command.
fn flags(matches: &ArgMatches) -> Vec<(&'static str, Vec<String>)> {
    let innermost = innermost(matches);
    let given = |path: &'static str| {
        let values =
            innermost.try_get_many::<String>(&crate::cli::setting_id(path)).ok().flatten()?;
        Some((path, values.cloned().collect()))
    };
    FIELDS.iter().filter_map(|field| given(field.path)).collect()
}

fn show(app: &App, settings: &Settings) -> Result<Exit, Failure> {
    let values: serde_json::Map<String, serde_json::Value> = settings
        .iter()
        .map(|(field, values)| {
            let texts: Vec<&str> = values.iter().map(|setting| setting.text.as_str()).collect();
            let value = if field.list { json!(texts) } else { json!(texts.first()) };
            // Output for programs does not depend on the language.
            let source = values.first().map(|setting| match &setting.source {
                Source::Default => "default".to_owned(),
                said => said.to_string(),
            });
            (field.path.to_owned(), json!({ "value": value, "source": source }))
        })
        .collect();

    app.output.value(&values, || {
        let mut table = Table::new(vec![
            t!("config-column-setting"),
            t!("config-column-value"),
            t!("config-column-source"),
        ]);

        for (field, values) in settings.iter() {
            let source = values
                .first()
                .map_or_else(|| t!("config-source-default"), |setting| setting.source.to_string());
            table.row(vec![
                field.path.to_owned(),
                listed(values.iter().map(|setting| &setting.text)),
                source,
            ]);
        }
        table.render()
    })?;
    Ok(Exit::Ok)
}
