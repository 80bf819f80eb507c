package dev.raftd.ctl.command.raft;

import dev.raftd.api.Bytes;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.service.KeyClient;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.Invocation;
import dev.raftd.ctl.session.KeyConverter;
import dev.raftd.ctl.session.ValueSource;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(name = "propose", description = {"Appends a write to the log, without waiting for its commit.",
        "Prints the index and term of the entry. This is no acknowledgement: a later leader may overwrite the entry, and the store may "
                + "refuse it. 'log', 'why INDEX' and 'journey INDEX' follow it. Programs should use 'put'."})
public final class ProposeCommand implements Callable<Integer> {
    private final Invocation invocation;

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    @Parameters(index = "0", paramLabel = "KEY", converter = KeyConverter.class, description = "The key, as text.")
    private Bytes key = Bytes.EMPTY;

    @Parameters(index = "1", paramLabel = "VALUE", description = "Value as text. With '-', the bytes of standard input.")
    private String value = "";

    public ProposeCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public Integer call() throws CommandException, RequestException {
        Bytes bytes = new ValueSource(invocation.session().in()).ofLast(spec, value, null);
        return invocation.show(new KeyClient(invocation.member()).propose(key, bytes), (entry, out) -> {
            out.message("appended  index " + entry.index() + "  term " + entry.term());
            out.message("this is no acknowledgement: the entry may still be lost; 'why " + entry.index() + "' follows it");
        });
    }
}
