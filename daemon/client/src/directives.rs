//! Directives. Users with read access prepare and inspect them. Submitting one does not need any
//! permission.

use std::sync::Arc;

use ::http::Method;
use hyper::body::Bytes;
use verbund_api::ProblemKind;
use verbund_api::port::{DirectiveView, Drawn, LogEndView, WantedExclusion};
use verbund_machine::Impact;
use verbund_model::SiteName;
use verbund_model::resource::{NewRoot, Organisation, Site};
use verbund_model::view::Kind;
use verbund_texts::t;
use verbund_tls::Pin;

use super::read::escape;
use super::{ApiError, Client, Http, from_resource};
use crate::context::Context;
use crate::failure::Failure;

pub const LIVE: &str = "/v1/directives/live";

/// One site of the context, asked without a certificate.
pub struct SiteEndpoint {
    /// Its name, or `None` for the pinned site, because the context does not contain that name.
    pub site: Option<SiteName>,
    http: Http,
}

impl SiteEndpoint {
    /// Returns the site's name, or a translated text for the pinned site.
    #[must_use]
    pub fn name(&self) -> String {
        self.site.as_ref().map_or_else(|| t!("directive-pinned"), ToString::to_string)
    }

    /// Returns the site's name from the context, or else from the certificate of the last answer.
    pub async fn answered(&self) -> Option<SiteName> {
        match &self.site {
            Some(site) => Some(site.clone()),
            None => self.http.site().await,
        }
    }

    /// Returns the site behind this endpoint. If the context does not contain its name, asks the
    /// site.
    pub async fn find_site(&self) -> Option<SiteName> {
        if self.site.is_none() {
            // The name is in the site's certificate, so the answer itself does not matter.
            let _ = self.log_end().await;
        }
        self.answered().await
    }

    /// Submits a directive. Fails if the site cannot be reached, or refuses it.
    pub async fn hand_in(&self, bytes: Bytes) -> Result<DirectiveView, ApiError> {
        Ok(self.http.json(Method::POST, LIVE, Some(("application/json", bytes))).await?.1)
    }

    /// Returns the signed end of the site's whole log. Fails if the site cannot be reached, or has
    /// none.
    pub async fn log_end(&self) -> Result<LogEndView, ApiError> {
        Ok(self.http.json(Method::GET, "/v1/directives/log-end", None).await?.1)
    }
}

impl Client {
    /// Returns every site of the context that is not excluded, each with a connection of its own.
    #[must_use]
    pub fn endpoints(&self) -> Vec<SiteEndpoint> {
        let each = self.routes.each();
        each.into_iter()
            .map(|(site, routes)| SiteEndpoint { site, http: Http::new(Arc::new(routes), None) })
            .collect()
    }

    /// Like [`Client::endpoints`], but identifies some sites by their new roots, because the ones
    /// in the context have expired.
    pub fn endpoints_with(&self, roots: &[NewRoot]) -> Result<Vec<SiteEndpoint>, Failure> {
        let mut all = self.endpoints();
        for NewRoot { site, certificate, .. } in roots {
            let (pin, addresses) =
                (Pin::of_certificate(&certificate.0)?.0, self.context.last_addresses(site));
            let site = Some(site.clone());
            let context = Context { pin, addresses, ..self.context.clone() };
            let routes = self.routes.pinned(&context, site.clone());

            all.retain(|other| other.site != site);
            all.push(SiteEndpoint { site, http: Http::new(Arc::new(routes), None) });
        }
        Ok(all)
    }

    /// Returns the directive of an exclusion, and its effects. Uses the state that the site has,
    /// because there may be no quorum.
    pub async fn draw_up(&self, wanted: &WantedExclusion) -> Result<Drawn<Impact>, Failure> {
        let body = serde_json::to_vec(wanted)?.into();
        let answer =
            self.ask(Method::POST, "/v1/directives/impact?consistency=stale", Some(body)).await?;
        answer.map(|read| read.value).map_err(|error| error.failure(t!("directive-drawing")))
    }

    /// Turns to a site that an exclusion would not hit. Call it before [`Client::draw_up`], because
    /// that question would warn such a site, and its answer could be false. If no other site
    /// answers, returns the name of the one that does.
    pub async fn turn_from(&self, wanted: &WantedExclusion) -> Result<Option<SiteName>, Failure> {
        let mut turns = self.routes.count().saturating_sub(1);
        loop {
            // These requests reveal nothing, and show which site answers.
            let hit = self.sites_of(wanted).await?;
            let http = self.reader().await?;
            let answers = http.site().await.filter(|site| hit.contains(site));
            if answers.is_none() || turns == 0 {
                return Ok(answers);
            }
            turns -= 1;
            self.routes.leave_quietly();
            http.turn_elsewhere().await;
        }
    }

    /// Returns the sites that an exclusion would hit.
    async fn sites_of(&self, wanted: &WantedExclusion) -> Result<Vec<SiteName>, Failure> {
        let sites: Vec<Site> = self
            .list_stale(Kind::Site)
            .await?
            .iter()
            .map(from_resource)
            .collect::<Result<_, _>>()?;
        let mut owners = match wanted {
            WantedExclusion::ExcludeSite { site, .. } | WantedExclusion::SuspendSite { site } => {
                return Ok(vec![site.clone()]);
            }
            WantedExclusion::ExcludeOrganisation { organisation, .. }
            | WantedExclusion::SuspendOrganisation { organisation } => vec![organisation.clone()],
        };

        let all = self.list_stale(Kind::Organisation).await?;
        let mut others: Vec<Organisation> =
            all.iter().map(from_resource).collect::<Result<_, _>>()?;
        while let Some(at) = others
            .iter()
            .position(|one| one.parent.as_ref().is_some_and(|above| owners.contains(above)))
        {
            owners.push(others.swap_remove(at).name);
        }

        Ok(sites
            .into_iter()
            .filter(|site| owners.contains(&site.organisation))
            .map(|site| site.name)
            .collect())
    }

    /// Returns the directives that the site holds.
    pub async fn directives(&self) -> Result<Vec<DirectiveView>, Failure> {
        let answer = self.read(LIVE).await?;
        answer
            .map(|read| read.value)
            .map_err(|error| error.failure(t!("client-reading", what = "directives")))
    }

    /// Returns one directive, by its number or hash.
    pub async fn directive(&self, wanted: &str) -> Result<Option<DirectiveView>, Failure> {
        match self.read(&format!("{LIVE}/{}", escape(wanted))).await? {
            Ok(read) => Ok(Some(read.value)),
            Err(error) if error.kind() == Some(ProblemKind::NotFound) => Ok(None),
            Err(error) => {
                Err(error.failure(t!("client-reading", what = format!("directives/{wanted}"))))
            }
        }
    }
}
