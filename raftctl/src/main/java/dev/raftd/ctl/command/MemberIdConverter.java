package dev.raftd.ctl.command;

import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/// Parses a member id, a positive decimal number.
final class MemberIdConverter implements ITypeConverter<Long> {
    @Override
    public Long convert(String text) {
        try {
            long id = Long.parseLong(text);
            if (id > 0) {
                return id;
            }
        } catch (NumberFormatException e) {
            // reported below, like zero and negative numbers
        }
        throw new TypeConversionException("'" + text + "' is not a member id; ids are positive integers");
    }
}
