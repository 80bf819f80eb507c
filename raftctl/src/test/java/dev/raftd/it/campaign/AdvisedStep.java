package dev.raftd.it.campaign;

import com.fasterxml.jackson.databind.JsonNode;
import dev.raftd.api.MembersResponse;
import dev.raftd.it.campaign.OperatorFaults.Scene;
import java.io.IOException;
import java.util.regex.Pattern;

/// A step that `raftctl why` advises and that repairs the cluster without any other help.
enum AdvisedStep {
    START("start", (scene, _) -> {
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
    REPLACE("raftctl members replace", (scene, member) -> replace(scene));

    /// Carries out the step.
    private interface Action {
        /// @param member id of the member that the expected cause names
        void run(Scene scene, long member) throws IOException, InterruptedException;
    }

    private final String words;
    private final Action action;

    /// @param words which the advice must contain
    AdvisedStep(String words, Action action) {
        this.words = words;
        this.action = action;
    }

    /// Carries out the step if the diagnosis advises it.
    ///
    /// @param member id of the member that the expected cause names
    /// @throws AssertionError if it does not
    void follow(Scene scene, JsonNode diagnosis, long member) throws IOException, InterruptedException {
        JsonNode causes = diagnosis.get("causes");
        if (causes.findValuesAsText("next").stream().noneMatch(Pattern.compile("\\b" + Pattern.quote(words) + "\\b").asPredicate())) {
            throw new AssertionError("no cause advises '" + words + "': " + causes);
        }
        action.run(scene, member);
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
