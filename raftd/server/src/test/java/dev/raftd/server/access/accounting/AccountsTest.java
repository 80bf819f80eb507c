package dev.raftd.server.access.accounting;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Bytes;
import dev.raftd.api.ChangeAuthors.ChangeAuthor;
import dev.raftd.api.ClientId;
import dev.raftd.api.ClientsMerge;
import dev.raftd.api.ClientsResponse;
import dev.raftd.api.ClientsResponse.ClientLoad;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.Load;
import dev.raftd.server.access.accounting.Accounts.Window;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class AccountsTest {
    private static final ClientId APP = new ClientId("app", "go");
    private static final Load PUT = new Load(new Load.Calls(1, 1, 500, 0, 0), 100, 0, 0, 0, 0);

    private long nowNanos = Long.MAX_VALUE - 1_000;
    private final Accounts accounts = new Accounts(1, () -> nowNanos);

    private void pass(int seconds) {
        for (int i = 0; i < seconds; i++) {
            nowNanos += 1_000_000_000;
            accounts.tick();
        }
    }

    private List<Long> requests() {
        return List.of(Window.RECENT, Window.MINUTE, Window.HOUR).stream().map(window -> accounts.report(window).total().requests())
                .toList();
    }

    @Test
    void requestIsCountedOnceInEachWindowUntilItLeavesIt() {
        accounts.add(APP, Bytes.utf8("jobs/1"), PUT, null);
        assertThat(requests()).containsExactly(1L, 1L, 1L);
        pass(20);
        assertThat(requests()).containsExactly(0L, 1L, 1L);
        pass(40);
        assertThat(requests()).containsExactly(0L, 1L, 1L);
        pass(3_540);
        assertThat(requests()).containsExactly(0L, 0L, 1L);
        assertThat(accounts.report(Window.HOUR).coveredMillis()).isEqualTo(3_600_000);
        pass(60);
        assertThat(requests()).containsExactly(0L, 0L, 0L);
    }

    @Test
    void clientsAndPrefixesNameEachOther() {
        for (int i = 0; i < 100; i++) {
            accounts.add(APP, Bytes.utf8(i % 4 == 0 ? "other-" + (char) ('a' + i / 4) : "jobs/" + i), PUT, null);
            pass(i % 2);
        }
        accounts.add(APP, null, PUT, ErrorCode.PERMISSION_DENIED);
        ClientsResponse minute = accounts.report(Window.MINUTE);
        assertThat(minute.clients()).singleElement().satisfies(row -> {
            assertThat(row.load().requests()).isEqualTo(101);
            assertThat(row.prefix()).isEqualTo(Bytes.utf8("jobs/"));
            assertThat(row.lastError()).isEqualTo("permission_denied");
        });
        assertThat(minute.prefixes().getFirst().load().writtenBytes()).isEqualTo(7_500);
        assertThat(minute.prefixes().getFirst().client()).isEqualTo(APP);
        assertThat(minute.weightError()).isZero();
    }

    @Test
    void clientWithCountlessPrefixesGetsTheirCommonPart() {
        for (int i = 0; i < 1_000; i++) {
            accounts.add(APP, Bytes.utf8("job:" + i + ":result"), PUT, null);
        }
        assertThat(accounts.report(Window.RECENT).clients().getFirst().prefix()).isEqualTo(Bytes.utf8("job:"));
    }

    @Test
    @Tag("full")
    @Tag("gate")
    void millionClientsAndKeysKeepTheRowsFewAndTheErrorKnown() {
        Random random = new Random(1);
        Map<ClientId, Long> weights = new HashMap<>();
        for (int i = 0; i < 1_200_000; i++) {
            boolean isHeavy = i % 6 == 0;
            ClientId client = new ClientId(isHeavy ? "heavy" + random.nextInt(4) : "c" + i, "");
            if (isHeavy) {
                weights.merge(client, PUT.weight(), Long::sum);
            }
            accounts.add(client, Bytes.utf8(isHeavy ? "hot/" + i : i + "/k"), PUT, null);
            pass(i % 10_000 == 0 ? 1 : 0);
        }
        ClientsResponse hour = accounts.report(Window.HOUR);
        assertThat(hour.total().requests()).isEqualTo(1_200_000);
        assertThat(hour.clients()).hasSize(ClientsMerge.ROWS_MAX);
        assertThat(hour.prefixes()).hasSize(ClientsMerge.ROWS_MAX);
        assertThat(hour.prefixes().getFirst().prefix()).isEqualTo(Bytes.utf8("hot/"));
        assertThat(hour.weightError()).isPositive().isLessThan(hour.total().weight() / 50);
        assertThat(hour.clients().subList(0, 4)).allSatisfy(
                row -> assertThat(row.load().weight()).isBetween(weights.get(row.client()) - hour.weightError(),
                        weights.get(row.client())));
    }

    @Test
    void tableNeverHasMoreThanTwiceItsSize() {
        HeavyHitters<Integer, Boolean> table = HeavyHitters.ofKeys(8);
        for (int i = 0; i < 1_000; i++) {
            table.add(i, 1);
            assertThat(table.rows()).hasSizeLessThanOrEqualTo(16);
        }
        assertThat(table.error()).isLessThanOrEqualTo(1_000 / 8);
    }

    @Test
    void idleWatcherIsListedBehindBusyClientsUntilItsWatchesClose() {
        accounts.watches().opened(APP, Bytes.utf8("config/a"));
        accounts.watches().opened(APP, Bytes.utf8("config/b"));
        for (int i = 0; i < 100; i++) {
            accounts.add(new ClientId("c" + i, ""), null, PUT, null);
        }
        assertThat(accounts.report(Window.MINUTE).clients()).contains(new ClientLoad(APP, Load.NONE, 2, null, null, Bytes.utf8("config/")));
        accounts.watches().closed(APP);
        accounts.watches().closed(APP);
        assertThat(accounts.report(Window.MINUTE).clients()).extracting(ClientLoad::client).doesNotContain(APP);
        assertThat(accounts.report(Window.MINUTE).openWatches()).isZero();
    }

    @Test
    void onlyTheNewestAuthorsAreKeptAndARepeatedWriteKeepsItsTime() {
        RecentAuthors authors = new RecentAuthors(3);
        for (int revision = 1; revision <= RecentAuthors.CHANGES_MAX; revision++) {
            authors.add(revision, revision * 10L, APP);
        }
        authors.add(2, 1_000_000, APP);
        assertThat(authors.of(revision -> revision <= 2)).containsExactly(new ChangeAuthor(2, 20, APP, 3));
    }
}
