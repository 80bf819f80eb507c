package dev.raftd.ctl.command.keys;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.ErrorCode;
import dev.raftd.api.Outcome;
import dev.raftd.api.Paths;
import dev.raftd.api.Problem;
import dev.raftd.api.RangeResponse;
import dev.raftd.ctl.client.FakeMember;
import dev.raftd.ctl.client.Samples;
import dev.raftd.ctl.command.Ctl;
import dev.raftd.ctl.command.Ctl.Run;
import dev.raftd.ctl.session.ExitCode;
import java.util.Collections;
import java.util.List;
import mockwebserver3.MockResponse;
import mockwebserver3.RecordedRequest;
import mockwebserver3.SocketEffect;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// What `get`, `put`, `del`, `txn`, `ls` and `export` send, and how they deal with a member that fails.
class KeyCommandsTest {
    private static final String TXN = "POST " + Paths.TXN;
    private static final String JSON = "application/json";
    private static final String OLD = FakeMember.json(Samples.kv("a", "old"));

    private final FakeMember member = new FakeMember();
    private final FakeMember other = new FakeMember();
    private final Ctl ctl = Ctl.at(member.url()).patient();

    @AfterEach
    void close() {
        member.close();
        other.close();
    }

    /// The answer to a transaction with details, in which single quotes stand for double ones.
    private static String answer(String results) {
        return ("{'revision':8,'member':{'clusterId':'18446744073709551615','id':'2','term':3,'leader':'0'},'succeeded':true,'results':["
                + results + "]}").replace('\'', '"');
    }

    private String sent() {
        return member.requests().getLast().getBody().utf8().replace('"', '\'');
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            del a z --prev-kv            | {'deleted':1,'previous':[OLD]} | a was old
            del a --from-key             | {'deleted':2}                  | deleted 2 keys
            put a --ignore-value --prev  | {'previous':[OLD]}             | was old
            put a new --ignore-lease     | {}                             | revision 8
            put a new --prev-kv -w json  | {'previous':[OLD]}             | "value":"b2xk"}}
            """)
    void everyWriteIsRetriedWithTheSameId(String line, String result, String printed) {
        member.hangUp(TXN);
        other.text(TXN, 200, JSON, answer(result.replace("OLD", OLD)));

        Run run = Ctl.at(member.url(), other.url()).patient().run(line.split(" "));

        assertThat(run.status()).as(run.err()).isZero();
        assertThat(run.out()).contains(printed);
        assertThat(List.of(member.requests().getFirst(), other.requests().getFirst()))
                .extracting(request -> request.getHeaders().get(Paths.SESSION)).containsExactly("7/1", "7/1");
    }

    @Test
    void aRetryWhoseResultIsCompactedSaysThatTheWriteWasApplied() {
        member.hangUp(TXN);
        other.refuse(TXN, ErrorCode.RESULT_COMPACTED, Outcome.APPLIED);

        Run run = Ctl.at(member.url(), other.url()).patient().run("del", "a", "z", "--prev");

        assertThat(run.status()).isEqualTo(ExitCode.OUTCOME_UNKNOWN);
        assertThat(run.err()).startsWith("raftctl: result_compacted: ");
    }

    @ParameterizedTest
    @CsvSource({"del a z --prev -o json, previous, 4, the write was applied", "get a z --order DESCEND -o json, kvs, 3, was lost"})
    void aLargeResultThatBreaksOffIsNotTakenForTheWhole(String line, String list, int status, String message) {
        String keys = String.join(",", Collections.nCopies(120, FakeMember.json(Samples.kv("a", "x".repeat(100_000)))));
        member.on(TXN, new MockResponse.Builder().setHeader("Content-Type", JSON).body(answer("{'" + list + "':[" + keys + "]}"))
                .onResponseBody(SocketEffect.ShutdownConnection.INSTANCE).build());

        Run run = ctl.run(line.split(" "));

        assertThat(run.status()).isEqualTo(status);
        assertThat(run.err()).contains(message);
        assertThat(run.out().substring(run.out().length() - 10)).doesNotContain("]");
    }

    @Test
    void aPlainTransactionHasOnlyTheFieldsOfTheLastRelease() {
        member.text(TXN, 200, JSON, "{\"revision\":8,\"succeeded\":true,\"results\":[{},{\"kvs\":[" + OLD + "]},{\"deleted\":0}]}");

        Run run = ctl.input("\nput k v\nget a --prefix\ndel b\n").run("txn", "-o", "json");

        assertThat(run.out()).isEqualTo("{\"revision\":8,\"succeeded\":true,\"results\":[{},{\"kvs\":[" + OLD + "]},{\"deleted\":0}]}\n");
        assertThat(member.requests()).extracting(RecordedRequest::getTarget).containsExactly(Paths.TXN);
        assertThat(sent())
                .isEqualTo("{'if':[],'then':[{'put':'k','value':'v'},{'get':'a','prefix':true},{'delete':'b','prefix':false}],'else':[]}");
    }

    @ParameterizedTest
    @CsvSource({"get a z, GET /v1/kv, INVALID_ARGUMENT, parameter \"from\"", "del a z, POST /v1/txn, MALFORMED_JSON, field \"end\""})
    void aMemberThatLacksAnOptionIsCalledTooOld(String line, String request, ErrorCode code, String unknown) {
        member.text(request, 400, Problem.MEDIA_TYPE, FakeMember.json(Problem.of(code, "unknown " + unknown + "; use others", null, "r")));

        Run run = ctl.run(line.split(" "));

        assertThat(run.status()).isNotZero();
        assertThat(run.err()).contains("unknown " + unknown, "too old for this command's options: upgrade");
    }

    @Test
    void etcdctlsJsonOfARangeJoinsThePagesOfOneRevision() {
        member.text(TXN, 200, JSON, answer("{'revision':8,'count':3}"))
                .on("GET /v1/kv", new RangeResponse(1, 8, List.of(Samples.kv("a", "")), "YQ"))
                .on("GET /v1/kv", new RangeResponse(1, 8, List.of(Samples.kv("b", "2")), "Yg"));

        Run run = ctl.run("get", "a", "z", "--limit", "2", "-w", "json");

        assertThat(run.out().replaceAll(",\"(create_revision|mod_revision|version)\":\\d+", "").replace('"', '\''))
                .isEqualTo("{'header':{'cluster_id':18446744073709551615,'member_id':2,'revision':8,'raft_term':3},"
                        + "'kvs':[{'key':'YQ=='},{'key':'Yg==','value':'Mg=='}],'more':true,'count':3}\n");
        assertThat(member.requests().subList(1, 3)).allMatch(request -> request.getTarget().contains("&end=z&revision=8"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"--prefix p/", "--prefix=p/", "p/ --prefix", "--prefix -- p/"})
    void everyCommandAcceptsEverySpellingOfAPrefix(String spelling) {
        member.on("GET /v1/kv", new RangeResponse(1, 5, List.of(), null)).text(TXN, 200, JSON, answer("{'deleted':0}"));
        for (String command : List.of("get", "ls", "export")) {
            assertThat(ctl.run((command + " --at 5 " + spelling).split(" ")).status()).as(command).isZero();
            assertThat(member.requests().getLast().getTarget()).startsWith("/v1/kv?prefix=p%2F&").endsWith("&revision=5");
        }
        assertThat(ctl.run(("del " + spelling).split(" ")).status()).isZero();
        assertThat(sent()).contains("{'delete':'p/','prefix':true}");
    }

    @ParameterizedTest
    @ValueSource(strings = {"del", "del|--prefix", "del|--prefix|", "del|--prefix=", "del||--prefix", "del|--from-key", "del|--prefix|a|b"})
    void aDeletionWithoutAClearTargetIsRefused(String line) {
        assertThat(ctl.run(line.split("\\|", -1)).status()).isEqualTo(ExitCode.USAGE);
        assertThat(member.requests()).isEmpty();
    }

    @Test
    void jsonEscapesOnlyWhatATerminalCannotShow() {
        member.on("GET /v1/kv", new RangeResponse(1, 5, List.of(Samples.kv("é\uD83D\uDE00", "\u007f\u202e\ufffd")), null));

        assertThat(ctl.run("export").out()).isEqualTo("{\"key\":\"é\uD83D\uDE00\",\"value\":\"\\u007f\\u202e\ufffd\"}\n");
    }
}
