/// Keys and certificates for both programs: reading them, creating them, and verifying the other side of a connection.
///
/// [Trust] follows names and signatures to a trusted CA (`PathSearch`). The JDK's PKIX validator then judges that path, together with the
/// checks that PKIX lacks (`PathValidation`). Nothing is fetched from the network.
///
/// These parts are not left to a library:
///
/// - **The search.** The JDK's path builder gives the same message for every refusal. Bouncy Castle's builder, validator and certificate
///   class all create its whole provider, which takes 60 ms with an AOT cache and 220 ms without. Its 500 classes in that cache would also
///   slow down a start without TLS.
/// - **`LenientCertificate`.** The JDK cannot parse an empty issuer, or an empty subject with a SAN that is not critical.
/// - **`CaConstraints`.** The JDK applies name constraints to a common name such as `root`. Bouncy Castle's `PKIXNameConstraintValidator`
///   admits a wildcard that covers an excluded host, and ignores the empty name, with which a CA excludes all hosts.
/// - **[Pem].** Bouncy Castle's `PEMParser` silently drops blocks after a byte order mark, a damaged marker or a missing line break, and
///   a dropped revocation list admits its certificates. It also refuses a key whose label names another encoding, which etcd reads. Code
///   that guards against the first fault is as long as `PemBlock`.
///
/// Threads: all public classes are immutable.
@NullMarked
package dev.raftd.tls;

import org.jspecify.annotations.NullMarked;
