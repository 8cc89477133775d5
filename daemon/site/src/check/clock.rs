//! Asks the kernel whether the system clock is synchronised, because several time services are in
//! use. No maintained crate has this call: rustix and nix lack it.

use super::{Finding, Verdict, What};

/// Finding 101.
#[must_use]
pub fn check() -> Finding {
    let synchronised = is_synchronised();
    let verdict = if synchronised == Some(true) { Verdict::Ok } else { Verdict::Warning };
    Finding::new(101, verdict, What::Clock(synchronised))
}

/// Returns `None` if the kernel does not report it.
#[allow(unsafe_code)]
fn is_synchronised() -> Option<bool> {
    let mut clock = std::mem::MaybeUninit::<libc::timex>::zeroed();
    // SAFETY: the structure consists of integers, for which zero is a valid value. With `modes` 0,
    // the call writes only to the structure, and nothing else refers to it.
    let (state, clock) = unsafe { (libc::adjtimex(clock.as_mut_ptr()), clock.assume_init()) };
    (state >= 0).then_some(state != libc::TIME_ERROR && clock.status & libc::STA_UNSYNC == 0)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn kernel_answers_without_privileges() {
        assert!(is_synchronised().is_some());
    }
}
