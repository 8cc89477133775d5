# The federation's rules for clusters and sites.

help-check_cluster = Show the results of the federation's rules for this cluster.
help-check_site = Show the results of the federation's rules for this site.
help-check_now = Measure again, for example after a repair (Plattformbetreiber only).
help-check_file = Try the rules in this file, and store nothing (Plattformbetreiber only).
help-check_date = Show the last stored report until this day or time, such as 2027-03-01.
help-check_report = Print the whole report as html, json or oscal.
help-create-exception_cluster = Cluster that the exception is for.
help-create-exception_site = Site that the exception is for, with all its clusters.

config-field-rules-valid-seconds = Validity of the evidence that a measurement against the rules gives, 10 to 604800. It is renewed 7 times and measured 168 times within that time (default: 604800).
config-field-images-keys = Files with the public keys (PEM) whose signatures of images this site trusts (default: none).
config-field-images-scanner = Trivy or Grype with its arguments, as a list. It gets the image as its last argument, and must print JSON (default: none, so no image is scanned).
config-image-key = { $path } cannot be read, or does not contain exactly one public key
config-image-key-remedy = Name a file that begins with "-----BEGIN PUBLIC KEY-----", such as cosign.pub.

notice-rules-broken = { $name }: { $count ->
    [one] 1 binding rule is
   *[other] { $count } binding rules are
} not kept, so its evidence is not renewed. See: { $command }
notice-rules-blocked = The rules of the policy { $policy } cannot be used, so no evidence is renewed. See: { $command }
notice-rules-not-recorded = This node cannot store the report about { $name }, or cannot write its evidence: { $reason }. Check its disk and the quorum.
did-report-vulnerability = reported a new critical vulnerability of { $workload } on { $cluster }
did-report-rules-broken = reported that { $workload } does not keep a binding rule on { $cluster }
did-report-rules-kept = reported that { $workload } keeps the binding rules on { $cluster } again

rules-fault-id = use 1 to { $most } of the characters a-z, 0-9 and "-", with a letter first
rules-fault-twice = another rule has the id { $id }; ids must be unique in the federation
rules-fault-length = use 1 to { $most } characters
rules-fault-count = at most { $most } are allowed
rules-fault-size = all rules together may have at most { $most } KiB
rules-fault-kind = this rule cannot read "{ $kind }". Write a kind such as v1/Pod or apps/v1/Deployment; Secrets and ConfigMaps are never read
rules-fault-empty = a rule needs an expression, or "document: true"
rules-fault-syntax = not valid CEL at character { $at }: { $reason }
rules-fault-unknown = "{ $name }" is not a function or variable of rules. The variables are object, containers, cluster and related; the manual lists the functions
rules-fault-depth = the expression is nested too deeply; split the rule
rules-fault-unknown-kind = Kubernetes has no kind { $kind }; "kubectl api-resources" lists API versions and kinds
rules-fault-similar-kind = Kubernetes has no kind { $kind }; did you mean { $similar }?
rules-fault-not-related = the rule reads related.{ $kind }; add that kind to "with"
rules-fault-pattern = the pattern "{ $pattern }" is invalid or too large. Patterns are RE2, which has no look-around and no backreferences. Instead of a large count of repetitions, use + and size()
rules-fault-quantity = "{ $text }" is not a quantity such as 500m or 1Gi
rules-fault-compared-as-text = "{ $text }" is compared as a text, so 64Mi would be more than 1Gi. Compare quantity(…).compareTo(quantity('{ $text }')) with 0 instead
rules-others-remedy = "verbund get policies -o yaml" prints the rules in force. To replace a policy, use its name.
rules-one-set = { $path } must contain exactly one policy with rules, but has { $count }
rules-without-trial = Warning: these rules bind without a trial period: { $ids }. Give each a later day in "from".
rules-minimum-words = Warning: in the policy minimum, only the list "evidence" counts, and in it only { $kinds }.
rules-minimum-mistyped = the policy minimum cannot demand "{ $word }"; it knows { $kinds }
rules-minimum-closes = Warning: these clusters lack the evidence, and will get no new copies: { $clusters }. What runs there stays.
rules-not-a-time = "{ $got }" is neither a day such as 2027-03-01 nor a time such as 2027-03-01T14:30

rules-unknown = no rule in force has the id { $id }
rules-unknown-remedy = "verbund check --cluster" and "verbund check --site" print the id of each rule that is not kept.
rules-about-sites = the rule { $id } is about sites; request the exception with --site
rules-about-clusters = the rule { $id } is about clusters; their operator requests the exception with --cluster
rules-none = the federation has no rules yet
rules-none-remedy = A coordinator proposes them: verbund apply -f /usr/share/verbund/rules/default-rules.yaml
rules-tried = cannot read the report about { $name }
rules-tried-measuring = cannot measure { $name }
rules-site-older = the daemon of the site { $site } is too old to measure; update it
rules-no-report = { $name } has not been measured yet
rules-no-report-remedy = The first measurement takes up to a few minutes. "verbund status" shows whether the cluster's agent is connected.
rules-no-old-report = the site has no report about { $name } until that time; reports are kept for 400 days

rules-title = Rules: { $subject }
rules-good = All rules are kept or excepted.
rules-good-except-workloads = The cluster keeps all rules. Workloads that break a binding rule get an incident.
rules-none-applies = No rule applies here.
rules-blocked = The rules of the policy { $policy } cannot be used, so no evidence is renewed.
rules-own-good = The report names none of your workloads.
rules-open = No binding rule is broken, but { $count ->
    [one] 1 other rule needs
   *[other] { $count } other rules need
} attention.
rules-bad = { $count ->
    [one] 1 binding rule is
   *[other] { $count } binding rules are
} not kept.
rules-evidence = The evidence { $name } is valid until { $until }.
rules-evidence-ended = The evidence { $name } ended at { $until }.
rules-evidence-rejected = A coordinator has rejected the evidence { $name }.
rules-no-evidence = There is no evidence yet.
rules-trial = This was a trial; nothing is stored.
rules-trial-blind = A rule has met no object of the kind { $kind }. Check its spelling with "kubectl api-resources".
rules-partial = You only see the lines about your own workloads.
rules-kept-count = { $count ->
    [one] 1 rule is
   *[other] { $count } rules are
} kept.
rules-measured = Measured { $ago } ago ({ $at }).
rules-explain = More about a rule: verbund check --explain { $id }
rules-plan = On { $clusters }, the workload would break rules of the federation:

rules-on-trial = { $level } from { $from }
rules-broken = broken
rules-not-measurable = not measurable
rules-excepted = excepted
rules-kept = kept
rules-objects = { $broken } of { $checked }: { $objects }
rules-checked = { $count } checked
rules-of-workloads = counts against workloads, not against the cluster; { $found }
rules-by-document = kept by the document { $name }
rules-no-document = no valid document
rules-document-name = Evidence of the kind document with the name { $name } keeps this rule.
rules-excepted-until = excepted until { $until } ({ $name })
rules-forbidden = not measurable: the agent may not list { $kind }
rules-forbidden-remedy = Apply rbac.yaml again. For further kinds, create a ClusterRole with the verb list and the label verbund.de/aggregate-to-rules: "true".
rules-unknown-kind = not measurable: Kubernetes has no kind { $kind }
rules-older-agent = not measurable: the agent is too old; update it
rules-limit = not measurable: the rule needs too much time or memory; simplify it, or use fewer or smaller objects
rules-nothing-selected = not measurable: the rule selects no object
rules-failed = not measurable: { $reason }
rules-no-key-remedy = An object lacks this field. The rule must allow for that, as in object.spec.?hostPID.orValue(false).
rules-unusable = The rules of the policy { $policy } cannot be used: { $reason }. The coordinators must correct or delete it.
rules-outdated = This release has corrected these default rules: { $ids }. Their results and remedies can be wrong. A coordinator proposes the new ones: verbund apply -f /usr/share/verbund/rules/default-rules.yaml
rules-vulnerable = { $namespace }: the image { $image } has { $count ->
    [one] 1 critical finding
   *[other] { $count } critical findings
}: { $ids }
rules-level = Level
rules-source = Source
rules-message = If broken
rules-remedy = What to do
rules-applies-to = Applies to
rules-finding = Finding
rules-hash = SHA-256 of the report in JSON

page-rules = Rules
page-rule = Rule { $id }
page-about-rules = Which clusters and sites keep the federation's standards, as measured each hour
page-rules-text = Each site measures itself and its clusters every hour. A MUSS that is broken or not measurable ends the evidence within a week.
page-rules-none = The federation has no rules yet. A coordinator proposes them as a policy, for example with the file default-rules.yaml.
page-rules-report = Results of the federation's rules
page-rules-results = Results
page-rules-subject = Cluster or site
page-rules-attested = Evidence until { $until }
page-rules-not-attested = No valid evidence
page-rules-no-findings = No report that you may read has a finding.
page-rules-other-subjects = Other clusters and sites ({ $count })
page-rules-other-rules = Rules without a finding ({ $count })
page-rules-legend-binding = binding rule broken or not measurable
page-rules-legend-other = other rule broken or not measurable
rules-breach = { $what } does not keep a binding rule of the federation.
rules-unproven = { $what } has no valid evidence that it keeps the binding rules of the federation.
rules-breaches = { $count } clusters and sites do not keep a binding rule or lack the evidence, among them { $names }.
rules-breach-see = { $text } Its operator, coordinators and auditors see more with: { $command }
page-rules-first = Repair first
page-rules-of-others = The report is not for your role.
page-rules-nothing = There is nothing here.
page-rules-kept = Rules that are kept
page-rules-measure = Measure again
page-rules-exception-text = With an exception, the evidence is renewed although the rule is not kept. It is valid as soon as two coordinators have approved it.
page-rules-save = Report for an audit
page-rules-form = Format
page-rules-date = Day
page-rules-date-hint = Such as 2027-03-01. Leave it empty for the latest report.
