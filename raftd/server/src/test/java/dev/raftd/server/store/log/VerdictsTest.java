package dev.raftd.server.store.log;

import static dev.raftd.server.store.log.Verdicts.Kind.ROLLED_BACK;
import static dev.raftd.server.store.log.Verdicts.Kind.STATE_DIFFERS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.raftd.server.base.disk.Disk;
import dev.raftd.server.base.disk.StorageException;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class VerdictsTest {
    private static final Identity IDENTITY = new Identity(1, 42);
    private static final LogConfig CONFIG = new LogConfig(64 << 10, 0, 1);

    private final Disk disk = SimDisks.fresh();

    private static Verdicts open(Disk root) {
        try (DataDir dir = DataDir.open(root, IDENTITY)) {
            CrashRecovery.Recovered recovered = CrashRecovery.open(dir, CONFIG);
            recovered.log().close();
            return recovered.verdicts();
        }
    }

    @Test
    void aVerdictSurvivesAPowerCut() {
        for (int seed = 0; seed < 20; seed++) {
            Disk root = SimDisks.fresh();
            open(root).store(STATE_DIFFERS, "since index 8");
            Verdicts reopened = open(SimDisks.crash(root, seed));
            assertThat(reopened.read(STATE_DIFFERS)).as("seed %d", seed).isEqualTo("since index 8");
            assertThat(reopened.read(ROLLED_BACK)).isNull();
        }
    }

    @Test
    void anEmptyDamagedOrUnreadableFileIsAVerdict() {
        Verdicts verdicts = open(disk);
        for (String text : new String[]{"", "\0\0\0", "readable"}) {
            verdicts.store(STATE_DIFFERS, text);
            SimDisks.failReads(disk, text.equals("readable"));
            assertThat(verdicts.read(STATE_DIFFERS)).isEqualTo(verdicts.describe(STATE_DIFFERS));
        }
    }

    @Test
    void aSecondFoundingThatAnEarlierReleaseStoredIsNoVerdict() {
        Verdicts verdicts = open(disk);
        verdicts.store(STATE_DIFFERS, "member 1 has founded a second cluster: member 2 knows it with another directory");
        assertThat(verdicts.has(STATE_DIFFERS)).isFalse();
        verdicts.store(STATE_DIFFERS, "since index 8");
        assertThat(verdicts.read(STATE_DIFFERS)).isEqualTo("since index 8");
    }

    @Test
    void aFullDiskStoresTheVerdictInItsReserve() throws IOException {
        SpaceReserve reserve = SpaceReserve.open(disk, 16 << 10);
        assertThat(reserve.allocate()).isTrue();
        Verdicts verdicts = new Verdicts(disk.directory(DataDir.WAL), reserve);
        SimDisks.bytesMax(disk, SimDisks.usedBytes(disk));
        verdicts.store(STATE_DIFFERS, "since index 8");
        assertThat(verdicts.read(STATE_DIFFERS)).isEqualTo("since index 8");
    }

    @Test
    void aFullDiskWithoutAReserveLosesOnlyTheText() {
        Verdicts verdicts = open(disk);
        SimDisks.bytesMax(disk, SimDisks.usedBytes(disk));
        assertThatThrownBy(() -> verdicts.store(STATE_DIFFERS, "since index 8")).isInstanceOf(StorageException.class);
        SimDisks.bytesMax(disk, Long.MAX_VALUE);
        assertThat(open(SimDisks.crash(disk, 1)).has(STATE_DIFFERS)).isTrue();
    }

    @Test
    void aVerdictMovesWithTheDataThatIsSetAside() throws IOException {
        open(disk).store(STATE_DIFFERS, "since index 8");
        new RepairFiles(disk).moveToCopy(1);
        assertThat(open(disk).has(STATE_DIFFERS)).isFalse();
        assertThat(open(disk.directory("set-aside-1")).has(STATE_DIFFERS)).isTrue();
    }

    @Test
    void rewritingTheDirectoryClearsTheVerdict() throws IOException {
        open(disk).store(STATE_DIFFERS, "since index 8");
        DataDirRewrite.clear(disk);
        assertThat(open(disk).has(STATE_DIFFERS)).isFalse();
    }

    @Test
    void aRecoveryMentionsLostDataAndRefusesAStoreThatDiffers() {
        Verdicts verdicts = open(disk);
        verdicts.store(ROLLED_BACK, "");
        try (StoppedMember member = StoppedMember.open(disk)) {
            assertThat(member.notes()).containsExactly(verdicts.describe(ROLLED_BACK));
        }
        verdicts.store(STATE_DIFFERS, "");
        assertThatThrownBy(() -> StoppedMember.open(disk)).hasMessageContaining(verdicts.describe(STATE_DIFFERS));
    }
}
