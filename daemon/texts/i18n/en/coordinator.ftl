### Coordinators: whose keys count, and for how long.

about-prove = proving that the coordinator's key is still in use
done-proven = The key is valid until { $until }. Each signature with it extends that time.

column-proven = Last used
coordinator-lives = valid
coordinator-expires = lapses soon: verbund coordinator prove
coordinator-lapsed = lapsed; for exclusions and recoveries until { $until }
coordinator-sum = { $living } of { $all } coordinators can decide; { $need } must agree.
coordinator-becomes = Change
coordinator-stays = stays
coordinator-goes = removed
coordinator-comes = new
coordinator-replaced = replaced by { $key }
coordinator-rule = Approvals needed: { $after } (before: { $before }).
coordinator-no-number = there is no coordinator { $number }; the numbers are 1 to { $count }
coordinator-no-number-remedy = To see the numbers, run: verbund get coordinators
lost-means = You are about to report these keys as lost: { $keys }. A key that signs nothing for 30 days then lapses permanently, and the sites can appoint other coordinators. Until then, "verbund status" shows the report to everybody.
confirm-lost = Report these keys as lost?
about-lost = reporting { $keys } as lost

about-appoint = appointing coordinators
about-object-appointment = objecting to the appointment
about-withdraw-appointment = withdrawing the signature of { $site }
appoint-by = signed by { $site }
appoint-drawn = The appointment is in { $file }. Two thirds of the sites must sign it. Each runs this where its root is: { $command } --data-dir DIR
appoint-form = { $path } is not an appointment: { $reason }
appoint-known = The federation already has these signatures.
appoint-listed = Appointment { $hash }, signed by { $sites }: the new coordinators take office at { $effective }.
appoint-listed-open = Appointment { $hash }: too few sites have signed it so far: { $sites }.
appoint-listed-stopped = Appointment { $hash }: stopped by the coordinators.
appoint-needless = sites cannot appoint coordinators now: { $living } coordinators can decide, and { $need } are enough
appoint-needless-remedy = Run "verbund coordinator set": the remaining coordinators replace the missing ones. If too many keys are lost for that, report them first: verbund coordinator declare-lost
appoint-next = Send the file to the next site, or submit it now: { $command }
appoint-noticed = Two thirds of the sites have signed. The new coordinators take office at { $effective }, unless the appointment is stopped before.
appoint-other-federation = the appointment belongs to another federation than the context { $context }. Choose the right context with --context
appoint-question = Appoint these coordinators on behalf of the site?
appoint-set = version { $version }: { $m } of { $n }
appoint-set-size = { $m } of { $n }
appoint-signed = { $count ->
    [one] Signed, but not submitted: { $file } now has one signature, from { $site }.
   *[other] Signed, but not submitted: { $file } now has { $count } signatures, including the one from { $site }.
}
appoint-unsigned = no site has signed the appointment yet. A site signs it with: verbund approve FILE
appoint-unsound = { $m } of { $n } is not possible: name each key once, and a threshold of more than half of them
appoint-waiting = { $have } of { $need } sites have signed. Send the file to the next site, and submit it again with its signature.
column-effective = In office from
column-stopped = Stopped

help-coordinator-prove = Extend the validity of your key by signing a proof. Needed only if you have signed nothing else for a year.
help-coordinator-replace = Propose a new key for one coordinator. The others stay.
help-coordinator-replace_number = Number of the coordinator, as "verbund get coordinators" shows it.
help-coordinator-replace_key = New public key, or the file with it.
help-coordinator-declare-lost = Report keys of other coordinators as lost, if too few are left to replace them. A reported key that is not used for 30 days lapses.
help-coordinator-declare-lost_numbers = Numbers of the coordinators, as "verbund get coordinators" shows them.
help-coordinator-declare-lost_site = Report it on behalf of your site, as its Plattformbetreiber. If no coordinator is left, reports from two thirds of the sites are enough.
help-coordinator-appoint_coordinator = Public key of a future coordinator, or the file with it; can be repeated. Also name those who stay.
help-coordinator-appoint_threshold = How many of them must agree to a decision; more than half.
help-coordinator-appoint_out = File to write (default: appointment-VERSION.json).
help-approve-appointment_file = File with the appointment.
help-reject-appointment_hash = Hash of the appointment; its first digits are enough.
lost-is-own = coordinator { $number } is you, and you are using this key now
appoint-later-remedy = Wait for the date that "verbund status" names: keys that were reported as lost still count for 30 days. If too few keys were reported, report more: verbund coordinator declare-lost
coordinator-own = { $number } (you)

confirm-coordinators = Propose { $n } coordinators, of whom { $m } must agree?
about-coordinators = proposing new coordinators
approve-again = You have approved this already. Now another person must approve.
proposal-done = carried out ({ $since })
proposal-waiting = waiting: { $have } of { $need } approvals
proposal-waiting-signatures = waiting: { $have } of { $need } signatures
proposal-void = void: the coordinators have changed since it was created. Propose it again
proposal-overtaken = void, because another directive is in force now: { $what }
proposal-overtaken-remedy = Prepare it again: { $command }
confirm-withdraw-approval = Withdraw your approval? Proposal: { $what }
confirm-withdraw-signature = Withdraw your signature? Directive: { $what }. Anybody who has copied the signature can still use it until the coordinators change.
about-withdraw-approval = withdrawing the approval of { $hash }
proposal-coordinator = coordinator { $number } (key { $key })
action-set-policy = sets the policy { $name }
action-delete-policy = deletes the policy { $name }
action-replace-voter = removes node { $node } permanently, so that another node votes in its place
action-coordinators = new coordinators: { $m } of { $n } must agree
action-set-timings = sets new timings: lease { $lease } ms, margin { $margin } ms, drift { $drift } millionths, unreachable after { $unreachable } ms, returned after { $returned } ms, tolerates one lying voter: { $liar }
proposal-carried-out = Carried out: { $what }
action-hand-over = hands the workload { $workload } over to { $organisation }, because its own organisation is excluded
hand-over-taker = The coordinators have approved. Now a person who may run workloads for { $organisation } must take it over. That person runs: { $command }
decide-none = There is no open decision with the name { $name }.
decide-none-remedy = List what waits: verbund status
reject-not-approved = you have not approved the proposal { $hash }, so there is no approval to withdraw
reject-not-approved-remedy = There is nothing more to do: it is not carried out without enough approvals.
decide-several = Several open decisions have the name { $name }.
decide-several-remedy = Name the one you mean:
    { $commands }
approve-appointment = A site signs an appointment in its file, not by its hash: verbund approve FILE
reject-reason = The reason is missing: { $command }
approve-nothing = Nothing waits for an approval.
action-appoint-administrator = appoints { $user } as an administrator of { $organisation }, with the key { $key }

page-details = Full text
page-heard = Contact with the node
page-prove = Extend the validity of my key
page-prove-text = A coordinator's key that signs nothing for a year can no longer decide anything.
page-switch-on = Propose format { $format }
page-nameless = Enter your name and contact: the other coordinators see you only as "{ $who }", and do not know how to reach you
