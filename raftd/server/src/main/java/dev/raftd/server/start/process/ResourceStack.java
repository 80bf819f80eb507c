package dev.raftd.server.start.process;

import java.io.Closeable;
import java.util.ArrayDeque;
import java.util.Deque;
import org.slf4j.LoggerFactory;

/// Resources opened so far. Closes them in reverse order.
public final class ResourceStack implements Closeable {
    private final Deque<AutoCloseable> resources = new ArrayDeque<>();

    public <T extends AutoCloseable> T add(T resource) {
        resources.push(resource);
        return resource;
    }

    /// Leaves a resource open, because it has another owner from now on.
    public void release(AutoCloseable resource) {
        resources.remove(resource);
    }

    /// Like [#close], but stops at the first failure.
    public void closeOrThrow() throws Exception {
        while (!resources.isEmpty()) {
            resources.pop().close();
        }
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
