package dev.raftd.server.network.tls;

import dev.raftd.server.base.disk.RealDisk;
import dev.raftd.tls.Pem;
import dev.raftd.tls.PemException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A value that is parsed from files, and again when their content changes. Keeps the last good value. Thread-safe.
final class ReloadedValue<T> {
    private static final Logger LOG = LoggerFactory.getLogger(ReloadedValue.class);

    /// A file and the option that names it.
    record SettingFile(String flag, Path path) {
        ByteBuffer read() throws TlsSetupException {
            try {
                return ByteBuffer.wrap(RealDisk.readSmallFile(path));
            } catch (IOException e) {
                throw problem("cannot be read: " + e.getMessage() + "; check the path and the file's permissions");
            }
        }

        /// @param text continues the file's name, and ends with the next step
        TlsSetupException problem(String text) {
            return new TlsSetupException(flag + ": " + path + " " + text);
        }

        <V> V parse(ByteBuffer content, PemReader<V> reader) throws TlsSetupException {
            try {
                byte[] bytes = new byte[content.remaining()];
                content.get(0, bytes);
                return reader.read(bytes);
            } catch (PemException e) {
                throw problem(String.valueOf(e.getMessage()));
            }
        }

        void check(ByteBuffer content, PemCheck check) throws TlsSetupException {
            var _ = parse(content, bytes -> {
                check.run(bytes);
                return bytes;
            });
        }
    }

    interface PemCheck {
        void run(byte[] content) throws PemException;
    }

    interface PemReader<V> {
        V read(byte[] content) throws PemException;
    }

    interface FilesParser<T> {
        /// @param before null at the start
        T parse(List<ByteBuffer> contents, @Nullable T before) throws TlsSetupException;
    }

    private final List<SettingFile> files;
    private final FilesParser<T> parser;
    /// A pipe can be read only once.
    private final boolean isReloadable;
    private List<ByteBuffer> contents;
    private volatile T value;
    private volatile @Nullable String problem;

    ReloadedValue(List<SettingFile> files, FilesParser<T> parser) throws TlsSetupException {
        this.files = files;
        this.parser = parser;
        contents = read(files);
        value = parser.parse(contents, null);
        isReloadable = files.stream().allMatch(file -> file.path().toFile().isFile());
        warnAboutSkippedBlocks();
    }

    private void warnAboutSkippedBlocks() {
        for (int i = 0; i < files.size(); i++) {
            try {
                files.get(i).check(contents.get(i), Pem::requireWellFormed);
            } catch (TlsSetupException e) {
                LOG.warn("skipping a block: {}", e.getMessage());
            }
        }
    }

    private static List<ByteBuffer> read(List<SettingFile> files) throws TlsSetupException {
        List<ByteBuffer> contents = new ArrayList<>();
        for (SettingFile file : files) {
            contents.add(file.read());
        }
        return contents;
    }

    /// Compares contents, because times and sizes do not reveal every change. Blocks.
    synchronized void reload() {
        if (!isReloadable) {
            return;
        }
        try {
            List<ByteBuffer> now = read(files);
            if (!now.equals(contents)) {
                for (int i = 0; i < files.size(); i++) {
                    files.get(i).check(now.get(i), Pem::requireComplete);
                }
                value = parser.parse(now, value);
                contents = now;
                warnAboutSkippedBlocks();
                LOG.info("reloaded {} {}", file().flag(), file().path());
            }
            problem = null;
        } catch (TlsSetupException e) {
            problem = e.getMessage();
        }
    }

    T value() {
        return value;
    }

    /// The first of the files.
    SettingFile file() {
        return files.getFirst();
    }

    /// Why the current content of the files is not in use; null if it is.
    @Nullable
    String problem() {
        return problem;
    }
}
