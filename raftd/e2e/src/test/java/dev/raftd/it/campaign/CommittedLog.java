package dev.raftd.it.campaign;

import dev.raftd.api.LogResponse.LogEntry;
import dev.raftd.api.LogResponse;
import dev.raftd.api.Paths;
import dev.raftd.it.Member;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The committed entries that the members reported, including entries that were compacted since. All members must report the same entry at
/// the same index. Not thread-safe.
final class CommittedLog {
    private static final int ENTRIES_PER_CALL = 1000;

    private final Map<Long, String> entries = new HashMap<>();
    private final Map<Long, Long> next = new HashMap<>();

    /// Reads the new committed entries of one member.
    ///
    /// @return the difference from an entry that was read before; null if there is none
    @Nullable
    String readNewEntries(Member member) throws IOException, InterruptedException {
        while (true) {
            long from = next.getOrDefault(member.id, 1L);
            LogResponse log = member.get(Paths.LOG + "?from=" + from + "&limit=" + ENTRIES_PER_CALL, LogResponse.class);
            List<LogEntry> committed = log.entries().stream().filter(LogEntry::committed).toList();
            for (LogEntry e : committed) {
                String text = "term " + e.term() + " " + e.type() + " " + e.text();
                String known = entries.putIfAbsent(e.index(), text);
                if (known != null && !known.equals(text)) {
                    return "entry " + e.index() + " is committed on member " + member.id + " as [" + text
                            + "], but was read before as [" + known + "]";
                }
            }
            if (committed.isEmpty()) {
                return null;
            }
            next.put(member.id, committed.getLast().index() + 1);
        }
    }

    int size() {
        return entries.size();
    }
}
