package dev.raftd.server.lifecycle.recover;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Bytes;
import dev.raftd.api.KeyValue;
import dev.raftd.server.protocol.etcd.EtcdDatabase;
import dev.raftd.server.protocol.etcd.HashKv;
import dev.raftd.server.store.kv.FormatLevel;
import dev.raftd.server.store.kv.FoundingStore;
import dev.raftd.server.store.kv.KvStore;
import dev.raftd.server.store.kv.StoreImport;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.server.store.log.SourceFile;
import dev.raftd.server.store.mvcc.ValueFiles;
import dev.raftd.simulation.disk.SimDisk;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A snapshot of raftd in etcd's format has two kinds of empty records, and only the one that came from etcd counts for the hash.
final class BumpRecordTest {
    private static KvStore store(long bumpRecord) {
        StoreImport store = new StoreImport(ValueFiles.NONE);
        store.put(new KeyValue(Bytes.utf8("before"), Bytes.EMPTY, 2, 2, 1, 0), 0, 0, 0);
        store.put(new KeyValue(Bytes.utf8("after"), Bytes.EMPTY, 101, 101, 1, 0), 0, 0, 0);
        store.bumpRecord(bumpRecord);
        return FoundingStore.of(store.finish(100), List.of(), 1_000, true);
    }

    private static KvStore throughSnapshot(KvStore store) throws IOException {
        SourceFile file = SourceFile.temporary(new SimDisk(), "db");
        store.publish();
        try (StoreView view = store.view()) {
            long[] offset = {0};
            EtcdDatabase.send(EtcdDatabase.of(view), () -> {}, (bytes, _) -> offset[0] += file.write(bytes, offset[0]));
        }
        return EtcdBackup.read(file.file(), "db").store();
    }

    private static int hash(KvStore store) {
        assertThat(store.publish().revision()).isEqualTo(1_101);
        try (StoreView view = store.view()) {
            return HashKv.of(view, view.revision());
        }
    }

    @Test
    void etcdsRecordChangesTheHashAndSurvivesASnapshot() throws IOException {
        assertThat(hash(throughSnapshot(store(100)))).isEqualTo(hash(store(100))).isNotEqualTo(hash(store(0)));
    }

    @Test
    void raftdsOwnRestoreChangesNeitherTheHashNorTheLevel() throws IOException {
        KvStore imported = throughSnapshot(store(0));
        assertThat(hash(imported)).isEqualTo(hash(store(0)));
        assertThat(imported.publish().level()).isEqualTo(FormatLevel.BASE);
    }
}
