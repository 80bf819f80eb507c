package dev.raftd.ctl.files;

import dev.raftd.api.ArchiveProgress;
import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.Download;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.Invocation;
import dev.raftd.ctl.session.ProgressLine;
import dev.raftd.ctl.shell.Interrupts.Registration;
import dev.raftd.system.PrivateFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Downloads a file from a member to a temporary file, and renames it once it is complete, verified and synced. If the connection breaks,
/// the download resumes, or restarts if the member no longer has the file.
public final class FileDownload {
    static final int ATTEMPTS = 3;
    private static final int BUFFER_BYTES = 64 << 10;

    /// Starts or resumes the download.
    @FunctionalInterface
    public interface DownloadRequest {
        /// @param part part received so far, null for none
        Download open(Cluster cluster, Download.@Nullable DownloadedPart part) throws RequestException;
    }

    /// Syncs a file or directory to disk.
    @FunctionalInterface
    interface Sync {
        void sync(FileChannel channel) throws IOException;
    }

    /// Verifies the downloaded file and returns its summary.
    @FunctionalInterface
    public interface Verifier<T> {
        /// @param temporary the file under its temporary name
        /// @param name      its final name, for errors
        T verify(Path temporary, Path name) throws CommandException;
    }

    /// Writes, syncs and verifies the file under its temporary name, and returns its summary.
    @FunctionalInterface
    public interface Content<T> {
        T write(Path temporary) throws CommandException, RequestException;
    }

    private final Invocation invocation;
    private final Path file;
    private final boolean force;
    private final Sync sync;

    /// @param force whether to replace an existing file
    public FileDownload(Invocation invocation, Path file, boolean force) {
        this(invocation, file, force, channel -> channel.force(true));
    }

    FileDownload(Invocation invocation, Path file, boolean force, Sync sync) {
        this.sync = sync;
        this.invocation = invocation;
        this.file = file;
        this.force = force;
    }

    public <T> T save(DownloadRequest request, Verifier<T> verifier) throws CommandException, RequestException {
        return create(temporary -> {
            fetch(request, temporary);
            return verifier.verify(temporary, file);
        });
    }

    public <T> T create(Content<T> content) throws CommandException, RequestException {
        Path target = file.toAbsolutePath().normalize();
        Path directory = target.getParent();
        if (directory == null || Files.exists(target) && !Files.isRegularFile(target)) {
            throw CommandException.usage("usage", file + " is not a regular file", "use another path");
        }
        requireAbsentUnlessForced(target);
        Path temporary = createTemporaryFile(directory, target);
        try {
            T verified = content.write(temporary);
            requireAbsentUnlessForced(target);
            rename(temporary, target, directory);
            return verified;
        } finally {
            remove(temporary);
        }
    }

    private void requireAbsentUnlessForced(Path target) throws CommandException {
        if (!force && Files.exists(target)) {
            throw CommandException.usage("file_exists", file + " already exists", "use another name, or --force to replace it");
        }
    }

    private Path createTemporaryFile(Path directory, Path target) throws CommandException {
        try {
            Path temporary = directory
                    .resolve("." + target.getFileName() + "-" + Long.toHexString(new SecureRandom().nextLong()) + ".part");
            // a signal can end the process while it waits for input
            temporary.toFile().deleteOnExit();
            return PrivateFiles.createFile(temporary);
        } catch (IOException e) {
            throw CommandException.io("cannot write into " + directory, e);
        }
    }

    private void fetch(DownloadRequest request, Path temporary) throws CommandException, RequestException {
        Cluster cluster = invocation.cluster();
        Download.DownloadedPart part = null;
        int failures = 0;
        while (true) {
            long bytesBefore = part == null ? 0 : part.bytes();
            try (Download download = request.open(cluster, part); Registration _ = invocation.session().interrupts().on(download::cancel)) {
                RequestException failure = copy(download, temporary);
                if (failure == null) {
                    return;
                }
                part = download.part();
                boolean progressed = part != null && part.bytes() > bytesBefore;
                failures = progressed ? 1 : failures + 1;
                if (failures == ATTEMPTS) {
                    throw failure;
                }
                if (invocation.session().isTerminal()) {
                    invocation.session().err().message(failure.problem().detail() + (part == null ? "; starting again" : "; resuming"));
                }
            }
        }
    }

    /// @return the connection failure, or null if the download is complete
    private @Nullable RequestException copy(Download download, Path temporary) throws CommandException, RequestException {
        ProgressLine progress = new ProgressLine(invocation);
        byte[] buffer = new byte[BUFFER_BYTES];
        try (FileChannel out = PrivateFiles.open(temporary, Set.of(StandardOpenOption.WRITE))) {
            long bytes = download.fromBytes();
            out.truncate(bytes).position(bytes);
            for (int n = download.read(buffer); n >= 0; n = download.read(buffer)) {
                bytes += n;
                for (ByteBuffer rest = ByteBuffer.wrap(buffer, 0, n); rest.hasRemaining();) {
                    out.write(rest);
                }
                progress.update(new ArchiveProgress("downloading", bytes, download.sizeBytes()));
            }
            sync.sync(out);
            return null;
        } catch (RequestException e) {
            if (e.kind() != RequestException.RequestFailure.UNREACHABLE) {
                throw e;
            }
            return e;
        } catch (IOException e) {
            throw CommandException.io("cannot write " + file, e);
        } finally {
            progress.close();
        }
    }

    private void rename(Path temporary, Path target, Path directory) throws CommandException {
        try {
            Files.move(temporary, target, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
            try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
                sync.sync(channel);
            }
        } catch (IOException e) {
            throw CommandException.io("cannot write " + file, e);
        }
    }

    private static void remove(Path temporary) throws CommandException {
        try {
            Files.deleteIfExists(temporary);
        } catch (IOException e) {
            throw CommandException.io("cannot remove " + temporary, e);
        }
    }
}
