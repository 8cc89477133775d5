### Directives: exclusions that m of n coordinators order.

column-coordinators = Coordinators
column-enforced = Enforced
column-hash = Hash
column-keys = Keys
column-lines = Connections closed
column-predecessor = Previous directive
column-protection = Protection
column-quorum = Quorum
column-receipts = Receipts
column-recorded = In the log
column-signature = Signed by
column-took = Duration
about-resume-site = resuming the site { $site }
suspend-reason = suspension
suspend-moves = These workloads have a copy there. Moves are planned ones; volumes that Verbund does not copy stay behind:
suspend-moves-nothing = No workload runs there that would move away.
suspend-stays = stays: it does not move by itself, or no other cluster fits
suspend-undecided = stays, without a current standby, until its owner decides or the site is resumed
suspend-unknown = Cannot check which workloads would move away: { $reason }
directive-exclude-site = exclude the site { $site } permanently
directive-exclude-org = exclude the organisation { $organisation } permanently, with everything that belongs to it
directive-recover = found the next federation generation from the log of node { $node }
directive-set = version { $version } of the list of coordinators
directive-accepts = allowed even if it costs the quorum
directive-accepts-not = allowed only if the quorum is kept
directive-site = { $site }, nodes { $nodes }, { $keys } keys
directive-keys = { $count } no longer valid
directive-ms = { $ms } ms
directive-of = { $have } of { $all }
directive-awaited = pending
directive-open-sites = The directive is in force. These sites have not confirmed it yet: { $sites }. They enforce it as soon as they can be reached.
directive-open-log = Every site that can be reached enforces the directive. The log does not contain it yet. It is added automatically once there is a quorum.
directive-state-recorded = in force, recorded
directive-state-unrecorded = in force, not recorded
directive-complete = Every site enforces the directive, and the log contains it.
directive-none = this site has no directive { $directive }, and there is no file with that name
directive-none-remedy = To list the directives, run: verbund get directives
directive-no-coordinator = the key of this context does not belong to a coordinator, so its signature would not count
directive-no-coordinator-remedy = Use the context of a coordinator: --context NAME
directive-asked-itself = These consequences were computed by { $site }, the site to be excluded, so they may be false. No other site of this context answered
directive-no-impact = cannot show what this would do ({ $reason }). Before you sign, ask the coordinator who prepared the directive
directive-other-order = the nodes or keys in this file differ from the current ones. They have changed since, or the file was altered. Before you sign, compare the file with the coordinator who prepared it
directive-drawing = preparing the directive
directive-question = Sign this directive: { $what }?
directive-waits-already = another coordinator has proposed the same exclusion. To sign that one, answer no and run: { $command }
directive-written = The directive is in { $file }.
directive-only-written = Not in force yet. The directive is in { $file }.
directive-signs-only = Nothing is in force until the file is submitted. This command only signs it.
directive-yours-is-enough = Your signature is enough: the exclusion takes effect at once, and is permanent. To only write the file, answer no and add --file-only.
directive-submit-again = The directive is signed, but no remaining site has confirmed it. To submit it again, run: { $command }
directive-in-force-already = The directive is already in force, since { $since }.
directive-unknown-site = the context does not know this site, or cannot reach it
directive-only-excluded = the directive reached only the site that it excludes, so the other sites may not enforce it
directive-only-excluded-remedy = Submit it with a context of another site: --context NAME
directive-signed = { $count ->
    [one] Signed, but not submitted: { $file } now has one signature.
   *[other] Signed, but not submitted: { $file } now has { $count } signatures.
}
directive-signed-before = This key has already signed the directive. Nothing was changed.
directive-sign-stdin = a directive cannot be signed on standard input: name its file
directive-other-federation = the directive belongs to another federation than the context { $context }. Choose the right context with --context
directive-nobody-left = no voter would be left, so the log could never record this directive
directive-nobody-left-remedy = Found a new federation with the members that you trust instead.
directive-quorum = this exclusion costs the quorum: no changes are possible until a majority of the voters is back
directive-quorum-remedy = To exclude anyway, add --accept quorum-loss. Then the exclusion takes effect at once, and the log records it when the quorum is back.
directive-next-sign = { $have } of { $need } signatures. Send the file to the next coordinator, who signs with: { $command }
directive-next-submit = Once enough coordinators have signed, submit the directive to every site with: { $command }
directive-next-approve = { $have } of { $need } signatures. The next coordinator sees the exclusion in "verbund status", and signs with: { $command }
    Without a quorum, send the file instead. The next coordinator then signs with: { $file }
directive-not-proposed = The exclusion could not be added to the log, so the other coordinators do not see it there: { $reason }
about-propose-directive = proposing the exclusion to the other coordinators
about-sign-directive = signing: { $what }
action-issue-directive = { $what } (reason: { $reason })
directive-hands-in = submitting: { $what }
directive-handing-in = submitting the directive
directive-pinned = the context's site
directive-taken = { $site } accepted the directive: in force there after { $ms } ms
directive-not-taken = { $site } did not accept the directive: { $reason }
directive-nowhere = the directive was not submitted: the context has no such site. To see its sites, run: verbund context show
directive-enforced = { $site } enforces the directive after { $ms } ms (on the node: { $took } ms, { $lines } connections closed)
directive-recorded = the log contains the directive after { $ms } ms
directive-to-do-workloads = Still to do: check that old copies of these workloads have stopped at the excluded members: { $workloads }. Their fencing level is below "data", so nothing else keeps an old copy from its data.
impact-quorum-kept = kept: { $left } of { $now } voters remain, { $needed } are needed
impact-quorum-lost = LOST: { $left } of { $now } voters remain, { $needed } are needed
impact-unnamed = Keys valid until the log has it
impact-users = Users who lose a key
impact-offerings = Catalogue entries removed
impact-orphaned = Workloads without an owner
impact-strays = Likely mistakes
impact-nowhere = nowhere
impact-partly = { $clusters }; no cluster fits for some copies
impact-no-standby = loses its standby; no other cluster fits
impact-without-standby = { $clusters }, without a standby
impact-secrets = Secrets to replace
impact-undecided = Down until the owner decides
impact-undecided-text = { $workloads }. Their data is at the excluded members. Copying ends at once, but a standby has whatever an intruder wrote or deleted before.
impact-closed = Databases closed to other sites
impact-closed-text = { $workloads }. No standby can connect until the owner has replaced the CA and the passwords that the excluded members know.
impact-closed-orphaned = Any databases of workloads without an owner, until another organisation takes them over and replaces their secrets.
impact-findings = Findings that they know
impact-quorum-after = { $count ->
    [one] Afterwards only { $sites } votes, because the number of votes stays odd. If { $sites } is lost, no changes are possible, and its workloads stay down until { $sites } is back
   *[other] Afterwards these sites vote: { $sites }
}
directive-everybody-reads = Once you sign, every member can read the proposal in the log, including the member to be excluded.
directive-compare = To check by telephone that you both sign the same directive, compare the line HASH. It begins with { $hash }
directive-owner-stays = The organisation { $organisation } stays a member, and its users keep their keys and roles. To exclude it too, run: verbund exclude org { $organisation } --reason TEXT
impact-owner-stays = Stays a member
impact-owner = { $organisation }; these users of { $organisation } keep their keys and roles: { $people }
impact-standby-there = { $clusters } (standby only)
column-prepared = Prepared
kind-sealing-keys = Sealing keys of people
kind-sealed-signatures = Sealed signatures
about-sealing-key = registering your sealing key
about-seal-directive = sealing your signature for the other coordinators
did-register-sealing-key = registered a sealing key
did-seal-signature = signed the sealed draft { $hash }
sealed-for-all = The exclusion is sealed for the coordinators. Until it takes effect, other members only see that you have signed a draft.
sealed-for-some = The exclusion is sealed for the coordinators. Until it takes effect, other members only see that you have signed a draft. These coordinators have no sealing key, and need the file to sign: { $who }.
sealed-impossible = You must send the exclusion to the next coordinator as a file. It cannot be sealed, because these coordinators have no sealing key: { $who }.
sealed-or-file = To leave no trace in the log, answer no and add --file-only.
sealed-or-unsealed = To propose it in the log, where the member can read it, answer no and add --unsealed.
sealed-lacking = These coordinators have no sealing key, so they can get exclusions only as files: { $who }.
sealed-lacking-command = Each registers one with: verbund coordinator sealing-key
sealed-unreadable = the exclusion { $hash } is not sealed for your key
sealed-unreadable-remedy = Only coordinators can read it. If you are one, ask its first signer for the file, and register your key for the next time: verbund coordinator sealing-key
sealed-waits = a sealed exclusion has { $have } of { $need } signatures
sealed-waits-for-you = a sealed exclusion has { $have } of { $need } signatures, and waits for yours
sealed-waits-unreadable = a sealed exclusion has { $have } of { $need } signatures; you had no sealing key, so ask a signer for the file
sealed-void = a sealed exclusion that you signed can no longer take effect
help-coordinator-sealing-key = Register your sealing key, so that you can read exclusions that others seal
page-unsealed = Propose it in the log without a seal instead. The member can read it there.
page-register-sealing-key = Register my sealing key
column-signer = Signer
directive-only-target = only { $site } answers, the site to be excluded, and asking it would warn it
directive-warns-target = only { $site } answers, the site to be excluded. If it computes the consequences, it learns of the exclusion, and its answer may be false
directive-warns-target-remedy = Run "verbund status", so that the context learns the addresses of other sites, and try again. Or use a context of another site.
directive-ask-target = Ask { $site } all the same?
page-ask-target = Ask { $site } all the same
directive-own-site = Your context { $context } uses the excluded site { $site }. Give it the address and pin of another site: verbund context add { $context } --replace --address HOST:PORT --pin PIN
sealed-only-target = cannot seal your signature: only { $site } answers, the site to be excluded, and it could name false sealing keys

directive-next-withdraw = To withdraw your signature: { $command }
directive-enough = { $have } of { $need } signatures: enough. To put the directive in force, run: { $command }

page-gone-remedy = Go back, and reload the page.
page-exclusion = Exclusion
page-exclusion-text = An exclusion takes effect at every site at once, even without a quorum. Several coordinators must sign it. It is permanent: to return, a member must be admitted again.
page-exclude-begin = New exclusion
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
page-signed-what = Content of the directive
page-impact-stopping = { $count ->
    [one] One workload would stand still or lack a copy.
   *[other] { $count } workloads would stand still or lack a copy.
}
page-impact-stop = Workloads that wait or find no place: { $count }
page-impact-move = Workloads that move: { $count }
page-impact-standby = Workloads that lose only their standby: { $count }
page-impact-orphaned = Workloads that lose their owner: { $count }
page-impact-confirm = { $count ->
    [one] One of them starts again only after a coordinator has confirmed that its old copy has stopped.
   *[other] { $count } of them start again only after a coordinator has confirmed that their old copies have stopped.
}
page-waits-for-you = This waits for your signature
page-yours-is-last = Yours is the last signature that is missing. With it, the exclusion takes effect at every site at once, and is permanent.
page-yours-is-not-last = { $missing ->
    [one] With your signature, the exclusion is not in force yet: one more is missing after it.
   *[other] With your signature, the exclusion is not in force yet: { $missing } more are missing after it.
}
page-you-signed = You have signed. The exclusion is not in force yet
page-still-missing = { $missing ->
    [one] One signature is missing. Call another coordinator now, who finds the exclusion in the overview under "Waits for you".
   *[other] { $missing } signatures are missing. Call the other coordinators now, who find the exclusion in the overview under "Waits for you".
}
page-waits-for-coordinators = { $missing ->
    [one] Not in force yet: the signature of one coordinator is missing
   *[other] Not in force yet: the signatures of { $missing } coordinators are missing
}
page-exclusion-holds = The exclusion is in force
page-who-enforced = Show the receipts, and what is still to do
page-overtaken = Nobody can sign this any longer, because another directive is in force
page-other-coordinators = Nobody can sign this any longer, because the coordinators have changed
page-void = This exclusion has no effect. If it is still needed, prepare a new one.
page-prepare-again = Prepare a new exclusion
page-prepare-again-text = A new exclusion shows the current consequences. The coordinators must sign it again.
page-why-excluded = Reason
page-who-signed = Signatures
page-that-is-you = You: { $who }
page-has-signed = signed
page-has-not-signed = not yet
page-not-needed = not needed
page-exact = Full text, with nodes and keys
page-nothing-to-sign = Nothing is left to sign here.
page-sure-to-exclude = Yes: { $what }. I have read the reason and the consequences.
page-sure-though-unknown = Yes: { $what }, although this page cannot show the consequences.
page-sign-and-exclude = Sign and exclude now
page-in-doubt = If you are in doubt, do not sign. First call the coordinator who prepared the exclusion. Nothing happens as long as a signature is missing.
page-last-by-now = Other coordinators have signed meanwhile. Your signature would now be the last one, and the exclusion would take effect at once. You have not signed yet.
page-withdraw-signature = Withdraw my signature
page-withdraw-signature-text = You can withdraw your signature until the exclusion is in force. A member that has already copied it can still use the copy until the coordinators change.
page-quorum-means = If you continue, the member is excluded at once. The log records the exclusion when the quorum is back.
page-still-down = These workloads do not run anywhere yet:
page-file-only = Leave no trace in the log. I will send the file to the other coordinators myself.
page-exclude-other = Change the member or the reason
page-owner-stays = The organisation { $organisation } stays a member, and its users keep their keys and roles
page-report-file = exclusion-{ $who }
page-prepared-by = Prepared by
page-reached-at = Contact
page-reached-nowhere = not entered. Coordinators enter theirs under "Coordinators", "My name as a coordinator".
page-exclude-owner = Exclude the whole organisation, if you do not trust it either
page-excluded-why = Reason: { $reason }. Show directive { $number } of { $at }
page-has-signed-now = You have signed. The exclusion is not in force yet
page-signed-file = { $missing ->
    [one] One signature is missing. Save the file, and send it to the next coordinator.
   *[other] { $missing } signatures are missing. Save the file, and send it to the next coordinator.
}
page-is-excluded = { $who } is excluded
page-withdrawn = Your signature was withdrawn. Nobody is excluded
impact-customers = Customers
impact-orders = orders of { $customers }: { $running } continue without a provider, { $failing } fail
