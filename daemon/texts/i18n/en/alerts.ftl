### Alerts about workloads and ordered services.

alert-decision-awaited = It waits for your decision about the failover.
alert-stopped = It has stopped on { $cluster }, does not start there, or cannot be reached.
alert-nowhere = It does not run anywhere.
alert-secret-exposed = An excluded member knows one of its secrets.
alert-failed-over = It has moved away from the site { $site } by an automatic failover.
alert-drain-waits = The cluster { $cluster } is cordoned and still has a copy of it.
alert-next = { $text } Next: { $command }
alert-none = No alert is left.
alert-service-awaits-decision = The service is affected by a failure. Its provider must decide about the failover.
alert-service-exposed = An excluded member could read the credentials of this service. Its provider must replace them.
alert-service-outdated = The provider has changed secrets of this service after an exclusion, but has not given you new credentials. Ask the provider for them.
alert-service-failed-over = The service has moved automatically after a failure or an exclusion.
alerts-of-workloads = News about your workloads
alerts-reply = { $provider } has replied to an open incident ({ $at }).
next-alerts =
    { "  " }Nobody is told of an outage until you set up alerts. Set listen.metrics in the daemon's configuration, and follow the page "Monitor" of the manual.
