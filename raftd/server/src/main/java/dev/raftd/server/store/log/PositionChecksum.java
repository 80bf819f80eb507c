package dev.raftd.server.store.log;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/// CRC32C that includes the position of the data, so that the same bytes have a different checksum elsewhere. Confined to one thread.
final class PositionChecksum {
    private final CRC32C crc = new CRC32C();
    private final ByteBuffer seed = ByteBuffer.allocate(24);

    PositionChecksum(long clusterId) {
        seed.putLong(0, clusterId);
    }

    /// Starts a checksum for a position.
    PositionChecksum at(long sequence, long offset) {
        crc.reset();
        seed.putLong(8, sequence).putLong(16, offset);
        crc.update(seed.array());
        return this;
    }

    /// Adds `buffer[from, to)`; leaves position and limit unchanged.
    PositionChecksum add(ByteBuffer buffer, int from, int to) {
        if (buffer.hasArray()) {
            // avoids a slice for each record
            crc.update(buffer.array(), buffer.arrayOffset() + from, to - from);
        } else {
            crc.update(buffer.slice(from, to - from));
        }
        return this;
    }

    int value() {
        return (int) crc.getValue();
    }

    /// A checksum without a position.
    static int plain(ByteBuffer buffer, int from, int to) {
        CRC32C crc = new CRC32C();
        crc.update(buffer.slice(from, to - from));
        return (int) crc.getValue();
    }
}
