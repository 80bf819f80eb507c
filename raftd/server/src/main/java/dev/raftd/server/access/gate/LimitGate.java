package dev.raftd.server.access.gate;

import dev.raftd.api.ErrorCode;
import dev.raftd.api.Limit;
import dev.raftd.api.LimitsResponse;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.base.reply.Reply;
import dev.raftd.server.store.kv.CommandText;
import dev.raftd.server.store.kv.LimitCommand;
import dev.raftd.server.store.kv.StoreView;

/// Lists and changes the limits on clients and prefixes. A change answers with all limits. Thread-safe.
public final class LimitGate {
    private final Guard guard;

    LimitGate(Guard guard) {
        this.guard = guard;
    }

    public void list(Caller caller, Reply<LimitsResponse> reply) {
        guard.read(caller, Action.Administration.READ_LIMITS, false, reply, view -> reply.ok(limits(view)));
    }

    private static LimitsResponse limits(StoreView view) {
        try (view) {
            return new LimitsResponse(view.limits());
        }
    }

    public void set(Caller caller, Limit limit, Reply<LimitsResponse> reply) {
        LimitCommand command = new LimitCommand.SetLimit(limit);
        guard.administer(caller, Action.Administration.CHANGE_LIMITS, CommandText.of(command), reply,
                (_, audited) -> propose(caller, command, audited));
    }

    public void remove(Caller caller, Limit selector, Reply<LimitsResponse> reply) {
        LimitCommand command = new LimitCommand.RemoveLimit(selector);
        guard.administer(caller, Action.Administration.CHANGE_LIMITS, CommandText.of(command), reply,
                // checked before the proposal too, because the store's refusal does not name the limit
                (requests, audited) -> requests.read(false, audited.after((StoreView view) -> {
                    if (limits(view).limits().stream().anyMatch(limit -> limit.selector().equals(selector))) {
                        propose(caller, command, audited);
                    } else {
                        audited.failed(Failure.notApplied(ErrorCode.LIMIT_NOT_FOUND, selector.subject() + " has no limit"));
                    }
                })));
    }

    private void propose(Caller caller, LimitCommand command, Reply<LimitsResponse> reply) {
        guard.write(caller, command, null, AuthGate.applied(reply, _ -> limits(guard.store())));
    }
}
