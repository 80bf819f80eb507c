package dev.raftd.simulation;

import java.util.List;

/// The clients of the main scenario that exist once, and the rules to which all clients report.
final class Workload {
    final World world;
    final Rules rules;
    final SimUsers users;
    final SimTransactions transactions;
    final SimLeases leases;
    final SimValues values;

    /// Also makes the rules observe the world.
    Workload(World world) {
        this.world = world;
        rules = new Rules(world);
        users = new SimUsers(world, rules);
        transactions = new SimTransactions(world, rules, users.root());
        leases = new SimLeases(world, rules, users.root());
        values = new SimValues(world, rules, users.root());
        rules.clients.addAll(List.of(transactions, leases));
        world.observer = rules;
    }

    void begin() {
        transactions.begin();
        leases.begin();
        users.begin();
        values.begin();
    }
}
