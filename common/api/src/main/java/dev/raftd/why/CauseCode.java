package dev.raftd.why;

import com.fasterxml.jackson.annotation.JsonValue;
import dev.raftd.condition.AlarmText;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/// Stable cause codes, each with the next safe step. If several apply, the one declared first is reported first.
public enum CauseCode {
    // the cluster as a whole
    MAJORITY_LOST(
            "attach the lost volumes again if they still exist; otherwise run the commands that 'raftctl why' prints or locates after it has "
                    + "compared the remaining data with the archive"),
    SECOND_CLUSTER(AlarmText.SECOND_CLUSTER_NEXT),
    JOINT_CONFIGURATION("restore the missing voters, or cancel the change: 'raftctl members' shows it"),
    QUORUM_LOST("restore a majority of the voters; the causes below give the next step for each voter"),
    ISOLATED("from another machine, run 'raftctl why -e URL' against the silent members; change nothing until then"),
    PARTITION("repair the network between the voters' peer URLs; check the routes and the firewalls"),

    // one member that does not participate
    REPAIR_WAITING("resolve the problem that the member reports, if there is one; it then continues by itself; if it should have data, "
            + "check its --data-dir"),
    IMPORTING("wait; the member serves requests when the import is complete"),
    PEERS_DIFFER(
            "stop that member and start it with the --peers and --cluster-token of the others (--join if it was added later) "
                    + "and a new data directory; it never took part, so it has nothing to lose"),
    WRONG_CLUSTER(
            "compare that member's --peers and --cluster-token with those of the others; a new member needs --join, "
                    + "and an existing one needs its original data directory"),
    REMOVED("stop that process; a removed member cannot rejoin"),
    LOST_DATA(
            "check its --data-dir; if the data is lost, replace the member (try 'raftctl members replace ID NEW=URL --dry-run' first)"),
    HANDSHAKE_REFUSED(
            "compare that member's id and peer URL with its --id and --listen-peer, and check for NAT rules and proxies; "
                    + "the evidence has the error code"),
    TLS_FAILED("follow the next step for the reason that the cause gives; changed files take effect without a restart"),
    STATE_DIFFERS("replace the member: 'raftctl members replace'"),
    DIRECTORY_LOST("do not stop that member before you have saved its store with 'raftctl snapshot save FILE --serializable'"),
    MEMBER_MOVED("restart that member at its stored peer URL, or confirm the move with the commands that 'raftctl why' prints"),
    DUPLICATE_MEMBER("keep the clone stopped; to make its machine a member, use 'raftctl members add'"),
    EXITED("fix what made the member exit before you start it again"),
    DISK_FULL("free space on the file system of its data directory"),
    DESCRIPTORS_SHORT(
            "raise that member's open-file limit: at once with 'prlimit --pid PID --nofile=65536', and for its next start with "
                    + "LimitNOFILE or 'ulimit -n'; 'ls -l /proc/PID/fd' shows what is open"),
    PAUSED(
            "resume the process (kill -CONT PID) if it was stopped; "
                    + "otherwise check for a frozen container, a debugger, CPU limits and swapping"),
    APPLY_STUCK("check that member's log file; restart it if it makes no progress"),
    DISK_STALLED("check that member's disk and its file system"),
    MAILBOX_FULL("reduce the load, and find out what keeps that member's raft loop busy"),
    TERM_TOO_OLD("wait for it to follow the new leader, and send requests there"),
    LARGE_PACKETS_LOST(
            "correct the MTU of the network between them, or lower it on their interfaces ('tracepath HOST' shows the path's MTU); "
                    + "let firewalls pass ICMP 'fragmentation needed'; waiting or restarting does not help"),
    PEER_PORT_SILENT(
            "compare that URL with the member's --listen-peer, and check the firewalls, NAT rules and proxies for this port; "
                    + "the member is running, so do not restart it"),
    ONE_WAY(
            "repair the network: packets pass in one direction only, so check the firewalls; "
                    + "if only large packets are lost, correct the MTU"),
    UNREACHABLE("check that its machine is up, and check the network and the firewalls; start the member if it is not running"),

    // options that differ between members
    TIMING_DIFFERS("restart that member with the --heartbeat and --election of the others"),

    // a leader
    TRANSFER_IN_PROGRESS("wait: the transfer succeeds or is cancelled within an election timeout"),

    // the store
    STORE_FULL("delete keys, or on all members raise --quota for the data, or set a larger heap for the index"),
    ALARM("follow the next step of the alarm"),

    // a copy of another cluster
    SOURCE_FENCED("make sure that the source runs and that the copy has a quorum and reaches it, and the copy clears the fence of an "
            + "unfinished switch by itself; only after stopping all members of the copy for good, run "
            + "'raftctl -e SOURCE alarm disarm' instead ('etcdctl alarm disarm' on a secured etcd), which drops any write that the copy has accepted"),
    COPY_STOPPED("keep its data, and start a new copy in other directories; or run 'raftctl follow promote' if the source is lost"),
    SOURCE_IN_USE("move the remaining clients to this cluster, stop all members of the source, and run 'raftctl follow finish'"),
    COPY_BEHIND("check the source, the network to it and the member's --follow options; the copy retries and catches up by itself"),

    // clients
    STORE_FILLING("delete keys under the prefix that grows ('raftctl du' shows it), or raise the limit on all members"),
    WRITE_FLOOD("slow that client down; under Kubernetes, slow down the controller or job that writes the resource"),
    HEAVY_READS("make that client read in pages, or watch instead of reading again"),
    WATCH_LEAK("restart that client, and make it cancel the watches that it no longer needs"),
    CONNECTIONS_SHORT("make that client close the connections and watches that it does not need, or raise the member's limit"),
    COMPACTED_EARLY("raise the limit that the cause names, or write less"),
    LEASE_LEAK("make that client reuse or revoke its leases"),
    LEASES_EXPIRED("find out why the client that held the leases stopped renewing them"),
    HOT_KEY("make the clients wait between their attempts, take a lock, or spread the data over more keys"),
    REQUESTS_REFUSED("correct that client's requests or its permissions; 'raftctl clients' shows its last error"),

    // a member that participates, but is late
    MEMORY_SHORT("give the member a larger heap (RAFTD_JAVA_OPTS=-Xmx...), or store fewer keys"),
    CPU_STARVED("raise the CPU limit of that member, or move other work away from its machine"),
    SLOW_NETWORK(
            "check the network to that member for delay and packet loss; if it is meant to be slow, raise --heartbeat and --election on all members"),
    LOG_WRITER_QUEUE("if it persists, check that member's disk: it is too slow for the load"),
    TOO_MANY_WRITES("find the client that writes the most ('raftctl clients' shows it), and slow it down"),
    CRASH_LOOP(
            "look for the reason in 'raftctl why --since 10m' and in the log files; "
                    + "if the member did not fail by itself, stop the program that kills or restarts it"),
    LINK_UNSTABLE("check the network, firewalls and proxies between the two members; their logs show why each connection ended"),
    LEADER_UNSTABLE(
            "run 'raftctl why --since 10m' to see why each leader was lost; "
                    + "stop any program that kills leaders or transfers the leadership"),
    SNAPSHOT_PENDING("wait until the snapshot is installed; the sender's --snapshot-rate limits its speed"),
    PROBING("wait for the next response; if it persists, compare 'raftctl log' of both members"),
    WINDOW_FULL("find out why that member does not acknowledge: check its disk and its network to the leader"),
    SEND_QUEUE_FULL("check the network to that member"),
    UNCOMMITTED_LIMIT("reduce the write rate until the followers have caught up"),
    APPLY_BEHIND("wait for that member to apply its entries"),
    BEHIND("wait for it to catch up"),
    SLOW_READS(
            "leave that member more memory for the page cache, or give it a faster disk; "
                    + "until then, list fewer keys at a time, or read from another member"),
    CLIENT_PORT_SILENT(
            "send requests to the other members; check the network and the firewalls on the path to that URL, "
                    + "and the member's --listen-client, open-file limit and CPU"),
    LEADER_MISPLACED("transfer the leadership to the member that the cause names"),
    ROLLED_BACK("restore the timeline that has the lost revisions, or accept the loss with 'raftctl backup clear-alarm'"),
    BACKUP_BEHIND("check the target of --backup-to and the way to it; the leader retries and catches up by itself"),
    CERTIFICATE_EXPIRING("renew the certificate and overwrite the file; the member reloads it without a restart"),
    CLIENT_REFUSED("correct that client's certificate"),
    DRAINED("restart that member, or run 'raftctl members drain --cancel ID'"),
    ZONE_IMBALANCE("give each zone fewer than half of the voters: move one to another zone, or add one there"),
    NOT_A_VOTER("nothing: a quorum does not need this member"),

    // elections
    LOG_TOO_OLD("wait for the voter with the newest log to campaign; if it does not, its line in the output says why"),
    SPLIT_VOTE("wait: the next election uses new random timeouts"),
    PRE_VOTE_REJECTED("wait: the voters accept a new leader after an election timeout"),
    CHANGE_UNAPPLIED("wait until that member has applied the change"),
    LEASE_HELD("wait for an election timeout"),
    ELECTION_RUNNING("check again in a second"),

    // reads
    READ_UNCONFIRMED("restore a majority, or accept stale data with --serializable"),
    READ_BEFORE_COMMIT("wait for the leader's first commit of its term"),
    READ_WAITS_FOR_APPLY("read from another member, or wait for this one to apply"),

    // nothing is wrong
    IN_FLIGHT("check again in a second"),
    OVERWRITTEN("no repair is needed; retry the writes that were not acknowledged"),
    COMPACTED("nothing"),
    NOT_THERE("omit INDEX to ask about the newest entry"),
    NOTHING_WAITS("nothing");

    private final String next;

    CauseCode(String next) {
        this.next = next;
    }

    /// The next safe step.
    public String next() {
        return next;
    }

    /// Whether this code means that there is nothing left to wait for. False for [#IN_FLIGHT], where work is still in progress.
    boolean isHealthy() {
        return compareTo(OVERWRITTEN) >= 0;
    }

    /// The stable code, such as `quorum_lost`.
    @JsonValue
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }

    public static Optional<CauseCode> of(String code) {
        return Stream.of(values()).filter(c -> c.toString().equals(code)).findFirst();
    }
}
