package dev.raftd.server.etcd;

import com.google.protobuf.Descriptors;
import dev.raftd.server.grpc.GrpcException;
import dev.raftd.server.grpc.MessageOutput;
import dev.raftd.server.mvcc.KeyVersion;
import dev.raftd.server.watch.LargeRevision;
import dev.raftd.server.watch.WatchEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/// Converts events to messages. Caches the last result, because all watches on the same range receive the same events.
/// Confined to tasks run by [dev.raftd.server.watch.Watches#execute].
final class EventMessages {
    /// The events of a fragment stay below this size, unless there is only one.
    private static final int FRAGMENT_BYTES = 1 << 20;
    /// Smaller, because every slow client keeps one in the heap.
    private static final int STREAMED_FRAGMENT_BYTES = 16 << 10;

    private List<WatchEvent> cachedEvents = List.of();
    private List<EtcdApi.Event> cachedMessages = List.of();

    private List<EtcdApi.Event> of(List<WatchEvent> events) {
        if (!events.equals(cachedEvents)) {
            cachedMessages = events.stream().map(event -> message(event, Messages::keyValue)).toList();
            cachedEvents = events;
        }
        return cachedMessages;
    }

    /// Splits the events only for a client that accepts fragments, because those of one revision must stay together.
    ///
    /// @param empty the response without events
    List<EtcdApi.WatchResponse> responses(EtcdApi.WatchResponse.Builder empty, List<WatchEvent> events, boolean inFragments) {
        if (!inFragments) {
            return List.of(empty.addAllEvents(of(events)).build());
        }
        List<EtcdApi.WatchResponse> responses = new ArrayList<>(1);
        fragments(empty.build(), FRAGMENT_BYTES, of(events)::forEach, responses::add);
        return responses;
    }

    private static void fragments(EtcdApi.WatchResponse empty, int bytesMax, Consumer<Consumer<EtcdApi.Event>> events,
            Consumer<EtcdApi.WatchResponse> out) {
        EtcdApi.WatchResponse.Builder fragment = empty.toBuilder();
        int[] bytes = {0};
        events.accept(event -> {
            if (bytes[0] > 0 && bytes[0] + event.getSerializedSize() > bytesMax) {
                out.accept(fragment.setFragment(true).build());
                fragment.clearEvents();
                bytes[0] = 0;
            }
            bytes[0] += event.getSerializedSize();
            fragment.addEvents(event);
        });
        out.accept(fragment.setFragment(false).build());
    }

    /// Sends a revision while the client takes it. Runs on the thread of the response.
    static void send(EtcdApi.WatchResponse empty, LargeRevision large, boolean inFragments, MessageOutput out) throws GrpcException {
        if (inFragments) {
            fragments(empty, STREAMED_FRAGMENT_BYTES, each -> large.forEach(event -> each.accept(message(event, Messages::keyValue))),
                    out::send);
            return;
        }
        Descriptors.FieldDescriptor field = empty.getDescriptorForType().findFieldByNumber(EtcdApi.WatchResponse.EVENTS_FIELD_NUMBER);
        out.send(fields -> {
            Function<KeyVersion, EtcdApi.KeyValue> keyValue = fields.needsOrder()
                    ? Messages::keyValue
                    : v -> Messages.keyValueToMeasure(v, true);
            fields.fields(empty);
            large.forEach(event -> fields.element(field, message(event, keyValue)));
        });
    }

    private static EtcdApi.Event message(WatchEvent event, Function<KeyVersion, EtcdApi.KeyValue> keyValue) {
        KeyVersion version = event.version();
        EtcdApi.Event.Builder message = EtcdApi.Event.newBuilder();
        if (version.isTombstone()) {
            message.setType(EtcdApi.Event.EventType.DELETE)
                    .setKv(EtcdApi.KeyValue.newBuilder().setKey(Messages.string(version.key())).setModRevision(version.modRevision()));
        } else {
            message.setKv(keyValue.apply(version));
        }
        if (event.previous() != null) {
            message.setPrevKv(keyValue.apply(event.previous()));
        }
        return message.build();
    }
}
