package dev.raftd.ctl.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Alarm;
import dev.raftd.api.Bytes;
import dev.raftd.api.CountResponse;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.Journey;
import dev.raftd.api.Journey.JourneyMember;
import dev.raftd.api.JourneyPart.JourneyStage;
import dev.raftd.api.KeyValue;
import dev.raftd.api.LeasesResponse;
import dev.raftd.api.LogResponse;
import dev.raftd.api.LogResponse.LogEntry;
import dev.raftd.api.Member;
import dev.raftd.api.Outcome;
import dev.raftd.api.RangeResponse;
import dev.raftd.api.ReadyResponse;
import dev.raftd.api.ReadyResponse.ReadyTrace;
import dev.raftd.api.SpaceResponse;
import dev.raftd.api.TransferResponse;
import dev.raftd.api.TxnResponse;
import dev.raftd.api.WriteResponse;
import dev.raftd.ctl.client.FakeMember;
import dev.raftd.ctl.client.Samples;
import dev.raftd.ctl.client.UsageSamples;
import dev.raftd.ctl.command.Ctl.Run;
import dev.raftd.ctl.session.ExitCode;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Checks the requests, output and exit status of each command.
class CommandsTest {
    private final FakeMember member = new FakeMember();

    @TempDir
    private Path dir = Path.of("");

    @AfterEach
    void close() {
        member.close();
    }

    private Run run(String... words) {
        return Ctl.at(member.url()).run(words);
    }

    private String sent(int request) {
        return String.valueOf(member.requests().get(request).getBody().utf8());
    }

    @Test
    void putPrintsRevisionIndexAndTerm() {
        member.on("PUT /v1/kv/k", Samples.WRITTEN);
        assertThat(run("put", "k", "v")).isEqualTo(new Run(0, "revision 7  index 12  term 3\n", ""));
        assertThat(run("put", "k", "v", "-o", "json").out()).isEqualTo("{\"index\":12,\"term\":3,\"revision\":7,\"existed\":true}\n");
        assertThat(sent(0)).isEqualTo("{\"value\":\"v\"}");
    }

    @Test
    void putSendsValuesLiterally() {
        member.on("PUT /v1/kv/k", Samples.WRITTEN);
        run("put", "k", "@/etc/hostname");
        run("put", "k", "${user.home}");
        run("put", "--", "k", "--if-revision");
        run("put", "k", "");
        run("put", "k", "\"quoted\"");
        assertThat(member.requests()).extracting(r -> r.getBody().utf8()).containsExactly("{\"value\":\"@/etc/hostname\"}",
                "{\"value\":\"${user.home}\"}", "{\"value\":\"--if-revision\"}", "{\"value\":\"\"}", "{\"value\":\"\\\"quoted\\\"\"}");
    }

    @Test
    void putReadsBinaryValuesFromStandardInput() {
        member.on("PUT /v1/kv/k", Samples.WRITTEN);
        assertThat(Ctl.at(member.url()).input(new byte[]{0, (byte) 0xff, '\n'}).run("put", "k", "-").status()).isZero();
        assertThat(sent(0)).isEqualTo("{\"value\":{\"base64\":\"AP8K\"}}");
    }

    @Test
    void putReadsAFile() throws IOException {
        member.on("PUT /v1/kv/k?ifRevision=5", Samples.WRITTEN);
        Path file = Files.writeString(dir.resolve("value"), "from a file\n");
        assertThat(run("put", "k", "--file", file.toString(), "--if-revision", "5").status()).isZero();
        assertThat(sent(0)).isEqualTo("{\"value\":\"from a file\\n\"}");
    }

    @Test
    void getPrintsTheValueAsTextRawAndJson() {
        member.on("GET /v1/kv/k", Samples.got(Bytes.utf8("text\nof two lines")));
        assertThat(run("get", "k")).isEqualTo(new Run(0, "text\nof two lines\n", ""));
        assertThat(run("get", "k", "--raw").out()).isEqualTo("text\nof two lines");
        assertThat(run("get", "k", "-o", "JSON").out()).isEqualTo("{\"index\":12,\"revision\":7,\"kv\":{\"key\":\"k\","
                + "\"value\":\"text\\nof two lines\",\"createRevision\":5,\"modRevision\":7,\"version\":2,\"lease\":0}}\n");
    }

    @Test
    void getEscapesControlCharactersOnlyForATerminal() {
        member.on("GET /v1/kv/k?serializable=true", Samples.got(Bytes.utf8("\u001b]0;owned\u0007")));
        assertThat(run("get", "k", "--serializable").out()).isEqualTo("\u001b]0;owned\u0007\n");
        assertThat(Ctl.at(member.url()).onTerminal().run("get", "k", "--serializable").out()).isEqualTo("\"\\x1b]0;owned\\a\"\n");
        assertThat(run("get", "k", "--serializable", "--raw").out()).isEqualTo("\u001b]0;owned\u0007");
    }

    @Test
    void delReportsAMissingKey() {
        member.on("DELETE /v1/kv/k", Samples.WRITTEN).on("DELETE /v1/kv/none", new WriteResponse(12, 3, 7, false));
        assertThat(run("del", "k")).isEqualTo(new Run(0, "deleted  revision 7  index 12  term 3\n", ""));
        assertThat(run("del", "none")).isEqualTo(
                new Run(6, "", "raftctl: key_not_found: key \"none\" does not exist; check the key, or list the keys with its prefix\n"));
    }

    @Test
    void lsListsKeysAndReportsTruncation() {
        member.on("GET /v1/kv?prefix=a&limit=1000&serializable=false",
                new RangeResponse(1, 7, List.of(Samples.kv("a", "1"), Samples.kv("a\u001b[2J", "x".repeat(100))), null));
        member.on("GET /v1/kv?prefix=&limit=1&serializable=true", new RangeResponse(1, 7, List.of(Samples.kv("a", "1")), "YQ"));
        assertThat(run("ls", "a").out()).isEqualTo("""
                KEY         VALUE                                                         CREATED  MODIFIED  VERSION
                a           1                                                                   5         7        2
                "a\\x1b[2J"  %s…        5         7        2
                """.formatted("x".repeat(59)));
        assertThat(run("ls", "--limit", "1", "--serializable").out()).endsWith("... more keys exist; raise --limit to see them\n");
        assertThat(run("ls", "a", "-o", "json").out()).startsWith("{\"index\":1,\"revision\":7,\"kvs\":[{\"key\":\"a\"");
    }

    @Test
    void acceptsOrCorrectsCommandNamesOfOtherTools() {
        member.on("PUT /v1/kv/k", Samples.WRITTEN).on("DELETE /v1/kv/k", Samples.WRITTEN);
        assertThat(run("set", "k", "v").status()).isZero();
        assertThat(run("delete", "k").status()).isZero();
        member.on("GET /v1/kv?prefix=a&limit=1000&serializable=false", new RangeResponse(1, 7, List.of(Samples.kv("a", "1")), null));
        assertThat(run("list", "a").out()).startsWith("KEY ").isEqualTo(run("ls", "a").out());
        assertThat(run("?", "put").out()).startsWith("Usage: raftctl put ");
        assertThat(run("help").out()).contains("\n  put  ").doesNotContain("set,");
        assertThat(run("peers").err()).contains("unknown command 'peers' (did you mean 'members'?)");
    }

    @Test
    void watchReadsItsArgumentsAsEtcdctlDoes() {
        run("watch", "a", "c");
        run("watch", "a", "/d", "--", "true");
        run("watch", "a", "--", "c");
        run("watch", "a", "sh");
        run("watch", "a", "", "--rev", "0");
        run("watch", "a", "--rev", "5");
        assertThat(member.requests()).extracting(request -> String.valueOf(request.getTarget())).containsExactly("/v1/watch?key=a&end=c",
                "/v1/watch?key=a&end=%2Fd", "/v1/watch?key=a", "/v1/watch?key=a&end=sh", "/v1/watch?key=a", "/v1/watch?key=a&after=4");
        assertThat(run("watch", "--prefix", "a", "reload").err()).contains("put -- before a command");
    }

    @ParameterizedTest
    @ValueSource(strings = {"--prefix a", "--prefix=a", "a --prefix", "--prefix=true a", "--prefix a -- true", "a --prefix -- true"})
    void watchAcceptsEverySpellingOfAPrefix(String words) {
        run(("watch " + words).split(" ", -1));
        assertThat(member.requests()).extracting(request -> String.valueOf(request.getTarget())).containsExactly("/v1/watch?prefix=a");
    }

    @Test
    void memberIdsMayBeHexadecimalAsEtcdctlPrintsThem() {
        run("member", "promote", "43fa4849089a059d");
        assertThat(member.requests()).extracting(request -> String.valueOf(request.getTarget()))
                .contains("/v1/members/4898307023232959901/promote");
        member.on("GET /v1/members", Samples.members(Samples.member(1, null, true)));
        assertThat(run("member", "promote", "1a").status()).isEqualTo(ExitCode.USAGE);
    }

    @Test
    void exportContainsLeaseTimesAndKeysWithExpiredLeases() {
        KeyValue leased = new KeyValue(Bytes.utf8("a"), Bytes.utf8("1"), 5, 7, 2, 0xab);
        KeyValue expired = new KeyValue(Bytes.utf8("b"), Bytes.utf8("1"), 5, 7, 2, 0xcd);
        member.on("GET /v1/kv?prefix=&limit=1000&serializable=false", new RangeResponse(1, 7, List.of(leased, expired), "YQ"))
                .on("GET /v1/kv?prefix=&limit=1000&serializable=false&revision=7&page=YQ",
                        new RangeResponse(1, 7, List.of(Samples.kv("c", "2")), null))
                .on("GET /v1/leases", new LeasesResponse(List.of(new LeasesResponse.GrantedLease("ab", 30))));
        assertThat(run("export").out()).isEqualTo("""
                {"key":"a","value":"1","lease":"ab","ttlSeconds":30}
                {"key":"b","value":"1","lease":"cd"}
                {"key":"c","value":"2"}
                """);
    }

    @Test
    void txnPromptsForConditionsAndOperations() {
        member.on("POST /v1/txn", new TxnResponse(7, true, List.of()));
        Run run = Ctl.at(member.url()).onTerminal().input("""
                value("ä") = "1"
                nonsense
                mod("b") > "5"

                put ä 'a value' --lease=1a

                get --prefix b
                """).run("txn");
        assertThat(run.out()).isEqualTo("all conditions held  revision 7\n");
        assertThat(run.err()).contains("'nonsense' is not a condition such as value(\"KEY\") = \"VALUE\"; type it again");
        assertThat(sent(0)).isEqualTo("{\"if\":[{\"key\":\"ä\",\"value\":\"1\",\"relation\":\"=\"},"
                + "{\"key\":\"b\",\"modRevision\":5,\"relation\":\">\"}],\"then\":[{\"put\":\"ä\",\"value\":\"a value\",\"lease\":\"1a\"}],"
                + "\"else\":[{\"get\":\"b\",\"prefix\":true}]}");
    }

    @Test
    void membersListsAddsPromotesAndRemoves() {
        member.on("GET /v1/members", Samples.members(Samples.member(1, "http://127.0.0.1:2379", true), Samples.member(2, null, false)));
        member.on("POST /v1/members", Samples.members()).on("POST /v1/members/4/promote", Samples.members()).on("DELETE /v1/members/4",
                Samples.members());
        assertThat(run("members").out()).isEqualTo("""
                ID  ROLE   LEADER  PEER URL               CLIENT URL
                1   voter  yes     http://127.0.0.1:2381  http://127.0.0.1:2379
                2   voter  no      http://127.0.0.1:2382  -
                """);
        assertThat(run("members", "add", "4=http://127.0.0.1:2680", "--learner").status()).isZero();
        assertThat(sent(2)).isEqualTo("{\"id\":4,\"peerUrl\":\"http://127.0.0.1:2680\",\"learner\":true}");
        assertThat(run("members", "promote", "4").status()).isZero();
        assertThat(run("members", "remove", "4", "--yes", "-o", "json").out())
                .isEqualTo("{\"clusterId\":\"c1\",\"index\":9,\"members\":[],\"note\":null}\n");
    }

    private static Journey journey(long term, String... stages) {
        List<JourneyStage> seen = Stream.of(stages).map(stage -> new JourneyStage(stage, 0, 5_000)).toList();
        return new Journey(12, term, "EntryNormal", "put \"k\" \"v\"", 1, 0, 5_000, List.of(new JourneyMember(1, "leader", null, seen)),
                List.of(),
                null, List.of(), List.of());
    }

    @Test
    void journeyFindsTheEntryByIndexKeyOrPosition() {
        member.on("GET /v1/journey/cluster?index=12", journey(3, "appended")).on("GET /v1/journey/cluster?key=a%2Fb", journey(3, "synced"))
                .on("GET /v1/journey/cluster?last=true", journey(3, "applied"));
        assertThat(run("journey", "12").out()).startsWith("entry 12  term 3  put \"k\" \"v\"\nnot known to be committed\n")
                .contains("  appended ");
        assertThat(run("journey", "--key", "a/b").out()).contains("  synced ");
        assertThat(run("journey", "--last").out()).contains("\ncommitted; the acknowledgements are not recorded\n");
        assertThat(run("journey", "--last", "-o", "json").out()).startsWith("{\"index\":12,").contains("\"applied\"").endsWith("}\n");
        assertThat(run("journey", "--last", "--mermaid").out()).startsWith("sequenceDiagram\n").contains("Note over M1: applied at 5 µs");
    }

    @Test
    void journeyNeedsExactlyOneEntry() {
        for (List<String> words : List.of(List.of("journey"), List.of("journey", "3", "--last"), List.of("journey", "--key", "k", "--last"),
                List.of("journey", "0"), List.of("journey", "x"), List.of("journey", "3", "--mermaid", "-o", "json"))) {
            Run wrong = run(words.toArray(String[]::new));
            assertThat(wrong.status()).as("%s", words).isEqualTo(2);
            assertThat(wrong.err().lines()).as("%s", words).hasSize(1);
        }
    }

    @Test
    void journeyReportsThatAnEntryIsNotRecorded() {
        member.refuse("GET /v1/journey/cluster?index=1", ErrorCode.JOURNEY_NOT_RECORDED, null);
        Run run = run("journey", "1");
        assertThat(run.status()).isEqualTo(1);
        assertThat(run.err()).startsWith("raftctl: journey_not_recorded: ").endsWith(ErrorCode.JOURNEY_NOT_RECORDED.next() + "\n");
    }

    @Test
    void putPrintsItsJourneyOnRequest() {
        member.on("PUT /v1/kv/k", Samples.WRITTEN).on("GET /v1/journey/cluster?index=12", journey(3, "applied"));
        assertThat(run("put", "--journey", "k", "v").out()).startsWith("revision 7  index 12  term 3\nentry 12  term 3 ")
                .contains("  applied ");
        assertThat(run("put", "--journey", "k", "v", "-o", "json").out().lines()).hasSize(2);
    }

    @ParameterizedTest
    @CsvSource({"watch --prefix -- systemctl reload app, systemctl, KEY", "watch --prefix -- ./reload.sh, ./reload.sh, KEY",
            "watch -- systemctl reload app, systemctl, KEY", "elect db -- ./serve.sh, ./serve.sh, VALUE",
            "lock -- ./backup.sh --all, ./backup.sh, NAME"})
    void aCommandIsNotTakenForAMissingParameter(String line, String word, String parameter) {
        assertThat(run(line.split(" "))).isEqualTo(new Run(2, "", "raftctl: usage: '" + word + "' after -- is ambiguous: " + parameter
                + " or the command; put " + parameter + " before --, or '' if it is empty\n"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"watch config -- systemctl reload app", "watch -- config", "watch -- -config",
            "watch --prefix -- -config reload",
            "lock -- backup", "lock backup -q true", "lock backup --ttl 5", "lock backup -- ./backup.sh", "elect db 10.0.0.7 -- ./serve.sh",
            "elect -- db"})
    void parametersCanFollowTheSeparator(String line) {
        assertThat(run(line.split(" ")).err()).as("asks the cluster").doesNotContain("raftctl: usage:").contains("not_found");
    }

    @ParameterizedTest
    @ValueSource(strings = {"lock job grep -q x", "lock job compose up --wait 5", "elect db me serve --try"})
    void anOptionOfTheCommandIsNotTakenForRaftctls(String line) {
        assertThat(run(line.split(" ")).err()).contains("put -- before the command");
    }

    @Test
    void putWithoutThePreviousValueIsIncomplete() {
        member.on("PUT /v1/kv/k", Samples.WRITTEN).refuse("GET /v1/kv/k?revision=6", ErrorCode.REVISION_COMPACTED, null);
        assertThat(run("put", "--prev", "k", "v")).isEqualTo(new Run(8, "revision 7  index 12  term 3\n",
                "raftctl: previous_not_shown: the write is applied, but the previous value was not read: test rejection;"
                        + " try 'raftctl history k'\n"));
    }

    private static Journey journey(JourneyMember... members) {
        return new Journey(12, 3, "EntryNormal", "put \"k\" \"v\"", 1, 0, 5_000, List.of(members), List.of(), null, List.of(), List.of());
    }

    private static JourneyMember journeyMember(long id, JourneyStage... stages) {
        return new JourneyMember(id, id == 1 ? "leader" : "follower", null, List.of(stages));
    }

    @Test
    void putWaitsUntilItsJourneyIsComplete() {
        JourneyStage applied = new JourneyStage("applied", 0, 5_000);
        JourneyStage acknowledged = new JourneyStage("ack-received", 2, 4_000);
        JourneyMember follower = journeyMember(2, applied);
        member.on("PUT /v1/kv/k", Samples.WRITTEN).on("GET /v1/journey/cluster?index=12", journey(journeyMember(1, applied), follower))
                .on("GET /v1/journey/cluster?index=12", journey(journeyMember(1, acknowledged, applied), journeyMember(2)))
                .on("GET /v1/journey/cluster?index=12", journey(journeyMember(1, acknowledged, applied), follower));
        assertThat(run("put", "--journey", "k", "v", "-o", "json").out())
                .endsWith(FakeMember.json(journey(journeyMember(1, acknowledged, applied), follower)) + "\n");
        assertThat(member.requests()).hasSize(4);
    }

    @Test
    void putDoesNotPrintTheJourneyOfAnotherEntry() {
        member.on("PUT /v1/kv/k", Samples.WRITTEN).on("GET /v1/journey/cluster?index=12", journey(2, "applied"));
        Run run = run("put", "--journey", "k", "v");
        assertThat(run.status()).isEqualTo(ExitCode.INCOMPLETE);
        assertThat(run.out()).isEqualTo("revision 7  index 12  term 3\n");
        assertThat(run.err()).contains("journey_not_shown: the write is applied, but the recorded entry at index 12 has term 2 instead of");
    }

    @Test
    void putWithoutItsJourneyIsIncomplete() {
        member.on("PUT /v1/kv/k", Samples.WRITTEN).refuse("GET /v1/journey/cluster?index=12", ErrorCode.JOURNEY_NOT_RECORDED, null);
        Run run = run("put", "--journey", "k", "v");
        assertThat(run.status()).isEqualTo(ExitCode.INCOMPLETE);
        assertThat(run.out()).isEqualTo("revision 7  index 12  term 3\n");
        assertThat(run.err()).startsWith("raftctl: journey_not_shown: the write is applied, but ")
                .endsWith("try 'raftctl journey 12'\n").hasLineCount(1);
    }

    @Test
    void statusShowsAllMembersAndTheLeadersProgress() {
        String closed = FakeMember.closedUrl();
        try (FakeMember leader = new FakeMember()) {
            Member[] members = {Samples.member(1, member.url(), false), Samples.member(2, leader.url(), true),
                    Samples.member(3, closed, false), Samples.member(4, null, false)};
            leader.on("GET /v1/why?index=0", Samples.evidence(Samples.status(2, 2, 121, 121), members));
            member.on("GET /v1/why?index=0", Samples.evidence(Samples.status(1, 2, 120, 118), members));
            assertThat(run("status")).isEqualTo(new Run(0, """
                    ID  ROLE         TERM  LEAD  FIRST  SNAPSHOT  STABLE  UNSTABLE  COMMITTED  APPLIED  LAG
                    1   Follower        3  2         2         1     120  -               120      118    3
                    2   Leader          3  2         2         1     120  121..122        121      121    0
                    3   unreachable     -  -         -         -       -  -                 -        -    -
                    4   unreachable     -  -         -         -       -  -                 -        -    -
                    member 3: %s: connection refused
                    member 4: it has not announced a client URL
                    margin: no more voter may fail; member 2 lags by 21 entries

                    ID  VERSION  UPTIME  DISK FREE  DISK USED
                    1   0.1.0    1 s     5.0 GiB    -
                    2   0.1.0    1 s     5.0 GiB    -

                    store: keys 2, old versions 5, size 3 MiB of 100 MiB, leases 1, watches 4 or more
                    last commit: entry 121, 7.8 ms after the leader appended it, 4 s ago

                    member 2 leads term 3; its view of the peers:
                    ID  STATE           MATCH  NEXT  INFLIGHT   PAUSED  SNAPSHOT  ACTIVE  LEARNER
                    1   StateReplicate    122   123  0          no             -  yes     no
                    2   StateReplicate    100   123  256[full]  yes            -  yes     no
                    3   StateSnapshot       0     1  0          yes           90  no      yes
                    """.formatted(closed), ""));
            assertThat(run("status", "-o", "json").out()).startsWith("{\"members\":[{\"id\":1,")
                    .contains("\"unreachable\":[{\"id\":3,\"clientUrl\":\""
                            + closed + "\",\"reason\":\"connection refused");
        }
    }

    @Test
    void statusShowsAnAlarmOfSeveralMembersOnce() {
        Alarm differs = new Alarm("state_differs", "member 3 differs", "replace member 3", null, null);
        Alarm other = new Alarm("data_missing", "line\nbreak", "look", null, null);
        try (FakeMember leader = new FakeMember()) {
            Member[] members = {Samples.member(1, member.url(), false), Samples.member(2, leader.url(), true)};
            Alarm withKind = new Alarm(differs.code(), differs.detail(), differs.next(), "stores_differ", null);
            leader.on("GET /v1/why?index=0", Samples.evidence(Samples.status(2, 2, 121, 121, withKind), members));
            member.on("GET /v1/why?index=0", Samples.evidence(Samples.status(1, 2, 120, 118, other, differs), members));
            Run run = run("status");
            assertThat(run.status()).isZero();
            assertThat(run.out().lines().skip(3).limit(4)).containsExactly("ALARM data_missing on member 1: line\\nbreak; look",
                    "ALARM state_differs on members 1, 2: member 3 differs; replace member 3",
                    "margin: no more voter may fail; member 2 lags by 21 entries", "");
            assertThat(run("status", "-o", "json").out())
                    .contains("{\"code\":\"state_differs\",\"detail\":\"member 3 differs\",\"next\":\"replace member 3\"}]");
        }
    }

    @Test
    void logShowsEntriesWithTheirState() {
        LogResponse answer = new LogResponse(1, Samples.status(2, 2, 121, 121).log(),
                List.of(new LogEntry(120, 3, "EntryNormal", 14, "put \"a\" \"1\"", "stable", true, true),
                        new LogEntry(121, 3, "EntryConfChangeV2", 0, "", "unstable", false, false)),
                null);
        member.on("GET /v1/log?from=120&to=121&limit=5", answer);
        assertThat(run("log", "--from", "120", "--to", "121", "--limit", "5").out()).isEqualTo("""
                member 1  first 2  snapshot 1 (term 1)  committed 121  applying 121  applied 121  stable 120  unstable 121..122
                INDEX  TERM  TYPE               SIZE  STATE     DURABLE  TEXT
                  120     3  EntryNormal          14  applied   yes      put "a" "1"
                  121     3  EntryConfChangeV2     0  unstable  no
                """);
        assertThat(run("log", "--from", "120", "--to", "121", "--limit", "5", "-o", "json").out()).contains("\"place\":\"unstable\"");
    }

    private static LogResponse entries(long from, long to) {
        return new LogResponse(1, Samples.status(2, 2, 121, 121).log(),
                LongStream.rangeClosed(from, to).mapToObj(i -> new LogEntry(i, 3, "EntryNormal", 0, "", "stable", true, true)).toList(),
                null);
    }

    @Test
    void logContinuesWithoutNextAndReportsATruncationBetweenPages() {
        member.on("GET /v1/log?from=100", entries(100, 104)).on("GET /v1/log?from=105&to=122", entries(105, 109))
                .on("GET /v1/log?from=110&to=122", entries(115, 122));
        Run run = run("log", "--from", "100");
        assertThat(run.status()).isEqualTo(8);
        assertThat(run.out()).hasLineCount(12);
        assertThat(run.err()).contains("the entries 110 to 122 are left out, because the log was truncated");
    }

    @Test
    void logDoesNotJoinTheLogsOfTwoMembers() {
        LogResponse rest = entries(105, 122);
        member.on("GET /v1/log?from=100", entries(100, 104)).on("GET /v1/log", new LogResponse(2, rest.log(), rest.entries(), null));
        assertThat(run("log", "--from", "100").err()).contains("member 2 answered instead of member 1");
    }

    @Test
    void logSaysThatItBeginsAfterTheRequestedIndex() {
        member.on("GET /v1/log?from=1&to=3", entries(2, 3));
        Run run = run("log", "--from", "1", "--to", "3");
        assertThat(run.status()).isZero();
        assertThat(run.err()).contains("the log begins at index 2");
        member.on("GET /v1/log?from=1&to=1", entries(2, 1));
        assertThat(run("log", "--from", "1", "--to", "1").status()).isEqualTo(ExitCode.INCOMPLETE);
    }

    @Test
    void lsStopsWhenItsReaderHasGone() throws IOException {
        member.on("GET /v1/kv", new RangeResponse(1, 7, List.of(Samples.kv("a", "1")), "YQ")).on("GET /v1/kv",
                new RangeResponse(1, 7, List.of(), null));
        OutputStream closed = OutputStream.nullOutputStream();
        closed.close();
        Ctl.at(member.url()).runInto(closed, "ls");
        assertThat(member.requests()).hasSize(1);
    }

    @Test
    void duFindsOutWhetherRelease060HasLeftKeysOut() {
        SpaceResponse space = UsageSamples.space("jobs/");
        member.text("GET /v1/space", 200, "application/json", FakeMember.json(space).replace(",\"partial\":false", ""))
                .on("GET /v1/kv?prefix=jobs%2F&count=true&serializable=true", new CountResponse(7, 10))
                .refuse("GET /v1/kv", ErrorCode.PERMISSION_DENIED, null);
        assertThat(run("du", "jobs/").status()).isZero();
        assertThat(run("du").status()).isEqualTo(8);
        assertThat(run("du").out()).contains("only keys that you may read");
    }

    @Test
    void logShowsTheLastEntriesByDefault() {
        member.on("GET /v1/log?limit=1", entries(2, 2)).on("GET /v1/log?from=103&to=122&limit=20", entries(103, 122))
                .on("GET /v1/log?from=2&to=3&limit=9", entries(2, 3));
        assertThat(run("log").status()).isZero();
        assertThat(run("log", "--to", "3", "--limit", "9").status()).isZero();
    }

    @Test
    void statusReportsAMissingMajority() {
        member.on("GET /v1/why?index=0", Samples.evidence(Samples.status(2, 0, 120, 118), Samples.member(1, FakeMember.closedUrl(), false),
                Samples.member(2, member.url(), false), Samples.member(3, null, false)));
        Run run = run("status");
        assertThat(run.status()).isZero();
        assertThat(run.out().lines().map(line -> line.substring(0, Math.min(2, line.length()))).limit(4)).containsExactly("ID", "1 ", "2 ",
                "3 ");
        assertThat(run.out()).endsWith("\n\nno leader is known: 1 of 2 voters answers, an election needs 2; "
                + "run 'raftctl why' for the reason\n");
    }

    @Test
    void versionIsAlsoAnOption() {
        assertThat(Ctl.alone().run("--version")).isEqualTo(Ctl.alone().run("version"));
    }

    @Test
    void readyPrintsEachReadyWithItsMember() {
        member.on("GET /v1/ready?last=2", new ReadyResponse(List.of(
                new ReadyTrace(1, 7, "2026-01-01T00:00:00Z", "Ready:\nCommittedEntries:\n1/3 EntryNormal \"\"\n"),
                new ReadyTrace(1, 8, "2026-01-01T00:00:01Z", "<empty Ready>\u001b[2J"))));
        assertThat(run("ready", "--last", "2").out()).isEqualTo("""
                member 1  ready #7  2026-01-01T00:00:00Z
                Ready:
                CommittedEntries:
                1/3 EntryNormal ""
                member 1  ready #8  2026-01-01T00:00:01Z
                <empty Ready>\\x1b[2J
                """);
    }

    @Test
    void readyDecodesTheContextOfAReadOnlyInATerminal() {
        String raw = "ReadStates [{7 [0 0 0 0 0 0 0 2 9 9 9 9 9 9 9 9 0 0 0 0 0 0 0 5]}]";
        String decoded = "ReadStates [{read #5 of member 2 at index 7}]";
        member.on("GET /v1/ready?last=10", new ReadyResponse(List.of(new ReadyTrace(2, 7, "T", raw))));
        member.text("GET /v1/ready/stream", 200, "application/x-ndjson", FakeMember.json(new ReadyTrace(2, 8, "T", raw)) + "\n");
        Ctl terminal = Ctl.at(member.url()).onTerminal();
        assertThat(terminal.run("ready").out()).contains(decoded);
        assertThat(terminal.run("ready", "--follow", "--last", "10").out().lines()).filteredOn(decoded::equals).hasSize(2);
        assertThat(terminal.run("ready", "-o", "json").out()).contains(raw);
        assertThat(run("ready").out()).isEqualTo("member 2  ready #7  T\n" + raw + "\n");
    }

    @Test
    void readyCountsTheHeartbeatsThatItOmits() {
        String two = "Ready MustSync=true:\nEntries:\n2/8 EntryNormal\n";
        String heartbeats = "Ready MustSync=false:\nMessages:\n1->2 MsgHeartbeat Term:2 Log:0/0 Commit:8\n"
                + "1->3 MsgHeartbeatResp Term:2 Log:0/0\n";
        String mixed = "Ready MustSync=false:\nMessages:\n1->2 MsgHeartbeat Term:2 Log:0/0\n1->2 MsgApp Term:2 Log:2/8\n";
        ReadyResponse kept = new ReadyResponse(List.of(new ReadyTrace(1, 5, "T", mixed), new ReadyTrace(1, 6, "T", mixed),
                new ReadyTrace(1, 7, "T", two), new ReadyTrace(1, 8, "T", heartbeats)));
        member.on("GET /v1/ready?last=1000", kept);
        assertThat(run("ready", "--last", "2", "--no-heartbeats").out())
                .isEqualTo("member 1  ready #6  T\n" + mixed + "member 1  ready #7  T\n" + two);
    }

    @Test
    void readyFollowPrintsEachReadyOnce() {
        member.on("GET /v1/ready?last=1", new ReadyResponse(List.of(new ReadyTrace(1, 7, "T", "seven\n"))));
        member.text("GET /v1/ready/stream", 200, "application/x-ndjson", FakeMember.json(new ReadyTrace(1, 7, "T", "seven\n")) + "\n\n"
                + FakeMember.json(new ReadyTrace(1, 8, "T", "eight\n")) + "\n");
        Run run = run("ready", "--last", "1", "--follow", "-o", "json");
        assertThat(run.out()).isEqualTo("{\"node\":1,\"seq\":7,\"time\":\"T\",\"text\":\"seven\\n\"}\n"
                + "{\"node\":1,\"seq\":8,\"time\":\"T\",\"text\":\"eight\\n\"}\n");
        assertThat(run.status()).as("the member ended the stream").isEqualTo(3);
        assertThat(run.err()).contains("the connection to the member was lost");
    }

    @Test
    void readyReportsTheReadysThatTheMemberHasDropped() {
        member.on("GET /v1/ready?last=2", new ReadyResponse(List.of(new ReadyTrace(1, 1, "T", "one\n"))))
                .on("GET /v1/ready?last=2", new ReadyResponse(List.of(new ReadyTrace(1, 7, "T", "seven\n"))));
        assertThat(run("ready", "--last", "2")).as("there has been only one").extracting(Run::status, Run::err).containsExactly(0, "");
        Run past = run("ready", "--last", "2");
        assertThat(past.out()).contains("seven");
        assertThat(past.err()).startsWith("raftctl: incomplete: only 1 of 2 Readys are available");
        assertThat(past.status()).isEqualTo(ExitCode.INCOMPLETE);

        member.text("GET /v1/ready/stream", 200, "application/x-ndjson", FakeMember.json(new ReadyTrace(1, 7, "T", "seven\n")) + "\n"
                + FakeMember.json(new ReadyTrace(1, 11, "T", "eleven\n")) + "\n");
        assertThat(run("ready", "--follow").err()).startsWith("raftctl: incomplete: the member dropped the Readys #8 to #10,");
    }

    @Test
    void transferWithoutATargetLetsTheLeaderChooseIfItCan() {
        member.on("POST /v1/transfer", new TransferResponse(2, 4));
        member.refuse("POST /v1/transfer", ErrorCode.MALFORMED_JSON, Outcome.NOT_APPLIED);
        assertThat(run("transfer").out()).isEqualTo("member 2 leads term 4\n");
        assertThat(run("transfer").err()).contains("older release", "raftctl transfer ID");
    }

    @Test
    void transferPrintsTheNewLeader() {
        member.on("POST /v1/transfer", new TransferResponse(2, 4));
        assertThat(run("transfer", "2").out()).isEqualTo("member 2 leads term 4\n");
        assertThat(sent(1)).isEqualTo("{\"to\":2}");
    }

    @Test
    void transferRejectsAMemberThatNeitherTheLeaderNorTheClientCanReach() {
        String connected = FakeMember.json(Samples.evidence(Samples.status(1, 1, 122, 122), Samples.member(1, member.url(), true),
                Samples.member(2, FakeMember.closedUrl(), false)));
        member.text("GET /v1/why?index=0", 200, "application/json", connected.replace("\"connected\":true", "\"connected\":false"))
                .text("GET /v1/why?index=0", 200, "application/json", connected).on("POST /v1/transfer", new TransferResponse(2, 4));
        assertThat(run("transfer", "2").err()).startsWith("raftctl: transfer_failed: member 2 is down: ");
        assertThat(member.requests()).noneMatch(request -> request.getMethod().equals("POST"));
        assertThat(run("transfer", "2").out()).as("the leader can reach it").isEqualTo("member 2 leads term 4\n");
    }

    @Test
    void versionIsTheBuildVersion() {
        assertThat(Ctl.alone().run("version").out()).matches("raftctl \\d+\\.\\d+\\.\\d+\\S*\n");
        assertThat(Ctl.alone().run("version", "-o", "json").out()).matches("\\{\"raftctl\":\"\\d+\\.\\d+\\.\\d+\\S*\"}\n");
    }

    @Test
    void labRunFailsIfAFileDiffers() throws IOException {
        Path good = Files.writeString(dir.resolve("good.txt"), "vote cfg=(1,2,3) votes=(y,y,_)\n----\nVoteWon\n");
        Path bad = Files.writeString(dir.resolve("bad.txt"), "vote cfg=(1,2,3) votes=(y,y,_)\n----\nVoteLost\n");
        assertThat(Ctl.alone().run("lab", "run", good.toString())).isEqualTo(new Run(0, "1 file, 1 passed, 0 failed\n", ""));
        Run failed = Ctl.alone().run("lab", "run", good.toString(), bad.toString());
        assertThat(failed.status()).isEqualTo(1);
        assertThat(failed.out()).contains("-VoteLost", "+VoteWon", "2 files, 1 passed, 1 failed");
        assertThat(Ctl.alone().run("lab", "run", "-o", "json", dir.toString()).out())
                .startsWith("{\"files\":2,\"passed\":1,\"failed\":1,\"text\":");
    }

    @Test
    void completionPrintsScriptsForBothShells() {
        assertThat(Ctl.alone().run("completion", "bash").out()).contains("complete -F _complete_raftctl", "--if-revision");
        assertThat(Ctl.alone().run("completion", "zsh").out()).startsWith("#compdef raftctl\n");
    }

    @Test
    void acceptsGlobalOptionsBeforeAndAfterTheCommand() {
        member.on("GET /v1/members", Samples.members()).on("DELETE /v1/members/4", Samples.members());
        String json = "{\"clusterId\":\"c1\",\"index\":9,\"members\":[],\"note\":null}\n";
        assertThat(Ctl.alone().run("members", "-e", member.url(), "-o", "json").out()).isEqualTo(json);
        assertThat(Ctl.alone().run("-o", "json", "members", "-e", member.url()).out()).isEqualTo(json);
        assertThat(Ctl.alone().run("-o", "json", "members", "remove", "4", "--yes", "--timeout", "1m", "-e", member.url()).out())
                .isEqualTo(json);
    }

    @Test
    void readsEndpointsFromTheEnvironmentUnlessGiven() {
        member.on("GET /v1/members", Samples.members());
        Map<String, String> environment = Map.of("RAFTCTL_ENDPOINTS", FakeMember.closedUrl());
        assertThat(Ctl.alone().environment(environment).run("members").status()).isEqualTo(3);
        assertThat(Ctl.at(member.url()).environment(environment).run("members").status()).isZero();
        assertThat(Ctl.alone().environment(Map.of("RAFTCTL_ENDPOINTS", "nonsense")).run("members"))
                .isEqualTo(new Run(2, "",
                        "raftctl: usage: RAFTCTL_ENDPOINTS: 'nonsense' is not an endpoint: it must start with http:// or"
                                + " https://; correct it, or use -e\n"));
    }

    @Test
    void runsOneCommandPerInputLine() {
        member.on("PUT /v1/kv/a", Samples.WRITTEN).on("PUT /v1/kv/b", Samples.WRITTEN);
        member.refuse("GET /v1/kv/none", ErrorCode.KEY_NOT_FOUND, null);
        Run run = Ctl.at(member.url()).input("""
                # a comment
                put a 'two  words'   # another

                get none
                frobnicate
                put b "open
                put b -
                put b -o json it\\'s
                exit
                put a never
                """).run();
        assertThat(run.status()).as("status of the last failed command").isEqualTo(2);
        assertThat(run.out()).isEqualTo("revision 7  index 12  term 3\n{\"index\":12,\"term\":3,\"revision\":7,\"existed\":true}\n");
        assertThat(run.err()).isEqualTo("""
                raftctl: key_not_found: test rejection; check the key, or list the keys with its prefix
                raftctl: usage: unknown command 'frobnicate'; see 'raftctl --help'
                raftctl: usage: unclosed quote in: put b "open; close it on the same line
                raftctl: usage: commands in a shell cannot read standard input; use --file, or run the command outside the shell
                """);
        assertThat(member.requests()).extracting(r -> r.getBody() == null ? "" : r.getBody().utf8()).contains("{\"value\":\"two  words\"}",
                "{\"value\":\"it's\"}");
    }

    @Test
    void successfulScriptExitsWithZero() {
        member.on("PUT /v1/kv/a", Samples.WRITTEN);
        assertThat(Ctl.at(member.url()).input("put a 1").run("shell").status()).isZero();
    }

    @Test
    void jsonErrorContainsTheOutcome() {
        member.refuse("PUT /v1/kv/a", ErrorCode.COMPARE_FAILED, Outcome.NOT_APPLIED);
        assertThat(run("put", "a", "1", "-o", "json").err())
                .isEqualTo("{\"type\":\"urn:raftd:compare_failed\",\"title\":\"compare failed\","
                        + "\"status\":409,\"code\":\"compare_failed\",\"detail\":\"test rejection\",\"outcome\":\"not-applied\","
                        + "\"next\":\"read the key again and retry with its current revision\",\"requestId\":\"r-1\"}\n");
    }

    @Test
    void delRejectsAConditionForAPrefix() {
        Run run = run("del", "--prefix", "a", "--if-revision", "5");
        assertThat(member.requests()).isEmpty();
        assertThat(run).isEqualTo(new Run(2, "", "raftctl: usage: --prefix and --if-revision cannot be combined; "
                + "delete a single key, or use 'raftctl txn' with a condition\n"));
    }

    @Test
    void getReadsAnOldRevisionWithoutAQuorum() {
        run("get", "k", "--rev", "3", "--serializable");
        assertThat(member.requests()).extracting(r -> r.getTarget()).containsExactly("/v1/kv/k?revision=3&serializable=true");
    }

    @Test
    void txnRejectsLinesAfterTheThirdPart() {
        Run run = Ctl.at(member.url()).input("\nput a 1\n\nput b 2\n\n\nput c 3\n").run("txn");
        assertThat(member.requests()).isEmpty();
        assertThat(run.err()).startsWith("raftctl: malformed_transaction: line 7: 'put c 3' comes after the third part; ");
    }

    @ParameterizedTest
    @ValueSource(strings = {"\nput k \"abc", "\nput k 'abc", "\nput k abc\\", "value(\"k\") = \"abc", "value(\"k\") = \""})
    void txnRejectsAnUnclosedQuote(String input) {
        Run run = Ctl.at(member.url()).input(input).run("txn");
        assertThat(member.requests()).isEmpty();
        assertThat(run.err()).startsWith("raftctl: malformed_transaction: line ");
    }

    @Test
    void importRejectsALineThatIsNull() {
        Run run = Ctl.at(member.url()).input("null\n").run("import");
        assertThat(run.status()).isEqualTo(ExitCode.USAGE);
        assertThat(run.err()).startsWith("raftctl: malformed_import: line 1 is not of the form ");
    }

    @Test
    void txnReportsAGetThatFindsNoKey() {
        member.on("POST /v1/txn", new TxnResponse(7, true, List.of(new TxnResponse.OperationOutput(List.of(), null, null))));
        assertThat(Ctl.at(member.url()).input("create(\"owner\") = 0\n\nget owner\n").run("txn").out())
                .isEqualTo("all conditions held  revision 7\n(no key found)\n");
    }

    @Test
    void clearWritesOnlyToATerminal() {
        assertThat(Ctl.alone().onTerminal().run("clear").out()).isEqualTo("\u001b[H\u001b[2J");
        assertThat(Ctl.alone().run("clear")).isEqualTo(new Run(0, "", ""));
    }

    @Test
    void aNameOfTwoMembersChangesNothing() {
        member.on("GET /v1/members", Samples.members(new Member(1, "http://a:1", null, false, true, null, "db", null),
                new Member(2, "http://b:1", null, true, false, null, "db", null)));
        assertThat(run("members", "remove", "db", "--yes").err()).contains("members 1 and 2 have the name 'db'; use an id");
        assertThat(member.requests()).hasSize(1);
    }
}
