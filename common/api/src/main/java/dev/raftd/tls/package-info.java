/// Keys and certificates for both programs: reading them, creating them, and verifying the other side of a connection.
///
/// [Trust] applies the rules of Go's `crypto/x509`, which are etcd's. `PathSearch` follows names and signatures to a trusted CA, and
/// only then checks what each certificate allows, so that a refusal gives the true reason.
///
/// Threads: all public classes are immutable.
@NullMarked
package dev.raftd.tls;

import org.jspecify.annotations.NullMarked;
