package dev.raftd.ctl.top;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.StatusResponse.PeerStatus;
import dev.raftd.ctl.client.MemberVerifier;
import dev.raftd.ctl.client.UsageSamples;
import dev.raftd.ctl.top.Frame.MemberRow;
import dev.raftd.ctl.top.ViewState.Mode;
import dev.raftd.ctl.view.ClientsView;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jline.utils.AttributedString;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// Compares painted screens with the files in `src/test/resources/top`. With `-Dgenerate`, it writes the files instead; review them.
class PainterTest {
    private static final Path SCREENS = Path.of(System.getProperty("top.dir"), "raftctl/src/test/resources/top");
    private static final TextStyle PLAIN = new TextStyle(false, false);
    private static final TextStyle ASCII = new TextStyle(false, true);

    private static List<AttributedString> paint(Frame frame, ViewState state, int columns, int rows, TextStyle style) {
        Painter painter = new Painter(style, columns, rows, "1s");
        return painter.paint(frame, painter.clampScroll(frame, state));
    }

    private static String text(List<AttributedString> lines) {
        return lines.stream().map(line -> line.toString().stripTrailing()).collect(Collectors.joining("\n", "", "\n"));
    }

    @Test
    void aLeaderThatWasNotAskedIsNotBlamed() {
        Frame frame = new Frame(List.of(MemberRow.unreachable(1, 4, MemberVerifier.NOT_ASKED), SampleFrames.usual().rows().get(1)));
        assertThat(text(paint(frame, ViewState.START, 80, 24, PLAIN))).contains("not asked; name it in --endpoints")
                .doesNotContain("unreachable", "not answer");
    }

    static Stream<Arguments> screens() {
        Frame usual = SampleFrames.usual();
        ViewState details = ViewState.START.with(new Mode.Details(1, 0));
        return Stream.of(Arguments.of("80x24", usual, ViewState.START, 80, 24, PLAIN),
                Arguments.of("120x40", usual, ViewState.START, 120, 40, PLAIN),
                Arguments.of("40x10", usual, ViewState.START, 40, 10, PLAIN),
                Arguments.of("80x24-ascii", usual, ViewState.START, 80, 24, ASCII),
                Arguments.of("80x24-end", usual, ViewState.START.withZoom(true), 80, 24, ASCII),
                Arguments.of("80x24-frozen-transfer", usual, ViewState.START.freeze(usual).with(new Mode.Choose(1, List.of(2L, 3L), 1)), 80,
                        24,
                        PLAIN),
                Arguments.of("80x24-member", usual, details, 80, 24, PLAIN),
                Arguments.of("80x24-unreachable-member", usual, ViewState.START.with(new Mode.Details(3, 0)), 80, 24, PLAIN),
                Arguments.of("80x24-help", usual, ViewState.START.with(new Mode.Help(0)), 80, 24, PLAIN),
                Arguments.of("80x24-all-unreachable",
                        new Frame(List.of(MemberRow.unreachable(1, 4000, "connection refused"), MemberRow.unreachable(2, 5, "timed out"))),
                        ViewState.START, 80, 24, PLAIN),
                Arguments.of("80x24-minority",
                        new Frame(List.of(MemberRow.unreachable(1, 4, "timed out"),
                                MemberRow.of(SampleFrames.searching(2), SampleFrames.RATES),
                                MemberRow.unreachable(3, 5, "refused"))),
                        ViewState.START, 80, 24, PLAIN),
                Arguments.of("80x24-silent-leader", new Frame(List.of(MemberRow.unreachable(1, 4, "timed out"), usual.rows().get(1))),
                        ViewState.START,
                        80,
                        24, PLAIN),
                Arguments.of("80x24-clients", withClients(), ViewState.START.show(TopView.CLIENTS), 80, 24, PLAIN),
                Arguments.of("80x24-nine", many(9), ViewState.START.with(Sort.LAG, false), 80, 24, PLAIN));
    }

    private static Frame withClients() {
        return new Frame(SampleFrames.usual().rows(),
                Map.of(TopView.CLIENTS, new UsagePanel(out -> ClientsView.clients(UsageSamples.clients(), out))), Frame.NO_NAMES);
    }

    private static Frame many(int members) {
        List<MemberRow> rows = new ArrayList<>(List.of(MemberRow.of(SampleFrames.leader(), SampleFrames.RATES)));
        for (long id = 2; id <= members; id++) {
            rows.add(MemberRow.of(SampleFrames.status(id, "StateFollower", SampleFrames.log(1, 6000, 12_000 - id, 12_000, 12_001, 12_002),
                    SampleFrames.activity(12_000, 800, 1_000_000_000L, 700, 3), List.of()), SampleFrames.RATES));
        }
        return new Frame(rows);
    }

    @ParameterizedTest
    @MethodSource("screens")
    void paintsTheExpectedScreens(String name, Frame frame, ViewState state, int columns, int rows, TextStyle style) throws IOException {
        String screen = text(paint(frame, state, columns, rows, style));
        Path file = SCREENS.resolve(name + ".txt");
        if (System.getProperty("generate") != null) {
            Files.writeString(file, screen);
        }
        assertThat(screen).isEqualTo(Files.readString(file, StandardCharsets.UTF_8));
    }

    @Test
    @Tag("full")
    @Tag("gate")
    void fillsScreensOfAnySize() {
        List<Mode> modes = List.of(new Mode.Overview(), new Mode.Details(1, 0), new Mode.Details(3, 7), new Mode.Help(99),
                new Mode.Choose(1, List.of(2L, 3L), 0), new Mode.Confirm(1, 2), new Mode.Usage(TopView.CLIENTS, 99));
        for (int columns : new int[]{1, 19, 20, 33, 40, 79, 80, 81, 200}) {
            for (int rows : new int[]{1, 3, 4, 5, 10, 24, 60}) {
                for (Mode mode : modes) {
                    for (Frame frame : List.of(SampleFrames.usual(), Frame.EMPTY, many(50), withClients())) {
                        for (TextStyle style : List.of(PLAIN, new TextStyle(true, true))) {
                            List<AttributedString> lines = paint(frame, ViewState.START.with(mode).withZoom(true), columns, rows, style);
                            assertThat(lines).as("%dx%d %s", columns, rows, mode).hasSize(rows)
                                    .allMatch(line -> line.columnLength() <= columns);
                        }
                    }
                }
            }
        }
    }

    @Test
    void scrollsToTheSelectedMember() {
        for (long id = 1; id <= 50; id++) {
            assertThat(text(paint(many(50), ViewState.START.select(id), 80, 12, PLAIN))).contains("\n> %2d ".formatted(id));
        }
    }

    @Test
    void usesOnlyAsciiWithoutUnicodeSupport() {
        for (Mode mode : List.of(new Mode.Overview(), new Mode.Details(4, 0), new Mode.Help(0))) {
            assertThat(text(paint(SampleFrames.usual(), ViewState.START.with(mode).withMessage("…"), 80, 24, ASCII))).matches("[\\n -~]*");
        }
    }

    @Test
    void usesNoColourWhenColourIsOff() {
        String plain = paint(SampleFrames.usual(), ViewState.START, 80, 24, PLAIN).stream().map(AttributedString::toAnsi)
                .collect(Collectors.joining());
        assertThat(plain).doesNotContainPattern("\u001b\\[[0-9;]*3[0-7]m").contains("\u001b[7m");
        assertThat(paint(SampleFrames.usual(), ViewState.START, 80, 24, new TextStyle(true, false)).stream().map(AttributedString::toAnsi)
                .collect(Collectors.joining())).containsPattern("\u001b\\[[0-9;]*3[0-7]m");
    }

    @Test
    void columnsStayInPlaceWhenNumbersGrow() {
        Rates few = new Rates(0, 0, 0, 0, new Rates.MessageRates(0, 0), new Rates.DiskRates(0, -1, 0));
        Rates many = new Rates(1e9, 1e9, 1e9, 1e9, new Rates.MessageRates(1e9, 1e9), new Rates.DiskRates(1e9, 59_999, 1e9));
        String before = text(paint(new Frame(List.of(MemberRow.of(SampleFrames.leader(), few))), ViewState.START, 80, 24, PLAIN)).lines()
                .toList()
                .get(2);
        String after = text(paint(new Frame(List.of(MemberRow.of(SampleFrames.leader(), many))), ViewState.START, 80, 24, PLAIN)).lines()
                .toList()
                .get(2);
        assertThat(after).hasSameSizeAs(before);
    }

    @Test
    void scrollingStopsAtTheLastLine() {
        Painter painter = new Painter(PLAIN, 80, 10, "1s");
        ViewState fitted = painter.clampScroll(SampleFrames.usual(), ViewState.START.with(new Mode.Help(999)));
        assertThat(fitted.mode()).isEqualTo(new Mode.Help(HelpPanel.lines(PLAIN).size() - 8));
    }

    @Test
    void escapesControlCharactersFromMembers() {
        Frame frame = new Frame(List.of(MemberRow.unreachable(1, 3, "\u001b[2J bad \n events")));
        assertThat(text(paint(frame, ViewState.START, 80, 10, PLAIN))).doesNotContain("\u001b").contains("bad");
    }

    @Test
    void peerThatTheLeaderWaitsForIsNotCalledPaused() {
        assertThat(CellText.remarks(new PeerStatus(2, "StateProbe", 5, 6, 0, false, 0, 0, false, true, false))).isEqualTo("silent");
        assertThat(CellText.remarks(new PeerStatus(2, "StateProbe", 5, 6, 0, false, 0, 0, true, true, false))).isEqualTo("throttled");
    }
}
