package dev.raftd.ctl.command;

import dev.raftd.api.Bytes;
import dev.raftd.api.TxnResponse;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.view.KeyValueView;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "txn", description = {"Runs a transaction: one list of operations if all conditions hold, and another if they do not.",
        "On a terminal, prompts for conditions and operations. Otherwise, reads them from a file or from standard input."
                + " Exits with status 5 if a condition did not hold."}, footer = {"",
                        "The input has three parts: conditions, operations to run if all hold, and",
                        "operations to run if not. An empty line ends a part. Conditions compare value,",
                        "version, create, mod or lease with =, !=, < or >. Operations are put, get and",
                        "del; get and del accept --prefix. The JSON body of 'POST /v1/txn' also works.", "",
                        "Example: take the key if it does not exist, or else print its owner.",
                        "  create(\"owner\") = 0", "",
                        "  put owner me", "",
                        "  get owner"})
final class TxnCommand implements Callable<Integer> {
    private final Invocation invocation;

    @Parameters(index = "0", arity = "0..1", paramLabel = "JSON", //
            description = "Transaction as JSON, or '-' to read it from standard input.")
    private @Nullable String json;

    @Option(names = {"-f", "--file"}, paramLabel = "FILE", description = "Read the transaction from this file.")
    private @Nullable Path file;

    TxnCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public Integer call() throws CommandException, RequestException {
        Session session = invocation.session();
        boolean interactive = json == null && file == null && session.isTerminal();
        TxnResponse response = interactive
                ? invocation.cluster().transaction(TxnParser.ask(session))
                : run(new ValueSource(session.in()).of(json == null && file == null ? "-" : json, file));
        invocation.show(response, KeyValueView::transaction);
        return response.succeeded() ? ExitCode.OK : ExitCode.COMPARE_FAILED;
    }

    private TxnResponse run(Bytes text) throws CommandException, RequestException {
        String lines = text.toString();
        return lines.stripLeading().startsWith("{")
                ? invocation.cluster().transaction(text.array())
                : invocation.cluster().transaction(TxnParser.read(lines));
    }
}
