package dev.raftd.server.lifecycle.repair;

import dev.raftd.server.base.disk.Disk;
import dev.raftd.server.base.disk.StorageException;
import dev.raftd.server.lifecycle.incarnation.Incarnation;
import dev.raftd.server.lifecycle.incarnation.IncarnationHistory;
import dev.raftd.server.lifecycle.repair.RepairNote.NoteStage;
import dev.raftd.server.store.log.DataDir;
import dev.raftd.server.store.log.Identity;
import dev.raftd.server.store.log.PartingMarks;
import dev.raftd.server.store.log.RepairFiles;
import dev.raftd.server.store.log.StartRecord;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads and changes the data directory during a repair. Every step can be repeated after a crash.
public final class RepairVolume {
    private static final Logger LOG = LoggerFactory.getLogger(RepairVolume.class);

    private final Disk root;
    private final RepairFiles files;

    public RepairVolume(Disk root) {
        this.root = root;
        files = new RepairFiles(root);
    }

    /// Completes an interrupted move of the old data, and returns what the directory contains.
    public Volume inspect() {
        String text = files.readNote();
        RepairNote note = text == null ? null : RepairNote.decode(text);
        Identity identity = null;
        try {
            identity = DataDir.identityOf(root);
            // a restore or a recovery makes the note obsolete
            if (note != null && identity != null && (!note.hasData() || note.clusterId() != identity.clusterId())) {
                note = null;
            }
            if (identity != null && note == null) {
                return new Volume.Intact(identity, nextIncarnation(identity), DataDir.isMarkedRemoved(root),
                        PartingMarks.hasRunApart(root));
            }
            if (identity == null && (note == null || note.stage() != NoteStage.SETTING_ASIDE)) {
                DataDir.requireNothingStored(root);
                return withoutData(note, text != null);
            }
        } catch (StorageException e) {
            if (e.code() != StorageException.StorageFault.CORRUPT) {
                throw e;
            }
        }
        if (note == null || !note.hasData()) {
            note = new RepairNote(NoteStage.DAMAGED, identity == null ? 0 : identity.clusterId(),
                    identity == null ? 0 : identity.memberId());
        }
        return new Volume.Noted(note.stage() == NoteStage.SETTING_ASIDE ? finishSettingAside(note) : note);
    }

    /// Even an unreadable or outdated note shows that a cluster may exist.
    private static Volume withoutData(@Nullable RepairNote note, boolean hasNoteFile) {
        if (note == null) {
            return hasNoteFile ? new Volume.Noted(new RepairNote(NoteStage.EMPTIED, 0, 0)) : new Volume.Blank();
        }
        return new Volume.Noted(note.hasData() ? new RepairNote(NoteStage.EMPTIED, note.clusterId(), 0) : note);
    }

    private @Nullable IncarnationHistory nextIncarnation(Identity identity) {
        try (DataDir dir = DataDir.open(root, identity)) {
            StartRecord next = dir.nextStart();
            return next == null
                    ? null
                    : new IncarnationHistory(new Incarnation(next.directoryId(), next.startCount(), next.startId()), next.previous());
        }
    }

    /// Deletes [KeptCopies#PERMISSION_FILE], and returns whether it existed.
    public boolean takeOverride() {
        boolean existed = KeptCopies.takePermission(root);
        if (existed) {
            LOG.warn("self-repair: found and deleted {}; it permits an empty cluster if it was created while this process waited",
                    root.path(KeptCopies.PERMISSION_FILE));
        }
        return existed;
    }

    public void write(RepairNote note) {
        files.writeNote(note.encode());
    }

    public void deleteNote() {
        files.deleteNote();
    }

    /// Moves the old data to the first subdirectory that is free. If none is, it replaces the newest copy.
    public void setAside(RepairNote note) {
        int copy = 1;
        while (copy < RepairFiles.COPIES && files.hasCopy(copy)) {
            copy++;
        }
        if (files.hasCopy(copy)) {
            // the empty directory of a failed join must not displace the data that this repair has set aside
            if (note.stage() != NoteStage.DAMAGED && files.releaseIfUnused()) {
                write(new RepairNote(NoteStage.EMPTIED, note.clusterId(), note.formerId(), note.offeredId(), 0));
                return;
            }
            LOG.warn("deleting the data of an earlier repair in {}; the oldest copy stays in {}", files.copyPath(copy), files.copyPath(1));
            files.deleteCopy(copy);
        }
        RepairNote moving = new RepairNote(NoteStage.SETTING_ASIDE, note.clusterId(), note.formerId(), note.offeredId(), copy);
        write(moving);
        var _ = finishSettingAside(moving);
    }

    private RepairNote finishSettingAside(RepairNote note) {
        files.moveToCopy(note.copy());
        RepairNote emptied = new RepairNote(NoteStage.EMPTIED, note.clusterId(), note.formerId(), note.offeredId(), 0);
        write(emptied);
        String copy = files.copyPath(note.copy());
        LOG.warn("the old data is in {}; delete it when you no longer need it: {}", copy, KeptCopies.deleteCommand(copy));
        return emptied;
    }
}
