package dev.raftd.it.grpc;

import dev.raftd.it.grpc.Comparison.Difference;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Finds a short sequence that still shows the difference, by removing steps. The difference must remain at the same request: without
/// a step such as a login, another request may show a [KnownDifference], which would hide the one that was found.
final class Shrinking {
    /// Plays a sequence on both servers.
    interface SequencePlayer {
        /// Returns null if the responses are equal.
        @Nullable
        Difference play(List<Step> steps) throws InterruptedException;
    }

    private static final long SECONDS_MAX = 20;

    private final SequencePlayer player;
    private final long endNanos = System.nanoTime() + SECONDS_MAX * 1_000_000_000;
    private List<Step> steps;
    private Difference difference;

    private Shrinking(SequencePlayer player, List<Step> steps, Difference difference) {
        this.player = player;
        this.steps = steps;
        this.difference = difference;
    }

    /// @param steps the steps up to the difference
    static Difference shrink(SequencePlayer player, List<Step> steps, Difference difference) throws InterruptedException {
        Shrinking shrinking = new Shrinking(player, steps, difference);
        shrinking.run();
        return shrinking.difference;
    }

    /// Removes halves, quarters, eighths and finally single steps until every remaining step is necessary.
    private void run() throws InterruptedException {
        int before;
        do {
            before = steps.size();
            for (int length = Math.max(1, before / 2); length > 0; length /= 2) {
                for (int from = steps.size() - 1 - length; from >= 0; from -= length) {
                    tryWithout(from, from + length);
                }
            }
        } while (steps.size() < before && System.nanoTime() < endNanos);
    }

    private void tryWithout(int from, int to) throws InterruptedException {
        if (System.nanoTime() > endNanos) {
            return;
        }
        List<Step> fewer = new ArrayList<>(steps);
        fewer.subList(from, to).clear();
        Difference found = player.play(fewer);
        if (found != null && found.steps().size() == fewer.size()) {
            steps = fewer;
            difference = found;
        }
    }
}
