package dev.raftd.ctl.command.backup;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.raftd.api.Bytes;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.Outcome;
import dev.raftd.api.Problem;
import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.service.ArchiveClient;
import dev.raftd.ctl.client.service.KeyCursor;
import dev.raftd.ctl.client.service.KeySelection;
import dev.raftd.ctl.client.service.LiveLeases;
import dev.raftd.ctl.client.service.MemberClient;
import dev.raftd.ctl.kv.Moment;
import dev.raftd.ctl.kv.PrefixOption;
import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.output.Printable;
import dev.raftd.ctl.reconcile.KeptPlan;
import dev.raftd.ctl.reconcile.RevertPlan;
import dev.raftd.ctl.reconcile.RevertPlanner;
import dev.raftd.ctl.reconcile.Step.Effect;
import dev.raftd.ctl.reconcile.Step.PlannedKey;
import dev.raftd.ctl.reconcile.Step;
import dev.raftd.ctl.reconcile.StepCounts.PlannedCounts;
import dev.raftd.ctl.reconcile.StepCounts;
import dev.raftd.ctl.reconcile.StepWriter;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.ExitCode;
import dev.raftd.ctl.session.Invocation;
import dev.raftd.ctl.session.PastableCommand;
import dev.raftd.ctl.session.ProgressLine;
import dev.raftd.ctl.session.Session;
import dev.raftd.ctl.session.TerminationNotice;
import dev.raftd.ctl.session.UnfinishedException;
import dev.raftd.text.TimeText;
import java.io.IOException;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "revert", description = {"Puts the keys with a prefix back to an earlier revision or time.",
        "Reads the store's history or, if that is compacted, the archive of --backup-to. Shows what would be created, changed and "
                + "deleted, and asks for confirmation.",
        "A key that changes after this preview is left as it is and reported; the exit status is then 5.",
        "A key that now has another lease, such as a held lock, is kept, and one whose lease has ended is skipped; the exit status is "
                + "then 8.",
        "Refuses to change the objects of Kubernetes, under /registry/, except with --deleted-only or --bypass-api-server.",
        "After an interruption, run the command that it prints: a time such as 10m means another moment by then. The plan is kept in "
                + "~/.local/state/raftctl until the end, so that command also works once the revision is compacted."}, footer = {"",
                        "Example: raftctl revert --prefix config/ --to 10m"})
public final class RevertCommand implements Callable<Integer> {
    /// The number of keys that a preview lists before its question.
    private static final int PREVIEW_KEYS = 50;
    private static final String KUBERNETES_KEYS = "kubernetes_keys";
    private static final String CONTINUE = "to continue with the same target, run: ";
    /// Before the preview, these errors mean that the user must choose another target.
    private static final Set<ErrorCode> BAD_TARGET = Set.of(ErrorCode.NO_ARCHIVE, ErrorCode.NOT_IN_ARCHIVE,
            ErrorCode.REVISION_IN_FUTURE, ErrorCode.INVALID_ARGUMENT);

    private final Invocation invocation;
    private final List<PlannedKey> plannedKeys = new ArrayList<>();
    private final List<LeftKey> leftKeys = new ArrayList<>();
    /// The time of `--to` in RFC 3339; null for a revision.
    private @Nullable String toTime;
    /// A value for `--to` that keeps its meaning: the revision or, until that is known, the absolute time.
    private volatile String fixedTarget = "";
    private volatile boolean hasPreviewed;
    private boolean hasStartedWriting;
    private String prefix = "";
    private long left;

    @Mixin
    private PrefixOption prefixOption = new PrefixOption();

    @Parameters(index = "0", arity = "0..1", paramLabel = "PREFIX", description = "The prefix, if it does not follow --prefix.")
    private @Nullable String prefixArgument;

    @Option(names = "--all", description = "Revert all keys.")
    private boolean all;

    @Option(names = {"--to", "--at"}, required = true, paramLabel = Moment.LABEL, description = {
            "A revision, or a time such as 2026-03-05T14:30:00Z, 7:35, '20 minutes ago', or the output of date."})
    private String to = "";

    @Option(names = "--deleted-only", description = "Only put back keys that do not exist now; keep all existing keys as they are.")
    private boolean deletedOnly;

    @Option(names = "--detach-ended-leases", description = "Put back keys whose lease has ended, without a lease (default: skip them).")
    private boolean detachEndedLeases;

    @Option(names = "--bypass-api-server", description = "Also change and delete the objects of Kubernetes, under " + Step.REGISTRY + ".")
    private boolean bypassApiServer;

    @Option(names = "--dry-run", description = "List all keys that would change, and change nothing.")
    private boolean dryRun;

    @Option(names = {"-y", "--yes"}, description = "Do not ask for confirmation.")
    private boolean yes;

    public RevertCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    private record LeftKey(Bytes key, String reason) {}

    /// @param source   `history`, `plan` or `archive`
    /// @param revision the store's revision after the last write; 0 without writes
    /// @param command  makes the changes that remain; null if there are none
    @JsonInclude(JsonInclude.Include.NON_NULL)
    private record RevertSummary(long toRevision, String source, boolean dryRun, PlannedCounts planned, List<PlannedKey> keys, long written,
            long left, List<LeftKey> leftKeys, long revision, @Nullable String toTime, @Nullable String command) {}

    @Override
    public Integer call() throws CommandException, RequestException, UnfinishedException {
        prefix = prefixOption.orArgument(prefixArgument);
        // an unset variable in a script must not revert everything
        if (prefix.isEmpty() != all) {
            throw CommandException.usage("usage", all ? "--prefix and --all cannot be combined" : "--prefix is missing or empty",
                    "name a prefix, or use --all for all keys");
        }
        Moment moment = Moment.parse("--to", to);
        ZonedDateTime time = moment.time();
        toTime = time == null ? null : TimeText.format(time);
        fixedTarget = toTime == null ? to : toTime;
        if (prefix.startsWith(Step.REGISTRY) && protectsKubernetes() && !dryRun) {
            throw kubernetesRefusal(prefix);
        }
        PastableCommand command = command();
        try (TerminationNotice _ = new TerminationNotice(invocation, () -> terminated(command))) {
            long revision = moment.revision(invocation);
            fixedTarget = Long.toString(revision);
            return revert(revision);
        } catch (RequestException e) {
            if (e.is(ErrorCode.READ_ONLY_COPY)) {
                throw e.reworded(e.problem().detail(), "revert on the source if it is a raftd; for etcd, see 'raftd backup export --help'");
            }
            if (!hasPreviewed && BAD_TARGET.stream().anyMatch(e::is)) {
                throw e;
            }
            throw new UnfinishedException(withoutRepeating(e), CONTINUE + command.forPrompt(words(dryRun)));
        } catch (CommandException | RuntimeException e) {
            if (e instanceof CommandException refusal && refusal.code().equals(KUBERNETES_KEYS)) {
                throw refusal;
            }
            throw new UnfinishedException(e, CONTINUE + command.forPrompt(words(dryRun)));
        }
    }

    /// Putting back deleted keys is allowed, because an encrypted Secret cannot be decoded for kubectl.
    private boolean protectsKubernetes() {
        return !bypassApiServer && !deletedOnly;
    }

    private CommandException kubernetesRefusal(String keys) {
        String selection = "--prefix " + Printable.word(Bytes.utf8(keys));
        return new CommandException(ExitCode.REFUSED, KUBERNETES_KEYS,
                "nothing was changed, because reverting keys under " + Step.REGISTRY + " bypasses the Kubernetes API server",
                "list the changes with 'raftctl history " + selection + " --since " + fixedTarget + "', and restore deleted objects with "
                        + "'raftctl get " + selection + " --at before-deletion --since " + fixedTarget
                        + " --decode yaml --for-apply | kubectl apply -f -'; or use --deleted-only or --bypass-api-server");
    }

    private PastableCommand command() throws CommandException {
        return new PastableCommand(invocation.session(), invocation.settings());
    }

    /// This command with the fixed target.
    private List<String> words(boolean isDryRun) {
        List<String> words = new ArrayList<>(all ? List.of("revert", "--all") : List.of("revert", "--prefix", prefix));
        words.addAll(List.of("--to", fixedTarget));
        if (deletedOnly) {
            words.add("--deleted-only");
        }
        if (detachEndedLeases) {
            words.add("--detach-ended-leases");
        }
        if (bypassApiServer) {
            words.add("--bypass-api-server");
        }
        if (isDryRun) {
            words.add("--dry-run");
        } else if (yes || (hasPreviewed && !invocation.session().isTerminal())) {
            words.add("--yes");
        }
        return words;
    }

    /// The command runs on until the process ends, so this cannot promise that nothing is written.
    private Problem terminated(PastableCommand command) {
        return Problem.of(0, "interrupted", "the revert was stopped before its end", dryRun ? null : Outcome.UNKNOWN,
                CONTINUE + command.forSystemShell(words(dryRun)));
    }

    /// Replaces the advice to repeat the command or to read first. The command that continues compares all keys again.
    private RequestException withoutRepeating(RequestException e) {
        return switch (e.kind()) {
            case INTERRUPTED, OUTCOME_UNKNOWN ->
                e.reworded(e.problem().detail(), hasStartedWriting ? "the last batch may have been written, too" : "nothing was changed");
            case REFUSED, UNREACHABLE -> e;
        };
    }

    private int revert(long revision) throws CommandException, RequestException {
        try (ProgressLine progress = new ProgressLine(invocation)) {
            Cluster cluster = invocation.cluster();
            Bytes keys = Bytes.utf8(prefix);
            RevertPlanner planner = new RevertPlanner(cluster, deletedOnly, detachEndedLeases, progress);
            KeptPlan kept = KeptPlan.of(invocation.session().environment(),
                    List.of(new MemberClient(cluster).list().clusterId(), prefix, Long.toString(revision), Boolean.toString(deletedOnly)));
            RequestException compacted;
            try (RevertPlan plan = new RevertPlan(); KeyCursor past = KeyCursor.of(cluster, KeySelection.of(keys).at(revision))) {
                planner.compare(keys, past, plan);
                return run(plan, kept, revision, "history", progress);
            } catch (RequestException e) {
                if (hasPreviewed || !e.is(ErrorCode.REVISION_COMPACTED)) {
                    throw e;
                }
                compacted = e;
            }
            try (RevertPlan plan = new RevertPlan()) {
                try (KeyCursor past = new ArchiveClient(cluster, progress::update).keys(keys, revision)) {
                    planner.compare(keys, past, plan);
                }
                return run(plan, kept, revision, "archive", progress);
            } catch (RequestException e) {
                if (hasPreviewed || e.kind() == RequestException.RequestFailure.INTERRUPTED) {
                    throw e;
                }
                if (!kept.exists()) {
                    throw Moment.withoutArchive(e, compacted);
                }
            }
            try (RevertPlan plan = new RevertPlan()) {
                planner.resume(keys, kept, plan);
                return run(plan, kept, revision, "plan", progress);
            }
        } catch (IOException e) {
            throw CommandException.io("cannot use a temporary file in " + System.getProperty("java.io.tmpdir"), e);
        }
    }

    private int run(RevertPlan plan, KeptPlan kept, long revision, String source, ProgressLine progress)
            throws CommandException, RequestException, IOException {
        progress.close();
        boolean needsBypass = protectsKubernetes()
                && (prefix.startsWith(Step.REGISTRY) || (Step.REGISTRY.startsWith(prefix) && plan.writesUnder(Bytes.utf8(Step.REGISTRY))));
        if (needsBypass && !dryRun) {
            throw kubernetesRefusal(Step.REGISTRY);
        }
        if (source.equals("plan") && !invocation.isJson()) {
            invocation.session().err().message("revision " + revision + " is compacted, so this reverts only the keys in the plan of the "
                    + "earlier attempt, including those that have changed again");
        }
        preview(plan, revision, source);
        hasPreviewed = true;
        StepCounts counts = plan.counts();
        Cluster cluster = invocation.cluster();
        StepWriter writer = new StepWriter(cluster, new LiveLeases(cluster), detachEndedLeases, (step, refusal) -> {
            progress.close();
            reportLeft(step.key(), reason(refusal));
        });
        boolean writes = !dryRun && counts.writes() > 0;
        if (writes) {
            confirm(plan);
            keep(plan, kept);
            hasStartedWriting = true;
            write(plan, writer, progress);
        }
        if (!dryRun && left == 0 && (counts.of(Effect.SKIP) + counts.of(Effect.KEEP) == 0 || isStillKnown(revision, source))) {
            kept.delete();
        }
        if (needsBypass && !invocation.isJson()) {
            invocation.session().err().message("without --dry-run, this revert is refused, because it bypasses the Kubernetes API server");
        }
        String remaining = writer.written() < counts.writes() && !needsBypass ? command().forPrompt(words(false)) : null;
        invocation.show(new RevertSummary(revision, source, dryRun, counts.planned(), plannedKeys, writer.written(), left, leftKeys,
                writer.revision(), toTime, remaining),
                (done, out) -> out.line(writes
                        ? "reverted " + keys(done.written) + (done.left == 0 ? "" : ", left " + done.left) + "  revision " + done.revision
                        : "nothing was changed"));
        if (remaining != null && !invocation.isJson()) {
            invocation.session().err()
                    .message((dryRun
                            ? "to make these changes"
                            : "the plan stays in " + kept.file() + "; to revert the keys that were left") + ", run: " + remaining);
        }
        if (left > 0) {
            return ExitCode.COMPARE_FAILED;
        }
        if (dryRun || counts.all() == counts.writes()) {
            return ExitCode.OK;
        }
        invocation.warn(Problem.of(0, "incomplete", "not all keys were reverted" + counts.leftOut(), null,
                "for a list of these keys, run: " + command().forPrompt(words(true))));
        return ExitCode.INCOMPLETE;
    }

    /// Whether a later revert with `--detach-ended-leases` can do without the plan.
    private boolean isStillKnown(long revision, String source) throws CommandException {
        try (KeyCursor past = KeyCursor.of(invocation.cluster(), KeySelection.of(Bytes.utf8(prefix)).at(revision))) {
            return source.equals("archive") || past.next() != null;
        } catch (RequestException e) {
            return false;
        }
    }

    private static void keep(RevertPlan plan, KeptPlan kept) throws CommandException {
        try {
            kept.save(plan);
        } catch (IOException e) {
            throw new CommandException(ExitCode.IO_ERROR, "io",
                    "nothing was changed, because the plan cannot be kept in " + kept.file() + ": " + e.getMessage(),
                    "set XDG_STATE_HOME to a directory of your own that has room for the keys");
        }
    }

    private void preview(RevertPlan plan, long revision, String source) throws IOException, RequestException {
        if (invocation.isJson()) {
            plan.forEach(Long.MAX_VALUE, step -> plannedKeys.add(step.planned()));
            if (yes || dryRun || !invocation.session().isTerminal()) {
                return;
            }
        }
        LineOutput out = invocation.isJson() ? invocation.session().err() : invocation.out();
        long limit = dryRun ? Long.MAX_VALUE : PREVIEW_KEYS;
        plan.forEach(limit, step -> out.line(step.line()));
        if (plan.counts().all() > limit) {
            out.line("... and " + (plan.counts().all() - limit) + " more; --dry-run lists all");
        }
        out.line("back to revision " + revision + ", from the " + source + ": " + plan.counts().text());
    }

    private void confirm(RevertPlan plan) throws CommandException {
        Session session = invocation.session();
        if (!yes && !session.isTerminal()) {
            throw new CommandException(ExitCode.REFUSED, "not_confirmed", "nothing was changed, because there is no terminal to ask on",
                    "use --yes to revert " + keys(plan.counts().writes()));
        }
        if (!yes && !session.confirm("Revert " + keys(plan.counts().writes()) + "?")) {
            throw new CommandException(ExitCode.REFUSED, "not_confirmed", "nothing was changed", "answer y, or use --yes");
        }
    }

    private static void write(RevertPlan plan, StepWriter writer, ProgressLine progress) throws IOException, RequestException {
        try (progress) {
            plan.forEach(Long.MAX_VALUE, step -> {
                writer.add(step);
                progress.update(() -> "writing: " + writer.written() + " of " + keys(plan.counts().writes()));
            });
            writer.flush();
        } catch (RequestException e) {
            throw e.reworded(
                    "at key " + Printable.word(writer.position()) + ": " + e.problem().detail() + "; " + writer.written() + " of "
                            + keys(plan.counts().writes()) + " were reverted before that",
                    e.problem().next());
        }
    }

    /// Why a key is left. Throws a refusal that ends the revert.
    private static String reason(@Nullable RequestException refusal) throws RequestException {
        if (refusal == null) {
            return "it has changed since the preview";
        }
        if (refusal.is(ErrorCode.LEASE_NOT_FOUND)) {
            return "its lease has ended since the preview";
        }
        if (refusal.is(ErrorCode.BODY_TOO_LARGE)) {
            return "the write exceeds --max-request-bytes";
        }
        throw refusal;
    }

    private void reportLeft(Bytes key, String reason) {
        left++;
        if (!invocation.isJson()) {
            invocation.out().line("left " + Printable.word(key) + ": " + reason);
        } else {
            leftKeys.add(new LeftKey(key, reason));
        }
    }

    private static String keys(long count) {
        return count + (count == 1 ? " key" : " keys");
    }
}
