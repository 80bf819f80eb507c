package dev.raftd.ctl.dev;

import java.util.List;
import java.util.stream.Stream;

/// The parts of a cluster that its shell can break.
public record DevFaults(List<DevMember> started, DevLinks links) {
    /// Without the members that were removed from the cluster.
    public List<DevMember> members() {
        return started.stream().filter(member -> !member.isRemoved()).toList();
    }

    public List<Long> ids() {
        return members().stream().map(DevMember::id).toList();
    }

    public List<String> active() {
        return Stream.concat(links.faults().stream(), members().stream().flatMap(member -> member.faults().stream())).toList();
    }
}
