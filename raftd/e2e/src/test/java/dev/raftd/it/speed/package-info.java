/// Measures raftd beside its previous release and etcd. [SpeedAgainstEtcd] is the entry point; `docs/reference/performance.md`
/// describes the method.
@NullMarked
package dev.raftd.it.speed;

import org.jspecify.annotations.NullMarked;
