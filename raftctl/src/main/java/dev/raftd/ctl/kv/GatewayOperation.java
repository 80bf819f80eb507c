package dev.raftd.ctl.kv;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.service.KvOperation;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.Invocation;
import dev.raftd.ctl.view.EtcdctlJson;
import dev.raftd.ctl.view.KeyResultView.OperationReport;
import dev.raftd.ctl.view.KeyResultView;
import dev.raftd.ctl.view.ValueText;

/// Runs a put, get or del through etcd's API and prints its result.
public final class GatewayOperation {
    private GatewayOperation() {}

    /// @return the exit status
    public static int run(Invocation invocation, KvOperation operation) throws CommandException, RequestException {
        return show(invocation, operation, invocation.gateway().run(operation));
    }

    public static int show(Invocation invocation, KvOperation operation, ObjectNode response) {
        return show(invocation, operation, response, ValueText.LITERAL);
    }

    public static int show(Invocation invocation, KvOperation operation, ObjectNode response, ValueText values) {
        return invocation.isEtcdctlJson()
                ? invocation.showJson(EtcdctlJson.of(response))
                : invocation.show(OperationReport.of(operation, response),
                        (report, out) -> KeyResultView.operation(operation, report, values, out));
    }
}
