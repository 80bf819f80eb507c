package dev.raftd.node;

import dev.raftd.raft.RawNode;
import dev.raftd.raft.StepResult;
import dev.raftd.raftpb.Message;
import java.util.List;

/// A RawNode with a mailbox. A thread of the daemon, or the simulator, calls [#runOnce] in a loop.
public final class Node {
    private final NodeConfig config;
    private final RawNode raft;
    private final ReadyHandler handler;
    private final Mailbox mailbox;
    private boolean started;
    private long nextTickNanos;

    /// @param wake called on any thread when there is new work
    public Node(NodeConfig config, RawNode raft, ReadyHandler handler, Runnable wake) {
        this.config = config;
        this.raft = raft;
        this.handler = handler;
        this.mailbox = new Mailbox(config.queuedEventsMax(), config.queuedBytesMax(), wake);
    }

    /// Queues an event. Any thread.
    ///
    /// @return false if the queue is full and the event was rejected
    public boolean offer(Event event) {
        return mailbox.offer(event);
    }

    /// Queues the completion of an operation that the node started. Completions are never rejected, and are stepped before offered events.
    /// Any thread.
    public void post(Event event) {
        mailbox.post(event);
    }

    /// Number of queued events. Any thread.
    public int queued() {
        return mailbox.size();
    }

    /// Whether peer messages or requests are being rejected because a queue is full. Any thread.
    public boolean isFull() {
        return mailbox.isFull();
    }

    /// Time of the next tick, on the same clock as the argument of [#runOnce].
    public long nextTickNanos() {
        return nextTickNanos;
    }

    /// Runs one turn, that is, one iteration of the loop.
    ///
    /// @param nowNanos the current time on a monotonic clock, read once per turn
    /// @return whether there is more work to do without waiting for an event or a tick
    public boolean runOnce(long nowNanos) {
        if (!started) {
            started = true;
            nextTickNanos = nowNanos + config.tickNanos();
        }
        Mailbox.Mail mail = mailbox.drain();
        step(mail.completions());
        step(mail.peers());
        step(mail.requests());
        tick(nowNanos);
        handler.beforeReadys();
        handleReadys();
        return raft.hasReady() || !mailbox.isEmpty();
    }

    private void handleReadys() {
        for (int i = 0; i < config.readysPerTurnMax() && raft.hasReady(); i++) {
            for (Message response : handler.ready(raft.ready())) {
                raft.step(response);
            }
        }
    }

    private void tick(long nowNanos) {
        int ticks = 0;
        while (nowNanos - nextTickNanos >= 0 && ticks < config.catchUpTicksMax()) {
            nextTickNanos += config.tickNanos();
            ticks++;
            handler.tick(raft);
            handler.ticked();
        }
        if (nowNanos - nextTickNanos >= 0) {
            nextTickNanos = nowNanos + config.tickNanos();
        }
    }

    private void step(List<Event> events) {
        for (Event event : events) {
            step(event);
        }
    }

    private void step(Event event) {
        switch (event) {
            case Event.Receive e -> receive(e);
            case Event.StorageDone e -> {
                e.responses().forEach(raft::step);
                handler.afterStorageResponses();
            }
            case Event.PeerUnreachable e -> raft.reportUnreachable(e.peer());
            case Event.SnapshotSent e -> raft.reportSnapshot(e.peer(), e.status());
            case Event.LoopAction e -> e.action().accept(raft);
        }
    }

    private void receive(Event.Receive event) {
        StepResult result = raft.step(event.message());
        if (result instanceof StepResult.Refused refused) {
            handler.refused(event.message(), refused);
        } else {
            handler.stepped(event, result);
        }
    }
}
