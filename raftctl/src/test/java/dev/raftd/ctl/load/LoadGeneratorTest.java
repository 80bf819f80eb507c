package dev.raftd.ctl.load;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.ApiJson;
import dev.raftd.api.Bytes;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.Outcome;
import dev.raftd.ctl.client.ClientSecurity;
import dev.raftd.ctl.client.Endpoint;
import dev.raftd.ctl.client.FakeMember;
import dev.raftd.ctl.client.Samples;
import dev.raftd.ctl.command.Ctl.Run;
import dev.raftd.ctl.command.Ctl;
import dev.raftd.ctl.session.ExitCode;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import mockwebserver3.MockResponse;
import mockwebserver3.RecordedRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class LoadGeneratorTest {
    private static final LoadGenerator.LoadPlan PLAN = new LoadGenerator.LoadPlan(new LoadGenerator.LoadRequests(LoadGenerator.LoadKind.PUT,
            256, 10, false), new LoadGenerator.LoadTarget(List.of(Endpoint.DEFAULT), false, Duration.ofSeconds(5), ClientSecurity.NONE), 4,
            0,
            Duration.ofMillis(1), Duration.ofSeconds(1));

    private final FakeMember member = new FakeMember();

    @AfterEach
    void close() {
        member.close();
    }

    @Test
    void reportsPercentilesAndTheRateOfTheMeasuredTime() {
        LoadReport.LoadCounters counts = new LoadReport.LoadCounters();
        for (int micros = 1; micros <= 1000; micros++) {
            counts.recordLatency(TimeUnit.MICROSECONDS.toNanos(micros));
        }
        counts.notApplied.increment();
        counts.unknown.add(2);
        counts.unreachable.add(3);
        LoadReport report = LoadReport.of(PLAN, counts, TimeUnit.MILLISECONDS.toNanos(2500));
        assertThat(report).isEqualTo(new LoadReport("put", 4, 256, 2500, 1000, 400.0, new LoadReport.Latencies(500, 990, 999, 1000),
                new LoadReport.Errors(1, 2, 3)));
        assertThat(ApiJson.strict().valueToTree(report).toString()).contains("\"opsPerSecond\":400.0,\"p50Micros\":500,");
    }

    @Test
    void exitStatusShowsWhyNoRequestSucceeded() {
        LoadReport.LoadCounters counts = new LoadReport.LoadCounters();
        counts.unreachable.increment();
        assertThat(LoadReport.of(PLAN, counts, 1).exitCode()).isEqualTo(3);
        counts.notApplied.increment();
        assertThat(LoadReport.of(PLAN, counts, 1).exitCode()).isEqualTo(1);
        counts.unknown.increment();
        assertThat(LoadReport.of(PLAN, counts, 1).exitCode()).isEqualTo(4);
    }

    @Test
    void everyClientPutsValuesOfTheGivenSize() {
        member.on("PUT /v1/kv/bench%2F00000000", Samples.WRITTEN).on("DELETE /v1/kv/bench%2F00000000", Samples.WRITTEN);
        Run run = Ctl.at(member.url()).run("bench", "put", "--clients", "3", "--size", "100", "--keys", "1", "--duration", "200ms",
                "--warmup",
                "50ms", "-o", "json");
        assertThat(run.status()).isZero();
        assertThat(run.out()).contains("\"operation\":\"put\"", "\"clients\":3",
                "\"errors\":{\"notApplied\":0,\"unknown\":0,\"unreachable\":0}");
        List<RecordedRequest> puts = member.requests().stream().filter(r -> "PUT".equals(r.getMethod())).toList();
        assertThat(puts).hasSizeGreaterThanOrEqualTo(3)
                .allSatisfy(r -> assertThat(r.getBody().size()).isEqualTo(100 + "{\"value\":\"\"}".length()));
        assertThat(puts.stream().map(r -> r.getConnectionIndex()).distinct()).hasSize(3);
    }

    @Test
    void deletesItsKeysAndReportsRemainingOnes() {
        member.on("PUT /v1/kv/bench%2F00000000", Samples.WRITTEN).on("PUT /v1/kv/bench%2F00000001", Samples.WRITTEN);
        member.on("GET /v1/kv/bench%2F00000000", Samples.got(Bytes.utf8("v"))).on("GET /v1/kv/bench%2F00000001",
                Samples.got(Bytes.utf8("v")));
        member.on("DELETE /v1/kv/bench%2F00000000", Samples.WRITTEN).refuse("DELETE /v1/kv/bench%2F00000001", ErrorCode.OVERLOADED, null);
        String[] words = {"bench", "get", "--clients", "2", "--keys", "2", "--duration", "200ms", "--warmup", "1ms"};
        assertThat(Ctl.at(member.url()).run(words).err()).isEqualTo(
                "raftctl: keys_left: up to 1 keys that start with 'bench/' were not deleted; list them with 'raftctl ls bench/'\n");
        assertThat(member.requests().stream().filter(r -> "DELETE".equals(r.getMethod())).map(r -> r.getTarget()))
                .containsExactlyInAnyOrder("/v1/kv/bench%2F00000000", "/v1/kv/bench%2F00000001");
    }

    @Test
    void writesTheKeysBeforeReadingThem() {
        member.on("PUT /v1/kv/bench%2F00000000", Samples.WRITTEN).on("GET /v1/kv/bench%2F00000000", Samples.got(Bytes.utf8("v")));
        Run run = Ctl.at(member.url()).run("bench", "get", "--clients", "1", "--keys", "1", "--duration", "100ms", "--warmup", "10ms");
        assertThat(run.out()).startsWith("get  1 clients  256 bytes").contains("OPS/S", "P99.9 µs", "NOT-APPLIED");
        assertThat(member.requests().getFirst().getMethod()).isEqualTo("PUT");
    }

    @Test
    void sendsRequestsAtTheGivenRate() {
        member.on("PUT /v1/kv/bench%2F00000000", Samples.WRITTEN).on("DELETE /v1/kv/bench%2F00000000", Samples.WRITTEN);
        Run run = Ctl.at(member.url()).run("bench", "put", "--rate", "20", "--keys", "1", "--duration", "400ms", "--warmup", "100ms");
        assertThat(run.status()).isZero();
        assertThat(member.requests().stream().filter(r -> "PUT".equals(r.getMethod()))).hasSizeBetween(1, 10);
    }

    /// The second request is due 10 ms after the first, but its client is busy for at least 100 ms.
    @Test
    void latencyIncludesALateStart() {
        LoadGenerator.LoadPlan plan = new LoadGenerator.LoadPlan(new LoadGenerator.LoadRequests(LoadGenerator.LoadKind.PUT, 1, 1, false),
                new LoadGenerator.LoadTarget(List.of(member.endpoint()), false, Duration.ofSeconds(60), ClientSecurity.NONE), 1, 100,
                Duration.ZERO,
                Duration.ofSeconds(1));
        member.on("PUT /v1/kv/bench%2F00000000",
                new MockResponse.Builder().code(200).headersDelay(100, TimeUnit.MILLISECONDS).body("{}").build());
        try (LoadGenerator load = new LoadGenerator(plan)) {
            assertThat(load.run().latencies().maxMicros()).isGreaterThanOrEqualTo(190_000);
        }
    }

    /// The second client waits for its request, which is due after one second.
    @Test
    @Tag("full")
    @Tag("soak-deadlines")
    void stopEndsClientsThatWaitForTheirNextRequest() {
        LoadGenerator.LoadPlan plan = new LoadGenerator.LoadPlan(new LoadGenerator.LoadRequests(LoadGenerator.LoadKind.PUT, 1, 1, false),
                new LoadGenerator.LoadTarget(List.of(member.endpoint()), false, Duration.ofSeconds(60), ClientSecurity.NONE), 2, 1,
                Duration.ZERO,
                Duration.ofHours(1));
        member.on("PUT /v1/kv/bench%2F00000000", Samples.WRITTEN);
        try (LoadGenerator load = new LoadGenerator(plan)) {
            member.when("/v1/kv/bench%2F00000000", load::stop);
            assertThat(load.run().operations()).isEqualTo(1);
        }
        assertThat(member.requests()).hasSize(1);
    }

    /// Two million requests are scheduled in the warm-up of one millisecond. It ends in time anyway.
    @Test
    void aRateBeyondTheCapacityDoesNotExtendTheRun() {
        member.on("PUT /v1/kv/bench%2F00000000", Samples.WRITTEN).on("DELETE /v1/kv/bench%2F00000000", Samples.WRITTEN);
        Run run = Ctl.at(member.url()).run("bench", "put", "--rate", "2000000000", "--keys", "1", "--duration", "50ms", "--warmup", "1ms",
                "--clients", "1", "-o", "json");
        assertThat(run.status()).isZero();
        assertThat(run.out()).doesNotContain("\"operations\":0,");
    }

    @Test
    void sendsOnlyToTheLeaderOnRequest() {
        try (FakeMember leader = new FakeMember()) {
            member.on("GET /v1/members", Samples.members(Samples.member(1, member.url(), false), Samples.member(2, leader.url(), true)));
            leader.on("PUT /v1/kv/bench%2F00000000", Samples.WRITTEN);
            assertThat(
                    Ctl.at(member.url()).run("bench", "put", "--leader", "--keys", "1", "--duration", "50ms", "--warmup", "1ms").status())
                    .isZero();
            assertThat(member.requests()).hasSize(1);
        }
    }

    @Test
    void countsLostResponsesAsUnknownOutcomes() {
        String[] words = {"bench", "put", "--clients", "1", "--keys", "1", "--duration", "50ms", "--warmup", "1ms"};
        member.refuse("PUT /v1/kv/bench%2F00000000", ErrorCode.TIMEOUT, Outcome.UNKNOWN);
        assertThat(Ctl.at(member.url()).run(words).status()).isEqualTo(4);
        try (FakeMember silent = new FakeMember()) {
            silent.hangUp("PUT /v1/kv/bench%2F00000000");
            assertThat(Ctl.at(silent.url()).run(words).status()).isEqualTo(4);
        }
    }

    @Test
    void countsErrorsByOutcome() {
        member.refuse("PUT /v1/kv/bench%2F00000000", ErrorCode.OVERLOADED, Outcome.NOT_APPLIED);
        Run run = Ctl.at(member.url()).run("bench", "put", "--clients", "1", "--keys", "1", "--duration", "50ms", "--warmup", "1ms", "-o",
                "json");
        assertThat(run.status()).isEqualTo(1);
        assertThat(run.out()).contains("\"operations\":0").doesNotContain("\"notApplied\":0");
    }

    @Test
    void runsWithoutAWarmup() {
        member.on("PUT /v1/kv/bench%2F00000000", Samples.WRITTEN);
        Run run = Ctl.at(member.url()).run("bench", "put", "--clients", "1", "--keys", "1", "--duration", "50ms", "--warmup", "0s");
        assertThat(run.status()).as(run.err()).isNotEqualTo(ExitCode.USAGE);
        assertThat(member.requests()).anyMatch(request -> "PUT".equals(request.getMethod()));
    }
}
