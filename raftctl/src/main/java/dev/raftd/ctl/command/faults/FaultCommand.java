package dev.raftd.ctl.command.faults;

import dev.raftd.MemberIds;
import dev.raftd.api.DevProtocol;
import dev.raftd.api.ErrorCode;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.dev.DevFaults;
import dev.raftd.ctl.dev.DevMember;
import dev.raftd.ctl.devcluster.FaultEffect;
import dev.raftd.ctl.devcluster.FaultWait;
import dev.raftd.ctl.membership.MemberArgument;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.DurationConverter;
import dev.raftd.ctl.session.ExitCode;
import dev.raftd.ctl.session.Invocation;
import dev.raftd.why.CauseCode;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// The commands that break and repair the cluster of `raftctl dev`. Each returns when the members have reacted; see [FaultWait].
@Command(footer = {"", "Works only in the shell of 'raftctl dev', also with a script on its input."})
public abstract class FaultCommand implements Callable<Integer> {

    /// `why` regards shorter delays as normal.
    private static final Duration NOTICED_MIN = Duration.ofMillis(50);

    final Invocation invocation;

    FaultCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    abstract FaultEffect run(DevFaults faults) throws CommandException, RequestException, IOException, InterruptedException;

    @Override
    public Integer call() throws CommandException, RequestException {
        DevFaults faults = invocation.faults();
        if (faults == null) {
            throw CommandException.usage("usage",
                    "'" + getClass().getAnnotation(Command.class).name()
                            + "' needs the processes that the shell of 'raftctl dev' has started",
                    "run 'raftctl dev', and type or pipe the command there, without -e");
        }
        try {
            FaultEffect effect = run(faults);
            FaultWait wait = new FaultWait(invocation, faults);
            invocation.show(Map.of("faults", faults.active()), (_, out) -> out.message(effect.sentence()));
            return wait.await(effect) ? ExitCode.OK : ExitCode.INTERRUPTED;
        } catch (IOException e) {
            throw new CommandException(ExitCode.IO_ERROR, "io", String.valueOf(e.getMessage()),
                    "check 'status', and run the command again");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return ExitCode.INTERRUPTED;
        }
    }

    DevMember find(MemberArgument argument, DevFaults faults) throws CommandException, RequestException {
        long id = argument.resolve(invocation);
        return faults.members().stream().filter(member -> member.id() == id).findFirst()
                .orElseThrow(() -> new CommandException(ExitCode.NOT_FOUND, ErrorCode.MEMBER_NOT_FOUND.toString(),
                        "'raftctl dev' runs no " + MemberIds.member(id), "use one of " + MemberIds.list(faults.ids())));
    }

    static void requireLinks(DevFaults faults) throws CommandException {
        if (faults.members().size() < 2) {
            throw CommandException.usage("usage", "a single member has no links", "start 'raftctl dev' with more members");
        }
    }

    private static Set<CauseCode> ifNoticed(Duration delay, CauseCode... causes) {
        return delay.compareTo(NOTICED_MIN) < 0 ? Set.of() : Set.of(causes);
    }

    private static void requireAtMost(Duration max, Duration delay, String reason) throws CommandException {
        if (delay.compareTo(max) > 0) {
            throw CommandException.usage("usage", "a delay of " + delay.toMillis() + " ms is too long, because " + reason,
                    "use " + max.toSeconds() + "s or less");
        }
    }

    /// A command about one member.
    abstract static class OnMember extends FaultCommand {
        @Parameters(index = "0", paramLabel = "ID", converter = MemberArgument.Converter.class, description = MemberArgument.DESCRIPTION)
        private MemberArgument argument = MemberArgument.LEADER;

        OnMember(Invocation invocation) {
            super(invocation);
        }

        DevMember member(DevFaults faults) throws CommandException, RequestException {
            return find(argument, faults);
        }

        DevMember runningMember(DevFaults faults) throws CommandException, RequestException {
            DevMember member = member(faults);
            if (!member.isAlive()) {
                throw new CommandException(ExitCode.REFUSED, "not_running", MemberIds.member(member.id()) + " is not running",
                        "run 'start " + member.id() + "' first");
            }
            return member;
        }

        static FaultEffect effect(DevMember member, String predicate, Set<CauseCode> causes) {
            return new FaultEffect(MemberIds.member(member.id()) + " " + predicate, causes);
        }
    }

    @Command(name = "kill", description = {"Ends a member's process with SIGKILL.", "'stop' is another name for this command."})
    public static final class Kill extends OnMember {
        public Kill(Invocation invocation) {
            super(invocation);
        }

        @Override
        FaultEffect run(DevFaults faults) throws CommandException, RequestException, InterruptedException {
            DevMember member = member(faults);
            member.kill();
            return effect(member, "is killed; 'start " + member.id() + "' starts it on the same data",
                    Set.of(CauseCode.UNREACHABLE, CauseCode.EXITED));
        }
    }

    @Command(name = "start", description = "Starts a killed member on the same data.")
    public static final class Start extends OnMember {
        public Start(Invocation invocation) {
            super(invocation);
        }

        @Override
        FaultEffect run(DevFaults faults) throws CommandException, RequestException, IOException, InterruptedException {
            DevMember member = member(faults);
            String state = member.isPaused()
                    ? "is not killed, only paused; 'resume " + member.id() + "' continues it"
                    : member.isAlive() ? "is running already" : "is starting";
            member.start();
            return effect(member, state, Set.of());
        }
    }

    @Command(name = "restart", description = "Kills a member, and starts it on the same data.")
    public static final class Restart extends OnMember {
        public Restart(Invocation invocation) {
            super(invocation);
        }

        @Override
        FaultEffect run(DevFaults faults) throws CommandException, RequestException, IOException, InterruptedException {
            DevMember member = member(faults);
            member.kill();
            member.start();
            return effect(member, "is restarting on the same data", Set.of());
        }
    }

    @Command(name = "pause", description = "Stops a member's process with SIGSTOP.")
    public static final class Pause extends OnMember {
        public Pause(Invocation invocation) {
            super(invocation);
        }

        @Override
        FaultEffect run(DevFaults faults) throws CommandException, RequestException, IOException, InterruptedException {
            DevMember member = runningMember(faults);
            member.pause(true);
            return effect(member, "is paused (process " + member.process().pid() + "); 'resume " + member.id() + "' continues it",
                    Set.of(CauseCode.PAUSED));
        }
    }

    @Command(name = "resume", description = "Continues a paused member with SIGCONT.")
    public static final class Resume extends OnMember {
        public Resume(Invocation invocation) {
            super(invocation);
        }

        @Override
        FaultEffect run(DevFaults faults) throws CommandException, RequestException, IOException, InterruptedException {
            DevMember member = runningMember(faults);
            String state = member.isPaused() ? "runs again" : "is not paused";
            member.pause(false);
            return effect(member, state, Set.of());
        }
    }

    @Command(name = "delay", description = "Delays a member's links in each direction.")
    public static final class Delay extends OnMember {
        private static final Duration MAX = Duration.ofSeconds(2);
        /// A member judges a link by its last four round trips.
        private static final int MEASURED_DELAYS = 8;

        @Parameters(index = "1", paramLabel = "DURATION", converter = DurationConverter.OrZero.class, description = "For example 200ms, at most 2s; 0s ends the fault.")
        private Duration delay = Duration.ZERO;

        public Delay(Invocation invocation) {
            super(invocation);
        }

        @Override
        FaultEffect run(DevFaults faults) throws CommandException, RequestException {
            DevMember member = member(faults);
            requireAtMost(MAX, delay, "members give up such a link, as in a partition");
            requireLinks(faults);
            faults.links().delay(member.id(), delay);
            return effect(member, "sends and receives with a delay of " + delay.toMillis() + " ms",
                    ifNoticed(delay, CauseCode.SLOW_NETWORK))
                    .measuredIn(delay.multipliedBy(MEASURED_DELAYS));
        }
    }

    @Command(name = "slow-disk", description = "Delays each sync of a member's log.")
    public static final class SlowDisk extends OnMember {
        private static final Duration MAX = Duration.ofSeconds(10);
        /// A member judges its disk by its last five syncs, or by the longest ones in two periods of five seconds.
        private static final int MEASURED_SYNCS = 6;
        private static final int PERIOD_SECONDS = 5;

        @Parameters(index = "1", paramLabel = "DURATION", converter = DurationConverter.OrZero.class, description = "For example 200ms, at most 10s; 0s ends the fault.")
        private Duration delay = Duration.ZERO;

        public SlowDisk(Invocation invocation) {
            super(invocation);
        }

        @Override
        FaultEffect run(DevFaults faults) throws CommandException, RequestException, IOException, InterruptedException {
            DevMember member = runningMember(faults);
            requireAtMost(MAX, delay, "a member exits if its disk stalls for much longer");
            member.inject(DevProtocol.SLOW_DISK, delay.toMillis());
            return effect(member, "syncs with a delay of " + delay.toMillis() + " ms",
                    ifNoticed(delay, CauseCode.LOG_WRITER_QUEUE, CauseCode.DISK_STALLED))
                    .measuredIn(Collections.min(List.of(delay.multipliedBy(MEASURED_SYNCS), delay.plusSeconds(PERIOD_SECONDS))));
        }
    }

    @Command(name = "hold-apply", description = {"Stops a member from applying committed entries.",
            "It still stores entries and votes, so its commit index runs ahead of its applied index until 'heal'. It also installs a snapshot."})
    public static final class HoldApply extends OnMember {
        public HoldApply(Invocation invocation) {
            super(invocation);
        }

        @Override
        FaultEffect run(DevFaults faults) throws CommandException, RequestException, IOException, InterruptedException {
            DevMember member = runningMember(faults);
            member.inject(DevProtocol.HOLD_APPLY, 1);
            return effect(member, "applies nothing until 'heal'; the next write shows it", Set.of());
        }
    }

    @Command(name = "heal", description = "Ends all faults, and starts killed members.")
    public static final class Heal extends FaultCommand {
        @Parameters(index = "0", arity = "0..1", paramLabel = "ID", converter = MemberArgument.Converter.class, //
                description = "End only the faults of this member. A partition affects every member, so it ends completely.")
        private @Nullable MemberArgument argument;

        public Heal(Invocation invocation) {
            super(invocation);
        }

        @Override
        FaultEffect run(DevFaults faults) throws CommandException, RequestException, IOException, InterruptedException {
            if (argument != null) {
                return healOne(find(argument, faults), faults);
            }
            List<String> active = faults.active();
            faults.links().heal();
            for (DevMember member : faults.members()) {
                member.heal();
            }
            return new FaultEffect(active.isEmpty() ? "no fault is active" : "ended: " + String.join("; ", active), Set.of());
        }

        private static FaultEffect healOne(DevMember member, DevFaults faults) throws IOException, InterruptedException {
            List<String> ended = new ArrayList<>(faults.active());
            faults.links().partition(List.of());
            faults.links().delay(member.id(), Duration.ZERO);
            for (DevMember each : faults.members()) {
                each.inject(DevProtocol.HOLD_CLOCK, 0);
            }
            member.heal();
            ended.removeAll(faults.active());
            return new FaultEffect(ended.isEmpty() ? MemberIds.member(member.id()) + " has no fault" : "ended: " + String.join("; ", ended),
                    Set.of());
        }
    }
}
