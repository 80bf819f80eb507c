package dev.raftd.server.lifecycle.archive;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Where the clusters of an archive have run, which tells production from a rehearsal, and a member's archive from another's. Only [#read]
/// has IO.
///
/// @param sites oldest first
public record TimelineSites(List<Site> sites) {
    public static final TimelineSites NONE = new TimelineSites(List.of());

    /// @param places       identify the peer URLs; releases before 0.6.0 wrote none
    /// @param lastRevision the highest one that its files show
    public record Site(ArchivedTimeline timeline, Set<String> places, long lastRevision, boolean isRestorable) {
        boolean hasRunAt(Collection<String> peerUrls) {
            return peerUrls.stream().map(ArchivedTimeline::placeName).anyMatch(places::contains);
        }
    }

    public static TimelineSites read(ArchiveTarget target, TimelineTree tree) throws IOException {
        List<Site> sites = new ArrayList<>();
        for (Map.Entry<ArchivedTimeline, ArchiveTail> each : tree.tails(target).entrySet()) {
            sites.add(new Site(each.getKey(), Set.copyOf(each.getKey().placeNames(target)), each.getValue().last().revision(),
                    each.getValue().restorable().index() > 0));
        }
        return new TimelineSites(List.copyOf(sites));
    }

    /// Whether a cluster with this id, or at one of these peer URLs, has left data in the archive.
    ///
    /// @param clusterId 0 if it is unknown
    public boolean hasDataOf(long clusterId, Collection<String> peerUrls) {
        return sites.stream().anyMatch(site -> site.isRestorable
                && ((clusterId != 0 && site.timeline.clusterId() == clusterId) || site.hasRunAt(peerUrls)));
    }

    /// Clients may have seen the revisions of any timeline.
    public long lastRevision() {
        return sites.stream().mapToLong(Site::lastRevision).max().orElse(0);
    }

    /// The timelines that a restore for these peer URLs could mean instead of the newest one. If that has run at other URLs than both the
    /// restore and an earlier timeline, it may be a rehearsal's, or that of a cluster which has moved. The last one at these URLs hides
    /// all others.
    public List<ArchivedTimeline> alternativesTo(String newest, Collection<String> peerUrls) {
        Site last = sites.stream().filter(site -> site.timeline.label().equals(newest)).findFirst().orElse(null);
        if (last == null || last.places.isEmpty() || last.hasRunAt(peerUrls)) {
            return List.of();
        }
        List<Site> earlier = sites.subList(0, sites.indexOf(last)).reversed().stream()
                .filter(site -> site.isRestorable && Collections.disjoint(site.places, last.places)).toList();
        return earlier.stream().filter(site -> site.hasRunAt(peerUrls)).findFirst().map(List::of).orElse(earlier).stream()
                .map(Site::timeline).toList();
    }
}
