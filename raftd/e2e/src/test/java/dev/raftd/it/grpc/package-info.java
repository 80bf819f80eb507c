/// Compares raftd with a running etcd: the same requests must get the same responses, except for a [KnownDifference].
///
///     StepGenerator ── steps ──> Comparison ──> EtcdClient ──> raftd
///                                    │    └───> EtcdClient ──> etcd
///                                    └ the first step whose responses differ ──> Shrinking ──> a short sequence that still differs
///
/// `mvn verify -Dit.test=DifferenceIT -Ddifference.seed=7 -Ddifference.operations=1000000` runs more and different requests.
@NullMarked
package dev.raftd.it.grpc;

import org.jspecify.annotations.NullMarked;
