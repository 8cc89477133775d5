### Eine andere Wurzel an der Stelle der bisherigen.

help-keys-rotate-root = Die Wurzel Ihres Standorts im laufenden Betrieb ersetzen: prepare, Koordinatoren zustimmen lassen, CA erneuern („keys rotate ca“), drop. Bis drop macht withdraw es rückgängig.
help-keys-rotate-root_step = Schritt: status (die Wurzeln zeigen), prepare (die neue Wurzel dort erzeugen, wo die bisherige ist, auch ohne Netz), drop (die alte Wurzel endgültig entfernen), withdraw (die neue Wurzel endgültig entfernen).
help-keys-rotate-root_out = Datei für die Koordinatoren; sie darf nicht existieren.
help-keys-rotate-root_valid = Wie lange die neue Wurzel gültig ist, etwa 1825d; höchstens sechs Jahre.
help-keys-rotate-root_custody = Den neuen Schlüssel in diesem Token erzeugen: pkcs11:token=…?module-path=… (Vorgabe: dort, wo der bisherige ist).
help-federation-replace-root_file = Datei des Standorts, die „verbund keys rotate root“ oder „verbund keys rotate ca“ geschrieben hat. Mehrere, wenn ihre Vertrauensanker abgelaufen sind.
help-federation-replace-root_fingerprint = Fingerabdruck des neuen Vertrauensankers, wie ihn der Standort am Telefon vorliest; mindestens die ersten 16 Ziffern. Einer je Datei.
root-present = gültig
root-next = neu
root-leaving = wird ersetzt
root-awaited = Einige Knoten vertrauen dem neuen Anker noch nicht: { $nodes }. Bis dahin lässt sich darunter kein Zertifikat ausstellen. Ausgefallene Standorte zählen nicht. Ist ein anderer Knoten verloren, ihn mit „verbund delete node“ entfernen.
root-none = keine Wurzel wird ersetzt
root-none-remedy = „verbund keys rotate root status“ zeigt die Wurzeln. Hat die PKI einer Behörde die CA ausgestellt, ist diese CA der Vertrauensanker: „verbund keys rotate ca“ verwenden.
root-prepared = { $path } an die Koordinatoren senden. Einer von ihnen führt aus: verbund federation replace-root { $path }
    Standort: { $site }
    Fingerabdruck (Pin) des neuen Vertrauensankers. Am Telefon vorlesen:
    { $pin }
root-dropped = Der alten Wurzel vertraut niemand mehr. Ihren Schlüssel löschen, falls es ihn noch gibt. Wo der neue Schlüssel aufbewahrt wird, heißt er jetzt root.key (und root-new.pem heißt root.pem).
    Kontexte lernen die neue Wurzel mit ihrem nächsten Aufruf, Agenten mit ihrem nächsten Zertifikat (spätestens nach 18 Stunden). Offene Einladungen bleiben gültig: { $invitations }. Wurde der alte Schlüssel gestohlen, sie widerrufen und neu ausstellen.
root-withdrawn = Die neue Wurzel ist endgültig entfernt. Ihren Schlüssel löschen, falls es ihn noch gibt.
confirm-drop-root = Die Wurzel mit dem Pin { $pin } endgültig entfernen? Das lässt sich nicht rückgängig machen.
confirm-withdraw-root = Die neue Wurzel endgültig entfernen?
about-replace-root = den Vertrauensanker von { $site } ersetzen
action-replace-root = gibt { $site } einen neuen Vertrauensanker, der den bisherigen ersetzt, mit dem Pin { $pin }
replace-root-shown = { $site } beantragt einen neuen Vertrauensanker. Der bisherige:
    { $present }
    Der neue. Mit dem Fingerabdruck vergleichen, den der Standort am Telefon vorliest:
    { $next }
replace-root-form = { $path } ist kein Antrag eines Standorts auf einen neuen Vertrauensanker: { $reason }
replace-root-blind = --yes braucht den Fingerabdruck, den Sie verglichen haben
replace-root-blind-remedy = Den Standort am Telefon nach dem Fingerabdruck fragen und ihn mit --fingerprint angeben.
confirm-replace-root = Diesen Vertrauensanker für { $site } vorschlagen?
context-follows = { $site } hat einen neuen Vertrauensanker. Der Kontext { $context } verwendet jetzt dessen Pin: { $pin }.
