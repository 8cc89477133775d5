# Alarmregeln für Prometheus. summary und action nennen, was geschehen und was zu tun ist; auf Englisch in summary_en und action_en.
# severity: page weckt jemanden, ticket hat bis zum nächsten Arbeitstag Zeit.
# Sie gelten für die Jobs „verbund“ (Daemons) und „verbund-agent“ (Agenten), wie das Handbuch sie einrichtet.
groups:
- name: verbund-owners
  # Mit scrape_interval 5s und group_wait 30s kommt die Mail innerhalb einer Minute nach dem Ausfall eines Standorts.
  interval: 5s
  rules:
  # Ein abgeschnittener oder ausgeschlossener Daemon hat einen alten Stand. Die Regeln verbund:… lassen ihn aus.
  # Solange kein Daemon einen aktuellen Stand hat, behalten sie ihren letzten Wert.
  - record: verbund:stale_daemon
    expr: max by (instance) (verbund_state_current == 0 or verbund_quorum_held == 0)
  - record: verbund:no_current_daemon
    expr: absent(verbund_quorum_held unless on (instance) verbund:stale_daemon)
  - record: verbund:workload_alert
    expr: >-
      max by (event, organisation, workload, site, cluster) (verbund_workload_alert)
      or (verbund:workload_alert and on () verbund:no_current_daemon)
  - record: verbund:workload_unwell
    expr: >-
      max by (state, organisation, workload) (verbund_workload_unwell unless on (instance) verbund:stale_daemon)
      or (verbund:workload_unwell and on () verbund:no_current_daemon)
  - record: verbund:files_within_rpo
    expr: >-
      max by (organisation, workload) (verbund_files_within_rpo unless on (instance) verbund:stale_daemon)
      or (verbund:files_within_rpo and on () verbund:no_current_daemon)
  - record: verbund:site_lost
    expr: >-
      max by (site) (verbund_site_lost unless on (instance) verbund:stale_daemon)
      or (verbund:site_lost and on () verbund:no_current_daemon)
  - record: verbund:cluster_ready
    expr: >-
      max by (cluster, site) (verbund_cluster_ready unless on (instance) verbund:stale_daemon)
      or (verbund:cluster_ready and on () verbund:no_current_daemon)
  - record: verbund:cluster_silent_seconds
    expr: >-
      time() - max by (cluster, site) (verbund_cluster_measured_timestamp_seconds unless on (instance) verbund:stale_daemon)
      or (verbund:cluster_silent_seconds and on () verbund:no_current_daemon)
  - record: verbund:cluster_lease_missing
    expr: >-
      max by (cluster, site) (verbund_cluster_lease_missing unless on (instance) verbund:stale_daemon)
      or (verbund:cluster_lease_missing and on () verbund:no_current_daemon)
  - record: verbund:evidence_expiry
    expr: >-
      min by (evidence, subject) (verbund_evidence_expiry_timestamp_seconds unless on (instance) verbund:stale_daemon)
      or (verbund:evidence_expiry and on () verbund:no_current_daemon)
  - record: verbund:awaited
    expr: >-
      max by (for) (verbund_awaited unless on (instance) verbund:stale_daemon)
      or (verbund:awaited and on () verbund:no_current_daemon)
  # Diese Alarme haben das Label organisation. Was kürzer dauert als group_wait, meldet Alertmanager nicht.
  - alert: VerbundDecisionAwaited
    expr: verbund:workload_alert{event="decision-awaited"}
    labels: {severity: page}
    annotations:
      summary: '{{ or $labels.workload (printf "%.0f Fachverfahren" $value) }}: Der Failover wartet auf Ihre Entscheidung{{ with $labels.site }} (Standort {{ . }}){{ end }}.'
      action: 'Dieser Befehl zeigt, was verloren gehen kann, und fragt dann: verbund failover {{ with $labels.site }}--site {{ . }}{{ else }}{{ or $labels.workload "NAME" }}{{ end }}'
      summary_en: '{{ or $labels.workload (printf "%.0f workloads" $value) }}: the failover waits for your decision{{ with $labels.site }} (site {{ . }}){{ end }}.'
      action_en: 'This command shows what may be lost, and then asks you: verbund failover {{ with $labels.site }}--site {{ . }}{{ else }}{{ or $labels.workload "NAME" }}{{ end }}'
  - alert: VerbundWorkloadStopped
    expr: verbund:workload_alert{event="stopped"}
    labels: {severity: page}
    annotations:
      summary: '{{ or $labels.workload (printf "%.0f Fachverfahren" $value) }}: Keine Kopie läuft oder ist erreichbar{{ with $labels.site }} (Standort {{ . }}){{ end }}.'
      action: 'Die Ursache und den nächsten Schritt zeigt: verbund status'
      summary_en: '{{ or $labels.workload (printf "%.0f workloads" $value) }}: no copy runs or can be reached{{ with $labels.site }} (site {{ . }}){{ end }}.'
      action_en: 'For the cause and the next step, run: verbund status'
  - alert: VerbundWorkloadNowhere
    expr: verbund:workload_alert{event="nowhere"}
    for: 2m
    labels: {severity: page}
    annotations:
      summary: '{{ or $labels.workload (printf "%.0f Fachverfahren" $value) }}: Kein Cluster hat eine aktive Kopie.'
      action: 'Den Grund zeigt: verbund why {{ or $labels.workload "NAME" }}'
      summary_en: '{{ or $labels.workload (printf "%.0f workloads" $value) }}: no cluster has an active copy.'
      action_en: 'For the reason, run: verbund why {{ or $labels.workload "NAME" }}'
  - alert: VerbundFailedOver
    expr: verbund:workload_alert{event="failed-over"}
    labels: {severity: ticket}
    annotations:
      summary: '{{ or $labels.workload (printf "%.0f Fachverfahren" $value) }}: Ein automatischer Failover hat stattgefunden{{ with $labels.site }} (weg vom Standort {{ . }}){{ end }}.'
      action: 'Dauer und Datenverlust zeigt: verbund audit report --workload {{ or $labels.workload "NAME" }}'
      summary_en: '{{ or $labels.workload (printf "%.0f workloads" $value) }}: an automatic failover has happened{{ with $labels.site }} (away from the site {{ . }}){{ end }}.'
      action_en: 'For its duration and the loss of data, run: verbund audit report --workload {{ or $labels.workload "NAME" }}'
  - alert: VerbundSecretExposed
    expr: verbund:workload_alert{event="secret-exposed"}
    labels: {severity: page}
    annotations:
      summary: '{{ or $labels.workload (printf "%.0f Fachverfahren" $value) }}: Ein ausgeschlossenes Mitglied kennt ein Geheimnis{{ with $labels.site }} (Standort {{ . }}){{ end }}.'
      action: 'Was zu ersetzen ist und wie, zeigt: verbund describe exclusion --org {{ $labels.organisation }}'
      summary_en: '{{ or $labels.workload (printf "%.0f workloads" $value) }}: an excluded member knows a secret{{ with $labels.site }} (site {{ . }}){{ end }}.'
      action_en: 'To see what to replace and how, run: verbund describe exclusion --org {{ $labels.organisation }}'
  - alert: VerbundDrainWaits
    expr: verbund:workload_alert{event="drain-waits"}
    for: 5m
    labels: {severity: ticket}
    annotations:
      summary: '{{ or $labels.workload (printf "%.0f Fachverfahren" $value) }}: Eine Kopie liegt noch auf dem gesperrten Cluster {{ or $labels.cluster "CLUSTER" }}.'
      action: 'Dieser Befehl verlegt Ihre Fachverfahren oder nennt das Hindernis: verbund cluster drain {{ or $labels.cluster "CLUSTER" }}'
      summary_en: '{{ or $labels.workload (printf "%.0f workloads" $value) }}: a copy is still on the cordoned cluster {{ or $labels.cluster "CLUSTER" }}.'
      action_en: 'This command moves your workloads, or names the obstacle: verbund cluster drain {{ or $labels.cluster "CLUSTER" }}'
  - alert: VerbundWorkloadUnwell
    expr: verbund:workload_unwell unless on (organisation, workload) verbund:workload_alert{event=~"decision-awaited|stopped", organisation!=""}
    for: 30m
    labels: {severity: ticket}
    annotations:
      summary: '{{ or $labels.workload (printf "%.0f Fachverfahren" $value) }}: Der Zustand ist nicht wie gewünscht ({{ $labels.state }}).'
      action: 'Den Grund zeigen verbund why {{ or $labels.workload "NAME" }} und verbund logs {{ or $labels.workload "NAME" }}'
      summary_en: '{{ or $labels.workload (printf "%.0f workloads" $value) }}: the state is not as wanted ({{ $labels.state }}).'
      action_en: 'For the reason, run verbund why {{ or $labels.workload "NAME" }} and verbund logs {{ or $labels.workload "NAME" }}'
- name: verbund
  rules:
  - alert: VerbundDaemonDown
    expr: up{job="verbund"} == 0
    for: 1m
    labels: {severity: page}
    annotations:
      summary: "Der Daemon {{ $labels.instance }} antwortet nicht."
      action: "Auf seiner Maschine prüfen: systemctl status verbund, journalctl -u verbund. Bis er läuft, gilt sein Standort als ausgefallen."
      summary_en: "The daemon {{ $labels.instance }} does not answer."
      action_en: "Check it on its machine: systemctl status verbund, journalctl -u verbund. Until it runs, its site counts as lost."
  - alert: VerbundAlarm
    expr: max by (alarm) (verbund_alarm_active{alarm!="no-lease"}) > 0
    labels: {severity: page}
    annotations:
      summary: "Alarm {{ $labels.alarm }} im Verbund."
      action: "verbund status zeigt, was geschehen ist. Was zu tun ist, steht im Handbuch unter „Störungen“."
      summary_en: "Alarm {{ $labels.alarm }} in the federation."
      action_en: "verbund status shows what happened. The page \"Failures\" of the manual says what to do."
  - alert: VerbundWarning
    expr: max by (warning, instance) (verbund_warning_active) > 0
    for: 15m
    labels: {severity: ticket}
    annotations:
      summary: "Warnung {{ $labels.warning }} an {{ $labels.instance }}."
      action: "verbund status zeigt, was los ist und was zu tun ist."
      summary_en: "Warning {{ $labels.warning }} at {{ $labels.instance }}."
      action_en: "verbund status shows what is wrong and what to do."
  - alert: VerbundNoQuorum
    expr: verbund_quorum_held == 0
    for: 30s
    labels: {severity: page}
    annotations:
      summary: "{{ $labels.instance }} erreicht keinen Leader mit Mehrheit: Dort lässt sich nichts ändern."
      action: "verbund status nennt die Standorte, die fehlen. Sie starten, oder die Verbindung zu ihnen wiederherstellen. Sind sie endgültig verloren: verbund federation recover --dry-run."
      summary_en: "{{ $labels.instance }} reaches no leader with a majority: nothing can be changed there."
      action_en: "verbund status shows which sites are missing. Start them, or restore the connection to them. If they are lost permanently: verbund federation recover --dry-run."
  - alert: VerbundNoSpareVoter
    expr: min(verbund_quorum_spare unless on (instance) verbund:stale_daemon) == 0 and max(verbund_voters) >= 3
    for: 10m
    labels: {severity: page}
    annotations:
      summary: "Fällt noch ein stimmberechtigter Knoten aus, lässt sich nichts mehr ändern."
      action: "verbund status nennt den fehlenden Knoten. Ihn wieder starten. Ist er endgültig verloren: verbund node replace KNOTEN."
      summary_en: "If one more voter is lost, nothing can be changed."
      action_en: "verbund status shows which node is missing. Start it again. If it is lost permanently: verbund node replace NODE."
  - alert: VerbundSiteLost
    expr: verbund:site_lost == 1
    for: 1m
    labels: {severity: page}
    annotations:
      summary: "Der Standort {{ $labels.site }} ist ausgefallen."
      action: "Seinen Daemon starten, oder Strom und Netz wiederherstellen. verbund status zeigt, was nicht umziehen konnte."
      summary_en: "The site {{ $labels.site }} is lost."
      action_en: "Start its daemon, or restore its power and network. verbund status shows what could not move."
  - alert: VerbundDiskFills
    expr: verbund_disk_free_bytes < 2 * verbund_disk_low_water_bytes or predict_linear(verbund_disk_free_bytes[6h], 172800) < verbund_disk_low_water_bytes
    for: 30m
    labels: {severity: ticket}
    annotations:
      summary: "Die Platte von {{ $labels.instance }} ist in höchstens zwei Tagen voll. Dann lehnt der Knoten Schreibzugriffe ab."
      action: "Platz schaffen oder die Platte vergrößern. Im Datenverzeichnis nichts löschen."
      summary_en: "The disk of {{ $labels.instance }} will be full within two days. The node then refuses writes."
      action_en: "Free some space, or enlarge the disk. Do not delete anything in the data directory."
  - alert: VerbundCertificateNotRenewed
    expr: >-
      verbund_certificate_expiry_timestamp_seconds{certificate="node"} - time() < 4 * 3600
      or verbund_certificate_expiry_timestamp_seconds{certificate="revocation-list"} - time() < 48 * 3600
    for: 10m
    labels: {severity: page}
    annotations:
      summary: "{{ $labels.certificate }} von {{ $labels.instance }} läuft bald ab und wurde nicht erneuert. Danach lehnen die anderen Standorte die Verbindungen ab."
      action: "Der Schlüssel der CA ist nicht verfügbar: Token, PIN oder Passphrase prüfen. Den Grund zeigt das Log des Daemons."
      summary_en: "{{ $labels.certificate }} of {{ $labels.instance }} expires soon, and was not renewed. After that, the other sites reject its connections."
      action_en: "The CA's key is not available: check the token, the PIN or the passphrase. The daemon's log shows the reason."
  - alert: VerbundBackupOld
    expr: time() - max(verbund_backup_timestamp_seconds) > 2 * 86400
    for: 1h
    labels: {severity: ticket}
    annotations:
      summary: "Seit mehr als zwei Tagen wurde keine Sicherung erstellt."
      action: "Täglich eine erstellen und prüfen: verbund backup create --out DATEI, verbund backup verify DATEI."
      summary_en: "No backup was created for more than two days."
      action_en: "Create one every day, and check it: verbund backup create --out FILE, verbund backup verify FILE."
  - alert: VerbundWritesSlow
    expr: >-
      histogram_quantile(0.95, sum by (le, instance)
      (rate(verbund_http_request_duration_seconds_bucket{method="POST", path="/v1/envelopes"}[10m]))) > 1
    for: 15m
    labels: {severity: ticket}
    annotations:
      summary: "Änderungen an {{ $labels.instance }} dauern länger als eine Sekunde."
      action: "Die Verbindungen zwischen den Standorten und die Platten der stimmberechtigten Knoten prüfen: Die Mehrheit von ihnen schreibt jede Änderung."
      summary_en: "Changes at {{ $labels.instance }} take longer than one second."
      action_en: "Check the connections between the sites, and the disks of the voters: a majority of them writes each change."
  - alert: VerbundApiErrors
    expr: >-
      sum by (instance) (rate(verbund_http_requests_total{code=~"5.."}[10m]))
      > 0.05 * sum by (instance) (rate(verbund_http_requests_total[10m]))
    for: 10m
    labels: {severity: ticket}
    annotations:
      summary: "{{ $labels.instance }} beantwortet mehr als 5 % der Anfragen mit einem Fehler."
      action: "An diesem Standort verbund status ausführen. Das Log des Daemons enthält jede fehlgeschlagene Anfrage."
      summary_en: "{{ $labels.instance }} answers more than 5 % of the requests with an error."
      action_en: "Run verbund status at this site. The daemon's log contains each failed request."
  - alert: VerbundNodeFallsBehind
    expr: verbund_peer_lag_entries > 10000
    for: 10m
    labels: {severity: ticket}
    annotations:
      summary: "Knoten {{ $labels.node }} ({{ $labels.site }}) fällt zurück: Ihm fehlen über 10 000 Einträge."
      action: "Seine Verbindung und seine Platte prüfen. Ist er endgültig abgeschaltet: verbund delete node KNOTEN."
      summary_en: "Node {{ $labels.node }} ({{ $labels.site }}) is falling behind: it lacks more than 10,000 entries."
      action_en: "Check its connection and its disk. If it is switched off permanently: verbund delete node NODE."
  - alert: VerbundVersionsDiffer
    expr: count(count by (version) (verbund_info)) > 1
    for: 1d
    labels: {severity: ticket}
    annotations:
      summary: "Seit einem Tag laufen verschiedene Versionen: Eine Aktualisierung ist nicht abgeschlossen."
      action: "verbund federation upgrade --dry-run zeigt, welche Knoten älter sind. Sie aktualisieren."
      summary_en: "Different versions have been running for a day: an update is not finished."
      action_en: "verbund federation upgrade --dry-run shows which nodes are older. Update them."
- name: verbund-workloads
  rules:
  - alert: VerbundClusterWithoutLease
    expr: verbund:cluster_lease_missing == 1
    for: 30s
    labels: {severity: page}
    annotations:
      summary: "Der Cluster {{ $labels.cluster }} ({{ $labels.site }}) hält keine Lease. Seine exklusiven Fachverfahren müssen dort stoppen."
      action: "verbund status nennt die Fachverfahren und sagt, was zu tun ist (Alarm no-lease)."
      summary_en: "The cluster {{ $labels.cluster }} ({{ $labels.site }}) holds no lease. Its exclusive workloads must stop there."
      action_en: "verbund status names the workloads, and says what to do (alarm no-lease)."
  - alert: VerbundFilesOutsideRpo
    expr: verbund:files_within_rpo == 0
    for: 15m
    labels: {severity: ticket}
    annotations:
      summary: "Der Standby von {{ $labels.workload }} hat keine Kopie der Dateien innerhalb der RPO. Ein Failover braucht einen Menschen."
      action: "verbund describe standby {{ $labels.workload }} nennt die Ursache und sagt, was zu tun ist."
      summary_en: "The standby of {{ $labels.workload }} has no copy of the files within the RPO. A failover needs a person."
      action_en: "verbund describe standby {{ $labels.workload }} names the cause, and says what to do."
  - alert: VerbundClusterNotReady
    expr: verbund:cluster_ready == 0
    for: 5m
    labels: {severity: page}
    annotations:
      summary: "Der Cluster {{ $labels.cluster }} ({{ $labels.site }}) führt keine Pods aus."
      action: "Den Grund zeigt: verbund describe cluster {{ $labels.cluster }}."
      summary_en: "The cluster {{ $labels.cluster }} ({{ $labels.site }}) does not run any pods."
      action_en: "For the reason: verbund describe cluster {{ $labels.cluster }}."
  - alert: VerbundClusterSilent
    expr: verbund:cluster_silent_seconds > 600
    for: 1m
    labels: {severity: page}
    annotations:
      summary: "Der Agent des Clusters {{ $labels.cluster }} ({{ $labels.site }}) hat seit über zehn Minuten nichts gemeldet."
      action: "kubectl -n verbund-system get pods zeigt, ob er läuft. Läuft er, die Verbindung zum Daemon seines Standorts prüfen (listen.agents)."
      summary_en: "The agent of the cluster {{ $labels.cluster }} ({{ $labels.site }}) has not reported for more than ten minutes."
      action_en: "kubectl -n verbund-system get pods shows whether it runs. If it does, check its connection to the site's daemon (listen.agents)."
  - alert: VerbundEvidenceEnds
    expr: verbund:evidence_expiry - time() < 30 * 86400
    labels: {severity: ticket}
    annotations:
      summary: "Der Nachweis {{ $labels.evidence }} für {{ $labels.subject }} läuft in weniger als 30 Tagen ab oder ist abgelaufen."
      action: "Einen neuen registrieren, sonst ziehen die Fachverfahren um, die ihn brauchen: verbund apply -f DATEI."
      summary_en: "The evidence {{ $labels.evidence }} for {{ $labels.subject }} expires within 30 days, or has expired."
      action_en: "Register new evidence, otherwise the workloads that need it move away: verbund apply -f FILE."
  - alert: VerbundRulesBroken
    expr: max by (subject) (verbund_rules_broken) > 0
    for: 2h
    labels: {severity: ticket}
    annotations:
      summary: "{{ $labels.subject }} hält verbindliche Regeln des Verbunds nicht ein. Der Nachweis endet innerhalb einer Woche."
      action: "verbund check --cluster oder --site nennt die Regeln und was zu tun ist."
      summary_en: "{{ $labels.subject }} does not keep binding rules of the federation. Its evidence ends within a week."
      action_en: "verbund check --cluster or --site names the rules, and what to do."
  - alert: VerbundApprovalsAwaited
    expr: verbund:awaited{for!="failover"} > 0
    for: 1d
    labels: {severity: ticket}
    annotations:
      summary: "Seit einem Tag wartet eine Entscheidung ({{ $labels.for }}: {{ $value }})."
      action: "verbund status zeigt, was wartet, und den Befehl zum Zustimmen. Notfall-Changes schließt: verbund close change NAME --review TEXT."
      summary_en: "A decision has been waiting for a day ({{ $labels.for }}: {{ $value }})."
      action_en: "verbund status shows what waits, and the command to approve it. To close an emergency change: verbund close change NAME --review TEXT."
- name: verbund-agent
  rules:
  - alert: VerbundNoAgentWorks
    expr: sum by (cluster) (verbund_agent_working * on (instance) group_left (cluster) verbund_agent_info) == 0
    for: 1m
    labels: {severity: page}
    annotations:
      summary: "Für den Cluster {{ $labels.cluster }} ist kein Agent aktiv. Exklusive Fachverfahren stoppen dort, wenn die Lease endet."
      action: "Den Grund zeigt das Log: kubectl -n verbund-system logs deployment/verbund-agent."
      summary_en: "No agent is active for the cluster {{ $labels.cluster }}. Exclusive workloads stop there when the lease ends."
      action_en: "The log shows the reason: kubectl -n verbund-system logs deployment/verbund-agent."
  - alert: VerbundAgentWithoutLease
    expr: verbund_agent_lease_seconds == 0
    for: 1m
    labels: {severity: page}
    annotations:
      summary: "Der Agent {{ $labels.instance }} hat keine Lease. Exklusive Fachverfahren sind dort gestoppt."
      action: "Der Agent erreicht den Daemon seines Standorts nicht, oder der Standort erreicht keine Mehrheit: verbund status."
      summary_en: "The agent {{ $labels.instance }} has no lease. Exclusive workloads have stopped there."
      action_en: "The agent does not reach its site's daemon, or the site does not reach a majority: verbund status."
  - alert: VerbundAgentCannotReport
    expr: increase(verbund_agent_failed_reports_total[6m]) > 0
    for: 10m
    labels: {severity: page}
    annotations:
      summary: "Meldungen des Agenten {{ $labels.instance }} scheitern. Der Verbund kennt nur einen alten Stand seines Clusters."
      action: "Den Grund zeigt das Log: kubectl -n verbund-system logs deployment/verbund-agent. Seine Uhr und sein Datenverzeichnis prüfen."
      summary_en: "Reports of the agent {{ $labels.instance }} fail. The federation has an outdated view of its cluster."
      action_en: "The log shows the reason: kubectl -n verbund-system logs deployment/verbund-agent. Check its clock and its data directory."
  - alert: VerbundAgentRefused
    expr: increase(verbund_agent_failures_total[15m]) > 10
    for: 15m
    labels: {severity: ticket}
    annotations:
      summary: "Der Cluster von {{ $labels.instance }} lehnt Objekte ab, die der Agent anlegen will."
      action: "Die Meldung des Clusters zeigt: verbund describe workload NAME. Oft fehlt ein Recht, oder eine Quota oder ein Webhook verhindert es."
      summary_en: "The cluster of {{ $labels.instance }} rejects objects that its agent wants to create."
      action_en: "To see the cluster's message: verbund describe workload NAME. Often a right is missing, or a quota or a webhook prevents it."
