package dev.raftd.server.store.legacy;

import java.util.List;

/// What releases before 0.6.0 left in and beside a data directory.
public final class OldDirectories {
    /// Where release 0.1.0 put the default data directory, because it read `data-dir: null` and an empty ETCD_NAME literally.
    public static final List<String> MISPLACED = List.of("null", "~", ".etcd");

    private static final String EPOCH = "epoch";

    private OldDirectories() {}

    /// The file with the directory's id. Release 0.0.1 called it `epoch`, which wins if both files exist: release 0.1.0 overlooked it and
    /// created a new id, which the other members reject.
    public static String incarnationFile(List<String> files, String currentName) {
        return files.contains(EPOCH) ? EPOCH : currentName;
    }

    /// Whether release 0.5.0 stored this verdict on the store after a single handshake, although nothing was wrong with the store.
    public static boolean isFalseVerdict(String text) {
        return text.matches("member \\S+ has founded a second cluster: .*");
    }

    /// The name under which `--force-new-cluster` of release 0.1.0 prepared the new cluster beside the data directory, before it swapped
    /// the two.
    public static String swapName(String directory) {
        return directory + ".force-new-cluster";
    }
}
