package dev.raftd.server.start.startup;

import dev.raftd.server.base.disk.Disk;
import dev.raftd.server.base.disk.StorageException;
import dev.raftd.server.base.exit.UsageException;
import dev.raftd.server.lifecycle.recover.CopyImport;
import dev.raftd.server.lifecycle.recover.Founders;
import dev.raftd.server.lifecycle.recover.Founders.Founder;
import dev.raftd.server.lifecycle.recover.FoundersOrigin;
import dev.raftd.server.lifecycle.recover.RecoveryException;
import dev.raftd.server.lifecycle.repair.KeptCopies;
import dev.raftd.server.start.settings.Address;
import dev.raftd.server.start.settings.ClusterConfig;
import dev.raftd.server.store.log.AddressFiles;
import dev.raftd.server.store.log.DataDir;
import dev.raftd.server.store.log.DataDirRewrite;
import dev.raftd.server.store.log.Identity;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// What a start finds before it opens the data directory.
///
/// @param owner     null if there is none, or if there is a fault
/// @param fault     why the owner is unknown; null if it is known, or if there definitely is none
/// @param founders  empty unless the directory was restored, and has not been started yet
/// @param listFault why the list of members does not describe this one; checked only if the start uses that list
/// @param formerData the latest data that was set aside; null if there is none, or if the directory has data of its own
record DirectoryFacts(Set<Mark> marks, StartHost.Surroundings surroundings, @Nullable Identity owner, @Nullable StorageException fault,
        List<RestoredFounder> founders, FoundersOrigin origin, @Nullable UsageException listFault,
        LastRun lastRun, @Nullable FormerData formerData) implements StartFacts.Stage {
    enum Mark {
        IDENTITY_FILE,
        DATA,
        REMOVED,
        RESTORED,
        UNFINISHED_CREATION,
        UNFINISHED_REPLACEMENT,
        /// An operator has run `raftd recover start-empty`.
        MAY_START_EMPTY,
        /// It certainly holds a cluster that never was a copy. Read only with `--follow`.
        ORDINARY_CLUSTER
    }

    /// @param duplicate why an earlier process took the directory for a clone; null if none did
    record LastRun(AddressFiles.@Nullable Note address, @Nullable StorageException duplicate) {}

    /// @param urls the addresses in the settings that lead to this founder
    record RestoredFounder(long id, @Nullable String peerUrl, List<Address> urls) {}

    /// Changes nothing.
    ///
    /// @param isChecked whether to omit the facts that only [DirectoryRules] needs
    static DirectoryFacts read(StartSettings settings, StartHost host, boolean isChecked) throws RecoveryException, UsageException {
        Set<Mark> marks = EnumSet.noneOf(Mark.class);
        Identity owner = null;
        StorageException fault = null;
        List<RestoredFounder> founders = List.of();
        FoundersOrigin origin = FoundersOrigin.CHOSEN;
        LastRun lastRun = new LastRun(null, null);
        FormerData formerData = null;
        try {
            Disk root = host.existingDirectory();
            if (root != null) {
                readMarks(root, marks);
                formerData = marks.contains(Mark.DATA) ? null : FormerData.find(root, host.subdirectories());
                lastRun = new LastRun(new AddressFiles(root).note(), new AddressFiles(root).duplicate());
                if (!isChecked && !settings.forcesNewCluster() && !marks.contains(Mark.UNFINISHED_CREATION)) {
                    founders = founders(root, settings);
                    origin = FoundersOrigin.read(root);
                }
                owner = DataDir.identityOf(root);
                if (owner == null) {
                    DataDir.requireNothingStored(root);
                } else if (!isChecked && !settings.sources().isEmpty() && CopyImport.holdsOrdinaryCluster(root)) {
                    marks.add(Mark.ORDINARY_CLUSTER);
                }
            }
        } catch (StorageException e) {
            fault = e;
        }
        boolean usesList = owner == null || (!isChecked && settings.cluster().repair() != null);
        return new DirectoryFacts(marks, host.surroundings(), owner, fault, founders, origin,
                usesList ? listFault(settings.cluster()) : null, lastRun, formerData);
    }

    private static void readMarks(Disk root, Set<Mark> marks) {
        BiConsumer<Mark, Boolean> mark = (kind, isSet) -> marks.addAll(isSet ? Set.of(kind) : Set.of());
        mark.accept(Mark.UNFINISHED_REPLACEMENT, DataDirRewrite.pendingReplacement(root) != null);
        mark.accept(Mark.UNFINISHED_CREATION, DataDirRewrite.isCreating(root));
        mark.accept(Mark.IDENTITY_FILE, DataDir.hasFile(root, "identity"));
        mark.accept(Mark.RESTORED, DataDir.hasFile(root, DataDirRewrite.REPORT));
        mark.accept(Mark.MAY_START_EMPTY, DataDir.hasFile(root, KeptCopies.PERMISSION_FILE));
        mark.accept(Mark.REMOVED, DataDir.isMarkedRemoved(root));
        mark.accept(Mark.DATA, DataDirRewrite.hasData(root));
    }

    private static List<RestoredFounder> founders(Disk root, StartSettings settings) throws RecoveryException, UsageException {
        String text = DataDirRewrite.foundersIfUnstarted(root);
        List<RestoredFounder> founders = new ArrayList<>();
        List<Founder> stored = text == null ? List.of() : Founders.parse(text, settings.dir().toString());
        // a list that repeats the restored URLs must not depend on a name server
        Predicate<Address> isStored = given -> stored.stream().anyMatch(founder -> given.url().equals(founder.peerUrl()));
        for (Founder founder : stored) {
            // a single member that was restored without a peer URL matches any
            Address url = founder.peerUrl() == null ? null : Address.parse("peer URL", founder.peerUrl());
            founders.add(new RestoredFounder(founder.id(), founder.peerUrl(),
                    settings.cluster().addresses()
                            .filter(given -> url == null || (isStored.test(given) ? url.equals(given) : url.isSameAs(given))).toList()));
        }
        return founders;
    }

    private static @Nullable UsageException listFault(ClusterConfig cluster) {
        try {
            cluster.requireSelfInPeers();
            return null;
        } catch (UsageException e) {
            return e;
        }
    }

    boolean has(Mark mark) {
        return marks.contains(mark);
    }

    void requireSelfInList() throws UsageException {
        if (listFault != null) {
            throw listFault;
        }
    }
}
