package dev.raftd.server.lifecycle.archive;

import static dev.raftd.server.lifecycle.archive.ArchiveNames.decimal;
import static dev.raftd.server.lifecycle.archive.ArchiveNames.hex;

import dev.raftd.server.lifecycle.archive.ArchiveTarget.StoredFile;
import dev.raftd.server.store.kv.Ancestry.Tenure;
import java.io.IOException;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// An operator's decision that a cluster which has stayed out of the archive may write it. All earlier timelines end there.
///
/// @param millis later than the start of every earlier timeline, and earlier than that of every later one
/// @param tenure the id of the tenure in which that cluster stays out; see [TenureIds#exclusion]
public record Takeover(long millis, long tenure) {
    static final Takeover NONE = new Takeover(0, 0);
    private static final Pattern NAME = ArchiveNames.pattern(ArchiveNames.TAKEOVERS + "/N-H");

    static Takeover latest(ArchiveTarget target) throws IOException {
        List<Takeover> all = ArchiveNames.list(target, ArchiveNames.TAKEOVERS, Takeover::parse);
        return all.isEmpty() ? NONE : all.getLast();
    }

    /// Returns false, and changes nothing, unless the cluster stays out of the archive. Call it after a linearizable read.
    ///
    /// @throws ArchiveException MISSING, OTHER_CLUSTER
    public static boolean record(ArchiveTarget target, ArchiveSource source, long nowMillis) throws IOException {
        TimelineTree tree = TimelineTree.read(target);
        Tenure exclusion = new Descent(target, source, tree).rules().exclusion(target.location());
        if (exclusion == null) {
            return false;
        }
        long lastMillis = Math.max(latest(target).millis, tree.timelines().getLast().startedMillis());
        target.create(ArchiveNames.TAKEOVERS + "/" + decimal(Math.max(nowMillis, lastMillis + 1)) + "-" + hex(exclusion.id()), new byte[0]);
        return true;
    }

    private static @Nullable Takeover parse(StoredFile file) {
        Matcher name = NAME.matcher(file.name());
        return name.matches() ? new Takeover(decimal(name, 1), hex(name, 2)) : null;
    }
}
