package dev.raftd.simulation.world;

import java.util.List;
import java.util.SplittableRandom;

/// A deterministic random number generator. Named forks have independent sequences, so an additional draw in one fork does not affect
/// the others. Uses integers only, so the numbers are the same on every machine.
public final class SeededRandom {
    private final long seed;
    private final SplittableRandom random;

    public SeededRandom(long seed) {
        this.seed = seed;
        random = new SplittableRandom(seed);
    }

    public static long mix(long a, long b) {
        long h = (a ^ b * 0x9E3779B97F4A7C15L) * 0xD6E8FEB86659FD93L;
        h = (h ^ h >>> 32) * 0xD6E8FEB86659FD93L;
        return h ^ h >>> 32;
    }

    /// A new generator that depends only on the seed and the name, not on previous draws.
    public SeededRandom fork(String name) {
        return fork(name, 0);
    }

    public SeededRandom fork(String name, long number) {
        return new SeededRandom(mix(mix(seed, name.hashCode()), number));
    }

    public SplittableRandom splittable() {
        return random;
    }

    public long nextLong() {
        return random.nextLong();
    }

    public int below(int bound) {
        return random.nextInt(bound);
    }

    /// A number from `low` to `high`, both inclusive.
    public long between(long low, long high) {
        return low + random.nextLong(high - low + 1);
    }

    /// Like [#between], but each order of magnitude is about equally likely.
    public long scaled(long low, long high) {
        int bits = 64 - Long.numberOfLeadingZeros(Math.max(1, high / Math.max(1, low)));
        long top = Math.min(high, Math.max(1, low) << below(bits + 1));
        return between(low, Math.max(low, top));
    }

    boolean perMillion(int chance) {
        return random.nextInt(1_000_000) < chance;
    }

    public boolean percent(int chance) {
        return random.nextInt(100) < chance;
    }

    /// An exponentially distributed number with this mean.
    public long exponential(long mean) {
        long bits = random.nextLong();
        long halvings = Long.numberOfTrailingZeros(bits | Long.MIN_VALUE);
        return (halvings * 1000 + (bits >>> 54)) * mean / 1443;
    }

    public <T> T pick(List<T> list) {
        return list.get(random.nextInt(list.size()));
    }
}
