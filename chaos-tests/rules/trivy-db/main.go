// Writes a stand-in for Trivy's database (schema 2) into CACHE/db. It has the same made-up vulnerabilities as ../grype.sql.
//
//	trivy-db CACHE
package main

import (
	"errors"
	"fmt"
	"log"
	"os"
	"path/filepath"

	bolt "go.etcd.io/bbolt"
)

// The dates are far ahead, so that Trivy never looks for an update.
const metadata = `{"Version": 2, "NextUpdate": "2099-01-02T00:00:00Z", "UpdatedAt": "2099-01-01T00:00:00Z", "DownloadedAt": "2099-01-01T00:00:00Z"}`

var severities = map[string]string{"CVE-2099-0001": "CRITICAL", "CVE-2099-0002": "CRITICAL", "CVE-2099-0003": "HIGH"}

func check(err error) {
	if err != nil {
		log.Fatalf("cannot write Trivy's database: %v", err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func fill(tx *bolt.Tx) error {
	release := must(tx.CreateBucketIfNotExists([]byte("debian 12")))
	advisories := must(release.CreateBucketIfNotExists([]byte("libexample")))
	details := must(tx.CreateBucketIfNotExists([]byte("vulnerability")))
	for id, severity := range severities {
		check(advisories.Put([]byte(id), []byte(`{"FixedVersion": "2.0-1"}`)))
		check(details.Put([]byte(id), fmt.Appendf(nil, `{"Title": "Made up for tests", "Severity": %q}`, severity)))
	}
	return nil
}

func main() {
	if len(os.Args) != 2 {
		log.Fatal("usage: trivy-db CACHE")
	}
	folder := filepath.Join(os.Args[1], "db")
	check(os.MkdirAll(folder, 0o755))
	db := must(bolt.Open(filepath.Join(folder, "trivy.db"), 0o644, nil))
	check(errors.Join(db.Update(fill), db.Close()))
	check(os.WriteFile(filepath.Join(folder, "metadata.json"), []byte(metadata), 0o644))
}
