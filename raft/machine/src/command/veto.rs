//! Licence vetoes: a Plattformbetreiber refuses to run a workload because of its licence.

use verbund_model::phrase::{self};
use verbund_model::resource::{LicenceVeto, Workload};
use verbund_model::{Accepted, SiteName, WorkloadName};

use super::form;
use crate::command_context::{CommandContext, Decision, within};
use crate::limits::MAX_VETOES;

impl CommandContext<'_> {
    /// Running copies stay until their operator moves them: a veto alone stops no service.
    pub(crate) fn set_licence_veto(&mut self, veto: &LicenceVeto) -> Decision {
        self.existing::<Workload>(&veto.workload)?;
        form::text("veto.reason", &veto.reason, true)?;
        match self.state.find::<LicenceVeto>(&(veto.site.clone(), veto.workload.clone())) {
            Some(old) if old.value == *veto => {
                return Ok(Accepted::Unchanged { version: old.version });
            }
            Some(_) => {}
            None => {
                let count = self.state.index.veto_counts.get(&veto.site).copied().unwrap_or(0);
                within(phrase::vetoes_of_site, count + 1, MAX_VETOES)?;
            }
        }
        self.put(veto.clone());
        Ok(self.changed())
    }

    pub(crate) fn lift_licence_veto(
        &mut self,
        site: &SiteName,
        workload: &WorkloadName,
    ) -> Decision {
        let key = (site.clone(), workload.clone());
        self.existing::<LicenceVeto>(&key)?;
        self.delete::<LicenceVeto>(&key);
        Ok(self.changed())
    }
}
