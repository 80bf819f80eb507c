package dev.raftd.why;

import dev.raftd.MemberIds;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A leader that did not answer raftctl, and is known only from its followers.
///
/// @param followers members that receive its heartbeats, at least one
/// @param url       the client URL that was tried; null if it has not announced one
public record ReportedLeader(long id, long term, List<Long> followers, @Nullable String url) {
    public ReportedLeader {
        followers = List.copyOf(followers);
    }

    /// For example, `member 3 leads, as members 1 and 2 report, but does not answer at http://10.0.0.3:2379`.
    public String sentence() {
        return MemberIds.member(id) + " leads, as " + MemberIds.members(followers) + (followers.size() == 1 ? " reports" : " report")
                + ", but does not answer" + (url == null ? "" : " at " + url);
    }
}
