package dev.raftd.it.campaign;

import dev.raftd.api.MembersResponse;
import dev.raftd.it.campaign.OperatorFaults.Scene;
import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A step that `raftctl why` must advise for a fault, with the words by which the test recognizes it.
enum AdvisedStep {
    // These steps have their own action, which must repair the cluster before the fault ends.
    START("start the member", (scene, _) -> {
        for (Host host : scene.cluster().hosts()) {
            host.start();
        }
    }),
    RESUME("kill -CONT", (scene, _) -> {
        for (Host host : scene.cluster().hosts()) {
            host.resume();
        }
    }),
    REMOVE("raftctl members remove",
            (scene, member) -> Raftctl.run(scene.endpoints(), "members", "remove", Long.toString(member), "--yes")),
    REPLACE("raftctl members replace", (scene, member) -> replace(scene)),

    // The fault's ActiveFault.end() carries out these steps.
    REPAIR_NETWORK("(repair|check) the network|check the bandwidth|MTU of the network"),
    OPEN_FIREWALL("firewalls?"),
    CORRECT_MTU("MTU"),
    ADD_BANDWIDTH("check the bandwidth"),
    CHECK_PROXY("check the proxy"),
    END_REDIRECTION("NAT rules and proxies"),
    REPAIR_DISK("check (that member's|its) disk"),
    REPAIR_FILE_SYSTEM("its file system"),
    MAKE_WRITABLE("make its data directory writable"),
    FREE_SPACE("free space"),
    RESTORE_DATA_DIRECTORY("check its --data-dir|original data directory"),
    GIVE_CPU("(raise the|check its) CPU limit"),
    ENLARGE_HEAP("larger heap"),
    RAISE_FILE_LIMIT("open-file limit"),
    START_AGAIN("start the member"),
    RESUME_LEARNER("kill -CONT"),
    THAW("frozen container|hypervisor"),
    DETACH_DEBUGGER("debugger"),
    STOP_KILLER("stop (the|any) program that kills"),
    STOP_TRANSFERS("transfers the leadership"),
    FREE_PORT("stop the program that uses its port"),
    CORRECT_OPTIONS("correct its options"),
    CORRECT_LISTEN_PEER("--listen-peer"),
    CORRECT_LISTEN_CLIENT("--listen-client"),
    CORRECT_TIMING("--heartbeat and --election of the others|give all members the same options"),
    CORRECT_ENDPOINTS("endpoints of one cluster"),
    RAISE_SNAPSHOT_RATE("--snapshot-rate"),
    RAISE_QUOTA("raise (the |--)quota"),
    DELETE_KEYS("delete keys"),
    DISARM_ALARM("alarm disarm"),
    CLOSE_CONNECTIONS("close unused connections"),
    REMOVE_NEW_MEMBER("raftctl members remove"),

    // The test does not carry out these steps. It checks the words and then ends the fault.
    WAIT("wait"),
    SAVE_SNAPSHOT("raftctl snapshot save"),
    READ_LOG("its log says why|raftctl why --since"),
    ASK_ELSEWHERE("from another machine"),
    /// The test removes the new member instead.
    CORRECT_NEW_MEMBER("--join|--listen-peer|correct its options");

    /// Carries out the step.
    private interface Action {
        /// @param member id of the member that the expected cause names
        void run(Scene scene, long member) throws IOException, InterruptedException;
    }

    private final Pattern words;
    private final @Nullable Action action;

    AdvisedStep(String words) {
        this(words, null);
    }

    /// @param words a regular expression for whole words that the advice must contain
    AdvisedStep(String words, @Nullable Action action) {
        this.words = Pattern.compile("(?<!\\w)(" + words + ")(?!\\w)");
        this.action = action;
    }

    boolean isAdvisedBy(String next) {
        return words.matcher(next).find();
    }

    /// @param advice the next step of each cause of a diagnosis
    /// @throws AssertionError if none of them advises this step
    void requireAdvised(String fault, List<String> advice) {
        if (advice.stream().noneMatch(this::isAdvisedBy)) {
            throw new AssertionError("'" + fault + "': no cause advises " + this + " " + words + "; the next steps are:\n  "
                    + String.join("\n  ", advice));
        }
    }

    /// Whether [#run] carries out the step while the fault is still active.
    boolean hasAction() {
        return action != null;
    }

    /// Runs the step's own action, if it has one.
    ///
    /// @param member id of the member that the expected cause names
    void run(Scene scene, long member) throws IOException, InterruptedException {
        if (action != null) {
            action.run(scene, member);
        }
    }

    /// Whether the cluster has other members afterwards, so that the fault cannot be ended any more.
    boolean changesMembers() {
        return this == REPLACE;
    }

    private static void replace(Scene scene) throws IOException, InterruptedException {
        Host old = scene.victim();
        Host joining = scene.cluster().newHost();
        Raftctl.run(scene.endpoints(), "members", "replace", Long.toString(old.id),
                joining.id + "=" + joining.location.advertisedPeerUrl());
        scene.cluster().add(joining);
        joining.start();
        scene.cluster().await(joining + " to replace " + old, () -> {
            MembersResponse members = scene.cluster().membersOrNull();
            return members != null && members.members().stream().noneMatch(m -> m.id() == old.id);
        });
        scene.cluster().remove(old);
    }
}
