package dev.raftd.server.protocol.http;

import dev.raftd.api.ErrorCode;
import io.netty.handler.codec.http.HttpMethod;

/// The request is invalid. Has no stack trace, because the code and the message are sufficient.
public final class BadRequestException extends Exception {
    private static final long serialVersionUID = 1L;

    private static final int QUOTED_MAX = 64;

    private final ErrorCode code;

    /// The value of the Allow header; empty unless the method is wrong.
    private final String allow;

    public BadRequestException(ErrorCode code, String detail) {
        this(code, detail, "");
    }

    private BadRequestException(ErrorCode code, String detail, String allow) {
        super(detail, null, false, false);
        this.code = code;
        this.allow = allow;
    }

    static BadRequestException methodNotAllowed(HttpMethod method, String allow) {
        return new BadRequestException(ErrorCode.METHOD_NOT_ALLOWED, "method " + method + " is not allowed here; this path takes " + allow,
                allow);
    }

    public static BadRequestException invalid(String detail) {
        return new BadRequestException(ErrorCode.INVALID_ARGUMENT, detail);
    }

    /// Quotes and truncates client input for an error message.
    public static String quoted(String input) {
        return '"' + (input.length() <= QUOTED_MAX ? input : input.substring(0, QUOTED_MAX) + "...") + '"';
    }

    ErrorCode code() {
        return code;
    }

    String allow() {
        return allow;
    }

    String detail() {
        return String.valueOf(getMessage());
    }
}
