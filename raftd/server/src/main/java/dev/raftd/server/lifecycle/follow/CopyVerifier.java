package dev.raftd.server.lifecycle.follow;

import dev.raftd.server.lifecycle.follow.CopyContext.NotApplied;
import dev.raftd.server.lifecycle.follow.SourceException.SourceFault;
import dev.raftd.server.store.kv.FollowCommand;
import dev.raftd.server.store.kv.FollowState.Verdict;
import dev.raftd.server.store.kv.FollowState.Verification;
import dev.raftd.server.store.kv.StoreView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Answers one request for a verification. It runs on the thread that copies compactions, so only a forwarded one can interfere.
///
/// @param watchedMember is hashed after the other followers, because forwarded writes wait for its events
record CopyVerifier(CopyContext context, long term, long request, long watchedMember) {
    private static final int HASHES_MAX = 3;
    private static final long CATCH_UP_MILLIS = 60_000;

    private record Candidate(String url, SourceMember member) {
        boolean leads() {
            return member.facts().isLeader();
        }
    }

    /// The hashes of both sides.
    private record HashPair(SourceMember.KeysHash source, int copy) {
        String text(String url) {
            return "at revision " + source.revision() + ", " + url + " has the hash " + Integer.toUnsignedString(source.hash())
                    + ", but the copy has " + Integer.toUnsignedString(copy);
        }
    }

    Verification run() {
        List<Candidate> reached = new ArrayList<>();
        List<SourceException> failures = new ArrayList<>();
        try {
            for (String url : context.urls()) {
                try {
                    reached.add(new Candidate(url, context.connect(url)));
                } catch (SourceException e) {
                    failures.add(e);
                }
            }
            reached.sort(Comparator.comparing(Candidate::leads).thenComparing(each -> each.member.facts().memberId() == watchedMember));
            return compare(reached, failures);
        } catch (SourceException | NotApplied e) {
            return result(Verdict.UNKNOWN, 0, String.valueOf(e.getMessage()));
        } finally {
            reached.forEach(candidate -> candidate.member.close());
        }
    }

    /// A difference counts only if all members show it, because one damaged member of the source must not end the copy.
    ///
    /// @param candidates the followers first
    private Verification compare(List<Candidate> candidates, List<SourceException> failures) throws SourceException, NotApplied {
        Verification difference = null;
        for (Candidate candidate : candidates) {
            // a hash blocks the writes through its member, and all writes pass the leader
            if (candidate.leads() && difference == null && !candidates.getFirst().leads()) {
                break;
            }
            HashPair hashes;
            try {
                hashes = hashes(candidate.member, 1);
            } catch (SourceException e) {
                failures.add(e);
                continue;
            }
            if (hashes.copy == hashes.source.hash()) {
                return equal(candidate, hashes.source, difference);
            }
            difference = result(Verdict.DIFFERENT, hashes.source.revision(), hashes.text(candidate.url));
        }
        if (difference != null && failures.isEmpty()) {
            return difference;
        }
        return result(Verdict.UNKNOWN, 0, (difference == null ? "" : difference.detail() + ", and ") + failures.getFirst().detail());
    }

    private HashPair hashes(SourceMember member, int attempt) throws SourceException, NotApplied {
        // a member that lags may lack a compaction that the copy has
        var _ = member.revision();
        SourceMember.KeysHash source = member.hash();
        if (!context.awaitRevision(source.revision(), CATCH_UP_MILLIS)) {
            throw new SourceException(SourceFault.UNREACHABLE,
                    "the copy has not reached revision " + source.revision() + " of the source", "repeat this when it has caught up");
        }
        if (source.compacted() > context.host().state().position().compacted()) {
            context.commit(new FollowCommand.CopyCompaction(term, source.compacted()));
        }
        try (StoreView view = context.host().store()) {
            if (view.compactedRevision() == source.compacted()) {
                HashPair hashes = new HashPair(source, context.settings().hasher().hash(view, source.revision()));
                if (hashes.copy != source.hash() && source.compacted() > 0 && !hasOlderKey(view, source.revision())) {
                    throw new SourceException(SourceFault.REFUSED, "the hashes differ at revision " + source.revision()
                            + ", but that of an etcd without keys also covers what its compaction has not removed yet",
                            "repeat this when the compaction has ended, or when the source has keys again");
                }
                return hashes;
            }
            if (attempt == HASHES_MAX || !context.follow().isForwarding()) {
                throw new SourceException(SourceFault.REFUSED, "the source is compacted at revision " + source.compacted()
                        + ", but the copy at " + view.compactedRevision(), "repeat this, or start a new copy if the source was restored");
            }
        }
        return hashes(member, attempt + 1);
    }

    /// Whether a key exists both before and at a revision. etcd's hash overlooks one that the revision deletes and creates again.
    private static boolean hasOlderKey(StoreView view, long revision) {
        boolean[] isFound = {false};
        view.keysAt(revision, version -> {
            isFound[0] = version.createRevision() < revision;
            return !isFound[0];
        });
        return isFound[0];
    }

    private Verification equal(Candidate candidate, SourceMember.KeysHash hash, @Nullable Verification other)
            throws SourceException, NotApplied {
        UnwatchedState rest = new UnwatchedState(context, term, candidate.member);
        rest.copyUsers(true);
        int leases = rest.copyLeases(true);
        return result(Verdict.EQUAL, hash.revision(),
                "the copy and " + candidate.url + " have the hash " + Integer.toUnsignedString(hash.hash()) + " at revision "
                        + hash.revision() + ", " + leases + (leases == 1 ? " lease" : " leases") + ", and auth revision "
                        + context.host().state().auth().revision()
                        + (other == null ? "" : "; check the source's members, because " + other.detail()));
    }

    private Verification result(Verdict verdict, long revision, String detail) {
        return new Verification(request, context.clock().wall(), verdict, revision, detail);
    }
}
