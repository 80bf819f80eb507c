package dev.raftd.simulation.rules;

import dev.raftd.server.base.disk.Disk;
import dev.raftd.server.lifecycle.recover.LogAssembly;
import dev.raftd.server.lifecycle.recover.RecoveryException;
import dev.raftd.server.store.log.DataDir;
import dev.raftd.simulation.disk.SimDisk;
import dev.raftd.simulation.world.Rule;
import dev.raftd.simulation.world.SeededRandom;
import dev.raftd.simulation.world.World;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;

/// Runs `raftd recover assemble` on copies of the disks from the end of the faults, when the logs differ most.
@NullMarked
public final class AssemblyCheck {
    private static final int FLIPS_MAX = 12;

    private final World world;
    private final Rules rules;
    private final List<SimDisk> disks;
    /// The index that the assembled log must reach; 0 if a disk has already lost data.
    private final long promised;

    public AssemblyCheck(World world, Rules rules) {
        this.rules = rules;
        this.world = world;
        disks = world.nodes.values().stream().map(node -> node.disk().copy()).filter(disk -> DataDir.identityUnlessDamaged(disk) != null)
                .toList();
        boolean isWhole = world.nodes.values().stream().noneMatch(node -> node.isDamaged() || node.hasLostData());
        promised = isWhole ? rules.stores.acknowledged() : 0;
    }

    /// Call it at the end of the run, when the fate of the entries is known.
    public void run() {
        if (disks.isEmpty()) {
            return;
        }
        SeededRandom random = world.random.fork("assembly");
        int flips = random.percent(20) ? 0 : random.below(FLIPS_MAX * disks.size());
        for (int i = 0; i < flips; i++) {
            flip(random.pick(disks).subdirectory(random.percent(20) ? "snap" : "wal"), random);
        }
        try (LogAssembly assembly = new LogAssembly()) {
            for (SimDisk disk : disks) {
                assembly.add(disk);
            }
            LogAssembly.AssembledStore result = assembly.replay();
            long index = result.metadata().index();
            world.check(flips > 0 || index >= promised, Rule.ASSEMBLY, "the log ends at %d, but %d was acknowledged", index, promised);
            if (rules.logs.committed().term(index) == result.metadata().term()) {
                world.check(!rules.stores.differs(result.store()), Rule.ASSEMBLY, "the store at index %d is wrong", index);
            }
        } catch (RecoveryException | IOException e) {
            world.violated(Rule.ASSEMBLY, String.valueOf(e.getMessage()));
        }
    }

    private static void flip(SimDisk directory, SeededRandom random) {
        List<Disk.FileSize> files = directory.list().stream().filter(file -> file.sizeBytes() > 0).toList();
        if (!files.isEmpty()) {
            String name = random.pick(files).name();
            byte[] bytes = Objects.requireNonNull(directory.contents().get(name));
            bytes[random.below(bytes.length)] ^= 1;
            directory.replace(name, bytes);
        }
    }
}
