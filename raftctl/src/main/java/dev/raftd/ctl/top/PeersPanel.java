package dev.raftd.ctl.top;

import dev.raftd.api.StatusResponse.PeerStatus;
import dev.raftd.api.StatusResponse;
import dev.raftd.ctl.output.Numbers;
import dev.raftd.ctl.top.Grid.Column;
import dev.raftd.ctl.top.TextStyle.Tone;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jline.utils.AttributedString;

/// The leader's view of each member.
final class PeersPanel {
    private static final int INDEX_COLUMNS_MIN = 8;

    private PeersPanel() {}

    static List<AttributedString> lines(StatusResponse leader, Frame frame, TextStyle style, int width) {
        Grid<PeerStatus> grid = grid(frame, width - 1);
        List<AttributedString> lines = new ArrayList<>();
        lines.add(style.line().put(" ").put(grid.heading(style)).end());
        leader.peers().stream().sorted(Comparator.comparing(PeerStatus::id, Long::compareUnsigned))
                .forEach(peer -> lines.add(style.line().put(tone(peer, leader), " " + grid.cells(peer)).end()));
        return lines;
    }

    private static Tone tone(PeerStatus peer, StatusResponse leader) {
        if (peer.id() == leader.self().id()) {
            return Tone.FAINT;
        }
        return !peer.recentActive() ? Tone.BAD : peer.paused() ? Tone.NOTE : Tone.PLAIN;
    }

    private static Grid<PeerStatus> grid(Frame frame, int width) {
        int columns = CellText.indexColumns(frame, INDEX_COLUMNS_MIN);
        return new Grid<>(List.of(
                Column.number("PEER", Math.max(4, CellText.idColumns(frame)), 0, p -> CellText.id(frame, p.id())),
                Column.text("STATE", 9, 2, p -> CellText.withoutPrefix(p.state())),
                Column.number("MATCH", columns, 1, p -> Long.toString(p.match())),
                Column.number("NEXT", columns, 3, p -> Long.toString(p.next())),
                Column.number("INFLIGHT", 9, 4, p -> p.inflights() + (p.inflightsFull() ? " full" : "")),
                Column.number("BYTES", 8, 6, p -> Numbers.bytes(p.inflightBytes())),
                Column.text("REMARKS", 26, 5, CellText::remarks)), width);
    }
}
