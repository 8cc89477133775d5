//! Reads what people write: documents, durations, times and shortened digests.

pub mod document;
pub mod duration;
pub mod moment;
pub mod prefix;
pub mod values;
pub mod yaml;
