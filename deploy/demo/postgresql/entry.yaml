# The service in the catalogue.
apiVersion: verbund.de/v1
kind: CatalogueEntry
metadata: {name: postgresql}
spec:
  schemaVersion: 2
  document:
    title: PostgreSQL
    summary: Datenbank für Fachverfahren mit täglicher Sicherung
    category: Databases
    version: "17.1"
    orderableFrom: 2026-01-01
    supportedUntil: 2039-11-08
    includes: [Betrieb, tägliche Sicherung, Aktualisierungen]
    promises: {zone: internal, schutzbedarf: normal, confidentiality: internal, stage: production, networks: [landesnetz]}
    dependsOn: []
    subcontractors: []
    licences: [PostgreSQL]
    exportFormats: [SQL]
    documentation: https://dataport.example/postgresql
    service: {hours: Mo-Fr 7-18, reaction: 1h, recovery: 4h, availability: "99.9"}
    support: {desk: servicedesk@dataport.example, changes: Antwort in 5 Arbeitstagen}
    terms: {minimumMonths: 0, notice: 0d, retention: 30d}
    plans:
      - name: s
        summary: 1 GiB Speicher
        approval: automatic
        parameters: &parameters
          type: object
          properties:
            connections: {type: integer, title: Verbindungen, minimum: 10, maximum: 200, default: 50}
        prices:
          - {unit: once, euros: "25"}
          - {unit: month, euros: "80"}
          - {unit: storage-gib-hour, euros: "0.0002"}
          - {unit: restore, euros: "40"}
      - name: m
        summary: 4 GiB Speicher
        approval: manual
        parameters: *parameters
        prices:
          - {unit: once, euros: "25"}
          - {unit: month, euros: "140"}
          - {unit: storage-gib-hour, euros: "0.0002"}
