package dev.raftd.server.etcd;

import dev.raftd.server.http.GrpcMethod;
import dev.raftd.server.watch.Watches;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/// etcd's `Watch` service.
final class WatchService {
    private final Set<WatchStream> streams = ConcurrentHashMap.newKeySet();
    private final int progressTicks;
    private final Map<String, GrpcMethod> methods;
    private int ticks;

    /// @param progressTicks interval at which idle watches report their revision
    WatchService(Watches watches, Headers headers, int progressTicks) {
        this.progressTicks = progressTicks;
        EventMessages messages = new EventMessages();
        AtomicInteger queuedRequests = new AtomicInteger();
        methods = Map.of("/etcdserverpb.Watch/Watch", call -> {
            WatchStream stream = new WatchStream(call, watches, headers, messages, queuedRequests, streams::remove);
            streams.add(stream);
            return stream;
        });
    }

    Map<String, GrpcMethod> methods() {
        return methods;
    }

    /// Must be called at regular intervals, by one thread at a time.
    void tick() {
        if (++ticks % progressTicks == 0) {
            streams.forEach(WatchStream::reportProgress);
        }
    }
}
