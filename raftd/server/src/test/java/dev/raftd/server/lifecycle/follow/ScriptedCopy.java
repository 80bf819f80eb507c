package dev.raftd.server.lifecycle.follow;

import dev.raftd.api.Bytes;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.FollowStatus;
import dev.raftd.api.KeyValue;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.EntryType;
import dev.raftd.server.base.disk.StorageException;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.lifecycle.follow.SourceException.SourceFault;
import dev.raftd.server.replica.lease.LeaseClock;
import dev.raftd.server.replica.pending.KeyWriteReply;
import dev.raftd.server.store.kv.ApplyResult;
import dev.raftd.server.store.kv.Command;
import dev.raftd.server.store.kv.CommandCodec;
import dev.raftd.server.store.kv.FollowCommand;
import dev.raftd.server.store.kv.FollowState;
import dev.raftd.server.store.kv.FoundingStore;
import dev.raftd.server.store.kv.ImportedUsers;
import dev.raftd.server.store.kv.KvStore;
import dev.raftd.server.store.kv.MemberInfo;
import dev.raftd.server.store.kv.Proposal;
import dev.raftd.server.store.kv.ProposalOrigin;
import dev.raftd.server.store.kv.Requester;
import dev.raftd.server.store.kv.StoreImport;
import dev.raftd.server.store.kv.StoreRefusal;
import dev.raftd.server.store.kv.StoreState;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.server.store.kv.WriteResult;
import dev.raftd.server.store.mvcc.ValueFiles;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;

/// A copy of one member whose tasks run one step at a time, and a source whose answers a test sets.
abstract class ScriptedCopy {
    static final List<String> URLS = List.of("https://leader", "https://follower");

    final KvStore store = FoundingStore.of(new StoreImport(ValueFiles.NONE).finish(0),
            List.of(new MemberInfo(1, "http://copy", null)), 0, false);
    final List<String> calls = new ArrayList<>();
    final List<SourceMember.Response> watch = new ArrayList<>();
    long nowMillis = 1_000_000;
    long sourceRevision = 1;
    long leaseSeconds = 5;
    String version = "3.5.30";
    ImportedUsers users = ImportedUsers.NONE;
    SourceException refusal;
    /// The URL of a member that stays at revision 1, skips a revision in its watch, and has another hash.
    String damaged = "";
    String down = "none";
    String foreign = "none";
    /// The start of the URLs that refuse connections.
    String closed = "none";
    boolean isDiskFull;
    boolean hasBug;
    boolean hasSpaceAlarm = true;
    int voters = 3;
    long quotaBytes = 2L << 30;
    int writesAfterHash;
    /// What each member's metrics report, call by call; the last one stays.
    final ArrayDeque<SourceMember.SourceUse> uses = new ArrayDeque<>(List.of(new SourceMember.SourceUse(5, 0, 0, 0)));
    /// The URL whose metrics also count the copy's watch.
    String countedWatch = "";
    CopyDriver driver;
    final LeaseClock leases = new LeaseClock(new LeaseClock.Timing(100, 10, 0));
    final List<Long> alarms = new ArrayList<>();
    /// The answer to each command that changes the source.
    SourceChanges.SourceAnswer answer = new SourceChanges.SourceRefusal(StoreRefusal.CORRUPT);
    Runnable onSleep = () -> {};
    Runnable onConnect = () -> {};
    Runnable onApply = () -> {};
    int connections;
    /// The calls of `AuthStatus`, each of which adds an entry to etcd's log.
    int authCalls;
    boolean deniesUsers;
    long leadingTerm = 1;
    String storedLockout;

    ScriptedCopy() {
        store.follow(new FollowState.Contact(7, URLS, nowMillis, 1, nowMillis));
        start(List.of());
    }

    void start(List<String> urls) {
        driver = new CopyDriver(new CopySettings(urls, new CopySettings.MemberLimits(100, 2, 0, false), (_, _) -> 42, 1 << 20),
                new LocalHost(), (url, _) -> {
                    if (url.equals(foreign)) {
                        throw new SourceException(SourceFault.OTHER_CLUSTER, "another cluster");
                    }
                    if (refusal != null) {
                        throw refusal;
                    }
                    if (url.startsWith(closed)) {
                        throw new SourceException(SourceFault.CLOSED, "closed");
                    }
                    if (url.startsWith(down)) {
                        throw new SourceException(SourceFault.UNREACHABLE, "down");
                    }
                    connections++;
                    onConnect.run();
                    return new ScriptedMember(url);
                }, new CopyClock() {
                    @Override
                    public long now() {
                        return nowMillis;
                    }

                    @Override
                    public long wall() {
                        return nowMillis;
                    }

                    @Override
                    public void sleep(long millis) {
                        nowMillis += millis;
                        onSleep.run();
                    }
                }, _ -> {});
    }

    /// Runs a task twice, so that a failure counts as lasting.
    FollowStatus run(String name) {
        for (int i = 0; i < 2; i++) {
            var _ = driver.tasks().stream().filter(task -> task.thread().equals("follow-" + name)).findFirst().orElseThrow().run()
                    .getAsLong();
            nowMillis += 6_000;
        }
        return driver.status();
    }

    ApplyResult apply(Command command) {
        long index = store.appliedIndex() + 1;
        byte[] data = CommandCodec.encode(new Proposal(new ProposalOrigin(1, 1, index), Requester.MEMBER, null, command));
        return store.apply(new Entry(1, index, EntryType.NORMAL, data));
    }

    static KeyValue created(String key, long revision, int valueBytes) {
        return new KeyValue(Bytes.utf8(key), Bytes.of(new byte[valueBytes]), revision, revision, 1, 0);
    }

    void send(List<KeyValue> events) {
        watch.add(new SourceMember.Response(events, false, 0));
        sourceRevision = events.getLast().modRevision();
    }

    private final class LocalHost implements CopyHost {
        private final ArrayDeque<Runnable> unanswered = new ArrayDeque<>();

        @Override
        public long leadingTerm() {
            return leadingTerm;
        }

        @Override
        public StoreState state() {
            return store.publish();
        }

        @Override
        public StoreView store() {
            store.publish();
            return store.view();
        }

        @Override
        public int voters() {
            return 1;
        }

        @Override
        public List<Long> heldLeases() {
            return leases.holds().waiting();
        }

        @Override
        public void releaseLease(long id) {
            leases.holds().release(id);
        }

        @Override
        public String storedLockout() {
            return storedLockout;
        }

        @Override
        public void storeLockout(String reason) {
            if (isDiskFull) {
                throw StorageException.of(new IOException("full"), "cannot write");
            }
            storedLockout = reason;
        }

        @Override
        public String lockoutFile() {
            return "wal/lacks-users";
        }

        @Override
        public CompletableFuture<Outcome> propose(FollowCommand command) {
            if (isDiskFull) {
                return CompletableFuture.completedFuture(new Outcome(Failure.notApplied(ErrorCode.NO_SPACE, "the disk is full"), null));
            }
            WriteResult result = ((ApplyResult.AppliedWrite) apply(command)).result();
            // like a commit, it completes only while the driver waits
            CompletableFuture<Outcome> outcome = new CompletableFuture<>();
            unanswered.add(() -> outcome.complete(result instanceof WriteResult.WriteRefused refused
                    ? new Outcome(KeyWriteReply.failure(refused), refused.refusal())
                    : Outcome.APPLIED));
            return outcome;
        }

        @Override
        public Outcome await(CompletableFuture<Outcome> proposed) {
            while (!proposed.isDone()) {
                unanswered.remove().run();
            }
            return proposed.join();
        }
    }

    private final class ScriptedMember implements SourceMember, SourceChanges {
        private final String url;

        ScriptedMember(String url) {
            this.url = url;
        }

        @Override
        public Facts facts() {
            return new Facts(7, URLS.indexOf(url) + 1, version, url.equals(URLS.getFirst()), 1_000, quotaBytes, hasSpaceAlarm, alarms);
        }

        @Override
        public Facts refresh() {
            return facts();
        }

        @Override
        public List<SourceVoter> voters() {
            return LongStream.rangeClosed(1, voters).mapToObj(id -> new SourceVoter(id, List.of("https://member-" + id))).toList();
        }

        @Override
        public long revision() throws SourceException {
            if (url.startsWith(closed)) {
                throw new SourceException(SourceFault.CLOSED, "closed");
            }
            return url.equals(damaged) ? 1 : sourceRevision;
        }

        @Override
        public OptionalLong revisionIfOpen() throws SourceException {
            return users.isEnabled() ? OptionalLong.empty() : OptionalLong.of(revision());
        }

        @Override
        public long compactedAbove(long revision) {
            return 0;
        }

        @Override
        public List<Long> leases() {
            return List.of(9L);
        }

        @Override
        public SourceLease lease(long id) {
            return new SourceLease(leaseSeconds, leaseSeconds);
        }

        @Override
        public long keyCount() {
            throw new AssertionError("only a switch counts the keys");
        }

        @Override
        public SourceUse use() {
            SourceUse use = uses.size() > 1 ? uses.remove() : uses.element();
            return new SourceUse(use.otherCalls(), use.watches() + (url.equals(countedWatch) ? 1 : 0), use.keepAlives(), use.quotaBytes(),
                    use.uncountedStreams());
        }

        @Override
        public SourceChanges changes() {
            return this;
        }

        @Override
        public SourceAnswer apply(Command command) {
            calls.add(command.getClass().getSimpleName());
            onApply.run();
            return answer;
        }

        @Override
        public long renew(long lease) {
            return leaseSeconds;
        }

        @Override
        public void setFence(long id, boolean isRaised) {
            calls.add(isRaised ? "raise" : "clear");
        }

        @Override
        public List<KeyValue> firstEvents(long revision) {
            throw new AssertionError("only a switched copy looks for stray writes");
        }

        @Override
        public AuthVersion authVersion() throws SourceException {
            authCalls++;
            if (deniesUsers) {
                throw new SourceException(SourceFault.REFUSED, "denies access", "grant the role root");
            }
            if (hasBug) {
                throw new IllegalStateException("a bug");
            }
            return version.startsWith("3.4") ? null : new AuthVersion(users.isEnabled(), users.revision());
        }

        @Override
        public ImportedUsers users() {
            return users;
        }

        @Override
        public KeysHash hash() {
            calls.add("hash " + url);
            sourceRevision += writesAfterHash;
            return new KeysHash(url.equals(damaged) ? 43 : 42, sourceRevision - writesAfterHash, 0);
        }

        @Override
        public EventStream watch(long firstRevision) {
            countedWatch = url;
            ArrayDeque<Response> left = new ArrayDeque<>(
                    url.equals(damaged) ? List.of(new Response(List.of(created("x", 9, 1)), false, 0)) : watch);
            return new EventStream() {
                @Override
                public Response next() throws SourceException {
                    if (left.isEmpty()) {
                        throw new SourceException(SourceFault.UNREACHABLE, "the watch has ended");
                    }
                    Response all = left.remove();
                    return new Response(all.events().stream().filter(event -> event.modRevision() >= firstRevision).toList(), false,
                            all.compacted());
                }

                @Override
                public void cancel() {}

                @Override
                public void close() {}
            };
        }

        @Override
        public void close() {}
    }
}
