package dev.raftd.server.protocol.source;

import dev.raftd.server.lifecycle.follow.SourceException;
import dev.raftd.server.lifecycle.follow.SourceMember.SourceUse;
import java.io.IOException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Reads from etcd's metrics who uses a member. Confined to one thread.
final class SourceMetrics {
    private static final Pattern SAMPLE = Pattern.compile("(\\w+)(?:\\{(.*)})? (\\d+(?:\\.\\d+)?(?:[eE][+-]?\\d+)?)");
    /// Their gRPC metrics cover only one listen URL, but etcd's own counter covers all. In other versions, the two differ only by the
    /// streams that a member without a leader has refused.
    private static final Pattern COUNTS_ONE_URL = Pattern.compile("3\\.6\\.[0-5](\\D.*)?");

    private boolean countsCopy;
    private boolean countsStreams;
    private long otherCalls;
    private long watches;
    private long keepAlives;
    private long quotaBytes;
    private long uncountedStreams;

    static SourceUse read(SourceChannel channel, String version) throws SourceException {
        SourceMetrics metrics = new SourceMetrics();
        try {
            channel.readMetrics(metrics::add, SourceSession.CALL_TIMEOUT);
        } catch (IOException e) {
            throw channel.errors().refused("does not serve /metrics (" + SourceErrors.printable(String.valueOf(e.getMessage())) + ")",
                    "check the member");
        }
        // the copy has called this member, so it must find itself
        if (!metrics.countsCopy || !metrics.countsStreams) {
            throw channel.errors().refused("does not count its clients in /metrics as etcd does",
                    "look for them yourself, on a raftd with 'raftctl clients'");
        }
        return new SourceUse(metrics.otherCalls, metrics.watches, metrics.keepAlives, metrics.quotaBytes,
                COUNTS_ONE_URL.matcher(version).matches() ? metrics.uncountedStreams : 0);
    }

    private void add(String line) {
        Matcher sample = SAMPLE.matcher(line);
        if (!sample.matches()) {
            return;
        }
        String labels = String.valueOf(sample.group(2));
        long value = (long) Double.parseDouble(sample.group(3));
        switch (sample.group(1)) {
            case "etcd_server_client_requests_total" -> {
                boolean isCopy = labels.contains("client_api_version=\"" + SourceChannel.CLIENT_NAME + "\"");
                countsCopy |= isCopy;
                otherCalls += isCopy ? 0 : value;
                uncountedStreams += labels.contains("type=\"stream\"") ? value : 0;
            }
            case "grpc_server_started_total" -> {
                addStreams(labels, value);
                uncountedStreams -= labels.contains("_stream\"") ? value : 0;
            }
            case "grpc_server_handled_total" -> addStreams(labels, -value);
            // in a raftd, etcd's metric also reflects the index limit
            case "etcd_server_quota_backend_bytes", "raftd_store_quota_bytes" -> quotaBytes = Math.max(quotaBytes, value);
            default -> {}
        }
    }

    private void addStreams(String labels, long count) {
        countsStreams = true;
        if (labels.contains("grpc_service=\"etcdserverpb.Watch\"")) {
            watches += count;
        } else if (labels.contains("grpc_method=\"LeaseKeepAlive\"")) {
            keepAlives += count;
        }
    }
}
