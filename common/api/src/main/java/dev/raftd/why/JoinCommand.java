package dev.raftd.why;

import dev.raftd.api.Evidence;
import dev.raftd.api.FollowStatus;
import dev.raftd.api.Member;
import dev.raftd.api.StatusResponse;
import dev.raftd.text.PrintedCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The command that starts a member which the cluster has added. No member reports a secret, so the command has none.
///
/// @param line    the command for a shell, with the settings that the cluster reports
/// @param missing the settings that the operator must add, as a phrase
public record JoinCommand(String line, String missing) {
    /// The start of the note that follows a change.
    public static final String NOT_RUNNING = "the member is not running yet; ";

    private static final long DEFAULT_TICK_MILLIS = 100;
    private static final long DEFAULT_ELECTION_MILLIS = 1_000;
    private static final long DEFAULT_QUOTA_BYTES = 8L << 30;
    /// An id that follows from a name is a hash, and so almost never smaller.
    private static final long DERIVED_ID_MIN = 1_000_000_000;
    private static final String PLAIN_ON_NETWORK = "http://(?!localhost:|127\\.|\\[::1]).*";

    /// The command with only the id and the addresses.
    public static String withoutSettings(long id, String peerUrl, List<Member> members) {
        return "raftd start " + PrintedCommand.join(addresses(id, peerUrl, others(id, members)));
    }

    /// The settings to add to [#withoutSettings].
    public static String allSettings() {
        return "a --data-dir of its own, and the members' --backup-to, --quota, timings, TLS files and other flags, except --peers";
    }

    /// @param source a member that has the cluster's settings
    public static JoinCommand of(long id, String peerUrl, Evidence source) {
        List<Member> others = others(id, source.members());
        // the two commands have other defaults, such as for the compaction
        boolean isEtcd = others.stream()
                .anyMatch(m -> m.id() >= DERIVED_ID_MIN && m.name() != null && !m.name().matches("member-\\d+"));
        String clientUrl = clientUrl(peerUrl, others);
        List<String> words = new ArrayList<>(addresses(id, peerUrl, others));
        List<String> missing = new ArrayList<>(List.of(isEtcd ? "a --name and a --data-dir of its own" : "a --data-dir of its own"));
        if (isPlain(Stream.of(peerUrl, clientUrl)) && !isEtcd) {
            // only if the operator has accepted that for the other members
            (isPlain(urls(others)) ? words : missing).add("--i-accept-plaintext");
        }
        if (clientUrl.startsWith("https:")) {
            missing.add("--cert-file, --key-file, --trusted-ca-file");
        }
        if (peerUrl.startsWith("https:")) {
            missing.add("--peer-cert-file, --peer-key-file, --peer-trusted-ca-file");
        }
        if (source.tickMillis() != DEFAULT_TICK_MILLIS || source.electionMillis() != DEFAULT_ELECTION_MILLIS) {
            words.addAll(List.of("--heartbeat", source.tickMillis() + "ms", "--election", source.electionMillis() + "ms"));
        }
        addStoreSettings(source.status(), isEtcd, words, missing);
        return new JoinCommand((isEtcd ? "raftd etcd " : "raftd start ") + PrintedCommand.join(words),
                String.join(", ", missing) + ", and the other flags that the members share, except "
                        + (isEtcd ? "--initial-cluster*" : "--peers"));
    }

    private static void addStoreSettings(@Nullable StatusResponse status, boolean isEtcd, List<String> words, List<String> missing) {
        if (status == null) {
            missing.add("any --quota, --backup-to and --follow");
            return;
        }
        long quotaBytes = status.store().size().quotaBytes();
        if (isChosen(quotaBytes)) {
            words.addAll(isEtcd ? List.of("--quota-backend-bytes", Long.toString(quotaBytes)) : List.of("--quota", quotaBytes + "B"));
        }
        if (status.backup() != null) {
            words.addAll(List.of("--backup-to", status.backup().location()));
            missing.add("any --backup-retention" + (status.backup().location().startsWith("s3:") ? ", the --backup-s3-* flags" : ""));
        }
        FollowStatus follow = status.follow();
        if (follow != null && !follow.state().equals(FollowStatus.PROMOTED)) {
            words.addAll(List.of("--follow", String.join(",", follow.source().urls())));
            missing.add("any --follow-* flags");
        }
    }

    /// A default below 8 GiB is a share of a disk or a heap, and so is hardly ever a round number.
    private static boolean isChosen(long quotaBytes) {
        boolean isRound = quotaBytes % (64 << 10) == 0 || quotaBytes % 1_000_000 == 0;
        return quotaBytes > DEFAULT_QUOTA_BYTES || (quotaBytes > 0 && quotaBytes < DEFAULT_QUOTA_BYTES && isRound);
    }

    private static List<String> addresses(long id, String peerUrl, List<Member> others) {
        String join = Stream.concat(others.stream().filter(Member::leader), others.stream().filter(m -> !m.learner())).map(Member::peerUrl)
                .filter(url -> !url.equals(peerUrl)).findFirst().orElse("URL");
        return List.of("--id", Long.toUnsignedString(id), "--join", join, "--listen-peer", peerUrl, "--listen-client",
                clientUrl(peerUrl, others));
    }

    /// The client URL of the member that had this peer URL. Otherwise, the highest port below the peer port that no other member uses,
    /// such as 2379 for 2380, with the scheme of the others.
    private static String clientUrl(String peerUrl, List<Member> others) {
        int colon = peerUrl.lastIndexOf(':');
        if (!peerUrl.substring(colon + 1).matches("\\d{1,5}/?")) {
            return peerUrl + ":2379";
        }
        String scheme = scheme(others.stream().map(Member::clientUrl).filter(url -> url != null && url.startsWith("http")).findFirst()
                .orElse(peerUrl));
        String host = scheme + peerUrl.substring(scheme(peerUrl).length(), colon + 1);
        for (Member former : others) {
            if (former.peerUrl().equals(peerUrl) && former.clientUrl() != null && former.clientUrl().startsWith(host)) {
                return former.clientUrl();
            }
        }
        Set<String> taken = urls(others).map(JoinCommand::withoutScheme).collect(Collectors.toSet());
        int port = Integer.parseInt(peerUrl.substring(colon + 1).replace("/", "")) - 1;
        while (taken.contains(withoutScheme(host + port))) {
            port--;
        }
        return host + port;
    }

    private static String scheme(String url) {
        return url.substring(0, url.indexOf(':') + 1);
    }

    private static String withoutScheme(String url) {
        return url.substring(scheme(url).length());
    }

    private static List<Member> others(long id, List<Member> members) {
        return members.stream().filter(m -> m.id() != id).toList();
    }

    private static Stream<String> urls(List<Member> members) {
        return members.stream().flatMap(m -> Stream.of(m.peerUrl(), Objects.requireNonNullElse(m.clientUrl(), "")));
    }

    private static boolean isPlain(Stream<String> urls) {
        return urls.anyMatch(url -> url.matches(PLAIN_ON_NETWORK));
    }
}
