package dev.raftd.ctl.job;

import java.io.File;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// The descendants of this process, including their orphans. Thread-safe.
final class ProcessTree {
    private final List<ProcessHandle> others;
    private final boolean adoptsOrphans = Libc.adoptOrphans();
    private List<ProcessHandle> seen = List.of();

    /// @param others the children to leave out, such as the members of `raftctl dev`
    ProcessTree(List<ProcessHandle> others) {
        this.others = others;
    }

    /// If false, the tree keeps only those orphans that [#processes] has seen before their parent exited.
    boolean adoptsOrphans() {
        return adoptsOrphans;
    }

    /// Parents come first, so that a script gets a signal before it could react to the end of its child.
    synchronized List<ProcessHandle> processes() {
        Set<ProcessHandle> all = new LinkedHashSet<>(ProcessHandle.current().descendants().toList());
        for (ProcessHandle other : others) {
            all.remove(other);
            other.descendants().forEach(all::remove);
        }
        for (ProcessHandle orphan : seen) {
            if (!all.contains(orphan) && orphan.isAlive()) {
                all.add(orphan);
                orphan.descendants().forEach(all::add);
            }
        }
        seen = List.copyOf(all);
        return seen;
    }

    /// For example, `812 (rsync)`.
    List<String> names() {
        return processes().stream()
                .map(process -> process.pid() + process.info().command().map(path -> " (" + new File(path).getName() + ")").orElse(""))
                .toList();
    }

    /// Sends SIGTERM to all.
    void terminate() {
        processes().forEach(ProcessHandle::destroy);
    }

    /// Sends SIGKILL to all. A process that starts meanwhile needs another call.
    void kill() {
        processes().forEach(ProcessHandle::destroyForcibly);
    }
}
