//! A service in the catalogue.

use serde_json::{Value, json};

/// Returns the document of an offer. Plan `s` needs no approval; plan `m` does.
#[must_use]
pub fn offer() -> Value {
    let parameters =
        json!({"properties": {"instances": {"type": "integer", "minimum": 1, "maximum": 3}}});
    let prices = [
        ("once", "10"),
        ("month", "80"),
        ("cpu-hour", "0.02"),
        ("storage-gib-hour", "0.0002"),
        ("backup", "0.5"),
    ];
    let prices = prices.map(|(unit, euros)| json!({"unit": unit, "euros": euros}));

    json!({
        "title": "PostgreSQL", "summary": "Datenbank für Fachverfahren", "category": "Databases", "version": "17.1",
        "orderableFrom": "2020-01-01", "supportedUntil": "2099-12-31", "includes": ["Betrieb"],
        "promises": {
            "zone": "internal", "schutzbedarf": "hoch", "confidentiality": "internal", "stage": "production",
            "networks": ["landesnetz"],
        },
        "protection": "Speicher und Sicherungen sind verschlüsselt.", "dependsOn": [], "subcontractors": [],
        "licences": ["PostgreSQL"], "exportFormats": ["SQL"], "documentation": "https://dataport.example/postgresql",
        "service": {"hours": "Mo-Fr 7-18", "reactionMinutes": 60, "recoveryMinutes": 240, "availability": "99.9"},
        "support": {"desk": "servicedesk@dataport.example", "changes": "Antwort in 5 Arbeitstagen"},
        "terms": {"minimumMonths": 0, "noticeDays": 0, "retentionDays": 30},
        "plans": [
            {"name": "s", "summary": "1 CPU", "approval": "automatic", "parameters": parameters, "prices": prices},
            {"name": "m", "summary": "4 CPU", "approval": "manual", "prices": [{"unit": "month", "euros": "200"}]},
        ],
    })
}
