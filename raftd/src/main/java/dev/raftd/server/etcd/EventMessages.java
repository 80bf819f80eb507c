package dev.raftd.server.etcd;

import dev.raftd.server.mvcc.KeyVersion;
import dev.raftd.server.watch.WatchEvent;
import java.util.List;

/// Converts events to messages. Caches the last result, because all watches on the same range receive the same events.
/// Confined to tasks run by [dev.raftd.server.watch.Watches#execute].
final class EventMessages {
    private List<WatchEvent> cachedEvents = List.of();
    private List<EtcdApi.Event> cachedMessages = List.of();

    List<EtcdApi.Event> of(List<WatchEvent> events) {
        if (!events.equals(cachedEvents)) {
            cachedMessages = events.stream().map(EventMessages::message).toList();
            cachedEvents = events;
        }
        return cachedMessages;
    }

    private static EtcdApi.Event message(WatchEvent event) {
        KeyVersion version = event.version();
        EtcdApi.Event.Builder message = EtcdApi.Event.newBuilder();
        if (version.isTombstone()) {
            message.setType(EtcdApi.Event.EventType.DELETE)
                    .setKv(EtcdApi.KeyValue.newBuilder().setKey(Messages.string(version.key())).setModRevision(version.modRevision()));
        } else {
            message.setKv(Messages.keyValue(version));
        }
        if (event.previous() != null) {
            message.setPrevKv(Messages.keyValue(event.previous()));
        }
        return message.build();
    }
}
