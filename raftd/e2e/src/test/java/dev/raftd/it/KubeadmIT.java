package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Pastes the blocks of docs/operate/kubeadm.md into interactive shells on three control plane nodes. Each block gets a new shell.
@Tag("full")
@Tag("alone")
@Tag("soak-kubeadm")
final class KubeadmIT {
    /// The version of etcd that raftd reports.
    private static final String RAFTD = "3.6.14";
    private static final String MANIFESTS = "/etc/kubernetes/manifests";
    /// Changes if the member restarts, or its data is replaced.
    private static final String MEMBER = "pgrep -f -- --data-dir=/var/lib/etcd; stat -c %w /var/lib/etcd/member";

    private final List<String> steps = blocks("Move to raftd");
    private final String toRaftd = steps.get(0);
    private final String prepare = steps.get(1);
    private final String stopApiServer = steps.get(2);
    private final String saveSnapshot = steps.get(3);
    private final String replaceData = steps.get(4);
    private final String startMember = steps.get(5);
    private final String startApiServer = steps.get(6);
    private final String check = steps.get(7);
    private final String status = steps.get(8);
    private final String etcdctl = status.replaceFirst("raftctl .*\n", "etcdctl ");
    private final String cancel = block("Cancel a move", 0);

    private final Path dir;
    private final List<KubernetesNode> nodes = new ArrayList<>();
    /// Names the directory of the current move.
    private String variables = toRaftd;

    KubeadmIT(@TempDir Path dir) throws IOException {
        this.dir = dir;
    }

    @AfterEach
    void close() throws IOException {
        for (KubernetesNode node : nodes) {
            node.close();
        }
    }

    @Test
    @Timeout(3000)
    void objectsSurviveMistakesACancelledMoveTheMoveAnUpgradeAJoinAndTheMoveBack() throws Exception {
        createCluster();
        String onEtcd = create("on-etcd");

        variables = toRaftd.replace("to-raftd", "cancelled move").replaceFirst("WORK=(.*)", "WORK='$1'");
        aMoveDoesNotBeginWithoutWhatItNeeds();
        noSnapshotIsFinalWhileAnApiServerRuns();
        dataStaysUnderAMemberThatMayRun();
        aMoveIsCancelledFromAnyStep();
        assertThat(read("on-etcd")).isEqualTo(onEtcd);

        assertThat(move(toRaftd + prepare)).contains(RAFTD, "node1 runs raftd\nnode2 runs raftd\nnode3 runs raftd");
        assertThat(paste(first(), status.replace("raftctl ", "raftctl --timeout 2m "))).contains("leader");
        assertThat(read("on-etcd")).isEqualTo(onEtcd);
        String onRaftd = create("on-raftd");
        for (String late : List.of(prepare, stopApiServer, saveSnapshot, replaceData, startMember, startApiServer, cancel)) {
            assertRefused(late, "is in the state 'finished'");
        }
        aMemberIsUpgradedOnlyIfTheOthersAreAQuorum();
        anUpgradeKeepsTheMembers();
        aNodeLeavesAndJoinsWithThePatch();

        assertThat(move(block("Move back to etcd", 0))).doesNotContain(RAFTD).contains("node1 runs etcd\nnode2 runs etcd\nnode3 runs etcd");
        assertThat(List.of(read("on-etcd"), read("on-raftd"))).containsExactly(onEtcd, onRaftd);
        create("on-etcd-again");
        assertRefused("timeout 60 etcd --data-dir $WORK/old-data --listen-peer-urls http://127.0.0.1:3380"
                + " --{listen,advertise}-client-urls=http://127.0.0.1:3379", "not a directory");
    }

    private void aMoveDoesNotBeginWithoutWhatItNeeds() throws Exception {
        assertRefused(prepare.replace("99.0.0-raftd.", ""), "the tag must begin with 99.0.0-");
        assertRefused(prepare.replace("99.0.0-raftd.", "99.0.0-mistyped."), "lacks the image docker.io/library/raftd:99.0.0-mistyped.");
        assertRefused("WORK=/var/lib/etcd/move\n" + prepare, "choose a directory outside /var/lib/etcd");
        assertRefused("curl() { return 7; }; export -f curl\n" + prepare, "must be reachable");
        assertRefused("PATH=/usr/bin /usr/local/bin/" + prepare, "install the missing programs");
        for (String early : List.of(stopApiServer, saveSnapshot, replaceData, startMember, startApiServer, cancel)) {
            assertRefused(early, "is in the state 'new'");
        }
    }

    private void noSnapshotIsFinalWhileAnApiServerRuns() throws Exception {
        onEachNode(prepare);
        first().shell("echo '# edited' >>" + MANIFESTS + "/kube-apiserver.yaml");
        assertRefused(stopApiServer, "has changed since 'prepare'");
        paste(first(), prepare);
        paste(first(), stopApiServer);
        assertRefused(saveSnapshot, "the API server of node2 may be running");
        onEachNode(stopApiServer);
        assertRefused(replaceData, "final.db': No such file");
        distributeSnapshot();
    }

    private void dataStaysUnderAMemberThatMayRun() throws Exception {
        assertRefused(failingPgrep("kubelet") + replaceData, "pgrep finds no kubelet");
        // A paused kubelet does not notice that the manifest is gone.
        String kubelet = first().shell("pgrep -ox kubelet");
        first().shell("kill -STOP " + kubelet);
        assertRefused("WAIT_SECONDS=1 " + replaceData, "etcd may still run");
        assertRefused(failingPgrep("--data-dir") + "WAIT_SECONDS=1 " + replaceData, "etcd may still run");
        assertRefused(startMember, "is in the state 'replacing'");
        first().shell("kill -CONT " + kubelet);
    }

    private static String failingPgrep(String argument) {
        return "pgrep() { [[ $* != *" + argument + "* ]] || return 3; command pgrep \"$@\"; }; export -f pgrep\n";
    }

    /// The first node has started raftd, the second has replaced its data, and the third still runs etcd.
    private void aMoveIsCancelledFromAnyStep() throws Exception {
        assertThat(paste(first(), replaceData).lines().filter(line -> line.startsWith("next: ")))
                .containsExactly("next: when all nodes are in this state, run 'start-member'");
        String startOther = startMember.strip() + " raftd:99.0.0-other\n";
        assertThat(paste(first(), "! " + startOther)).contains("lacks the image docker.io/library/raftd:99.0.0-other");
        first().shell("ctr -n k8s.io images tag $(ctr -n k8s.io images ls -q | grep raftd:99) docker.io/library/raftd:99.0.0-other");
        paste(first(), startOther + startMember);
        assertThat(first().shell("cat " + MANIFESTS + "/etcd.yaml")).contains("image: raftd:99.0.0-other");
        paste(first(), startMember.strip() + prepare.substring(prepare.lastIndexOf(' ')));
        paste(nodes.get(1), replaceData);
        paste(nodes.get(1), replaceData);
        first().await("pgrep -x java");
        onEachNode(cancel);
        onEachNode(cancel);
        onEachNode(block("Cancel a move", 1));
        for (KubernetesNode node : nodes) {
            node.await("curl -fks https://127.0.0.1:6443/readyz");
        }
        assertThat(paste(first(), check)).doesNotContain(RAFTD).startsWith("API server: ok\nNAME").contains("node1 runs etcd");
    }

    private void aMemberIsUpgradedOnlyIfTheOthersAreAQuorum() throws Exception {
        String upgrade = block("Upgrade raftd", 0);
        String image = upgrade.substring(upgrade.lastIndexOf(' ')).strip();
        String findImage = "$(ctr -n k8s.io images ls -q | grep raftd:99.0.0-raftd)";
        first().shell("ctr -n k8s.io images tag " + findImage + " docker.io/library/" + image);
        String manifest = MANIFESTS + "/etcd.yaml";
        nodes.getLast().shell("mv " + manifest + " .");
        nodes.getLast().await("! pgrep -x java");
        assertRefused("WAIT_SECONDS=5 " + upgrade, "cannot stop now");
        nodes.getLast().shell("mv etcd.yaml " + manifest);
        String process = first().shell("pgrep -x java");
        assertThat(paste(first(), upgrade)).contains("is drained", "node1 runs " + image);
        assertThat(first().shell("pgrep -x java")).isNotEqualTo(process);
        for (KubernetesNode node : nodes) {
            node.await("curl -fks https://127.0.0.1:6443/readyz");
        }
    }

    private void anUpgradeKeepsTheMembers() throws Exception {
        assertKeepsMember(first(), "kubeadm upgrade apply --yes $(kubeadm version -o short) --skip-phases preflight,addon");
        assertKeepsMember(nodes.get(1), "kubeadm upgrade node --skip-phases preflight,addon");
    }

    private static void assertKeepsMember(KubernetesNode node, String upgrade) throws Exception {
        String member = MEMBER + "; cat " + MANIFESTS + "/etcd.yaml";
        String before = node.shell(member);
        assertThat(node.shell(upgrade + " 2>&1")).contains("Skipping etcd upgrade");
        assertThat(node.shell(member)).isEqualTo(before);
    }

    private void aNodeLeavesAndJoinsWithThePatch() throws Exception {
        KubernetesNode last = nodes.getLast();
        last.shell("kubeadm reset --force; kill $(pgrep -ox kubelet)");
        assertThat(paste(first(), etcdctl + "member list")).hasLineCount(2);
        first().shell("kubectl delete node " + last.name());
        paste(last, block("Later kubeadm commands", 0));
        join(last, "--patches /etc/kubernetes/patches");
        last.shell("touch /var/lib/etcd/member");
        assertThat(paste(last, etcdctl + "endpoint status --cluster").lines()).hasSize(3).allMatch(line -> line.contains(RAFTD));
    }

    /// Returns the output of the check.
    private String move(String preparation) throws Exception {
        variables = preparation.lines().findFirst().orElseThrow() + "\n";
        onEachNode(preparation);
        onEachNode(stopApiServer);
        distributeSnapshot();
        onEachNode(replaceData);
        onEachNode(startMember);
        paste(nodes.getLast(), startApiServer);
        nodes.getLast().await("curl -fks https://127.0.0.1:6443/readyz");
        assertRefused(cancel, "the API server of node3 may be running");
        paste(first(), startApiServer);
        paste(nodes.get(1), startApiServer);
        return paste(first(), check);
    }

    private void distributeSnapshot() throws Exception {
        paste(first(), saveSnapshot);
        paste(first(), "cp \"$WORK/final.db\" .");
        for (KubernetesNode other : nodes.subList(1, nodes.size())) {
            paste(other, "cp " + other.copy(first().home().resolve("final.db")) + " \"$WORK\"");
        }
    }

    private void createCluster() throws Exception {
        for (int number = 1; number <= 3; number++) {
            KubernetesNode node = KubernetesNode.unjoined(dir, number);
            nodes.add(node);
            node.shell("tar -C /opt -xf " + node.copy(BuiltPackages.file("*.tar.gz")) + "; ln -s /opt/raftd-*/bin/* /usr/local/bin");
        }
        onEachNode(block("Before you start", 0));
        first().shell("kube-node init");
        for (KubernetesNode other : nodes.subList(1, nodes.size())) {
            first().link(other);
            first().shell("ip link set " + other.name() + " master bridge0 up");
            other.shell("ip link set " + first().name() + " master bridge0 up");
            join(other, "");
        }
    }

    private void join(KubernetesNode node, String flags) throws Exception {
        first().shell("tar -cf keys.tar /etc/kubernetes/pki/{ca,sa,front-proxy-ca,etcd/ca}.*");
        node.shell("tar -C / -xf " + node.copy(first().home().resolve("keys.tar")));
        node.shell(first().shell("kubeadm token create --print-join-command").strip() + " --control-plane --skip-phases preflight"
                + " --apiserver-advertise-address 10.200.0." + (nodes.indexOf(node) + 1) + " " + flags);
        node.await("curl -fks https://127.0.0.1:6443/readyz");
    }

    private String create(String name) throws Exception {
        first().shell("kubectl create secret generic " + name + " --from-literal=key=value");
        return read(name);
    }

    private String read(String name) throws Exception {
        String object = first().shell("kubectl get secret " + name + " -o json");
        assertThat(object).contains("resourceVersion", "uid", "dmFsdWU=");
        return object;
    }

    private KubernetesNode first() {
        return nodes.getFirst();
    }

    private static String block(String heading, int index) throws IOException {
        return blocks(heading).get(index);
    }

    private static List<String> blocks(String heading) throws IOException {
        return Manual.blocks(heading, "operate/kubeadm.md");
    }

    /// The commands fail on the first node, and leave its member alone.
    private void assertRefused(String commands, String reason) throws Exception {
        String before = first().shell(MEMBER);
        Dist.Result result = first().run(interactively(first(), commands));
        assertThat(result.status()).as("%s: %s", commands, result).isNotZero();
        assertThat(result.out()).as(commands).contains(reason);
        assertThat(first().shell(MEMBER)).as(commands).isEqualTo(before);
    }

    private void onEachNode(String commands) throws Exception {
        List<Callable<String>> pastes = nodes.stream().<Callable<String>>map(node -> () -> paste(node, commands)).toList();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (Future<String> result : threads.invokeAll(pastes)) {
                result.get();
            }
        }
    }

    private String paste(KubernetesNode node, String commands) throws Exception {
        return node.shell(interactively(node, commands));
    }

    /// An interactive shell continues after an error. Without line editing and prompts, it prints only the output of the commands.
    private String interactively(KubernetesNode node, String commands) throws IOException {
        Files.writeString(node.home().resolve("input"), "exec 2>&1\n" + variables + commands + "\nexit 2>/dev/null\n");
        return "PS1= PS2= ETCDCTL_DIAL_TIMEOUT=20s ETCDCTL_COMMAND_TIMEOUT=20s setsid --wait bash --norc --noediting -i <input";
    }
}
