package dev.raftd.server.store.mvcc;

/// Small tables that are written in the same batch as the versions. The order is part of the snapshot's format: add new tables at the end.
public enum SystemTable {
    /// Members of the cluster by id.
    MEMBERS,
    /// Ids of removed members, which are never used again.
    REMOVED,
    /// The most recent proposals of each member, to recognise a proposal that arrives twice.
    PROPOSALS,
    /// Results of commands with an idempotency key.
    IDEMPOTENCY_KEYS,
    /// Client sessions with their most recent results.
    SESSIONS,
    /// Granted leases by id.
    LEASES,
    /// Keys by lease.
    LEASE_KEYS,
    /// Alarms that are active.
    ALARMS,
    /// One row: a hash of everything else in the store.
    CONTENT,
    /// One row: the format level. Empty at level 2, which has no such table.
    FORMAT_LEVEL,
    /// Results of the commands with an idempotency key that were applied at format level 1.
    LEGACY_RESULTS,
    /// The remaining time of leases that were not renewed recently.
    LEASE_CHECKPOINTS,
    /// One row: whether authentication is enabled, and the auth revision. Empty if there never was a user or role.
    AUTH,
    /// Users by name.
    USERS,
    /// Roles by name.
    ROLES,
    /// The names of the users that opened client sessions, by session.
    SESSION_OWNERS,
    /// How large an index each member can hold, by member id.
    INDEX_LIMITS,
    /// The limits that operators set on clients and prefixes.
    LIMITS,
    /// One row: the timelines of archives from which the store descends. Empty if it never had a continuous backup.
    ANCESTRY,
    /// The cluster that the store copies or has copied, and a second row for the last switch. Empty for any other store.
    FOLLOW,
    /// The first parts of a large revision of that cluster.
    STAGED_EVENTS,
    /// One row: the revision of the empty record that `etcdutl snapshot restore --bump-revision` left in imported data.
    BUMP_RECORD;

    /// Whether the table counts towards the quota, because clients can add any number of rows.
    boolean isCounted() {
        return this == LEASES || this == LEASE_KEYS || this == USERS || this == ROLES;
    }
}
