package dev.raftd.it.start;

import dev.raftd.api.ApiJson;
import dev.raftd.api.Member;
import dev.raftd.api.MembersResponse;
import dev.raftd.server.lifecycle.incarnation.Incarnation;
import dev.raftd.server.lifecycle.repair.PeerState;
import dev.raftd.server.lifecycle.repair.RepairAnswer;
import dev.raftd.server.store.log.Identity;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicInteger;

/// The peer port of a listed member, which gives the starting member `b` one of the answers in `start/table.txt`.
final class ScriptedPeer implements AutoCloseable {
    static final long OTHER_CLUSTER = 0xfeed;
    private static final long NEW_ID = 77;

    /// The senders of exit notices.
    final Set<String> notices = new ConcurrentSkipListSet<>();
    /// Counts the rounds of self-repair.
    final AtomicInteger surveys = new AtomicInteger();
    private final ServerSocketChannel port = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
    private final String answer;
    private final StartScene.Ids ids;
    private final Thread thread;
    private boolean hasGranted;

    ScriptedPeer(Path socket, String answer, StartScene.Ids ids) throws IOException {
        this.answer = answer;
        this.ids = ids;
        port.bind(UnixDomainSocketAddress.of(socket));
        thread = Thread.ofPlatform().daemon().start(this::serve);
    }

    private void serve() {
        String target = "";
        while (!target.equals("END")) {
            try (SocketChannel connection = port.accept()) {
                List<String> head = new BufferedReader(Channels.newReader(connection, StandardCharsets.UTF_8)).lines()
                        .takeWhile(line -> !line.isEmpty()).toList();
                target = head.isEmpty() ? "" : head.getFirst().replaceFirst("\\?.*| HTTP.*", "");
                Object body = respond(target, head);
                if (body != null && !answer.equals("silent")) {
                    String json = ApiJson.lenient().writeValueAsString(body);
                    connection.write(
                            StandardCharsets.UTF_8.encode("HTTP/1.1 200 OK\r\nContent-Length: " + json.length() + "\r\n\r\n" + json));
                }
            } catch (IOException | UncheckedIOException e) {
                // the member was killed during its request
            }
        }
    }

    private Object respond(String target, List<String> head) {
        boolean isWaiting = List.of("empty", "founding", "lost").contains(answer);
        long cluster = answer.startsWith("other") ? OTHER_CLUSTER : answer.equals("lost") ? 0 : ids.cluster();
        switch (target) {
            case "GET /raft/v1/cluster" -> {
                return isWaiting ? null : new MembersResponse(Identity.hex(cluster), 9, members(), null);
            }
            case "GET /raft/v1/repair" -> {
                surveys.incrementAndGet();
                return isWaiting
                        ? new PeerState(PeerState.Phase.valueOf(answer.toUpperCase(Locale.ROOT)), cluster, List.of(), null, 0)
                        : new PeerState(PeerState.Phase.RUNNING, cluster, members(),
                                answer.equals("twin") ? new Incarnation(5, 1, 5) : null,
                                answer.equals("ahead") ? 1_000 : 0, answer.equals("removed"));
            }
            case "POST /raft/v1/repair" -> {
                boolean isRemoved = answer.equals("removed") && !String.join("", head).contains("formerId%22%3A0");
                hasGranted = !isRemoved && !answer.equals("busy");
                return hasGranted
                        ? new RepairAnswer(RepairAnswer.Verdict.GRANTED, NEW_ID, "")
                        : new RepairAnswer(isRemoved ? RepairAnswer.Verdict.REMOVED : RepairAnswer.Verdict.WAIT, ids.of("b"), "it is busy");
            }
            case "POST /raft/v1/notice" -> head.stream().filter(line -> line.startsWith("Raftd-From"))
                    .forEach(line -> notices.add(line.replaceAll("\\D", "")));
            default -> {}
        }
        return null;
    }

    private List<Member> members() {
        List<Member> members = new ArrayList<>();
        members.add(new Member(ids.of("a"), "unix://a", "unix://client-a", false, !answer.equals("leaderless"), null, null, List.of()));
        members.add(new Member(ids.of("c"), "unix://c", "unix://client-c", false, false, null, null, List.of()));
        if (hasGranted || answer.equals("other-added")) {
            members.add(new Member(NEW_ID, "unix://b", null, true, false, null, null, List.of()));
        } else if (!answer.equals("other") && !answer.equals("removed")) {
            members.add(new Member(ids.of("b"), "unix://b", answer.endsWith("expects") ? null : "unix://client", false, false, null, null,
                    List.of()));
        }
        return members;
    }

    /// Returns once all earlier requests are handled.
    @Override
    public void close() throws IOException {
        try (port) {
            try (SocketChannel last = SocketChannel.open(port.getLocalAddress())) {
                last.write(StandardCharsets.UTF_8.encode("END"));
            }
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
