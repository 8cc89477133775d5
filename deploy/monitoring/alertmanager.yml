# Alertmanager für Verbund. Mailserver, Organisationen und Adressen anpassen; an allen Standorten dieselbe Datei verwenden.
# Alertmanager for Verbund. Put in your mail server, organisations and addresses, and use the same file at all sites.
global:
  smtp_smarthost: mail.example:587
  smtp_from: verbund@mail.example
  smtp_require_tls: true
templates: [verbund-mail.tmpl]

route:
  receiver: operations
  # One mail for all workloads of an organisation at a lost site.
  group_by: [organisation, site]
  # Longer than from the loss of a site to the end of its leases, so that the first mail has the outcome.
  group_wait: 30s
  group_interval: 30s
  repeat_interval: 12h
  routes:
  # One route and one receiver for each organisation that runs workloads.
  - {matchers: ['organisation="dataport"'], receiver: dataport}
  - {matchers: ['organisation="akdb"'], receiver: akdb}
  # Nobody is told about the workloads of other organisations.
  - {matchers: ['organisation=~".+"'], receiver: nobody}

receivers:
# Alerts about sites, clusters and the federation.
- name: operations
  email_configs:
  - &german
    to: betrieb@mail.example
    headers: {Subject: '{{ template "verbund.de.subject" . }}'}
    text: '{{ template "verbund.de.text" . }}'
    html: ""
- name: dataport
  email_configs:
  - {<<: *german, to: bereitschaft@dataport.example}
- name: akdb
  email_configs:
  - to: on-call@akdb.example
    headers: {Subject: '{{ template "verbund.en.subject" . }}'}
    text: '{{ template "verbund.en.text" . }}'
    html: ""
- name: nobody
