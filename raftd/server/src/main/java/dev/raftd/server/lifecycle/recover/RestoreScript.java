package dev.raftd.server.lifecycle.recover;

import dev.raftd.api.QuotedText;
import dev.raftd.text.PrintedCommand;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Builds the shell commands that rebuild a cluster, after which its members start with their usual options. No command deletes data,
/// and none moves a member's data before the data that replaces it has been read. The commands of one machine stop at the first failure.
public record RestoreScript(MemberLaunch launch, List<Seat> seats) {
    static final String SET_ASIDE = "--set-aside";
    private static final String STOP = "# Stop all members.";
    private static final String ON_FAILURE = "# If a command fails, do not continue, and do not start the members; 'raftd recover bring-back DIR NAME' undoes set-aside.";
    private static final String THEN = " &&";
    private static final String START = "# Start all members with their usual options.";
    private static final String SAME_ID = "# All members must have printed the same new cluster id.";

    /// Restores all members from an archive.
    ///
    /// @param options further options of `raftd restore`, which must select the same moment on all members
    public List<String> fromArchive(String location, List<String> options) {
        return fromArchive(location, options, Seat::hasData);
    }

    /// @param setsAside the members whose data is replaced; on any other, the restore refuses a directory with data
    List<String> fromArchive(String location, List<String> options, Predicate<Seat> setsAside) {
        List<String> lines = stopWithKeys();
        for (Seat seat : seats) {
            List<String> replace = setsAside.test(seat) ? List.of(SET_ASIDE) : List.of();
            lines.add(heading(seat));
            lines.add(command(List.of(List.of("raftd", "restore", location), options, identity(seat), members(), s3(seat), replace)));
        }
        lines.addAll(List.of(SAME_ID, START));
        return lines;
    }

    private List<String> stopWithKeys() {
        List<String> lines = new ArrayList<>(List.of(STOP, ON_FAILURE));
        if (launch.s3().needsKeys()) {
            lines.add("# Set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY to the members' keys.");
        }
        return lines;
    }

    /// Combines all remaining directories on one machine, and restores the result. No data moves unless the file exists, so the
    /// script can be repeated after a refusal.
    List<String> fromDirectories(@Nullable String location) {
        List<Seat> sources = seats.stream().filter(Seat::hasData).toList();
        Seat host = sources.stream().min(Comparator.comparing(Seat::isAssumed).thenComparing(Seat::hasUnreadData)).orElseThrow();
        String kept = host.site().nextCopy();
        String file = kept + ".snap";
        boolean arePathsDistinct = sources.stream().map(seat -> seat.site().dataDir()).distinct().count() == sources.size();
        List<String> assemble = new ArrayList<>(List.of("raftd", "recover", "assemble", "--to", file, host.site().dataDir()));
        List<String> lines = stopWithKeys();
        lines.add(heading(host));
        for (Seat seat : sources.stream().filter(seat -> !seat.equals(host)).toList()) {
            assemble.add(arePathsDistinct ? seat.site().dataDir() : kept + "-member-" + seat.site().key());
            lines.add(comment("Copy " + seat.site().dataDir() + " from " + seat.label() + " to "
                    + (arePathsDistinct ? "the same path on this machine, unless it is here." : assemble.getLast() + " on this machine.")));
        }
        lines.add(command(List.of(assemble, location == null ? List.of("--backup-to=") : List.of("--backup-to", location), s3(host))));
        lines.add("# Copy that file into the other members' data directories, and adapt its path below. Delete it once the cluster works.");
        for (Seat seat : seats) {
            lines.add(heading(seat));
            if (seat.hasData()) {
                lines.add(PrintedCommand.join("raftd", "recover", "set-aside", seat.site().dataDir(), "--for-restore", file) + THEN);
            }
            lines.add(command(List.of(List.of("raftd", "restore", file), identity(seat), members())));
        }
        lines.addAll(List.of(SAME_ID, START));
        return lines;
    }

    /// Continues with the log of one member. With self-repair the others join it; otherwise each of them needs a copy of that log.
    List<String> fromSurvivor(Seat survivor, boolean hasSelfRepair, List<String> options) {
        String copy = survivor.site().nextCopy();
        List<String> apply = List.of("raftd", "recover", "apply", "--as-new-cluster", "--from", copy);
        List<String> lines = new ArrayList<>(List.of(STOP, ON_FAILURE));
        lines.addAll(prepareFor(survivor.site().dataDir(), survivor));
        List<Seat> others = seats.stream().filter(seat -> !seat.equals(survivor)).toList();
        if (hasSelfRepair) {
            lines.add(command(List.of(apply, options, identity(survivor), List.of("--peer-url", survivor.peerUrl()))));
            others.stream().filter(Seat::hasData).forEach(seat -> lines.addAll(prepare(seat)));
        } else {
            lines.add(command(List.of(apply, options, identity(survivor), members())));
            lines.add(comment("Copy " + copy + " to the same path on the other members' machines."));
            for (Seat seat : others) {
                lines.addAll(prepareFor(copy, seat));
                lines.add(command(List.of(apply, options, identity(seat), members())));
            }
            lines.add(SAME_ID);
        }
        lines.add(START);
        return lines;
    }

    /// Compares the directory of a stopped member with the archive, if there is one.
    List<String> inspect(Seat seat, @Nullable String location) {
        List<String> archive = location == null ? List.of() : List.of("--backup-to", location);
        return List.of(heading(seat), command(List.of(List.of("raftd", "recover", "inspect", seat.site().dataDir()), archive, s3(seat))));
    }

    /// Replaces a copy with a new one of the same source.
    List<String> newCopy(boolean hasSelfRepair, boolean hasArchive) {
        List<String> lines = new ArrayList<>(List.of("# Point the clients at the source.", STOP));
        seats.stream().filter(Seat::hasData).forEach(seat -> lines.addAll(prepare(seat)));
        if (hasArchive) {
            lines.add("# Keep the archive, and give all members a new --backup-to.");
        }
        if (hasSelfRepair) {
            lines.add("# Start all members with --follow, as before. Once they wait:");
            lines.addAll(startEmpty());
        } else {
            lines.add("# Start one member with --follow and without --join, and add the others with 'raftctl members add'.");
        }
        lines.add("# If the copy has forwarded writes, run 'raftctl follow forward' before its clients return.");
        return lines;
    }

    /// Adapts a script to a former copy, whose restored data does not start with its usual options.
    static List<String> withoutFollow(List<String> lines) {
        return lines.stream().map(line -> line.replace(START, "# Stop the source for good. Then start all members without --follow."))
                .toList();
    }

    /// Lets waiting members found an empty cluster.
    List<String> startEmpty() {
        return seats.stream()
                .flatMap(seat -> Stream.of(heading(seat), PrintedCommand.join("raftd", "recover", "start-empty", seat.site().dataDir())))
                .toList();
    }

    private static List<String> prepare(Seat seat) {
        return seat.hasData()
                ? List.of(heading(seat), PrintedCommand.join("raftd", "recover", "set-aside", seat.site().dataDir()))
                : List.of(heading(seat));
    }

    /// Sets a member's data aside if the directory that replaces it is intact. The next line runs only then.
    private static List<String> prepareFor(String source, Seat seat) {
        return seat.hasData()
                ? List.of(heading(seat), PrintedCommand.join("raftd", "recover", "inspect", source, "--entries", "0") + THEN,
                        PrintedCommand.join("raftd", "recover", "set-aside", seat.site().dataDir()) + THEN)
                : List.of(heading(seat));
    }

    private static String heading(Seat seat) {
        return comment("On " + seat.label() + " (" + seat.peerUrl() + "), as the user that runs it"
                + (seat.isAssumed() ? "; it did not answer, so check the path of its data directory:" : ":"));
    }

    private List<String> identity(Seat seat) {
        return List.of(launch.byName() ? "--name" : "--id", seat.site().key(), "--data-dir", seat.site().dataDir());
    }

    private List<String> members() {
        String list = seats.stream().map(seat -> seat.site().key() + "=" + seat.peerUrl()).collect(Collectors.joining(","));
        return launch.byName()
                ? List.of("--initial-cluster", list, "--initial-cluster-token=" + launch.token())
                : List.of("--peers", list, "--cluster-token=" + launch.token());
    }

    private List<String> s3(Seat seat) {
        String file = seat.site().keysFile();
        return file == null
                ? launch.s3().options()
                : Stream.concat(launch.s3().options().stream(), Stream.of("--config-file", file)).toList();
    }

    private static String command(List<List<String>> parts) {
        return PrintedCommand.join(parts.stream().flatMap(List::stream).toList());
    }

    /// Escapes line breaks, which would end the comment.
    static String comment(String text) {
        return "# " + QuotedText.line(text);
    }
}
