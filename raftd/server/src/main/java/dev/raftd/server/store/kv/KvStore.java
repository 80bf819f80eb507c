package dev.raftd.server.store.kv;

import dev.raftd.InvariantError;
import dev.raftd.api.Bytes;
import dev.raftd.api.Limit;
import dev.raftd.raftpb.ConfChangeI;
import dev.raftd.raftpb.Entry;
import dev.raftd.server.store.kv.Ancestry.StorePoint;
import dev.raftd.server.store.kv.CommandCodec.DecodedEntry;
import dev.raftd.server.store.kv.Evaluation.StoreChange;
import dev.raftd.server.store.mvcc.KeyVersion;
import dev.raftd.server.store.mvcc.MemoryVersions;
import dev.raftd.server.store.mvcc.Position;
import dev.raftd.server.store.mvcc.SystemTable;
import dev.raftd.server.store.mvcc.ValueFiles;
import dev.raftd.server.store.mvcc.Versions;
import dev.raftd.server.store.mvcc.View;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The store to which committed entries are applied in order. Other threads only see what [#publish] made visible.
public final class KvStore {
    /// Maximum size of the key-values that are copied into results between two calls of [#publish]. Every member builds these results and
    /// keeps them until it has applied the whole batch of entries. Results beyond the limit are read later, see
    /// [WriteResult.DeferredRead].
    private static final int RESULT_BYTES_MAX = 8 << 20;

    private final Versions versions;
    private final Contents contents;
    private final Keyspace keys;
    private final ProposalTable proposals;
    private final Sessions sessions;
    private final AuthTable auth;
    private volatile AuthState publishedAuth;
    private final LimitTable limits;
    private volatile List<Limit> publishedLimits;
    private final FollowTable follow;
    private final StoreFormat format;
    private Membership membership;
    private Ancestry ancestry;
    private long appliedIndex;
    private long appliedTerm;
    /// The unused part of [#RESULT_BYTES_MAX]. It differs between members, so it must not affect the store's contents.
    private long resultBytesLeft = RESULT_BYTES_MAX;
    private long hash;
    private boolean hasSpaceAlarm;
    private boolean hasCorruptAlarm;

    /// An empty store, before entry 1.
    public KvStore() {
        this(new MemoryVersions(), Position.EMPTY, 0);
    }

    /// Creates a store from an engine's existing contents.
    ///
    /// @param keysHash the sum of the hashes of its keys
    KvStore(Versions versions, Position position, long keysHash) {
        this.versions = versions;
        contents = new Contents(versions, keysHash);
        appliedIndex = position.index();
        appliedTerm = position.term();
        try (View view = versions.writerView()) {
            proposals = new ProposalTable(view);
            sessions = new Sessions(contents, view);
            membership = Membership.of(view);
            ancestry = Ancestry.of(view);
            auth = new AuthTable(contents, view);
            publishedAuth = auth.state();
            limits = new LimitTable(contents, view);
            publishedLimits = limits.settings();
            keys = new Keyspace(versions, contents, position, LeaseTable.count(view), this::announceCompaction);
            readAlarms(view);
            format = new StoreFormat(versions, contents, view);
        }
        follow = new FollowTable(keys, versions, contents, auth, format);
        hash = format.loadedHash(position, content());
    }

    void replaceUsers(ImportedUsers users) {
        auth.replace(users, format);
    }

    /// Makes the first store of a new cluster a copy of the cluster from which it was imported.
    public void follow(FollowState.Contact source) {
        format.raise(FormatLevel.FOLLOW);
        follow.begin(source);
    }

    /// A store without a timeline stays at its level.
    void setAncestry(Ancestry next) {
        if (!next.equals(ancestry)) {
            ancestry = next;
            boolean hasPassedLoss = next.losses().stream().anyMatch(Ancestry.LostChanges::isPassed);
            format.raise(hasPassedLoss ? FormatLevel.ROLLBACKS : FormatLevel.TIMELINES);
            contents.set(SystemTable.ANCESTRY, Bytes.EMPTY, Bytes.of(next.encode()));
        }
    }

    /// Sets the files that have this store's large values, and that will have those of further entries. Call it before other threads use
    /// the store.
    public KvStore attach(ValueFiles files) {
        keys.attach(files);
        return this;
    }

    ValueFiles files() {
        return keys.values().files();
    }

    // reading

    /// The index of the last applied entry.
    public long appliedIndex() {
        return appliedIndex;
    }

    /// The revision after the last applied entry.
    public long revision() {
        return keys.revision();
    }

    /// The hash of all states up to the last applied entry.
    public long hash() {
        return hash;
    }

    /// The hash of the current contents.
    long content() {
        return contents.hash() + proposals.hash() + StateHash.compacted(keys.compacted());
    }

    /// The sequence number of the last applied proposal from this incarnation of the member, 0 if there is none; see [ProposalOrigin].
    public long lastSequence(long member, long incarnation) {
        return proposals.lastSequence(member, incarnation);
    }

    /// Makes all applied changes visible to other threads.
    public StoreState publish() {
        resultBytesLeft = RESULT_BYTES_MAX;
        proposals.save(versions);
        versions.set(SystemTable.CONTENT, Bytes.EMPTY, Contents.id(content()));
        Position position = new Position(appliedIndex, appliedTerm, keys.revision(), hash, keys.compacted());
        publishedAuth = auth.state();
        publishedLimits = limits.settings();
        try (View view = versions.publish(position)) {
            return new StoreState(position, view.usage(), membership, keys.leaseCount(), hasSpaceAlarm, hasCorruptAlarm, format.level(),
                    auth.state(), ancestry, follow.state());
        }
    }

    /// The last published state. May be called on any thread; the caller must close the view.
    public StoreView view() {
        return new StoreView(versions.published(), publishedAuth);
    }

    /// The last published users and roles, which are at least as new as those of any view. May be called on any thread.
    public AuthState auth() {
        return publishedAuth;
    }

    /// The last published limits, without the sizes of prefixes. Returns the same list until a limit changes. May be called on any thread.
    public List<Limit> limits() {
        return publishedLimits;
    }

    /// Number of open views.
    public int openViews() {
        return versions.openViews();
    }

    // applying

    /// Applies a normal entry.
    public ApplyResult apply(Entry e) {
        begin(e);
        ApplyResult applied = e.data().length == 0 ? ApplyResult.NOTHING : decodeAndApply(e);
        if (!(applied instanceof ApplyResult.NewerFormat)) {
            advance(e, 0);
        }
        return applied;
    }

    private void begin(Entry e) {
        if (e.index() != appliedIndex + 1) {
            throw new InvariantError("entry " + e.index() + " cannot be applied after entry " + appliedIndex);
        }
        if (e.term() != appliedTerm) {
            setAncestry(ancestry.afterTerm(new StorePoint(appliedIndex, keys.revision())));
        }
    }

    private void advance(Entry e, long change) {
        appliedIndex = e.index();
        appliedTerm = e.term();
        hash = format.rollHash(hash, appliedIndex, keys.revision(), content(), change);
    }

    private ApplyResult decodeAndApply(Entry e) {
        return switch (keys.values().decode(e.index(), e.data())) {
            case DecodedEntry.UnknownFormat d -> new ApplyResult.NewerFormat(d.format(), d.description());
            case DecodedEntry.Malformed d -> new ApplyResult.Skipped(d.reason());
            case DecodedEntry.DecodedCommand d ->
                format.admit(d.format(), proposals.isEmpty()) ? apply(e, d) : StoreFormat.OUT_OF_ORDER;
        };
    }

    /// Skips proposals that were applied before. The network may deliver a forwarded proposal twice. A member numbers its proposals in the
    /// order in which it passes them to Raft, so a proposal must have a higher number than the last one of its incarnation.
    private ApplyResult apply(Entry e, DecodedEntry.DecodedCommand decoded) {
        Proposal p = decoded.proposal();
        long fingerprint = decoded.fingerprint();
        if (!proposals.add(p.origin())) {
            return new ApplyResult.Repeated(p.origin());
        }
        if (p.command() instanceof Command.Announce a) {
            return announce(p.origin(), a);
        }
        if (decoded.format() == FormatLevel.LEGACY) {
            keys.replayed(format.replay(e, p, keys.compacted()));
            return ApplyResult.NOTHING;
        }
        // also for a repeated request, because its result can contain keys and values
        AuthRefusal denied = authorize(p);
        if (denied != null) {
            return new ApplyResult.AppliedWrite(p.origin(), e.index(), e.term(), new WriteResult.WriteRefused(keys.revision(), denied));
        }
        return switch (p.requestId()) {
            case null -> runProposal(e, p);
            case RequestId.IdempotencyKey id -> {
                RememberedResult original = IdempotencyTable.find(contents, id.key(), e.index());
                if (original != null) {
                    yield answerRepeat(e, p, fingerprint, original);
                }
                ApplyResult legacyRepeat = format.answerLegacyRepeat(e, p, id, keys.revision());
                if (legacyRepeat != null) {
                    yield legacyRepeat;
                }
                yield IdempotencyTable.isFull(contents, id.key(), e.index())
                        ? refused(e, p, StoreRefusal.TOO_MANY_IDEMPOTENCY_KEYS)
                        : runAndRemember(e, p, fingerprint, result -> IdempotencyTable.add(contents, id.key(), result));
            }
            case RequestId.SessionRequestId id -> {
                // a session's id is a log index, which anyone can guess
                if (auth.state().isEnabled() && sessions.belongsToAnother(id.session(), p.requester())) {
                    yield refused(e, p, StoreRefusal.SESSION_EXPIRED);
                }
                RememberedResult original = sessions.find(id);
                StoreRefusal refusal = original != null ? null : sessions.refusal(id);
                yield original != null
                        ? answerRepeat(e, p, fingerprint, original)
                        : refusal != null
                                ? refused(e, p, refusal)
                                : runAndRemember(e, p, fingerprint, result -> sessions.add(id, result));
            }
        };
    }

    private @Nullable AuthRefusal authorize(Proposal p) {
        if (!auth.state().isEnabled()) {
            return null;
        }
        try (View view = versions.writerView()) {
            return auth.state().authorize(p.requester(), Requirement.of(p.command()), view);
        }
    }

    private interface ResultSink {
        void add(RememberedResult result);
    }

    private ApplyResult.AppliedWrite runProposal(Entry e, Proposal p) {
        long grownBefore = keys.grownBytes();
        WriteResult result = run(e, p.requester(), p.command());
        return new ApplyResult.AppliedWrite(p.origin(), e.index(), e.term(), result, keys.grownBytes() - grownBefore);
    }

    private ApplyResult runAndRemember(Entry e, Proposal p, long fingerprint, ResultSink results) {
        long before = keys.revision();
        ApplyResult.AppliedWrite applied = runProposal(e, p);
        StoreRefusal refusal = applied.result() instanceof WriteResult.WriteRefused refused ? refused.refusal() : null;
        results.add(new RememberedResult(fingerprint, e.index(), e.term(), before, keys.revision() > before, refusal));
        return applied;
    }

    private ApplyResult refused(Entry e, Proposal p, StoreRefusal refusal) {
        return new ApplyResult.AppliedWrite(p.origin(), e.index(), e.term(), new WriteResult.WriteRefused(keys.revision(), refusal));
    }

    /// Returns the result from when the command was first applied.
    private ApplyResult answerRepeat(Entry e, Proposal p, long fingerprint, RememberedResult original) {
        return original.fingerprint() == fingerprint
                ? new ApplyResult.AppliedWrite(p.origin(), original.index(), original.term(), repeatedResult(p.command(), original))
                : refused(e, p, StoreRefusal.REQUEST_ID_REUSED);
    }

    private WriteResult repeatedResult(Command command, RememberedResult original) {
        if (original.refusal() != null) {
            return new WriteResult.WriteRefused(original.after(), original.refusal());
        }
        if (!(command instanceof Write write)) {
            return new WriteResult.Applied(original.after());
        }
        if (original.before() < keys.compacted()) {
            return new WriteResult.AppliedBefore(original.after());
        }
        try (View view = versions.writerView()) {
            // do not read ranges here: at a past revision, even counting their keys means reading them
            Evaluation evaluation = new Evaluation(view, original.before(), keys.compacted()).limitReads(0).limitBytes(resultBytesLeft)
                    .avoidDisk();
            if (evaluation.readsCompacted(write)) {
                return new WriteResult.AppliedBefore(original.after());
            }
            WriteResult result = evaluation.run(write);
            resultBytesLeft = evaluation.bytesLeft();
            return evaluation.isComplete() ? result : evaluation.deferred(original.after(), write);
        }
    }

    WriteResult run(Entry e, Requester requester, Command proposed) {
        Command command = format.effect(e, proposed);
        boolean isMaintenance = command instanceof Command.SetAlarm || command instanceof Command.Compact
                || command instanceof Command.OpenSession || command instanceof Command.CheckpointLeases || command instanceof AuthCommand
                || command instanceof LimitCommand || command instanceof TimelineCommand
                || (command instanceof FollowCommand && !(command instanceof FollowCommand.CopyEvents));
        if (follow.forbids(command)) {
            return new WriteResult.WriteRefused(keys.revision(), StoreRefusal.READ_ONLY);
        }
        if (hasCorruptAlarm && !isMaintenance) {
            return new WriteResult.WriteRefused(keys.revision(), StoreRefusal.CORRUPT);
        }
        if (isRolledBack() && command.changesData()) {
            return new WriteResult.WriteRefused(keys.revision(), StoreRefusal.ROLLED_BACK);
        }
        return switch (command) {
            case Write write -> write(write);
            case Command.GrantLease grant -> grant(new Lease(grant.id(), grant.ttlSeconds(), e.index()));
            case Command.RevokeLease revoke -> revoke(revoke.id(), false);
            case Command.ExpireLease expire -> expire(expire, e.term());
            case Command.CheckpointLeases checkpoint -> checkpoint(checkpoint, e.term());
            case Command.Compact compact -> result(keys.compactTo(compact.revision()));
            case Command.OpenSession open -> {
                sessions.open(e.index(), requester);
                yield new WriteResult.Applied(keys.revision());
            }
            case Command.SetAlarm alarm -> setAlarm(alarm);
            case AuthCommand change -> runAuth(e, change);
            case LimitCommand change -> result(limits.apply(change));
            case FollowCommand change -> result(follow.apply(change, e.index(), e.term(), this::space));
            case TimelineCommand change -> {
                if (change instanceof TimelineCommand.ClearLosses) {
                    passLostRevisions();
                }
                setAncestry(ancestry.after(change, e.term()));
                yield new WriteResult.Applied(keys.revision());
            }
            case Command.Announce a -> throw new InvariantError("an announcement cannot have a request id");
        };
    }

    private boolean isRolledBack() {
        return format.level() >= FormatLevel.ROLLBACKS
                && Ancestry.LostChanges.lastOpen(ancestry.losses(), follow.state(), keys.revision()) != null;
    }

    /// A copy must keep the revisions of its source.
    private void passLostRevisions() {
        FollowState copy = follow.state();
        if (isRolledBack() && (copy == null || !copy.isReadOnly())) {
            keys.advanceTo(ancestry.losses().stream().mapToLong(Ancestry.LostChanges::lastRevision).reduce(keys.revision(), Math::max)
                    + Ancestry.REVISION_STEP);
        }
    }

    /// As in etcd, alarms do not block these commands: an administrator may need them to clear the alarm.
    private WriteResult runAuth(Entry e, AuthCommand command) {
        try (View view = versions.writerView()) {
            long added = AuthTable.addedBytes(command);
            StoreRefusal full = added == 0 ? null : space(view).checkLimits(added, 0);
            if (full != null) {
                return new WriteResult.WriteRefused(keys.revision(), full);
            }
        }
        AuthRefusal refusal = auth.apply(command);
        if (refusal != null) {
            return new WriteResult.WriteRefused(keys.revision(), refusal);
        }
        if (command instanceof AuthCommand.Login login) {
            keys.observer().loggedIn(e, login);
        }
        return new WriteResult.Applied(keys.revision());
    }

    private WriteResult result(@Nullable StoreRefusal refusal) {
        return refusal == null ? new WriteResult.Applied(keys.revision()) : new WriteResult.WriteRefused(keys.revision(), refusal);
    }

    private void readAlarms(View view) {
        List<StoreAlarm.AlarmCause> causes = AlarmTable.all(view).stream().map(StoreAlarm::cause).toList();
        hasSpaceAlarm = causes.contains(StoreAlarm.AlarmCause.NO_SPACE);
        hasCorruptAlarm = causes.contains(StoreAlarm.AlarmCause.CORRUPT);
    }

    private WriteResult setAlarm(Command.SetAlarm change) {
        try (View view = versions.writerView()) {
            if (change.active() && !AlarmTable.accepts(view, change.alarm())) {
                return new WriteResult.WriteRefused(keys.revision(), StoreRefusal.TOO_MANY_ALARMS);
            }
        }
        AlarmTable.set(contents, change.alarm(), change.active());
        try (View view = versions.writerView()) {
            readAlarms(view);
        }
        return new WriteResult.Applied(keys.revision());
    }

    private WriteResult write(Write write) {
        try (View view = versions.writerView()) {
            long before = keys.revision();
            Evaluation evaluation = new Evaluation(view, before, keys.compacted()).limitReads(Evaluation.KEYS_READ_MAX)
                    .limitBytes(resultBytesLeft)
                    .avoidDisk().atLevel(format.level());
            StoreRefusal refusal = evaluation.check(write);
            // a short put can keep a large value, so check the space before the values are copied
            refusal = refusal != null ? refusal : space(view).check(evaluation.keptBytes(), evaluation.keptBytes());
            if (refusal != null) {
                return new WriteResult.WriteRefused(keys.revision(), refusal);
            }
            WriteResult result = evaluation.run(write);
            resultBytesLeft = evaluation.bytesLeft();
            // before the store's own quota, which may raise an alarm for all clients
            Limit quota = limits.exceededBy(evaluation.changes(), view);
            if (quota != null) {
                return new WriteResult.WriteRefused(keys.revision(), StoreRefusal.PREFIX_QUOTA, null, quota);
            }
            StoreRefusal noSpace = space(view).check(evaluation.changes());
            if (noSpace != null) {
                return new WriteResult.WriteRefused(keys.revision(), noSpace);
            }
            keys.commit(evaluation.changes());
            keys.observer().written(evaluation.putCount(), evaluation.deleteCount());
            return evaluation.isComplete() ? result : evaluation.deferred(keys.revision(), write);
        }
    }

    private StoreSpace space(View view) {
        return new StoreSpace(view.usage(), format.level(), membership, hasSpaceAlarm);
    }

    private WriteResult grant(Lease lease) {
        try (View view = versions.writerView()) {
            StoreRefusal noSpace = space(view).check(LeaseTable.row(lease).size(), 0);
            if (noSpace != null) {
                return new WriteResult.WriteRefused(keys.revision(), noSpace);
            }
            if (LeaseTable.exists(view, lease.id())) {
                return new WriteResult.WriteRefused(keys.revision(), StoreRefusal.LEASE_EXISTS);
            }
        }
        keys.putLease(lease);
        keys.observer().leaseGranted(lease);
        return new WriteResult.Applied(keys.revision());
    }

    private WriteResult revoke(long lease, boolean hasExpired) {
        List<StoreChange> deletes = new ArrayList<>();
        try (View view = versions.writerView()) {
            if (!LeaseTable.exists(view, lease)) {
                return new WriteResult.WriteRefused(keys.revision(), StoreRefusal.LEASE_NOT_FOUND);
            }
            LeaseTable.keys(view, lease).forEach(key -> {
                KeyVersion existing = view.get(key, keys.revision());
                if (existing != null) {
                    deletes.add(new StoreChange(existing, KeyVersion.tombstone(existing.key(), keys.revision() + 1, deletes.size())));
                }
            });
            keys.commit(deletes);
            keys.observer().written(0, deletes.size());
        }
        keys.removeLease(lease);
        if (hasExpired) {
            keys.observer().leaseExpired(appliedIndex + 1, deletes.size(), deletes.isEmpty() ? null : deletes.getFirst().after().key());
        }
        keys.observer().leaseEnded(lease);
        return new WriteResult.Applied(keys.revision());
    }

    private WriteResult expire(Command.ExpireLease expire, long term) {
        try (View view = versions.writerView()) {
            Lease lease = LeaseTable.get(view, expire.id());
            if (lease == null || lease.grantIndex() != expire.grantIndex() || expire.term() != term) {
                return new WriteResult.WriteRefused(keys.revision(), StoreRefusal.LEASE_NOT_FOUND);
            }
        }
        return revoke(expire.id(), true);
    }

    private WriteResult checkpoint(Command.CheckpointLeases checkpoint, long term) {
        if (checkpoint.term() != term) {
            return new WriteResult.WriteRefused(keys.revision(), StoreRefusal.LEASE_NOT_FOUND);
        }
        LeaseCheckpoints.apply(contents, checkpoint);
        return new WriteResult.Applied(keys.revision());
    }

    public void observe(StoreObserver newObserver) {
        keys.observe(newObserver);
    }

    private void announceCompaction(long to) {
        publish();
        keys.observer().compacting(view(), to);
    }

    /// Whether there are compacted versions that were not dropped yet.
    public boolean isCompacting() {
        return !continueCompaction(0);
    }

    /// Continues a running compaction.
    ///
    /// @param budget number of old versions to drop
    /// @return whether the compaction is complete
    public boolean continueCompaction(int budget) {
        return keys.continueCompaction(budget);
    }

    /// Continues a running compaction in proportion to the data written since the last call. The quota no longer counts compacted
    /// versions, so they would fill the heap if writes were faster than the compaction.
    public void compactAfterWrites() {
        keys.compactAfterWrites();
    }

    // members

    private ApplyResult announce(ProposalOrigin origin, Command.Announce a) {
        MemberInfo member = membership.get(a.id());
        if (member != null) {
            MemberInfo announced = new MemberInfo(a.id(), member.peerUrl(), a.clientUrls(), member.plannedRole(), a.quotaBytes(), a.name());
            membership = membership.with(contents, announced).withIndexLimit(contents, a.id(), a.indexBytesMax());
        }
        return new ApplyResult.Announced(origin, a.id());
    }

    /// Applies an entry that changes the configuration. Its context describes the added member, see [MemberContext].
    ///
    /// A member that is removed by a joint change still votes until the change is complete, so its address is kept until then.
    public void applyConfChange(Entry e, ConfChangeI change) {
        begin(e);
        membership = new MemberChanges(contents, membership).apply(change, e.index());
        advance(e, StateHash.of(change.asV2()));
    }

    /// Advances past an entry without applying it.
    public void skip(Entry e) {
        begin(e);
        advance(e, 0);
    }
}
