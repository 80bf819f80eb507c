package dev.raftd.server.command;

import dev.raftd.server.UsageException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Parses etcd's configuration file. It is YAML, but contains only flag names with plain values or lists, and two sections for TLS.
///
///     name: 'infra0'                     # --name=infra0
///     log-outputs: [stderr, etcd.log]    # --log-outputs=stderr,etcd.log
///     peer-transport-security:
///       cert-file: server.crt            # --peer-cert-file=server.crt
final class EtcdConfigFile {
    private static final Pattern ENTRY = Pattern.compile("( *)([a-z0-9-]+):(?: +(.*))?");
    private static final Pattern ITEM = Pattern.compile(" *- +(.*)");
    private static final Pattern UNCLOSED_LIST = Pattern.compile(" *[a-z0-9-]+: +\\[[^\\]]*");
    /// Maps each section to the prefix of its flags.
    private static final Map<String, String> SECTIONS = Map.of("client-transport-security", "", "peer-transport-security", "peer-");

    private final Map<String, String> flags = new LinkedHashMap<>();
    private String prefix = "";
    private String currentFlag = "";

    private EtcdConfigFile() {}

    /// Returns the non-empty values by flag name.
    static Map<String, String> flags(List<String> lines) throws UsageException {
        EtcdConfigFile file = new EtcdConfigFile();
        for (int i = 0; i < lines.size(); i++) {
            String line = withoutComment(lines.get(i));
            int firstLine = i;
            while (UNCLOSED_LIST.matcher(line).matches()) {
                i++;
                if (i == lines.size() || ENTRY.matcher(withoutComment(lines.get(i))).matches()) {
                    throw new UsageException("--config-file: the list in line " + (firstLine + 1) + " is not closed; end it with ]");
                }
                line += withoutComment(lines.get(i)).strip();
            }
            if (!line.isBlank() && !line.equals("---")) {
                file.add(line, firstLine + 1);
            }
        }
        file.flags.values().removeIf(String::isEmpty);
        return file.flags;
    }

    private void add(String line, int number) throws UsageException {
        Matcher item = ITEM.matcher(line);
        Matcher entry = ENTRY.matcher(line);
        if (item.matches() && !currentFlag.isEmpty()) {
            flags.merge(currentFlag, value(item.group(1)), (list, next) -> list.isEmpty() ? next : list + "," + next);
        } else if (!entry.matches()) {
            throw new UsageException("--config-file: line " + number + " is '" + line.strip() + "'; write it as NAME: VALUE");
        } else if (SECTIONS.containsKey(entry.group(2))) {
            prefix = SECTIONS.get(entry.group(2));
        } else {
            prefix = entry.group(1).isEmpty() ? "" : prefix;
            currentFlag = prefix + entry.group(2);
            flags.put(currentFlag, entry.group(3) == null ? "" : value(entry.group(3)));
        }
    }

    private static String value(String text) {
        String value = text.strip();
        if (!value.startsWith("[") || !value.endsWith("]")) {
            return unquoted(value);
        }
        List<String> items = new ArrayList<>();
        for (String item : value.substring(1, value.length() - 1).split(",")) {
            items.add(unquoted(item.strip()));
        }
        return String.join(",", items);
    }

    private static String unquoted(String value) {
        boolean quoted = value.length() >= 2
                && (value.startsWith("'") && value.endsWith("'") || value.startsWith("\"") && value.endsWith("\""));
        return quoted ? value.substring(1, value.length() - 1) : value;
    }

    /// A comment starts with `#` at the beginning of the line or after a space, unless it is quoted.
    private static String withoutComment(String line) {
        char quote = 0;
        for (int i = 0; i < line.length(); i++) {
            char c = line.charAt(i);
            if (c == quote) {
                quote = 0;
            } else if (quote == 0 && (c == '\'' || c == '"')) {
                quote = c;
            } else if (quote == 0 && c == '#' && (i == 0 || line.charAt(i - 1) == ' ')) {
                return line.substring(0, i).stripTrailing();
            }
        }
        return line.stripTrailing();
    }
}
