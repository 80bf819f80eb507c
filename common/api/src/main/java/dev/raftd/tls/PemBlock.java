package dev.raftd.tls;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A block of a PEM file. As in etcd, its BEGIN and END markers count only on lines of their own, so `#` disables a block.
///
/// @param line    where it starts, from 1
/// @param content null if it is malformed or has no end
@SuppressWarnings("ArrayRecordComponent") // blocks are never compared
record PemBlock(String label, int line, boolean isEncrypted, boolean isCutOff, byte @Nullable [] content) {
    private static final Pattern BEGIN = Pattern.compile("-----BEGIN ([^-]*)-----");
    private static final Pattern BYTE_ORDER_MARK = Pattern.compile("(?md)^(\\xEF\\xBB\\xBF|\\xFF\\xFE|\\xFE\\xFF)");
    private static final Pattern BLANKS = Pattern.compile("[ \\t\\r]");

    static List<PemBlock> all(byte[] file) {
        // Windows may write UTF-16, and PEM has only ASCII; joined files have several marks
        String text = BYTE_ORDER_MARK.matcher(new String(file, StandardCharsets.ISO_8859_1).replace("\0", "")).replaceAll("");
        List<String> lines = Stream.of(text.split("\n")).map(String::stripTrailing).toList();
        List<PemBlock> blocks = new ArrayList<>();
        for (int i = 0; i < lines.size(); i++) {
            if (lines.get(i).startsWith("-----BEGIN ")) {
                blocks.add(at(lines, i));
            }
        }
        return blocks;
    }

    private static PemBlock at(List<String> lines, int start) {
        Matcher begin = BEGIN.matcher(lines.get(start));
        String label = begin.matches() ? begin.group(1) : "PEM";
        List<String> body = lines.subList(start + 1, lines.size()).stream().takeWhile(line -> !line.startsWith("-----")).toList();
        int end = start + 1 + body.size();
        String marker = "-----END " + label + "-----";
        boolean hasEnd = end < lines.size() && lines.get(end).equals(marker);
        boolean isCutOff = !hasEnd && (end == lines.size()
                ? !lines.getLast().contains("-----END ")
                : end == lines.size() - 1 && marker.startsWith(lines.get(end)));
        boolean isEncrypted = label.startsWith("ENCRYPTED") || body.stream().anyMatch(line -> line.startsWith("DEK-Info:"));
        return new PemBlock(Certificates.printable(label), start + 1, isEncrypted, isCutOff, hasEnd ? decode(body) : null);
    }

    private static byte @Nullable [] decode(List<String> body) {
        String withoutHeaders = body.stream().dropWhile(line -> line.contains(":")).collect(Collectors.joining());
        String digits = BLANKS.matcher(withoutHeaders).replaceAll("");
        try {
            return digits.length() % 4 == 0 ? Base64.getDecoder().decode(digits) : null;
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    boolean isWellFormed() {
        return content != null;
    }

    byte[] der() throws PemException {
        if (content == null) {
            throw damaged();
        }
        return content;
    }

    PemException damaged() {
        return isCutOff
                ? new PemException("ends within its " + label + " block", "write the whole file")
                : new PemException("has a damaged " + label + " block at line " + line,
                        "copy it again, with BEGIN and END on lines of their own");
    }
}
