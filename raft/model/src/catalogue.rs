//! The service catalogue (Servicekatalog): what providers offer, what customers order, and what it
//! costs.

mod decimal;
mod history;
mod offer;
mod order;
mod parameters;
mod statement;

pub use decimal::{Decimal, DecimalError};
pub use history::{IncidentMessage, OrderAct, OrderEvent};
pub use offer::{
    Approval, CatalogueVersion, Category, LifeCycle, Offer, OfferVersion, OrderTerms, Price,
    Promises, ServiceLevel, ServicePlan, Support, VersionError,
};
pub use order::{
    Order, OrderExport, OrderState, OrderStep, RestoreDrill, SealedPart, WantedChange,
};
pub use parameters::{Parameter, ParameterFault, ParameterType, Parameters};
pub use statement::{Health, Measure, Meter, MonthlyStatement, StatementLine, Unit, availability};

/// The name of an order, which is also the name of its workload.
pub type OrderName = crate::WorkloadName;
