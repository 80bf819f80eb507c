package dev.raftd.it;

import dev.raftd.api.MembersResponse;
import dev.raftd.api.Paths;
import dev.raftd.api.StatusResponse;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/// Several `raftd` processes on one machine.
public final class RealCluster implements AutoCloseable {
    /// The options of [#steady].
    public static final List<String> STEADY = List.of("--election", "4s", "--request-timeout", "60s");
    private static final Duration TIMEOUT = Duration.ofSeconds(180);

    final List<Member> members = new ArrayList<>();
    private final Path dir;
    private final List<String> peerUrls = new ArrayList<>();

    /// A condition that is polled because it depends on other processes.
    public interface Condition {
        boolean holds() throws IOException, InterruptedException;
    }

    /// Starts the members, and waits until they serve requests and know each other's client URLs.
    ///
    /// @param options further options of `raftd start` for all members
    public RealCluster(Path dir, int size, String... options) throws IOException {
        this(dir, size, Map.of(), options);
    }

    public RealCluster(Path dir, int size, Map<String, String> environment, String... options) throws IOException {
        this.dir = dir;
        List<Integer> ports = Dist.freePorts(2 * size);
        StringBuilder peers = new StringBuilder();
        for (int i = 0; i < size; i++) {
            peerUrls.add("http://127.0.0.1:" + ports.get(i));
            peers.append(i == 0 ? "" : ",").append(i + 1).append('=').append(peerUrls.get(i));
        }
        for (int i = 0; i < size; i++) {
            members.add(new Member(i + 1, peerUrls.get(i), ports.get(size + i), dir,
                    Stream.concat(Stream.of("--peers", peers.toString()), Stream.of(options)).toArray(String[]::new))
                    .withCommand(command -> command, environment));
        }
        start();
    }

    /// Starts members whose command lines the caller has chosen. No member can join them through this class.
    public RealCluster(Path dir, List<Member> members) throws IOException {
        this.dir = dir;
        this.members.addAll(members);
        start();
    }

    private void start() throws IOException {
        try {
            for (Member member : members) {
                member.start();
            }
            awaitLeader();
            awaitAnnouncements();
        } catch (IOException | AssertionError e) {
            close();
            throw e;
        }
    }

    /// A cluster for tests that expect one leader throughout, and an answer to every request. Its timeouts outlast the stalls of a busy
    /// machine.
    public static RealCluster steady(Path dir, int size, String... options) throws IOException {
        return new RealCluster(dir, size, Stream.concat(STEADY.stream(), Stream.of(options)).toArray(String[]::new));
    }

    /// Two members are enough to elect a leader, so the third may still be starting.
    private void awaitAnnouncements() {
        for (Member member : members) {
            member.awaitStartOrExit();
            await("member " + member.id + " to know all client URLs", () -> member.get(Paths.MEMBERS, MembersResponse.class).members()
                    .stream().filter(m -> m.clientUrl() != null).count() == members.size());
            member.warmUp();
        }
    }

    /// Creates a process that can join. Before it starts, the cluster must add it as a member with its peer URL.
    Member joining(long id) {
        List<Integer> ports = Dist.freePorts(2);
        String peerUrl = "http://127.0.0.1:" + ports.get(0);
        peerUrls.add(peerUrl);
        Member member = new Member(id, peerUrl, ports.get(1), dir, "--join", String.join(",", peerUrls.subList(0, peerUrls.size() - 1)));
        members.add(member);
        return member;
    }

    String peerUrl(Member member) {
        return peerUrls.get(members.indexOf(member));
    }

    public List<Member> members() {
        return members;
    }

    /// Waits for a leader and returns it.
    public Member awaitLeader() {
        List<Member> found = new ArrayList<>();
        await("a leader", () -> {
            found.clear();
            long term = -1;
            for (Member member : members) {
                StatusResponse status = statusOrNull(member);
                if (status != null && status.raft().role().equals("StateLeader") && status.raft().term() > term) {
                    term = status.raft().term();
                    found.clear();
                    found.add(member);
                }
            }
            return !found.isEmpty();
        });
        return found.getFirst();
    }

    static StatusResponse statusOrNull(Member member) throws InterruptedException {
        try {
            return member.isRunning() ? member.status() : null;
        } catch (IOException e) {
            return null;
        }
    }

    /// Waits until all running members have applied the index.
    void awaitApplied(long index) {
        for (Member member : members) {
            if (member.isRunning()) {
                await("member " + member.id + " to apply " + index, () -> {
                    StatusResponse status = statusOrNull(member);
                    return status != null && status.log().applied() >= index;
                });
            }
        }
    }

    /// Polls the condition until it holds.
    void await(String what, Condition condition) {
        await(what, condition, this::outputs);
    }

    public static void await(String what, Condition condition, Callable<String> outputs) {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        try {
            while (!condition.holds()) {
                if (System.nanoTime() > deadline) {
                    throw new AssertionError("timeout while waiting for " + what + "\n" + quietly(outputs));
                }
                LockSupport.parkNanos(20_000_000);
            }
        } catch (IOException e) {
            throw new AssertionError("while waiting for " + what + "\n" + quietly(outputs), e);
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    String outputs() {
        return Member.outputs(members);
    }

    static String quietly(Callable<String> text) {
        try {
            return text.call();
        } catch (Exception e) {
            return e.toString();
        }
    }

    @Override
    public void close() {
        for (Member member : members) {
            member.close();
        }
    }
}
