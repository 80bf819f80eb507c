package dev.raftd.server.recovery;

import dev.raftd.MemberIds;
import dev.raftd.server.storage.Disk;
import dev.raftd.server.storage.Identity;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The data directory to create.
///
/// @param parent    its parent directory
/// @param name      its name
/// @param identity  the new cluster and its only member
/// @param peerUrl   the member's peer URL, null to keep the previous one
/// @param revisions how far to advance the store's revision
/// @param time      the current time, for display
public record TargetDirectory(Disk parent, String name, Identity identity, @Nullable String peerUrl, long revisions, String time) {
    /// The complete report, with `details` between the common header and footer.
    List<String> report(String source, long formerCluster, ClusterSeed seed, List<String> details) {
        String id = MemberIds.text(identity.memberId());
        String url = seed.state().members().firstEntry().getValue().peerUrl();
        List<String> lines = new ArrayList<>();
        lines.add("raftd recovery report, " + time);
        lines.add("created from " + source);
        String former = formerCluster == 0 ? "" : "old cluster " + Identity.hex(formerCluster) + ", ";
        lines.add(former + "new cluster " + Identity.hex(identity.clusterId()) + "; members of the old cluster cannot join the new one");
        lines.add("store: index " + seed.state().appliedIndex() + ", term " + seed.term() + ", revision "
                + seed.state().revision() + (revisions == 0 ? "" : " (advanced by " + revisions + ")") + ", "
                + seed.state().usage().keys() + " keys");
        lines.addAll(details);
        if (!seed.state().membership().removed().keySet().isEmpty()) {
            lines.add("removed member ids, which must not be reused: " + MemberIds.list(seed.state().membership().removed().keySet()));
        }
        lines.add("next: raftd start --id " + id + " --data-dir " + parent.path(name) + " --listen-peer " + url
                + "; then add members with 'raftctl members add ID=URL', using new ids, and start them with --join " + url);
        return lines;
    }
}
