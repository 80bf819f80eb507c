package dev.raftd.example;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.raftd.raft.*;
import dev.raftd.raftpb.*;
import java.io.*;
import java.net.*;
import java.nio.file.Path;
import java.util.*;
import java.util.concurrent.*;

/// One of three members of a replicated map. It answers each line of its standard input with one line. The membership never changes.
public final class ReplicatedMap implements SocketTransport.Listener {
    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    /// Small, so that you can watch it happen.
    private static final int ENTRIES_PER_SNAPSHOT = 100;

    /// A `put`, or a `get` if the value is empty. The id is unique among all members and their restarts.
    private record Request(String id, String key, String value, CompletableFuture<String> answer) {}

    private final BlockingQueue<Runnable> inbox = new ArrayBlockingQueue<>(1024);
    private final Map<String, Request> waiting = new ConcurrentHashMap<>();
    private final List<Request> unsubmitted = new ArrayList<>();
    private final List<ReadState> reads = new ArrayList<>();
    private final Map<String, String> map = new TreeMap<>();
    private final FileStore store;
    private final RawNode node;
    private ConfState members = ConfState.EMPTY;
    private long applied;

    public static void main(String[] args) {
        Thread.setDefaultUncaughtExceptionHandler((_, e) -> {
            e.printStackTrace();
            Runtime.getRuntime().halt(1);
        });
        try {
            if (args.length != 5 || !args[0].matches("[123]")) {
                throw new IllegalArgumentException("usage: ID DIR HOST:PORT HOST:PORT HOST:PORT, where ID is 1, 2 or 3");
            }
            long id = Long.parseLong(args[0]);
            Map<Long, InetSocketAddress> addresses = Map.of(1L, address(args[2]), 2L, address(args[3]), 3L, address(args[4]));
            if (Set.copyOf(addresses.values()).size() != addresses.size()) {
                throw new IllegalArgumentException("two members have the same address; give each its own");
            }
            ReplicatedMap member = new ReplicatedMap(id, new FileStore(id, Path.of(args[1])));
            member.run(new SocketTransport(id, addresses, member));
        } catch (IllegalArgumentException | IOException | CodecException | InterruptedException e) {
            System.err.println("stopping: " + e);
            System.exit(1);
        }
    }

    private static InetSocketAddress address(String text) {
        int colon = text.lastIndexOf(':');
        int port = text.matches(".+:\\d{1,5}") ? Integer.parseInt(text.substring(colon + 1)) : 0;
        if (port < 1 || port > 65535) {
            throw new IllegalArgumentException("'" + text + "' is not an address; write HOST:PORT, with a port from 1 to 65535");
        }
        InetSocketAddress address = new InetSocketAddress(text.substring(0, colon), port);
        if (address.isUnresolved()) {
            throw new IllegalArgumentException("the host of '" + text + "' is unknown");
        }
        return address;
    }

    private ReplicatedMap(long id, FileStore store) {
        this.store = store;
        restore(store.snapshot()); // the core delivers the committed entries after it again
        node = new RawNode(Config.builder(id, store.storage(), ticks -> ticks + ThreadLocalRandom.current().nextInt(ticks))
                .applied(applied).electionTick(10).heartbeatTick(1).maxInflightMsgs(64).maxSizePerMsg(1 << 20)
                .preVote(true).checkQuorum(true).build());
        if (store.storage().lastIndex() == 0) {
            node.bootstrap(List.of(new Peer(1), new Peer(2), new Peer(3)));
        }
    }

    private void run(SocketTransport transport) throws IOException, CodecException, InterruptedException {
        Thread.ofPlatform().daemon().start(this::console);
        long nextTick = System.nanoTime() + TICK_NANOS;
        while (true) {
            List<Runnable> batch = new ArrayList<>(); // its inputs share one sync
            Optional.ofNullable(inbox.poll(nextTick - System.nanoTime(), TimeUnit.NANOSECONDS)).ifPresent(batch::add);
            inbox.drainTo(batch);
            batch.forEach(Runnable::run);
            if (System.nanoTime() - nextTick >= 0) {
                node.tick();
                waiting.values().stream().filter(request -> request.value().isEmpty()).forEach(this::submit); // a read may have been lost
                nextTick = System.nanoTime() + TICK_NANOS;
            }
            // A write is submitted again only if it was refused. Any other may still commit, and would then be applied twice.
            unsubmitted.removeIf(request -> request.answer().isDone() || !(submit(request) instanceof StepResult.Refused));
            while (node.hasReady()) {
                handle(node.ready(), transport);
            }
        }
    }

    private StepResult submit(Request request) {
        return request.value().isEmpty()
                ? node.readIndex(request.id().getBytes(UTF_8))
                : node.propose(String.join(" ", request.id(), request.key(), request.value()).getBytes(UTF_8));
    }

    private void handle(Ready ready, SocketTransport transport) throws IOException, CodecException {
        store.save(ready); // first: nothing is sent or answered before it is durable
        for (Message message : ready.messages()) {
            if (!transport.send(message)) {
                report(message, false);
            }
        }
        if (!ready.snapshot().isEmpty()) {
            restore(ready.snapshot());
            System.err.println("installed the leader's snapshot at index " + applied);
        }
        for (Entry entry : ready.committedEntries()) {
            apply(entry);
        }
        reads.addAll(ready.readStates());
        reads.removeIf(this::serve);
        SoftState soft = ready.softState();
        if (soft != null && soft.lead() != LocalNodes.NONE) {
            System.err.println("the leader is member " + soft.lead());
        }
        node.advance();
        if (applied - store.snapshot().metadata().index() >= ENTRIES_PER_SNAPSHOT) {
            StringBuilder data = new StringBuilder();
            map.forEach((key, value) -> data.append(key).append(' ').append(value).append('\n'));
            store.compact(applied, members, data.toString().getBytes(UTF_8));
            System.err.println("took a snapshot at index " + applied);
        }
    }

    private void apply(Entry entry) throws CodecException {
        if (entry.type() != EntryType.NORMAL) {
            members = node.applyConfChange(Codec.decodeConfChange(entry)); // only the entries of bootstrap
        } else if (entry.data().length > 0) { // a new leader's first entry is empty
            String[] fields = new String(entry.data(), UTF_8).split(" ", 3);
            map.put(fields[1], fields[2]);
            Request request = waiting.get(fields[0]);
            if (request != null) {
                request.answer().complete("ok");
            }
        }
        applied = entry.index();
    }

    /// A read is linearizable once the map contains everything that was committed when the leader received the read.
    private boolean serve(ReadState read) {
        Request request = waiting.get(new String(read.requestContext(), UTF_8));
        if (request != null && read.index() <= applied) {
            request.answer().complete(map.containsKey(request.key()) ? "value " + map.get(request.key()) : "not found");
        }
        return request == null || request.answer().isDone();
    }

    private void restore(Snapshot snapshot) {
        map.clear();
        new String(snapshot.data(), UTF_8).lines().map(line -> line.split(" ", 2)).forEach(pair -> map.put(pair[0], pair[1]));
        members = snapshot.metadata().confState();
        applied = snapshot.metadata().index();
    }

    @Override
    public void received(Message message) throws InterruptedException {
        inbox.put(() -> node.step(message));
    }

    @Override
    public void sent(Message message, boolean written) throws InterruptedException {
        inbox.put(() -> report(message, written));
    }

    private void report(Message message, boolean written) {
        if (!written) {
            node.reportUnreachable(message.to());
        }
        if (message.type() == MessageType.MSG_SNAP) { // the leader sends this peer no entries until it knows the outcome
            node.reportSnapshot(message.to(), written ? SnapshotStatus.FINISH : SnapshotStatus.FAILURE);
        }
    }

    private void console() {
        PrintStream out = new PrintStream(System.out, true, UTF_8);
        new BufferedReader(new InputStreamReader(System.in, UTF_8)).lines().forEach(line -> out.println(execute(line)));
    }

    private String execute(String line) {
        String[] words = line.strip().split("\\s+", 3);
        boolean put = words.length == 3 && words[0].equals("put");
        if (line.length() > 4096 || !(put || (words.length == 2 && words[0].equals("get")))) {
            return "error: write 'put KEY VALUE' or 'get KEY', in at most 4096 characters";
        }
        Request request = new Request(UUID.randomUUID().toString(), words[1], put ? words[2] : "", new CompletableFuture<>());
        waiting.put(request.id(), request);
        if (!inbox.offer(() -> unsubmitted.add(request))) {
            request.answer().complete("failed: the member is overloaded; try again");
        }
        String late = put ? "unknown: the write was not confirmed in time, and may still take effect" : "failed: no answer; try again";
        String answer = request.answer().completeOnTimeout(late, 5, TimeUnit.SECONDS).join();
        waiting.remove(request.id());
        return answer;
    }
}
