//! The peer: three etcd nodes on loopback with mutual TLS, and a client of their KV service.

mod client;
mod cluster;
mod wire;

pub use cluster::Cluster;
