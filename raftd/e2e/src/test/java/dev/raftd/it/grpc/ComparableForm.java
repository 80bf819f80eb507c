package dev.raftd.it.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import dev.raftd.server.protocol.etcd.EtcdApi;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/// Converts messages so that the responses of raftd and etcd can be compared.
/// A repeated sequence starts at a higher revision of the store. Its steps therefore contain revisions relative to the current one, and
/// responses are compared as if each sequence began at revision [#START].
public final class ComparableForm {
    static final long START = 100;
    /// The current revision of the store in a step. 1 is the next one, which does not exist yet, and larger numbers are older revisions.
    static final long CURRENT = 2;
    private static final int TEXT_MAX = 2_000;

    private ComparableForm() {}

    @FunctionalInterface
    private interface Change {
        Object of(FieldDescriptor field, Object value);
    }

    /// Converts the relative revisions of a request to real ones.
    public static Message absolute(Message request, long current) {
        return map(request, (field, value) -> isRevision(field, value) ? (Object) Math.max(1, current + CURRENT - (Long) value) : value);
    }

    /// Converts the real revisions of a message to comparable ones.
    ///
    /// @param start the store's revision at the beginning of the sequence
    static Message comparable(Message message, long start) {
        return map(sorted(message), (field, value) -> {
            if (KnownDifference.affects(field.getFullName())) {
                return value.equals(-1L) ? value : field.getDefaultValue();
            }
            return isRevision(field, value) ? (Object) ((Long) value - start + START) : value;
        });
    }

    /// Sorts leases and their keys by name; see [KnownDifference#LEASE_ORDER].
    private static Message sorted(Message message) {
        return switch (message) {
            case EtcdApi.LeaseLeasesResponse r -> r.toBuilder().clearLeases()
                    .addAllLeases(r.getLeasesList().stream().sorted(Comparator.comparingLong(EtcdApi.LeaseStatus::getID)).toList()).build();
            case EtcdApi.LeaseTimeToLiveResponse r -> r.toBuilder().clearKeys()
                    .addAllKeys(r.getKeysList().stream().sorted(ByteString.unsignedLexicographicalComparator()).toList()).build();
            default -> message;
        };
    }

    /// Whether this is a revision. 0 means that there is none.
    private static boolean isRevision(FieldDescriptor field, Object value) {
        return value instanceof Long revision && revision > 0 && field.getName().endsWith("revision");
    }

    private static Message map(Message message, Change change) {
        Message.Builder changed = null;
        for (Map.Entry<FieldDescriptor, Object> entry : message.getAllFields().entrySet()) {
            FieldDescriptor field = entry.getKey();
            Object before = entry.getValue();
            Object after = switch (before) {
                case List<?> list when field.getJavaType() == FieldDescriptor.JavaType.MESSAGE ->
                    list.stream().map(m -> map((Message) m, change)).toList();
                case Message m -> map(m, change);
                default -> change.of(field, before);
            };
            if (!after.equals(before)) {
                changed = changed == null ? message.toBuilder() : changed;
                changed.setField(field, after);
            }
        }
        return changed == null ? message : changed.build();
    }

    /// One line of text, truncated to [#TEXT_MAX] characters.
    static String text(Message message) {
        String text = TextFormat.printer().emittingSingleLine(true).printToString(message);
        return "{" + (text.length() > TEXT_MAX ? text.substring(0, TEXT_MAX) + "…" : text) + "}";
    }
}
