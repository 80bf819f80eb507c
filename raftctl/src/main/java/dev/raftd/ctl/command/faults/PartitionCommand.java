package dev.raftd.ctl.command.faults;

import dev.raftd.MemberIds;
import dev.raftd.api.DevProtocol;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.dev.DevFaults;
import dev.raftd.ctl.dev.DevMember;
import dev.raftd.ctl.devcluster.FaultEffect;
import dev.raftd.ctl.devcluster.FaultWait;
import dev.raftd.ctl.membership.MemberArgument;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.Invocation;
import dev.raftd.ctl.survey.ClusterSurvey;
import dev.raftd.why.CauseCode;
import dev.raftd.why.ClusterEvidence;
import dev.raftd.why.Why;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

@Command(name = "partition", description = {"Cuts the links between groups of members.",
        "It replaces an earlier partition. The shell still reaches every member.",
        "A leader without a majority steps down within two seconds. To leave time for 'propose', its clock stands still until it "
                + "receives a write, for at most a minute."})
public final class PartitionCommand extends FaultCommand {
    private static final String EXAMPLE = "for example, use 'partition 1|2,3' or 'partition leader'";

    @Parameters(arity = "1..*", paramLabel = "GROUPS", //
            description = "Ids, names or 'leader', with ',' inside a group and '|' between groups, such as 1|2,3. "
                    + "Without '|', spaces separate the groups. The remaining members form one more group.")
    private List<String> words = List.of();

    public PartitionCommand(Invocation invocation) {
        super(invocation);
    }

    @Override
    FaultEffect run(DevFaults faults) throws CommandException, RequestException, IOException, InterruptedException {
        requireLinks(faults);
        List<SortedSet<Long>> groups = groups(faults);
        long cutOff = leaderInMinority(groups);
        for (DevMember member : faults.members()) {
            member.inject(DevProtocol.HOLD_CLOCK, member.id() == cutOff ? 1 : 0);
        }
        faults.links().partition(groups);
        String sentence = "the links between " + groups.stream().map(MemberIds::set).collect(Collectors.joining(" and ")) + " are cut";
        if (cutOff != 0) {
            sentence += "\n" + MemberIds.member(cutOff) + " still believes that it leads, so you can 'connect " + cutOff
                    + "' and 'propose' there;" + (invocation.out().isScreen() ? " " : "\n")
                    + "its clock stands still until its next write, for at most a minute";
        }
        return new FaultEffect(sentence, Set.of(CauseCode.PARTITION));
    }

    private List<SortedSet<Long>> groups(DevFaults faults) throws CommandException, RequestException {
        String text = String.join(" ", words);
        SortedSet<Long> unlisted = new TreeSet<>(faults.ids());
        List<SortedSet<Long>> groups = new ArrayList<>();
        // '1,2 3' and '1 2 | 3' are the same groups
        String compact = text.strip().replaceAll("\\s*([,|])\\s*", "$1").replaceAll("\\s+", text.contains("|") ? "," : "|");
        for (String part : compact.split("\\|", -1)) {
            SortedSet<Long> group = new TreeSet<>();
            for (String word : part.split(",", -1)) {
                long id = find(argument(word, text), faults).id();
                if (!unlisted.remove(id)) {
                    throw CommandException.usage("usage", "'" + text + "' names " + MemberIds.member(id) + " twice", EXAMPLE);
                }
                group.add(id);
            }
            groups.add(group);
        }
        if (!unlisted.isEmpty()) {
            groups.add(unlisted);
        }
        if (groups.size() < 2) {
            throw CommandException.usage("usage", "'" + text + "' puts all members in one group", EXAMPLE);
        }
        return groups;
    }

    private static MemberArgument argument(String word, String text) throws CommandException {
        try {
            return new MemberArgument.Converter().convert(word);
        } catch (TypeConversionException e) {
            throw CommandException.usage("usage", "in '" + text + "', " + e.getMessage(), EXAMPLE);
        }
    }

    /// The leader if its group has no majority; otherwise 0.
    private long leaderInMinority(List<SortedSet<Long>> groups) throws CommandException {
        ClusterSurvey survey = new ClusterSurvey(invocation.cluster(), 0);
        ClusterEvidence all;
        try {
            all = survey.collect();
        } catch (CommandException e) {
            return 0; // links can be cut while all members are down
        }
        long leader = Why.leader(all);
        boolean isCutOff = all.evidence().stream().filter(e -> e.id() == leader)
                .anyMatch(e -> groups.stream().anyMatch(group -> group.contains(leader) && !FaultWait.isMajority(group, e)));
        return isCutOff ? leader : 0;
    }
}
