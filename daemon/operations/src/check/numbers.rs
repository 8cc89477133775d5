/// Alarms and warnings of a running node. Numbers are permanent and never reused.
pub const NOTICES: &[(u16, &str)] = &[
    (501, "fork"),
    (502, "diverged"),
    (503, "learner-differs"),
    (504, "equivocation"),
    (505, "forged-head"),
    (506, "forged-membership"),
    (507, "unauthorised-entry"),
    (508, "false-cause"),
    (509, "forked-directives"),
    (510, "clock-ahead"),
    (511, "unknown-format"),
    (512, "low-disk"),
    (513, "node-removed"),
    (514, "coordinators-too-few"),
    (515, "coordinators-appointed"),
    (516, "runs-twice"),
    (517, "coordinator-declared-lost"),
    (518, "site-excluded"),
    (601, "no-leader"),
    (602, "clocks-differ"),
    (603, "directives-not-heard"),
    (604, "directive-unrecorded"),
    (605, "restored"),
    (606, "issuing-ca-expires"),
    (607, "site-root-expires"),
    (608, "revocation-list-expired"),
    (609, "revocation-list-unpublished"),
    (610, "crypto-profile-ends"),
    (611, "no-voter"),
    (612, "too-few-organisations"),
    (613, "single-land"),
    (614, "coordinator-expires"),
    (615, "coordinator-lapsed"),
    (616, "coordinators-few"),
    (617, "moves-without-volumes"),
    (618, "siem-behind"),
    (619, "site-ca-ended"),
    (620, "voter-lags"),
    (621, "administrator-appointed"),
    (622, "name-updates-fail"),
];

/// Returns the number of an alarm or a warning.
#[must_use]
pub fn number_of(name: &str) -> Option<u16> {
    NOTICES.iter().find(|(_, known)| *known == name).map(|(number, _)| *number)
}
