package dev.raftd.server.replica.storage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.server.base.disk.StorageException;
import dev.raftd.server.store.log.ValueFile;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class OpenValueFilesTest {
    private final List<Long> closed = new ArrayList<>();
    private final OpenValueFiles files = new OpenValueFiles(Runnable::run);

    private record CountedFile(long id, List<Long> closed) implements ValueFile {
        @Override
        public void read(long offset, byte[] into, int at, int size) {
            throw new UnsupportedOperationException();
        }

        @Override
        public StorageException damaged(long offset, String problem) {
            throw new UnsupportedOperationException();
        }

        @Override
        public long sizeBytes() {
            return 100;
        }

        @Override
        public void close() {
            closed.add(id);
        }
    }

    private void use(long id, long until) {
        assertThat(files.use(id, until, () -> new CountedFile(id, closed))).isTrue();
    }

    @Test
    void aSnapshotClosesTheFilesThatItCovers() {
        use(1, 10);
        use(2, 11);
        files.retire(10);
        assertThat(closed).containsExactly(1L);
        assertThat(files.get(1)).isNull();
        assertThat(files.retiredBytes()).isEqualTo(100);
    }

    @Test
    void aViewKeepsAlsoTheFilesThatCameAfterIt() {
        Runnable old = files.pin();
        files.retire(5);
        use(1, 10);
        files.retire(10);
        Runnable recent = files.pin();
        assertThat(closed).isEmpty();
        old.run();
        assertThat(closed).containsExactly(1L);
        recent.run();
        assertThat(closed).containsExactly(1L);
    }

    @Test
    void aRetiredFileThatIsUsedAgainStaysOpen() {
        use(1, 10);
        Runnable view = files.pin();
        files.retire(10);
        use(1, 11);
        view.run();
        assertThat(closed).isEmpty();
        files.retire(11);
        assertThat(closed).containsExactly(1L);
    }

    /// A member's own snapshot can be completed after a newer one from the leader was installed.
    @Test
    void aSnapshotThatIsOutdatedOnArrivalIsClosed() {
        files.retire(20);
        use(-10, 11);
        files.retire(10);
        assertThat(closed).containsExactly(-10L);
    }
}
