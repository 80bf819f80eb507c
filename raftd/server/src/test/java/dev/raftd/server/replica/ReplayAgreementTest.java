package dev.raftd.server.replica;

import static dev.raftd.raftpb.ConfChangeType.ADD_LEARNER_NODE;
import static dev.raftd.raftpb.ConfChangeType.ADD_NODE;
import static dev.raftd.raftpb.ConfChangeType.REMOVE_NODE;
import static dev.raftd.raftpb.ConfChangeType.UPDATE_NODE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.argumentSet;

import dev.raftd.api.ApiJson;
import dev.raftd.api.Bytes;
import dev.raftd.raftpb.Codec;
import dev.raftd.raftpb.ConfChange;
import dev.raftd.raftpb.ConfChangeI;
import dev.raftd.raftpb.ConfChangeSingle;
import dev.raftd.raftpb.ConfChangeTransition;
import dev.raftd.raftpb.ConfChangeType;
import dev.raftd.raftpb.ConfChangeV2;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.EntryType;
import dev.raftd.raftpb.HardState;
import dev.raftd.server.base.disk.Disk;
import dev.raftd.server.base.disk.RealDisk;
import dev.raftd.server.lifecycle.archive.ArchiveOwner;
import dev.raftd.server.lifecycle.archive.ArchivedEntry;
import dev.raftd.server.lifecycle.archive.ChunkFormat;
import dev.raftd.server.lifecycle.archive.CommitTime;
import dev.raftd.server.lifecycle.archive.DirectoryTarget;
import dev.raftd.server.lifecycle.recover.RecoveryException;
import dev.raftd.server.lifecycle.recover.Survivor;
import dev.raftd.server.lifecycle.restore.ArchiveReader;
import dev.raftd.server.lifecycle.restore.ArchiveReplay;
import dev.raftd.server.lifecycle.restore.RestoreTarget;
import dev.raftd.server.lifecycle.restore.ScratchSpace;
import dev.raftd.server.replica.host.NewerFormatException;
import dev.raftd.server.start.command.Main;
import dev.raftd.server.store.kv.CommandCodec;
import dev.raftd.server.store.kv.Proposal;
import dev.raftd.server.store.kv.ProposalOrigin;
import dev.raftd.server.store.kv.StoreState;
import dev.raftd.server.store.kv.Write;
import dev.raftd.server.store.log.CrashRecovery;
import dev.raftd.server.store.log.DataDir;
import dev.raftd.server.store.log.Identity;
import dev.raftd.server.store.log.LogConfig;
import dev.raftd.simulation.disk.SimDisk;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Gives the same log to a running member, a replay of the archive and `raftd recover`. Each log adds the voters 1 and 2, continues with
/// the entries of the case, and ends with a write.
final class ReplayAgreementTest {
    /// No log names this member, so it neither campaigns nor stops.
    private static final Identity MEMBER = new Identity(9, 42);
    private static final Entry LEAVE_JOINT = entry(ConfChangeV2.leaveJoint());

    private final Path dir;
    private final TestCluster cluster = new TestCluster(1);
    private final List<Entry> log = new ArrayList<>();

    ReplayAgreementTest(@TempDir Path dir) {
        this.dir = dir;
    }

    static Stream<Arguments> logs() {
        return Stream.of(log("empty entry", 0, Entry.proposal(EntryType.NORMAL, new byte[0])),
                log("unreadable command", 1, Entry.proposal(EntryType.NORMAL, new byte[]{put().data()[0]})),
                log("repeated proposal", 0, put()),
                log("changes without effect", 0, simple(ADD_NODE, 0), simple(ADD_NODE, 2), simple(REMOVE_NODE, 7), simple(UPDATE_NODE, 7)),
                log("empty change", 0, Entry.proposal(EntryType.CONF_CHANGE, new byte[0])),
                log("unfinished joint change", 0, joint(ADD_LEARNER_NODE, 2, 3)),
                log("finished joint change", 0, joint(REMOVE_NODE, 2), LEAVE_JOINT),
                log("undecodable change", 1, Entry.proposal(EntryType.CONF_CHANGE, new byte[]{-1, 1})),
                log("undecodable joint change", 1, Entry.proposal(EntryType.CONF_CHANGE_V2, new byte[]{-1, 1})),
                log("removal of the last voter", 1, simple(REMOVE_NODE, 2), simple(REMOVE_NODE, 1), simple(ADD_NODE, 3)),
                log("demotion of all voters", 1, joint(ADD_LEARNER_NODE, 1, 2)),
                log("leaving without a joint configuration", 1, LEAVE_JOINT),
                log("joint change in a joint configuration", 1, joint(ADD_NODE, 3), joint(ADD_NODE, 4), LEAVE_JOINT),
                log("simple change in a joint configuration", 1, joint(ADD_NODE, 3), simple(REMOVE_NODE, 2)));
    }

    @ParameterizedTest
    @MethodSource("logs")
    void everyReplayGivesTheStateOfTheMember(int skipped, List<Entry> entries) throws Exception {
        commit(entries);
        assertThat(cluster.replica(MEMBER.memberId()).instruments().counters().skipped.sum()).isEqualTo(skipped);
        assertAgreement();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void everyReplayAgreesOnRandomChanges(long seed) throws Exception {
        Random random = new Random(seed);
        commit(Stream.generate(() -> {
            ConfChangeType type = List.of(ConfChangeType.values()).get(random.nextInt(ConfChangeType.values().length));
            return switch (random.nextInt(3)) {
                case 0 -> simple(type, random.nextInt(5));
                case 1 -> joint(type, random.nextInt(5), random.nextInt(5));
                default -> LEAVE_JOINT;
            };
        }).limit(300).toList());
        assertAgreement();
    }

    @Test
    void everyReplayStopsAtACommandOfANewerFormat() {
        assertThatThrownBy(() -> commit(List.of(Entry.proposal(EntryType.NORMAL, new byte[]{99, 1}))))
                .isInstanceOf(NewerFormatException.class);
        assertThatThrownBy(this::archivedStore).hasMessageContainingAll("entry 3 ", "use the newer raftd");
        assertThatThrownBy(() -> storeIn("old")).hasMessageContainingAll("entry 3 ", "use the newer raftd");
    }

    @Test
    void recoverKeepsTheWritesAfterASkippedChange() throws RecoveryException {
        commit(List.of(LEAVE_JOINT));
        assertThat(raftd("recover", "inspect", path("old"))).contains("leave the joint configuration (skipped)")
                .containsOnlyOnce("(skipped)");
        raftd("recover", "apply", "--as-new-cluster", "--from", path("old"), "--data-dir", path("new"), "--id", "1",
                "--bump-revision", "0");
        assertThat(storeIn("new").revision()).isEqualTo(2);
    }

    private void assertAgreement() throws Exception {
        assertThat(cluster.fatal).isEmpty();
        StoreState live = cluster.store(MEMBER.memberId());
        assertThat(live.appliedIndex()).isEqualTo(log.size());
        assertThat(summary(archivedStore())).as("archive").isEqualTo(summary(live));
        assertThat(summary(storeIn("old"))).as("recovery").isEqualTo(summary(live));
        String findings = raftd("recover", "inspect", path("old"), "-o", "json");
        assertThat(ApiJson.lenient().readTree(findings).at("/members/0/config").toString())
                .isEqualTo(ApiJson.lenient().writeValueAsString(cluster.status(MEMBER.memberId()).config()));
    }

    private static List<Object> summary(StoreState store) {
        return List.of(store.appliedIndex(), store.revision(), store.hash(), store.members());
    }

    /// Writes the log to the directory `old`, and starts a member on a copy.
    private void commit(List<Entry> entries) {
        Stream.of(List.of(simple(ADD_NODE, 1), simple(ADD_NODE, 2)), entries, List.of(put())).flatMap(List::stream)
                .forEach(e -> log.add(new Entry(1, log.size() + 1L, e.type(), e.data())));
        write(RealDisk.open(dir.resolve("old")));
        Disk copy = new SimDisk();
        write(copy);
        cluster.addNode(MEMBER.memberId(), copy);
        cluster.start(MEMBER.memberId());
        cluster.settle();
    }

    private void write(Disk disk) {
        try (DataDir data = DataDir.open(disk, MEMBER)) {
            CrashRecovery.Recovered fresh = CrashRecovery.open(data, new LogConfig(64 << 10, 0, 0));
            fresh.log().append(new HardState(1, 0, log.size()), log);
            fresh.log().sync();
            fresh.log().close();
        }
    }

    private StoreState archivedStore() throws IOException, RecoveryException {
        DirectoryTarget target = new DirectoryTarget(dir.resolve("archive"));
        new ArchiveOwner(MEMBER.clusterId(), 7).create(target);
        List<ArchivedEntry> entries = log.stream().map(e -> new ArchivedEntry(e, new CommitTime(1_000, 1_000))).toList();
        ChunkFormat.write(target, MEMBER.clusterId(), entries, 2, 0);
        ArchiveReader reader = ArchiveReader.open(target, ScratchSpace.unlimited(SimDisk::new), _ -> {});
        try (ArchiveReplay replay = reader.replayTo(new RestoreTarget.AtTime(1_000))) {
            return replay.store().publish();
        }
    }

    private StoreState storeIn(String name) throws RecoveryException {
        try (Survivor survivor = Survivor.open(name, RealDisk.open(dir.resolve(name)))) {
            return survivor.committedStore();
        }
    }

    private String path(String name) {
        return dir.resolve(name).toString();
    }

    private static String raftd(String... arguments) {
        StringWriter text = new StringWriter();
        int status = Main.commandLine().setOut(new PrintWriter(text)).setErr(new PrintWriter(text)).execute(arguments);
        assertThat(status).as(text.toString()).isZero();
        return text.toString();
    }

    private static Arguments log(String name, int skipped, Entry... entries) {
        return argumentSet(name, skipped, List.of(entries));
    }

    private static Entry put() {
        Proposal proposal = new Proposal(new ProposalOrigin(1, 7, 1), null, Write.put(Bytes.utf8("k"), Bytes.utf8("v")));
        return Entry.proposal(EntryType.NORMAL, CommandCodec.encode(proposal));
    }

    private static Entry simple(ConfChangeType type, long id) {
        return entry(new ConfChange(0, type, id, Bytes.utf8(TestCluster.peerUrl(id)).array()));
    }

    private static Entry joint(ConfChangeType type, Integer... ids) {
        List<ConfChangeSingle> changes = Stream.of(ids).map(id -> new ConfChangeSingle(type, id)).toList();
        return entry(new ConfChangeV2(ConfChangeTransition.JOINT_EXPLICIT, changes, new byte[0]));
    }

    private static Entry entry(ConfChangeI change) {
        return Entry.proposal(change.entryType(), Codec.encode(change));
    }
}
