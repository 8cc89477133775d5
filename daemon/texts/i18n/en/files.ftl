# Files and Secrets that follow a workload to its standby.

kind-data-copies = Copies of files and Secrets
column-source = Source
column-volumes = Volumes
workload-volumes = Volumes
workload-copied-secrets = Secrets
workload-copied-value = { $names } (copied to the standby)
waiting-files = waits for the standby to report the age of its files

did-relocate-kept = moved { $workload } to { $to }, and had the kept files there put back
did-choose-standby = made { $cluster } the standby of { $workload }
did-discard-kept = discarded the kept files of { $workload } on { $cluster }
did-discard-copy = discarded the copy of the files of { $workload } on { $cluster }
did-discard-files = discarded all files of { $workload } on { $cluster }
did-files-reachable = reported the address { $address } for the volume { $claim } of { $workload } on { $cluster }
did-files-measured = reported the state of the files of { $workload } on { $cluster }
did-files-stopped = reported that { $workload } on { $cluster } has stopped writing files for a planned move
did-copy-secret = sealed the Secret { $secret } of { $workload } on { $cluster } for the standby
