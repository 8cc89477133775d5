### Zertifikate eines Standorts: was ausgestellt wurde, was gesperrt ist.

help-keys-issued = Die gültigen Zertifikate zeigen, die die CA Ihres Standorts ausgestellt hat, und welche davon gesperrt sind
help-keys-revoke = Zertifikate Ihres Standorts sperren. Der laufende Knoten signiert und veröffentlicht binnen Sekunden eine neue Sperrliste.
help-keys-revoke_serials = Seriennummern in hexadezimalen Ziffern, mit oder ohne Doppelpunkte, wie openssl sie zeigt.
help-keys-revoke_key = Stattdessen alle Zertifikate dieses Schlüssels sperren, auch Lesezertifikate eines registrierten Schlüssels. Die ersten Stellen der Kennung genügen.
help-keys-revoke_reason = Grund nach RFC 5280: unspecified, key-compromise, affiliation-changed, superseded, cessation-of-operation oder privilege-withdrawn.
help-found_pki-url = Adresse, unter der alle die Sperrlisten und CA-Zertifikate des Standorts erreichen (listen.pki), etwa http://pki.standort.example:7104. Jedes ab jetzt ausgestellte Zertifikat enthält sie.
help-keys-init_pki-url = Adresse, unter der alle die Sperrlisten und CA-Zertifikate des Standorts erreichen (listen.pki), etwa http://pki.standort.example:7104. Jedes ab jetzt ausgestellte Zertifikat enthält sie.
keys-column-serial = Seriennummer
keys-column-state = Zustand
keys-column-until = Gültig bis
keys-issued-none = Es gibt keine gültigen Zertifikate.
keys-revoked = gesperrt
keys-valid = gültig
keys-revoke-done = Gesperrte Zertifikate: { $new }. Schon vorher gesperrt: { $unchanged }.
keys-revoke-next = Der laufende Knoten signiert und veröffentlicht die neue Sperrliste. Ist der Knoten gestoppt, tut er es beim nächsten Start.
keys-revoke-agent = Das trennt den Agenten von { $clusters }. Er holt sich dann von selbst ein neues Zertifikat für seinen registrierten Schlüssel. Um ihn auszusperren, für den Cluster einen anderen Schlüssel registrieren.
keys-revoke-no-key = für den Schlüssel { $key } gibt es kein gültiges Zertifikat
keys-revoke-serial = „{ $serial }“ ist keine Seriennummer: Paare hexadezimaler Ziffern schreiben
keys-revoke-unknown = dieser Standort hat kein gültiges Zertifikat mit der Seriennummer { $serial } ausgestellt
keys-revoke-remedy = „verbund keys issued“ listet die Zertifikate auf. Sperren kann ein Zertifikat nur der Standort, der es ausgestellt hat.
confirm-revoke = { $count ->
    [one] Dieses Zertifikat endgültig sperren: { $names }?
   *[other] Diese { $count } Zertifikate endgültig sperren: { $names }?
}

### Rotation: neue Zertifikate, und eine andere ausstellende CA an der Stelle der bisherigen.

help-keys-rotate = Zertifikate und Schlüssel Ihres Standorts im laufenden Betrieb erneuern
help-keys-rotate-node = Dem laufenden Knoten jetzt ein neues Zertifikat geben. Verbindungen bleiben offen.
help-keys-rotate-ca = Die ausstellende CA Ihres Standorts ersetzen: prepare, activate, taint, revoke. Bis revoke führt „activate --key“ zur vorigen CA zurück.
help-keys-rotate-ca_step = Schritt: status (die CAs zeigen), renew (die Wurzel signiert derselben CA ein weiteres Zertifikat; geht ohne den Verbund), prepare (neue CA ankündigen), activate (die neue CA stellt Zertifikate aus), taint (die Zertifikate der vorigen CA ersetzen), revoke (die vorige CA endgültig entfernen), withdraw (eine angekündigte CA zurückziehen).
help-keys-rotate-ca_key = Kennung der CA, falls es mehrere gibt; die ersten Stellen genügen. Bei activate auch die vorige CA, um zu ihr zurückzukehren.
help-keys-rotate-ca_request = Datei für den Zertifikatsantrag, wenn die Wurzel woanders ist.
help-keys-rotate-ca_certificate = Zertifikat (PEM, DER oder .p7b), das die Wurzel oder die PKI der Behörde auf den Antrag ausgestellt hat.
help-keys-rotate-ca_custody = Den neuen Schlüssel in diesem Token erzeugen: pkcs11:token=…?module-path=… (Vorgabe: dort, wo die anderen Schlüssel sind).
help-keys-sign-ca = Das Zertifikat einer ausstellenden CA signieren. Dort ausführen, wo die Wurzel ist. Aus dem Antrag wird nur der Schlüssel übernommen.
help-keys-sign-ca_request = Datei mit dem Zertifikatsantrag (PEM).
help-keys-sign-ca_out = Datei für das Zertifikat.
help-keys-sign-ca_valid = Wie lange das Zertifikat gültig ist, etwa 365d; höchstens fünf Jahre.
keys-column-here = Schlüssel
keys-column-valid = Gültige Zertifikate
keys-here = hier
keys-elsewhere = nicht hier
keys-ca-issuing = stellt aus
keys-ca-prepared = angekündigt
keys-ca-previous = vorige
keys-ca-tainted = wird ersetzt
keys-ca-unannounced = noch nicht angekündigt
about-rotate-ca = die ausstellende CA von { $site } ersetzen
keys-rotate-node-done = Der Knoten hat ein neues Zertifikat.
keys-rotate-node-waits = Kein laufender Knoten hat die Anforderung übernommen. Der nächste Knoten, der hier startet, bekommt ein neues Zertifikat.
keys-rotate-no-site = der Verbund hat keinen Standort { $site }. Die Standorte zeigt: verbund get sites
keys-rotate-no-ca = { $key } bezeichnet nicht genau eine CA des Standorts
keys-rotate-none = der Standort hat keine CA für diesen Schritt
keys-rotate-several = dieser Schritt passt auf mehrere CAs: eine mit --key nennen
keys-rotate-remedy = Die CAs zeigt: verbund keys rotate ca status
keys-rotate-request = Die Wurzel ist nicht hier. Der Zertifikatsantrag für die CA { $key } ist in { $path }.
    Dort ausführen, wo die Wurzel ist: verbund keys sign-ca { $path } --out ca-neu.pem --data-dir …
    Danach hier ausführen: verbund keys rotate ca prepare --certificate ca-neu.pem
keys-rotate-prepared = Die CA { $key } ist angekündigt. Nächster Schritt: verbund keys rotate ca activate. Abbrechen stattdessen mit withdraw.
keys-rotate-activated = Der laufende Knoten verwendet binnen Sekunden die neue CA und bekommt ein Zertifikat von ihr. Nächster Schritt: taint. Zurück zur vorigen CA stattdessen mit „activate --key“.
keys-rotate-tainted = Die Zertifikate der vorigen CA laufen ab oder werden erneuert. „verbund keys rotate ca status“ zeigt, wie viele noch gültig sind. Nächster Schritt: revoke. Zurück zur vorigen CA stattdessen mit „activate --key“.
keys-rotate-revoked = Die Zertifikate dieser CA sind nirgends mehr gültig. Ist ihr Schlüssel in einem Token, ihn dort löschen.
keys-rotate-withdrawn = Diese CA wird nie Zertifikate ausstellen. Ist ihr Schlüssel in einem Token, ihn dort löschen.
keys-signed-ca = Das Zertifikat der CA { $key } ist in { $path }. Die Kennung der CA mit der des Antrags vergleichen.
confirm-withdraw-ca = Die angekündigte CA { $key } endgültig zurückziehen?
confirm-revoke-ca = Die CA { $key } endgültig entfernen? { $count ->
    [0] Kein Zertifikat, das sie hier ausgestellt hat, ist noch gültig.
    [one] Ein Zertifikat, das sie hier ausgestellt hat, ist noch gültig und wird dann ungültig.
   *[other] { $count } Zertifikate, die sie hier ausgestellt hat, sind noch gültig und werden dann ungültig.
}

### Zeremonien vor Zeugen.

help-keys-ceremony_kind = Art der Zeremonie: root (eine Wurzel erzeugen, die ohne Netz aufbewahrt wird), ca (sie eine neue ausstellende CA signieren lassen) oder next-root (die Wurzel ersetzen).
help-keys-ceremony_site = Name des Standorts.
help-keys-ceremony_federation = Name des Verbunds.
help-keys-ceremony_pki-url = Adresse der Sperrlisten und CA-Zertifikate, wie bei „verbund keys init“.
help-keys-ceremony_witness = Name einer Zeugin oder eines Zeugen; mehrfach möglich (Vorgabe: zwei leere Zeilen).
help-keys-ceremony_out = Datei, die geschrieben wird; sie darf nicht existieren (Vorgabe: Standardausgabe).
ceremony-written = Ablauf und Protokoll sind in { $path }.
ceremony-witness = Zeuge
help-keys-rotate-sealing = Den Versiegelungsschlüssel Ihres Standorts ersetzen und seine Geheimnisse für den neuen versiegeln. Der alte Schlüssel öffnet weiterhin, was für ihn versiegelt wurde, bis Sie dies mit --forget ausführen.
help-keys-rotate-sealing_forget = Die alten Versiegelungsschlüssel löschen. Wird abgelehnt, solange noch etwas für sie versiegelt ist.
help-keys-rotate-sealing_custody = Den neuen Schlüssel in diesem Token erzeugen: pkcs11:token=…?module-path=… (Vorgabe: dort, wo die anderen Schlüssel sind).
confirm-rotate-sealing = Einen neuen Versiegelungsschlüssel für den Standort { $site } erzeugen? Geheimnisse werden danach für den neuen Schlüssel versiegelt.
confirm-forget-sealing = Die alten Versiegelungsschlüssel des Standorts { $site } löschen? Was nur für sie versiegelt wurde, lässt sich dann nie mehr öffnen.
about-rotate-sealing = den Versiegelungsschlüssel des Standorts { $site } ersetzen
keys-sealing-needed = der alte Versiegelungsschlüssel wird noch gebraucht für diese Geheimnisse: { $secrets }; und für diese Befunde: { $findings }
keys-sealing-needed-remedy = Zuerst die Eigentümer ihre Geheimnisse neu versiegeln lassen (verbund secret reseal). Hat ein Eigentümer es erlaubt, geht es auch hier (--data-dir). Die Standorte, um die es in den Befunden geht, löschen diese und melden neu, was nicht behoben ist.
keys-sealing-hidden = dieser Schlüssel sieht die Geheimnisse anderer Organisationen nicht, die den alten Versiegelungsschlüssel noch brauchen können
keys-sealing-forgotten = Hier gelöschte alte Versiegelungsschlüssel: { $count }.
keys-sealing-in-token = Diese Schlüssel sind noch in einem Token. Dort löschen: { $keys }
keys-sealing-done = Für den alten Schlüssel ist nichts mehr versiegelt. Löschen mit: verbund keys rotate sealing --forget
keys-sealing-old = Diese Geheimnisse sind noch für den alten Schlüssel versiegelt: { $secrets }. Sie lassen sich hier öffnen, aber neue Fachverfahren, die sie brauchen, können hier nicht starten. Ihre Eigentümer versiegeln sie neu mit „verbund secret reseal“.
keys-sealing-from-here = Wo die Eigentümer es erlauben, lassen sie sich hier versiegeln:
keys-sealing-findings = Diese Befunde sind noch für den alten Schlüssel versiegelt: { $findings }. Sie lassen sich hier öffnen. Bevor Sie den alten Schlüssel löschen, müssen die Standorte, um die es geht, sie löschen und neu melden, was nicht behoben ist.
keys-renew-done = Die CA hat ihr neues Zertifikat. Der Befehl wartet darauf, dass ein laufender Knoten sein eigenes erneuert.
keys-renew-request = Die Wurzel ist nicht hier. Der Zertifikatsantrag für die CA { $key } ist in { $path }. Dort ausführen, wo die Wurzel ist: verbund keys sign-ca ANTRAG --out DATEI. Danach hier ausführen: verbund keys rotate ca renew --certificate DATEI
keys-renew-anchor = die CA dieses Standorts ist sein Vertrauensanker und lässt sich darum nicht erneuern: der Verbund vertraut dem bisherigen Zertifikat, bis es abläuft
keys-renew-anchor-remedy = Die CA durch eine neue ersetzen: verbund keys rotate ca prepare
    Ist die CA schon neu, aber der Verbund kennt nur die abgelaufene, das neue Zertifikat angeben: verbund keys rotate ca renew --certificate DATEI
keys-next-coordinator = Den öffentlichen Schlüssel an die Person senden, die den Verbund gründet (verbund found --coordinator), oder an einen Koordinator (verbund coordinator replace, verbund coordinator set).
keys-next-user = Den öffentlichen Schlüssel an die Person senden, die ihn registriert. Für einen neuen Standort ist das ein Koordinator (verbund invite --administrator-key), für eine vorhandene Organisation ihr Administrator (verbund create user --key).

keys-exists = { $path } gibt es schon, und Schlüssel werden nie überschrieben
keys-exists-remedy = Einen anderen Namen wählen.
keys-made = Der private Schlüssel ist in { $path }, verschlüsselt mit der Passphrase. Der öffentliche Schlüssel, den jeder sehen darf, steht auch in { $public }:
keys-made-in-token = Der private Schlüssel ist in { $uri } und kann das Token nicht verlassen. Um ihn in einem Kontext zu verwenden, --key mit dieser URI angeben. Der öffentliche Schlüssel, den jeder sehen darf:
keys-fingerprint = Der Fingerabdruck des Schlüssels, am Telefon mit der Person zu vergleichen, die den Schlüssel registriert: { $fingerprint }
keys-column-custody = Verwahrung
keys-column-object = Name
keys-column-protection = Schutz
keys-sealed = versiegelte Datei
keys-protected = nicht auslesbar
keys-unprotected = AUSLESBAR, nicht verwenden
keys-token-empty = Das Token { $token } enthält keine privaten Schlüssel.
keys-probe-there = vorhanden
keys-agent-in-file = Der Schlüssel eines Agenten liegt in einem Verzeichnis: verbund keys new --kind agent --out VERZEICHNIS
