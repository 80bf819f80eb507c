package dev.raftd.server.lifecycle.archive;

import java.io.IOException;
import java.io.InputStream;
import java.util.concurrent.Executor;
import java.util.function.Predicate;

/// The part of a target that lies below a folder.
record FolderTarget(ArchiveTarget whole, String root) implements ArchiveTarget {
    private String path(String name) {
        return root + "/" + name;
    }

    @Override
    public String location() {
        return whole.location() + "/" + root;
    }

    @Override
    public void list(String folder, String after, Predicate<StoredFile> visitor) throws IOException {
        whole.list(path(folder), after.isEmpty() ? "" : path(after),
                file -> visitor.test(new StoredFile(file.name().substring(root.length() + 1), file.sizeBytes())));
    }

    @Override
    public InputStream read(String name) throws IOException {
        return whole.read(path(name));
    }

    @Override
    public boolean create(String name, long sizeBytes, InputStream content) throws IOException {
        return whole.create(path(name), sizeBytes, content);
    }

    @Override
    public void delete(String name) throws IOException {
        whole.delete(path(name));
    }

    @Override
    public void deleteUnfinished(String folder) throws IOException {
        whole.deleteUnfinished(path(folder));
    }

    @Override
    public Executor executor() {
        return whole.executor();
    }

    @Override
    public void pause(long millis) throws IOException {
        whole.pause(millis);
    }
}
