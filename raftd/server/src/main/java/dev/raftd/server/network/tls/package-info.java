/// The TLS settings of the client port and the peer port: loads and reloads their files, and decides about certificates.
///
///     TlsSettings ─> TlsMaterial (files) ─> PortTls ─> one TlsSession for each connection ─> net, transport
///                                              └─> FailedHandshakes ─> MemberTls (evidence, alarms, metrics)
///
/// Each connection has its own context, so no session is resumed, and each handshake is checked against the current files.
///
/// Threads: thread-safe. Creating a session reads files and may look up names, so event loops must not do it.
///
/// It uses the JDK's TLS, which needs no native library, and supports Ed25519 and P-521 keys.
@NullMarked
package dev.raftd.server.network.tls;

import org.jspecify.annotations.NullMarked;
