package dev.raftd.ctl.reconcile;

import dev.raftd.api.Bytes;
import dev.raftd.api.KeyValue;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Decides which keys an import deletes. It does no IO. Confined to one thread.
///
/// The store's keys are listed before the input is read, so a key that a client creates during the import is never deleted.
public final class Pruning {
    /// What is known about an input that was read to its end without an error.
    public enum InputEnd {
        COMPLETE,
        /// The input says that it lacks keys.
        LIMITED,
        /// The input would look the same if the program that wrote it had failed halfway.
        UNMARKED
    }

    public sealed interface Verdict {}

    public record Removals(List<Step> steps) implements Verdict {}

    /// The input may lack keys by mistake, so none is deleted.
    public record Withheld(String reason, String next) implements Verdict {}

    private final Map<Bytes, KeyValue> unwanted = new LinkedHashMap<>();
    private boolean hasWantedKey;

    /// Adds a key of the store that has the prefix.
    public void present(KeyValue key) {
        unwanted.put(key.key(), key);
    }

    /// Adds a key of the input that has the prefix, even if it is not written.
    public void wanted(Bytes key) {
        hasWantedKey = true;
        unwanted.remove(key);
    }

    public Verdict decide(InputEnd end) {
        if (!hasWantedKey) {
            return new Withheld("the input has no key with the prefix",
                    "check the file and --prefix; to delete all keys with a prefix, use 'raftctl del --prefix'");
        }
        if (unwanted.isEmpty()) {
            return new Removals(List.of());
        }
        if (unwanted.keySet().stream().anyMatch(key -> key.startsWith(Bytes.utf8(Step.REGISTRY)))) {
            return new Withheld("it would delete keys under " + Step.REGISTRY + ", which bypasses the Kubernetes API server",
                    "delete these objects with kubectl, or choose another prefix");
        }
        return switch (end) {
            case COMPLETE -> new Removals(unwanted.values().stream().map(Step::removal).toList());
            case LIMITED -> new Withheld("the export was cut short by --limit", "export the keys without --limit");
            case UNMARKED -> new Withheld("lines from a pipe do not show whether the program that wrote them has finished",
                    "import them from a file, or send one JSON array");
        };
    }
}
