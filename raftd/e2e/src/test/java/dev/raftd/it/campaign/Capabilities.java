package dev.raftd.it.campaign;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Which faults this machine supports. Each reason is null if the fault is supported.
///
/// @param library         the preloaded library that injects faults
/// @param noLibrary       why the library cannot be compiled
/// @param noTracer        why strace cannot be used
/// @param noNamespaces    why network namespaces cannot be used
/// @param noPowerCut      why power cuts cannot be simulated
/// @param noSmallDisk     why no file system in memory can be mounted
record Capabilities(@Nullable Path library, @Nullable String noLibrary, @Nullable String noTracer, @Nullable String noNamespaces,
        @Nullable String noPowerCut, @Nullable String noSmallDisk) {
    /// Tries each kind of fault.
    static Capabilities of(Workspace workspace) {
        Path library = null;
        String noLibrary = null;
        try {
            library = Preload.compile(workspace);
        } catch (IOException e) {
            noLibrary = String.valueOf(e.getMessage());
        }
        return new Capabilities(library, noLibrary, Tracer.missing(), Namespaces.missing(workspace), Ext4Volume.missing(workspace),
                TmpfsVolume.missing(workspace));
    }

    /// A message that lists the unsupported faults.
    String missingFaults() {
        Map<String, @Nullable String> reasons = new LinkedHashMap<>();
        reasons.put("EIO, ENOSPC, slow and short calls, clock jumps by a preloaded library", noLibrary);
        reasons.put("EIO and slow calls by strace", noTracer);
        reasons.put("partitions between network namespaces", noNamespaces);
        reasons.put("power cuts", noPowerCut);
        reasons.put("full disks in memory", noSmallDisk);
        List<String> missing = new ArrayList<>();
        reasons.forEach((what, reason) -> {
            if (reason != null) {
                missing.add("not supported: " + what + ": " + reason);
            }
        });
        return missing.isEmpty() ? "this machine supports all faults" : String.join("\n", missing);
    }

    /// The volumes that support the most faults.
    Environment.Volumes volumes(long sizeBytes) {
        if (noPowerCut == null) {
            return (workspace, name) -> new Ext4Volume(workspace, name, sizeBytes);
        }
        if (noSmallDisk == null) {
            return (workspace, name) -> new TmpfsVolume(workspace, name, sizeBytes);
        }
        return PlainVolume::new;
    }

    /// Network namespaces, or proxies where they are not supported.
    Network network(Workspace workspace) throws IOException {
        return noNamespaces == null ? new Namespaces(workspace) : new Proxies();
    }

    Environment environment(Workspace workspace, Network network, Environment.Volumes volumes, Path logs) {
        return new Environment(workspace, network, volumes, library, noTracer == null, logs, "");
    }
}
