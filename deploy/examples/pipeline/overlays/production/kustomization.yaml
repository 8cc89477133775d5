apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: kfz
resources: [../../base]
configMapGenerator: [{name: web, literals: [STAGE=production]}]
