help-found_need-to-know = Let each key read only what its roles need, and give each organisation budgets (default: every key reads everything).

access-open = open: every key reads everything
access-all = need to know; this key sees everything that is not sealed
access-organisation = need to know; this key sees the share of its organisation
access-lent = need to know; this sign-in sees only what its roles and workloads cover
access-itself = need to know; this key has no role, and sees only itself and the members
status-access = Access
found-open = Every key in this federation can read everything that is not sealed. The coordinators can restrict that with "verbund.de/access: need-to-know" in the policy federation.
found-need-to-know = Each key in this federation reads only what its roles need. Backups and the audit log need a coordinator, or a site's Plattformbetreiber or auditor.
found-access-differs = --need-to-know contradicts "verbund.de/access" in the policy of the description

access-hidden = This federation shows each key only its share, so others may exist.
access-maybe-hidden = It may exist anyway: this key sees only its share of the federation.
access-all-remedy = Use the context of a Plattformbetreiber of this site.
access-own-workloads = This counts only the workloads that this key sees.
access-unstated = this policy lacks verbund.de/access, so it would end need-to-know
access-unstated-remedy = Add "verbund.de/access: need-to-know". To let every key read everything, write "open" instead.
access-near-miss = warning: { $key } has no effect. The setting is called { $setting }.
confirm-settings = Propose this policy?
access-opens = warning: this ends need-to-know, so every key reads everything again. To keep it, the policy federation must keep "verbund.de/access: need-to-know".
access-restricts = This switches need-to-know on. These users will see only the share of their organisation, and lose the audit log and backups:
access-restricts-nobody = This switches need-to-know on. All present users will still see everything.
access-keep-days = Every site will delete audit records that are older than { $days ->
    [one] one day
   *[other] { $days } days
  }. This cannot be undone.
access-keeps-all = This ends the common retention period. Each site decides how long it keeps audit records.
access-checklist = This key sees only the items of its own organisation. Coordinators see all.
prune-beyond-sign-in = this sign-in does not see all workloads that match { $pattern }, so it cannot prune them. It covers: { $allowed }
prune-beyond-sign-in-remedy = Narrow --prune, or extend the workloads in the portal's rule for this job.
user-id = Id of the user: { $id }. Verbund stores no name, so note in your organisation whose id it is.

problem-title-over-budget = Budget used up
problem-over-budget = Organisation { $organisation } has used its budget of { $budget } of changes a day. It returns gradually over 24 hours. Failovers, deletions and revocations still work. The coordinators can raise dailyMiB under verbund.de/budgets in the policy federation.
problem-no-resource-in-share = { $kind } { $name } does not exist in the share that this key sees.
problem-share-changed = This key now sees other resources than before. Begin the watch again without a position.
