package dev.raftd.server.base.memory;

import io.prometheus.metrics.core.metrics.CounterWithCallback;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.ToLongFunction;

/// All budgets of a member, by name. Thread-safe.
public final class Budgets {
    private record Named(String name, String unit, Budget budget) {}

    private final MemoryPlan plan;
    private final SpareStore spareStore;
    private final ClientMemory clients;
    private final List<Named> all = new CopyOnWriteArrayList<>();

    public Budgets(MemoryPlan plan) {
        this.plan = plan;
        MemoryPlan.Share spare = MemoryPlan.Share.SPARE_STORE;
        spareStore = new SpareStore(plan.bytes(spare));
        add(spare.label(), "bytes", spareStore.budget());
        clients = new ClientMemory(this);
    }

    public ClientMemory clients() {
        return clients;
    }

    public SpareStore spareStore() {
        return spareStore;
    }

    public MemoryPlan plan() {
        return plan;
    }

    /// Creates the budget for a share of the heap.
    public Budget share(MemoryPlan.Share share) {
        return bytes(share.label(), plan.bytes(share));
    }

    /// Creates a budget for buffers outside the heap, or for memory that is part of a share.
    public Budget bytes(String name, long max) {
        return add(name, "bytes", max);
    }

    /// Creates a budget for a number of things.
    public Budget count(String name, long max) {
        return add(name, "count", max);
    }

    private Budget add(String name, String unit, long max) {
        return add(name, unit, new Budget(max));
    }

    /// Adds a budget that its owner has created.
    ///
    /// @param unit `bytes` or `count`
    public synchronized Budget add(String name, String unit, Budget budget) {
        if (all.stream().anyMatch(named -> named.name.equals(name))) {
            throw new IllegalArgumentException("the budget " + name + " exists already");
        }
        all.add(new Named(name, unit, budget));
        return budget;
    }

    /// @throws NoSuchElementException if there is no such budget
    public Budget named(String name) {
        return all.stream().filter(named -> named.name.equals(name)).findFirst().orElseThrow().budget;
    }

    public void exportTo(PrometheusRegistry registry) {
        gauge("raftd_budget_used", "Part of a budget that is in use", Budget::used, registry);
        gauge("raftd_budget_limit", "Size of a budget", Budget::max, registry);
        CounterWithCallback.builder().name("raftd_budget_refusals").help("Requests that a full budget refused or delayed")
                .labelNames("budget").callback(out -> all.forEach(named -> out.call((double) named.budget.refusals(), named.name)))
                .register(registry);
        GaugeWithCallback.builder().name("raftd_memory_plan_bytes").help("Part of the heap that is set aside for a purpose")
                .labelNames("share").callback(out -> {
                    for (MemoryPlan.Share share : MemoryPlan.Share.values()) {
                        out.call((double) plan.bytes(share), share.label());
                    }
                }).register(registry);
    }

    private void gauge(String name, String help, ToLongFunction<Budget> value, PrometheusRegistry registry) {
        GaugeWithCallback.builder().name(name).help(help).labelNames("budget", "unit")
                .callback(out -> all.forEach(named -> out.call((double) value.applyAsLong(named.budget), named.name, named.unit)))
                .register(registry);
    }
}
