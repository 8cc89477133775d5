//! A job takes no host name from another workload.

use verbund_model::resource::UserRole;

use super::Scene;
use crate::neighbours::{apply, ingress};

#[test]
fn job_shares_a_host_only_after_a_person() {
    let mut scene = Scene::new();
    let job = scene.sign_in(&[UserRole::Softwarebetreiber]);
    scene.market.provide(apply("b", "portal", &[ingress("a.example")]));

    for host in ["a.example", "*.example"] {
        scene.market.refused(&job, apply("b", "db", &[ingress(host)]), "needs a personal key");
    }
    scene.market.scenario.federation.act(&job, apply("b", "db", &[ingress("b.example")]));

    scene.market.provide(apply("b", "db", &[ingress("a.example")]));
    let release = apply("b", "db", &[ingress("a.example"), ingress("c.example")]);
    scene.market.scenario.federation.act(&job, release);
}
