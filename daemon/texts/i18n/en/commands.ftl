### The commands as "verbund --help" lists them, and the commands that stand for several old ones.

help-status = Show sites, quorum, alarms, and what waits for you
help-get = List resources of a kind
help-describe = Show one resource in detail
help-why = Explain where a workload runs, and why not elsewhere
help-logs = Print the logs of a workload
help-audit = Search and verify the audit log
help-ui = Open Verbund in the browser
help-plan = Show what "apply" would change
help-apply = Create or change resources from a file
help-delete = Delete a resource
help-move = Move a workload without data loss
help-failover = Start a workload elsewhere after its site was lost
help-drill = Practise a failover and measure it
help-secret = Seal secrets for workloads
help-create = Create an organisation, user, key, role, incident, exception …
help-update = Change a site, organisation, node or workload
help-close = Close an incident, change or task
help-approve = Approve what waits for you
help-reject = Reject it, or withdraw your approval
help-submit = Submit a file that coordinators signed
help-invite = Invite a site
help-suspend = Suspend a member for a while
help-resume = End a suspension
help-exclude = Exclude a member permanently
help-coordinator = Manage coordinators
help-federation = Change settings that apply to all sites
help-found = Found a federation
help-join = Join a federation
help-leave = Leave the federation
help-serve = Run the daemon
help-check = Check this machine and its connections
help-node = Manage nodes
help-cluster = Manage clusters
help-keys = Manage keys, certificates and the CA
help-backup = Back up and restore the federation's state
help-context = Choose a federation and a key
help-completion = Print shell completion
help-retry = Send a change again whose outcome is unknown

help-approve-appointment = Sign the appointment of coordinators with a site's root key
help-approve-evidence = Accept evidence as a coordinator
help-approve-exception = Approve an exception as a coordinator
help-approve-site = Admit a site, with the digits that its operator reads out
help-reject-appointment = Object to an appointment of coordinators, or withdraw a site's signature
help-reject-evidence = Reject evidence as a coordinator
help-reject-exception = Reject an exception, or end one early
help-reject-site = Reject a site's request to join
help-audit-report = Write a report of an exclusion, to print and file
help-check-config = Check the configuration; lists all errors at once
help-check-network = Try the connections to all peers
help-close-change = Close a change, with a review if it was an emergency
help-close-incident = Close an incident
help-close-task = Mark a task as done
help-cluster-agent = Run the agent of a cluster
help-cluster-confirm-stopped = Confirm that an old copy of a workload has stopped
help-coordinator-appoint = Appoint coordinators by the sites, when too few are left
help-coordinator-set = Propose a new set of coordinators
help-create-administrator = Appoint an administrator for an organisation that has lost its keys
help-create-change = Open a change for a workload
help-create-consent = Give a customer's consent to process its data at certain sites
help-create-exception = Request an exception from a rule
help-create-finding = Report a weakness of a site
help-create-incident = Report an incident
help-create-key = Register a further key of a user
help-create-org = Create an organisation with its first administrator
help-create-role = Give a role to a user
help-create-task = Create or change a task
help-create-user = Create a user with a first key
help-delete-data = Delete the data that a workload left on a cluster
help-delete-key = Revoke a user's key permanently
help-delete-role = Take a role from a user
help-describe-crypto = Show the crypto profile
help-describe-timings = Show how long leases last, and when a site counts as lost
help-exclude-org = Exclude an organisation with all its sites
help-exclude-site = Exclude a site
help-federation-recover = Recover from a permanently lost quorum
help-federation-replace-root = Propose a new root certificate for a site
help-federation-set-crypto = Propose another crypto profile
help-federation-set-policy = Propose a policy
help-federation-set-timings = Propose other timings
help-federation-upgrade = Switch on the next log format, after all daemons are updated
help-get-capacity = Show for each site whether the federation can lose it now
help-get-coordinators = List coordinators and the state of their keys
help-get-events = Print what clusters reported about a workload
help-keys-ceremony = Write the script of a key ceremony, to print
help-keys-init = Create the keys of a site
help-leave-org = Leave the federation with all sites of an organisation
help-leave-site = Take a site out of the federation
help-node-clear-alarms = Clear the alarms of a node after you found their cause
help-node-config = Show all settings, and where each comes from
help-node-firewall-rules = List the connections that this node needs
help-node-replace = Propose to replace a permanently lost node
help-resume-org = End the suspension of an organisation
help-resume-site = End the suspension of a site
help-suspend-org = Suspend an organisation
help-suspend-site = Suspend a site
help-update-node = Change the addresses of a node
help-update-org = Change the name, contact or roles of an organisation
help-update-site = Change the Land of a site
help-update-workload = Propose another organisation for a workload whose owner was excluded

help-more = Options of every command: verbund --help
help-accept-data-loss = data-loss: the workload may lose recent writes, because its old copy still runs or its standby lacks rows. For an order: its retained data is deleted now.
help-accept-quorum-loss = quorum-loss: continue although the federation loses its quorum.
help-accept-empty-volumes = empty-volumes: the workload starts without the content of its volumes.
help-accept-running-node = running-node: replace the node although it still answers.
help_dry-run = Show what would happen, and change nothing.
help_org = Organisation.
help_workload = Workload.

help-approve_what = Hash of a proposal, name of a site, exception or evidence, or a file to sign (default: list what waits).
help-approve_data-dir = With an appointment's file: directory of the site whose root key signs (also VERBUND_DATA_DIR; default: /var/lib/verbund).
help-reject_what = Hash of a proposal or appointment, or name of a site, exception or evidence.
help-reject_reason = Reason for the rejection. It stays in the audit log, and the affected site reads it.
help-submit_file = File with a directive or an appointment, or - for standard input.
help-submit_site = Submit a directive at this site only; can be repeated (default: all known sites).
help-submit_wait = How long to wait until every site has confirmed a directive (default: 30s).
help-describe_kind = Kind: { $kinds }.
help-describe_name = Name of the resource.
help-describe_sort-by = Sort by a field, if no name is given.
help-describe_details = Open the sealed details of a finding, with the site's sealing key.
help-describe_data-dir = Data directory of the site whose key opens the details.
help-describe_org = Organisation of the user; without a name: list only what belongs to this organisation.
help-describe_workload = Workload of the secret; without a name: list only what belongs to this workload.
help-describe_open = List only open incidents.
help-describe_to-rotate = List only secrets that an excluded member knows.
help-get_org = List only what belongs to this organisation. With a name: the organisation of the user.
help-get_workload = List only what belongs to this workload. With a name: the workload of the secret.
help-get_open = List only open incidents.
help-get_to-rotate = List only secrets that an excluded member knows. Exits with 3 while there are any.
help-delete_org = Organisation of the user.
help-delete_workload = Workload of the secret.
help-move_back = Move it back to the cluster where it ran before.
help-plan_render = Print the manifests of the workloads in the file, and ask no site for a plan.
help-federation-recover_dry-run = Ask every site where its log ends, and show what a recovery would keep and lose.
help-federation-recover_report = Show what the last recovery lost.
help-federation-recover_data-dir = With --report: data directory of a stopped node. Also lists what only this node has.
help-reject-appointment_site = Withdraw the signature of this site instead, as its operator.

decide-none = There is no open decision with the name { $name }.
decide-none-remedy = List what waits: verbund status
reject-not-approved = you have not approved the proposal { $hash }, so there is no approval to withdraw
reject-not-approved-remedy = There is nothing more to do: it is not carried out without enough approvals.
decide-several = Several open decisions have the name { $name }.
decide-several-remedy = Name the one you mean:
    { $commands }
approve-appointment = A site signs an appointment in its file, not by its hash: verbund approve FILE
reject-reason = The reason is missing: { $command }
describe-details-only = Only findings have sealed details: verbund describe finding NAME --details --data-dir DIR
get-filter = The option { $option } works with { $kind } only.
keys-agent-in-file = The key of an agent is kept in a directory: verbund keys new --kind agent --out DIR
help-example =
    Example of a workload; its manifests are beside this file:

      apiVersion: verbund.de/v1
      kind: Workload
      metadata:
        name: kfz
      spec:
        organisation: dataport
        manifestFiles: [deployment.yaml, service.yaml]
        requirements:               # what the cluster must offer
          zone: internal            # or external, raised
          schutzbedarf: normal      # or hoch, sehr-hoch
          confidentiality: internal # or public, confidential, vs-nfd
          stage: production         # or development, test
          amounts:                  # what one copy needs
            cpu: 500m
            memory: 1Gi
            pods: 2
        mode:
          exclusive:                # never two active copies; else parallel with copies: 2
            fence: guard            # stops the old copy without a connection, too
        standby:
          distance: georedundant    # or betriebsredundant
        failover: automatic         # or ask, manual
        stopBudget: 5s              # time to stop
        rto: 1m                     # longest outage
help-describe_watch = Keep running and show changes; for a workload, until it runs and no copy is still stopping.
approve-nothing = Nothing waits for an approval.
move-lost = { $workload } cannot be moved, because every site where it runs is lost.
move-lost-remedy = Start it elsewhere: { $command }
