package dev.raftd.server.replica.membership;

import dev.raftd.api.ChangePreview;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.store.members.MemberChange;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The effect of a membership change, and whether it is allowed.
///
/// @param stages    the resulting configurations, the current one first
/// @param refusal   why the change is rejected; null if it is allowed
/// @param forceable whether `force` overrides the rejection
/// @param risk      the risk of forcing the change
/// @param note      a remark for the operator
public record ChangeAssessment(MemberChange change, List<Electorate> stages, @Nullable Failure refusal, boolean forceable,
        @Nullable String risk,
        @Nullable String note) {
    /// Why the change is rejected, taking `force` into account; null if it is allowed.
    @Nullable
    public Failure refusal(boolean force) {
        return forceable && force ? null : refusal;
    }

    public ChangeAssessment withRefusal(Failure reason, boolean canBeForced, String riskOfForcing) {
        return refusal != null && !forceable ? this : new ChangeAssessment(change, stages, reason, canBeForced, riskOfForcing, note);
    }

    ChangeAssessment withNote(String newNote) {
        return new ChangeAssessment(change, stages, refusal, forceable, risk, newNote);
    }

    public ChangePreview preview() {
        return new ChangePreview(change.description(), stages.stream().map(Electorate::stage).toList(),
                refusal == null ? null : refusal.detail(), forceable, forceable ? risk : null, note);
    }
}
