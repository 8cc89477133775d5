# Ein Ausschluss, der auf Unterschriften wartet, auf der Seite von „verbund ui“.
page-exclusion-waits-for-you = Ein Ausschluss wartet auf Ihre Unterschrift
page-exclusion-waits = Ein Ausschluss wartet auf Unterschriften
page-waits-for-you = Das wartet auf Ihre Unterschrift
page-yours-is-last = Ihre Unterschrift ist die letzte, die fehlt. Mit ihr wirkt der Ausschluss sofort an jedem Standort, und er ist endgültig.
page-yours-is-not-last = { $missing ->
    [one] Mit Ihrer Unterschrift ist der Ausschluss noch nicht in Kraft: Danach fehlt noch eine.
   *[other] Mit Ihrer Unterschrift ist der Ausschluss noch nicht in Kraft: Danach fehlen noch { $missing }.
}
page-you-signed = Sie haben unterschrieben. Der Ausschluss ist noch nicht in Kraft
page-still-missing = { $missing ->
    [one] Es fehlt noch eine Unterschrift. Rufen Sie jetzt einen anderen Koordinator an. Er findet den Ausschluss in der Übersicht unter „Wartet auf Sie“.
   *[other] Es fehlen noch { $missing } Unterschriften. Rufen Sie jetzt die anderen Koordinatoren an. Sie finden den Ausschluss in der Übersicht unter „Wartet auf Sie“.
}
page-waits-for-coordinators = { $missing ->
    [one] Noch nicht in Kraft: Es fehlt die Unterschrift eines Koordinators
   *[other] Noch nicht in Kraft: Es fehlen die Unterschriften von { $missing } Koordinatoren
}
page-exclusion-holds = Der Ausschluss ist in Kraft
page-who-enforced = Quittungen zeigen, und was noch zu tun ist
page-overtaken = Das kann niemand mehr unterschreiben, weil eine andere Anordnung in Kraft ist
page-other-coordinators = Das kann niemand mehr unterschreiben, weil die Koordinatoren gewechselt haben
page-void = Dieser Ausschluss bewirkt nichts. Ist er noch nötig, bereiten Sie einen neuen vor.
page-prepare-again = Neuen Ausschluss vorbereiten
page-prepare-again-text = Ein neuer Ausschluss zeigt die aktuellen Folgen. Die Koordinatoren müssen ihn noch einmal unterschreiben.
page-why-excluded = Grund
page-who-signed = Unterschriften
page-that-is-you = Sie: { $who }
page-has-signed = unterschrieben
page-has-not-signed = noch nicht
page-not-needed = nicht nötig
page-exact = Wortlaut, mit Knoten und Schlüsseln
page-nothing-to-sign = Hier ist nichts mehr zu unterschreiben.
page-sure-to-exclude = Ja: { $what }. Grund und Folgen habe ich gelesen.
page-sure-though-unknown = Ja: { $what }, obwohl diese Seite die Folgen nicht zeigen kann.
page-sign-and-exclude = Unterschreiben und jetzt ausschließen
page-in-doubt = Unterschreiben Sie im Zweifel nicht. Rufen Sie zuerst den Koordinator an, der den Ausschluss vorbereitet hat. Solange eine Unterschrift fehlt, geschieht nichts.
page-last-by-now = Inzwischen haben andere Koordinatoren unterschrieben. Ihre Unterschrift wäre jetzt die letzte, und der Ausschluss würde sofort wirken. Sie haben noch nicht unterschrieben.
page-withdraw-signature = Meine Unterschrift zurückziehen
page-withdraw-signature-text = Sie können Ihre Unterschrift zurückziehen, bis der Ausschluss in Kraft ist. Ein Mitglied, das sie schon kopiert hat, kann die Kopie noch verwenden, bis die Koordinatoren wechseln.
page-quorum-means = Wenn Sie fortfahren, ist das Mitglied sofort ausgeschlossen. Im Log steht der Ausschluss erst, wenn das Quorum zurück ist.
page-waiting-others = Wartet auf andere
page-remark = Bemerkung
page-still-down = Diese Fachverfahren laufen noch nirgends:
page-file-only = Keine Spur im Log hinterlassen. Ich sende die Datei selbst an die anderen Koordinatoren.
page-exclude-other = Mitglied oder Grund ändern
page-owner-stays = Die Organisation { $organisation } bleibt Mitglied, und ihre Benutzer behalten Schlüssel und Rollen
page-left-to-do = Noch nicht erledigt:
page-report-file = Ausschluss-{ $who }
page-prepared-by = Vorbereitet von
page-reached-at = Kontakt
page-reached-nowhere = nicht eingetragen. Koordinatoren tragen ihren unter „Koordinatoren“, „Mein Name als Koordinator“ ein.
page-nameless = Name und Kontakt eintragen: Die anderen Koordinatoren sehen Sie nur als „{ $who }“ und wissen nicht, wie Sie zu erreichen sind
page-exclude-owner = Die ganze Organisation ausschließen, wenn auch ihr nicht zu trauen ist
page-excluded-why = Grund: { $reason }. Anordnung { $number } vom { $at } zeigen
page-has-signed-now = Sie haben unterschrieben. Der Ausschluss ist noch nicht in Kraft
page-signed-file = { $missing ->
    [one] Es fehlt noch eine Unterschrift. Speichern Sie die Datei und senden Sie sie an den nächsten Koordinator.
   *[other] Es fehlen noch { $missing } Unterschriften. Speichern Sie die Datei und senden Sie sie an den nächsten Koordinator.
}
page-is-excluded = { $who } ist ausgeschlossen
page-withdrawn = Ihre Unterschrift ist zurückgezogen. Niemand ist ausgeschlossen
page-agreed-already = Sie haben zugestimmt. Jetzt wartet es auf andere
