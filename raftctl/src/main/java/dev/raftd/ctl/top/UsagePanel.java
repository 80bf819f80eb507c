package dev.raftd.ctl.top;

import dev.raftd.ctl.client.service.MemberNames;
import dev.raftd.ctl.output.LineOutput;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Consumer;
import org.jline.utils.AttributedString;

/// Shows the text of `raftctl clients` or `raftctl du`, laid out for the current width of the screen.
record UsagePanel(Consumer<LineOutput> text) {
    static final UsagePanel WAITING = new UsagePanel(out -> out.line("waiting for the response"));

    List<AttributedString> lines(TextStyle style, int columns, MemberNames names) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        text.accept(
                new LineOutput(new PrintStream(bytes, false, StandardCharsets.UTF_8), style.colour(), () -> columns - 1).withNames(names));
        return bytes.toString(StandardCharsets.UTF_8).lines().map(line -> AttributedString.fromAnsi(" " + style.drawable(line))).toList();
    }
}
