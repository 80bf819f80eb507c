package dev.raftd.why;

import dev.raftd.MemberIds;
import dev.raftd.api.Evidence.Descriptors;
import dev.raftd.api.Evidence.DescriptorsReport;
import dev.raftd.api.Evidence.Link;
import dev.raftd.api.Evidence;
import dev.raftd.text.DurationText;
import dev.raftd.why.ClusterEvidence.SilentMember;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A member that has run out of file descriptors. It cannot accept raftctl's connection, so the evidence usually comes from its peers.
record DescriptorTrouble(ClusterState state) {
    /// A member reports every second. An older report does not describe its present state.
    private static final long VALID_MILLIS = 5_000;

    static Optional<Cause> own(Evidence e) {
        return Optional.ofNullable(e.cpu().descriptors()).filter(Descriptors::areShort)
                .map(descriptors -> cause(e.id(), descriptors, List.of()));
    }

    private static Cause cause(long id, Descriptors descriptors, List<String> lines) {
        return Cause.of(CauseCode.DESCRIPTORS_SHORT, id,
                MemberIds.member(id) + " is out of file descriptors: " + descriptors.sentence(), lines);
    }

    /// The shortage of a silent member that is still running.
    Optional<Cause> reported(long id, List<String> lines) {
        SilentMember silent = state.silent(id);
        if (silent == null || silent.how() == SilentMember.FailureKind.REFUSED || state.exit(id).isPresent()) {
            return Optional.empty();
        }
        return lastShortage(id).filter(report -> report.agoMillis() <= VALID_MILLIS).map(report -> cause(id, report.descriptors(),
                Stream.concat(
                        Stream.of(MemberIds.member(id) + " reported this to its peers " + DurationText.of(report.agoMillis()) + " ago"),
                        lines.stream()).toList()));
    }

    /// A member that reported the shortage just before it went down, and no other reason.
    Optional<Cause> beforeExit(SilentMember silent, @Nullable Link link, List<String> lines) {
        boolean hasOtherReason = state.exit(silent.id()).filter(exit -> !exit.code().equals("io")).isPresent();
        if (link == null || silent.how() != SilentMember.FailureKind.REFUSED || !LinkTrouble.isDown(link) || hasOtherReason) {
            return Optional.empty();
        }
        return lastShortage(silent.id()).filter(report -> report.agoMillis() - link.sinceMillis() <= VALID_MILLIS)
                .map(report -> new Cause(CauseCode.EXITED, silent.id(),
                        MemberIds.member(silent.id()) + " has been down" + LinkTrouble.since(link)
                                + " and ran out of file descriptors before; its last report: " + report.descriptors().sentence(),
                        "raise its open-file limit (LimitNOFILE or 'ulimit -n') before you start it again", lines, 0));
    }

    private Optional<DescriptorsReport> lastShortage(long id) {
        return state.members().stream().map(e -> ClusterState.link(e, id)).flatMap(Optional::stream).map(link -> link.path().descriptors())
                .filter(Objects::nonNull).min(Comparator.comparingLong(DescriptorsReport::agoMillis))
                .filter(report -> report.descriptors().areShort());
    }
}
