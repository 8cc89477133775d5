//! Questions to the planner: dry runs, reasons, capacity. They do not change anything.

use ::http::Method;
use serde::de::DeserializeOwned;
use verbund_api::Move;
use verbund_api::ProblemKind;
use verbund_api::port::Formats;
use verbund_machine::planner::{Report, SiteLoss};
use verbund_machine::{DryRun, HostingPlan};
use verbund_model::resource::{Hosting, Placement, Workload};
use verbund_model::view::Kind;
use verbund_model::{ClusterName, WorkloadName};
use verbund_texts::t;

use super::read::{Read, escape};
use super::{ApiError, Client};
use crate::exit::Exit;
use crate::failure::Failure;

impl Client {
    /// Returns the clusters on which a workload would be placed if this version of it were applied.
    pub async fn plan(&self, workload: &Workload) -> Result<Read<DryRun>, Failure> {
        let path = format!("/v1/plan?consistency={}", self.consistency.as_str());
        let body = serde_json::to_vec(workload)?.into();
        let answer = self.ask(Method::POST, &path, Some(body)).await?;
        self.planned(&workload.name, answer)
    }

    /// Returns the result that moving a workload would have. If the move is impossible, the failure
    /// has the exit code [`Exit::NotPlaceable`].
    pub async fn plan_move(
        &self,
        workload: &WorkloadName,
        how: Move,
        target: Option<&ClusterName>,
    ) -> Result<Read<DryRun>, Failure> {
        let answer = self.read(&self.move_path(workload, how, target)).await?;
        let is_missing = answer
            .as_ref()
            .is_err_and(|error: &ApiError| error.kind() == Some(ProblemKind::NotFound));
        let hint = match target.filter(|_| is_missing) {
            Some(target) => self.other_kind(Kind::Cluster, target.as_str()).await,
            None => None,
        };
        self.planned(workload, answer).map_err(|failure| match hint {
            Some(hint) => failure.remedy(hint),
            None => failure,
        })
    }

    /// Returns the placement at the end of a move.
    pub async fn end_of_move(
        &self,
        workload: &WorkloadName,
        how: Move,
        to: Option<&ClusterName>,
    ) -> Result<Placement, Failure> {
        self.settled(workload, self.move_path(workload, how, to)).await
    }

    /// Like [`Self::end_of_move`], for a move away from a cluster that will be cordoned first.
    pub async fn end_of_drain(
        &self,
        workload: &WorkloadName,
        from: &ClusterName,
        to: &ClusterName,
    ) -> Result<Placement, Failure> {
        let path = self.move_path(workload, Move::Relocate, Some(to));
        self.settled(workload, format!("{path}&cordoned={}", escape(from.as_str()))).await
    }

    async fn settled(&self, workload: &WorkloadName, path: String) -> Result<Placement, Failure> {
        let answer = self.read::<DryRun>(&(path + "&settled=true")).await?;
        let tried = t!("client-planning", workload = workload.as_str());
        Ok(answer.map_err(|error| error.failure(tried))?.value.plan.placement)
    }

    fn move_path(
        &self,
        workload: &WorkloadName,
        how: Move,
        target: Option<&ClusterName>,
    ) -> String {
        let to = target.map(|to| format!("&to={}", escape(to.as_str()))).unwrap_or_default();
        let (name, consistency) = (escape(workload.as_str()), self.consistency.as_str());
        format!("/v1/plan?workload={name}&cause={}{to}&consistency={consistency}", how.as_str())
    }

    /// Returns the enabled log formats, and the formats that each node supports.
    pub async fn formats(&self) -> Result<Formats, Failure> {
        let answer: Result<Read<Formats>, ApiError> = self.read("/v1/formats").await?;
        answer
            .map(|read| self.warn_if_stale(read).value)
            .map_err(|error| error.failure(t!("upgrade-asking")))
    }

    /// Returns, for each cluster, the rules that prevent the workload from running there.
    pub async fn why(&self, workload: &WorkloadName) -> Result<Read<Report>, Failure> {
        let path = format!(
            "/v1/why/{}?consistency={}",
            escape(workload.as_str()),
            self.consistency.as_str()
        );
        let answer = self.read(&path).await?;
        self.planned(workload, answer)
    }

    /// Returns, for each site, whether the federation can lose it now.
    pub async fn capacity(&self) -> Result<Read<Vec<SiteLoss>>, Failure> {
        let answer =
            self.read(&format!("/v1/capacity?consistency={}", self.consistency.as_str())).await?;
        answer
            .map(|read| self.warn_if_stale(read))
            .map_err(|error| error.failure(t!("client-reading", what = "capacity")))
    }

    /// Returns the copies that a site's hosting would stop or move.
    pub async fn plan_hosting(&self, hosting: &Hosting) -> Result<Read<HostingPlan>, Failure> {
        let path = format!("/v1/hosting/plan?consistency={}", self.consistency.as_str());
        let answer =
            self.ask(Method::POST, &path, Some(serde_json::to_vec(hosting)?.into())).await?;
        answer
            .map(|read| self.warn_if_stale(read))
            .map_err(|error| error.failure(format!("{}/{}", Kind::Hosting.plural(), hosting.name)))
    }

    fn planned<T: DeserializeOwned>(
        &self,
        workload: &WorkloadName,
        answer: Result<Read<T>, ApiError>,
    ) -> Result<Read<T>, Failure> {
        answer.map(|read| self.warn_if_stale(read)).map_err(|error| {
            let impossible = error.kind() == Some(ProblemKind::Conflict);
            let failure = error.failure(t!("client-planning", workload = workload.to_string()));
            if impossible { failure.exit_with(Exit::NotPlaceable) } else { failure }
        })
    }
}
