# A customer's order. The command seals `request` before it sends anything.
apiVersion: verbund.de/v1
kind: Order
metadata: {name: melde-db}
spec:
  entry: postgresql
  plan: s
  request:
    parameters: {connections: 80}
    servedAuthority: Bürgeramt
    leitwegId: 04011000-1234512345-06
    reference: B-2027-0815
    ground: § 108 GWB
