package dev.raftd.server.lifecycle.recover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.raftd.api.Bytes;
import dev.raftd.server.base.disk.Disk;
import dev.raftd.server.base.disk.DiskFile;
import dev.raftd.server.lifecycle.bolt.BoltException;
import dev.raftd.server.lifecycle.bolt.BoltWriter;
import dev.raftd.server.store.kv.AuthState;
import dev.raftd.server.store.kv.AuthUser;
import dev.raftd.server.store.kv.SecretHash;
import dev.raftd.server.store.kv.StoreState;
import dev.raftd.simulation.disk.SimDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Invalid etcd databases, as only an attacker or a damaged disk can produce them.
class EtcdBackupTest {
    private static final byte[] REVISION = ByteBuffer.allocate(17).putLong(2).put((byte) '_').array();

    private record SingleEntry(byte[] name, byte[] content) implements BoltWriter.BucketEntries {
        @Override
        public int count() {
            return 1;
        }

        @Override
        public byte[] key(int index) {
            return name;
        }

        @Override
        public int valueSize(int index) {
            return content.length;
        }

        @Override
        public byte[] value(int index) {
            return content;
        }
    }

    /// The key `a`, created and changed at revision 2.
    private static byte[] keyValue(int version) {
        return new byte[]{0x0a, 1, 'a', 0x10, 2, 0x18, 2, 0x20, (byte) version};
    }

    private static long read(byte[] keyValue, byte[] compacted) throws IOException {
        BoltWriter database = new BoltWriter();
        database.add("key", new SingleEntry(REVISION, keyValue));
        database.add("meta", new SingleEntry("finishedCompactRev".getBytes(StandardCharsets.US_ASCII), compacted));
        return read(database).revision();
    }

    private static StoreState read(BoltWriter database) throws IOException {
        database.finish();
        try (DiskFile file = new SimDisk().open("db", Disk.OpenMode.CREATE)) {
            long at = 0;
            for (byte[] page = database.next(); page != null; page = database.next()) {
                at += file.write(ByteBuffer.wrap(page), at);
            }
            return EtcdBackup.read(file, "db").store().publish();
        }
    }

    private static AuthState readUser(byte[] name, byte[] user) throws IOException {
        BoltWriter database = new BoltWriter();
        database.add("authUsers", new SingleEntry(name, user));
        return read(database).auth();
    }

    @Test
    void aUserWithoutOptionsKeepsItsPassword() throws IOException {
        byte[] stored = {0x0a, 1, 'u', 0x12, 1, 'h', 0x1a, 1, 'r'};
        AuthState auth = readUser(new byte[]{'u'}, stored);
        assertThat(auth.user("u")).isEqualTo(new AuthUser("u", new SecretHash(Bytes.utf8("h")), false, List.of("r"), 1));
        assertThat(auth.isLoginValid("u", auth.revision())).isTrue();
        assertThatThrownBy(() -> readUser(new byte[]{'u'}, Arrays.copyOf(stored, 5))).isInstanceOf(BoltException.class)
                .hasMessageContaining("a user or a role cannot be decoded");
        assertThatThrownBy(() -> readUser(new byte[]{-1}, stored)).isInstanceOf(BoltException.class).hasMessageContaining("not UTF-8");
    }

    @Test
    void inconsistentDatabasesAreRefused() throws IOException {
        assertThat(read(keyValue(1), REVISION)).isEqualTo(2);
        assertThatThrownBy(() -> read(keyValue(0), REVISION)).isInstanceOf(BoltException.class).hasMessageContaining("version 0 of a key");
        assertThatThrownBy(() -> read(keyValue(1), new byte[7])).isInstanceOf(BoltException.class).hasMessageContaining("has 7 bytes");
    }
}
