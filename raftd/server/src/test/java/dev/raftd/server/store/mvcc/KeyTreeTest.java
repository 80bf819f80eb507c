package dev.raftd.server.store.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class KeyTreeTest {
    private static final String PADDING = "x".repeat(500);

    private final KeyTree tree = new KeyTree();

    @Test
    void longBoundsAreRemovedWithTheirKeys() {
        List<byte[]> longKeys = new ArrayList<>();
        List<byte[]> shortKeys = new ArrayList<>();
        for (int round = 1000; round < 1200; round++) {
            // every split falls between two long keys
            for (int i = round == 1000 ? 9 : 10; i < 32; i++) {
                shortKeys.add(put(round + "/" + (100 + i)));
            }
            longKeys.add(put(round + "/" + PADDING + "a"));
            longKeys.add(put(round + "/" + PADDING + "b"));
        }
        assertThat(longestBound(tree.root())).isGreaterThan(PADDING.length());
        TreeNode before = tree.share();
        longKeys.forEach(tree::remove);
        assertThat(longestBound(tree.root())).isLessThan(10);
        assertThat(shortKeys).allMatch(key -> KeyTree.get(tree.root(), key) != null);
        assertThat(longKeys).allMatch(key -> KeyTree.get(tree.root(), key) == null && KeyTree.get(before, key) != null);
    }

    @Test
    void everyLongBoundIsAPrefixOfAStoredKey() {
        for (int seed = 0; seed < 4; seed++) {
            Random random = new Random(seed);
            List<byte[]> keys = new ArrayList<>();
            for (int i = 0; i < 4000; i++) {
                keys.add(put(random.nextInt(1000) + PADDING + i));
            }
            keys.sort(Arrays::compareUnsigned);
            Collections.shuffle(keys.subList(0, 1000 * seed), random);
            while (!keys.isEmpty()) {
                tree.remove(keys.removeLast());
                if (keys.size() % 100 == 0) {
                    TreeNode root = tree.share();
                    assertBounds(root, seed);
                    assertThat(keys).as("seed %d", seed).allMatch(key -> KeyTree.get(root, key) != null);
                }
            }
        }
    }

    @Test
    void anEmptyBranchIsRemovedNextToAFullOne() {
        KeyTree.TreeBuilder builder = new KeyTree.TreeBuilder();
        // the second branch has one leaf with one key
        for (int i = 0; i <= 1600; i++) {
            builder.add(slot(key(PADDING + (10_000 + i))));
        }
        KeyTree built = builder.build();
        for (int i = 0; built.root().child(0).size() < 48; i++) {
            byte[] key = key(PADDING + "10000/" + i);
            built.put(key, slot(key), 0, 1);
        }
        built.remove(key(PADDING + 11_600));
        assertBounds(built.root(), 0);
    }

    private static void assertBounds(TreeNode node, int seed) {
        if (!node.isLeaf) {
            assertThat(node.child(0).low).as("seed %d", seed).isSameAs(node.low);
            for (int i = 0; i < node.size(); i++) {
                assertThat(node.child(i).high).as("seed %d", seed).isSameAs(i + 1 < node.size() ? node.child(i + 1).low : node.high);
                assertBounds(node.child(i), seed);
            }
        } else if (node.low.length > PADDING.length()) {
            assertThat(node.size()).as("seed %d", seed).isPositive();
            assertThat(KeyVersion.key(VersionHistory.newest(node.entry(0)))).as("seed %d", seed).startsWith(node.low);
        }
    }

    private static int longestBound(TreeNode node) {
        int longest = Math.max(node.low.length, node.high == null ? 0 : node.high.length);
        for (int i = 0; !node.isLeaf && i < node.size(); i++) {
            longest = Math.max(longest, longestBound(node.child(i)));
        }
        return longest;
    }

    private byte[] put(String text) {
        byte[] key = key(text);
        tree.put(key, slot(key), 0, 1);
        return key;
    }

    private static byte[] key(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    /// A tombstone, so that the key may be removed.
    private static byte[] slot(byte[] key) {
        return KeyVersion.encode(Bytes.of(key), Bytes.EMPTY, new VersionMetadata(1, 0, 0, 0, 0, 0));
    }
}
