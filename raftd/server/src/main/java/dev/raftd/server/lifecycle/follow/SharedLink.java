package dev.raftd.server.lifecycle.follow;

import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// The connection that all forwarded calls of a member share, which moves to the next URL after a failure. Thread-safe.
final class SharedLink {
    private final CopyContext context;
    private final AtomicReference<@Nullable SourceMember> current = new AtomicReference<>();
    /// Each connection costs the source a handshake and a login, so one call dials for all.
    private final AtomicBoolean isDialling = new AtomicBoolean();
    /// Guarded by `isDialling`.
    private int next;
    private volatile @Nullable SourceException lastFailure;

    SharedLink(CopyContext context) {
        this.context = context;
    }

    /// Tries one member. Throws at once while another call connects.
    <T> T call(SourceLink.SourceCall<T> call) throws SourceException {
        SourceMember open = current.get();
        SourceMember member = open != null ? open : connect();
        try {
            return call.run(member);
        } catch (SourceException e) {
            lastFailure = e;
            leave(member);
            throw e;
        }
    }

    private SourceMember connect() throws SourceException {
        if (!isDialling.compareAndSet(false, true)) {
            SourceException last = lastFailure;
            throw last != null ? last : SwitchChecks.obstacle("the connection to the source takes too long", "check the source");
        }
        try {
            SourceMember member = current.get();
            if (member == null) {
                List<String> urls = context.urls();
                member = context.connect(urls.get(Math.floorMod(next++, urls.size())));
                current.set(member);
            }
            return member;
        } catch (SourceException e) {
            lastFailure = e;
            throw e;
        } finally {
            isDialling.set(false);
        }
    }

    /// Makes the next call use another URL, unless this connection was replaced already. Calls that are on their way continue.
    void leave(SourceMember member) {
        if (current.compareAndSet(member, null)) {
            member.close();
        }
    }

    void close() {
        SourceMember member = current.get();
        if (member != null) {
            leave(member);
        }
    }
}
