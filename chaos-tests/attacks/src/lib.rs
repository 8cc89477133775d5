//! Thirty attacks on a federation, the defence against each, and its tests.
//!
//! Each attack has its own file under `tests/attacks`. It starts with the expected result and with
//! what is not covered, and names other tests of the same attack, for example with a tampered
//! leader or a real cluster. Attack 25 is tested only in `ui/src/html/tests.rs`.
//!
//! | # | attack | defence |
//! |---|---|---|
//! | 1 | forged join token | signature of a one-time key; failed attempts are answered with 403, counted and limited |
//! | 2 | invitation used fifty times at the same time | the first entry that is applied uses it up |
//! | 3 | token used by another site or key | the invitation names the site, which proves that it has all its keys |
//! | 4 | fake coordinator meets joiner | the invitation contains the contact's pin; nothing is sent before it matches |
//! | 5 | hostile kubeconfig | an allow-list of fields |
//! | 6 | CSR asks for more | certificates are built from the issuer's record, not from the request |
//! | 7 | CSR huge, weak or unproven | limits on size and kinds of keys; a single signature check |
//! | 8 | verify one, parse another | the verified bytes are the parsed ones |
//! | 9 | excluded site's open streams | a change of trust closes connections |
//! | 10 | excluded site resumes TLS | no tickets, no sessions |
//! | 11 | excluded certificate rewritten | exclusion by name and public key, not by fingerprint |
//! | 12 | excluded node calls Raft | callers are checked before Raft sees a message |
//! | 13 | excluded site rejoins | excluded ids, names and keys are never accepted again |
//! | 14 | revocation list replayed or withheld | the newest list counts; an expired one closes access |
//! | 15 | expired or skewed | validity periods, fresh timestamps, and the log's own time |
//! | 16 | operator or agent calls Raft | the certificate's name decides which calls are allowed |
//! | 17 | leader appends unauthorised entries | every replica checks authorisation when it applies an entry |
//! | 18 | leader rewrites history | the hash chain, and heads that sites exchange |
//! | 19 | forged membership or readmission | m of n coordinators; followers check every change of members |
//! | 20 | oversize or compressed | size limits before a body is stored; nothing is decompressed |
//! | 21 | slow loris and floods | limits for each address and in total; deadlines |
//! | 22 | YAML bomb, deep JSON, duplicate keys | parsers with limits that reject duplicates |
//! | 23 | manifest smuggling | replicas refuse it, and so does the agent |
//! | 24 | chart traversal or bomb | helm works on a private copy, with limits |
//! | 25 | XSS through catalogue texts | the page escapes all texts |
//! | 26 | pages of other origins | Fetch Metadata and `Origin` are checked; no frames |
//! | 27 | requester approves self; stolen cookie | roles exclude each other, and each person counts once; `HttpOnly` |
//! | 28 | downgrade | only TLS 1.3 and the profile's algorithms; the profile's version never falls |
//! | 29 | stolen disk or backup | keys are encrypted; backups contain none |
//! | 30 | tampered or rolled-back backup | backups are signed; other sites know what a node signed later |
//!
//! **Never in this crate**: anything that a daemon needs to run.

pub mod world;
