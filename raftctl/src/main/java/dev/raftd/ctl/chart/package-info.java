/// The hooks of the Helm chart: they create a release's certificates, restore it, and keep a restart from costing the quorum.
///
///     ReleaseRestore ── RestoreSite ── KubernetesSite ── KubernetesApi    a pod per volume runs 'raftd chart-volume'
///     ReleaseCertificates ── CertificateRules
///     RestartGuard ── PodSurvey ── RestartRules                           on the answer of 'raftctl members can-stop'
///     FollowGuard, ReleaseGrowth, HelmRevision
///
/// 1. A restore runs once for each id. A ConfigMap outside the release and a file on the restored volume both record it.
/// 2. No old data is moved before every volume was checked and the restored data is complete on its volume.
/// 3. The restored data becomes usable only after the old data of all volumes is set aside, so two clusters never run together.
/// 4. A restore ends when Helm stops waiting for it, or begins another operation. It checks this before each attempt to stop a member or
///    to start a pod.
/// 5. A CA is never replaced, and a secret of another owner is never changed.
///
/// Threads: the rules are pure functions. The other classes are confined to one thread.
///
/// ## Decisions
///
/// - *A job creates the keys, and its secrets are not part of the release.* Argo CD renders the templates again at each sync, so keys from
///   a template would change, and appear in the manifests. The secrets also outlive the release, as its claims do.
/// - *The members' pods know nothing of a restore.* So no restart, lost volume or rollback can repeat one, and the backup's claim is free
///   afterwards. An init container would also need a rolling update, during which the old and the new cluster both run.
/// - *The restore deletes the StatefulSet instead of scaling it.* Helm creates it again. A change of `replicas` would give that field
///   another owner, which makes the next server-side apply fail.
/// - *One member is restored, and the others join it by self-repair.* Only one pod reads the backup, so the members cannot disagree on it.
@NullMarked
package dev.raftd.ctl.chart;

import org.jspecify.annotations.NullMarked;
