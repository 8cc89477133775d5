//! The addresses of all pages and forms, one line each. `server::router` puts them behind the gate.

use crate::html::Page;
use crate::pages::documents::{editor, resources, search};
use crate::pages::members::{
    admissions, coordinators, evidence, exceptions, exclusion, hand_over, people, proposals,
    signing, suspensions, tasks,
};
use crate::pages::services::{
    catalogue, home, offer_form, order, order_form, order_review, order_steps, orders, statements,
};
use crate::pages::sites::{clusters, rules, site};
use crate::pages::status::{overview, todo};
use crate::pages::workloads::{
    changes, drain, drills, files, list, logs, moves, new_workload, outages, pods, secrets,
    site_failover, workload,
};
use crate::pages::{self, administration, audit};
use crate::parts::me::Me;
use crate::server::handlers::{Forms, Pages};

/// Returns the routes for all methods but POST.
#[rustfmt::skip]
pub fn pages() -> Pages {
    Pages::default()
        .at("/", async |ui, [], _| if Me::of(&ui).is_only_customer() { home::page(&ui).await } else { overview::page(&ui).await })
        .at("/overview", async |ui, [], _| overview::page(&ui).await)
        .at("/search", async |ui, [], query| search::page(&ui, &query))
        .at("/todo", async |ui, [], _| todo::page(&ui).await)
        .at("/administration", async |ui, [], _| administration::page(&ui))
        .at("/accessibility", async |_, [], _| pages::accessibility())
        .at("/record", async |ui, [], query| audit::page(&ui, &query).await)

        // Pages that are not updated ask for this one, which has only the frame.
        .at("/messages", async |_, [], _| Page::default())

        // Workloads
        .at("/new", async |ui, [], query| new_workload::page(&ui, &query))
        .at("/workloads", async |ui, [], query| list::page(&ui, &query).await)
        .at("/workloads/{name}", async |ui, [name], _| workload::one(&ui, &name).await)
        .at("/workloads/{name}/move", async |ui, [name], query| moves::page(&ui, &name, &query).await)
        .at("/workloads/{name}/drill", async |ui, [name], _| drills::page(&ui, &name).await)
        .at("/workloads/{name}/outages", async |ui, [name], _| outages::page(&ui, &name, None).await)
        .at("/workloads/{name}/outages/{number}", async |ui, [name, number], _| outages::page(&ui, &name, Some(&number)).await)
        .at("/workloads/{name}/files", async |ui, [name], _| files::page(&ui, &name).await)
        .at("/workloads/{name}/output", async |ui, [name], query| logs::page(&ui, &name, &query).await)
        .at("/workloads/{name}/pods", async |ui, [name], _| pods::page(&ui, &name).await)
        .at("/workloads/{name}/secrets", async |ui, [name], _| secrets::page(&ui, &name).await)
        .at("/changes/{name}", async |ui, [name], _| changes::page(&ui, &name).await)

        // Sites
        .at("/sites", async |ui, [], _| site::list(&ui))
        .at("/sites/{name}", async |ui, [name], _| site::one(&ui, &name))
        .at("/sites/{name}/failover", async |ui, [name], _| site_failover::page(&ui, &name).await)
        .at("/sites/{name}/add-cluster", async |ui, [name], _| clusters::adding(&ui, &name))
        .at("/clusters/{name}", async |ui, [name], _| clusters::one(&ui, &name))
        .at("/clusters/{name}/drain", async |ui, [name], _| drain::page(&ui, &name).await)
        .at("/rules", async |ui, [], _| rules::all(&ui).await)
        .at("/rules/{id}", async |ui, [id], _| rules::rule(&ui, &id).await)
        .at("/rules/{kind}/{name}", async |ui, [kind, name], _| rules::one(&ui, &kind, &name).await)

        // Members
        .at("/coordinators", async |ui, [], _| coordinators::page(&ui).await)
        .at("/admissions/{hash}", async |ui, [hash], _| admissions::page(&ui, &hash).await)
        .at("/proposals/{hash}", async |ui, [hash], _| proposals::page(&ui, &hash).await)
        .at("/exceptions/{name}", async |ui, [name], _| exceptions::page(&ui, &name))
        .at("/exclusion", async |ui, [], query| exclusion::begin(&ui, &query).await)
        .at("/directives/{hash}", async |ui, [hash], _| exclusion::held(&ui, &hash).await)
        .at("/tasks/{name}", async |ui, [name], _| tasks::one(&ui, &name))
        .at("/people", async |ui, [], _| people::organisations(&ui))
        .at("/people/{org}", async |ui, [org], _| people::organisation(&ui, &org))
        .at("/people/{org}/{user}", async |ui, [org, user], _| people::person(&ui, &org, &user))
        .at("/evidence", async |ui, [], _| evidence::list(&ui))
        .at("/evidence/{name}", async |ui, [name], _| evidence::one(&ui, &name))

        // Documents
        .at("/apply", async |ui, [], query| editor::write(&ui, &query).await)
        .at("/resources", async |ui, [], _| resources::kinds(&ui))
        .at("/resources/{kind}", async |ui, [kind], query| resources::list(&ui, &kind, &query).await)
        .at("/resources/{kind}/{name}", async |ui, [kind, name], _| resources::one(&ui, &kind, &name).await)

        // Services
        .at("/catalogue", async |ui, [], query| catalogue::list(&ui, &query))
        .at("/catalogue/{name}", async |ui, [name], _| catalogue::one(&ui, &name).await)
        .at("/catalogue/{name}/order", async |ui, [name], query| order_form::placing(&ui, &name, &query))
        .at("/offer", async |ui, [], query| offer_form::page(&ui, &query))
        .at("/orders", async |ui, [], query| orders::list(&ui, &query))
        .at("/orders/{name}", async |ui, [name], _| order::page(&ui, &name).await)
        .at("/orders/{name}/change", async |ui, [name], query| order_form::changing(&ui, &name, &query).await)
        .at("/statements", async |ui, [], query| statements::list(&ui, &query))
        .at("/statements/{name}", async |ui, [name], _| statements::one(&ui, &name).await)
}

/// Returns the routes for POST. Each form does the same as the command, signed with the user's key.
#[rustfmt::skip]
pub fn forms() -> Forms {
    Forms::default()
        .at("/language", async |ui, [], form| Ok(pages::choose_language(&ui, &form)))
        .at("/todo/reviews", async |ui, [], form| todo::review(&ui, &form).await)
        .at("/record/sheet", async |ui, [], form| audit::sheet(&ui, &form).await)

        // Workloads
        .at("/new", async |ui, [], form| Ok(new_workload::look(&ui, &form).await))
        .at("/workloads/{name}/move", async |ui, [name], form| moves::submit(&ui, &name, &form).await)
        .at("/workloads/{name}/output", async |ui, [name], form| logs::file(&ui, &name, &form).await)
        .at("/workloads/{name}/delete", async |ui, [name], form| workload::delete(&ui, &name, &form).await)
        .at("/workloads/{name}/stopped", async |ui, [name], form| workload::confirm_stopped(&ui, &name, &form).await)
        .at("/workloads/{name}/drill/report", async |ui, [name], _| drills::report(&ui, &name))
        .at("/workloads/{name}/outages/{number}/report", async |ui, [name, number], _| outages::report(&ui, &name, &number).await)
        .at("/workloads/{name}/secrets", async |ui, [name], form| secrets::set(&ui, &name, &form).await)
        .at("/workloads/{name}/secrets/replaced", async |ui, [name], form| secrets::confirm_replaced(&ui, &name, &form).await)
        .at("/changes/{name}/close", async |ui, [name], form| changes::close(&ui, &name, &form).await)

        // Sites
        .at("/sites/{name}/add-cluster", async |ui, [name], form| clusters::add(&ui, &name, &form).await)
        .at("/sites/{name}/failover", async |ui, [name], form| site_failover::submit(&ui, &name, &form).await)
        .at("/sites/{name}/maintenance", async |ui, [name], form| site::switch_maintenance(&ui, &name, &form).await)
        .at("/clusters/{name}/maintenance", async |ui, [name], form| drain::switch_maintenance(&ui, &name, &form).await)
        .at("/clusters/{name}/drain", async |ui, [name], form| drain::start(&ui, &name, &form).await)
        .at("/clusters/{name}/drain/stop", async |ui, [name], _| drain::stop(&ui, &name))
        .at("/clusters/{name}/remove", async |ui, [name], form| clusters::remove(&ui, &name, &form).await)
        .at("/rules/{kind}/{name}/measure", async |ui, [kind, name], _| rules::measure(&ui, &kind, &name).await)
        .at("/rules/{kind}/{name}/file", async |ui, [kind, name], form| rules::file(&ui, &kind, &name, &form).await)

        // Members
        .at("/coordinators/upgrade", async |ui, [], form| coordinators::upgrade(&ui, &form).await)
        .at("/coordinators/name", async |ui, [], form| coordinators::name(&ui, &form).await)
        .at("/coordinators/replace/look", async |ui, [], form| coordinators::look(&ui, &form))
        .at("/coordinators/replace/do", async |ui, [], form| coordinators::replace(&ui, &form).await)
        .at("/coordinators/lost", async |ui, [], form| coordinators::lost(&ui, &form).await)
        .at("/coordinators/sealing-key", async |ui, [], _| coordinators::register_sealing_key(&ui).await)
        .at("/coordinators/prove", async |ui, [], _| coordinators::prove(&ui).await)
        .at("/suspensions", async |ui, [], form| suspensions::begin(&ui, &form).await)
        .at("/suspensions/end", async |ui, [], form| suspensions::end(&ui, &form).await)
        .at("/admissions/{hash}/approve", async |ui, [hash], form| admissions::approve(&ui, &hash, &form).await)
        .at("/admissions/{hash}/refuse", async |ui, [hash], form| admissions::refuse(&ui, &hash, &form).await)
        .at("/proposals/{hash}/approve", async |ui, [hash], form| proposals::approve(&ui, &hash, &form).await)
        .at("/proposals/{hash}/withdraw", async |ui, [hash], _| signing::withdraw(&ui, &hash).await)
        .at("/exclusion/draw", async |ui, [], form| exclusion::drawn(&ui, &form).await)
        .at("/exclusion/second", async |ui, [], form| exclusion::second(&ui, &form).await)
        .at("/exclusion/sign", async |ui, [], form| exclusion::sign(&ui, &form).await)
        .at("/exclusion/file", async |_, [], form| exclusion::file(&form))
        .at("/exclusion/report", async |ui, [], form| exclusion::report(&ui, &form).await)
        .at("/exclusion/submit", async |ui, [], form| exclusion::submit(&ui, &form).await)
        .at("/todo/hand-over", async |ui, [], form| hand_over::propose(&ui, &form).await)
        .at("/todo/hand-over/approve", async |ui, [], form| hand_over::approve(&ui, &form).await)
        .at("/tasks", async |ui, [], form| tasks::add(&ui, &form).await)
        .at("/tasks/{name}/done", async |ui, [name], form| tasks::done(&ui, &name, &form).await)
        .at("/people/{org}/invite", async |ui, [org], form| people::invite(&ui, &org, &form).await)
        .at("/people/{org}/{id}/{step}", async |ui, [org, id, step], form| people::change(&ui, &org, &id, &step, &form).await)
        .at("/evidence", async |ui, [], form| evidence::register(&ui, &form).await)
        .at("/evidence/{name}/review", async |ui, [name], form| evidence::review(&ui, &name, &form).await)
        .at("/evidence/{name}/withdraw", async |ui, [name], form| evidence::withdraw(&ui, &name, &form).await)
        .at("/evidence/{name}/compare", async |ui, [name], form| evidence::compare(&ui, &name, &form))
        .at("/exceptions", async |ui, [], form| evidence::ask(&ui, &form).await)
        .at("/exceptions/{name}/approve", async |ui, [name], _| exceptions::approve(&ui, &name).await)
        .at("/exceptions/{name}/end", async |ui, [name], form| exceptions::end(&ui, &name, &form).await)

        // Documents
        .at("/apply/look", async |ui, [], form| Ok(editor::look(&ui, &form).await))
        .at("/apply/do", async |ui, [], form| editor::apply(&ui, &form).await)

        // Services
        .at("/offer", async |ui, [], form| offer_form::look(&ui, &form).await)
        .at("/offer/delivery", async |ui, [], form| offer_form::delivery_file(&ui, &form).await)
        .at("/order-key", async |ui, [], form| orders::set_up_key(&ui, &form).await)
        .at("/orders", async |ui, [], form| order_review::submit(&ui, &form).await)
        .at("/orders/review", async |ui, [], form| order_review::review(&ui, &form).await)
        .at("/orders/{name}/{step}", async |ui, [name, step], form| order_steps::act(&ui, &name, &step, &form).await)
        .at("/statements", async |ui, [], form| statements::file(&ui, &form).await)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// axum panics if two patterns conflict.
    #[test]
    fn patterns_do_not_conflict() {
        assert!(pages().into_router().has_routes());
        assert!(forms().into_router().has_routes());
    }
}
