package dev.raftd.ctl.command;

import dev.raftd.api.Bytes;
import dev.raftd.api.KeyChange;
import dev.raftd.api.KeyValue;
import dev.raftd.api.RangeResponse;
import dev.raftd.api.WatchFrame;
import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.KeySelection;
import dev.raftd.ctl.client.KeyWatch;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.output.Printable;
import dev.raftd.ctl.shell.Interrupts.Registration;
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
                        "RAFTCTL_EVENT (put or delete), RAFTCTL_KEY and RAFTCTL_REVISION.", "",
                        "'watch KEY END' is short for --end END, unless END is the name of a program.", "",
                        "Examples:",
                        "  raftctl watch config -- systemctl reload app",
                        "  raftctl watch --prefix '' -- ./any-key-changed.sh"})
final class WatchCommand implements Callable<Integer> {
    private final Invocation invocation;

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    @Parameters(index = "0", arity = "0..1", paramLabel = "KEY", description = "Key to watch, or the prefix with --prefix.")
    private @Nullable String name;

    @Parameters(index = "1..*", paramLabel = "COMMAND", description = "Command to run for each change.")
    private List<String> command = new ArrayList<>();

    @Option(names = "--prefix", description = "Watch all keys that start with KEY, or all keys if KEY is omitted.")
    private boolean prefix;

    @Option(names = "--end", paramLabel = "END", description = "Watch the keys from KEY up to but excluding END.")
    private @Nullable String end;

    @Option(names = {"--from", "--rev"}, paramLabel = "REVISION", description = "First revision to print (default: only new changes).")
    private @Nullable Long from;

    @Option(names = "--initial", description = "Print the current keys and values first.")
    private boolean initial;

    @Option(names = {"--prev", "--prev-kv"}, description = "Also print the previous value of each key.")
    private boolean showPrevious;

    @Mixin
    private DescribeOption describe = new DescribeOption();

    @Mixin
    private DiffOption diff = new DiffOption();

    WatchCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public Integer call() throws CommandException, RequestException {
        if (end == null && !prefix && secondWordIsRangeEnd()) {
            end = command.removeFirst();
        }
        if (end != null && (prefix || initial)) {
            throw CommandException.usage("usage", (prefix ? "--prefix" : "--initial") + " and END cannot be combined",
                    "remove one of them");
        }
        if (name != null) {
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
        if (initial && from != null) {
            throw CommandException.usage("usage", "only one of these is allowed: --initial, --from", "see 'raftctl watch --help'");
        }
        Cluster cluster = invocation.cluster();
        try (Registration _ = invocation.session().interrupts().on(cluster::cancel)) {
            Long after = from == null ? null : (Long) Math.max(0, from - 1);
            do {
                after = initial ? (Long) showCurrentKeys(cluster) : after;
            } while (!follow(cluster, after));
            return ExitCode.OK;
        } finally {
            cluster.resume();
        }
    }

    /// etcdctl reads the second word as the end of a range. Scripts for raftctl may name a program there, without `--`.
    private boolean secondWordIsRangeEnd() {
        List<String> line = spec.commandLine().getParseResult().originalArgs();
        int separator = line.indexOf("--");
        int wordsAfterSeparator = separator < 0 ? 0 : line.size() - separator - 1;
        if (command.size() - wordsAfterSeparator != 1) {
            return false;
        }
        String word = command.getFirst();
        if (!ChildProcess.isProgram(word, invocation.session().environment())) {
            return true;
        }
        invocation.session().err().message(Printable.line("raftctl: '" + word + "' is a program and runs for each change; put -- before it,"
                + " or use --end for the end of a range"));
        return false;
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
            for (WatchFrame frame = watch.next(); frame != null && !invocation.out().isBroken(); frame = watch.next()) {
                if (frame.compacted() != null && initial) {
                    return false;
                }
                if (frame.compacted() != null) {
                    throw new CommandException(ExitCode.REFUSED, "revision_compacted",
                            "changes before revision " + frame.compacted() + " have been compacted",
                            "use --initial to read the keys first");
                }
                for (KeyChange change : frame.changes()) {
                    show(change);
                }
            }
            return true;
        }
    }

    /// Prints the current keys.
    ///
    /// @return the revision at which they were read
    private long showCurrentKeys(Cluster cluster) throws CommandException, RequestException {
        RangeResponse keys = cluster.range(KeySelection.of(key()), prefix ? Long.MAX_VALUE : 1);
        for (KeyValue kv : keys.kvs()) {
            if (prefix || kv.key().equals(key())) {
                // a diff would take version 1 for a new key
                show(new KeyChange(kv.key(), kv.value(), kv.modRevision(), diff.isOn() ? 0 : kv.version(),
                        kv.lease() == 0 ? null : Long.toHexString(kv.lease()),
                        null));
            }
        }
        return keys.revision();
    }

    private void reportDisconnect(RequestException e) {
        invocation.session().err().message(Printable.line("raftctl: " + e.problem().detail() + "; reconnecting"));
    }

    private void show(KeyChange change) throws CommandException {
        if (diff.isOn()) {
            DiffOutput.watched(invocation, change, diff.showsSecrets());
            return;
        }
        if (command.isEmpty()) {
            invocation.show(change, (shown, out) -> KeyValueView.change(shown, describe.valueText(invocation), out));
            return;
        }
        Bytes value = change.value();
        ProcessBuilder builder = new ProcessBuilder(command).inheritIO().redirectInput(Redirect.PIPE);
        Map<String, String> environment = builder.environment();
        environment.put("RAFTCTL_EVENT", value == null ? "delete" : "put");
        environment.put("RAFTCTL_KEY", Printable.word(change.key()));
        environment.put("RAFTCTL_REVISION", Long.toString(change.revision()));
        Process process = ChildProcess.start(builder);
        try (OutputStream in = process.getOutputStream()) {
            in.write(value == null ? new byte[0] : value.array());
        } catch (IOException e) {
            // the command has closed its standard input
        }
        int status = ChildProcess.await(process);
        if (status != 0) {
            invocation.session().err()
                    .message(Printable.line("raftctl: command_failed: " + command.getFirst() + " exited with status " + status
                            + " at revision " + change.revision() + "; the watch continues"));
        }
    }
}
