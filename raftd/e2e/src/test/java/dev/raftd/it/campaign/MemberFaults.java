package dev.raftd.it.campaign;

import dev.raftd.it.campaign.Fault.Impact;
import dev.raftd.it.campaign.Fault.InjectedFault;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Faults of a member's process, clock and disk.
final class MemberFaults {
    static final int EXIT_IO_ERROR = 74;
    static final int EXIT_KILLED = 137;
    private static final int SYNCS_MAX = 30;

    static final Fault KILL = new Fault("SIGKILL", Impact.MEMBER, 100, 3000, host -> null, (cluster, host, random) -> {
        host.kill();
        return InjectedFault.of(host::start);
    });

    static final Fault KILL_TWICE = new Fault("SIGKILL, and again while it starts", Impact.MEMBER, 100, 1000, host -> null,
            (cluster, host, random) -> {
                host.kill();
                host.start();
                int millis = random.nextInt(1200);
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(millis));
                host.kill();
                return new InjectedFault("after " + millis + " ms", host::start);
            });

    static final Fault PAUSE = new Fault("SIGSTOP", Impact.MEMBER, 2000, 5000, host -> null, (cluster, host, random) -> {
        host.pause();
        return InjectedFault.of(host::resume);
    });

    static final Fault CLOCK_JUMP = new Fault("clock jump", Impact.NONE, 500, 4000, host -> host.hasOwnClock() ? null : "needs gcc",
            (cluster, host, random) -> {
                long offsetMillis = random.nextBoolean() ? 100_000 : -100_000;
                int ratePercent = random.nextBoolean() ? 200 : 100;
                host.clock(offsetMillis, ratePercent);
                return new InjectedFault("by " + offsetMillis + " ms, rate " + ratePercent + " %", () -> host.clock(0, 100));
            });

    static final Fault FAIL_SYNC = diskFault("EIO on fsync", Impact.MEMBER, EXIT_IO_ERROR,
            random -> new DiskFault(DiskFault.Kind.FAIL_SYNC, 0));

    static final Fault KILL_IN_SYNC = diskFault("SIGKILL in fsync", Impact.MEMBER, EXIT_KILLED,
            random -> new DiskFault(DiskFault.Kind.KILL_IN_SYNC, 1 + random.nextInt(SYNCS_MAX)));

    static final Fault SLOW_SYNC = diskFault("slow fsync", Impact.MEMBER, 0,
            random -> new DiskFault(DiskFault.Kind.SLOW_SYNC, 50 << random.nextInt(6)));

    static final Fault SHORT_WRITES = diskFault("short writes", Impact.EXCLUSIVE, 0,
            random -> new DiskFault(DiskFault.Kind.SHORT_WRITES, 0));

    static final Fault FULL_CALLS = mayFailAStart(
            diskFault("ENOSPC on write", Impact.MEMBER, 0, random -> new DiskFault(DiskFault.Kind.FULL, 0)));

    static final Fault UNREADABLE = diskFault("EIO on read", Impact.MEMBER, EXIT_IO_ERROR,
            random -> new DiskFault(DiskFault.Kind.UNREADABLE, 0));

    static final Fault FULL_DISK = mayFailAStart(
            new Fault("full disk", Impact.MEMBER, 500, 5000, host -> whyNotFillable(host.volume), (cluster, host, random) -> {
                host.volume.fill();
                return InjectedFault.of(host.volume::free);
            }));

    static final Fault POWER_CUT = new Fault("power cut", Impact.MEMBER, 100, 2000, MemberFaults::whyNoPowerCut,
            (cluster, host, random) -> {
                boolean keepsJournal = random.nextBoolean();
                cutPower(host, keepsJournal);
                return new InjectedFault(keepsJournal ? "file names survive" : "", () -> restorePower(host));
            });

    static final Fault POWER_CUT_OF_ALL = new Fault("power cut of all members", Impact.ALL, 100, 500, MemberFaults::whyNoPowerCut,
            (cluster, host, random) -> {
                boolean keepsJournal = random.nextBoolean();
                for (Host each : cluster.hosts()) {
                    cutPower(each, keepsJournal);
                }
                return new InjectedFault(keepsJournal ? "file names survive" : "", () -> {
                    for (Host each : cluster.hosts()) {
                        restorePower(each);
                    }
                });
            });

    private interface DiskFaultChoice {
        DiskFault choose(RandomGenerator random);
    }

    private MemberFaults() {}

    /// @param exitStatus expected status if the process exits because of the fault; 0 if it must keep running
    private static Fault diskFault(String name, Impact impact, int exitStatus, DiskFaultChoice choice) {
        return new Fault(name, impact, 500, 5000, host -> host.whyUnsupported(choice.choose(new java.util.SplittableRandom(0))),
                (cluster, host, random) -> {
                    DiskFault fault = choice.choose(random);
                    if (exitStatus != 0) {
                        host.expectExit(exitStatus);
                    }
                    host.disk(fault);
                    return new InjectedFault(fault.argument() == 0 ? "" : Integer.toString(fault.argument()), () -> {
                        host.disk(DiskFault.NONE);
                        host.stopExpectingExits();
                    });
                });
    }

    private static Fault mayFailAStart(Fault noSpace) {
        return new Fault(noSpace.name(), noSpace.impact(), noSpace.millisMin(), noSpace.millisMax(), noSpace.check(),
                (cluster, host, random) -> {
                    host.lacksSpace(true);
                    InjectedFault injected = noSpace.injector().inject(cluster, host, random);
                    return new InjectedFault(injected.detail(), () -> {
                        injected.activeFault().end();
                        host.lacksSpace(false);
                    });
                });
    }

    private static @Nullable String whyNotFillable(Volume volume) {
        return volume instanceof PlainVolume ? "needs root to mount a separate file system" : null;
    }

    private static @Nullable String whyNoPowerCut(Host host) {
        return host.volume.canLosePower() ? null : "needs root, mkfs.ext4 and loop devices";
    }

    /// The process may exit because of the failed disk before it is killed.
    private static void cutPower(Host host, boolean keepsJournal) throws IOException {
        host.expectExit(EXIT_IO_ERROR);
        host.volume.losePower(keepsJournal);
        host.kill();
    }

    private static void restorePower(Host host) throws IOException {
        if (!host.isRemoved()) {
            host.volume.restore();
            host.start();
        }
    }
}
