package dev.raftd.server.start.startup;

import dev.raftd.api.Member;
import dev.raftd.api.MembersResponse;
import dev.raftd.quorum.MajorityConfig;
import dev.raftd.raft.Storage;
import dev.raftd.raftpb.ConfState;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.EntryType;
import dev.raftd.server.store.kv.StateMachine;
import dev.raftd.server.store.kv.StoreState;
import dev.raftd.server.store.log.Identity;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Keeps the members of one list from running as two clusters. An outdated list is normal, so only evidence stops a member.
///
/// @param others  the peer URLs of the other listed members
/// @param answers what they report, by peer URL; a member that did not answer is missing
public record ListRules(long clusterId, List<String> others, Map<String, MembersResponse> answers) {
    private static final long READ_BYTES = 1 << 20;

    /// Whether the cluster has never had another member. Also reads uncommitted entries, because a crash can lose the commit index.
    ///
    /// @param store the state after which the log continues
    public static boolean wasAlwaysAlone(long self, StoreState store, Storage log) {
        if (!store.membership().removed().isEmpty() || store.members().keySet().stream().anyMatch(id -> id != self)) {
            return false;
        }
        ConfState alone = ConfState.of(List.of(self));
        long next = store.appliedIndex() + 1;
        while (next <= log.lastIndex()) {
            for (Entry entry : Objects.requireNonNull(log.entries(next, log.lastIndex() + 1, READ_BYTES))) {
                StateMachine.Transition change = entry.type() == EntryType.NORMAL ? null : StateMachine.transition(alone, entry);
                if (change != null && !change.after().equals(alone)) {
                    return false;
                }
                next++;
            }
        }
        // A crash can cut the founders' entries short. Only an election proves that they were complete.
        return log.term(log.lastIndex()) > 1;
    }

    /// Why a member that [was always alone][#wasAlwaysAlone] must not run; null if it may.
    ///
    /// @param othersJoin whether empty members with the same settings would join this one, instead of founding a cluster
    public @Nullable String objectionToRunningAlone(boolean othersJoin) {
        if (!othersJoin && !others.isEmpty()) {
            return "the settings also list " + String.join(", ", others);
        }
        return foreign().stream().filter(this::acceptsWrites).findFirst().map(this::describe).orElse(null);
    }

    /// Why a member that is alone must not serve, whatever its past: the others have founded a cluster that still waits for it. In a
    /// cluster that it has left by a recovery, it has announced a client URL. Null if it may serve.
    public @Nullable String objectionToServingAlone(String ownUrl) {
        return foreign().stream().filter(this::acceptsWrites)
                .filter(url -> membersAt(url).stream().anyMatch(member -> member.peerUrl().equals(ownUrl) && member.clientUrl() == null))
                .findFirst().map(this::describe).orElse(null);
    }

    /// Why an empty member must not found the cluster; null if it may. As in etcd, a founder does not wait for silent members.
    public @Nullable String objectionToFounding(String ownUrl) {
        List<String> foreign = foreign();
        boolean exists = isFounded();
        int size = others.size() + 1;
        Member expected = expectedAt(ownUrl);
        // a founder with a mistake in its list runs if it cannot get a quorum, so that 'raftctl why' can compare the lists
        boolean isMistaken = expected != null && !expected.learner() && expected.clientUrl() == null
                && size - foreign.size() < MajorityConfig.quorum(size);
        return exists || isMistaken ? null : foreign.stream().filter(this::isEstablished).findFirst().map(this::describe).orElse(null);
    }

    /// Whether the other members have founded the listed cluster, and elected a leader.
    boolean isFounded() {
        return others.stream().anyMatch(url -> !foreign().contains(url) && acceptsWrites(url));
    }

    /// Whether a member that answers runs the listed cluster, and that has had a leader.
    boolean isEstablished() {
        return others.stream().anyMatch(url -> !foreign().contains(url) && isEstablished(url));
    }

    /// The other cluster that has this member.
    MembersResponse clusterOf(Member expected) {
        return foreign().stream().map(answers::get).filter(Objects::nonNull).filter(answer -> answer.members().contains(expected))
                .findFirst().orElseThrow();
    }

    /// The member that another cluster has at this URL, preferably one that was just added; null for none.
    @Nullable
    Member expectedAt(String ownUrl) {
        return foreign().stream().filter(this::isEstablished).flatMap(url -> membersAt(url).stream())
                .filter(member -> member.peerUrl().equals(ownUrl)).max(Comparator.comparing(Member::learner)).orElse(null);
    }

    /// Why a member that is told to join must not run a cluster that has never had a leader; null if it may.
    @Nullable
    String objectionToContinuing() {
        return foreign().size() < answers.size()
                ? null
                : foreign().stream().filter(this::isEstablished).findFirst().map(this::describe).orElse(null);
    }

    /// A client URL is stored only through a leader.
    private boolean isEstablished(String url) {
        return acceptsWrites(url) || membersAt(url).stream().anyMatch(member -> member.clientUrl() != null);
    }

    private List<String> foreign() {
        return others.stream().filter(url -> answers.containsKey(url) && !answers.get(url).clusterId().equals(Identity.hex(clusterId)))
                .toList();
    }

    private boolean acceptsWrites(String url) {
        return membersAt(url).size() == 1 || membersAt(url).stream().anyMatch(Member::leader);
    }

    private List<Member> membersAt(String url) {
        MembersResponse answer = answers.get(url);
        return answer == null ? List.of() : answer.members();
    }

    private String describe(String url) {
        return "the listed member at " + url + " runs another cluster, which consists of "
                + String.join(", ", membersAt(url).stream().map(Member::peerUrl).toList());
    }
}
