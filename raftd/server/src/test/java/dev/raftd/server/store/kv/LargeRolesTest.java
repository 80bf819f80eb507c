package dev.raftd.server.store.kv;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Bytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Roles with many permissions, and users with many roles.
final class LargeRolesTest {
    private static final AuthState ENABLED = AuthState.CLOSED;

    private static KeyPermission reading(int key) {
        return new KeyPermission(KeyPermission.Type.READ, Bytes.utf8("k" + key), Bytes.EMPTY);
    }

    private static AuthUser user(String name, List<String> roles) {
        return new AuthUser(name, SecretHash.NONE, true, roles, 1);
    }

    private static boolean allows(AuthState state, String user, KeyPermission.Type type, KeyRange keys) {
        return state.authorize(new Requester.User(user, 1), new Requirement.Keys(type, keys)) == null;
    }

    @Test
    void aChangeEncodesOneItemAndComparesFew() {
        AtomicInteger comparisons = new AtomicInteger();
        AtomicInteger encodings = new AtomicInteger();
        EncodedList<Integer> list = EncodedList.of(new EncodedList.ItemFormat<Integer>((a, b) -> {
            comparisons.incrementAndGet();
            return a.compareTo(b);
        }, item -> {
            encodings.incrementAndGet();
            return Bytes.utf8(item.toString());
        }), IntStream.range(0, 10_000).map(i -> 2 * i).boxed().toList());
        comparisons.set(0);
        encodings.set(0);

        assertThat(list.distinct().withRank(777, _ -> List.of(777)).withRank(2, _ -> List.of())).hasSize(10_000);
        assertThat(encodings).hasValue(1);
        assertThat(comparisons).hasValueLessThanOrEqualTo(4 * 14);
    }

    /// Merging the permissions for each user would take 400 million steps, and more memory than the test has.
    @Test
    void usersShareTheIndexOfALargeRole() {
        int count = 20_000;
        AuthState state = ENABLED.withRole("r", new AuthRole("r", IntStream.range(0, count).mapToObj(LargeRolesTest::reading).toList()));
        for (int i = 0; i < count; i++) {
            state = state.withUser("u" + i, user("u" + i, List.of("r")));
        }
        for (int i = 0; i < count; i++) {
            assertThat(allows(state, "u" + i, KeyPermission.Type.READ, reading(i).keys())).isTrue();
        }
    }

    /// Merging the user's roles again after each change would take hundreds of millions of steps.
    @Test
    void aCheckAfterAChangeDoesNotVisitEveryRoleOfTheUser() {
        int count = 20_000;
        AuthState state = ENABLED.withUser("u", user("u", IntStream.range(0, count).mapToObj(i -> "r" + i).toList()));
        for (int i = 0; i < count; i++) {
            assertThat(allows(state, "u", KeyPermission.Type.READ, reading(i).keys())).isFalse();
            state = state.withRole("r" + i, new AuthRole("r" + i, List.of(reading(i))));
            assertThat(allows(state, "u", KeyPermission.Type.READ, reading(i).keys())).isTrue();
        }
    }

    /// The lists start with duplicates and invalid ranges, as those from etcd can.
    @Test
    void rowsAndDecisionsEqualThoseOfPlainLists() {
        for (long seed = 0; seed < 30; seed++) {
            Random random = new Random(seed);
            List<List<KeyPermission>> model = new ArrayList<>();
            AuthState state = ENABLED.withUser("u", user("u", List.of("0", "1")));
            for (int role = 0; role < 3; role++) {
                List<KeyPermission> imported = new ArrayList<>(IntStream.range(0, 4).mapToObj(_ -> permission(random)).toList());
                imported.add(imported.getFirst());
                model.add(sorted(imported));
                state = state.withRole("" + role, new AuthRole("" + role, imported));
            }
            for (int step = 0; step < 150; step++) {
                int role = random.nextInt(3);
                List<KeyPermission> list = new ArrayList<>(model.get(role));
                AuthRole changed = state.role("" + role);
                if (list.isEmpty() || random.nextBoolean()) {
                    KeyPermission granted = permission(random);
                    list.replaceAll(old -> old.hasRange(granted.key(), granted.rangeEnd()) ? granted : old);
                    list.add(granted);
                    model.set(role, sorted(list.stream().distinct().toList()));
                    changed = changed.with(granted);
                } else {
                    KeyPermission revoked = list.get(random.nextInt(list.size()));
                    model.set(role, list.stream().filter(old -> !old.hasRange(revoked.key(), revoked.rangeEnd())).toList());
                    changed = changed.without(revoked.key(), revoked.rangeEnd());
                }
                state = state.withRole(changed.name(), changed);
                assertThat(changed.permissions()).as("seed %d", seed).isEqualTo(model.get(role));
                assertThat(AuthCodec.row(changed)).as("seed %d", seed).isEqualTo(row(model.get(role)));
                assertDecisions(state, model.subList(0, 2), random, seed);
            }
        }
    }

    private static void assertDecisions(AuthState state, List<List<KeyPermission>> roles, Random random, long seed) {
        for (KeyPermission.Type type : List.of(KeyPermission.Type.READ, KeyPermission.Type.WRITE)) {
            KeyRangeSet granted = new KeyRangeSet();
            roles.stream().flatMap(List::stream).filter(each -> each.type() == type || each.type() == KeyPermission.Type.READWRITE)
                    .forEach(each -> granted.add(each.keys()));
            for (int i = 0; i < 5; i++) {
                KeyRange keys = permission(random).keys();
                boolean expected = keys.isEmpty() ? granted.contains(keys.from()) : granted.visitGaps(keys, _ -> false);
                assertThat(allows(state, "u", type, keys)).as("seed %d: %s on %s", seed, type, keys).isEqualTo(expected);
            }
        }
    }

    private static KeyPermission permission(Random random) {
        char key = (char) ('a' + random.nextInt(12));
        String end = switch (random.nextInt(12)) {
            case 0 -> "\0";
            case 1, 2 -> "";
            case 3 -> key + "\0";
            default -> Character.toString(key - 1 + random.nextInt(5));
        };
        return new KeyPermission(KeyPermission.Type.of(random.nextInt(3)), Bytes.utf8(Character.toString(key)), Bytes.utf8(end));
    }

    private static List<KeyPermission> sorted(List<KeyPermission> permissions) {
        return permissions.stream().sorted(Comparator.comparing(KeyPermission::key)).toList();
    }

    private static Bytes row(List<KeyPermission> permissions) {
        return AuthCodec.encodeRow(out -> {
            for (KeyPermission permission : permissions) {
                out.writeUInt32NoTag(permission.type().number());
                out.writeByteArrayNoTag(permission.key().array());
                out.writeByteArrayNoTag(permission.rangeEnd().array());
            }
        });
    }
}
