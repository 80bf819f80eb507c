package dev.raftd.server.lifecycle.archive;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The files in which a leader has found damage. They count as missing, and are not downloaded again. Confined to one thread.
final class DamagedFiles {
    private static final Logger LOG = LoggerFactory.getLogger(DamagedFiles.class);

    private final Map<String, ArchiveException> faults = new HashMap<>();

    void add(String name, ArchiveException fault) {
        if (faults.put(name, fault) == null) {
            LOG.error("{}; 'raftctl backup verify' checks all files", fault.getMessage());
        }
    }

    /// Throws the fault of a file that is known to be damaged.
    void requireAbsent(String name) throws ArchiveException {
        ArchiveException fault = faults.get(name);
        if (fault != null) {
            throw fault;
        }
    }

    Set<String> names() {
        return faults.keySet();
    }
}
