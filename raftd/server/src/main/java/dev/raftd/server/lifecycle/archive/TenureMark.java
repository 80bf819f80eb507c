package dev.raftd.server.lifecycle.archive;

import static dev.raftd.server.lifecycle.archive.ArchiveNames.decimal;
import static dev.raftd.server.lifecycle.archive.ArchiveNames.hex;

import dev.raftd.server.lifecycle.archive.ArchiveTarget.StoredFile;
import dev.raftd.server.store.kv.Ancestry;
import dev.raftd.server.store.kv.Ancestry.StorePoint;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// States that a leader has begun to append to a timeline. It is written before any other file of that leader.
///
/// @param shared where the previous tenure in the timeline ended, in the history of this leader
record TenureMark(long term, long id, StorePoint shared) {
    private static final Pattern NAME = ArchiveNames.pattern(ArchiveNames.TENURES + "/N-H-N-N");

    String name() {
        return ArchiveNames.TENURES + "/" + String.join("-", decimal(term), hex(id), decimal(shared.index()), decimal(shared.revision()));
    }

    /// The marks from a term on. The list is cut only after more marks than a store remembers.
    static List<TenureMark> since(ArchiveTarget target, long term) throws IOException {
        List<TenureMark> marks = new ArrayList<>();
        ArchiveNames.visit(target, ArchiveNames.TENURES, term, TenureMark::parse,
                mark -> mark.term < term || (marks.add(mark) && marks.size() <= Ancestry.ROWS_MAX));
        return marks;
    }

    /// The last index of each tenure of a timeline that ends at `lastIndex`, by its id.
    static Map<Long, Long> ends(ArchiveTarget target, long lastIndex) throws IOException {
        Map<Long, Long> ends = new HashMap<>();
        long end = lastIndex;
        for (TenureMark mark : ArchiveNames.list(target, ArchiveNames.TENURES, TenureMark::parse).reversed()) {
            ends.putIfAbsent(mark.id, end);
            end = Math.min(end, mark.shared.index());
        }
        return ends;
    }

    private static @Nullable TenureMark parse(StoredFile file) {
        Matcher name = NAME.matcher(file.name());
        return name.matches() ? new TenureMark(decimal(name, 1), hex(name, 2), new StorePoint(decimal(name, 3), decimal(name, 4))) : null;
    }
}
