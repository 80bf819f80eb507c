package dev.raftd.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.tracker.Inflights;
import dev.raftd.tracker.Progress;
import dev.raftd.tracker.ProgressTracker;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

/// A [NodeImage] contains the complete state of a node. Replays that begin with an image check this. This test fails if the core has a new
/// field: add the field to the image if it is state, and to the list here.
class NodeImageTest {
    @Test
    void allFieldsOfANodeAreConsidered() {
        fields(RawNode.class, "raft", "raftLog", "async", "observer", "trace", "prevSoftState", "prevHardState", "ownMessages", "appended",
                "nodeTermAtReady", "lastEntryTerm", "lastEntryIndex", "appendedSnapshot", "committedEntries");
        // only diagnostics use ticks, refusals, firstIndexOfTerm, limitHitTick, transferTick and rejections
        fields(Raft.class, "ticks", "refusals", "id", "config", "log", "raftLog", "tracker", "out", "trace", "term", "vote", "lead",
                "electionElapsed",
                "randomizedElectionTimeout", "role", "backlogStepBytes"); // the last one belongs to the configuration
        fields(Follower.class, "raft", "raftLog", "log");
        fields(Candidate.class, "raft", "state", "expectedResponse", "hasOwnVote");
        fields(Leader.class, "firstIndexOfTerm", "limitHitTick", "transferTick", "raft", "raftLog", "log", "replication", "reads",
                "earlyReads",
                "pendingConfIndex", "transferee",
                "uncommittedBytes", "heartbeatElapsed");
        fields(Replication.class, "rejections", "raft", "raftLog", "log");
        fields(ReadOnly.class, "waiting", "acks", "confirmed");
        fields(Outbox.class, "id", "messages", "messagesAfterAppend", "readStates");
    }

    @Test
    void allFieldsOfTheLogAreConsidered() {
        fields(RaftLog.class, "storage", "unstable", "log", "maxApplyingBytes", "committed", "applying", "applied", "applyingBytes",
                "applyingPaused");
        // array, start, end and limit contain the entries; view is a cache
        fields(Unstable.class, "log", "snapshot", "snapshotInProgress", "offset", "offsetInProgress", "array", "start", "end", "limit",
                "view");
    }

    @Test
    void allFieldsOfTheTrackerAreConsidered() {
        fields(ProgressTracker.class, "maxInflight", "maxInflightBytes", "votes", "matches", "activity", "config", "progress");
        fields(Progress.class, "isLearner", "inflights", "match", "next", "sentCommit", "state", "pendingSnapshot", "recentActive",
                "msgAppFlowPaused");
        fields(Inflights.class, "countMax", "bytesMax", "start", "count", "bytes", "lastIndexes", "sizes");
    }

    private static void fields(Class<?> type, String... known) {
        assertThat(Arrays.stream(type.getDeclaredFields()).filter(f -> !Modifier.isStatic(f.getModifiers())).map(Field::getName))
                .as("the fields of %s", type.getSimpleName()).isSubsetOf(known);
    }
}
