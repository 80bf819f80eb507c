package dev.raftd.ctl.command.backup;

import dev.raftd.api.Bytes;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.KeyValue;
import dev.raftd.api.Problem;
import dev.raftd.api.TxnRequest.TxnCondition;
import dev.raftd.api.TxnRequest.TxnOperation;
import dev.raftd.api.TxnRequest;
import dev.raftd.api.TxnResponse;
import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.service.KeyClient;
import dev.raftd.ctl.client.service.KeySelection;
import dev.raftd.ctl.client.service.KvOperation;
import dev.raftd.ctl.client.service.LeaseClient;
import dev.raftd.ctl.client.service.LiveLeases;
import dev.raftd.ctl.files.ExportedKey;
import dev.raftd.ctl.files.ImportReader.MalformedExportException;
import dev.raftd.ctl.files.ImportReader;
import dev.raftd.ctl.output.Printable;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.ExitCode;
import dev.raftd.ctl.session.FileArgument;
import dev.raftd.ctl.session.Invocation;
import dev.raftd.text.InvalidTextException;
import dev.raftd.text.TextInput;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "import", description = {"Writes the keys of an export. Does not change other keys.",
        "Reads the output of 'raftctl export', a JSON array of such objects, 'etcdctl get -w json', 'consul kv export', and "
                + "Consul's /v1/kv/?recurse. The field names show whether a value is base64.",
        "Can be repeated safely, for example after an error. Keys that already have the right value are not written again."}, footer = {"",
                "Leases are granted again with the same id and TTL. If no client renews a lease,",
                "it expires and its keys are deleted. A lease without a TTL in the file cannot",
                "be granted. If it does not exist, its keys are skipped. A key that now has",
                "another lease, such as a held lock, is kept. In both cases, the status is 8.",
                "",
                "Example: raftctl import config.jsonl"})
public final class ImportCommand implements Callable<Integer> {
    /// A transaction is limited to 128 operations and 1.5 MiB. The request has each value twice and each key five times, and JSON needs up to six bytes
    /// for each byte of a value.
    private static final int BATCH_KEYS = 100;
    private static final int BATCH_BYTES = 96 << 10;

    private final Invocation invocation;
    private final Map<Bytes, ExportedKey> batch = new LinkedHashMap<>();
    private final Set<String> grantedLeases = new HashSet<>();
    private int batchBytes;
    private boolean areAllNew = true;
    private long written;
    private long unchanged;
    private long kept;
    private Bytes lastKept = Bytes.EMPTY;
    private long skipped;
    private Bytes lastSkipped = Bytes.EMPTY;
    private long revision;

    @Parameters(index = "0", arity = "0..1", paramLabel = "FILE", description = "File to read (default: standard input).")
    private Path file = Path.of("-");

    @Option(names = "--empty-values", description = "Accept an export of etcdctl in which no key has a value.")
    private boolean emptyValues;

    @Option(names = "--detach-ended-leases", description = "Write keys whose lease has ended, without a lease (default: skip them).")
    private boolean detachEndedLeases;

    public ImportCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    private record ImportSummary(long written, long unchanged, long skipped, long kept, int leases, long revision) {}

    @Override
    public Integer call() throws CommandException, RequestException {
        Cluster cluster = invocation.cluster();
        LiveLeases leases = new LiveLeases(cluster);
        ImportReader reader = new ImportReader(emptyValues, key -> {
            if (key.lease() == null || key.ttlSeconds() != null || isUsable(key.lease(), leases)) {
                add(cluster, key);
            } else if (detachEndedLeases) {
                add(cluster, new ExportedKey(key.key(), key.value(), null, null));
            } else {
                skipped++;
                lastSkipped = key.key();
            }
        });
        String source = FileArgument.isInput(file) ? "standard input" : file.toString();
        try (TextInput input = TextInput.of(FileArgument.open(invocation.session(), file), source)) {
            reader.read(input);
            flush(cluster);
        } catch (InvalidTextException | MalformedExportException e) {
            throw malformed(String.valueOf(e.getMessage()));
        } catch (IOException e) {
            throw CommandException.io("cannot read " + source, e);
        }
        reader.warnings().forEach(warning -> invocation.session().err().message("raftctl: warning: " + warning));
        invocation.show(new ImportSummary(written, unchanged, skipped, kept, grantedLeases.size(), revision),
                (done, out) -> out.line(
                        "wrote " + done.written + " keys, " + done.unchanged + " were unchanged  revision " + done.revision));
        List<CommandException> gaps = new ArrayList<>();
        if (skipped > 0) {
            gaps.add(CommandException.incomplete(
                    skipped + " keys, such as " + Printable.word(lastSkipped)
                            + ", were not written: their lease has ended, so they may stand "
                            + "for a lock or a service that is gone",
                    "to write them as keys that never expire, import again with --detach-ended-leases"));
        }
        if (kept > 0) {
            gaps.add(CommandException.incomplete(
                    kept + " keys, such as " + Printable.word(lastKept) + ", were not written: they now belong to another lease",
                    "to replace them, stop the programs that hold them, and import again once their leases have ended"));
        }
        if (reader.keysWithConsulFields() > 0) {
            gaps.add(CommandException.incomplete(
                    reader.keysWithConsulFields() + " keys were written without Consul's flags or session, because keys have no such field",
                    "put flags that you need into the values, and delete the keys that stood for locks"));
        }
        gaps.forEach(gap -> invocation.warn(Problem.of(0, gap.code(), gap.sentence(), null, gap.next())));
        return gaps.isEmpty() ? ExitCode.OK : ExitCode.INCOMPLETE;
    }

    /// Whether a key can have this lease without granting it. An earlier line may have its TTL, and still wait in the batch.
    private boolean isUsable(String lease, LiveLeases leases) throws RequestException {
        return lease.equals("0") || grantedLeases.contains(lease)
                || batch.values().stream().anyMatch(key -> lease.equals(key.lease()) && key.ttlSeconds() != null)
                || leases.contains(KvOperation.leaseId(lease));
    }

    private CommandException malformed(String sentence) {
        return CommandException.usage("malformed_import", sentence + "; " + written + " keys were written before this error",
                "correct the file and import it again");
    }

    private void add(Cluster cluster, ExportedKey line) throws RequestException {
        int bytes = 3 * line.key().size() + line.value().size();
        if (bytes > BATCH_BYTES) {
            flush(cluster);
            writeAlone(cluster, line);
            return;
        }
        if (batch.size() == BATCH_KEYS || batchBytes + bytes > BATCH_BYTES || batch.containsKey(line.key())) {
            flush(cluster);
        }
        batch.put(line.key(), line);
        batchBytes += bytes;
    }

    private void flush(Cluster cluster) throws RequestException {
        if (batch.isEmpty()) {
            return;
        }
        // comparing values and leases doubles a request, so only batches from the first existing key on pay for it
        areAllNew = areAllNew && create(cluster);
        if (!areAllNew) {
            update(cluster);
        }
        batch.clear();
        batchBytes = 0;
    }

    /// Writes the batch if none of its keys exists.
    private boolean create(Cluster cluster) throws RequestException {
        boolean isWritten = send(cluster, batch.keySet().stream().map(key -> TxnCondition.exists(key, false)).toList(),
                line -> TxnOperation.put(line.key(), line.value(), "0".equals(line.lease()) ? null : line.lease())).succeeded();
        written += isWritten ? batch.size() : 0;
        return isWritten;
    }

    private void update(Cluster cluster) throws RequestException {
        TxnResponse done = send(cluster, List.of(),
                line -> TxnOperation.putIfChanged(line.key(), line.value(), line.lease() == null ? "0" : line.lease()));
        Iterator<Bytes> keys = batch.keySet().iterator();
        for (TxnResponse.OperationOutput result : done.results()) {
            Bytes key = keys.next();
            var ifSame = Objects.requireNonNull(result.txn());
            if (ifSame.succeeded()) {
                unchanged++;
            } else if (Objects.requireNonNull(ifSame.results().getFirst().txn()).succeeded()) {
                keep(key);
            } else {
                written++;
            }
        }
    }

    private void keep(Bytes key) {
        kept++;
        lastKept = key;
    }

    /// Writes a value that is too large for a transaction.
    private void writeAlone(Cluster cluster, ExportedKey line) throws RequestException {
        KeyValue existing = new KeyClient(cluster).range(KeySelection.of(line.key()), 1).kvs().stream().findFirst().orElse(null);
        String lease = line.lease() == null ? "0" : line.lease();
        if (existing != null && existing.key().equals(line.key()) && existing.value().equals(line.value())
                && Long.toHexString(existing.lease()).equals(lease)) {
            unchanged++;
            return;
        }
        if (existing != null && existing.key().equals(line.key()) && existing.lease() != 0
                && existing.lease() != KvOperation.leaseId(lease)) {
            keep(line.key());
            return;
        }
        revision = retryIfLeaseEnded(() -> {
            grant(cluster, line);
            return putLarge(cluster, line);
        });
        written++;
    }

    /// A transaction accepts larger values than a put, so an export can contain them.
    private static long putLarge(Cluster cluster, ExportedKey line) throws RequestException {
        try {
            return new KeyClient(cluster).put(line.key(), line.value(), null, line.lease()).revision();
        } catch (RequestException e) {
            if (!hasCode(e, ErrorCode.VALUE_TOO_LARGE) && !hasCode(e, ErrorCode.BODY_TOO_LARGE)) {
                throw e;
            }
            return new KeyClient(cluster)
                    .transaction(new TxnRequest(null, List.of(TxnOperation.put(line.key(), line.value(), line.lease())), null)).revision();
        }
    }

    /// Grants the missing leases and writes keys.
    @FunctionalInterface
    private interface LeasedWrite<T> {
        T run() throws RequestException;
    }

    private <T> T retryIfLeaseEnded(LeasedWrite<T> write) throws RequestException {
        try {
            return write.run();
        } catch (RequestException e) {
            if (!hasCode(e, ErrorCode.LEASE_NOT_FOUND)) {
                throw e;
            }
            // a lease that was granted for an earlier write has ended in the meantime
            grantedLeases.clear();
            return write.run();
        }
    }

    private void grant(Cluster cluster, ExportedKey line) throws RequestException {
        if (line.lease() != null && line.ttlSeconds() != null && grantedLeases.add(line.lease())) {
            grant(cluster, line.lease(), line.ttlSeconds());
        }
    }

    private TxnResponse send(Cluster cluster, List<TxnCondition> conditions, Function<ExportedKey, TxnOperation> operation)
            throws RequestException {
        TxnResponse done = retryIfLeaseEnded(() -> {
            for (ExportedKey line : batch.values()) {
                grant(cluster, line);
            }
            return new KeyClient(cluster).transaction(new TxnRequest(conditions, batch.values().stream().map(operation).toList(), null));
        });
        revision = done.revision();
        return done;
    }

    private static void grant(Cluster cluster, String id, long ttlSeconds) throws RequestException {
        try {
            new LeaseClient(cluster).grant(ttlSeconds, id);
        } catch (RequestException e) {
            if (!hasCode(e, ErrorCode.LEASE_EXISTS)) {
                throw e;
            }
        }
    }

    private static boolean hasCode(RequestException e, ErrorCode code) {
        return e.problem().code().equals(code.toString());
    }
}
