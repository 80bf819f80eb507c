package dev.raftd.ctl.command.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.ErrorCode;
import dev.raftd.api.LeaseBatchResponse;
import dev.raftd.api.LeaseResponse;
import dev.raftd.api.Outcome;
import dev.raftd.api.Paths;
import dev.raftd.api.TxnResponse;
import dev.raftd.ctl.client.FakeMember;
import dev.raftd.ctl.command.Ctl.Run;
import dev.raftd.ctl.command.Ctl;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// How `import` deals with answers that a real member gives only rarely.
final class ImportCommandTest {
    private static final String TXN = "POST " + Paths.TXN;
    private static final String BATCH = "POST " + Paths.LEASE_BATCH;
    private static final String GRANT = "POST " + Paths.LEASES;
    private static final TxnResponse DONE = new TxnResponse(7, true, List.of());
    private static final String FIRST = "{\"key\":\"k\",\"value\":\"v\",\"lease\":\"a\",\"ttlSeconds\":5}\n";
    private static final String SECOND = "{\"key\":\"l\",\"value\":\"v\",\"lease\":\"b\",\"ttlSeconds\":5}\n";

    private final FakeMember member = new FakeMember();

    @AfterEach
    void close() {
        member.close();
    }

    private Run run(String input) {
        return Ctl.at(member.url()).input(input).run("import");
    }

    private List<String> requests() {
        return member.requests().stream().map(request -> request.getMethod() + " " + request.getTarget()).toList();
    }

    @Test
    void aLeaseThatEndsBeforeTheWriteIsGrantedAgain() {
        member.on(BATCH, new LeaseBatchResponse(List.of())).on(TXN, DONE).refuse(TXN, ErrorCode.LEASE_NOT_FOUND, Outcome.NOT_APPLIED)
                .on(TXN, DONE);

        assertThat(run(FIRST).out()).startsWith("wrote 1 keys");
        assertThat(requests()).containsExactly(TXN, BATCH, TXN, TXN, BATCH, TXN);
    }

    @Test
    void theFailedGrantsOfABatchAreRepeated() {
        member.on(BATCH, new LeaseBatchResponse(List.of("b"))).on(BATCH, new LeaseBatchResponse(List.of())).on(TXN, DONE);

        assertThat(run(FIRST + SECOND).out()).startsWith("wrote 2 keys");
        assertThat(requests()).containsExactly(TXN, BATCH, BATCH, TXN);
    }

    @Test
    void aMemberWithoutBatchesGrantsOneLeaseAtATime() {
        member.refuse(BATCH, ErrorCode.METHOD_NOT_ALLOWED, null).refuse(GRANT, ErrorCode.LEASE_EXISTS, Outcome.NOT_APPLIED)
                .on(GRANT, new LeaseResponse("b", 5, 5, List.of())).on(TXN, DONE);

        assertThat(run(FIRST + SECOND).out()).startsWith("wrote 2 keys");
        assertThat(requests()).containsExactly(TXN, BATCH, GRANT, GRANT, TXN);
    }

    @Test
    void aKeyThatKeepsChangingIsReported() {
        member.on(TXN, new TxnResponse(7, false, List.of()));

        Run run = run("{\"key\":\"k\",\"value\":\"v\"}");

        assertThat(run.status()).isEqualTo(5);
        assertThat(run.err()).contains("such as k, were left");
    }

    @Test
    void anUnknownOutcomeNamesTheFirstLineOfTheBatch() {
        member.on(BATCH, new LeaseBatchResponse(List.of())).on(TXN, DONE).refuse(TXN, ErrorCode.TIMEOUT, Outcome.UNKNOWN);

        assertThat(run(FIRST + SECOND).err()).contains("line 1 (key k)", "0 keys were written", "the last batch may have been written");
    }
}
