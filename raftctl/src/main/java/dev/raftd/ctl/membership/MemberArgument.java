package dev.raftd.ctl.membership;

import dev.raftd.MemberIds;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.Evidence;
import dev.raftd.api.Member;
import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.Endpoint;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.service.MemberClient;
import dev.raftd.ctl.client.service.MemberNames;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.ExitCode;
import dev.raftd.ctl.session.Invocation;
import dev.raftd.ctl.session.Pauses;
import dev.raftd.ctl.session.ProgressLine;
import dev.raftd.ctl.survey.ClusterSurvey;
import dev.raftd.why.ClusterEvidence.SilentMember;
import dev.raftd.why.ClusterEvidence;
import dev.raftd.why.SeparateClusters;
import dev.raftd.why.Why;
import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/// A member as the user names it: by its id, by its name, or as `leader`.
///
/// @param id 0 unless the text is an id
public record MemberArgument(String text, long id) {
    public static final String DESCRIPTION = "Id or name of the member, or 'leader'.";
    public static final MemberArgument LEADER = new MemberArgument(MemberNames.LEADER, 0);
    private static final long POLL_MILLIS = 100;

    public static final class Converter implements ITypeConverter<MemberArgument> {
        @Override
        public MemberArgument convert(String text) {
            try {
                return new MemberArgument(text, new MemberIdConverter().convert(text));
            } catch (TypeConversionException e) {
                if (text.matches("-?\\d*")) {
                    throw e;
                }
                return new MemberArgument(text, 0);
            }
        }
    }

    /// A member that has answered at its own endpoint.
    public record LocatedMember(long id, Endpoint endpoint, List<Member> members) {}

    /// Finds the endpoint at which the member answers.
    public LocatedMember locate(Invocation invocation) throws CommandException, RequestException {
        long wanted = resolve(invocation);
        ClusterSurvey survey = new ClusterSurvey(invocation.cluster(), 0);
        ClusterEvidence all = survey.collect();
        String clusterId = SeparateClusters.of(all).getFirst().clusterId();
        for (Evidence evidence : all.evidence()) {
            Endpoint endpoint = survey.endpointOf(evidence);
            if (evidence.id() == wanted && endpoint != null && evidence.clusterId().equals(clusterId)) {
                return new LocatedMember(wanted, endpoint, evidence.members());
            }
        }
        for (SilentMember silent : all.silent()) {
            if (silent.id() == wanted) {
                String fault = silent.how() == SilentMember.FailureKind.NOT_ASKED ? " at " + silent.url() + " was " : " does not answer: ";
                throw new CommandException(ExitCode.UNREACHABLE, "unreachable", "member " + text + fault + silent.detail(),
                        "choose another member, or run 'raftctl why'");
            }
        }
        throw notFound(all.evidence().getFirst().members());
    }

    public long resolve(Invocation invocation) throws CommandException, RequestException {
        boolean isName = id == 0 && !equals(LEADER);
        return resolve(invocation, isName ? new MemberClient(invocation.cluster()).list().members() : List.of());
    }

    /// @param members those among which a name is looked up
    long resolve(Invocation invocation, List<Member> members) throws CommandException {
        if (id != 0) {
            return id;
        }
        if (equals(LEADER)) {
            return awaitLeader(invocation);
        }
        List<Long> ids = MemberNames.idsOf(text, members);
        if (ids.size() > 1) {
            throw CommandException.usage("usage", MemberIds.members(ids) + " have the name '" + text + "'", "use an id");
        }
        return ids.stream().findFirst().orElseThrow(() -> notFound(members));
    }

    public CommandException notFound(List<Member> members) {
        MemberNames names = new MemberNames(members);
        // an unknown name may as well be a mistyped id
        return new CommandException(id == 0 ? ExitCode.USAGE : ExitCode.NOT_FOUND, ErrorCode.MEMBER_NOT_FOUND.toString(),
                "no member has the id or name '" + text + "'",
                "use one of " + members.stream().map(member -> names.label(member.id())).collect(Collectors.joining(", ")));
    }

    /// Asks all members, because one that is cut off may know only a former leader.
    private long awaitLeader(Invocation invocation) throws CommandException {
        Cluster cluster = invocation.cluster();
        try (ProgressLine _ = ProgressLine.during(invocation, "waiting for a leader")) {
            return awaitLeader(invocation, cluster);
        }
    }

    private long awaitLeader(Invocation invocation, Cluster cluster) throws CommandException {
        long endNanos = System.nanoTime() + cluster.timeout().toNanos();
        do {
            ClusterEvidence survey = new ClusterSurvey(cluster, 0).collect();
            long leader = Why.leader(survey);
            if (survey.evidence().stream().flatMap(e -> e.members().stream()).anyMatch(m -> text.equals(m.name()) && m.id() != leader)) {
                throw CommandException.usage("usage", "'leader' is also the name of a member that does not lead", "use an id");
            }
            if (leader != 0) {
                return leader;
            }
            try (Pauses pauses = new Pauses(invocation.session())) {
                if (!pauses.pause(POLL_MILLIS)) {
                    throw new CommandException(ExitCode.INTERRUPTED, "interrupted", "the wait for a leader was cancelled", "use an id");
                }
            }
        } while (System.nanoTime() - endNanos < 0);
        throw new CommandException(ExitCode.REFUSED, ErrorCode.NO_LEADER.toString(), "no member leads", "use an id, or run 'raftctl why'");
    }
}
