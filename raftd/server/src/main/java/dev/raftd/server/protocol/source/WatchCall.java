package dev.raftd.server.protocol.source;

import dev.raftd.server.protocol.etcd.EtcdApi;
import dev.raftd.server.protocol.source.SourceChannel.Responses;
import dev.raftd.server.protocol.source.SourceChannel.StatusException;
import java.io.IOException;

/// A watch whose responses are small, however large the source's messages are. Confined to one thread, except for [#cancel].
///
/// It splits the messages itself, because etcd measures a fragment again after each event, which takes minutes for 100,000 deletions.
/// Only a batch above gRPC's limit of 2 GiB is requested in etcd's fragments.
final class WatchCall implements AutoCloseable {
    @FunctionalInterface
    interface WatchOpener {
        Responses<EtcdApi.WatchResponse> open(long firstRevision, boolean inFragments);
    }

    private final WatchOpener opener;
    private volatile Responses<EtcdApi.WatchResponse> responses;
    private volatile boolean isCancelled;
    private boolean inFragments;
    /// The first revision of the current or the next batch.
    private long firstRevision;
    /// The first piece of the current message. Fields arrive in the order of their numbers, so later pieces have only events.
    private EtcdApi.WatchResponse head = EtcdApi.WatchResponse.getDefaultInstance();

    WatchCall(long firstRevision, WatchOpener opener) {
        this.firstRevision = firstRevision;
        this.opener = opener;
        responses = opener.open(firstRevision, false);
    }

    EtcdApi.WatchResponse next() throws IOException {
        EtcdApi.WatchResponse response;
        try {
            response = nextPiece();
        } catch (StatusException e) {
            if (inFragments || !e.isTooLargeToSend()) {
                throw e;
            }
            reopen(true);
            return next();
        }
        if (!response.getFragment() && response.getEventsCount() > 0) {
            firstRevision = response.getEventsList().getLast().getKv().getModRevision() + 1;
            if (inFragments) {
                reopen(false);
            }
        }
        return response;
    }

    private EtcdApi.WatchResponse nextPiece() throws IOException {
        boolean isFirst = !responses.isInMessage();
        EtcdApi.WatchResponse piece = responses.requirePiece();
        head = isFirst ? piece : head;
        return piece.toBuilder().setHeader(head.getHeader()).setFragment(head.getFragment() || responses.isInMessage()).build();
    }

    private void reopen(boolean fragments) {
        responses.close();
        inFragments = fragments;
        responses = opener.open(firstRevision, fragments);
        if (isCancelled) {
            responses.cancel();
        }
    }

    void cancel() {
        isCancelled = true;
        responses.cancel();
    }

    boolean isCancelled() {
        return isCancelled;
    }

    @Override
    public void close() {
        responses.close();
    }
}
