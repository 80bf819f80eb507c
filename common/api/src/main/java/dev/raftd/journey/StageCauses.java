package dev.raftd.journey;

import dev.raftd.api.Journey;
import dev.raftd.api.Journey.JourneyMember;
import dev.raftd.api.Journey.JourneyStep;
import dev.raftd.api.JourneyPart.JourneyStage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;

/// Finds what each stage of a journey waited for. A stage with several causes waited for the one that ended last. Immutable.
public final class StageCauses {
    private static final long ANY_PEER = 0;

    /// A member's stage, which may not be recorded.
    private record StageName(long member, Stage stage, long peer) {}

    private record RecordedStage(StageName name, long nanos) {}

    private final long leader;
    private final List<JourneyMember> members;

    StageCauses(long leader, List<JourneyMember> members) {
        this.leader = leader;
        this.members = members;
    }

    /// When the stage could start; empty if none of its causes is recorded.
    public static OptionalLong startNanos(Journey journey, JourneyMember member, JourneyStage stage) {
        StageCauses all = new StageCauses(journey.leader(), journey.members());
        return recorded(member.id(), stage).flatMap(effect -> all.causes(effect.name).stream()).flatMap(all::find)
                .mapToLong(RecordedStage::nanos).filter(nanos -> nanos <= stage.nanos()).max();
    }

    /// The steps that led to the last recorded stage of the request.
    ///
    /// @param receiver the member that received the request
    List<JourneyStep> criticalPath(long receiver) {
        Optional<RecordedStage> effect = Stream.of(name(receiver, Stage.ANSWERED), name(receiver, Stage.APPLIED),
                name(receiver, Stage.COMMITTED), name(leader, Stage.COMMITTED), name(leader, Stage.APPENDED),
                name(receiver, Stage.FORWARDED), name(receiver, Stage.PROPOSED)).flatMap(this::find).findFirst();
        List<JourneyStep> steps = new ArrayList<>();
        Set<RecordedStage> path = new HashSet<>();
        while (effect.isPresent()) {
            RecordedStage to = effect.get();
            path.add(to);
            effect = lastCause(to, path);
            effect.ifPresent(from -> steps.addFirst(step(from, to)));
        }
        return steps;
    }

    /// A cause that is not recorded, for example because its member is down, is replaced by its own causes.
    private Optional<RecordedStage> lastCause(RecordedStage effect, Set<RecordedStage> path) {
        List<RecordedStage> found = new ArrayList<>();
        Set<StageName> gaps = new HashSet<>();
        Deque<StageName> open = new ArrayDeque<>(causes(effect.name));
        while (!open.isEmpty()) {
            StageName cause = open.removeFirst();
            List<RecordedStage> earlier = find(cause).filter(stage -> stage.nanos <= effect.nanos && !path.contains(stage)).toList();
            found.addAll(earlier);
            if (earlier.isEmpty() && gaps.add(cause)) {
                open.addAll(causes(cause));
            }
        }
        return found.stream().max(Comparator.comparingLong(RecordedStage::nanos));
    }

    private List<StageName> causes(StageName effect) {
        long self = effect.member;
        return switch (effect.stage) {
            case RECEIVED -> List.of();
            case PROPOSED -> List.of(name(self, Stage.RECEIVED));
            case FORWARDED -> List.of(name(self, Stage.PROPOSED));
            case PROPOSAL_RECEIVED -> members.stream().map(member -> name(member.id(), Stage.FORWARDED)).toList();
            case APPEND_RECEIVED -> List.of(new StageName(effect.peer == ANY_PEER ? leader : effect.peer, Stage.SENT, self));
            case APPENDED -> List.of(name(self, Stage.APPEND_RECEIVED), name(self, Stage.PROPOSAL_RECEIVED), name(self, Stage.PROPOSED));
            case SENT, WRITE_BEGUN -> List.of(name(self, Stage.APPENDED));
            case SYNCED -> List.of(name(self, Stage.WRITE_BEGUN));
            case ACK_SENT -> List.of(name(self, Stage.SYNCED));
            case ACK_RECEIVED -> List.of(new StageName(effect.peer, Stage.ACK_SENT, self));
            case COMMITTED -> List.of(causeOfCommit(self, effect.peer));
            // A member applies only entries that are on its own disk, even if the others have formed the quorum without it.
            case APPLIED -> List.of(name(self, Stage.COMMITTED), name(self, Stage.SYNCED));
            case ANSWERED, REPORTED -> List.of(name(self, Stage.APPLIED));
        };
    }

    /// @param closedBy the member that completed the quorum; 0 on a follower, or if it is unknown
    private StageName causeOfCommit(long self, long closedBy) {
        if (closedBy == 0) {
            return name(leader, self == leader ? Stage.APPENDED : Stage.COMMITTED);
        }
        return closedBy == self ? name(self, Stage.SYNCED) : new StageName(self, Stage.ACK_RECEIVED, closedBy);
    }

    private static StageName name(long member, Stage stage) {
        return new StageName(member, stage, ANY_PEER);
    }

    private Stream<RecordedStage> find(StageName wanted) {
        return members.stream().filter(member -> member.id() == wanted.member).flatMap(member -> member.stages().stream())
                .flatMap(stage -> recorded(wanted.member, stage))
                .filter(stage -> stage.name.stage == wanted.stage && (wanted.peer == ANY_PEER || stage.name.peer == wanted.peer));
    }

    /// Empty for a stage of a later release.
    private static Stream<RecordedStage> recorded(long member, JourneyStage stage) {
        return Stream.of(Stage.values()).filter(known -> known.toString().equals(stage.stage()))
                .map(known -> new RecordedStage(new StageName(member, known, stage.peer()), stage.nanos()));
    }

    private static JourneyStep step(RecordedStage from, RecordedStage to) {
        return new JourneyStep(new Journey.StepStart(from.name.member, from.name.stage.toString(), from.name.peer, from.nanos),
                new Journey.StepEnd(to.name.member, to.name.stage.toString(), to.name.peer, to.nanos));
    }
}
