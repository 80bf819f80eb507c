package dev.raftd.it.follow;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.FollowStatus;
import dev.raftd.server.protocol.etcd.EtcdApi;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Histories in which etcd's hash has special cases. No verification may stop an equal copy.
final class CopyHashIT extends CopySiteFixture {
    private static EtcdApi.RequestOp put(String key) {
        return EtcdApi.RequestOp.newBuilder().setRequestPut(StoreProcess.putOf(key, "1")).build();
    }

    /// etcd lets a range without an end overlap the puts of its transaction.
    private static EtcdApi.RequestOp deleteFrom(String key) {
        return EtcdApi.RequestOp.newBuilder()
                .setRequestDeleteRange(
                        EtcdApi.DeleteRangeRequest.newBuilder().setKey(StoreProcess.bytes(key)).setRangeEnd(StoreProcess.ALL))
                .build();
    }

    private static void assertVerified(StoreProcess copy, Object history) throws Exception {
        FollowStatus.VerifyResult result = copy.verify();
        assertThat(result.verdict()).as("%s after %s", result.detail(), history).isEqualTo("equal");
    }

    @Test
    @Tag("soak-etcd")
    void aRevisionMayPutAndDeleteTheSameKey() throws Exception {
        StoreProcess etcd = site.etcd("--quota-backend-bytes=" + (64 << 20));
        StoreProcess copy = site.copyOf(etcd, "--quota=32MiB").forward();
        copy.compact(etcd.commit(List.of(put("a"), deleteFrom("a"))));
        etcd.await("the compaction", () -> etcd.member().output().contains("finished scheduled compaction"));
        assertVerified(copy, "a put and a deletion");
        copy.compact(etcd.put("a", "1"));
        etcd.commit(List.of(deleteFrom("a"), put("a")));
        assertVerified(copy, "a deletion and a put");
        copy.awaitFollow("the warning", status -> status.warnings().toString().contains("the source may grow to 64 MiB"));
    }

    @Test
    @Tag("full")
    @Tag("soak-etcd")
    void aCompactionAtRevisionZeroDoesNotHideTheHash() throws Exception {
        StoreProcess etcd = site.etcd();
        etcd.put("a", "1");
        etcd.compact(0);
        assertVerified(site.copyOf(etcd), "the compaction");
    }

    @Test
    @Tag("full")
    @Tag("soak-etcd")
    void aRunningCompactionOfAllKeysProvesNoDifference() throws Exception {
        StoreProcess etcd = site.etcd("--experimental-compaction-batch-limit=1", "--experimental-compaction-sleep-interval=1h");
        etcd.commit(List.of(put("a"), put("b"), put("c")));
        etcd.etcdctl("compact", Long.toString(etcd.commit(List.of(deleteFrom("a")))));
        StoreProcess copy = site.copyOf(etcd);
        assertThat(copy.verify().verdict()).isEqualTo("unknown");
        etcd.put("a", "2");
        assertVerified(copy, "a new key");
    }

    @Test
    @Tag("full")
    @Tag("soak-etcd")
    void randomTransactionsAndCompactionsKeepTheHashesEqual() throws Exception {
        StoreProcess etcd = site.etcd();
        StoreProcess copy = site.copyOf(etcd);
        Random random = new Random(1);
        List<String> history = new ArrayList<>();
        for (int round = 1; round <= 80; round++) {
            List<String> steps = new ArrayList<>(List.of("+a", "+b", "-a", "-a", "-b"));
            Collections.shuffle(steps, random);
            steps = steps.subList(0, 1 + random.nextInt(4));
            long before = etcd.revision();
            long revision = etcd
                    .commit(steps.stream().map(s -> s.startsWith("+") ? put(s.substring(1)) : deleteFrom(s.substring(1))).toList());
            history.add(String.join("", steps));
            copy.awaitRevision(revision);
            // etcd's compaction loses a put that follows a deletion of its key in the compacted revision
            if (revision > before && random.nextBoolean() && !history.getLast().matches(".*-.*\\+(?!.*-a).*")) {
                etcd.compact(revision);
                history.add("compaction");
                if (round % 10 == 0) {
                    copy.restart();
                }
            }
            assertVerified(copy, history.subList(Math.max(0, history.size() - 6), history.size()));
        }
    }
}
