//! Decrypts files with the user's own `sops`. Clear text stays in pipes and in memory.

mod decrypted;

use std::collections::BTreeMap;
use std::process::Command;

use serde_json::{Value, json};
use verbund_texts::t;

pub use self::decrypted::Decrypted;
use super::leftovers::{self, SOPS};
use super::program::{Input, Program};
use crate::documents::yaml;
use crate::workloads::secret::among::each_value;

#[derive(Default)]
pub struct Sops {
    /// The clear text of each file by its encrypted text. The charts of a suite often share one.
    files: BTreeMap<String, String>,
    pub decrypted: Decrypted,
}

impl Sops {
    /// Returns the clear text of a file, which is the text itself unless SOPS has encrypted it.
    pub fn file(&mut self, name: &str, text: String) -> Result<String, String> {
        if let Some(clear) = self.files.get(&text) {
            return Ok(clear.clone());
        }
        let read = text.contains(SOPS).then(|| yaml::lenient(&text).ok()).flatten();
        let encrypted = read.map(|read| read.documents).unwrap_or_default();
        let Some(first) = encrypted.iter().find(|document| is_encrypted(document)) else {
            return Ok(text);
        };

        // SOPS encrypts a file with an unknown extension as one value.
        let is_whole =
            first["data"].is_string() && first.as_object().is_some_and(|all| all.len() == 2);
        let format = match text.trim_start().starts_with('{') {
            true if is_whole => "binary",
            true => "json",
            false => "yaml",
        };

        let clear = self.decrypt(name, &text, &encrypted, format, &[])?;
        self.files.insert(text, clear.clone());
        Ok(clear)
    }

    /// Returns an object from Kustomize in clear text. Kustomize reorders and changes its fields, so
    /// the MAC of its file no longer fits. Each value still has its own.
    pub fn object(&mut self, object: Value) -> Result<Value, String> {
        if !is_encrypted(&object) {
            return Ok(object);
        }

        let (name, text) = (leftovers::label(&object), object.to_string());
        let clear = self.decrypt(&name, &text, &[object], "json", &["--ignore-mac"])?;
        Ok(documents(&name, &clear)?.into_iter().next().unwrap_or_default())
    }

    fn decrypt(
        &mut self,
        name: &str,
        text: &str,
        encrypted: &[Value],
        format: &str,
        options: &[&str],
    ) -> Result<String, String> {
        let program = Program::find("sops")?.ok_or_else(|| t!("sops-missing", name = name))?;
        let mut command = Command::new(&program.path);
        command.args(["--decrypt", "--input-type", format, "--output-type", format]).args(options);

        let input = Input { name: name.to_owned(), text: text.to_owned() };
        let clear = program.output_with(&mut command, "", &[input]);
        let clear = clear.map_err(|reason| format!("{name}: {reason}"))?;

        self.decrypted.add(name, encrypted, documents(name, &clear)?);
        Ok(clear)
    }
}

fn is_encrypted(document: &Value) -> bool {
    document["sops"]["mac"].is_string()
}

/// Parses clear text. The error has no reason, because that may quote the text.
fn documents(name: &str, clear: &str) -> Result<Vec<Value>, String> {
    yaml::lenient(clear).map(|read| read.documents).map_err(|_| t!("sops-form", name = name))
}

/// Replaces the values of a Secret by a text that `apply` refuses, so that it cannot become a
/// password.
pub fn hide_values(object: &mut Value) {
    if !leftovers::is_secret(object) {
        return;
    }
    each_value(object, &|value| *value = json!(format!("{SOPS}hidden]")));
}
