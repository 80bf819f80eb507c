package dev.raftd.server.lifecycle.follow;

import dev.raftd.api.Advice;
import dev.raftd.api.FollowStatus;
import dev.raftd.api.StoredTexts;
import dev.raftd.server.base.reply.Reply;
import dev.raftd.server.base.task.Task;
import dev.raftd.server.base.task.TaskFailure;
import dev.raftd.server.store.kv.FollowState;
import dev.raftd.server.store.kv.StoreState;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.server.store.kv.SwitchAttempt;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A member's part in following a source. It does nothing on a store that is not a copy.
public final class CopyDriver {
    private static final String READS = "confirming reads";
    private static final String USERS = "copying the users";

    private final CopyContext context;
    private final Lockout lockout;
    private final EventCopier copier;
    private final SourceMonitor monitor;
    private final SourcePolls polls;
    private final SourceReads reads;
    private final CopyForwarder forwarder;
    private final SwitchWatchdog watchdog;
    private final SourceFence fence;
    private final InheritedLeases leases;
    private final Consumer<String> wake;

    /// @param wake ends the pause of the task with a name, without blocking
    public CopyDriver(CopySettings settings, CopyHost host, SourceMember.Dialer dialer, CopyClock clock, Consumer<String> wake) {
        this.wake = wake;
        context = new CopyContext(settings, host, dialer, clock, new SourceUsers(host, clock, () -> wake.accept(USERS)));
        lockout = new Lockout(context);
        copier = new EventCopier(context);
        monitor = new SourceMonitor(context, copier);
        polls = new SourcePolls(context, copier::watchedMember);
        reads = new SourceReads(context);
        forwarder = new CopyForwarder(context);
        watchdog = new SwitchWatchdog(context);
        fence = new SourceFence(context);
        leases = new InheritedLeases(context);
    }

    /// Whether the tasks may run. A joining member finds out with its first snapshot.
    public boolean hasSource() {
        return context.host().state().follow() != null;
    }

    public List<Task> tasks() {
        return List.of(new Task("copying the keys", "follow-events", 0, copier::run),
                new Task("monitoring the source", "follow-monitor", 0, monitor::run),
                new Task("polling the source", "follow-polls", 0, polls::run),
                new Task(USERS, "follow-users", 0, polls::runUsers),
                new Task("checking the source's authentication", "follow-lockout", 0, lockout::run),
                new Task(READS, "follow-reads", 0, reads::run),
                new Task("supervising the switch", "follow-watchdog", 0, this::supervise),
                new Task("checking the fence", "follow-fence", 0, fence::run),
                new Task("expiring inherited leases", "follow-leases", 0, leases::run));
    }

    /// Why this member must refuse its data, which is open although the source is not; null if nothing shows that.
    public @Nullable String lockout() {
        return lockout.refusal();
    }

    private long supervise() {
        forwarder.tidy(context.follow());
        return watchdog.run();
    }

    public CopyForwarder forwarder() {
        return forwarder;
    }

    /// Answers with a view that has every write that the source has completed, and its users. Call it after the copy's own ReadIndex.
    public void read(Reply<StoreView> reply) {
        reads.add(reply);
        wake.accept(READS);
    }

    public List<String> urls() {
        return context.urls();
    }

    /// Why this URL suggests that the source still runs; null if it does not. Blocks.
    ///
    /// @param isForced whether only an answer of the source itself counts, and not that of a proxy or of an unknown server
    public @Nullable String objectionToPromotion(String url, boolean isForced) {
        try (SourceMember _ = context.connect(url)) {
            return "the source still answers at " + url;
        } catch (SourceException e) {
            boolean isGone = e.fault().isSilence() || e.fault() == SourceException.SourceFault.OTHER_CLUSTER;
            return isGone || isForced
                    ? null
                    : "the source may still run (" + e.detail() + "); if that is only a proxy in front of the stopped source, add --force";
        }
    }

    /// Null unless the store is or was a copy. Does not block.
    public @Nullable FollowStatus status() {
        StoreState store = context.host().state();
        FollowState follow = store.follow();
        if (follow == null) {
            return null;
        }
        boolean leads = context.host().leadingTerm() != 0;
        long now = context.clock().now();
        CopyLag.Reading lag = monitor.lag().read(now, store.revision());
        boolean measures = leads && follow.isReadOnly();
        long sourceRevision = Math.max(Math.max(lag.sourceRevision(), follow.contact().revision()),
                follow.isReadOnly() ? store.revision() : lastRevision(follow.attempt()));
        FollowStatus.SourceStatus source = new FollowStatus.SourceStatus(
                follow.phase() == FollowState.Phase.PROMOTED ? follow.contact().urls() : urls(),
                HexFormat.of().toHexDigits(follow.contact().clusterId()), monitor.version(), sourceRevision, monitor.contactMillis());
        Advice problem = problem(follow);
        return new FollowStatus(lowerCase(follow.phase()), source, leads, store.revision(),
                measures ? sourceRevision - store.revision() : 0, measures ? lag.lagMillis() : 0,
                problem == null ? null : problem.sentence(),
                follow.isVerifying(), result(follow.verification()), measures ? warnings(store, follow) : List.of(),
                progress(follow.attempt()), problem,
                measures ? polls.sourceAlarms() : List.of());
    }

    private static long lastRevision(@Nullable SwitchAttempt attempt) {
        return attempt == null ? 0 : Math.max(attempt.takeover().revision(), attempt.takeover().strayRevision());
    }

    private static FollowStatus.@Nullable SwitchStatus progress(@Nullable SwitchAttempt attempt) {
        if (attempt == null) {
            return null;
        }
        SwitchAttempt.Takeover takeover = attempt.takeover();
        String step = lowerCase(attempt.step());
        return new FollowStatus.SwitchStatus(attempt.request(), step, attempt.detail(),
                Long.toUnsignedString(attempt.fence()), takeover.revision(), takeover.pauseMillis(), takeover.strayRevision(),
                takeover.strayKeys(), FollowStatus.SwitchStatus.hasFailed(step) ? StoredTexts.advice(attempt.detail()) : null);
    }

    /// The reasons for a lockout and for a stop are stored as text.
    private @Nullable Advice problem(FollowState follow) {
        String refusal = lockout.refusal();
        if (refusal != null) {
            return StoredTexts.advice(refusal);
        }
        return switch (follow.phase()) {
            case STANDBY, FORWARDING, SWITCHING ->
                first(Stream.concat(Stream.of(monitor.trouble(), copier.trouble(), fence.trouble()), polls.troubles()));
            case SWITCHED -> {
                Advice trouble = first(Stream.of(fence.trouble(), leases.trouble()));
                yield trouble != null ? trouble : strayWrites(Objects.requireNonNull(follow.attempt()).takeover());
            }
            case STOPPED -> StoredTexts.advice(follow.stopReason() + "; " + CopyContext.AFTER_STOP);
            case PROMOTED -> null;
        };
    }

    private static @Nullable Advice first(Stream<TaskFailure> troubles) {
        return troubles.map(CopyContext::advice).filter(Objects::nonNull).findFirst().orElse(null);
    }

    private static @Nullable Advice strayWrites(SwitchAttempt.Takeover takeover) {
        return takeover.strayRevision() == 0
                ? null
                : new Advice(
                        "the source's fence was lifted, and this cluster lacks its writes after revision " + takeover.revision()
                                + ", up to "
                                + takeover.strayRevision(),
                        "list them on the source with \"etcdctl watch --prefix '' --rev "
                                + (takeover.revision() + 1)
                                + "\", repeat here those that you need, but not the expiries of leases, stop the source, and run 'raftctl follow finish'");
    }

    private List<String> warnings(StoreState store, FollowState follow) {
        return Stream.concat(SwitchWarnings.ofStore(store, follow.peaks(), context.settings().limits()).stream(), polls.warnings().stream())
                .toList();
    }

    private static FollowStatus.@Nullable VerifyResult result(FollowState.@Nullable Verification last) {
        return last == null
                ? null
                : new FollowStatus.VerifyResult(last.request(), last.timeMillis(), lowerCase(last.verdict()), last.revision(),
                        last.detail());
    }

    private static String lowerCase(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }
}
