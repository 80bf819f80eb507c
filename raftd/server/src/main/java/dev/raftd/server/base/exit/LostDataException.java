package dev.raftd.server.base.exit;

import dev.raftd.MemberIds;
import dev.raftd.api.MembersResponse;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// The member has lost votes or acknowledged entries. If it kept running, it could vote twice in a term, or elect a leader that lacks
/// acknowledged entries.
public final class LostDataException extends Exception {
    private static final long serialVersionUID = 1L;

    private final String code;

    private LostDataException(String code, String message) {
        super(message);
        this.code = code;
    }

    /// @param reportedBy the member that remembers a different data directory
    public static LostDataException missing(long id, long reportedBy, Path dataDir) {
        return new LostDataException("data_missing",
                MemberIds.member(id) + " used a data directory other than " + dataDir + " when " + MemberIds.member(reportedBy)
                        + " last heard from it; specify the original directory with --data-dir. " + impersonationAdvice(id) + ", then "
                        + replaceAdvice(id));
    }

    /// @param reportedBy the member that remembers a newer state
    public static LostDataException rolledBack(long id, long reportedBy, Path dataDir) {
        return new LostDataException("data_rolled_back",
                dataDir + " is older than the state of " + MemberIds.member(id) + " that " + MemberIds.member(reportedBy) + " knows"
                        + "; it was restored from a copy, or another raftd is running on a copy. Stop all of them, and start the "
                        + "member on its original directory; if that is lost, " + replaceAdvice(id));
    }

    /// Throws if an earlier process found the directory rolled back. The member that reported it may be down by now, and no member
    /// recognizes the copy after 64 further starts.
    public static void throwIfRolledBack(long id, @Nullable String verdict) throws LostDataException {
        if (verdict != null) {
            throw new LostDataException("data_rolled_back", verdict + "; " + replaceAdvice(id)
                    + ". If all members have been rolled back to the same moment since then, delete that file instead");
        }
    }

    /// The leader has an acknowledgement for an entry that the log lacks.
    public static LostDataException entriesMissing(long acknowledgedIndex, long lastIndex) {
        return new LostDataException("data_rolled_back",
                "this member has acknowledged entry " + acknowledgedIndex + ", but its log ends at " + lastIndex);
    }

    /// An empty member would found a cluster, although a running one knows it.
    public static LostDataException stillExpected(String finding, long id, Path dataDir) {
        return new LostDataException("data_missing", finding + ", but " + dataDir + " is empty, so this member does not found a second "
                + "cluster; specify its original directory with --data-dir or, if that is lost, " + replaceAdvice(id)
                + ", and start it with --join; a separate cluster needs another peer URL");
    }

    /// The member's directory is empty, but its archive is not.
    public static LostDataException archived(String message) {
        return new LostDataException("data_missing", message);
    }

    /// The member's only data is in a subdirectory.
    public static LostDataException setAside(String message) {
        return new LostDataException("set_aside", message);
    }

    /// The peer ports have no authentication, so another program can connect with a member's id.
    private static String impersonationAdvice(long id) {
        return "If it never had another directory, another program connected to the peer ports as " + MemberIds.member(id)
                + ": block that program";
    }

    private static String replaceAdvice(long id) {
        return "replace the member: raftctl members replace " + Long.toUnsignedString(id)
                + " NEW=URL, or remove it and add a new one with a new id";
    }

    public LostDataException withAdvice(String sentence) {
        return new LostDataException(code, getMessage() + ". " + sentence);
    }

    /// Whether the member had another directory, rather than a newer state of this one.
    public boolean isOtherDirectory() {
        return code.equals("data_missing");
    }

    /// A stable error code, in lower case.
    public String code() {
        return code;
    }

    /// Throws if the cluster shows that this member has run before, although its data directory is empty.
    public static void throwIfStartedBefore(long id, MembersResponse members, Path dataDir) throws LostDataException {
        // a member announces its client URL once it has applied its cluster's first entries
        if (members.members().stream().anyMatch(m -> m.id() == id && m.clientUrl() != null)) {
            throw new LostDataException("data_missing", MemberIds.member(id) + " was started before, but " + dataDir + " is empty"
                    + "; specify its original directory with --data-dir or, if that is lost, " + replaceAdvice(id) + ". "
                    + impersonationAdvice(id)
                    + " first");
        }
    }
}
