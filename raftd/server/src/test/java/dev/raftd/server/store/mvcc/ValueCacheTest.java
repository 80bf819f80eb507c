package dev.raftd.server.store.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ValueCacheTest {
    private final ValueCache cache = new ValueCache(4_600);

    @Test
    void theLeastRecentlyUsedValueLeavesFirst() {
        List<byte[]> versions = Stream.generate(() -> new byte[1]).limit(5).toList();
        versions.subList(0, 4).forEach(version -> cache.put(version, new byte[900]));
        assertThat(cache.get(versions.getFirst())).isNotNull();
        cache.put(versions.getLast(), new byte[900]);
        assertThat(versions.stream().map(version -> cache.get(version) != null)).containsExactly(true, false, true, true, true);
        assertThat(cache.bytes()).isBetween(3_600L, 4_000L);
    }

    @Test
    void anOfferedValueIsKeptFromItsSecondOffer() {
        byte[] version = new byte[1];
        cache.offer(version, 7, new byte[900]);
        assertThat(cache.get(version)).isNull();
        cache.offer(version, 7, new byte[900]);
        assertThat(cache.get(version)).hasSize(900);
    }

    @Test
    void valuesThatAreReadOnceDoNotDisplaceOthers() {
        byte[] frequent = new byte[1];
        cache.put(frequent, new byte[900]);
        for (long fingerprint = 1; fingerprint <= 5_000; fingerprint++) {
            cache.offer(new byte[1], fingerprint, new byte[900]);
        }
        assertThat(cache.get(frequent)).isNotNull();
    }

    @Test
    void writtenValuesStayBrieflyAndDoNotDisplaceOthers() {
        byte[] frequent = new byte[1];
        cache.put(frequent, new byte[900]);
        List<byte[]> versions = Stream.generate(() -> new byte[1]).limit(100).toList();
        versions.forEach(version -> cache.putWritten(version, new byte[64]));
        assertThat(cache.get(frequent)).isNotNull();
        assertThat(versions.stream().filter(version -> cache.get(version) != null)).containsExactlyElementsOf(versions.subList(96, 100));
    }

    @Test
    void aLargeValueIsNotKept() {
        byte[] version = new byte[1];
        cache.put(version, new byte[2_000]);
        assertThat(cache.get(version)).isNull();
        assertThat(cache.bytes()).isZero();
    }
}
