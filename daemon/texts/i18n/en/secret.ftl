### Secrets of workloads.

about-secret = sealing the secret { $secret } (revision { $revision })
about-reseal = sealing the secret { $secret } (revision { $revision }) for more sites
about-confirm-replacement = confirming the new values of the secret { $secret }
about-delete-secret = deleting the secret { $secret }
column-secret = Secret
column-revision = Revision
column-values-since = Values since revision
column-recipients = Sealed for
column-known-to-excluded = Known to excluded members
column-delegated = Sites may reseal it
column-exposed = Ever readable by
column-sealing-key = Sealing key
column-can-open = Can open it
secret-excluded = excluded
secret-other-key = no: the site has a new sealing key
secret-none-to-rotate = No secret is known to an excluded site or organisation.
secret-to-rotate = { $count ->
    [one] An excluded member knows one secret. Set new values, and confirm that with "verbund secret confirm-replaced". "verbund describe exclusion" names the commands.
   *[other] Excluded members know { $count } secrets. Set new values, and confirm that with "verbund secret confirm-replaced". "verbund describe exclusion" names the commands for each.
}
secret-owner-excluded = owner excluded
secret-former-owner = former owner
secret-unconfirmed = { $members } knew earlier values of { $secret }, and Verbund cannot compare sealed values. Once all its passwords and keys are new, run: { $command }
secret-exposure-unread = The secret is sealed. Run "verbund get secrets --to-rotate" to see whether it still counts as known to an excluded member ({ $reason }).
secret-replaced-means = You confirm that every password and key in { $secret } is new: { $keys }. Values that are not confidential, such as user names, may stay.
secret-replaced-question = Have you replaced them all?
secret-confirmed = Confirmed the replacement of { $secret }.
secret-nothing-to-confirm = Only its recipients know { $secret }. There is nothing to confirm.
secret-orphaned = The organisation that owns these workloads is no longer a member, and nobody else can change their secrets: { $workloads }. Coordinators can hand a workload over to another organisation, which then replaces its secrets (verbund update workload NAME --org ORGANISATION). They can also delete the workload with its secrets (verbund delete workload NAME)
secret-recipients = Only these sites can open the secret. Compare their sealing keys with those that the sites name ("verbund describe site SITE"):
secret-question = { $count ->
    [one] Seal it for this site?
   *[other] Seal it for these { $count } sites?
}
secret-nowhere = cannot seal the secret: the workload { $workload } fits no site
secret-nowhere-remedy = Run "verbund why { $workload }" to see the reason, or name the sites with --to.
secret-to-excluded = cannot seal for the site { $site }: it was excluded
secret-stdin-once = only one value can come from standard input
secret-stdin-key = the value from standard input needs a key: --from-file KEY=-
secret-no-value = no value was given
secret-no-value-remedy = Name a file for each value with --from-file KEY=FILE (- is standard input), or give a file of KEY=VALUE lines with --from-env-file FILE. Values are never arguments, because other users can see those.
secret-no-manifest = { $key } contains no manifests. The workload names the secret under "sealedManifests", so its values must be Kubernetes objects in YAML or JSON
secret-key = { $key } is not a valid key: use 1 to 253 of a-z, A-Z, 0-9, "-", "_" and "."
secret-key-twice = the key { $key } was given twice
secret-line = { $path }, line { $line }: { $reason }
secret-line-encoding = not valid UTF-8; save the file as UTF-8
secret-line-continued = a backslash at the end does not continue the value; write the value on one line, or in its own file (--from-file)
secret-line-form = not KEY=VALUE; a value of several lines needs its own file (--from-file)
secret-line-export = remove "export"
secret-line-spaces = remove the spaces before "="
secret-line-quote = the quote is not closed on this line; a value of several lines needs its own file (--from-file)
secret-line-padding = this looks like the rest of a base64 value; a value of several lines needs its own file (--from-file)
secret-line-twice = the key of this line was already given
secret-line-literal = { $path }, line { $line }: the value of { $key } includes { $parts }.
secret-line-quotes = the quotes
secret-line-comment = the "#" and the text after it
secret-line-blanks = the spaces around it
secret-line-copied-space = a non-breaking space, as copying may add
secret-too-long = { $path } is larger than { $most } bytes
secret-reseal-values = the values of the secret are needed to seal it again
secret-reseal-values-remedy = Give the values as for "verbund secret set". At a site that can open the secret, name the site's data directory with --data-dir instead.
secret-other-keys = the given keys are { $found }, but the secret has { $wanted }. To change its values, use "verbund secret set"
secret-not-delegated = only the organisation that owns the secret { $secret } may seal it
secret-not-delegated-remedy = Ask { $organisation } to seal it again, or to allow others to do so with --delegate true.
secret-sealed-to-all = The secret { $secret } is already sealed for all these sites. Nothing was changed.
secret-not-named = The workload { $workload } does not use this secret yet. Add { $secret } to "secrets" in its document. If the values are manifests, add it to "sealedManifests" instead, and seal it again.
secret-runs-elsewhere = { $workload } runs on { $cluster } at the site { $site }, which cannot open the secret now. It keeps the old values there until it moves.
words-secret-no-recipient = it is not sealed for the site { $site }, so it cannot be opened there. Its author must seal it again, for this site too
words-secret-other-key = it was sealed for another sealing key of the site { $site } than the one here; it must be sealed again
words-secret-altered = it cannot be opened: it was sealed for another place, or altered. Its author must seal it again
delete-secret-name = { $name } is not the name of a secret: write WORKLOAD.SECRET

help-secret-set = Seal new values of a secret for the sites that may run its workload
help-secret-set_name = Name of the secret, and of the Kubernetes Secret that is created from it.
help-secret-set_workload = Name of the workload. Its document must name the secret under "secrets" or, if the values are manifests, under "sealedManifests".
help-secret-set_from-file = File with a value, used exactly as it is; - is standard input. Without KEY= the file's name is the key. Can be repeated.
help-secret-set_from-env-file = File with KEY=VALUE lines; - is standard input.
help-secret-set_to = Site that can open the secret; can be repeated (default: all sites where the workload might run).
help-secret-set_delegate = Whether the Plattformbetreiber of these sites may seal it for more sites: true or false (default: as before; false for a new secret).
help-secret-reseal = Seal the same values again for other sites. Needs the values, unless it runs at a site that can open them.
help-secret-reseal_name = Name of the secret.
help-secret-reseal_workload = Name of the workload.
help-secret-reseal_from-file = Same as for "secret set".
help-secret-reseal_from-env-file = Same as for "secret set".
help-secret-reseal_to = Site that can open the secret; can be repeated (default: all sites where the workload might run).
help-secret-reseal_delegate = Same as for "secret set".
help-secret-confirm-replaced = Confirm that all passwords and keys in a secret are new, so that it no longer counts as known to an excluded member
help-secret-confirm-replaced_name = Name of the secret. "manifest-secrets" includes its parts, and "manifest-bundle" means the bundle of the workload.
help-secret-confirm-replaced_workload = Name of the workload.

### Findings about sites.

about-finding = reporting the finding { $name } about the site { $site }
column-summary = Summary
finding-no-details = the finding { $name } has no details, only a summary
finding-no-text = the details are not text; write them to a file with "> FILE"

help-create-finding_name = Name of the finding.
help-create-finding_site = Site that the finding is about. It can open the details.
help-create-finding_summary = Summary, which every member can read.
help-create-finding_details = File with details; - is standard input. They are sealed on this machine.
help-create-finding_to = Another site that can open the details; can be repeated.

### Secrets among manifests

among-sealed = { $workload }: the Secrets { $secrets } are sealed. Only sites that may run the workload can read them.
among-new-revision = The secret { $secret } now has the values from these files (revision { $revision }).
among-plain = { $workload }: every member of the federation can read the Secrets { $secrets }. To have them sealed, leave out --plain-secrets.
among-large = { $workload }: the Secrets in its manifests have { $found } KiB; the limit for all together is { $most } KiB. Put what is not secret into ConfigMaps
among-nowhere = { $workload } fits no site yet, so its Secrets are not sealed for any site. Apply it again once it fits one.
among-generated = { $workload }: only { $sites } can open the values that its chart generated. To seal them for another site, run this at one of them: verbund secret reseal { $secret } --workload { $workload } --data-dir DIR --to SITE. To generate new values, use --renew-secrets.
generated-kept = { $workload }: these generated values stay as they are: { $keys }. To replace one, use --renew-secrets=SECRET.KEY.
generated-fixed = Check { $workload }: { $key } has fixed text beside its generated text, and is kept as a whole. Changes of the fixed text are NOT applied. Set the generated value in the chart's values, or replace both with --renew-secrets={ $key }.
generated-lines = { $workload }: { $key } has fixed lines beside a value that the chart generates. It would be kept as a whole, so later changes of these lines would be lost
generated-shared = { $workload }: the new value of { $key } would not match the kept value of { $kept }, because the chart generates them together. --renew-secrets=SECRET.KEY for each of them replaces them together
generated-outside = { $workload }: { $object } has the generated value of { $key } in { $field }. Every member could read it there, and it would differ from the kept value after the next change
generated-remedy = Set the value in the chart's values, so that the chart does not generate it. If the workload already uses it, take it from the Secret in its cluster.
generated-new = { $workload }: these keys get new generated values: { $keys }. If the chart's values set one of them before, set it again, because a database still expects it.
generated-switched = { $workload }: adding or leaving out --plain-secrets would replace the generated values of { $keys }, which a database may still expect
generated-switched-remedy = To keep them, read them from the Secret in the workload's cluster, and set them in the chart's values. To replace them, add --renew-secrets.
generated-lost = { $workload } has kept data on { $clusters }, but the log no longer has the generated values of { $keys }. New ones would overwrite the passwords that open this data
generated-lost-remedy = To use the data, read the values from the Secret in that cluster, and set them in the chart's values. To start empty, first run: { $command }. To overwrite the values anyway, add --renew-secrets.
generated-lost-unasked = The new values of { $keys } will not open kept data, if there is any ({ $reason }).
generated-lost-unknown = Cannot check whether { $workload } has kept data on { $clusters }. If it has, the new values of { $keys } will not open it.
generated-unknown = --renew-secrets: no chart in the files generates { $key }. Generated values: { $known }
secret-typed = the values that you entered

done-changed = { $about }: done (version { $version }).

page-secrets = Secrets
page-secrets-of = Secrets of { $workload }
page-set-secret = New secret or new values
page-secret-name-hint = A new name creates a secret. An existing secret gets the new values.
page-secret-values = Values
page-secret-values-hint = One line for each value: KEY=VALUE. The values are sealed on this machine, and are never shown again.
page-seal = Seal
page-secret-exposed = { $members } may know { $secret }. Replace its passwords and keys, and then confirm that here.
page-replaced = Confirm new values
page-confirm-replaced = Confirm { $secret }
page-not-replaced = You have not confirmed that the values are new.
