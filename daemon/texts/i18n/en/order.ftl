about-order = order { $order } ({ $step })
about-order-key = sharing the key for the orders of { $organisation }
order-state-waiting = waiting
order-state-providing = providing
order-state-active = active
order-state-ending = ending
order-state-retained = retained
order-state-closed = closed
order-state-refused = refused
order-state-withdrawn = withdrawn
order-state-failed = failed
order-step-place = placed for { $entry }, plan { $plan }
order-step-change = change requested, plan { $plan }
order-step-end = withdrawal or notice
order-step-release = data released for deletion
order-step-approve = approved
order-step-refuse = refused
order-step-access = access data set
order-step-provided = service provided
order-step-fail = given up
order-step-terminate = notice by the provider
order-step-stopped = service stopped
order-step-cleared = data deleted
order-step-usage = usage reported: { $quantity } { $unit }
order-step-exported = data exported
order-step-drilled = restore drill passed
order-due-approval = { $count ->
    [one] one order waits for approval
   *[other] { $count } orders wait for approval
}
order-due-providing = { $count ->
    [one] one service must be set up or changed
   *[other] { $count } services must be set up or changed
}
order-due-access = { $count ->
    [one] one order needs new access data
   *[other] { $count } orders need new access data
}
order-due-stopping = { $count ->
    [one] one service must be stopped
   *[other] { $count } services must be stopped
}
order-due-clearing = { $count ->
    [one] the data of one order must be deleted
   *[other] the data of { $count } orders must be deleted
}
order-due-drill = { $count ->
    [one] one order has had no restore drill for 365 days
   *[other] { $count } orders have had no restore drill for 365 days
}
order-not-a-user = only users of an organisation can order or provide services; this key does not belong to one
order-key-lacking = organisation { $organisation } has no key for orders
order-key-lacking-remedy = Its administrator creates one with: verbund create order-key
order-key-not-held = you do not hold the key for the orders of { $organisation }
order-key-not-held-remedy = Ask for it once with "verbund create order-key". Your administrator then shares it with the same command.
order-key-lost-remedy = Ask an administrator who holds it to run this command. If nobody holds it any longer, add --replace. The sealed parts of existing orders then stay unreadable until they are set again.
order-key-ask = You have asked for the key for the orders of { $organisation }. You get it when your administrator runs "verbund create order-key", provided that you have the role cloud-service-kunde or cloud-service-anbieter.
order-key-holders = These users can read the orders of { $organisation }: { $users }
order-key-replaced = A new key has replaced the old one. Former holders cannot read what is sealed from now on; change the access data that they know.
order-key-others = These users do not have the key yet: { $users }. They run "verbund create order-key", and then an administrator runs it again.
order-part-large = the order's { $part } has { $found } bytes; at most { $most } are allowed
order-parameter-unknown = request.parameters has a parameter that plan { $plan } does not have; allowed: { $allowed }
order-parameter-wrong = { $field } must be { $allowed }
order-leitweg-id = request.leitwegId has a wrong form or wrong check digits; compare it with your records (example: 04011000-1234512345-06)
order-repository = { $field } must be a registry with a path, such as registry.example/kiel/melde-db
order-digest = { $field } is required for an import, and not allowed for an export
order-values-choices = one of { $choices }
order-values-boolean = true or false
order-values-integer = a whole number
order-values-text = a text
order-values-length = a text with a length { $bounds }
order-values-between = from { $least } to { $most }
order-values-from = of at least { $least }
order-values-until = of at most { $most }
order-other-customer = spec.customer is { $customer }, but you can only order for your organisation { $own }. Name the authority that uses the service in request.servedAuthority
order-name-taken = another customer has an order named { $order }; choose another name
order-other-entry = order { $order } is for { $entry }, which cannot change; choose another name for a new order
order-no-plan = there is no plan { $plan }; choose one of { $plans }
order-faults = order { $order } was not sent: { $faults }
order-needs-approval = Order { $order } waits for a person: verbund approve order { $order }
order-nothing-due = There is nothing to do for order { $order } (state: { $state }).
order-needs-access = order { $order } has no access data yet; give it with --access FILE, or deliver the order with -f delivery.yaml
order-unreadable = the provider cannot read the request; send it again
order-no-transfer = this service has no automatic export or import; ask the service desk
order-other-registry = the repository must be in one of these registries: { $registries }
order-transfer-failed = the transfer to or from the registry failed; check repository, digest and login, or ask the service desk
order-would-start-empty = the service would have to move to another cluster for this change, and would start there without its data
order-waits-stopping = waiting until the workload has stopped
order-waits-clearing = waiting until these clusters confirm that they have no data: { $clusters }
order-drilled = the data was restored and checked in { $seconds } s; the copy is deleted
order-declined = declined: { $reason }
delivery-one-document = the file must have exactly one document
delivery-faults = the delivery does not fit workload { $workload } and entry { $entry }
delivery-pointer = { $at } finds nothing below /spec. "verbund get workload NAME -o yaml" shows the document.
delivery-parameter = { $at }: no plan has the parameter { $name }.
delivery-plan = { $at }: the value for plan { $plan } is missing.
delivery-source = { $at } needs exactly one of parameter, plans and order.
delivery-secret-missing = The workload has the secret { $secret }. List its keys under secrets, so that each order gets its own values.
delivery-secret-unused = The workload does not need the secret { $secret }. Remove it from secrets.
delivery-secret-unknown = access names { $path }, which is not under secrets. Write it as SECRET/KEY.
delivery-sealed-manifests = The workload has sealed Secrets or sealedManifests, which cannot be copied. Name its Secrets in spec.secrets instead.
delivery-name-shared = All orders would have the DNS name at { $at }. Add a line under set that gives each its own.
delivery-foreign = workload { $workload } belongs to { $owner }; you can only copy one of your own organisation
delivery-other-order = order { $order } is for the entry { $entry } of { $provider }, so you cannot deliver it with this file
delivery-no-job = the delivery has no job { $job }; add it under jobs
delivery-program-failed = { $program } has failed: { $reason }
delivery-image-name = cannot export { $image }, because it is not the name of an image. Correct the workload, or set "images: false" in the delivery
delivery-serving = Delivering the orders of { $entry } as copies of { $workload }. Ctrl-C stops this; the services keep running.
delivery-retry = Next attempt in { $seconds } s.
order-being-changed = { $state }, being changed
order-change-waits = { $state }, change waits for approval
order-means-waiting = The order waits until a person at { $provider } approves it.
order-means-providing = { $provider } is setting the service up.
order-means-active = The service is provided.
order-means-ending = Notice was given. The service ends at { $until }.
order-means-retained = The service has stopped. { $provider } keeps the data until { $until }.
order-means-closed = The order has ended.
order-means-refused = { $provider } has refused the order.
order-means-withdrawn = The customer has withdrawn the order.
order-means-failed = { $provider } could not provide the service.
order-plan-value = { $plan } (version { $version })
order-wanted = Requested change
order-reason = Provider's reason
order-consent = Sites that may process the data
order-all-sites = all that fit
order-export = Last export
order-served-authority = Authority that uses the service
order-leitweg = Leitweg-ID
order-reference = Your reference
order-ground = Ground in procurement law
order-export-to = Export to
order-import-from = Import from
order-request = Request
order-access = Access data
order-stays-sealed = Request and access data stay sealed: { $reason }
order-access-form = write names with their values, one per line, such as "host: db.example"
order-interrupted = interrupted; the same command continues the work
order-release-means = The provider deletes all data of order { $order }. This cannot be undone.
order-release-hint = To have the data deleted now: verbund delete order { $order } --accept data-loss
confirm-reject-order = Refuse order { $order }, or its change? Every member can read the reason.
confirm-end-order = End order { $order }? This cannot be undone.
confirm-release-data = Have all data of order { $order } deleted now? This cannot be undone.
confirm-order-stopped = Has the service of order { $order } stopped, and do you keep its data?
confirm-order-cleared = Have you deleted all data of order { $order }?
confirm-replace-order-key = Replace the key? If you do not hold the old one, the sealed parts of existing orders become unreadable for your organisation.
value-order = ORDER
value-unit = UNIT
value-quantity = QUANTITY
value-month = MONTH
help-order = Deliver ordered services, and report their usage
help-order-serve = Deliver all orders of a service until Ctrl-C. Each order gets a copy of a workload. A restart continues where it stopped
help-order-serve_file = File that names the entry, the workload and what differs for each order
help-order-fulfil = Take the provider's next step for one order. Without -f, it records work that you have done yourself
help-order-fulfil_name = Name of the order
help-order-fulfil_file = Do the work as "order serve" does, with its file
help-order-fulfil_access = File with addresses and credentials for the customer, as lines "name: value"
help-order-fulfil_drill = Restore the order's data into a second workload, check it, and delete that again
help-order-fulfil_new-secrets = Replace the secrets of the order's workload, and its access data
help-order-report = Report the quantity of a unit that the federation does not measure
help-order-report_name = Name of the order
help-order-report_unit = Unit of one of the plan's prices
help-order-report_quantity = Quantity of the whole month so far, such as 12.5. It replaces the one reported before
help-order-report_month = Correct this closed month, such as 2027-01
help-order-terminate = Give notice as the provider. The service ends after its notice period and minimum term
help-order-terminate_name = Name of the order
help-order-terminate_reason = Reason, which every member can read
help-approve-order = Approve an order, or its change, as the provider
help-approve-order_name = Name of the order
help-reject-order = Refuse an order, or its change, as the provider
help-reject-order_name = Name of the order
help-reject-order_reason = Reason, which every member can read
help-create-order-key = Get your organisation's key for orders. Each user runs it once. An administrator runs it afterwards to share the key, and after a user has left
help-create-order-key_replace = Create a new key, even if you do not hold the old one
help-portal = Serve the catalogue and orders to shops and brokers over HTTP
help-portal_config = File with the portal's listeners, clients and event receivers
help-portal_new-secret = Print a new secret for a client, and its hash for the file
help-get_month = Only the statements of this month, such as 2027-01
help-describe_month = Only the statements of this month, such as 2027-01
order-waits-starting = waiting for the workload to start
order-has-ended = order { $order } has ended; choose another name for a new order
order-provider-excluded = the provider { $provider } is excluded, so nobody can make this change until coordinators hand the service over
order-by-hand = Order { $order } was provided without a workload. Do the work yourself, then record it: verbund order fulfil { $order }
order-still-runs = the service of order { $order } still runs; you can release its data after it has stopped. To give notice: verbund delete order { $order }
order-entry-has-orders = { $count ->
    [one] One order of this entry continues, and you must still deliver it.
   *[other] { $count } orders of this entry continue, and you must still deliver them.
}
order-due-incident = { $count ->
    [one] one order has an open incident
   *[other] { $count } orders have open incidents
}
order-key-asked = these users wait for an administrator to share the key for orders: { $users }
order-key-outdated = a former user still holds the key for orders; an administrator must replace it
order-state-orphaned = { $state }, provider excluded
order-means-orphaned = The provider { $provider } is excluded, and still knows the access data. The service costs nothing until coordinators hand it over. You can end it at once.
order-means-ended-orphaned = The order has ended. Its provider { $provider } was excluded, and has not confirmed that it deleted any data.
order-means-cleaning = The order has ended before it became active. { $provider } removes what was set up.
delivery-no-entry = The catalogue has no offer { $entry }, so there are no new orders. Existing ones are still delivered.
delivery-secret-lost = the workload has the secret { $secret }, but the access data that you can read lacks its value; replace both with: verbund order fulfil { $order } --new-secrets -f FILE
confirm-new-secrets = Replace the passwords of order { $order }? The customer's programs need the new access data afterwards.
page-order-outside-text = This service has no workload of its own, so you do the work yourself.
status-waiting-orders = Waiting for your organisation:
waits-for-federation = waiting for the federation ({ $reason })
order-step-message = message about incident { $incident }
order-message-form = a message has 1 to { $most } characters and no control characters; this one has { $found } characters
order-offer-changed = the provider has changed the offer { $entry } since it was shown. Nothing was ordered; look at it again
order-waits-for-cluster = waiting for a cluster
order-means-overdue = The order has waited since { $since } for { $provider } to begin setting the service up.
order-means-change-refused = { $provider } has refused the change: { $reason }. The service stays as it was.
order-stops-at-once = The service stops at once.
order-stops-at = The service runs until { $at }, and then stops.
order-costs-remain = Until then it costs another { $euros } net, plus usage.
order-data-deleted = The data is deleted on { $at }. The name of the order cannot be used again.
order-is-sealed = Request, access data and messages are sealed. Customer and provider read them with their order key (verbund create order-key).
order-history = History
order-act-placed = Ordered: plan { $plan }
order-act-change-requested = Change requested: plan { $plan }
order-act-consent-changed = Permitted sites changed
order-act-withdrawn = Withdrawn
order-act-notice = Notice given
order-act-data-released = Data released for deletion
order-act-approved = Approved: plan { $plan }
order-act-refused = Refused
order-act-change-refused = Change refused
order-act-access-set = Access data set
order-act-provided = Service provided
order-act-changed = Change made: plan { $plan }
order-act-stopped = Service stopped
order-act-cleared = Data deleted
order-act-exported = Data exported
order-act-drilled = Restore tested
order-act-closed-incident = Incident closed
order-act-message = Message about an incident
help-order-message = Report an incident, or answer one. Only customer and provider can read the text
help-order-message_name = Name of the order
help-order-message_text = The message, up to 2,000 characters
help-order-message_incident = Name of the incident (default: a new one)
help-order-message_close = Close the incident with this message
order-step-resealed = secrets sealed for the sites that fit now
delivery-cannot-reseal = no fitting site can open the secret { $secret }, and only these know its random value: { $sites }. A Plattformbetreiber there passes it on with "verbund secret reseal"
