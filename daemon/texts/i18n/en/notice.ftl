### Alarms, warnings and notes in the status of a site.

alarm-unauthorised-entry = Leader { $leader } accepted an entry at index { $index } that nobody with the necessary rights signed. All nodes rejected the entry, so nothing has changed. Examine node { $leader }. In doubt, exclude its site.
alarm-false-cause = Node { $author } gave a false reason for moving a workload, at index { $index } through leader { $leader }. All nodes rejected the entry, so nothing has moved. Examine node { $author }. In doubt, exclude its site.
alarm-forked-directives = Two directives of the coordinators have the number { $number }; the second one is at index { $index }. Both are in force. At least one coordinator signed both: "verbund get directives" shows who. In doubt, replace that key (verbund coordinator replace).
alarm-forged-membership = Node { $leader } proposed members at index { $index } that do not follow from the state: { $why }. The other nodes rejected them. Examine node { $leader }, and suspend its site until then.
alarm-clock-ahead = The clock of node { $node } is { $ahead } ahead of the clocks of most voters. Check its time source.
alarm-fork = Nodes { $one } and { $other } have different histories at index { $index }. The federation has forked, and nothing is written. Find out whose history is wrong, and stop that node. Then run "verbund node clear-alarms" on each of the other nodes.
alarm-fork-elsewhere = Node { $node } has found a fork of the federation and does not write. For details, see the status of its site, or run "verbund node clear-alarms" on its machine.
alarm-diverged = This node's history at index { $index } differs from that of the majority of voters ({ $voters }). This node has halted. Remove it (verbund delete node), and add a new one to its site (verbund node add).
alarm-learner-differs = Node { $node }, which does not vote, has a different history at index { $index }. Remove it (verbund delete node { $node }), and add a new one to its site (verbund node add).
alarm-equivocation = Node { $node } signed two different log heads for index { $index }. The node is manipulated, or somebody else has its key. Exclude its site.
alarm-forged-head = Node { $from } forwarded a log head in the name of node { $node } that { $node } did not sign. Examine node { $from }. In doubt, suspend its site.
alarm-unknown-format = Entry { $index } switched this federation to log format { $format }, but this daemon only knows format { $known }. Update the daemon and start it again.
alarm-no-lease = The cluster { $cluster } holds no lease, so { $count ->
    [one] its exclusive workload { $workloads } must stop there
   *[other] its { $count } exclusive workloads must stop there: { $workloads }
}.
alarm-no-lease-refused = Its agent asks for the lease, but no majority of voters grants it. Run "verbund check network" at { $site }. To move a workload instead: verbund failover NAME
alarm-no-lease-silent = Its agent does not renew the lease. Check that the agent and the daemon of { $site } run and reach each other, and read the agent's log. To move a workload instead: verbund failover NAME
alarm-node-removed = The site { $site } reports that this node was removed permanently. Stop this node. If its site is still a member, add a new node (verbund node add). If the site was excluded, it needs an invitation and new keys.

notice-no-leader = No leader with a quorum is reachable. This site cannot write, and reads need --consistency stale. "verbund check network" shows which connection is missing.
notice-voter-lags = Node { $node } at { $site } answers, but does not receive the leader's messages, so its vote does not count. Run "verbund check network" there.
notice-unheard = This node does not know yet which directives exist, because a majority of sites has not answered. Until then it does not vote. It continues to ask. "verbund check network" shows which sites it cannot reach.
notice-restored = This node was restored from a backup. It does not take part until the coordinators found the next federation generation from it (verbund federation recover --dry-run).
notice-directive-unrecorded = Directive { $number } is in force here, but the log has not recorded it yet. That happens by itself as soon as there is a quorum.
notice-lists-expired = The revocation list of the CA { $ca } of { $domain } expired at { $end }. Until a newer list arrives, no certificate of this CA is accepted, because somebody may be withholding the list to hide a revocation. Check there whether the CA's key is available (token, passphrase), and whether the site is connected.
notice-crypto-ends = The BSI recommends { $groups } until { $year } only. Switch to other groups: verbund federation set-crypto --groups { $rest } --dry-run

notice-no-voter = No site has an active node, so no node can vote. Add one: verbund node add
notice-too-few-organisations = { $organisations ->
    [one] Only one organisation has an active node
   *[other] Only { $organisations } organisations have an active node
}. With 3 organisations, any one of them may be lost, and the others can still write. Invite another one: verbund invite
notice-even-organisations = { $organisations } organisations take part, and { $voters } of them vote. One more vote would not allow more losses. The remaining organisation receives all data, and votes as soon as one of the others is lost. With five organisations, five vote, and two may be lost.
notice-single-land = All voters are in { $land }. If that Land is lost, nothing can be written. Invite a site of another Land: verbund invite
notice-voters-missing = { $voters ->
    [one] Only one node votes, although { $possible } could. If it is lost, nothing can be written
   *[other] Only { $voters } nodes vote, although { $possible } could, so the federation survives fewer losses
}. Further nodes get their votes together, once they run and have copied the state. If this lasts, run "verbund check" at the sites whose nodes do not vote.

notice-ca-unpublished = This site's certificates do not name their revocation list, so systems outside the federation do not learn of revocations. Run the same "verbund keys init" command again with --pki-url URL, and set listen.pki. Then restart the daemon.
notice-ca-ends = This site's issuing CA expires at { $end }. After that, the site has no valid certificates. Renew the CA: verbund keys rotate ca renew
notice-anchor-ends = The CA certificate that is this site's trust anchor expires at { $end }. After that, the site has no valid certificates. Replace the CA: verbund keys rotate ca prepare
notice-root-ends = This site's root expires at { $end }. After that, no certificate below it is valid. Replace the root: verbund keys rotate root prepare --out root.json
notice-site-ca-ends = The { $what ->
    [root] root
   *[ca] issuing CA
} of { $site } expires at { $end }. After that, its daemon cannot start. Tell the site's operator to run on its machine: { $command }
notice-site-ca-ended = The { $what ->
    [root] root
   *[ca] issuing CA
} of { $site } expired at { $end }. Its certificates are no longer valid, and its daemon cannot start. Tell the site's operator to run on its machine: { $command }
notice-siem-behind = The SIEM { $address } does not accept audit records ({ $reason }). Fix that at the SIEM, on the way to it, or in the settings under syslog. This site keeps the records, and sends them afterwards.

notice-name-updates-fail = This node cannot update { $count ->
    [one] one name
   *[other] { $count } names
} of the zone { $zone } at { $server }, so users may still be sent to a former site. { $reason }
notice-name-connection = The connection failed ({ $reason }). Check that the server runs, and that this node can reach it over TCP.
notice-name-timeout = The server does not answer. Check that it runs, and that this node can reach it over TCP.
notice-name-key = The server rejects the key. Compare name, algorithm and secret in names.keyFiles with those of the server.
notice-name-clock = The clocks of this node and of the server differ by minutes. Set both.
notice-name-unverified = The response has no valid signature. Check that updates.server is the primary name server, and that no proxy changes its responses.
notice-name-not-authoritative = The server is not authoritative for { $host }. Name the zone's primary name server in updates.server.
notice-name-refused = The server answers { $code } for { $host }. Check that it is the zone's primary name server, and that it lets the key query and update A, AAAA and TXT records.
notice-name-foreign = { $host } or _verbund.{ $host } has records that this federation did not create. Delete them on the server, or hand the addresses over with the TXT record "adopt" at _verbund.{ $host }.
notice-name-ahead = The TXT record _verbund.{ $host } is newer than the federation's log. Replace its text with "adopt".
notice-name-contended = Other senders keep changing { $host }. If this lasts, check who else has the key.

notice-appointed-stop = To stop this, a site withdraws its signature, or the coordinators object: verbund reject appointment { $hash }
notice-appointed = Sites have appointed new coordinators ({ $sites }). The new coordinators take office at { $at }.
notice-appointing = Sites want to appoint new coordinators ({ $sites }): { $have } of { $need } signatures.
notice-coordinator = coordinator { $number }
notice-coordinator-named = { $name } (coordinator { $number })
notice-declared-by-sites = sites { $sites }
notice-declared-lapses = The key of { $whose } was reported as lost (by: { $by }). If it is lost, it no longer counts from { $day } on. If it is not, its owner proves that: verbund coordinator prove
notice-declared = The key of { $whose } was reported as lost (by: { $by }). If it is lost, more sites must report that. If it is not, its owner proves that: verbund coordinator prove
notice-coordinator-expires = This coordinator's key was last used at { $proven }. It lapses permanently on { $expires }. Its owner prevents that with: verbund coordinator prove
notice-coordinator-lapsed = This coordinator's key lapsed on { $expired } and no longer decides anything. For exclusions and recoveries, it still counts until { $leaves }.
notice-coordinator-replace = The other coordinators replace it: verbund coordinator replace
notice-coordinators-few = Coordinators who can decide: { $living }, needed: { $need }. Of these, { $spare ->
    [0] none
   *[1] only one
} may be lost. Add more: verbund coordinator set
notice-coordinators-too-few = Coordinators who can decide: { $living }, needed: { $need }. Nobody can be admitted, and nothing can be decided that needs several coordinators. The sites appoint new ones: verbund coordinator appoint
notice-administrator-appointed = The coordinators made { $user } an administrator of { $organisation }. If nobody there asked for that, an administrator of { $organisation } revokes the key: verbund delete key { $key } --org { $organisation }
notice-administrator-alone = { $user } is the only administrator of { $organisation }. If that key is lost, only the coordinators can appoint another one. Add a second one: verbund create user --org { $organisation } --key FILE.pub, then verbund create role ID administrator --org { $organisation }
notice-excluded-lately = { $who } is excluded. The report for your records shows which sites have enforced that: verbund audit report { $number } --out report.html
notice-ran-twice = A copy of node { $node } ran until { $until } ({ $first } and { $second }). The copy has stopped, but its directory still contains the site's keys. Delete that directory, unless you have already done so. This notice ends by itself.
notice-declared-then = Until then, too few coordinators are left to decide anything. After that, the sites appoint new ones: verbund coordinator appoint
