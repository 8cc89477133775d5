//! Copied images: which of them pods use, and when.

use super::*;
use crate::mirror::MirrorNeeds;

const SITE: &str = "registry.nord.example/web:1-4b82@sha256:4b82";

/// What the site's registry answers. `Off` stands for an agent that copies no images.
#[derive(Clone, Copy)]
enum Registry {
    Off,
    Copying,
    Has,
    Fails,
}

/// Runs rounds until the cluster is settled. Returns the image of the Deployment, and the phase.
fn run(
    toy: &mut Toy,
    copy: &DesiredCopy,
    registry: Registry,
) -> (Option<String>, Option<CopyPhase>) {
    let mut last = None;
    for _ in 0..12 {
        let (fixture, observed) = (ClusterFixture::new(), toy.observe());
        let needs =
            MirrorNeeds::of(copy, &observed, fixture.cluster(), !matches!(registry, Registry::Off));
        let answer = match registry {
            Registry::Off | Registry::Copying => None,
            Registry::Has => Some(Ok(SITE.to_owned())),
            Registry::Fails => Some(Err("no answer".to_owned())),
        };
        let questions = needs.questions().into_iter();
        let mirror = needs.answered(
            &questions.filter_map(|question| Some((question, answer.clone()?))).collect(),
        );
        let context = Context { mirror: Some(&mirror), ..fixture.context() };

        let actions = reconcile(&copy.workload, Some(copy), &observed, HELD, &context);
        actions.iter().for_each(|action| toy.carry_out(&action.act).unwrap());
        toy.settle();
        last = phase(&actions);
    }

    let web = toy.objects.iter().find(|(key, _)| key.kind.kind == "Deployment");
    let image = web.map(|(_, web)| &web["spec"]["template"]["spec"]["containers"][0]["image"]);
    (image.and_then(|image| image.as_str()).map(str::to_owned), last)
}

fn ready(image: &str) -> (Option<String>, Option<CopyPhase>) {
    (Some(image.to_owned()), Some(CopyPhase::Ready))
}

fn changed() -> serde_json::Value {
    let mut body = deployment();
    body["spec"]["template"]["spec"]["containers"][0]["args"] = json!(["-w"]);
    body
}

#[test]
fn new_pods_wait_for_the_copy_of_their_image() {
    let (mut toy, copy) = (Toy::default(), copy(PARALLEL, DesiredRole::Active, 1, &bodies()));
    let (image, phase) = run(&mut toy, &copy, Registry::Copying);
    assert!(
        image.is_none()
            && matches!(phase, Some(CopyPhase::Starting { reason }) if reason.contains("web:1"))
    );
    assert_eq!(run(&mut toy, &copy, Registry::Has), ready(SITE));

    let mut toy = Toy::default();
    assert_eq!(
        run(&mut toy, &copy, Registry::Fails),
        ready("web:1"),
        "without a copy, pods use the original"
    );
}

#[test]
fn copying_restarts_nothing_when_it_begins_or_ends() {
    let (mut toy, first) = (Toy::default(), copy(PARALLEL, DesiredRole::Active, 1, &bodies()));
    assert_eq!(run(&mut toy, &first, Registry::Off), ready("web:1"));
    for registry in [Registry::Copying, Registry::Has, Registry::Fails, Registry::Has] {
        assert_eq!(run(&mut toy, &first, registry), ready("web:1"));
    }
    // Only a new template uses the copy, and keeps it.
    let second = copy(PARALLEL, DesiredRole::Active, 1, &[changed()]);
    assert_eq!(run(&mut toy, &second, Registry::Has), ready(SITE));
    for registry in [Registry::Fails, Registry::Copying, Registry::Off] {
        assert_eq!(run(&mut toy, &second, registry), ready(SITE));
    }
    assert_eq!(
        run(&mut toy, &first, Registry::Off),
        ready("web:1"),
        "a new template uses no copy without the option"
    );
}

#[test]
fn standby_starts_with_images_that_it_copied_in_advance() {
    let standby = copy(EXCLUSIVE, DesiredRole::Standby, 0, &bodies());
    let active = copy(EXCLUSIVE, DesiredRole::Active, 1, &bodies());
    let mut toy = Toy::default();
    for registry in [Registry::Copying, Registry::Fails] {
        let (_, phase) = run(&mut toy, &standby, registry);
        assert!(matches!(phase, Some(CopyPhase::Starting { reason }) if reason.contains("web:1")));
    }
    assert_eq!(run(&mut toy, &standby, Registry::Has).1, Some(CopyPhase::Ready));
    assert_eq!(run(&mut toy, &active, Registry::Copying), ready(SITE));

    // A copy that the registry has lost does not prevent a failover.
    let mut toy = Toy::default();
    assert_eq!(run(&mut toy, &standby, Registry::Has).1, Some(CopyPhase::Ready));
    assert!(matches!(run(&mut toy, &standby, Registry::Fails).1, Some(CopyPhase::Starting { .. })));
    assert_eq!(run(&mut toy, &active, Registry::Fails), ready("web:1"));
}
