package dev.raftd.server.start.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.raftd.server.base.disk.RealDisk;
import dev.raftd.server.lifecycle.bolt.BoltWriter;
import dev.raftd.server.lifecycle.recover.RecoveryException;
import dev.raftd.server.start.settings.MemberConfig;
import dev.raftd.server.start.settings.MemberDefaults;
import dev.raftd.server.start.startup.DirectoryChecks;
import dev.raftd.server.store.log.DataDir;
import dev.raftd.server.store.log.Identity;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/// `raftd restore`, and what the other commands make of the directories before and after it. In arguments, `@` is the test's directory.
final class RestoreCommandTest {
    private static final String THREE = "a=http://127.0.0.1:1,b=http://127.0.0.1:2,c=http://127.0.0.1:3";
    private static final String NUMBERED = "1=http://127.0.0.1:1,2=http://127.0.0.1:2,3=http://127.0.0.1:3";
    private static final String ETCD_WAL = "0000000000000000-0000000000000000.wal";

    private final Path dir;
    private final byte[] database;
    private String output = "";

    RestoreCommandTest(@TempDir Path dir) throws Exception {
        this.dir = dir;
        BoltWriter writer = new BoltWriter();
        writer.finish();
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        for (byte[] page = writer.next(); page != null; page = writer.next()) {
            bytes.write(page);
        }
        database = bytes.toByteArray();
        bytes.write(MessageDigest.getInstance("SHA-256").digest(database));
        write("backup", bytes.toByteArray());
    }

    private void write(String name, byte[] content) throws IOException {
        Files.createDirectories(dir.resolve(name).getParent());
        Files.write(dir.resolve(name), content);
    }

    private String[] words(String line) {
        return Stream.of(line.split(" ")).map(word -> word.replace("@", dir + "/")).toArray(String[]::new);
    }

    private int run(String line) {
        StringWriter text = new StringWriter();
        int status = Main.commandLine().setOut(new PrintWriter(text)).setErr(new PrintWriter(text)).execute(words(line));
        output = text.toString().replace(dir + "/", "@");
        return status;
    }

    private void succeed(String line) {
        int status = run(line);
        assertThat(status).as(output).isZero();
    }

    private Identity identity(String name) {
        return Objects.requireNonNull(DataDir.identityOf(RealDisk.openReadOnly(dir.resolve(name))));
    }

    private MemberConfig etcd(String line) throws Exception {
        EtcdCommand command = new EtcdCommand(Map.of());
        new CommandLine(command).parseArgs(words(line));
        return DirectoryChecks.pass(command.host());
    }

    private MemberConfig start(String line) throws Exception {
        StartCommand command = new StartCommand();
        new CommandLine(command).parseArgs(words(line));
        return DirectoryChecks.pass(command.host());
    }

    private List<String> tree() throws IOException {
        List<String> entries = new ArrayList<>();
        try (Stream<Path> paths = Files.walk(dir)) {
            for (Path path : paths.sorted().toList()) {
                entries.add(path + " " + Files.size(path) + " " + Files.getLastModifiedTime(path));
            }
        }
        return entries;
    }

    @Test
    void membersThatRestoreTheSameDataFormOneCluster() throws Exception {
        succeed("restore @backup --data-dir @a --name a --initial-cluster " + THREE + " --initial-advertise-peer-urls http://localhost:1");
        succeed("restore @backup --data-dir @b --name=b --initial-cluster=c=http://127.0.0.1:3,b=http://127.0.0.1:2,a=http://127.0.0.1:1 "
                + "--bump-revision 1000000000 --mark-compacted --wal-dir @unused --initial-memory-map-size 1 -w json");
        assertThat(identity("b").clusterId()).isEqualTo(identity("a").clusterId());
        assertThat(identity("b").memberId()).isEqualTo(etcd("--data-dir @new --name b --initial-cluster " + THREE).id());
        succeed("restore @backup --data-dir @token --name c --initial-cluster-token other --initial-cluster " + THREE);
        succeed("restore @backup --data-dir @data --name c --bump-revision 5 --initial-cluster " + THREE);
        assertThat(Stream.of("a", "token", "data").map(name -> identity(name).clusterId())).doesNotHaveDuplicates();

        String snapshot = "@a/snap/" + RealDisk.names(dir.resolve("a/snap")).getFirst();
        succeed("restore " + snapshot + " --data-dir @1 --id 1 --peers " + NUMBERED);
        succeed("restore " + snapshot + " --data-dir @2 --name 2 --initial-cluster " + NUMBERED);
        assertThat(identity("2")).isEqualTo(new Identity(2, identity("1").clusterId()));
        succeed("restore @1/snap/" + RealDisk.names(dir.resolve("1/snap")).getFirst() + " --data-dir @again --name a --initial-cluster "
                + THREE);
        assertThat(identity("again").memberId()).as("a name can be used again after its removal").isEqualTo(identity("a").memberId());
    }

    private static String chartStep(String step, String id) {
        return "chart-volume --volume=@v --step=" + step + " --restore-id=" + id;
    }

    @Test
    void theChartReplacesAVolumesDataOnceAndKeepsTheOldData() throws Exception {
        succeed("restore @backup --data-dir @v/data --name a --initial-cluster " + THREE);
        Identity old = identity("v/data");
        assertThat(run(chartStep("CHECK", ""))).isEqualTo(73);
        assertThat(output).contains("set restore.id");
        succeed(chartStep("CHECK", "x"));
        assertThat(run(chartStep("ACTIVATE", "x"))).isEqualTo(74);

        String stage = chartStep("STAGE", "x") + " -- " + snapshotOf("v/data")
                + " --name=a --initial-advertise-peer-urls=http://127.0.0.1:1";
        succeed(stage);
        succeed(stage);
        assertThat(output).as("former ids would count towards the limit of repairs").doesNotContain("removed member ids");
        assertThat(identity("v/data")).isEqualTo(old);

        succeed(chartStep("ACTIVATE", "x"));
        assertThat(identity("v/data/set-aside-3")).isEqualTo(old);
        assertThat(identity("v/data").clusterId()).isNotEqualTo(old.clusterId());
        assertThat(etcd("--self-repair --data-dir @v/data --name a --initial-cluster " + THREE).id()).isEqualTo(old.memberId());
        assertThat(run(chartStep("CHECK", "x"))).isEqualTo(ChartVolumeCommand.ALREADY_RESTORED);
        assertThat(run(chartStep("CHECK", "x") + " --source=other")).isEqualTo(73);
        assertThat(output).contains("set another restore.id");
    }

    @Test
    @Tag("full")
    @Tag("gate")
    void theChartRefusesAVolumeWithoutRoomForAnotherCopy() {
        for (int restore = 0; restore < 8; restore++) {
            succeed(chartStep("CHECK", "r" + restore));
            succeed(chartStep("STAGE", "r" + restore) + " -- @backup");
            succeed(chartStep("ACTIVATE", "r" + restore));
        }
        assertThat(run(chartStep("CHECK", "last"))).isEqualTo(73);
        assertThat(output).contains("delete-copy");
    }

    private String snapshotOf(String name) {
        return "@" + name + "/snap/" + RealDisk.names(dir.resolve(name + "/snap")).getFirst();
    }

    @Test
    void theOldCommandLinesWorkAfterAReplacement() throws Exception {
        String replaced = NUMBERED.replace("3", "4");
        succeed("restore @backup --data-dir @first --id 1 --peers " + NUMBERED);
        succeed("restore " + snapshotOf("first") + " --data-dir @replaced --id 1 --peers " + replaced);

        succeed("restore " + snapshotOf("replaced") + " --data-dir @3 --id 3 --peers " + NUMBERED);
        assertThat(start("--id 3 --data-dir @3 --peers " + NUMBERED).id()).isEqualTo(3);
        succeed("restore " + snapshotOf("replaced") + " --data-dir @1 --id 1 --peers " + replaced);
        assertThat(start("--id 1 --data-dir @1 --peers " + NUMBERED).id()).isEqualTo(1);
        succeed("recover apply --as-new-cluster --from @replaced --data-dir @4 --id 4 --peers " + replaced);
        assertThat(start("--id 4 --data-dir @4 --join http://127.0.0.1:3").id()).isEqualTo(4);
        assertThat(identity("4").clusterId()).isEqualTo(identity("1").clusterId());
    }

    @Test
    void aSurvivorIsRecoveredInPlaceWithItsConfigurationFile() throws Exception {
        Files.writeString(dir.resolve("1.yml"), "id: 1\nself-repair: yes\ndata-dir: " + dir + "/1\npeers: " + NUMBERED);
        for (String name : List.of("self-repair", "set-aside-1/identity", "fixtures/peer/cert.pem")) {
            write("1/" + name, new byte[1]);
        }
        succeed("restore @backup --config-file @1.yml");
        Identity former = identity("1");
        try (DataDir _ = DataDir.open(RealDisk.open(dir.resolve("1")), former)) {
            assertThat(run("recover set-aside @1")).isEqualTo(73);
        }
        assertThat(run("recover start-empty @1")).isNotZero();
        succeed("recover set-aside @1");
        succeed("recover apply --as-new-cluster --from @1/set-aside-3 --config-file @1.yml");
        assertThat(start("--config-file @1.yml").id()).isEqualTo(1);
        assertThatThrownBy(() -> start("--config-file @1.yml --self-repair=false")).hasMessageContaining("the only member");
        succeed("recover set-aside @1");
        assertThat(output).contains("@1/set-aside-4");
        assertThat(identity("1/set-aside-3")).isEqualTo(former);
    }

    @Test
    void dataIsSetAsideOnlyForABackupThatCanBeRestored() throws Exception {
        String member = " --id 1 --data-dir @1 --peers " + NUMBERED;
        succeed("restore @backup --set-aside" + member);
        Identity former = identity("1");
        write("cut", Arrays.copyOf(database, database.length / 2));
        Files.createDirectory(dir.resolve("unmounted"));
        for (String source : List.of("@typo", "@cut", "@unmounted --timeline 1")) {
            assertThat(run("restore " + source + " --set-aside" + member)).isNotZero();
            assertThat(identity("1")).isEqualTo(former);
        }
        succeed("restore @backup --set-aside --cluster-token other" + member);
        assertThat(output).startsWith("moved the data to @1/set-aside-3");
        assertThat(identity("1/set-aside-3")).isEqualTo(former).isNotEqualTo(identity("1"));
    }

    @Test
    void etcdsConfigurationFileGivesTheSameClusterAsFlags() throws Exception {
        Files.writeString(dir.resolve("a.yml"), "name: a\ndata-dir: " + dir + "/a\ninitial-cluster: " + THREE
                + "\ninitial-cluster-token: t\npeer-transport-security: {auto-tls: true}\ndata_dir: other");
        succeed("restore @backup --config-file=@a.yml");
        assertThat(output).containsOnlyOnce("unknown key")
                .contains("line 6 has an unknown key, which is ignored; did you mean 'data-dir'?");
        succeed("restore @backup --data-dir @b --name b --cluster-token t --initial-cluster " + THREE);
        assertThat(identity("a").clusterId()).isEqualTo(identity("b").clusterId());
    }

    private List<String> completed(String line, Map<String, String> variables) {
        CommandLine restore = new CommandLine(new RestoreCommand());
        restore.getCommandSpec().preprocessor(new MemberDefaults(variables));
        return restore.parseArgs(words(line)).matchedOptions().stream()
                .map(option -> option.names()[0] + "=" + option.originalStringValues().getFirst()).toList();
    }

    @Test
    void flagsOverrideVariablesAndVariablesOverrideTheFile() throws IOException {
        Files.writeString(dir.resolve("m.yml"), "id: 1\nname: one\ndata-dir: file\nbackup-to: s3://bucket\nbackup-s3-region: file");
        Map<String, String> variables = Map.of("RAFTD_CONFIG_FILE", dir + "/m.yml", "RAFTD_DATA_DIR", "variable", "RAFTD_BACKUP_S3_REGION",
                "variable");
        assertThat(completed("--backup-s3-region flag", variables)).containsExactlyInAnyOrder("--id=1", "--data-dir=variable",
                "--backup-to=s3://bucket", "--backup-s3-region=flag");
        assertThat(completed("--id 9", variables)).as("another member").doesNotContain("--data-dir=variable");
        assertThat(completed("file --id 1", variables)).containsExactlyInAnyOrder("--id=1",
                "--backup-s3-region=variable");
        assertThat(completed("file", Map.of("ETCD_NAME", "a", "ETCD_DATA_DIR", "d"))).containsExactlyInAnyOrder("--name=a", "--data-dir=d");
    }

    @Test
    void theMembersSettingsMayHaveEitherName() throws IOException {
        assertThat(completed("file", Map.of("RAFTD_ID", "1", "RAFTD_INITIAL_CLUSTER", "1=u", "RAFTD_INITIAL_CLUSTER_TOKEN", "t")))
                .containsExactlyInAnyOrder("--id=1", "--initial-cluster=1=u", "--initial-cluster-token=t");
        assertThat(completed("file", Map.of("RAFTD_NAME", "a", "RAFTD_INITIAL_CLUSTER", "a=u")))
                .containsExactlyInAnyOrder("--name=a", "--initial-cluster=a=u");
        Files.writeString(dir.resolve("m.yml"), "name: a\npeers: a=u\ncluster-token: t");
        assertThat(completed("file", Map.of("ETCD_CONFIG_FILE", dir + "/m.yml")))
                .containsExactlyInAnyOrder("--name=a", "--initial-cluster=a=u", "--initial-cluster-token=t");
        assertThat(completed("file --config-file @m.yml", Map.of("RAFTD_INITIAL_CLUSTER", "a=v", "RAFTD_DATA_DIR", "d")))
                .contains("--name=a", "--initial-cluster=a=v", "--initial-cluster-token=t", "--data-dir=d");
        Files.writeString(dir.resolve("m.yml"), "name: a\ninitial-cluster: 1=u,2=v");
        assertThat(completed("file --id 1 --config-file @m.yml", Map.of())).contains("--initial-cluster=1=u,2=v");
        Files.writeString(dir.resolve("m.yml"), "peers: a=u,b=v");
        assertThat(completed("file --name b --config-file @m.yml", Map.of())).contains("--initial-cluster=a=u,b=v");
        assertThat(completed("file", Map.of("ETCD_NAME", "a", "ETCD_ID", "1", "ETCD_PEERS", "x"))).containsExactly("--name=a");
    }

    @Test
    void printedCommandsRepeatTheOptionsForS3ButNotTheKeys() throws Exception {
        String s3 = "backup-to: s3://bucket\nbackup-s3-endpoint: http://127.0.0.1:1\nbackup-s3-region: r\nbackup-s3-access-key: A\n"
                + "backup-s3-secret-key: S\ndata-dir: " + dir + "/data";
        Files.writeString(dir.resolve("m.yml"), s3);
        for (MemberConfig config : List.of(start("--id 1 --config-file @m.yml"), etcd("--config-file @m.yml"))) {
            assertThat(config.cluster().launch().s3().options()).containsExactly("--backup-s3-endpoint=http://127.0.0.1:1",
                    "--backup-s3-region=r");
            assertThat(config.cluster().launch().s3().keysFile()).isEqualTo(dir + "/m.yml");
        }
    }

    @Test
    void contradictoryOptionsCreateNothing() throws IOException {
        List<String> before = tree();
        for (String options : List.of("--name d --initial-cluster " + THREE, "--id 4 --peers " + NUMBERED, "--id 1 --name a",
                "--id 1 --peers 1=http://h:1,b=http://h:2", "--id 1 --peers 1=http://h:1,01=http://h:2", "--bump-revision -1",
                "--name a --initial-cluster a=http://h:1,b=http://h:1",
                "--name a --peer-url http://127.0.0.1:2 --initial-cluster " + THREE)) {
            assertThat(run("restore @backup --data-dir @new " + options)).as(options).isEqualTo(64);
        }
        assertThat(tree()).isEqualTo(before);
    }

    @Test
    void theRevisionIsAdvancedAndCompactedUnlessTheFlagsSayOtherwise() {
        succeed("restore @backup --data-dir @default");
        assertThat(output).contains("compacted at revision 1000000001");
        succeed("restore @backup --data-dir @move --bump-revision 0");
        assertThat(output).contains("revision 1, ", "history: kept");
        succeed("restore @backup --data-dir @kept --bump-revision 7 --mark-compacted=false");
        assertThat(output).contains("revision 8 ", "history: kept");
    }

    @Test
    void theFirstStartMustAgreeWithTheRestore() throws Exception {
        succeed("restore @backup --data-dir @alone --id 1");
        succeed("restore @backup --data-dir @a --name a --initial-cluster " + THREE);
        succeed("restore @backup --data-dir @1 --id 1 --peers " + NUMBERED);
        for (String flags : List.of("@alone --name a --initial-cluster " + THREE, "@a --name b --initial-cluster " + THREE,
                "@alone --name a --initial-cluster-state existing --initial-cluster " + THREE,
                "@a --name a --initial-cluster a=http://127.0.0.1:1", "@a --name a --initial-cluster " + THREE.replace(":3", ":4"),
                "@a --initial-advertise-peer-urls http://127.0.0.1:2")) {
            assertThatThrownBy(() -> etcd("--data-dir " + flags)).as(flags).isInstanceOf(RecoveryException.class)
                    .hasMessageContaining("was restored");
        }
        for (String options : List.of("@alone --peers " + NUMBERED, "@alone --join http://127.0.0.1:2", "@1 --peers 1=http://127.0.0.1:1",
                "@1 --peers " + NUMBERED.replace("3=", "4="))) {
            assertThatThrownBy(() -> start("--id 1 --data-dir " + options)).as(options).isInstanceOf(RecoveryException.class)
                    .hasMessageContaining("was restored");
        }
        for (String flags : List.of("@a", "@a --name a --initial-cluster " + THREE.replace("127.0.0.1", "localhost"))) {
            assertThat(etcd("--data-dir " + flags).id()).isEqualTo(identity("a").memberId());
        }
        assertThat(etcd("--data-dir @alone --name x --initial-cluster x=http://127.0.0.1:9").id()).isEqualTo(1);
        assertThat(start("--id 1 --data-dir @1 --peers " + NUMBERED).id()).isEqualTo(1);
        try (DataDir started = DataDir.open(RealDisk.open(dir.resolve("alone")), identity("alone"))) {
            started.start(1, 1);
        }
        assertThat(start("--id 1 --data-dir @alone --peers " + NUMBERED).id()).as("members may have been added since").isEqualTo(1);
    }

    @Test
    void aFileOfAnyOtherLengthIsRejected() throws IOException {
        byte[] backup = Files.readAllBytes(dir.resolve("backup"));
        for (int change : List.of(1, 480, -1, -31, -32, -33, -512, -4096, -4128)) {
            write("cut", Arrays.copyOf(backup, backup.length + change));
            assertThat(run("restore @cut --data-dir @new --id 1")).as("%d bytes", change).isEqualTo(78);
        }
        backup[backup.length - 1] ^= 1;
        write("cut", backup);
        assertThat(run("restore @cut --data-dir @new")).isEqualTo(78);
        assertThat(dir.resolve("new")).doesNotExist();
        succeed("restore @cut --data-dir @new --skip-hash-check");
        write("db", database);
        assertThat(run("restore @db --data-dir @named")).isEqualTo(78);
        assertThat(output).contains("--skip-hash-check");
        succeed("restore @db --data-dir @numbered --id 1");
    }

    @Test
    void existingDirectoriesAndLinksAreFilledInPlace() throws IOException {
        Files.createDirectories(dir.resolve("empty"));
        Files.createDirectories(dir.resolve("volume/lost+found"));
        write("volume/backups/today", Files.readAllBytes(dir.resolve("backup")));
        Files.createSymbolicLink(dir.resolve("latest"), dir.resolve("volume/backups/today"));
        Files.createSymbolicLink(dir.resolve("link"), Path.of("volume"));
        Files.createSymbolicLink(dir.resolve("dangling"), Path.of("target"));
        Object inode = Files.getAttribute(dir.resolve("empty"), "unix:ino");
        for (String name : List.of("empty", "link", "dangling")) {
            succeed("restore @latest --id 1 --data-dir @" + name);
            assertThat(run("restore @latest --id 2 --data-dir @" + name)).isEqualTo(73);
        }
        assertThat(Stream.of("empty", "volume", "target").map(name -> identity(name).memberId())).containsOnly(1L);
        assertThat(Files.getAttribute(dir.resolve("empty"), "unix:ino")).isEqualTo(inode);
        assertThat(dir.resolve("link")).isSymbolicLink();
        assertThat(RealDisk.names(dir.resolve("volume"))).contains("lost+found", "backups");

        Files.createDirectories(dir.resolve("other/lost+found"));
        succeed("recover apply --as-new-cluster --i-accept-two-clusters --from @link @volume --data-dir @other --id 5");
        assertThat(output).contains("compacted at revision 2000000001");
    }

    @Test
    void otherTargetsAreRefusedUnchanged() throws IOException {
        write("home/notes", new byte[1]);
        write("nameless/wal/0000000000000001.wal", new byte[1]);
        Files.createSymbolicLink(dir.resolve("unmounted"), Path.of("disk/raftd"));
        try (Stream<Path> before = Files.walk(dir)) {
            List<Path> paths = before.toList();
            for (String name : List.of("home", "home/notes", "nameless", "unmounted")) {
                assertThat(run("restore @backup --data-dir @" + name)).as(name).isEqualTo(73);
            }
            try (Stream<Path> after = Files.walk(dir)) {
                assertThat(after).containsExactlyInAnyOrderElementsOf(paths);
            }
        }
    }

    @Test
    @Tag("full")
    @Tag("gate")
    void everyCommandRefusesDataOfEtcdAndChangesNothing() throws IOException {
        write("db/member/snap/db", database);
        write("log/member/wal/" + ETCD_WAL, new byte[8]);
        write("aside/member.etcd/snap/db", database);
        write("separate/" + ETCD_WAL, new byte[8]);
        List<String> before = tree();
        for (String data : List.of("@db", "@log", "@db/member", "@separate")) {
            for (String command : List.of("log ls --data-dir ", "log dump --data-dir ", "log verify --data-dir ", "recover inspect ",
                    "recover apply --as-new-cluster --data-dir @new --id 1 --from ", "restore @backup --data-dir ", "restore ")) {
                assertThat(run(command + data)).as(command + data).isEqualTo(76);
                assertThat(output).startsWith("raftd: etcd_data: ").contains("raftd restore ", "snapshot save");
            }
            assertThatThrownBy(() -> start("--id 1 --peers " + NUMBERED + " --data-dir " + data)).hasMessageContaining("data of etcd");
        }
        for (String flags : List.of("@db", "@log", "@aside", "@db --force-new-cluster", "@new --wal-dir @separate",
                "@db --name a --initial-cluster-state existing --initial-cluster " + THREE)) {
            assertThatThrownBy(() -> etcd("--data-dir " + flags)).as(flags).hasMessageContaining("data of etcd");
        }
        assertThat(tree()).isEqualTo(before);
    }

    @Test
    void dataOfBothProgramsIsRefusedIfEtcdUsedItLast() throws Exception {
        write("data/member/snap/db", database);
        write("log/" + ETCD_WAL, new byte[8]);
        succeed("restore @data/member/snap/db --skip-hash-check --data-dir @data --wal-dir @log");
        assertThat(etcd("--data-dir @data --wal-dir @log").id()).isEqualTo(identity("data").memberId());
        Files.setLastModifiedTime(dir.resolve("data/identity"), FileTime.fromMillis(1_000));
        assertThatThrownBy(() -> etcd("--data-dir @data")).hasMessageContaining("etcd used it last");
    }
}
