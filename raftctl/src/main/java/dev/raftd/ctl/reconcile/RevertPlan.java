package dev.raftd.ctl.reconcile;

import dev.raftd.api.Bytes;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.reconcile.Step.Effect;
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
import java.util.Set;

/// The writes that put keys back, in key order. They are kept in a temporary file, so their number and size are not limited by the heap.
/// The file is readable only by its owner, and has no name once it is open. Confined to one thread.
public final class RevertPlan implements AutoCloseable {
    private static final int FORMAT = 1;
    private static final int BUFFER_BYTES = 64 << 10;

    public interface StepVisitor {
        void visit(Step step) throws RequestException, IOException;
    }

    private final FileChannel file;
    private final DataOutputStream out;
    private final StepCounts counts = new StepCounts();

    public RevertPlan() throws IOException {
        file = PrivateFiles.open(Files.createTempFile("raftctl-revert", null),
                Set.of(StandardOpenOption.READ, StandardOpenOption.WRITE, StandardOpenOption.DELETE_ON_CLOSE));
        out = new DataOutputStream(new BufferedOutputStream(Channels.newOutputStream(file), BUFFER_BYTES));
    }

    void add(Step step) throws IOException {
        counts.add(step);
        out.writeUTF(step.effect().name());
        write(step.key());
        write(step.value());
        out.writeLong(step.lease());
        out.writeLong(step.modRevision());
    }

    /// Copies the plan durably to a new file. No step may be added afterwards.
    void saveTo(Path path) throws IOException {
        try (FileChannel copy = PrivateFiles.open(path, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE))) {
            out.flush();
            DataOutputStream head = new DataOutputStream(Channels.newOutputStream(copy));
            head.writeInt(FORMAT);
            head.writeLong(counts.all());
            Channels.newInputStream(file.position(0)).transferTo(head);
            copy.force(true);
        }
    }

    /// Visits the steps in a file of [#saveTo].
    static void forEachIn(Path path, StepVisitor visitor) throws IOException, RequestException {
        try (DataInputStream in = new DataInputStream(new BufferedInputStream(Files.newInputStream(path), BUFFER_BYTES))) {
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

    public StepCounts counts() {
        return counts;
    }

    /// Visits the first steps. No step may be added afterwards.
    public void forEach(long limit, StepVisitor visitor) throws IOException, RequestException {
        out.flush();
        visit(new DataInputStream(new BufferedInputStream(Channels.newInputStream(file.position(0)), BUFFER_BYTES)),
                Math.min(limit, counts.all()), visitor);
    }

    /// Whether a step writes or deletes a key with this prefix. No step may be added afterwards.
    public boolean writesUnder(Bytes prefix) throws IOException, RequestException {
        StepCounts under = new StepCounts();
        forEach(Long.MAX_VALUE, step -> {
            if (step.key().startsWith(prefix)) {
                under.add(step);
            }
        });
        return under.writes() > 0;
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
