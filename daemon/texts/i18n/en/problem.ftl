### Problems: the errors of the HTTP API. Programs compare their types, not these texts.

## Titles, by the name of the type
problem-title-malformed = Unreadable request
problem-title-too-large = Too large
problem-title-not-enabled = Not enabled yet
problem-title-wrong-federation = For another federation
problem-title-wrong-generation = For another federation generation
problem-title-unknown-key = Key not registered
problem-title-key-revoked = Key revoked
problem-title-bad-signature = Invalid signature
problem-title-expired = Expired
problem-title-valid-too-long = Valid for too long
problem-title-no-session = Session not open
problem-title-session-not-new = Session number already used
problem-title-too-many-sessions = Too many sessions
problem-title-sequence-too-old = Sequence number too old
problem-title-sequence-reused = Sequence number already used
problem-title-not-authorised = Not authorised
problem-title-suspended = Suspended
problem-title-version-mismatch = Changed in the meantime
problem-title-already-exists = Already exists
problem-title-not-found = Does not exist
problem-title-invalid = Value not allowed
problem-title-invitation-spent = Invitation cannot be used
problem-title-bad-proof = Invalid proof of possession
problem-title-not-now = Not now: outside the maintenance windows
problem-title-conflict = Conflicts with the federation's state
problem-title-excluded = Excluded
problem-title-bad-directive = Invalid directive
problem-title-algorithm-retired = Key algorithm no longer allowed
problem-title-key-lapsed = Key expired
problem-title-no-leader = No leader
problem-title-outcome-unknown = Outcome unknown
problem-title-low-disk = Disk almost full
problem-title-writes-stopped = Writes stopped
problem-title-no-quorum = No quorum
problem-title-starting = Not ready yet
problem-title-stopping = Stopping
problem-title-busy = Busy
problem-title-timeout = Timed out
problem-title-gone = No longer available
problem-title-lagged = Read too slowly
problem-title-range-not-held = Range not in the archive
problem-title-internal = Internal error
problem-title-unauthenticated = Certificate required
problem-title-cross-origin = Called from another website
problem-title-clock = Clocks differ
problem-title-csr-refused = Invalid certificate signing request
problem-title-ca-unavailable = CA not available
problem-title-too-many-streams = Too many streams
problem-title-no-such-path = No such path
problem-title-method-not-allowed = Method not allowed
problem-title-bad-query = Invalid query parameter
problem-title-bad-header = Invalid header
problem-title-idempotency-key-mismatch = Idempotency-Key differs from the envelope
problem-title-precondition-mismatch = If-Match differs from the envelope
problem-title-unsupported-media-type = Media type not supported
problem-title-body-timeout = Request did not arrive in time

## The federation's answers
problem-busy = Too many requests are in progress. Nothing was changed. Try again in a few seconds.
problem-stopping = The node is stopping. Ask another node.
problem-timeout = The request timed out. Nothing was changed. Try again in a few seconds.
problem-no-leader = No leader can be reached now. Nothing was changed. Send it again in a few seconds.
problem-outcome-unknown = It is unknown whether the change was made. Send the same envelope again: it takes effect only once and returns the first outcome.
problem-low-disk = Only { $free } are free on the disk, but { $needed } are required. Until then, at most failovers, deletions and revocations are accepted: free some space.
problem-leader-low-disk = Writes are refused: the disk of the leader, node { $node }, is nearly full, and no node with enough space can take over. Free some space there.
problem-no-quorum = There is no majority for a linearizable read. With ?consistency=stale, this node returns its last state and its age.
problem-disk-full = The disk of this node is full, so it does not have the current state. Ask another site, or read this node's last state with ?consistency=stale.
problem-starting = The node has no state yet. It is waiting for its admission, or loading its first snapshot.
problem-clocks = The node has no state yet. { $reason }
problem-gone = Changes before index { $oldest } are no longer available. Start again without from and Last-Event-ID: the whole state is then sent first.
problem-lagged = The events were read too slowly. Resume with the id of the last event.
problem-range-not-held = This site's archive contains records { $oldest } to { $newest }.
problem-range-not-confirmed = An export ends at an index that a majority of sites has confirmed. There is none up to { $wanted }; the first is { $first }.
problem-nothing-confirmed = A majority of sites has not confirmed any index up to { $wanted } yet. Try again in a few seconds.
problem-archive = Cannot read the archive: { $reason }
problem-csr = Invalid certificate signing request: { $reason }
problem-ca = The site's CA cannot sign now: { $reason }

## Directives
problem-directive-ahead = The directive is signed for version { $found } of the coordinators, but this node knows only version { $known }. It takes effect here once the node has caught up. Also submit the directive at another site.
problem-recovery = The node that should found the federation again rejects the recovery: { $reason }.
problem-directive-not-stored = This node cannot store the directive: { $reason }. Submit it at another site.
problem-log-end = This node cannot determine the end of its log: { $reason }.
problem-unknown-directive = This node does not know a directive { $wanted }.

## The caller
problem-no-certificate = Reading requires a user certificate. POST /v1/certificates issues one for a request signed with a registered key.
problem-not-a-user = { $id } is not a user. Only users of the federation may read.
problem-certificate-key = The key of this certificate is revoked or not registered. Request a new certificate with a valid key.
problem-cross-origin = Web pages of another origin may not call this API.
problem-clock = The client's clock differs from the site's clock by more than { $minutes } minutes, or the request is too old. Set the clock and send a new request.
problem-too-many-streams = { $limit } streams are already open, which is the maximum. Close others first.
problem-not-signed = Verbund-Asked: is missing. This request must be signed itself; the certificate alone is not enough.
problem-unreadable-proof = Verbund-Asked: is unreadable.

## Paths
problem-no-such-path = There is no such path. /v1/openapi.json lists all paths.
problem-method-not-allowed = This path does not support the method. The header Allow lists the supported ones.
problem-path-name = The name in the path is invalid: { $reason }
problem-path-not-utf-8 = The path is not valid UTF-8.
problem-unknown-kind = Unknown kind. Use one of: { $kinds }.
problem-no-resource = { $kind } { $name } does not exist.
problem-key-id = A key id consists of 64 lower-case hexadecimal digits.
problem-no-key = The key { $key } is not registered.

## Headers
problem-header-differs = { $header } is { $got }, but the envelope contains { $wanted }. The envelope counts: omit the header, or set it to the same value.
problem-header-unreadable = The header { $name } occurs more than once or is unreadable. Send it once, as ASCII text.
problem-media-type = Content-Type must be { $accepted }, without Content-Encoding.
problem-client-too-old = This program is too old for the site's daemon. Update it to Verbund { $version }.
problem-last-event-id = Last-Event-ID is not an event id of this API.

## Bodies
problem-body-too-large = The body is too large; at most { $limit } bytes are allowed.
problem-body-timeout = The request did not arrive completely in time. Nothing was changed.
problem-malformed = Cannot read the body: { $reason }
problem-malformed-incomplete = the body is incomplete
problem-malformed-stream = the stream ended in the middle of an envelope
problem-malformed-workload = the body describes workload { $found }, but the path is for { $wanted }

## Queries: what is wrong with a parameter, after its name
problem-bad-query = Invalid query parameters: { $reason }.
problem-query-limit = 1 to { $max } are allowed
problem-query-fields = { $path } is not a path below metadata, spec or status
problem-query-selector = { $condition } is not a condition such as spec.organisation=dataport
problem-query-continue = does not belong to the previous page of this list. Start again from the first page.
problem-query-kinds = must be one or more of { $kinds }, separated by commas
problem-query-position = must be now, an index, or index.part
problem-query-ahead = is greater than the last index ({ $newest }). Check whether it is from another federation.
problem-query-after-to = is greater than to
problem-query-needs-chain = is allowed only together with chain
problem-query-after-alone = is not allowed together with from or manifest
problem-query-tail = at most { $max }
problem-query-name = is not a valid name

## Why an agent did not answer
problem-agent-not-connected = The agent of cluster { $cluster } is not connected to any reachable node of site { $site }. Check whether it is running.
problem-agent-silent = The agent of cluster { $cluster } did not answer in time.
problem-daemon-too-old = the daemon of site { $site } is too old for this program
problem-daemon-too-old-remedy = Update the daemons first, one release at a time, as the release notes say.
problem-agent-too-old = The agent of cluster { $cluster } is too old for this daemon. Its workloads keep running, but nothing starts or changes there. Update it to Verbund { $version }.
problem-agent-older = The agent of cluster { $cluster } or a node of site { $site } is too old for this request. Update it.
problem-agent-failed = The agent of cluster { $cluster } cannot answer the request: { $reason }
problem-site-unreachable = No node of site { $site } answered: { $reason }
problem-title-too-many-requests = Too many requests
