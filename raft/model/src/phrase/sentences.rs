//! The sentences of refusals.

use super::{Phrase, Sentence, ToPhrase, Whole};

macro_rules! sentences {
    ($($name:ident($($value:ident),*) $words:literal;)*) => {
        /// Every sentence.
        pub static SENTENCES: &[Sentence] = &[$(
            Sentence { name: stringify!($name), values: &[$(stringify!($value)),*], words: $words },
        )*];

        $(
            #[doc = $words]
            #[must_use]
            pub fn $name($($value: impl ToPhrase),*) -> Phrase {
                Phrase::Said(stringify!($name).into(), vec![$(Whole($value.to_phrase())),*])
            }
        )*
    };
}

sentences! {
    // Refusals as a whole.
    refused_before() "this statement was refused before, and only the first answer gave the reason";
    malformed(reason) "the statement could not be read: {reason}";
    too_large(what, found, limit) "{what} is {found}, more than the {limit} allowed";
    not_enabled(what) "{what} are not enabled in this federation yet";
    wrong_federation(found) "the statement is for federation {found}, not for this one";
    wrong_generation(found, current) "the statement is for federation generation {found}, but this is {current}";
    unknown_key(key) "the key {key} is not registered";
    key_revoked(key) "the key {key} was revoked";
    bad_signature(key) "the signature is not one of key {key} over this statement";
    expired(end, now) "the statement was valid until {end}, and it is {now} in the log";
    valid_too_long(end, now) "the statement is valid until {end}, too long after the log's time {now}";
    no_session(session) "session {session} of this key is not open: open a new one";
    session_not_new(session, last) "session {session} cannot be opened: the last one of this key had number {last}";
    too_many_sessions(limit, end) "the key has {limit} open sessions, which is the most; the first ends at {end}";
    sequence_too_old(sequence, oldest) "sequence number {sequence} is older than the window of this session, which begins at {oldest}";
    sequence_reused(sequence) "sequence number {sequence} of this session was used for another statement";
    not_authorised(author, needed) "{author} may not do this: {needed} may";
    suspended(what) "{what} is suspended";
    version_mismatch(what, found, expected) "{what} has version {found}, not {expected}: read it again and decide anew";
    already_exists(what, version) "{what} exists already (version {version})";
    not_found(what) "{what} does not exist";
    invalid(field, reason) "{field}: {reason}";
    invitation_spent(reason) "the invitation {reason}";
    bad_proof(which) "the proof that the site holds its {which} key does not hold";
    freeze_of(whose, reason) "there is a freeze of {whose} ({reason})";
    no_window_of(whose) "no window of {whose} is open";
    not_now(workload, why) "workload {workload} is not moved now: {why}. The windows have no time in common; what can't wait can be an emergency with a reason";
    not_before(workload, why, next) "workload {workload} is not moved now: {why}. It may be moved from {next} on; what can't wait can be an emergency with a reason";
    excluded(what) "{what} was excluded and does not return under this name or with these keys: it takes an invitation with new ones";
    bad_directive(reason) "this is no directive that counts: {reason}";
    algorithm_retired(key, algorithm, profile) "the key {key} is of algorithm {algorithm}, which version {profile} of the crypto profile does not allow: register another key";
    key_lapsed(key, since) "the coordinator's key {key} lapsed at {since} because nothing was heard of it for a year: it does not return, and the other coordinators put a new one in its place";

    // Need to know, and budgets.
    this_key() "this key";
    user_with_any_role(organisation) "a user with any role in organisation {organisation}";
    user_with_role_at_owner(role) "a user with the role {role} in the responsible organisation";
    reader_of_everything() "a coordinator, an auditor of a Koordinierungsstelle, or a Plattformbetreiber or auditor of an organisation with a site";
    name_of_another(name) "another organisation has a workload named {name}; choose another name";
    names_used_up(organisation, limit) "organisation {organisation} has used its budget of {limit} workload names, including deleted workloads; the coordinators can raise it in the policy federation";
    storage_used_up(organisation, limit) "organisation {organisation} has used its budget of {limit} MiB for stored resources; delete some, or ask the coordinators to raise it in the policy federation";
    unknown_setting(known) "unknown setting; the known ones are {known}";
    setting_among(values) "must be one of {values}";
    setting_number(most) "must be a whole number from 1 to {most}";
    budgets_form() "must map * or the name of an organisation to its limits";
    budget_of_no_top(organisation) "{organisation} does not exist, or has a parent; sub-organisations share the budget of the one above";

    // Authors and resources.
    passkey_authors() "passkey authors";
    gateway_authors() "gateway authors";
    sealed_parts() "sealed parts";
    unused_recovery() "recording a recovery that was not carried out";
    commands_of_format(format) "commands of format {format}";
    log_entry() "the log entry";
    envelope() "the envelope";
    statement() "the statement";
    document() "the document";
    display_name() "the display name";
    depth_of_organisations() "the depth of organisations";
    number_of(things) "the number of {things}";
    trust_anchors() "the number of trust anchors";
    signatures() "the number of signatures";
    copies() "the number of copies";
    coordinators() "the number of coordinators";
    policies() "the number of policies";
    nodes_left_behind() "the number of nodes left behind";
    recipients() "the number of recipients";
    addresses() "the number of addresses";
    suspended_members() "the number of suspended members";
    statements() "the number of statements";
    sites() "the number of sites";
    ciphertext_bytes(field) "the bytes of {field}";
    appointments_of_site() "the site's number of appointments";
    clusters_of_site() "the site's number of clusters";
    findings_of_site() "the site's number of findings";
    finding_bytes_of_site() "the site's bytes of sealed findings";
    cas_of_site() "the site's number of CAs";
    retired_cas_of_site() "the site's number of retired CAs";
    nodes_of_site() "the site's number of nodes";
    vetoes_of_site() "the site's number of licence vetoes";
    entries_of_organisation() "the organisation's number of catalogue entries";
    workloads_of_organisation() "the organisation's number of workloads";
    organisations_below() "the organisation's number of sub-organisations";
    users_of_organisation() "the organisation's number of users";
    keys_of_organisation() "the organisation's number of keys";
    keys_of_user() "the user's number of keys";
    drafts_of_coordinator() "the coordinator's number of proposed directives";
    evidence_of_subject() "the subject's number of evidence";
    exceptions_of_workload() "the workload's number of exceptions";
    reports_of_workload() "the workload's number of open reports";
    secrets_of_workload() "the workload's number of secrets";
    secret_bytes_of_workload() "the workload's bytes of sealed secrets";
    changes_of_workload() "the workload's number of open standard changes";
    either(one, other) "{one} or {other}";
    coordinator(key) "coordinator {key}";
    agent(cluster) "the agent of cluster {cluster}";
    invitations_key() "an invitation's one-time key";
    every_member() "every member";
    a_coordinator() "a coordinator";
    invited_site() "a site with an invitation";
    a_node() "a node";
    node_or_coordinator() "a node or a coordinator";
    coordinator_or(other) "a coordinator or {other}";
    user_with_role(role) "a user with the role {role}";
    user_with_role_in(role, organisation) "a user with the role {role} in organisation {organisation}";
    user_with_role_for(role, site) "a user with the role {role} for site {site}";
    admission_or_proposal(subject) "admission or proposal {subject}";
    directive_number(number) "directive {number}";
    key_of_organisation(key, organisation) "key {key} of organisation {organisation}";
    ca_of_site(key, site) "CA {key} of {site}";
    anchor_of_site(key, site) "trust anchor {key} of {site}";
    copy_on_cluster(workload, cluster) "the copy of workload {workload} on {cluster}";
    copy_at_cluster(workload, cluster) "a copy of workload {workload} at cluster {cluster}";
    cluster_of_site(cluster, site) "cluster {cluster} of site {site}";
    excluded_already(what) "{what} is excluded already";
    site_among_members(site) "site {site} among the members";
    node_of_site(node, site) "{node} of {site}";
    straggler(node, site, why) "node {node} of site {site} ({why})";
    copy_at_cluster_of(workload, cluster, site) "a copy of workload {workload} at cluster {cluster} of site {site}";
    organisation_among_members(organisation) "organisation {organisation} among the members";
    user_or_coordinator() "a user or coordinator";

    // Keys whose possession is proved.
    asking_key() "asking";
    issuing_ca() "issuing CA";
    new_issuing_ca() "new issuing CA";
    present_issuing_ca() "present issuing CA";
    new_root() "new root";
    present_root() "present root";
    node_key() "node";

    // Unreadable input.
    other_author() "the envelope names another key than the statement in it";
    entry_version() "the log entry has a version that is not known";
    entry_form() "the log entry is not one stamp and one envelope";
    envelope_form() "the bytes are not one envelope";
    statement_form() "the statement is not JSON of its schema";
    statement_version() "the statement's schema has a version that is not known";
    directive_form() "the payload is not JSON of its schema";

    // Members and roles.
    last_voter() "it is the last node that can vote: admit another first";
    no_voter_left() "no node that can vote would be left: found another federation instead";
    is_leaving(member) "{member} is leaving the federation";
    has_left(member) "{member} has left the federation";
    not_leaving(member) "{member} has not begun to leave";
    of_organisation_not(what, owner, organisation) "{what} belongs to organisation {owner}, not {organisation}";
    copies_left_on(copies, cluster) "{copies} workload(s) have a copy on {cluster} yet";
    still_votes(node) "node {node} votes yet: another one takes its place shortly";
    workloads_left(workloads, organisation) "{workloads} workload(s) of organisation {organisation} are left: delete them first";
    below_leaving(below, organisation) "organisation {below} is below organisation {organisation}: it has to leave first";
    no_role_left() "an organisation has at least one role";
    role_needed_below(organisation) "organisation {organisation} below it has a role that it would lose";
    role_is_bound(organisation, user, role) "user {organisation}.{user} has the role {role}: take it back first";
    has_workloads(organisation) "organisation {organisation} has workloads: it keeps a role that lets it run them";
    has_entries(organisation) "organisation {organisation} has catalogue entries: it keeps a role that lets it offer them";
    has_site(organisation) "organisation {organisation} has a site: it keeps a role that lets it run one";
    only_own_roles(organisation) "organisation {organisation} can give only roles that it has itself";
    cannot_give_role(organisation, role) "organisation {organisation} has no role that lets it give {role}";
    administrator_of_all() "an administrator is one of the whole organisation";
    site_of_another(site, organisation) "site {site} is not one of organisation {organisation}";
    last_administrator(organisation) "{organisation} would have no administrator with a key left: make another one first";
    plain_text() "wanted is text without control characters";
    was_removed(node) "{node} was removed already";
    does_not_return(node) "{node} was removed and does not return";
    no_node_id_left() "no node id is left in this federation generation";
    no_address() "an address is not of the form network, host, port";
    nobody_suspended() "a suspension names at least one member";
    not_over(what) "{what} is not over";

    // Invitations and admissions.
    is_over(time) "{time} is over";
    at_the_latest(latest) "it may be {latest} at the latest";
    invitation_was_used(request) "the invitation was used for request {request}: nothing to take back";
    taken_back() "was taken back";
    used_for(request) "was used for request {request}";
    ended_at(end) "ended at {end}";
    invites_site(site) "the invitation is for site {site}";
    invites_organisation(organisation) "the invitation is for organisation {organisation}";
    key_is_anothers(site) "the key of a trust anchor or issuing CA is one of {site} already";
    anchor_name_is_anothers(site) "the name of a trust anchor is one of {site} already";
    not_below_anchor() "it is none of the trust anchors, and none of them issued it";
    no_certificate() "not one X.509 certificate in DER";
    certificate_ended(end) "the certificate ended at {end}";
    request_was_refused(coordinator, reason) "the request was refused by coordinator {coordinator}: {reason}";
    request_was_admitted(node) "the request was admitted as node {node}: nothing to refuse";
    one_request() "the one request of an invitation has number 0";
    opened_with_zero() "a session is opened with number 0";
    has_no_version() "this command is about no resource that could have a version";

    // Coordinators.
    enough_coordinators(living, need) "{living} coordinators live, and {need} are enough: they replace those who do not";
    no_site_signed() "no site signed";
    appointment_stopped() "the coordinators stopped this appointment: agree with them, and appoint others";
    set_has_changed(version, next) "found {version}, wanted is {next}: the set has changed since it was drawn up";
    signature_taken_back(site) "{site} took its signature back: it can sign for other coordinators";
    no_signature_of_site() "it is not that of one of the site's trust anchors over this appointment";
    has_not_signed(site) "{site} has not signed this appointment";
    notice_runs() "the notice of this appointment is not over, or too few want it";
    nobody_may_suspend(need, member) "fewer than {need} coordinators live: until there are new ones, nobody suspends {member}";
    own_name_only() "a coordinator's name is said by whoever has the key";
    own_sealing_only() "authors can only write and delete their own sealing keys and signatures";
    sealed_draft_void() "another directive has this number, or the coordinators have changed; draft the exclusion again";
    sealed_signatures_of_coordinator() "the coordinator's number of sealed signatures";
    proposal_void(made, current) "the proposal is void: it was made under coordinator set {made}, and {current} is in force";
    directives_are_signed() "the proposal is a directive: it is signed, not approved";
    only_directives_are_signed() "the proposal is no directive: it is approved, not signed";
    bad_threshold(threshold, keys) "{threshold} of {keys}: wanted are n distinct keys and a threshold m with n/2 < m ≤ n";
    not_next_format(format, current) "found {format}, allowed is the one after {current}, which is switched on";
    not_later_format(format, current) "found {format}, allowed is a later one than {current}, which is switched on";
    unknown_format(format, known) "found {format}, but this node knows formats up to {known}: update it";
    no_key_named() "no key is named";
    own_key_is_there() "whoever says so has that key";
    key_of_nobody(key) "{key} is the key of no coordinator who can decide";
    others_are_enough(left, need) "{left} other coordinators live, and {need} are enough: they replace whom they miss";
    key_counts_until(key, end) "the coordinator's key {key} counts for exclusions until {end}";
    coordinators_set_tasks() "coordinators set tasks: whoever has one only says what was done";
    nothing_handed_over() "the proposal hands no workload over";
    only_nodes_can() "only a node says what it can do";
    would_cut_off(nodes) "the crypto profile would cut off {nodes}";
    would_end_quorum() "the crypto profile would cut off so many voters that no majority is left";
    needs_more_margin(found, least) "found {found}, wanted for this lease and drift is {least} or more";

    // Directives.
    follows_number(number, found) "directive {number} follows one with the number {found}";
    predecessor_missing(number, before) "directive {number} follows {before}, which is not recorded: record that one first";
    proposer_signs() "whoever proposes a directive signs it first";
    recovery_is_a_file() "a recovery is for a federation without a quorum: it travels as a file";
    directive_in_force(number) "directive {number} is in force already: draw this one up anew";
    proposal_done() "the proposal was carried out: there is nothing to take back";

    // Keys and certificates of a site.
    wrong_algorithm(found, wanted) "the key is of algorithm {found}, wanted is {wanted}";
    off_curve() "the key is no point of its curve";
    path_not_zero() "its path length is not 0";
    no_room_below() "its path length, or that of the link, is 0: there is no room for a CA below it";
    not_the_sites_root() "no registered root of the site issued it";
    root_goes() "the root that issued it is about to go: have the new root issue it";
    key_was_anothers(site) "its key is or was one of {site} already: make a new one";
    anchor_of_name(site) "its name is that of an anchor of {site} already";
    ca_announced() "a CA is announced already: activate it, or withdraw it";
    ca_has_issued() "only a CA that never issued is withdrawn: taint this one, then revoke it";
    taint_first() "taint it first, so that what it issued is replaced before it stops to count";
    ca_issues() "it is the CA that issues now: activate another one first";
    ca_never_issued() "it never issued: withdraw it";
    anchor_is_replaced() "the site's trust anchor is being replaced already: finish that, or take it back";
    no_expired_root(site) "no expired root of site {site} has signed the new one";
    link_of_another() "it is for another name or key than the new root's";
    has_own_root() "the site has a root of its own, which is to issue a link to the next one";
    only_nodes_trust() "only a node says whom it trusts";
    anchor_not_trusted(nodes) "not every node trusts the new trust anchor yet: start {nodes}, or remove what is lost";
    no_other_anchor() "no other trust anchor takes its place: the site would be believed by nobody";
    ca_below_root() "a CA of the site stands below it: have one below the other root issue, and take it out";

    // Clusters and leases.
    cluster_of_another(cluster, site) "cluster {cluster} belongs to site {site}";
    copies_rely_on(field, copies, cluster) "{field}: {copies} workload(s) lie on {cluster} as it is: relocate them first";
    copies_lie_on(copies, cluster) "{copies} workload(s) have a copy on {cluster}: cordon it and relocate them first";
    bad_coordinates(latitude, longitude) "found {latitude} and {longitude} millionths of a degree, allowed is -90000000 to 90000000 and -180000000 to 180000000";
    bad_country(found) "found \"{found}\", allowed are two capital letters (ISO 3166-1), such as DE";
    site_was_lost(site) "site {site} was found lost: a lease is opened when it has returned";
    not_next_generation(generation, lease, last) "generation {generation} cannot be opened: the last one of {lease} is {last}";
    nothing_to_refuse() "found a voter's refusal, but no generation is open that it could refuse; allowed is none";
    refusal_needed(generation, lease) "generation {generation} of {lease} is open, and no voter's refusal is named";
    generation_is_open(generation, lease, found) "generation {generation} is not to be ended: of {lease}, generation {found} is open";
    generation_is_closed(generation, lease, found) "generation {generation} is not to be ended: of {lease}, generation {found} is closed";
    site_is_lost(site, found, number) "{site} is lost with number {found}, and the finding ends number {number}";
    site_is_there(site, found, number) "{site} is there with number {found}, and the finding ends number {number}";
    no_verdict(error) "the statements make no verdict: {error}";
    other_membership() "the refusal was signed under another membership than the one in force";
    no_voter(node) "{node} is no voter";

    // Workloads.
    workload_of_another(workload, owner) "workload {workload} belongs to organisation {owner}";
    workload_is_stopped(workload) "{workload} was deleted and is being stopped";
    plan_has_changed(found, expected) "the plan would be {found} now, and not {expected} as expected: look at the plan again";
    plan_breaks_rule(workload, violation) "the plan for workload {workload} breaks a rule: {violation}";
    no_organisation(found) "found \"{found}\", which is no organisation; allowed are those of the federation";
    no_site(found) "found \"{found}\", which is no site; allowed are sites of the federation";
    runs_unguarded() "found guard, but copies without the guard run; allowed is guard when none runs";
    sealed_twice(found) "found \"{found}\", which spec.secrets names too; allowed is one of both";
    budget_too_long(found, most, lease) "found {found}, allowed at fence level guard is {most} with a lease of {lease}";
    loss_not_accepted(cluster) "the copy on cluster {cluster} is not lost: what it has not passed on would be; accept the loss, or relocate";
    nothing_moves(workload) "nothing of workload {workload} would move";
    nothing_due(workload) "nothing is due for workload {workload}";
    nothing_due_for(what) "nothing is due for {what}";
    does_not_fit(cluster, workload, reasons) "cluster {cluster} does not fit workload {workload}: {reasons}";
    and_more(reasons, more) "{reasons} ({more} more)";
    already_there(workload, cluster) "workload {workload} is active on cluster {cluster} already";
    no_other_cluster(workload) "no other cluster fits workload {workload}";
    no_standby(workload) "workload {workload} has no standby that fits";
    never_moved(workload) "workload {workload} was never moved, so there is nowhere to go back to";
    not_active(workload) "no copy of workload {workload} is active";
    no_target(workload) "no target for workload {workload} was given";
    other_epoch(copy, found, epoch) "{copy} has epoch {found}, not {epoch}";
    not_stopping(copy) "{copy} is not being stopped: move the workload first";
    not_customer(organisation, workload) "organisation {organisation} is not the customer of workload {workload}";
    runs_nowhere(workload) "workload {workload} runs nowhere";
    data_of_another(workload, customer) "the data of workload {workload} is not that of {customer}";
    given_names(found, change, incident) "found \"{found}\", but {change} and {incident} begin names that are given";

    // Evidence, catalogue, exceptions.
    entry_of_another(entry, owner) "catalogue entry {entry} belongs to organisation {owner}";
    evidence_of_another(evidence) "evidence {evidence} is one of another site or cluster";
    evidence_replaced_wrong(evidence) "evidence {evidence} was rejected: what takes its place has its name and its kind";
    evidence_rejected(evidence) "evidence {evidence} was rejected: it stays until a coordinator accepts it";
    exception_ended(exception, end) "exception {exception} ended at {end}";
    deleted_otherwise(kind) "a resource of the kind {kind} is deleted by a command of its own";

    // Secrets.
    not_next_revision(found, next) "found {found}, allowed is {next}, one above the last";
    no_revision_before() "found true, but there is no revision before";
    only_one_revision(found) "found {found}, a finding has only 1";
    sealed_by_operator(secret) "{secret} is sealed by its operator alone: ask there";
    not_sealed_to(secret, site) "{secret} is not sealed to site {site}, so it was not opened there";
    other_revision(secret, found, revision) "{secret} has revision {found}, not {revision}: open it again";
    secret_needed(secret) "{secret} is needed by its workload: take it out of the workload's document first";
    bad_secret_key(found) "found \"{found}\", allowed is a key of a Kubernetes Secret: 1 to 253 of a-z, A-Z, 0-9, '-', '_', '.'";
    too_few_bytes(found, least) "found {found} bytes, allowed are {least} or more";
    other_bytes(found, wanted) "found {found} bytes, allowed are {wanted}";
    other_sealing_key() "found another key than the site's sealing key: read the site and seal again";

    // The form of fields.
    wanted(found, allowed) "found \"{found}\", allowed is {allowed}";
    allowed_is(found, allowed) "found {found}, allowed is {allowed}";
    allowed_range(found, least, most) "found {found}, allowed is {least} to {most}";
    allowed_after(found, now) "found {found}, allowed is a time after {now}";
    allowed_between(found, now, latest) "found {found}, allowed is a time after {now} and not after {latest}";
    allowed_from(found, from) "found {found}, allowed is {from} (from) or later";
    at_least_one() "found none, wanted is one at least";
    at_least_one_day() "found none, wanted is one at least, such as sat";
    bad_window(from, to) "found {from} to {to}, allowed is a beginning before 24:00 and another end; a whole day is 00:00 to 24:00";
    some_text(most) "text of 1 to {most} characters without control characters";
    any_text(most) "text of up to {most} characters without control characters";
    one_line() "one line";
    subdomain() "a DNS subdomain of at most 253 characters (RFC 1123), such as apps or networking.k8s.io";
    qualified_name() "a qualified name of Kubernetes, such as verbund.de/tier";
    label_value() "up to 63 of a-z, A-Z, 0-9, '-', '_', '.', beginning and ending with a letter or digit";
    api_version() "a version of an API, such as v1 or v1beta1";
    api_kind() "a kind's name in letters and digits, such as Deployment";
    kubernetes_or_newer(version) "{version} (kubernetesMin) or newer";

    // Manifests.
    list_in_list() "found a list within a list, allowed are objects";
    nothing_for_text() "found nothing, wanted is text";
    no_text() "found no text, wanted is text";
    no_object_name() "found no name of an object, wanted is one of 1 to 253 characters";
    sealed_as_manifest(name) "found a Secret \"{name}\", which spec.secrets names too; allowed is one of both";
    other_namespace(own) "found another namespace, allowed is the workload's own, {own}, or none";
    makes_other_namespace(own) "found another namespace, allowed is the workload's own, {own}";
    shares_node() "found set, allowed is false: a pod shares nothing of its node";
    path_of_node() "found a path of the node, allowed are volumes that are the workload's own";
    privileged() "found set, allowed is false";
    shares_processes() "found true, allowed at fence level guard is false";
    ephemeral_containers() "found some, allowed at fence level guard are none";
    guard_needs_command() "found none, wanted at fence level guard is the command that the guard starts";

    // Directives that do not count.
    directive_too_large(most, found) "a directive has at most {most} bytes, but this one has {found}";
    directive_too_many_signatures(most, found) "a directive has at most {most} signatures, but this one has {found}";
    directive_unreadable(reason) "the directive could not be read: {reason}";
    directive_version(found, known) "the directive has schema version {found}, and this daemon knows version {known}";
    directive_rule(field, reason) "directive, {field}: {reason}";
    directive_federation(found) "the directive is for federation {found}, not for this one";
    directive_generation(found, current) "the directive is for federation generation {found}, but this is {current}";
    directive_set(found, current) "the directive is for version {found} of the set of coordinators, but version {current} is in force: let it be signed anew";
    shorter_survivor(survivor, at, longer, to) "the log of node {survivor}, which is to survive, ends at {at}, but that of node {longer}, which answered too, goes on to {to}: recover from that one";
    log_place(index, term) "index {index} of term {term}";
    names_coordinator(key) "the directive names the key {key} of a coordinator: replace the set of coordinators instead";
    unknown_signer(key) "the key {key}, which signed the directive, is no coordinator's";
    signed_twice(key) "coordinator {key} stands twice among the signatures: each signs once";
    bad_directive_signature(key) "the signature is not one of coordinator {key} over this directive";
    too_few_signed(have, need) "{have} coordinators signed the directive, and {need} must";
    numbered_from_one() "directives are numbered from 1";
    first_follows_federation() "the first directive follows the federation's id";
    bad_reason(most) "wanted are 1 to {most} characters without control characters";
    site_twice() "a site stands twice";
    end_of_another() "an end is of another federation or generation";
    node_twice() "a node stands twice";
    absent_twice() "a node stands twice, or answered and is absent";
    survivor_silent() "the survivor is not among the nodes that answered";

    // CA certificates.
    odd_constraints() "basicConstraints stands twice or cannot be read";
    no_constraints() "it has no basicConstraints";
    no_ca() "basicConstraints says CA:FALSE";
    odd_usage() "keyUsage stands twice or cannot be read";
    signs_no_certificates() "its keyUsage lacks keyCertSign";
    odd_key() "its key is not an uncompressed point on P-256 or P-384";

    // Questions to agents.
    cleared_elsewhere(workload, found, cluster) "what workload {workload} left is to be cleared at {found}, not at {cluster}";
    copy_is_wanted(workload, cluster) "a copy of workload {workload} is wanted at cluster {cluster}: nothing is cleared there";
    has_moved_since(workload, found, now) "workload {workload} has moved since: this is about epoch {found}, now is {now}. Look again";
    tried_elsewhere(workload, found, cluster) "workload {workload} is to be tried at {found}, not at {cluster}";
    workload_of_others(workload) "workload {workload} belongs to another organisation";

    // Why a cluster does not fit a workload.
    site_is(what, found, wanted) "The site {what} is {found}, wanted is {wanted}.";
    own_site_is(found, wanted) "The site is {found}, wanted is {wanted}.";
    organisation_is(what, found, wanted) "The organisation {what} is {found}, wanted is {wanted}.";
    cluster_stands(found, wanted) "The cluster is {found}, wanted is {wanted}.";
    not_measured(wanted) "The cluster's agent has measured nothing yet; wanted is {wanted}.";
    cluster_is(found, wanted) "The cluster is {found}, wanted is {wanted}.";
    zone_is(found, wanted) "The cluster is in zone {found}, wanted is {wanted}.";
    protection_need_is(found, wanted) "The cluster's protection need is {found}, wanted is exactly {wanted}.";
    serves_at_most(found, wanted) "The cluster serves at most {found}, wanted is {wanted}.";
    stage_is(found, wanted) "The cluster is for {found}, wanted is {wanted}.";
    country_is(found, wanted) "The site's country is {found}, wanted is {wanted}.";
    operator_is(found, wanted) "The site's operator is {found}; important procedures want {wanted}.";
    evidence_is(what, found, wanted) "The evidence {what} is {found}, wanted is {wanted}.";
    reached_from(found, wanted) "The cluster is reached from {found}; missing is {wanted}.";
    kubernetes_is(found, wanted) "The cluster has Kubernetes {found}, wanted is {wanted}.";
    unknown_kinds(wanted) "The cluster does not know these kinds: {wanted}.";
    cluster_kinds_are(found, wanted) "Allowed cluster-scoped kinds: {found}; missing is {wanted}.";
    storage_classes_are(found, wanted) "The cluster's storage classes: {found}; missing is {wanted}.";
    ingress_classes_are(found, wanted) "The cluster's ingress classes: {found}; missing is {wanted}.";
    label_is(what, found, wanted) "The label {what} is {found}, wanted is {wanted}.";
    site_not_allowed(found, wanted) "The site {found} is not among the allowed ones: {wanted}.";
    licence_refused(found, wanted) "The Plattformbetreiber refuses for the licence: {found}; wanted is {wanted}.";
    not_hosted(site, organisation) "The site {site} does not host the organisation {organisation} on this cluster.";
    stopped_by_site(site) "The site {site} has stopped the workload.";
    share_is_short(shortage) "The organisation's share at this site is too small. {shortage}";
    share_needs_amount(what) "The site limits {what}, so requirements.amounts must state more than zero.";
    outgrows_share(workload, cluster, reason) "{workload} cannot have these amounts on {cluster}. {reason} Ask the site's Plattformbetreiber for a larger share, or move the workload first";
    allowed_twice(organisation) "an earlier entry for {organisation} covers one of these clusters; give each cluster one entry";
    share_of_zero() "an amount of 0 admits no workload; leave the amount out for no limit, or remove the entry";
    consent_is(what, found, wanted) "The consent of {what}: {found}; wanted is {wanted}.";
    secrets_opened(what, found, wanted) "Secrets that the site {what} can open: {found}; missing is {wanted}.";
    free_are(what, found, wanted) "Free of {what}: {found}; wanted are {wanted}.";
    lease_is(found, wanted) "The lease's generation: {found}; wanted is {wanted}.";
    site_has_copy(found, what, wanted) "At the site {found} there is a copy already ({what}); wanted is {wanted}.";
    distance_is(what, found, wanted) "The distance to {what} is {found}, wanted are {wanted}.";

    // Found and wanted values.
    nothing() "nothing";
    unknown() "unknown";
    active() "active";
    suspended_member() "suspended";
    leaving_federation() "leaving the federation";
    left_federation() "has left the federation";
    excluded_member() "excluded";
    a_member() "a member";
    cordoned() "cordoned";
    publicly_run() "public";
    privately_run() "private";
    lost() "lost";
    present() "present";
    ready() "ready";
    not_ready() "not ready";
    not_ready_for(impairment) "not ready ({impairment})";
    valid() "valid";
    never_attested() "never attested";
    expired_at(end) "expired (Unix time {end} s)";
    not_refused() "no refusal";
    no_consent() "no consent";
    open_lease() "open";
    no_lease() "none";
    ended_lease(generation) "{generation}, ended";
    another_site() "another site";
    kilometres(number) "{number} km";
    kilometres_or_exception(number) "{number} km or an approved exception";
    cpu() "thousandths of a CPU";
    memory() "memory (bytes)";
    storage() "storage (bytes)";
    pods() "pods";

    // Databases and DNS names.
    data_needs_fence() "a workload with data must be exclusive, with the fence level data";
    data_needs_standby() "a workload with data needs a standby, which gets the replica of its database";
    data_needs_authority(secret) "the secret {secret} with the CA of the database is missing; \"verbund apply\" creates it";
    name_of_database() "the name of a CloudNativePG Cluster in the manifests that are not sealed";
    set_by_agents() "Verbund sets up replication and certificates of this database; remove the field";
    waiting_commit() "on or remote_apply, because with rpo 0 each commit must wait for the standby";
    durable_commit() "on, because otherwise a crash loses acknowledged rows";
    wal_for_standby() "replica or logical, because otherwise the database cannot have a standby";
    within_rpo_needs_data() "within-rpo needs a database in data, and an rpo above 0; otherwise use automatic";
    lacks_data(cluster, workload) "cluster {cluster} does not have the database of workload {workload}; it can move to its standby once that receives rows";
    rows_missing_since(cluster, since) "the database at cluster {cluster} lacks the rows written since {since}; accept the loss, or wait for the old copy";
    last_rows_missing(cluster) "the database at cluster {cluster} may lack the last rows, because commits did not wait for it; accept the loss, or wait for the old copy";
    data_is_empty() "name a database, volumes or Secrets, or remove data";
    copies_need_exclusive() "a workload with data must be exclusive, because only one copy may write";
    copies_need_standby() "a workload with data needs a standby, which gets the copy";
    volumes_need_rpo(least) "files are copied with a delay; set rpo to at least {least} seconds";
    snapshots_need_rpo(least) "a snapshot must be taken, checked and copied in time; set rpo to at least {least} seconds";
    claim_listed_twice(claim) "the claim {claim} is listed twice; keep one entry, in data.snapshots for a database, or in data.volumes for plain files";
    check_needs_command() "name a program and its arguments, such as [slapcat, -l, /dev/null], or leave check out";
    no_snapshots(found, wanted) "Storage classes that have snapshots there: {found}; data.snapshots needs {wanted}. The cluster's operator must update an agent of release 0.4 or earlier, and make one VolumeSnapshotClass the default for the driver of the storage class.";
    some_class() "at least one";
    one_of_classes(classes) "at least one of these: {classes}";
    name_of_object() "the name of a Kubernetes object: a-z, 0-9, hyphens and dots";
    copied_secret_clashes(secret) "the name {secret} is too similar to that of another secret of this workload; a sealed secret reaches the standby anyway";
    lacks_copy(cluster, workload) "cluster {cluster} does not have a current copy of the files and Secrets of workload {workload}; \"verbund describe standby\" shows what is missing";
    data_is_suspect(workload, cluster) "the data of workload {workload} is at cluster {cluster}, whose site is suspended or excluded, so nothing is copied from there; \"verbund failover\" starts the standby's copy";
    order_not_recorded(workload, cluster) "the audit log does not have this order to delete data of workload {workload} at cluster {cluster}; submit the command deleteData first, as \"verbund delete data\" does from release 0.6 on";
    values_are_known(member, secret) "{member} knows the present values of {secret}; set new values first";
    database_is_closed(workload) "workload {workload} cannot move while its database is closed to other sites; the owner must replace what \"verbund get secrets --to-rotate\" lists; a running, updated agent then opens the database within a few minutes; a workload without an owner must be taken over first";
    change_moves_closed_database(workload) "this change would move workload {workload} while its database is closed to other sites; first replace what \"verbund get secrets --to-rotate\" lists, without other changes, and wait a few minutes";
    files_missing_since(cluster, since) "cluster {cluster} may lack the files written since {since}; accept the loss, or wait for the old copy";
    files_missing(cluster) "cluster {cluster} does not have a complete copy of the files; accept the loss, or wait for the old copy";
    secrets_missing(cluster) "not every Secret in data.secrets has reached cluster {cluster}; accept the loss, or wait for the old copy";
    no_such_files(cluster, workload) "cluster {cluster} has no such files of workload {workload}";
    not_host_and_port() "the address must be host:port, with IPv6 in brackets";
    address_of_host() "the IP address of one host";
    zone_without_servers() "no name server would answer for the zone; set servers, updates, or both";
    server_needs_address() "a name server whose name is in the zone needs an IP address";
    alias_not_served() "the sites do not answer for this name; it must be in the zone, and the zone needs servers";
    name_without_zone(host) "no zone contains the name {host}; \"verbund get zones\" lists the zones, and a coordinator can add one";
    zone_of_others(zone, organisation) "zone {zone} does not list organisation {organisation}; a coordinator can add it";
    name_of_server(host, zone) "{host} is a name server of zone {zone}; choose another name";
    name_is_taken(workload, host) "workload {workload} already has the name {host}";
    host_is_taken(host) "the host name {host} belongs to another organisation, or overlaps with one that does; choose another name, or ask a coordinator for a zone with this name";
    hosts_of_workload() "the workload's number of host names";
    release_takes_host(host) "a sign-in cannot add the host name {host}, because another workload has it; that needs a personal key";

    // Absences of nodes.
    away_while_lost(site) "site {site} is lost already; an absence can be announced when it has returned";
    away_too_long(site, latest) "site {site} may be away for 30 minutes at most, so the absence must end by {latest}";
    away_too_soon(site, next) "site {site} was away a moment ago; its next absence can be announced from {next} on";
    away_ends_quorum(node) "without node {node}, too few voters are left for a quorum; wait until the others are back, or add --accept quorum-loss";

    // How data is protected from a copy at a site that is not trusted.
    protected_in_parallel() "Parallel: several copies may run; the one at the excluded site gets no traffic and no secrets any more.";
    protected_by_data() "Level data protects: the data store refuses older epochs, also from a hostile site.";
    protected_by_time() "Only time protects: the new copy starts when the lease has ended; a hostile site can get round the guard and let the old one run on.";
    protected_by_confirmation() "Nothing protects: the new copy starts only when a coordinator confirms with \"fence confirm\" that the old one has stopped.";

    // The catalogue and orders.
    not_an_offer() "the document has plans or promises, but is not a complete offer; \"verbund apply\" lists its mistakes";
    needs_protection() "from the protection need hoch on, an offer must describe how data is protected (Rahmenwerk 5.4)";
    needs_export_format() "an offer must name an open format in which customers get their data (DVS-014-R02)";
    web_address() "a URL that begins with https:// or http://";
    date_too_early(found, least) "{found} is before {least}";
    listed_twice(name) "{name} is listed twice";
    parameter_name() "a name of 1 to 63 letters, digits, '-' and '_'";
    parameter_contradicts() "its bounds, choices and default contradict each other or its type";
    parameter_undefined(name) "the plan has no parameter {name}";
    dependency_unknown(chain) "{chain}: the last entry does not exist, or is a draft";
    dependency_circular(chain) "{chain}: the entries depend on each other in a circle";
    dependency_hidden(chain, network) "{chain}: the last entry is not offered in the network {network}";
    version_has_orders(version) "orders refer to version {version}, so only orderableUntil can change; give the entry a new version";
    entry_is_draft(entry) "the catalogue entry {entry} is a draft, which cannot be ordered";
    other_version(entry, current) "the catalogue entry {entry} has version {current} now; look at it again";
    orderable_between(entry, from, until) "the catalogue entry {entry} can be ordered from {from} to {until}";
    no_such_plan(plan, plans) "there is no plan {plan}; choose one of {plans}";
    orders_of_organisation() "the organisation's number of orders";
    lacks_organisation_key(organisation) "organisation {organisation} has no key for orders; its administrator creates it with \"verbund create order-key\"";
    sealed_for_parties() "it must be sealed for the present keys of customer and provider, and for no other; seal it again";
    holder_of_organisation(key, organisation) "the key {key} does not belong to a user of organisation {organisation}";
    step_not_possible(order, state) "{order} has the state {state}, in which this step is not possible";
    order_runs_until(order, until) "order {order} is not over before {until}";
    order_lacks_access(order) "order {order} has no access data yet";
    order_has_workload(order) "the workload of order {order} still exists; delete it first";
    workload_of_order(order, provider, customer) "{order} is an order; only {provider} can run its workload, with the customer {customer}";
    breaks_promise(entry) "the catalogue entry {entry} promises something else to the customer";
    unit_not_reported(unit, units) "the plan has no price for a reported unit {unit}; it has: {units}";
    name_was_used(name) "a deleted workload had the name {name} and may have left data; choose another name";
    statement_lines() "the statement's number of lines";
    data_is_retained(order) "the provider must keep the data of order {order} until its retention has ended";
    a_user() "a user";
    orders_left(organisation) "organisation {organisation} has orders that have not ended";
    any_node_of_site(site) "a node of site {site}";
    offer_has_changed(entry) "the provider has changed the offer {entry} since it was shown; look at it again";
    incident_of_another(incident, order) "incident {incident} does not belong to order {order}";
    portal_has_no_power() "a user with the role portal cannot be administrator or plattformbetreiber; create another user";
    portal_keeps_role(role) "the portal's key could then use the role {role} itself; remove that role first, or revoke the key";
    portal_for(user, subject) "{user} for {subject}";
    own_key_not_lent() "a user with a personal key";
    own_key_not_portal() "a user without the role portal";
    sign_in_for_workload(workload, workloads) "a sign-in for the workload {workload}; this one is for: {workloads}";
    sign_in_of_author() "it must name the key of the sign-in, and the author's key and user";
    sign_in_is_fixed() "a sign-in cannot be changed";
    role_not_lent(role) "a portal cannot lend the role {role}";
    user_lacks_role(user, role) "{user} does not have the role {role} for the whole organisation, so it cannot lend it";
    workload_pattern() "the name of a workload, or its beginning before '*'";
    sign_in_too_long(until) "it must end in the future, and not after {until}";
    sign_ins_of_user() "the portal's number of sign-ins";
    sign_ins_of_subject() "the number of recent sign-ins of this person or branch";
    sign_ins_for_workloads() "the number of recent sign-ins for these workloads";
    sign_ins_of_organisation() "the organisation's number of sign-ins";

    // Stored data.
    stored_objects_of_cluster() "the cluster's number of stored objects";
    stored_name() "1 to 253 printable ASCII characters without spaces and '/'";
    kept_secret_needs_person(secret) "a sign-in cannot delete {secret}, which kept data may need; that needs a personal key";
    // Releases.
    hold_needs_parallel() "only a parallel workload can be held";
    no_cluster_to_hold(cluster) "there is no cluster {cluster}";
    release_needs_person(workload) "a sign-in cannot create or delete {workload} in production, or change its stage";
    release_needs_change(workload) "{workload} is in production, and has no open change that covers releases";
    release_in_freeze(workload, of, reason) "{workload} gets no releases during the freeze of {of} ({reason})";
    release_drops_freeze(workload, reason) "a sign-in cannot remove a coming freeze of {workload} ({reason}); add it to the document";
    release_changes_field(field, workload) "a sign-in cannot change {field} of {workload}; that needs a personal key";
    release_deletes_consent(workload, customer) "a sign-in cannot delete {workload}, which has the customer {customer}";
    release_moves_copy(workload, cluster) "this release would move {workload} away from {cluster}; that needs a personal key";
    consent_binds_customer(workload, customer) "the customer of {workload} cannot change while the consent of {customer} exists; the customer must withdraw it first";

    // Bundles.
    name_of_bundle() "'bundle-' and 16 hexadecimal digits";
    host_of_bundle() "a host name or a wildcard in lower case, without a final dot";
    bundle_key() "the first part, and no other, must have a secret in revision 1 with the one value 'key'";
    bundle_named_once() "the only manifest and sealedManifests must name the same bundle, and nothing else may name one";
    bundle_incomplete(bundle) "{bundle} is missing or incomplete; another upload may have replaced it";
    bundle_is_fixed(bundle) "{bundle} is the key of a bundle, and changes only with its workload";
    bundle_undeclared() "the manifests have more than their bundle declares";
    uploads_of_organisation() "the organisation's number of unfinished bundles";
}
