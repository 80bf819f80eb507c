package dev.raftd.server.protocol.grpc;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Descriptors;
import com.google.protobuf.Message;
import com.google.protobuf.WireFormat;
import dev.raftd.server.network.net.StreamedResponse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.function.Supplier;

/// Encodes messages in gRPC's framing. Confined to the thread of its response.
public final class FramedOutput implements MessageOutput {
    private static final int BUFFER_BYTES = 4 << 10;

    private final StreamedResponse response;
    private final CodedOutputStream out;
    private final IntConsumer started;

    /// @param started receives the size of each message before its first byte is written
    public FramedOutput(StreamedResponse response, IntConsumer started) {
        this.response = response;
        this.started = started;
        out = CodedOutputStream.newInstance(response, BUFFER_BYTES);
    }

    private interface Encoding {
        void run() throws IOException;
    }

    private static void encode(Encoding step) {
        try {
            step.run();
        } catch (IOException e) {
            throw new UncheckedIOException("writing to memory cannot fail", e);
        }
    }

    private void prefix(int size) {
        response.pace();
        started.accept(size);
        response.write(ByteBuffer.allocate(1 + Integer.BYTES).put((byte) 0).putInt(size).array());
    }

    @Override
    public void send(Message message) {
        prefix(message.getSerializedSize());
        encode(() -> message.writeTo(out));
        encode(out::flush);
    }

    @Override
    public void send(LargeMessage message) throws GrpcException {
        Sizes sizes = new Sizes();
        message.describe(sizes);
        if (sizes.current > Integer.MAX_VALUE) {
            throw new GrpcException(GrpcStatus.GrpcCode.RESOURCE_EXHAUSTED,
                    "grpc: trying to send message larger than max (" + sizes.current + " vs. " + Integer.MAX_VALUE + ")");
        }
        prefix((int) sizes.current);
        message.describe(new Encoder(sizes.nested.iterator()));
        encode(out::flush);
    }

    /// Measures a message, and the nested ones in the order in which they begin.
    private final class Sizes implements LargeMessage.FieldWriter {
        private record Parent(long bytes, int fieldNumber, int position) {}

        private final List<Long> nested = new ArrayList<>();
        private final Deque<Parent> parents = new ArrayDeque<>();
        private long current;

        @Override
        public boolean needsOrder() {
            return false;
        }

        @Override
        public void fields(Message part) {
            current += part.getSerializedSize();
        }

        @Override
        public void element(Descriptors.FieldDescriptor field, Supplier<Message> value) {
            response.checkpoint();
            current += CodedOutputStream.computeMessageSize(field.getNumber(), value.get());
        }

        @Override
        public void begin(Descriptors.FieldDescriptor field) {
            parents.push(new Parent(current, field.getNumber(), nested.size()));
            nested.add(0L);
            current = 0;
        }

        @Override
        public void end() {
            Parent parent = parents.pop();
            nested.set(parent.position, current);
            current += parent.bytes + CodedOutputStream.computeTagSize(parent.fieldNumber)
                    + CodedOutputStream.computeUInt64SizeNoTag(current);
        }
    }

    private final class Encoder implements LargeMessage.FieldWriter {
        private final Iterator<Long> nestedSizes;

        Encoder(Iterator<Long> nestedSizes) {
            this.nestedSizes = nestedSizes;
        }

        @Override
        public boolean needsOrder() {
            return true;
        }

        @Override
        public void fields(Message part) {
            encode(() -> part.writeTo(out));
        }

        @Override
        public void element(Descriptors.FieldDescriptor field, Supplier<Message> value) {
            response.pace();
            encode(() -> out.writeMessage(field.getNumber(), value.get()));
        }

        @Override
        public void begin(Descriptors.FieldDescriptor field) {
            encode(() -> {
                out.writeTag(field.getNumber(), WireFormat.WIRETYPE_LENGTH_DELIMITED);
                out.writeUInt64NoTag(nestedSizes.next());
            });
        }

        @Override
        public void end() {}
    }
}
