/// Tests `--follow` with real processes: an etcd or a raftd as the source, and raftd as its copy.
///
/// A [CopySite] creates the processes of a test and ends them. [StoreProcess#assertBecomesCopyOf] is the usual last step.
/// A [SourceProxy] holds single calls of a copy, so that a failure hits a chosen step of a switch.
@NullMarked
package dev.raftd.it.follow;

import org.jspecify.annotations.NullMarked;
