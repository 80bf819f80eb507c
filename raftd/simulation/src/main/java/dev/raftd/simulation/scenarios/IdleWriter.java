package dev.raftd.simulation.scenarios;

import dev.raftd.server.lifecycle.archive.ArchiveTail;
import dev.raftd.server.lifecycle.archive.ArchivedTimeline;
import dev.raftd.server.lifecycle.archive.CompletionMark;
import dev.raftd.server.lifecycle.archive.TimelineTree;
import dev.raftd.simulation.deployment.SimBackup;
import dev.raftd.simulation.deployment.SimTarget;
import dev.raftd.simulation.world.RunParameters;
import dev.raftd.simulation.world.World;
import java.io.IOException;
import java.io.UncheckedIOException;

/// Stands in for a cluster without clients, while the simulated machines run another one. Such a cluster writes only marks.
final class IdleWriter {
    private final World world;
    private final SimBackup backup;
    private final ArchivedTimeline timeline;
    private final long index;
    private String lastMark = "";
    private boolean isStopped;

    IdleWriter(World world, SimBackup backup, long timelineId) {
        this.world = world;
        this.backup = backup;
        SimTarget files = new SimTarget(world, backup.files, () -> SimTarget.TargetFault.NONE, _ -> {});
        try {
            timeline = TimelineTree.read(files).timelines().stream().filter(each -> each.id() == timelineId).findFirst().orElseThrow();
            index = ArchiveTail.read(timeline.filesIn(files)).reachedIndex();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void run() {
        if (!isStopped) {
            backup.files.remove(lastMark);
            lastMark = timeline.path(new CompletionMark(index, world.wallClock().toEpochMilli()).name());
            backup.files.put(lastMark, new byte[0]);
            world.events.after(2 * RunParameters.SECOND, this::run);
        }
    }

    /// Removes its mark, because the real cluster may have later entries.
    void stop() {
        isStopped = true;
        backup.files.remove(lastMark);
    }
}
