package dev.raftd.it.campaign;

import dev.raftd.why.CauseCode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Measures whether this machine slows down healthy members: the processor time of programs that do not belong to the test, how late a thread
/// wakes up, and how long a sync takes on the members' file system. If it does, `raftctl why` may report a slow disk or a lack of processor
/// time without any injected fault. Any thread may read the results.
final class MachineLoad implements AutoCloseable {
    /// Causes that a busy processor can have. Slow syncs are among them, because the process cannot continue after the sync.
    private static final Set<CauseCode> OF_PROCESSORS = EnumSet.of(CauseCode.CPU_STARVED, CauseCode.PAUSED, CauseCode.DISK_STALLED,
            CauseCode.LOG_WRITER_QUEUE);
    private static final Set<CauseCode> OF_DISK = EnumSet.of(CauseCode.DISK_STALLED, CauseCode.LOG_WRITER_QUEUE);
    private static final long SAMPLE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    /// `raftctl why` considers the last ten seconds.
    private static final int SAMPLES = 24;
    private static final int FOREIGN_PERCENT_MIN = 25;
    private static final long LATE_MILLIS_MIN = 100;
    /// Half of what `raftctl why` regards as slow, because members sync more often than this probe.
    private static final long SLOW_SYNC_MILLIS_MIN = 125;

    /// @param foreignPercent share of all processors that programs outside the test used
    /// @param lateMillis     how late the thread woke up
    private record Sample(int foreignPercent, long lateMillis, long syncMillis) {}

    /// Processor times since the start of the machine, in clock ticks.
    ///
    /// @param own used by this process and the processes that it started
    private record ProcessorTimes(long total, long busy, long own) {
        int foreignPercentSince(ProcessorTimes before) {
            long foreign = busy - before.busy - (own - before.own);
            return (int) Math.max(0, 100 * foreign / Math.max(1, total - before.total));
        }
    }

    private final Deque<Sample> samples = new ArrayDeque<>();
    private final FileChannel probe;
    private final Thread thread;
    private volatile boolean isClosed;

    /// @param dir on the file system of the members
    MachineLoad(Path dir) throws IOException {
        probe = FileChannel.open(dir.resolve("probe"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        thread = Thread.ofPlatform().daemon().name("machine-load").start(this::measure);
    }

    private void measure() {
        try {
            ProcessorTimes before = processorTimes();
            while (!isClosed) {
                long startNanos = System.nanoTime();
                LockSupport.parkNanos(SAMPLE_NANOS);
                long lateMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos - SAMPLE_NANOS);
                ProcessorTimes now = processorTimes();
                add(new Sample(now.foreignPercentSince(before), lateMillis, syncMillis()));
                before = now;
            }
        } catch (IOException e) {
            if (!isClosed) {
                throw new IllegalStateException("cannot measure the load of this machine", e);
            }
        }
    }

    private synchronized void add(Sample sample) {
        samples.add(sample);
        if (samples.size() > SAMPLES) {
            samples.remove();
        }
    }

    private long syncMillis() throws IOException {
        long startNanos = System.nanoTime();
        probe.write(ByteBuffer.allocate(512));
        probe.force(false);
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
    }

    private static ProcessorTimes processorTimes() throws IOException {
        // cpu USER NICE SYSTEM IDLE IOWAIT IRQ SOFTIRQ STEAL ...
        String[] fields = Files.readString(Path.of("/proc/stat")).lines().findFirst().orElseThrow().split(" +");
        long total = 0;
        for (int i = 1; i <= 8; i++) {
            total += Long.parseLong(fields[i]);
        }
        long idle = Long.parseLong(fields[4]) + Long.parseLong(fields[5]);
        ProcessHandle self = ProcessHandle.current();
        long own = Stream.concat(Stream.of(self), self.descendants()).mapToLong(MachineLoad::timeOf).sum();
        return new ProcessorTimes(total, total - idle, own);
    }

    /// The time that a process and its ended children used.
    private static long timeOf(ProcessHandle process) {
        try {
            String stat = Files.readString(Path.of("/proc", Long.toString(process.pid()), "stat"));
            // the name, which may contain spaces, ends at the last parenthesis; the four times are the fields 14 to 17
            String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ");
            return Stream.of(fields).skip(11).limit(4).mapToLong(Long::parseLong).sum();
        } catch (IOException e) {
            return 0; // it has ended, so its parent has its time
        }
    }

    /// Why a diagnosis may name this cause on a healthy member; null if the machine does not explain it.
    synchronized @Nullable String explanation(CauseCode code) {
        if (OF_PROCESSORS.contains(code) && isBusy()) {
            return processors();
        }
        long syncMillis = samples.stream().mapToLong(Sample::syncMillis).max().orElse(0);
        return OF_DISK.contains(code) && syncMillis >= SLOW_SYNC_MILLIS_MIN ? "a sync took " + syncMillis + " ms" : null;
    }

    /// Whether threads recently waited for a processor, or other programs used a considerable part of the machine.
    private boolean isBusy() {
        return samples.stream().anyMatch(s -> s.foreignPercent >= FOREIGN_PERCENT_MIN || s.lateMillis >= LATE_MILLIS_MIN);
    }

    private String processors() {
        return String.format(Locale.ROOT, "other programs used up to %d %% of the processors, and a thread woke up %d ms late",
                samples.stream().mapToInt(Sample::foreignPercent).max().orElse(0),
                samples.stream().mapToLong(Sample::lateMillis).max().orElse(0));
    }

    @Override
    public synchronized String toString() {
        return processors();
    }

    @Override
    public void close() throws IOException {
        isClosed = true;
        LockSupport.unpark(thread);
        probe.close();
    }
}
