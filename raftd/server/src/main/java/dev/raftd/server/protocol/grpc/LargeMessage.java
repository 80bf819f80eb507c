package dev.raftd.server.protocol.grpc;

import com.google.protobuf.Descriptors;
import com.google.protobuf.Message;
import java.util.function.Supplier;

/// A response that is too large to build in memory. It describes its fields one by one, as often as it is asked.
@FunctionalInterface
public interface LargeMessage {
    void describe(FieldWriter out);

    /// Receives the fields of a message. The elements of a repeated field must follow each other.
    interface FieldWriter {
        /// Whether the order and the bytes of repeated fields matter. They do not while the message is measured.
        boolean needsOrder();

        /// The fields that are set in `part`, which has the type of the current message.
        void fields(Message part);

        /// A field of a message type, or one element of it if it is repeated.
        ///
        /// @param value called after the wait for memory, because it may load a large value
        void element(Descriptors.FieldDescriptor field, Supplier<Message> value);

        /// Like [#element], for a value whose fields follow up to the matching [#end].
        void begin(Descriptors.FieldDescriptor field);

        void end();
    }
}
