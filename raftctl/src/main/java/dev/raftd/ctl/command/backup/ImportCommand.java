package dev.raftd.ctl.command.backup;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import dev.raftd.api.Bytes;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.KeyValue;
import dev.raftd.api.Outcome;
import dev.raftd.api.Problem;
import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.service.KeyCursor;
import dev.raftd.ctl.client.service.KeySelection;
import dev.raftd.ctl.client.service.LiveLeases;
import dev.raftd.ctl.files.ImportReader.MalformedExportException;
import dev.raftd.ctl.files.ImportReader;
import dev.raftd.ctl.files.ImportedKey;
import dev.raftd.ctl.kv.PrefixOption;
import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.reconcile.Importer;
import dev.raftd.ctl.reconcile.Pruning.InputEnd;
import dev.raftd.ctl.reconcile.Pruning;
import dev.raftd.ctl.reconcile.Step.Effect;
import dev.raftd.ctl.reconcile.Step.PlannedKey;
import dev.raftd.ctl.reconcile.Step;
import dev.raftd.ctl.reconcile.StepCounts.PlannedCounts;
import dev.raftd.ctl.reconcile.StepCounts;
import dev.raftd.ctl.reconcile.StepWriter;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.ExitCode;
import dev.raftd.ctl.session.FileArgument;
import dev.raftd.ctl.session.Invocation;
import dev.raftd.ctl.session.ProgressLine;
import dev.raftd.ctl.session.TerminationNotice;
import dev.raftd.text.InvalidTextException;
import dev.raftd.text.TextInput;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "import", description = {"Writes the keys of an export. Changes other keys only with --prune.",
        "Reads the output of 'raftctl export', a JSON array of such objects, 'etcdctl get -w json', 'consul kv export', and "
                + "Consul's /v1/kv/?recurse. The field names show whether a value is base64.",
        "Can be repeated safely, for example after an error. Keys that already have the right value are not written again."}, footer = {"",
                "Leases are granted again with the same id and TTL. If no client renews a lease,",
                "it expires and its keys are deleted. A lease without a TTL in the file cannot",
                "be granted. If it does not exist, its keys are skipped. A key that now has",
                "another lease, such as a held lock, is kept. In both cases, the status is 8.",
                "",
                "Example: raftctl import config.jsonl --prefix config/ --prune --dry-run"})
public final class ImportCommand implements Callable<Integer> {
    private final Invocation invocation;
    /// The steps that are not written: those that skip or keep a key and, in a dry run, all others.
    private final StepCounts unwritten = new StepCounts();
    private final Map<Effect, Bytes> examples = new EnumMap<>(Effect.class);
    private final List<PlannedKey> plannedKeys = new ArrayList<>();
    private final Tally outside = new Tally();
    private final Tally left = new Tally();
    private final Pruning pruning = new Pruning();

    @Parameters(index = "0", arity = "0..1", paramLabel = "FILE", description = "File to read (default: standard input).")
    private Path file = Path.of("-");

    @Mixin
    private PrefixOption prefixOption = new PrefixOption();

    @Option(names = "--prune", description = "Also delete the keys with --prefix that the file lacks, except those with a lease. "
            + "Deletes nothing if the file may be incomplete.")
    private boolean prune;

    @Option(names = "--dry-run", description = "List all keys that would change, and change nothing.")
    private boolean dryRun;

    @Option(names = "--empty-values", description = "Accept an export of etcdctl in which no key has a value.")
    private boolean emptyValues;

    @Option(names = "--detach-ended-leases", description = "Write keys whose lease has ended, without a lease (default: skip them).")
    private boolean detachEndedLeases;

    public ImportCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    /// Counts keys, and remembers one for a message.
    private static final class Tally {
        long count;
        Bytes example = Bytes.EMPTY;

        void add(Bytes key) {
            count++;
            example = key;
        }
    }

    private record DoneCounts(long written, long unchanged, long deleted) {}

    /// @param left    keys that another client has changed during the import
    /// @param outside keys of the file that do not have the prefix
    private record OmittedCounts(long skipped, long kept, long left, long outside) {}

    /// @param planned null unless this is a dry run, as is `keys`
    @JsonInclude(JsonInclude.Include.NON_NULL)
    private record ImportSummary(@JsonUnwrapped DoneCounts done, @JsonUnwrapped OmittedCounts omitted, int leases, long revision,
            boolean dryRun, @Nullable PlannedCounts planned, @Nullable List<PlannedKey> keys) {}

    @Override
    public Integer call() throws CommandException, RequestException {
        Bytes prefix = prefix();
        Cluster cluster = invocation.cluster();
        LiveLeases leases = new LiveLeases(cluster);
        // standard input is closed once it is read
        boolean isFile = Files.isRegularFile(FileArgument.isInput(file) ? Path.of("/dev/stdin") : file);
        try (TerminationNotice _ = new TerminationNotice(invocation, this::terminated);
                ProgressLine progress = new ProgressLine(invocation)) {
            Importer importer = new Importer(cluster, leases, detachEndedLeases, dryRun, step -> report(step, progress), left::add);
            ImportReader reader = new ImportReader(emptyValues, key -> {
                if (key.key().startsWith(prefix)) {
                    pruning.wanted(key.key());
                    importer.add(key);
                } else {
                    outside.add(key.key());
                }
                progress.update(() -> "line " + key.line() + ": " + importer.written() + " keys written, " + importer.unchanged()
                        + " unchanged");
            });
            if (prune) {
                list(cluster, prefix, progress);
            }
            read(reader, importer);
            StepWriter deleter = new StepWriter(cluster, leases, false, (step, refusal) -> {
                if (refusal != null) {
                    throw refusal;
                }
                left.add(step.key());
            });
            Pruning.Verdict verdict = prune ? pruning.decide(end(reader, isFile)) : new Pruning.Removals(List.of());
            if (verdict instanceof Pruning.Removals(List<Step> steps)) {
                delete(steps, deleter, importer.written(), progress);
            }
            progress.clear();
            invocation.show(new ImportSummary(new DoneCounts(importer.written(), importer.unchanged(), deleter.written()),
                    new OmittedCounts(unwritten.of(Effect.SKIP), unwritten.kept(), left.count, outside.count),
                    leases.grantedCount(), Math.max(importer.revision(), deleter.revision()),
                    dryRun, dryRun ? unwritten.planned() : null, dryRun ? plannedKeys : null), this::print);
            return warn(reader, verdict);
        }
    }

    private Problem terminated() {
        return Problem.of(0, "interrupted", "the import was stopped before its end", dryRun ? null : Outcome.UNKNOWN,
                "import the file again; keys that were written are not written twice");
    }

    /// Empty for all keys.
    private Bytes prefix() throws CommandException {
        String prefix = prefixOption.alone();
        // an unset variable in a script must not widen the import to all keys
        if (prefix == null ? prune : prefix.isEmpty()) {
            throw CommandException.usage("usage", prefix == null ? "--prune needs --prefix" : "--prefix is empty",
                    "name the prefix of the keys that the file describes");
        }
        return prefix == null ? Bytes.EMPTY : Bytes.utf8(prefix);
    }

    private void list(Cluster cluster, Bytes prefix, ProgressLine progress) throws RequestException {
        try (KeyCursor present = KeyCursor.of(cluster, new KeySelection(prefix, 0, false, true))) {
            long count = 0;
            for (KeyValue key = present.next(); key != null; key = present.next()) {
                pruning.present(key);
                long listed = ++count;
                progress.update(() -> "listing: " + listed + " keys");
            }
        }
    }

    private void read(ImportReader reader, Importer importer) throws CommandException, RequestException {
        String source = FileArgument.isInput(file) ? "standard input" : file.toString();
        try (TextInput input = TextInput.of(FileArgument.open(invocation.session(), file), source)) {
            reader.read(input);
            importer.flush();
        } catch (InvalidTextException | MalformedExportException e) {
            throw CommandException.usage("malformed_import", e.getMessage() + soFar(importer.written(), 0),
                    "correct the file and import it again");
        } catch (IOException e) {
            throw CommandException.io("cannot read " + source + (importer.written() == 0
                    ? ""
                    : " after " + importer.written()
                            + " keys were written"),
                    e);
        } catch (RequestException e) {
            ImportedKey key = importer.position();
            throw located(e, "line " + key.line() + " (key " + ImportedKey.name(key.key()) + ")", soFar(importer.written(), 0));
        }
    }

    private static InputEnd end(ImportReader reader, boolean isFile) {
        if (reader.isLimited()) {
            return InputEnd.LIMITED;
        }
        return isFile || reader.hasMarkedEnd() ? InputEnd.COMPLETE : InputEnd.UNMARKED;
    }

    private void delete(List<Step> steps, StepWriter deleter, long written, ProgressLine progress) throws RequestException {
        try {
            for (Step step : steps) {
                if (dryRun || !step.effect().writes()) {
                    report(step, progress);
                } else {
                    deleter.add(step);
                    progress.update(() -> "deleting: " + deleter.written() + " of " + steps.size() + " keys");
                }
            }
            deleter.flush();
        } catch (RequestException e) {
            throw located(e, "deleting key " + ImportedKey.name(deleter.position()), soFar(written, deleter.written()));
        }
    }

    private String soFar(long written, long deleted) {
        return "; " + written + " keys were written" + (prune ? " and " + deleted + " deleted" : "") + " before this error";
    }

    private static RequestException located(RequestException e, String place, String soFar) {
        return e.reworded(place + ": " + e.problem().detail() + soFar,
                e.problem().mayBeApplied() ? "the last batch may have been written, too; import the file again" : e.problem().next());
    }

    private void report(Step step, ProgressLine progress) {
        unwritten.add(step);
        examples.put(step.effect(), step.key());
        if (dryRun && invocation.isJson()) {
            plannedKeys.add(step.planned());
        } else if (dryRun) {
            progress.clear();
            invocation.out().line(step.line());
        }
    }

    private void print(ImportSummary summary, LineOutput out) {
        DoneCounts done = summary.done;
        if (dryRun) {
            out.line(unwritten.text() + ", " + done.unchanged + " unchanged");
            out.line("nothing was changed");
        } else {
            out.line("wrote " + done.written + " keys, " + done.unchanged + " were unchanged" + (prune ? ", deleted " + done.deleted : "")
                    + "  revision " + summary.revision);
        }
    }

    /// Reports what the import has left out.
    ///
    /// @return the exit status
    private int warn(ImportReader reader, Pruning.Verdict verdict) {
        if (reader.isLimited()) {
            invocation.session().err().message("raftctl: warning: the export was cut short by --limit, so it does not contain all keys");
        }
        // the JSON summary has the number
        if (outside.count > 0 && !invocation.isJson()) {
            invocation.session().err()
                    .message("raftctl: warning: " + some(outside.count, outside.example) + " are outside --prefix and were ignored");
        }
        List<Problem> gaps = dryRun ? new ArrayList<>() : gaps(reader);
        if (verdict instanceof Pruning.Withheld(String reason, String next)) {
            gaps.add(gap("--prune deletes nothing, because " + reason, next));
        }
        gaps.forEach(invocation::warn);
        if (left.count > 0) {
            invocation.warn(Problem.of(0, ErrorCode.COMPARE_FAILED.toString(),
                    some(left.count, left.example) + " were left as they are, because another client changed them during the import", null,
                    "stop that client, and import again"));
            return ExitCode.COMPARE_FAILED;
        }
        return gaps.isEmpty() ? ExitCode.OK : ExitCode.INCOMPLETE;
    }

    private List<Problem> gaps(ImportReader reader) {
        List<Problem> gaps = new ArrayList<>();
        examples.forEach((effect, example) -> {
            String keys = some(unwritten.of(effect), example);
            switch (effect) {
                case SKIP -> gaps.add(gap(
                        keys + " were not written: their lease has ended, so they may stand for a lock or a service that is gone",
                        "to write them as keys that never expire, import again with --detach-ended-leases"));
                case KEEP -> gaps.add(gap(keys + " were not written: they now belong to another lease",
                        "to replace them, stop the programs that hold them, and import again once their leases have ended"));
                case KEEP_NEW -> gaps.add(gap(keys + " were not deleted: they belong to a live lease, so they may be locks that are held",
                        "stop the programs that hold them, or choose a prefix without them"));
                case CREATE, CHANGE, DELETE -> {}
            }
        });
        if (reader.keysWithConsulFields() > 0) {
            gaps.add(gap(
                    reader.keysWithConsulFields() + " keys were written without Consul's flags or session, because keys have no such field",
                    "put flags that you need into the values, and delete the keys that stood for locks"));
        }
        return gaps;
    }

    private static Problem gap(String sentence, String next) {
        return Problem.of(0, "incomplete", sentence, null, next);
    }

    private static String some(long count, Bytes example) {
        return count + " keys, such as " + ImportedKey.name(example) + ",";
    }
}
