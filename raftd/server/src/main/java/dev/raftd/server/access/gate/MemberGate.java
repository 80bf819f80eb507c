package dev.raftd.server.access.gate;

import dev.raftd.MemberIds;
import dev.raftd.api.ChangePreview;
import dev.raftd.api.MembersResponse;
import dev.raftd.api.TransferResponse;
import dev.raftd.server.base.reply.Reply;
import dev.raftd.server.store.members.MemberChange;

/// Calls on the membership. Only the leader serves changes, their previews and transfers. Thread-safe.
public final class MemberGate {
    private final Guard guard;

    MemberGate(Guard guard) {
        this.guard = guard;
    }

    /// The members in this member's store.
    public void list(Caller caller, Reply<MembersResponse> reply) {
        guard.run(caller, Action.Administration.LIST_MEMBERS, reply, requests -> requests.members(reply));
    }

    /// Like [#list], but includes every change that was complete before the call.
    public void listLinearizable(Caller caller, Reply<MembersResponse> reply) {
        // the members are part of the store, so they are up to date once a read is confirmed
        guard.run(caller, Action.Administration.LIST_MEMBERS, reply, requests -> requests.read(false, reply.after(view -> {
            view.close();
            requests.members(reply);
        })));
    }

    /// @param force whether to make the change even if it endangers the quorum
    public void change(Caller caller, MemberChange change, boolean force, Reply<MembersResponse> reply) {
        guard.administer(caller, Action.Administration.CHANGE_MEMBERS, change.description(), reply,
                (requests, audited) -> requests.change(change, force, audited));
    }

    public void preview(Caller caller, MemberChange change, Reply<ChangePreview> reply) {
        guard.run(caller, Action.Administration.CHANGE_MEMBERS, reply, requests -> requests.preview(change, reply));
    }

    /// Runs `change` if the caller may send this member's clients elsewhere. Every member serves this call.
    public void drain(Caller caller, String description, Runnable change, Reply<Boolean> reply) {
        guard.administer(caller, Action.Administration.CHANGE_MEMBERS, description, reply, (_, audited) -> {
            change.run();
            audited.ok(true);
        });
    }

    /// @param to 0 for the best other voter
    public void transfer(Caller caller, long to, Reply<TransferResponse> reply) {
        guard.administer(caller, Action.Administration.TRANSFER_LEADERSHIP, to == 0 ? "to the best voter" : "to " + MemberIds.member(to),
                reply,
                (requests, audited) -> requests.transfer(to, audited));
    }
}
