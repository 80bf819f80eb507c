package dev.raftd.server.network.transport;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/// Asks several members at once, and returns one answer for each, in the order of the members.
public final class FanOut {
    /// @param value   null if the member sent none
    /// @param failure why the request failed; null if it did not
    public record PeerAnswer<M, T>(M member, @Nullable T value, @Nullable Throwable failure) {}

    @FunctionalInterface
    public interface BlockingRequest<M, T> {
        @Nullable
        T send(M member) throws IOException;
    }

    private FanOut() {}

    /// Runs each request on a virtual thread, and waits no longer than the timeout. A late request continues until its own timeout, so
    /// that a notice still arrives. An unchecked exception is a bug, and does not count as a silent member.
    public static <M, T> List<PeerAnswer<M, T>> ask(Collection<M> members, Duration timeout, BlockingRequest<M, T> request)
            throws InterruptedException {
        CompletableFuture<IOException> deadline = new CompletableFuture<>();
        CompletableFuture<List<PeerAnswer<M, T>>> all = gather(members.stream().map(member -> start(member, request, deadline)).toList());
        try {
            return all.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            deadline.complete(new InterruptedIOException("no answer within " + timeout.toMillis() + " ms"));
            return all.join();
        } catch (ExecutionException e) {
            throw new CompletionException(e.getCause());
        }
    }

    /// For callers that must not block. Each request needs its own deadline.
    public static <A> CompletableFuture<List<A>> gather(List<CompletableFuture<A>> answers) {
        return CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new))
                .thenApply(_ -> answers.stream().map(CompletableFuture::join).toList());
    }

    private static <M, T> CompletableFuture<PeerAnswer<M, T>> start(M member, BlockingRequest<M, T> request,
            CompletableFuture<IOException> deadline) {
        CompletableFuture<PeerAnswer<M, T>> answer = deadline.thenApply(late -> new PeerAnswer<>(member, null, late));
        Thread.ofVirtual().name("fan-out").start(() -> {
            try {
                answer.complete(new PeerAnswer<>(member, request.send(member), null));
            } catch (IOException e) {
                answer.complete(new PeerAnswer<>(member, null, e));
            } catch (RuntimeException e) {
                if (!answer.completeExceptionally(e)) {
                    // the caller has stopped waiting
                    throw e;
                }
            }
        });
        return answer;
    }
}
