apiVersion: verbund.de/v1
kind: CatalogueEntry
metadata:
  name: einfache-ablage
spec:
  organisation: dataport
  schemaVersion: 1
  document:
    titel: Einfache Ablage
    beschreibung: Objektspeicher für Fachverfahren
