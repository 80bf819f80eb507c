package dev.raftd.ctl.top;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.raftd.api.ErrorCode;
import dev.raftd.api.Outcome;
import dev.raftd.api.TransferResponse;
import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.FakeMember;
import dev.raftd.ctl.client.MemberConnections;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.Samples;
import dev.raftd.ctl.client.UsageSamples;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import org.jline.terminal.Attributes;
import org.jline.terminal.Attributes.LocalFlag;
import org.jline.terminal.Size;
import org.jline.terminal.Terminal.Signal;
import org.jline.terminal.impl.LineDisciplineTerminal;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Runs the complete view on a terminal in memory. Each key press waits until the expected text is on the screen.
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class TopTest {
    private static final String ALTERNATE_SCREEN = "\u001b[?1049h";
    private static final String NORMAL_SCREEN = "\u001b[?1049l\u001b[23;0;0t";
    private static final String CURSOR_HIDDEN = "\u001b[?25l";
    private static final String CURSOR_SHOWN = "\u001b[?12l\u001b[?25h";
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final FakeMember member = new FakeMember();
    private final MemberConnections transport = new MemberConnections();
    private final ByteArrayOutputStream written = new ByteArrayOutputStream();
    private final Queue<Step> steps = new ArrayDeque<>();

    /// Runs the action once the text appears after everything that was expected before.
    private record Step(String text, Action action) {}

    private interface Action {
        void run(LineDisciplineTerminal terminal, Top top) throws IOException;
    }

    @BeforeEach
    void serve() {
        member.on("GET /v1/status", Samples.status(1, 1, 120, 118));
        member.on("GET /v1/members", Samples.members(Samples.member(1, member.url(), true), Samples.member(2, null, false)));
    }

    @AfterEach
    void close() {
        transport.close();
        member.close();
    }

    private TopTest when(String text, Action action) {
        steps.add(new Step(text, action));
        return this;
    }

    private TopTest press(String text, String keys) {
        return when(text, (terminal, top) -> terminal.processInputBytes(keys.getBytes(StandardCharsets.UTF_8)));
    }

    private Attributes run() throws IOException, RequestException {
        LineDisciplineTerminal[] terminal = new LineDisciplineTerminal[1];
        Top[] top = new Top[1];
        OutputStream screen = new OutputStream() {
            private int seen;

            @Override
            public void write(int b) throws IOException {
                written.write(b);
                String text = written.toString(StandardCharsets.UTF_8);
                Step next = steps.peek();
                int at = next == null ? -1 : text.indexOf(next.text, seen);
                if (at >= 0) {
                    seen = text.length();
                    steps.remove().action.run(terminal[0], top[0]);
                }
            }
        };
        terminal[0] = new LineDisciplineTerminal("test", "xterm-256color", screen, StandardCharsets.UTF_8);
        terminal[0].setSize(Size.of(80, 24));
        Attributes before = new Attributes(terminal[0].getAttributes());
        Cluster cluster = new Cluster(transport, List.of(member.endpoint()), TIMEOUT);
        top[0] = new Top(new StatusPoller(cluster, TIMEOUT), cluster, Duration.ofMillis(100), true, false);
        top[0].run(terminal[0]);
        assertThat(terminal[0].getAttributes().toString()).isEqualTo(before.toString());
        return before;
    }

    private String written() {
        return written.toString(StandardCharsets.UTF_8);
    }

    private void assertTerminalRestored() {
        assertThat(written()).startsWith(ALTERNATE_SCREEN).contains(CURSOR_HIDDEN, CURSOR_SHOWN).endsWith(NORMAL_SCREEN);
        assertThat(written().lastIndexOf(CURSOR_SHOWN)).isGreaterThan(written().lastIndexOf(CURSOR_HIDDEN));
    }

    @Test
    void showsTheClusterAndRestoresTheTerminal() throws Exception {
        Attributes before = press("INFLIGHT", "q").run();
        assertThat(before.getLocalFlag(LocalFlag.ISIG)).isTrue();
        assertThat(written()).contains("2 members, leader 1, term 3", "Leader", "has not announced a client URL");
        assertTerminalRestored();
    }

    @Test
    void switchesToClientsAndSpace() throws Exception {
        member.on("GET /v1/clients", UsageSamples.clients()).on("GET /v1/space", UsageSamples.space("QQQQ/"));
        when("INFLIGHT", (terminal, top) -> {
            assertThat(member.requests()).noneMatch(request -> request.getTarget().matches("/v1/(clients|space).*"));
            terminal.processInputBytes(new byte[]{'c'});
        });
        press("grpc-go/1.72.1", "d").press("QQQQ", "m").press("INFLIGHT", "q").run();
        assertTerminalRestored();
    }

    @Test
    void ctrlCQuits() throws Exception {
        press("INFLIGHT", "\u0003").run();
        assertTerminalRestored();
    }

    @Test
    void ctrlCQuitsBeforeTheTerminalIsInRawMode() throws Exception {
        when(ALTERNATE_SCREEN, (terminal, top) -> terminal.raise(Signal.INT)).run();
        assertTerminalRestored();
    }

    @Test
    void shutdownRestoresTheTerminalAndStopsOutput() throws Exception {
        when("INFLIGHT", (terminal, top) -> {
            Thread.ofPlatform().start(top::restore);
            terminal.processInputBytes(new byte[]{'?'});
        });
        press(NORMAL_SCREEN, "\u0003").run();
        assertTerminalRestored();
    }

    @Test
    void failureRestoresTheTerminalAndIsReported() {
        when("INFLIGHT", (terminal, top) -> {
            throw new IllegalStateException("broken");
        });
        assertThatThrownBy(this::run).hasMessage("broken");
        assertTerminalRestored();
    }

    @Test
    void resizingRepaintsTheScreen() throws Exception {
        when("INFLIGHT", (terminal, top) -> {
            terminal.setSize(Size.of(40, 10));
            terminal.raise(Signal.WINCH);
        });
        press("s sort", "q").run();
        assertThat(written()).contains("q quit  ? help  enter open  s sort\u001b");
    }

    @Test
    void transfersLeadershipAfterConfirmation() throws Exception {
        member.on("POST /v1/transfer", new TransferResponse(2, 4));
        press("INFLIGHT", "t").press("transfer leadership from 1 to", "\r").press("? y/n", "y").press("member 2 leads term 4", "q").run();
        assertThat(member.requests().stream().filter(r -> "POST".equals(r.getMethod()))).singleElement()
                .satisfies(r -> assertThat(String.valueOf(r.getBody())).contains("2"));
    }

    @Test
    void showsWhyATransferWasRejected() throws Exception {
        member.refuse("POST /v1/transfer", ErrorCode.TRANSFER_FAILED, Outcome.NOT_APPLIED);
        // The display only sends changed characters: "transfer" is already there from "transferring leadership".
        press("INFLIGHT", "t").press("transfer leadership from 1 to", "2").press("? y/n", "y").press("_failed: ", "q").run();
    }

    @Test
    void decodesArrowsAndEscape() throws Exception {
        press("INFLIGHT", "\u001b[B\u001bOA\u001b[A\r").press("hash 00000000000000ff", "\u001b").press("ENTRIES/S", "q").run();
        assertTerminalRestored();
    }

    @Test
    void showsThatMembersStoppedAnswering() throws Exception {
        when("INFLIGHT", (terminal, top) -> member.refuse("GET /v1/status", ErrorCode.MEMBER_REMOVED, null));
        // the sample response repeats once before the error
        press("no leader known: ", "q").run();
        assertThat(written()).contains("unreachable for");
    }
}
