//! Names of images and logins for registries, read as Kubernetes nodes read them.

pub mod login;
mod reference;

pub use reference::Reference;
