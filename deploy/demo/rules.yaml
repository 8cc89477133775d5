# A few rules for the demo, whose clusters are simulated. deploy/rules/default-rules.yaml replaces them, because it has the same name.
apiVersion: verbund.de/v1
kind: Policy
metadata: {name: rules}
spec:
  document:
    from: "2026-01-01"
    rules:
    - id: cluster-registry
      level: MUSS
      source: DVS-009-R01
      appliesTo: verbund.de/v1/Cluster
      expression: "'registry' in object.spec.labels"
      message: {de: Der Cluster nennt keine Registry., en: The cluster names no registry.}
      remedy:
        de: "Setzen Sie das Label registry: verbund cluster add CLUSTER --label registry=registry.example"
        en: "Set the label registry: verbund cluster add CLUSTER --label registry=registry.example"
    - id: pod-image-version
      level: MUSS
      source: SYS.1.6.A6
      appliesTo: v1/Pod
      expression: containers.all(c, c.image.matches(':[^/]+$') && !c.image.endsWith(':latest'))
      message: {de: Ein Image hat keine eindeutige Version., en: An image has no unique version.}
      remedy: {de: Nennen Sie einen Digest oder ein Tag außer latest., en: Name a digest or a tag other than latest.}
    - id: namespace-quota
      level: SOLLTE
      source: SYS.1.6.A15
      appliesTo: v1/Namespace
      with: [v1/ResourceQuota]
      expression: size(related.ResourceQuota) > 0
      message: {de: Der Namespace hat keine Quota., en: The namespace has no quota.}
      remedy: {de: Legen Sie eine ResourceQuota an., en: Create a ResourceQuota.}
    - id: site-country
      level: MUSS
      source: DVS-002-R01
      appliesTo: verbund.de/v1/Site
      expression: object.spec.facts != null && object.spec.facts.country == 'DE'
      message: {de: Der Standort liegt nicht in Deutschland., en: The site is not in Germany.}
      remedy: {de: Tragen Sie facts.country im Site ein., en: State facts.country in the Site.}
