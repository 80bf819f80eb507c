package dev.raftd.server.lifecycle.recover;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import dev.raftd.api.Bytes;
import dev.raftd.server.lifecycle.bolt.BoltException;
import dev.raftd.server.lifecycle.bolt.BoltReader;
import dev.raftd.server.store.kv.AuthRole;
import dev.raftd.server.store.kv.AuthUser;
import dev.raftd.server.store.kv.ImportedUsers;
import dev.raftd.server.store.kv.KeyPermission;
import dev.raftd.server.store.kv.SecretHash;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Reads the users and roles of an etcd database. The numbers below are protobuf fields.
///
///     auth        authEnabled: one byte    authRevision: 8 bytes
///     authUsers   name   2: password hash  3: role*  4: options {1: no password}
///     authRoles   name   2: permission* {1: type  2: key  3: range end}
final class EtcdUsers {
    private EtcdUsers() {}

    static ImportedUsers read(BoltReader database) throws IOException {
        Map<String, byte[]> settings = EtcdBackup.entries(database, "auth");
        byte[] enabled = settings.getOrDefault("authEnabled", new byte[1]);
        if (enabled.length != 1 || (enabled[0] != 0 && enabled[0] != 1)) {
            throw new BoltException("authEnabled is neither 0 nor 1");
        }
        long revision = Math.max(1, EtcdBackup.number(settings, "authRevision"));
        List<AuthUser> users = new ArrayList<>();
        List<AuthRole> roles = new ArrayList<>();
        try {
            database.visit("authUsers", (name, encoded) -> users.add(user(name(name), UnknownFieldSet.parseFrom(encoded), revision)));
            database.visit("authRoles", (name, encoded) -> roles.add(role(name(name), UnknownFieldSet.parseFrom(encoded))));
        } catch (InvalidProtocolBufferException e) {
            throw new BoltException("a user or a role cannot be decoded");
        }
        return new ImportedUsers(enabled[0] == 1, revision, users, roles);
    }

    /// etcd does not record when a password was set, so all tokens from before the last change count as outdated.
    private static AuthUser user(String name, UnknownFieldSet fields, long revision) throws IOException {
        List<String> roles = new ArrayList<>();
        for (ByteString role : fields.getField(3).getLengthDelimitedList()) {
            roles.add(name(role.toByteArray()));
        }
        // users from before etcd 3.4 have no options
        boolean noPassword = EtcdWal.number(UnknownFieldSet.parseFrom(EtcdWal.bytes(fields, 4)), 1) != 0;
        return new AuthUser(name, noPassword ? SecretHash.NONE : new SecretHash(bytes(fields, 2)), noPassword, roles, revision);
    }

    private static AuthRole role(String name, UnknownFieldSet fields) throws IOException {
        List<KeyPermission> permissions = new ArrayList<>();
        for (ByteString encoded : fields.getField(2).getLengthDelimitedList()) {
            UnknownFieldSet permission = UnknownFieldSet.parseFrom(encoded);
            long type = EtcdWal.number(permission, 1);
            // etcd stores any number, but only the known ones allow something
            if (type >= 0 && type <= KeyPermission.Type.READWRITE.number()) {
                permissions.add(new KeyPermission(KeyPermission.Type.of((int) type), bytes(permission, 2), bytes(permission, 3)));
            }
        }
        return new AuthRole(name, permissions);
    }

    private static Bytes bytes(UnknownFieldSet fields, int field) {
        return Bytes.of(EtcdWal.bytes(fields, field).toByteArray());
    }

    private static String name(byte[] encoded) throws BoltException {
        String name = Bytes.of(encoded).asUtf8();
        if (name == null) {
            throw new BoltException("the user or role " + Bytes.of(encoded) + " has a name that is not UTF-8; delete it in etcd");
        }
        return name;
    }
}
