### One decision for all workloads of a lost site.

help-failover_site = Decide for all of your organisation's workloads that wait because this site is lost.
deciding-no-organisation = cannot find the organisation of your key, and only a workload's organisation decides about its failover
deciding-no-organisation-remedy = Use the context of a Softwarebetreiber: verbund context list
deciding-not-lost = the site { $site } does not count as lost
deciding-not-lost-remedy = If it has just failed, repeat this once "verbund status" shows it as lost. For a single workload, use "verbund failover WORKLOAD". To empty a cluster that runs, use "verbund cluster drain CLUSTER".
deciding-count = { $count ->
    [0] None of your workloads waits for a decision because of { $site }.
    [one] One of your workloads waits for a decision because of { $site }.
   *[other] { $count } of your workloads wait for a decision because of { $site }.
    }
deciding-foreign = Other organisations decide about: { $workloads }
deciding-confirm = { $count ->
    [one] Fail over one workload now?
   *[other] Fail over { $count } workloads now?
    }
deciding-about = { $count ->
    [one] the failover of one workload
   *[other] the failover of { $count } workloads
    }
deciding-stays = Stays down: { $reason }
deciding-started = started
deciding-changed = its place or its possible loss has changed since the preview
deciding-changed-remedy = Look at a new preview, and decide again.
deciding-not-tried = not tried, because the federation did not answer for an earlier workload
deciding-status = { $count } workloads wait for a decision because of { $site }. Each organisation decides for all of its own at once: verbund failover --site { $site }
deciding-title = Failover from { $site }
deciding-loss = Possible loss
deciding-accept-loss = Accept the loss of data for: { $workloads }
deciding-accept-empty = Start with empty volumes: { $workloads }
deciding-accept-no-standby = Accept that no standby is left for: { $workloads }
deciding-button = { $count ->
    [one] Fail over one workload
   *[other] Fail over { $count } workloads
    }
deciding-left = These failovers have not started, or got no answer
deciding-again = Show a new preview
