package dev.raftd.server.lifecycle.archive;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.raftd.Invariant;
import dev.raftd.raftpb.Codec;
import dev.raftd.raftpb.CodecException;
import dev.raftd.raftpb.Entry;
import java.io.IOException;
import java.io.InputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/// Writes and reads chunks. A chunk has a few MiB at most, plus one entry.
///
///     header    magic 8, cluster 8                                    numbers are big-endian
///     entry     earliest 8, latest 8, length 4, the encoded entry     one for each index in the name
///     trailer   CRC32C 4                                              of the file's name and all bytes before the trailer
public final class ChunkFormat {
    private static final long MAGIC = 0x7261667464636831L; // "raftdch1"
    private static final int HEADER_BYTES = 16;
    private static final int ENTRY_HEADER_BYTES = 20;
    private static final int TRAILER_BYTES = 4;
    /// Far above any real chunk. It keeps a wrong file from filling the heap.
    private static final int BYTES_MAX = 128 << 20;

    private ChunkFormat() {}

    /// Writes consecutive entries. See [ArchivedChunk] for `revision` and `hash`.
    public static ArchivedChunk write(ArchiveTarget target, long clusterId, List<ArchivedEntry> entries, long revision, long hash)
            throws IOException {
        long firstIndex = entries.getFirst().entry().index();
        long lastIndex = entries.getLast().entry().index();
        Invariant.check(lastIndex - firstIndex + 1 == entries.size(), "the entries %d to %d are not consecutive", firstIndex, lastIndex);
        int sizeBytes = HEADER_BYTES + entries.stream().mapToInt(e -> ENTRY_HEADER_BYTES + Codec.sizeOf(e.entry())).sum() + TRAILER_BYTES;
        ArchivedChunk chunk = new ArchivedChunk(firstIndex, lastIndex, revision, hash,
                new CommitTime(entries.getFirst().time().earliestMillis(), entries.getLast().time().latestMillis()), sizeBytes);
        byte[] bytes = new byte[sizeBytes];
        ByteBuffer out = ByteBuffer.wrap(bytes).putLong(MAGIC).putLong(clusterId);
        for (ArchivedEntry archived : entries) {
            byte[] encoded = Codec.encode(archived.entry());
            out.putLong(archived.time().earliestMillis()).putLong(archived.time().latestMillis()).putInt(encoded.length).put(encoded);
        }
        out.putInt(checksum(chunk, bytes));
        // a file with this name has the same entries
        target.create(chunk.name(), bytes);
        return chunk;
    }

    /// Reads and verifies a whole chunk.
    ///
    /// @throws ArchiveException DAMAGED
    public static List<ArchivedEntry> read(ArchiveTarget target, long clusterId, ArchivedChunk chunk) throws IOException {
        if (chunk.sizeBytes() > BYTES_MAX) {
            throw ArchiveException.damaged(target, chunk.name(), "it has " + chunk.sizeBytes() + " bytes, more than any chunk");
        }
        byte[] bytes;
        try (InputStream in = target.read(chunk.name())) {
            bytes = in.readNBytes(BYTES_MAX);
        }
        try {
            return decode(bytes, clusterId, chunk);
        } catch (CodecException e) {
            throw ArchiveException.damaged(target, chunk.name(), String.valueOf(e.getMessage()));
        } catch (BufferUnderflowException e) {
            throw ArchiveException.damaged(target, chunk.name(), "it ends inside an entry");
        }
    }

    /// The cluster in a chunk's header, which [#read] verifies.
    static long clusterId(ArchiveTarget target, ArchivedChunk chunk) throws IOException {
        try (InputStream in = target.read(chunk.name())) {
            return ByteBuffer.allocate(HEADER_BYTES).put(in.readNBytes(HEADER_BYTES)).getLong(Long.BYTES);
        }
    }

    private static List<ArchivedEntry> decode(byte[] bytes, long clusterId, ArchivedChunk chunk) throws CodecException {
        require(bytes.length >= HEADER_BYTES + TRAILER_BYTES, "it has only " + bytes.length + " bytes");
        ByteBuffer in = ByteBuffer.wrap(bytes);
        require(in.getLong() == MAGIC, "it does not start with a chunk header");
        require(in.getInt(bytes.length - TRAILER_BYTES) == checksum(chunk, bytes), "its checksum does not match its content and name");
        long owner = in.getLong();
        require(owner == clusterId, "it belongs to cluster " + ArchiveNames.hex(owner));
        in.limit(bytes.length - TRAILER_BYTES);
        List<ArchivedEntry> entries = new ArrayList<>();
        for (long index = chunk.firstIndex(); index <= chunk.lastIndex(); index++) {
            CommitTime time = new CommitTime(in.getLong(), in.getLong());
            int length = in.getInt();
            require(length >= 0 && length <= in.remaining(), "an entry has an invalid length");
            Entry entry = Codec.decodeEntry(bytes, in.position(), length);
            require(entry.index() == index, "its entries are not those in its name");
            in.position(in.position() + length);
            entries.add(new ArchivedEntry(entry, time));
        }
        require(!in.hasRemaining() && !entries.isEmpty(), "its entries are not those in its name");
        return entries;
    }

    private static void require(boolean holds, String fault) throws CodecException {
        if (!holds) {
            throw new CodecException(fault);
        }
    }

    private static int checksum(ArchivedChunk chunk, byte[] bytes) {
        CRC32C crc = new CRC32C();
        crc.update(chunk.name().getBytes(US_ASCII));
        crc.update(bytes, 0, bytes.length - TRAILER_BYTES);
        return (int) crc.getValue();
    }
}
