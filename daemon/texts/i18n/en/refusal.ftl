# The text of refusals: each sentence has the name that it has in the model, with hyphens. Sentences that are missing here are shown in
# the words of the model.

## refusals as a whole
refusal-refused-before = This signed change was refused before, and only the first answer gave the reason. Send it as a new change to have it checked again.
refusal-malformed = cannot read the signed change: { $reason }
refusal-too-large = { $what } is { $found }; the limit is { $limit }
refusal-not-enabled = not enabled in this federation yet: { $what }
refusal-wrong-federation = the signed change is for the federation { $found }, not for this one
refusal-wrong-generation = the signed change is for federation generation { $found }, but generation { $current } is in force
refusal-bad-signature = the signature does not match the key { $key } and the signed change: sign it again
refusal-expired = the signed change was valid until { $end }, but the time in the log is { $now }
refusal-valid-too-long = the signed change is valid until { $end }, which is too long after the time in the log, { $now }
refusal-no-session = session { $session } of this key is not open: open a new session
refusal-session-not-new = cannot open session { $session }: the last session of this key had number { $last }. Use a higher number
refusal-too-many-sessions = the key already has { $limit } sessions, which is the limit; the next one is possible at { $end }
refusal-sequence-too-old = sequence number { $sequence } is too old for this session; the oldest one allowed is { $oldest }
refusal-sequence-reused = sequence number { $sequence } of this session was already used for another change
refusal-not-authorised = { $author } may not do this. Allowed: { $needed }
refusal-version-mismatch = { $what } has version { $found }, not { $expected }: it was changed in the meantime. Read it again, and decide again
refusal-already-exists = { $what } already exists (version { $version })
refusal-bad-proof = the proof of possession is invalid for this key: { $which }. Create the request again
refusal-freeze-of = a change freeze of { $whose } is in force ({ $reason })
refusal-no-window-of = no maintenance window of { $whose } is open
refusal-not-now = workload { $workload } cannot be moved now: { $why }. The maintenance windows never overlap, so it can only move as an emergency change with a reason
refusal-not-before = workload { $workload } cannot be moved now: { $why }. It can be moved from { $next } on, or earlier as an emergency change with a reason
refusal-excluded = { $what } was excluded. It can only return with an invitation, a new name and new keys
refusal-bad-directive = the directive is not valid: { $reason }
refusal-algorithm-retired = the key { $key } uses { $algorithm }, which version { $profile } of the crypto profile does not allow: register another key
refusal-key-lapsed = the coordinator's key { $key } lapsed on { $since }, because it was not used for a year. It cannot be renewed: the other coordinators must replace it

## who and what
refusal-passkey-authors = signing with a passkey
refusal-gateway-authors = signing through a gateway
refusal-commands-of-format = commands of log format { $format }
refusal-statement = the signed change
refusal-depth-of-organisations = the number of levels of organisations
refusal-statements = the number of voters' statements
refusal-ciphertext-bytes = the number of bytes of { $field }
refusal-finding-bytes-of-site = the number of bytes of the site's sealed findings
refusal-evidence-of-subject = the number of pieces of evidence for this site or cluster
refusal-reports-of-workload = the workload's number of open incidents that people reported
refusal-secret-bytes-of-workload = the number of bytes of the workload's sealed secrets
refusal-invitations-key = the one-time key of an invitation
refusal-excluded-already = { $what } is already excluded
refusal-site-among-members = member site { $site }
refusal-node-of-site = node { $node } of site { $site }

## what could not be read
refusal-other-author = the envelope names another key than the signed change in it
refusal-entry-version = the version of the log entry is unknown
refusal-entry-form = the log entry must consist of one time stamp and one envelope
refusal-envelope-form = the bytes are not exactly one envelope
refusal-statement-form = the signed change is not JSON of the expected schema
refusal-statement-version = the schema version of the signed change is unknown
refusal-directive-form = the payload is not JSON of the expected schema

## members and roles
refusal-last-voter = this is the last voter: add another node first
refusal-no-voter-left = no voter would be left: found a new federation instead
refusal-not-leaving = { $member } is not leaving the federation
refusal-copies-left-on = { $copies ->
    [one] One workload still has a copy on { $cluster }: wait until it has moved away (verbund get placements)
   *[other] { $copies } workloads still have a copy on { $cluster }: wait until they have moved away (verbund get placements)
}
refusal-still-votes = node { $node } still votes; another node replaces it shortly
refusal-workloads-left = { $workloads ->
    [one] organisation { $organisation } still has a workload: delete it first
   *[other] organisation { $organisation } still has { $workloads } workloads: delete them first
}
refusal-below-leaving = organisation { $below } belongs to organisation { $organisation }, and must leave first
refusal-no-role-left = an organisation needs at least one role
refusal-role-needed-below = organisation { $organisation }, which belongs to it, still needs this role: remove the role there first
refusal-role-is-bound = user { $organisation }.{ $user } still has the role { $role }: take it away first
refusal-has-workloads = organisation { $organisation } has workloads, so it must keep the role that allows them
refusal-has-entries = organisation { $organisation } has catalogue entries, so it must keep the role that allows them
refusal-has-site = organisation { $organisation } has a site, so it must keep the role that allows it
refusal-only-own-roles = organisation { $organisation } can only give roles that it has itself
refusal-cannot-give-role = organisation { $organisation } has no role that allows it to give { $role }
refusal-administrator-of-all = an administrator cannot be limited to some sites
refusal-site-of-another = site { $site } does not belong to organisation { $organisation }
refusal-last-administrator = { $organisation } would have no administrator with a key any more: create another one first
refusal-plain-text = must be text without control characters
refusal-was-removed = { $node } was already removed
refusal-does-not-return = { $node } was removed, and cannot return
refusal-no-node-id-left = this federation generation has no free node ids left
refusal-no-address = an address must consist of network, host and port
refusal-nobody-suspended = a suspension must name at least one member
refusal-not-over = { $what } has not ended yet

## invitations and admissions
refusal-is-over = { $time } is in the past
refusal-at-the-latest = the latest possible time is { $latest }
refusal-invitation-was-used = the invitation was already used for request { $request }, so it cannot be revoked
refusal-taken-back = was revoked
refusal-used-for = was already used for request { $request }
refusal-ended-at = expired on { $end }
refusal-key-is-anothers = { $site } already uses the key of a trust anchor or of the issuing CA
refusal-anchor-name-is-anothers = { $site } already uses the name of a trust anchor
refusal-not-below-anchor = it is not a trust anchor, and no trust anchor issued it
refusal-no-certificate = must be one X.509 certificate in DER
refusal-certificate-ended = the certificate expired on { $end }: create a new one
refusal-request-was-refused = coordinator { $coordinator } rejected the request: { $reason }
refusal-request-was-admitted = the request was already admitted as node { $node }, so it cannot be rejected
refusal-one-request = must be 0: an invitation allows one request
refusal-opened-with-zero = must be 0 to open a session
refusal-has-no-version = this command changes no resource, so it has no version to check

## coordinators
refusal-enough-coordinators = { $living } coordinators can decide, and { $need } are enough: they can replace the others themselves
refusal-no-site-signed = no site has signed it: have sites sign it first
refusal-appointment-stopped = the coordinators stopped this appointment: agree with them, and appoint other coordinators
refusal-set-has-changed = version { $version } is not the next one, which is { $next }: the coordinators have changed. Create the appointment again
refusal-signature-taken-back = { $site } withdrew its signature, and cannot sign this appointment again. It can sign another one
refusal-no-signature-of-site = the signature of the site does not match this appointment, or was not made with its trust anchor: sign it again
refusal-notice-runs = this appointment cannot take effect yet: its notice period has not ended, or too few sites have signed
refusal-nobody-may-suspend = { $member } cannot be suspended: fewer than { $need } coordinators can decide. Wait until new coordinators are in office
refusal-own-name-only = only the owner of the key can set a coordinator's name
refusal-proposal-void = the proposal is void: it was made under version { $made } of the list of coordinators, and version { $current } is in force. Propose it again
refusal-directives-are-signed = the proposal is a directive, which must be signed: verbund approve
refusal-only-directives-are-signed = the proposal is not a directive: it needs an approval, not a signature
refusal-bad-threshold = { $threshold } of { $keys } is not possible: name each key once, and a threshold of more than half of the keys
refusal-not-next-format = log format { $format } cannot be switched on: { $current } is in use, and only the next one is possible
refusal-no-key-named = name at least one key
refusal-own-key-is-there = the key that signs this report is not lost
refusal-key-of-nobody = { $key } does not belong to a coordinator who can decide
refusal-others-are-enough = { $left } other coordinators can decide, and { $need } are enough: they can replace the missing ones (verbund coordinator replace)
refusal-key-counts-until = the coordinator's key { $key } is still valid for exclusions until { $end }
refusal-coordinators-set-tasks = only coordinators create tasks; the responsible organisation can only close them
refusal-nothing-handed-over = the proposal does not hand over a workload
refusal-only-nodes-can = only a node can report what it supports
refusal-would-cut-off = these nodes do not support the crypto profile, and would be left behind: { $nodes }. Update or replace them first
refusal-would-end-quorum = too many voters do not support the crypto profile, so no majority would remain: update or replace them first
refusal-needs-more-margin = { $found } is too small for this lease and drift; it must be at least { $least }

## directives
refusal-follows-number = directive { $number } cannot follow directive { $found }
refusal-predecessor-missing = directive { $number } follows directive { $before }, which is not in the log: submit that one first
refusal-proposer-signs = a directive must be signed before it is proposed
refusal-recovery-is-a-file = a recovery cannot be proposed in the log, because the federation has no quorum: send it to the coordinators as a file
refusal-directive-in-force = directive { $number } is already in force: prepare this one again
refusal-proposal-done = the proposal was already carried out, so nothing can be withdrawn

## keys and certificates of a site
refusal-wrong-algorithm = the key uses { $found }, but must use { $wanted }
refusal-off-curve = the key is damaged (not a point on its curve): copy or create it again
refusal-path-not-zero = its path length must be 0
refusal-no-room-below = no CA can be issued below it: its path length, or that of the link certificate, is 0
refusal-root-goes = the root that issued it is being replaced: have the new root issue it
refusal-key-was-anothers = its key belongs or belonged to { $site }: create a new key
refusal-anchor-of-name = a trust anchor of { $site } already has this name
refusal-ca-announced = a CA is already announced: activate or withdraw it first
refusal-ca-has-issued = only a CA that has never issued a certificate can be withdrawn: taint this one, then revoke it
refusal-taint-first = taint this CA first: then its certificates are replaced before they become invalid
refusal-ca-issues = this CA issues the site's certificates now: activate another one first
refusal-ca-never-issued = this CA has never issued a certificate: withdraw it instead
refusal-anchor-is-replaced = the site's trust anchor is already being replaced: finish that, or withdraw the new one
refusal-no-expired-root = no expired root of site { $site } has signed the new one: it may be replaced already, or still be valid
refusal-link-of-another = it is for another name or key than the new root has
refusal-has-own-root = the site has its own root, which must issue a link certificate for the new one
refusal-only-nodes-trust = only a node can report which trust anchors it trusts
refusal-anchor-not-trusted = these nodes do not trust the new trust anchor yet: { $nodes }. Start them, or remove those that are lost
refusal-no-other-anchor = this is the only trust anchor of the site, and without it nobody would trust the site: add another one first
refusal-ca-below-root = this root issued a CA that the site still has: have the other root issue a new CA, then remove the old CA

## clusters and leases
refusal-cluster-of-another = cluster { $cluster } already belongs to site { $site }: choose another name
refusal-copies-rely-on = { $copies ->
    [one] One workload on { $cluster } relies on { $field }: move it first
   *[other] { $copies } workloads on { $cluster } rely on { $field }: move them first
}
refusal-copies-lie-on = { $copies ->
    [one] One workload has a copy on { $cluster }: cordon the cluster, then move the workload
   *[other] { $copies } workloads have a copy on { $cluster }: cordon the cluster, then move the workloads
}
refusal-bad-coordinates = { $latitude } and { $longitude } are not coordinates in millionths of a degree: they must be -90000000 to 90000000 and -180000000 to 180000000
refusal-bad-country = "{ $found }" is not a country code: use two capital letters (ISO 3166-1), such as DE
refusal-site-was-lost = site { $site } is lost: a lease can only be opened once the site has returned
refusal-not-next-generation = cannot open lease generation { $generation }: the last one of { $lease } is { $last }
refusal-nothing-to-refuse = a voter's refusal was given, but no lease generation is open that it could refuse
refusal-refusal-needed = lease generation { $generation } of { $lease } is open, so a voter's refusal must be given
refusal-generation-is-open = cannot end lease generation { $generation } of { $lease }: generation { $found } is open
refusal-generation-is-closed = cannot end lease generation { $generation } of { $lease }: generation { $found } is already closed
refusal-site-is-lost = { $site } is already lost (number { $found }), so the verdict about number { $number } has no effect
refusal-site-is-there = { $site } has already returned (number { $found }), so the verdict about number { $number } has no effect
refusal-no-verdict = the voters' statements do not prove a verdict: { $error }
refusal-other-membership = the refusal was signed when other nodes were voters
refusal-no-voter = { $node } is not a voter

## workloads
refusal-plan-has-changed = the plan has changed: it is now { $found }, not { $expected }. Check the new plan
refusal-no-organisation = "{ $found }" is not an organisation of the federation
refusal-no-site = "{ $found }" is not a site of the federation
refusal-runs-unguarded = guard is only possible while no copy without the guard is running
refusal-sealed-twice = "{ $found }" is also in spec.secrets; only one of the two is allowed
refusal-budget-too-long = { $found } is too long: at fence level guard and with a lease of { $lease }, the limit is { $most }
refusal-loss-not-accepted = the copy on cluster { $cluster } is not lost, and a failover loses what it has not replicated yet: accept the loss, or move the workload instead
refusal-nothing-moves = the plan for workload { $workload } changes nothing, so nothing was moved
refusal-nothing-due = there is nothing to do for workload { $workload }
refusal-nothing-due-for = there is nothing to do for { $what }
refusal-already-there = workload { $workload } is already active on cluster { $cluster }
refusal-no-other-cluster = no other cluster fits workload { $workload }: "verbund why { $workload }" shows the reasons
refusal-lacks-data = cluster { $cluster } does not have the database of workload { $workload }; it can move to its standby once that receives rows ("verbund describe standby { $workload }")
refusal-no-standby = workload { $workload } has no suitable standby: "verbund why { $workload }" shows the reasons
refusal-never-moved = workload { $workload } has never moved, so it cannot move back
refusal-not-active = no copy of workload { $workload } is active: "verbund why { $workload }" shows the reasons
refusal-no-target = no target cluster was given for workload { $workload }: name one
refusal-other-epoch = { $copy } has epoch { $found }, not { $epoch }: it was replaced in the meantime. Check again
refusal-runs-nowhere = workload { $workload } is not running: "verbund why { $workload }" shows the reasons
refusal-data-of-another = the data of workload { $workload } does not belong to { $customer }
refusal-given-names = "{ $found }" is not allowed: names that begin with { $change } or { $incident } are reserved

## evidence, catalogue, exceptions
refusal-entry-of-another = catalogue entry { $entry } already belongs to organisation { $owner }: choose another name
refusal-evidence-of-another = evidence { $evidence } already belongs to another site or cluster: choose another name
refusal-evidence-replaced-wrong = evidence { $evidence } was rejected: new evidence that replaces it must have the same name and kind
refusal-evidence-rejected = evidence { $evidence } was rejected, and cannot be deleted until a coordinator accepts it
refusal-exception-ended = exception { $exception } expired on { $end }: request a new one
refusal-deleted-otherwise = the API command "delete" does not exist for { $kind }. "verbund delete" sends the right command

## secrets
refusal-not-next-revision = { $found } is not the next revision, which is { $next }
refusal-no-revision-before = true is not possible: there is no earlier revision
refusal-only-one-revision = { $found } is not possible: a finding has only revision 1
refusal-sealed-by-operator = only the organisation that owns { $secret } may seal it: ask that organisation
refusal-not-sealed-to = { $secret } is not sealed for site { $site }, so it cannot have been opened there
refusal-other-revision = { $secret } has revision { $found }, not { $revision }: open the new revision
refusal-secret-needed = { $secret } is still used by its workload: remove it from the workload's document first
refusal-bad-secret-key = "{ $found }" is not a valid key of a Kubernetes Secret: use 1 to 253 of a-z, A-Z, 0-9, '-', '_', '.'
refusal-too-few-bytes = has only { $found } bytes, but needs at least { $least }
refusal-other-bytes = has { $found } bytes, but must have { $wanted }
refusal-other-sealing-key = this is not the sealing key of the site: read the site again, and seal again

## the form of fields
refusal-wanted = "{ $found }" is not valid: it must be { $allowed }
refusal-allowed-is = { $found } is not valid: it must be { $allowed }
refusal-allowed-range = { $found } is not valid: it must be { $least } to { $most }
refusal-allowed-after = { $found } is not valid: it must be after { $now }
refusal-allowed-between = { $found } is not valid: it must be after { $now }, and not after { $latest }
refusal-allowed-from = { $found } is not valid: it must not be before { $from }, where the freeze begins
refusal-at-least-one = must contain at least one
refusal-at-least-one-day = must contain at least one day, such as sat
refusal-bad-window = { $from } to { $to } is not valid: a window must begin before 24:00 and end at another time; a whole day is 00:00 to 24:00
refusal-label-value = at most 63 characters from a-z, A-Z, 0-9, '-', '_', '.', beginning and ending with a letter or digit
refusal-api-kind = the name of a kind in letters and digits, such as Deployment

## manifests
refusal-list-in-list = a list cannot contain another list, only objects
refusal-nothing-for-text = is missing; it must be a string
refusal-no-text = must be a string
refusal-no-object-name = must be an object name of 1 to 253 characters
refusal-sealed-as-manifest = the Secret "{ $name }" is also in spec.secrets; only one of the two is allowed
refusal-other-namespace = must be the workload's own namespace, { $own }, or empty
refusal-makes-other-namespace = must be the workload's own namespace, { $own }
refusal-shares-node = must be false: a pod may not share anything with its node
refusal-path-of-node = must not be a path on the node: use the workload's own volumes
refusal-privileged = must be false
refusal-shares-processes = must be false at fence level guard
refusal-ephemeral-containers = not allowed at fence level guard
refusal-guard-needs-command = is missing: at fence level guard, the guard needs the command that it starts

## directives that do not count
refusal-directive-too-large = the directive has { $found } bytes; the limit is { $most }
refusal-directive-too-many-signatures = the directive has { $found } signatures; the limit is { $most }
refusal-directive-unreadable = cannot read the directive: { $reason }
refusal-directive-version = the directive has schema version { $found }, but this program only knows version { $known }: update it
refusal-directive-rule = the field { $field } of the directive is not valid: { $reason }
refusal-directive-federation = the directive is for the federation { $found }, not for this one
refusal-directive-generation = the directive is for federation generation { $found }, but generation { $current } is in force
refusal-directive-set = the directive is for version { $found } of the list of coordinators, but version { $current } is in force: prepare it again, and have it signed
refusal-shorter-survivor = the log of node { $survivor } ends at { $at }, but the log of node { $longer }, which also answered, ends later, at { $to }: recover from node { $longer }
refusal-names-coordinator = the directive excludes the key { $key }, which belongs to a coordinator: replace that coordinator first
refusal-unknown-signer = the key { $key } signed the directive, but does not belong to a coordinator: have a coordinator sign it instead
refusal-signed-twice = coordinator { $key } signed the directive twice; only one signature is allowed
refusal-bad-directive-signature = the signature of coordinator { $key } does not match this directive: this coordinator must sign it again
refusal-too-few-signed = { $have } coordinators have signed the directive, but { $need } must
refusal-numbered-from-one = the number must be at least 1
refusal-first-follows-federation = the first directive must follow the id of the federation
refusal-bad-reason = must have 1 to { $most } characters, without control characters
refusal-site-twice = names a site twice
refusal-end-of-another = a log end belongs to another federation or federation generation
refusal-node-twice = names a node twice
refusal-absent-twice = names a node twice, or names one as absent that answered
refusal-survivor-silent = the survivor is not one of the nodes that answered

## CA certificates
refusal-odd-constraints = basicConstraints appears twice, or cannot be read
refusal-no-constraints = basicConstraints is missing
refusal-no-ca = basicConstraints is CA:FALSE
refusal-odd-usage = keyUsage appears twice, or cannot be read
refusal-signs-no-certificates = keyUsage lacks keyCertSign
refusal-odd-key = the key must be an uncompressed point on P-256 or P-384
refusal-organisation-among-members = member organisation { $organisation }
refusal-asking-key = the key that signs the question

## questions to agents
refusal-cleared-elsewhere = the data of workload { $workload } is to be deleted on { $found }, not on { $cluster }
refusal-copy-is-wanted = workload { $workload } has a copy on cluster { $cluster }, so its data there is not deleted
refusal-has-moved-since = workload { $workload } has moved in the meantime: its epoch is { $now }, not { $found }. Check again
refusal-tried-elsewhere = workload { $workload } is to be checked on { $found }, not on { $cluster }

## why a cluster does not fit a workload
refusal-site-is = The site { $what } is { $found }; required: { $wanted }.
refusal-own-site-is = The site is { $found }; required: { $wanted }.
refusal-organisation-is = The organisation { $what } is { $found }; required: { $wanted }.
refusal-cluster-stands = The cluster is { $found }; required: { $wanted }.
refusal-not-measured = The cluster's agent has not reported yet; required: { $wanted }.
refusal-cluster-is = The cluster is { $found }; required: { $wanted }.
refusal-zone-is = The cluster is in zone { $found }; required: { $wanted }.
refusal-protection-need-is = The cluster's protection need is { $found }; required: exactly { $wanted }.
refusal-serves-at-most = The cluster may process data up to { $found }; required: { $wanted }.
refusal-stage-is = The cluster is for { $found }; required: { $wanted }.
refusal-country-is = The site is in { $found }; required: { $wanted }.
refusal-operator-is = The site's operator is { $found }; required for important workloads: { $wanted }.
refusal-evidence-is = The evidence { $what } is { $found }; required: { $wanted }.
refusal-reached-from = The cluster can be reached from { $found }; missing: { $wanted }.
refusal-kubernetes-is = The cluster runs Kubernetes { $found }; required: { $wanted }.
refusal-unknown-kinds = The cluster does not know these kinds of objects: { $wanted }.
refusal-cluster-kinds-are = Allowed cluster-scoped kinds: { $found }; missing: { $wanted }. Remove those objects, or ask the cluster's operator to allow their kinds in spec.clusterKinds.
refusal-storage-classes-are = Storage classes of the cluster: { $found }; missing: { $wanted }.
refusal-ingress-classes-are = Ingress classes of the cluster: { $found }; missing: { $wanted }.
refusal-label-is = The label { $what } is { $found }; required: { $wanted }.
refusal-site-not-allowed = The site { $found } is not one of the allowed sites: { $wanted }.
refusal-licence-refused = The Plattformbetreiber has vetoed the workload because of its licence: { $found }; required: { $wanted }.
refusal-consent-is = Consent of { $what }: { $found }; required: { $wanted }.
refusal-secrets-opened = Secrets that the site { $what } can open: { $found }; missing: { $wanted }.
refusal-free-are = Free { $what }: { $found }; required: { $wanted }.
refusal-lease-is = Lease of the cluster: { $found }; required: { $wanted }.
refusal-site-has-copy = The site { $found } already has a copy ({ $what }); required: { $wanted }.
refusal-distance-is = The distance to { $what } is { $found }; required: { $wanted }.

## what was found and wanted there
refusal-left-federation = no longer a member
refusal-present = reachable
refusal-never-attested = missing
refusal-expired-at = expired ({ $end })
refusal-not-refused = no veto
refusal-ended-lease = generation { $generation }, ended
refusal-cpu = CPU (thousandths)

## what protects data from a copy at a site that is not believed
refusal-protected-in-parallel = Parallel: several copies may run. The copy at the excluded site no longer gets traffic or secrets.
refusal-protected-by-data = Fence level data: the data store rejects writes of the old copy once the new one runs. That undoes nothing that the site wrote before.
refusal-protected-by-time = Protected only by time: the new copy starts after the lease has ended. A hostile site can bypass the guard and keep the old copy running.
refusal-protected-by-confirmation = Not protected: the new copy starts only when a coordinator confirms that the old one has stopped (verbund cluster confirm-stopped).

## resources, each by its kind
refusal-of-federations = the federation
refusal-of-organisations = organisation { $name }
refusal-of-sites = site { $name }
refusal-of-nodes = node { $name }
refusal-of-users = user { $name }
refusal-of-role-bindings = role binding { $name }
refusal-of-keys = key { $name }
refusal-of-invitations = invitation { $name }
refusal-of-admissions = admission { $name }
refusal-of-proposals = proposal { $name }
refusal-of-policies = policy { $name }
refusal-of-catalogue = catalogue entry { $name }
refusal-of-clusters = cluster { $name }
refusal-of-workloads = workload { $name }
refusal-of-placements = the placement of workload { $name }
refusal-of-evidence = evidence { $name }
refusal-of-leases = the lease of cluster { $name }
refusal-of-presences = the presence of site { $name }
refusal-of-verdicts = verdict { $name }
refusal-of-changes = change { $name }
refusal-of-incidents = incident { $name }
refusal-of-exceptions = exception { $name }
refusal-of-consents = the consent for workload { $name }
refusal-of-licence-vetoes = licence veto { $name }
refusal-of-timings = the timings
refusal-of-directives = directive { $name }
refusal-of-secrets = secret { $name }
refusal-of-crypto-profiles = crypto profile { $name }
refusal-of-crypto-abilities = the supported algorithms of node { $name }
refusal-of-appointments = appointment { $name }
refusal-of-findings = finding { $name }
refusal-of-contacts = the contact of organisation { $name }
refusal-of-evidence-reviews = the review of evidence { $name }
refusal-of-tasks = task { $name }
refusal-of-suspensions = suspension { $name }
refusal-of-coordinator-names = the name of coordinator { $name }
refusal-of-outages = outage { $name }
refusal-of-stored-data = the stored data { $name }
refusal-of-data-copies = the copy of the data of workload { $name }
refusal-of-database-checks = the check of the database of workload { $name }
refusal-of-replications = the replication of workload { $name }
refusal-of-zones = zone { $name }
refusal-of-hostings = the hosting of site { $name }
refusal-of-cluster-addresses = the addresses of cluster { $name }
refusal-of-sealing-keys = the sealing key of { $name }
refusal-of-sealed-signatures = sealed signature { $name }
refusal-of-organisation-keys = the key of organisation { $name }
refusal-of-catalogue-versions = catalogue version { $name }
refusal-of-orders = order { $name }
refusal-of-statements = monthly statement { $name }
refusal-of-sign-ins = sign-in { $name }
refusal-of-order-events = the event of order { $name }
refusal-name-of-bundle = "bundle-" and 16 hexadecimal digits
refusal-host-of-bundle = a host name or a wildcard in lower case, without a final dot
refusal-bundle-key = the first part, and no other, must have a secret in revision 1 with the one value "key"
refusal-bundle-named-once = the only manifest and sealedManifests must name the same bundle, and nothing else may name one
refusal-bundle-incomplete = { $bundle } is missing or incomplete. Another upload may have replaced it. Apply the workload again
refusal-bundle-is-fixed = { $bundle } is the key of a bundle. To replace or delete it, apply or delete its workload
refusal-bundle-undeclared = the manifests have more than their bundle declares
refusal-uploads-of-organisation = the organisation's number of unfinished bundles
