package dev.raftd.it.follow;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Bytes;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.EntryType;
import dev.raftd.server.protocol.etcd.EtcdApi;
import dev.raftd.server.protocol.etcd.EtcdDatabase;
import dev.raftd.server.store.kv.AuthCommand;
import dev.raftd.server.store.kv.Command;
import dev.raftd.server.store.kv.CommandCodec;
import dev.raftd.server.store.kv.KvStore;
import dev.raftd.server.store.kv.Proposal;
import dev.raftd.server.store.kv.ProposalOrigin;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.server.store.kv.Write;
import java.io.ByteArrayOutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A real etcd restores, compacts, defragments and changes snapshots whose trees end at each boundary of pages and levels. bbolt notices a
/// malformed tree only when it rebalances a page, so each case first deletes a part of the last leaf.
final class SnapshotShapesIT {
    /// The children that fit into a branch page of the bucket `key`.
    private static final int FANOUT = 123;

    private final KvStore store = new KvStore();
    private final CopySite site;

    SnapshotShapesIT(@TempDir Path dir) {
        site = new CopySite(dir);
    }

    @BeforeAll
    static void needsEtcd() {
        CopySite.assumeEtcd();
    }

    @AfterEach
    void stop() throws Exception {
        site.close();
    }

    @Test
    @Tag("gate")
    void etcdStartsWithOneLeafMoreThanABranchHolds() throws Exception {
        fill(FANOUT + 1);
        check(restore("--bump-revision=1000000", "--mark-compacted"));
    }

    static IntStream leafCounts() {
        return IntStream.of(2, FANOUT, 2 * FANOUT, FANOUT * FANOUT, FANOUT * (FANOUT + 1))
                .flatMap(full -> IntStream.rangeClosed(full - 1, full + 2));
    }

    @ParameterizedTest
    @MethodSource("leafCounts")
    @Tag("full")
    @Tag("soak-etcd")
    void keysAroundEachBoundaryOfBranchesAndLevels(int leaves) throws Exception {
        fill(leaves);
        check(restore());
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2_048, 4_096, 8_192, 65_536})
    @Tag("full")
    @Tag("soak-etcd")
    void valuesAroundEachBoundaryOfPages(int boundary) throws Exception {
        for (int bytes = Math.max(0, boundary - 130); bytes < boundary; bytes++) {
            put("k" + bytes, bytes);
        }
        check(restore("--bump-revision=1000000", "--mark-compacted"));
    }

    /// A tombstone's key is one byte longer, so fewer fit into a branch. Each of these long keys takes a leaf, and so does its tombstone.
    @ParameterizedTest
    @ValueSource(ints = {119, 120, 121, 122, 123, 124})
    @Tag("full")
    @Tag("soak-etcd")
    void tombstonesAroundTheBoundaryOfABranch(int leaves) throws Exception {
        for (int i = 0; i < 50; i++) {
            put("t".repeat(3_000) + i, 0);
            apply(Write.delete(Bytes.utf8("t".repeat(3_000) + i)));
        }
        fill(leaves - 100);
        check(restore());
    }

    /// A leaf holds 127 of these leases, and a branch 170 leaves.
    @ParameterizedTest
    @ValueSource(ints = {127, 128, 170 * 127, 170 * 127 + 2, 171 * 127 + 2})
    @Tag("full")
    @Tag("soak-etcd")
    void leasesAroundEachBoundary(int leases) throws Exception {
        long firstId = 100_000;
        for (int i = 0; i < leases; i++) {
            apply(new Command.GrantLease(firstId + i, 100_000));
        }
        StoreProcess etcd = restore();
        etcd.revoke(firstId + leases - 1);
        check(etcd);
        assertThat(etcd.etcdctl("lease", "list")).startsWith("found " + (leases - 1) + " leases");
    }

    /// Long names make deep trees, with branches that overflow their page.
    @ParameterizedTest
    @CsvSource({"10, 900", "34, 900", "42, 900", "3, 3000", "9, 3000", "7, 32768"})
    @Tag("full")
    @Tag("soak-etcd")
    void rolesWithLongNames(int roles, int nameBytes) throws Exception {
        List<String> names = IntStream.range(10, 10 + roles).mapToObj(i -> i + "r".repeat(nameBytes - 2)).toList();
        names.forEach(name -> apply(new AuthCommand.AddRole(name)));
        StoreProcess etcd = restore();
        etcd.etcdctl("role", "delete", names.getLast());
        check(etcd);
        assertThat(etcd.etcdctl("role", "list").lines()).containsExactlyElementsOf(names.subList(0, roles - 1));
    }

    private void apply(Command command) {
        long index = store.appliedIndex() + 1;
        Proposal proposal = new Proposal(new ProposalOrigin(1, 1, index), null, command);
        store.apply(new Entry(1, index, EntryType.NORMAL, CommandCodec.encode(proposal)));
    }

    private void put(String key, int bytes) {
        apply(Write.put(Bytes.utf8(key), Bytes.of(new byte[bytes])));
    }

    /// Adds leaves, of which a compaction leaves the last one nearly empty.
    private void fill(int leaves) {
        for (int i = 1; i <= leaves; i++) {
            put("k" + i, 2_100);
        }
        put("k" + leaves, 1);
    }

    private StoreProcess restore(String... options) throws Exception {
        var _ = store.publish();
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (StoreView view = store.view()) {
            EtcdDatabase.send(EtcdDatabase.of(view), () -> {}, (chunk, _) -> bytes.writeBytes(chunk));
        }
        Path file = Files.write(site.newPath("snapshot"), bytes.toByteArray());
        // runs bbolt's own check of the file
        CopySite.run(List.of("etcdutl", "snapshot", "status", file.toString()));
        StoreProcess etcd = site.create(CopySite.Launcher.ETCD, 1);
        etcd.restore(file, options);
        return etcd.start("--heartbeat-interval=10", "--election-timeout=100");
    }

    private void check(StoreProcess etcd) throws Exception {
        List<EtcdApi.KeyValue> keys = etcd.keys(0);
        assertThat((long) keys.size()).isEqualTo(store.publish().usage().keys());
        etcd.compact(etcd.put("a", "first"));
        etcd.put("a", "second");
        etcd.compact(etcd.delete("a", "k2"));
        etcd.etcdctl("defrag");
        assertThat(etcd.keys(0)).isEqualTo(keys.stream().filter(kv -> kv.getKey().toStringUtf8().compareTo("k2") >= 0).toList());
        etcd.put("a", "last");
        assertThat(etcd.get("a")).isEqualTo("last");
    }
}
