# An IMAP server whose mails follow it to the standby. Set your organisation, the name, and the password in dovecot.yaml. Then run:
#   verbund apply -f workload.yaml
apiVersion: verbund.de/v1
kind: Workload
metadata: {name: dovecot}
spec:
  organisation: dataport
  requirements: {zone: internal, schutzbedarf: normal, confidentiality: internal, stage: production}
  mode: {exclusive: {fence: guard}}    # the guard ends the old server before the new one starts
  standby: {distance: georedundant}
  stopBudget: 2s
  failover: automatic
  rpo: 30                              # seconds of mails that may be missing after a failover
  data:
    volumes: [mail-dovecot-0]          # the claim that the StatefulSet creates
  names: [{host: mail.dvc.example}]
  manifestFiles: [dovecot.yaml]
