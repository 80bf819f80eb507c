package dev.raftd.simulation.clients;

import dev.raftd.simulation.rules.Rules;
import dev.raftd.simulation.world.World;
import java.util.List;

/// The clients of the main scenario that exist once, and the rules to which all clients report.
public final class SimClients {
    public final World world;
    public final Rules rules;
    public final SimUsers users;
    final SimTransactions transactions;
    public final SimLeases leases;
    public final SimValues values;

    /// Also makes the rules observe the world.
    public SimClients(World world) {
        this.world = world;
        rules = new Rules(world);
        users = new SimUsers(world, rules);
        transactions = new SimTransactions(world, rules, users.root());
        leases = new SimLeases(world, rules, users.root());
        values = new SimValues(world, rules, users.root());
        rules.clients.addAll(List.of(transactions, leases));
        world.observer = rules;
    }

    public void begin() {
        transactions.begin();
        leases.begin();
        users.begin();
        values.begin();
    }
}
