package dev.raftd.server.access.gate;

import dev.raftd.api.ErrorCode;
import dev.raftd.server.access.gate.Credential.VerifiedUser;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.replica.pending.AuthFailures;
import dev.raftd.server.store.kv.AuthRefusal;
import dev.raftd.server.store.kv.AuthRole;
import dev.raftd.server.store.kv.AuthState;
import dev.raftd.server.store.kv.AuthUser;
import dev.raftd.server.store.kv.KeyPermission;
import dev.raftd.server.store.kv.KeyRange;
import dev.raftd.server.store.kv.Requester;
import dev.raftd.server.store.kv.Requirement;
import dev.raftd.server.store.kv.StoreView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Decides what a caller may do, with the rules that the store uses when it applies a command. One rule exists only here, because entries
/// in old logs must keep their results: leases and sessions need a user that exists.
final class Policy {
    static final Failure INVALID_TOKEN = Failure.notApplied(ErrorCode.UNAUTHENTICATED, Failure.Rule.INVALID_TOKEN,
            "the token is not valid: it is malformed or has expired, or its user or password has changed");

    private Policy() {}

    /// Why the caller may not perform an action; null if it may. Does not check the keys of leases, which needs a view.
    static @Nullable Failure check(Caller caller, Action action, AuthState state) {
        if (!applies(action, state)) {
            return null;
        }
        Requester requester = requester(caller, state);
        if (requester == null) {
            return INVALID_TOKEN;
        }
        if (isStranger(caller, state)) {
            return checkStranger(caller, action);
        }
        for (Requirement requirement : action.requirements()) {
            AuthRefusal refusal = requirement instanceof Requirement.LeaseKeys ? null : state.authorize(requester, requirement);
            if (refusal != null) {
                return AuthFailures.of(refusal);
            }
        }
        return null;
    }

    /// Why the caller may not perform an action on this view; null if it may.
    static @Nullable Failure check(Caller caller, Action action, StoreView view) {
        AuthState state = view.auth();
        if (!applies(action, state)) {
            return null;
        }
        Requester requester = requester(caller, state);
        if (requester == null) {
            return INVALID_TOKEN;
        }
        if (isStranger(caller, state)) {
            return checkStranger(caller, action);
        }
        AuthRefusal refusal = view.authorize(requester, action.requirements());
        return refusal == null ? null : AuthFailures.of(refusal);
    }

    /// The keys that the caller may read: sorted ranges that neither overlap nor touch.
    static List<KeyRange> readable(Caller caller, AuthState state) {
        if (mayRead(caller, KeyRange.ALL, state)) {
            return List.of(KeyRange.ALL);
        }
        String name = caller.user();
        AuthUser user = name == null ? null : state.user(name);
        if (user == null) {
            return List.of();
        }
        List<KeyRange> granted = user.roles().stream().map(state::role).filter(Objects::nonNull).map(AuthRole::permissions)
                .flatMap(List::stream).map(KeyPermission::keys).filter(keys -> mayRead(caller, keys, state))
                .sorted(Comparator.comparing(KeyRange::from)).toList();
        List<KeyRange> merged = new ArrayList<>();
        for (KeyRange keys : granted) {
            if (merged.isEmpty() || !(merged.getLast().contains(keys.from()) || merged.getLast().to().equals(keys.from()))) {
                merged.add(keys);
            } else if (!merged.getLast().encloses(keys)) {
                merged.add(new KeyRange(merged.removeLast().from(), keys.to()));
            }
        }
        return List.copyOf(merged);
    }

    private static boolean mayRead(Caller caller, KeyRange keys, AuthState state) {
        return check(caller, new Action.ReadKeys(keys), state) == null;
    }

    /// Whether the caller's certificate or token is trusted, but belongs to no user.
    private static boolean isStranger(Caller caller, AuthState state) {
        String name = caller.user();
        return name == null ? caller.credential() instanceof Credential.Nameless : state.user(name) == null;
    }

    /// Uses etcd's errors. Unlike etcd, also refuses leases, so that deleting a user cuts off its client.
    private static @Nullable Failure checkStranger(Caller caller, Action action) {
        List<Requirement> requirements = action.requirements();
        if (action.access() == Access.CREDENTIAL || requirements.isEmpty()) {
            return null;
        }
        String name = caller.user();
        AuthRefusal refusal = name == null
                ? new AuthRefusal(AuthRefusal.Reason.NO_IDENTITY, "")
                : new AuthRefusal(AuthRefusal.Reason.USER_NOT_FOUND, name, requirements.getFirst());
        return requirements.contains(Requirement.ROOT)
                ? AuthFailures.of(refusal)
                : Failure.denied(null, refusal.message(), refusal.denial());
    }

    /// Why a running watch must end; null if it may continue. It outlasts a change of its user's password, so that passwords can be rotated.
    static @Nullable Failure checkRunning(Caller caller, Action action, AuthState state) {
        String user = caller.user();
        return check(user == null || Credential.isRevoked(caller.credential())
                ? caller
                : caller.with(new VerifiedUser(user, Credential.Proof.CERTIFICATE, 0)), action, state);
    }

    private static boolean applies(Action action, AuthState state) {
        return state.isEnabled() && action.access() != Access.NONE;
    }

    /// On whose behalf the caller acts in this state; null if its credential does not count.
    static @Nullable Requester requester(Caller caller, AuthState state) {
        if (!state.isEnabled() || caller.credential() instanceof Credential.Absent || caller.credential() instanceof Credential.Nameless) {
            return Requester.ANONYMOUS;
        }
        if (!(caller.credential() instanceof VerifiedUser(String name, Credential.Proof proof, long authRevision, _))
                || Credential.isRevoked(caller.credential())) {
            return null;
        }
        return switch (proof) {
            case CERTIFICATE -> new Requester.User(name, state.revision());
            case LOGIN -> state.isLoginValid(name, authRevision) ? new Requester.User(name, state.revision()) : null;
            // etcd would still accept the token of a deleted user wherever any identity suffices
            case OLD_JWT -> state.user(name) == null && authRevision < state.revision() ? null : new Requester.User(name, authRevision);
        };
    }
}
