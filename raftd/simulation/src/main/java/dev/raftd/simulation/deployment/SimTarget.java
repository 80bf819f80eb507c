package dev.raftd.simulation.deployment;

import dev.raftd.server.lifecycle.archive.ArchiveTarget;
import dev.raftd.simulation.world.RunParameters;
import dev.raftd.simulation.world.World;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.NavigableMap;
import java.util.concurrent.Executor;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// One client's view of an archive in memory. Each call takes time, and suffers from the target's current fault.
///
/// @param sleep lets nanoseconds pass for the caller
public record SimTarget(World world, NavigableMap<String, byte[]> files, Supplier<TargetFault> fault, LongConsumer sleep)
        implements
            ArchiveTarget {
    /// A request whose client has given up can still take effect for this long.
    public static final long LATE_NANOS_MAX = 3 * RunParameters.SECOND;
    private static final int PAGE_FILES = 7;

    public enum TargetFault {
        NONE,
        DOWN,
        FLAKY,
        STALLS,
        /// Accepts only empty files.
        FULL,
        REFUSES_SNAPSHOTS,
        /// Carries out a change, perhaps late, but reports a failure.
        LOSES_ANSWERS
    }

    private boolean strikes(TargetFault kind, int percent) {
        boolean strikes = fault.get() == kind && world.random.percent(percent);
        if (strikes) {
            world.coverage.hit("target: " + kind);
        }
        return strikes;
    }

    private void request() throws IOException {
        sleep.accept(world.random.between(1, strikes(TargetFault.STALLS, 20) ? 10 * RunParameters.SECOND : 20 * RunParameters.MILLIS));
        if (strikes(TargetFault.DOWN, 100) || strikes(TargetFault.FLAKY, 15)) {
            throw new IOException("the target answered 503");
        }
    }

    private void change(Runnable effect) throws IOException {
        if (strikes(TargetFault.LOSES_ANSWERS, 40)) {
            world.events.after(world.random.percent(50) ? 0 : world.random.between(1, LATE_NANOS_MAX), effect);
            throw new IOException("the target did not answer");
        }
        effect.run();
    }

    @Override
    public String location() {
        return "archive";
    }

    @Override
    public void list(String folder, String after, Predicate<StoredFile> visitor) throws IOException {
        String from = after.isEmpty() ? folder + "/" : after;
        List<StoredFile> page;
        do {
            request();
            page = files.tailMap(from, false).entrySet().stream().takeWhile(file -> file.getKey().startsWith(folder + "/"))
                    .limit(PAGE_FILES).map(file -> new StoredFile(file.getKey(), file.getValue().length)).toList();
            from = page.isEmpty() ? from : page.getLast().name();
        } while (page.stream().allMatch(visitor) && page.size() == PAGE_FILES);
    }

    @Override
    public InputStream read(String name) throws IOException {
        request();
        byte[] content = files.get(name);
        if (content == null) {
            throw new NoSuchFileException(name);
        }
        return new ByteArrayInputStream(content);
    }

    @Override
    public boolean create(String name, long sizeBytes, InputStream content) throws IOException {
        byte[] bytes = content.readAllBytes();
        request();
        if ((bytes.length > 0 && strikes(TargetFault.FULL, 100))
                || (name.endsWith(".snap") && strikes(TargetFault.REFUSES_SNAPSHOTS, 100))) {
            throw new IOException("no space is left");
        }
        boolean isNew = !files.containsKey(name);
        change(() -> files.putIfAbsent(name, bytes));
        return isNew;
    }

    @Override
    public void delete(String name) throws IOException {
        request();
        world.coverage.hit("deleted: " + (name.contains(".") ? name.substring(name.lastIndexOf('.') + 1) : "mark"));
        change(() -> files.remove(name));
    }

    @Override
    public Executor executor() {
        return Runnable::run;
    }

    @Override
    public void pause(long millis) {
        sleep.accept(millis * RunParameters.MILLIS);
    }
}
