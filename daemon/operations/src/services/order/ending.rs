//! Ends an order: its customer withdraws it or gives notice, its provider gives notice, or its
//! customer releases the data that is kept afterwards. [`Effect::of`] says which of these applies.

use verbund_api::ProblemKind;
use verbund_client::failure::Failure;
use verbund_client::{Change, Client, now};
use verbund_identity::Precondition;
use verbund_model::Accepted;
use verbund_model::catalogue::{Decimal, Order, OrderName, OrderState, OrderStep, Unit};
use verbund_model::local::Month;
use verbund_model::resource::Millis;
use verbund_texts::t;

use super::change;
use crate::action::{self, Loss, SubmitError};
use crate::cache::lists::Lists;
use crate::services::catalogue;

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Request {
    /// The customer no longer wants the service.
    End,
    /// The provider gives notice.
    Terminate { reason: String },
    /// The customer has the data deleted before its retention ends.
    ReleaseData,
}

/// What a request does to an order.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Effect {
    /// The order ends before it was provided.
    Withdraws,
    /// The service stops after the periods of the order's version: see [`outlook`].
    GivesNotice,
    /// No period applies, because the provider is excluded.
    EndsAtOnce,
    DeletesData,
    /// The order stays as it is.
    Nothing,
}

impl Effect {
    #[must_use]
    pub fn of(order: &Order, request: &Request, now: Millis) -> Self {
        match (request, order.state) {
            (Request::ReleaseData, OrderState::Retained) if !order.is_over(now) => {
                Self::DeletesData
            }
            (Request::ReleaseData, _) => Self::Nothing,
            (_, OrderState::Waiting | OrderState::Providing) => Self::Withdraws,
            (_, state) if order.provider_excluded && !state.is_final() => Self::EndsAtOnce,
            (_, OrderState::Active) => Self::GivesNotice,
            _ => Self::Nothing,
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Risk {
    /// The provider deletes all data of this order.
    DataDeleted(OrderName),
}

impl action::Risk for Risk {
    fn loss(&self) -> Option<Loss> {
        Some(Loss::DataLoss)
    }

    fn text(&self) -> String {
        let Self::DataDeleted(order) = self;
        t!("order-release-means", order = order.as_str())
    }
}

/// What ending an order would do.
pub struct Preview {
    pub effect: Effect,
    pub risks: Vec<Risk>,
    change: Change,
}

impl Preview {
    /// Names the step in messages about it.
    #[must_use]
    pub fn about(&self) -> &str {
        &self.change.about
    }
}

/// Plans a request, and changes nothing. Fails if it releases the data of a running service.
pub fn preview(order: &Order, request: Request) -> Result<Preview, Failure> {
    let (name, now) = (&order.name, now());
    if request == Request::ReleaseData && order.serves(now) {
        let problem = t!("order-still-runs", order = name.as_str());
        return Err(Failure::new(problem).of_kind(ProblemKind::Conflict));
    }

    let effect = Effect::of(order, &request, now);
    let (step, risks) = match request {
        Request::End => (OrderStep::End {}, Vec::new()),
        Request::Terminate { reason } => (OrderStep::Terminate { reason }, Vec::new()),
        Request::ReleaseData => (OrderStep::ReleaseData {}, vec![Risk::DataDeleted(name.clone())]),
    };
    Ok(Preview { effect, risks, change: change(name, step) })
}

/// Takes the step. Fails if a risk is not accepted, or if `version` is given and the order has
/// another one.
pub async fn submit(
    client: &Client,
    preview: &Preview,
    version: Option<u64>,
    accepted: &[Loss],
) -> Result<Accepted, SubmitError<Risk>> {
    action::check(&preview.risks, accepted)?;

    let Change { about, command, .. } = &preview.change;
    let precondition = version.map(Precondition::Version);
    let step = Change { about: about.clone(), command: command.clone(), precondition };
    Ok(client.write_if(step).await?)
}

/// What follows if one side gives notice.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Outlook {
    /// When the service stops. `None` if it does at once.
    pub stops: Option<Millis>,
    /// When the provider deletes the data.
    pub deleted: Millis,
    /// The monthly price until the service stops. Usage comes on top.
    pub remaining: Decimal,
}

/// Returns what notice at `now` would mean for an active order.
pub async fn outlook(lists: &impl Lists, order: &Order, now: Millis) -> Result<Outlook, Failure> {
    let (_, offer) = catalogue::offer(lists, &order.entry, Some(&order.version)).await?;
    let price = offer.plan(&order.plan).and_then(|plan| plan.price(Unit::Month));
    let end = offer.terms.end(order.activated.unwrap_or(now), now);

    Ok(Outlook {
        stops: (end > now).then_some(end),
        deleted: end + offer.terms.retention(),
        remaining: cost_between(price.unwrap_or_default(), now, end),
    })
}

/// Returns what the statements charge for a monthly price between two times.
#[must_use]
pub fn cost_between(monthly: Decimal, from: Millis, to: Millis) -> Decimal {
    let months = std::iter::successors(Some(Month::of(from)), |month| Some(month.plus(1)));
    let cost = |month: Month| {
        let served = to.min(month.end()).saturating_sub(from.max(month.start()));
        Decimal::ratio(served.into(), (month.end() - month.start()).into()).times_in_cents(monthly)
    };
    months.take_while(|month| month.start() < to).map(cost).sum()
}

#[cfg(test)]
mod tests {
    use OrderState::{Active, Closed, Ending, Providing, Retained, Waiting};
    use serde_json::json;

    use super::*;

    fn order(state: OrderState, until: Option<Millis>) -> Order {
        serde_json::from_value(json!({
            "name": "melde-db", "customer": "kiel", "entry": "postgres", "version": "1.0.0",
            "plan": "small", "consent": [], "request": { "ciphertext": "AQ==", "recipients": {} },
            "provider": "dataport", "providerExcluded": false, "hasWorkload": false,
            "state": state, "since": 1, "until": until,
        }))
        .unwrap()
    }

    #[test]
    fn effect_follows_the_state() {
        use Effect::{DeletesData, EndsAtOnce, GivesNotice, Nothing, Withdraws};
        let orphaned = |order| Order { provider_excluded: true, ..order };

        // The order, the effect of ending it, and that of releasing its data.
        for (order, end, release) in [
            (order(Waiting, None), Withdraws, Nothing),
            (order(Providing, None), Withdraws, Nothing),
            (order(Active, None), GivesNotice, Nothing),
            (order(Ending, Some(20)), Nothing, Nothing),
            (order(Retained, Some(20)), Nothing, DeletesData),
            (order(Retained, Some(5)), Nothing, Nothing),
            (orphaned(order(Active, None)), EndsAtOnce, Nothing),
            (orphaned(order(Ending, Some(20))), EndsAtOnce, Nothing),
            (orphaned(order(Closed, None)), Nothing, Nothing),
        ] {
            assert_eq!(Effect::of(&order, &Request::End, 10), end, "{order:?}");
            assert_eq!(Effect::of(&order, &Request::ReleaseData, 10), release, "{order:?}");
        }
    }

    #[test]
    fn remaining_costs_count_parts_of_months() {
        let (february, price) = ("2027-02".parse::<Month>().unwrap(), Decimal::whole(80));
        let middle = february.start() + (february.end() - february.start()) / 2;

        assert_eq!(cost_between(price, middle, february.plus(2).end()), Decimal::whole(200));
        assert_eq!(cost_between(price, middle, middle), Decimal::ZERO);
    }

    #[test]
    fn data_of_a_running_service_cannot_be_released() {
        for order in [order(Active, None), order(Ending, Some(Millis::MAX))] {
            let failure = preview(&order, Request::ReleaseData).err().unwrap();
            assert_eq!(failure.kind(), Some(ProblemKind::Conflict));
        }
    }

    #[test]
    fn only_releasing_data_needs_an_accepted_loss() {
        let risks = |request| preview(&order(Retained, None), request).unwrap().risks;

        assert!(action::check(&risks(Request::End), &[]).is_ok());
        assert!(action::check(&risks(Request::ReleaseData), &[]).is_err());
        assert!(action::check(&risks(Request::ReleaseData), &[Loss::DataLoss]).is_ok());
    }
}
