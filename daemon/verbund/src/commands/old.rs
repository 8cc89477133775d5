//! Commands of earlier releases without an exact equivalent today. They work, but the help does not
//! list them.

use clap::Subcommand;
use verbund_client::exit::Exit;
use verbund_client::failure::Failure;

use crate::app::App;
use crate::members::{
    crypto, directive, evidence, exception, finding, invitation, org, policy, proposal, recover,
    role, site, task, upgrade, user,
};
use crate::resources::{get, watch};
use crate::workloads::{agent, consent, moves, ticket, workload};

#[derive(Subcommand)]
pub enum OldCommand {
    Failback(moves::Failback),
    List(get::List),
    Watch(watch::Watch),
    #[command(subcommand)]
    Agent(agent::AgentCommand),
    #[command(subcommand)]
    Change(ticket::ChangeCommand),
    #[command(subcommand)]
    Consent(consent::ConsentCommand),
    #[command(subcommand)]
    Crypto(crypto::CryptoCommand),
    #[command(subcommand)]
    Directive(directive::DirectiveCommand),
    #[command(subcommand)]
    Evidence(evidence::EvidenceCommand),
    #[command(subcommand)]
    Exception(exception::ExceptionCommand),
    #[command(subcommand)]
    Finding(finding::FindingCommand),
    #[command(subcommand)]
    Incident(ticket::IncidentCommand),
    #[command(subcommand)]
    Invitation(invitation::InvitationCommand),
    #[command(subcommand)]
    Org(org::OrgCommand),
    #[command(subcommand)]
    Policy(policy::PolicyCommand),
    #[command(subcommand)]
    Proposal(proposal::ProposalCommand),
    #[command(subcommand)]
    Recover(recover::RecoverCommand),
    #[command(subcommand)]
    Role(role::RoleCommand),
    #[command(subcommand)]
    Site(site::SiteCommand),
    #[command(subcommand)]
    Task(task::TaskCommand),
    #[command(subcommand)]
    Upgrade(upgrade::UpgradeCommand),
    #[command(subcommand)]
    User(user::UserCommand),
    #[command(subcommand)]
    Workload(workload::WorkloadCommand),
    #[command(subcommand)]
    Alarm(Renamed),
    #[command(subcommand)]
    Config(Renamed),
    #[command(subcommand)]
    Fence(Renamed),
    #[command(subcommand)]
    Network(Renamed),
    #[command(subcommand)]
    Timings(Renamed),
}

/// A group whose commands all have new names. Only its help is left.
#[derive(Subcommand)]
pub enum Renamed {}

pub async fn dispatch(app: &App, command: OldCommand) -> Result<Exit, Failure> {
    match command {
        OldCommand::Failback(args) => moves::failback(app, args).await,
        OldCommand::List(args) => get::list(app, args).await,
        OldCommand::Watch(args) => watch::run(app, args).await,
        OldCommand::Agent(command) => agent::run(app, command).await,
        OldCommand::Change(command) => ticket::change(app, command).await,
        OldCommand::Consent(command) => consent::run(app, command).await,
        OldCommand::Crypto(command) => crypto::run(app, command).await,
        OldCommand::Directive(command) => directive::run(app, command).await,
        OldCommand::Evidence(command) => evidence::run(app, command).await,
        OldCommand::Exception(command) => exception::run(app, command).await,
        OldCommand::Finding(command) => finding::run(app, command).await,
        OldCommand::Incident(command) => ticket::incident(app, command).await,
        OldCommand::Invitation(command) => invitation::run(app, command).await,
        OldCommand::Org(command) => org::run(app, command).await,
        OldCommand::Policy(command) => policy::run(app, command).await,
        OldCommand::Proposal(command) => proposal::run(app, command).await,
        OldCommand::Recover(command) => recover::run(app, command).await,
        OldCommand::Role(command) => role::run(app, command).await,
        OldCommand::Site(command) => site::run(app, command).await,
        OldCommand::Task(command) => task::run(app, command).await,
        OldCommand::Upgrade(command) => upgrade::run(app, command).await,
        OldCommand::User(command) => user::run(app, command).await,
        OldCommand::Workload(command) => workload::run(app, command).await,
    }
}
