//! Members and their users, and what coordinators decide about them.

pub mod admissions;
pub mod coordinators;
pub mod evidence;
pub mod exceptions;
pub mod exclusion;
pub mod hand_over;
pub mod people;
pub mod proposals;
pub mod signing;
pub mod suspensions;
pub mod tasks;
