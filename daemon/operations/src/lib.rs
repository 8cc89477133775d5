//! The operations behind the commands of `verbund`, as functions with typed results. The command line and the page each
//! show the results in their own way.
//!
//! Functions report progress and warnings to `tell`, which the caller provides.
//!
//! **Never in this crate**: names and flags of commands, tables, questions to the user, standard output.

pub mod admission;
pub mod apply;
pub mod asking;
pub mod audit;
pub mod backup;
pub mod catalogue;
pub mod changes;
pub mod check;
pub mod cluster;
pub mod coordinators;
pub mod data;
pub mod database;
pub mod directive;
pub mod document;
pub mod drain;
pub mod drill;
pub mod duration;
pub mod exception;
pub mod exclusion;
pub mod fingerprint;
pub mod first_context;
pub mod former;
pub mod found;
pub mod init;
pub mod join;
pub mod keys;
pub mod leaving;
pub mod lists;
pub mod local_site;
pub mod logs;
pub mod mirror;
pub mod moment;
pub mod moves;
pub mod network;
pub mod new_site;
pub mod next_step;
pub mod node;
pub mod order;
pub mod outage;
pub mod passphrases;
pub mod placing;
pub mod plan;
pub mod prefix;
pub mod progress;
pub mod proposal;
mod ready;
pub mod resource;
pub mod review;
pub mod secret;
pub mod service;
pub mod silence;
pub mod standby;
pub mod status;
pub mod suspension;
pub mod task;
pub mod ticket;
pub mod unconfirmed;
pub mod unlocking;
pub mod upgrade;
pub mod values;
pub mod volumes;
pub mod web;
pub mod why;
pub mod yaml;

use verbund_client::{self as client, exit, failure, from_resource, read_all};
use verbund_config::files;
use verbund_texts::{self as i18n, t};
