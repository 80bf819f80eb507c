package dev.raftd.ctl.replay;

import dev.raftd.recording.RecordingException;
import dev.raftd.recording.TlaTrace;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Writes the steps of all members as one TLA+ trace, in timeline order.
public final class TlaExport {
    private final Player player;

    public TlaExport(Player player) {
        this.player = player;
    }

    /// @return the number of lines written
    public long write(Consumer<String> out) throws RecordingException {
        List<String> lines = new ArrayList<>();
        TlaTrace trace = new TlaTrace(lines::add);
        for (int i = 0; i < player.members(); i++) {
            int member = i;
            player.replay(i).trace(trace.begin(() -> player.node(member)));
        }
        long written = flush(lines, out);
        while (player.next() != null) {
            written += flush(lines, out);
        }
        return written;
    }

    private static int flush(List<String> lines, Consumer<String> out) {
        lines.forEach(out);
        int count = lines.size();
        lines.clear();
        return count;
    }
}
