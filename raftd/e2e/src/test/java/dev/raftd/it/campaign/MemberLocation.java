package dev.raftd.it.campaign;

import java.util.List;

/// The addresses of a member, and how to start a process that has them.
///
/// @param advertisedPeerUrl URL at which the other members reach it
/// @param listenPeerUrl     URL at which it listens for them
/// @param prefix            put before the command line
/// @param options           further options of `raftd start`
record MemberLocation(String advertisedPeerUrl, String listenPeerUrl, String clientUrl, List<String> prefix, List<String> options) {
    MemberLocation {
        prefix = List.copyOf(prefix);
        options = List.copyOf(options);
    }
}
