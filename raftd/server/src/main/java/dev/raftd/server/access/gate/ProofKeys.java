package dev.raftd.server.access.gate;

import dev.raftd.api.Bytes;
import dev.raftd.api.MembersResponse;
import dev.raftd.api.MembershipProof;
import dev.raftd.server.access.auth.SimpleTokens;
import dev.raftd.server.base.reply.Reply;
import dev.raftd.server.replica.requests.Requests;
import dev.raftd.server.store.kv.AuthState;
import dev.raftd.server.store.kv.AuthUser;
import org.jspecify.annotations.Nullable;

/// The member's side of a [MembershipProof]. Uses only this member's copy of the users. Thread-safe.
public final class ProofKeys {
    /// Stands for the hash of a user that has none, so that a proof does not show which users exist.
    private final Bytes unknownHash = Bytes.utf8(SimpleTokens.newSecret());
    private final Requests requests;

    ProofKeys(Requests requests) {
        this.requests = requests;
    }

    /// Whether the admitted caller may ask for its key.
    public boolean hasKey(Caller caller) {
        AuthState state = requests.auth();
        return !state.isEnabled() || (caller.user() != null && Policy.requester(caller, state) != null);
    }

    /// Answers with the key of the caller's own user. With the key of another user, it could pose as a member to that user.
    public void key(Caller caller, Reply<String> reply) {
        if (requests.auth().isEnabled()) {
            keyOf(caller.user(), reply);
        } else {
            reply.ok(MembershipProof.NO_USERS);
        }
    }

    /// Answers any caller with the proof.
    public void prove(String challenge, String channel, Reply<String> reply) {
        keyOf(MembershipProof.user(challenge), reply.after((String key) -> reply.ok(MembershipProof.proof(key, challenge, channel))));
    }

    private void keyOf(@Nullable String name, Reply<String> reply) {
        AuthUser user = name == null ? null : requests.auth().user(name);
        Bytes hash = user == null || user.noPassword() || user.password().bytes().isEmpty() ? unknownHash : user.password().bytes();
        requests.members(reply.after((MembersResponse members) -> reply.ok(MembershipProof.key(hash, members.clusterId()))));
    }
}
