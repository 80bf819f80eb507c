package dev.raftd.server.access.gate;

import dev.raftd.api.AcceptedArchive;
import dev.raftd.api.Alarm;
import dev.raftd.api.ArchiveTakeover;
import dev.raftd.api.ClearedAlarm;
import dev.raftd.api.ErrorCode;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.base.reply.Reply;
import dev.raftd.server.base.reply.Result;
import dev.raftd.server.network.net.StreamedResponse;
import dev.raftd.server.replica.pending.CommandResult;
import dev.raftd.server.replica.requests.Requests;
import dev.raftd.server.replica.storage.Backup;
import dev.raftd.server.store.kv.Command;
import dev.raftd.server.store.kv.CommandText;
import dev.raftd.server.store.kv.FormatLevel;
import dev.raftd.server.store.kv.StoreAlarm;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.server.store.kv.TimelineCommand;
import java.util.EnumSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;

/// Calls on the store as a whole: health, alarms, hashes and backups. Thread-safe.
public final class MaintenanceGate {
    /// The state of a store without its keys.
    ///
    /// @param alarms the alarms that clients raised
    public record StoreSummary(long revision, long bytes, List<StoreAlarm> alarms) {}

    private static final Set<ErrorCode> RESCUABLE = EnumSet.of(ErrorCode.NO_LEADER, ErrorCode.NO_QUORUM, ErrorCode.TIMEOUT,
            ErrorCode.NO_SPACE, ErrorCode.DIRECTORY_LOST, ErrorCode.ROLLED_BACK, ErrorCode.COPY_STOPPED);
    private static final String RESCUE = "; to save this member's store, although it may lack acknowledged writes, run "
            + "'raftctl snapshot save FILE --serializable'";

    private final Guard guard;
    private final HeldViews views;

    MaintenanceGate(Guard guard, HeldViews views) {
        this.guard = guard;
        this.views = views;
    }

    /// Checks that the store can be read, and answers with the alarms that clients raised.
    public void checkRead(Caller caller, boolean serializable, Reply<List<StoreAlarm>> reply) {
        summary(caller, Action.Administration.CHECK_HEALTH, serializable, reply.after(store -> reply.ok(store.alarms())));
    }

    /// This member's own alarms, for a health check.
    public void memberAlarms(Caller caller, Reply<List<Alarm>> reply) {
        guard.run(caller, Action.Administration.CHECK_HEALTH, reply,
                requests -> requests.inspection().status(reply.after(status -> reply.ok(status.alarms()))));
    }

    public void summary(Caller caller, boolean serializable, Reply<StoreSummary> reply) {
        summary(caller, Action.Administration.READ_STATUS, serializable, reply);
    }

    private void summary(Caller caller, Action action, boolean serializable, Reply<StoreSummary> reply) {
        guard.read(caller, action, serializable, reply, view -> {
            StoreSummary summary;
            try (view) {
                summary = new StoreSummary(view.revision(), view.usage().bytes(), view.alarms());
            }
            reply.ok(summary);
        });
    }

    public void setAlarm(Caller caller, StoreAlarm alarm, boolean active, Reply<CommandResult> reply) {
        guard.write(caller, new Command.SetAlarm(alarm, active), null, reply);
    }

    /// Whether [#clearRollbackAlarm] must raise the format level, which only the leader can.
    public boolean clearingRaisesLevel() {
        try (StoreView view = guard.store()) {
            return view.level() < FormatLevel.ROLLBACKS && !view.ancestry().losses().isEmpty();
        }
    }

    /// Runs the task unless the leader's release cannot raise that level.
    public void ifLeaderAcceptsRollbacks(Caller caller, Reply<?> reply, Runnable task) {
        guard.run(caller, Action.Administration.SET_ALARM, reply,
                requests -> Optional.ofNullable(requests.unsupportedReason(FormatLevel.ROLLBACKS)).ifPresentOrElse(reply::failed, task));
    }

    /// Proposes nothing without an alarm, because the command needs a format level that the cluster may not have.
    public void clearRollbackAlarm(Caller caller, Reply<ClearedAlarm> reply) {
        Command command = new TimelineCommand.ClearLosses();
        guard.administer(caller, Action.Administration.SET_ALARM, CommandText.of(command), reply,
                (requests, audited) -> requests.read(false, audited.after((StoreView view) -> {
                    ClearedAlarm cleared = rollbackAlarm(view);
                    Failure outdated = requests.outdatedReason();
                    if (cleared.timelines().isEmpty() && outdated != null && outdated.code() == ErrorCode.ROLLED_BACK) {
                        audited.failed(Failure.notApplied(ErrorCode.ROLLED_BACK, "the leader cannot record the rollback, so it cannot be "
                                + "accepted yet; first remove the problem of the backup that 'raftctl why' shows"));
                    } else if (cleared.timelines().isEmpty()) {
                        audited.ok(cleared);
                    } else {
                        guard.write(caller, command, null, AuthGate.applied(audited, _ -> cleared));
                    }
                })));
    }

    /// @param accept changes the archive and then replies; it is called after a linearizable read, and must not block
    public void acceptArchive(Caller caller, Consumer<Reply<AcceptedArchive>> accept, Reply<AcceptedArchive> reply) {
        changeArchive(caller, "backup accept", accept, reply);
    }

    /// Like [#acceptArchive].
    public void takeOverArchive(Caller caller, Consumer<Reply<ArchiveTakeover>> takeOver, Reply<ArchiveTakeover> reply) {
        changeArchive(caller, "backup take-over", takeOver, reply);
    }

    private <T> void changeArchive(Caller caller, String name, Consumer<Reply<T>> change, Reply<T> reply) {
        guard.administer(caller, Action.Administration.SET_ALARM, name, reply,
                (requests, audited) -> requests.read(false, audited.after((StoreView view) -> {
                    view.close();
                    change.accept(audited);
                })));
    }

    private static ClearedAlarm rollbackAlarm(StoreView view) {
        try (view) {
            return new ClearedAlarm(view.ancestry().losses().stream().map(loss -> HexFormat.of().toHexDigits(loss.timeline())).toList());
        }
    }

    /// Like [#summary(Caller, boolean, Reply)], for a caller who wants to change an alarm.
    public void summaryToSetAlarm(Caller caller, Reply<StoreSummary> reply) {
        summary(caller, Action.Administration.SET_ALARM, false, reply);
    }

    /// This member's whole store, to hash it. The receiver must close the view.
    public void storeToHash(Caller caller, Reply<StoreView> reply) {
        guard.administer(caller, Action.Administration.HASH, null, reply, (requests, audited) -> requests.read(true, audited));
    }

    /// The store, for a caller who wants to read the archive. The receiver must close the view.
    public void storeForArchive(Caller caller, boolean serializable, Reply<StoreView> reply) {
        guard.administer(caller, Action.Administration.READ_ARCHIVE, null, reply,
                (requests, audited) -> requests.read(serializable, audited));
    }

    /// Answers with a body that sends the whole store, with every write that was acknowledged before the call.
    ///
    /// @param encoder creates the body; it must not read the view before the body is written
    public void streamStore(Caller caller, Function<StoreView, StreamedResponse.Body> encoder, Reply<StreamedResponse.Body> reply) {
        guard.administer(caller, Action.Administration.BACK_UP, null, reply,
                (requests, audited) -> whenCurrent(requests, audited,
                        () -> requests.read(true, audited.after(view -> audited.ok(views.holding(view, encoder.apply(view)))))));
    }

    /// A snapshot file with every write that was acknowledged before the call. The receiver must close it.
    ///
    /// @param serializable whether what this member has applied is enough, which needs no quorum
    public void backup(Caller caller, boolean serializable, Reply<Backup> reply) {
        backup(caller, serializable, reply, Requests::backup);
    }

    /// The snapshot with this index and term if it still exists, otherwise a new one.
    public void backup(Caller caller, boolean serializable, long index, long term, Reply<Backup> reply) {
        backup(caller, serializable, reply, (requests, audited) -> requests.backup(index, term, audited));
    }

    private void backup(Caller caller, boolean serializable, Reply<Backup> reply, Guard.AuditedCall<Backup> call) {
        guard.administer(caller, Action.Administration.BACK_UP, null, reply,
                serializable ? call : (requests, audited) -> whenCurrent(requests, audited, () -> call.run(requests, audited)));
    }

    /// Runs the task once the store has every acknowledged write. Otherwise, fails the reply with the way to save the store as it is.
    private static void whenCurrent(Requests requests, Reply<?> reply, Runnable task) {
        requests.read(false, result -> {
            Failure failure = switch (result) {
                case Result.Ok<StoreView>(StoreView view) -> {
                    view.close();
                    yield requests.outdatedReason();
                }
                case Result.Failed<StoreView>(Failure cause) -> cause;
            };
            if (failure == null) {
                task.run();
            } else {
                reply.failed(RESCUABLE.contains(failure.code()) ? Failure.notApplied(failure.code(), failure.detail() + RESCUE) : failure);
            }
        });
    }
}
