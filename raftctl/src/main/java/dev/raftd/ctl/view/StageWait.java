package dev.raftd.ctl.view;

import dev.raftd.api.Journey.JourneyMember;
import dev.raftd.api.Journey;
import dev.raftd.api.JourneyPart.JourneyStage;
import java.util.List;

/// Finds the stage that a given stage of a journey waited for.
final class StageWait {
    private static final long NONE = -1;

    private StageWait() {}

    /// When the stage could start, which is when the stage that it waited for ended. -1 if that time is not recorded.
    static long startNanos(Journey journey, JourneyMember member, JourneyStage stage) {
        return switch (stage.stage()) {
            case "received" -> NONE;
            case "proposed" -> latest(member, stage, "received");
            case "forwarded" -> latest(member, stage, "proposed");
            case "proposal-received" -> timeOnMember(journey, stage.peer(), "forwarded", 0, stage);
            case "append-received" -> timeOnMember(journey, stage.peer(), "sent", member.id(), stage);
            case "appended" -> latest(member, stage, "append-received", "proposal-received", "proposed");
            case "sent", "write-begun" -> latest(member, stage, "appended");
            case "synced" -> latest(member, stage, "write-begun");
            case "ack-sent" -> latest(member, stage, "synced");
            case "ack-received" -> timeOnMember(journey, stage.peer(), "ack-sent", member.id(), stage);
            case "committed" -> committed(journey, member, stage);
            case "applied" -> latest(member, stage, "committed");
            case "answered", "reported" -> latest(member, stage, "applied");
            default -> NONE;
        };
    }

    /// The leader's commit waits for an acknowledgement or for its own disk write. A follower's commit waits for the leader's commit.
    private static long committed(Journey journey, JourneyMember member, JourneyStage stage) {
        if (member.id() != journey.leader()) {
            return timeOnMember(journey, journey.leader(), "committed", 0, stage);
        }
        return stage.peer() == member.id()
                ? latest(member, stage, "synced")
                : timeOnMember(List.of(member), member.id(), "ack-received", stage.peer(), stage);
    }

    private static long latest(JourneyMember member, JourneyStage stage, String... causes) {
        return member.stages().stream().filter(s -> s.nanos() <= stage.nanos() && List.of(causes).contains(s.stage()))
                .mapToLong(JourneyStage::nanos).max().orElse(NONE);
    }

    private static long timeOnMember(Journey journey, long member, String cause, long peer, JourneyStage stage) {
        return timeOnMember(journey.members(), member, cause, peer, stage);
    }

    /// @param peer 0 for any
    private static long timeOnMember(List<JourneyMember> members, long member, String cause, long peer, JourneyStage stage) {
        return members.stream().filter(m -> m.id() == member).flatMap(m -> m.stages().stream())
                .filter(s -> s.stage().equals(cause) && (peer == 0 || s.peer() == peer) && s.nanos() <= stage.nanos())
                .mapToLong(JourneyStage::nanos).max().orElse(NONE);
    }
}
