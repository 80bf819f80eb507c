package dev.raftd.ctl.membership;

import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/// A member to add, as the user names it: `ID=PEERURL`.
public record NewMember(long id, String peerUrl) {
    public static final class Converter implements ITypeConverter<NewMember> {
        @Override
        public NewMember convert(String text) {
            int equals = text.indexOf('=');
            if (equals < 0) {
                throw new TypeConversionException("'" + text + "' is not of the form ID=PEERURL, such as 4=http://127.0.0.1:2680");
            }
            return new NewMember(new MemberIdConverter().convert(text.substring(0, equals)), text.substring(equals + 1));
        }
    }
}
