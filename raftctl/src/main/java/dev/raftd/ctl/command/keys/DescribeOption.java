package dev.raftd.ctl.command.keys;

import dev.raftd.ctl.session.Invocation;
import dev.raftd.ctl.view.ValueText;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The option of the commands that print values. By default, programs that read the output get the values, not descriptions.
final class DescribeOption {
    @Option(names = "--describe", negatable = true, //
            description = "Print the kind and name of binary Kubernetes objects instead of their bytes "
                    + "(default: on a terminal, for keys under /registry/).")
    private @Nullable Boolean describe;

    ValueText valueText(Invocation invocation) {
        if (describe == null && invocation.session().isTerminal()) {
            return ValueText.DESCRIBE_REGISTRY;
        }
        return isForced() ? ValueText.DESCRIBE_ALL : invocation.literalValues();
    }

    boolean isForced() {
        return Boolean.TRUE.equals(describe);
    }
}
