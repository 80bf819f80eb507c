package dev.raftd.ctl.membership;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/// Parses a member id, a positive decimal number, or a hexadecimal one as etcdctl prints it.
final class MemberIdConverter implements ITypeConverter<Long> {
    /// Without `0x`, only a long id with a letter is hexadecimal, so that a typing error such as `1a` does not name another member.
    private static final Pattern HEXADECIMAL = Pattern.compile("(?:0x|(?=.{10})(?=.*[a-f]))([0-9a-f]+)");

    @Override
    public Long convert(String text) {
        try {
            Matcher hexadecimal = HEXADECIMAL.matcher(text);
            long id = hexadecimal.matches() ? Long.parseLong(hexadecimal.group(1), 16) : Long.parseLong(text);
            if (id > 0) {
                return id;
            }
        } catch (NumberFormatException e) {
            // reported below, like zero and negative numbers
        }
        throw new TypeConversionException("'" + text + "' is not a member id; ids are positive integers");
    }
}
