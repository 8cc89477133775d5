### The report of an exclusion.

report-title = Exclusion of { $who }
report-subtitle = Federation { $federation }, directive { $number }. State of the audit log: { $time }
report-written = The report is in { $file }. { $open ->
    [0] Nothing is left to do.
    [one] One thing is still open.
   *[other] { $open } things are still open.
}
report-advice = To write the report for your records: { $command }
report-none = the audit log has no exclusion { $directive }
report-not-yet = the audit log does not have the directive { $directive } yet, or no majority of sites has confirmed the entry yet
report-not-yet-remedy = Try again in a moment. If there is no quorum, wait until it is back. The directive is in force all the same.
report-recovery = the directive { $directive } is not an exclusion. Only exclusions have a report
report-entry = [entry { $index }]
report-what = Directive
report-reason = Reason
report-signed-by = Signed by
report-threshold = { $need } of { $all } coordinators had to sign.
report-issued = Prepared
report-enforced = Enforced
report-between = first { $first }, last { $last }
report-recorded = In the log
report-signature-time = Signatures contain no time. All of them existed before the first site enforced the directive.
report-open = What is still open
report-nothing-open = Nothing. All sites have answered, and the follow-up work is done.
report-awaited = The receipt of { $site } (node { $node }) is missing.
report-course = Course of events
report-when = When
report-happened = What happened
report-was-issued = The directive was prepared.
report-was-recorded = The log recorded the directive.
report-was-enforced = { $site } enforced the directive and { $lines ->
    [0] had no connection to close.
    [one] closed one connection.
   *[other] closed { $lines } connections.
}
report-consequences = Consequences
report-computed = Computed from the state just before entry { $entry }. Anybody who replays the export gets the same result.
report-no-workloads = No workload ran at the excluded site.
report-workload = Workload
report-from = Ran on
report-to = Moved to
report-now = Now runs on
report-deleted = deleted
report-protection = What protects its data from the old copy
report-quorum = Quorum
report-organisations = Organisations
report-sites = Sites
report-nodes = Nodes
report-keys = Keys
report-users = Users who lost a key
report-offerings = Removed catalogue entries
report-secrets = Secrets that the excluded could open
report-findings = Findings about others that the excluded know
report-orphaned = Workloads without an owner
report-receipts = Receipts of the sites
report-receipts-about = The times are those of each node's own clock. After "Enforced", nothing that is excluded could read, write or connect there.
report-no-receipts = This report was made from an export, and no site was asked. The sites keep the receipts; the audit log does not contain them.
report-site = Site
report-heard = Received
report-done = Enforced
report-took = Duration
report-lines = Connections closed
report-signature = Signature
report-signature-holds = valid
report-signature-wrong = NOT VALID
report-afterwards = Follow-up work
report-nothing-to-do = The exclusion left no follow-up work.
report-task = Task
report-by = Done by
report-is-open = open
report-pseudonyms = This report names people by their ids. Their organisation knows who they are.
report-checking = How to check this
report-checking-how = Every statement with the number of an entry is in the audit log. { $signed } of { $all } sites have confirmed the end of the log with their signatures: { $sites }. With an export, anybody can check that offline, and create this report again:
report-federation = Id of the federation
report-directive = Hash of the directive
report-head = Chain hash after entry { $index }
