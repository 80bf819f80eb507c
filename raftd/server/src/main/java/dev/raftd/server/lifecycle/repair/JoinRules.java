package dev.raftd.server.lifecycle.repair;

import dev.raftd.server.store.kv.MemberInfo;
import dev.raftd.server.store.kv.StoreState;
import java.util.List;

/// Keeps a cluster that restricts its clients from sending its data to a URL that no operator has named. The cluster token does not prove
/// that, because it is often a default or easy to guess.
///
/// @param isVerified                whether the peer port has verified the sender's certificate
/// @param demandsClientCertificates whether the client port does
/// @param listedUrls                the peer URLs in this member's own settings
public record JoinRules(boolean isVerified, boolean demandsClientCertificates, List<String> listedUrls) {
    public JoinRules {
        listedUrls = List.copyOf(listedUrls);
    }

    /// Whether self-repair may add a member at a URL that no member has.
    boolean mayAdd(StoreState store, String peerUrl) {
        return isTrusted(store) || (listedUrls.contains(peerUrl) && !mayHaveRemovedIt(store));
    }

    /// Whether a member may be answered at another URL than its stored one. Any process can claim the id of a member that has never run,
    /// but only the owner of the data directory can claim that of another one.
    public boolean mayMove(StoreState store, long id) {
        MemberInfo member = store.members().get(id);
        return isTrusted(store) || member == null || member.clientUrls() != null;
    }

    private boolean isTrusted(StoreState store) {
        return isVerified || !(store.auth().isEnabled() || demandsClientCertificates);
    }

    /// A list often outlives a removal, and the store keeps only the ids of removed members. So every removal counts, unless its id stems
    /// from the URL of a present member.
    private static boolean mayHaveRemovedIt(StoreState store) {
        return store.membership().removed().keySet().stream()
                .anyMatch(id -> store.members().values().stream().noneMatch(member -> RepairIds.isFor(member.peerUrl(), id)));
    }
}
