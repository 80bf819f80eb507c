package dev.raftd.server.replica.guard;

import dev.raftd.condition.Effects;
import dev.raftd.condition.MemberCondition;
import dev.raftd.server.base.disk.StorageException;
import dev.raftd.server.base.task.Task;
import dev.raftd.server.replica.Replica;
import dev.raftd.server.replica.host.FatalHandler;
import dev.raftd.server.store.log.OwnedDirectory;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Takes a member out of service while its data directory is lost. The process keeps running, because its open files and its memory may
/// be the last copy of the data. If the directory returns, the member continues, or exits for a restart if it has missed a change. Thread-safe.
public final class DirectoryWatch implements FatalHandler {
    public static final long PERIOD_MILLIS = 500;
    /// A leader without a quorum steps down within two election timeouts.
    private static final int PROOF_TIMEOUTS = 10;

    private final OwnedDirectory directory;
    private final Supplier<@Nullable Replica> member;
    private final FatalHandler exit;
    /// Since when this member has answered no leader; confined to the thread of [#task].
    private long withdrawnTick = Long.MAX_VALUE;

    /// @param member returns null until the replica exists
    public DirectoryWatch(OwnedDirectory directory, Supplier<@Nullable Replica> member, FatalHandler exit) {
        this.directory = directory;
        this.member = member;
        this.exit = exit;
    }

    /// Ends the process, unless the failure follows from the loss of the directory.
    @Override
    public void halt(Throwable cause) {
        if (!(cause instanceof StorageException) || !followsFromLoss()) {
            exit.halt(cause);
        }
    }

    /// @param repairsItself whether the member exits for a repair, once the others have shown that they have a quorum without it
    public Task task(boolean repairsItself) {
        return Task.of("the check of the data directory", "directory", 0, PERIOD_MILLIS, () -> {
            String loss = check();
            if (loss == null && directory.hasMissedChange()) {
                exit.halt(new DirectoryReturnedException());
            }
            if (loss != null && repairsItself && isDispensable(Objects.requireNonNull(member.get()))) {
                exit.halt(new StorageException(StorageException.StorageFault.CORRUPT, loss, "The other members have the data."));
            }
        });
    }

    private boolean isDispensable(Replica replica) {
        if (replica.isWithdrawn()) {
            withdrawnTick = Math.min(withdrawnTick, replica.tick());
        }
        return replica.ignoredLeaderTick() - withdrawnTick >= (long) PROOF_TIMEOUTS * replica.config().timing().electionTicks();
    }

    private synchronized boolean followsFromLoss() {
        Replica replica = member.get();
        String loss = replica == null ? null : directory.findLoss();
        if (replica != null && loss != null) {
            withdraw(replica, loss);
        }
        return loss != null && directory.missesChange();
    }

    private synchronized @Nullable String check() {
        Replica replica = Objects.requireNonNull(member.get());
        String loss = directory.check();
        if (loss != null) {
            withdraw(replica, loss);
        } else if (replica.conditions().has(Effects.DIRECTORY_LOST) && !directory.hasMissedChange()) {
            withdrawnTick = Long.MAX_VALUE;
            replica.conditions().clear(Effects.DIRECTORY_LOST);
        }
        return loss;
    }

    private static void withdraw(Replica replica, String loss) {
        replica.conditions().raise(new MemberCondition.DirectoryLost(loss, replica.config().self().clientUrl()));
    }
}
