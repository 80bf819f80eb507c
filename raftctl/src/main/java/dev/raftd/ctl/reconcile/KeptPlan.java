package dev.raftd.ctl.reconcile;

import dev.raftd.system.PrivateFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/// The file in which a revert keeps its plan from its first write until its end. The store may compact the revision meanwhile, even to make
/// room for the revert's own writes, and the plan is then the only copy of the keys.
public record KeptPlan(Path file) {
    /// Uses the directory for temporary files only if the user has no writable home, because a reboot may empty it.
    ///
    /// @param identity the cluster's id, and all arguments on which the plan depends
    public static KeptPlan of(Map<String, String> environment, List<String> identity) {
        String state = environment.getOrDefault("XDG_STATE_HOME", "");
        String home = environment.getOrDefault("HOME", "");
        Path dir;
        if (!state.isEmpty()) {
            dir = Path.of(state, "raftctl");
        } else if (!home.isEmpty() && Files.isWritable(Path.of(home))) {
            dir = Path.of(home, ".local", "state", "raftctl");
        } else {
            dir = Path.of(System.getProperty("java.io.tmpdir"), "raftctl-" + System.getProperty("user.name"));
        }
        return new KeptPlan(dir.resolve("revert-" + UUID.nameUUIDFromBytes(String.join("\0", identity).getBytes(StandardCharsets.UTF_8))));
    }

    /// Another user could have put a plan with other values into a shared directory.
    public boolean exists() throws IOException {
        return Files.exists(file) && isOwn(file);
    }

    private static boolean isOwn(Path path) throws IOException {
        Path probe = Files.createTempFile("raftctl-owner", null);
        try {
            return Files.getOwner(path, LinkOption.NOFOLLOW_LINKS).equals(Files.getOwner(probe));
        } finally {
            Files.delete(probe);
        }
    }

    /// Replaces an earlier plan, whose remaining steps this one has.
    public void save(RevertPlan plan) throws IOException {
        Path dir = PrivateFiles.createDirectories(file.toAbsolutePath().resolveSibling("").normalize());
        if (!isOwn(dir.toRealPath())) {
            throw new IOException(dir + " belongs to another user");
        }
        Files.deleteIfExists(unfinished());
        plan.saveTo(unfinished());
        Files.move(unfinished(), file, StandardCopyOption.ATOMIC_MOVE);
        try (FileChannel entries = FileChannel.open(dir)) {
            entries.force(true);
        }
    }

    public void delete() throws IOException {
        if (exists()) {
            Files.delete(file);
        }
    }

    private Path unfinished() {
        return file.resolveSibling(file.getFileName() + ".part");
    }
}
