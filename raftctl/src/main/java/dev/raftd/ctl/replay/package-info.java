/// `raftctl replay`: steps through recordings forward and backward, with breakpoints, and exports diagrams and traces.
///
///     line ──> ReplayLanguage ──> Player ──> MergedTimeline, one Replay per member (dev.raftd.recording)
///                  │  break when ──> Condition (dev.raftd.ctl.condition) over ReplayFields
///                  └─> ReplayText (state, log, progress)      SequenceChart, TlaExport ──> Player
///
/// 1. With a single recording, events keep their recorded numbers. In a merged timeline, events are numbered by position.
/// 2. Commands that show state do not change it. `step` and `continue` stop when the replay differs from the recording.
///
/// This package never connects to a cluster or changes a recording.
///
/// Threads: confined to the thread that reads the lines, except [Player#interrupt].
@NullMarked
package dev.raftd.ctl.replay;

import org.jspecify.annotations.NullMarked;
