package dev.raftd.ctl.command;

import dev.raftd.api.Bytes;
import dev.raftd.api.ErrorCode;
import dev.raftd.ctl.client.ArchiveClient;
import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.KeyCursor;
import dev.raftd.ctl.client.KeySelection;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.command.RevertPlan.Effect;
import dev.raftd.ctl.command.RevertPlan.Step;
import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.output.Printable;
import dev.raftd.text.TimeText;
import java.io.IOException;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(name = "revert", description = {"Puts the keys with a prefix back to an earlier revision or time.",
        "Reads the store's history or, if that is compacted, the archive of --backup-to. Shows what would be created, changed and "
                + "deleted, and asks for confirmation.",
        "A key that changes after this preview is left as it is and reported; the exit status is then 5."}, footer = {"",
                "Example: raftctl revert --prefix config/ --to 10m"})
final class RevertCommand implements Callable<Integer> {
    /// The number of keys that a preview lists before its question.
    private static final int PREVIEW_KEYS = 50;
    /// The number of keys in each list of the JSON output.
    private static final int JSON_KEYS = 10_000;
    private static final int VALUE_CHARACTERS = 60;

    private final Invocation invocation;
    private final List<PlannedKey> plannedKeys = new ArrayList<>();
    private final List<LeftKey> leftKeys = new ArrayList<>();

    @Option(names = "--prefix", paramLabel = "PREFIX", description = "Revert the keys that start with this text.")
    private String prefix = "";

    @Option(names = "--all", description = "Revert all keys.")
    private boolean all;

    @Option(names = "--to", required = true, paramLabel = "REVISION|TIME", description = {
            "A revision, or a time such as 2026-03-05T14:30:00Z, 14:30, or 10m for ten minutes ago."})
    private String to = "";

    @Option(names = "--deleted-only", description = "Only put back keys that do not exist now; keep all existing keys as they are.")
    private boolean deletedOnly;

    @Option(names = "--detach-ended-leases", description = "Put back keys whose lease has ended, without a lease (default: skip them).")
    private boolean detachEndedLeases;

    @Option(names = "--dry-run", description = "List all keys that would change, and change nothing.")
    private boolean dryRun;

    @Option(names = {"-y", "--yes"}, description = "Do not ask for confirmation.")
    private boolean yes;

    RevertCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    private record PlannedKey(String action, Bytes key) {}

    private record LeftKey(Bytes key, String reason) {}

    private record PlannedCounts(long create, long change, long delete, long skip) {}

    /// @param source   `history` or `archive`
    /// @param revision the store's revision after the last write; 0 without writes
    private record RevertSummary(long toRevision, String source, boolean dryRun, PlannedCounts planned, List<PlannedKey> keys, long written,
            long left, List<LeftKey> leftKeys, long revision) {}

    @Override
    public Integer call() throws CommandException, RequestException {
        // an unset variable in a script must not revert everything
        if (prefix.isEmpty() != all) {
            throw CommandException.usage("usage", all ? "--prefix and --all cannot be combined" : "--prefix is missing or empty",
                    "name a prefix, or use --all for all keys");
        }
        try (ProgressLine progress = new ProgressLine(invocation)) {
            long revision = revision(progress);
            Cluster cluster = invocation.cluster();
            Bytes keys = Bytes.utf8(prefix);
            RevertPlanner planner = new RevertPlanner(cluster, deletedOnly, detachEndedLeases, progress);
            RequestException compacted;
            try (RevertPlan plan = new RevertPlan(); KeyCursor past = KeyCursor.of(cluster, KeySelection.of(keys).at(revision))) {
                planner.compare(keys, past, plan);
                return run(plan, revision, "history", progress);
            } catch (RequestException e) {
                if (!e.is(ErrorCode.REVISION_COMPACTED)) {
                    throw e;
                }
                compacted = e;
            }
            try (RevertPlan plan = new RevertPlan()) {
                try (KeyCursor past = new ArchiveClient(cluster, progress::update).keys(keys, revision)) {
                    planner.compare(keys, past, plan);
                } catch (RequestException e) {
                    throw withoutArchive(e, compacted.problem().detail(),
                            "choose a revision that the store has, or read the keys from a backup with 'raftd restore'");
                }
                return run(plan, revision, "archive", progress);
            }
        } catch (IOException e) {
            throw FileDownload.ioError("cannot use a temporary file in " + System.getProperty("java.io.tmpdir"), e);
        }
    }

    private long revision(ProgressLine progress) throws CommandException, RequestException {
        if (to.matches("-?\\d+")) {
            if (!to.matches("0*[1-9]\\d{0,17}")) {
                throw CommandException.usage("usage", "--to: " + to + " is not a revision", "use a number from 1 to the store's revision");
            }
            return Long.parseLong(to);
        }
        Long millis = TimeText.millis(to, ZonedDateTime.now(ZoneId.systemDefault()));
        if (millis == null) {
            throw CommandException.usage("usage", "--to: " + TimeText.notATime(to), "use such a time, or a revision");
        }
        try {
            return new ArchiveClient(invocation.cluster(), progress::update).revisionAt(millis);
        } catch (RequestException e) {
            throw withoutArchive(e, "the revision at that time is unknown",
                    "use --to REVISION; 'raftctl history KEY' shows the revisions at which a key was changed or deleted");
        }
    }

    /// Explains why the archive was needed.
    private static RequestException withoutArchive(RequestException e, String need, String next) {
        if (e.is(ErrorCode.PERMISSION_DENIED)) {
            return e.reworded(need + ", because " + e.problem().detail(), next);
        }
        boolean hasNone = e.is(ErrorCode.NO_ARCHIVE) || e.is(ErrorCode.NOT_FOUND);
        return hasNone ? e.reworded(need + "; the member has no archive, because it runs without --backup-to", next) : e;
    }

    private int run(RevertPlan plan, long revision, String source, ProgressLine progress)
            throws CommandException, RequestException, IOException {
        progress.close();
        preview(plan, revision, source);
        RevertWriter writer = new RevertWriter(invocation.cluster(), detachEndedLeases, (key, reason) -> {
            progress.close();
            reportLeft(key, reason);
        });
        boolean writes = !dryRun && plan.writes() > 0;
        if (writes) {
            confirm(plan);
            write(plan, writer, progress);
        }
        PlannedCounts planned = new PlannedCounts(plan.count(Effect.CREATE), plan.count(Effect.CHANGE), plan.count(Effect.DELETE),
                plan.count(Effect.SKIP));
        invocation.show(new RevertSummary(revision, source, dryRun, planned, plannedKeys, writer.written(), writer.left(), leftKeys,
                writer.revision()),
                (done, out) -> out.line(writes
                        ? "reverted " + keys(done.written) + (done.left == 0 ? "" : ", left " + done.left) + "  revision " + done.revision
                        : "nothing was changed"));
        return writer.left() == 0 ? ExitCode.OK : ExitCode.COMPARE_FAILED;
    }

    private void preview(RevertPlan plan, long revision, String source) throws IOException, RequestException {
        if (invocation.isJson()) {
            plan.forEach(JSON_KEYS, step -> plannedKeys.add(new PlannedKey(step.effect().label(), step.key())));
            if (yes || dryRun || !invocation.session().isTerminal()) {
                return;
            }
        }
        LineOutput out = invocation.isJson() ? invocation.session().err() : invocation.out();
        long limit = dryRun ? Long.MAX_VALUE : PREVIEW_KEYS;
        plan.forEach(limit, step -> out.line(line(step)));
        long skipped = plan.count(Effect.SKIP);
        if (plan.writes() + skipped > limit) {
            out.line("... and " + (plan.writes() + skipped - limit) + " more; --dry-run lists all");
        }
        out.line("back to revision " + revision + ", from the " + source + ": " + plan.count(Effect.CREATE) + " to create, "
                + plan.count(Effect.CHANGE) + " to change, " + plan.count(Effect.DELETE) + " to delete"
                + (skipped == 0 ? "" : ", " + skipped + " skipped (see --detach-ended-leases)"));
    }

    private static String line(Step step) {
        String start = step.effect().label() + " " + Printable.word(step.key());
        return switch (step.effect()) {
            case CREATE, CHANGE -> start + " = "
                    + (step.value().size() > VALUE_CHARACTERS ? "(" + step.value().size() + " bytes)" : Printable.word(step.value()));
            case DELETE -> start;
            case SKIP -> start + ": its lease " + Long.toHexString(step.lease()) + " has ended";
        };
    }

    private void confirm(RevertPlan plan) throws CommandException {
        Session session = invocation.session();
        if (!yes && !session.isTerminal()) {
            throw new CommandException(ExitCode.REFUSED, "not_confirmed", "nothing was changed, because there is no terminal to ask on",
                    "use --yes to revert " + keys(plan.writes()));
        }
        if (!yes && !session.confirm("Revert " + keys(plan.writes()) + "?")) {
            throw new CommandException(ExitCode.REFUSED, "not_confirmed", "nothing was changed", "answer y, or use --yes");
        }
    }

    private static void write(RevertPlan plan, RevertWriter writer, ProgressLine progress) throws IOException, RequestException {
        try (progress) {
            plan.forEach(Long.MAX_VALUE, step -> {
                writer.add(step);
                progress.update(() -> "writing: " + writer.written() + " of " + keys(plan.writes()));
            });
            writer.flush();
        } catch (RequestException e) {
            throw e.reworded(e.problem().detail() + "; " + writer.written() + " of " + keys(plan.writes()) + " were reverted before that",
                    e.problem().next() + "; then run the command again for the remaining keys");
        }
    }

    private void reportLeft(Bytes key, String reason) {
        if (!invocation.isJson()) {
            invocation.out().line("left " + Printable.word(key) + ": " + reason);
        } else if (leftKeys.size() < JSON_KEYS) {
            leftKeys.add(new LeftKey(key, reason));
        }
    }

    private static String keys(long count) {
        return count + (count == 1 ? " key" : " keys");
    }
}
