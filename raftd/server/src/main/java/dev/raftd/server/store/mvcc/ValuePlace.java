package dev.raftd.server.store.mvcc;

import java.util.zip.CRC32C;

/// Where a value is on disk.
///
/// @param file     identifies a file of the store's [ValueFiles]
/// @param checksum CRC32C of the value
public record ValuePlace(long file, long offset, int size, int checksum) {
    /// The place of a value whose bytes are `bytes[from, from + size)`.
    public static ValuePlace of(long file, long offset, byte[] bytes, int from, int size) {
        return new ValuePlace(file, offset, size, checksum(bytes, from, size));
    }

    public static int checksum(byte[] bytes, int from, int size) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, from, size);
        return (int) crc.getValue();
    }
}
