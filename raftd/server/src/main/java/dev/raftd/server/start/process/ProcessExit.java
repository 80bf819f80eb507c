package dev.raftd.server.start.process;

import dev.raftd.server.base.disk.RealDisk;
import dev.raftd.server.base.disk.StorageException;
import dev.raftd.server.base.exit.ExitStatus;
import dev.raftd.server.base.exit.LostDataException;
import dev.raftd.server.network.transport.PeerDialer;
import dev.raftd.server.network.transport.ProcessNotice;
import dev.raftd.server.replica.host.FatalHandler;
import dev.raftd.server.store.log.DataDir;
import dev.raftd.server.store.log.Verdicts;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Ends the process. Writes the reason to standard error and to the data directory, and sends it to the other members for `raftctl why`.
public final class ProcessExit implements FatalHandler {
    private static final Logger LOG = LoggerFactory.getLogger(ProcessExit.class);
    /// Does not follow from the election timeout, because a member that cannot continue safely must not wait for distant peers.
    private static final Duration HALT_NOTICE_TIMEOUT = Duration.ofMillis(300);
    /// Limits the time for reporting the reason, because a stalled disk must not keep the process alive.
    private static final Duration HALT_TIMEOUT = Duration.ofMillis(500);
    /// Applies instead if the next start depends on what this process stores.
    private static final Duration STORE_TIMEOUT = Duration.ofSeconds(10);

    private final PeerDialer dialer;
    private final long id;
    private final int exitStatusIfRemoved;
    private final Path dataDirPath;
    private volatile Supplier<Collection<String>> peerUrls;
    private volatile Runnable disconnect = () -> {};
    private volatile @Nullable DataDir dir;
    private volatile Function<Throwable, ExitReason> reasons = ExitReason::of;
    private volatile Consumer<Throwable> beforeReport = _ -> {};

    /// @param others the peer URLs that the options name
    public ProcessExit(long id, Path dataDirPath, int exitStatusIfRemoved, List<String> others, PeerDialer dialer) {
        this.id = id;
        this.dataDirPath = dataDirPath;
        this.exitStatusIfRemoved = exitStatusIfRemoved;
        this.dialer = dialer;
        peerUrls = () -> others;
    }

    /// Sets the opened data directory. Logs and returns how the previous process ended.
    public String onDataDirOpened(DataDir dataDir) {
        dir = dataDir;
        String previousExit = previousExit(dataDir);
        LOG.info("{}", previousExit);
        return previousExit;
    }

    private static String previousExit(DataDir dataDir) {
        String reason = dataDir.takeExitReason();
        if (reason != null) {
            return "the previous process ended at " + reason;
        }
        if (dataDir.isUnstarted()) {
            return "the data directory was just created from a snapshot";
        }
        return dataDir.isNew()
                ? "the data directory is new"
                : "the previous process left no exit reason: it was killed, or the machine stopped";
    }

    /// @param urls         returns the URLs of the other members
    /// @param disconnector closes all connections to them without waiting
    public void onTransportCreated(Supplier<Collection<String>> urls, Runnable disconnector) {
        peerUrls = urls;
        disconnect = disconnector;
    }

    /// @param explain gives the reason to report for the cause of a halt
    /// @param store   runs before the report, and may block on the disk
    public void onHalt(Function<Throwable, ExitReason> explain, Consumer<Throwable> store) {
        reasons = explain;
        beforeReport = cause -> {
            try {
                store.accept(cause);
            } catch (StorageException e) {
                LOG.warn("the next start cannot know why this one ended: {}", e.getMessage());
            }
        };
    }

    /// Makes a halt for a rolled-back directory store that verdict. Use it instead of [#onHalt].
    public void storeRollbackIn(Verdicts verdicts) {
        beforeReport = cause -> {
            try {
                if (isRollback(cause)) {
                    verdicts.store(Verdicts.Kind.ROLLED_BACK, String.valueOf(cause.getMessage()));
                }
            } catch (StorageException e) {
                LOG.error("{}; do not start this member again", e.getMessage());
            }
        };
    }

    private static boolean isRollback(Throwable cause) {
        return cause instanceof LostDataException lost && !lost.isOtherDirectory();
    }

    /// Terminates the process immediately, because the member cannot continue safely. No request is answered and nothing is flushed. If
    /// there are several causes, only the first one is reported.
    @Override
    public synchronized void halt(Throwable cause) {
        ExitReason reason = reasons.apply(cause);
        try {
            Thread reporter = Thread.ofPlatform().daemon().name("exit").start(() -> {
                // disconnect first, so that this member sends no more Raft messages
                disconnect.run();
                beforeReport.accept(cause);
                report(reason, HALT_NOTICE_TIMEOUT);
            });
            reporter.join(reason.equals(ExitReason.of(cause)) && !isRollback(cause) ? HALT_TIMEOUT : STORE_TIMEOUT);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            int status = reason.exitStatus() == ExitStatus.REMOVED ? exitStatusIfRemoved : reason.exitStatus();
            ErrorLine.print(new PrintWriter(System.err, true, System.err.charset()), reason.code(), reason.message(), List.of(),
                    reason.exitStatus() == ExitStatus.BUG ? cause : null, () -> Runtime.getRuntime().halt(status));
        }
    }

    /// Reports that the process was stopped normally.
    public void reportStopped(Collection<String> urls) {
        peerUrls = () -> urls;
        report(new ExitReason("stopped", "it received a signal to stop", ExitStatus.OK), dialer.timeouts().notice());
    }

    /// Reports that a signal ended the start. Before the data directory is open, another process may be running this member.
    public void reportStoppedWhileStarting() {
        if (dir != null) {
            reportStopped(peerUrls.get());
        }
    }

    /// Reports that the member did not start. The caller shows the cause to the user.
    public void reportStartFailure(Throwable cause) {
        ExitReason reason = ExitReason.of(cause);
        if (!isAlreadyRunning(reason)) {
            // a process that has just started must first load the classes for the notice, and for TLS
            report(reason, Duration.ofMillis(dialer.timeouts().callMillis()));
        }
    }

    /// Whether the start failed because this member runs in another process. If so, its peers must not receive an exit notice.
    private boolean isAlreadyRunning(ExitReason reason) {
        return reason.code().equals("locked") || reason.code().equals("address_in_use") && dir == null && isDataDirLocked();
    }

    private boolean isDataDirLocked() {
        try {
            return DataDir.isLocked(RealDisk.openReadOnly(dataDirPath));
        } catch (StorageException e) {
            return false; // no member can run on a missing or unreadable directory
        }
    }

    private void report(ExitReason reason, Duration timeout) {
        new ProcessNotice(reason.exitStatus(), reason.code(), reason.message()).send(dialer, id, peerUrls.get(), timeout);
        DataDir dataDir = dir;
        if (dataDir != null) {
            write(dataDir, reason);
        }
    }

    private static void write(DataDir dataDir, ExitReason reason) {
        try {
            dataDir.writeExitReason(
                    Instant.now().truncatedTo(ChronoUnit.SECONDS) + " with status " + reason.exitStatus() + ", " + reason.code() + ": "
                            + reason.message());
        } catch (StorageException e) {
            LOG.debug("cannot write the exit reason to the data directory", e);
        }
    }
}
