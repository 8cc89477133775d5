# The rights of Verbund's agent in a cluster.
#
# With its own rights, the agent reads nodes, pods, volumes and classes, to measure the cluster and to see when pods have stopped. It
# also creates the objects that every workload's namespace needs. It applies a workload's manifests as that namespace's ServiceAccount
# "verbund-agent", whose rights are limited to the namespace (ClusterRole verbund-workload, bound only there). It cannot read Secrets
# with its own rights. RBAC cannot limit the agent to certain namespaces; the policies in admission.yaml do. Apply both files.
#
# An agent that runs outside the cluster authenticates with a certificate or token of the group verbund:agents.
apiVersion: v1
kind: Namespace
metadata:
  name: verbund-system
  labels:
    pod-security.kubernetes.io/enforce: restricted
    pod-security.kubernetes.io/warn: restricted
---
# Allows the agent's priority class. Some clusters (GKE) reject it outside kube-system unless a quota names it.
apiVersion: v1
kind: ResourceQuota
metadata:
  name: verbund-agent
  namespace: verbund-system
spec:
  hard:
    pods: "10"
  scopeSelector:
    matchExpressions:
    - scopeName: PriorityClass
      operator: In
      values: [system-cluster-critical]
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: agent
  namespace: verbund-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: verbund-agent
rules:
# To measure the cluster, and to see when pods have stopped.
- apiGroups: [""]
  resources: [nodes, pods, persistentvolumes]
  verbs: [get, list, watch]
- apiGroups: [storage.k8s.io]
  resources: [storageclasses, csistoragecapacities]
  verbs: [get, list]
- apiGroups: [networking.k8s.io]
  resources: [ingressclasses]
  verbs: [get, list]
# To see which storage classes have snapshots (data.snapshots).
- apiGroups: [snapshot.storage.k8s.io]
  resources: [volumesnapshotclasses]
  verbs: [list]
# To see in a dry run whether a route would find its Gateway.
- apiGroups: [gateway.networking.k8s.io]
  resources: [gateways]
  verbs: [list]
# For namespaces of workloads. The policy verbund-agent protects all others.
- apiGroups: [""]
  resources: [namespaces]
  verbs: [get, list, watch, create, patch, delete]
# The objects that every such namespace needs, by name.
- apiGroups: [""]
  resources: [resourcequotas, limitranges, serviceaccounts, configmaps]
  verbs: [create]
- apiGroups: [networking.k8s.io]
  resources: [networkpolicies]
  verbs: [create]
- apiGroups: [rbac.authorization.k8s.io]
  resources: [rolebindings]
  verbs: [create]
- apiGroups: [""]
  resources: [resourcequotas, limitranges]
  resourceNames: [verbund]
  verbs: [get, patch]
- apiGroups: [""]
  resources: [serviceaccounts]
  resourceNames: [verbund-agent]
  verbs: [get, patch]
- apiGroups: [""]
  resources: [configmaps]
  resourceNames: [verbund-epoch]
  verbs: [get, patch, delete]
- apiGroups: [networking.k8s.io]
  resources: [networkpolicies]
  resourceNames: [verbund-default-deny, verbund-base-egress]
  verbs: [get, patch]
- apiGroups: [rbac.authorization.k8s.io]
  resources: [rolebindings]
  resourceNames: [verbund-agent, verbund-impersonation]
  verbs: [get, patch]
# The agent may bind these two roles, in namespaces of workloads.
- apiGroups: [rbac.authorization.k8s.io]
  resources: [clusterroles]
  resourceNames: [verbund-workload, verbund-impersonation]
  verbs: [bind]
---
# The Lease object that elects the active agent.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: verbund-agent
  namespace: verbund-system
rules:
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  verbs: [create]
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  resourceNames: [verbund-agent]
  verbs: [get, update]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: verbund-agent
  namespace: verbund-system
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: verbund-agent
subjects:
- kind: ServiceAccount
  name: agent
  namespace: verbund-system
- apiGroup: rbac.authorization.k8s.io
  kind: Group
  name: verbund:agents
---
# Bound to the agent in each workload's namespace, so that it can act as that namespace's ServiceAccount.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: verbund-impersonation
rules:
- apiGroups: [""]
  resources: [serviceaccounts]
  resourceNames: [verbund-agent]
  verbs: [impersonate]
---
# Bound to the ServiceAccount "verbund-agent" in each workload's namespace: all rights that manifests can need there.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: verbund-workload
rules:
- apiGroups: ["*"]
  resources: ["*"]
  verbs: [get, list, watch, create, update, patch, delete, deletecollection]
---
# To let workloads create cluster-scoped kinds, the cluster's operator creates a ClusterRole for each kind with the label
# verbund.de/aggregate-to-agent: "true" (verbs get, list, create, patch, delete), and adds the kind to spec.clusterKinds of the
# Cluster. By default, the agent has no right to any.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: verbund-agent-cluster-kinds
aggregationRule:
  clusterRoleSelectors:
  - matchLabels:
      verbund.de/aggregate-to-agent: "true"
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: verbund-agent
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: verbund-agent
subjects:
- kind: ServiceAccount
  name: agent
  namespace: verbund-system
- apiGroup: rbac.authorization.k8s.io
  kind: Group
  name: verbund:agents
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: verbund-agent-cluster-kinds
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: verbund-agent-cluster-kinds
subjects:
- kind: ServiceAccount
  name: agent
  namespace: verbund-system
- apiGroup: rbac.authorization.k8s.io
  kind: Group
  name: verbund:agents
---
# To measure the cluster against the federation's rules. These are the kinds of the default rules, besides those above. For further
# kinds, create a ClusterRole with the verb list and the same label. The agent never lists Secrets or ConfigMaps.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: verbund-agent-default-rules
  labels:
    verbund.de/aggregate-to-rules: "true"
rules:
- {apiGroups: [""], resources: [resourcequotas, services], verbs: [list]}
- {apiGroups: [apps], resources: [daemonsets, deployments, statefulsets], verbs: [list]}
- {apiGroups: [networking.k8s.io], resources: [ingresses, networkpolicies], verbs: [list]}
- {apiGroups: [policy], resources: [poddisruptionbudgets], verbs: [list]}
- {apiGroups: [rbac.authorization.k8s.io], resources: [clusterrolebindings, rolebindings, roles], verbs: [list]}
- {apiGroups: [cilium.io], resources: [ciliumnodes], verbs: [list]}
- {apiGroups: [gateway.networking.k8s.io], resources: [httproutes], verbs: [list]}
- {apiGroups: [config.openshift.io], resources: [apiservers], verbs: [list]}
- {apiGroups: [operator.openshift.io], resources: [networks], verbs: [list]}
- {apiGroups: [route.openshift.io], resources: [routes], verbs: [list]}
# Default rules that a federation has stored may read schedules.
- {apiGroups: [velero.io], resources: [backups, schedules], verbs: [list]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: verbund-agent-rules
aggregationRule:
  clusterRoleSelectors:
  - matchLabels:
      verbund.de/aggregate-to-rules: "true"
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: verbund-agent-rules
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: verbund-agent-rules
subjects:
- kind: ServiceAccount
  name: agent
  namespace: verbund-system
- apiGroup: rbac.authorization.k8s.io
  kind: Group
  name: verbund:agents
