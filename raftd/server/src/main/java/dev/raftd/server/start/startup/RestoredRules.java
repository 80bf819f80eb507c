package dev.raftd.server.start.startup;

import dev.raftd.MemberIds;
import dev.raftd.server.base.exit.UsageException;
import dev.raftd.server.lifecycle.recover.FoundersOrigin;
import dev.raftd.server.lifecycle.recover.RecoveryException;
import dev.raftd.server.start.settings.Address;
import dev.raftd.server.start.settings.ClusterConfig;
import dev.raftd.server.start.settings.InitialCluster;
import dev.raftd.server.start.startup.DirectoryFacts.RestoredFounder;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Checks the list of members against a directory that was restored, and has not been started yet.
record RestoredRules(StartSettings settings, List<RestoredFounder> founders, FoundersOrigin origin) {
    void check() throws RecoveryException, UsageException {
        ClusterConfig.NamedMember named = settings.cluster().named();
        RestoredFounder self = founders.stream().filter(founder -> founder.id() == settings.id()).findFirst().orElse(null);
        if (named == null && !founders.isEmpty()) {
            checkIds(self, settings.cluster().peers(), settings.cluster().join());
        } else if (named != null && self != null) {
            checkNames(self, named.initial(), named.advertised());
        }
    }

    private void checkIds(@Nullable RestoredFounder self, Map<Long, Address> peers, List<Address> join) throws RecoveryException {
        Predicate<RestoredFounder> isListed = founder -> founder.urls().stream().anyMatch(url -> url.equals(peers.get(founder.id())));
        if (self != null && mayListOthers() && (!peers.containsKey(self.id()) || isListed.test(self))) {
            return;
        }
        if (!peers.isEmpty() && !(peers.size() == founders.size() && founders.stream().allMatch(isListed))) {
            throw contradiction("--peers", peers.values(), "--id and --peers");
        }
        if (!join.isEmpty() && (founders.size() == 1 || !areFounders(join))) {
            throw contradiction("--join", join, "--id and --peers");
        }
    }

    /// As in etcd, the list of members may be omitted.
    private void checkNames(RestoredFounder self, InitialCluster initial, @Nullable Address advertised)
            throws RecoveryException, UsageException {
        if (initial.isListed()) {
            Address ownUrl = initial.listedUrl(settings.cluster().name());
            if (!mayListOthers() && !(initial.urls().size() == founders.size() && areFounders(initial.urls().values()))) {
                throw contradiction("--initial-cluster", initial.urls().values(), "--name and --initial-cluster");
            }
            requireAt(self, "--name", ownUrl);
        }
        if (advertised != null) {
            requireAt(self, InitialCluster.ADVERTISE, advertised);
        }
    }

    private boolean mayListOthers() {
        return switch (origin) {
            case CHOSEN -> false;
            case FORMER_MEMBERS -> true;
            case SURVIVOR -> settings.cluster().repair() != null;
        };
    }

    private boolean areFounders(Collection<Address> urls) {
        return urls.stream().allMatch(url -> founders.stream().anyMatch(founder -> founder.urls().contains(url)));
    }

    private RecoveryException contradiction(String option, Collection<Address> given, String restoreOptions) {
        String restored = founders.stream().map(f -> MemberIds.text(f.id()) + (f.peerUrl() == null ? "" : "=" + f.peerUrl()))
                .collect(Collectors.joining(","));
        return RecoveryException.otherMembers(option + " lists " + given.stream().map(Address::url).collect(Collectors.joining(","))
                + ", but " + settings.dir() + " was restored as a new cluster with "
                + (founders.size() == 1 ? "the only member " : "the members ")
                + restored + "; correct or remove " + option + ", or empty the directory and run 'raftd restore' with " + restoreOptions
                + " on each member");
    }

    private void requireAt(RestoredFounder self, String option, Address given) throws RecoveryException {
        if (!self.urls().contains(given)) {
            throw RecoveryException.otherMembers(option + " describes the member at " + given.url() + ", but " + settings.dir()
                    + " was restored for the member at " + self.peerUrl() + "; correct " + option
                    + " or --data-dir, or empty the directory and restore it for this member");
        }
    }
}
