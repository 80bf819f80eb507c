package dev.raftd.condition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.raftd.InvariantError;
import dev.raftd.api.Alarm;
import dev.raftd.api.ApiJson;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ConditionsTest {
    private final Conditions conditions = new Conditions(2);
    private final List<String> changes = new ArrayList<>();

    @BeforeEach
    void listen() {
        conditions.listen((effects, _, isActive) -> changes.add((isActive ? "+" : "-") + effects.kind()));
    }

    @Test
    void newFactsUpdateTheAlarmWithoutAnotherNotification() {
        conditions.raise(new MemberCondition.TlsReloadFailed("a.pem"));
        conditions.raise(new MemberCondition.DiskFull());
        conditions.raise(new MemberCondition.TlsReloadFailed("b.pem"));
        assertThat(conditions.alarms()).extracting(Alarm::code).containsExactly("no_space", "tls_reload_failed");
        assertThat(conditions.alarms().getLast().detail()).isEqualTo("member 2 cannot reload b.pem");
        conditions.clear(Effects.DISK_FULL);
        conditions.clear(Effects.FENCED);
        assertThat(changes).containsExactly("+tls_reload_failed", "+disk_full", "-disk_full");
    }

    @Test
    void theFirstRowGivesTheRefusalAndTheAlarmOfASharedCode() {
        conditions.raise(new MemberCondition.Stopping(true));
        conditions.raise(new MemberCondition.StoresDiffer("two stores", List.of(), null));
        MemberCondition diverged = new MemberCondition.Diverged("this store", List.of(1L, 3L), null);
        conditions.raise(diverged);
        assertThat(conditions.first(Effects::refuses)).isEqualTo(diverged);
        assertThat(conditions.alarms()).extracting(Alarm::detail).containsExactly("this store");
    }

    @Test
    void aVerdictOnTheStoreCannotBeCleared() {
        assertThatThrownBy(() -> conditions.clear(Effects.DIVERGED)).isInstanceOf(InvariantError.class);
    }

    @Test
    void factsSurviveJson() throws IOException {
        var differ = new MemberCondition.StoresDiffer("x", List.of(-5L), new MemberCondition.Replacement(-5, 4, "http://a"));
        Alarm received = ApiJson.lenient().readValue(ApiJson.strict().writeValueAsBytes(AlarmText.alarm(1, differ)), Alarm.class);
        assertThat(Effects.of(received)).isEqualTo(Effects.STORES_DIFFER);
        assertThat(AlarmText.facts(received, MemberCondition.StoresDiffer.class)).isEqualTo(differ);
    }

    @Test
    void alarmsOfOtherReleasesAreKnownByTheirCode() {
        assertThat(Effects.of(new Alarm("state_differs", "", "", null, null))).isEqualTo(Effects.STORES_DIFFER);
        assertThat(Effects.of(new Alarm("store_full", "", "", "a_later_kind", Map.of()))).isEqualTo(Effects.STORE_FULL);
        assertThat(Effects.of(new Alarm("a_later_code", "", "", null, null))).isEqualTo(Effects.UNKNOWN);
    }

    @Test
    void theFactsOfAMoveInAnOldBundleComeFromItsSentences() {
        Alarm older = new Alarm("member_moved", "member 2 has moved: its peer URL http://b:1 differs from the stored one, http://a:1",
                "restart it at the stored URL or, if the move is intended, run on its machine: raftd recover move '/Bob'\\''s data'", null,
                null);
        assertThat(AlarmText.facts(older, MemberCondition.Moved.class)).extracting("actualUrl", "dataDir")
                .containsExactly("http://b:1", "/Bob's data");
    }

    @Test
    void eachRefusalHasAnErrorCode() {
        assertThat(Stream.of(Effects.values()).filter(Effects::refuses)).isNotEmpty()
                .allSatisfy(row -> assertThat(row.error()).hasToString(row.code));
    }
}
