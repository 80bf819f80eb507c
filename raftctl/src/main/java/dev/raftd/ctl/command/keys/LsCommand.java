package dev.raftd.ctl.command.keys;

import dev.raftd.api.Bytes;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.service.KeySelection;
import dev.raftd.ctl.kv.AtOption;
import dev.raftd.ctl.kv.KeyReader;
import dev.raftd.ctl.kv.PrefixOption;
import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.output.Style;
import dev.raftd.ctl.output.TextTable;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.ExitCode;
import dev.raftd.ctl.session.Invocation;
import dev.raftd.ctl.view.KeyValueView;
import dev.raftd.ctl.view.ValueText;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(name = "ls", description = "Lists keys in order, with their values and revisions.")
public final class LsCommand implements Callable<Integer> {
    private final Invocation invocation;

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    @Parameters(index = "0", arity = "0..1", paramLabel = "PREFIX", description = "Show only keys that start with this text.")
    private @Nullable String argument;

    @Mixin
    private PrefixOption prefix = new PrefixOption();

    @Mixin
    private AtOption at = new AtOption();

    @Option(names = "--limit", paramLabel = "N", description = "Maximum number of keys (default: all).")
    private long limit = Long.MAX_VALUE;

    @Option(names = "--serializable", description = "Read from the connected member without a quorum; the values may be stale.")
    private boolean serializable;

    @Mixin
    private DescribeOption describe = new DescribeOption();

    public LsCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public Integer call() throws CommandException, RequestException {
        if (limit < 1) {
            throw new ParameterException(spec.commandLine(), "--limit must be 1 or more");
        }
        KeySelection keys = new KeySelection(Bytes.utf8(prefix.orArgument(argument)), at.revision(invocation), serializable, false);
        KeyReader reader = new KeyReader(invocation, keys, at.usesArchive());
        if (invocation.isJson()) {
            reader.printJson(limit, invocation.out());
            return ExitCode.OK;
        }
        LineOutput out = invocation.out();
        TextTable table = KeyValueView.rangeTable();
        ValueText values = describe.valueText(invocation);
        if (reader.pages(limit, page -> KeyValueView.range(page, table, values, out)).next() != null) {
            out.line(Style.FAINT, "... more keys exist; raise --limit to see them");
        }
        return ExitCode.OK;
    }
}
