### Changes and incidents.

review-verdict-none = your organisation has no open emergency change from verdict { $verdict }
review-verdict-none-remedy = To see which review is due: verbund status
review-verdict-closed = { $closed } of { $all } emergency changes are closed.
about-close-change = closing the change { $name }
about-close-incident = closing the incident { $name }
about-open-change = opening the change { $name }
incident-awaits = Your decision is needed. To fail over, run "{ $command }". { $loss }

page-close-change = Close the change
