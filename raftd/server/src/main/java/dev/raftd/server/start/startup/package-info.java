/// Decides how a member starts, and carries that out.
///
///     StartHost ──> StartFacts ──> StartPlan.of ──> StartRun.carryOut ──> StartHost ──> ...
///
///     facts                     rules                           main outcomes, besides Refuse
///     the closed directory      DirectoryRules, RestoredRules   ForceNewCluster, TakeId
///     a round of self-repair    RepairStartRules                Wait, Replace, Import, Admit
///     the members' answers      EntryRules, ListRules           Continue, Found, Join, Import
///     before a founding         FormerDataRules, SuccessorRules WaitToFound
///     the log, then the store   OpenDataRules, ListRules        LoadStore, Replay, Serve
///
/// 1. The rules use no file, socket or clock. The simulation runs them and [StartRun] unchanged, on its own [StartHost].
/// 2. Without self-repair, a first start that fails on an address or on the list of members creates no data directory.
///
/// With self-repair:
///
/// 3. Founding has two phases. A member stores that it is a founder only if all others are empty or founders, and starts only if all others
///    are founders or one of them has started. So an empty member that finds a running cluster never takes a founder's id.
/// 4. A member that has data, or has seen a cluster or its archive, never reports that it is empty. It founds, and reports that it is a
///    founder, only while its target answers that it holds no archive. An operator can override this for one waiting process without data.
/// 5. Old data is moved only after the new member is committed, or the old one is removed. Until then, `raftd recover` can use it.
/// 6. With `--follow`, only the founder with the lowest URL starts. It imports the source, and the others join it as new members.
///
/// Threads: `main`. A running member also uses [RepairStart] and [RecoveryAdvisor], to store a fault and to ask the other members.
///
/// ## Decisions
///
/// - *The plan asks for facts, instead of receiving all at once.* Some need the replayed store, and a silent peer costs a timeout.
@NullMarked
package dev.raftd.server.start.startup;

import org.jspecify.annotations.NullMarked;
