package dev.raftd.api;

/// The API's paths and headers.
///
///     PUT    /v1/kv/{key}               PutRequest            -> WriteResponse     ?ifRevision=R
///     PUT    /v1/propose/{key}          PutRequest            -> ProposeResponse
///     DELETE /v1/kv/{key}                                     -> WriteResponse     ?ifRevision=R
///     GET    /v1/kv/{key}                                     -> GetResponse       ?serializable=true&revision=R&raw
///     GET    /v1/kv                                           -> RangeResponse     ?prefix=P&limit=N&page=NEXT&serializable=true
///                                                                                  &revision=R&keysOnly; with &count -> CountResponse
///     GET    /v1/history                                      -> HistoryResponse   ?key=K&limit=N&page=NEXT&oldest&serializable
///     DELETE /v1/kv                                           -> DeleteResponse    ?prefix=P
///     POST   /v1/txn                    TxnRequest            -> TxnResponse
///     POST   /v1/compact                CompactRequest        -> RevisionResponse
///     GET    /v1/watch                  one WatchFrame per line, as application/x-ndjson or text/event-stream
///                                                                                  ?key=K or ?prefix=P, &after=REVISION&previous=true
///     POST   /v1/leases                 LeaseRequest          -> LeaseResponse
///     POST   /v1/leases/batch           LeaseBatchRequest     -> LeaseBatchResponse
///     GET    /v1/leases                                       -> LeasesResponse
///     GET    /v1/leases/{id}                                  -> LeaseResponse
///     POST   /v1/leases/{id}/keep-alive                       -> LeaseResponse
///     DELETE /v1/leases/{id}                                  -> RevisionResponse
///     POST   /v1/sessions                                     -> SessionResponse
///     GET    /v1/status                                       -> StatusResponse
///     GET    /v1/members                                      -> MembersResponse
///     POST   /v1/members                MemberAddRequest      -> MembersResponse   ?force=true, ?dryRun=true -> ChangePreview
///     POST   /v1/members/{id}/replace   MemberReplaceRequest  -> MembersResponse   likewise; {id} is the member to remove
///     POST   /v1/members/{id}/promote                         -> MembersResponse   likewise
///     DELETE /v1/members/{id}                                 -> MembersResponse   likewise
///     POST   /v1/transfer               TransferRequest       -> TransferResponse
///     POST   /v1/drain?lasting                                -> DrainResponse, also for GET and DELETE
///     GET    /v1/why                                          -> Evidence          ?index=I, ?leader=true or ?member=ID: forward to it
///     GET    /v1/incidents                                    -> IncidentsResponse ?since=MILLIS, since 1970
///     GET    /v1/incidents/cluster      the incidents of all members               ?since=MILLIS
///     GET    /v1/overview               the diagnosis of all members' evidence, and the status of each
///     GET    /v1/tree                                         -> TreeResponse      ?prefix=P&from=K&limit=N&serializable&readable
///     GET    /v1/live/frames                                  -> RecentFrames      ?after=SEQ
///     GET    /v1/clients                                      -> ClientsResponse   ?window=minute|hour, &local=true: only this member
///     GET    /v1/space                                        -> SpaceResponse     ?prefix=P&depth=N&limit=N
///     GET    /v1/authors                                      -> ChangeAuthors     ?key=K&before=NEXT, &local=true: only this member
///     GET    /v1/limits                 the limits on clients and prefixes; PUT and DELETE change one
///     GET    /v1/log                                          -> LogResponse       ?from=I&to=J&limit=N
///     GET    /v1/log/overwritten                              -> OverwrittenResponse
///     GET    /v1/journey                                      -> JourneyPart       ?index=I or ?key=K or ?last=true
///     GET    /v1/journey/cluster                              -> Journey           likewise, collected from all members
///     GET    /v1/ready                                        -> ReadyResponse     ?last=N
///     GET    /v1/ready/stream           application/x-ndjson: one ReadyTrace per line, until either side closes
///     GET    /v1/live                   text/event-stream: see LiveFrame
///     GET    /                          text/html: the live page, with its assets under /ui/
///     GET    /v1/snapshot               application/octet-stream: a snapshot file, which contains its own checksums
///     GET    /v1/backup                 application/x-ndjson: ArchiveFrames that end with an ArchiveReport; likewise /v1/backup/verify
///     POST   /v1/backup/accept          AcceptedArchive
///     GET    /v1/backup/revision        ArchiveFrames that end with a revision     ?time=MILLIS, since 1970
///     GET    /v1/backup/keys            ArchiveFrames with keys                    ?prefix=P&revision=R
///     POST   /v1/follow/verify                                -> FollowStatus.VerifyRequested
///     POST   /v1/follow/promote                               -> RevisionResponse  ?dryRun=true, ?force=true, ?bumpRevision=N
///     POST   /v1/follow/forward                               -> RevisionResponse  ?off=true
///     POST   /v1/follow/switch                                -> FollowStatus.SwitchRequested  ?dryRun=true, ?skipClientCheck=true, ?pauseMillis=N
///     POST   /v1/follow/finish                                -> RevisionResponse  ?dryRun=true, ?force=true
///     GET    /v1/record                 application/octet-stream: the flight recording, a file for `raftctl replay`
///     GET    /health                    {"health":"true","reason":""} if it serves reads and writes, else 503 with "false"
///     GET    /livez, /readyz            text/plain: ok, else 503 with the checks that failed; ?verbose lists all checks
///     GET    /version                   the version of etcd whose API is served
///     GET    /v1/process-log            text/plain: the last lines that the process logged
///     GET    /metrics                   Prometheus text
///
/// Keys in paths and queries are percent-encoded bytes. Requests from web pages of another origin are rejected, except that pages served by
/// other members may GET `/v1/live`, `/v1/status`, `/v1/incidents`, `/v1/journey` and `/v1/journey/*`.
public final class Paths {
    public static final String KV = "/v1/kv";
    public static final String PROPOSE = "/v1/propose";
    public static final String HISTORY = "/v1/history";
    public static final String CHANGES = "/v1/changes";
    public static final String TXN = "/v1/txn";
    public static final String COMPACT = "/v1/compact";
    public static final String WATCH = "/v1/watch";
    public static final String LEASES = "/v1/leases";
    public static final String LEASE_BATCH = LEASES + "/batch";
    public static final String KEEP_ALIVE = "keep-alive";
    public static final String SESSIONS = "/v1/sessions";
    public static final String STATUS = "/v1/status";
    public static final String MEMBERS = "/v1/members";
    public static final String PROMOTE = "promote";
    public static final String REPLACE = "replace";
    /// Query parameter of membership changes: make the change even if it endangers the quorum.
    public static final String FORCE = "force";
    /// Query parameter of membership changes: return a [ChangePreview] instead of making the change.
    public static final String DRY_RUN = "dryRun";
    public static final String TRANSFER = "/v1/transfer";
    public static final String DRAIN = "/v1/drain";
    /// The parameter of a drain that does not expire.
    public static final String LASTING = "lasting";
    public static final String WHY = "/v1/why";
    public static final String RECOVERY = "/v1/recovery";
    /// Query parameter of [#WHY]: forward the request to the leader.
    public static final String LEADER = "leader";
    /// Query parameter of [#WHY]: forward the request to the member with this id.
    public static final String MEMBER = "member";
    public static final String INCIDENTS = "/v1/incidents";
    public static final String INCIDENTS_CLUSTER = "/v1/incidents/cluster";
    public static final String OVERVIEW = "/v1/overview";
    public static final String TREE = "/v1/tree";
    public static final String LIVE_FRAMES = "/v1/live/frames";
    public static final String CLIENTS = "/v1/clients";
    public static final String SPACE = "/v1/space";
    public static final String AUTHORS = "/v1/authors";
    public static final String LIMITS = "/v1/limits";
    /// Query parameter of [#CLIENTS] and [#AUTHORS]: do not ask the other members.
    public static final String LOCAL = "local";
    /// Query parameter of [#WHY] and [#INCIDENTS]: with `false`, the response names no key or prefix.
    public static final String KEYS = "keys";
    public static final String PROCESS_LOG = "/v1/process-log";
    public static final String LOG = "/v1/log";
    public static final String OVERWRITTEN = "/v1/log/overwritten";
    public static final String JOURNEY = "/v1/journey";
    public static final String JOURNEY_CLUSTER = "/v1/journey/cluster";
    public static final String READY = "/v1/ready";
    public static final String READY_STREAM = "/v1/ready/stream";
    /// Prefix of the methods of etcd's JSON gateway that accept the credentials of `/v1`.
    public static final String ETCD = "/v1/etcd/";
    /// Issues a token that [#LOGOUT] can revoke, whatever `--auth-token` says.
    public static final String LOGIN = "/v1/login";
    public static final String LOGOUT = "/v1/logout";
    public static final String PAGE = "/";
    public static final String LIVE = "/v1/live";
    public static final String SNAPSHOT = "/v1/snapshot";
    public static final String BACKUP = "/v1/backup";
    public static final String BACKUP_VERIFY = "/v1/backup/verify";
    public static final String BACKUP_REVISION = "/v1/backup/revision";
    public static final String BACKUP_KEYS = "/v1/backup/keys";
    public static final String BACKUP_CHANGES = "/v1/backup/changes";
    public static final String BACKUP_ACCEPT = "/v1/backup/accept";
    public static final String BACKUP_TAKE_OVER = "/v1/backup/take-over";
    public static final String BACKUP_ALARM = "/v1/backup/alarm";
    public static final String FOLLOW_VERIFY = "/v1/follow/verify";
    public static final String FOLLOW_PROMOTE = "/v1/follow/promote";
    /// Query parameter of [#FOLLOW_PROMOTE]: how far to advance the revision.
    public static final String BUMP_REVISION = "bumpRevision";
    public static final String FOLLOW_FORWARD = "/v1/follow/forward";
    /// Query parameter of [#FOLLOW_FORWARD]: refuse changes again.
    public static final String OFF = "off";
    public static final String FOLLOW_SWITCH = "/v1/follow/switch";
    /// Query parameter of [#FOLLOW_SWITCH]: switch although the source may have other clients.
    public static final String SKIP_CLIENT_CHECK = "skipClientCheck";
    /// Query parameter of [#FOLLOW_SWITCH]: the time after which a switch that has paused the writes is undone.
    public static final String PAUSE_MILLIS = "pauseMillis";
    public static final String FOLLOW_FINISH = "/v1/follow/finish";
    public static final String RECORD = "/v1/record";
    public static final String HEALTH = "/health";
    public static final String VERSION = "/version";
    public static final String METRICS = "/metrics";
    /// Request header that identifies a write. A write that is repeated with the same header is applied only once.
    public static final String IDEMPOTENCY_KEY = "Idempotency-Key";
    /// Request header `SESSION/SEQUENCE` that numbers a write within a client session. The write is applied at most once; after the session
    /// has expired, it is rejected.
    public static final String SESSION = "Raftd-Session";
    /// Set by a member that forwards a membership request to the leader, so that the request is forwarded only once.
    public static final String FORWARDED_BY = "Raftd-Forwarded-By";
    /// Response header with the revision of the key's last change. Sent with `?raw`, where the body is only the value.
    public static final String MOD_REVISION = "Raftd-Mod-Revision";

    public static final String NDJSON = "application/x-ndjson";
    public static final String EVENT_STREAM = "text/event-stream";

    private Paths() {}
}
