package dev.raftd.server.store.mvcc;

import dev.raftd.api.Bytes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/// A simple model of the store: a sorted map with all versions of each key.
final class VersionsModel {
    private final NavigableMap<Bytes, List<KeyVersion>> keys = new TreeMap<>();
    private final List<KeyVersion> events = new ArrayList<>();
    private TreePMap<Bytes, Bytes> rows = TreePMap.empty();

    void add(KeyVersion version) {
        keys.computeIfAbsent(version.key(), key -> new ArrayList<>()).add(version);
        events.add(version);
    }

    void set(Bytes id, @Nullable Bytes row) {
        rows = row == null ? rows.minus(id) : rows.plus(id, row);
    }

    /// The revision of a random version that is not older than `from`; `from` if there is none.
    long anyRevision(long from, Random random) {
        int first = State.after(events, from - 1);
        return first == events.size() ? from : events.get(first + random.nextInt(events.size() - first)).modRevision();
    }

    /// The expected content of a view of this position.
    State state(Position position) {
        return new State(position, rows);
    }

    final class State {
        private final Position position;
        private final TreePMap<Bytes, Bytes> rows;

        private State(Position position, TreePMap<Bytes, Bytes> rows) {
            this.position = position;
            this.rows = rows;
        }

        Position position() {
            return position;
        }

        SortedMap<Bytes, Bytes> rows() {
            return rows;
        }

        @Nullable
        KeyVersion get(Bytes key, long revision) {
            return at(keys.getOrDefault(key, List.of()), revision);
        }

        private @Nullable KeyVersion at(List<KeyVersion> versions, long revision) {
            int after = after(versions, Math.min(revision, position.revision()));
            return after == 0 || versions.get(after - 1).isTombstone() ? null : versions.get(after - 1);
        }

        /// The number of versions up to a revision.
        private static int after(List<KeyVersion> versions, long revision) {
            int position = Collections.binarySearch(versions, KeyVersion.tombstone(Bytes.EMPTY, revision, Integer.MAX_VALUE),
                    (a, b) -> a.modRevision() != b.modRevision()
                            ? Long.compare(a.modRevision(), b.modRevision())
                            : Integer.compare(a.sub(), b.sub()));
            return position < 0 ? -1 - position : position + 1;
        }

        private Map<Bytes, List<KeyVersion>> keys(Bytes from, Bytes to) {
            if (to.isEmpty()) {
                return keys.tailMap(from, true);
            }
            return from.compareTo(to) < 0 ? keys.subMap(from, to) : Map.of();
        }

        List<KeyVersion> range(Bytes from, Bytes to, long revision, int limit) {
            List<KeyVersion> found = new ArrayList<>();
            for (List<KeyVersion> versions : keys(from, to).values()) {
                if (found.size() == limit) {
                    break;
                }
                KeyVersion version = at(versions, revision);
                if (version != null) {
                    found.add(version);
                }
            }
            return found;
        }

        List<KeyVersion> events(long from, int limit) {
            int end = after(events, position.revision());
            int first = Math.min(after(events, from - 1), end);
            return events.subList(first, first + Math.min(end - first, limit));
        }

        List<KeyVersion> events(Bytes from, Bytes to, long fromRevision) {
            return events(fromRevision, Integer.MAX_VALUE).stream().filter(version -> isInRange(version, from, to)).toList();
        }

        private static boolean isInRange(KeyVersion version, Bytes from, Bytes to) {
            return version.key().compareTo(from) >= 0 && (to.isEmpty() || version.key().compareTo(to) < 0);
        }

        /// The versions that a compaction keeps.
        List<KeyVersion> versions() {
            List<KeyVersion> kept = new ArrayList<>();
            for (List<KeyVersion> versions : keys.values()) {
                int below = after(versions, position.compacted() - 1);
                int end = after(versions, position.revision());
                boolean isReplaced = below < end && versions.get(below).modRevision() == position.compacted();
                if (below > 0 && !isReplaced && !versions.get(below - 1).isTombstone()) {
                    kept.add(versions.get(below - 1));
                }
                kept.addAll(versions.subList(below, end));
            }
            return kept;
        }

        KeySizes.RangeSize size(Bytes from, Bytes to) {
            List<KeyVersion> counted = counted().stream().filter(version -> isInRange(version, from, to)).toList();
            List<KeyVersion> live = range(from, to, View.NEWEST, Integer.MAX_VALUE);
            long liveBytes = live.stream().mapToLong(KeyVersion::size).sum();
            return new KeySizes.RangeSize(live.size(), liveBytes, counted.size() - live.size(),
                    counted.stream().mapToLong(KeyVersion::size).sum() - liveBytes);
        }

        private List<KeyVersion> counted() {
            List<KeyVersion> counted = new ArrayList<>();
            for (List<KeyVersion> versions : keys.values()) {
                KeyVersion current = at(versions, position.compacted());
                counted.addAll(current == null ? List.of() : List.of(current));
                counted.addAll(versions.subList(after(versions, position.compacted()), after(versions, position.revision())));
            }
            return counted;
        }

        Usage usage() {
            List<KeyVersion> counted = counted();
            List<KeyVersion> live = range(Bytes.EMPTY, Bytes.EMPTY, View.NEWEST, Integer.MAX_VALUE);
            long liveBytes = live.stream().mapToLong(KeyVersion::size).sum();
            long oldBytes = counted.stream().mapToLong(KeyVersion::size).sum() - liveBytes;
            long rowBytes = rows.entrySet().stream().mapToLong(row -> new View.TableRow(row.getKey(), row.getValue()).size()).sum();
            return new Usage(live.size(), counted.size(), liveBytes + rowBytes, oldBytes,
                    new Usage.Parts(counted.stream().mapToLong(KeyVersion::diskBytes).sum(),
                            counted.stream().filter(version -> version.isTombstone()).mapToLong(KeyVersion::size).sum()));
        }
    }
}
