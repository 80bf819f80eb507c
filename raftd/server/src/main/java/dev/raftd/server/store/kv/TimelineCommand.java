package dev.raftd.server.store.kv;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import dev.raftd.server.store.kv.Ancestry.LostChanges;
import java.io.IOException;
import java.util.List;

/// A change of the store's [Ancestry].
public sealed interface TimelineCommand extends Command {
    /// Adds an [Ancestry.Tenure]. Has no effect if it is committed in another term, or if the term already has one in this timeline.
    ///
    /// @param losses those that the leader has found
    record BeginTenure(long timeline, long id, long term, long archivedMillis, List<LostChanges> losses) implements TimelineCommand {
        public BeginTenure {
            losses = List.copyOf(losses);
        }

        void write(CodedOutputStream out) throws IOException {
            out.writeFixed64NoTag(timeline);
            out.writeFixed64NoTag(id);
            out.writeUInt64NoTag(term);
            out.writeByteArrayNoTag(new Ancestry(List.of(), losses, archivedMillis).encode());
        }

        static BeginTenure read(CodedInputStream in) throws IOException {
            long timeline = in.readFixed64();
            long id = in.readFixed64();
            long term = in.readUInt64();
            Ancestry found = Ancestry.decode(in.readByteArray());
            return new BeginTenure(timeline, id, term, found.archivedMillis(), found.losses());
        }
    }

    /// Clears the alarm about a rollback. From [FormatLevel#ROLLBACKS] on, it also advances the revision by [Ancestry#REVISION_STEP] beyond
    /// the lost ones, and compacts there.
    record ClearLosses() implements TimelineCommand {}
}
