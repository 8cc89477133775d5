### The checklist of an exclusion, and the way back.

help-describe-exclusion = Show what is left to do after an exclusion, with an owner and a command for each item. Exit code 4 while items are open.
help-describe-exclusion_number = Number of the directive (default: the newest exclusion, and all with open items).
help-describe-exclusion_org = Show only the items of this organisation.
help-keys-replace = Replace your key as an administrator: register the new one, switch your contexts to it, and revoke the old one
help-keys-replace_key = The new key: a file from "verbund keys new", or a pkcs11: URI.
help-secret-set_new-ca = Create the values: a new CA for the workload's database.

checklist-headline = Exclusion of { $who }: { $count ->
    [0] nothing is left to do.
    [one] one item is open ({ $owners }).
   *[other] { $count } items are open ({ $owners }).
}
checklist-waits = { $count ->
    [one] one item is
   *[other] { $count } items are
} open after the exclusion of { $who }, { $own } for you
checklist-next = Still to do: the checklist has an owner and a command for each item: { $command }
checklist-unread = Still to do: stop old copies at the excluded members, and replace the keys and secrets that they know. The checklist has an owner and a command for each item: { $command }
checklist-status = After an exclusion:
checklist-yours = For you, in this order
checklist-others = For others
checklist-only = Only the items of { $organisation } are shown.
checklist-more = { $count } more: { $command }
checklist-nobody = The log has no exclusion.
checklist-none = there is no exclusion with the number { $number }
checklist-unrecorded = the exclusion { $number } is not in the log yet, so it has no checklist
checklist-not-yet = The checklist appears once the log has recorded the exclusion.
checklist-column-item = Open item
checklist-column-hint = Why and how
checklist-could-read = Like every member, { $who } could read all that is not sealed: manifests, placements, users, the parties of orders, and the audit log. Its keys are revoked.
checklist-could-read-site = Besides secrets, { $who } could read all that is not sealed: manifests, placements, users, the parties of orders, and the audit log. It also had the databases, volumes and logs of every copy and standby in its clusters. Check whether you must report a breach. The keys of its CAs, nodes and agents are revoked.
checklist-readmission = The site can return with a new name, on a clean machine, once the keys above are replaced. A coordinator invites it:

checklist-copy = Confirm that the copy of { $workload } on { $cluster } has stopped
checklist-copy-blocks = The workload stays down until then. Confirm only if the copy is switched off, or cut off from its data and users.
checklist-copy-writes = The workload starts elsewhere when the lease ends, without this confirmation. The site can bypass the guard, so two copies may write. Confirm once the old one is switched off, or cut off from its data and users.
checklist-copy-runs = The workload does not wait for this, but the old copy may still answer users. Confirm once it is switched off, or cut off from them.
checklist-place = Run { $workload } elsewhere
checklist-place-hint = State: { $waiting }. The item also ends if you change the workload so that it fits, or delete it.
checklist-suspect = Decide whether the data of { $workload } is sound enough to start it
checklist-suspect-hint = It is down until then. Its standby has copied whatever an intruder changed before the exclusion. Ask since when the site was compromised, and have the standby's volumes saved as evidence first. The command shows until when the copy followed, and what it lacks.
checklist-evidence = Keep the evidence at { $who }
checklist-evidence-hint = Disconnect its machines instead of switching them off. Have their memory, disks and logs saved, and run "verbund audit export". The item to destroy its data appears only afterwards.
checklist-soundness = Check whether the data that came from { $who } is sound
checklist-soundness-hint = Ask the owner of each workload with "data" that was active there since the intrusion began, even if it has moved away. They compare rows, files, Secrets and database accounts with a backup from before.
checklist-orphan = Hand { $workload } over, or delete it
checklist-orphan-hint = Its owner is excluded. Put the new owner in place of ORGANISATION. To stop it instead, run "verbund delete workload { $workload }".
checklist-orphan-customers = The former owner knows the access data of these customers: { $customers }.
checklist-key = Replace the key { $key } of { $user }
checklist-key-own = It may have been on the site's machine. { $user } runs this with that key's context, on a clean machine.
checklist-key-other = It may have been on the site's machine. { $user } creates the new key on a clean machine; an administrator runs the other commands.
checklist-key-successor = { $user } has the newer key { $key }. Check with { $user } that it is theirs, and that their contexts use it. If it is not theirs, revoke the newer key instead: a copied key has added it.
checklist-later-key = Revoke the new key { $key } of { $user }
checklist-later-key-hint = It was registered while a copied key could still add keys. If { $user } has two new keys, revoke the one that is not theirs. Then check "verbund get keys": a thief's key can have added others.
checklist-order-key = Replace the key for orders
checklist-order-key-hint = A revoked key can still open it, and with it all access data. An administrator who holds it replaces it.
checklist-secret = Replace the secret { $secret }
checklist-secret-document = If you lack the document, run "verbund get workload { $workload } -o yaml".
checklist-secret-resealed = It was sealed again without the excluded member. If all its passwords and keys are new, only the confirmation is left.
checklist-secret-given = Write new values into the files that the first command names, and disable the old values where they are used. Then confirm that all are new.
checklist-secret-manifests = Put new values into the Secrets among the manifests, apply the workload's document, and disable the old values where they are used. Then confirm that all are new.
checklist-secret-generated = The first command replaces all values that the chart generates. Check before it which of them a database expects, or which encrypt data, and change passwords that the chart copies into them.
checklist-secret-authority = It is the CA of the database. No standby can connect until it and the known passwords are replaced. The databases get new certificates from the new one.
checklist-secret-unused = The workload no longer uses it. Disable its values where they are still valid.
checklist-access = Give { $customer } new access data for the order { $order }
checklist-access-known = The excluded members know the present ones. The first command replaces the workload's random values and the customer's access data together. Change fixed passwords and keys in delivery.yaml before it, and confirm them afterwards. If this list has a key of the customer or the provider, wait until it is replaced: it could open the new data.
checklist-access-outdated = The workload has new values, but the customer has not got them. If you set them by hand, pass them on with "verbund order fulfil { $order } --access FILE" instead.
checklist-access-by-hand = The former provider knows the old ones. Replace them in the service, and write the new ones into the file.
checklist-provider = End the order { $order }
checklist-provider-hint = Its provider is excluded, and nobody can take the service over. Save your data first.
checklist-finding = Fix the finding { $finding }
checklist-finding-hint = The excluded members know its details. Delete it once it is fixed.
checklist-standby = Give { $workload } a standby again
checklist-standby-hint = It gets one as soon as a cluster fits; the command shows what each lacks. If no site is to follow, remove "standby", and "data" if it has that, from its document, and apply it. Its data then has no copy.
checklist-standby-closed = A new site cannot open its secrets. Seal them again: with the present values in the named files or, with --data-dir, at a site that can open them. If they must not go there, "verbund why" shows the other clusters.
checklist-files = Give up the last files of { $workload } on { $cluster }
checklist-files-hint = They did not reach the standby, and Verbund cannot fetch them. If you need them, ask the site's operator first. The command works once the old copy is confirmed as stopped.
checklist-change = Review the emergency change { $change } of { $workload }
checklist-change-hint = Put the result in place of TEXT.
checklist-credentials = Replace the other credentials that were at { $who }
checklist-credentials-hint = These are keys of other users, coordinators and portals on its machines, and logins for clusters, registries, name servers and backups. Take its name servers out of your zones and their delegations. Check in "verbund audit list" what its users' keys have done.
checklist-data = Switch off { $who } and destroy the data left there
checklist-data-hint = Verbund can no longer delete its databases, volumes, Secrets and logs. If nobody can, record that as the result.
checklist-duty-hint = Verbund cannot check this, so the command sets a task for it.
checklist-task-hint = Put the result in place of TEXT. An administrator of the organisation or a coordinator can close the task.

access-known = Your access data is exposed: { $who } could read it, and was excluded on { $since }. It must be replaced; the new data will appear here.
access-outdated = The provider has changed secrets of this service after the exclusion of { $who }, but has not given you new access data. Ask the provider for it.
access-renewed = There is new access data since { $at }, after the exclusion of { $who }. Enter it in your programs.
secret-of-order = { $customer } has ordered { $order }, and keeps its old access data. To replace the secrets and the access data together, run: { $command }
secret-rotate-order = { $customer } has ordered { $order }. Replace its secrets and the customer's access data together, and confirm secrets with fixed values afterwards with "verbund secret confirm-replaced": { $command }
secret-not-a-ca = { $secret } is not the CA of a database of { $workload }, so --new-ca cannot create it
impact-exposed = Exposed access data
impact-exposed-order = { $customer } (order { $order })

readmission-follows = This organisation ran { $who }, which was excluded on { $at }. { $open ->
    [0] The checklist of that exclusion is complete
    [one] One item of its checklist is still open
   *[other] { $open } items of its checklist are still open
}: { $command }
readmission-old-key = The key { $key } of { $user } is from before the exclusion, and still valid. Anybody who copied it would control the new site. Have it replaced before you approve.
readmission-addresses = The excluded site { $site } had the same addresses: { $addresses }. Ask whether the machine was installed again.

own-key-question = Replace the key of the context { $context }, and revoke it permanently?
own-key-same = the context already uses this key
own-key-same-remedy = Create another one with: verbund keys new --out FILE
own-key-finish = Your contexts use the new key. To finish, run "{ $command }", and then "verbund status".
own-key-done = { $user } now has the key { $new }, and { $old } is revoked. These contexts use the new key: { $contexts }. Give it to your other machines and running programs, too.

waiting-lease = starts elsewhere when the copy on { $cluster } has stopped or its lease ends, without a confirmation
waiting-confirmation = waits until the copy on { $cluster } is confirmed as stopped
lacking-summary = Only these secrets keep it from { $sites }: { $secrets }. Set them with "verbund secret set", or seal them for further sites with "verbund secret reseal".
lacking-unset = The secret { $secret } is not set yet. Write its values into the file, and run: { $command }
lacking-with-values = The secret { $secret } is not sealed for { $sites }. With its present values in the named files, run: { $command }
lacking-at-site = The secret { $secret } is not sealed for { $sites }. A Plattformbetreiber runs this at a site that can open it, with that site's data directory: { $command }
