/// The processes of `raftctl dev`, the relays between them, and the faults that its shell causes in both.
///
///     member 1 ──> 127.77.0.1:PORT (a Relay) ──> 127.0.0.1:PORT, the peer port of member 2
///     raftctl ── standard input ──> member 2: the faults inside a member; see DevProtocol
///
/// 1. Clients never pass a relay, so the shell reaches every member.
/// 2. A relay listens only while its target does, so the peers of a killed member find its port closed.
/// 3. The faults are in no file and in no response, so `why` has only the members' own evidence.
///
/// Threads: all classes are thread-safe. Each relay and each direction of a connection has a virtual thread.
@NullMarked
package dev.raftd.ctl.dev;

import org.jspecify.annotations.NullMarked;
