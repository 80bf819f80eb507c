package dev.raftd.ctl.command;

import dev.raftd.api.Bytes;
import dev.raftd.api.KeyValue;
import dev.raftd.api.RangeResponse;
import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.KeySelection;
import dev.raftd.ctl.client.RequestException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "export", description = {"Prints keys and values as of one revision, one JSON object per line, for 'raftctl import'.",
        "To back up the whole cluster, use 'raftctl snapshot save', which also saves old versions and the member list."}, footer = {"",
                "Example: raftctl export config/ > config.jsonl"})
final class ExportCommand implements Callable<Integer> {
    private final Invocation invocation;
    /// TTLs by lease id.
    private final Map<Long, Long> ttlSeconds = new HashMap<>();

    @Parameters(index = "0", arity = "0..1", paramLabel = "PREFIX", description = "Export only keys that start with this text.")
    private String prefix = "";

    @Option(names = "--rev", paramLabel = "N", description = "Export the keys as of this revision (default: the current one).")
    private long revision;

    @Option(names = "--serializable", description = "Read the keys from the connected member's own store; they may be stale. "
            + "The TTLs of their leases still need a quorum.")
    private boolean serializable;

    ExportCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public Integer call() throws CommandException, RequestException {
        Cluster cluster = invocation.cluster();
        KeySelection keys = new KeySelection(Bytes.utf8(prefix), revision, serializable, false);
        String next = null;
        do {
            RangeResponse page = cluster.page(keys, next);
            print(cluster, page);
            keys = keys.at(page.revision());
            next = page.next();
        } while (next != null);
        return ExitCode.OK;
    }

    /// Omits keys whose lease has ended, because they have been deleted in the meantime.
    private void print(Cluster cluster, RangeResponse page) throws RequestException {
        if (page.kvs().stream().anyMatch(kv -> kv.lease() != 0 && !ttlSeconds.containsKey(kv.lease()))) {
            cluster.leases().leases().forEach(lease -> ttlSeconds.put(Long.parseUnsignedLong(lease.id(), 16), lease.ttlSeconds()));
        }
        List<ExportedKey> lines = page.kvs().stream().filter(kv -> kv.lease() == 0 || ttlSeconds.containsKey(kv.lease())).map(this::line)
                .toList();
        if (!lines.isEmpty()) {
            invocation.out().jsonLines(lines);
        }
    }

    private ExportedKey line(KeyValue kv) {
        return new ExportedKey(kv.key(), kv.value(), kv.lease() == 0 ? null : Long.toHexString(kv.lease()), ttlSeconds.get(kv.lease()));
    }
}
