/// Formats the API's records as human-readable text.
///
///     GetResponse, RangeResponse, WriteResponse ──> KeyValueView ─┐
///     ClusterStatus ──> StatusView      LogResponse ──> LogView   ├──> LineOutput
///     MembersResponse ──> MembersView   ReadyTrace ──> ReadyView ─┘
///
/// 1. Log positions and states use the same names as the API and etcd. A missing value is shown as `-`.
/// 2. Bytes and strings from servers are always printed through [dev.raftd.ctl.output.Printable].
///
/// This package never sends requests.
///
/// Threads: a [MermaidSequence] is confined to one thread. The static methods are thread-safe.
@NullMarked
package dev.raftd.ctl.view;

import org.jspecify.annotations.NullMarked;
