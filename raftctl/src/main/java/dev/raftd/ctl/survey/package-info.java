/// Asks several members and combines their answers: evidence, incidents, logs and journeys. Also has the reports of `raftctl why`.
///
///     ClusterEvidence evidence = new ClusterSurvey(cluster, 0).collect();
///
/// Threads: a survey blocks its caller, and may send its requests on other threads.
@NullMarked
package dev.raftd.ctl.survey;

import org.jspecify.annotations.NullMarked;
