package dev.raftd.ctl.command.keys;

import dev.raftd.api.Bytes;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.KeyChange;
import dev.raftd.api.RangeResponse;
import dev.raftd.api.WatchFrame;
import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.service.KeyClient;
import dev.raftd.ctl.client.service.KeySelection;
import dev.raftd.ctl.client.service.KeyWatch;
import dev.raftd.ctl.client.service.ReportedKeys;
import dev.raftd.ctl.kv.DiffOutput;
import dev.raftd.ctl.kv.Moment;
import dev.raftd.ctl.kv.PrefixOption;
import dev.raftd.ctl.kv.SinceOption;
import dev.raftd.ctl.output.Printable;
import dev.raftd.ctl.session.ChildProcess;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.CommandSeparator;
import dev.raftd.ctl.session.ExitCode;
import dev.raftd.ctl.session.Invocation;
import dev.raftd.ctl.shell.Interrupts.Registration;
import dev.raftd.ctl.shell.Interrupts;
import dev.raftd.ctl.view.KeyValueView;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.ProcessBuilder.Redirect;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(name = "watch", description = {"Prints key changes as they happen, until Ctrl-C.",
        "If the connected member fails, the watch resumes on another member, or once the member restarts, without losing or"
                + " repeating a change."}, footer = {"",
                        "With a command after '--', runs the command for each change. The command",
                        "receives the new value on standard input, and the environment variables",
                        "RAFTCTL_EVENT (put or delete), RAFTCTL_KEY and RAFTCTL_REVISION.",
                        "If the command fails, the watch ends with its status.", "",
                        "'watch KEY END' is short for --end END.", "",
                        "Examples:",
                        "  raftctl watch config -- systemctl reload app",
                        "  raftctl watch --prefix '' -- ./any-key-changed.sh"})
public final class WatchCommand implements Callable<Integer> {
    private final Invocation invocation;
    private final ReportedKeys reported = new ReportedKeys();
    private volatile boolean isInterrupted;
    private boolean prefix;
    private boolean isPrefixTheOptionsValue;

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    @Parameters(index = "0", arity = "0..1", paramLabel = "KEY", description = "Key to watch, or the prefix with --prefix.")
    private @Nullable String name;

    @Parameters(index = "1..*", paramLabel = "COMMAND", description = "Command to run for each change.")
    private List<String> command = new ArrayList<>();

    @Mixin
    private PrefixOption prefixOption = new PrefixOption();

    @Option(names = "--end", paramLabel = "END", description = "Watch the keys from KEY up to but excluding END.")
    private @Nullable String end;

    @Mixin
    private SinceOption since = new SinceOption();

    @Option(names = "--from", paramLabel = Moment.LABEL, //
            description = "First revision to print, or a time as for --since (default: only new changes).")
    private @Nullable String from;

    @Option(names = "--rev", paramLabel = "REVISION", description = "etcdctl's option: like --from, but 0 means only new changes.")
    private long revision;

    @Option(names = "--initial", description = "Print the current keys and values first. If changes are compacted before they "
            + "are reported, read the keys again, and report how they differ.")
    private boolean initial;

    @Option(names = {"--prev", "--prev-kv"}, description = "Also print the previous value of each key.")
    private boolean showPrevious;

    @Mixin
    private DescribeOption describe = new DescribeOption();

    @Mixin
    private DiffOption diff = new DiffOption();

    public WatchCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public Integer call() throws CommandException, RequestException {
        takePrefix();
        takeEnd();
        if (revision < 0) {
            throw CommandException.usage("usage", "--rev must be 0 or more", "see 'raftctl watch --help'");
        }
        if (Stream.of(initial, from != null, since.isGiven(), revision > 0).filter(isSet -> isSet).count() > 1) {
            throw CommandException.usage("usage", "only one of these is allowed: --initial, --since, --from, --rev",
                    "see 'raftctl watch --help'");
        }
        if (end != null && (prefix || initial)) {
            throw CommandException.usage("usage", (prefix ? "--prefix" : "--initial") + " and END cannot be combined",
                    "remove one of them");
        }
        if (isPrefixTheOptionsValue) {
            CommandSeparator.check(spec, command, 0, 0);
        } else if (name != null) {
            CommandSeparator.check(spec, Stream.concat(Stream.of(name), command.stream()).toList(), 1, prefix ? 0 : 1);
        }
        if (key().isEmpty() && !prefix) {
            throw CommandException.usage("usage", "the key is missing", "use a key, or watch all keys with: raftctl watch --prefix");
        }
        if (showPrevious && !command.isEmpty()) {
            throw CommandException.usage("usage", "--prev and COMMAND cannot be combined", "remove --prev");
        }
        diff.check();
        if (diff.isOn() && !command.isEmpty()) {
            throw CommandException.usage("usage", "--diff and COMMAND cannot be combined", "remove --diff");
        }
        Cluster cluster = invocation.cluster();
        try (Registration _ = invocation.session().interrupts().on(() -> {
            isInterrupted = true;
            cluster.cancel();
        })) {
            Long after = start();
            do {
                after = initial ? (Long) showCurrentKeys(cluster) : after;
            } while (!follow(cluster, after));
            return ExitCode.OK;
        } finally {
            cluster.resume();
        }
    }

    /// The revision after which the watch starts; null for the current one.
    private @Nullable Long start() throws CommandException, RequestException {
        if (since.isGiven()) {
            return since.revision(invocation);
        }
        if (from == null) {
            return revision == 0 ? null : (Long) (revision - 1);
        }
        Moment moment = Moment.parse("--from", from.matches("0+") ? "1" : from);
        return moment.revisionOrStart(invocation) - (moment.time() == null ? 1 : 0);
    }

    /// In `watch --prefix P -- COMMAND`, picocli has taken the command's name for KEY.
    private void takePrefix() throws CommandException {
        isPrefixTheOptionsValue = prefixOption.hasValue(name != null && CommandSeparator.wordsAfter(spec) <= command.size());
        if (isPrefixTheOptionsValue && name != null) {
            command.addFirst(name);
            name = null;
        }
        String given = prefixOption.orKey(name);
        prefix = given != null;
        name = given != null && (name != null || isPrefixTheOptionsValue) ? given : name;
    }

    /// As for etcdctl, a second word before `--` is the end of a range, and an empty one is none.
    private void takeEnd() throws CommandException {
        int wordsBeforeSeparator = command.size() - CommandSeparator.wordsAfter(spec);
        if (wordsBeforeSeparator > (end == null && !prefix ? 1 : 0)) {
            throw CommandException.usage("usage", "too many arguments: '" + String.join("' '", command) + "'", "put -- before a command");
        }
        if (wordsBeforeSeparator == 1) {
            String word = command.removeFirst();
            end = word.isEmpty() ? null : word;
        }
    }

    private Bytes key() {
        return Bytes.utf8(name == null ? "" : name);
    }

    /// Shows changes until the user ends the command.
    ///
    /// @return false if changes were compacted before they were reported; the caller must then read the keys again
    private boolean follow(Cluster cluster, @Nullable Long after) throws CommandException, RequestException {
        KeyWatch.Keys keys = new KeyWatch.Keys(key(), prefix, showPrevious || diff.isOn(), end == null ? null : Bytes.utf8(end));
        try (KeyWatch watch = new KeyWatch(cluster, keys, after, this::reportDisconnect)) {
            for (WatchFrame frame = watch.next(); frame != null; frame = isWanted() ? watch.next() : null) {
                if (frame.compacted() != null && initial) {
                    invocation.session().err().message("raftctl: changes before revision " + frame.compacted()
                            + " have been compacted; reading the keys again to report how they differ");
                    return false;
                }
                if (frame.compacted() != null) {
                    throw new CommandException(ExitCode.REFUSED, "revision_compacted",
                            "changes before revision " + frame.compacted() + " have been compacted",
                            "use --initial without a moment to read the keys first, or 'raftctl history' to read the archive");
                }
                for (KeyChange change : frame.changes()) {
                    report(change, change.revision());
                }
            }
            return true;
        }
    }

    private boolean isWanted() {
        return !isInterrupted && !invocation.out().isBroken();
    }

    /// Prints how the current keys differ from those that were reported.
    ///
    /// @return the revision at which they were read
    private long showCurrentKeys(Cluster cluster) throws CommandException, RequestException {
        RangeResponse keys = currentKeys(cluster);
        for (KeyChange change : reported.changesTo(keys)) {
            // a diff would take version 1 for a new key
            report(diff.isOn() ? new KeyChange(change.key(), change.value(), change.revision(), 0, change.lease(), null) : change, 0);
        }
        return keys.revision();
    }

    private RangeResponse currentKeys(Cluster cluster) throws RequestException {
        while (true) {
            try {
                RangeResponse keys = new KeyClient(cluster).range(KeySelection.of(key()), prefix ? Long.MAX_VALUE : 1);
                return new RangeResponse(keys.index(), keys.revision(),
                        keys.kvs().stream().filter(kv -> prefix || kv.key().equals(key())).toList(), null);
            } catch (RequestException e) {
                // after a compaction between two pages, a later revision serves as well
                if (!e.is(ErrorCode.REVISION_COMPACTED)) {
                    throw e;
                }
            }
        }
    }

    private void reportDisconnect(RequestException e) {
        invocation.session().err().message(Printable.line("raftctl: " + e.problem().detail() + "; reconnecting"));
    }

    /// @param resumeAt the revision from which another watch would report this change again; 0 for none
    private void report(KeyChange change, long resumeAt) throws CommandException {
        if (!isWanted()) {
            return;
        }
        if (diff.isOn()) {
            DiffOutput.watched(invocation, change, diff.showsSecrets());
        } else if (command.isEmpty()) {
            invocation.show(change, (shown, out) -> KeyValueView.change(shown, describe.valueText(invocation), out));
        } else {
            run(change, resumeAt);
        }
        if (initial) {
            reported.add(change);
        }
    }

    private void run(KeyChange change, long resumeAt) throws CommandException {
        Bytes value = change.value();
        String event = value == null ? "delete" : "put";
        String key = change.key().asUtf8();
        ProcessBuilder builder = new ProcessBuilder(command).inheritIO().redirectInput(Redirect.PIPE);
        Map<String, String> environment = builder.environment();
        environment.put("RAFTCTL_EVENT", event);
        environment.put("RAFTCTL_KEY", key == null || key.contains("\0") ? Printable.quoted(change.key()) : key);
        environment.put("RAFTCTL_REVISION", Long.toString(change.revision()));
        int status = await(ChildProcess.start(builder), value == null ? Bytes.EMPTY : value);
        if (status != 0) {
            throw new CommandException(status, "command_failed",
                    command.getFirst() + " exited with status " + status + " for the " + event + " of " + Printable.word(change.key())
                            + " at revision " + change.revision(),
                    resumeAt == 0
                            ? "correct that, then empty the command's copy of the keys, and watch again"
                            : "correct that, then continue with --from " + resumeAt
                                    + (initial
                                            ? " instead of --initial, which works until that revision is compacted"
                                            : since.isGiven() ? " instead of --since" : ""));
        }
    }

    /// Forwards SIGTERM, so that the command does not run on beside the next watch.
    private int await(Process process, Bytes input) {
        try (Registration _ = invocation.session().isShell() ? () -> {} : Interrupts.onTermination(() -> {
            isInterrupted = true;
            Stream.concat(Stream.of(process.toHandle()), process.descendants()).toList().forEach(ProcessHandle::destroy);
        })) {
            try (OutputStream in = process.getOutputStream()) {
                in.write(input.array());
            } catch (IOException e) {
                // the command has closed its standard input
            }
            return ChildProcess.await(process);
        }
    }
}
