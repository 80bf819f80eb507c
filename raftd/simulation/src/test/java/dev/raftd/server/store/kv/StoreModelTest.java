package dev.raftd.server.store.kv;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Bytes;
import dev.raftd.raftpb.CodecException;
import dev.raftd.simulation.check.StoreModel;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Compares the store with a [StoreModel], using random commands. A failure names the seed, which reproduces it.
@Tag("random")
class StoreModelTest {
    private static final int OPERATIONS = Integer.getInteger("model.operations", Boolean.getBoolean("full") ? 1_000_000 : 100_000);
    private static final int OPERATIONS_PER_SEED = 20_000;

    private final Random random = new Random();
    private StoreDriver driver = new StoreDriver();
    private StoreModel model = new StoreModel();
    private int operations;

    @Test
    void theStoreBehavesLikeTheModel() throws CodecException {
        for (long seed = 1; operations < OPERATIONS; seed++) {
            random.setSeed(seed);
            driver = new StoreDriver();
            model = new StoreModel();
            int end = operations + OPERATIONS_PER_SEED;
            for (int step = 0; operations < end; step++) {
                Command command = command();
                WriteResult expected = model.apply(command, driver.store.appliedIndex() + 1, StoreDriver.TERM);
                WriteResult found = complete(driver.apply(command));
                if (!found.equals(expected)) {
                    assertThat(found).as("seed %d, step %d: %s", seed, step, CommandText.of(command)).isEqualTo(expected);
                }
                if (step % 500 == 0) {
                    compare("seed " + seed + ", step " + step);
                }
            }
        }
    }

    /// Reads the ranges that the store skipped while applying the write, as a member does before it responds.
    private WriteResult complete(WriteResult result) {
        if (result instanceof WriteResult.DeferredRead unread) {
            try (StoreView view = driver.view()) {
                return view.read(unread);
            }
        }
        return result;
    }

    private void compare(String description) throws CodecException {
        if (random.nextBoolean()) {
            driver = new StoreDriver(StoreDriver.decode(StoreDriver.snapshot(driver.store), 1 << 16));
        }
        driver.store.continueCompaction(random.nextInt(100));
        try (StoreView view = driver.view()) {
            assertThat(view.revision()).as(description).isEqualTo(model.revision());
            assertThat(view.compactedRevision()).as(description).isEqualTo(model.compacted());
            RangeQuery all = RangeQuery.of(KeyRange.ALL);
            for (long at = Math.max(1, model.compacted()); at <= model.revision(); at += 1 + random.nextInt(20)) {
                assertThat(view.range(all.at(at))).as("%s, revision %d", description, at).isEqualTo(model.query(all.at(at)));
            }
            List<StoreModel.ModelVersion> events = new ArrayList<>();
            long from = Math.max(1, model.compacted());
            view.events(from, v -> events.add(new StoreModel.ModelVersion(RangeReader.keyValue(v), v.sub())));
            assertThat(events).as(description).isEqualTo(model.events(from));
            assertThat(view.leases()).as(description).extracting(Lease::id).containsExactlyElementsOf(model.leases());
            for (long lease : model.leases()) {
                assertThat(view.leaseKeys(lease)).as(description).isEqualTo(model.range(KeyRange.ALL, model.revision()).stream()
                        .filter(kv -> kv.lease() == lease).map(kv -> kv.key()).toList());
            }
        }
        assertThat(driver.store.openViews()).as(description).isZero();
    }

    private Command command() {
        operations++;
        int kind = random.nextInt(100);
        if (kind < 4) {
            return new Command.GrantLease(1 + random.nextInt(3), 10);
        } else if (kind < 8) {
            return new Command.RevokeLease(1 + random.nextInt(3));
        } else if (kind < 10) {
            return new Command.Compact(Math.max(1, model.revision() - random.nextInt(30) + 2));
        }
        Write write;
        int before = operations;
        do {
            operations = before;
            write = kind < 60 ? Write.of(operation(0)) : transaction(0);
        } while (WriteCheck.of(write, 128) != null);
        return write;
    }

    private Write transaction(int depth) {
        List<Compare> compares = new ArrayList<>();
        for (int i = random.nextInt(3); i > 0; i--) {
            compares.add(compare());
        }
        return new Write(compares, operations(depth), operations(depth));
    }

    private List<Operation> operations(int depth) {
        List<Operation> all = new ArrayList<>();
        for (int i = random.nextInt(4); i > 0; i--) {
            all.add(operation(depth));
        }
        return all;
    }

    private Operation operation(int depth) {
        operations++;
        int kind = random.nextInt(10);
        if (kind == 0 && depth < 3) {
            return transaction(depth + 1);
        } else if (kind < 3) {
            return query();
        } else if (kind == 3) {
            return new Operation.Delete(keys(), random.nextBoolean());
        }
        Bytes value = random.nextInt(8) == 0 ? null : value();
        Long lease = random.nextInt(8) == 0 ? null : (Long) (random.nextInt(4) == 0 ? 1L + random.nextInt(3) : 0L);
        return new Operation.Put(key(), value, lease, random.nextBoolean());
    }

    private Bytes key() {
        return Bytes.utf8(random.nextInt(4) == 0 ? "a" + random.nextInt(5) : String.valueOf((char) ('a' + random.nextInt(6))));
    }

    private Bytes value() {
        return Bytes.utf8("v" + random.nextInt(20));
    }

    private KeyRange keys() {
        return switch (random.nextInt(8)) {
            case 0 -> KeyRange.prefix(key());
            case 1 -> KeyRange.from(key());
            case 2 -> new KeyRange(key(), key());
            case 3 -> KeyRange.ALL;
            default -> KeyRange.of(key());
        };
    }

    private long revision() {
        return Math.max(0, model.revision() - random.nextInt(12));
    }

    private RangeQuery query() {
        RangeQuery query = RangeQuery.of(keys());
        if (random.nextInt(4) == 0) {
            query = query.at(revision() + random.nextInt(2));
        }
        if (random.nextInt(4) == 0) {
            query = query.filter(new RangeQuery.Filter(random.nextBoolean() ? revision() : 0, random.nextBoolean() ? revision() : 0,
                    random.nextBoolean() ? revision() : 0, random.nextBoolean() ? revision() : 0));
        }
        if (random.nextInt(3) == 0) {
            RangeQuery.Target[] targets = RangeQuery.Target.values();
            query = query.order(new RangeQuery.RangeOrder(targets[random.nextInt(targets.length)], random.nextBoolean()));
        }
        if (random.nextInt(3) == 0) {
            query = query.limit(random.nextInt(4));
        }
        return switch (random.nextInt(6)) {
            case 0 -> query.keysOnly();
            case 1 -> query.countOnly();
            default -> query;
        };
    }

    private Compare compare() {
        Compare.Relation relation = Compare.Relation.values()[random.nextInt(4)];
        return new Compare(keys(), relation, switch (random.nextInt(5)) {
            case 0 -> new Compare.VersionOperand(random.nextInt(3));
            case 1 -> new Compare.CreateRevision(revision());
            case 2 -> new Compare.ModRevision(random.nextBoolean() ? 0 : revision());
            case 3 -> new Compare.LeaseOperand(random.nextInt(3));
            default -> new Compare.Value(value());
        });
    }
}
