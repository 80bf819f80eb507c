package dev.raftd.server.access.audit;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// @param file      null for no audit log
/// @param sizeBytes maximum total size of the file and its rotated predecessors
/// @param writes    whether writes of keys are logged
public record AuditConfig(@Nullable Path file, long sizeBytes, boolean writes) {
    public static final AuditConfig NONE = new AuditConfig(null, 0, false);
}
