//! The cost of the passphrase of a new key file.

use verbund_keys::KdfParameters;

/// Returns what it costs to try one passphrase of a new key file.
///
/// Tests run thousands of commands, and each opens a key. So a debug build lets them lower the
/// cost. A release never does.
#[must_use]
pub fn passphrase_cost() -> KdfParameters {
    if cfg!(debug_assertions) && std::env::var_os("VERBUND_TEST_WEAK_KEY_FILES").is_some() {
        return KdfParameters { memory_kib: 8, passes: 1, lanes: 1 };
    }
    KdfParameters::default()
}
