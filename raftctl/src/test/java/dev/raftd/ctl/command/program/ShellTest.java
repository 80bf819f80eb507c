package dev.raftd.ctl.command.program;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.ErrorCode;
import dev.raftd.api.MembersResponse;
import dev.raftd.api.RangeResponse;
import dev.raftd.api.ReadyResponse.ReadyTrace;
import dev.raftd.api.TxnResponse;
import dev.raftd.ctl.client.ClientSecurity;
import dev.raftd.ctl.client.Endpoint;
import dev.raftd.ctl.client.FakeMember;
import dev.raftd.ctl.client.Samples;
import dev.raftd.ctl.command.CommandTree;
import dev.raftd.ctl.command.SlowClock;
import dev.raftd.ctl.output.Format;
import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.session.OpenTerminal;
import dev.raftd.ctl.session.Session.SessionDefaults;
import dev.raftd.ctl.session.Session;
import dev.raftd.ctl.session.ShutdownActions;
import dev.raftd.ctl.shell.Interrupts;
import dev.raftd.ctl.shell.Shell;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import mockwebserver3.MockResponse;
import org.jline.terminal.Attributes.ControlChar;
import org.jline.terminal.Attributes.LocalFlag;
import org.jline.terminal.Attributes;
import org.jline.terminal.Size;
import org.jline.terminal.Terminal.Signal;
import org.jline.terminal.Terminal;
import org.jline.terminal.impl.DumbTerminal;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs the interactive shell on a terminal made of two streams.
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ShellTest {
    private static final String TAB = "\t";
    private static final String CTRL_C = "\u0003";
    private static final String CTRL_D = "\u0004";
    private static final String UP = "\u001b[A";

    private LongSupplier clock = SlowClock::nanos;
    private final FakeMember member = new FakeMember();
    private final ByteArrayOutputStream screen = new ByteArrayOutputStream();

    @TempDir
    private Path dir = Path.of("");

    @BeforeEach
    void serve() {
        MembersResponse members = Samples.members(Samples.member(1, member.url(), false), Samples.member(27, null, true));
        member.on("GET /v1/status", Samples.status(1, 2, 120, 118)).on("GET /v1/members", members);
        member.on("PUT /v1/kv/a", Samples.WRITTEN).on("PUT /v1/kv/two%20words", Samples.WRITTEN);
        member.on("GET /v1/kv?prefix=tw&limit=200&serializable=true",
                new RangeResponse(1, 1, List.of(Samples.kv("two words", "1")), null));
    }

    @AfterEach
    void close() {
        member.close();
    }

    private int type(String keys) throws IOException {
        return type(new ByteArrayInputStream(keys.getBytes(StandardCharsets.UTF_8)), "ansi", null, (terminal, output) -> {});
    }

    private Path typeWithHistory(String keys) throws IOException {
        Path history = dir.resolve("history");
        type(new ByteArrayInputStream(keys.getBytes(StandardCharsets.UTF_8)), "ansi", history, (_, _) -> {});
        return history;
    }

    private interface Watcher {
        void see(Terminal terminal, String output) throws IOException;
    }

    private int type(InputStream keys, String terminalType, @Nullable Path history, Watcher watcher) throws IOException {
        Interrupts interrupts = new Interrupts(_ -> () -> {});
        Terminal[] terminal = new Terminal[1];
        OutputStream watched = new OutputStream() {
            @Override
            public void write(int b) throws IOException {
                screen.write(b);
                watcher.see(terminal[0], screen());
            }
        };
        terminal[0] = new DumbTerminal("test", terminalType, keys, watched, StandardCharsets.UTF_8);
        terminal[0].setSize(Size.of(120, 40));
        Attributes attributes = terminal[0].getAttributes();
        attributes.setLocalFlag(LocalFlag.ISIG, true);
        attributes.setControlChar(ControlChar.VINTR, CTRL_C.charAt(0));
        terminal[0].setAttributes(attributes);
        LineOutput out = new LineOutput(new PrintStream(terminal[0].output(), true, StandardCharsets.UTF_8), false);
        SessionDefaults settings = new SessionDefaults(List.of(new Endpoint(member.url())), Format.TABLE, Duration.ofMinutes(1),
                ClientSecurity.NONE);
        try (Session session = new Session(InputStream.nullInputStream(), out, out, true, Map.of(), clock);
                Session inside = session.shell(settings, new OpenTerminal(terminal[0], new ShutdownActions()), out,
                        interrupts)) {
            return new Shell(new CommandTree(inside), out).interactive(terminal[0],
                    inside.cluster(settings), interrupts, history);
        } finally {
            terminal[0].close();
        }
    }

    private String screen() {
        return screen.toString(StandardCharsets.UTF_8);
    }

    private List<String> sent(String method) {
        return member.requests().stream().filter(r -> method.equals(r.getMethod())).map(r -> String.valueOf(r.getTarget())).toList();
    }

    @Test
    void runsCommandsUntilExit() throws IOException {
        assertThat(type("put a 1\nexit\n")).isZero();
        assertThat(screen()).contains("raft 1 (lead 2, c=120 a=118)> ", "revision 7  index 12  term 3");
    }

    @Test
    void historyOmitsLinesWithAPassword() throws IOException {
        Path history = typeWithHistory("get a --user a:s3cret\nuser add a:s3cret\nget user\nuser add a --new-user-password s3cret\n"
                + "ETCDCTL_USER=a:s3cret etcdctl get a\nRAFTCTL_USER=a RAFTCTL_PASSWORD=s3cret raftctl get a\n"
                + paste("get a\nget a --user a --password=s3cret") + "user grant-role a b\nexit\n");
        assertThat(Files.readAllLines(history)).map(line -> line.substring(line.indexOf(':') + 1)).containsExactly("get user",
                "user grant-role a b", "exit");
    }

    @Test
    void asksForAPasswordAndDoesNotRunOrSaveIt() throws IOException {
        Path history = typeWithHistory("put a 1 --user a\ns3cret\nexit\n");
        assertThat(member.requests()).filteredOn(request -> request.getMethod().equals("PUT")).singleElement()
                .matches(request -> "Basic YTpzM2NyZXQ=".equals(request.getHeaders().get("Authorization")));
        assertThat(screen()).contains("Password: ").doesNotContain("s3cret");
        assertThat(Files.readString(history)).doesNotContain("s3cret");
    }

    @Test
    void pastedLinesAreSeparateCommandsAndTheBodyOfATransaction() throws IOException {
        member.on("POST /v1/txn", new TxnResponse(7, true, List.of()));
        type(paste("txn\n\nput k v\n\nput k otherwise\n\ndel a\nput a 1"));
        assertThat(sent("POST")).contains("/v1/txn");
        assertThat(sent("DELETE")).containsExactly("/v1/kv/a");
        assertThat(sent("PUT")).containsExactly("/v1/kv/a");
    }

    @ParameterizedTest
    @ValueSource(strings = {"create('k') = 0\n", "create('k') = 0\nmod(\"a\") = 0\n"})
    void pastedTransactionDoesNotRunWithoutARejectedCondition(String conditions) throws IOException {
        type(paste("txn\n" + conditions + "\nput k v\n\n\nput a 1"));
        assertThat(screen()).contains("the transaction was not sent");
        assertThat(sent("POST")).isEmpty();
    }

    /// Text in the markers of a terminal's bracketed paste, and Enter.
    private static String paste(String text) {
        return "\u001b[200~" + text + "\u001b[201~\n";
    }

    @Test
    void invalidBytesFromTheTerminalAreNotStored() throws IOException {
        type(new ByteArrayInputStream("put a café 1\n".getBytes(StandardCharsets.ISO_8859_1)), "ansi", null, (terminal, output) -> {});
        assertThat(screen()).contains("the line is not valid UTF-8");
    }

    @Test
    void historyWithAByteOrderMarkIsLoaded() throws IOException {
        Path history = Files.writeString(dir.resolve("history"), "\ufeff1700000000000:put a 1\r\n", StandardCharsets.UTF_16LE);
        type(new ByteArrayInputStream("\u0010\n".getBytes(StandardCharsets.UTF_8)), "ansi", history, (terminal, output) -> {});
        assertThat(sent("PUT")).containsExactly("/v1/kv/a");
    }

    /// 'why' cancels its request to the member that does not answer, and only that one.
    @Test
    void commandsAfterADiagnosisReachTheMembers() throws IOException {
        clock = System::nanoTime;
        try (FakeMember silent = new FakeMember()) {
            silent.stall("GET /v1/why?index=0");
            member.on("GET /v1/why?index=0", Samples.evidence(Samples.status(1, 2, 120, 118), 60_000,
                    Samples.member(1, member.url(), false), Samples.member(2, silent.url(), true)));
            assertThat(type("why\nput a 1\nexit\n")).isZero();
            assertThat(screen()).contains("paused", "revision 7  index 12  term 3");
        }
    }

    @Test
    void runsTopInItsTerminal() throws IOException {
        byte[] keys = "top\nqput a 1\nexit\n".getBytes(StandardCharsets.UTF_8);
        assertThat(type(new ByteArrayInputStream(keys), "xterm", null, (terminal, output) -> {})).isZero();
        assertThat(screen()).contains("\u001b[?1049h", "\u001b[?1049l", "revision 7");
    }

    @Test
    void ctrlDLeaves() throws IOException {
        assertThat(type(CTRL_D)).isZero();
    }

    @Test
    void continuesAfterAFailedCommand() throws IOException {
        type("frobnicate\nput a 1\nexit\n");
        assertThat(screen()).contains("raftctl: usage: unknown command").contains("revision 7");
    }

    @Test
    void ctrlCDropsTheLine() throws IOException {
        type("put a 1" + CTRL_C + "put a 2\nexit\n");
        assertThat(sent("PUT")).hasSize(1);
        assertThat(member.requests().stream().filter(r -> "PUT".equals(r.getMethod())).findFirst().orElseThrow().getBody().utf8())
                .contains("2");
    }

    @Test
    void completesCommandsOptionsMembersAndKeys() throws IOException {
        type("trans" + TAB + "2" + TAB + "\nput tw" + TAB + "v --if-rev" + TAB + "5\nexit\n");
        assertThat(sent("POST")).containsExactly("/v1/transfer");
        assertThat(member.requests().stream().filter(r -> "POST".equals(r.getMethod())).findFirst().orElseThrow().getBody().utf8())
                .isEqualTo("{\"to\":27}");
        assertThat(sent("PUT")).containsExactly("/v1/kv/two%20words?ifRevision=5");
    }

    @Test
    void completesAfterTheNameOfAProgram() throws IOException {
        type("etcdctl pu" + TAB + "tw" + TAB + "v\nexit\n");
        assertThat(sent("PUT")).containsExactly("/v1/kv/two%20words");
    }

    @Test
    void doesNotCompleteALeaseIdWithAMemberId() throws IOException {
        type("lease ttl 2" + TAB + "\nexit\n");
        assertThat(sent("GET")).contains("/v1/leases/2");
    }

    @Test
    void openQuoteContinuesOnTheNextLine() throws IOException {
        type("put a 'one\ntwo'\nexit\n");
        assertThat(member.requests().stream().filter(r -> "PUT".equals(r.getMethod())).findFirst().orElseThrow().getBody().utf8())
                .isEqualTo("{\"value\":\"one\\ntwo\"}");
    }

    @Test
    void historyKeepsLinesExceptThoseThatStartWithASpace() throws IOException {
        Path history = dir.resolve("history");
        byte[] first = "put a 1\n put a secret\nexit\n".getBytes(StandardCharsets.UTF_8);
        type(new ByteArrayInputStream(first), "ansi", history, (terminal, output) -> {});
        assertThat(Files.readString(history)).contains("put a 1").doesNotContain("secret");
        byte[] second = (UP + UP + "\nexit\n").getBytes(StandardCharsets.UTF_8);
        type(new ByteArrayInputStream(second), "ansi", history, (terminal, output) -> {});
        assertThat(sent("PUT")).hasSize(3);
    }

    @Test
    void worksOnADumbTerminal() throws IOException {
        byte[] keys = "put a 1\nexit\n".getBytes(StandardCharsets.UTF_8);
        assertThat(type(new ByteArrayInputStream(keys), "dumb", null, (terminal, output) -> {})).isZero();
        assertThat(screen()).contains("revision 7").doesNotContain("\u001b[3");
    }

    @Test
    void ctrlCEndsTheCurrentStreamButNotTheShell() throws IOException {
        String line = FakeMember.json(new ReadyTrace(1, 7, "T", "seven\n")) + "\n";
        // The rest of the body never arrives, so only Ctrl-C can end the command.
        member.on("GET /v1/ready/stream", new MockResponse.Builder().code(200).body(line + line)
                .throttleBody(line.length(), 1, TimeUnit.HOURS).build());
        try (PipedOutputStream keyboard = new PipedOutputStream(); PipedInputStream keys = new PipedInputStream(keyboard)) {
            keyboard.write("ready --follow\n".getBytes(StandardCharsets.UTF_8));
            boolean[] done = new boolean[1];
            assertThat(type(keys, "ansi", null, (terminal, output) -> {
                if (!done[0] && output.endsWith("seven\n")) {
                    done[0] = true;
                    terminal.raise(Signal.INT);
                    keyboard.write("put a 1\nexit\n".getBytes(StandardCharsets.UTF_8));
                }
            })).isZero();
        }
        assertThat(screen()).contains("seven", "revision 7");
    }

    @ParameterizedTest
    @ValueSource(strings = {"why --follow", "watch-health"})
    @Tag("full")
    @Tag("gate")
    void followedDiagnosisPrintsChangesUntilCtrlC(String command) throws IOException {
        member.on("GET /v1/why?index=0", Samples.evidence(Samples.status(1, 1, 122, 122), Samples.member(1, member.url(), true)));
        member.refuse("GET /v1/why?index=0", ErrorCode.NOT_FOUND, null);
        try (PipedOutputStream keyboard = new PipedOutputStream(); PipedInputStream keys = new PipedInputStream(keyboard)) {
            keyboard.write((command + "\n").getBytes(StandardCharsets.UTF_8));
            boolean[] done = new boolean[1];
            assertThat(type(keys, "ansi", null, (terminal, output) -> {
                if (!done[0] && output.contains("unreachable: ")) {
                    done[0] = true;
                    terminal.raise(Signal.INT);
                    keyboard.write("exit\n".getBytes(StandardCharsets.UTF_8));
                }
            })).isZero();
        }
        assertThat(screen()).containsSubsequence("  snapshot_pending: ", "  unreachable: ", "no endpoint answered");
    }

    @Test
    void ctrlCCancelsATransactionThatIsBeingTyped() throws IOException {
        try (PipedOutputStream keyboard = new PipedOutputStream(); PipedInputStream keys = new PipedInputStream(keyboard)) {
            keyboard.write("txn\n".getBytes(StandardCharsets.UTF_8));
            boolean[] done = new boolean[1];
            assertThat(type(keys, "ansi", null, (terminal, output) -> {
                if (!done[0] && output.endsWith("> \"0\":\n")) {
                    done[0] = true;
                    terminal.raise(Signal.INT);
                    keyboard.write("put a 1\nexit\n".getBytes(StandardCharsets.UTF_8));
                }
            })).isZero();
        }
        assertThat(screen()).contains("raftctl: interrupted: the transaction was not sent", "revision 7");
        assertThat(sent("POST")).isEmpty();
    }

    @Test
    void ctrlCCancelsAWaitingRequest() throws IOException {
        member.stall("GET /v1/kv/slow");
        byte[] keys = "get slow\nput a 1\nexit\n".getBytes(StandardCharsets.UTF_8);
        Terminal[] shell = new Terminal[1];
        member.when("/v1/kv/slow", () -> shell[0].raise(Signal.INT));
        assertThat(type(new ByteArrayInputStream(keys), "ansi", null, (terminal, output) -> shell[0] = terminal)).isZero();
        assertThat(screen()).contains("raftctl: interrupted:", "revision 7");
    }

    @Test
    void ctrlCWhileReadingThePreviousValueDoesNotHideTheWrite() throws IOException {
        member.stall("GET /v1/kv/a?revision=6");
        byte[] keys = "put --prev a 1\nexit\n".getBytes(StandardCharsets.UTF_8);
        Terminal[] shell = new Terminal[1];
        member.when("/v1/kv/a?revision=6", () -> shell[0].raise(Signal.INT));
        assertThat(type(new ByteArrayInputStream(keys), "ansi", null, (terminal, output) -> shell[0] = terminal)).isZero();
        assertThat(screen()).containsSubsequence("revision 7  index 12  term 3",
                "the write is applied, but the previous value was not read: the request was cancelled");
    }

    @ParameterizedTest
    @ValueSource(strings = {"export config/ > y.jsonl", "export >y.jsonl", "ls | head", "import < y.jsonl"})
    void explainsThatItHasNoRedirectionOrPipes(String line) throws IOException {
        type(line + "\nput a '>'\nput a <b>\nexit\n");
        assertThat(screen()).containsOnlyOnce("this shell has no redirection or pipes");
        assertThat(sent("PUT")).hasSize(2);
    }
}
