package dev.raftd.ctl.command.keys;

import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.service.KeyClient;
import dev.raftd.ctl.client.service.KeyTransaction;
import dev.raftd.ctl.client.service.KvOperation;
import dev.raftd.ctl.client.service.TxnAnswer;
import dev.raftd.ctl.kv.TxnPrompter;
import dev.raftd.ctl.kv.TxnReader;
import dev.raftd.ctl.output.Format;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.ExitCode;
import dev.raftd.ctl.session.FileArgument;
import dev.raftd.ctl.session.Invocation;
import dev.raftd.ctl.session.Session;
import dev.raftd.ctl.session.ValueSource;
import dev.raftd.ctl.view.KeyResultView;
import dev.raftd.text.InvalidTextException;
import dev.raftd.text.TextInput;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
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
                        "del with etcdctl's options and quoting. The JSON body of 'POST /v1/txn' also",
                        "works. In a script, the lines after 'txn' are the input.", "",
                        "Example: take the key if it does not exist, or else print its owner.",
                        "  create(\"owner\") = 0", "",
                        "  put owner me", "",
                        "  get owner"})
public final class TxnCommand implements Callable<Integer> {
    private final Invocation invocation;

    @Parameters(index = "0", arity = "0..1", paramLabel = "JSON", //
            description = "Transaction as JSON, or '-' to read it from standard input.")
    private @Nullable String json;

    @Option(names = {"-f", "--file"}, paramLabel = "FILE", description = "Read the transaction from this file.")
    private @Nullable Path file;

    @Option(names = {"-i", "--interactive"}, description = "Has no effect; accepted for etcdctl's scripts.")
    boolean interactive;

    public TxnCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public Integer call() throws CommandException, RequestException {
        try {
            return readAndRun();
        } catch (InvalidTextException e) {
            throw CommandException.of(e);
        } catch (IOException e) {
            throw new CommandException(ExitCode.USAGE, "unreadable", "cannot read the transaction: " + e.getMessage(), "use --file");
        }
    }

    private int readAndRun() throws CommandException, RequestException, IOException {
        Session session = invocation.session();
        TextInput following = invocation.following();
        if (json == null && file == null && session.isTerminal()) {
            return run(new TxnPrompter(session, following).ask());
        }
        boolean readsInput = file == null ? json == null || json.equals("-") : json == null && FileArgument.isInput(file);
        if (readsInput && following != null && !session.isTerminal()) {
            return run(new TxnReader(following).read());
        }
        return new ValueSource(session.in()).read(readsInput && file == null ? "-" : json, file, (stream, name) -> {
            TxnReader reader = new TxnReader(TextInput.ofLines(stream, name));
            byte[] body = reader.readJson();
            if (body == null) {
                return run(reader.readAll());
            }
            try (TxnAnswer answer = new KeyClient(invocation.cluster()).open(body)) {
                return show(answer, invocation.isJson() ? Format.JSON : Format.TABLE, List.of());
            }
        });
    }

    private int run(KeyTransaction transaction) throws CommandException, RequestException {
        try (TxnAnswer answer = new KeyClient(invocation.cluster()).open(transaction, invocation.isEtcdctlJson())) {
            return show(answer, invocation.format(), answer.succeeded() ? transaction.then() : transaction.otherwise());
        }
    }

    private int show(TxnAnswer answer, Format format, List<KvOperation> operations) throws RequestException {
        new KeyResultView(answer, format, invocation.literalValues(), invocation.out()).transaction(operations);
        return answer.succeeded() ? ExitCode.OK : ExitCode.COMPARE_FAILED;
    }
}
