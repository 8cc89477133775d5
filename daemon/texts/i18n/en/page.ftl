# The page that `verbund ui` shows.
ui-no-port = cannot open port { $port } on this machine: { $reason }. Choose another one with --port
ui-open = The address works once, for one browser. Press Enter for a new one, and Ctrl-C to end the page. To use it from another machine, run "ssh -L { $port }:127.0.0.1:{ $port } THIS-MACHINE" there, and open the same address.

page-skip = Skip to content
page-table = Table: { $caption }
page-ways = Areas
page-waits = waiting
page-optional = (optional)
page-no-contact = No connection to { $site } since { $since }. This page shows the state of that time.
page-source = Reported by { $site } at { $at }
page-no-source = No site has answered yet.
page-asking = Waiting for a site to answer
page-failed = The action failed
page-gone = This no longer exists.
page-gone-remedy = Go back, and reload the page.
page-tick = Tick the box to confirm.
page-nothing = Page not found
page-nothing-text = There is nothing at { $path }. It may have been deleted, or the address is incomplete.
page-closed = This browser has no access
page-closed-text = The address that "verbund ui" prints works only once. Press Enter in the terminal, and open the new address here.
page-form-large = The form is too large. The limit is { $most }.
page-none = None.
page-more = { $count } more
page-more-about = More
page-what = Description
page-state = State
page-then = Result
page-whom = Affected workloads
page-number = Count
page-facts = Details
page-details = Full text
page-as-document = As a document (YAML)
page-search = Search text
page-find = Search
page-count = { $count ->
    [one] One entry
   *[other] { $count } entries
}
page-nothing-found = Nothing found.
page-before = Previous
page-behind = Next

page-overview = Overview
page-workloads = Workloads
page-sites = Sites
page-exclusion = Exclusion
page-resources = All resources
page-accessibility = Accessibility
page-accessibility-text = Everybody should be able to use this page: with the keyboard only, with a screen reader, at 400 % zoom, and on a telephone. Its standard is WCAG 2.2, level AA.
page-accessibility-known = Known gaps: names and texts that other people entered are in their language, and are not marked as such. The map shows nothing that is not in the table beside it.
page-accessibility-report = To report a barrier, contact the organisation that provides Verbund to you. The command line can do everything that this page does (verbund --help).

page-waiting = To do
page-nothing-waits = Nothing waits for you.
page-where = Sites
page-active-there = Active workloads
page-losses = If a site is lost
page-loss-fine = all workloads continue
page-loss-standby = { $count ->
    [one] all workloads keep running; one then has no standby
   *[other] all workloads keep running; { $count } then have no standby
}
page-loss-stops = { $count ->
    [one] one workload stops, because no other cluster fits
   *[other] { $count } workloads stop, because no other cluster fits
}
page-ending = Expires within 60 days
page-ended = expired ({ $at })
page-ends-evidence = Evidence for { $subject }
page-ends-exception = Exception for { $workload }
page-ends-anchor = Trust anchor of the site
page-ends-coordinator = Key that was not used for a long time
page-coordinator = Coordinator { $number }

page-site = Site { $site }
page-site-answers = answers
page-site-silent = a node does not answer
page-site-lost = lost since { $since }
page-site-no-node = no node
page-site-not-started = never started
page-site-says = Problems that the site reports
page-site-says-nothing = This page has no status from the site itself. It shows what other sites know about it.
page-clock = Clock
page-clock-good = matches this machine
page-nodes = Nodes
page-clusters = Clusters
page-cluster = Cluster { $cluster }
page-cluster-ready = ready, measured { $age } ago
page-no-clusters = No clusters are registered. To add one, use the site's page or "verbund cluster add".
page-runs-here = Workloads on this cluster
page-exclude-this = Exclude this site

page-no-workloads = There are no workloads yet.
page-runs = Copies
page-why = Placement
page-every-rule = All rules are met.
page-does-not-fit = does not fit
page-history = History
page-no-history = Nothing has happened yet.
page-change = Change: { $what }
page-change-open = open
page-change-closed = closed
page-incident = Incident on { $cluster }: { $what }
page-incident-open = open
page-incident-over = resolved
page-awaits = This workload waits for a decision: { $reason }
page-decide = Preview and decide
page-move = Moves
page-move-text = First you see what would happen and what may be lost. Nothing happens until you confirm it on the next page.
page-move-title = { $workload }: { $what }
page-failover = Fail over
page-relocate = Move
page-failback = Move back
page-drill = Run a failover drill
page-to = Target cluster
page-where-it-fits = the standby, or else the best cluster
page-look = Preview
page-would-happen = Preview
page-accept-loss = Accept the loss of what the old copy has written since the last replication. It may still run ({ $clusters }).
page-start-empty = Accept that { $workload } starts there with empty volumes.
page-not-agreed = { $workload } would start with empty volumes, and you have not accepted that.
page-emergency = Why it cannot wait
page-emergency-hint = The emergency change and the audit log show this reason.

page-admission = Admission of { $site }
page-admitted = { $site } is admitted.
page-refused = { $site } was rejected: { $reason }
page-approvals = { $have } of { $need } approvals
page-who = Request to join
page-approve = Approve
page-refuse = Reject
page-refuse-hint = The site sees this reason.
page-invited-by = Invited by
page-agreed = Approved by
page-call = Call the site's operator at a number that you did not get from them. Have them read out the sixteen digits that "verbund join" shows there.
page-read-out = Digits that the operator reads out
page-read-out-hint = Sixteen digits, with or without spaces.
page-keys = Keys
page-show-keys = Show fingerprints
page-heard = Contact with the node
page-exception = Exception { $name }

page-exclusion-text = An exclusion takes effect at every site at once, even without a quorum. Several coordinators must sign it. It is permanent: to return, a member must be admitted again.
page-exclude-begin = New exclusion
page-choose = Please choose
page-exclude-whom = Member to exclude
page-exclude-reason-hint = Every site and the audit log show this reason.
page-the-site = Only the site { $site }; its organisation stays a member
page-the-organisation = The organisation { $organisation }, with its users and all its sites
page-show-impact = Show the consequences
page-whom-missing = Choose the member to exclude.
page-reason-missing = Enter a reason for the exclusion.
page-exclude-second = Exclusion from a file
page-exclude-second-text = Exclusions that wait for your signature are in the overview. You get one as a file only if there is no quorum, or if it was kept out of the log. Open the file here to see its consequences before you sign.
page-directive-file = File with the directive
page-directives = Past directives
page-what-is-signed = Content of the directive
page-impact = Consequences
page-no-workload-there = No workloads are affected.
page-accept-quorum-loss = Exclude the member although the quorum is lost with it, and nothing can be changed until the quorum is back.
page-go-on = Continue
page-next = Next steps
page-signatures = { $have } of { $need } signatures
page-sign = Sign
page-save-file = Save the file
page-report = Save the report
page-report-text = One page to print for your files: reason, signatures, consequences, receipts, what was done since, and what is open.
page-save-file-text = The file is not secret. Without enough signatures, it has no effect.
page-exclude-now = Exclude now
page-exclude-now-text = Enough coordinators have signed. This submits the directive to all sites.
page-in-force-since = In force since { $at }
page-receipts = Receipts
page-to-do = Still to do
page-secrets = Secrets
page-findings = Findings

page-record = Audit log
page-from = From
page-until = Until
page-member = Organisation or site
page-machines = Include entries of daemons and agents
page-period-hint = Enter times such as 2026-12-15 or 2026-12-15 14:30. An empty field does not limit the search.
page-vouched = Verified up to index { $ends }, as signed by { $sites }
page-save-sheet = Save as a spreadsheet
page-apply = New or changed resources
page-apply-text = A document describes resources. First you see what would change. It is applied only when you confirm it on the next page.
page-document = Document
page-document-hint = YAML or JSON, with one or more documents.
page-or-file = File with the document, instead
page-apply-now = Apply
page-applied = Result
page-change-this = Edit
page-new-workload = Create a workload
page-start-empty-all = Accept that workloads which this moves start with empty volumes.
page-no-files = The field "{ $field }" names files that the page does not have.
page-no-files-remedy = Upload the manifests or the chart under "Create a workload", or use "verbund apply -f FILE".

page-coordinators = Coordinators
page-prove = Extend the validity of my key
page-prove-text = A coordinator's key that signs nothing for a year can no longer decide anything.
page-review = Result of the review
page-review-hint = The audit log shows it.
page-close-change = Close the change
page-output = Logs
page-output-of = { $workload }: logs and events
page-events = Events
page-no-output = There are no log lines yet.
page-not-everybody = Some copies did not answer
page-it-has-stopped = Confirm that the copy on { $cluster } has stopped
page-not-vouched = You have not confirmed that the old copy has stopped.

page-secrets-of = Secrets of { $workload }
page-set-secret = New secret or new values
page-secret-name-hint = A new name creates a secret. An existing secret gets the new values.
page-secret-values = Values
page-secret-values-hint = One line for each value: KEY=VALUE. The values are sealed on this machine, and are never shown again.
page-seal = Seal

page-switch-on = Propose format { $format }

kind-federations = Federation
kind-organisations = Organisations
kind-sites = Sites
kind-nodes = Nodes
kind-users = Users
kind-role-bindings = Roles
kind-keys = Keys
kind-invitations = Invitations
kind-admissions = Admissions
kind-proposals = Proposals
kind-policies = Policies
kind-catalogue = Catalogue
kind-clusters = Clusters
kind-workloads = Workloads
kind-placements = Placements
kind-evidence = Evidence
kind-leases = Leases
kind-presences = Presence of sites
kind-verdicts = Verdicts
kind-changes = Changes
kind-incidents = Incidents
kind-exceptions = Exceptions
kind-consents = Consents
kind-licence-vetoes = Licence vetoes
kind-timings = Timings
kind-directives = Directives
kind-secrets = Secrets
kind-crypto-profiles = Crypto profiles
kind-crypto-abilities = Crypto algorithms that nodes support
kind-appointments = Appointments of coordinators
kind-findings = Findings
kind-contacts = Contacts
page-loss-writes = { $active ->
    [0] no changes are possible until the site is back
   *[other] its workloads stop, and no changes are possible until the site is back
}
page-site-former = This site is no longer a member ({ $standing }). This page shows the last known state
page-back = Back to the form
page-relocate-none = No other cluster fits. The workload's page gives the reasons under "Placement".
page-signed-what = Content of the directive
