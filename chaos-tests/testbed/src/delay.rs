//! Delayed links. The kernel may lack netem, so TCP connections are redirected to a proxy in the
//! space that opens them. Programs and pods do not notice it. Cutting a link also cuts it for the
//! proxy, which connects from that space.

mod connection;
mod proxy;

pub(crate) use proxy::Proxy;
