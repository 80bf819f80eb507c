package dev.raftd.condition;

import dev.raftd.api.Alarm;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.Evidence;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// What follows from each [MemberCondition]. If several conditions refuse a request, the first row gives the error. A row's name is sent
/// as an alarm's kind.
public enum Effects {
    DIVERGED("state_differs", Service.WRONG_STORE, Role.LEADS_LAST, Etcd.CORRUPT, Severity.MEMBER, End.VERDICT),
    FOUNDED_TWICE("state_differs", Service.WRONG_STORE, Role.LEADS_LAST, Etcd.CORRUPT, Severity.MEMBER, End.VERDICT),
    REMOVED("member_removed", Service.NOTHING, Role.USUAL, Etcd.NOTHING, Severity.MEMBER, End.EXIT),
    STOPPED("shutting_down", Service.NOTHING, Role.USUAL, Etcd.NOTHING, Severity.MEMBER, End.EXIT),
    DRAINING("shutting_down", Service.ADMITTED, Role.USUAL, Etcd.NOTHING, Severity.MEMBER, End.EXIT),
    DIRECTORY_LOST("directory_lost", Service.RESCUE, Role.WITHDRAWN, Etcd.ERROR, Severity.MEMBER, End.CAUSE),
    ROLLED_BACK("rolled_back", Service.OUTDATED, Role.USUAL, Etcd.ERROR, Severity.CLUSTER, End.CAUSE),
    COPY_STOPPED("copy_stopped", Service.OUTDATED, Role.USUAL, Etcd.ERROR, Severity.CLUSTER, End.CAUSE),
    DISK_FULL("no_space", Service.NO_WRITES, Role.HANDS_OVER, Etcd.NOSPACE, Severity.MEMBER, End.CAUSE),
    FENCED("corrupt_alarm", Service.NO_WRITES, Role.USUAL, Etcd.ERROR, Severity.CLUSTER, End.CAUSE),
    STORE_FULL("store_full", Service.NO_PUTS, Role.USUAL, Etcd.NOSPACE, Severity.CLUSTER, End.CAUSE),
    ENTRIES_MISSING("entries_missing", Service.ALL, Role.USUAL, Etcd.ERROR, Severity.WARNING, End.VERDICT),
    MOVED("member_moved", Service.ALL, Role.LEADS_LAST, Etcd.ERROR, Severity.WARNING, End.CAUSE),
    MOVE_CONFIRMED("member_moved", Service.ALL, Role.USUAL, Etcd.ERROR, Severity.WARNING, End.CAUSE),
    STORES_DIFFER("state_differs", Service.ALL, Role.USUAL, Etcd.OTHERS_CORRUPT, Severity.WARNING, End.CAUSE),
    SECOND_CLUSTER("second_cluster", Service.ALL, Role.USUAL, Etcd.NOTHING, Severity.WARNING, End.QUIET),
    CLONE_SEEN("duplicate_member", Service.ALL, Role.USUAL, Etcd.NOTHING, Severity.WARNING, End.QUIET),
    TERM_JUMP("term_jump", Service.ALL, Role.USUAL, Etcd.NOTHING, Severity.WARNING, End.QUIET),
    INVALID_MESSAGE("invalid_message", Service.ALL, Role.USUAL, Etcd.NOTHING, Severity.WARNING, End.QUIET),
    CONNECTION_LIMIT("too_many_connections", Service.ALL, Role.USUAL, Etcd.NOTHING, Severity.WARNING, End.QUIET),
    TLS_RELOAD_FAILED("tls_reload_failed", Service.ALL, Role.USUAL, Etcd.NOTHING, Severity.WARNING, End.CAUSE),
    /// An alarm of a later release.
    UNKNOWN("", Service.ALL, Role.USUAL, Etcd.NOTHING, Severity.WARNING, End.CAUSE);

    /// What the member still serves. From `RESCUE` on, it refuses requests with the row's code, and fails `/health` and `/readyz`.
    public enum Service {
        ALL,
        NO_PUTS,
        NO_WRITES,
        /// Administration, and the reads and snapshots that are serializable. It ends watches, and fails `/health` and `/readyz`.
        OUTDATED,
        /// Snapshots and serializable reads.
        RESCUE,
        /// Only the requests that it has already admitted.
        ADMITTED,
        /// Only running watches.
        NOTHING,
        /// Not even those.
        WRONG_STORE
    }

    public enum Role {
        USUAL,
        /// It transfers its leadership.
        HANDS_OVER,
        /// It also campaigns only if no other member wins.
        LEADS_LAST,
        /// It also writes nothing, and so neither votes nor acknowledges.
        WITHDRAWN
    }

    /// What etcd's API shows. Tools restart or replace a member that has an entry in `Status.errors`.
    public enum Etcd {
        NOTHING,
        /// An entry in `Status.errors`.
        ERROR,
        /// That entry, and this alarm with the member's id.
        NOSPACE,
        CORRUPT,
        /// No error, and the alarm CORRUPT for each member that differs from the majority, or for the id 0 if there is no majority.
        OTHERS_CORRUPT;

        /// Whether the member reports the fault as its own.
        public boolean isOwn() {
            return this != NOTHING && this != OTHERS_CORRUPT;
        }
    }

    public enum Severity {
        WARNING,
        /// The member is out of service, which is critical if the others cannot serve without it.
        MEMBER,
        /// Always critical.
        CLUSTER
    }

    public enum End {
        /// As soon as its cause ends.
        CAUSE,
        /// Some time after it was last seen.
        QUIET,
        /// With the process.
        EXIT,
        /// It is stored with the data, and ends when that is replaced.
        VERDICT
    }

    /// That of the alarm, and of refused requests.
    public final String code;
    public final Service service;
    public final Role role;
    public final Etcd etcd;
    public final Severity severity;
    public final End end;

    Effects(String code, Service service, Role role, Etcd etcd, Severity severity, End end) {
        this.code = code;
        this.service = service;
        this.role = role;
        this.etcd = etcd;
        this.severity = severity;
        this.end = end;
    }

    public static Effects of(MemberCondition condition) {
        return switch (condition) {
            case MemberCondition.Diverged _ -> DIVERGED;
            case MemberCondition.FoundedTwice _ -> FOUNDED_TWICE;
            case MemberCondition.Removed _ -> REMOVED;
            case MemberCondition.Stopping stopping -> stopping.draining() ? DRAINING : STOPPED;
            case MemberCondition.DirectoryLost _ -> DIRECTORY_LOST;
            case MemberCondition.RolledBack _ -> ROLLED_BACK;
            case MemberCondition.CopyStopped _ -> COPY_STOPPED;
            case MemberCondition.DiskFull _ -> DISK_FULL;
            case MemberCondition.Fenced _ -> FENCED;
            case MemberCondition.StoreFull _ -> STORE_FULL;
            case MemberCondition.EntriesMissing _ -> ENTRIES_MISSING;
            case MemberCondition.Moved moved -> moved.confirmed() ? MOVE_CONFIRMED : MOVED;
            case MemberCondition.StoresDiffer _ -> STORES_DIFFER;
            case MemberCondition.SecondCluster _ -> SECOND_CLUSTER;
            case MemberCondition.CloneSeen _ -> CLONE_SEEN;
            case MemberCondition.TermJump _ -> TERM_JUMP;
            case MemberCondition.InvalidMessage _ -> INVALID_MESSAGE;
            case MemberCondition.ConnectionLimit _ -> CONNECTION_LIMIT;
            case MemberCondition.TlsReloadFailed _ -> TLS_RELOAD_FAILED;
        };
    }

    /// For an alarm without a known kind, the mildest row with its code.
    public static Effects of(Alarm alarm) {
        return Stream.of(values()).filter(row -> row.kind().equals(alarm.kind())).findFirst()
                .or(() -> Stream.of(values()).filter(row -> row.code.equals(alarm.code())).reduce((_, last) -> last)).orElse(UNKNOWN);
    }

    /// The first row that refuses requests with this code.
    public static Effects ofRefusal(String code) {
        return Stream.of(values()).filter(row -> row.refuses() && row.code.equals(code)).findFirst().orElse(UNKNOWN);
    }

    /// Whether a member reports a condition with such effects. Its refusal is known even if its raft loop does not answer.
    public static boolean any(Evidence member, Predicate<Effects> test) {
        return Stream.ofNullable(member.notServingReason()).map(Effects::ofRefusal).anyMatch(test)
                || Stream.ofNullable(member.status()).flatMap(status -> status.alarms().stream()).map(Effects::of).anyMatch(test);
    }

    public String kind() {
        return name().toLowerCase(Locale.ROOT);
    }

    public boolean refuses() {
        return service.compareTo(Service.RESCUE) >= 0;
    }

    public boolean isOutdated() {
        return service == Service.OUTDATED;
    }

    /// Only for a row that [#refuses] or [#isOutdated].
    public ErrorCode error() {
        return ErrorCode.valueOf(code.toUpperCase(Locale.ROOT));
    }

    /// Whether `/livez` passes. A restart would take away a vote that the others may need, or the last copy, and repair nothing.
    public boolean isLive() {
        return this != STOPPED && this != DRAINING;
    }

    public boolean isStoreWrong() {
        return service == Service.WRONG_STORE;
    }

    public boolean isWithdrawn() {
        return role == Role.WITHDRAWN;
    }

    /// Whether the member's data must not become that of another member or cluster.
    public boolean withholdsData() {
        return isStoreWrong() || isWithdrawn();
    }

    public boolean handsOver() {
        return role != Role.USUAL;
    }

    public boolean leadsLast() {
        return role.compareTo(Role.LEADS_LAST) >= 0;
    }
}
