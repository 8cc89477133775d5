//! Checks every call of a peer before anything else reads it. The certificate, the state's record
//! of its node, and the sender that the call names must agree.

use std::sync::Arc;
use std::time::Instant;

use tonic::{Request, Status};
use verbund_identity::Subject;
use verbund_machine::State;
use verbund_model::resource::NodeStanding;
use verbund_model::{NodeId, SiteName};
use verbund_tls::{Alpn, Caller, Repeats, Service};

use super::processes::Processes;
use crate::directive_store::DirectiveStore;
use crate::local::Local;
use crate::local::alarm::Process;
use crate::local::proto::header;
use crate::local::refusal::PeerRefusal;
#[cfg(feature = "tamper")]
use crate::local::tamper::Defence;

pub(crate) struct Gate {
    local: Arc<Local>,
    pub(crate) directive_store: Arc<DirectiveStore>,
    pub(crate) processes: Processes,
    /// The refusals that were logged recently.
    logged: Repeats,
}

impl Gate {
    pub(crate) fn new(local: Arc<Local>, directive_store: Arc<DirectiveStore>) -> Self {
        Self { local, directive_store, processes: Processes::default(), logged: Repeats::default() }
    }

    /// Returns the node that calls. Fails with `PERMISSION_DENIED` if certificate, standing and
    /// sender do not allow the call, and with `FAILED_PRECONDITION` if it is for another
    /// federation.
    pub(crate) fn admit<T>(
        &self,
        request: &Request<T>,
        service: Service,
    ) -> Result<NodeId, Status> {
        self.judge(request, service).map_err(|refusal| self.refuse(&refusal, service))
    }

    /// Counts a refused call, and logs it unless the same refusal was logged recently. Returns the
    /// answer to the caller.
    pub(crate) fn refuse(&self, refusal: &PeerRefusal, service: Service) -> Status {
        self.local.counters.calls_refused.add(1);
        if let Some(before) = self.logged.due(&format!("{service:?} {refusal}"), Instant::now()) {
            tracing::warn!(%refusal, ?service, before, "rejected a peer's call; repeats are logged once a minute");
        }
        refusal.status()
    }

    /// Like [`Self::refuse`], for entries that a leader sent.
    pub(crate) fn refuse_append(&self, leader: NodeId, refusal: &PeerRefusal) -> Status {
        self.local.counters.appends_refused.add(1);
        if let Some(before) = self.logged.due(&format!("append {leader} {refusal}"), Instant::now())
        {
            tracing::warn!(%leader, %refusal, before,
                "rejected entries from a leader; repeats are logged once a minute");
        }
        refusal.status()
    }

    fn judge<T>(&self, request: &Request<T>, service: Service) -> Result<NodeId, PeerRefusal> {
        let local = &self.local;
        if service != Service::Directives && !local.participation.is_open() {
            return Err(PeerRefusal::NotYet);
        }

        let caller = request.extensions().get::<Caller>();
        let caller =
            caller.ok_or_else(|| not_allowed("the caller of this connection is unknown"))?;
        if !matches!(caller.alpn, Alpn::Peer | Alpn::Reverse) {
            return Err(not_allowed(&format!("{} is not a connection between nodes", caller.alpn)));
        }
        let certificate = self.certificate(caller, service)?;

        let text = |name: &str| {
            request.metadata().get(name).and_then(|value| value.to_str().ok()).unwrap_or_default()
        };
        let (federation, generation, to) =
            (text(header::FEDERATION), text(header::GENERATION), text(header::TO));
        // Directives can end a generation, so they are exchanged between generations.
        let same_generation =
            generation == local.generation.to_string() || service == Service::Directives;
        if federation != local.federation.to_string() || !same_generation {
            let why = format!(
                "the call is for federation {federation:?}, generation {generation:?}, but this is federation {}, \
                 generation {}",
                local.federation, local.generation
            );
            return Err(PeerRefusal::OtherFederation(why));
        }
        if to != local.id.to_string() {
            return Err(not_allowed(&format!(
                "the call is for node {to:?}, but this is node {}",
                local.id
            )));
        }

        let claimed = text(header::FROM)
            .parse()
            .map_err(|_| not_allowed("the call does not name its node"))?;
        self.speaks_for(certificate, claimed)?;

        let start = start_of(request).ok_or_else(|| {
            not_allowed("the call does not say when its process started; update that node")
        })?;
        let process = Process { start, address: caller.remote.ip().to_canonical() };
        let votes = text(header::VOTES) == "true";
        self.processes.called(certificate, process, votes, Instant::now());
        if service == Service::Raft {
            self.runs_once(certificate)?;
        }
        Ok(certificate)
    }

    /// Returns the node that the connection's certificate names. Fails if it may not use this
    /// service.
    fn certificate(&self, caller: &Caller, service: Service) -> Result<NodeId, PeerRefusal> {
        let peer =
            caller.peer.as_ref().ok_or_else(|| not_allowed("the caller has no certificate"))?;
        if !caller.may_call(service) {
            #[cfg(feature = "tamper")]
            if !self.local.defends(Defence::MayCall) {
                return Ok(NodeId::default());
            }
            return Err(not_allowed(&format!("{} may not call {service:?}", peer.id)));
        }

        let Subject::Node(node) = peer.id.subject else {
            return Err(not_allowed(&format!("{} is not a node", peer.id)));
        };

        let state = self.local.published.state();
        if peer.id.trust_domain.federation != state.federation().value.name {
            return Err(not_allowed(&format!("{} belongs to another federation", peer.id)));
        }
        let site = &peer.id.trust_domain.site;

        if service == Service::Directives {
            may_send_directives(&state, node, site)?;
        } else {
            standing(&state, node, site.as_str())?;
        }
        if self.directive_store.distrusts_node(node, site) {
            return Err(not_allowed(&format!("a directive excludes node {node} of site {site}")));
        }
        Ok(node)
    }

    /// Fails if two processes of `node` take part. Then neither may lead or be elected.
    pub(crate) fn runs_once(&self, node: NodeId) -> Result<(), PeerRefusal> {
        if self.processes.both_vote(node, Instant::now()) {
            Err(PeerRefusal::RunsTwice(node))
        } else {
            Ok(())
        }
    }

    /// Fails if a message in the name of `claimed` does not come from that node.
    pub(crate) fn speaks_for(
        &self,
        certificate: NodeId,
        claimed: NodeId,
    ) -> Result<(), PeerRefusal> {
        #[cfg(feature = "tamper")]
        if !self.local.defends(Defence::Speaker) {
            return Ok(());
        }
        if claimed == certificate {
            Ok(())
        } else {
            Err(PeerRefusal::NotTheSpeaker { claimed, certificate })
        }
    }
}

/// Returns the start time of the calling process, as the caller reports it.
pub(crate) fn start_of<T>(request: &Request<T>) -> Option<u64> {
    request.metadata().get(header::START)?.to_str().ok()?.parse().ok()
}

/// Checks the node's entry in the state. A node is also accepted if its id is newer than all that
/// this replica knows. The replica may be behind, and if that node leads, it is the one that sends
/// the missing entries.
fn standing(state: &State, node: NodeId, site: &str) -> Result<(), PeerRefusal> {
    match state.node(&node) {
        Some(known) if known.value.site.as_str() != site => Err(not_allowed(&format!(
            "node {node} belongs to site {}, not to {site}",
            known.value.site
        ))),
        Some(known) if known.value.standing == NodeStanding::Removed => {
            Err(not_allowed(&format!("node {node} was removed and cannot return under its id")))
        }
        Some(_) => Ok(()),
        None if state.nodes().next_back().is_none_or(|last| last.value.id < node) => Ok(()),
        None => Err(not_allowed(&format!("node {node} was never admitted"))),
    }
}

/// Checks whether a node may send directives. Besides the nodes that may make other calls, this
/// includes nodes of any generation that a recovery removed or founded. Signatures prove the
/// directives that they send.
fn may_send_directives(state: &State, node: NodeId, site: &SiteName) -> Result<(), PeerRefusal> {
    let member = state.site(site).is_some_and(|found| found.value.standing.is_member());
    let founds = node.generation() > 0 && node.counter() == 1;
    let retired = state.node(&node).is_some_and(|known| {
        let by_recovery = state.recoveries().any(|(index, _, _)| index == known.version);
        known.value.site == *site && known.value.standing == NodeStanding::Removed && by_recovery
    });
    if member && (founds || retired) { Ok(()) } else { standing(state, node, site.as_str()) }
}

fn not_allowed(why: &str) -> PeerRefusal {
    PeerRefusal::NotAllowed(why.to_owned())
}
