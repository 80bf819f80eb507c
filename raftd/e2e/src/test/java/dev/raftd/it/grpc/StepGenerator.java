package dev.raftd.it.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.raftd.server.protocol.etcd.EtcdApi;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/// Generates random steps with all options of all requests, including invalid ones. It uses only a few keys and leases, so that steps
/// affect each other. It leaves out requests that would show a [KnownDifference].
public final class StepGenerator {
    private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);
    /// At most 12 keys, including the one that [Comparison] writes first; see [KnownDifference#ORDER_OF_TIES].
    private static final List<ByteString> KEYS = Stream.concat(
            Stream.of("a", "b", "c", "aa", "ab", "b\0", "k1", "k2").map(ByteString::copyFromUtf8),
            Stream.of(ZERO, ByteString.copyFrom(new byte[]{(byte) 0xFF}), ByteString.copyFrom(new byte[]{(byte) 0xFF, 0}))).toList();
    private static final long LONG_AGO = 1_000_000;
    private static final int LEASES = 4;
    private static final int STREAMS = 3;
    private static final int UNKNOWN_ENUM = 9;
    private static final int DEPTH_MAX = 3;
    private static final int OPERATIONS_TOO_MANY = 129;
    private static final int REQUEST_BYTES_TOO_MANY = (3 << 19) + 1;

    private final SplittableRandom random;
    /// Whether the sequence contains compactions. If so, watches do not start at revisions that could be compacted soon; see
    /// [KnownDifference#WATCH_BEFORE_COMPACTION].
    private final boolean compacts;
    /// Whether the current transaction may contain puts that keep a value or lease. If not, it may contain deletes without an upper bound.
    /// See [KnownDifference#PUT_AFTER_UNBOUNDED_DELETE].
    private boolean keeps = true;

    private StepGenerator(long seed) {
        random = new SplittableRandom(seed);
        compacts = random.nextBoolean();
    }

    public static List<Step> sequence(long seed, int length) {
        StepGenerator generator = new StepGenerator(seed);
        List<Step> steps = new ArrayList<>();
        while (steps.size() < length) {
            steps.add(generator.step());
        }
        return steps;
    }

    private Step step() {
        int kind = random.nextInt(1_000);
        keeps = true;
        if (kind < 260) {
            EtcdApi.PutRequest put = put();
            // avoids KnownDifference.PUT_WITH_TWO_ERRORS
            return new Step.Call(Method.PUT, put.getIgnoreValue() ? put.toBuilder().clearLease().build() : put);
        }
        if (kind < 340) {
            return new Step.Call(Method.DELETE, delete());
        }
        if (kind < 660) {
            return new Step.Call(Method.RANGE, range());
        }
        if (kind < 820) {
            keeps = random.nextBoolean();
            return new Step.Call(Method.TXN, transaction(DEPTH_MAX));
        }
        return kind < 945 ? lease() : kind < 970 ? watch() : maintenance();
    }

    private boolean oneIn(int n) {
        return random.nextInt(n) == 0;
    }

    private <T> T any(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }

    private ByteString key() {
        return oneIn(60) ? ByteString.EMPTY : any(KEYS);
    }

    private ByteString end() {
        return switch (random.nextInt(6)) {
            case 0, 1 -> ByteString.EMPTY;
            case 2 -> ZERO;
            default -> any(KEYS);
        };
    }

    private ByteString value() {
        return oneIn(8) ? ByteString.EMPTY : ByteString.copyFromUtf8(Integer.toString(random.nextInt(30)));
    }

    /// Returns mostly 0, which stands for no revision, and otherwise mostly a recent revision.
    private long revision() {
        return oneIn(4) ? age() : oneIn(50) ? -1 : 0;
    }

    private long age() {
        return 1 + random.nextInt(1 + random.nextInt(60));
    }

    private long leaseId() {
        return oneIn(30) ? random.nextInt(-2, 0) : random.nextInt(LEASES + 1);
    }

    // Keys.

    private EtcdApi.PutRequest put() {
        EtcdApi.PutRequest.Builder put = EtcdApi.PutRequest.newBuilder().setKey(key()).setValue(value()).setPrevKv(oneIn(3));
        if (oneIn(4)) {
            put.setLease(leaseId());
        }
        if (keeps && oneIn(10)) {
            put.setIgnoreValue(true);
            if (!oneIn(5)) {
                put.clearValue();
            }
        }
        if (keeps && oneIn(10)) {
            put.setIgnoreLease(true);
            if (!oneIn(5)) {
                put.clearLease();
            }
        }
        return oneIn(2_000) ? put.setValue(ByteString.copyFrom(new byte[REQUEST_BYTES_TOO_MANY])).build() : put.build();
    }

    private EtcdApi.DeleteRangeRequest delete() {
        ByteString end = oneIn(2) ? ByteString.EMPTY : end();
        return EtcdApi.DeleteRangeRequest.newBuilder().setKey(key()).setRangeEnd(keeps && end.equals(ZERO) ? ByteString.EMPTY : end)
                .setPrevKv(oneIn(2)).build();
    }

    private EtcdApi.RangeRequest range() {
        EtcdApi.RangeRequest.Builder range = EtcdApi.RangeRequest.newBuilder().setKey(key()).setRangeEnd(end()).setRevision(revision())
                .setSerializable(oneIn(4)).setKeysOnly(oneIn(6)).setCountOnly(oneIn(8));
        if (oneIn(3)) {
            range.setLimit(random.nextInt(-1, 6));
        }
        if (oneIn(2)) {
            // avoids KnownDifference.UNKNOWN_SORT_ORDER and LIMIT_WITHOUT_SORT_ORDER
            range.setSortOrderValue(range.getLimit() > 0 ? random.nextInt(1, 3) : random.nextInt(3)).setSortTargetValue(random.nextInt(5));
        }
        if (oneIn(5)) {
            range.setMinModRevision(age());
        }
        if (oneIn(5)) {
            range.setMaxModRevision(age());
        }
        if (oneIn(5)) {
            range.setMinCreateRevision(age());
        }
        if (oneIn(5)) {
            range.setMaxCreateRevision(age());
        }
        return range.build();
    }

    // Transactions.

    private EtcdApi.TxnRequest transaction(int depth) {
        EtcdApi.TxnRequest.Builder transaction = EtcdApi.TxnRequest.newBuilder();
        for (int i = random.nextInt(3); i > 0; i--) {
            transaction.addCompare(compare());
        }
        for (int i = oneIn(300) ? OPERATIONS_TOO_MANY : random.nextInt(4); i > 0; i--) {
            transaction.addSuccess(operation(depth));
        }
        for (int i = random.nextInt(3); i > 0; i--) {
            transaction.addFailure(operation(depth));
        }
        return transaction.build();
    }

    private EtcdApi.Compare compare() {
        EtcdApi.Compare.Builder compare = EtcdApi.Compare.newBuilder().setKey(key())
                .setResultValue(oneIn(40) ? UNKNOWN_ENUM : random.nextInt(4));
        if (oneIn(3)) {
            compare.setRangeEnd(end());
        }
        int target = random.nextInt(5);
        compare.setTargetValue(oneIn(40) ? UNKNOWN_ENUM : oneIn(40) ? random.nextInt(5) : target);
        return (switch (target) {
            case 0 -> compare.setVersion(random.nextInt(4));
            case 1 -> compare.setCreateRevision(oneIn(3) ? 0 : age());
            case 2 -> compare.setModRevision(oneIn(3) ? 0 : age());
            case 3 -> compare.setValue(value());
            default -> compare.setLease(leaseId());
        }).build();
    }

    private EtcdApi.RequestOp operation(int depth) {
        EtcdApi.RequestOp.Builder operation = EtcdApi.RequestOp.newBuilder();
        return (switch (random.nextInt(10)) {
            case 0, 1, 2, 3 -> operation.setRequestPut(put());
            case 4, 5 -> operation.setRequestDeleteRange(delete());
            // avoids KnownDifference.NEGATIVE_REVISION_IN_TRANSACTION
            case 6, 7 -> operation.setRequestRange(range().toBuilder().setRevision(oneIn(4) ? age() : 0));
            default -> depth == 0 || oneIn(50) ? operation : operation.setRequestTxn(transaction(depth - 1));
        }).build();
    }

    // Leases.

    private Step lease() {
        long id = leaseId();
        return switch (random.nextInt(8)) {
            case 0, 1, 2 ->
                new Step.Call(Method.GRANT, EtcdApi.LeaseGrantRequest.newBuilder().setID(id == 0 ? 1 : id).setTTL(ttl()).build());
            case 3 -> new Step.Call(Method.REVOKE, EtcdApi.LeaseRevokeRequest.newBuilder().setID(id).build());
            case 4 -> new Step.Call(Method.KEEP_ALIVE, EtcdApi.LeaseKeepAliveRequest.newBuilder().setID(id).build());
            case 5 -> new Step.Call(Method.LEASES, EtcdApi.LeaseLeasesRequest.getDefaultInstance());
            default -> new Step.Call(Method.TIME_TO_LIVE, EtcdApi.LeaseTimeToLiveRequest.newBuilder().setID(id).setKeys(oneIn(2)).build());
        };
    }

    /// Long enough not to expire during the test.
    private long ttl() {
        return oneIn(30) ? 9_000_000_001L : random.nextInt(1_000, 9_000);
    }

    // Watches.

    private Step watch() {
        EtcdApi.WatchRequest.Builder request = EtcdApi.WatchRequest.newBuilder();
        if (oneIn(6)) {
            request.setCancelRequest(EtcdApi.WatchCancelRequest.newBuilder().setWatchId(random.nextInt(-1, 6)));
        } else {
            EtcdApi.WatchCreateRequest.Builder create = EtcdApi.WatchCreateRequest.newBuilder().setKey(key()).setRangeEnd(end())
                    .setPrevKv(oneIn(2)).setFragment(oneIn(3)).setProgressNotify(oneIn(3));
            if (oneIn(2)) {
                // avoids KnownDifference.NEGATIVE_WATCH_REVISION
                create.setStartRevision(compacts ? LONG_AGO : age());
            }
            if (oneIn(3)) {
                create.setWatchId(random.nextInt(1, 6));
            }
            if (oneIn(4)) {
                create.addFiltersValue(oneIn(10) ? UNKNOWN_ENUM : random.nextInt(2));
            }
            request.setCreateRequest(create);
        }
        return new Step.Watch(random.nextInt(STREAMS), request.build());
    }

    // Maintenance.

    private Step maintenance() {
        Message none = EtcdApi.RangeRequest.getDefaultInstance();
        return switch (random.nextInt(compacts ? 0 : 4, 10)) {
            case 0 -> new Step.Call(Method.MISSING, none);
            // older revisions may or may not be compacted yet
            case 1, 2, 3 -> new Step.Call(Method.COMPACT, EtcdApi.CompactionRequest.newBuilder()
                    .setRevision(oneIn(20) ? random.nextInt(-1, 1) : age()).setPhysical(true).build());
            default -> new Step.Call(Method.HASH_KV, EtcdApi.HashKVRequest.newBuilder().setRevision(oneIn(2) ? age() : 0).build());
        };
    }
}
