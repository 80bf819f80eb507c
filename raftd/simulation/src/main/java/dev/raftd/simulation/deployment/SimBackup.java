package dev.raftd.simulation.deployment;

import dev.raftd.server.lifecycle.archive.ArchiveSettings;
import dev.raftd.server.lifecycle.archive.ArchiveSource;
import dev.raftd.server.lifecycle.archive.Archiver;
import dev.raftd.server.lifecycle.archive.CommitHistory;
import dev.raftd.server.replica.ArchivedReplica;
import dev.raftd.server.store.log.CrashRecovery;
import dev.raftd.simulation.world.RunParameters;
import dev.raftd.simulation.world.SimProcess;
import dev.raftd.simulation.world.World;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/// The archive of a `BackupSimulation`, and the threads with which each member writes it.
public final class SimBackup {
    private static final long ANSWER_NANOS = 20 * RunParameters.MILLIS;

    /// The backup of a running member.
    public record MemberBackup(ArchivedReplica source, Archiver archiver) {}

    public final NavigableMap<String, byte[]> files = new TreeMap<>();
    public final Duration retention;
    /// The target as the members see it.
    public final SimTarget target;
    public SimTarget.TargetFault fault = SimTarget.TargetFault.NONE;
    /// Like [#firstMillis], but rolled back with the volumes, because the cluster can then reach the same store again.
    public Map<Long, Long> reachedMillis = new TreeMap<>();
    /// Distinguishes the peer URLs of a second cluster, for which the same machines stand in.
    public String site = "";
    private final Deployment cluster;
    private final World world;
    /// When any member first had a store, by its hash.
    private final Map<Long, Long> firstMillis = new TreeMap<>();

    public SimBackup(Deployment cluster) {
        this.cluster = cluster;
        world = cluster.world;
        retention = Duration.ofSeconds(world.random.pick(List.of(8, 20, 60)));
        target = new SimTarget(world, files, () -> fault, world.fibers::sleep);
    }

    MemberBackup start(SimProcess member, CrashRecovery.Recovered stored, CommitHistory commits) {
        ArchivedReplica source = new ArchivedReplica(member.identity().clusterId(), member.replica(), stored, member.knownPeers(),
                answer -> {
                    member.wakeLoop();
                    while (!answer.isDone()) {
                        world.fibers.sleep(ANSWER_NANOS);
                    }
                });
        Archiver archiver = new Archiver(new ArchiveSettings(target, retention), source, commits,
                new Archiver.Environment(world::wallClock, () -> world.events.nowNanos() / RunParameters.MILLIS, world.random::nextLong,
                        () -> cluster.machines.stream().map(machine -> machine.url() + site).toList()));
        world.fibers.repeat(member, archiver.tasks(), () -> true);
        return new MemberBackup(source, archiver);
    }

    /// Replaces the content of the target, and returns the former content.
    public Map<String, byte[]> swap(Map<String, byte[]> content) {
        Map<String, byte[]> former = new TreeMap<>(files);
        files.clear();
        files.putAll(content);
        return former;
    }

    /// Records the stores that a member has gone through.
    void observe(ArchiveSource member) {
        long index = member.applied().index();
        long nowMillis = world.wallClock().toEpochMilli();
        while (member.hashAt(index) != 0 && reachedMillis.putIfAbsent(member.hashAt(index), nowMillis) == null) {
            firstMillis.putIfAbsent(member.hashAt(index), nowMillis);
            index--;
        }
    }

    /// Returns the maximum if no member has ever had a store with this hash.
    public long firstMillis(long hash) {
        return firstMillis.getOrDefault(hash, Long.MAX_VALUE);
    }
}
