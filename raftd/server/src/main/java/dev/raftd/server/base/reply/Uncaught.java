package dev.raftd.server.base.reply;

import dev.raftd.InvariantError;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// Keeps executors, futures and `catch` blocks from swallowing failures. It passes them to the thread's handler for uncaught exceptions,
/// which in a member is that of [#install].
public final class Uncaught {
    /// A chain of causes can be a cycle.
    private static final int CAUSES_MAX = 32;

    private Uncaught() {}

    /// From now on, a broken invariant on any thread halts the member. Any other failure ends only its task, and is logged.
    public static void install(Consumer<InvariantError> halt) {
        Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> {
            InvariantError broken = brokenInvariant(failure);
            if (broken != null) {
                halt.accept(broken);
            } else {
                LoggerFactory.getLogger(Uncaught.class).error("a task failed on the thread '{}'", thread.getName(), failure);
            }
        });
    }

    /// Call it first wherever the member continues after an [Error]. If an invariant is broken, it does not return.
    public static void haltIfBroken(Throwable caught) {
        InvariantError broken = brokenInvariant(caught);
        if (broken != null) {
            report(broken);
            throw broken;
        }
    }

    /// For a task whose executor would keep the failure in a future, or only log it. A periodic task runs again.
    public static Runnable reporting(Runnable task) {
        return () -> {
            try {
                task.run();
            } catch (RuntimeException | Error failure) {
                report(failure);
            }
        };
    }

    /// For the last stage of a chain, whose result no caller reads. An executor that has shut down is no failure.
    public static void watch(CompletionStage<?> last) {
        var _ = last.whenComplete((_, failure) -> {
            if (failure != null && !(failure.getCause() instanceof RejectedExecutionException)) {
                report(failure);
            }
        });
    }

    /// Runs an action with the value or the failure of a stage, and reports only a failure of the action.
    public static <T> void whenComplete(CompletionStage<T> stage, BiConsumer<@Nullable T, @Nullable Throwable> action) {
        watch(stage.handle((value, failure) -> {
            action.accept(value, failure);
            return true;
        }));
    }

    private static void report(Throwable failure) {
        Thread thread = Thread.currentThread();
        thread.getUncaughtExceptionHandler().uncaughtException(thread, failure);
    }

    private static @Nullable InvariantError brokenInvariant(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause).limit(CAUSES_MAX).filter(InvariantError.class::isInstance)
                .map(InvariantError.class::cast).findFirst().orElse(null);
    }
}
