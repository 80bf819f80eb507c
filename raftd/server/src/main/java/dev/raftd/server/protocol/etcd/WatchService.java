package dev.raftd.server.protocol.etcd;

import dev.raftd.server.access.gate.Access;
import dev.raftd.server.access.gate.WatchGate;
import dev.raftd.server.protocol.grpc.GrpcRoute;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// etcd's `Watch` service.
final class WatchService {
    private final Set<WatchStream> streams = ConcurrentHashMap.newKeySet();
    private final int progressTicks;
    private final Map<String, GrpcRoute> methods;
    private int ticks;

    /// @param progressTicks interval at which idle watches report their revision
    WatchService(WatchGate watches, Headers headers, int progressTicks) {
        this.progressTicks = progressTicks;
        EventMessages messages = new EventMessages();
        methods = Map.of("/etcdserverpb.Watch/Watch", new GrpcRoute(Access.KEYS, call -> {
            WatchStream stream = new WatchStream(call, watches, headers, messages, streams::remove);
            streams.add(stream);
            return stream;
        }));
    }

    Map<String, GrpcRoute> methods() {
        return methods;
    }

    /// Must be called at regular intervals, by one thread at a time.
    void tick() {
        if (++ticks % progressTicks == 0) {
            streams.forEach(WatchStream::reportProgress);
        }
    }
}
