package dev.raftd.ctl.client;

import dev.raftd.api.Bytes;
import dev.raftd.api.ClientId;
import dev.raftd.api.ClientsResponse;
import dev.raftd.api.ClientsResponse.ClientLoad;
import dev.raftd.api.ClientsResponse.HotKey;
import dev.raftd.api.ClientsResponse.PrefixLoad;
import dev.raftd.api.Load;
import dev.raftd.api.SpaceResponse;
import dev.raftd.api.SpaceResponse.SpaceNode;
import java.util.List;

/// Sample responses about the load of clients and the space.
public final class UsageSamples {
    public static final ClientId API_SERVER = new ClientId("10.0.0.7", "grpc-go/1.72.1");
    public static final Load HEAVY = new Load(new Load.Calls(60_000, 54_000, 480_000_000, 0, 310), 120 << 20, 6 << 20, 0, 1, 0);
    private static final Load LIGHT = new Load(new Load.Calls(30, 0, 9_000, 12, 0), 0, 0, 2, 0, 0);
    private static final Bytes PODS = Bytes.utf8("/registry/pods/web/");

    private UsageSamples() {}

    public static ClientsResponse clients() {
        ClientId alice = new ClientId("alice", "");
        return new ClientsResponse(List.of(1L, 2L), List.of(3L), 60_000, HEAVY.plus(LIGHT), 85_000, 5 << 20,
                List.of(new ClientLoad(API_SERVER, HEAVY, 0, PODS, null, null),
                        new ClientLoad(alice, LIGHT, 85_000, null, "permission_denied", Bytes.utf8("jobs/"))),
                List.of(new PrefixLoad(PODS, HEAVY, API_SERVER), new PrefixLoad(Bytes.utf8("jobs/"), LIGHT, alice)),
                List.of(new HotKey(Bytes.utf8("/registry/leases/web/lock"), 310, API_SERVER, 2),
                        new HotKey(Bytes.utf8("once"), 1, alice, 1)),
                false);
    }

    /// A store with one prefix.
    public static SpaceResponse space(String prefix) {
        SpaceNode child = new SpaceNode(Bytes.utf8(prefix), 10, 4096, 2, 100, 0, List.of());
        return new SpaceResponse(1, 7, 60_000, new SpaceNode(Bytes.EMPTY, 10, 4096, 2, 100, 0, List.of(child)), false);
    }
}
