//! Applications as administrations run them, from the first day until they return after the loss of
//! their site, with their volumes.

mod application;
mod cloud;
mod images;
mod operator;
mod quiet;
mod trial;
mod volumes;

pub use application::{Application, Setting};
pub use cloud::{CLOUD, move_cloud};
pub use trial::{Trial, applications};
