package dev.raftd.condition;

import dev.raftd.Invariant;
import dev.raftd.api.Alarm;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The active conditions of one member, at most one for each row of [Effects]. A change takes effect before its call returns, and readers
/// take no lock. Thread-safe.
public final class Conditions {
    /// Called under the lock when a condition begins or ends, so it must not block.
    @FunctionalInterface
    public interface Listener {
        void changed(Effects effects, @Nullable Alarm alarm, boolean isActive);
    }

    private record Active(Effects effects, MemberCondition condition, @Nullable Alarm alarm) {}

    private final long self;
    private final List<Listener> listeners = new ArrayList<>();
    private final Map<Effects, Active> byRow = new EnumMap<>(Effects.class);
    private volatile List<Active> published = List.of();

    public Conditions(long self) {
        this.self = self;
    }

    public synchronized void listen(Listener listener) {
        listeners.add(listener);
    }

    /// Begins a condition, or updates its facts.
    public synchronized void raise(MemberCondition condition) {
        Effects effects = Effects.of(condition);
        Active before = byRow.get(effects);
        if (before == null || !before.condition.equals(condition)) {
            Active now = new Active(effects, condition, AlarmText.alarm(self, condition));
            byRow.put(effects, now);
            published = List.copyOf(byRow.values());
            if (before == null) {
                listeners.forEach(listener -> listener.changed(effects, now.alarm, true));
            }
        }
    }

    public synchronized void clear(Effects effects) {
        Invariant.check(effects.end != Effects.End.VERDICT || effects == Effects.ENTRIES_MISSING, "a verdict on the store is cleared");
        Active before = byRow.remove(effects);
        if (before != null) {
            published = List.copyOf(byRow.values());
            listeners.forEach(listener -> listener.changed(effects, before.alarm, false));
        }
    }

    /// The active condition in the first row that passes the test.
    public @Nullable MemberCondition first(Predicate<Effects> test) {
        List<Active> now = published;
        // no iterator, because every request and every message comes here
        for (int i = 0; i < now.size(); i++) {
            if (test.test(now.get(i).effects)) {
                return now.get(i).condition;
            }
        }
        return null;
    }

    public boolean any(Predicate<Effects> test) {
        return first(test) != null;
    }

    public boolean has(Effects effects) {
        return !published.isEmpty() && any(row -> row == effects);
    }

    /// The first alarm of each code, sorted by code.
    public List<Alarm> alarms() {
        Map<String, Alarm> byCode = new TreeMap<>();
        published.forEach(active -> byCode.computeIfAbsent(active.effects.code, _ -> active.alarm));
        return List.copyOf(byCode.values());
    }
}
