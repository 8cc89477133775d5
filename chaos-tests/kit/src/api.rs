//! A client of a site's API, with persistent HTTP/2 connections over the same transport as the
//! daemons.

mod connection;
mod login;
mod stream;
mod watch;

pub use connection::{Answer, ApiEndpoint, Connection};
pub use login::{log_in, log_in_once};
pub use stream::{EnvelopeStream, Lost, Pending};
pub use watch::{ChangesGone, Watch, Watched};
