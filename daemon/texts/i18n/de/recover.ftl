### Neugründung, wenn ein Quorum endgültig verloren ist.

column-absent = Abwesend
column-answered = Antwortet
column-chain = Kette
column-last-index = Index
column-recovery-lost = Verloren
column-recovery-risk = Risiko
column-signed = Unterschrieben
column-signed-to = Unterschrieben bis
column-survivor = Überlebender
column-term = Term
column-votes = Stimmberechtigt
recover-absent = { $site }, Knoten { $node }: { $why }; { $lost }
recover-destroyed = zerstört
recover-end = { $site }, Knoten { $node }: sein Log endet bei Index { $index } im Term { $term }
recover-fork-risk = Risiko eines Forks akzeptiert
recover-generation = { $from } endet, { $to } beginnt
recover-generation-ended = dieser Standort meldet die Verbundgeneration { $new }, aber der Standort { $site } ist in Generation { $old }. Einen Koordinator fragen, ob es eine Neugründung gab. Wenn ja, gehen Änderungen verloren, die { $site } annimmt, und exklusive Fachverfahren können doppelt laufen: die Hinweise unten nicht befolgen, seinen Daemon stoppen und ihm einen neuen Knoten geben (verbund node add). Wenn nein, lügt der meldende Standort
recover-lost = die Indizes { $first } bis { $last } sind verloren
recover-lost-unknown = kein Verlust bekannt
recover-may-be-lost = Verloren sein können auch Einträge, die nur abwesende stimmberechtigte Knoten hatten, selbst wenn kein antwortender Knoten sie gesehen hat. Kehrt ein Knoten zurück, der als zerstört gilt, stoppt er, sobald er von der neuen Verbundgeneration erfährt. Was verloren ging, zeigt dann sein Datenverzeichnis: verbund federation recover --report --data-dir VERZEICHNIS
recover-no-survivor = der Standort { $site } kann nicht der Überlebende sein: er hat nicht geantwortet, oder er wurde aus einer älteren Sicherung wiederhergestellt als ein anderer. Mit --survivor einen anderen wählen oder die Option weglassen
recover-nobody = kein Standort hat gemeldet, wo sein Log endet
recover-none = das Log dieses Standorts enthält keine Neugründung
recover-not-absent = der Standort { $site } ist nicht abwesend: er hat geantwortet, oder er hat keinen stimmberechtigten Knoten. --absent für ihn weglassen
recover-other-federation = er gehört zu einem anderen Verbund
recover-other-node = { $directory } gehört keinem Knoten der Verbundgeneration, die diese Neugründung beendet hat. Das Verzeichnis eines zurückgelassenen Knotens angeben
recover-quorum-lost = Nur { $have } von { $voters } stimmberechtigten Knoten antworten, darum lässt sich nichts schreiben. Zuerst versuchen, einen der anderen zurückzuholen. Sind sie endgültig verloren, geht es mit dem Log von { $site } weiter.
recover-quorum-stands = { $have } von { $voters } stimmberechtigten Knoten antworten. Das Quorum ist nicht verloren, darum ist keine Neugründung nötig.
recover-report-lost = Einträge dieses Knotens, die mit der Neugründung verloren gingen: { $count }.
recover-report-more = Welche Einträge eines zurückgelassenen Knotens verloren sind, zeigt: verbund federation recover --report --data-dir VERZEICHNIS
recover-risk = Läuft eine Mehrheit der alten stimmberechtigten Knoten, ohne die neue Generation zu erreichen, können exklusive Fachverfahren doppelt laufen, und von ihr bestätigte Änderungen gehen verloren.
recover-risk-majority = Warnung: Die stimmberechtigten Knoten, die noch existieren können ({ $sites }), sind eine Mehrheit. Sie können einen Leader wählen und die alte Generation fortsetzen, bis sie die neue erreichen. Vor dem Einreichen der Anordnung sicherstellen, dass ihre Daemons gestoppt sind und nicht von selbst starten.
recover-silent = { $site } hat nicht gemeldet, wo sein Log endet: { $reason }
recover-sites-lost = Die Mehrheit der stimmberechtigten Knoten antwortet, aber nur { $have } von { $sites } Standorten. Ein Knoten, der neu startet, stimmt erst ab, wenn ihm eine Mehrheit der Standorte ihre Anordnungen gesendet hat. Zuerst versuchen, einen weiteren Standort zurückzuholen. Eine Neugründung ginge vom Log von { $site } aus.
recover-still-to-do = Noch zu tun: an jedem anderen Standort der alten Verbundgeneration ein neues Datenverzeichnis anlegen (verbund node add). Prüfen, was verloren ging (verbund federation recover --report).
recover-unnamed = { $sites } haben nicht geantwortet, und kein --absent nennt sie
recover-unnamed-remedy = Für jeden angeben: --absent { $site }=destroyed, oder --absent { $site }=fork-risk-accepted, wenn er noch existieren kann.
words-absent = { $got } ist ungültig: STANDORT=destroyed oder STANDORT=fork-risk-accepted schreiben
