### The crypto profile.

about-crypto = proposing version { $version } of the crypto profile
action-crypto-profile = sets version { $version } of the crypto profile: groups { $groups }; cipher suites { $suites }; signing keys { $authors }; nodes left behind: { $behind }
confirm-crypto = Propose this crypto profile? This cannot be undone: a profile can only become stronger.

crypto-algorithm = Algorithm
crypto-all-follow = All nodes support the new profile.
crypto-authors = signing keys
crypto-can = Supports
crypto-cut-off = { $nodes } do not support the new profile, and would be left behind
crypto-cut-off-remedy = Update or replace these nodes first. To leave them behind anyway, add { $flags }
crypto-dropped = { $field } would lose { $dropped } and keep nothing as strong; a crypto profile can only become stronger
crypto-empty = { $field } is empty
crypto-fixed = fixed
crypto-fixed-value = only TLS 1.3; CAs and coordinators ECDSA P-384; certificates P-256 or P-384; sealing HPKE P-384 with AES-256-GCM
crypto-groups = key exchange
crypto-handshakes = Each node uses the new profile for new connections as soon as it has applied the change. Open connections continue. Certificates do not change.
crypto-no-quorum = Too few voters support the new profile: a majority is needed, even with --leave-behind. Update or replace the other voters first.
crypto-not-next = the next version is { $wanted }, not { $found }: the profile was changed in the meantime
crypto-nothing-named = no change to the crypto profile was given
crypto-nothing-named-remedy = Give at least one, such as --groups SECP256R1MLKEM768. To see the current profile, run: verbund describe crypto
crypto-now = Now
crypto-only-groups = supports none of these groups, only { $can }
crypto-only-suites = supports none of these cipher suites, only { $can }
crypto-order = { $field } must name each value once, the strongest first: { $wanted }
crypto-owner-agent = agent of { $cluster }
crypto-owner-coordinator = coordinator
crypto-owner-invitation = invitation
crypto-owner-node = node { $node }
crypto-owner-user = { $user } of { $organisation }
crypto-retiring = These keys are no longer valid after the change. Replace them first, in this order:
crypto-same = This profile is already in force. Nothing would change.
crypto-silent = has not reported what it supports; update it
crypto-since = { $version } (since index { $index })
crypto-stragglers = These nodes do not support the new profile:
crypto-suites = encryption
crypto-then = New
crypto-use-until = { $group } (BSI: until { $year }, for very high protection until { $earlier })
crypto-version = version
crypto-votes = Voter
crypto-weak-key = its key { $key } is { $algorithm }; replace it with another node
crypto-weaker = { $field } would add { $added }, which is not stronger than { $strongest }; a crypto profile can only become stronger

help-federation-set-crypto_groups = Key exchange groups, the strongest first, separated by commas: SECP256R1MLKEM768, secp384r1, secp256r1.
help-federation-set-crypto_suites = Cipher suites, the strongest first: TLS_AES_256_GCM_SHA384, TLS_AES_128_GCM_SHA256.
help-federation-set-crypto_authors = Algorithms of the keys that users, nodes and agents sign with: p384, p256. Coordinators always use P-384.
help-federation-set-crypto_leave-behind = Leave this node behind, although it does not support the new profile and can no longer connect; can be repeated.
