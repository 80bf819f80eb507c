package dev.raftd.ctl.command.cluster;

import dev.raftd.MemberIds;
import dev.raftd.api.ChangePreview.ConfigStage;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.Member;
import dev.raftd.api.MembersResponse;
import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.Endpoint;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.service.HealthClient;
import dev.raftd.ctl.client.service.MemberClient;
import dev.raftd.ctl.client.service.MembershipChange;
import dev.raftd.ctl.membership.ShrinkPlan;
import dev.raftd.ctl.output.Printable;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.DurationConverter;
import dev.raftd.ctl.session.ExitCode;
import dev.raftd.ctl.session.Invocation;
import dev.raftd.ctl.session.ProgressLine;
import dev.raftd.ctl.session.Session;
import dev.raftd.ctl.shell.Interrupts.Registration;
import dev.raftd.ctl.view.MembersView;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "shrink", description = {"Removes the members that a smaller StatefulSet no longer has, then lists the members.",
        "A member belongs to the set if the host of its peer URL starts with NAME-ORDINAL. The command moves the leadership to a member "
                + "that stays, and removes one member at a time: first those that are down, then the highest ordinal.",
        "It refuses if the members that stay have no healthy quorum. It is safe to run it again after a failure."})
final class MembersShrinkCommand implements Callable<Integer> {
    private static final int PAUSE_MILLIS = 500;

    private final Invocation invocation;
    private final ProgressLine progress;

    @Parameters(index = "0", paramLabel = "NAME", description = "Name of the StatefulSet.")
    private String name = "";

    @Option(names = "--to", required = true, paramLabel = "N", description = "New number of replicas; ordinals below it stay.")
    private int size;

    @Option(names = "--from", paramLabel = "N", description = "Current number of replicas. Unless it is above --to, a cluster that "
            + "does not answer is no error.")
    private @Nullable Integer currentSize;

    @Option(names = "--wait", paramLabel = "TIME", converter = DurationConverter.OrZero.class, //
            description = "Time to wait for a leader and a healthy quorum (default: 1m).")
    private Duration patience = Duration.ofMinutes(1);

    @Option(names = "--drain", paramLabel = "TIME", converter = DurationConverter.OrZero.class, //
            description = "Time for which the members report that they are not ready before they are removed, so that a load balancer "
                    + "stops using them (default: 0s).")
    private Duration drainTime = Duration.ZERO;

    @Option(names = "--dry-run", description = "Show the members to remove without removing them.")
    private boolean dryRun;

    @Option(names = {"-y", "--yes"}, description = "Do not ask for confirmation.")
    private boolean confirmed;

    private boolean hasDrained;

    MembersShrinkCommand(Invocation invocation) {
        this.invocation = invocation;
        progress = new ProgressLine(invocation);
    }

    @Override
    public Integer call() throws CommandException, RequestException, InterruptedException {
        if (size < 1) {
            throw CommandException.usage("usage", "--to is " + size + ", but a cluster needs a member", "use 1 or more");
        }
        Cluster cluster = invocation.cluster();
        if (currentSize != null && currentSize <= size && !listsSurplusMember(cluster)) {
            report(name + " does not shrink; nothing was changed");
            return ExitCode.OK;
        }
        MembersResponse remaining;
        try (progress) {
            remaining = shrink(cluster);
        }
        return invocation.show(remaining, MembersView::print);
    }

    private MembersResponse shrink(Cluster cluster) throws CommandException, RequestException, InterruptedException {
        long deadlineNanos = System.nanoTime() + patience.plus(drainTime).toNanos();
        while (true) {
            try {
                MembersResponse result = step(cluster);
                if (result != null) {
                    return result;
                }
            } catch (RequestException e) {
                if (!isTemporary(e) || !pause(deadlineNanos)) {
                    throw e;
                }
            } catch (ShrinkPlan.NotNow e) {
                if (!pause(deadlineNanos)) {
                    throw new CommandException(ExitCode.REFUSED, ErrorCode.CONF_CHANGE_REFUSED.toString(), String.valueOf(e.getMessage()),
                            "repair what 'raftctl why' reports, then try again");
                }
            }
        }
    }

    /// A member remains if its pod was deleted without this command, as by `kubectl scale`.
    private boolean listsSurplusMember(Cluster cluster) throws RequestException {
        try {
            return new MemberClient(cluster).list().members().stream().anyMatch(member -> ShrinkPlan.ordinal(name, member) >= size);
        } catch (RequestException e) {
            if (e.kind() == RequestException.RequestFailure.INTERRUPTED) {
                throw e;
            }
            report("cannot list the members: " + e.getMessage());
            return false;
        }
    }

    /// Removes at most one member. Each step plans anew, so a lost response or a new leader needs no special case.
    ///
    /// @return the members if nothing is left to do
    private @Nullable MembersResponse step(Cluster cluster)
            throws CommandException, RequestException, ShrinkPlan.NotNow, InterruptedException {
        MemberClient client = new MemberClient(cluster);
        MembersResponse members = client.list();
        // only a preview has the leader's view of the members' health
        ConfigStage now = client.preview(MembershipChange.remove(members.members().getFirst().id())).stages().getFirst();
        ShrinkPlan plan = ShrinkPlan.of(name, size, members.members(), now);
        if (plan.removals().isEmpty()) {
            return members;
        }
        String removals = plan.removals().stream().map(MembersShrinkCommand::describe).collect(Collectors.joining(", "));
        if (dryRun) {
            report("would remove " + removals + "; nothing was changed");
            return members;
        }
        confirm(removals);
        if (drainTime.isPositive() && !hasDrained) {
            drain(cluster, plan.removals().stream().filter(member -> now.healthy().contains(member.id())).toList());
            hasDrained = true;
            return null;
        }
        if (plan.newLeader() != 0) {
            client.transfer(plan.newLeader());
            report("moved the leadership to " + MemberIds.member(plan.newLeader()));
        }
        Member next = plan.removals().getFirst();
        client.change(MembershipChange.remove(next.id()), false);
        report("removed " + describe(next));
        return null;
    }

    /// Repeats the request, because clients connect again until the load balancer has noticed.
    private void drain(Cluster cluster, List<Member> members) throws CommandException, InterruptedException {
        long endNanos = System.nanoTime() + drainTime.toNanos();
        List<Member> draining = members;
        do {
            draining = draining.stream().filter(member -> tryDrain(cluster, member)).toList();
            if (!sleep("draining", endNanos)) {
                throw new CommandException(ExitCode.INTERRUPTED, "interrupted", "no member was removed", "run the command again");
            }
        } while (!draining.isEmpty() && System.nanoTime() - endNanos < 0);
    }

    /// A member that is down cannot drain, and must still be removed.
    private boolean tryDrain(Cluster cluster, Member member) {
        String url = member.clientUrl();
        try {
            if (url != null) {
                new HealthClient(cluster).drain(new Endpoint(url));
            }
            return url != null;
        } catch (RequestException e) {
            report("cannot drain " + describe(member) + ": " + e.getMessage());
            return false;
        }
    }

    private void confirm(String removals) throws CommandException {
        Session session = invocation.session();
        progress.clear();
        confirmed = confirmed || (session.isTerminal() && session.confirm(Printable.line("Remove " + removals + "?")));
        if (!confirmed) {
            throw new CommandException(ExitCode.REFUSED, "not_confirmed", "this would remove " + removals,
                    "nothing was changed; use --yes to do it");
        }
    }

    private static boolean isTemporary(RequestException e) {
        return switch (e.kind()) {
            case UNREACHABLE -> !e.problem().code().equals(RequestException.TLS_FAILED);
            case OUTCOME_UNKNOWN -> true;
            case REFUSED -> e.problem().status() >= 500 || e.is(ErrorCode.CONF_CHANGE_REFUSED) || e.is(ErrorCode.MEMBER_NOT_FOUND)
                    || e.is(ErrorCode.MEMBER_REMOVED);
            case INTERRUPTED -> false;
        };
    }

    /// Returns false if the time is up, or after Ctrl-C.
    private boolean pause(long deadlineNanos) throws InterruptedException {
        return System.nanoTime() - deadlineNanos < 0 && sleep("waiting until a member can be removed", deadlineNanos);
    }

    /// Returns false after Ctrl-C.
    private boolean sleep(String activity, long endNanos) throws InterruptedException {
        progress.update(
                () -> activity + ": at most " + Math.max(0, TimeUnit.NANOSECONDS.toSeconds(endNanos - System.nanoTime())) + " s more");
        CountDownLatch interrupted = new CountDownLatch(1);
        try (Registration _ = invocation.session().interrupts().on(interrupted::countDown)) {
            return !interrupted.await(PAUSE_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private static String describe(Member member) {
        return MemberIds.member(member.id()) + " at " + member.peerUrl();
    }

    private void report(String text) {
        progress.clear();
        invocation.namedErr().message(Printable.line(text));
    }
}
