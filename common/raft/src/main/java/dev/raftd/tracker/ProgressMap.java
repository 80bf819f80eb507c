package dev.raftd.tracker;

import dev.raftd.quorum.NodeIds;
import org.jspecify.annotations.Nullable;

/// Progress by node id. The set of ids is immutable; each id's progress is mutable.
public final class ProgressMap {
    public static final ProgressMap EMPTY = new ProgressMap(NodeIds.EMPTY, new Progress[0]);

    private final NodeIds ids;
    private final Progress[] progresses;

    private ProgressMap(NodeIds ids, Progress[] progresses) {
        this.ids = ids;
        this.progresses = progresses;
    }

    /// Receives a node's id and progress.
    @FunctionalInterface
    public interface ProgressVisitor {
        void visit(long id, Progress progress);
    }

    public NodeIds ids() {
        return ids;
    }

    public int size() {
        return progresses.length;
    }

    /// The progress at a zero-based position, with nodes sorted by id. The node's id is `ids().at(position)`.
    public Progress at(int position) {
        return progresses[position];
    }

    public @Nullable Progress progress(long id) {
        int position = ids.indexOf(id);
        return position < 0 ? null : progresses[position];
    }

    /// Visits all nodes in ascending order of ids.
    public void visit(ProgressVisitor visitor) {
        for (int i = 0; i < progresses.length; i++) {
            visitor.visit(ids.at(i), progresses[i]);
        }
    }

    public ProgressMap with(long id, Progress progress) {
        NodeIds newIds = ids.with(id);
        Progress[] all = new Progress[newIds.size()];
        for (int i = 0; i < all.length; i++) {
            int position = ids.indexOf(newIds.at(i));
            all[i] = newIds.at(i) == id ? progress : progresses[position];
        }
        return new ProgressMap(newIds, all);
    }

    public ProgressMap without(long id) {
        NodeIds newIds = ids.without(id);
        Progress[] remaining = new Progress[newIds.size()];
        for (int i = 0; i < remaining.length; i++) {
            remaining[i] = progresses[ids.indexOf(newIds.at(i))];
        }
        return new ProgressMap(newIds, remaining);
    }

    /// A deep copy.
    public ProgressMap copy() {
        Progress[] copies = new Progress[progresses.length];
        for (int i = 0; i < copies.length; i++) {
            copies[i] = progresses[i].copy();
        }
        return new ProgressMap(ids, copies);
    }

    /// One line per node, such as `1: StateProbe match=0 next=1`; ids are decimal here.
    @Override
    public String toString() {
        StringBuilder text = new StringBuilder();
        visit((id, progress) -> text.append(Long.toUnsignedString(id)).append(": ").append(progress).append('\n'));
        return text.toString();
    }
}
