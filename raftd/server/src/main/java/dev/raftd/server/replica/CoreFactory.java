package dev.raftd.server.replica;

import dev.raftd.raft.Config;
import dev.raftd.raft.ElectionTimeouts;
import dev.raftd.raft.Peer;
import dev.raftd.raft.RawNode;
import dev.raftd.raft.Storage;
import dev.raftd.raftpb.HardState;
import dev.raftd.recording.FlightRecorder;
import dev.raftd.recording.RecorderConfig;
import dev.raftd.server.insight.inspect.Alarms;
import dev.raftd.server.insight.inspect.Counters;
import dev.raftd.server.insight.inspect.Instruments;
import dev.raftd.server.insight.inspect.LoopMonitor;
import dev.raftd.server.insight.inspect.OverwrittenEntries;
import dev.raftd.server.insight.inspect.ProcessStalls;
import dev.raftd.server.insight.inspect.ReadyRing;
import dev.raftd.server.insight.inspect.Traffic;
import dev.raftd.server.insight.journey.JourneyRecorder;
import dev.raftd.server.replica.host.ReplicaConfig;
import dev.raftd.server.replica.storage.SnapshotGate;
import dev.raftd.server.store.kv.CommandText;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Creates a replica's Raft core, and the instruments that observe it.
record CoreFactory(ReplicaConfig config, LongSupplier nanoTime) {
    Instruments instruments(Replica.FlightRecording recording, long commit) {
        ReplicaConfig.ReplicaLimits limits = config.limits();
        LoopMonitor loop = new LoopMonitor(config.timing().tickNanos(), config.timing().electionNanos(), nanoTime);
        return new Instruments(new Counters(loop), Alarms.logged(config.self().id()), new Traffic(), loop, new ProcessStalls(),
                new ReadyRing(config.self().id(), limits.readys().count(), limits.readys().bytes(), CommandText::of),
                new JourneyRecorder(config.self().id(), config.recording().journeyEntries(), commit, nanoTime),
                new OverwrittenEntries(config.self().id()),
                recorder(recording));
    }

    private @Nullable FlightRecorder recorder(Replica.FlightRecording recording) {
        if (!recording.isOn()) {
            return null;
        }
        RecorderConfig.Origin origin = new RecorderConfig.Origin(config.self().id(), config.self().clusterId(), config.self().version());
        return new FlightRecorder(
                new RecorderConfig(origin, recording.memoryBytes(), recording.eventsMax(), config.timing().clock(), nanoTime),
                recording.sink());
    }

    RawNode rawNode(@Nullable FlightRecorder recorder, SnapshotGate gate, long applied, List<Peer> bootstrap) {
        ReplicaConfig.ReplicaLimits limits = config.limits();
        boolean isFirstStart = gate.lastIndex() == 0 && gate.initialState().hardState().equals(HardState.EMPTY);
        Storage storage = recorder == null ? gate : recorder.storage(gate);
        ElectionTimeouts timeouts = recorder == null
                ? config.timing().electionTimeouts()
                : recorder.electionTimeouts(config.timing().electionTimeouts());
        Config core = Config.builder(config.self().id(), storage, timeouts).logger(config.logger())
                .electionTick(config.timing().electionTicks())
                .heartbeatTick(1)
                .applied(applied).asyncStorageWrites(true).checkQuorum(true).preVote(true).stepDownOnRemoval(true)
                .maxSizePerMsg(limits.flow().messageBytes()).maxUncommittedEntriesSize(limits.flow().uncommittedBytes())
                .maxInflightMsgs(limits.flow().inflightMessages()).maxInflightBytes(limits.flow().inflightBytes()).build();
        RawNode node = new RawNode(core);
        node.paceBacklogs(limits.flow().backlogStepBytes());
        if (isFirstStart && !bootstrap.isEmpty()) {
            node.bootstrap(bootstrap);
        }
        if (recorder != null) {
            recorder.attach(node, core);
        }
        return node;
    }
}
