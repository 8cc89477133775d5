### Recovery from a quorum that is lost for good.

column-absent = Absent
column-answered = Answered
column-chain = Chain
column-last-index = Index
column-recovery-lost = Lost
column-recovery-risk = Risk
column-signed = Signed
column-signed-to = Signed up to
column-survivor = Survivor
column-term = Term
column-votes = Voter
recover-absent = { $site }, node { $node }: { $why }; { $lost }
recover-destroyed = destroyed
recover-end = { $site }, node { $node }: its log ends at index { $index } of term { $term }
recover-fork-risk = fork risk accepted
recover-generation = { $from } ends, { $to } begins
recover-generation-ended = this site reports federation generation { $new }, but the site { $site } is in generation { $old }. Ask a coordinator whether there was a recovery. If so, changes that { $site } accepts are lost, and exclusive workloads can run twice: ignore the advice below, stop its daemon, and give it a new node (verbund node add). If not, the reporting site lies
recover-lost = indexes { $first } to { $last } are lost
recover-lost-unknown = no loss known
recover-may-be-lost = Entries that only absent voters had may also be lost, even if no answering node has seen them. If a voter that was declared destroyed returns, it stops as soon as it learns of the new federation generation. To see what was lost, run this at its data directory: verbund federation recover --report --data-dir DIR
recover-no-survivor = the site { $site } cannot be the survivor: it did not answer, or was restored from an older backup than another site. Choose another one with --survivor, or leave the option out
recover-nobody = no site reported where its log ends
recover-none = the log of this site contains no recovery
recover-not-absent = the site { $site } is not absent: it answered, or has no voter. Leave out --absent for it
recover-other-federation = it belongs to another federation
recover-other-node = { $directory } does not belong to a node of the federation generation that this recovery ended. Name the directory of a node that was left behind
recover-quorum-lost = Only { $have } of { $voters } voters answer, so nothing can be written. First try to bring back one of the others. If they are lost permanently, the log of { $site } is the one to continue with.
recover-quorum-stands = { $have } of { $voters } voters answer. The quorum is not lost, so no recovery is needed.
recover-report-lost = Entries of this node that the recovery lost: { $count }.
recover-report-more = To see which entries of a node that was left behind are lost, run: verbund federation recover --report --data-dir DIR
recover-risk = If a majority of the old voters runs and cannot reach the new generation, exclusive workloads can run twice, and writes that it acknowledges are lost.
recover-risk-majority = Warning: the voters that may still exist ({ $sites }) are a majority. They can elect a leader and continue the old generation until they reach the new one. Before you submit the directive, make sure that their daemons are stopped and cannot start by themselves.
recover-silent = { $site } did not report where its log ends: { $reason }
recover-sites-lost = A majority of voters answers, but only { $have } of { $sites } sites. A node that restarts does not vote until a majority of sites has sent it their directives. First try to bring back another site. A recovery would continue with the log of { $site }.
recover-still-to-do = Still to do: create a new data directory at every other site of the old federation generation (verbund node add). Check what may have been lost (verbund federation recover --report).
recover-unnamed = { $sites } did not answer, and no --absent names them
recover-unnamed-remedy = Add this for each of them: --absent { $site }=destroyed, or --absent { $site }=fork-risk-accepted if it may still exist.
words-absent = { $got } is not valid: write SITE=destroyed or SITE=fork-risk-accepted
