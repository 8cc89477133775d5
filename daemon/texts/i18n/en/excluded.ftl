### Sites that a client no longer asks.

excluded-not-asked = The site { $site } is excluded permanently by directive { $number } ("{ $reason }"), and is no longer asked
excluded-own-site = { $fact }. If you operate { $site }, stop its daemon, and no other. { $remedy }
excluded-other-answers = The site { $site } answers. { $remedy }
excluded-not-stored = warning: cannot store an exclusion in { $path }. After a restart, this program must learn it again. Make that directory writable.
excluded-not-read = warning: cannot read the exclusions in { $path }: { $reason }. This program may ask an excluded site.
excluded-by = { $site } (directive { $number })
column-excluded = Excluded
excluded-watch-again = { $fact }. Watching begins again.
