package dev.raftd.ctl.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.raftd.ctl.client.Endpoint;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class ClientVariablesTest {
    private static List<String> urls(Map<String, String> environment, boolean hasTlsOptions) throws CommandException {
        return new ClientVariables(environment, false).endpoints(hasTlsOptions).stream().map(Endpoint::url).toList();
    }

    @Test
    void etcdctlsEndpointsWithoutASchemeFollowItsTlsVariables() throws CommandException {
        Map<String, String> environment = Map.of("ETCDCTL_ENDPOINTS", "a:1, [::1]:2,http://b:3");
        assertThat(urls(environment, false)).containsExactly("http://a:1", "http://[::1]:2", "http://b:3");
        assertThat(urls(environment, true)).containsExactly("https://a:1", "https://[::1]:2", "http://b:3");
        assertThat(urls(Map.of("ETCDCTL_ENDPOINTS", "a:1", "ETCDCTL_INSECURE_TRANSPORT", "false"), false)).containsExactly("https://a:1");
    }

    @Test
    void endpointsThatRaftctlCannotUseDoNotBecomeTheDefault() throws CommandException {
        assertThatThrownBy(() -> urls(Map.of("ETCDCTL_ENDPOINTS", "unix://socket"), false)).hasMessageContaining("ETCDCTL_ENDPOINTS");
        assertThatThrownBy(() -> urls(Map.of("ETCDCTL_DISCOVERY_SRV", "a"), false)).hasMessageContaining("ETCDCTL_DISCOVERY_SRV");
        assertThat(urls(Map.of("ETCDCTL_ENDPOINTS", ""), false)).containsExactly(Endpoint.DEFAULT.url());
    }
}
