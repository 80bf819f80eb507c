package dev.raftd.ctl.survey;

import dev.raftd.MemberIds;
import dev.raftd.api.LogResponse;
import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.service.InspectClient;
import dev.raftd.ctl.session.CommandException;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Reads a range of one member's log page by page, up to the entry that was the last one at the first page. It counts the indexes itself,
/// because a member of 0.6.0 sends no `next`.
public final class LogPages {
    private final InspectClient member;
    /// The last index of the range, and the last one within the limit.
    private final long last;
    private final long end;
    private LogResponse page;
    /// The first index that has not been read.
    private long unread;

    /// Reads the first page. The range begins with the oldest entry if `from` has been truncated.
    ///
    /// @param to    null or 0 for the end of the log
    /// @param limit null for all entries
    public LogPages(Cluster cluster, long from, @Nullable Long to, @Nullable Integer limit) throws CommandException, RequestException {
        page = new InspectClient(cluster).log(from, to, limit == null ? null : Math.min(limit, LogResponse.ENTRIES_MAX));
        // the next endpoint has another log
        member = new InspectClient(cluster.with(List.of(cluster.connected()), cluster.timeout()));
        unread = Math.max(from, page.log().firstIndex());
        last = to == null || to == 0 ? page.log().lastIndex() : Math.min(to, page.log().lastIndex());
        end = last < unread ? last : Math.min(last, unread + Objects.requireNonNullElse(limit, Integer.MAX_VALUE) - 1);
        accept(page);
    }

    public LogResponse page() {
        return page;
    }

    /// The first index of the range that the limit leaves out; null if there is none.
    public @Nullable Long next() {
        return end < last ? end + 1 : null;
    }

    /// Reads the next page; returns false after the last one.
    public boolean advance() throws CommandException, RequestException {
        if (unread > end) {
            return false;
        }
        accept(member.log(unread, end, null));
        return true;
    }

    private void accept(LogResponse next) throws CommandException {
        if (unread <= end) {
            if (next.node() != page.node()) {
                throw missing(MemberIds.member(next.node()) + " answered instead of " + MemberIds.member(page.node()),
                        "use -e with the address of one member");
            }
            if (next.entries().isEmpty() || next.entries().getFirst().index() != unread) {
                throw missing("the log was truncated while it was read", "run the command again");
            }
            unread = next.entries().getLast().index() + 1;
        }
        page = next;
    }

    private CommandException missing(String reason, String next) {
        return CommandException.incomplete("the entries " + unread + " to " + end + " are left out, because " + reason, next);
    }
}
