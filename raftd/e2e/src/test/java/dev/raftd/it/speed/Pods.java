package dev.raftd.it.speed;

import com.google.protobuf.ByteString;
import dev.raftd.server.protocol.etcd.EtcdApi.Compare;
import dev.raftd.server.protocol.etcd.EtcdApi.PutRequest;
import dev.raftd.server.protocol.etcd.EtcdApi.RangeRequest;
import dev.raftd.server.protocol.etcd.EtcdApi.RequestOp;
import dev.raftd.server.protocol.etcd.EtcdApi.TxnRequest;
import java.util.Random;

/// Numbered objects with keys like those of Kubernetes, such as `/registry/pods/ns-017/pod-00001234`, and values that do not compress.
final class Pods {
    static final String PREFIX = "/registry/pods/";
    static final int NAMESPACES = 100;

    private final ByteString value;

    Pods(int valueBytes) {
        byte[] bytes = new byte[valueBytes];
        new Random(1).nextBytes(bytes);
        value = ByteString.copyFrom(bytes);
    }

    /// The prefix of the keys in the pod's namespace.
    static String namespace(int pod) {
        return PREFIX + "ns-" + padded(pod % NAMESPACES, 3) + "/";
    }

    static ByteString key(int pod) {
        return ByteString.copyFromUtf8(namespace(pod) + "pod-" + padded(pod, 8));
    }

    /// `String.format` would take a visible share of the processor from the members.
    private static String padded(int number, int digits) {
        String text = Integer.toString(number);
        return "0".repeat(digits - text.length()) + text;
    }

    PutRequest put(int pod) {
        return PutRequest.newBuilder().setKey(key(pod)).setValue(value).build();
    }

    static RangeRequest get(int pod) {
        return RangeRequest.newBuilder().setKey(key(pod)).build();
    }

    /// @param revision of the pod's last change, 0 to create it
    TxnRequest putIfUnchanged(int pod, long revision) {
        TxnRequest.Builder txn = TxnRequest.newBuilder()
                .addCompare(Compare.newBuilder().setKey(key(pod)).setTarget(Compare.CompareTarget.MOD).setModRevision(revision))
                .addSuccess(RequestOp.newBuilder().setRequestPut(put(pod)));
        if (revision != 0) {
            txn.addFailure(RequestOp.newBuilder().setRequestRange(get(pod)));
        }
        return txn.build();
    }
}
