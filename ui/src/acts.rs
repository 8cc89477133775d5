//! Handles submitted forms. Each does the same as the command, signed with the user's key.

use verbund_client::failure::Failure;
use verbund_client::{Move, from_resource, now, say};
use verbund_identity::directive::from_file;
use verbund_model::resource::{Action, Admission, Proposal};
use verbund_model::view::Kind;
use verbund_model::{Accepted, ClusterName, Command, WorkloadName};
use verbund_operations::members::directive::submit::hand_in_anywhere;
use verbund_operations::members::{admission, directive, proposal};
use verbund_operations::workloads::drill::Report;
use verbund_texts::{Lang, t};
use verbund_view::report::{html, whom};

use crate::WebUi;
use crate::html::Tone;
use crate::pages::{
    Done, clusters, coordinators, decisions, documents, drain, drills, exclusion, hand_over, logs, moves, new_workload,
    order_form, orders, people, proofs, record, secrets, signing, statements, tasks, todo,
};
use crate::parts::{exceptions, reviews, suspensions};
use crate::server::input::Input;

/// Handles the form that was submitted to `path`. If this fails, nothing was changed, or the error reports an unknown outcome.
pub async fn act(ui: &WebUi, path: &str, form: &Input) -> Result<Done, Failure> {
    let segments: Vec<&str> = path.split('/').skip(1).collect();
    let to_do = |()| Done::Redirect("/todo".to_owned());
    match segments.as_slice() {
        ["language"] => {
            ui.chosen.set(Some(Lang::from_locale(form.get("language"))));
            ui.live.changed();
            Ok(Done::Redirect(local_path(form.get("back"))))
        }
        ["workloads", name, "move"] => relocate(ui, &name.parse()?, form).await,
        ["workloads", name, "output"] => logs::file(ui, &name.parse()?, form).await,
        ["workloads", name, "delete"] => {
            form.sure()?;
            ui.write(t!("about-delete", what = *name), Command::DeleteWorkload { name: name.parse()? }).await?;
            Ok(Done::Redirect("/workloads".to_owned()))
        }
        ["new"] => Ok(Done::Page(new_workload::look(ui, form).await)),
        ["todo", "reviews"] => todo::review(ui, form).await.map(to_do),
        ["todo", "hand-over"] => hand_over::propose(ui, form).await.map(to_do),
        ["todo", "hand-over", "approve"] => hand_over::approve(ui, form).await.map(to_do),
        ["workloads", name, "drill", "report"] => {
            let (name, content) = drills::report(ui, name)?;
            Ok(Done::File { name, content })
        }
        ["workloads", name, "secrets"] => {
            secrets::set(ui, &name.parse()?, form).await?;
            Ok(Done::Redirect(format!("/workloads/{name}/secrets")))
        }
        ["workloads", name, "stopped"] => {
            if !form.has("stopped") {
                return Err(Failure::usage(t!("page-not-vouched")).remedy(t!("page-tick")));
            }
            let (workload, cluster): (WorkloadName, ClusterName) = (name.parse()?, form.get("cluster").parse()?);
            let about = t!("about-fence", workload = workload.to_string(), cluster = cluster.to_string());
            let epoch = form.get("epoch").parse()?;
            ui.write(about, Command::ConfirmFence { workload, cluster, epoch }).await?;
            ui.live.hurry();
            Ok(Done::Redirect(format!("/workloads/{name}")))
        }
        ["changes", name, "close"] => {
            let about = t!("about-close-change", name = *name);
            let review = form.get("review").to_owned();
            ui.write(about, Command::CloseChange { name: name.parse()?, review }).await?;
            Ok(Done::Redirect(format!("/changes/{name}")))
        }
        ["coordinators", "upgrade"] => {
            let format = form.get("format").parse()?;
            let action = Action::SwitchOn { format };
            ui.write(t!("about-upgrade", format = format), Command::Propose { action }).await?;
            Ok(Done::Redirect("/".to_owned()))
        }
        ["coordinators", "name"] => {
            coordinators::name(ui, form).await?;
            Ok(Done::Redirect("/coordinators".to_owned()))
        }
        ["coordinators", "replace", "look"] => coordinators::look(ui, form).map(Done::Page),
        ["coordinators", "replace", "do"] => {
            coordinators::replace(ui, form).await?;
            Ok(Done::Redirect("/".to_owned()))
        }
        ["coordinators", "lost"] => {
            coordinators::lost(ui, form).await?;
            Ok(Done::Redirect("/coordinators".to_owned()))
        }
        ["suspensions"] => suspensions::begin(ui, form).await.map(Done::Redirect),
        ["suspensions", "end"] => suspensions::end(ui, form).await.map(Done::Redirect),
        ["coordinators", "sealing-key"] => {
            ui.write_if(directive::sealed::register(&ui.client).await?).await?;
            Ok(Done::Redirect("/coordinators".to_owned()))
        }
        ["coordinators", "prove"] => {
            ui.write(t!("about-prove"), Command::ProveCoordinator {}).await?;
            Ok(Done::Redirect("/coordinators".to_owned()))
        }
        ["admissions", hash, verb @ ("approve" | "refuse")] => {
            let resource = ui.live.one(Kind::Admission, hash).ok_or_else(gone)?;
            admit(ui, &from_resource(&resource)?, *verb == "approve", form).await
        }
        ["proposals", hash, "approve"] => {
            let (proposal, federation) = decisions::proposed(ui, hash).await?.ok_or_else(gone)?;
            let proposal: Proposal = from_resource(&proposal)?;
            if directive::drafted(&proposal).is_some() {
                return signing::sign(ui, &federation, &proposal, form).await.map(Done::Redirect);
            }
            let about = t!("about-approve", hash = proposal.hash.short());
            let agreement = proposal::agreement(&ui.client, &proposal).await?;
            ui.write(about, agreement).await?;
            Ok(Done::Redirect(format!("/proposals/{hash}")))
        }
        ["proposals", hash, "withdraw"] => signing::withdraw(ui, hash.parse()?).await.map(Done::Page),
        ["exceptions", name, "approve"] => {
            let about = t!("about-approve-exception", name = *name);
            ui.write(about, Command::ApproveException { name: name.parse()? }).await?;
            Ok(Done::Redirect(format!("/exceptions/{name}")))
        }
        ["exceptions", name, "end"] => exceptions::end(ui, name, form).await.map(Done::Redirect),
        ["evidence", name, "review"] => reviews::review(ui, name, form).await.map(Done::Redirect),
        ["sites", site, "add-cluster"] => clusters::add(ui, site, form).await.map(Done::Page),
        ["sites", site, "maintenance"] => {
            clusters::cordon(ui, clusters::of_site(ui, site), form.has("on")).await?;
            Ok(Done::Redirect(format!("/sites/{site}")))
        }
        ["clusters", name, "maintenance"] => {
            drain::switch_maintenance(ui, name.parse()?, form).await?;
            Ok(Done::Redirect(format!("/clusters/{name}")))
        }
        ["clusters", name, "drain"] => {
            drain::start(ui, &name.parse()?, form).await?;
            Ok(Done::Redirect(format!("/clusters/{name}#maintenance")))
        }
        ["clusters", name, "drain", "stop"] => {
            ui.drains.of(&name.parse()?).ok_or_else(gone)?.stop.notify_one();
            Ok(Done::Redirect(format!("/clusters/{name}#maintenance")))
        }
        ["clusters", name, "remove"] => {
            form.sure()?;
            let about = t!("about-remove-cluster", cluster = *name);
            ui.write(about, Command::RemoveCluster { name: name.parse()? }).await?;
            Ok(Done::Redirect("/sites".to_owned()))
        }
        ["people", organisation, "invite"] => people::invite(ui, organisation, form).await.map(Done::Page),
        ["people", organisation, user, step] => {
            people::change(ui, organisation, user, step, form).await.map(Done::Redirect)
        }
        ["evidence"] => proofs::register(ui, form).await.map(Done::Redirect),
        ["evidence", name, "withdraw"] => proofs::withdraw(ui, name, form).await.map(Done::Redirect),
        ["evidence", name, "compare"] => proofs::compare(ui, name, form).map(Done::Page),
        ["exceptions"] => proofs::ask(ui, form).await.map(Done::Redirect),
        ["apply", "look"] => Ok(Done::Page(documents::look(ui, form).await)),
        ["apply", "do"] => documents::apply(ui, form).await.map(Done::Page),
        ["record", "sheet"] => {
            Ok(Done::File { name: "verbund-audit.csv".to_owned(), content: record::sheet(ui, form).await? })
        }
        ["order-key"] => orders::set_up_key(ui).await.map(|()| Done::Redirect(local_path(form.get("back")))),
        ["orders"] => order_form::submit(ui, form).await.map(Done::Redirect),
        ["orders", name, step] => {
            orders::act(ui, &name.parse()?, step, form).await?.ok_or_else(gone)?;
            Ok(Done::Redirect(format!("/orders/{name}")))
        }
        ["statements"] => statements::file(ui, form).await,
        ["tasks"] => tasks::add(ui, form).await.map(Done::Redirect),
        ["tasks", name, "done"] => tasks::done(ui, name, form).await?.map(Done::Redirect).ok_or_else(gone),
        ["exclusion", step] => exclude(ui, step, form).await,
        _ => Err(gone()),
    }
}

fn gone() -> Failure {
    Failure::new(t!("page-gone")).remedy(t!("page-gone-remedy"))
}

/// Returns `path` if it is on this page, otherwise `/`. So a forged form cannot redirect the user to another server.
fn local_path(path: &str) -> String {
    let is_own = path.starts_with('/') && !path.starts_with("//") && !path.contains(['\\', '\r', '\n']);
    if is_own { path.to_owned() } else { "/".to_owned() }
}

async fn relocate(ui: &WebUi, name: &WorkloadName, form: &Input) -> Result<Done, Failure> {
    let (how, to) = (moves::how(form.get("how")), form.get("to"));
    let plan = moves::move_plan(ui, name, how, to).await?;
    if !plan.alive.is_empty() && !form.has("accept-loss") {
        return Err(Failure::new(t!("failover-alive", clusters = plan.alive.join(", "))).remedy(t!("page-tick")));
    }
    if let Some(lacking) = plan.lacking.as_ref().filter(|_| !form.has("accept-loss")) {
        return Err(Failure::new(t!("failover-rows", cluster = lacking.cluster.to_string())).remedy(t!("page-tick")));
    }
    if plan.starts_empty && !form.has("start-empty") {
        return Err(Failure::new(t!("page-not-agreed", workload = name.to_string())).remedy(t!("page-tick")));
    }
    if let Some(warning) = plan.no_standby.as_ref().filter(|_| !form.has("no-standby")) {
        return Err(Failure::new(warning.as_str()).remedy(t!("page-tick")));
    }
    let emergency = Some(form.get("emergency")).filter(|reason| !reason.is_empty()).map(str::to_owned);
    if let Some(not_now) = plan.closed.filter(|_| emergency.is_none()) {
        return Err(Failure::new(not_now));
    }
    let target: Option<ClusterName> = if to.is_empty() { None } else { Some(to.parse()?) };
    let workload = name.clone();
    let (about, command) = match (how, target) {
        (Move::Relocate, Some(to)) => {
            let about = t!("about-relocate", workload = name.to_string(), cluster = to.to_string());
            (about, Command::Relocate { workload, to, emergency })
        }
        (Move::Relocate, None) => return Err(Failure::usage(t!("page-choose-target"))),
        (Move::Failback, _) => {
            (t!("about-failback", workload = name.to_string()), Command::Failback { workload, emergency })
        }
        (Move::Drill, _) => {
            let about = t!("about-drill", workload = name.to_string());
            let accepted = ui.client.write(about, Command::StartDrill { workload, emergency }).await?;
            if let Accepted::Changed { version } = accepted {
                let placed = ui.live.one(Kind::Placement, name.as_str());
                ui.live.drills.begin(Report::new(&plan.known, &plan.dry, now()), version, placed.as_deref());
            }
            ui.live.hurry();
            return Ok(Done::Redirect(format!("/workloads/{name}/drill")));
        }
        (Move::Failover, to) => {
            let accept_loss = form.has("accept-loss");
            (t!("about-failover", workload = name.to_string()), Command::Failover { workload, to, accept_loss })
        }
    };
    ui.write(about.as_str(), command).await?;
    ui.results.tell(Tone::Info, t!("page-started", about = about));
    ui.live.hurry();
    Ok(Done::Redirect(format!("/workloads/{name}")))
}

async fn admit(ui: &WebUi, admission: &Admission, approves: bool, form: &Input) -> Result<Done, Failure> {
    let name = admission.request.site.to_string();
    let (about, command) = if approves {
        // The code was read out on the telephone, so the user has talked to the site's operator.
        admission::check(&ui.client, admission, &form.get("code").parse()?).await?;
        (t!("about-approve-site", site = name), Command::Approve { subject: admission.hash })
    } else {
        let reason = form.get("reason").to_owned();
        (t!("about-refuse-site", site = name), Command::RefuseAdmission { request: admission.hash, reason })
    };
    ui.write(about, command).await?;
    Ok(Done::Redirect(format!("/admissions/{}", admission.hash)))
}

async fn exclude(ui: &WebUi, step: &str, form: &Input) -> Result<Done, Failure> {
    let text = form.get("directive");
    match step {
        "draw" => exclusion::drawn(ui, form).await.map(Done::Page),
        "second" => exclusion::second(ui, text).await.map(Done::Page),
        "sign" => {
            form.sure()?;
            exclusion::sign(ui, form).await
        }
        "file" => {
            let number = directive::parse(&from_file(text.as_bytes())?)?.number;
            Ok(Done::File { name: format!("directive-{number}.json"), content: text.as_bytes().to_vec() })
        }
        "report" => {
            let report =
                verbund_operations::members::directive::report::Report::of(&ui.client, form.get("hash")).await?;
            let name = format!("{}.html", t!("page-report-file", who = whom(&report.exclusion.directive.order)));
            Ok(Done::File { name, content: html(&report.exclusion, report.view.as_ref()).into_bytes() })
        }
        "submit" => {
            form.sure()?;
            let view = hand_in_anywhere(&ui.client, text.as_bytes(), &say).await?;
            ui.live.hurry();
            Ok(Done::Redirect(format!("/directives/{}", view.hash)))
        }
        _ => Err(gone()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn redirects_stay_on_this_server() {
        assert_eq!(local_path("/workloads?q=kfz"), "/workloads?q=kfz");
        for elsewhere in ["//evil.example", "https://evil.example", "/\\evil.example", "", "/a\r\nSet-Cookie: x"] {
            assert_eq!(local_path(elsewhere), "/", "{elsewhere}");
        }
    }
}
