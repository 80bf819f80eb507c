package dev.raftd.server.network.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Placement;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class PlacementHeaderTest {
    private static final String VALID = "start=1f; priority=2; zone=eu-west-1a; majority=40; availability=READY";

    private static PlacementHeader parse(String value) {
        return PlacementHeader.of(7, new DefaultHttpHeaders().add("Raftd-Placement", value));
    }

    @Test
    void extremeValuesArriveUnchanged() {
        PlacementHeader sent = new PlacementHeader(-1, new Placement(7, Integer.MIN_VALUE, "", -1, Placement.Availability.LEADS_LAST));
        assertThat(PlacementHeader.of(7, sent.addTo(new DefaultHttpHeaders()))).isEqualTo(sent);
    }

    @Test
    void laterFieldsAreIgnored() {
        assertThat(parse(VALID + "; more=1"))
                .isEqualTo(new PlacementHeader(31, new Placement(7, 2, "eu-west-1a", 40, Placement.Availability.READY)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"priority=2>priority=9999999999", "eu-west-1a><b>", "=40>=-2", "READY>ASLEEP", "start=1f; >"})
    void anInvalidHeaderAnnouncesNothing(String change) {
        String[] oldAndNew = change.split(">", 2);
        assertThat(parse(VALID.replace(oldAndNew[0], oldAndNew[1]))).isNull();
    }
}
