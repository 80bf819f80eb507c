package dev.raftd.server.start.startup;

import dev.raftd.server.lifecycle.repair.PeerState;
import dev.raftd.server.network.transport.FanOut;
import dev.raftd.server.network.transport.PeerDialer;
import dev.raftd.server.network.transport.RepairClient;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/// Asks other members for their state, in parallel. Thread-safe.
final class RepairSurvey {
    private final PeerDialer dialer;
    private final Map<String, String> failures = new ConcurrentHashMap<>();

    RepairSurvey(PeerDialer dialer) {
        this.dialer = dialer;
    }

    /// The answers by peer URL.
    ///
    /// @param id the member that the others should look up
    Map<String, PeerState> ask(List<String> urls, long id) throws InterruptedException {
        Map<String, PeerState> answers = new HashMap<>();
        // also limits the wait for name servers
        Duration timeout = Duration.ofMillis(dialer.timeouts().handshakeMillis());
        for (var answer : FanOut.ask(urls, timeout, url -> RepairClient.state(dialer, url, id, dialer.timeouts().responseMillis()))) {
            if (answer.value() != null) {
                answers.put(answer.member(), answer.value());
                failures.remove(answer.member());
            } else if (answer.failure() != null) {
                failures.put(answer.member(), String.valueOf(answer.failure().getMessage()));
            }
        }
        return Map.copyOf(answers);
    }

    /// Why members did not answer, as a suffix for a log line.
    String failures() {
        return new TreeMap<>(failures).entrySet().stream().map(e -> " (" + e.getKey() + ": " + e.getValue() + ")")
                .collect(Collectors.joining());
    }
}
