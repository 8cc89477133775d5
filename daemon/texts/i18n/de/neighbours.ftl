# Host names, and the labels and annotations of namespaces.

neighbours-hosts-shared = Auch eine andere Organisation hat ein Fachverfahren für { $hosts } und kann diese Anfragen erhalten. Den Namen entfernen oder die Koordinatoren bitten, die andere Organisation zu ermitteln
neighbours-keys-kept = Sein Namespace auf { $cluster } behält { $keys }, obwohl der Cluster das nicht erlaubt. Ein neuer Namespace erhält nur erlaubte Schlüssel. Sie aus den Manifesten entfernen oder den Plattformbetreiber von { $site } bitten, sie zu erlauben
neighbours-keys-left-out = { $workload }: Ein neuer Namespace auf { $clusters } erhält { $keys } nicht. Der Plattformbetreiber von { $sites } kann jeden Schlüssel mit einem Label des Clusters erlauben, etwa { $label }.
neighbours-sealed-hosts = { $secret } enthält die Hostnamen { $hosts }, die { $workload } nicht beansprucht. Kein Standort würde diese Manifeste anwenden.
neighbours-sealed-hosts-remedy = Die Namen in spec.names eintragen oder ihren Ingress oder ihre Route zu den übrigen Manifesten des Fachverfahrens verschieben. Das Fachverfahren anwenden und danach das Geheimnis versiegeln.
