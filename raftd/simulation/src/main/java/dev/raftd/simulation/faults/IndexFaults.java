package dev.raftd.simulation.faults;

import dev.raftd.simulation.disk.SimDisk;
import dev.raftd.simulation.disk.SimFile;
import dev.raftd.simulation.world.PlannedFault;
import dev.raftd.simulation.world.SeededRandom;
import dev.raftd.simulation.world.SimNode;
import dev.raftd.simulation.world.World;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Restarts members around their index file. The file is disposable, so none of these faults allows a member to fail.
final class IndexFaults {
    private static final String NAME = "index";

    private final World world;
    /// Earlier contents of each member's index file.
    private final Map<Long, List<byte[]>> earlier = new HashMap<>();

    IndexFaults(World world) {
        this.world = world;
    }

    void inject(PlannedFault fault, SeededRandom random) {
        SimNode node = random.pick(List.copyOf(world.nodes.values()));
        if (node.hasLostData() || node.state() == SimNode.MachineState.HALTED) {
            return;
        }
        if (random.percent(40)) {
            crashAtNextFile(node, fault, random);
            return;
        }
        crash(node, fault, random);
        SimDisk directory = node.disk().subdirectory("snap");
        SimFile file = directory == null ? null : directory.file(NAME);
        if (directory != null && file != null && file.size() > 0) {
            List<byte[]> contents = earlier.computeIfAbsent(node.id(), _ -> new ArrayList<>());
            byte[] content = file.content();
            node.cancelPowerCut();
            world.coverage.hit("INDEX_FILE " + spoil(directory, content.clone(), contents, random));
            contents.add(content);
        }
    }

    /// Returns what happened to the file.
    private static String spoil(SimDisk directory, byte[] content, List<byte[]> earlier, SeededRandom random) {
        if (!earlier.isEmpty() && random.percent(60)) {
            directory.replace(NAME, random.pick(earlier));
            return "stale";
        }
        return switch (random.below(4)) {
            case 0 -> {
                content[random.below(content.length)] ^= (byte) (1 << random.below(Byte.SIZE));
                directory.replace(NAME, content);
                yield "damaged";
            }
            case 1 -> {
                directory.replace(NAME, Arrays.copyOf(content, random.below(content.length)));
                yield "truncated";
            }
            case 2 -> {
                delete(directory);
                yield "missing";
            }
            default -> "intact";
        };
    }

    private static void delete(SimDisk directory) {
        try {
            directory.delete(NAME);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Crashes during or just after the sync of the next index file or snapshot.
    private void crashAtNextFile(SimNode node, PlannedFault fault, SeededRandom random) {
        node.device().atSync(() -> {
            SimDisk directory = node.disk().subdirectory("snap");
            boolean isWriting = directory != null && directory.list().stream().anyMatch(file -> file.name().endsWith(".tmp"));
            if (isWriting) {
                world.coverage.hit("INDEX_FILE crash while writing");
                world.faultAfter(random.exponential(world.parameters.disk().syncNanos()), () -> crash(node, fault, random));
            }
            return isWriting;
        });
    }

    private static void crash(SimNode node, PlannedFault fault, SeededRandom random) {
        if (random.percent(50)) {
            node.kill();
        } else {
            node.cutPower(random);
        }
        node.startAfter(random.between(1, fault.durationNanos()));
    }
}
