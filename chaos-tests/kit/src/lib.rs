//! Builds federations of real processes, puts load on them, injects faults, and checks the results.
//! Shared by the chaos tests and the benchmarks.
//!
//! - [`Process`]: a child process with its log; its memory and processor time are read from
//!   `/proc`.
//! - [`Ports`]: loopback ports that stay free while a process is down.
//! - [`until_async`]: waits for a condition, with a limit. Tests must not just sleep instead.
//!
//! **Never in this crate**: anything that a daemon needs to run. It knows Verbund only from
//! outside, as a user does: by its command line, its API, and its public formats.

pub mod api;
pub mod audit;
pub mod author;
pub mod bench;
pub mod browser;
pub mod canary;
pub mod capture;
pub mod checker;
pub mod cli;
pub mod clock;
pub mod cluster;
pub mod delay;
pub mod der;
pub mod federation;
pub mod identity_provider;
mod installed;
pub mod job;
pub mod joiner;
pub mod market;
pub mod metrics;
pub mod operator;
pub mod peer;
pub mod placements;
pub mod portal;
pub mod ports;
pub mod replay;
pub mod rewritten;
pub mod rpc;
pub mod seed;
pub mod serving;
pub mod site;
pub mod tls;
pub mod traffic;
pub mod wait;
pub mod web;

pub use author::{Author, Session};
pub use browser::{Browser, Ui};
pub use cli::{Said, UserCli};
pub use cluster::Cluster;
pub use federation::{Federation, Settings};
pub use installed::{chart_tool, helm, python};
pub use operator::{Operator, Workload};
pub use placements::Placements;
pub use portal::Portal;
pub use ports::Ports;
pub use replay::Replay;
pub use seed::seeded;
pub use serving::Serving;
pub use site::{Site, SiteNetwork};
pub use verbund_testbed::{
    Process, Signal, Usage, WAIT_TIMEOUT, until_async, until_blocking, usage_of,
};
pub use wait::until_true;
