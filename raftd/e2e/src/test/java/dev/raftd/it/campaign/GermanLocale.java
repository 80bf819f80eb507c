package dev.raftd.it.campaign;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/// German error messages of the C library, if `libc-l10n` is installed. Members must not depend on the text of an error.
final class GermanLocale {
    /// Environment variables of a member.
    static final Map<String, String> VARIABLES = variables();
    private static final String NAME = "de_DE.UTF-8";

    private GermanLocale() {}

    /// Compiles the locale, because few machines have it. If that fails, only the messages are German.
    private static Map<String, String> variables() {
        Path locales = Path.of(System.getProperty("top.dir"), "raftd/e2e/target/campaign/locales").toAbsolutePath();
        String failure = Machine.failure(() -> Machine.run("localedef", "-i", "de_DE", "-f", "UTF-8",
                Files.createDirectories(locales).resolve(NAME).toString()));
        return failure == null
                ? Map.of("LC_ALL", NAME, "LANGUAGE", "de", "LOCPATH", locales.toString())
                : Map.of("LC_ALL", "C.UTF-8", "LANGUAGE", "de");
    }
}
