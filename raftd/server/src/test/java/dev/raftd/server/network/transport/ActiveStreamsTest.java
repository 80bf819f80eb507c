package dev.raftd.server.network.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.server.lifecycle.incarnation.Incarnation;
import dev.raftd.server.lifecycle.incarnation.IncarnationHistory;
import dev.raftd.server.store.kv.FormatLevel;
import java.util.List;
import org.junit.jupiter.api.Test;

class ActiveStreamsTest {
    private final ActiveStreams streams = new ActiveStreams();
    private int disconnects;

    private ActiveStreams.PeerStream open(long run, long number) {
        IncarnationHistory sender = new IncarnationHistory(new Incarnation(7, run, run), List.of());
        return streams.open(new Handshake(Handshake.VERSION, TestPeer.CLUSTER, 1, 2, sender, number, null, FormatLevel.BASE, "", 0),
                () -> disconnects++);
    }

    @Test
    void aNewerConnectionReplacesTheOlderOne() {
        ActiveStreams.PeerStream old = open(1, 5);
        assertThat(open(1, 5)).isNull();
        assertThat(open(1, 6)).isNotNull();
        assertThat(old.isSuperseded()).isTrue();
        assertThat(disconnects).isEqualTo(1);
    }

    @Test
    void aLateHandshakeOfAnEarlierProcessDoesNotReplaceTheNewOne() {
        assertThat(open(1, 5)).isNotNull();
        ActiveStreams.PeerStream successor = open(2, 1);
        assertThat(open(1, 6)).isNull();
        assertThat(successor.isSuperseded()).isFalse();
    }
}
