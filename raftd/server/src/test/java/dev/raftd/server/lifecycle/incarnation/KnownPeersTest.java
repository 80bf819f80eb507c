package dev.raftd.server.lifecycle.incarnation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.raftd.server.lifecycle.incarnation.KnownPeers.HandshakeVerdict;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KnownPeersTest {
    private static final IncarnationHistory SELF = new IncarnationHistory(new Incarnation(10, 4, 44), List.of(43L, 42L));

    private byte[] storage = {};

    private KnownPeers knownPeers() {
        return new KnownPeers(SELF, storage, bytes -> storage = bytes);
    }

    /// Parses `DIRECTORY_ID/START_COUNT/START_ID`, optionally followed by the ids of earlier starts: `20/3/5<4<3`.
    private static IncarnationHistory history(String text) {
        String[] starts = text.split("<");
        return new IncarnationHistory(incarnation(starts[0]), Arrays.stream(starts).skip(1).map(Long::valueOf).toList());
    }

    private static Incarnation incarnation(String text) {
        String[] parts = text.split("/");
        return new Incarnation(Long.parseLong(parts[0]), Long.parseLong(parts[1]), Long.parseLong(parts[2]));
    }

    @ParameterizedTest
    @CsvSource({ // known incarnation of the sender, its handshake, this member's incarnation as known to the sender
            ",          20/1/5, ,        ACCEPTED", //
            "20/3/5,    20/3/5, ,        ACCEPTED", //
            "20/3/5,    20/4/6, ,        ACCEPTED", //
            "20/3/5,    20/9/6, 10/4/44, ACCEPTED", //
            "20/3/5,    21/1/6, ,        SENDER_DATA_MISSING", //
            "20/3/5,    21/9/6, 10/4/44, SENDER_DATA_MISSING", //
            "20/3/5,    20/2/5, ,        SENDER_DATA_ROLLED_BACK", //
            "20/3/5,    20/3/6, ,        SENDER_DATA_ROLLED_BACK", //
            "20/3/5,    20/4/6<5<4<3, ,  ACCEPTED", //
            "20/3/5,    20/5/7<6<5, ,    ACCEPTED", //
            "20/3/5,    20/4/6<9<4<3, ,  SENDER_DATA_ROLLED_BACK", //
            "20/3/5,    20/5/7<6<9, ,    SENDER_DATA_ROLLED_BACK", //
            "20/3/5,    20/6/8<7<6, ,    ACCEPTED", //
            ",          20/1/5, 10/3/43, ACCEPTED", //
            ",          20/1/5, 10/3/9,  OWN_DATA_ROLLED_BACK", //
            ",          20/1/5, 10/2/42, ACCEPTED", //
            ",          20/1/5, 10/2/9,  OWN_DATA_ROLLED_BACK", //
            ",          20/1/5, 10/1/9,  ACCEPTED", //
            ",          20/1/5, 11/1/44, OWN_DATA_MISSING", //
            ",          20/1/5, 10/5/44, OWN_DATA_ROLLED_BACK", //
            ",          20/1/5, 10/4/45, OWN_DATA_ROLLED_BACK", //
            "20/3/5,    21/1/6, 11/1/44, OWN_DATA_MISSING"})
    void theVerdictDependsOnTheIncarnationsKnownToBothSides(@Nullable String seen, String sender, @Nullable String ofSelf,
            HandshakeVerdict verdict) {
        assertThat(KnownPeers.check(SELF, seen == null ? null : incarnation(seen), history(sender),
                ofSelf == null ? null : incarnation(ofSelf)))
                .isEqualTo(verdict);
    }

    /// The start counter is higher than the last known one, but the ids of the earlier starts are different.
    @Test
    void anOlderCopyOfTheDataIsDetectedAfterManyStarts() {
        assertThat(KnownPeers.check(SELF, incarnation("20/3/5"), history("20/5/12<11<10<9"), null))
                .isEqualTo(HandshakeVerdict.SENDER_DATA_ROLLED_BACK);
    }

    @Test
    void aHistoryOfInvalidLengthIsRejected() {
        assertThatThrownBy(() -> history("20/3/5<4<3<2")).isInstanceOf(IllegalArgumentException.class);
        List<Long> many = Collections.nCopies(IncarnationHistory.PREVIOUS_MAX + 1, 1L);
        assertThatThrownBy(() -> new IncarnationHistory(new Incarnation(20, 1_000, 5), many)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void acceptedPeersAreRememberedAcrossRestarts() {
        KnownPeers first = knownPeers();
        assertThat(first.isStored(2, incarnation("20/1/5"))).isFalse();
        assertThat(first.checkAndStore(2, history("20/1/5"), null, id -> false)).isEqualTo(HandshakeVerdict.ACCEPTED);
        assertThat(first.checkAndStore(-3, history("-30/7/-1"), null, id -> false)).isEqualTo(HandshakeVerdict.ACCEPTED);
        KnownPeers second = knownPeers();
        assertThat(second.of(2)).isEqualTo(incarnation("20/1/5"));
        assertThat(second.of(-3)).isEqualTo(incarnation("-30/7/-1"));
        assertThat(second.checkAndStore(2, history("22/2/6"), null, id -> false)).isEqualTo(HandshakeVerdict.SENDER_DATA_MISSING);
        assertThat(second.checkAndStore(2, history("20/2/6"), null, id -> false)).isEqualTo(HandshakeVerdict.ACCEPTED);
        assertThat(knownPeers().of(2)).isEqualTo(incarnation("20/2/6"));
    }

    @Test
    void removedMembersAreForgotten() {
        KnownPeers known = knownPeers();
        known.checkAndStore(2, history("20/1/5"), null, id -> false);
        known.checkAndStore(3, history("30/1/5"), null, id -> id == 2);
        assertThat(knownPeers().of(2)).isNull();
        assertThat(knownPeers().of(3)).isNotNull();
    }

    @Test
    void aPeerThatCannotBeStoredIsNotRemembered() {
        KnownPeers known = new KnownPeers(SELF, storage, bytes -> {
            throw new IllegalStateException("no disk");
        });
        assertThatThrownBy(() -> known.checkAndStore(2, history("20/1/5"), null, id -> false)).isInstanceOf(IllegalStateException.class);
        assertThat(known.isStored(2, incarnation("20/1/5"))).isFalse();
    }

    @Test
    void theNumberOfKnownPeersIsLimited() {
        KnownPeers known = knownPeers();
        for (long id = 2; id < 2 + KnownPeers.MEMBERS_MAX; id++) {
            assertThat(known.checkAndStore(id, history("20/1/5"), null, i -> false)).isEqualTo(HandshakeVerdict.ACCEPTED);
        }
        assertThat(storage).hasSize(KnownPeers.BYTES_MAX);
        assertThat(known.checkAndStore(1, history("20/1/5"), null, i -> false)).isEqualTo(HandshakeVerdict.TOO_MANY);
        assertThat(known.checkAndStore(2, history("20/2/6"), null, i -> false)).isEqualTo(HandshakeVerdict.ACCEPTED);
    }
}
