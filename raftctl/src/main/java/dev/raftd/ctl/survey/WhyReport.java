package dev.raftd.ctl.survey;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import dev.raftd.api.BackupStatus;
import dev.raftd.api.Evidence;
import dev.raftd.api.RecoveryAdvice;
import dev.raftd.api.StatusResponse;
import dev.raftd.ctl.client.Attempt;
import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.Endpoint;
import dev.raftd.ctl.client.service.DiagnosisClient;
import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.view.WhyView;
import dev.raftd.why.Cause;
import dev.raftd.why.CauseCode;
import dev.raftd.why.ClusterEvidence;
import dev.raftd.why.Diagnosis;
import dev.raftd.why.PlaceTrouble;
import dev.raftd.why.Why.WhyQuestion;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The result of `raftctl why`.
///
/// @param recovery null unless the cluster may have lost data, and a member gave advice
public record WhyReport(@JsonUnwrapped Diagnosis diagnosis, @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable RecoveryAdvice recovery) {
    /// How long a member may wait for the other members and the archive.
    private static final Duration MEMBER_WAIT = Duration.ofSeconds(8);

    /// Asks the members until one can decide, because the archive may be readable on only some of them. A waiting member may
    /// withhold its commands.
    public static WhyReport of(Diagnosis diagnosis, ClusterEvidence evidence, Cluster cluster, List<Endpoint> members) {
        RecoveryAdvice move = PlaceTrouble.moveAdvice(evidence).orElse(null);
        if (move != null) {
            return new WhyReport(diagnosis, move);
        }
        List<RecoveryAdvice> partial = new ArrayList<>();
        for (Endpoint member : needsAdvice(diagnosis, evidence) ? members : List.<Endpoint>of()) {
            Attempt<RecoveryAdvice> attempt = new DiagnosisClient(cluster).recovery(member, cluster.timeout().plus(MEMBER_WAIT));
            if (attempt instanceof Attempt.Answered<RecoveryAdvice>(RecoveryAdvice advice)) {
                if (isDecided(advice) && !advice.script().isEmpty()) {
                    return new WhyReport(diagnosis, advice);
                }
                partial.add(advice);
            }
        }
        Comparator<RecoveryAdvice> usefulness = Comparator.comparing(WhyReport::isDecided).thenComparing(each -> !each.script().isEmpty());
        return new WhyReport(diagnosis, partial.stream().max(usefulness).orElse(null));
    }

    private static boolean isDecided(RecoveryAdvice advice) {
        return !advice.source().equals(RecoveryAdvice.UNDECIDED);
    }

    /// Members that are down have usually not lost their data, so a lost quorum alone needs advice only if there is an archive to compare.
    private static boolean needsAdvice(Diagnosis diagnosis, ClusterEvidence evidence) {
        List<CauseCode> codes = diagnosis.causes().stream().map(Cause::code).toList();
        List<BackupStatus> backups = evidence.evidence().stream().map(Evidence::status).filter(Objects::nonNull).map(StatusResponse::backup)
                .filter(Objects::nonNull).toList();
        // every script begins by stopping the members, which would end the rescue
        if (codes.contains(CauseCode.DIRECTORY_LOST)) {
            return false;
        }
        // only an operator can choose between two histories
        if (codes.contains(CauseCode.SECOND_CLUSTER)) {
            return false;
        }
        if (codes.contains(CauseCode.ROLLED_BACK) || backups.stream().anyMatch(BackupStatus::foreign)) {
            return true;
        }
        if (codes.contains(CauseCode.IMPORTING)) {
            return false;
        }
        boolean lacksQuorum = (codes.contains(CauseCode.QUORUM_LOST) || codes.contains(CauseCode.ISOLATED))
                && !evidence.hasNeverHadLeader();
        return evidence.evidence().isEmpty() || codes.contains(CauseCode.MAJORITY_LOST)
                || (lacksQuorum && (!backups.isEmpty() || codes.contains(CauseCode.LOST_DATA) || hasDamage(evidence)));
    }

    private static boolean hasDamage(ClusterEvidence evidence) {
        return evidence.evidence().stream().flatMap(member -> member.links().stream()).flatMap(link -> Stream.ofNullable(link.exit()))
                .anyMatch(exit -> exit.code().equals("corrupt"));
    }

    public void print(WhyQuestion question, LineOutput out) {
        if (question instanceof WhyQuestion.Newest) {
            WhyView.printHealth(diagnosis, out);
        } else {
            WhyView.print(diagnosis, out);
        }
        if (recovery != null) {
            WhyView.print(recovery, out);
        }
    }
}
