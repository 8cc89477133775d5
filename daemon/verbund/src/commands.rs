//! The tree of commands, and the handler of each. Arguments and handlers are in the folders of
//! their features.

use std::path::PathBuf;

use clap::{ArgMatches, Subcommand};
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;

use crate::app::App;
use crate::audit;
use crate::cli::{ConfigFile, OwnOr, completion, man};
use crate::members::coordinator::appoint;
use crate::members::directive::repair;
use crate::members::{
    checklist, coordinator, crypto, decide, evidence, exception, finding, invitation, node, org,
    policy, recover, role, site, task, timings, upgrade, user,
};
use crate::resources::{delete, describe, get, retry};
use crate::services::{order, portal};
use crate::site::{alarm, backup, check, config, context, found, join, keys, network};
use crate::status::{self, capacity, ui};
use crate::workloads::{
    agent, apply, cluster, consent, drill, events, fence, files, guard, logs, moves, plan, pods,
    secret, ticket, why, workload,
};

/// The commands, in the order of the main help.
#[derive(Subcommand)]
pub enum Command {
    Status(status::StatusArgs),
    Get(OwnOr<get::Get, Get>),
    Describe(OwnOr<describe::Describe, Describe>),
    Why(why::Why),
    Logs(logs::Logs),
    #[command(subcommand)]
    Audit(audit::AuditCommand),
    Ui(ui::Ui),

    Plan(plan::Plan),
    Apply(apply::Apply),
    Delete(OwnOr<delete::Delete, Delete>),
    Move(moves::Move),
    Failover(moves::Failover),
    Drill(drill::Drill),
    #[command(subcommand)]
    Secret(secret::SecretCommand),
    #[command(subcommand)]
    Create(Create),
    #[command(subcommand)]
    Update(Update),
    #[command(subcommand)]
    Close(Close),
    #[command(subcommand)]
    Order(order::OrderCommand),
    Portal(portal::Portal),

    Approve(OwnOr<decide::Approve, Approve>),
    Reject(OwnOr<decide::Reject, Reject>),
    Submit(decide::Submit),
    Invite(invitation::Invite),
    #[command(subcommand)]
    Suspend(Suspend),
    #[command(subcommand)]
    Resume(Resume),
    #[command(subcommand)]
    Exclude(Exclude),
    #[command(subcommand)]
    Coordinator(coordinator::CoordinatorCommand),
    #[command(subcommand)]
    Federation(Federation),

    Found(Box<found::FoundFederation>),
    Join(Box<join::Join>),
    #[command(subcommand)]
    Leave(Leave),
    Serve(config::Serve),
    #[command(args_conflicts_with_subcommands = true)]
    Check {
        #[command(flatten)]
        args: check::Check,
        #[command(subcommand)]
        command: Option<Check>,
    },
    #[command(subcommand)]
    Node(Node),
    #[command(subcommand)]
    Cluster(Cluster),
    #[command(subcommand)]
    Keys(Box<keys::KeysCommand>),
    #[command(subcommand)]
    Backup(backup::BackupCommand),

    #[command(subcommand)]
    Context(context::ContextCommand),
    Retry(retry::Retry),
    Completion {
        #[arg(value_enum)]
        shell: completion::Shell,
    },
    Man {
        #[arg(value_name = "DIR")]
        directory: PathBuf,
    },
    #[command(subcommand)]
    Guard(guard::GuardCommand),
    Version,
}

#[derive(Subcommand)]
pub enum Get {
    Capacity,
    Coordinators,
    Events(events::GetEvents),
    Pods(pods::GetPods),
}

#[derive(Subcommand)]
pub enum Describe {
    Crypto,
    Exclusion(checklist::DescribeExclusion),
    Files(files::DescribeFiles),
    Standby(workload::DescribeStandby),
    Timings,
}

#[derive(Subcommand)]
pub enum Delete {
    Data(workload::DeleteData),
    Key(user::DeleteKey),
    Role(role::DeleteRole),
}

#[derive(Subcommand)]
pub enum Create {
    Administrator(org::CreateAdministrator),
    Change(ticket::CreateChange),
    Consent(consent::CreateConsent),
    Exception(exception::CreateException),
    Finding(finding::CreateFinding),
    Incident(ticket::CreateIncident),
    Key(user::CreateKey),
    OrderKey(order::CreateOrderKey),
    Org(org::CreateOrg),
    Role(role::CreateRole),
    Task(task::CreateTask),
    User(user::CreateUser),
}

#[derive(Subcommand)]
pub enum Update {
    Cluster(cluster::UpdateCluster),
    Node(node::UpdateNode),
    Org(org::UpdateOrg),
    Site(site::UpdateSite),
    Workload(workload::UpdateWorkload),
}

#[derive(Subcommand)]
pub enum Close {
    Change(ticket::CloseChange),
    Incident(ticket::CloseIncident),
    Task(task::CloseTask),
}

#[derive(Subcommand)]
pub enum Approve {
    Appointment(appoint::ApproveAppointment),
    Evidence(evidence::ApproveEvidence),
    Exception(exception::ApproveException),
    Order(order::ApproveOrder),
    Site(site::ApproveSite),
}

#[derive(Subcommand)]
pub enum Reject {
    Appointment(appoint::RejectAppointment),
    Evidence(evidence::RejectEvidence),
    Exception(exception::RejectException),
    Order(order::Declining),
    Site(site::RejectSite),
}

#[derive(Subcommand)]
pub enum Suspend {
    Org(org::SuspendOrg),
    Site(site::SuspendSite),
}

#[derive(Subcommand)]
pub enum Resume {
    Org(org::ResumeOrg),
    Site(site::ResumeSite),
}

#[derive(Subcommand)]
pub enum Exclude {
    Org(org::ExcludeOrg),
    Site(site::ExcludeSite),
}

#[derive(Subcommand)]
pub enum Federation {
    Recover(recover::FederationRecover),
    ReplaceRoot(site::FederationReplaceRoot),
    SetCrypto(crypto::FederationSetCrypto),
    SetPolicy(policy::FederationSetPolicy),
    SetTime(repair::Options),
    SetTimings(timings::FederationSetTimings),
    Upgrade(upgrade::FederationUpgrade),
    WaiveWait(repair::Options),
}

#[derive(Subcommand)]
pub enum Leave {
    Org(org::LeaveOrg),
    Site(site::LeaveSite),
}

#[derive(Subcommand)]
pub enum Check {
    Config(ConfigFile),
    Network(ConfigFile),
}

#[derive(Subcommand)]
pub enum Node {
    ClearAlarms(alarm::NodeClearAlarms),
    Config(ConfigFile),
    FirewallRules(ConfigFile),
    #[command(flatten)]
    Other(node::NodeCommand),
}

#[derive(Subcommand)]
pub enum Cluster {
    Agent(Box<agent::ClusterAgent>),
    ConfirmStopped(fence::ClusterConfirmStopped),
    #[command(flatten)]
    Other(cluster::ClusterCommand),
}

/// Calls the handler of a command. `matches` has the flags that are settings of the configuration.
pub async fn dispatch(app: &App, command: Command, matches: &ArgMatches) -> Result<Exit, Failure> {
    match command {
        Command::Status(args) => status::run(app, args).await,
        Command::Get(command) => match command {
            OwnOr::Own(args) => get::run(app, args).await,
            OwnOr::Subcommand(Get::Capacity) => capacity::run(app).await,
            OwnOr::Subcommand(Get::Coordinators) => coordinator::get_coordinators(app).await,
            OwnOr::Subcommand(Get::Events(args)) => events::run(app, args).await,
            OwnOr::Subcommand(Get::Pods(args)) => pods::run(app, args).await,
        },
        Command::Describe(command) => match command {
            OwnOr::Own(args) => describe::run(app, args).await,
            OwnOr::Subcommand(Describe::Crypto) => crypto::describe_crypto(app).await,
            OwnOr::Subcommand(Describe::Exclusion(args)) => checklist::run(app, args).await,
            OwnOr::Subcommand(Describe::Files(args)) => files::run(app, args).await,
            OwnOr::Subcommand(Describe::Standby(args)) => {
                workload::describe_standby(app, args).await
            }
            OwnOr::Subcommand(Describe::Timings) => timings::describe_timings(app).await,
        },
        Command::Why(args) => why::run(app, args).await,
        Command::Logs(args) => logs::run(app, args).await,
        Command::Audit(command) => audit::run(app, command).await,
        Command::Ui(args) => ui::run(app, args).await,

        Command::Plan(args) => plan::run(app, args).await,
        Command::Apply(args) => apply::run(app, args).await,
        Command::Delete(command) => match command {
            OwnOr::Own(args) => delete::run(app, args).await,
            OwnOr::Subcommand(Delete::Data(args)) => workload::delete_data(app, args).await,
            OwnOr::Subcommand(Delete::Key(args)) => user::delete_key(app, args).await,
            OwnOr::Subcommand(Delete::Role(args)) => role::delete_role(app, args).await,
        },
        Command::Move(args) => moves::run(app, args).await,
        Command::Failover(args) => moves::failover(app, args).await,
        Command::Drill(args) => drill::run(app, args).await,
        Command::Secret(command) => secret::run(app, command).await,
        Command::Create(command) => match command {
            Create::Administrator(args) => org::create_administrator(app, args).await,
            Create::Change(args) => ticket::create_change(app, args).await,
            Create::Consent(args) => consent::create_consent(app, args).await,
            Create::Exception(args) => exception::create_exception(app, args).await,
            Create::Finding(args) => finding::create_finding(app, args).await,
            Create::Incident(args) => ticket::create_incident(app, args).await,
            Create::Key(args) => user::create_key(app, args).await,
            Create::OrderKey(args) => order::create_order_key(app, args).await,
            Create::Org(args) => org::create_org(app, args).await,
            Create::Role(args) => role::create_role(app, args).await,
            Create::Task(args) => task::create_task(app, args).await,
            Create::User(args) => user::create_user(app, args).await,
        },
        Command::Update(command) => match command {
            Update::Cluster(args) => cluster::update_cluster(app, args).await,
            Update::Node(args) => node::update_node(app, args).await,
            Update::Org(args) => org::update_org(app, args).await,
            Update::Site(args) => site::update_site(app, args).await,
            Update::Workload(args) => workload::update_workload(app, args).await,
        },
        Command::Close(command) => match command {
            Close::Change(args) => ticket::close_change(app, args).await,
            Close::Incident(args) => ticket::close_incident(app, args).await,
            Close::Task(args) => task::close_task(app, args).await,
        },
        Command::Order(command) => order::run(app, command).await,
        Command::Portal(args) => portal::run(app, args).await,

        Command::Approve(command) => match command {
            OwnOr::Own(args) => decide::approve(app, args).await,
            OwnOr::Subcommand(Approve::Appointment(args)) => {
                appoint::approve_appointment(app, args)
            }
            OwnOr::Subcommand(Approve::Evidence(args)) => {
                evidence::approve_evidence(app, args).await
            }
            OwnOr::Subcommand(Approve::Exception(args)) => {
                exception::approve_exception(app, args).await
            }
            OwnOr::Subcommand(Approve::Order(args)) => order::approve_order(app, args).await,
            OwnOr::Subcommand(Approve::Site(args)) => site::approve_site(app, args).await,
        },
        Command::Reject(command) => match command {
            OwnOr::Own(args) => decide::reject(app, args).await,
            OwnOr::Subcommand(Reject::Appointment(args)) => {
                appoint::reject_appointment(app, args).await
            }
            OwnOr::Subcommand(Reject::Evidence(args)) => evidence::reject_evidence(app, args).await,
            OwnOr::Subcommand(Reject::Exception(args)) => {
                exception::reject_exception(app, args).await
            }
            OwnOr::Subcommand(Reject::Order(args)) => order::reject_order(app, args).await,
            OwnOr::Subcommand(Reject::Site(args)) => site::reject_site(app, args).await,
        },
        Command::Submit(args) => decide::submit(app, args).await,
        Command::Invite(args) => invitation::invite(app, args).await,
        Command::Suspend(command) => match command {
            Suspend::Org(args) => org::suspend_org(app, args).await,
            Suspend::Site(args) => site::suspend_site(app, args).await,
        },
        Command::Resume(command) => match command {
            Resume::Org(args) => org::resume_org(app, args).await,
            Resume::Site(args) => site::resume_site(app, args).await,
        },
        Command::Exclude(command) => match command {
            Exclude::Org(args) => org::exclude_org(app, args).await,
            Exclude::Site(args) => site::exclude_site(app, args).await,
        },
        Command::Coordinator(command) => coordinator::run(app, command).await,
        Command::Federation(command) => match command {
            Federation::Recover(args) => recover::recover(app, args).await,
            Federation::ReplaceRoot(args) => site::replace_root(app, args).await,
            Federation::SetCrypto(args) => crypto::set_crypto(app, args).await,
            Federation::SetPolicy(args) => policy::set_policy(app, args).await,
            Federation::SetTime(args) => repair::set_time(app, args).await,
            Federation::SetTimings(args) => timings::set_timings(app, args).await,
            Federation::Upgrade(args) => upgrade::upgrade(app, args).await,
            Federation::WaiveWait(args) => repair::waive_wait(app, args).await,
        },

        Command::Found(args) => found::run(app, *args),
        Command::Join(args) => join::run(app, *args).await,
        Command::Leave(command) => match command {
            Leave::Org(args) => org::leave_org(app, args).await,
            Leave::Site(args) => site::leave_site(app, args).await,
        },
        Command::Serve(args) => config::serve(app, &args.config, matches).await,
        Command::Check { args, command } => match command {
            None => check::run(app, args, matches).await,
            Some(Check::Config(args)) => config::check_config(app, args, matches),
            Some(Check::Network(args)) => network::check_network(app, args, matches).await,
        },
        Command::Node(command) => match command {
            Node::ClearAlarms(args) => alarm::clear(app, args).await,
            Node::Config(args) => config::node_config(app, args, matches),
            Node::FirewallRules(args) => network::firewall_rules(app, args, matches).await,
            Node::Other(command) => node::run(app, command).await,
        },
        Command::Cluster(command) => match command {
            Cluster::Agent(args) => agent::serve(app, &args).await,
            Cluster::ConfirmStopped(args) => fence::confirm_stopped(app, args).await,
            Cluster::Other(command) => cluster::run(app, command).await,
        },
        Command::Keys(command) => keys::run(app, *command).await,
        Command::Backup(command) => backup::run(app, command).await,

        Command::Context(command) => context::run(app, command).await,
        Command::Retry(args) => retry::run(app, &args.file).await,
        Command::Completion { shell } => completion::run(shell),
        Command::Man { directory } => man::run(&directory),
        Command::Guard(_) => unreachable!("main runs the guard before it creates the runtime"),
        Command::Version => version(app),
    }
}

fn version(app: &App) -> Result<Exit, Failure> {
    let version = serde_json::json!({ "version": env!("CARGO_PKG_VERSION") });
    app.output.value(&version, || format!("verbund {}\n", env!("CARGO_PKG_VERSION")))?;
    Ok(Exit::Ok)
}
