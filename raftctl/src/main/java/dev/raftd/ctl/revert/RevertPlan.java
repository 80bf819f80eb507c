package dev.raftd.ctl.revert;

import dev.raftd.api.Bytes;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.system.PrivateFiles;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/// The writes that put keys back, in key order. They are kept in a temporary file, so their number and size are not limited by the heap.
/// The file is readable only by its owner, and has no name once it is open. Confined to one thread.
public final class RevertPlan implements AutoCloseable {
    private static final int FORMAT = 1;

    /// What happens to a key.
    public enum Effect {
        CREATE,
        CHANGE,
        DELETE,
        /// The key is left as it is, because its lease has ended.
        SKIP,
        /// The key is left as it is, because it now has another lease. It may be a lock that the lease's client holds.
        KEEP,
        /// Like [#KEEP], for a key that did not exist then.
        KEEP_NEW;

        boolean writes() {
            return this == CREATE || this == CHANGE || this == DELETE;
        }

        public String label() {
            return (this == KEEP_NEW ? KEEP : this).name().toLowerCase(Locale.ROOT);
        }
    }

    /// @param modRevision the revision of the key's last change when the plan was made; 0 if the key did not exist
    /// @param lease       0 for none
    public record Step(Effect effect, Bytes key, Bytes value, long lease, long modRevision) {
        int bytes() {
            // the key is in the guard, too
            return 2 * key.size() + value.size();
        }

        Step withoutLease() {
            return new Step(effect, key, value, 0, modRevision);
        }
    }

    public interface StepVisitor {
        void visit(Step step) throws RequestException, IOException;
    }

    private final FileChannel file;
    private final DataOutputStream out;
    private final Map<Effect, Long> counts = new EnumMap<>(Effect.class);

    public RevertPlan() throws IOException {
        file = PrivateFiles.open(Files.createTempFile("raftctl-revert", null),
                Set.of(StandardOpenOption.READ, StandardOpenOption.WRITE, StandardOpenOption.DELETE_ON_CLOSE));
        out = new DataOutputStream(new BufferedOutputStream(Channels.newOutputStream(file)));
    }

    void add(Step step) throws IOException {
        counts.merge(step.effect, 1L, Long::sum);
        out.writeUTF(step.effect.name());
        write(step.key);
        write(step.value);
        out.writeLong(step.lease);
        out.writeLong(step.modRevision);
    }

    /// Copies the plan durably to a new file. No step may be added afterwards.
    void saveTo(Path path) throws IOException {
        try (FileChannel copy = PrivateFiles.open(path, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE))) {
            out.flush();
            DataOutputStream head = new DataOutputStream(Channels.newOutputStream(copy));
            head.writeInt(FORMAT);
            head.writeLong(size());
            Channels.newInputStream(file.position(0)).transferTo(head);
            copy.force(true);
        }
    }

    /// Visits the steps in a file of [#saveTo].
    static void forEachIn(Path path, StepVisitor visitor) throws IOException, RequestException {
        try (DataInputStream in = new DataInputStream(new BufferedInputStream(Files.newInputStream(path)))) {
            if (in.readInt() != FORMAT) {
                throw new IOException(path + " has an unknown format");
            }
            visit(in, in.readLong(), visitor);
        }
    }

    private void write(Bytes bytes) throws IOException {
        out.writeInt(bytes.size());
        out.write(bytes.array());
    }

    public long count(Effect effect) {
        return counts.getOrDefault(effect, 0L);
    }

    public long writes() {
        return count(Effect.CREATE) + count(Effect.CHANGE) + count(Effect.DELETE);
    }

    /// Visits the first steps. No step may be added afterwards.
    public void forEach(long limit, StepVisitor visitor) throws IOException, RequestException {
        out.flush();
        visit(new DataInputStream(new BufferedInputStream(Channels.newInputStream(file.position(0)))), Math.min(limit, size()), visitor);
    }

    public long kept() {
        return count(Effect.KEEP) + count(Effect.KEEP_NEW);
    }

    public long size() {
        return writes() + count(Effect.SKIP) + kept();
    }

    private static void visit(DataInputStream in, long steps, StepVisitor visitor) throws IOException, RequestException {
        for (long left = steps; left > 0; left--) {
            visitor.visit(new Step(Effect.valueOf(in.readUTF()), read(in), read(in), in.readLong(), in.readLong()));
        }
    }

    private static Bytes read(DataInputStream in) throws IOException {
        byte[] bytes = new byte[in.readInt()];
        in.readFully(bytes);
        return Bytes.of(bytes);
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
