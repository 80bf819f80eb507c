package dev.raftd.ctl.session;

import dev.raftd.ctl.client.service.KvOperation;

/// An argument that names a lease.
public final class LeaseArgument {
    private LeaseArgument() {}

    public static long id(String text) throws CommandException {
        try {
            return KvOperation.leaseId(text);
        } catch (IllegalArgumentException e) {
            throw CommandException.usage("usage", String.valueOf(e.getMessage()), "'raftctl lease list' shows the ids");
        }
    }
}
