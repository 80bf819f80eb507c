package dev.raftd.server.store.kv;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import dev.raftd.api.AuthEntries;
import dev.raftd.api.Bytes;
import dev.raftd.server.store.kv.AuthState.Header;
import dev.raftd.server.store.mvcc.View.TableRow;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// Encodes the commands and the rows of users and roles. Numbers and strings are encoded as in [CommandCodec].
///
///     kind 10 enable                                     kind 16 revoke role        user role
///     kind 11 disable                                    kind 17 add role           name
///     kind 12 add user         name hash noPassword      kind 18 delete role        name
///     kind 13 delete user      name                      kind 19 grant permission   role permission
///     kind 14 change password  name hash                 kind 20 revoke permission  role key rangeEnd
///     kind 15 grant role       user role                 kind 21 login              user authRevision hash
///
///     table   row id   value
///     AUTH    empty    enabled revision disabledRevision
///     USERS   name     hash noPassword passwordRevision role*
///     ROLES   name     permission*                                 permission = type key rangeEnd
final class AuthCodec {
    private static final int ENABLE = 10;
    private static final int DISABLE = 11;
    private static final int ADD_USER = 12;
    private static final int DELETE_USER = 13;
    private static final int CHANGE_PASSWORD = 14;
    private static final int GRANT_ROLE = 15;
    private static final int REVOKE_ROLE = 16;
    private static final int ADD_ROLE = 17;
    private static final int DELETE_ROLE = 18;
    private static final int GRANT_PERMISSION = 19;
    private static final int REVOKE_PERMISSION = 20;
    private static final int LOGIN = 21;
    /// Most rows and items are far smaller than the default buffer.
    private static final int BUFFER_BYTES = 128;

    interface RowWriter {
        void write(CodedOutputStream out) throws IOException;
    }

    interface RowReader<T> {
        T read(CodedInputStream in) throws IOException;
    }

    private AuthCodec() {}

    static boolean isKind(int kind) {
        return kind >= AuthEntries.FIRST_KIND && kind <= AuthEntries.LAST_KIND;
    }

    static int kind(AuthCommand command) {
        return switch (command) {
            case AuthCommand.Enable _ -> ENABLE;
            case AuthCommand.Disable _ -> DISABLE;
            case AuthCommand.AddUser _ -> ADD_USER;
            case AuthCommand.DeleteUser _ -> DELETE_USER;
            case AuthCommand.ChangePassword _ -> CHANGE_PASSWORD;
            case AuthCommand.GrantRole _ -> GRANT_ROLE;
            case AuthCommand.RevokeRole _ -> REVOKE_ROLE;
            case AuthCommand.AddRole _ -> ADD_ROLE;
            case AuthCommand.DeleteRole _ -> DELETE_ROLE;
            case AuthCommand.GrantPermission _ -> GRANT_PERMISSION;
            case AuthCommand.RevokePermission _ -> REVOKE_PERMISSION;
            case AuthCommand.Login _ -> LOGIN;
        };
    }

    static void encode(AuthCommand command, CodedOutputStream out) throws IOException {
        switch (command) {
            case AuthCommand.Enable _,AuthCommand.Disable _ -> {}
            case AuthCommand.AddUser c -> {
                write(out, Bytes.utf8(c.name()), c.password().bytes());
                out.writeBoolNoTag(c.noPassword());
            }
            case AuthCommand.DeleteUser c -> write(out, Bytes.utf8(c.name()));
            case AuthCommand.ChangePassword c -> write(out, Bytes.utf8(c.name()), c.password().bytes());
            case AuthCommand.GrantRole c -> write(out, Bytes.utf8(c.user()), Bytes.utf8(c.role()));
            case AuthCommand.RevokeRole c -> write(out, Bytes.utf8(c.user()), Bytes.utf8(c.role()));
            case AuthCommand.AddRole c -> write(out, Bytes.utf8(c.name()));
            case AuthCommand.DeleteRole c -> write(out, Bytes.utf8(c.name()));
            case AuthCommand.GrantPermission c -> {
                write(out, Bytes.utf8(c.role()));
                writePermission(out, c.permission());
            }
            case AuthCommand.RevokePermission c -> write(out, Bytes.utf8(c.role()), c.key(), c.rangeEnd());
            case AuthCommand.Login c -> {
                write(out, Bytes.utf8(c.user()));
                out.writeUInt64NoTag(c.authRevision());
                write(out, c.token().bytes());
            }
        }
    }

    static AuthCommand decode(int kind, CodedInputStream in) throws IOException {
        return switch (kind) {
            case ENABLE -> new AuthCommand.Enable();
            case DISABLE -> new AuthCommand.Disable();
            case ADD_USER -> new AuthCommand.AddUser(name(in), new SecretHash(bytes(in)), in.readBool());
            case DELETE_USER -> new AuthCommand.DeleteUser(name(in));
            case CHANGE_PASSWORD -> new AuthCommand.ChangePassword(name(in), new SecretHash(bytes(in)));
            case GRANT_ROLE -> new AuthCommand.GrantRole(name(in), name(in));
            case REVOKE_ROLE -> new AuthCommand.RevokeRole(name(in), name(in));
            case ADD_ROLE -> new AuthCommand.AddRole(name(in));
            case DELETE_ROLE -> new AuthCommand.DeleteRole(name(in));
            case GRANT_PERMISSION -> new AuthCommand.GrantPermission(name(in), permission(in));
            case REVOKE_PERMISSION -> new AuthCommand.RevokePermission(name(in), bytes(in), bytes(in));
            case LOGIN -> new AuthCommand.Login(name(in), in.readUInt64(), new SecretHash(bytes(in)));
            default -> throw new IllegalArgumentException("kind " + kind);
        };
    }

    static Bytes row(Header header) {
        return encodeRow(out -> {
            out.writeBoolNoTag(header.isEnabled());
            out.writeUInt64NoTag(header.revision());
            out.writeUInt64NoTag(header.disabledRevision());
        });
    }

    static Header header(Bytes row) {
        return decodeRow(row, in -> new Header(in.readBool(), in.readUInt64(), in.readUInt64()));
    }

    static Bytes row(AuthUser user) {
        byte[] head = encodeRow(out -> {
            write(out, user.password().bytes());
            out.writeBoolNoTag(user.noPassword());
            out.writeUInt64NoTag(user.passwordRevision());
        }).array();
        byte[] roles = user.roles().encoded().array();
        return Bytes.of(ByteBuffer.allocate(head.length + roles.length).put(head).put(roles).array());
    }

    static Bytes item(String role) {
        return encodeRow(out -> write(out, Bytes.utf8(role)));
    }

    static AuthUser user(TableRow row) {
        return decodeRow(row.row(), in -> {
            SecretHash password = new SecretHash(bytes(in));
            boolean noPassword = in.readBool();
            long passwordRevision = in.readUInt64();
            return new AuthUser(CommandCodec.utf8(row.id().array()), password, noPassword, rest(in, AuthCodec::name), passwordRevision);
        });
    }

    static Bytes row(AuthRole role) {
        return role.permissions().encoded();
    }

    static Bytes item(KeyPermission permission) {
        return encodeRow(out -> writePermission(out, permission));
    }

    static AuthRole role(TableRow row) {
        return decodeRow(row.row(), in -> new AuthRole(CommandCodec.utf8(row.id().array()), rest(in, AuthCodec::permission)));
    }

    private static void writePermission(CodedOutputStream out, KeyPermission permission) throws IOException {
        out.writeUInt32NoTag(permission.type().number());
        write(out, permission.key(), permission.rangeEnd());
    }

    private static KeyPermission permission(CodedInputStream in) throws IOException {
        return new KeyPermission(KeyPermission.Type.of(in.readUInt32()), bytes(in), bytes(in));
    }

    private static void write(CodedOutputStream out, Bytes... strings) throws IOException {
        for (Bytes string : strings) {
            out.writeByteArrayNoTag(string.array());
        }
    }

    private static Bytes bytes(CodedInputStream in) throws IOException {
        return Bytes.of(in.readByteArray());
    }

    private static String name(CodedInputStream in) throws IOException {
        return CommandCodec.utf8(in.readByteArray());
    }

    private static <T> List<T> rest(CodedInputStream in, RowReader<T> reader) throws IOException {
        List<T> items = new ArrayList<>();
        while (!in.isAtEnd()) {
            items.add(reader.read(in));
        }
        return items;
    }

    static Bytes encodeRow(RowWriter writer) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        CodedOutputStream out = CodedOutputStream.newInstance(bytes, BUFFER_BYTES);
        try {
            writer.write(out);
            out.flush();
        } catch (IOException e) {
            throw new AssertionError("writing to memory cannot fail", e);
        }
        return Bytes.of(bytes.toByteArray());
    }

    static <T> T decodeRow(Bytes row, RowReader<T> reader) {
        try {
            return reader.read(CodedInputStream.newInstance(row.array()));
        } catch (IOException e) {
            throw new IllegalArgumentException("a row is incomplete", e);
        }
    }
}
