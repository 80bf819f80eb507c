package dev.raftd.server.lifecycle.recover;

import dev.raftd.server.store.log.Identity;
import java.security.SecureRandom;
import java.util.List;
import java.util.function.LongUnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The members of a new cluster. All of them are voters.
///
/// @param self      the member whose data directory is created
/// @param clusterId computes the cluster's id from the hash of its first store
/// @param isSeed    whether the only founder starts with a longer list of members, which join it by self-repair
public record Founders(Founder self, List<Founder> all, LongUnaryOperator clusterId, boolean isSeed) {
    private static final String ANY_URL = "*";

    /// @param name    the name from which the id was derived; empty if the operator chose the id
    /// @param peerUrl null to keep the previous URL of this id or, if there is none, to use a default
    public record Founder(long id, String name, @Nullable String peerUrl) {}

    public Founders {
        all = List.copyOf(all);
        if (!all.contains(self)) {
            throw new IllegalArgumentException(self + " is not one of " + all);
        }
    }

    public Founders(Founder self, List<Founder> all, LongUnaryOperator clusterId) {
        this(self, all, clusterId, false);
    }

    public Founders asSeed(long newClusterId) {
        return new Founders(self, List.of(self), _ -> newClusterId, true);
    }

    /// A cluster with one member.
    public static Founders alone(Identity identity, @Nullable String peerUrl) {
        Founder self = new Founder(identity.memberId(), "", peerUrl);
        return new Founders(self, List.of(self), _ -> identity.clusterId());
    }

    public Founders withoutOthers(long newClusterId) {
        return new Founders(self, List.of(self), _ -> newClusterId);
    }

    /// Those that were given.
    public List<String> peerUrls() {
        return all.stream().flatMap(founder -> Stream.ofNullable(founder.peerUrl)).toList();
    }

    /// A line with the id and the peer URL for each member.
    String text() {
        return all.stream().map(f -> Long.toUnsignedString(f.id()) + " " + (f.peerUrl() == null ? ANY_URL : f.peerUrl()) + "\n")
                .collect(Collectors.joining());
    }

    /// Reads the ids and URLs that [#text] wrote.
    ///
    /// @param path the file's directory, for the error message
    public static List<Founder> parse(String text, String path) throws RecoveryException {
        if (text.isEmpty() || !text.lines().allMatch(line -> line.matches("1?\\d{1,19} \\S+"))) {
            throw new RecoveryException(RecoveryException.RecoveryFault.CORRUPT,
                    "the file 'founders' in " + path + " is damaged; delete the directory's contents and restore again");
        }
        return text.lines().map(line -> line.split(" ", 2))
                .map(words -> new Founder(Long.parseUnsignedLong(words[0]), "", words[1].equals(ANY_URL) ? null : words[1])).toList();
    }

    /// A random, non-zero id. A fresh id ensures that the new cluster rejects members of other clusters.
    public static long newClusterId() {
        return new SecureRandom().longs().filter(n -> n != 0).findFirst().orElseThrow();
    }
}
