package dev.raftd.it.campaign;

import java.io.IOException;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// A kind of fault that can be injected into one member or, with [Impact#ALL], into all members.
///
/// @param millisMin minimal duration in a campaign
/// @param check     whether this machine supports it
record Fault(String name, Impact impact, int millisMin, int millisMax, Check check, Injector injector) {
    enum Impact {
        /// All members keep working. Can be combined with any fault.
        NONE(false, false),
        /// All members keep working, but no other fault may affect the member's process or disk.
        EXCLUSIVE(false, true),
        /// Separates the member from its peers. Can be combined with any fault.
        LINKS(true, false),
        /// The member stops working.
        MEMBER(true, true),
        /// All members stop working.
        ALL(true, true);

        final boolean disables;
        final boolean isExclusive;

        Impact(boolean disables, boolean isExclusive) {
            this.disables = disables;
            this.isExclusive = isExclusive;
        }
    }

    interface Check {
        /// Why the fault cannot be injected into this member; null if it can.
        @Nullable
        String whyUnsupported(Host host);
    }

    interface Injector {
        InjectedFault inject(CampaignCluster cluster, Host victim, RandomGenerator random) throws IOException, InterruptedException;
    }

    interface ActiveFault {
        void end() throws IOException, InterruptedException;
    }

    /// @param detail random parameters of the fault, for the timeline; may be empty
    record InjectedFault(String detail, ActiveFault activeFault) {
        static InjectedFault of(ActiveFault activeFault) {
            return new InjectedFault("", activeFault);
        }
    }
}
