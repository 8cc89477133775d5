//! What must hold: the invariants always, and healing once the faults have ended.

pub mod claims;
pub mod healing;
pub mod majority;
pub mod safety;
pub mod suspect;
