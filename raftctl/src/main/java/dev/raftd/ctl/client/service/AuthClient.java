package dev.raftd.ctl.client.service;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.raftd.api.Bytes;
import dev.raftd.ctl.client.ApiRequest;
import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.Endpoint;
import dev.raftd.ctl.client.RequestException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Manages users and roles. Requests and responses are those of etcd's Auth service, in protobuf's JSON format. A change is sent only once.
public record AuthClient(Cluster cluster) {
    public static final String ROOT = "root";

    /// The order is that of etcd's numbers.
    public enum PermissionType {
        READ,
        WRITE,
        READWRITE
    }

    /// @param end as in [KeySpan]
    public record Permission(PermissionType type, Bytes key, Bytes end) {}

    /// The list of users or roles in a field of a response.
    public static List<String> names(JsonNode response, String field) {
        return response.path(field).valueStream().map(JsonNode::asText).toList();
    }

    /// The permissions in the response of [#role].
    public static List<Permission> permissions(JsonNode role) {
        return role.path("perm").valueStream().map(each -> new Permission(switch (each.path("permType").asText()) {
            case "WRITE" -> PermissionType.WRITE;
            case "READWRITE" -> PermissionType.READWRITE;
            default -> PermissionType.READ;
        }, Bytes.base64(each.path("key").asText()), Bytes.base64(each.path("range_end").asText()))).toList();
    }

    public ObjectNode enable() throws RequestException {
        return call("enable", object(), true);
    }

    public ObjectNode disable() throws RequestException {
        return call("disable", object(), true);
    }

    public ObjectNode status() throws RequestException {
        return call("status", object(), false);
    }

    /// @param password null for a user that has only a certificate
    public ObjectNode addUser(String user, @Nullable String password) throws RequestException {
        ObjectNode request = object().put("name", user).put("password", password == null ? "" : password);
        request.putObject("options").put("no_password", password == null);
        return call("user/add", request, true);
    }

    public ObjectNode deleteUser(String user) throws RequestException {
        return call("user/delete", object().put("name", user), true);
    }

    public ObjectNode user(String user) throws RequestException {
        return call("user/get", object().put("name", user), false);
    }

    public ObjectNode users() throws RequestException {
        return call("user/list", object(), false);
    }

    public ObjectNode changePassword(String user, String password) throws RequestException {
        return call("user/changepw", object().put("name", user).put("password", password), true);
    }

    public ObjectNode grantRole(String user, String role) throws RequestException {
        return call("user/grant", object().put("user", user).put("role", role), true);
    }

    public ObjectNode revokeRole(String user, String role) throws RequestException {
        return call("user/revoke", object().put("name", user).put("role", role), true);
    }

    public ObjectNode addRole(String role) throws RequestException {
        return call("role/add", object().put("name", role), true);
    }

    public ObjectNode deleteRole(String role) throws RequestException {
        return call("role/delete", object().put("role", role), true);
    }

    public ObjectNode role(String role) throws RequestException {
        return call("role/get", object().put("role", role), false);
    }

    public ObjectNode roles() throws RequestException {
        return call("role/list", object(), false);
    }

    public ObjectNode grantPermission(String role, PermissionType type, KeySpan keys) throws RequestException {
        ObjectNode request = object().put("name", role);
        request.set("perm", range(keys).put("permType", type.name()));
        return call("role/grant", request, true);
    }

    public ObjectNode revokePermission(String role, KeySpan keys) throws RequestException {
        return call("role/revoke", range(keys).put("role", role), true);
    }

    private ObjectNode call(String method, ObjectNode request, boolean write) throws RequestException {
        // a new password is a credential, too, so it does not go to the advertised URL that 'connect' has chosen
        List<Endpoint> named = cluster.endpoints().stream().filter(cluster.security()::isNamed).toList();
        boolean needsNamed = request.has("password") && !named.isEmpty() && !named.equals(cluster.endpoints());
        Cluster receiver = needsNamed ? cluster.with(named, cluster.timeout()) : cluster;
        return receiver.post(ApiRequest.AUTH_PATH + method, request, write);
    }

    private static ObjectNode range(KeySpan keys) {
        return object().put("key", keys.start().toBase64()).put("range_end", keys.end().toBase64());
    }

    private static ObjectNode object() {
        return JsonNodeFactory.instance.objectNode();
    }
}
