package dev.raftd.simulation.faults;

import dev.raftd.simulation.disk.SimDisk;
import dev.raftd.simulation.disk.SimFile;
import dev.raftd.simulation.world.FaultKind;
import dev.raftd.simulation.world.NodeDisk;
import dev.raftd.simulation.world.PlannedFault;
import dev.raftd.simulation.world.RunParameters;
import dev.raftd.simulation.world.SeededRandom;
import dev.raftd.simulation.world.SimNode;
import dev.raftd.simulation.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Injects disk faults.
final class DiskFaults {
    private final World world;

    DiskFaults(World world) {
        this.world = world;
    }

    void inject(PlannedFault fault, SeededRandom random) {
        SimNode node = random.pick(List.copyOf(world.nodes.values()));
        NodeDisk device = node.device();
        if (fault.kind() == FaultKind.DAMAGE) {
            damage(node, random);
            return;
        }
        world.coverage.hit(fault.kind() + " " + node.role());
        node.diskFailed();
        switch (fault.kind()) {
            case DISK_SLOW -> device.slow(fault.durationNanos());
            case DISK_STALL -> device.stall(random.percent(10) ? 25_000 * RunParameters.MILLIS : fault.durationNanos());
            case SYNC_ERROR -> device.failNextSync();
            case WRITE_ERROR -> device.failNextWrite();
            case READ_ERROR -> device.failNextRead();
            case CORRUPT_READ -> device.corruptRead((int) random.scaled(1, 32));
            case DISK_FULL -> {
                node.bytesMax(node.disk().usedBytes() + random.below(4_000));
                world.events.after(fault.durationNanos(), () -> node.bytesMax(Long.MAX_VALUE));
            }
            default -> throw new IllegalArgumentException("not a disk fault: " + fault);
        }
    }

    /// A sector that was durable before the last sync.
    private record Sector(SimFile file, int offset) {}

    private void damage(SimNode node, SeededRandom random) {
        boolean allowed = !world.parameters.faults().sparesMajority()
                || node.id() > world.parameters.members() - (world.parameters.members() - 1) / 2;
        if (allowed && node.id() <= world.parameters.members()) {
            damageSector(node, random);
        }
    }

    void damageSector(SimNode node, SeededRandom random) {
        List<Sector> sectors = sectors(node.disk());
        if (sectors.isEmpty()) {
            return;
        }
        node.markDamaged();
        Sector sector = random.pick(sectors);
        int mode = random.below(4);
        world.coverage.hit("DAMAGE " + List.of("bit", "zeros", "misdirected", "stale").get(mode) + " " + node.role());
        switch (mode) {
            case 0 -> sector.file.flipBit(sector.offset * 8L + random.below(8 * SimFile.SECTOR));
            case 1 -> sector.file.zero(sector.offset, SimFile.SECTOR);
            case 2 -> {
                Sector other = random.pick(sectors);
                sector.file.misdirectWrite(other.file, other.offset, sector.offset, SimFile.SECTOR);
            }
            default -> sector.file.misdirectWrite(random.pick(sectors).file, sector.offset, sector.offset, SimFile.SECTOR);
        }
    }

    private static List<Sector> sectors(SimDisk disk) {
        List<Sector> sectors = new ArrayList<>();
        SimDisk wal = disk.subdirectory("wal");
        if (wal != null) {
            List<Map.Entry<String, SimFile>> logs = wal.durableFiles().entrySet().stream().filter(e -> e.getKey().endsWith(".wal"))
                    .toList();
            for (int i = 0; i < logs.size(); i++) {
                SimFile file = logs.get(i).getValue();
                add(sectors, file, i == logs.size() - 1 ? file.lastSyncedFrom() : file.durableSize());
            }
        }
        SimDisk snapshots = disk.subdirectory("snap");
        if (snapshots != null) {
            snapshots.durableFiles().forEach((name, file) -> add(sectors, file, name.endsWith(".snap") ? file.durableSize() : 0));
        }
        return sectors;
    }

    private static void add(List<Sector> sectors, SimFile file, int end) {
        for (int offset = 0; offset + SimFile.SECTOR <= Math.min(end, file.durableSize()); offset += SimFile.SECTOR) {
            sectors.add(new Sector(file, offset));
        }
    }
}
