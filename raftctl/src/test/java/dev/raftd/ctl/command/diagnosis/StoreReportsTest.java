package dev.raftd.ctl.command.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Bytes;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.KeyValue;
import dev.raftd.api.LeaseResponse;
import dev.raftd.api.RangeResponse;
import dev.raftd.ctl.client.FakeMember;
import dev.raftd.ctl.client.Samples;
import dev.raftd.ctl.command.Ctl.Run;
import dev.raftd.ctl.command.Ctl;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Checks the reports of `raftctl why` on locks, leases and watches.
class StoreReportsTest {
    private final FakeMember member = new FakeMember();

    @AfterEach
    void close() {
        member.close();
    }

    private Run why(String... words) {
        return Ctl.at(member.url()).run(words);
    }

    private void lease(String id, long remaining) {
        member.on("GET /v1/leases/" + id, new LeaseResponse(id, 10, remaining, List.of(Bytes.utf8("job/" + id))));
    }

    private static KeyValue client(long lease, long created) {
        String id = Long.toHexString(lease);
        return new KeyValue(Bytes.utf8("job/" + id), Bytes.utf8("host-" + id), created, created, 1, lease);
    }

    @Test
    void lockReportListsTheHolderAndTheWaitingClientsInOrder() {
        member.on("GET /v1/kv?prefix=job%2F&limit=1000&serializable=false",
                new RangeResponse(9, 9, List.of(client(0xa, 8), client(0xb, 5), client(0xc, 9)), null));
        lease("a", 9);
        lease("b", 2);
        member.refuse("GET /v1/leases/c", ErrorCode.LEASE_NOT_FOUND, null);
        assertThat(why("why", "--lock", "job").out()).isEqualTo("""
                job is held by client job/b; 1 client is waiting
                its host, user and age are unknown

                CLIENT  TOKEN  LEASE ENDS IN  RENEWED  VALUE
                job/b       5  2 of 10 s      8 s ago  host-b
                job/a       8  9 of 10 s      1 s ago  host-a

                next      wait: the holder has stopped renewing its lease; the next client gets the lock in 2 s
                """);
    }

    @Test
    void lockReportSaysThatTheLockIsFree() {
        member.on("GET /v1/kv?prefix=job%2F&limit=1000&serializable=false", new RangeResponse(9, 9, List.of(), null));
        assertThat(why("why", "--lock", "job").out()).isEqualTo("job is free, and no client is waiting for it\n");
    }

    /// Keys of the lock `job/night` and of applications can also start with `job/`.
    @Test
    void otherKeysWithTheSamePrefixAreClients() {
        KeyValue other = new KeyValue(Bytes.utf8("job/night/d"), Bytes.EMPTY, 3, 3, 1, 0xd);
        KeyValue plain = new KeyValue(Bytes.utf8("job/0"), Bytes.EMPTY, 4, 4, 1, 0);
        member.on("GET /v1/kv?prefix=job%2F&limit=1000&serializable=false",
                new RangeResponse(9, 9, List.of(plain, client(0xa, 8), other), null));
        lease("a", 9);
        member.refuse("GET /v1/leases/d", ErrorCode.LEASE_NOT_FOUND, null);
        assertThat(why("why", "--lock", "job").out()).startsWith("job is held by the key job/0, which has no lease; 1 client is waiting")
                .contains("never expires");
    }

    @Test
    void leaseReportWarnsIfTheClientStoppedRenewing() {
        lease("b", 2);
        lease("a", 9);
        assertThat(why("why", "--lease", "b").out()).startsWith("lease b (TTL 10 s) ends in 2 s: its client has not renewed it for 8 s\n")
                .contains("\n  job/b\n", "next      check whether the client is running");
        assertThat(why("why", "--lease", "a").out()).startsWith("lease a (TTL 10 s) ends in 9 s unless its client renews it\n")
                .doesNotContain("next");
    }

    @Test
    void watchReportListsWatchesByMember() {
        member.on("GET /v1/why?index=0", Samples.evidence(Samples.status(1, 1, 122, 122), Samples.member(1, member.url(), true)));
        assertThat(why("why", "--watches").out()).startsWith("every watch has reported all changes\n\nMEMBER  WATCHES  BEHIND");
        assertThat(why("why", "--watches", "--read").status()).isEqualTo(2);
    }
}
