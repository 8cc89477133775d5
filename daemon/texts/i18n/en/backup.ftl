### Backups of the replicated state.

backup-digest = SHA-256
backup-good = The backup is valid.
backup-made = Made by
backup-made-value = { $site }, node { $node }, { $made }
backup-keys-too = A backup contains no keys. Back up the site's keys separately (DATA_DIR/keys): without them, the site cannot be restored.
backup-no-manifest = this is a valid export of the audit log, but not a backup: it has no manifest
backup-no-manifest-remedy = To create a backup: verbund backup create --out FILE
backup-no-node = the backup contains no active node with the key in { $path }
backup-no-node-remedy = Use a later backup, or the keys of a site that was a member when this backup was made.
backup-not-empty = { $path } already belongs to a node. Choose an empty directory
backup-found-next = The node of { $site } does not take part until the coordinators found the next federation generation from it: verbund federation recover --dry-run, then verbund federation recover
bad-manifest = the backup's manifest is not valid: { $reason }
why-manifest-version = it has version { $found }, but this program only knows version { $known }. Use a newer version of the program
why-other-content = it does not describe the content of this file
help-backup-create = Create a backup from a running site. It contains all changes since the beginning, the log heads that sites signed, and a manifest that the node signs. It contains no keys.
help-backup-create_out = File to write; it must not exist yet.
help-backup-verify = Verify a backup offline. Rebuilds the state from the backup, and compares it with what the sites signed.
help-backup-verify_file = File with the backup.
help-backup-verify_federation = Id that the federation in the backup must have.
help-backup-verify_at-least = Log index that the backup must reach.
help-backup-verify_max-age = Maximum age of the backup, such as 2d.
help-backup-restore = Restore a site whose disk is lost, with a new node that begins where the backup ends. If no site is left, add --found.
help-backup-restore_backup = File with the backup.
help-backup-restore_data-dir = Directory for the new node; it must not belong to a node yet.
help-backup-restore_ca-dir = Directory with the copy of the site's keys, in its subdirectory keys/.
help-backup-restore_found = Use this if only backups are left. Restores the site's own node, so that the coordinators can found the next federation generation from it (verbund federation recover). Until then the node does not take part.
help-backup-restore_federation = With --found: id that the federation in the backup must have.
help-backup-restore_address = Address at which other nodes reach this node (default: from the configuration); can be repeated.
help-backup-restore_config = The daemon's configuration. It contains the addresses, and the source of the passphrase for the site's keys.

keys-backup-good = good: the same key, and it works
keys-backup-useless = this backup is useless: the private key does not match its public key. Back up the token again
keys-backup-nothing = nothing to check: neither the root nor the sealing key of this site is in a token
keys-backup-nothing-remedy = If the file root.key is kept elsewhere, copy it back for this check. Keys in sealed files are backed up by copying the files.
