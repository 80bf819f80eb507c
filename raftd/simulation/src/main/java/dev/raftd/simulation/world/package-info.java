/// The machines, processes, disks, network and virtual time on which every scenario runs.
///
///     World ── EventQueue: one event at a time ── SimFibers: blocking code
///       ├── SimNode ── NodeDisk ── SimDisk: crash copies, failed syncs, full disk, damage
///       │     └── SimProcess ── ReplicaTurns: loop turn, log writer's turn ── Replica, SegmentedLog, SnapshotStore: as in raftd
///       │           ├── SimDaemon: how the process starts and stops, which the scenario decides
///       │           └── SimTransport ── MemoryPort: frames, handshakes, checks: as in raftd ── SimLink ── SimConnection ── SimNet
///       ├── SimNet ── Path: the faults and the latency of one direction ── Wire: its bandwidth, which connections share
///       └── Observer: the scenario's rules
///
/// 1. A machine outlives its processes, volumes, addresses and member ids. Paths join machines, and links dial peer URLs.
/// 2. A sync blocks its caller in virtual time; meanwhile all other events continue, including other threads of the same process
///    ([EventQueue#sleep]). Only the syncs of a running member's fibers take no time.
/// 3. Messages that a process has sent can arrive after it has ended; unsynced data can be lost in a power failure.
/// 4. A process may stop only because of its own injected faults, or for a reason that its [SimDaemon] expects; anything else is a
///    violation. Any read of a value can stop it, so clients read through [SimProcess#readValues], and checks through [SimProcess#observe].
/// 5. No part of a fault takes effect after its fault phase ([World#faultAfter]), so that the recovery is undisturbed.
///
/// Threads: a fiber has a thread of its own, but runs only while the thread of the events waits for it.
@NullMarked
package dev.raftd.simulation.world;

import org.jspecify.annotations.NullMarked;
