package dev.raftd.server;

import com.google.protobuf.ByteString;
import dev.raftd.server.etcd.EtcdApi.Compare;
import dev.raftd.server.etcd.EtcdApi.DeleteRangeRequest;
import dev.raftd.server.etcd.EtcdApi.PutRequest;
import dev.raftd.server.etcd.EtcdApi.RangeRequest;
import dev.raftd.server.etcd.EtcdApi.RequestOp;
import dev.raftd.server.etcd.EtcdApi.TxnRequest;
import dev.raftd.server.etcd.EtcdApi.TxnResponse;
import dev.raftd.server.etcd.EtcdApi.WatchCreateRequest;
import dev.raftd.server.etcd.EtcdApi.WatchRequest;
import dev.raftd.server.grpc.SequentialCalls;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.NullMarked;

/// The calls that most clients of etcd make, in the form that Kubernetes gives them.
@NullMarked
final class TypicalCalls {
    private static final String KV = "/etcdserverpb.KV/";
    private static final String WATCH = "/etcdserverpb.Watch/Watch";
    private static final int TIMEOUT_MILLIS = 10_000;
    /// The store keeps the first value in the heap, and the second on disk.
    private static final ByteString SMALL = ByteString.copyFrom(new byte[64]);
    private static final ByteString LARGE = ByteString.copyFrom(new byte[1_024]);

    private final SequentialCalls calls;
    private final String name;

    /// @param name the prefix of all keys
    TypicalCalls(Socket socket, String name) throws IOException {
        socket.setSoTimeout(TIMEOUT_MILLIS);
        calls = new SequentialCalls(socket);
        this.name = name;
    }

    /// The build trains the AOT cache with this load. The arguments are a local port with TLS, and the numbers of clients, rounds and keys.
    static void main(String[] args) throws IOException, InterruptedException, ExecutionException {
        int[] numbers = Arrays.stream(args).mapToInt(Integer::parseInt).toArray();
        Callable<Boolean> client = () -> {
            try (Socket socket = connect(numbers[0])) {
                new TypicalCalls(socket, "/training/" + socket.getLocalPort()).run(numbers[2], numbers[3]);
                return true;
            }
        };
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            for (Future<Boolean> result : threads.invokeAll(Collections.nCopies(numbers[1], client))) {
                result.get();
            }
        }
        for (String path : List.of("/health", "/readyz", "/livez", "/metrics")) {
            URI.create("https://127.0.0.1:" + numbers[0] + path).toURL().openStream().close();
        }
    }

    /// The system properties name the certificates.
    private static Socket connect(int port) throws IOException {
        SSLSocket socket = (SSLSocket) SSLSocketFactory.getDefault().createSocket(InetAddress.getLoopbackAddress(), port);
        SSLParameters parameters = socket.getSSLParameters();
        parameters.setApplicationProtocols(new String[]{"h2"});
        socket.setSSLParameters(parameters);
        return socket;
    }

    /// Each round creates, updates and reads the keys under watches, and then lists and deletes them.
    void run(int rounds, int keys) throws IOException {
        ByteString from = ByteString.copyFromUtf8(name + "/");
        ByteString end = ByteString.copyFromUtf8(name + "0");
        WatchRequest watch = WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder().setKey(from).setRangeEnd(end).setPrevKv(true)).build();
        for (int round = 0; round < rounds; round++) {
            try (Closeable _ = calls.open(WATCH, watch);
                    Closeable _ = calls.open(WATCH,
                            WatchRequest.newBuilder().setCreateRequest(WatchCreateRequest.newBuilder().setKey(from)).build())) {
                calls.call(KV + "Put", PutRequest.newBuilder().setKey(from).setValue(SMALL).build());
                calls.call(KV + "Range", RangeRequest.newBuilder().setKey(from).build());
                putIfUnchanged(from, 0);
                for (int i = 0; i < keys; i++) {
                    ByteString key = ByteString.copyFromUtf8(name + "/" + round + "/" + i);
                    putIfUnchanged(key, putIfUnchanged(key, 0));
                    calls.call(KV + "Range", RangeRequest.newBuilder().setKey(key).build());
                }
            }
            calls.call(KV + "Range", RangeRequest.newBuilder().setKey(from).setRangeEnd(end).setLimit(2).build());
            calls.call(KV + "DeleteRange", DeleteRangeRequest.newBuilder().setKey(from).setRangeEnd(end).build());
        }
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
