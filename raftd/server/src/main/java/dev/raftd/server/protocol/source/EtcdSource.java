package dev.raftd.server.protocol.source;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import dev.raftd.api.ArchiveProgress;
import dev.raftd.api.Bytes;
import dev.raftd.api.KeyValue;
import dev.raftd.server.base.disk.Disk;
import dev.raftd.server.base.disk.StorageException;
import dev.raftd.server.lifecycle.follow.SourceChanges;
import dev.raftd.server.lifecycle.follow.SourceException;
import dev.raftd.server.lifecycle.follow.SourceException.SourceFault;
import dev.raftd.server.lifecycle.follow.SourceMember;
import dev.raftd.server.lifecycle.recover.CopyImport;
import dev.raftd.server.lifecycle.recover.RecoveryException;
import dev.raftd.server.protocol.etcd.EtcdApi;
import dev.raftd.server.protocol.grpc.GrpcStatus.GrpcCode;
import dev.raftd.server.protocol.source.SourceChannel.Responses;
import dev.raftd.server.protocol.source.SourceChannel.StatusException;
import dev.raftd.server.store.kv.ImportedUsers;
import dev.raftd.server.store.log.Identity;
import java.io.IOException;
import java.math.BigInteger;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A member of the source, through etcd's gRPC API.
public final class EtcdSource implements SourceMember {
    private static final ByteString FIRST_KEY = ByteString.copyFrom(new byte[1]);
    /// An alarm in the errors of a status. The text leaves out a member id of 0.
    private static final Pattern CORRUPT = Pattern.compile("(?:memberID:(\\d{1,20}) +)?alarm:CORRUPT");
    /// A hash and the start of a snapshot take time in proportion to the store.
    private static final Duration SCAN_TIMEOUT = Duration.ofMinutes(10);
    private static final Duration SNAPSHOT_SILENCE = Duration.ofMinutes(1);
    private static final int HASH_OF_NOTHING = 1_084_519_789;

    private final SourceChannel channel;
    private final SourceSession session;
    private final Supplier<Disk> scratch;
    private long clusterId;
    private Facts facts;
    private final EtcdChanges changes;

    EtcdSource(SourceChannel channel, SourceAccess.@Nullable SourceLogin login, long clusterId, Supplier<Disk> scratch)
            throws SourceException {
        this.channel = channel;
        this.clusterId = clusterId;
        this.scratch = scratch;
        session = new SourceSession(channel, login);
        facts = readFacts();
        changes = new EtcdChanges(session, channel.errors(), facts.clusterId());
    }

    private <T> T call(String method, MessageLite request, Parser<T> parser) throws SourceException {
        try {
            return session.call(method, request, parser, SourceSession.CALL_TIMEOUT);
        } catch (IOException e) {
            throw channel.errors().explain(e);
        }
    }

    /// The channel reconnects silently, so any response may come from another server.
    private void requireCluster(EtcdApi.ResponseHeader header) throws SourceException {
        if (clusterId == 0) {
            clusterId = header.getClusterId();
        } else if (header.getClusterId() != clusterId) {
            throw channel.errors().failure(SourceFault.OTHER_CLUSTER,
                    "belongs to cluster " + Identity.hex(header.getClusterId()) + ", but the source is " + Identity.hex(clusterId),
                    "list only members of the source in --follow");
        }
    }

    public String url() {
        return channel.url();
    }

    @Override
    public Facts facts() {
        return facts;
    }

    @Override
    public Facts refresh() throws SourceException {
        facts = readFacts();
        return facts;
    }

    private Facts readFacts() throws SourceException {
        EtcdApi.StatusResponse status = call("Maintenance/Status", EtcdApi.StatusRequest.getDefaultInstance(),
                EtcdApi.StatusResponse.parser());
        requireCluster(status.getHeader());
        channel.errors().requireSupported(status.getVersion());
        if (status.getIsLearner()) {
            throw channel.errors().refused("is a learner", "list only voters in --follow");
        }
        String errors = String.join("\n", status.getErrorsList());
        List<Long> corruptIds = CORRUPT.matcher(errors).results()
                .map(alarm -> alarm.group(1) == null ? 0 : new BigInteger(alarm.group(1)).longValue()).toList();
        long id = status.getHeader().getMemberId();
        return new Facts(clusterId, id, SourceErrors.printable(status.getVersion()), status.getLeader() == id, status.getDbSize(),
                status.getDbSizeQuota(), errors.contains("alarm:NOSPACE"), corruptIds);
    }

    @Override
    public SourceChanges changes() {
        return changes;
    }

    @Override
    public SourceUse use() throws SourceException {
        return SourceMetrics.read(channel, facts.version());
    }

    @Override
    public long keyCount() throws SourceException {
        EtcdApi.RangeResponse all = call("KV/Range", count().setRangeEnd(FIRST_KEY).build(), EtcdApi.RangeResponse.parser());
        requireCluster(all.getHeader());
        return all.getCount();
    }

    @Override
    public List<SourceVoter> voters() throws SourceException {
        EtcdApi.MemberListResponse list = call("Cluster/MemberList", EtcdApi.MemberListRequest.getDefaultInstance(),
                EtcdApi.MemberListResponse.parser());
        requireCluster(list.getHeader());
        return list.getMembersList().stream().filter(member -> !member.getIsLearner())
                .map(member -> new SourceVoter(member.getID(), List.copyOf(member.getClientURLsList()))).toList();
    }

    private static EtcdApi.RangeRequest.Builder count() {
        return EtcdApi.RangeRequest.newBuilder().setKey(FIRST_KEY).setCountOnly(true);
    }

    @Override
    public long revision() throws SourceException {
        EtcdApi.ResponseHeader header = call("KV/Range", count().build(), EtcdApi.RangeResponse.parser()).getHeader();
        requireCluster(header);
        return header.getRevision();
    }

    /// A server ignores the token while authentication is disabled. Otherwise it refuses it, even beside a valid certificate.
    @Override
    public OptionalLong revisionIfOpen() throws SourceException {
        try {
            EtcdApi.ResponseHeader header = session.callWithInvalidToken("KV/Range", count().build(), EtcdApi.RangeResponse.parser())
                    .getHeader();
            requireCluster(header);
            return OptionalLong.of(header.getRevision());
        } catch (IOException e) {
            if (e instanceof StatusException status && status.says("invalid auth token")) {
                return OptionalLong.empty();
            }
            throw channel.errors().explain(e);
        }
    }

    /// Only a watch reports the compacted revision, but a range is cheaper.
    @Override
    public long compactedAbove(long revision) throws SourceException {
        try {
            if (isReadable(revision)) {
                return 0;
            }
            try (Responses<EtcdApi.WatchResponse> responses = openWatch(EtcdApi.WatchCreateRequest.newBuilder().setStartRevision(revision),
                    SourceSession.CALL_TIMEOUT)) {
                long compacted = 0;
                while (compacted == 0) {
                    compacted = translate(responses.require()).compacted();
                }
                return compacted;
            }
        } catch (IOException e) {
            throw channel.errors().explain(e);
        }
    }

    private boolean isReadable(long revision) throws IOException, SourceException {
        try {
            requireCluster(session.call("KV/Range", count().setRevision(revision).setSerializable(true).build(),
                    EtcdApi.RangeResponse.parser(), SourceSession.CALL_TIMEOUT).getHeader());
            return true;
        } catch (StatusException e) {
            if (e.says("required revision has been compacted")) {
                return false;
            }
            throw e;
        }
    }

    @Override
    public List<Long> leases() throws SourceException {
        EtcdApi.LeaseLeasesResponse list = call("Lease/LeaseLeases", EtcdApi.LeaseLeasesRequest.getDefaultInstance(),
                EtcdApi.LeaseLeasesResponse.parser());
        requireCluster(list.getHeader());
        return list.getLeasesList().stream().map(EtcdApi.LeaseStatus::getID).toList();
    }

    @Override
    public SourceLease lease(long id) throws SourceException {
        EtcdApi.LeaseTimeToLiveResponse lease = call("Lease/LeaseTimeToLive", EtcdApi.LeaseTimeToLiveRequest.newBuilder().setID(id).build(),
                EtcdApi.LeaseTimeToLiveResponse.parser());
        requireCluster(lease.getHeader());
        return new SourceLease(lease.getGrantedTTL(), lease.getTTL());
    }

    @Override
    public @Nullable AuthVersion authVersion() throws SourceException {
        try {
            EtcdApi.AuthStatusResponse status = session.call("Auth/AuthStatus", EtcdApi.AuthStatusRequest.getDefaultInstance(),
                    EtcdApi.AuthStatusResponse.parser(), SourceSession.CALL_TIMEOUT);
            requireCluster(status.getHeader());
            return new AuthVersion(status.getEnabled(), Math.max(1, status.getAuthRevision()));
        } catch (IOException e) {
            if (e instanceof StatusException status && status.code() == GrpcCode.UNIMPLEMENTED.wireNumber()) {
                return null;
            }
            throw channel.errors().explain(e);
        }
    }

    /// Creates a file only after the source has begun to send.
    ///
    /// @param spaceFactor the disk must have room for the snapshot this many times
    /// @throws StorageException NO_SPACE, NOT_WRITABLE, IO
    public DownloadedSnapshot snapshot(int spaceFactor, Consumer<ArchiveProgress> progress) throws SourceException {
        try (Responses<EtcdApi.SnapshotResponse> responses = session.open("Maintenance/Snapshot",
                EtcdApi.SnapshotRequest.getDefaultInstance(), EtcdApi.SnapshotResponse.parser(), SNAPSHOT_SILENCE)) {
            return DownloadedSnapshot.of(responses, scratch, spaceFactor, progress);
        } catch (IOException e) {
            throw channel.errors().explain(e);
        }
    }

    @Override
    public ImportedUsers users() throws SourceException {
        try (DownloadedSnapshot snapshot = snapshot(1, _ -> {})) {
            return CopyImport.users(snapshot.file(), channel.url());
        } catch (RecoveryException e) {
            throw new SourceException(SourceFault.BROKEN, String.valueOf(e.getMessage()));
        } catch (StorageException e) {
            throw new SourceException(SourceFault.BROKEN, "the users cannot be copied: " + e.getMessage() + ". " + e.nextStep());
        }
    }

    /// Asks for the current revision, because etcd answers for a compacted one with the hash from before the compaction.
    @Override
    public KeysHash hash() throws SourceException {
        KeysHash current = hashAt(0);
        // after a compaction at revision 0, etcd answers with that compaction's hash instead
        return current.hash() == HASH_OF_NOTHING && current.compacted() == 0 ? hashAt(revision()) : current;
    }

    private KeysHash hashAt(long asked) throws SourceException {
        try {
            EtcdApi.HashKVResponse hash = session.call("Maintenance/HashKV", EtcdApi.HashKVRequest.newBuilder().setRevision(asked).build(),
                    EtcdApi.HashKVResponse.parser(), SCAN_TIMEOUT);
            requireCluster(hash.getHeader());
            long revision = hash.getHashRevision() != 0 ? hash.getHashRevision() : hash.getHeader().getRevision();
            return new KeysHash(hash.getHash(), asked != 0 ? asked : revision, Math.max(0, hash.getCompactRevision()));
        } catch (IOException e) {
            throw channel.errors().explain(e);
        }
    }

    private Responses<EtcdApi.WatchResponse> openWatch(EtcdApi.WatchCreateRequest.Builder request, Duration silence) {
        return session.open("Watch/Watch", EtcdApi.WatchRequest.newBuilder().setCreateRequest(request.setKey(FIRST_KEY)).build(),
                EtcdApi.WatchResponse.parser(), silence);
    }

    @Override
    public List<KeyValue> firstEvents(long revision) throws SourceException {
        try (WatchCall watch = allKeysFrom(revision, SourceSession.CALL_TIMEOUT)) {
            Response response;
            do {
                response = translate(watch.next());
            } while (response.events().isEmpty() && response.compacted() == 0);
            return response.events();
        } catch (IOException e) {
            throw channel.errors().explain(e);
        }
    }

    private WatchCall allKeysFrom(long revision, Duration silence) {
        return new WatchCall(revision, (first, inFragments) -> openWatch(
                EtcdApi.WatchCreateRequest.newBuilder().setRangeEnd(FIRST_KEY).setStartRevision(first).setFragment(inFragments), silence));
    }

    @Override
    public EventStream watch(long firstRevision) {
        return new ReadAheadWatch(firstRevision, this::singleWatch);
    }

    private ReadAheadWatch.SingleWatch singleWatch(long firstRevision) {
        WatchCall watch = allKeysFrom(firstRevision, Duration.ZERO);
        return new ReadAheadWatch.SingleWatch() {
            private long sourceRevision;

            @Override
            public Response next() throws SourceException {
                try {
                    EtcdApi.WatchResponse response = watch.next();
                    sourceRevision = response.getHeader().getRevision();
                    return translate(response);
                } catch (IOException e) {
                    throw watch.isCancelled()
                            ? channel.errors().failure(SourceFault.UNREACHABLE, "sends no events", "check the source and the network")
                            : channel.errors().explain(e);
                }
            }

            @Override
            public long sourceRevision() {
                return sourceRevision;
            }

            @Override
            public void cancel() {
                watch.cancel();
            }

            @Override
            public void close() {
                watch.close();
            }
        };
    }

    private Response translate(EtcdApi.WatchResponse response) throws IOException, SourceException {
        requireCluster(response.getHeader());
        if (response.getCanceled() && response.getCompactRevision() == 0) {
            throw new StatusException(GrpcCode.CANCELLED.wireNumber(), response.getCancelReason());
        }
        return new Response(response.getEventsList().stream().map(EtcdSource::event).toList(), response.getFragment(),
                response.getCompactRevision());
    }

    private static KeyValue event(EtcdApi.Event event) {
        EtcdApi.KeyValue kv = event.getKv();
        Bytes key = Bytes.of(kv.getKey().toByteArray());
        return event.getType() == EtcdApi.Event.EventType.DELETE
                ? new KeyValue(key, Bytes.EMPTY, 0, kv.getModRevision(), 0, 0)
                : new KeyValue(key, Bytes.of(kv.getValue().toByteArray()), kv.getCreateRevision(), kv.getModRevision(), kv.getVersion(),
                        kv.getLease());
    }

    @Override
    public void close() {
        channel.close();
    }
}
