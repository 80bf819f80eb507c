package dev.raftd.it.campaign;

import java.io.IOException;

/// The network between the members, with fault injection. It never affects clients. Not thread-safe.
interface Network extends AutoCloseable {
    /// The addresses of a member, which are allocated at the first call.
    MemberLocation location(long id) throws IOException;

    /// Must be called before the member's process starts.
    void memberStarts(long id) throws IOException;

    /// Drops all packets from `from` to `to`.
    void cut(long from, long to) throws IOException;

    void heal(long from, long to) throws IOException;

    /// Resets the connections between two members, also in the middle of a message, until [#endReset].
    void reset(long a, long b) throws IOException;

    void endReset(long a, long b) throws IOException;

    /// Slows down all messages of a member.
    void throttle(long id) throws IOException;

    void unthrottle(long id) throws IOException;

    @Override
    void close() throws IOException;
}
