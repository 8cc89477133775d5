# promtool test rules alerts.test.yaml
rule_files: [alerts.yaml]
evaluation_interval: 1m
group_eval_order: [verbund-owners, verbund, verbund-workloads, verbund-agent]
tests:
- name: all is well
  interval: 1m
  input_series:
  - {series: 'up{job="verbund", instance="mitte"}', values: '1x120'}
  - {series: 'verbund_quorum_held{instance="mitte"}', values: '1x120'}
  - {series: 'verbund_quorum_spare{instance="mitte"}', values: '1x120'}
  - {series: 'verbund_voters{instance="mitte"}', values: '3x120'}
  - {series: 'verbund_site_lost{instance="mitte", site="nord"}', values: '0x120'}
  - {series: 'verbund_workloads{instance="mitte", state="nowhere"}', values: '0x120'}
  - {series: 'verbund_awaited{instance="mitte", for="failover"}', values: '0x120'}
  - {series: 'verbund_agent_working{instance="a"}', values: '1x120'}
  - {series: 'verbund_agent_working{instance="b"}', values: '0x120'}
  - {series: 'verbund_agent_info{instance="a", cluster="nord-1", version="1"}', values: '1x120'}
  - {series: 'verbund_agent_info{instance="b", cluster="nord-1", version="1"}', values: '1x120'}
  alert_rule_test:
  - {eval_time: 2h, alertname: VerbundDaemonDown}
  - {eval_time: 2h, alertname: VerbundNoQuorum}
  - {eval_time: 2h, alertname: VerbundNoSpareVoter}
  - {eval_time: 2h, alertname: VerbundSiteLost}
  - {eval_time: 2h, alertname: VerbundWorkloadNowhere}
  - {eval_time: 2h, alertname: VerbundDecisionAwaited}
  - {eval_time: 2h, alertname: VerbundNoAgentWorks}
- name: the files of one workload leave its rpo
  interval: 1m
  input_series:
  - {series: 'verbund_files_within_rpo{instance="mitte", workload="cloud"}', values: '1x4 0x30'}
  - {series: 'verbund_files_within_rpo{instance="mitte", workload="wiki"}', values: '1x4 0x5 1x25'}
  promql_expr_test:
  - expr: count by (workload) (ALERTS{alertname="VerbundFilesOutsideRpo", alertstate="firing"})
    eval_time: 19m
    exp_samples: []
  - expr: count by (workload) (ALERTS{alertname="VerbundFilesOutsideRpo", alertstate="firing"})
    eval_time: 21m
    exp_samples: [{labels: '{workload="cloud"}', value: 1}]
- name: one cluster breaks a rule for hours
  interval: 1m
  input_series:
  - {series: 'verbund_rules_broken{instance="nord", subject="cluster/nord-1"}', values: '2x130'}
  - {series: 'verbund_rules_broken{instance="sued", subject="cluster/sued-1"}', values: '1x60 0x70'}
  promql_expr_test:
  - expr: count by (subject) (ALERTS{alertname="VerbundRulesBroken", alertstate="firing"})
    eval_time: 125m
    exp_samples: [{labels: '{subject="cluster/nord-1"}', value: 1}]
- name: a site is lost, and a workload waits for a person
  interval: 1m
  input_series:
  - {series: 'verbund_site_lost{instance="mitte", site="nord"}', values: '0x4 1x10'}
  - {series: 'verbund_site_lost{instance="sued", site="nord"}', values: '0x4 1x10'}
  - {series: 'verbund_quorum_spare{instance="mitte"}', values: '1x4 0x20'}
  - {series: 'verbund_voters{instance="mitte"}', values: '3x30'}
  - {series: 'verbund_workload_alert{instance="mitte", event="decision-awaited", organisation="dataport", workload="kfz"}', values: '_x5 1x10'}
  promql_expr_test:
  - expr: count(ALERTS{alertstate="firing"})
    eval_time: 4m
    exp_samples: []
  - expr: count by (alertname, site) (ALERTS{alertstate="firing"})
    eval_time: 7m
    exp_samples:
    - {labels: '{alertname="VerbundSiteLost", site="nord"}', value: 1}
    - {labels: '{alertname="VerbundDecisionAwaited"}', value: 1}
  - expr: count(ALERTS{alertname="VerbundNoSpareVoter", alertstate="firing"})
    eval_time: 16m
    exp_samples: [{labels: '{}', value: 1}]
- name: alarms, certificates and backups
  interval: 4m
  input_series:
  - {series: 'verbund_alarm_active{instance="mitte", alarm="fork"}', values: '_x134 1x700'}
  - {series: 'verbund_certificate_expiry_timestamp_seconds{instance="mitte", certificate="node"}', values: '86400x800'}
  - {series: 'verbund_certificate_expiry_timestamp_seconds{instance="mitte", certificate="root"}', values: '157680000x800'}
  - {series: 'verbund_backup_timestamp_seconds{instance="mitte"}', values: '3600x800'}
  - {series: 'verbund_backup_timestamp_seconds{instance="nord"}', values: '0x800'}
  promql_expr_test:
  - expr: count by (alertname) (ALERTS{alertstate="firing"})
    eval_time: 8h
    exp_samples: []
  - expr: count by (alertname, alarm, certificate) (ALERTS{alertstate="firing"})
    eval_time: 23h
    exp_samples:
    - {labels: '{alertname="VerbundAlarm", alarm="fork"}', value: 1}
    - {labels: '{alertname="VerbundCertificateNotRenewed", certificate="node"}', value: 1}
  - expr: count(ALERTS{alertname="VerbundBackupOld", alertstate="firing"})
    eval_time: 52h
    exp_samples: [{labels: '{}', value: 1}]
- name: a cluster holds no lease, and only a site with a quorum counts
  interval: 1m
  input_series:
  - {series: 'verbund_quorum_held{instance="mitte"}', values: '1x10'}
  - {series: 'verbund_quorum_held{instance="sued"}', values: '0x10'}
  - {series: 'verbund_alarm_active{instance="mitte", alarm="no-lease"}', values: '1x5'}
  - {series: 'verbund_cluster_lease_missing{instance="mitte", cluster="nord-1", site="nord"}', values: '1x5 0x4'}
  - {series: 'verbund_cluster_lease_missing{instance="sued", cluster="sued-1", site="sued"}', values: '1x10'}
  promql_expr_test:
  - expr: count by (alertname, cluster) (ALERTS{alertstate="firing", alertname!="VerbundNoQuorum"})
    eval_time: 3m
    exp_samples: [{labels: '{alertname="VerbundClusterWithoutLease", cluster="nord-1"}', value: 1}]
  - expr: count(ALERTS{alertname="VerbundClusterWithoutLease"})
    eval_time: 8m
    exp_samples: []
- name: no agent of a cluster works
  interval: 1m
  input_series:
  - {series: 'verbund_agent_working{instance="a"}', values: '0x10'}
  - {series: 'verbund_agent_working{instance="b"}', values: '0x10'}
  - {series: 'verbund_agent_working{instance="c"}', values: '1x10'}
  - {series: 'verbund_agent_info{instance="a", cluster="nord-1", version="1"}', values: '1x10'}
  - {series: 'verbund_agent_info{instance="b", cluster="nord-1", version="1"}', values: '1x10'}
  - {series: 'verbund_agent_info{instance="c", cluster="sued-1", version="1"}', values: '1x10'}
  promql_expr_test:
  - expr: count by (alertname, cluster) (ALERTS{alertstate="firing"})
    eval_time: 5m
    exp_samples: [{labels: '{alertname="VerbundNoAgentWorks", cluster="nord-1"}', value: 1}]
- name: an agent's reports keep failing, and another's failed once
  interval: 1m
  input_series:
  - {series: 'verbund_agent_failed_reports_total{instance="a"}', values: '0+1x20'}
  - {series: 'verbund_agent_failed_reports_total{instance="b"}', values: '0 1x19'}
  promql_expr_test:
  - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
    eval_time: 12m
    exp_samples: [{labels: '{alertname="VerbundAgentCannotReport", instance="a"}', value: 1}]
- name: two sites report a decision, which is one alert for the owner
  interval: 1m
  input_series:
  - {series: 'verbund_state_current{instance="mitte"}', values: '1x5'}
  - {series: 'verbund_awaited{instance="mitte", for="failover"}', values: '1x5'}
  - {series: 'verbund_workload_alert{instance="mitte", event="decision-awaited", organisation="dataport", workload="kfz", site="nord"}', values: '1x5'}
  - {series: 'verbund_workload_alert{instance="sued", event="decision-awaited", organisation="dataport", workload="kfz", site="nord"}', values: '1x5'}
  alert_rule_test:
  - eval_time: 1m
    alertname: VerbundDecisionAwaited
    exp_alerts:
    - exp_labels: {severity: page, event: decision-awaited, organisation: dataport, workload: kfz, site: nord}
      exp_annotations:
        summary: "kfz: Der Failover wartet auf Ihre Entscheidung (Standort nord)."
        action: "Dieser Befehl zeigt, was verloren gehen kann, und fragt dann: verbund failover --site nord"
        summary_en: "kfz: the failover waits for your decision (site nord)."
        action_en: "This command shows what may be lost, and then asks you: verbund failover --site nord"
- name: a drain waits for more workloads than the metric names
  interval: 1m
  input_series:
  - {series: 'verbund_workload_alert{instance="mitte", event="drain-waits", organisation="akdb"}', values: '7x10'}
  alert_rule_test:
  - {eval_time: 4m, alertname: VerbundDrainWaits}
  - eval_time: 6m
    alertname: VerbundDrainWaits
    exp_alerts:
    - exp_labels: {severity: ticket, event: drain-waits, organisation: akdb}
      exp_annotations:
        summary: "7 Fachverfahren: Eine Kopie liegt noch auf dem gesperrten Cluster CLUSTER."
        action: "Dieser Befehl verlegt Ihre Fachverfahren oder nennt das Hindernis: verbund cluster drain CLUSTER"
        summary_en: "7 workloads: a copy is still on the cordoned cluster CLUSTER."
        action_en: "This command moves your workloads, or names the obstacle: verbund cluster drain CLUSTER"
- name: a daemon that is cut off neither raises nor resolves an alert
  interval: 1m
  input_series:
  - {series: 'verbund_quorum_held{instance="nord"}', values: '1x2 0x19 1x5'}
  - {series: 'verbund_state_current{instance="nord"}', values: '1x2 0x19 1x5'}
  - {series: 'verbund_workload_alert{instance="nord", event="stopped", organisation="akdb", workload="kfz"}', values: '1x2 stale'}
  - {series: 'verbund_cluster_ready{instance="nord", cluster="sued-1", site="sued"}', values: '1x2 0x19 1x5'}
  promql_expr_test:
  - expr: count by (alertname) (ALERTS{alertname!="VerbundNoQuorum"})
    eval_time: 20m
    exp_samples: [{labels: '{alertname="VerbundWorkloadStopped"}', value: 1}]
  - expr: count(ALERTS)
    eval_time: 25m
    exp_samples: []
