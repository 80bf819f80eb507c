/// The settings of a member, for `raftd start`, `raftd etcd` and `raftd config check`.
///
///     flags, variables, file ── Dialect ──> Sources ──> MemberConfig
///                                              ^
///                    help, man pages <── SettingTable
///
/// To add a setting, add a row to `SettingTable`, and read it where its part of `MemberConfig` is built.
///
/// 1. Every setting works in both commands, under raftd's name and under etcd's.
/// 2. A default is in the table, or is derived in one place.
/// 3. Code that receives a `MemberConfig` asks for a behaviour, never for the dialect.
/// 4. An error names flags, and `Sources.explain` adds where their values came from. It shows no secret.
///
/// Threads: `main` reads the sources. A `MemberConfig` is immutable.
@NullMarked
package dev.raftd.server.start.settings;

import org.jspecify.annotations.NullMarked;
