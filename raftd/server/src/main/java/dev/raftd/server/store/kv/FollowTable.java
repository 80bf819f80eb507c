package dev.raftd.server.store.kv;

import dev.raftd.Invariant;
import dev.raftd.api.Bytes;
import dev.raftd.api.KeyValue;
import dev.raftd.server.store.kv.Evaluation.StoreChange;
import dev.raftd.server.store.kv.FollowState.Peaks;
import dev.raftd.server.store.kv.FollowState.Phase;
import dev.raftd.server.store.kv.SwitchAttempt.SwitchStep;
import dev.raftd.server.store.mvcc.SystemTable;
import dev.raftd.server.store.mvcc.Versions;
import dev.raftd.server.store.mvcc.View;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Applies [FollowCommand]s to a store, and keeps the rows that [FollowCodec] describes. Confined to the raft loop.
final class FollowTable {
    private static final Bytes ATTEMPT_ROW = Contents.id(1);

    private final Keyspace keys;
    private final Versions versions;
    private final Contents contents;
    private final AuthTable auth;
    private final StoreFormat format;
    private @Nullable FollowState state;

    FollowTable(Keyspace keys, Versions versions, Contents contents, AuthTable auth, StoreFormat format) {
        this.keys = keys;
        this.versions = versions;
        this.contents = contents;
        this.auth = auth;
        this.format = format;
        Bytes row = contents.row(SystemTable.FOLLOW, Bytes.EMPTY);
        state = row == null ? null : FollowCodec.state(row, contents.row(SystemTable.FOLLOW, ATTEMPT_ROW));
    }

    /// Null unless the store is or was a copy.
    @Nullable
    FollowState state() {
        return state;
    }

    /// Makes an imported store a copy.
    void begin(FollowState.Contact contact) {
        long[] bytesMax = {0};
        try (View view = versions.writerView()) {
            view.versions(Bytes.EMPTY, Bytes.EMPTY, version -> {
                bytesMax[0] = Math.max(bytesMax[0], (long) version.keySize() + version.valueSize());
                return true;
            });
        }
        set(new FollowState(Phase.STANDBY, "", contact, new Peaks(bytesMax[0], 0), 0, null, null));
    }

    /// Whether the store is a copy, and the command would make it differ from its source.
    boolean forbids(Command command) {
        return state != null && state.isReadOnly() && command.changesData();
    }

    /// Returns null if the command succeeded.
    @Nullable
    StoreRefusal apply(FollowCommand command, long index, long term, Function<View, StoreSpace> space) {
        FollowState now = state;
        if (now == null || !isExpected(now, command, term)) {
            return StoreRefusal.NOT_FOLLOWING;
        }
        long revision = keys.revision();
        StoreRefusal refusal = run(now, command, index, term, space);
        checkEffect(command, now.phase(), revision);
        return refusal;
    }

    private void checkEffect(FollowCommand command, Phase before, long revisionBefore) {
        Phase after = Objects.requireNonNull(state).phase();
        boolean isPromotion = command instanceof FollowCommand.Promote;
        boolean isAllowed = after == before || switch (after) {
            case STANDBY, FORWARDING, SWITCHING, STOPPED ->
                before == Phase.STANDBY || before == Phase.FORWARDING || before == Phase.SWITCHING;
            case SWITCHED ->
                before == Phase.SWITCHING && command instanceof FollowCommand.AdvanceSwitch done && done.revision() == revisionBefore;
            case PROMOTED -> isPromotion || before == Phase.SWITCHED;
        };
        Invariant.check(isAllowed, "a copy at revision %d is promoted, switched or resumed without the right to it", revisionBefore);
        boolean isCopied = command instanceof FollowCommand.CopyEvents part && part.revision() == keys.revision()
                && part.revision() == revisionBefore + 1;
        Invariant.check(keys.revision() == revisionBefore || isCopied || isPromotion,
                "a copy goes from revision %d to %d without those events", revisionBefore, keys.revision());
    }

    private @Nullable StoreRefusal run(FollowState now, FollowCommand command, long index, long term, Function<View, StoreSpace> space) {
        switch (command) {
            case FollowCommand.CopyEvents part -> {
                return add(now, part, space);
            }
            case FollowCommand.CopyLeases leases -> copy(leases, index);
            case FollowCommand.CopyUsers users -> auth.replace(users.users(), format);
            case FollowCommand.CopyCompaction compaction -> {
                return keys.compactTo(compaction.revision());
            }
            case FollowCommand.NoteContact note -> set(now.with(note.contact()));
            case FollowCommand.NoteVerification(long _, FollowState.Verification result) ->
                set((result.verdict() == FollowState.Verdict.DIFFERENT ? now.in(Phase.STOPPED, result.detail()) : now).with(result));
            case FollowCommand.StopCopying stop -> set(now.in(Phase.STOPPED, stop.reason()));
            case FollowCommand.RequestVerification _ -> set(now.withRequest(index));
            case FollowCommand.Promote promote -> {
                dropStagedAfter(0);
                keys.advanceTo(Math.max(keys.revision(), now.contact().revision()) + promote.revisions());
                set(now.in(Phase.PROMOTED, ""));
            }
            case FollowCommand.SetForwarding forwarding -> forward(now, forwarding.isOn(), index);
            case FollowCommand.RequestSwitch request -> set(now, SwitchAttempt.after(now.attempt(), request, index, term));
            case FollowCommand.AdvanceSwitch next -> set(now, Objects.requireNonNull(now.attempt()).advance(next, now.phase(), index));
            case FollowCommand.NoteStrayWrites stray -> set(now, Objects.requireNonNull(now.attempt()).with(stray));
            case FollowCommand.FinishSwitch _ -> finish(now, index);
        }
        return null;
    }

    private boolean isExpected(FollowState now, FollowCommand command, long term) {
        SwitchAttempt attempt = now.attempt();
        boolean isSteady = now.phase() == Phase.STANDBY || now.phase() == Phase.FORWARDING;
        return switch (command) {
            case FollowCommand.Update update when update.term() != term ->
                update.term() == FollowCommand.Update.FORWARDED && now.phase() == Phase.FORWARDING
                        && (update instanceof FollowCommand.CopyLeases || update instanceof FollowCommand.CopyCompaction);
            case FollowCommand.StopCopying stop -> now.isFollowing() && stop.revision() == keys.revision();
            case FollowCommand.AdvanceSwitch next -> attempt != null && attempt.allows(next, now.phase(), keys.revision());
            case FollowCommand.NoteStrayWrites _,FollowCommand.FinishSwitch _ -> now.phase() == Phase.SWITCHED;
            case FollowCommand.Update _,FollowCommand.RequestVerification _ -> now.isFollowing();
            case FollowCommand.Promote _ -> isSteady || now.phase() == Phase.STOPPED;
            case FollowCommand.SetForwarding _ -> isSteady;
            case FollowCommand.RequestSwitch _ -> isSteady && (attempt == null || !attempt.isOpen());
        };
    }

    private void set(FollowState now, SwitchAttempt next) {
        contents.set(SystemTable.FOLLOW, ATTEMPT_ROW, FollowCodec.row(next));
        set(now.in(next.phaseAfter(now.phase()), now.stopReason()).with(next));
    }

    /// Also cancels a switch whose checks still run, which would surprise an operator who turns back.
    private void forward(FollowState now, boolean isOn, long index) {
        FollowState next = now.in(isOn ? Phase.FORWARDING : Phase.STANDBY, "");
        SwitchAttempt attempt = now.attempt();
        if (attempt != null && attempt.step() == SwitchStep.CHECKING) {
            set(next, attempt.advance(new FollowCommand.AdvanceSwitch(attempt.term(), attempt.request(), SwitchStep.REFUSED,
                    "'raftctl follow forward' has cancelled it; repeat the switch when you want it", 0, 0), next.phase(), index));
        } else {
            set(next);
        }
    }

    private void finish(FollowState now, long index) {
        List<Lease> leases;
        try (View view = versions.writerView()) {
            leases = LeaseTable.all(view);
        }
        leases.stream().filter(now::inherits).forEach(lease -> keys.restartLease(new Lease(lease.id(), lease.ttlSeconds(), index)));
        set(now.in(Phase.PROMOTED, ""));
    }

    private void set(FollowState next) {
        if (!next.equals(state)) {
            state = next;
            contents.set(SystemTable.FOLLOW, Bytes.EMPTY, FollowCodec.row(next));
        }
    }

    private @Nullable StoreRefusal add(FollowState now, FollowCommand.CopyEvents part, Function<View, StoreSpace> space) {
        if (part.revision() <= keys.revision()) {
            return null;
        }
        // the id of a row is the number of events up to its end
        boolean continuesParts = part.offset() == 0 || contents.row(SystemTable.STAGED_EVENTS, Contents.id(part.offset())) != null;
        if (part.revision() != keys.revision() + 1 || !continuesParts) {
            return StoreRefusal.FUTURE_REVISION;
        }
        dropStagedAfter(part.offset());
        if (!part.isLast()) {
            contents.set(SystemTable.STAGED_EVENTS, Contents.id(part.offset() + (long) part.events().size()), FollowCodec.row(part));
            return null;
        }
        StoreRefusal refusal = commit(now, part, space);
        dropStagedAfter(0);
        return refusal;
    }

    /// Checks all parts, and then applies them. It decodes one at a time, because events take several times the memory of their rows.
    private @Nullable StoreRefusal commit(FollowState now, FollowCommand.CopyEvents last, Function<View, StoreSpace> space) {
        List<Bytes> ids = staged(0);
        List<StoreChange> checked = new ArrayList<>();
        StoreRefusal refusal = check(ids, last, space, ids.isEmpty() ? checked::addAll : _ -> {});
        if (refusal != null) {
            return refusal;
        }
        Peaks size = new Peaks(0, 0);
        for (Bytes id : ids) {
            FollowCommand.CopyEvents part = stagedPart(id);
            contents.set(SystemTable.STAGED_EVENTS, id, null);
            size = commitPart(part, changes(part), size);
        }
        set(now.with(now.peaks().max(commitPart(last, ids.isEmpty() ? checked : changes(last), size))));
        return null;
    }

    private @Nullable StoreRefusal check(List<Bytes> ids, FollowCommand.CopyEvents last, Function<View, StoreSpace> space,
            Consumer<List<StoreChange>> checked) {
        long added = 0;
        long onDisk = 0;
        try (View view = versions.writerView()) {
            CopiedChanges copied = new CopiedChanges(view);
            for (int i = 0; i <= ids.size(); i++) {
                List<StoreChange> changes = copied.of(i < ids.size() ? stagedPart(ids.get(i)) : last);
                if (changes == null) {
                    return StoreRefusal.OTHER_HISTORY;
                }
                for (StoreChange change : changes) {
                    added += StoreSpace.addedBytes(change);
                    onDisk += change.after().diskBytes();
                }
                checked.accept(changes);
            }
            return space.apply(view).check(added, onDisk);
        }
    }

    private List<StoreChange> changes(FollowCommand.CopyEvents checked) {
        try (View view = versions.writerView()) {
            return Objects.requireNonNull(new CopiedChanges(view).of(checked));
        }
    }

    /// Returns the size of the revision so far.
    private Peaks commitPart(FollowCommand.CopyEvents part, List<StoreChange> changes, Peaks earlier) {
        keys.commitCopied(part.revision(), changes);
        List<KeyValue> events = part.events();
        events.forEach(this::addLeaseOf);
        return plus(earlier, events);
    }

    private FollowCommand.CopyEvents stagedPart(Bytes id) {
        return FollowCodec.part(Objects.requireNonNull(contents.row(SystemTable.STAGED_EVENTS, id)));
    }

    /// The ids of the parts that end after an offset.
    private List<Bytes> staged(long offset) {
        List<Bytes> ids = new ArrayList<>();
        try (View view = versions.writerView()) {
            view.rows(SystemTable.STAGED_EVENTS, Bytes.EMPTY, Contents.id(offset + 1), row -> ids.add(row.id()));
        }
        return ids;
    }

    private void dropStagedAfter(long offset) {
        staged(offset).forEach(id -> contents.set(SystemTable.STAGED_EVENTS, id, null));
    }

    private static Peaks plus(Peaks earlier, List<KeyValue> events) {
        long bytes = earlier.bytes();
        long puts = earlier.puts();
        for (KeyValue event : events) {
            if (event.version() != 0) {
                bytes += event.key().size() + event.value().size();
                puts++;
            }
        }
        return new Peaks(bytes, puts);
    }

    /// A grant makes no event, and the lease may have ended on the source by now, so an event never waits for a lookup.
    private void addLeaseOf(KeyValue event) {
        if (event.lease() != 0 && LeaseTable.get(contents, event.lease()) == null) {
            keys.putLease(Lease.placeholder(event.lease()));
        }
    }

    /// Ignores the quota, because the keys of these leases have passed it or will be checked.
    private void copy(FollowCommand.CopyLeases leases, long index) {
        leases.granted().forEach(lease -> keys.putLease(new Lease(lease.id(), lease.ttlSeconds(), index)));
        for (long lease : leases.ended()) {
            boolean isEmpty;
            try (View view = versions.writerView()) {
                isEmpty = LeaseTable.exists(view, lease) && !LeaseTable.hasKeys(view, lease);
            }
            if (isEmpty) {
                keys.removeLease(lease);
            }
        }
    }
}
