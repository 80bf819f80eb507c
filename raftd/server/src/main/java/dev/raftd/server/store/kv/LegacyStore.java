package dev.raftd.server.store.kv;

import com.google.protobuf.CodedInputStream;
import dev.raftd.api.Bytes;
import dev.raftd.api.KeyValue;
import dev.raftd.raftpb.Entry;
import dev.raftd.server.store.legacy.LegacyCommand;
import dev.raftd.server.store.legacy.LegacyCommand.LegacyAnnounce;
import dev.raftd.server.store.legacy.LegacyCommand.LegacyWrite;
import dev.raftd.server.store.legacy.LegacyReplay;
import dev.raftd.server.store.legacy.LegacyResult;
import dev.raftd.server.store.legacy.LegacySnapshot;
import dev.raftd.server.store.mvcc.KeyVersion;
import dev.raftd.server.store.mvcc.VersionMetadata;
import dev.raftd.server.store.mvcc.Versions;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Translates between the store's types and the readers of [FormatLevel#LEGACY], which are in the package `legacy`. An instance exists
/// while a store is at that level. Confined to the raft loop.
final class LegacyStore {
    private final LegacyReplay replay;
    /// The store to which commands of the base level were first applied, without the legacy data; null before the first one.
    private @Nullable KvStore withoutLegacy;

    LegacyStore(Versions versions, Contents contents) {
        replay = new LegacyReplay(versions, contents, LegacyStore::version);
    }

    static Proposal proposal(ProposalOrigin origin, LegacyCommand command) {
        return switch (command) {
            case LegacyAnnounce(long id, String clientUrl) -> new Proposal(origin, null, new Command.Announce(id, "", clientUrl, 0));
            case LegacyWrite write -> {
                Bytes id = write.idempotencyKey();
                yield new Proposal(origin, id == null ? null : new RequestId.IdempotencyKey(id),
                        new KeyWrite(write.key(), write.value(), write.ifRevision(), 0).command());
            }
        };
    }

    /// Null if that level has no such write.
    private static @Nullable LegacyWrite writeOf(Proposal proposal) {
        KeyWrite write = KeyWrite.of(proposal.command());
        Bytes id = proposal.requestId() instanceof RequestId.IdempotencyKey key ? key.key() : null;
        return write == null || write.lease() != 0 ? null : new LegacyWrite(id, write.key(), write.value(), write.ifRevision());
    }

    static LegacySnapshot snapshot(CodedInputStream head) throws IOException {
        return new LegacySnapshot(head, LegacyStore::version, LegacyStore::row);
    }

    private static KeyVersion version(KeyValue kv) {
        return KeyVersion.put(kv.key(), kv.value(),
                new VersionMetadata(kv.modRevision(), 0, kv.createRevision(), kv.version(), 0, StateHash.of(kv)));
    }

    private static Bytes row(LegacySnapshot.LegacyMember member) {
        PlannedRole.PlanKind[] plans = PlannedRole.PlanKind.values();
        if (member.plan() < 0 || member.plan() >= plans.length) {
            throw new IllegalArgumentException("unknown planned role " + member.plan());
        }
        PlannedRole role = new PlannedRole(plans[member.plan()], member.plannedMember());
        return Membership.encode(new MemberInfo(member.id(), member.peerUrl(), member.clientUrl(), role, 0, ""));
    }

    /// See [LegacyReplay#write].
    long write(Entry e, Proposal proposal, long revision) {
        return replay.write(e, Objects.requireNonNull(writeOf(proposal)), revision);
    }

    /// Whether a command of the base level was applied. No legacy command can follow it.
    boolean hasEnded() {
        return withoutLegacy != null;
    }

    /// Decides a command of the base level in a store without the legacy data, so that it has the effect that its client saw.
    ///
    /// @return the command that has the same effect on the whole store
    Command effect(Entry e, Command command) {
        KvStore store = withoutLegacy == null ? new KvStore() : withoutLegacy;
        withoutLegacy = store;
        long before = store.publish().revision();
        store.run(e, Requester.ANONYMOUS, command);
        if (!(command instanceof Write)) {
            return command;
        }
        store.publish();
        List<Operation> changes = new ArrayList<>();
        try (StoreView view = store.view()) {
            view.events(before + 1, version -> changes.add(version.isTombstone()
                    ? new Operation.Delete(KeyRange.of(version.key()), false)
                    : new Operation.Put(version.key(), version.value(), version.lease(), false)));
        }
        return new Write(List.of(), changes, List.of());
    }

    /// The result of repeating a write; null if the proposal is a different one. Only the fields that `/v1/kv` shows are known.
    static @Nullable WriteResult repeat(LegacyResult first, Proposal proposal) {
        LegacyWrite write = writeOf(proposal);
        if (write == null || write.fingerprint() != first.fingerprint()) {
            return null;
        }
        long revision = first.revision();
        long found = first.found();
        OperationResult result;
        if (!first.succeeded()) {
            List<KeyValue> present = found == 0 ? List.of() : List.of(new KeyValue(write.key(), Bytes.EMPTY, found, found, 1, 0));
            result = new RangeResult(revision, present, false, present.size());
        } else if (write.value() != null) {
            result = new OperationResult.PutResult(revision, revision, found + 1, null);
        } else {
            result = new OperationResult.Deleted(revision, found, List.of());
        }
        return new WriteResult.Applied(revision, first.succeeded(), List.of(result));
    }
}
