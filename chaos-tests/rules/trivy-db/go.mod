// Writes the stand-in for Trivy's vulnerability database.
module verbund.de/rules/trivy-db

go 1.27.0

require go.etcd.io/bbolt v1.4.3

require golang.org/x/sys v0.29.0 // indirect
