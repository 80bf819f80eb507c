/// The endpoints for operators: inspection, health checks, metrics, backups and the page.
///
///     AdminRoutes.of(context, origins, registry, loop)     // for the ClientServer
///
/// 1. The member's state is read once every 100 ms for all live views together, and not at all if no view is open.
/// 2. A listener for metrics serves only `/metrics`, `/health`, `/livez` and `/readyz`.
///
/// Threads: endpoints run on the event loop of their connection. Virtual threads read snapshot files.
///
/// ## Decisions
///
/// - *The page connects to every member.* If one member collected the state of the others, it could not show unreachable members. So the
///   browser opens a stream to each member. Pages served by members may therefore read the inspection endpoints of other members, but
///   cannot change anything.
/// - *All viewers share one sample of the state.* It is taken ten times a second, so sixteen viewers cost the raft loop no more than one.
///   Slow viewers lose the oldest frames.
@NullMarked
package dev.raftd.server.protocol.admin;

import org.jspecify.annotations.NullMarked;
