/// `raftctl lab`: runs directives in etcd's interaction language interactively, draws the state, and offers guided lessons.
///
///     line ──> LabLanguage ── directive ──> Lab (dev.raftd.lab) ── output
///                 ├── undo, branch, switch, save ──> Lab
///                 └── draw, diagram ──> LogDiagram, SequenceDiagram <── the Lab's state
///     line ──> LessonLanguage ──> LabLanguage, then the task's Condition (dev.raftd.ctl.condition) over LabFields
///
/// 1. A directive prints the same output here as in a scenario file.
/// 2. Diagrams do not change the state and are not part of a saved scenario.
/// 3. A lesson is a scenario file: its comments contain the text, and its directives set up and solve the tasks.
///
/// This package never connects to a cluster.
///
/// Threads: confined to the thread that reads the lines.
@NullMarked
package dev.raftd.ctl.lab;

import org.jspecify.annotations.NullMarked;
