/// Fault injection into real `raftd` processes, disks, networks and clocks, with checks of the clients' histories.
///
///     ProcessNemesis ── inject, end ──> Fault* ──> Host* {process, Volume, clock}, Network
///     Client* ── HTTP ──> Host* ──> logs, exit statuses ──> CampaignChecks
///        └── operations ──> CampaignHistory ──────────────────┘
///
/// 1. The seed determines the faults, their times and victims, and the requests. It does not determine how processes and threads
///    interleave.
/// 2. Faults disable at most a minority of the members at the same time, except for the power cut of all members.
/// 3. Faults that this machine does not support are reported with the reason.
/// 4. The names of all external resources (directories, mounts, network namespaces, processes) contain the process id, so that the next run
///    can remove what a killed run left behind.
///
/// No packet leaves this machine.
///
/// Only the thread of the nemesis injects and ends faults and starts and stops processes. All other threads only send requests.
@NullMarked
package dev.raftd.it.campaign;

import org.jspecify.annotations.NullMarked;
