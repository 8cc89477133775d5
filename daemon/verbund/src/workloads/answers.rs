//! Shows which copies of a workload did not answer.

use verbund_api::wire::{Answers, CopyFound};
use verbund_client::exit::Exit;
use verbund_client::say;
use verbund_operations::workloads::query::failed;
use verbund_texts::t;

/// Prints which copies did not answer. Returns an error only if none answered.
pub fn tell<T>(answers: &Answers<T>) -> Exit {
    if answers.copies.is_empty() {
        say(&t!("asking-nowhere", workload = answers.workload.to_string()));
        return Exit::Error;
    }
    answers.copies.iter().for_each(tell_failed);
    if answers.copies.iter().any(|copy| copy.found.is_some()) { Exit::Ok } else { Exit::Error }
}

/// Prints the reason if a copy did not answer.
pub fn tell_failed<T>(copy: &CopyFound<T>) {
    if let Some(text) = failed(copy) {
        say(&text);
    }
}
