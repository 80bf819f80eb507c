package dev.raftd.server.store.kv;

import dev.raftd.api.Limit;

/// A change of the limits on clients and prefixes.
public sealed interface LimitCommand extends Command {
    /// Adds a limit, or changes the numbers that it names.
    record SetLimit(Limit limit) implements LimitCommand {
        public SetLimit {
            String fault = limit.fault();
            if (fault != null) {
                throw new IllegalArgumentException(fault);
            }
        }
    }

    /// Removes the limit on a client or prefix. Rejected if there is none.
    record RemoveLimit(Limit selector) implements LimitCommand {
        public RemoveLimit {
            String fault = selector.selectorFault();
            if (fault != null) {
                throw new IllegalArgumentException(fault);
            }
        }
    }
}
