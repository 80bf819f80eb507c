package dev.raftd.server.lifecycle.follow;

import dev.raftd.server.lifecycle.follow.SourceException.SourceFault;
import dev.raftd.server.lifecycle.follow.SourceMember.SourceVoter;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// A connection to each member of the source that answers at one of the copy's URLs. Confined to one thread.
final class SourceMembers implements AutoCloseable {
    private final Map<String, SourceMember> reached = new LinkedHashMap<>();
    private final Map<String, SourceException> failed = new LinkedHashMap<>();
    private final Set<Long> ids = new HashSet<>();

    /// @throws SourceException if no member answers
    SourceMembers(CopyContext context) throws SourceException {
        for (String url : context.urls()) {
            try {
                SourceMember member = context.connect(url);
                if (ids.add(member.facts().memberId())) {
                    reached.put(url, member);
                } else {
                    member.close();
                }
            } catch (SourceException e) {
                failed.put(url, e);
            }
        }
        if (reached.isEmpty()) {
            throw failed.values().iterator().next();
        }
    }

    Map<String, SourceMember> byUrl() {
        return reached;
    }

    List<SourceMember> leaderFirst() {
        return reached.values().stream().sorted(Comparator.comparing(member -> !member.facts().isLeader())).toList();
    }

    /// Throws unless each voter has answered, or refuses connections at a URL that it advertises.
    void requireAllVoters() throws SourceException {
        for (SourceException failure : failed.values()) {
            if (failure.fault() != SourceFault.CLOSED) {
                throw failure;
            }
        }
        for (SourceVoter voter : leaderFirst().getFirst().voters()) {
            if (!ids.contains(voter.id()) && voter.clientUrls().stream().noneMatch(failed::containsKey)) {
                throw SwitchChecks.obstacle("no URL in --follow leads to its member " + Long.toHexString(voter.id()),
                        "restart the copy's members with the client URLs of all voters");
            }
        }
    }

    @Override
    public void close() {
        reached.values().forEach(SourceMember::close);
    }
}
