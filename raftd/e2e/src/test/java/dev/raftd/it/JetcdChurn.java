package dev.raftd.it;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.Watch;
import io.etcd.jetcd.options.WatchOption;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/// Opens and closes watches, and renews a lease, on one connection. A program of its own, so that it runs with any version of jetcd.
final class JetcdChurn {
    private static final int COUNT = 50_000;
    private static final int CONCURRENT = 500;
    private static final ByteSequence KEY = ByteSequence.from("job", StandardCharsets.UTF_8);

    private final Semaphore running = new Semaphore(CONCURRENT);
    private final AtomicInteger completions = new AtomicInteger();
    private final Set<String> errors = ConcurrentHashMap.newKeySet();

    public static void main(String[] args) throws Exception {
        Client client = Client.builder().endpoints(args[0]).build();
        JetcdChurn churn = new JetcdChurn();
        churn.watch(client);
        churn.renew(client);
        churn.watchWithoutWaiting(client);
        client.getKVClient().put(KEY.concat(KEY), KEY).get();
        System.out.println(churn.completions + " watches completed, errors: " + churn.errors);
        System.exit(0);
    }

    private Watch.Watcher open(Client client, Runnable created) {
        return client.getWatchClient().watch(KEY, WatchOption.builder().withCreateNotify(true).build(),
                Watch.listener(_ -> created.run(), e -> errors.add(e.toString()), completions::incrementAndGet));
    }

    private void watch(Client client) throws InterruptedException {
        for (int i = 0; i < COUNT; i += CONCURRENT) {
            running.acquire(CONCURRENT);
            List<Watch.Watcher> watchers = Stream.generate(() -> open(client, running::release)).limit(CONCURRENT).toList();
            awaitAll();
            watchers.forEach(Watch.Watcher::close);
        }
    }

    /// jetcd 0.8.5 cannot cancel a watch whose id it does not know yet, so these stay open on the server.
    private void watchWithoutWaiting(Client client) {
        for (int i = 0; i < COUNT; i++) {
            open(client, () -> {}).close();
        }
    }

    private void renew(Client client) throws Exception {
        long lease = client.getLeaseClient().grant(600).get().getID();
        for (int i = 0; i < COUNT; i++) {
            running.acquire();
            var _ = client.getLeaseClient().keepAliveOnce(lease).whenComplete((_, failure) -> {
                if (failure != null) {
                    errors.add(failure.toString());
                }
                running.release();
            });
        }
        awaitAll();
    }

    private void awaitAll() throws InterruptedException {
        running.acquire(CONCURRENT);
        running.release(CONCURRENT);
    }
}
