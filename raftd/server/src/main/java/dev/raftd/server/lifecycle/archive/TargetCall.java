package dev.raftd.server.lifecycle.archive;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/// A call of a target that runs while its caller does something else.
final class TargetCall<T> {
    /// The most calls that one caller has in flight.
    static final int PARALLEL_MAX = 16;

    private final FutureTask<T> task;

    TargetCall(ArchiveTarget target, Callable<T> call) {
        task = new FutureTask<>(call);
        target.executor().execute(task);
    }

    T result() throws IOException {
        try {
            return task.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        } catch (ExecutionException e) {
            switch (e.getCause()) {
                case IOException failure -> throw failure;
                case Error error -> throw error;
                case null, default -> throw new IllegalStateException(e);
            }
        }
    }

    /// Deletes the first file before the others, and stops after a failure.
    static void deleteAll(ArchiveTarget target, List<String> names) throws IOException {
        for (int from = 0, to = 1; from < names.size(); from = to, to = Math.min(names.size(), to + PARALLEL_MAX)) {
            List<TargetCall<String>> calls = new ArrayList<>();
            for (String name : names.subList(from, to)) {
                calls.add(new TargetCall<>(target, () -> {
                    target.delete(name);
                    return name;
                }));
            }
            for (TargetCall<String> call : calls) {
                call.result();
            }
        }
    }
}
