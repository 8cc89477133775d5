apiVersion: v2
name: verbund-agent
description: The agent of Verbund, which runs the workloads of the federation in this cluster
type: application
version: 0.6.0
appVersion: 0.6.0
kubeVersion: ">=1.30.0-0"
