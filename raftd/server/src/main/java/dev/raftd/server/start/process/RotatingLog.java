package dev.raftd.server.start.process;

import dev.raftd.system.PrivateFiles;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.LocalDateTime;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Executor;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/// A log file that is renamed when it is full, with etcd's names: `etcd.log` becomes `etcd-2026-01-02T03-04-05.678.log`. One write never
/// spans two files. The caller serializes its calls.
public final class RotatingLog extends OutputStream {
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH-mm-ss.SSS", Locale.ROOT);

    /// @param daysMax  age at which a former file is deleted, 0 for no limit
    /// @param filesMax number of former files to keep, 0 for no limit
    /// @param clock    gives the time in their names
    public record Rotation(long bytesMax, int daysMax, int filesMax, boolean compresses, Clock clock) {}

    private final Path file;
    private final String stem;
    private final String extension;
    private final Rotation rotation;
    private final Executor background;
    private @Nullable OutputStream out;
    private long sizeBytes;
    private boolean isFailing;

    /// @param background compresses and deletes the former files, one task at a time
    public RotatingLog(Path path, Rotation rotation, Executor background) throws IOException {
        file = path.toAbsolutePath();
        this.rotation = rotation;
        this.background = background;
        String name = String.valueOf(file.getFileName());
        extension = name.contains(".") ? name.substring(name.lastIndexOf('.')) : "";
        stem = name.substring(0, name.length() - extension.length()) + "-";
        out = open();
        background.execute(this::tidy);
    }

    private OutputStream open() throws IOException {
        sizeBytes = Files.exists(file) ? Files.size(file) : 0;
        return PrivateFiles.append(file);
    }

    @Override
    public void write(int b) {
        write(new byte[]{(byte) b}, 0, 1);
    }

    /// Does not throw, because Logback would stop for good. After a failure, such as a full disk, the next line tries again.
    @Override
    public void write(byte[] bytes, int from, int length) {
        try {
            if (sizeBytes > 0 && sizeBytes + length > rotation.bytesMax) {
                rotate();
            }
            if (out == null) {
                out = open();
            }
            out.write(bytes, from, length);
            sizeBytes += length;
            isFailing = false;
        } catch (IOException e) {
            if (!isFailing) {
                report("cannot write or rotate", e);
            }
            isFailing = true;
        }
    }

    private void rotate() throws IOException {
        close();
        // the file may have been deleted, or may be a device
        if (Files.isRegularFile(file)) {
            LocalDateTime time = LocalDateTime.now(rotation.clock);
            while (Files.exists(former(TIME.format(time), "")) || Files.exists(former(TIME.format(time), ".gz"))) {
                time = time.plus(Duration.ofMillis(1));
            }
            Files.move(file, former(TIME.format(time), ""));
            PrivateFiles.createFile(file);
            background.execute(this::tidy);
        }
    }

    private Path former(String time, String suffix) {
        return file.resolveSibling(stem + time + extension + suffix);
    }

    private void tidy() {
        Pattern name = Pattern.compile(
                Pattern.quote(stem) + "(\\d{4}-\\d\\d-\\d\\dT\\d\\d-\\d\\d-\\d\\d\\.\\d{3})" + Pattern.quote(extension) + "(\\.gz)?");
        String oldest = rotation.daysMax == 0 ? "" : TIME.format(LocalDateTime.now(rotation.clock).minusDays(rotation.daysMax));
        try (Stream<Path> files = Files.list(file.getParent())) {
            List<String> times = files.map(path -> name.matcher(String.valueOf(path.getFileName()))).filter(Matcher::matches)
                    .map(match -> match.group(1)).distinct().sorted().toList();
            int surplus = rotation.filesMax == 0 ? 0 : times.size() - rotation.filesMax;
            for (int i = 0; i < times.size(); i++) {
                Path plain = former(times.get(i), "");
                Path compressed = former(times.get(i), ".gz");
                if (i < surplus || times.get(i).compareTo(oldest) < 0) {
                    Files.deleteIfExists(plain);
                    Files.deleteIfExists(compressed);
                } else if (rotation.compresses && Files.exists(plain)) {
                    compress(plain, compressed);
                }
            }
        } catch (IOException e) {
            report("cannot compress or delete the former files of", e);
        }
    }

    private static void compress(Path plain, Path compressed) throws IOException {
        // an earlier process may have ended halfway
        Files.deleteIfExists(compressed);
        try (OutputStream target = PrivateFiles.createStream(compressed); OutputStream gzip = new GZIPOutputStream(target)) {
            Files.copy(plain, gzip);
        }
        Files.delete(plain);
    }

    private void report(String fault, IOException cause) {
        System.err.println(JournalStream.ERR.mark(Level.ERROR,
                "raftd: io: " + fault + " the log " + file + ": " + cause + "; check the space and the permissions of its directory"));
    }

    @Override
    public void close() throws IOException {
        try (OutputStream _ = out) {
            out = null;
        }
    }
}
