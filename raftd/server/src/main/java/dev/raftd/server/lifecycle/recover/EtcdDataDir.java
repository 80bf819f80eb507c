package dev.raftd.server.lifecycle.recover;

import com.fasterxml.jackson.databind.JsonNode;
import dev.raftd.api.ApiJson;
import dev.raftd.server.base.disk.Disk;
import dev.raftd.server.base.disk.DiskFile;
import dev.raftd.server.base.disk.RealDisk;
import dev.raftd.server.base.disk.StorageException;
import dev.raftd.server.lifecycle.bolt.BoltReader;
import dev.raftd.text.PrintedCommand;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Recognises etcd's data, which would look like an empty directory to raftd, and gives the commands that move it.
///
///     DIR/member/snap/db   the database
///     DIR/member/wal/      the log, unless etcd ran with --wal-dir
public final class EtcdDataDir {
    public static final String MEMBER = "member";
    /// The name that the printed commands give to `member` before they restore a backup beside it.
    static final String SET_ASIDE = "member.etcd";

    /// The new cluster, as far as the refused command's own options describe it.
    ///
    /// @param options the options of `raftd restore`
    /// @param members the number of members that they list
    /// @param clientUrl where etcd probably listens, if its database does not say
    public record RestoreOptions(List<String> options, int members, String clientUrl) {
        public static final RestoreOptions UNKNOWN = new RestoreOptions(List.of(), 1);

        public RestoreOptions(List<String> options, int members) {
            this(options, members, "CLIENT_URL");
        }
    }

    /// A member in etcd's database.
    private record EtcdMember(long id, String name, String peerUrl, String clientUrl) {}

    private final Path dir;
    /// The directory that contains `snap`.
    private final Path member;
    private final Path wal;

    private EtcdDataDir(Path dir, Path member, Path wal) {
        this.dir = dir;
        this.member = member;
        this.wal = wal;
    }

    /// Returns null if there is no data of etcd.
    ///
    /// @param walDir the value of etcd's `--wal-dir`
    public static @Nullable EtcdDataDir find(Path dir, @Nullable Path walDir) {
        Path wal = Stream.of(walDir, dir.resolve("wal"), dir).filter(Objects::nonNull).filter(EtcdDataDir::hasWal).findFirst().orElse(null);
        for (Path member : List.of(dir.resolve(MEMBER), dir.resolve(SET_ASIDE), dir)) {
            boolean hasOwnWal = !member.equals(dir) && hasWal(member.resolve("wal"));
            if (hasOwnWal || RealDisk.names(member.resolve("snap")).contains("db")) {
                return new EtcdDataDir(dir, member, wal == null ? member.resolve("wal") : wal);
            }
        }
        return wal == null ? null : new EtcdDataDir(dir, dir.resolve(MEMBER), wal);
    }

    private static boolean hasWal(Path directory) {
        return RealDisk.names(directory).stream().anyMatch(EtcdWal::isFileName);
    }

    /// Throws if the directory holds etcd's data and none of raftd's. Changes nothing.
    public static void refuse(Path dir, @Nullable Path walDir, RestoreOptions cluster) throws RecoveryException {
        if (!RealDisk.names(dir).contains("identity")) {
            EtcdDataDir found = find(dir, walDir);
            if (found != null) {
                throw found.refusal(cluster);
            }
        }
    }

    public static void refuse(Path dir) throws RecoveryException {
        refuse(dir, null, RestoreOptions.UNKNOWN);
    }

    /// Data of etcd that a starting member finds.
    ///
    /// @param isInDirectory  false if there is only a log in `--wal-dir`
    /// @param isBesideMember whether the directory also has data of raftd
    /// @param advice         has the commands that let a member start
    public record Finding(boolean isInDirectory, boolean isBesideMember, boolean isNewer, RecoveryException advice) {}

    /// Returns null if there is no data of etcd. Changes nothing.
    public static @Nullable Finding describe(Path dir, @Nullable Path walDir, RestoreOptions cluster) {
        if (!RealDisk.names(dir).contains("identity")) {
            EtcdDataDir found = find(dir, walDir);
            return found == null ? null : new Finding(find(dir, null) != null, false, true, found.refusal(cluster));
        }
        Path member = dir.resolve(MEMBER);
        if (RealDisk.modifiedMillis(member.resolve("snap").resolve("db")) == 0) {
            return null;
        }
        return new Finding(true, true, isCurrent(dir), RecoveryException.etcdData(
                dir + " contains data of raftd and of etcd, and etcd used it last; nothing was changed; choose one of them:",
                List.of("# To continue with etcd's data, start with another, empty --data-dir after 'raftd restore' of",
                        "# " + member.resolve("snap").resolve("db") + ". To continue with raftd's data, run:",
                        PrintedCommand.join("mv", "-T", member.toString(), dir.resolve(SET_ASIDE).toString()))));
    }

    /// Whether etcd's database is newer than any data of raftd in the directory.
    public static boolean isCurrent(Path dir) {
        long etcdMillis = RealDisk.modifiedMillis(dir.resolve(MEMBER).resolve("snap").resolve("db"));
        return Stream.of("identity", "incarnation", "epoch").allMatch(name -> RealDisk.modifiedMillis(dir.resolve(name)) < etcdMillis);
    }

    /// Whether a restore of this file may write beside etcd's data: it is the database itself, or the data was set aside.
    public boolean allowsRestoreOf(Path file) {
        return member.equals(dir.resolve(SET_ASIDE)) || (!member.equals(dir) && RealDisk.resolve(database()).equals(file));
    }

    private Path database() {
        return member.resolve("snap").resolve("db");
    }

    public RecoveryException refusal(RestoreOptions given) {
        List<EtcdMember> members = members();
        long self = memberId();
        EtcdMember own = members.stream().filter(m -> m.id() == self).findFirst().orElse(null);
        List<String> lines = new ArrayList<>();
        RestoreOptions cluster = given;
        // --initial-cluster is often outdated, because etcd reads it only once
        if (members.size() > 1 && members.size() != given.members()) {
            String all = members.stream().map(m -> m.name() + "=" + m.peerUrl()).collect(Collectors.joining(","));
            cluster = new RestoreOptions(List.of("--name", own == null ? "NAME" : own.name(), "--initial-cluster", all), members.size());
            lines.add("# This cluster has " + members.size() + " members. Start raftd with the --name and --initial-cluster below.");
        }
        Path target = target();
        List<String> options = new ArrayList<>(List.of("--bump-revision", "0", "--data-dir", target.toString()));
        options.addAll(cluster.options());
        boolean hasDatabase = RealDisk.exists(database());
        if (hasDatabase) {
            addDatabaseCommands(options, cluster.members() > 1, lines);
        }
        addBackupCommands(options, own == null || own.clientUrl().isEmpty() ? given.clientUrl() : own.clientUrl(), hasDatabase, lines);
        lines.add("# Then start raftd" + (target.equals(dir) ? "" : " with --data-dir " + target) + ". etcd's files are kept.");
        return RecoveryException.etcdData((hasDatabase ? member : wal)
                + " contains data of etcd, which raftd cannot open; nothing was changed; move the data with these commands:", lines);
    }

    /// The given directory, unless it is etcd's `member` or `wal` itself.
    private Path target() {
        if (!member.equals(dir) && !wal.equals(dir)) {
            return dir;
        }
        Path parent = dir.getParent();
        return parent != null && dir.endsWith(MEMBER) ? parent : dir.resolve("raftd");
    }

    private void addDatabaseCommands(List<String> options, boolean hasOthers, List<String> lines) {
        lines.add(hasOthers
                ? "# Stop the programs that write, then stop etcd on all members. Run this on each; all must print the same cluster id:"
                : "# Stop etcd, then run:");
        List<String> words = new ArrayList<>(List.of("raftd", "restore", database().toString(), "--skip-hash-check"));
        words.addAll(options);
        if (!wal.equals(member.resolve("wal"))) {
            words.addAll(List.of("--wal-dir", addWalRename(lines, "").toString()));
        }
        lines.add(PrintedCommand.join(words));
    }

    /// raftd's own log needs the name `wal`. Returns the path of etcd's log afterwards.
    private Path addWalRename(List<String> lines, String prefix) {
        if (!wal.equals(target().resolve("wal"))) {
            return wal;
        }
        Path renamed = wal.resolveSibling("wal.etcd");
        lines.add(prefix + PrintedCommand.join("mv", "-T", wal.toString(), renamed.toString()) + "  # undo this to start etcd again");
        return renamed;
    }

    /// @param isAlternative whether to print the commands as comments, so that the whole text can be pasted
    private void addBackupCommands(List<String> options, String endpoint, boolean isAlternative, List<String> lines) {
        String prefix = isAlternative ? "#   " : "";
        lines.add(
                (isAlternative ? "# Or save" : "# Save") + " one backup while etcd runs, stop etcd, and restore that file on each member:");
        lines.add(prefix + PrintedCommand.join("etcdctl", "--endpoints=" + endpoint, "snapshot", "save", "etcd.db")
                + "  # add --user, --cacert, --cert and --key if etcd needs them");
        if (member.equals(target().resolve(MEMBER)) && RealDisk.exists(member)) {
            lines.add(prefix + PrintedCommand.join("mv", "-T", member.toString(), member.resolveSibling(SET_ASIDE).toString()));
        }
        addWalRename(lines, prefix);
        lines.add(prefix + "raftd restore etcd.db " + PrintedCommand.join(options));
    }

    /// The voters in etcd's database, by name; none if it cannot be read.
    private List<EtcdMember> members() {
        List<EtcdMember> members = new ArrayList<>();
        try (DiskFile file = RealDisk.openReadOnly(member.resolve("snap")).open("db", Disk.OpenMode.READ)) {
            new BoltReader(file::read, file.size()).visit("members", (id, value) -> {
                JsonNode json = ApiJson.lenient().readTree(value);
                if (!json.path("isLearner").asBoolean()) {
                    String hexId = new String(id, StandardCharsets.US_ASCII);
                    members.add(new EtcdMember(Long.parseUnsignedLong(hexId, 16), json.path("name").asText(hexId),
                            json.path("peerURLs").path(0).asText(),
                            json.path("clientURLs").path(0).asText()));
                }
            });
        } catch (IOException | StorageException | NumberFormatException e) {
            return List.of();
        }
        members.sort(Comparator.comparing(EtcdMember::name));
        return List.copyOf(members);
    }

    private long memberId() {
        try {
            return new EtcdWal(RealDisk.openReadOnly(wal)).memberId();
        } catch (IOException | StorageException e) {
            return 0;
        }
    }
}
