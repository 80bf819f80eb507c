package dev.raftd.server.access.gate;

import dev.raftd.api.Evidence;
import dev.raftd.api.IncidentsResponse;
import dev.raftd.api.OverwrittenResponse;
import dev.raftd.api.StatusResponse;
import dev.raftd.server.base.reply.Reply;
import dev.raftd.server.insight.inspect.Inspection;

/// Read access to the member's own state. Thread-safe.
public final class InspectionGate {
    private final Guard guard;
    private final WorkloadGate workload;

    InspectionGate(Guard guard, WorkloadGate workload) {
        this.workload = workload;
        this.guard = guard;
    }

    public void status(Caller caller, Reply<StatusResponse> reply) {
        guard.run(caller, Action.Administration.READ_STATUS, reply, requests -> requests.inspection().status(reply));
    }

    public void overwritten(Caller caller, Reply<OverwrittenResponse> reply) {
        guard.run(caller, Action.Administration.DIAGNOSE, reply, requests -> requests.inspection().overwritten(reply));
    }

    /// See [Inspection#why].
    public void why(Caller caller, long index, Reply<Evidence> reply) {
        why(caller, index, true, reply);
    }

    /// @param withKeys whether the counts of clients name the prefixes and keys that the caller may read
    public void why(Caller caller, long index, boolean withKeys, Reply<Evidence> reply) {
        guard.run(caller, Action.Administration.DIAGNOSE, reply, requests -> requests.inspection().why(index,
                reply.after((Evidence evidence) -> reply.ok(evidence.withUsage(workload.shownTo(caller, withKeys))))));
    }

    public void incidents(Caller caller, long sinceMillis, Reply<IncidentsResponse> reply) {
        incidents(caller, sinceMillis, true, reply);
    }

    /// @param withKeys whether the incidents name prefixes and keys, provided that the caller may read all keys
    public void incidents(Caller caller, long sinceMillis, boolean withKeys, Reply<IncidentsResponse> reply) {
        boolean showsKeys = withKeys && Policy.check(caller, Action.Administration.INSPECT, guard.forReports(guard.auth())) == null;
        guard.run(caller, Action.Administration.DIAGNOSE, reply, requests -> {
            IncidentsResponse all = requests.inspection().incidents(sinceMillis);
            reply.ok(new IncidentsResponse(all.id(),
                    all.incidents().stream().map(incident -> showsKeys ? incident : incident.shown(false)).toList(),
                    all.samples()));
        });
    }

    /// Everything, including the parts that can show any key. Answers on the calling thread.
    public void everything(Caller caller, Reply<Inspection> reply) {
        guard.administer(caller, Action.Administration.INSPECT, null, reply, (requests, audited) -> audited.ok(requests.inspection()));
    }
}
