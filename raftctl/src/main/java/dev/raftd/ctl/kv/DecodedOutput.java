package dev.raftd.ctl.kv;

import com.fasterxml.jackson.databind.JsonNode;
import dev.raftd.api.KeyValue;
import dev.raftd.api.Problem;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.kubernetes.ApplyForm;
import dev.raftd.ctl.kubernetes.ObjectPrinter;
import dev.raftd.ctl.kubernetes.StoredValue;
import dev.raftd.ctl.kubernetes.UndecodableException;
import dev.raftd.ctl.output.Printable;
import dev.raftd.ctl.session.ExitCode;
import dev.raftd.ctl.session.Invocation;
import java.util.function.Consumer;

/// Prints values for `get --decode`. This is a separate class so that a plain `get` does not load the decoder.
public final class DecodedOutput {
    private final Invocation invocation;
    private final ObjectPrinter printer;
    private final boolean isForApply;
    private int exitCode = ExitCode.OK;

    public DecodedOutput(Invocation invocation, boolean isYaml, boolean isForApply) {
        this.invocation = invocation;
        this.isForApply = isForApply;
        printer = isYaml ? ObjectPrinter.yaml(invocation.out()) : ObjectPrinter.json(invocation.out());
    }

    /// @return the exit status
    public int one(KeyValue kv) {
        decode(kv, false);
        return exitCode;
    }

    /// Reports each value that cannot be decoded, and continues.
    ///
    /// @return the exit status
    public int list(KeySource keys, long limit) throws RequestException {
        keys.forEach(limit, kv -> decode(kv, true));
        printer.endList();
        return exitCode;
    }

    private void decode(KeyValue kv, boolean isInList) {
        Consumer<JsonNode> print = isInList ? printer::printItem : printer::print;
        String subject = "the value of " + Printable.quoted(kv.key()) + " ";
        try {
            if (!isForApply) {
                print.accept(StoredValue.read(kv));
                return;
            }
            ApplyForm form = ApplyForm.of(kv.value());
            if (form.isFinished()) {
                reportFinished(subject + "is a " + form.object().path("kind").asText() + " that has finished", isInList);
                if (isInList) {
                    return;
                }
            }
            print.accept(form.object());
            // with JSON output, programs expect only JSON errors on standard error
            if (!invocation.isJson()) {
                form.warnings().forEach(warning -> invocation.session().err().message(Printable.line("warning: " + subject + warning)));
            }
        } catch (UndecodableException e) {
            exitCode = ExitCode.DAMAGED;
            invocation.warn(Problem.of(0, "undecodable", subject + e.reason(), null, e.next()));
        }
    }

    /// The exit status stays 0, because --for-apply asks for what can be applied without harm.
    private void reportFinished(String fact, boolean isLeftOut) {
        String detail = fact + (isLeftOut ? ", so it is left out" : "");
        String next = isLeftOut ? "to run it again, get its key without --prefix" : "applying it runs it again";
        if (invocation.isJson()) {
            invocation.session().err().json(Problem.of(0, "finished", detail, null, next));
        } else {
            invocation.session().err().message(Printable.line("warning: " + detail + "; " + next));
        }
    }
}
