package dev.raftd.ctl.session;

import dev.raftd.api.Bytes;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/// Parses a key given as text. Rejects `.` and `..` because HTTP clients remove these path segments.
public final class KeyConverter implements ITypeConverter<Bytes> {
    @Override
    public Bytes convert(String text) {
        if (text.isEmpty()) {
            throw new TypeConversionException("the key is empty");
        }
        if (text.equals(".") || text.equals("..")) {
            throw new TypeConversionException("'" + text + "' cannot be a key because it has a special meaning in URLs");
        }
        return Bytes.utf8(text);
    }
}
