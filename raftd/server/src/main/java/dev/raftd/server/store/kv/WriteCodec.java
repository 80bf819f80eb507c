package dev.raftd.server.store.kv;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import dev.raftd.api.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ObjIntConsumer;

/// Encodes transactions.
///
///     write     = count operation*                      run if all compares succeed
///                 count operation*                      run otherwise
///                 count compare*
///     operation = 1 key flags [value] [lease]           put; omits the value or lease if the key keeps its current one
///               | 2 keys returnPrevious                 delete
///               | 3 keys revision filter(4 numbers)     range query
///                   sortTarget descending limit detail
///               | 4 write                               nested transaction
///     compare   = keys relation operand(kind, number or value)
///     keys      = key 0                                 a single key
///               | fromKey 1 toKey                       a range of keys
final class WriteCodec {
    private static final int PUT = 1;
    private static final int DELETE = 2;
    private static final int RANGE = 3;
    private static final int NESTED = 4;
    private static final int KEEPS_VALUE = 1;
    private static final int KEEPS_LEASE = 2;
    private static final int PREVIOUS = 4;
    private static final RangeQuery.Target[] TARGETS = RangeQuery.Target.values();
    private static final RangeQuery.Detail[] DETAILS = RangeQuery.Detail.values();
    private static final Compare.Relation[] RELATIONS = Compare.Relation.values();
    private static final int VERSION = 0;
    private static final int CREATE_REVISION = 1;
    private static final int MOD_REVISION = 2;
    private static final int VALUE = 3;
    private static final int LEASE = 4;

    private WriteCodec() {}

    /// Whether this kind of operation is a put or a delete. In the encoding of both, a key directly follows the kind byte.
    static boolean changesKey(byte kind) {
        return kind == PUT || kind == DELETE;
    }

    static void encode(Write write, CodedOutputStream out) throws IOException {
        encode(write.operations(), out);
        encode(write.otherwise(), out);
        out.writeUInt32NoTag(write.compares().size());
        for (Compare compare : write.compares()) {
            encode(compare, out);
        }
    }

    private static void encode(List<Operation> operations, CodedOutputStream out) throws IOException {
        out.writeUInt32NoTag(operations.size());
        for (Operation operation : operations) {
            switch (operation) {
                case Operation.Put put -> {
                    out.write((byte) PUT);
                    encode(put, out);
                }
                case Operation.Delete delete -> {
                    out.write((byte) DELETE);
                    encode(delete.keys(), out);
                    out.writeBoolNoTag(delete.previous());
                }
                case RangeQuery query -> {
                    out.write((byte) RANGE);
                    encode(query, out);
                }
                case Write nested -> {
                    out.write((byte) NESTED);
                    encode(nested, out);
                }
            }
        }
    }

    private static void encode(Operation.Put put, CodedOutputStream out) throws IOException {
        Bytes value = put.value();
        Long lease = put.lease();
        out.writeByteArrayNoTag(put.key().array());
        out.write((byte) ((value == null ? KEEPS_VALUE : 0) | (lease == null ? KEEPS_LEASE : 0) | (put.previous() ? PREVIOUS : 0)));
        if (value != null) {
            out.writeByteArrayNoTag(value.array());
        }
        if (lease != null) {
            out.writeUInt64NoTag(lease);
        }
    }

    private static void encode(RangeQuery query, CodedOutputStream out) throws IOException {
        encode(query.keys(), out);
        out.writeUInt64NoTag(query.revision());
        out.writeUInt64NoTag(query.filter().minModRevision());
        out.writeUInt64NoTag(query.filter().maxModRevision());
        out.writeUInt64NoTag(query.filter().minCreateRevision());
        out.writeUInt64NoTag(query.filter().maxCreateRevision());
        out.write((byte) query.order().target().ordinal());
        out.writeBoolNoTag(query.order().descending());
        out.writeUInt64NoTag(query.limit());
        out.write((byte) query.detail().ordinal());
    }

    private static void encode(Compare compare, CodedOutputStream out) throws IOException {
        encode(compare.keys(), out);
        out.write((byte) compare.relation().ordinal());
        switch (compare.operand()) {
            case Compare.VersionOperand o -> encode(VERSION, o.version(), out);
            case Compare.CreateRevision o -> encode(CREATE_REVISION, o.revision(), out);
            case Compare.ModRevision o -> encode(MOD_REVISION, o.revision(), out);
            case Compare.LeaseOperand o -> encode(LEASE, o.lease(), out);
            case Compare.Value o -> {
                out.write((byte) VALUE);
                out.writeByteArrayNoTag(o.value().array());
            }
        }
    }

    private static void encode(int kind, long number, CodedOutputStream out) throws IOException {
        out.write((byte) kind);
        out.writeUInt64NoTag(number);
    }

    private static void encode(KeyRange keys, CodedOutputStream out) throws IOException {
        out.writeByteArrayNoTag(keys.from().array());
        out.writeBoolNoTag(!keys.isSingle());
        if (!keys.isSingle()) {
            out.writeByteArrayNoTag(keys.to().array());
        }
    }

    /// @throws IllegalArgumentException if the bytes are not a transaction
    /// @param values receives the value of each put with its position in `in`
    static Write decode(CodedInputStream in, ObjIntConsumer<Bytes> values) throws IOException {
        return readTransaction(in, 1, values);
    }

    private static Write readTransaction(CodedInputStream in, int depth, ObjIntConsumer<Bytes> values) throws IOException {
        if (depth > Write.DEPTH_MAX) {
            throw new IllegalArgumentException("transactions are nested deeper than " + Write.DEPTH_MAX);
        }
        List<Operation> operations = operations(in, depth, values);
        List<Operation> otherwise = operations(in, depth, values);
        int count = in.readUInt32();
        List<Compare> compares = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            compares.add(new Compare(keys(in), readEnum(RELATIONS, in), operand(in)));
        }
        return new Write(compares, operations, otherwise);
    }

    private static List<Operation> operations(CodedInputStream in, int depth, ObjIntConsumer<Bytes> values) throws IOException {
        int count = in.readUInt32();
        List<Operation> operations = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            int kind = in.readRawByte();
            operations.add(switch (kind) {
                case PUT -> put(in, values);
                case DELETE -> new Operation.Delete(keys(in), in.readBool());
                case RANGE -> query(in);
                case NESTED -> readTransaction(in, depth + 1, values);
                default -> throw new IllegalArgumentException("unknown kind of operation " + kind);
            });
        }
        return operations;
    }

    private static Operation put(CodedInputStream in, ObjIntConsumer<Bytes> values) throws IOException {
        Bytes key = Bytes.of(in.readByteArray());
        int flags = in.readRawByte();
        if ((flags & ~(KEEPS_VALUE | KEEPS_LEASE | PREVIOUS)) != 0) {
            throw new IllegalArgumentException("unknown put flags " + flags);
        }
        Bytes value = (flags & KEEPS_VALUE) != 0 ? null : Bytes.of(in.readByteArray());
        if (value != null) {
            values.accept(value, in.getTotalBytesRead() - value.size());
        }
        Long lease = (flags & KEEPS_LEASE) != 0 ? null : (Long) in.readUInt64();
        return new Operation.Put(key, value, lease, (flags & PREVIOUS) != 0);
    }

    private static RangeQuery query(CodedInputStream in) throws IOException {
        KeyRange keys = keys(in);
        long revision = in.readUInt64();
        RangeQuery.Filter filter = new RangeQuery.Filter(in.readUInt64(), in.readUInt64(), in.readUInt64(), in.readUInt64());
        RangeQuery.RangeOrder order = new RangeQuery.RangeOrder(readEnum(TARGETS, in), in.readBool());
        return new RangeQuery(keys, revision, filter, order, in.readUInt64(), readEnum(DETAILS, in));
    }

    private static Compare.Operand operand(CodedInputStream in) throws IOException {
        int kind = in.readRawByte();
        return switch (kind) {
            case VERSION -> new Compare.VersionOperand(in.readUInt64());
            case CREATE_REVISION -> new Compare.CreateRevision(in.readUInt64());
            case MOD_REVISION -> new Compare.ModRevision(in.readUInt64());
            case VALUE -> new Compare.Value(Bytes.of(in.readByteArray()));
            case LEASE -> new Compare.LeaseOperand(in.readUInt64());
            default -> throw new IllegalArgumentException("unknown kind of operand " + kind);
        };
    }

    private static KeyRange keys(CodedInputStream in) throws IOException {
        Bytes from = Bytes.of(in.readByteArray());
        return in.readBool() ? new KeyRange(from, Bytes.of(in.readByteArray())) : KeyRange.of(from);
    }

    private static <T> T readEnum(T[] values, CodedInputStream in) throws IOException {
        int ordinal = in.readRawByte();
        if (ordinal < 0 || ordinal >= values.length) {
            throw new IllegalArgumentException("enum value " + ordinal + " is out of range; it must be below " + values.length);
        }
        return values[ordinal];
    }
}
