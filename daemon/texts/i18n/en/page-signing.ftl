# An exclusion that waits for signatures, on the page of `verbund ui`.
page-exclusion-waits-for-you = An exclusion waits for your signature
page-exclusion-waits = An exclusion waits for signatures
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
page-waiting-others = Waits for others
page-remark = Remark
page-still-down = These workloads do not run anywhere yet:
page-file-only = Leave no trace in the log. I will send the file to the other coordinators myself.
page-exclude-other = Change the member or the reason
page-owner-stays = The organisation { $organisation } stays a member, and its users keep their keys and roles
page-left-to-do = Not done yet:
page-report-file = exclusion-{ $who }
page-prepared-by = Prepared by
page-reached-at = Contact
page-reached-nowhere = not entered. Coordinators enter theirs under "Coordinators", "My name as a coordinator".
page-nameless = Enter your name and contact: the other coordinators see you only as "{ $who }", and do not know how to reach you
page-exclude-owner = Exclude the whole organisation, if you do not trust it either
page-excluded-why = Reason: { $reason }. Show directive { $number } of { $at }
page-has-signed-now = You have signed. The exclusion is not in force yet
page-signed-file = { $missing ->
    [one] One signature is missing. Save the file, and send it to the next coordinator.
   *[other] { $missing } signatures are missing. Save the file, and send it to the next coordinator.
}
page-is-excluded = { $who } is excluded
page-withdrawn = Your signature was withdrawn. Nobody is excluded
page-agreed-already = You have approved this. It now waits for others
