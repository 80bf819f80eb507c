package dev.raftd.server.base.memory;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// A limited amount of something: bytes, calls or downloads. A caller takes a part at once or waits for it, but never blocks. Thread-safe.
public final class Budget {
    private volatile long max;
    private final LongSupplier measured;
    private final AtomicLong used = new AtomicLong();
    private final LongAdder refusals = new LongAdder();
    /// Oldest first.
    private final LinkedHashMap<Claim, Runnable> waiting = new LinkedHashMap<>();
    private volatile boolean hasWaiters;
    /// Prevents recursion when a task releases its claim immediately.
    private boolean granting;

    public Budget(long max) {
        this(max, () -> 0);
    }

    /// A budget whose owner measures the use and enforces the limit, instead of acquiring amounts.
    public Budget(long max, LongSupplier measured) {
        if (max <= 0) {
            throw new IllegalArgumentException("a budget must be positive, but is " + max);
        }
        this.max = max;
        this.measured = measured;
    }

    public long max() {
        return max;
    }

    /// For a budget whose owner enforces the limit.
    void resize(long newMax) {
        max = newMax;
    }

    public long used() {
        return used.get() + measured.getAsLong();
    }

    /// How often a caller was refused or had to wait.
    public long refusals() {
        return refusals.sum();
    }

    public boolean tryAcquire(long amount) {
        return tryAcquire(amount, max);
    }

    /// Takes an amount only if the total stays within a lower limit.
    public boolean tryAcquire(long amount, long limit) {
        boolean taken = take(amount, limit);
        if (!taken) {
            refused();
        }
        return taken;
    }

    /// Counts a refusal that the caller decided itself.
    public void refused() {
        refusals.increment();
    }

    private boolean take(long amount, long limit) {
        for (long before = used.get(); before + amount <= limit; before = used.get()) {
            if (used.compareAndSet(before, before + amount)) {
                return true;
            }
        }
        return false;
    }

    /// Counts memory that is already in use, even beyond the limit.
    public void acquireAnyway(long amount) {
        used.addAndGet(amount);
    }

    /// May run the tasks of waiting claims, so the caller should not hold a lock that they need.
    public void release(long amount) {
        used.addAndGet(-amount);
        if (hasWaiters) {
            grant();
        }
    }

    /// Takes an amount until the claim is released. An amount above the limit is granted if nothing else is in use.
    ///
    /// @return null if the amount is not available
    public @Nullable Claim tryClaim(long amount) {
        Claim claim = claim(amount);
        claim.granted = tryAcquire(claim.amount);
        return claim.granted ? claim : null;
    }

    /// Like [#tryClaim], for a caller that can wait: see [Claim#acquire].
    public Claim claim(long amount) {
        return new Claim(Math.min(amount, max));
    }

    /// An amount that is acquired at most once.
    public final class Claim {
        private final long amount;
        private volatile boolean granted;

        private Claim(long amount) {
            this.amount = amount;
        }

        /// Waits until the amount is available. Claims are granted in the order of these calls.
        ///
        /// @param task runs on any thread once the amount is acquired; must not block or throw
        public void acquire(Runnable task) {
            synchronized (Budget.this) {
                waiting.put(this, task);
                hasWaiters = true;
            }
            if (used() + amount > max) {
                refused();
            }
            grant();
        }

        /// Returns the amount, or stops waiting for it. Further calls do nothing.
        public void release() {
            long returned;
            synchronized (Budget.this) {
                waiting.remove(this);
                returned = granted ? amount : 0;
                granted = false;
            }
            Budget.this.release(returned);
        }
    }

    private void grant() {
        synchronized (this) {
            if (granting) {
                return;
            }
            granting = true;
        }
        for (Runnable task = grantNext(); task != null; task = grantNext()) {
            task.run();
        }
    }

    private synchronized @Nullable Runnable grantNext() {
        Map.Entry<Claim, Runnable> first = waiting.firstEntry();
        if (first == null || !take(first.getKey().amount, max)) {
            hasWaiters = first != null;
            granting = false;
            return null;
        }
        first.getKey().granted = true;
        return waiting.remove(first.getKey());
    }
}
