/// Counts what each client does and where, in fixed memory, and remembers who made the recent changes.
///
///     accounts.add(client, key, load, null);                  // once for each request
///     ClientsResponse minute = accounts.report(Accounts.Window.MINUTE);
///
/// 1. Requests are counted in a period of five seconds. A finished period keeps only its heaviest rows; twelve of them are merged into a
///    minute, and sixty minutes are kept.
/// 2. A row's sums are exact from the moment it was created. What a dropped row had counted is lost; each report states an upper bound.
/// 3. Nothing here is replicated or stored. A member knows only the requests that it received since it started.
///
/// Threads: [Accounts] and [RecentAuthors] are thread-safe, and hold their locks only for constant time on the path of a request.
@NullMarked
package dev.raftd.server.access.accounting;

import org.jspecify.annotations.NullMarked;
