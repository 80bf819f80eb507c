package dev.raftd.server.lifecycle.recover;

import dev.raftd.server.base.disk.Disk;
import dev.raftd.server.base.disk.StorageException;
import dev.raftd.server.store.kv.KvStore;
import dev.raftd.server.store.kv.MemberInfo;
import dev.raftd.server.store.kv.StoreState;
import dev.raftd.server.store.log.DataDir;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/// How the founders of a new cluster relate to the former members. This decides which list of members the first start accepts.
public enum FoundersOrigin {
    /// The list must name the founders.
    CHOSEN,
    /// The founders have the peer URLs of the former members. Their lists may be as outdated as they were before.
    FORMER_MEMBERS,
    /// One member was recovered from its log, or restored by the chart. With self-repair, the other listed members join it.
    SURVIVOR;

    /// Contains the name of a constant, and is missing for [#CHOSEN]. It applies only together with the file `founders`.
    public static final String FILE = "founders-origin";

    static FoundersOrigin of(KvStore former, ClusterSeed seed) {
        Set<String> urls = peerUrls(seed.state());
        return urls.size() > 1 && urls.equals(peerUrls(former.publish())) ? FORMER_MEMBERS : CHOSEN;
    }

    private static Set<String> peerUrls(StoreState store) {
        return store.members().values().stream().map(MemberInfo::peerUrl).collect(Collectors.toSet());
    }

    void write(Disk dir) throws IOException {
        if (this != CHOSEN) {
            ReportFile.write(dir, FILE, List.of(name()));
        } else if (dir.list().stream().anyMatch(file -> file.name().equals(FILE))) {
            dir.delete(FILE);
        }
    }

    /// A missing or unreadable file gives the strictest check.
    public static FoundersOrigin read(Disk dir) {
        try {
            return valueOf(Objects.requireNonNullElse(DataDir.readNote(dir, FILE), CHOSEN.name()));
        } catch (StorageException | IllegalArgumentException e) {
            return CHOSEN;
        }
    }
}
