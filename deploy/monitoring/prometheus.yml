# Prometheus für Verbund. An mindestens zwei Standorten betreiben, mit denselben Adressen.
# Prometheus for Verbund. Run it at two sites or more, with the same addresses.
# external_labels would make Alertmanager take the alerts of each Prometheus for different ones.
rule_files: [verbund-alerts.yaml]
alerting:
  alertmanagers:
  - static_configs: [{targets: ["mitte.example:9093", "nord.example:9093", "sued.example:9093"]}]
    # An Alertmanager at a lost site delays the next alerts to the others by this time.
    timeout: 3s
scrape_configs:
- job_name: verbund
  scrape_interval: 5s
  static_configs: [{targets: ["mitte.example:7102", "nord.example:7102", "sued.example:7102"]}]
