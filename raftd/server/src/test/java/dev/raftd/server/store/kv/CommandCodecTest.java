package dev.raftd.server.store.kv;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Bytes;
import dev.raftd.server.store.kv.CommandCodec.DecodedEntry;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class CommandCodecTest {
    private static final ProposalOrigin ORIGIN = new ProposalOrigin(3, -5, 1L << 40);
    private static final Write NESTED = new Write(
            List.of(Compare.modRevision(Bytes.utf8("k"), 3), new Compare(KeyRange.prefix(Bytes.utf8("p")), Compare.Relation.GREATER,
                    new Compare.Value(Bytes.utf8("v"))),
                    new Compare(KeyRange.ALL, Compare.Relation.NOT_EQUAL, new Compare.LeaseOperand(-1))),
            List.of(new Operation.Put(Bytes.utf8("k"), null, -5L, true), new Operation.Delete(KeyRange.from(Bytes.utf8("x")), true)),
            List.of(new Write(List.of(), List.of(new Operation.Put(Bytes.utf8("k"), Bytes.EMPTY, null, false)),
                    List.of(RangeQuery.of(KeyRange.ALL).at(4).limit(5).order(new RangeQuery.RangeOrder(RangeQuery.Target.VALUE, true))
                            .filter(new RangeQuery.Filter(1, 2, 3, 4)).countOnly()))));
    private static final List<Command> COMMANDS = List.of(Write.put(Bytes.utf8("k"), Bytes.EMPTY),
            KeyWrite.put(Bytes.of(new byte[]{0, -1}), Bytes.of(new byte[300]), 12).command(),
            KeyWrite.delete(Bytes.utf8("k"), KeyWrite.ABSENT).command(),
            new Command.Announce(-7, "name", "http://127.0.0.1:2379", 1L << 40),
            NESTED,
            new Command.GrantLease(-3, 60), new Command.RevokeLease(4), new Command.ExpireLease(4, 12, 5), new Command.Compact(9),
            new Command.OpenSession(), new Command.SetAlarm(new StoreAlarm(-5, StoreAlarm.AlarmCause.CORRUPT), true));
    private static final List<RequestId> REQUEST_IDS = List.of(new RequestId.IdempotencyKey(Bytes.utf8("idem")),
            new RequestId.SessionRequestId(300, 1));

    @Test
    void everyCommandIsDecodedAsEncoded() {
        for (Command command : COMMANDS) {
            Proposal bare = new Proposal(ORIGIN, null, command);
            assertThat(proposal(CommandCodec.encode(bare))).isEqualTo(bare);
            for (RequestId id : command instanceof Command.OpenSession ? REQUEST_IDS.subList(0, 1) : REQUEST_IDS) {
                Proposal withId = new Proposal(ORIGIN, id, command);
                assertThat(proposal(CommandCodec.encode(withId))).isEqualTo(withId);
            }
        }
    }

    private static Proposal proposal(byte[] data) {
        return ((DecodedEntry.DecodedCommand) CommandCodec.decode(data)).proposal();
    }

    @Test
    void theEncodingOfFormatTwoIsStable() {
        byte[] bytes = CommandCodec
                .encode(new Proposal(new ProposalOrigin(1, 2, 3), REQUEST_IDS.getLast(), Write.put(Bytes.utf8("k"), Bytes.utf8("v"))),
                        FormatLevel.BASE);
        assertThat(bytes).containsExactly(2, 1, 3, 0, 0, 0, 0, 0, 0, 0, 2, 0, 0, 0, 0, 0, 0, 0, 1, 2, -84, 2, 1, 1, 1, 1, 'k', 0, 1, 'v', 0,
                0, 0);
    }

    @Test
    void renumberingChangesOnlyTheSequenceNumber() {
        byte[] bytes = CommandCodec.encode(new Proposal(ORIGIN, null, COMMANDS.get(1)));
        CommandCodec.setSequence(bytes, 9);
        ProposalOrigin renumbered = new ProposalOrigin(ORIGIN.member(), ORIGIN.incarnation(), 9);
        assertThat(proposal(bytes)).isEqualTo(new Proposal(renumbered, null, COMMANDS.get(1)));
    }

    @Test
    void everyPrefixAndEveryExtensionOfACommandIsMalformed() {
        for (Command command : COMMANDS) {
            // in later formats, an announcement has an optional last field
            int format = command instanceof Command.Announce ? FormatLevel.BASE : FormatLevel.WRITTEN_MIN;
            byte[] bytes = CommandCodec.encode(new Proposal(ORIGIN, REQUEST_IDS.getFirst(), command), format);
            for (int length = 0; length < bytes.length; length++) {
                assertThat(CommandCodec.decode(Arrays.copyOf(bytes, length))).isInstanceOf(DecodedEntry.Malformed.class);
            }
            assertThat(CommandCodec.decode(Arrays.copyOf(bytes, bytes.length + 1))).isInstanceOf(DecodedEntry.Malformed.class);
        }
    }

    /// The store could not remember such a command: the new session may have replaced the old one.
    @Test
    void sessionOpenedInAnotherSessionIsMalformed() {
        byte[] bytes = CommandCodec.encode(new Proposal(ORIGIN, new RequestId.SessionRequestId(300, 1), new Command.RevokeLease(4)));
        byte[] open = Arrays.copyOf(bytes, bytes.length - Long.BYTES);
        open[1] = CommandCodec.encode(new Proposal(ORIGIN, null, new Command.OpenSession()))[1];
        assertThat(CommandCodec.decode(open)).isInstanceOf(DecodedEntry.Malformed.class);
    }

    @Test
    void arbitraryBytesNeverThrow() {
        Random random = new Random(42);
        for (int i = 0; i < 20_000; i++) {
            byte[] bytes = new byte[random.nextInt(40)];
            random.nextBytes(bytes);
            if (bytes.length > 1 && random.nextBoolean()) {
                bytes[0] = (byte) (1 + random.nextInt(FormatLevel.NEWEST));
                bytes[1] = (byte) (1 + random.nextInt(9));
            }
            assertThat(CommandCodec.decode(bytes)).isNotNull();
            assertThat(CommandText.of(bytes)).isNotNull();
        }
    }

    @Test
    void theTextOfACommandIsShortAndQuotesBinaryData() {
        assertThat(text(COMMANDS.get(0))).isEqualTo("put \"k\" \"\"");
        assertThat(text(COMMANDS.get(2))).isEqualTo("if mod \"k\" = 0 then del \"k\" else get \"k\"");
        assertThat(text(COMMANDS.get(3))).isEqualTo("announce 18446744073709551609 http://127.0.0.1:2379");
        assertThat(text(COMMANDS.get(1))).contains("put \"\\x00\\xff\" \"\\x00").contains("... (300 bytes)");
        assertThat(text(NESTED)).isEqualTo("if mod \"k\" = 3 and value \"p\"..\"q\" > \"v\" and lease \"\\x00\".. != ffffffffffffffff "
                + "then put \"k\" (same value) lease=fffffffffffffffb; del \"x\".. else (put \"k\" \"\" lease=same)");
        assertThat(CommandText.of(new byte[0])).isEmpty();
        assertThat(CommandText.of("foo".getBytes(java.nio.charset.StandardCharsets.UTF_8))).isEqualTo("\"foo\"");
    }

    @Test
    void theTextOfALargeTransactionIsTruncated() {
        Write deletes = new Write(List.of(), Collections.nCopies(128, new Operation.Delete(KeyRange.of(Bytes.of(new byte[256])), false)),
                List.of());
        Write nested = new Write(List.of(), Collections.nCopies(21, deletes), List.of());
        assertThat(text(nested).length()).isLessThan(2200);
        assertThat(text(nested)).startsWith("(del ").endsWith("; ... (2686 more compares and operations)");
        assertThat(CommandText.of(nested, Integer.MAX_VALUE).split("del ")).hasSize(1 + 2688);
    }

    private static String text(Command command) {
        return CommandText.of(command);
    }

    @Test
    void theKeyHashIsReadFromTheEncodedCommand() {
        for (String key : List.of("k", "a/b", "x".repeat(200), "ü")) {
            Bytes bytes = Bytes.utf8(key);
            long hash = CommandCodec.keyHash(bytes);
            assertThat(hash).isNotZero();
            for (RequestId id : Arrays.asList(null, REQUEST_IDS.getFirst(), REQUEST_IDS.getLast(),
                    new RequestId.IdempotencyKey(Bytes.utf8("y".repeat(200))))) {
                ProposalOrigin origin = new ProposalOrigin(1L << 40, 3, 4);
                Write put = KeyWrite.put(bytes, Bytes.utf8("v".repeat(300)), 5).command();
                assertThat(CommandCodec.keyHash(CommandCodec.encode(new Proposal(origin, id, put)))).isEqualTo(hash);
                assertThat(CommandCodec.keyHash(CommandCodec.encode(new Proposal(origin, id, Write.delete(bytes))))).isEqualTo(hash);
            }
        }
        assertThat(CommandCodec.keyHash(CommandCodec.encode(new Proposal(ORIGIN, null, new Command.Announce(1, "name", "http://x", 0)))))
                .isZero();
    }

    @Test
    void theKeyHashOfArbitraryBytesNeverThrows() {
        Random random = new Random(5);
        byte[] valid = CommandCodec.encode(new Proposal(new ProposalOrigin(1, 3, 4), null, Write.put(Bytes.utf8("key"), Bytes.utf8("v"))));
        for (int i = 0; i < 20_000; i++) {
            byte[] bytes = Arrays.copyOf(valid, random.nextInt(valid.length + 20));
            for (int change = random.nextInt(4); change > 0 && bytes.length > 0; change--) {
                bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
            }
            if (i % 4 == 0 && bytes.length > 18) {
                Arrays.fill(bytes, 18, 18 + random.nextInt(bytes.length - 18), (byte) (0x80 | random.nextInt()));
            }
            CommandCodec.keyHash(bytes);
        }
    }
}
