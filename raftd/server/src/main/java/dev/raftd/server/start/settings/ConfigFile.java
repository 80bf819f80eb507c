package dev.raftd.server.start.settings;

import dev.raftd.server.base.disk.RealDisk;
import dev.raftd.server.base.exit.UsageException;
import dev.raftd.text.InvalidTextException;
import dev.raftd.text.TextInput;
import java.io.IOException;
import java.io.StringReader;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.reader.ReaderException;

/// Reads a configuration file: a YAML or JSON mapping of flag names to values.
///
/// The flag's type decides how a value is read, so `name: 007` keeps its zeros. No Java objects are constructed from the file.
final class ConfigFile {
    private static final Set<String> TRUE = Set.of("y", "yes", "on", "true");
    private static final Set<String> FALSE = Set.of("n", "no", "off", "false");

    /// One entry of the file.
    ///
    /// @param flag     name of its flag, without dashes in front
    /// @param position the file and the line, for messages
    record FileSetting(String flag, String position, Node value) {
        String where() {
            return position + ": " + flag;
        }

        boolean isEmpty() {
            return isNull(value);
        }

        String text() throws UsageException {
            return text(value);
        }

        private String text(Node node) throws UsageException {
            if (!(node instanceof ScalarNode scalar)) {
                throw new UsageException(where() + " needs a single value, not a list or mapping; check the indentation and the brackets");
            }
            if (!scalar.getTag().equals(Tag.BINARY)) {
                return scalar.getValue();
            }
            try {
                return new String(Base64.getMimeDecoder().decode(scalar.getValue()), StandardCharsets.UTF_8);
            } catch (IllegalArgumentException e) {
                throw new UsageException(where() + " is tagged !!binary, but is not base64; remove the tag");
            }
        }

        /// A list or a single value, separated by commas.
        String list() throws UsageException {
            List<String> items = new ArrayList<>();
            for (Node item : value instanceof SequenceNode sequence ? sequence.getValue() : List.of(value)) {
                if (!isNull(item)) {
                    items.add(text(item));
                }
            }
            return String.join(",", items);
        }

        /// Like [#list], but also reads the mapping `{a: 1, b: 2}` as `a=1,b=2`.
        String pairs() throws UsageException {
            if (!(value instanceof MappingNode mapping)) {
                return list();
            }
            List<String> pairs = new ArrayList<>();
            for (NodeTuple pair : mapping.getValue()) {
                pairs.add(text(pair.getKeyNode()) + "=" + text(pair.getValueNode()));
            }
            return String.join(",", pairs);
        }

        String textOf(Setting<?> setting) throws UsageException {
            return setting.equals(SettingTable.PEERS) ? pairs() : setting.type().shape() == ValueType.Shape.LIST ? list() : text();
        }

        String bool() throws UsageException {
            return flagBool(list());
        }

        /// Translates a whole number as etcd does, where `010` is octal.
        String number() throws UsageException {
            String digits = text().replace("_", "");
            BigInteger number = GoValues.integer(digits);
            return number != null ? number.toString() : flagDecimal(text());
        }

        /// As in etcd, a plain number is in nanoseconds.
        String duration() throws UsageException {
            String number = number();
            return number.matches("-?\\d+") ? number + "ns" : text();
        }
    }

    private final String path;
    private final Dialect dialect;
    private final List<FileSetting> settings = new ArrayList<>();
    private boolean hasMoreDocuments;

    private ConfigFile(String path, Dialect dialect) {
        this.path = path;
        this.dialect = dialect;
    }

    /// @param where the flag or variable that names the file, for the error message
    static ConfigFile read(String path, String where, Dialect dialect) throws UsageException {
        ConfigFile file = new ConfigFile(path, dialect);
        Node root;
        try {
            root = file.firstDocument(TextInput.decode(RealDisk.readSmallFile(Path.of(path)), path));
        } catch (InvalidTextException e) {
            throw new UsageException(where + ": " + e.getMessage());
        } catch (IOException | InvalidPathException e) {
            throw new UsageException(where + ": cannot read '" + path + "': " + e.getMessage() + "; specify a readable YAML file");
        }
        if (root != null && !isNull(root)) {
            file.settings.addAll(file.entries(root));
        }
        return file;
    }

    /// Translates YAML's booleans to those of a flag. Other values stay as they are.
    static String flagBool(String text) {
        String lower = text.toLowerCase(Locale.ROOT);
        return TRUE.contains(lower) || FALSE.contains(lower) ? Boolean.toString(TRUE.contains(lower)) : text;
    }

    /// Translates YAML's decimal numbers to those of a flag. Helm and jq write large ones as floats: `8.589934592e+09`.
    static String flagDecimal(String text) {
        String digits = text.replace("_", "");
        boolean isDecimal = digits.matches("[+-]?(\\d+\\.?\\d*|\\.\\d+)([eE][+-]?\\d{1,3})?");
        return isDecimal ? new BigDecimal(digits).stripTrailingZeros().toPlainString() : text;
    }

    /// The entries at the top level, including those without a value.
    List<FileSetting> settings() {
        return settings;
    }

    private String position(@Nullable Mark mark) {
        return switch (dialect) {
            case ETCD -> "--config-file: " + (mark == null ? "the file" : "line " + (mark.getLine() + 1));
            case RAFTD -> path + (mark == null ? "" : ":" + (mark.getLine() + 1));
        };
    }

    /// Whether the file has further documents with content. etcd reads only the first.
    boolean hasMoreDocuments() {
        return hasMoreDocuments;
    }

    private @Nullable Node firstDocument(String original) throws UsageException {
        String text = original;
        while (true) {
            try {
                Iterator<Node> documents = new Yaml().composeAll(new StringReader(text)).iterator();
                Node first = documents.hasNext() ? documents.next() : null;
                hasMoreDocuments = hasContent(documents);
                return first;
            } catch (MarkedYAMLException e) {
                String repaired = withoutTab(text, e.getProblemMark());
                if (repaired == null) {
                    throw invalid(e);
                }
                text = repaired;
            } catch (ReaderException e) {
                throw new UsageException(String.format(Locale.ROOT,
                        "%s contains the control character U+%04X; remove it, and save the file as UTF-8", position(null),
                        e.getCodePoint()));
            } catch (YAMLException e) {
                throw new UsageException(position(null) + " is not valid YAML: " + e.getMessage());
            }
        }
    }

    private static boolean hasContent(Iterator<Node> documents) {
        try {
            return documents.hasNext() && !isNull(documents.next());
        } catch (YAMLException e) {
            return true;
        }
    }

    /// YAML allows tabs between tokens and inside brackets, but SnakeYAML does not. Replaces the tabs at which it stopped by spaces.
    /// Returns null if the error has another cause, or if the tab indents a block.
    private static @Nullable String withoutTab(String text, @Nullable Mark mark) {
        int at = mark == null ? text.length() : text.offsetByCodePoints(0, mark.getIndex());
        if (!text.startsWith("\t", at)) {
            return null;
        }
        int end = at;
        while (text.startsWith("\t", end)) {
            end++;
        }
        String before = text.substring(0, at);
        String rest = text.substring(at).lines().findFirst().orElse("").strip();
        boolean indents = before.substring(before.lastIndexOf('\n') + 1).isBlank() && !rest.isEmpty() && !rest.startsWith("#");
        boolean inBrackets = before.chars().map(c -> "[{".indexOf(c) >= 0 ? 1 : "]}".indexOf(c) >= 0 ? -1 : 0).sum() > 0;
        return indents && !inBrackets ? null : before + " ".repeat(end - at) + text.substring(end);
    }

    private UsageException invalid(MarkedYAMLException e) {
        Mark context = e.getContextMark();
        return new UsageException(position(e.getProblemMark()) + " is not valid YAML: " + e.getProblem()
                + (context == null ? "" : " (" + e.getContext() + " in line " + (context.getLine() + 1) + ")")
                + "; write each setting as NAME: VALUE");
    }

    private static boolean isNull(Node node) {
        return node.getTag().equals(Tag.NULL);
    }

    /// The entries of a mapping, including those without a value.
    List<FileSetting> entries(Node mapping) throws UsageException {
        Map<String, FileSetting> entries = new LinkedHashMap<>();
        addEntries(mapping, entries, Collections.newSetFromMap(new IdentityHashMap<>()));
        return List.copyOf(entries.values());
    }

    /// @param open the mappings that are being merged, to detect a cycle
    private void addEntries(Node node, Map<String, FileSetting> entries, Set<Node> open) throws UsageException {
        if (!(node instanceof MappingNode mapping) || !open.add(node)) {
            throw new UsageException(position(node.getStartMark())
                    + " is not a setting; write each setting as NAME: VALUE, with a space after the colon");
        }
        for (NodeTuple tuple : mapping.getValue()) {
            Node value = tuple.getValueNode();
            String position = position(tuple.getKeyNode().getStartMark());
            if (tuple.getKeyNode().getTag().equals(Tag.MERGE)) {
                // the first of several merged mappings has priority
                for (Node merged : value instanceof SequenceNode sequence ? sequence.getValue().reversed() : List.of(value)) {
                    addEntries(merged, entries, open);
                }
            } else if (tuple.getKeyNode() instanceof ScalarNode key) {
                String name = dialect == Dialect.ETCD ? key.getValue().toLowerCase(Locale.ROOT) : key.getValue();
                FileSetting earlier = entries.put(name, new FileSetting(name, position, value));
                if (earlier != null && dialect == Dialect.RAFTD) {
                    throw new UsageException(position + ": " + name + " is already set at " + earlier.position() + "; remove one of them");
                }
            } else {
                throw new UsageException(position + " has a list or mapping in place of a name; if it is a template, fill it in first");
            }
        }
        open.remove(node);
    }
}
