package dev.raftd.ctl.survey;

import dev.raftd.MemberIds;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.Evidence;
import dev.raftd.api.ReadyResponse.EntryReadys;
import dev.raftd.api.ReadyResponse.ReadyTrace;
import dev.raftd.api.StateName;
import dev.raftd.api.StatusResponse;
import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.Endpoint;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.service.InspectClient;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.why.ClusterEvidence;
import dev.raftd.why.SeparateClusters;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongPredicate;

/// The Readys of one entry on several members, for `ready --entry`.
///
/// @param readys  by member, the leader first
/// @param dropped the members that have or had the entry, but no longer all of its Readys
/// @param unread  why a member could not be asked, by its id
public record ReadySurvey(List<ReadyTrace> readys, List<Long> dropped, SortedMap<Long, String> unread) {
    public static ReadySurvey collect(Cluster cluster, long index, LongPredicate isWanted) throws CommandException, RequestException {
        ClusterSurvey survey = new ClusterSurvey(cluster, 0);
        ClusterEvidence all = survey.collect();
        String clusterId = SeparateClusters.of(all).getFirst().clusterId();
        ReadySurvey result = new ReadySurvey(new ArrayList<>(), new ArrayList<>(), new TreeMap<>(Long::compareUnsigned));
        all.silent().stream().filter(silent -> isWanted.test(silent.id()))
                .forEach(silent -> result.unread.put(silent.id(), silent.detail()));
        List<Evidence> members = all.evidence().stream().filter(member -> isWanted.test(member.id()))
                .sorted(Comparator.comparing(member -> !member.role().equals(StateName.LEADER))).toList();
        for (Evidence member : members) {
            Endpoint endpoint = survey.endpointOf(member);
            if (endpoint != null && member.clusterId().equals(clusterId)) {
                result.read(cluster.with(List.of(endpoint), cluster.timeout()), member, index);
            } else {
                result.unread.putIfAbsent(member.id(), "it belongs to another cluster");
            }
        }
        return result;
    }

    private void read(Cluster client, Evidence member, long index) throws RequestException {
        EntryReadys answer;
        try {
            answer = new InspectClient(client).readysOf(index);
        } catch (RequestException e) {
            if (e.is(ErrorCode.PERMISSION_DENIED) || e.kind() == RequestException.RequestFailure.INTERRUPTED) {
                throw e;
            }
            unread.put(member.id(), e.is(ErrorCode.INVALID_ARGUMENT) ? "it runs an older release" : e.problem().detail());
            return;
        }
        readys.addAll(answer.readys());
        StatusResponse status = member.status();
        boolean lacksEntry = answer.readys().isEmpty() && status != null && status.log().lastIndex() < index;
        if (!answer.complete() && !lacksEntry) {
            dropped.add(member.id());
        }
    }

    /// One sentence for each member that could not be asked.
    public List<String> unreadSentences() {
        return unread.entrySet().stream().map(e -> "the Readys of " + MemberIds.member(e.getKey()) + " are left out: " + e.getValue())
                .toList();
    }
}
