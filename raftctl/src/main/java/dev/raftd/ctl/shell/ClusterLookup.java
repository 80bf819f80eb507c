package dev.raftd.ctl.shell;

import dev.raftd.MemberIds;
import dev.raftd.api.Bytes;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.Member;
import dev.raftd.api.StatusResponse.RaftLogStatus;
import dev.raftd.api.StatusResponse;
import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.NetworkClock;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.service.AuthClient;
import dev.raftd.ctl.client.service.InspectClient;
import dev.raftd.ctl.client.service.KeyClient;
import dev.raftd.ctl.client.service.MemberClient;
import dev.raftd.ctl.client.service.MemberNames;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Requests that the shell sends for its prompt and completion. They run on separate threads, so the shell can stop waiting for them long
/// before their timeout. The waits are measured on the [NetworkClock].
final class ClusterLookup implements AutoCloseable {
    /// Longer than [#PROMPT_WAIT], because the member may have to complete a handshake and verify a password.
    private static final Duration FIRST_PROMPT_WAIT = Duration.ofSeconds(2);
    private static final Duration PROMPT_WAIT = Duration.ofMillis(150);
    /// After a leadership transfer, the connected member may learn of the new leader slightly later than the client.
    private static final int LEADER_POLLS = 15;
    private static final long LEADER_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final Duration COMPLETION_WAIT = Duration.ofSeconds(2);
    private static final Duration COMPLETION_HEDGE_WINDOW = Duration.ofMillis(500);
    private static final int KEYS_MAX = 200;
    private static final int FAULTS_COLUMNS_MAX = 20;

    private final Cluster cluster;
    private final Cluster completion;
    private final Supplier<ShellState> state;
    private final ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor();
    private @Nullable Future<?> promptRequest;

    ClusterLookup(Cluster cluster) {
        this(cluster, () -> ShellState.NONE);
    }

    ClusterLookup(Cluster cluster, Supplier<ShellState> state) {
        this.state = state;
        this.cluster = cluster;
        completion = cluster.hedgingWithin(COMPLETION_HEDGE_WINDOW);
    }

    /// `raft 1* (c=120 a=120)> ` on the leader, `raft 1 (lead 2, c=120 a=118)> ` on another member. Waits briefly for the text.
    Prompt prompt() {
        Duration wait = promptRequest == null ? FIRST_PROMPT_WAIT : PROMPT_WAIT;
        if (promptRequest != null) {
            promptRequest.cancel(true);
        }
        CompletableFuture<String> text = new CompletableFuture<>();
        ShellState now = state.get();
        ShellState.Connection chosen = now.connection();
        Cluster members = chosen == null ? cluster.hedgingWithin(wait) : cluster.with(List.of(chosen.endpoint()), cluster.timeout());
        String unreachable = "raft " + (chosen == null ? "" : chosen.label() + " ") + "(unreachable)> ";
        String faults = faultsPrefix(now.faults());
        AtomicReference<String> provisional = new AtomicReference<>(unreachable);
        promptRequest = executor
                .submit(() -> text.completeAsync(() -> faults + promptText(members, unreachable, provisional), Runnable::run));
        var _ = await(wait, text);
        return new Prompt(faults + provisional.get(), text);
    }

    /// Counts the faults if their list would leave too little room for a command. `status` lists them.
    static String faultsPrefix(List<String> faults) {
        String list = String.join("; ", faults);
        boolean isTooLong = faults.size() > 1 && list.length() > FAULTS_COLUMNS_MAX;
        return faults.isEmpty() ? "" : "[" + (isTooLong ? faults.size() + " faults" : list) + "] ";
    }

    private static String promptText(Cluster members, String unreachable, AtomicReference<String> provisional) {
        try {
            StatusResponse status = new InspectClient(members).status();
            UnaryOperator<String> names = MemberNames.onDemand(members);
            for (int i = 0; i < LEADER_POLLS && status.raft().lead() == 0; i++) {
                provisional.set(names.apply(prompt(status)));
                LockSupport.parkNanos(LEADER_POLL_NANOS);
                status = new InspectClient(members).status();
            }
            return names.apply(prompt(status));
        } catch (RequestException e) {
            if (e.is(ErrorCode.UNAUTHENTICATED) || e.is(ErrorCode.PERMISSION_DENIED)) {
                return "raft (not logged in)> ";
            }
            return e.problem().code().equals(RequestException.TLS_FAILED) ? "raft (TLS failed)> " : unreachable;
        }
    }

    static String prompt(StatusResponse status) {
        RaftLogStatus log = status.log();
        boolean isLeader = status.raft().lead() == status.self().id();
        String lead = status.raft().lead() == 0 ? "no leader, " : "lead " + Long.toUnsignedString(status.raft().lead()) + ", ";
        return "raft " + Long.toUnsignedString(status.self().id()) + (isLeader ? "* (" : " (" + lead) + "c=" + log.committed() + " a="
                + log.applied()
                + ")> ";
    }

    /// The words that can name a member.
    List<String> memberIds() {
        List<String> known = candidates(() -> {
            List<Member> members = new MemberClient(completion).list().members();
            MemberNames names = new MemberNames(members);
            return members.stream().map(member -> names.label(member.id())).toList();
        });
        List<String> started = state.get().devIds().stream().map(MemberIds::text).toList();
        return Stream.of(known, started, known.isEmpty() ? known : List.of(MemberNames.LEADER)).flatMap(List::stream).distinct().toList();
    }

    /// Empty unless the user has the role root.
    List<String> users() {
        return candidates(() -> AuthClient.names(new AuthClient(completion).users(), "users"));
    }

    /// Empty unless the user has the role root.
    List<String> roles() {
        return candidates(() -> AuthClient.names(new AuthClient(completion).roles(), "roles"));
    }

    /// The keys that start with the prefix and are valid UTF-8.
    List<String> keys(String prefix) {
        return candidates(
                () -> new KeyClient(completion).range(Bytes.utf8(prefix), KEYS_MAX, true).kvs().stream().map(kv -> kv.key().asUtf8())
                        .filter(Objects::nonNull).toList());
    }

    private List<String> candidates(Callable<List<String>> request) {
        Future<List<String>> future = executor.submit(request);
        List<String> candidates = await(COMPLETION_WAIT, future);
        future.cancel(true);
        return candidates == null ? List.of() : candidates;
    }

    /// Null if the request has failed or is still running.
    private <T> @Nullable T await(Duration wait, Future<T> request) {
        try {
            return cluster.clock().await(wait, nanos -> poll(request, nanos)) == null ? null : request.get();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RequestException) {
                return null;
            }
            throw new IllegalStateException("unexpected failure of a request", e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return null;
        }
    }

    /// Returns the request once it has ended, and null after the timeout.
    private static <T> @Nullable Future<T> poll(Future<T> request, long timeoutNanos) throws InterruptedException {
        try {
            request.get(timeoutNanos, TimeUnit.NANOSECONDS);
            return request;
        } catch (ExecutionException e) {
            return request;
        } catch (TimeoutException e) {
            return null;
        }
    }

    @Override
    public void close() {
        executor.shutdownNow();
    }
}
