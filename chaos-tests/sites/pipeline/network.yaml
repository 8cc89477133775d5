apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: inside}
spec: {podSelector: {}, ingress: [{from: [{podSelector: {}}]}]}
