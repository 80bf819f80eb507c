package dev.raftd.simulation.clients;

import dev.raftd.api.Bytes;
import dev.raftd.api.KeyValue;
import dev.raftd.server.store.kv.Command;
import dev.raftd.server.store.kv.Compare;
import dev.raftd.server.store.kv.KeyRange;
import dev.raftd.server.store.kv.Operation;
import dev.raftd.server.store.kv.RangeQuery;
import dev.raftd.server.store.kv.RequestId;
import dev.raftd.server.store.kv.Requester;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.server.store.kv.Write;
import dev.raftd.server.store.kv.WriteResult;
import dev.raftd.simulation.rules.ResponseRules;
import dev.raftd.simulation.rules.Rules;
import dev.raftd.simulation.world.Rule;
import dev.raftd.simulation.world.RunParameters;
import dev.raftd.simulation.world.SeededRandom;
import dev.raftd.simulation.world.SimProcess;
import dev.raftd.simulation.world.World;
import java.util.ArrayList;
import java.util.List;

/// A client that tests what single puts do not cover: transfers between accounts, whose sum must stay the same; a set of keys that
/// must exist completely or not at all; compactions; and a counter that is incremented in a session, where each write is retried until it
/// is answered.
///
/// It uses separate keys, so the other clients' histories are not affected. [#check] verifies the invariants.
final class SimTransactions implements ResponseRules {
    /// All keys that its transactions change.
    static final KeyRange KEYS = KeyRange.prefix(Bytes.utf8("txn/"));
    private static final Bytes ACCOUNTS = Bytes.utf8("txn/account");
    private static final KeyRange SET = KeyRange.prefix(Bytes.utf8("txn/set"));
    private static final Bytes COUNTER = Bytes.utf8("counter");
    private static final int ACCOUNT_COUNT = 4;
    private static final int INITIAL_BALANCE = 100;
    private static final int SET_SIZE = 3;
    private static final int OLD_REVISIONS = 40;
    private static final int RESPONSES_LOST_PERCENT = 20;

    private final Rules rules;
    private final World world;
    private final SeededRandom random;
    private final SimRequests requests;
    private int sets;
    private long session;
    private long increments;
    private boolean incrementing;

    SimTransactions(World world, Rules rules, Requester root) {
        this.world = world;
        this.rules = rules;
        random = world.random.fork("transactions");
        requests = new SimRequests(world, rules.stores, root, random);
    }

    void begin() {
        world.events.after(1 + random.exponential(world.parameters.workload().thinkNanos()), this::next);
    }

    private void next() {
        if (world.haveFaultsEnded()) {
            return;
        }
        int kind = random.below(100);
        if (kind < 50) {
            requests.read(this::transfer);
        } else if (kind < 65) {
            increment();
        } else if (kind < 85) {
            changeSet();
        } else {
            requests.read(this::compact);
        }
        begin();
    }

    private void compact(StoreView store) {
        requests.write(rules.stores.compaction(Math.max(1, store.revision() - random.below(OLD_REVISIONS))), null, response -> {});
    }

    private static Bytes account(int number) {
        return Bytes.utf8(ACCOUNTS + "" + number);
    }

    private void transfer(StoreView store) {
        int from = random.below(ACCOUNT_COUNT);
        int to = (from + 1 + random.below(ACCOUNT_COUNT - 1)) % ACCOUNT_COUNT;
        KeyValue source = store.get(account(from));
        KeyValue destination = store.get(account(to));
        if (source == null || destination == null) {
            createAccounts();
            return;
        }
        int amount = random.below(10);
        Compare sourceUnchanged = Compare.modRevision(source.key(), source.modRevision());
        List<Compare> unchanged = List.of(sourceUnchanged, Compare.modRevision(destination.key(), destination.modRevision()));
        Operation deposit = balance(to, number(destination) + amount);
        // compares see the keys as they were before the whole transaction
        Operation guardedDeposit = random.percent(50) ? deposit : new Write(List.of(sourceUnchanged), List.of(deposit), List.of());
        requests.write(new Write(unchanged, List.of(balance(from, number(source) - amount), guardedDeposit), List.of()), null, response -> {
            if (response != null && response.result() instanceof WriteResult.Applied done) {
                world.coverage.hit(done.succeeded() ? "transfer done" : "transfer rejected by its compares");
            }
        });
    }

    private void createAccounts() {
        List<Operation> puts = new ArrayList<>();
        for (int i = 0; i < ACCOUNT_COUNT; i++) {
            puts.add(balance(i, INITIAL_BALANCE));
        }
        requests.write(new Write(List.of(Compare.modRevision(account(0), 0)), puts, List.of()), null, response -> {});
    }

    private static Operation balance(int account, int balance) {
        return new Operation.Put(account(account), Bytes.utf8(String.valueOf(balance)));
    }

    private static int number(KeyValue kv) {
        return Integer.parseInt(kv.value().toString());
    }

    /// Gives all keys of the set a new value, or deletes them.
    private void changeSet() {
        List<Operation> operations = new ArrayList<>();
        if (random.percent(40)) {
            operations.add(new Operation.Delete(SET, false));
            operations.add(RangeQuery.of(SET).countOnly());
        } else {
            Bytes value = Bytes.utf8("v" + sets++);
            for (int i = 0; i < SET_SIZE; i++) {
                operations.add(new Operation.Put(Bytes.utf8(SET.from() + "" + i), value));
            }
        }
        requests.write(new Write(List.of(), operations, List.of()), null, response -> {});
    }

    /// Writes the counter's next value in the session. The write must be applied once, no matter how often it is retried.
    private void increment() {
        if (incrementing) {
            return;
        }
        incrementing = true;
        if (session == 0) {
            requests.write(new Command.OpenSession(), null, response -> {
                session = response == null ? 0 : response.index();
                incrementing = false;
            });
        } else {
            increments++;
            increment(increments);
        }
    }

    private void increment(long number) {
        Write write = new Write(List.of(), List.of(new Operation.Put(COUNTER, Bytes.utf8(String.valueOf(number))),
                RangeQuery.of(KeyRange.of(COUNTER)).countOnly()), List.of());
        requests.write(write, new RequestId.SessionRequestId(session, number), response -> {
            if (response != null && !random.percent(RESPONSES_LOST_PERCENT)) {
                incrementing = false;
                world.coverage.hit("write in a session");
            } else if (!world.haveFaultsEnded()) {
                world.coverage.hit("write in a session repeated");
                world.events.after(world.parameters.tickMillis() * RunParameters.MILLIS, () -> increment(number));
            }
        });
    }

    // invariants that every member's store satisfies at every index

    @Override
    public void check(SimProcess process, StoreView store) {
        List<KeyValue> accounts = store.range(ACCOUNTS, null, Integer.MAX_VALUE);
        int sum = accounts.stream().mapToInt(SimTransactions::number).sum();
        world.check(accounts.isEmpty() || sum == ACCOUNT_COUNT * INITIAL_BALANCE, Rule.TRANSACTION,
                "the accounts of member %d have a total of %d at index %d", process.id(), sum, store.appliedIndex());
        List<KeyValue> set = store.range(SET.from(), null, Integer.MAX_VALUE);
        world.check(set.isEmpty() || set.size() == SET_SIZE && set.stream().map(KeyValue::value).distinct().count() == 1, Rule.TRANSACTION,
                "member %d has applied only part of a transaction at index %d: %s", process.id(), store.appliedIndex(), set);
        KeyValue counter = store.get(COUNTER);
        world.check(counter == null || counter.version() == number(counter), Rule.SESSION,
                "member %d has the counter %s at index %d, so a write in a session was applied twice", process.id(), counter,
                store.appliedIndex());
    }
}
