//! Access control, requests and responses, and the live state of the federation.

pub mod answer;
pub mod charts;
pub mod drains;
pub mod drills;
pub mod gate;
pub mod handlers;
pub mod input;
pub mod inventories;
pub mod kept;
pub mod live;
pub mod record;
pub mod refused;
pub mod rejections;
pub mod results;
pub mod router;
pub mod shown;
