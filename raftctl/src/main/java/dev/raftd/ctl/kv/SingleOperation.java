package dev.raftd.ctl.kv;

import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.service.KeyClient;
import dev.raftd.ctl.client.service.KeyTransaction;
import dev.raftd.ctl.client.service.KvOperation;
import dev.raftd.ctl.client.service.TxnAnswer;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.ExitCode;
import dev.raftd.ctl.session.Invocation;
import dev.raftd.ctl.view.KeyResultView;
import dev.raftd.ctl.view.ValueText;

/// Runs a put, get or del as a transaction with one step, which can express all their options.
public final class SingleOperation {
    private SingleOperation() {}

    /// The answer has the details that the output format needs.
    public static TxnAnswer open(Invocation invocation, KvOperation operation) throws CommandException, RequestException {
        return new KeyClient(invocation.cluster()).open(KeyTransaction.of(operation), invocation.isEtcdctlJson());
    }

    /// Prints the result.
    ///
    /// @return the exit status
    public static int run(Invocation invocation, KvOperation operation, ValueText values) throws CommandException, RequestException {
        try (TxnAnswer answer = open(invocation, operation)) {
            new KeyResultView(answer, invocation.format(), values, invocation.out()).operation(operation, answer.onlyResult());
        }
        return ExitCode.OK;
    }
}
