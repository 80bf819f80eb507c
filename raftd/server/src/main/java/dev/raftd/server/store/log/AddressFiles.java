package dev.raftd.server.store.log;

import dev.raftd.server.base.disk.Disk;
import dev.raftd.server.base.disk.StorageException;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// What a data directory records about the place of its member. A member starts without any of these files. All methods may throw
/// [StorageException].
///
///     address     a [Note], for a start and for `raftd recover inspect`, which do not replay the log
///     move        an operator has confirmed a new peer URL; lists peer URLs at which other members may be
///     duplicate   the directory is a copy of a member that runs elsewhere
public record AddressFiles(Disk root) {
    static final String ADDRESS = "address";
    static final String MOVE = "move";
    static final String DUPLICATE = "duplicate";
    private static final Pattern NOTE = Pattern.compile("key (.*)\nstored (.+)\nactual (.+)\ndirect (true|false)\npeers (true|false)");

    /// @param key       the value of `--id`, or else of `--name`
    /// @param storedUrl the member's peer URL in its cluster
    /// @param actualUrl differs from that if the member has moved
    /// @param wasDirect whether it has listened on exactly the stored URL, with no proxy in between
    /// @param hasPeers  whether its cluster has other members
    public record Note(String key, String storedUrl, String actualUrl, boolean wasDirect, boolean hasPeers) {
        public boolean hasMoved() {
            return !actualUrl.equals(storedUrl);
        }
    }

    /// Null if there is none, or if it is damaged.
    public @Nullable Note note() {
        Matcher text = NOTE.matcher(Objects.requireNonNullElse(DataDir.readNote(root, ADDRESS), ""));
        return text.matches()
                ? new Note(text.group(1), text.group(2), text.group(3), text.group(4).equals("true"), text.group(5).equals("true"))
                : null;
    }

    public void write(Note note) {
        store(ADDRESS, "key " + note.key + "\nstored " + note.storedUrl + "\nactual " + note.actualUrl + "\ndirect "
                + note.wasDirect + "\npeers " + note.hasPeers);
    }

    public void confirmMove(List<String> peerUrls) {
        store(MOVE, String.join("\n", peerUrls));
    }

    /// The URLs of [#confirmMove]; null unless a move is confirmed.
    public @Nullable List<String> confirmedMove() {
        try {
            String text = DataDir.readNote(root, MOVE);
            return text == null ? null : text.lines().toList();
        } catch (StorageException e) {
            // the operator has run the command as root
            if (e.code() == StorageException.StorageFault.NOT_WRITABLE && DataDir.hasFile(root, MOVE)) {
                return List.of();
            }
            throw e;
        }
    }

    /// Withdraws the confirmation, so that it cannot apply to a later copy of the directory. Returns whether there was one.
    public boolean endMove() {
        try {
            if (root.fileKey(MOVE) == null) {
                return false;
            }
            root.delete(MOVE);
            root.sync();
            return true;
        } catch (IOException e) {
            throw StorageException.of(e, "cannot delete " + root.path(MOVE));
        }
    }

    /// Marks the directory, so that it cannot take the member's place while that restarts. Returns the reason to exit.
    public StorageException markDuplicate(String evidence) {
        store(DUPLICATE, evidence);
        return Objects.requireNonNull(duplicate());
    }

    /// Null unless the directory is marked.
    public @Nullable StorageException duplicate() {
        String evidence = DataDir.readNote(root, DUPLICATE);
        return evidence == null
                ? null
                : new StorageException(StorageException.StorageFault.DUPLICATE_MEMBER,
                        root.path("") + " is a clone of another process's data directory: " + evidence,
                        "To add this machine, run 'raftctl members add', and start it on an empty directory; only if this directory has "
                                + "the member's newest data, stop the other process and delete " + root.path(DUPLICATE) + ".");
    }

    private void store(String name, String text) {
        try {
            DataDirRewrite.write(root, name, text + "\n");
        } catch (IOException e) {
            throw StorageException.of(e, "cannot write " + root.path(name));
        }
    }
}
