package dev.raftd.it.follow;

import java.io.IOException;
import org.junit.jupiter.params.provider.CsvSource;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.provider.ValueSource;
import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.it.grpc.Method;
import dev.raftd.server.etcd.EtcdApi;
import org.junit.jupiter.api.Tag;

/// Revisions and batches that exceed a fragment, a log entry, a message or the copy's heap.
@Tag("full")
@Tag("soak-etcd")
final class LargeRevisionsIT extends CopySiteFixture {
    private static final String MANY_OPERATIONS = "--max-txn-ops=10000";

    private static void fill(StoreProcess source, int keys, int keyBytes, long lease) throws InterruptedException {
        int step = Math.min(5_000, 1_000_000 / keyBytes);
        for (int first = 0; first < keys; first += step) {
            source.putAll(IntStream.range(first, first + step)
                    .mapToObj(i -> StoreProcess.putOf("k".repeat(keyBytes - 8) + (10_000_000 + i), "").toBuilder().setLease(lease).build()));
        }
    }

    private StoreProcess copyOf(StoreProcess source, int heapMib) throws IOException {
        StoreProcess copy = site.create(CopySite.Launcher.RAFTD_START, 1);
        copy.javaOptions("-Xmx" + heapMib + "m");
        return copy.start(CopySite.follow(source));
    }

    private static void assertCatchesUp(StoreProcess copy, StoreProcess source) throws InterruptedException {
        copy.awaitRevision(source.put("after", "1"));
        assertThat(copy.hash()).isEqualTo(source.hash());
    }

    @Test
    @Tag("gate")
    void aForwardingCopyServesAfterOneDeletionOfManyKeys() throws Exception {
        StoreProcess etcd = site.etcd(MANY_OPERATIONS);
        fill(etcd, 100_000, 10, 0);
        StoreProcess copy = site.copyOf(etcd).forward();
        copy.awaitRevision(etcd.delete("k", "l"));
        copy.put("forwarded", "1");
        assertThat(copy.get("forwarded")).isEqualTo("1");
        assertCatchesUp(copy, etcd);
    }

    @ParameterizedTest
    @CsvSource({"1000000, 10, 400", "10000, 10000, 400"})
    void aDeletionOfAlmostAFullIndexIsCopiedAndResumed(int keys, int keyBytes, int heapMib) throws Exception {
        StoreProcess etcd = site.etcd(MANY_OPERATIONS, "--election-timeout=20000");
        fill(etcd, keys, keyBytes, 0);
        StoreProcess copy = copyOf(etcd, heapMib);
        long revision = etcd.delete("k", "l");
        copy.awaitRevision(revision);
        copy.restart();
        etcd.compact(revision);
        assertCatchesUp(copy, etcd);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRevocationOfManyKeysIsCopied(boolean isRaftd) throws Exception {
        StoreProcess source = isRaftd ? site.raftd(MANY_OPERATIONS) : site.etcd(MANY_OPERATIONS);
        long lease = source.grant(3_600);
        fill(source, 100_000, 20, lease);
        StoreProcess copy = site.copyOf(source);
        source.revoke(lease);
        assertCatchesUp(copy, source);
    }

    @Test
    void aBacklogOfLargeValuesMayExceedTheHeap() throws Exception {
        StoreProcess etcd = site.etcd("--max-request-bytes=11000000");
        StoreProcess copy = copyOf(etcd, 256);
        copy.kill();
        for (int i = 0; i < 300; i++) {
            etcd.put("k", "v".repeat(i % 100 == 0 ? 10 << 20 : 1 << 20));
        }
        copy.restart();
        assertCatchesUp(copy, etcd);
    }
}
