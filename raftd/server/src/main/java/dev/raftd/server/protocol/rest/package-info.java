/// The `/v1` endpoints for keys, transactions, watches, leases and members; see [dev.raftd.api.Paths].
///
///     RestRoutes.of(gate, limits, responder)     // for the ClientServer
///
/// An endpoint parses its request, calls the gate with the request's caller, and encodes the answer. It checks no limits and makes no
/// decisions about Raft or the store.
///
/// Threads: endpoints run on the event loop of their connection; large responses are encoded on the read pool.
@NullMarked
package dev.raftd.server.protocol.rest;

import org.jspecify.annotations.NullMarked;
