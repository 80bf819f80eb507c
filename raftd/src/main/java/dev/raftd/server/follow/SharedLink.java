package dev.raftd.server.follow;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The connection that all forwarded calls of a member share. Thread-safe.
final class SharedLink {
    private record Opened(SourceMember member, int number) {}

    private final CopyContext context;
    private volatile @Nullable Opened current;
    /// Selects the URL, and advances after each failure.
    private volatile int number;

    SharedLink(CopyContext context) {
        this.context = context;
    }

    /// Tries one URL. Connects without a lock, so that no call waits for another one's timeout.
    <T> T call(SourceLink.SourceCall<T> call) throws SourceException {
        Opened opened = current;
        int tried = opened == null ? number : opened.number;
        try {
            if (opened == null) {
                List<String> urls = context.urls();
                opened = adopt(new Opened(context.connect(urls.get(Math.floorMod(tried, urls.size()))), tried));
                tried = opened.number;
            }
            return call.run(opened.member);
        } catch (SourceException e) {
            leave(tried);
            throw e;
        }
    }

    private synchronized Opened adopt(Opened candidate) {
        Opened other = current;
        if (other != null) {
            candidate.member.close();
            return other;
        }
        current = candidate;
        number = candidate.number;
        return candidate;
    }

    /// Makes the next call use another URL, unless the connection to this member was replaced already.
    void leave(SourceMember member) {
        Opened opened = current;
        if (opened != null && opened.member.equals(member)) {
            leave(opened.number);
        }
    }

    private synchronized void leave(int failed) {
        if (number == failed) {
            number = failed + 1;
            close();
        }
    }

    /// Calls that are on their way continue.
    synchronized void close() {
        Opened opened = current;
        current = null;
        if (opened != null) {
            opened.member.close();
        }
    }
}
