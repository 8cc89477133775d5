//! Envelopes and the statements in them, up to their effect on the state.

use serde_json::json;
use verbund_identity::{Envelope, Statement};
use verbund_machine::{Applied, Entry, LogEntry, State};
use verbund_model::catalogue::OrderStep;
use verbund_model::resource::{Action, FailoverAuthority, FenceLevel, Mode};
use verbund_model::{Command, Outcome};

use crate::market::{Market, order, publish};
use crate::scenario::{apply, observation, spec, unreachable};
use crate::support::build::{at, batch, document, name, proofs, signed};
use crate::support::keys::Signer;
use crate::{Target, json, parsed};

/// A federation with an active order, and statements that it accepts next, each with its author.
fn next_statements() -> (Market, Vec<(Signer, Vec<u8>)>) {
    let mut market = Market::new();
    market.activate(&[]);
    let (ada, provider, change) =
        (market.scenario.ada(), market.provider.clone(), market.changing("17.1", "m"));
    let scenario = &mut market.scenario;

    let invited = scenario.federation.invitation("site-d", "b");
    let (request, node, issuing) = scenario.federation.request("site-d", "b", "DE-HB");
    let proofs = proofs(
        &scenario.federation.state.federation().value.id,
        &invited.id,
        &request,
        &node,
        &issuing,
    );
    let mut exclusive =
        spec(Mode::Exclusive { fence: FenceLevel::Guard }, FailoverAuthority::Automatic, None);
    let manifest = json!({"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "a"}, "data": {"b": "c"}});
    exclusive.manifests.push(document(&manifest.to_string()));
    let (observation, key) = (observation(false, "no nodes"), scenario.federation.ring.p256().key);
    let commands = [
        (invited, Command::RequestAdmission { request, proofs }),
        (ada.clone(), apply("fach", exclusive)),
        (ada.clone(), Command::CreateUser { organisation: name("kost"), user: name("bea"), key }),
        (ada, order(change)),
        (provider.clone(), publish("mariadb", &verbund_samples::offer())),
        (
            provider,
            order(OrderStep::Usage { unit: name("backup"), quantity: name("1.5"), month: None }),
        ),
        (scenario.agent("c-nord"), Command::Observe { cluster: name("c-nord"), observation }),
        (scenario.node(0), scenario.verdict(&unreachable("site-b", 0), &[0, 2])),
        (
            scenario.federation.coordinator(0),
            Command::Propose { action: Action::SwitchOn { format: 99 } },
        ),
    ];

    let statements = commands.map(|(author, command)| {
        let payload = scenario.federation.statement(&author, command).to_payload();
        (author, payload)
    });
    (market, statements.into())
}

/// Applies an envelope to a copy of the state.
fn applied(market: &Market, envelope: Vec<u8>) -> (Applied, State) {
    let f = &market.scenario.federation;
    let (mut state, entry) = (f.state.clone(), Entry { stamp: f.clock, envelope }.to_bytes());
    (state.apply(at(f.index + 1), LogEntry::Command(&entry), &f.verifier), state)
}

/// Without a key, nobody changes the state. The input is an envelope in its binary form or in JSON.
pub fn forged() -> Target {
    let (market, statements) = next_statements();
    let mut envelopes: Vec<_> =
        statements.iter().map(|(author, payload)| signed(author, payload.clone())).collect();
    let payloads: Vec<Vec<u8>> = statements.iter().map(|(_, payload)| payload.clone()).collect();
    envelopes.extend(batch(&statements[1].0, &payloads[1..4]));

    Target::new(
        envelopes.iter().flat_map(|envelope| [envelope.to_bytes(), json(envelope)]),
        move |input| {
            let bytes = parsed::<Envelope>(input)
                .map_or_else(|| input.to_vec(), |envelope| envelope.to_bytes());
            let envelope = Envelope::from_bytes(&bytes).ok();
            envelope.iter().for_each(|one| {
                assert_eq!(Envelope::from_bytes(&one.to_bytes()).as_ref(), Ok(one))
            });

            let (applied, state) = applied(&market, bytes);
            if !envelope.is_some_and(|envelope| payloads.contains(&envelope.payload)) {
                assert_eq!(
                    state.head().state,
                    market.scenario.federation.state.head().state,
                    "{:?}",
                    applied.outcome
                );
            }
            matches!(applied.outcome, Some(Outcome::Accepted(_)))
        },
    )
}

/// A member or an invited site can sign any bytes. A refusal changes no resource, and all changes
/// can be shown.
pub fn signed_by_member() -> Target {
    let (market, statements) = next_statements();
    let (authors, seeds): (Vec<Signer>, Vec<Vec<u8>>) = statements.into_iter().unzip();
    Target::new(seeds, move |input| {
        let statement = Statement::from_payload(input).ok();
        statement.iter().for_each(|one| {
            assert_eq!(Statement::from_payload(&one.to_payload()).as_ref(), Ok(one))
        });
        let author = authors
            .iter()
            .find(|author| statement.as_ref().is_some_and(|one| one.key == author.id));

        let (applied, _) =
            applied(&market, signed(author.unwrap_or(&authors[0]), input.to_vec()).to_bytes());
        let is_accepted = matches!(applied.outcome, Some(Outcome::Accepted(_)));
        assert!(is_accepted || applied.events.is_empty(), "{:?}", applied.outcome);
        applied.events.iter().for_each(|event| drop(json(&event.object.render())));
        is_accepted
    })
}
