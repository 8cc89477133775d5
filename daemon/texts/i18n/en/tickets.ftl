### Changes and incidents.

about-close-change = closing the change { $name }
about-close-incident = closing the incident { $name }
about-open-change = opening the change { $name }
incident-awaits = Your decision is needed. To fail over, run "{ $command }". { $loss }

page-close-change = Close the change
