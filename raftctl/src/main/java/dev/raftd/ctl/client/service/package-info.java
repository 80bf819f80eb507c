/// One client for each of the members' services, such as keys, leases and users, and the watches and renewals that build on them.
///
///     GetResponse read = new KeyClient(cluster).get(key, false);
///
/// 1. A client builds requests and says whether each may be repeated. [dev.raftd.ctl.client.Cluster] sends them.
/// 2. The chosen endpoint and the write session belong to the `Cluster`, so a caller may create a client for each request.
///
/// This package never prints or chooses exit statuses.
///
/// Threads: a request blocks its thread. Cursors and watches are confined to one thread.
@NullMarked
package dev.raftd.ctl.client.service;

import org.jspecify.annotations.NullMarked;
