package dev.raftd.condition;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// Something that is wrong with a member, or that it has noticed about others. The components are sent as an alarm's facts, so their names
/// are part of the API. A `finding` is a sentence for display.
public sealed interface MemberCondition {
    record DiskFull() implements MemberCondition {}

    record StoreFull(Reason reason, long usedBytes, long limitBytes) implements MemberCondition {
        public enum Reason {
            QUOTA,
            INDEX,
            ALARM,
            /// The NOSPACE alarm is active, although less than half of the quota is used.
            ALARM_WITH_ROOM,
            /// Disarming NOSPACE would also clear the active CORRUPT alarm.
            ALARM_AND_FENCE
        }

        public boolean needsDisarming() {
            return reason == Reason.ALARM || reason == Reason.ALARM_WITH_ROOM;
        }
    }

    /// etcd's CORRUPT alarm is active in the store.
    record Fenced(boolean byCopy) implements MemberCondition {}

    /// The arguments of `raftctl members replace`. Only a member knows which ids were used before.
    record Replacement(long member, long newId, String peerUrl) {}

    /// @param majority empty unless this process has found the difference
    record Diverged(String finding, List<Long> majority, @Nullable Replacement replacement) implements MemberCondition {}

    /// @param minority empty if no majority agrees
    record StoresDiffer(String finding, List<Long> minority, @Nullable Replacement replacement) implements MemberCondition {}

    /// @param timeline has acknowledged writes that the store lacks
    record RolledBack(String timeline) implements MemberCondition {}

    record CopyStopped(long revision) implements MemberCondition {}

    /// @param witness 0 if the stored verdict does not name it
    record FoundedTwice(long witness, String dataDir) implements MemberCondition {}

    record SecondCluster(long witness) implements MemberCondition {}

    record DirectoryLost(String finding, String clientUrl) implements MemberCondition {}

    record Moved(String storedUrl, String actualUrl, String dataDir, boolean confirmed) implements MemberCondition {}

    record CloneSeen(long member, String finding) implements MemberCondition {}

    record EntriesMissing(String finding) implements MemberCondition {}

    record TermJump(long sender, String message, long term, long ownTerm) implements MemberCondition {}

    /// @param ahead whether it acknowledged entries beyond the end of its leader's log
    record InvalidMessage(long sender, String message, String finding, boolean ahead) implements MemberCondition {}

    record ConnectionLimit(String finding) implements MemberCondition {}

    record TlsReloadFailed(String finding) implements MemberCondition {}

    /// @param clientUrls those of the remaining members
    record Removed(List<String> clientUrls) implements MemberCondition {}

    /// @param draining whether the requests that were already admitted still run
    record Stopping(boolean draining) implements MemberCondition {}
}
