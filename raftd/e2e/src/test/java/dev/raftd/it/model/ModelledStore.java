package dev.raftd.it.model;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.raftd.api.Bytes;
import dev.raftd.ctl.command.CommandTree;
import dev.raftd.ctl.command.SlowClock;
import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.session.Session;
import dev.raftd.it.Member;
import dev.raftd.it.RealCluster;
import dev.raftd.it.model.StoreModel.Write;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;

/// A real member and its [StoreModel]. The writes use etcd's API, and so none of raftctl's code.
final class ModelledStore implements AutoCloseable {
    static final long SEED = Long.getLong("model.seed", 1);
    private static final int TRANSACTION_WRITES = 128;
    private static final int TRANSACTION_BYTES = 1 << 20;
    /// What breaks careless quoting, escaping, splitting and paging.
    private static final List<Bytes> ODD = Stream.concat(
            Stream.of("", " ", "/", "//", "\n", "\r\n", "\t", "\"", "\\", "%2F", "+", "&", "-", "..", "é", "\u00a0", "\ufeff", "😀", "\0",
                    "\u001b[2J", "{\"base64\":\"AA==\"}").map(Bytes::utf8),
            Stream.of(new byte[]{-1}, new byte[]{-1, -1}, new byte[]{-61}).map(Bytes::of)).toList();

    final StoreModel model = new StoreModel();
    final Random random = new Random(SEED);
    final Member member;
    private final RealCluster cluster;
    private final Path dir;

    /// The result of a command.
    record Answer(String command, int status, Bytes bytes, String err) {
        /// The output of a command that must have succeeded.
        String out() {
            assertThat(status).as("%s", this).isZero();
            return new String(bytes.array(), UTF_8);
        }

        <T> T json(Class<T> type) {
            return parse(out(), type);
        }

        <T> List<T> jsonLines(Class<T> type) {
            return out().lines().map(line -> parse(line, type)).toList();
        }

        /// A description for assertions.
        @Override
        public String toString() {
            return "-Dmodel.seed=" + SEED + ": " + command + ": " + err;
        }
    }

    /// Starts a member that compacts only on request.
    ModelledStore(Path dir, String... flags) throws IOException {
        this.dir = dir;
        cluster = RealCluster.steady(dir, 1,
                Stream.concat(Stream.of("--auto-compaction-retention", "0", "--unsafe-no-fsync"), Stream.of(flags)).toArray(String[]::new));
        member = cluster.members().getFirst();
    }

    static <T> T parse(String json, Class<T> type) {
        try {
            return Member.JSON.readValue(json, type);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    <T> T oneOf(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    /// Text with odd bytes at its end.
    Bytes odd(String start) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        bytes.writeBytes(start.getBytes(UTF_8));
        for (int left = random.nextInt(3); left > 0; left--) {
            bytes.writeBytes(oneOf(ODD).array());
        }
        return Bytes.of(bytes.toByteArray());
    }

    /// Makes random puts, some with a live lease, and a fifth as many deletions. Some keys are written several times.
    void churn(String prefix, int count) {
        List<Long> leases = List.copyOf(model.leases.keySet());
        List<Bytes> keys = new ArrayList<>(model.keys.keySet().stream().filter(key -> key.startsWith(Bytes.utf8(prefix))).toList());
        List<Write> writes = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            boolean isNew = keys.isEmpty() || random.nextInt(3) > 0;
            if (isNew) {
                keys.add(odd(prefix + random.nextInt(8) + "/" + random.nextInt(1_000_000)));
            }
            Bytes key = isNew ? keys.getLast() : oneOf(keys);
            long lease = leases.isEmpty() || random.nextInt(3) > 0 ? 0 : oneOf(leases);
            writes.add(!isNew && random.nextBoolean()
                    ? Write.deletion(key)
                    : new Write(key, odd(random.nextInt(9) == 0 ? "" : "v" + i), lease));
        }
        write(writes);
    }

    /// Puts values that together exceed the bytes of a page. JSON needs six bytes for each of theirs.
    void putLarge(String prefix, int count, int sizeBytes) {
        for (int i = 0; i < count; i++) {
            write(List.of(new Write(odd(prefix + "large" + i), Bytes.utf8(i + "\u0001".repeat(sizeBytes)), 0)));
        }
    }

    /// Writes in as few transactions as the limits allow.
    void write(List<Write> writes) {
        Map<Bytes, Write> batch = new LinkedHashMap<>();
        int bytes = 0;
        for (Write write : writes) {
            if (batch.size() == TRANSACTION_WRITES || bytes > TRANSACTION_BYTES / 4 || batch.containsKey(write.key())) {
                commit(List.copyOf(batch.values()));
                batch.clear();
                bytes = 0;
            }
            batch.put(write.key(), write);
            bytes += write.key().size() + (write.value() == null ? 0 : write.value().size());
        }
        commit(List.copyOf(batch.values()));
    }

    private void commit(List<Write> writes) {
        ObjectNode request = Member.JSON.createObjectNode();
        for (Write write : writes) {
            ObjectNode step = request.withArrayProperty("success").addObject()
                    .putObject(write.value() == null ? "request_delete_range" : "request_put").put("key", write.key().toBase64());
            if (write.value() != null) {
                step.put("value", write.value().toBase64()).put("lease", Long.toString(write.lease()));
            }
        }
        model.apply(writes);
        call("kv/txn", request);
    }

    /// Grants a lease that outlasts the test. Its id may be negative.
    long grant() {
        long id = random.nextLong() | 1;
        model.leases.put(id, random.nextLong(3_600, 90_000));
        call("lease/grant", Member.JSON.createObjectNode().put("ID", Long.toString(id)).put("TTL", model.leases.get(id)));
        return id;
    }

    void revoke(long lease) {
        model.revoke(lease);
        call("lease/revoke", Member.JSON.createObjectNode().put("ID", Long.toString(lease)));
    }

    void compact(long revision) {
        model.compacted = revision;
        call("kv/compaction", Member.JSON.createObjectNode().put("revision", revision).put("physical", true));
    }

    private void call(String method, ObjectNode request) {
        try {
            HttpResponse<String> response = member.post("/v3/" + method, request.toString());
            assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
            assertThat(parse(response.body(), JsonNode.class).at("/header/revision").asLong()).isEqualTo(model.revision);
        } catch (IOException | InterruptedException e) {
            throw new AssertionError(method, e);
        }
    }

    Answer raftctl(String... words) {
        return run(Bytes.EMPTY, () -> {}, null, words);
    }

    Answer raftctlWithInput(Bytes input, String... words) {
        return run(input, () -> {}, null, words);
    }

    /// Runs the action when the command first prints, which is before it reads its second page if it streams.
    Answer raftctlDuring(Runnable action, String... words) {
        return run(Bytes.EMPTY, action, null, words);
    }

    /// Like [#raftctlDuring], but the output breaks after the line that contains the text.
    Answer raftctlUntil(String text, Runnable action, String... words) {
        return run(Bytes.EMPTY, action, text, words);
    }

    private Answer run(Bytes input, Runnable atFirstOutput, String lastText, String... words) {
        ByteArrayOutputStream out = new ByteArrayOutputStream() {
            private boolean isBroken;

            @Override
            public synchronized void write(byte[] bytes, int offset, int length) {
                if (size() == 0 && length > 0) {
                    atFirstOutput.run();
                }
                super.write(bytes, offset, length);
                isBroken |= lastText != null && new String(bytes, offset, length, UTF_8).contains(lastText);
            }

            @Override
            public void flush() throws IOException {
                if (isBroken) {
                    throw new IOException("Broken pipe");
                }
            }
        };
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        Map<String, String> environment = Map.of("RAFTCTL_ENDPOINTS", member.clientUrl, "XDG_STATE_HOME",
                dir.toString());
        try (Session session = new Session(new ByteArrayInputStream(input.array()), lines(out), lines(err), false, environment,
                SlowClock::nanos)) {
            int status = new CommandTree(session).execute(Stream.concat(Stream.of("--timeout", "2m"), Stream.of(words)).toList());
            return new Answer(String.join(" ", words), status, Bytes.of(out.toByteArray()), err.toString(UTF_8));
        }
    }

    private static LineOutput lines(ByteArrayOutputStream bytes) {
        return new LineOutput(new PrintStream(bytes, false, UTF_8), false);
    }

    @Override
    public void close() {
        cluster.close();
    }
}
