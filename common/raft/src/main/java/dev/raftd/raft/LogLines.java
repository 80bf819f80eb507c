package dev.raftd.raft;

import dev.raftd.raft.Logger.Level;
import dev.raftd.raftpb.Message;
import dev.raftd.raftpb.MessageType;
import dev.raftd.tracker.Progress;
import dev.raftd.tracker.ProgressTracker.VoteTally;
import dev.raftd.tracker.TrackerConfig;
import static dev.raftd.raft.Logger.Level.DEBUG;
import static dev.raftd.raft.Logger.Level.ERROR;
import static dev.raftd.raft.Logger.Level.INFO;
import static dev.raftd.raft.Logger.Level.WARN;

/// All log lines of the core. The wording is etcd's, because its data files expect it. Lines are formatted only if their level is enabled.
/// Node ids are hexadecimal, terms and indexes decimal.
final class LogLines {
    private final Logger logger;
    private final String self;

    LogLines(long id, Logger logger) {
        this.self = hex(id);
        this.logger = logger;
    }

    private static String hex(long id) {
        return Long.toHexString(id);
    }

    private boolean enabled(Level level) {
        return logger.enabled(level);
    }

    private static String formatEntry(EntryId id) {
        return "[logterm: " + id.term() + ", index: " + id.index() + "]";
    }

    private static String formatEntry(EntryId last, long vote) {
        return "[logterm: " + last.term() + ", index: " + last.index() + ", vote: " + hex(vote) + "]";
    }

    // start and roles

    void started(String peers, BasicStatus status, EntryId last) {
        if (enabled(INFO)) {
            logger.log(INFO, "newRaft " + self + " [peers: [" + peers + "], term: " + status.term() + ", commit: " + status.commit()
                    + ", applied: " + status.applied() + ", lastindex: " + last.index() + ", lastterm: " + last.term() + "]");
        }
    }

    void switchedConfig(TrackerConfig config) {
        if (enabled(INFO)) {
            logger.log(INFO, self + " switched to configuration " + config);
        }
    }

    void became(String role, long term) {
        if (enabled(INFO)) {
            logger.log(INFO, self + " became " + role + " at term " + term);
        }
    }

    // elections

    void startsElection(long term) {
        if (enabled(INFO)) {
            logger.log(INFO, self + " is starting a new election at term " + term);
        }
    }

    void ignoresHup() {
        if (enabled(DEBUG)) {
            logger.log(DEBUG, self + " ignoring MsgHup because already leader");
        }
    }

    void unpromotable() {
        if (enabled(WARN)) {
            logger.log(WARN, self + " is unpromotable and can not campaign");
        }
    }

    void cannotCampaignYet(long term) {
        if (enabled(WARN)) {
            logger.log(WARN, self + " cannot campaign at term " + term + " since there are still pending configuration changes to apply");
        }
    }

    void requestedVote(EntryId last, MessageType type, long to, long term) {
        if (enabled(INFO)) {
            logger.log(INFO, self + " " + formatEntry(last) + " sent " + type + " request to " + hex(to) + " at term " + term);
        }
    }

    void castVote(EntryId last, long vote, Message m, long term) {
        if (enabled(INFO)) {
            logger.log(INFO,
                    self + " " + formatEntry(last, vote) + " cast " + m.type() + " for " + hex(m.from()) + " " + formatEntryOf(m)
                            + " at term " + term);
        }
    }

    void rejectedVote(EntryId last, long vote, Message m, long term) {
        if (enabled(INFO)) {
            logger.log(INFO,
                    self + " " + formatEntry(last, vote) + " rejected " + m.type() + " from " + hex(m.from()) + " " + formatEntryOf(m)
                            + " at term " + term);
        }
    }

    void ignoredVote(EntryId last, long vote, Message m, long term, int remainingTicks) {
        if (enabled(INFO)) {
            logger.log(INFO,
                    self + " " + formatEntry(last, vote) + " ignored " + m.type() + " from " + hex(m.from()) + " " + formatEntryOf(m)
                            + " at term " + term + ": lease is not expired (remaining ticks: " + remainingTicks + ")");
        }
    }

    private static String formatEntryOf(Message m) {
        return formatEntry(new EntryId(m.logTerm(), m.index()));
    }

    void receivedVote(Message m, long term) {
        if (enabled(INFO)) {
            logger.log(INFO,
                    self + " received " + m.type() + (m.reject() ? " rejection" : "") + " from " + hex(m.from()) + " at term " + term);
        }
    }

    void voteTally(MessageType type, VoteTally tally) {
        if (enabled(INFO)) {
            logger.log(INFO,
                    self + " has received " + tally.granted() + " " + type + " votes and " + tally.rejected() + " vote rejections");
        }
    }

    void quorumInactive() {
        if (enabled(WARN)) {
            logger.log(WARN, self + " stepped down to follower since quorum is not active");
        }
    }

    // terms

    void higherTerm(Message m, long term) {
        if (enabled(INFO)) {
            logger.log(INFO, self + " [term: " + term + "] received a " + m.type() + " message with higher term from " + hex(m.from())
                    + " [term: " + m.term() + "]");
        }
    }

    void lowerTerm(Message m, long term) {
        if (enabled(INFO)) {
            logger.log(INFO, self + " [term: " + term + "] ignored a " + m.type() + " message with lower term from " + hex(m.from())
                    + " [term: " + m.term() + "]");
        }
    }

    void ignoredAppendsOfLowerTerm(long appendTerm, long term) {
        if (enabled(INFO)) {
            logger.log(INFO,
                    self + " [term: " + term + "] ignored entry appends from a MsgStorageAppendResp message with lower term [term: "
                            + appendTerm + "]");
        }
    }

    /// @param what the dropped input, such as `proposal`
    void noLeader(long term, String what) {
        if (enabled(INFO)) {
            logger.log(INFO, self + " no leader at term " + term + "; dropping " + what);
        }
    }

    void notForwarding(long lead, long term) {
        if (enabled(INFO)) {
            logger.log(INFO, self + " not forwarding to leader " + hex(lead) + " at term " + term + "; dropping proposal");
        }
    }

    void droppedForTransfer(long term, long transferee) {
        if (enabled(DEBUG)) {
            logger.log(DEBUG,
                    self + " [term " + term + "] transfer leadership to " + hex(transferee) + " is in progress; dropping proposal");
        }
    }

    void uncommittedLimit() {
        if (enabled(WARN)) {
            logger.log(WARN, self + " appending new entries to log would exceed uncommitted entry size limit; dropping proposal");
        }
    }

    void ignoredConfChange(String change, TrackerConfig config, String reason) {
        if (enabled(INFO)) {
            logger.log(INFO, self + " ignoring conf change " + change + " at config " + config + ": " + reason);
        }
    }

    void autoLeaves(TrackerConfig config) {
        if (enabled(INFO)) {
            logger.log(INFO, "initiating automatic transition out of joint configuration " + config);
        }
    }

    void doesNotAutoLeave(TrackerConfig config, String reason) {
        if (enabled(DEBUG)) {
            logger.log(DEBUG, "not initiating automatic transition out of joint configuration " + config + ": " + reason);
        }
    }

    // leadership transfer, MsgForgetLeader, reads

    void startsTransfer(long term, long to) {
        if (enabled(INFO)) {
            logger.log(INFO, self + " [term " + term + "] starts to transfer leadership to " + hex(to));
        }
    }

    void sendsTimeoutNow(long to) {
        if (enabled(INFO)) {
            logger.log(INFO, self + " sends MsgTimeoutNow to " + hex(to) + " immediately as " + hex(to) + " already has up-to-date log");
        }
    }

    void sentTimeoutNow(long to) {
        if (enabled(INFO)) {
            logger.log(INFO, self + " sent MsgTimeoutNow to " + hex(to) + " after received MsgAppResp");
        }
    }

    void alreadyTransferring(long term, long to) {
        if (enabled(INFO)) {
            logger.log(INFO,
                    self + " [term " + term + "] transfer leadership to " + hex(to) + " is in progress, ignores request to same node "
                            + hex(to));
        }
    }

    void abortsTransfer(long term, long to) {
        if (enabled(INFO)) {
            logger.log(INFO, self + " [term " + term + "] abort previous transferring leadership to " + hex(to));
        }
    }

    void transferToSelf() {
        if (enabled(DEBUG)) {
            logger.log(DEBUG, self + " is already leader. Ignored transferring leadership to self");
        }
    }

    void transferToLearner() {
        if (enabled(DEBUG)) {
            logger.log(DEBUG, self + " is learner. Ignored transferring leadership");
        }
    }

    void timeoutNow(long term, long from) {
        if (enabled(INFO)) {
            logger.log(INFO,
                    self + " [term " + term + "] received MsgTimeoutNow from " + hex(from) + " and starts an election to get leadership.");
        }
    }

    void ignoredTimeoutNow(long term, StateType state, long from) {
        if (enabled(DEBUG)) {
            logger.log(DEBUG, self + " [term " + term + " state " + state + "] ignored MsgTimeoutNow from " + hex(from));
        }
    }

    void forgetsLeader(long lead, long term) {
        if (enabled(INFO)) {
            logger.log(INFO, self + " forgetting leader " + hex(lead) + " at term " + term);
        }
    }

    void doesNotForgetLeader() {
        if (enabled(ERROR)) {
            logger.log(ERROR, "ignoring MsgForgetLeader due to ReadOnlyLeaseBased");
        }
    }

    void badReadIndexResp(Message m) {
        if (enabled(ERROR)) {
            logger.log(ERROR,
                    self + " invalid format of MsgReadIndexResp from " + hex(m.from()) + ", entries count: " + m.entries().size());
        }
    }

    // replication

    void rejectedAppend(Message m, long ownTerm) {
        if (enabled(DEBUG)) {
            logger.log(DEBUG, self + " " + formatEntry(new EntryId(ownTerm, m.index())) + " rejected MsgApp " + formatEntryOf(m) + " from "
                    + hex(m.from()));
        }
    }

    void appendWasRejected(Message m) {
        if (enabled(DEBUG)) {
            logger.log(DEBUG, self + " received MsgAppResp(rejected, hint: (index " + m.rejectHint() + ", term " + m.logTerm() + ")) from "
                    + hex(m.from()) + " for index " + m.index());
        }
    }

    void decreasedProgress(long peer, Progress pr) {
        if (enabled(DEBUG)) {
            logger.log(DEBUG, self + " decreased progress of " + hex(peer) + " to [" + pr + "]");
        }
    }

    void noProgress(long peer) {
        if (enabled(DEBUG)) {
            logger.log(DEBUG, self + " no progress available for " + hex(peer));
        }
    }

    void unreachable(long peer, Progress pr) {
        if (enabled(DEBUG)) {
            logger.log(DEBUG, self + " failed to send message to " + hex(peer) + " because it is unreachable [" + pr + "]");
        }
    }

    void sentSnapshot(LogState log, EntryId snapshot, long to, Progress pr) {
        if (enabled(DEBUG)) {
            logger.log(DEBUG, self + " [firstindex: " + log.firstIndex() + ", commit: " + log.committed() + "] sent snapshot[index: "
                    + snapshot.index() + ", term: " + snapshot.term() + "] to " + hex(to) + " [" + pr + "]");
        }
    }

    void paused(long to, Progress pr) {
        if (enabled(DEBUG)) {
            logger.log(DEBUG, self + " paused sending replication messages to " + hex(to) + " [" + pr + "]");
        }
    }

    void resumed(String why, long to, Progress pr) {
        if (enabled(DEBUG)) {
            logger.log(DEBUG, self + " " + why + ", resumed sending replication messages to " + hex(to) + " [" + pr + "]");
        }
    }

    void notRecentlyActive(long to) {
        if (enabled(DEBUG)) {
            logger.log(DEBUG, "ignore sending snapshot to " + hex(to) + " since it is not recently active");
        }
    }

    void snapshotUnavailable(long to) {
        if (enabled(DEBUG)) {
            logger.log(DEBUG, self + " failed to send snapshot to " + hex(to) + " because snapshot is temporarily unavailable");
        }
    }

    // snapshots received

    void startsToRestore(LogState log, EntryId snapshot) {
        if (enabled(INFO)) {
            logger.log(INFO,
                    "log [committed=" + log.committed() + ", applied=" + log.applied() + ", applying=" + log.applying()
                            + ", unstable.offset=" + log.unstable().offset() + ", unstable.offsetInProgress="
                            + log.unstable().offsetInProgress()
                            + ", len(unstable.Entries)=" + log.unstable().length() + "] starts to restore snapshot "
                            + formatSnapshot(snapshot));
        }
    }

    /// @param what such as `restored snapshot`
    void restoring(long commit, EntryId last, String what, EntryId snapshot) {
        if (enabled(INFO)) {
            logger.log(INFO,
                    self + " [commit: " + commit + ", lastindex: " + last.index() + ", lastterm: " + last.term() + "] " + what + " "
                            + formatSnapshot(snapshot));
        }
    }

    /// @param what `restored` or `ignored`
    void snapshotDone(long commit, String what, EntryId snapshot) {
        if (enabled(INFO)) {
            logger.log(INFO, self + " [commit: " + commit + "] " + what + " snapshot " + formatSnapshot(snapshot));
        }
    }

    private static String formatSnapshot(EntryId snapshot) {
        return "[index: " + snapshot.index() + ", term: " + snapshot.term() + "]";
    }

    void notInSnapshot(String confState) {
        if (enabled(WARN)) {
            logger.log(WARN,
                    self + " attempted to restore snapshot but it is not in the ConfState " + confState + "; should never happen");
        }
    }

    // the log

    void foundConflict(long index, long existingTerm, long conflictingTerm) {
        if (enabled(INFO)) {
            logger.log(INFO, "found conflict at index " + index + " [existing term: " + existingTerm + ", conflicting term: "
                    + conflictingTerm + "]");
        }
    }

    void replaceUnstable(long from) {
        if (enabled(INFO)) {
            logger.log(INFO, "replace the unstable entries from index " + from);
        }
    }

    void truncateUnstable(long from) {
        if (enabled(INFO)) {
            logger.log(INFO, "truncate the unstable entries before index " + from);
        }
    }

    void missingFromUnstable(long index) {
        if (enabled(INFO)) {
            logger.log(INFO, "entry at index " + index + " missing from unstable log; ignoring");
        }
    }

    void matchedUnstableSnapshot(long index) {
        if (enabled(INFO)) {
            logger.log(INFO, "entry at index " + index + " matched unstable snapshot; ignoring");
        }
    }

    void mismatchedUnstable(long index, long term, long found) {
        if (enabled(INFO)) {
            logger.log(INFO, "entry at (index,term)=(" + index + "," + term + ") mismatched with entry at (" + index + "," + found
                    + ") in unstable log; ignoring");
        }
    }

    // lines that etcd does not have

    void refused(Message m, String flaw) {
        if (enabled(WARN)) {
            logger.log(WARN, self + " refused a " + m.type() + " message from " + hex(m.from()) + ": " + flaw);
        }
    }
}
