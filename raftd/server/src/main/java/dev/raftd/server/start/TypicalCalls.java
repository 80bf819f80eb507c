package dev.raftd.server.start;

import com.google.protobuf.ByteString;
import dev.raftd.server.protocol.etcd.EtcdApi.Compare;
import dev.raftd.server.protocol.etcd.EtcdApi.DeleteRangeRequest;
import dev.raftd.server.protocol.etcd.EtcdApi.LeaseGrantRequest;
import dev.raftd.server.protocol.etcd.EtcdApi.LeaseGrantResponse;
import dev.raftd.server.protocol.etcd.EtcdApi.LeaseKeepAliveRequest;
import dev.raftd.server.protocol.etcd.EtcdApi.LeaseRevokeRequest;
import dev.raftd.server.protocol.etcd.EtcdApi.PutRequest;
import dev.raftd.server.protocol.etcd.EtcdApi.RangeRequest;
import dev.raftd.server.protocol.etcd.EtcdApi.RequestOp;
import dev.raftd.server.protocol.etcd.EtcdApi.TxnRequest;
import dev.raftd.server.protocol.etcd.EtcdApi.TxnResponse;
import dev.raftd.server.protocol.etcd.EtcdApi.WatchCreateRequest;
import dev.raftd.server.protocol.etcd.EtcdApi.WatchRequest;
import dev.raftd.server.protocol.grpc.SequentialCalls;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.NullMarked;

/// The calls that most clients of etcd make, in the form that Kubernetes gives them. The build trains the AOT cache with this load.
@NullMarked
final class TypicalCalls {
    private static final String KV = "/etcdserverpb.KV/";
    private static final String LEASE = "/etcdserverpb.Lease/";
    private static final String WATCH = "/etcdserverpb.Watch/Watch";
    private static final int TIMEOUT_MILLIS = 10_000;
    private static final int KEYS = 40;
    /// The store keeps the first value in the heap, and the second on disk.
    private static final ByteString SMALL = ByteString.copyFrom(new byte[64]);
    private static final ByteString LARGE = ByteString.copyFrom(new byte[2_048]);

    private final SequentialCalls calls;
    private final String prefix;
    /// The revision of each key, 0 until it is created.
    private final long[] revisions;

    private TypicalCalls(Socket socket, String prefix, long[] revisions) throws IOException {
        socket.setSoTimeout(TIMEOUT_MILLIS);
        calls = new SequentialCalls(socket);
        this.prefix = prefix;
        this.revisions = revisions;
    }

    /// The arguments are a number of seconds, and a local URL for each client.
    static void main(String[] args) throws IOException, InterruptedException, ExecutionException {
        long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(Long.parseLong(args[0]));
        List<Callable<Boolean>> clients = Arrays.stream(args).skip(1).<Callable<Boolean>>map(url -> () -> {
            runClient(URI.create(url), endNanos);
            return true;
        }).toList();
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            for (Future<Boolean> result : threads.invokeAll(clients)) {
                result.get();
            }
        }
        for (String path : List.of("/health", "/readyz", "/livez", "/metrics")) {
            URI.create(args[1] + path).toURL().openStream().close();
        }
    }

    /// Each round has a connection of its own, and is long enough for the values of the previous one to leave the member's cache.
    private static void runClient(URI url, long endNanos) throws IOException {
        String prefix = "/registry/pods/" + UUID.randomUUID();
        long[] revisions = new long[KEYS];
        do {
            try (Socket socket = connect(url)) {
                new TypicalCalls(socket, prefix, revisions).run();
            }
        } while (System.nanoTime() < endNanos);
    }

    /// The system properties name the certificates.
    private static Socket connect(URI url) throws IOException {
        if (url.getScheme().equals("http")) {
            return new Socket(InetAddress.getLoopbackAddress(), url.getPort());
        }
        SSLSocket socket = (SSLSocket) SSLSocketFactory.getDefault().createSocket(InetAddress.getLoopbackAddress(), url.getPort());
        SSLParameters parameters = socket.getSSLParameters();
        parameters.setApplicationProtocols(new String[]{"h2"});
        socket.setSSLParameters(parameters);
        return socket;
    }

    /// Reads and writes each key under watches, renews a lease in between, and then lists the keys and deletes one.
    private void run() throws IOException {
        ByteString from = ByteString.copyFromUtf8(prefix + "/");
        ByteString end = ByteString.copyFromUtf8(prefix + "0");
        long lease = LeaseGrantResponse.parseFrom(calls.call(LEASE + "LeaseGrant", LeaseGrantRequest.newBuilder().setTTL(60).build()))
                .getID();
        try (Closeable _ = watch(WatchCreateRequest.newBuilder().setKey(from).setRangeEnd(end).setPrevKv(true));
                Closeable _ = watch(WatchCreateRequest.newBuilder().setKey(from))) {
            calls.call(KV + "Put", PutRequest.newBuilder().setKey(from).setValue(SMALL).setLease(lease).build());
            putIfUnchanged(from, 0);
            for (int i = 0; i < KEYS; i++) {
                calls.call(KV + "Range", RangeRequest.newBuilder().setKey(key((i + KEYS / 2) % KEYS)).build());
                revisions[i] = putIfUnchanged(key(i), revisions[i]);
                calls.open(LEASE + "LeaseKeepAlive", LeaseKeepAliveRequest.newBuilder().setID(lease).build()).close();
            }
        }
        calls.call(KV + "Range", RangeRequest.newBuilder().setKey(from).setRangeEnd(end).setLimit(2).build());
        calls.call(KV + "DeleteRange", DeleteRangeRequest.newBuilder().setKey(from).build());
        calls.call(LEASE + "LeaseRevoke", LeaseRevokeRequest.newBuilder().setID(lease).build());
    }

    private ByteString key(int number) {
        return ByteString.copyFromUtf8(prefix + "/pod-" + number);
    }

    private Closeable watch(WatchCreateRequest.Builder request) throws IOException {
        return calls.open(WATCH, WatchRequest.newBuilder().setCreateRequest(request).build());
    }

    /// Returns the revision of the store.
    private long putIfUnchanged(ByteString key, long modRevision) throws IOException {
        TxnRequest txn = TxnRequest.newBuilder()
                .addCompare(Compare.newBuilder().setKey(key).setTarget(Compare.CompareTarget.MOD).setModRevision(modRevision))
                .addSuccess(RequestOp.newBuilder().setRequestPut(PutRequest.newBuilder().setKey(key).setValue(LARGE)))
                .addFailure(RequestOp.newBuilder().setRequestRange(RangeRequest.newBuilder().setKey(key))).build();
        return TxnResponse.parseFrom(calls.call(KV + "Txn", txn)).getHeader().getRevision();
    }
}
