package dev.raftd.ctl.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.raftd.api.ChangesResponse;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.Outcome;
import dev.raftd.api.TxnResponse;
import dev.raftd.ctl.client.ClientSecurity;
import dev.raftd.ctl.client.FakeMember;
import dev.raftd.ctl.command.Ctl.Run;
import dev.raftd.ctl.output.Format;
import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.session.ChildProcess;
import dev.raftd.ctl.session.ExitCode;
import dev.raftd.ctl.session.Session;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Checks the exit status and the error line of each kind of failure.
class FailuresTest {
    private final FakeMember member = new FakeMember();

    @AfterEach
    void close() {
        member.close();
    }

    private Run run(String... words) {
        return Ctl.at(member.url()).run(words);
    }

    @Test
    void rejectedRequestExitsWith1() {
        member.refuse("PUT /v1/kv/k", ErrorCode.NO_LEADER, Outcome.NOT_APPLIED);
        assertThat(run("put", "k", "v"))
                .isEqualTo(new Run(1, "", "raftctl: no_leader: test rejection; retry; 'raftctl why' shows what blocks the election\n"));
    }

    @Test
    void failedConditionExitsWith5() {
        member.refuse("PUT /v1/kv/k?ifRevision=3", ErrorCode.COMPARE_FAILED, Outcome.NOT_APPLIED)
                .refuse("DELETE /v1/kv/k?ifRevision=3", ErrorCode.COMPARE_FAILED, Outcome.NOT_APPLIED)
                .on("POST /v1/txn", new TxnResponse(7, false, List.of()));
        assertThat(run("put", "k", "v", "--if-revision", "3").status()).isEqualTo(5);
        assertThat(run("del", "k", "--if-revision", "3").status()).isEqualTo(5);
        assertThat(run("txn", "{}")).isEqualTo(new Run(5, "a condition did not hold  revision 7\n", ""));
    }

    @Test
    void missingObjectExitsWith6() {
        member.refuse("GET /v1/kv/k", ErrorCode.KEY_NOT_FOUND, null).refuse("GET /v1/leases/1a", ErrorCode.LEASE_NOT_FOUND, null)
                .refuse("POST /v1/members/4/promote", ErrorCode.MEMBER_NOT_FOUND, Outcome.NOT_APPLIED)
                .on("GET /v1/changes", new ChangesResponse(7, 0, List.of(), null));
        assertThat(run("get", "k").status()).isEqualTo(6);
        assertThat(run("history", "k").status()).isEqualTo(6);
        assertThat(run("lease", "ttl", "1a").status()).isEqualTo(6);
        assertThat(run("members", "promote", "4").status()).isEqualTo(6);
    }

    @Test
    void unreachableClusterExitsWith3() {
        String closed = FakeMember.closedUrl();
        assertThat(Ctl.at(closed).run("get", "k")).isEqualTo(new Run(3, "", "raftctl: unreachable: no endpoint answered: " + closed
                + ": connection refused; check that the member is running, or use -e to choose other endpoints"
                + "; if it is running but slow, 'raftctl why' may show the reason\n"));
        assertThat(Ctl.at(closed).run("put", "k", "v").status()).as("no member received the write").isEqualTo(3);
        assertThat(Ctl.at(closed).run("ready", "--follow").status()).isEqualTo(3);
        assertThat(Ctl.at(closed).run("status").status()).isEqualTo(3);
    }

    @Test
    void writeWithUnknownOutcomeExitsWith4() {
        member.refuse("PUT /v1/kv/k", ErrorCode.TIMEOUT, Outcome.UNKNOWN).hangUp("PUT /v1/kv/lost");
        assertThat(run("put", "k", "v").status()).isEqualTo(4);
        assertThat(run("put", "lost", "v"))
                .isEqualTo(new Run(4, "", "raftctl: outcome_unknown: the request was sent, but its outcome is unknown: "
                        + member.url() + ": the connection was closed; read before you write again\n"));
    }

    @Test
    void appliedWriteWithoutItsResultExitsWith4() {
        member.refuse("PUT /v1/kv/k", ErrorCode.RESULT_COMPACTED, Outcome.APPLIED);
        assertThat(run("put", "k", "v")).isEqualTo(
                new Run(4, "", "raftctl: result_compacted: test rejection; the write was applied; read the key to see its result\n"));
    }

    @Test
    void interruptedRequestExitsWith130() {
        LineOutput nowhere = new LineOutput(new PrintStream(OutputStream.nullOutputStream()), false);
        try (Session session = new Session(InputStream.nullInputStream(), nowhere, nowhere, false, Map.of())) {
            session.cluster(
                    new Session.SessionDefaults(List.of(member.endpoint()), Format.TABLE, Duration.ofMinutes(1), ClientSecurity.NONE))
                    .cancel();
            assertThat(new CommandTree(session).execute("-e", member.url(), "get", "k")).isEqualTo(130);
        }
    }

    @Test
    void escapesControlCharactersFromMembers() {
        member.text("GET /v1/kv/k", 404, "application/problem+json",
                "{\"type\":\"t\",\"title\":\"t\",\"status\":404,\"code\":\"c\\u001b[2J\","
                        + "\"detail\":\"d\\u0007\\nsecond line\",\"outcome\":null,\"next\":\"n\",\"requestId\":\"r\"}");
        assertThat(run("get", "k").err()).isEqualTo("raftctl: c\\x1b[2J: d\\a\\nsecond line; n\n");
        assertThat(run("get", "k", "-o", "json").err()).doesNotContain("\u001b").contains("\"code\":\"c\\u001B[2J\"");
    }

    @Test
    void printsUnknownErrorCodesUnchanged() {
        member.text("GET /v1/kv/k", 418, "application/problem+json", "{\"type\":\"t\",\"title\":\"t\",\"status\":418,\"code\":\"teapot\","
                + "\"detail\":\"short and stout\",\"outcome\":null,\"next\":\"tip it\",\"requestId\":\"r\",\"more\":1}");
        assertThat(run("get", "k")).isEqualTo(new Run(1, "", "raftctl: teapot: short and stout; tip it\n"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"get|Missing required parameter: 'KEY'; see 'raftctl get --help'",
            "get k --zork|Unknown option: '--zork'; see 'raftctl get --help'",
            "gett k|unknown command 'gett' (did you mean get?); see 'raftctl --help'",
            "get k l more|too many arguments: 'more'; quote an argument that contains spaces; see 'raftctl get --help'",
            "members ad 4|unknown command 'ad' (did you mean add?); see 'raftctl members --help'",
            "get .|KEY: '.' cannot be a key because it has a special meaning in URLs; see"
                    + " 'raftctl get --help'",
            "put k|VALUE is missing; pass it after the key, or use --file",
            "lease grant 0|SECONDS must be 1 or more; see 'raftctl lease grant --help'",
            "lock a --ttl 0|--ttl must be 1 or more; specify the number of seconds after which a dead client is replaced",
            "put k v --file f|pass the input either as an argument or with --file; see --help",
            "ls --limit 0|--limit must be 1 or more; see 'raftctl ls --help'",
            "ls --limit x|--limit: 'x' is not a number; see 'raftctl ls --help'",
            "journey|one of these is required: INDEX, --revision=REVISION, --key=KEY, --last; see 'raftctl journey --help'",
            "journey 8 --last|only one of these is allowed: INDEX, --last; see 'raftctl journey --help'",
            "transfer 0|ID: '0' is not a member id; ids are positive integers; see 'raftctl"
                    + " transfer --help'",
            "members add 4|ID=PEERURL: '4' is not of the form ID=PEERURL, such as"
                    + " 4=http://127.0.0.1:2680; see 'raftctl members add --help'",
            "bench|Missing required subcommand; see 'raftctl bench --help'",
            "status --timeout 5|--timeout: '5' is not a"
                    + " duration such as 500ms, 5s, 2m or 1h; see 'raftctl status --help'",
            "get k --limit 1|--limit needs --prefix; add --prefix, or remove --limit",
            "get k --prefix --count --limit 1|--count and --limit cannot be combined; use one of them",
            "get k --raw --count|only one of these is allowed: --raw, --count, --keys-only; see 'raftctl get --help'",
            "get k --count --keys-only|only one of these is allowed: --raw, --count, --keys-only; see 'raftctl get --help'",
            "why --since 1h --follow|--since and --follow cannot be combined; see 'raftctl why --help'",
            "why --lock a --follow|--lock and --follow cannot be combined; see 'raftctl why --help'",
            "why 5 --since 1h|INDEX and --since cannot be combined; see 'raftctl why --help'",
            "why --watches --explain|--watches and --explain cannot be combined; see 'raftctl why --help'",
            "watch k --prev -- true|--prev and COMMAND cannot be combined; remove --prev",
            "elect a --ttl 5|--ttl needs VALUE; add VALUE to become a candidate, or remove --ttl",
            "replay f --last 5|--heartbeats and --last need --mermaid; add --mermaid, or remove them",
            "replay f --heartbeats|--heartbeats and --last need --mermaid; add --mermaid, or remove them",
            "bench put --serializable --duration 1ms|--serializable applies only to reads; remove it, or use 'raftctl bench get'",
            "-V del k|--version and 'del' cannot be combined; see 'raftctl --help'",
            "lab f run g|FILE and 'run' cannot be combined; see 'raftctl lab --help'",
            "status --timeout 0s|--timeout: '0s' is too short; use 1ms or more; see 'raftctl status --help'",
            "ready --last 0|--last must be 1 or more; see 'raftctl ready --help'",
            "ready --follow --last -1|--last must be 0 or more; see 'raftctl ready --help'",
            "-o xml status|--output: 'xml' is not an output format; use table or json; see 'raftctl"
                    + " --help'"})
    void invalidUsageExitsWith2AndOneLine(String line, String message) {
        Ctl ctl = Ctl.alone().environment(Map.of("RAFTCTL_ENDPOINTS", FakeMember.closedUrl()));
        assertThat(ctl.run(line.split(" "))).isEqualTo(new Run(2, "", "raftctl: usage: " + message + "\n"));
    }

    @Test
    void rejectsAnEmptyKeyWithoutSendingARequest() {
        assertThat(run("get", "").err()).contains("the key is empty");
        assertThat(run("del", "..").status()).isEqualTo(2);
        assertThat(member.requests()).isEmpty();
    }

    @Test
    void reportsWhyAChildCommandCannotRun() {
        assertThatThrownBy(() -> ChildProcess.start(new ProcessBuilder("/nowhere/backup.sh")))
                .hasMessage("cannot run /nowhere/backup.sh: No such file or directory");
    }

    @Test
    void namesAFileThatCannotBeRead() {
        assertThat(run("put", "k", "--file", "/nowhere/file"))
                .isEqualTo(new Run(2, "",
                        "raftctl: unreadable: cannot read /nowhere/file: it does not exist; check the path and its permissions\n"));
    }

    @Test
    void printsUsageErrorsAsJsonOnRequest() {
        assertThat(Ctl.alone().run("-o", "json", "get").err()).startsWith("{\"type\":\"urn:raftd:usage\",").contains("\"code\":\"usage\"");
    }

    @ParameterizedTest
    @CsvSource({"get k --raw", "replay f --mermaid", "replay f --tla"})
    void rejectsJsonTogetherWithAnotherFormat(String line) {
        assertThat(Ctl.at(FakeMember.closedUrl()).run((line + " -o json").split(" ")).err()).contains("and -o json cannot be combined");
    }

    @ParameterizedTest
    @CsvSource({"renew, POST", "inspect, GET"})
    void leaseCommandsHaveAliases(String alias, String method) {
        run("lease", alias, "1a");
        assertThat(member.requests()).extracting(request -> request.getMethod()).containsExactly(method);
    }

    @Test
    void unreadableScriptExitsWith74() throws IOException {
        InputStream closed = InputStream.nullInputStream();
        closed.close();
        LineOutput nowhere = new LineOutput(new PrintStream(OutputStream.nullOutputStream()), false);
        try (Session session = new Session(closed, nowhere, nowhere, false, Map.of())) {
            assertThat(new CommandTree(session).execute("shell")).isEqualTo(ExitCode.IO_ERROR);
        }
    }

    @Test
    void creatingAnExistingKeyReportsThatItExists() {
        member.refuse("PUT /v1/kv/k?ifRevision=0", ErrorCode.COMPARE_FAILED, Outcome.NOT_APPLIED);
        assertThat(run("put", "k", "v", "--if-revision", "0")).isEqualTo(
                new Run(5, "", "raftctl: compare_failed: the key already exists (test rejection); remove --if-revision to overwrite it\n"));
        assertThat(run("put", "k", "v", "--if-revision", "0", "-o", "json").err()).contains("\"status\":409",
                "\"outcome\":\"not-applied\"");
    }

    @Test
    void aScreenWrapsAnErrorBetweenWords() {
        assertThat(Ctl.at(member.url()).onScreen().run("get", "k", "l", "more").err()).isEqualTo("""
                raftctl: usage: too many arguments: 'more'; quote an argument that contains
                  spaces; see 'raftctl get --help'
                """);
    }
}
