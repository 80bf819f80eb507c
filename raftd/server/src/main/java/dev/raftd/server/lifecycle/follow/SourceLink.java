package dev.raftd.server.lifecycle.follow;

import dev.raftd.api.Advice;
import dev.raftd.server.lifecycle.follow.SourceException.SourceFault;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One task's connection to the source, which moves to the next URL after a failure. Confined to one thread.
final class SourceLink {
    @FunctionalInterface
    interface SourceCall<T> {
        T run(SourceMember member) throws SourceException;
    }

    private final CopyContext context;
    private @Nullable SourceMember current;
    private int next;
    private boolean isGone;
    private volatile @Nullable String version;

    SourceLink(CopyContext context) {
        this.context = context;
    }

    /// Tries the open connection, and then each URL once.
    ///
    /// @throws SourceException the most telling failure; OTHER_CLUSTER only if all URLs belong to other clusters
    <T> T call(SourceCall<T> call) throws SourceException {
        List<String> urls = context.urls();
        List<SourceException> failures = new ArrayList<>();
        for (int left = urls.size() + (current == null ? 0 : 1); left > 0; left--) {
            try {
                SourceMember member = current != null ? current : context.connect(urls.get(Math.floorMod(next++, urls.size())));
                current = member;
                return call.run(member);
            } catch (SourceException e) {
                close();
                failures.add(e);
            }
        }
        List<SourceException> ofUrls = failures.subList(failures.size() - urls.size(), failures.size());
        isGone = ofUrls.stream().allMatch(e -> e.fault() == SourceFault.CLOSED || e.fault() == SourceFault.OTHER_CLUSTER);
        // a URL of another cluster must not hide that the source has authentication
        boolean isProtected = ofUrls.stream().anyMatch(e -> e.fault() == SourceFault.UNAUTHORIZED);
        SourceException best = ofUrls.stream().filter(e -> !isProtected || e.fault() != SourceFault.OTHER_CLUSTER)
                .max(Comparator.comparing(SourceException::fault)).orElseThrow();
        boolean isMixed = best.fault() == SourceFault.OTHER_CLUSTER && ofUrls.stream().anyMatch(e -> e.fault() != best.fault());
        Advice advice = best.advice();
        String remark = urls.size() == 1 || best.fault() == SourceFault.OTHER_HISTORY ? "" : "; no other URL of the source works either";
        throw new SourceException(isMixed ? SourceFault.REFUSED : best.fault(),
                advice.next() == null ? new Advice(advice.fault() + remark, null) : new Advice(advice.fault(), advice.next() + remark));
    }

    /// Whether the last call that has failed proves that no member of the source runs at any URL.
    boolean isGone() {
        return isGone;
    }

    /// A connection to a member that has a leader and has applied everything that was complete before this call.
    SourceMember upToDate() throws SourceException {
        return call(member -> {
            var _ = member.revision();
            return member;
        });
    }

    /// The source's revision, from a member that has reached that of the copy.
    ///
    /// @param copied the copy's revision before this call
    long revision(long copied) throws SourceException {
        return call(member -> {
            long revision = member.revision();
            version = member.facts().version();
            requireReached(revision, copied);
            return revision;
        });
    }

    static void requireReached(long revision, long copied) throws SourceException {
        if (revision < copied) {
            throw new SourceException(SourceFault.OTHER_HISTORY, "the source is at revision " + revision + ", but the copy has " + copied
                    + ", so the source was restored or its members differ");
        }
    }

    /// Of the member that has last reported its revision. Any thread.
    @Nullable
    String version() {
        return version;
    }

    void close() {
        if (current != null) {
            current.close();
            current = null;
        }
    }
}
