package dev.raftd.simulation.disk;

import dev.raftd.server.base.disk.Disk;
import dev.raftd.server.base.disk.DiskException;
import dev.raftd.server.base.disk.DiskFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// An in-memory disk that fails on demand, and can lose individual unsynced sectors and directory entries in a crash.
///
/// Operations that change something or make it durable are counted across all directories. A crash or fault is either scheduled for a
/// specific operation or injected by a [Device].
public final class SimDisk implements Disk {
    /// Thrown when the machine or the process has ended. It is an [Error], so that the code under test does not catch it accidentally.
    public static final class Crash extends Error {
        private static final long serialVersionUID = 1L;

        public Crash() {
            super("power cut", null, false, false);
        }
    }

    /// Injects errors and delays into operations.
    public interface Device {
        /// Called before a write.
        ///
        /// @return maximum number of bytes to write
        int writing(int length) throws IOException;

        void reading() throws IOException;

        /// Called after a read, whose bytes are the last `length` ones before the buffer's position.
        default void read(ByteBuffer buffer, int length) {}

        /// Called while a file is synced. If it throws an [IOException], the unsynced data is lost.
        void syncing() throws IOException;

        Device HEALTHY = new Device() {
            @Override
            public int writing(int length) {
                return length;
            }

            @Override
            public void reading() {
                // no fault
            }

            @Override
            public void syncing() {
                // no fault
            }
        };
    }

    private sealed interface NameChange {
        record Create(String name, SimFile file) implements NameChange {}

        record Rename(String from, String to) implements NameChange {}

        record FileDeletion(String name) implements NameChange {}

        record MakeDirectory(String name, SimDisk directory) implements NameChange {}
    }

    private final SimMachine machine;
    private final String path;
    private final TreeMap<String, SimFile> files = new TreeMap<>();
    private final TreeMap<String, SimDisk> directories = new TreeMap<>();
    private final TreeMap<String, SimFile> durableFiles = new TreeMap<>();
    private final TreeMap<String, SimDisk> durableDirectories = new TreeMap<>();
    private final List<NameChange> pending = new ArrayList<>();
    private final Set<String> locked = new TreeSet<>();
    private boolean isAway;

    public SimDisk() {
        this(new SimMachine(), "/sim");
    }

    private SimDisk(SimMachine machine, String path) {
        this.machine = machine;
        this.path = path;
        machine.root = machine.root == null ? this : machine.root;
    }

    public long operations() {
        return machine.operations;
    }

    /// Schedules a power failure or kill during an operation; call [#crash] or [#killProcess] next.
    public SimDisk crashAt(long operation) {
        machine.crashAt = operation;
        return this;
    }

    /// Makes an operation fail with EIO.
    public SimDisk failAt(long operation) {
        machine.failAt = operation;
        return this;
    }

    /// Makes an operation fail because the disk is full.
    public SimDisk fullAt(long operation) {
        machine.fullAt = operation;
        return this;
    }

    /// Releases the lock after its process has ended, while the machine keeps running.
    public void unlock() {
        locked.clear();
    }

    /// Makes all further operations fail.
    public void powerOff() {
        machine.crashed = true;
    }

    /// Kills the process: its open files become unusable, but its writes remain in the page cache.
    ///
    /// @return the same disk, as the next process sees it
    public SimDisk killProcess() {
        SimDisk next = transferTo(new SimMachine(machine));
        machine.crashed = true;
        return next;
    }

    private SimDisk transferTo(SimMachine next) {
        SimDisk disk = new SimDisk(next, path);
        Map<SimDisk, SimDisk> transferred = new IdentityHashMap<>();
        UnaryOperator<SimDisk> transfer = directory -> transferred.computeIfAbsent(directory, d -> d.transferTo(next));
        disk.files.putAll(files);
        disk.durableFiles.putAll(durableFiles);
        directories.forEach((name, directory) -> disk.directories.put(name, transfer.apply(directory)));
        durableDirectories.forEach((name, directory) -> disk.durableDirectories.put(name, transfer.apply(directory)));
        for (NameChange change : pending) {
            disk.pending.add(change instanceof NameChange.MakeDirectory m
                    ? new NameChange.MakeDirectory(m.name, transfer.apply(m.directory))
                    : change);
        }
        return disk;
    }

    public void device(Device device) {
        machine.device = device;
    }

    /// Limits the total size of all files.
    public SimDisk bytesMax(long bytes) {
        machine.bytesMax = bytes;
        return this;
    }

    /// Makes every read fail with EIO.
    public SimDisk failReads(boolean fails) {
        machine.failsReads = fails;
        return this;
    }

    /// Limits the size of a single write.
    public SimDisk writeBytesMax(int bytes) {
        machine.writeBytesMax = bytes;
        return this;
    }

    public int openFiles() {
        return machine.openFiles.size();
    }

    /// Number of open files that no longer have a name. Their space is not free yet.
    public long deletedOpenFiles() {
        return machine.openFiles.stream().filter(file -> !contains(file)).count();
    }

    private boolean contains(SimFile file) {
        return files.containsValue(file) || directories.values().stream().anyMatch(directory -> directory.contains(file));
    }

    /// Returns a matching file whose directory entry is not durable, or else the last matching file if it has unsynced data, or else null.
    /// Unsynced data in earlier log files does not matter, because it can only come after the file's last record.
    public @Nullable String findDirtyFile(Predicate<String> name) {
        for (String changed : pendingNames()) {
            if (name.test(changed) && files.containsKey(changed) && durableFiles.get(changed) != files.get(changed)) {
                return changed;
            }
        }
        for (Map.Entry<String, SimFile> e : files.descendingMap().entrySet()) {
            if (name.test(e.getKey())) {
                return e.getValue().isDirty() ? e.getKey() : null;
            }
        }
        return null;
    }

    /// The only names in which the durable files can differ from the visible ones.
    private List<String> pendingNames() {
        List<String> names = new ArrayList<>();
        for (NameChange change : pending) {
            switch (change) {
                case NameChange.Create c -> names.add(c.name);
                case NameChange.Rename r -> Collections.addAll(names, r.from, r.to);
                case NameChange.FileDeletion d -> names.add(d.name);
                case NameChange.MakeDirectory _ -> {}
            }
        }
        return names;
    }

    /// Returns the disk as the next process would find it after a crash. This disk does not change.
    public SimDisk crash(SplittableRandom random) {
        return crash(new SimMachine(), random);
    }

    private SimDisk crash(SimMachine next, SplittableRandom random) {
        TreeMap<String, SimFile> names = new TreeMap<>(durableFiles);
        TreeMap<String, SimDisk> subdirs = new TreeMap<>(durableDirectories);
        int draw = random.nextInt(4);
        int kept = draw == 0 ? 0 : draw == 1 ? pending.size() : random.nextInt(pending.size() + 1);
        pending.subList(0, kept).forEach(change -> apply(change, names, subdirs));
        SimDisk disk = new SimDisk(next, path);
        names.forEach((name, file) -> disk.put(name, file.crash(random)));
        subdirs.forEach((name, directory) -> {
            SimDisk remaining = directory.crash(next, random);
            disk.directories.put(name, remaining);
            disk.durableDirectories.put(name, remaining);
        });
        return disk;
    }

    /// A copy whose data is completely durable.
    public SimDisk copy() {
        return copy(new SimMachine());
    }

    private SimDisk copy(SimMachine next) {
        SimDisk disk = new SimDisk(next, path);
        files.forEach((name, file) -> disk.put(name, new SimFile(file.content())));
        directories.forEach((name, directory) -> {
            SimDisk copied = directory.copy(next);
            disk.directories.put(name, copied);
            disk.durableDirectories.put(name, copied);
        });
        return disk;
    }

    private void put(String name, SimFile file) {
        files.put(name, file);
        durableFiles.put(name, file);
    }

    /// Gives tests direct access to a file.
    public SimFile file(String name) {
        return files.get(name);
    }

    public SimDisk subdirectory(String name) {
        return directories.get(name);
    }

    /// Replaces a file's contents durably.
    public void replace(String name, byte[] content) {
        put(name, new SimFile(content));
    }

    /// The files whose directory entries are durable. Their contents may not be.
    public Map<String, SimFile> durableFiles() {
        return durableFiles;
    }

    public Map<String, byte[]> contents() {
        Map<String, byte[]> all = new TreeMap<>();
        files.forEach((name, file) -> all.put(name, file.content()));
        directories.forEach((name, directory) -> directory.contents().forEach((child, bytes) -> all.put(name + "/" + child, bytes)));
        return all;
    }

    private static void apply(NameChange change, TreeMap<String, SimFile> names, TreeMap<String, SimDisk> subdirs) {
        switch (change) {
            case NameChange.Create c -> names.put(c.name(), c.file());
            case NameChange.Rename r -> rename(r, names, subdirs);
            case NameChange.FileDeletion d -> names.remove(d.name());
            case NameChange.MakeDirectory m -> subdirs.put(m.name(), m.directory());
        }
    }

    private static void rename(NameChange.Rename r, TreeMap<String, SimFile> names, TreeMap<String, SimDisk> subdirs) {
        if (subdirs.containsKey(r.from())) {
            subdirs.put(r.to(), subdirs.remove(r.from()));
        } else {
            names.put(r.to(), names.remove(r.from()));
        }
    }

    private void change(NameChange change) {
        apply(change, files, directories);
        pending.add(change);
    }

    @Override
    public DiskFile open(String name, OpenMode mode) throws IOException {
        machine.requireUp();
        if (mode == OpenMode.CREATE) {
            machine.begin();
            change(new NameChange.Create(name, new SimFile()));
            machine.crashIfDue();
        }
        SimFile file = files.get(name);
        if (file == null) {
            throw new DiskException(DiskException.DiskFaultKind.MISSING, path(name));
        }
        return new SimOpenFile(machine, file);
    }

    @Override
    public void rename(String from, String to) throws IOException {
        machine.begin();
        if (!files.containsKey(from) && !directories.containsKey(from)) {
            throw new DiskException(DiskException.DiskFaultKind.MISSING, path(from));
        }
        if (directories.containsKey(from) && directories.containsKey(to) && !directories.get(to).contents().isEmpty()) {
            throw new IOException("Directory not empty");
        }
        change(new NameChange.Rename(from, to));
        machine.crashIfDue();
    }

    @Override
    public void delete(String name) throws IOException {
        machine.begin();
        if (!files.containsKey(name)) {
            throw new DiskException(DiskException.DiskFaultKind.MISSING, path(name));
        }
        change(new NameChange.FileDeletion(name));
        machine.crashIfDue();
    }

    @Override
    public boolean hasHardLinks(String name) {
        return false;
    }

    @Override
    public @Nullable Object fileKey(String name) {
        return isAway ? null : files.get(name);
    }

    /// Deletes files in all directories, as another process would.
    public void deleteAll(Predicate<String> name) {
        files.keySet().removeIf(name);
        durableFiles.keySet().removeIf(name);
        directories.values().forEach(directory -> directory.deleteAll(name));
    }

    /// Makes the path lead to none of the files, or to the same ones again.
    public void moveAway(boolean away) {
        isAway = away;
        directories.values().forEach(directory -> directory.moveAway(away));
    }

    /// Deletes everything, as another process would, and puts the files of `other` in its place. Open files stay usable.
    public void replaceAllWith(SimDisk other) {
        files.clear();
        durableFiles.clear();
        pending.clear();
        other.files.forEach((name, file) -> replace(name, file.content()));
        directories.forEach((name, directory) -> directory.replaceAllWith(other.directories.getOrDefault(name, new SimDisk())));
    }

    @Override
    public List<FileSize> list() {
        machine.requireUp();
        List<FileSize> list = new ArrayList<>(files.size());
        files.forEach((name, file) -> list.add(new FileSize(name, file.size())));
        return list;
    }

    @Override
    public void sync() throws IOException {
        machine.begin();
        machine.crashIfDue();
        pendingNames().forEach(name -> durableFiles.compute(name, (_, _) -> files.get(name)));
        durableDirectories.clear();
        durableDirectories.putAll(directories);
        pending.clear();
    }

    @Override
    public Disk directory(String name) throws IOException {
        machine.requireUp();
        if (!directories.containsKey(name)) {
            machine.begin();
            change(new NameChange.MakeDirectory(name, new SimDisk(machine, path + "/" + name)));
            machine.crashIfDue();
        }
        return directories.get(name);
    }

    @Override
    public long freeBytes() {
        return machine.bytesMax - machine.usedBytes();
    }

    public long usedBytes() {
        long sum = 0;
        for (SimFile file : files.values()) {
            sum += file.size();
        }
        for (SimDisk directory : directories.values()) {
            sum += directory.usedBytes();
        }
        return sum;
    }

    @Override
    public @Nullable Closeable lock(String name) {
        machine.requireUp();
        return locked.add(name) ? () -> locked.remove(name) : null;
    }

    @Override
    public String path(String name) {
        return path + "/" + name;
    }
}
