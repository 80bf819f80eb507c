package dev.raftd.server;

import java.io.Closeable;
import java.util.ArrayDeque;
import java.util.Deque;
import org.slf4j.LoggerFactory;

/// Resources opened so far. Closes them in reverse order unless [#keep] is called.
public final class ResourceStack implements Closeable {
    private final Deque<AutoCloseable> resources = new ArrayDeque<>();

    public <T extends AutoCloseable> T add(T resource) {
        resources.push(resource);
        return resource;
    }

    /// Leaves the resources open. Call this after opening the last one; the caller is then responsible for closing them.
    public void keep() {
        resources.clear();
    }

    @Override
    public void close() {
        while (!resources.isEmpty()) {
            try {
                resources.pop().close();
            } catch (Exception e) {
                LoggerFactory.getLogger(ResourceStack.class).warn("cannot close a resource after a failed start", e);
            }
        }
    }
}
