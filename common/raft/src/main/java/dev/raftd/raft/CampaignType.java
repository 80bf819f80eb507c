package dev.raftd.raft;

import dev.raftd.raftpb.Message;
import java.util.Arrays;

/// The kind of campaign.
enum CampaignType {
    /// Pre-vote: finds out whether an election could be won (thesis, section 9.6).
    PRE_ELECTION,
    /// A regular election.
    ELECTION,
    /// An election that the leader requested; voters ignore the leader's lease (thesis, section 3.10).
    TRANSFER;

    private static final byte[] NO_CONTEXT = {};
    /// Marks a forced campaign on the wire: `CampaignTransfer` in ASCII.
    private static final byte[] TRANSFER_CONTEXT = {'C', 'a', 'm', 'p', 'a', 'i', 'g', 'n', 'T', 'r', 'a', 'n', 's', 'f', 'e', 'r'};

    /// The context of the campaign's vote requests.
    byte[] context() {
        return this == TRANSFER ? TRANSFER_CONTEXT : NO_CONTEXT;
    }

    static boolean isForced(Message voteRequest) {
        return Arrays.equals(voteRequest.context(), TRANSFER_CONTEXT);
    }
}
