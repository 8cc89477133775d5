# Bundles: manifests that are sealed for the sites that may run them.

help-apply_seal = Seal the manifests for the sites that may run the workload. --seal=false lets every site read them (default: seal them if they are large or already sealed, or if access is by need to know).
help-plan_seal = Seal the manifests for the sites that may run the workload. --seal=false lets every site read them (default: seal them if they are large or already sealed, or if access is by need to know).

about-bundle = part { $number } of { $count } of the bundle of { $workload }
did-upload-bundle = uploaded part { $number } of { $count } of a bundle for the workload { $workload }

bundle-sealed = { $workload }: the manifests are sealed for { $sites }.
bundle-sealed-first = { $workload }: the manifests are sealed for the sites that fit now: { $sites }. Later versions keep these sites. To choose others, name them in spec.requirements.sites.
bundle-nowhere = { $workload }: there is no site to seal the manifests for
bundle-nowhere-remedy = Name the sites in spec.requirements.sites. "verbund plan" shows why none fits.
bundle-needed = { $workload } has { $found } KiB; without a bundle, the limit is { $most }. Leave out --seal=false
bundle-large = the manifests have more than { $most } MiB. Split the workload
bundle-values = the manifests have more than { $most } values, or one object has more than { $each }. Split the workload or the object
bundle-incompressible = the compressed manifests have { $found } KiB; the limit is { $most }. Move binary data into an image, or split the workload
bundle-damaged = the bundle is damaged or incomplete. Apply the workload again from its files
bundle-in-document = this document names { $bundle }, but lacks its manifests. Use the workload's files, or let its Softwarebetreiber run "verbund get workload { $workload } -o yaml"

bundle-reading = cannot read the manifests of { $workload }
bundle-reading-remedy = One of the bundle's recipients must answer. This command lists them: verbund describe secret { $bundle } --workload { $workload }
bundle-stays-sealed = The output has only the outline of the bundle: { $reason }
bundle-not-compared = The present manifests are replaced without a comparison: { $reason }
bundle-has-generated = The bundle may have the present values of { $keys }. Repeat the command when it can be read, or replace them with --renew-secrets.
bundle-untried-site = skipped, because the manifests are not sealed for { $site }
bundle-untried-size = skipped, because the compressed manifests have more than about { $most } KiB
bundle-in-use = sealed in a bundle

bundle-no-spare = { $workload }: only { $sites } can open its manifests, so no other site can take it over. Name the sites that may run it in spec.requirements.sites, and apply it.
bundle-plain = Every site can read the manifests of { $workloads }. To seal them, apply them again.
bundle-lacking = The manifests of { $workload } are not sealed for { $sites }. Name all sites that may run it in spec.requirements.sites, and apply it. Or a Plattformbetreiber runs this at a site that can open them, with that site's data directory: { $command }
bundle-exposed = An excluded member could read the manifests of { $workload }. Replace confidential values in them, and apply the workload. That seals them with a new key. Then confirm that all are new.
bundle-replaced-means = You confirm that every password and key in the manifests of { $workload } is new.
