package dev.raftd.server.protocol.etcd;

import com.google.protobuf.Descriptors;
import dev.raftd.server.network.net.StreamedResponse;
import dev.raftd.server.protocol.grpc.GrpcException;
import dev.raftd.server.protocol.grpc.MessageOutput;
import dev.raftd.server.replica.watch.LargeRevision;
import dev.raftd.server.replica.watch.WatchEvent;
import dev.raftd.server.store.mvcc.KeyVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ToIntFunction;

/// Converts events to messages. Caches the last result, because all watches on the same range receive the same events.
/// Confined to tasks run by [dev.raftd.server.replica.watch.Watches#execute].
final class EventMessages {
    /// The events of a fragment stay below this size, unless there is only one.
    private static final int FRAGMENT_BYTES = 1 << 20;
    /// Smaller, so that a fragment fits into the memory that its response has reserved.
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
        split(of(events)::forEach, EtcdApi.Event::getSerializedSize, FRAGMENT_BYTES,
                (part, hasMore) -> responses.add(empty.clone().addAllEvents(part).setFragment(hasMore).build()));
        return responses;
    }

    /// @param out receives each fragment, and whether another one follows
    private static <T> void split(Consumer<Consumer<T>> events, ToIntFunction<T> size, int bytesMax, BiConsumer<List<T>, Boolean> out) {
        List<T> fragment = new ArrayList<>();
        long[] bytes = {0};
        events.accept(event -> {
            if (!fragment.isEmpty() && bytes[0] + size.applyAsInt(event) > bytesMax) {
                out.accept(fragment, true);
                fragment.clear();
                bytes[0] = 0;
            }
            bytes[0] += size.applyAsInt(event);
            fragment.add(event);
        });
        out.accept(fragment, false);
    }

    /// Sends a revision in fragments while the client takes them. Runs on the thread of the response.
    static void sendFragments(EtcdApi.WatchResponse empty, LargeRevision large, StreamedResponse response, MessageOutput out) {
        split(large::forEach, WatchEvent::sizeBytes, STREAMED_FRAGMENT_BYTES, (part, hasMore) -> {
            // before the values are loaded
            response.pace();
            EtcdApi.WatchResponse.Builder fragment = empty.toBuilder().setFragment(hasMore);
            part.forEach(event -> fragment.addEvents(message(event, Messages::keyValue)));
            out.send(fragment.build());
        });
    }

    /// Like [#sendFragments], in one message.
    static void sendWhole(EtcdApi.WatchResponse empty, LargeRevision large, MessageOutput out) throws GrpcException {
        Descriptors.FieldDescriptor field = empty.getDescriptorForType().findFieldByNumber(EtcdApi.WatchResponse.EVENTS_FIELD_NUMBER);
        out.send(fields -> {
            Function<KeyVersion, EtcdApi.KeyValue> keyValue = fields.needsOrder()
                    ? Messages::keyValue
                    : v -> Messages.keyValueToMeasure(v, true);
            fields.fields(empty);
            large.forEach(event -> fields.element(field, () -> message(event, keyValue)));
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
