//! Lets all tests and the demo share one build of each dependency.
//!
//! Cargo gives a dependency only the features that the selected crates ask for. So `cargo test -p`
//! would build most dependencies again for each crate. This crate asks for all dependencies of the
//! workspace with all their features, and every other crate names it as a dev-dependency. A release
//! does not contain it. `.ci/features` checks that nothing is missing.
