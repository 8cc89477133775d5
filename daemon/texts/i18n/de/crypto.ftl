### Das Kryptoprofil.

about-crypto = Version { $version } des Kryptoprofils vorschlagen
action-crypto-profile = setzt Version { $version } des Kryptoprofils: Gruppen { $groups }; Cipher-Suites { $suites }; Signaturschlüssel { $authors }; zurückgelassene Knoten: { $behind }
confirm-crypto = Dieses Kryptoprofil vorschlagen? Das lässt sich nicht rückgängig machen: Ein Profil kann nur stärker werden.

crypto-algorithm = Algorithmus
crypto-all-follow = Alle Knoten unterstützen das neue Profil.
crypto-authors = Signaturschlüssel
crypto-can = Unterstützt
crypto-cut-off = { $nodes } unterstützen das neue Profil nicht und würden zurückgelassen
crypto-cut-off-remedy = Diese Knoten zuerst aktualisieren oder ersetzen. Sollen sie trotzdem zurückgelassen werden, { $flags } angeben
crypto-dropped = { $field } würde { $dropped } verlieren und nichts ebenso Starkes behalten; ein Kryptoprofil kann nur stärker werden
crypto-empty = { $field } ist leer
crypto-fixed = fest
crypto-fixed-value = nur TLS 1.3; CAs und Koordinatoren ECDSA P-384; Zertifikate P-256 oder P-384; Versiegeln mit HPKE P-384 und AES-256-GCM
crypto-groups = Schlüsselaustausch
crypto-handshakes = Jeder Knoten verwendet das neue Profil für neue Verbindungen, sobald er die Änderung angewendet hat. Offene Verbindungen laufen weiter. Zertifikate ändern sich nicht.
crypto-no-quorum = Zu wenige stimmberechtigte Knoten unterstützen das neue Profil: Nötig ist die Mehrheit, auch mit --leave-behind. Zuerst die übrigen stimmberechtigten Knoten aktualisieren oder ersetzen.
crypto-not-next = die nächste Version ist { $wanted }, nicht { $found }: das Profil wurde inzwischen geändert
crypto-nothing-named = es wurde keine Änderung am Kryptoprofil angegeben
crypto-nothing-named-remedy = Mindestens eine angeben, etwa --groups SECP256R1MLKEM768. Das bisherige Profil zeigt: verbund describe crypto
crypto-now = Jetzt
crypto-only-groups = unterstützt keine dieser Gruppen, nur { $can }
crypto-only-suites = unterstützt keine dieser Cipher-Suites, nur { $can }
crypto-order = { $field } muss jeden Wert einmal nennen, den stärksten zuerst: { $wanted }
crypto-owner-agent = Agent von { $cluster }
crypto-owner-coordinator = Koordinator
crypto-owner-invitation = Einladung
crypto-owner-node = Knoten { $node }
crypto-owner-user = { $user } von { $organisation }
crypto-retiring = Diese Schlüssel sind nach der Änderung nicht mehr gültig. Vorher in dieser Reihenfolge ersetzen:
crypto-same = Dieses Profil gilt schon. Nichts würde sich ändern.
crypto-silent = hat nicht gemeldet, was er unterstützt; aktualisieren
crypto-since = { $version } (seit Index { $index })
crypto-stragglers = Diese Knoten unterstützen das neue Profil nicht:
crypto-suites = Verschlüsselung
crypto-then = Neu
crypto-use-until = { $group } (BSI: bis { $year }, bei sehr hohem Schutzbedarf bis { $earlier })
crypto-version = Version
crypto-votes = Stimmberechtigt
crypto-weak-key = sein Schlüssel { $key } ist { $algorithm }; durch einen anderen Knoten ersetzen
crypto-weaker = { $field } würde { $added } aufnehmen, was nicht stärker ist als { $strongest }; ein Kryptoprofil kann nur stärker werden

help-federation-set-crypto_groups = Gruppen für den Schlüsselaustausch, die stärkste zuerst, durch Kommas getrennt: SECP256R1MLKEM768, secp384r1, secp256r1.
help-federation-set-crypto_suites = Cipher-Suites, die stärkste zuerst: TLS_AES_256_GCM_SHA384, TLS_AES_128_GCM_SHA256.
help-federation-set-crypto_authors = Algorithmen der Schlüssel, mit denen Benutzer, Knoten und Agenten signieren: p384, p256. Koordinatoren verwenden immer P-384.
help-federation-set-crypto_leave-behind = Diesen Knoten zurücklassen, obwohl er das neue Profil nicht unterstützt und keine Verbindung mehr bekommt; mehrfach möglich.
