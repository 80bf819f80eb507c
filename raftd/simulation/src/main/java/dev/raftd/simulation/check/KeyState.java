package dev.raftd.simulation.check;

import dev.raftd.server.store.kv.KeyWrite;

/// The state of one key, as far as it is known from the results.
///
/// @param put             number of the operation that put the current value; [#UNSEEN] if the value was never read, [#ABSENT] if the key
///                        does not exist
/// @param modRevision     0 if unknown
/// @param createRevision  0 if unknown
/// @param highestRevision the highest known revision of a change; later changes have higher ones
record KeyState(int put, long modRevision, long createRevision, long version, long highestRevision) {
    static final int ABSENT = -1;
    static final int UNSEEN = -2;
    static final KeyState INITIAL = new KeyState(ABSENT, 0, 0, 0, 0);

    boolean exists() {
        return put != ABSENT;
    }

    /// Whether a write with this condition may have succeeded.
    boolean mayPass(long ifRevision) {
        if (ifRevision == KeyWrite.UNCONDITIONAL) {
            return true;
        }
        return ifRevision == KeyWrite.ABSENT ? !exists() : mayHaveModRevision(ifRevision);
    }

    /// Whether a write with this condition may have failed.
    boolean mayFail(long ifRevision) {
        if (ifRevision == KeyWrite.UNCONDITIONAL) {
            return false;
        }
        return ifRevision == KeyWrite.ABSENT ? exists() : !exists() || modRevision != ifRevision;
    }

    boolean mayHaveModRevision(long revision) {
        return exists() && (modRevision == 0 ? revision > highestRevision : modRevision == revision);
    }

    /// The state after learning the key's modification revision.
    KeyState withModRevision(long revision) {
        return modRevision == revision ? this : new KeyState(put, revision, createRevision, version, revision);
    }

    KeyState withCreateRevision(long revision) {
        return createRevision == revision ? this : new KeyState(put, modRevision, revision, version, highestRevision);
    }

    /// @param revision 0 if unknown
    KeyState put(int number, long revision) {
        long highest = Math.max(highestRevision, revision);
        return exists()
                ? new KeyState(number, revision, createRevision, version + 1, highest)
                : new KeyState(number, revision, revision, 1, highest);
    }

    /// @param revision 0 if unknown
    KeyState delete(long revision) {
        return new KeyState(ABSENT, 0, 0, 0, Math.max(highestRevision, revision));
    }
}
