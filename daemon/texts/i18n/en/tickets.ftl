### Changes and incidents.

review-verdict-none = your organisation has no open emergency change from verdict { $verdict }
review-verdict-none-remedy = To see which review is due: verbund status
review-verdict-closed = { $closed } of { $all } emergency changes are closed.
about-close-change = closing the change { $name }
about-close-incident = closing the incident { $name }
about-open-change = opening the change { $name }
incident-awaits = Your decision is needed. To fail over, run "{ $command }". { $loss }
incident-awaits-suspect = Your decision is needed; nothing starts elsewhere without it. Ask the coordinators since when the site may have been compromised. To start on the copy, run "{ $command }".
incident-awaits-suspended = The workload stays there, and does not fail over by itself. Its owner can wait until the site is resumed, or start on the copy with "{ $command }".

page-close-change = Close the change
