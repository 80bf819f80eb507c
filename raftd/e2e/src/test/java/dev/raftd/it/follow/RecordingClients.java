package dev.raftd.it.follow;

import static dev.raftd.simulation.check.OperationOutcome.NO_INDEX;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.raftd.api.Bytes;
import dev.raftd.api.KeyValue;
import dev.raftd.it.grpc.EtcdClient.Answer;
import dev.raftd.it.grpc.Method;
import dev.raftd.server.protocol.etcd.EtcdApi;
import dev.raftd.server.store.kv.KeyWrite;
import dev.raftd.simulation.check.History;
import dev.raftd.simulation.check.HistoryRecorder;
import dev.raftd.simulation.check.OperationOutcome;
import dev.raftd.simulation.check.OperationRequest;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;

/// Clients that read, put and delete a few keys through etcd's API, and their history. Thread-safe.
final class RecordingClients {
    private static final int KEYS = 3;
    private static final Duration PAUSE = Duration.ofMillis(10);

    private final HistoryRecorder recorder = new HistoryRecorder();
    /// The source of process numbers and of values, which must both be unique.
    private final AtomicLong numbers = new AtomicLong();

    RepeatedCall start(StoreProcess server, SplittableRandom random) {
        return new RepeatedCall(server, PAUSE, new RandomClient(random)::run);
    }

    synchronized History history() {
        return recorder.history();
    }

    private synchronized int begin(long process, OperationRequest request) {
        return recorder.begin(process, request, System.nanoTime());
    }

    private synchronized void end(int operation, OperationOutcome outcome) {
        recorder.end(operation, outcome, System.nanoTime());
    }

    private final class RandomClient {
        private final SplittableRandom random;
        /// The modification revision of each key at the last read.
        private final Map<Bytes, Long> seen = new HashMap<>();
        private long process = numbers.incrementAndGet();

        RandomClient(SplittableRandom random) {
            this.random = random;
        }

        /// Returns whether a write has succeeded.
        boolean run(StoreProcess server) throws InterruptedException {
            Bytes key = Bytes.utf8("key" + random.nextInt(KEYS));
            if (random.nextBoolean()) {
                int operation = begin(process, new OperationRequest.Get(key, false));
                end(operation, read(server, key));
                return false;
            }
            long ifRevision = random.nextBoolean() ? KeyWrite.UNCONDITIONAL : seen.getOrDefault(key, KeyWrite.ABSENT);
            KeyWrite write = random.nextInt(5) == 0
                    ? KeyWrite.delete(key, ifRevision)
                    : KeyWrite.put(key, Bytes.utf8(Long.toString(numbers.incrementAndGet())), ifRevision);
            int operation = begin(process, new OperationRequest.WriteRequest(write, null));
            OperationOutcome outcome = outcomeOf(server.send(Method.TXN, transaction(write)));
            end(operation, outcome);
            if (outcome instanceof OperationOutcome.Unknown) {
                process = numbers.incrementAndGet();
            }
            return outcome instanceof OperationOutcome.WriteOutcome;
        }

        private OperationOutcome read(StoreProcess server, Bytes key) throws InterruptedException {
            if (!(server.send(Method.RANGE, StoreProcess.keyOf(key.toString())) instanceof Answer.Response(EtcdApi.RangeResponse range))) {
                return new OperationOutcome.NotApplied();
            }
            KeyValue found = range.getKvsList().stream().findFirst().map(kv -> new KeyValue(key, Bytes.of(kv.getValue().toByteArray()),
                    kv.getCreateRevision(), kv.getModRevision(), kv.getVersion(), 0)).orElse(null);
            seen.put(key, found == null ? KeyWrite.ABSENT : found.modRevision());
            return new OperationOutcome.GetOutcome(NO_INDEX, range.getHeader().getRevision(), found);
        }
    }

    /// Both branches read the key first.
    private static EtcdApi.TxnRequest transaction(KeyWrite write) {
        ByteString key = ByteString.copyFrom(write.key().array());
        EtcdApi.RequestOp read = EtcdApi.RequestOp.newBuilder().setRequestRange(EtcdApi.RangeRequest.newBuilder().setKey(key)).build();
        EtcdApi.TxnRequest.Builder transaction = EtcdApi.TxnRequest.newBuilder().addSuccess(read).addFailure(read);
        if (write.isPut()) {
            transaction.addSuccessBuilder().getRequestPutBuilder().setKey(key).setValue(ByteString.copyFrom(write.value().array()));
        } else {
            transaction.addSuccessBuilder().getRequestDeleteRangeBuilder().setKey(key);
        }
        if (write.ifRevision() != KeyWrite.UNCONDITIONAL) {
            transaction.addCompareBuilder().setKey(key).setTarget(EtcdApi.Compare.CompareTarget.MOD).setModRevision(write.ifRevision());
        }
        return transaction.build();
    }

    private static OperationOutcome outcomeOf(Answer answer) {
        if (answer instanceof Answer.Response(EtcdApi.TxnResponse done)) {
            EtcdApi.RangeResponse before = done.getResponses(0).getResponseRange();
            boolean existed = before.getKvsCount() > 0;
            return done.getSucceeded()
                    ? new OperationOutcome.WriteOutcome(NO_INDEX, 0, done.getHeader().getRevision(), existed)
                    : new OperationOutcome.CompareFailed(NO_INDEX, existed ? before.getKvs(0).getModRevision() : KeyWrite.ABSENT);
        }
        if (answer.text().equals(StoreProcess.FENCED) || answer.text().contains("this copy cannot forward the call")) {
            return new OperationOutcome.NotApplied();
        }
        assertThat(answer.text()).matches("(UNAVAILABLE|DEADLINE_EXCEEDED): .*");
        return new OperationOutcome.Unknown();
    }
}
