package dev.raftd.server.start;

import dev.raftd.api.DevProtocol;
import dev.raftd.server.replica.Replica;
import dev.raftd.server.replica.loop.InjectedFaults;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// The member's side of the [DevProtocol]. Its only input is the pipe from the process that started the member.
final class DevControl {
    private final Replica replica;
    /// Ends the delay of a sync that is waiting.
    private CountDownLatch diskChanged = new CountDownLatch(1);

    private DevControl(Replica replica) {
        this.replica = replica;
    }

    static void startIfEnabled(Replica replica) {
        if (System.getProperty(DevProtocol.PROPERTY) != null) {
            Thread.ofPlatform().daemon().name("dev-control").start(new DevControl(replica)::run);
        }
    }

    private void run() {
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8)).lines().forEach(this::obey);
        // raftctl has ended, and its relays with it; the shutdown hook stops the member as after a signal
        replica.inject(slowDisk(0).andThen(faults -> faults.holdApply(false)).andThen(faults -> faults.holdClock(false)));
        System.exit(0);
    }

    private void obey(String line) {
        String[] words = line.split(" ");
        long number = Long.parseLong(words[1]);
        Consumer<InjectedFaults> change = switch (words[0]) {
            case DevProtocol.SLOW_DISK -> slowDisk(number);
            case DevProtocol.HOLD_APPLY -> faults -> faults.holdApply(number > 0);
            case DevProtocol.HOLD_CLOCK -> faults -> faults.holdClock(number > 0);
            default -> throw new IllegalArgumentException("unknown fault: " + line);
        };
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        replica.inject(change.andThen(_ -> done.complete(true)));
        done.join();
        System.out.print(DevProtocol.confirmation(line));
        System.out.flush();
    }

    private Consumer<InjectedFaults> slowDisk(long millis) {
        diskChanged.countDown();
        CountDownLatch changed = new CountDownLatch(1);
        diskChanged = changed;
        return faults -> faults.slowDisk(millis == 0 ? null : () -> await(changed, millis));
    }

    private static void await(CountDownLatch changed, long millis) {
        try {
            boolean _ = changed.await(millis, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
