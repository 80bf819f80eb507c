package dev.raftd.ctl.command.backup;

import dev.raftd.api.Bytes;
import dev.raftd.api.KeyValue;
import dev.raftd.api.LeasesResponse.GrantedLease;
import dev.raftd.api.RangeResponse;
import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.service.KeySelection;
import dev.raftd.ctl.client.service.LeaseClient;
import dev.raftd.ctl.files.ExportedKey;
import dev.raftd.ctl.kv.AtOption;
import dev.raftd.ctl.kv.KeyReader;
import dev.raftd.ctl.kv.PrefixOption;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.ExitCode;
import dev.raftd.ctl.session.Invocation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "export", description = {"Prints keys and values as of one revision, one JSON object per line, for 'raftctl import'.",
        "To back up the whole cluster, use 'raftctl snapshot save', which also saves old versions and the member list."}, footer = {"",
                "Example: raftctl export config/ > config.jsonl"})
public final class ExportCommand implements Callable<Integer> {
    private final Invocation invocation;
    /// TTLs by lease id; null until a key has a lease.
    private @Nullable Map<Long, Long> ttlSeconds;
    private long withEndedLease;

    @Parameters(index = "0", arity = "0..1", paramLabel = "PREFIX", description = "Export only keys that start with this text.")
    private @Nullable String argument;

    @Mixin
    private PrefixOption prefix = new PrefixOption();

    @Mixin
    private AtOption at = new AtOption();

    @Option(names = "--serializable", description = "Read the keys from the connected member's own store; they may be stale. "
            + "The TTLs of their leases still need a quorum.")
    private boolean serializable;

    public ExportCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public Integer call() throws CommandException, RequestException {
        Cluster cluster = invocation.cluster();
        KeySelection keys = new KeySelection(Bytes.utf8(prefix.orArgument(argument)), at.revision(invocation), serializable, false);
        new KeyReader(invocation, keys, at.usesArchive()).pages(Long.MAX_VALUE, page -> print(cluster, page));
        if (withEndedLease > 0) {
            invocation.session().err().message("raftctl: " + withEndedLease + " of the exported keys have a lease that has ended since; "
                    + "they may stand for locks or services that are gone, so 'import' writes them only with --detach-ended-leases");
        }
        return ExitCode.OK;
    }

    private void print(Cluster cluster, RangeResponse page) throws RequestException {
        List<ExportedKey> lines = new ArrayList<>();
        for (KeyValue kv : page.kvs()) {
            lines.add(kv.lease() == 0
                    ? new ExportedKey(kv.key(), kv.value(), null, null)
                    : new ExportedKey(kv.key(), kv.value(), Long.toHexString(kv.lease()), ttl(cluster, kv.lease())));
        }
        invocation.out().jsonLines(lines);
    }

    /// Null if the lease has ended. One list is enough, because it is newer than the exported revision.
    private @Nullable Long ttl(Cluster cluster, long lease) throws RequestException {
        if (ttlSeconds == null) {
            ttlSeconds = new LeaseClient(cluster).list().leases().stream()
                    .collect(Collectors.toMap(each -> Long.parseUnsignedLong(each.id(), 16), GrantedLease::ttlSeconds));
        }
        Long ttl = ttlSeconds.get(lease);
        withEndedLease += ttl == null ? 1 : 0;
        return ttl;
    }
}
