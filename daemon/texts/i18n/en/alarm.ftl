### Alarms, and the command that clears them.

alarms-none = This node has no alarms to clear.
alarms-before = Before you clear a fork, stop the node whose history is wrong, and keep its disk and an export of the audit log. If that node still takes part, the alarm returns. Clear the alarms at each of the other nodes.
confirm-clear-alarms = Clear these alarms, so that this node writes again?
alarms-cleared = The alarms are cleared. This node writes again.
alarms-cleared-later = The daemon is not running, or has halted. The alarms are cleared when it starts.
alarms-failed = cannot read or clear the alarms of the node in { $directory }: { $reason }
alarms-failed-remedy = Run this as the daemon's user or as root, and name the daemon's directory with --data-dir.
alarm-runs-twice = Two processes run as this node: one at { $first } since { $since }, one at { $second } since { $later }. One of them uses a copy of the data directory. Stop that process and delete its directory. The original is the process whose directory has always been in the node's configuration, even if it started later. The copy does not vote. If the node restarts while the copy runs, both wait until the copy is stopped.
alarm-excluded = The site { $site } is excluded permanently, by directive { $number } of the coordinators. Reason: { $reason }. The other sites have closed their connections to it and accept no new ones. Stop the daemon of { $site }, and no other (systemctl stop verbund). To return, the site needs an invitation with a new name and new keys (verbund join).
alarm-low-disk = The disk that holds { $path } has only { $free } free. Below { $mark }, only failovers, deletions and revocations are accepted. Free some space on this disk (df -h { $path }). Then the node continues by itself. Do not delete anything in that directory.
alarm-low-disk-there = The disk of node { $node } of { $site } is nearly full, so this node accepts only failovers, deletions and revocations. Free some space on its machine; "verbund check" there shows where. Then the node continues by itself.
alarm-full-disk-there = The disk of node { $node } of { $site } is full. The node accepts no entries, and its vote does not count for changes. Free some space on its machine; "verbund check" there shows where. Then the node continues by itself.
alarm-low-disk-here = The disk of this node is nearly full ({ $free } free), so only failovers, deletions and revocations are accepted. Free some space.
alarm-full-disk = The disk that holds { $path } is full. This node accepts no entries, and its vote does not count for changes. Free some space on this disk (df -h { $path }). Then the node continues by itself. Do not delete anything in that directory.
