# The workload of the recipe for files in the manual of release 0.3. It must keep working unchanged.
apiVersion: verbund.de/v1
kind: Workload
metadata: {name: akten}
spec:
  organisation: dataport
  requirements:
    zone: internal
    schutzbedarf: normal
    confidentiality: internal
    stage: production
    sites: [mitte, nord]
    amounts: {cpuMillis: 500, memoryBytes: 536870912, storageBytes: 1073741824, pods: 2}
  mode: {exclusive: {fence: agent}}
  standby: {distance: georedundant}
  stopBudget: 30000            # for the application and the last sync
  rpo: 300
  failover: ask
  secrets: [copy-key]
  manifestFiles: [rsync.yaml]
