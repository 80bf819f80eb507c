package dev.raftd.ctl.command;

import dev.raftd.ctl.client.KvOperation;

/// An argument that names a lease.
final class LeaseArgument {
    private LeaseArgument() {}

    static long id(String text) throws CommandException {
        try {
            return KvOperation.leaseId(text);
        } catch (IllegalArgumentException e) {
            throw CommandException.usage("usage", String.valueOf(e.getMessage()), "'raftctl lease list' shows the ids");
        }
    }
}
