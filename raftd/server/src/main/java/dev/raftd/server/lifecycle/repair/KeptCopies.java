package dev.raftd.server.lifecycle.repair;

import dev.raftd.server.base.disk.Disk;
import dev.raftd.server.base.disk.StorageException;
import dev.raftd.server.lifecycle.repair.RepairNote.NoteStage;
import dev.raftd.server.store.log.DataDir;
import dev.raftd.server.store.log.DataDirRewrite;
import dev.raftd.server.store.log.Identity;
import dev.raftd.server.store.log.RepairFiles;
import dev.raftd.text.PrintedCommand;
import java.io.IOException;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The copies of a member's data that an operator sets aside. Their numbers follow those of self-repair, which never deletes them.
public final class KeptCopies {
    /// An operator creates this file in a data directory to permit an empty cluster.
    public static final String PERMISSION_FILE = "self-repair-start-empty";
    /// The note stores the number as one digit.
    private static final int NUMBER_MAX = 9;

    private KeptCopies() {}

    /// The subdirectory that [#setAside] would use.
    ///
    /// @param exists whether a path exists
    public static String nextPath(Disk root, Predicate<String> exists) {
        RepairFiles files = new RepairFiles(root);
        return files.copyPath(nextNumber(files, exists));
    }

    /// Whether [#setAside] would fail because all numbers are taken.
    public static boolean isFull(Disk root, Predicate<String> exists) {
        return nextNumber(new RepairFiles(root), exists) > NUMBER_MAX;
    }

    private static int nextNumber(RepairFiles files, Predicate<String> exists) {
        int number = RepairFiles.COPIES + 1;
        while (exists.test(files.copyPath(number))) {
            number++;
        }
        return number;
    }

    /// Moves the data of a stopped member into a subdirectory, or completes an interrupted move. The remaining note prevents a founding.
    ///
    /// @return the subdirectory; null if there is no data
    /// @throws StorageException LOCKED, UNFINISHED, NO_SPACE, NOT_WRITABLE, IO
    public static @Nullable String setAside(Disk root, Predicate<String> exists) throws IOException {
        // fails if a member runs, which must not find the note at its next start
        DataDirRewrite.lock(root).close();
        RepairFiles files = new RepairFiles(root);
        String text = files.readNote();
        RepairNote note = text == null ? null : RepairNote.decode(text);
        if (note == null || note.stage() != NoteStage.SETTING_ASIDE) {
            if (!DataDirRewrite.hasData(root)) {
                return null;
            }
            int number = nextNumber(files, exists);
            if (number > NUMBER_MAX) {
                throw new IOException("it holds too many copies; move " + files.copyPath(NUMBER_MAX) + " to another directory, or run: "
                        + deleteCommand(files.copyPath(NUMBER_MAX)));
            }
            var _ = takePermission(root);
            Identity identity = DataDir.identityUnlessDamaged(root);
            note = new RepairNote(NoteStage.SETTING_ASIDE, identity == null ? 0 : identity.clusterId(), 0, 0, number);
            files.writeNote(note.encode());
        }
        files.moveToCopy(note.copy());
        files.writeNote(new RepairNote(NoteStage.EMPTIED, note.clusterId(), 0).encode());
        return files.copyPath(note.copy());
    }

    /// The number of the copy with this name; 0 if it is not the name of one.
    public static int numberOf(String name) {
        return name.matches("set-aside-[1-9]") ? name.charAt(name.length() - 1) - '0' : 0;
    }

    /// Undoes [#setAside], and discards what an interrupted restore has left. Either of the two completes an interrupted move.
    ///
    /// @throws IllegalArgumentException if the member has data, or the copy has none
    /// @throws StorageException LOCKED, NO_SPACE, NOT_WRITABLE, IO
    public static void bringBack(Disk root, int number) throws IOException {
        DataDirRewrite.lock(root).close();
        RepairFiles files = new RepairFiles(root);
        String text = files.readNote();
        RepairNote note = text == null ? null : RepairNote.decode(text);
        if (note == null || note.stage() != NoteStage.SETTING_ASIDE || note.copy() != number) {
            if (DataDirRewrite.hasData(root)) {
                throw new IllegalArgumentException("the member has other data; first move that away with 'raftd recover set-aside'");
            }
            if (!files.hasCopy(number)) {
                throw new IllegalArgumentException("it holds no data; choose another name from 'raftd recover copies'");
            }
            DataDirRewrite.discardUnfinished(root);
            files.writeNote(new RepairNote(NoteStage.SETTING_ASIDE, note == null ? 0 : note.clusterId(), 0, 0, number).encode());
        }
        files.moveFromCopy(number);
        files.deleteNote();
    }

    /// Deletes [#PERMISSION_FILE] durably, and returns whether it existed.
    public static boolean takePermission(Disk root) {
        try {
            boolean exists = DataDir.hasFile(root, PERMISSION_FILE);
            if (exists) {
                root.delete(PERMISSION_FILE);
                root.sync();
            }
            return exists;
        } catch (IOException e) {
            throw StorageException.of(e, "cannot delete " + root.path(PERMISSION_FILE));
        }
    }

    /// What the data directory holds besides the copy with this name. Changes nothing, and works while the member runs.
    public static CopyStatus.Surroundings surroundings(Disk root, String name) {
        RepairFiles files = new RepairFiles(root);
        String text = files.readNote();
        RepairNote note = text == null ? null : RepairNote.decode(text);
        String replaced = DataDirRewrite.pendingReplacement(root);
        boolean isFilling = note != null && note.stage() == NoteStage.SETTING_ASIDE && files.copyPath(note.copy()).equals(root.path(name));
        boolean isUndamaged = note == null ? text == null : !note.hasData();
        boolean hasUsableData = isUndamaged && replaced == null && DataDirRewrite.hasData(root)
                && DataDir.identityUnlessDamaged(root) != null && !DataDir.isMarkedRemoved(root);
        return new CopyStatus.Surroundings(isFilling || name.equals(replaced), hasUsableData);
    }

    /// The command that deletes the copy at this path. It asks for the confirmation that the copy needs.
    public static String deleteCommand(String path) {
        int slash = path.lastIndexOf('/');
        String dir = slash < 0 ? "." : path.substring(0, slash);
        return PrintedCommand.join("raftd", "recover", "delete-copy", dir, path.substring(slash + 1));
    }
}
