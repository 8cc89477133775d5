use std::sync::atomic::{AtomicUsize, Ordering};

use verbund_agent_core::{Desired, DesiredCopy, DesiredRole};
use verbund_agent_link::Update;
use verbund_keys::{SignError, SoftwareKey};
use verbund_lease::{Epoch, Incarnation, Nonce};
use verbund_model::resource::{Amounts, FenceLevel, Mode};
use verbund_model::{Algorithm, ClusterName, OrgName, PublicKey, WorkloadName};

use super::*;
use crate::{AgentConfig, Clock as _, SystemClock};

/// A key that counts its signatures.
struct Counting(SoftwareKey, AtomicUsize);

impl Signer for Counting {
    fn public_key(&self) -> &PublicKey {
        self.0.public_key()
    }

    fn sign(&self, message: &[u8]) -> Result<Vec<u8>, SignError> {
        self.1.fetch_add(1, Ordering::Relaxed);
        self.0.sign(message)
    }
}

fn copy(workload: &WorkloadName) -> DesiredCopy {
    DesiredCopy {
        workload: workload.clone(),
        organisation: OrgName::new("stadt").unwrap(),
        epoch: 1,
        role: DesiredRole::Active,
        mode: Mode::Exclusive { fence: FenceLevel::Guard },
        generation: 1,
        stop_budget: 3_000,
        manifests: Arc::new([]),
        secrets: Arc::new([]),
        sealed_manifests: Arc::new([]),
        pod_security: Default::default(),
        release: None,
        stored: None,
        excluded: [].into(),
        distrust: Default::default(),
        database: None,
        data: None,
        amounts: Amounts::default(),
    }
}

/// The desk of an agent whose cluster runs the workload `here`.
fn desk() -> (Desk, Arc<Counting>) {
    let cluster = ClusterName::new("alpha").unwrap();
    let shared = Shared::new(AgentConfig::new(cluster.clone()), Arc::new(SystemClock));
    shared.registered(Incarnation(1), None);
    let here = WorkloadName::new("here").unwrap();
    let workloads = [(here.clone(), Arc::new(copy(&here)))].into();
    let desired = Desired { index: 1, workloads, ..Desired::nothing(cluster) };
    shared
        .adopt(Update { desired, changed: [here].into(), first: true }, SystemClock.tick())
        .unwrap();
    let signer =
        Arc::new(Counting(SoftwareKey::generate(Algorithm::P256).unwrap(), AtomicUsize::new(0)));
    (Desk::new(GuardService(shared), signer.clone()), signer)
}

fn question(workload: &str) -> [u8; wire::QUESTION] {
    let workload = WorkloadName::new(workload).unwrap();
    wire::encode_question(&Question { workload, epoch: Epoch(1), guard: 1, nonce: Nonce(1) })
}

fn address(last: u8) -> IpAddr {
    [10, 0, 0, last].into()
}

#[tokio::test]
async fn questions_about_workloads_elsewhere_are_not_signed() {
    let (mut desk, signer) = desk();
    assert!(desk.answer(&question("here"), address(1)).is_some());
    assert_eq!(signer.1.load(Ordering::Relaxed), 1);
    assert!(desk.answer(&question("elsewhere"), address(1)).is_none());
    assert!(desk.answer(b"no question", address(1)).is_none());
    assert_eq!(signer.1.load(Ordering::Relaxed), 1);
}

#[tokio::test(start_paused = true)]
async fn flooding_address_does_not_silence_others() {
    let (mut desk, signer) = desk();
    let ours = question("here");
    let answered =
        (0..2 * MAX_ANSWERS).filter(|_| desk.answer(&ours, address(1)).is_some()).count();
    assert_eq!((answered, signer.1.load(Ordering::Relaxed)), (1_000, 1_000));
    assert!(desk.answer(&ours, address(2)).is_some());
    tokio::time::advance(WINDOW).await;
    assert!(
        desk.answer(&ours, address(1)).is_some(),
        "the limit must apply to each second separately"
    );
}
