//! Samples of orders and statements in which every optional field has a value.

use serde_json::{Value, from_value, json};
use verbund_model::catalogue::{CatalogueVersion, MonthlyStatement, Order, OrderEvent, OrderStep};
use verbund_model::resource::{OrganisationKey, SignIn};
use verbund_model::{Hash, KeyId};

use crate::people::Person;

fn recipient() -> Value {
    json!({"key": Person::new(1).public(), "sealed": "AQ=="})
}

fn sealed() -> Value {
    json!({"ciphertext": "AQ==", "recipients": {"o": recipient()}})
}

fn message() -> Value {
    json!({"incident": "i", "text": sealed(), "closes": true})
}

pub fn event() -> OrderEvent {
    let event = json!({
        "order": "w", "index": 1, "at": 1, "act": "replied", "organisation": "o", "author": "u", "version": "17.1",
        "plan": "s", "reason": "r", "message": message(),
    });
    from_value(event).unwrap()
}

pub fn sign_in() -> SignIn {
    let sign_in = json!({
        "name": KeyId::default(), "key": Person::new(1).public(), "by": KeyId::default(), "organisation": "o", "user": "u",
        "subject": "s", "source": "job", "roles": ["softwarebetreiber"], "workloads": ["w-*"], "until": 1,
    });
    from_value(sign_in).unwrap()
}

pub fn organisation_key() -> OrganisationKey {
    let holders = json!({KeyId::default().to_string(): recipient()});
    from_value(json!({"organisation": "o", "key": Person::new(1).public(), "holders": holders, "former": "AQ=="}))
        .unwrap()
}

pub fn catalogue_version() -> CatalogueVersion {
    from_value(json!({"entry": "e", "version": "17.1", "organisation": "o", "document": {}}))
        .unwrap()
}

pub fn steps() -> Vec<OrderStep> {
    let steps = json!([
        {"place": {"customer": "o", "entry": "e", "version": "1", "plan": "s", "consent": ["s"], "request": sealed(), "offer": Hash([1; 32])}},
        {"change": {"version": "1", "plan": "s", "consent": [], "request": sealed()}},
        {"end": {}}, {"releaseData": {}}, {"approve": {}}, {"refuse": {"reason": "r"}}, {"setAccess": {"access": sealed()}},
        {"provided": {}}, {"fail": {"reason": "r"}}, {"terminate": {"reason": "r"}}, {"stopped": {}}, {"cleared": {}},
        {"usage": {"unit": "u", "quantity": "1.5", "month": "2027-01"}},
        {"exported": {"digest": Hash([1; 32])}}, {"drilled": {"seconds": 1}},
        {"report": message()}, {"reply": message()},
    ]);
    from_value(steps).unwrap()
}

pub fn order() -> Order {
    let order = json!({
        "name": "w", "customer": "o", "entry": "e", "version": "17.1", "plan": "s", "consent": ["s"], "request": sealed(),
        "providerExcluded": false, "hasWorkload": true,
        "provider": "p", "sharedWorkload": "v", "state": "ending", "since": 1, "until": 2, "activated": 1, "reason": "r",
        "access": sealed(), "wanted": {"version": "18", "plan": "m", "request": sealed(), "approved": false, "exported": false},
        "export": {"digest": Hash([1; 32]), "at": 1}, "drill": {"at": 1, "seconds": 1},
    });
    from_value(order).unwrap()
}

pub fn statement() -> MonthlyStatement {
    let line = json!({
        "provider": "p", "version": "17.1", "plan": "s", "unit": "u", "price": "0.5", "corrects": "2026-12",
        "measure": "-1000000", "quantity": "-1", "cost": "-0.5",
    });
    let meter = json!({
        "version": "17.1", "plan": "s", "serviceUntil": 1, "storageUntil": 2, "cpuMillis": 1, "memoryBytes": 1,
        "storageBytes": 1, "health": "up", "plannedUntil": 0,
    });
    let statement = json!({
        "order": "w", "month": "2027-01", "customer": "o", "provider": "p", "entry": "e", "closed": false, "until": 1,
        "lines": [line], "total": "-0.5", "measuredMillis": 1, "plannedDowntimeMillis": 0, "downtimeMillis": 0,
        "unmeasuredMillis": 1, "availability": "100", "meter": meter,
    });
    from_value(statement).unwrap()
}
