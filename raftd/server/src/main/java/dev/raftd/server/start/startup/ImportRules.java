package dev.raftd.server.start.startup;

import dev.raftd.server.base.exit.UnavailableException;
import dev.raftd.server.lifecycle.follow.SourceMember;
import dev.raftd.server.store.kv.StoreAlarm;
import java.util.List;

/// Decides whether a source may be imported, once a connection to it has given the facts.
public final class ImportRules {
    private ImportRules() {}

    /// A second copy of a fenced source would serve the outdated keys as current ones.
    public static void requireUnfenced(List<Long> corruptIds, List<SourceMember.SourceVoter> voters) throws UnavailableException {
        if (isFenced(corruptIds, voters)) {
            throw new UnavailableException("source_fenced", "--follow: the source is fenced, so a copy has replaced it, or is doing so; "
                    + "if this member has lost its data, run 'raftctl members replace' against that copy, and start it with --join; if all "
                    + "have, restore the copy's backup; only to give up that copy and its writes, run "
                    + "'raftctl -e SOURCE alarm disarm --force' ('etcdctl alarm disarm' on a secured etcd)");
        }
    }

    static boolean isFenced(List<Long> corruptIds, List<SourceMember.SourceVoter> voters) {
        return corruptIds.stream().anyMatch(alarm -> StoreAlarm.isFence(alarm, id -> voters.stream().anyMatch(voter -> voter.id() == id)));
    }
}
