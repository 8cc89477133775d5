//! Applications as administrations run them, from the first day until they return after the loss of
//! their site, with their volumes.

mod application;
mod images;
mod operator;
mod quiet;
mod trial;
mod volumes;

pub use application::{Application, Setting};
pub use trial::{Trial, applications};
