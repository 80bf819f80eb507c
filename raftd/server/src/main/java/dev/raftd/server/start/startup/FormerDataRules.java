package dev.raftd.server.start.startup;

import dev.raftd.server.base.disk.StorageException;
import dev.raftd.server.base.exit.LostDataException;
import dev.raftd.server.lifecycle.archive.ArchiveFinding;
import dev.raftd.server.lifecycle.recover.MemberLaunch;
import dev.raftd.server.start.startup.DirectoryFacts.Mark;
import dev.raftd.text.PrintedCommand;
import java.util.List;
import java.util.stream.Collectors;

/// Keeps a member from founding an empty cluster if its restore has failed, or was forgotten, or if its archive has its data.
record FormerDataRules(StartSettings settings, DirectoryFacts directory) {
    void requireMayFound(ListRules list) throws LostDataException {
        FormerData former = directory.formerData();
        if (former == null || directory.has(Mark.MAY_START_EMPTY)) {
            return;
        }
        // a single member that gets a list of several cannot serve by itself
        boolean growsIntoList = former.wasAlone() && !list.others().isEmpty();
        // with the id of the former data, the others have founded an empty cluster in its place
        boolean joinsOthers = list.isFounded() && former.clusterId() != 0 && former.clusterId() != list.clusterId();
        if (!growsIntoList && !joinsOthers) {
            throw LostDataException.setAside(settings.dir() + " holds only data that was set aside, so this member founds no cluster; "
                    + "to restore a snapshot file or an archive: " + restoreCommand("BACKUP") + " ; " + otherWays());
        }
    }

    /// A founder that starts late finds the archive of the others, which show that it has never run.
    void requireNoOwnArchive(ListRules list, ArchiveFinding archive, String ownUrl) throws LostDataException {
        if (archive instanceof ArchiveFinding.Present present && present.sites().hasDataOf(list.clusterId(), List.of(ownUrl))
                && !list.isEstablished() && !directory.has(Mark.MAY_START_EMPTY)) {
            throw LostDataException.archived(settings.dir() + " is empty, but the archive " + present.location()
                    + " has the data of this member's cluster, so it founds no other; attach its volume"
                    + (list.others().isEmpty() ? "" : ", or first start the members that have their data")
                    + "; a separate cluster needs another --backup-to; if all volumes are lost: " + restoreCommand(present.location())
                    + " ; " + otherWays());
        }
    }

    /// The directory may be empty only because an operator has set its data aside.
    LostDataException withWayBack(LostDataException loss) {
        FormerData former = directory.formerData();
        return former == null || !loss.isOtherDirectory()
                ? loss
                : loss.withAdvice("If its data was set aside by mistake: "
                        + PrintedCommand.join("raftd", "recover", "bring-back", settings.dir().toString(), former.name()));
    }

    /// Completes the error of an interrupted restore.
    StorageException unfinished(StorageException fault) {
        return new StorageException(fault.code(), String.valueOf(fault.getMessage()), "Run that command again; " + otherWays());
    }

    private String otherWays() {
        String dir = settings.dir().toString();
        String startEmpty = "to start without data on purpose: " + PrintedCommand.join("raftd", "recover", "start-empty", dir);
        FormerData former = directory.formerData();
        return former == null
                ? startEmpty
                : "to bring the former data back: " + PrintedCommand.join("raftd", "recover", "bring-back", dir, former.name()) + " ; "
                        + startEmpty;
    }

    private String restoreCommand(String backup) {
        MemberLaunch launch = settings.cluster().launch();
        String list = launch.listed().entrySet().stream().map(member -> member.getValue() + "=" + member.getKey()).sorted()
                .collect(Collectors.joining(","));
        return PrintedCommand.join("raftd", "restore", backup, launch.byName() ? "--name" : "--id", launch.key(), "--data-dir",
                settings.dir().toString(), launch.byName() ? "--initial-cluster" : "--peers", list,
                settings.tokenOption() + "=" + launch.token());
    }
}
