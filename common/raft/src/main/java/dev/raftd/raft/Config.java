package dev.raftd.raft;

import dev.raftd.raftpb.LocalNodes;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The configuration of a node. Times are in ticks, sizes in bytes; [#NO_LIMIT] means no limit.
///
/// @param id                          this node's id; not 0 and not a storage thread
/// @param electionTick                ticks without a leader after which a follower campaigns, before randomization; usually ten times
///                                    `heartbeatTick`
/// @param heartbeatTick               ticks between a leader's heartbeats
/// @param storage                     the stable part of the log
/// @param applied                     after a restart, the last index that the state machine has applied; 0 for none
/// @param asyncStorageWrites          exchange messages with the storage threads instead of calling [RawNode#advance]
/// @param maxSizePerMsg               maximum size of the entries in one MsgApp, which always carries at least one entry
/// @param maxCommittedSizePerReady    maximum size of the committed entries being applied at a time, but at least one entry; 0 means
///                                    `maxSizePerMsg`
/// @param maxUncommittedEntriesSize   maximum uncommitted payload, above which a leader drops proposals; 0 means no limit
/// @param maxInflightMsgs             maximum number of unacknowledged MsgApps per peer
/// @param maxInflightBytes            maximum size of unacknowledged entries per peer; 0 means no limit
/// @param checkQuorum                 a leader steps down if it does not hear from a quorum for an election timeout
/// @param preVote                     run a pre-vote before each election, so that a partitioned node does not disturb the cluster when it
///                                    returns (thesis, section 9.6)
/// @param readOnlyOption              how the leader confirms its leadership for reads
/// @param electionTimeouts            the source of randomized election timeouts
/// @param disableProposalForwarding   a follower drops proposals instead of forwarding them
/// @param disableConfChangeValidation a leader does not check proposed configuration changes against the current configuration
/// @param stepDownOnRemoval           a leader steps down when it is removed or demoted
public record Config(long id, int electionTick, int heartbeatTick, Storage storage, long applied, boolean asyncStorageWrites,
        long maxSizePerMsg, long maxCommittedSizePerReady, long maxUncommittedEntriesSize, int maxInflightMsgs, long maxInflightBytes,
        boolean checkQuorum, boolean preVote, ReadOnlyOption readOnlyOption, ElectionTimeouts electionTimeouts, Logger logger,
        boolean disableProposalForwarding, boolean disableConfChangeValidation, boolean stepDownOnRemoval) {
    public static final long NO_LIMIT = Long.MAX_VALUE;

    public Config {
        require(id != LocalNodes.NONE, "cannot use none as id");
        require(!LocalNodes.isStorageThread(id), "cannot use local target as id");
        require(heartbeatTick > 0, "heartbeat tick must be greater than 0");
        require(electionTick > heartbeatTick, "election tick must be greater than heartbeat tick");
        require(storage != null, "storage cannot be nil");
        require(electionTimeouts != null, "election timeouts cannot be nil");
        require(applied >= 0, "applied must not be negative");
        require(maxSizePerMsg >= 0 && maxCommittedSizePerReady >= 0 && maxUncommittedEntriesSize >= 0 && maxInflightBytes >= 0,
                "sizes must not be negative");
        require(maxInflightMsgs > 0, "max inflight messages must be greater than 0");
        require(maxInflightBytes == 0 || maxInflightBytes >= maxSizePerMsg, "max inflight bytes must be >= max message size");
        require(readOnlyOption == ReadOnlyOption.SAFE || checkQuorum,
                "CheckQuorum must be enabled when ReadOnlyOption is ReadOnlyLeaseBased");
        Objects.requireNonNull(logger);
        maxCommittedSizePerReady = maxCommittedSizePerReady == 0 ? Math.max(maxSizePerMsg, 1) : maxCommittedSizePerReady;
        maxUncommittedEntriesSize = maxUncommittedEntriesSize == 0 ? NO_LIMIT : maxUncommittedEntriesSize;
        maxInflightBytes = maxInflightBytes == 0 ? NO_LIMIT : maxInflightBytes;
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw new IllegalArgumentException(message);
        }
    }

    /// Creates a builder. Both tick counts and `maxInflightMsgs` must be set; the other values default to zero, false, `SAFE` and a silent
    /// logger.
    public static ConfigBuilder builder(long id, Storage storage, ElectionTimeouts electionTimeouts) {
        return new ConfigBuilder(id, storage, electionTimeouts);
    }

    /// Builds a configuration; [#build] validates it.
    public static final class ConfigBuilder {
        private final long id;
        private Storage storage;
        private final ElectionTimeouts electionTimeouts;
        private int electionTick;
        private int heartbeatTick;
        private long applied;
        private boolean asyncStorageWrites;
        private long maxSizePerMsg;
        private long maxCommittedSizePerReady;
        private long maxUncommittedEntriesSize;
        private int maxInflightMsgs;
        private long maxInflightBytes;
        private boolean checkQuorum;
        private boolean preVote;
        private ReadOnlyOption readOnlyOption = ReadOnlyOption.SAFE;
        private @Nullable Logger logger;
        private boolean disableProposalForwarding;
        private boolean disableConfChangeValidation;
        private boolean stepDownOnRemoval;

        private ConfigBuilder(long id, Storage storage, ElectionTimeouts electionTimeouts) {
            this.id = id;
            this.storage = storage;
            this.electionTimeouts = electionTimeouts;
        }

        public ConfigBuilder storage(Storage v) {
            storage = v;
            return this;
        }

        public ConfigBuilder electionTick(int v) {
            electionTick = v;
            return this;
        }

        public ConfigBuilder heartbeatTick(int v) {
            heartbeatTick = v;
            return this;
        }

        public ConfigBuilder applied(long v) {
            applied = v;
            return this;
        }

        public ConfigBuilder asyncStorageWrites(boolean v) {
            asyncStorageWrites = v;
            return this;
        }

        public ConfigBuilder maxSizePerMsg(long v) {
            maxSizePerMsg = v;
            return this;
        }

        public ConfigBuilder maxCommittedSizePerReady(long v) {
            maxCommittedSizePerReady = v;
            return this;
        }

        public ConfigBuilder maxUncommittedEntriesSize(long v) {
            maxUncommittedEntriesSize = v;
            return this;
        }

        public ConfigBuilder maxInflightMsgs(int v) {
            maxInflightMsgs = v;
            return this;
        }

        public ConfigBuilder maxInflightBytes(long v) {
            maxInflightBytes = v;
            return this;
        }

        public ConfigBuilder checkQuorum(boolean v) {
            checkQuorum = v;
            return this;
        }

        public ConfigBuilder preVote(boolean v) {
            preVote = v;
            return this;
        }

        public ConfigBuilder readOnlyOption(ReadOnlyOption v) {
            readOnlyOption = v;
            return this;
        }

        public ConfigBuilder logger(Logger v) {
            logger = v;
            return this;
        }

        public ConfigBuilder disableProposalForwarding(boolean v) {
            disableProposalForwarding = v;
            return this;
        }

        public ConfigBuilder disableConfChangeValidation(boolean v) {
            disableConfChangeValidation = v;
            return this;
        }

        public ConfigBuilder stepDownOnRemoval(boolean v) {
            stepDownOnRemoval = v;
            return this;
        }

        public Config build() {
            return new Config(id, electionTick, heartbeatTick, storage, applied, asyncStorageWrites, maxSizePerMsg,
                    maxCommittedSizePerReady, maxUncommittedEntriesSize, maxInflightMsgs, maxInflightBytes, checkQuorum, preVote,
                    readOnlyOption, electionTimeouts, logger == null ? Logger.SILENT : logger, disableProposalForwarding,
                    disableConfChangeValidation, stepDownOnRemoval);
        }
    }
}
