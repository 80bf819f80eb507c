/// Seeded property tests of the commands that read: their answer is the model's, or their status is not 0.
///
/// A [ModelledStore] makes random writes to a real member and to a [StoreModel]. The sizes exceed every page on a command's way, and a
/// test can compact or end leases while the command runs. `-Dmodel.seed=N` repeats a failure.
@NullMarked
package dev.raftd.it.model;

import org.jspecify.annotations.NullMarked;
