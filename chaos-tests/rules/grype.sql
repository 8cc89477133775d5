-- The rows of a stand-in for Grype's database (schema 6). They are the same made-up vulnerabilities as in trivy-db/main.go:
-- two critical and one high in libexample of Debian 12, all fixed in 2.0-1.

INSERT INTO providers (id) VALUES ('debian');
INSERT INTO operating_systems (id, name, release_id, major_version, minor_version, label_version, codename, channel)
  VALUES (1, 'debian', 'debian', '12', '', '', 'bookworm', '');
INSERT INTO packages (id, ecosystem, name) VALUES (1, 'deb', 'libexample');

CREATE TEMP TABLE made_up (id, name, severity);
INSERT INTO made_up VALUES (1, 'CVE-2099-0001', 'critical'), (2, 'CVE-2099-0002', 'critical'), (3, 'CVE-2099-0003', 'high');

INSERT INTO blobs (id, value)
  SELECT id, printf('{"id": "%s", "severities": [{"scheme": "CHMLN", "value": "%s", "rank": 1}]}', name, severity) FROM made_up;
INSERT INTO vulnerability_handles (id, name, status, provider_id, blob_id) SELECT id, name, 'active', 'debian', id FROM made_up;

INSERT INTO blobs (id, value)
  VALUES (100, '{"ranges": [{"version": {"type": "deb", "constraint": "< 2.0-1"}, "fix": {"version": "2.0-1", "state": "fixed"}}]}');
INSERT INTO affected_package_handles (id, vulnerability_id, operating_system_id, package_id, blob_id) SELECT id, id, 1, 1, 100 FROM made_up;
