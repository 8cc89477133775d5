# Bundles: manifests that are sealed for the sites that may run them.

help-apply_seal = Die Manifeste für die Standorte versiegeln, die das Fachverfahren betreiben dürfen. Mit --seal=false kann jeder Standort sie lesen (Vorgabe: versiegeln, wenn sie groß oder schon versiegelt sind oder Need-to-know gilt).
help-plan_seal = Die Manifeste für die Standorte versiegeln, die das Fachverfahren betreiben dürfen. Mit --seal=false kann jeder Standort sie lesen (Vorgabe: versiegeln, wenn sie groß oder schon versiegelt sind oder Need-to-know gilt).

about-bundle = Teil { $number } von { $count } des Bundles von { $workload }
did-upload-bundle = hat Teil { $number } von { $count } eines Bundles für das Fachverfahren { $workload } hochgeladen

bundle-sealed = { $workload }: Die Manifeste sind für { $sites } versiegelt.
bundle-sealed-first = { $workload }: Die Manifeste sind für die Standorte versiegelt, die jetzt passen: { $sites }. Spätere Versionen behalten diese Standorte. Andere wählen Sie in spec.requirements.sites.
bundle-nowhere = { $workload }: Es gibt keinen Standort, für den sich die Manifeste versiegeln lassen
bundle-nowhere-remedy = Nennen Sie die Standorte in spec.requirements.sites. „verbund plan“ zeigt, warum keiner passt.
bundle-needed = { $workload } hat { $found } KiB; ohne Bundle sind { $most } erlaubt. Lassen Sie --seal=false weg
bundle-large = Die Manifeste haben mehr als { $most } MiB. Teilen Sie das Fachverfahren auf
bundle-values = Die Manifeste haben mehr als { $most } Werte, oder ein Objekt hat mehr als { $each }. Teilen Sie das Fachverfahren oder das Objekt auf
bundle-incompressible = Die komprimierten Manifeste haben { $found } KiB; erlaubt sind { $most }. Legen Sie Binärdaten in ein Image, oder teilen Sie das Fachverfahren auf
bundle-damaged = Das Bundle ist beschädigt oder unvollständig. Wenden Sie das Fachverfahren erneut aus seinen Dateien an
bundle-in-document = dieses Dokument nennt { $bundle }, enthält aber dessen Manifeste nicht. Verwenden Sie die Dateien des Fachverfahrens, oder lassen Sie seinen Softwarebetreiber „verbund get workload { $workload } -o yaml“ ausführen

bundle-reading = Die Manifeste von { $workload } lassen sich nicht lesen
bundle-reading-remedy = Ein Empfänger des Bundles muss antworten. Dieser Befehl nennt sie: verbund describe secret { $bundle } --workload { $workload }
bundle-stays-sealed = Die Ausgabe enthält nur die Eckdaten des Bundles: { $reason }
bundle-not-compared = Die jetzigen Manifeste werden ohne Vergleich ersetzt: { $reason }
bundle-has-generated = Das Bundle kann die jetzigen Werte von { $keys } enthalten. Wiederholen Sie den Befehl, wenn es sich lesen lässt, oder ersetzen Sie sie mit --renew-secrets.
bundle-untried-site = übersprungen, weil die Manifeste nicht für { $site } versiegelt sind
bundle-untried-size = übersprungen, weil die komprimierten Manifeste mehr als etwa { $most } KiB haben
bundle-in-use = in einem Bundle versiegelt

bundle-no-spare = { $workload }: Seine Manifeste lassen sich nur bei { $sites } öffnen, darum kann kein anderer Standort es übernehmen. Nennen Sie in spec.requirements.sites die Standorte, die es betreiben dürfen, und wenden Sie es an.
bundle-plain = Jeder Standort kann die Manifeste von { $workloads } lesen. Wenden Sie sie erneut an, um sie zu versiegeln.
bundle-lacking = Die Manifeste von { $workload } sind nicht für { $sites } versiegelt. Nennen Sie in spec.requirements.sites alle Standorte, die es betreiben dürfen, und wenden Sie es an. Oder ein Plattformbetreiber führt dies an einem Standort aus, der sie öffnen kann, mit dessen Datenverzeichnis: { $command }
bundle-exposed = Ein ausgeschlossenes Mitglied konnte die Manifeste von { $workload } lesen. Ersetzen Sie vertrauliche Werte darin, und wenden Sie das Fachverfahren an. Das versiegelt sie mit einem neuen Schlüssel. Bestätigen Sie dann, dass alle neu sind.
bundle-replaced-means = Sie bestätigen, dass jedes Passwort und jeder Schlüssel in den Manifesten von { $workload } neu ist.
