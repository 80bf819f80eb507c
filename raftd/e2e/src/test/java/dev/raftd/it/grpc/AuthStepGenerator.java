package dev.raftd.it.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import dev.raftd.server.protocol.etcd.EtcdApi;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/// Generates random calls on users and roles, mixed with the requests of [StepGenerator] from random users. It leaves out requests that
/// would show a [KnownDifference].
final class AuthStepGenerator {
    static final String ROOT = "root";
    static final String ROOT_PASSWORD = "secret";
    private static final List<String> USERS = List.of("ann", "bob", "çé");
    private static final List<String> ROLES = List.of("one", "two", "three");
    private static final int PASSWORD_BYTES_MAX = 72;
    private static final List<String> PASSWORDS = List.of("p", "", "x".repeat(PASSWORD_BYTES_MAX), "x".repeat(PASSWORD_BYTES_MAX + 1));
    /// Key and range end. No two valid ones have the same key; see [KnownDifference#RANGES_WITH_ONE_START].
    private static final List<List<String>> RANGES = List.of(List.of("\0", "\0"), List.of("a", "b"), List.of("aa", ""), List.of("ab", "c"),
            List.of("b", ""), List.of("b\0", "k2"), List.of("c", "\0"), List.of("k1", ""), List.of("", ""), List.of("b", "a"));

    private final SplittableRandom random;
    private final List<Step> steps = new ArrayList<>();

    private AuthStepGenerator(long seed) {
        random = new SplittableRandom(seed);
    }

    static List<Step> sequence(long seed, int length) {
        AuthStepGenerator generator = new AuthStepGenerator(seed);
        generator.enable();
        USERS.forEach(generator::join);
        for (Step step : StepGenerator.sequence(seed, length)) {
            if (step instanceof Step.Call call && !hasInvertedRange(call.request())) {
                generator.add(generator.caller(), call.method(), call.request());
            }
            if (generator.oneIn(2)) {
                generator.administer();
            }
        }
        return generator.steps.subList(0, Math.min(length, generator.steps.size()));
    }

    /// The steps that show [KnownDifference#OUTDATED_USER] in an etcd that buffers its writes.
    static List<Step> outdatedRoot() {
        AuthStepGenerator generator = new AuthStepGenerator(0);
        // root's record, still without a role, takes the buffer's third place
        List.of("a", "b", ROOT).forEach(generator::addUser);
        // a deletion empties the buffer, and so does enabling
        generator.add(ROOT, Method.USER_DELETE, EtcdApi.AuthUserDeleteRequest.newBuilder().setName("a").build());
        generator.enable();
        // the search for root now ends behind two records
        List.of("c", "d").forEach(generator::addUser);
        generator.add(ROOT, Method.USER_LIST, EtcdApi.AuthUserListRequest.getDefaultInstance());
        return generator.steps;
    }

    /// See [KnownDifference#PERMISSION_ON_INVERTED_RANGE].
    private static boolean hasInvertedRange(Object value) {
        if (!(value instanceof Message message)) {
            return value instanceof List<?> list && list.stream().anyMatch(AuthStepGenerator::hasInvertedRange);
        }
        FieldDescriptor endField = message.getDescriptorForType().findFieldByName("range_end");
        if (endField == null) {
            return message.getAllFields().values().stream().anyMatch(AuthStepGenerator::hasInvertedRange);
        }
        ByteString key = (ByteString) message.getField(message.getDescriptorForType().findFieldByName("key"));
        ByteString end = (ByteString) message.getField(endField);
        return !end.isEmpty() && !end.equals(ByteString.copyFromUtf8("\0"))
                && ByteString.unsignedLexicographicalComparator().compare(key, end) >= 0;
    }

    private boolean oneIn(int n) {
        return random.nextInt(n) == 0;
    }

    private <T> T any(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }

    private String caller() {
        return oneIn(15) ? Step.NO_USER : oneIn(5) ? ROOT : any(USERS);
    }

    private String name(List<String> usual) {
        return oneIn(25) ? "" : oneIn(12) ? ROOT : any(usual);
    }

    private void add(String caller, Method method, Message request) {
        steps.add(new Step.Call(method, request, caller));
    }

    private void login(String user, String password) {
        add(Step.NO_USER, Method.AUTHENTICATE, EtcdApi.AuthenticateRequest.newBuilder().setName(user).setPassword(password).build());
    }

    private void addUser(String user) {
        String password = user.equals(ROOT) ? ROOT_PASSWORD : PASSWORDS.getFirst();
        add(ROOT, Method.USER_ADD, EtcdApi.AuthUserAddRequest.newBuilder().setName(user).setPassword(password).build());
    }

    /// Root always has a valid token afterwards.
    private void enable() {
        addUser(ROOT);
        add(ROOT, Method.USER_GRANT_ROLE, EtcdApi.AuthUserGrantRoleRequest.newBuilder().setUser(ROOT).setRole(ROOT).build());
        add(ROOT, Method.AUTH_ENABLE, EtcdApi.AuthEnableRequest.getDefaultInstance());
        login(ROOT, ROOT_PASSWORD);
    }

    /// Gives a user a role with a permission, and a token.
    private void join(String user) {
        String role = any(ROLES);
        addUser(user);
        add(ROOT, Method.ROLE_ADD, EtcdApi.AuthRoleAddRequest.newBuilder().setName(role).build());
        grant(ROOT, role);
        add(ROOT, Method.USER_GRANT_ROLE, EtcdApi.AuthUserGrantRoleRequest.newBuilder().setUser(user).setRole(role).build());
        login(user, PASSWORDS.getFirst());
    }

    private void grant(String caller, String role) {
        List<String> range = any(RANGES);
        EtcdApi.AuthRoleGrantPermissionRequest.Builder grant = EtcdApi.AuthRoleGrantPermissionRequest.newBuilder().setName(role);
        if (!oneIn(30)) {
            grant.getPermBuilder().setPermTypeValue(Math.min(2, random.nextInt(4))).setKey(ByteString.copyFromUtf8(range.getFirst()))
                    .setRangeEnd(ByteString.copyFromUtf8(range.getLast()));
        }
        add(caller, Method.ROLE_GRANT_PERMISSION, grant.build());
    }

    private void administer() {
        String user = name(USERS);
        String role = name(ROLES);
        // the comparison needs root's password to disable authentication
        String password = user.equals(ROOT) ? ROOT_PASSWORD : oneIn(2) ? PASSWORDS.getFirst() : any(PASSWORDS);
        // avoids KnownDifference.LONG_PASSWORD_WITHOUT_ROOT
        String caller = oneIn(4) && password.length() <= PASSWORD_BYTES_MAX ? caller() : ROOT;
        List<String> range = any(RANGES);
        switch (random.nextInt(26)) {
            case 0 -> add(caller, Method.USER_ADD, EtcdApi.AuthUserAddRequest.newBuilder().setName(user).setPassword(password)
                    .setOptions(EtcdApi.UserAddOptions.newBuilder().setNoPassword(!user.equals(ROOT) && oneIn(3))).build());
            case 1 -> add(caller, Method.USER_DELETE, EtcdApi.AuthUserDeleteRequest.newBuilder().setName(user).build());
            case 2 -> {
                add(caller, Method.USER_CHANGE_PASSWORD,
                        EtcdApi.AuthUserChangePasswordRequest.newBuilder().setName(user).setPassword(password).build());
                login(user, password);
            }
            case 3, 4 ->
                add(caller, Method.USER_GRANT_ROLE, EtcdApi.AuthUserGrantRoleRequest.newBuilder().setUser(user).setRole(role).build());
            case 5, 6 ->
                add(caller, Method.USER_REVOKE_ROLE, EtcdApi.AuthUserRevokeRoleRequest.newBuilder().setName(user).setRole(role).build());
            case 7 -> add(caller, Method.ROLE_ADD, EtcdApi.AuthRoleAddRequest.newBuilder().setName(role).build());
            case 8 -> add(caller, Method.ROLE_DELETE, EtcdApi.AuthRoleDeleteRequest.newBuilder().setRole(role).build());
            case 9, 10, 11, 12 -> grant(caller, role);
            case 13, 14 -> add(caller, Method.ROLE_REVOKE_PERMISSION, EtcdApi.AuthRoleRevokePermissionRequest.newBuilder().setRole(role)
                    .setKey(ByteString.copyFromUtf8(range.getFirst())).setRangeEnd(ByteString.copyFromUtf8(range.getLast())).build());
            case 15 -> add(caller(), Method.USER_GET, EtcdApi.AuthUserGetRequest.newBuilder().setName(user).build());
            // avoids KnownDifference.PERMISSION_OF_ROLE_ROOT
            case 16 -> add(caller(), Method.ROLE_GET, EtcdApi.AuthRoleGetRequest.newBuilder().setRole(any(ROLES)).build());
            case 17 -> add(caller, Method.USER_LIST, EtcdApi.AuthUserListRequest.getDefaultInstance());
            case 18 -> add(caller, Method.ROLE_LIST, EtcdApi.AuthRoleListRequest.getDefaultInstance());
            // avoids KnownDifference.AUTH_STATUS_WITHOUT_ROOT
            case 19 -> add(ROOT, Method.AUTH_STATUS, EtcdApi.AuthStatusRequest.getDefaultInstance());
            case 20 -> {
                if (oneIn(4)) {
                    add(caller, Method.AUTH_DISABLE, EtcdApi.AuthDisableRequest.getDefaultInstance());
                }
            }
            case 21 -> enable();
            case 22 -> login(user, password);
            default -> join(any(USERS));
        }
    }
}
